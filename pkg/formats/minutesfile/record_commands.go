package minutesfile

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/workspace"
	"tavolo/pkg/text/markedtext"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file converts a minutes file to the commands that import it, which are the same commands that the web client
// sends. The file is first compared with the recorded state, so an unchanged file produces no commands and an edited
// file produces corrections.

// Step is one command of an import.
type Step struct {
	// Path locates the part of the minutes file that the command comes from.
	Path    string
	Command *commandv1.Command
}

// Recorded is the baseline for an import: a snapshot of one meeting and its working group (initiative) as the event log
// has them. The import compares a minutes file with this baseline.
type Recorded struct {
	// Department and Initiative are the versions in the event log. Each is nil if the log does not have it yet.
	Department *Department
	Initiative *Initiative
	// OutdatedNames holds the earlier names of Department that a correction does not bring back.
	OutdatedNames []string
	// FormerGroups holds the earlier descriptions of Initiative, oldest first.
	FormerGroups []formerGroup
	// Members are the initiative's members, by the short id that minutes files use.
	Members map[string]Member
	// Items holds the agenda items that the event log already has, by short id, without contributions and decisions.
	Items map[string]Item
	// ReplacedDescriptions holds the earlier descriptions of Items, oldest first.
	ReplacedDescriptions map[string][]replacedDescription `json:"Replaced"`
	// Session holds the minutes that the event log already has for this meeting, or nil if there are none. The
	// participants have the constituency that they had at the meeting.
	Session *File `json:"-"`
	// Frozen holds the voters of each decision as they were when voting opened, with their constituency and employment.
	// Its keys are Frozen[decision id][voter's short id].
	Frozen map[string]map[string]Member
	// AppliedCharters has an entry for each decision with a rule, by its local id.
	AppliedCharters map[string]appliedCharter
	// StandingRules are the group's recorded default voting rules, each encoded as in a JSON minutes file.
	StandingRules []json.RawMessage
	// Decided lists the full ids of all the working group's decisions in the event log, finished or not. An import
	// needs the list when it adds a default voting rule, because that rule may apply to existing decisions. Otherwise
	// those on the meeting's items are enough, because its corrected contributions count only in them.
	Decided []string
	// RegionHistory lists the department's regions over time; each Place is one period. It is nil if only the latest
	// region is known.
	RegionHistory []workspace.Place `json:"Places"`
	// NotExported lists the local ids (such as "d1") of the decisions that are not closed, or were reworded. Exports omit
	// these decisions, so an import must not delete them when they are missing from a file.
	NotExported []string `json:"Unfinished"`
	// IsCurrent is set by MarkCurrent.
	IsCurrent bool
	// NeedsVersion is true once anything but a file has written the meeting, or something in it was erased.
	NeedsVersion bool
	// GroupLostTitle is true if a title that the group has or had was erased, or a name in it. ItemsWithLostTitle lists
	// the short ids of such items.
	GroupLostTitle     bool
	ItemsWithLostTitle []string
	// Unsaid marks redacted texts: contributions that were withdrawn, hidden, or withheld by their author. It maps an
	// item id to indexes of contributions. An import does not change these texts.
	Unsaid map[string][]int
	// OnlyRefused lists those of Unsaid that lack only their author's consent, and so stay withheld at any position.
	OnlyRefused map[string][]int
	// Mended marks edited texts: contributions that were corrected in Tavolo. It maps an item id to indexes of
	// contributions. An import does not change these texts, because an older file would undo the correction.
	Mended map[string][]int
	// FixedSources lists the read-only questionnaires and focus groups, by agenda item id. This import must not change
	// them, because they were run in Tavolo or imported with another session.
	FixedSources map[string][]string
	// HeldHere marks live votes. It lists the ids (such as "d1") of the decisions that were voted on in Tavolo itself,
	// not imported from minutes.
	HeldHere []string
	// SecretOutcomes has the outcome that an export can state for each closed secret vote, by its id.
	SecretOutcomes map[string]Outcome
	// OverrulingOutcomes has the outcome that an export states in place of one that the votes contradict, by its id.
	OverrulingOutcomes map[string]Outcome `json:"Overruling"`
	// Notes holds the paragraphs of the session's notes, by the short id of their item.
	Notes map[string][]RecordedParagraph
	// MarkedNotes holds those paragraphs with the marks that a correction keeps, by their id.
	MarkedNotes map[string]markedtext.Text
	// Acts says where the acts of the session's decisions come from, by the decision's local id.
	Acts map[string]ActOrigins
	// OnlyMentioned lists the short ids of the participants of Session who are not on the attendance list, such as the
	// director who answered later.
	OnlyMentioned []string
	// MarkedNames holds the names within the recorded texts. Their owners may have taken another name since.
	MarkedNames []markedtext.Person
	// MarkedTexts holds the recorded texts that have marks, which a file cannot state.
	MarkedTexts []markedtext.Text
	// AsApproved is the baseline at the time when the minutes were approved, which is what an export has. It is nil for
	// a draft.
	AsApproved *Recorded
}

