package minutes

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/workspace"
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

// Recorded is what the event log already has about an initiative and one of its sessions. An import compares a minutes
// file with it.
type Recorded struct {
	// Department and Initiative are nil if they are not recorded yet.
	Department *Department
	Initiative *Initiative
	// Members are the initiative's members, by the short id that minutes files use.
	Members map[string]Member
	// Items are the initiative's items by their id in the file, without contributions and decisions.
	Items map[string]Item
	// Session is the recorded session in the form of a minutes file, or nil if it is not recorded. Its participants
	// have the constituency that they had at the session.
	Session *File
	// Frozen is a snapshot of each voter's constituency and employment at the time voting opened. It is keyed by
	// decision id and then by the voter's short id.
	Frozen map[string]map[string]Member
	// StandingRules are the group's recorded default voting rules, each encoded as in a JSON minutes file.
	StandingRules []json.RawMessage
	// Decided lists the full ids of all decisions of the initiative. An import needs the list when it adds a default
	// voting rule, because that rule may apply to existing decisions.
	Decided []string
	// regionHistory lists the regions to which the department has belonged over time. It is nil if only the latest is
	// known.
	regionHistory []workspace.Place
	// Unfinished lists the local ids (such as "d1") of the decisions that are not closed. Exports omit these decisions,
	// so an import must not delete them when they are missing from a file.
	Unfinished []string
	// Unsaid lists the contributions whose text is not available, because it was withdrawn, hidden or withheld by its
	// author. It maps an item id to indexes of contributions. An import does not change these texts.
	Unsaid map[string][]int
	// Mended lists the contributions whose text was corrected in Tavolo. It maps an item id to indexes of
	// contributions. An import does not change these texts, because an older file would undo the correction.
	Mended map[string][]int
	// FixedSources maps an item id to the ids of the questionnaires and focus groups that this import must not change,
	// because they were run in Tavolo or imported with another session.
	FixedSources map[string][]string
	// HeldHere lists the local ids (such as "d1") of the decisions that were voted on live in Tavolo rather than
	// imported.
	HeldHere []string
}

// Member is a person or an organisation on the initiative's list of members.
type Member struct {
	Participant          string // pseudonym
	Name                 string
	Constituency         Constituency
	EmployedByDepartment bool
	Body                 Body           `json:",omitempty"`
	SpeaksFor            []Constituency `json:",omitempty"`
}

// matches reports whether the recorded member represents the same stakeholders as the file's participant; see
// sameAffiliation.
func (m *Member) matches(participant Participant) bool {
	return participant.sameAffiliation(Participant{
		Constituency: m.Constituency, EmployedByDepartment: m.EmployedByDepartment, Body: m.Body, SpeaksFor: m.SpeaksFor,
	})
}

// sameAffiliation reports whether two participants represent the same stakeholders. It compares their constituency,
// employment by the department, kind of organisation (Body) and represented constituencies.
func (p Participant) sameAffiliation(other Participant) bool {
	return p.Constituency == other.Constituency && p.EmployedByDepartment == other.EmployedByDepartment &&
		p.Body == other.Body && slices.Equal(p.SpeaksFor, other.SpeaksFor)
}

// importPlan collects the commands that import one minutes file.
type importPlan struct {
	file *File
	// recorded is what the event log already has about the session.
	recorded *Recorded
	// pseudonyms maps the participant ids of the file to the pseudonyms that events use.
	pseudonyms map[string]string
	steps      []Step
	// openedAt is the start of the session. Most commands use it as their time of occurrence.
	openedAt *timestamppb.Timestamp
	// closedAt is the end of the session, or its start if the file gives no end.
	closedAt *timestamppb.Timestamp
}