// Member is a person or an organisation on the initiative's list of members.
type Member struct {
	Participant          string // pseudonym
	Name                 string
	Constituency         Constituency
	EmployedByDepartment bool
	Body                 Body           `json:",omitempty"` // organisation type, such as "association"; "" for a person
	SpeaksFor            []Constituency `json:",omitempty"` // the stakeholder groups that an organisation represents
	Guest                bool           `json:",omitempty"`
	// KeepsName is true if the name was changed in Tavolo. An older file must not bring the former one back.
	KeepsName bool `json:",omitempty"`
}

func (m *Member) matches(participant Participant) bool {
	return participant.sameAffiliation(m.affiliation())
}

func (m *Member) affiliation() Participant {
	return Participant{
		Constituency: m.Constituency, EmployedByDepartment: m.EmployedByDepartment, Body: m.Body, SpeaksFor: m.SpeaksFor,
	}
}

func (p Participant) sameAffiliation(other Participant) bool {
	return p.Constituency == other.Constituency && p.EmployedByDepartment == other.EmployedByDepartment &&
		p.Body == other.Body && slices.Equal(p.SpeaksFor, other.SpeaksFor)
}

// importPlan collects the commands that import one minutes file.
type importPlan struct {
	file *File
	// baseline is the baseline that the file is compared with: what the event log already has about the session.
	baseline *Recorded
	// pseudonyms maps the participant ids of the file to the pseudonyms that events use.
	pseudonyms map[string]string
	steps      []Step
	// openedAt is when the meeting began. Most imported commands are backdated to this time.
	openedAt *timestamppb.Timestamp
	// closedAt is the end of the session, or its start if the file gives no end.
	closedAt *timestamppb.Timestamp
}

// Steps returns the commands that make the event log agree with the minutes file f. It returns none if they already
// agree. pseudonyms maps the participant ids of the file to the pseudonyms that events use. The texts in the commands
// are in plaintext, so the caller must encrypt them before sending.
func Steps(f *File, recorded *Recorded, pseudonyms map[string]string) []Step {
	f = normalize(f)
	keepErasedTexts(f, recorded)
	if approved := recorded.AsApproved; approved != nil && len(Steps(f, approved, pseudonyms)) == 0 {
		return nil
	}
	keepOmittedSides(f, recorded)

	p := &importPlan{
		file: f, baseline: recorded, pseudonyms: pseudonyms, openedAt: timestamppb.New(f.Session.OpenedAt),
		closedAt: timestamppb.New(f.sessionEnd()),
	}

	p.recordDepartment()
	p.recordInitiative()
	p.recordMembers()
	p.recordStandingRule()

	if recorded.Session == nil {
		p.recordNewSession()
	} else {
		p.correctSession(normalize(recorded.Session))
		p.stateSides()
	}

	return p.steps
}

// sessionEnd returns the time at which the session closed, or the time at which it opened if the file gives no end.
// Imported votes close at this time.
func (f *File) sessionEnd() time.Time {
	if f.Session.ClosedAt.IsZero() {
		return f.Session.OpenedAt
	}
	return f.Session.ClosedAt
}