// Steps returns the commands that make the event log agree with the minutes file f. It returns none if they already
// agree. pseudonyms maps the participant ids of the file to the pseudonyms that events use. The texts in the commands
// are in plaintext, so the caller must encrypt them before sending.
func Steps(f *File, recorded *Recorded, pseudonyms map[string]string) []Step {
	f = normalize(f)
	p := &importPlan{
		file: f, recorded: recorded, pseudonyms: pseudonyms, openedAt: timestamppb.New(f.Session.OpenedAt),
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

// normalizeActs returns a copy of a decision's follow-up steps (acts) with times in UTC. It moves the acts that must be
// recorded before the vote closes to the front, and otherwise keeps their order.
func normalizeActs(acts []Act, voteClosesAt time.Time) []Act {
	var beforeClose, afterClose []Act
	for _, act := range acts {
		// An act happens at the close if it has no date, or only the date of the close without a time.
		isOnLastDay := act.WholeDay && formatDay(act.At) == formatDay(voteClosesAt)
		if act.At.IsZero() || isOnLastDay {
			act.At = voteClosesAt
		}
		act.At = act.At.UTC()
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
	switch act.Kind {
	case ActDeferred, ActObjectionRaised, ActObjectionIntegrated, ActObjectionWithdrawn, ActObjectionDismissed:
		return !act.At.After(sessionEnd)
	}
	return false
}

// newStep wraps body in a command with the given time. path is the part of the minutes file that it comes from.
func newStep(path string, occurredAt *timestamppb.Timestamp, body proto.Message) Step {
	command := commandv1.NewCommand(body)
	command.OccurredAt = occurredAt
	return Step{Path: path, Command: command}
}

// add appends a command to the plan. path is the part of the minutes file that the command comes from.
func (p *importPlan) add(path string, occurredAt *timestamppb.Timestamp, body proto.Message) {
	p.steps = append(p.steps, newStep(path, occurredAt, body))
}

func (p *importPlan) workspaceID() string          { return p.file.Department.ID }
func (p *importPlan) sessionID() string            { return p.file.Initiative.ID + ":" + p.file.Session.ID }
func (p *importPlan) itemID(localID string) string { return p.file.Initiative.ID + ":" + localID }

// recordDepartment adds the command that creates the department's workspace, or that updates its name and region if the
// file gives different values.
func (p *importPlan) recordDepartment() {
	inFile, recorded := p.file.Department, p.recorded.Department
	if recorded == nil {
		p.add("department", p.openedAt, &commandv1.FoundWorkspace{ // creates the workspace
			Workspace: inFile.ID, Name: plaintext(inFile.Name), Region: inFile.Region,
		})
		return
	}

	region := recorded.Region
	if len(p.recorded.regionHistory) > 0 { // compare with the region on the day of the session
		history := workspace.State{Places: p.recorded.regionHistory}
		region = history.At(p.openedAt.AsTime()).Region
	}

	nameChanged := inFile.Name != "" && inFile.Name != recorded.Name
	regionChanged := inFile.Region != "" && inFile.Region != region
	if nameChanged || regionChanged {
		p.add("department", p.openedAt, &commandv1.DescribeWorkspace{
			Workspace: inFile.ID, Name: plaintext(cmp.Or(inFile.Name, recorded.Name)), Region: cmp.Or(inFile.Region, region),
		})
	}
}

// recordInitiative adds the command that creates the initiative, or that updates it if the file describes it
// differently.
func (p *importPlan) recordInitiative() {
	inFile := p.file.Initiative
	inFile.StandingRule = nil // recordStandingRule handles the default voting rule
	scope := toProto[eventv1.Scope](inFile.Scope)
	area := toProto[eventv1.Area](inFile.Area)
	stage := toProto[eventv1.Stage](inFile.Stage)

	recorded := p.recorded.Initiative
	switch {
	case recorded == nil:
		p.add("initiative", p.openedAt, &commandv1.OpenInitiative{
			Workspace: p.workspaceID(), Initiative: inFile.ID, Title: plaintext(inFile.Title),
			Scope: scope, Area: area, Stage: stage,
		})
	case *recorded != inFile:
		p.add("initiative", p.openedAt, &commandv1.DescribeInitiative{
			Workspace: p.workspaceID(), Initiative: inFile.ID, Title: plaintext(inFile.Title),
			Scope: scope, Area: area, Stage: stage,
		})
	}
}

// recordMembers adds the commands that enrol new participants, and that update the constituency and name of existing
// members.
func (p *importPlan) recordMembers() {
	recordedAttendees := map[string]Participant{}
	if p.recorded.Session != nil {
		recordedAttendees = p.recorded.Session.participantsByID()
	}

	enrolCommand := &commandv1.EnrolParticipants{Workspace: p.workspaceID(), Initiative: p.file.Initiative.ID}
	var updates []Step
	for i, inFile := range p.file.Participants {
		member, isEnrolled := p.recorded.Members[inFile.ID]
		if !isEnrolled {
			enrolCommand.Enrolments = append(enrolCommand.Enrolments, &commandv1.Enrolment{
				Participant: p.pseudonyms[inFile.ID], Ref: plaintext(inFile.ID), Name: plaintext(inFile.Name),
				Constituency: string(inFile.Constituency), EmployedByDepartment: inFile.EmployedByDepartment,
				Body: string(inFile.Body), SpeaksFor: toStrings(inFile.SpeaksFor),
			})
			continue
		}

		path := "participants[" + strconv.Itoa(i) + "]"
		// Do not update a member if the file only repeats what is recorded for this session. Otherwise, importing an
		// old file again would undo a later change.
		attendee, attended := recordedAttendees[inFile.ID]
		matchesSession := attended && attendee.sameAffiliation(inFile)
		if !member.matches(inFile) && !matchesSession {
			bodyKind := cmp.Or(string(inFile.Body), initiative.Person) // a kind of organisation, or else "person"
			updates = append(updates, newStep(path, p.openedAt, &commandv1.DeclareCapacity{
				Workspace: p.workspaceID(), Initiative: p.file.Initiative.ID, Participant: member.Participant,
				Constituency: string(inFile.Constituency), EmployedByDepartment: inFile.EmployedByDepartment,
				Body: bodyKind, SpeaksFor: toStrings(inFile.SpeaksFor),
			}))
		}

		if inFile.Name != "" && inFile.Name != member.Name {
			updates = append(updates, newStep(path, p.openedAt, &commandv1.NameParticipant{
				Workspace: p.workspaceID(), Initiative: p.file.Initiative.ID, Participant: member.Participant,
				Name: plaintext(inFile.Name),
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

// recordNewSession adds the commands that record a session for the first time, from its preparation to its close.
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
	for i, item := range p.file.Items {
		path := itemPath(i)
		p.recordItem(item, path)
		p.recordSources(item, Item{}, path+".sources") // the empty Item means that no questionnaires are recorded yet
		if len(item.Contributions) > 0 {
			p.add(path+".contributions", p.openedAt, &commandv1.RecordContributions{
				Workspace: workspaceID, Item: p.itemID(item.ID), Session: sessionID,
				Contributions: p.contributionMessages(item.Contributions),
			})
		}

		for j := range item.Decisions {
			p.recordNewDecision(i, j)
		}
		p.rejectIfNeverAdmitted(item, path)
	}

	if !session.ClosedAt.IsZero() {
		p.add("session.closed_at", p.closedAt, &commandv1.CloseSession{Workspace: workspaceID, Session: sessionID})
	}
}

// proposeOrUpdateItem adds the commands that create a new agenda item, including its earlier titles and its admission
// to the agenda. For an item that is already recorded, it updates only the title and the proposer.
func (p *importPlan) proposeOrUpdateItem(item Item, path string) {
	workspaceID, itemID, proposer := p.workspaceID(), p.itemID(item.ID), p.pseudonyms[item.ProposedBy]
	addUpdate := func(title string) {
		p.add(path, p.openedAt, &commandv1.DescribeItem{
			Workspace: workspaceID, Item: itemID, Title: plaintext(title), ProposedBy: proposer,
		})
	}

	if recorded, exists := p.recorded.Items[item.ID]; exists {
		if item.Title != recorded.Title || item.ProposedBy != recorded.ProposedBy {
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
		p.addRejectionIfAny(item, path) // only if the item was rejected before it was admitted
		p.add(path+".admitted_because", p.openedAt, &commandv1.AdmitItem{
			Workspace: workspaceID, Item: itemID, Reason: plaintext(item.AdmittedBecause),
		})
	}
}

// attendance returns the session's attendance list, with one entry for each participant of the file.
func (p *importPlan) attendance() []*eventv1.ParticipantSeated {
	return mapSlice(p.file.Participants, func(participant Participant) *eventv1.ParticipantSeated {
		return &eventv1.ParticipantSeated{
			Participant: p.pseudonyms[participant.ID], Absent: participant.Absent, Excused: participant.Excused,
			CameAt: optionalTimestamp(participant.From), LeftAt: optionalTimestamp(participant.Until),
			Offices: mapSlice(participant.Appointed, toProto[eventv1.Office, Office]),
		}
	})
}

// agendaIDs returns the full ids of the file's agenda items, in order.
func (p *importPlan) agendaIDs() []string {
	return mapSlice(p.file.Items, func(item Item) string { return p.itemID(item.ID) })
}

// contributionMessages converts the contributions of a minutes file to their form in a command.
func (p *importPlan) contributionMessages(contributions []Contribution) (messages []*commandv1.Contribution) {
	for _, c := range contributions {
		messages = append(messages, &commandv1.Contribution{
			By: p.pseudonyms[c.By], Kind: toProto[eventv1.ContributionKind](c.Kind), Seconds: uint32(c.Seconds),
			Text: plaintext(c.Text), Answers: uint32(c.Answers), Reply: toProto[eventv1.Reply](c.Reply),
		})
	}

	return messages
}

// headCountMap converts a head count to the map that commands use. It returns nil if h is nil or empty.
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