// normalize returns a copy of f that can be compared with another file. All times are in UTC, and each undated act (a
// step that followed a vote) gets the time at which the session ended.
func normalize(f *File) *File {
	clone := *f
	clone.root = nil
	clone.Session.OpenedAt = f.Session.OpenedAt.UTC()
	clone.Session.ClosedAt = f.Session.ClosedAt.UTC()

	clone.Participants = slices.Clone(f.Participants)
	for i := range clone.Participants {
		participant := &clone.Participants[i]
		participant.From, participant.Until = participant.From.UTC(), participant.Until.UTC()
	}

	clone.Items = slices.Clone(f.Items)
	for i := range clone.Items {
		decisions := slices.Clone(clone.Items[i].Decisions)
		for j := range decisions {
			decisions[j].Acts = normalizeActs(decisions[j].Acts, f.sessionEnd())
		}
		clone.Items[i].Decisions = decisions
	}

	return &clone
}

// normalizeActs returns a copy of a decision's events (acts), such as objections, with times in UTC. Events that must
// be recorded before the vote closes move to the front. The order is otherwise kept.
func normalizeActs(acts []Act, voteClosesAt time.Time) []Act {
	var beforeClose, afterClose []Act
	for _, act := range acts {
		hasOnlyClosingDate := act.WholeDay && formatDay(act.At) == formatDay(voteClosesAt)
		if act.At.IsZero() || hasOnlyClosingDate {
			act.At = voteClosesAt
		}
		act.At, act.WrittenAt = act.At.UTC(), act.WrittenAt.UTC()
		if !act.Due.WholeDay {
			act.Due.At = act.Due.At.UTC()
		}

		if precedesClose(act, voteClosesAt) {
			beforeClose = append(beforeClose, act)
		} else {
			afterClose = append(afterClose, act)
		}
	}

	return append(beforeClose, afterClose...)
}

// precedesClose reports whether an act (a step such as an objection) must be recorded before the vote closes. This is
// true for deferrals and for all objection steps, unless they happened after sessionEnd.
func precedesClose(act Act, sessionEnd time.Time) bool {
	return act.Kind.concernsVote() && !act.At.After(sessionEnd)
}

func (k ActKind) concernsVote() bool {
	return k == ActDeferred || decision.IsObjection(toProto[eventv1.ActKind](k))
}

func newStep(path string, occurredAt *timestamppb.Timestamp, body proto.Message) Step {
	command := commandv1.NewCommand(body)
	command.OccurredAt = occurredAt
	return Step{Path: path, Command: command}
}

func (p *importPlan) add(path string, occurredAt *timestamppb.Timestamp, body proto.Message) {
	p.steps = append(p.steps, newStep(path, occurredAt, body))
}

func (p *importPlan) workspaceID() string          { return p.file.Department.ID }
func (p *importPlan) sessionID() string            { return p.file.Initiative.ID + ":" + p.file.Session.ID }
func (p *importPlan) itemID(localID string) string { return p.file.Initiative.ID + ":" + localID }

func (p *importPlan) recordDepartment() {
	inFile, recorded := p.file.Department, p.baseline.Department
	if recorded == nil {
		p.add("department", p.openedAt, &commandv1.FoundWorkspace{
			Workspace: inFile.ID, Name: plaintext(inFile.Name), Region: inFile.Region,
		})
		return
	}

	if session := p.baseline.Session; session != nil && inFile.Region == session.Department.Region {
		inFile.Region = ""
	}
	if slices.Contains(p.baseline.OutdatedNames, inFile.Name) {
		inFile.Name = ""
	}

	region := recorded.Region
	if len(p.baseline.RegionHistory) > 0 {
		pastRegions := workspace.State{Places: p.baseline.RegionHistory}
		region = pastRegions.At(p.openedAt.AsTime()).Region
	}

	nameChanged := inFile.Name != "" && inFile.Name != recorded.Name
	if nameChanged || (inFile.Region != "" && inFile.Region != region) {
		p.add("department", p.openedAt, &commandv1.DescribeWorkspace{
			Workspace: inFile.ID, Name: plaintext(cmp.Or(inFile.Name, recorded.Name)), Region: cmp.Or(inFile.Region, region),
		})
	}
}

func (p *importPlan) recordInitiative() {
	inFile, recorded := p.file.Initiative, p.baseline.Initiative
	inFile.StandingRule = nil
	if recorded == nil {
		group := inFile.description()
		p.add("initiative", p.openedAt, &commandv1.OpenInitiative{
			Workspace: p.workspaceID(), Initiative: inFile.ID, Title: plaintext(group.Title),
			Scope: group.Scope, Area: group.Area, Stage: group.Stage,
		})
		return
	}

	completed := inFile.completedFrom(*recorded)
	group := completed.description()
	if completed == *recorded || p.baseline.isOutdated(inFile.description()) || p.baseline.isOutdated(group) {
		return
	}
	p.add("initiative", p.openedAt, &commandv1.DescribeInitiative{
		Workspace: p.workspaceID(), Initiative: inFile.ID, Title: plaintext(group.Title),
		Scope: group.Scope, Area: group.Area, Stage: group.Stage,
	})
}

func (p *importPlan) recordMembers() {
	recordedAttendees := map[string]Participant{}
	if p.baseline.Session != nil {
		recordedAttendees = p.baseline.Session.participantsByID()
	}

	enrolCommand := &commandv1.EnrolParticipants{Workspace: p.workspaceID(), Initiative: p.file.Initiative.ID}
	var updates []Step
	for i, participant := range p.file.Participants {
		member, isEnrolled := p.baseline.Members[participant.ID]
		if !isEnrolled {
			enrolCommand.Enrolments = append(enrolCommand.Enrolments, &commandv1.Enrolment{
				Participant: p.pseudonyms[participant.ID], Ref: plaintext(participant.ID),
				Name:         plaintext(participant.Name),
				Constituency: string(participant.Constituency), EmployedByDepartment: participant.EmployedByDepartment,
				Body: string(participant.Body), SpeaksFor: toStrings(participant.SpeaksFor), Guest: participant.Guest,
			})
			continue
		}

		path := "participants[" + strconv.Itoa(i) + "]"
		if member.Guest && !participant.Guest {
			updates = append(updates, newStep(path, p.openedAt, &commandv1.ResumeMembership{
				Workspace: p.workspaceID(), Initiative: p.file.Initiative.ID, Participant: member.Participant,
			}))
		}

		if p.changesSideToday(member, participant, recordedAttendees[participant.ID]) {
			memberType := cmp.Or(string(participant.Body), initiative.Person)
			updates = append(updates, newStep(path, p.openedAt, &commandv1.DeclareCapacity{
				Workspace: p.workspaceID(), Initiative: p.file.Initiative.ID, Participant: member.Participant,
				Constituency: string(participant.Constituency), EmployedByDepartment: participant.EmployedByDepartment,
				Body: memberType, SpeaksFor: toStrings(participant.SpeaksFor),
			}))
		}

		if participant.Name != "" && participant.Name != member.Name && !member.KeepsName {
			updates = append(updates, newStep(path, p.openedAt, &commandv1.NameParticipant{
				Workspace: p.workspaceID(), Initiative: p.file.Initiative.ID, Participant: member.Participant,
				Name: plaintext(participant.Name),
			}))
		}
	}

	if len(enrolCommand.Enrolments) > 0 {
		p.add("participants", p.openedAt, enrolCommand)
	}
	p.steps = append(p.steps, updates...)
}

func (f *File) participantsByID() map[string]Participant {
	byID := map[string]Participant{}
	for _, participant := range f.Participants {
		byID[participant.ID] = participant
	}
	return byID
}

func (p *importPlan) recordNewSession() {
	session := p.file.Session
	workspaceID, sessionID := p.workspaceID(), p.sessionID()
	p.add("session", p.openedAt, &commandv1.PrepareSession{
		Workspace: workspaceID, Session: sessionID, Title: plaintext(session.Title),
		Kind: toProto[eventv1.SessionKind](session.Kind), StartsAt: p.openedAt, Place: plaintext(session.Place),
	})
	p.add("session", p.openedAt, &commandv1.OpenSession{
		Workspace: workspaceID, Session: sessionID, WholeDay: session.WholeDay, Unnamed: headCountMap(session.PresentCount),
	})

	if len(p.file.Participants) > 0 {
		p.add("participants", p.openedAt, &commandv1.SeatParticipants{
			Workspace: workspaceID, Session: sessionID, Seats: p.attendance(),
		})
	}
	if len(p.file.Items) > 0 {
		p.add("items", p.openedAt, &commandv1.SetAgenda{Workspace: workspaceID, Session: sessionID, Items: p.agendaIDs()})
	}

	p.recordRejectedItems()
	p.recordOuterNotes()
	for i, item := range p.file.Items {
		path := itemPath(i)
		p.recordItem(item, path)
		p.syncSources(item, Item{}, path+".sources")
		p.recordNotes(item, Item{}, path)
		if len(item.Contributions) > 0 {
			p.add(path+".contributions", p.openedAt, &commandv1.RecordContributions{
				Workspace: workspaceID, Item: p.itemID(item.ID), Session: sessionID,
				Contributions: p.contributionMessages(item.Contributions),
			})
		}

		for j := range item.Decisions {
			p.recordNewDecision(i, j)
		}
		p.addFinalAgendaRejection(item, path)
	}

	if !session.ClosedAt.IsZero() {
		p.add("session.closed_at", p.closedAt, &commandv1.CloseSession{Workspace: workspaceID, Session: sessionID})
	}
}

func (p *importPlan) proposeOrUpdateItem(item Item, path string) {
	workspaceID, itemID, proposer := p.workspaceID(), p.itemID(item.ID), p.pseudonyms[item.ProposedBy]
	addUpdate := func(title string) {
		p.add(path, p.openedAt, &commandv1.DescribeItem{
			Workspace: workspaceID, Item: itemID, Title: plaintext(title), ProposedBy: proposer,
		})
	}

	if recorded, exists := p.baseline.Items[item.ID]; exists {
		differs := item.Title != recorded.Title || item.ProposedBy != recorded.ProposedBy
		if differs && !p.baseline.wasReplacedElsewhere(item) {
			addUpdate(item.Title)
		}
		return
	}

	titles := append(slices.Clone(item.EarlierTitles), item.Title)
	p.add(path, p.openedAt, &commandv1.ProposeItem{
		Workspace: workspaceID, Item: itemID, Title: plaintext(titles[0]), ProposedBy: proposer,
	})
	for _, title := range titles[1:] {
		addUpdate(title)
	}

	if item.AdmittedBecause != "" {
		p.addRejectionIfAny(item, path)
		p.add(path+".admitted_because", p.openedAt, &commandv1.AdmitItem{
			Workspace: workspaceID, Item: itemID, Reason: plaintext(item.AdmittedBecause),
		})
	}
}

func (p *importPlan) attendance() []*eventv1.ParticipantSeated {
	return mapSlice(p.file.Participants, func(participant Participant) *eventv1.ParticipantSeated {
		return &eventv1.ParticipantSeated{
			Participant: p.pseudonyms[participant.ID], Absent: participant.Absent, Excused: participant.Excused,
			CameAt: optionalTimestamp(participant.From), LeftAt: optionalTimestamp(participant.Until), Guest: participant.Guest,
			Offices: mapSlice(participant.Appointed, toProto[eventv1.Office, Office]),
		}
	})
}

func (p *importPlan) agendaIDs() []string {
	return mapSlice(p.file.Items, func(item Item) string { return p.itemID(item.ID) })
}

func (p *importPlan) contributionMessages(contributions []Contribution) (messages []*commandv1.Contribution) {
	for _, c := range contributions {
		messages = append(messages, &commandv1.Contribution{
			By: p.pseudonyms[c.By], Kind: toProto[eventv1.ContributionKind](c.Kind), Seconds: uint32(c.Seconds),
			Text: plaintext(c.Text), Answers: uint32(c.Answers), Reply: toProto[eventv1.Reply](c.Reply),
		})
	}

	return messages
}

func headCountMap(h *HeadCount) map[string]uint32 {
	if h == nil {
		return nil
	}
	return convertCounts[string, uint32](*h)
}

func optionalTimestamp(t time.Time) *timestamppb.Timestamp {
	if t.IsZero() {
		return nil
	}
	return timestamppb.New(t)
}

func (d Deadline) stringOrEmpty() string {
	if d.At.IsZero() {
		return ""
	}
	return d.String()
}
