package minutes

import (
	"cmp"
	"slices"
	"strings"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/domain/workspace"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file converts the state folded from the event log to a minutes file, for an export or for a comparison with a
// file that is being imported.

// Record is the state of one session and its initiative, folded from the event log.
type Record struct {
	WorkspaceID  string
	Workspace    *workspace.State
	InitiativeID string
	Initiative   *initiative.State
	// SessionID is the id of the session without the initiative's prefix.
	SessionID string
	// Session is nil if the session is not in the event log.
	Session *session.State
	// Items are in the order in which they were proposed. They must include the session's agenda and the items that
	// were rejected during the session. For an import, they must also include the items that the file mentions.
	Items []ItemRecord
	// Decisions are the session's decisions with their full ids.
	Decisions []DecisionRecord
	// Sources are the closed questionnaires and focus groups that were run in Tavolo, by the full id of their agenda
	// item.
	Sources map[string][]SourceRecord
	// Decided lists the full ids of all decisions of the initiative, in any session.
	Decided []string
	// KnownAs maps a person's pseudonym to the short id (such as "u1") that the imported file uses for that person. It
	// is used if the short id in the event log was erased.
	KnownAs map[string]string
}

// ItemRecord is an item with its full id.
type ItemRecord struct {
	ID string
	*item.State
}

// DecisionRecord is a decision with its full id.
type DecisionRecord struct {
	ID string
	*decision.State
}

// Open is a function that decrypts a text from the event log. It returns "" if there is no text or if the text was
// erased.
type Open func(decider.Words) string

// Recorded returns what the event log already has about the session, with its texts decrypted. An import compares the
// result with a minutes file to find what is new or changed.
func (r *Record) Recorded(decrypt Open) *Recorded {
	recorded := &Recorded{Members: map[string]Member{}, Items: map[string]Item{}, Frozen: map[string]map[string]Member{}}
	if r.Workspace != nil && r.Workspace.Founded {
		recorded.Department = &Department{ID: r.WorkspaceID, Name: decrypt(r.Workspace.Name), Region: r.Workspace.Region}
		recorded.regionHistory = r.Workspace.Places
	}

	if r.Initiative == nil || !r.Initiative.Opened { // the working group is not recorded yet
		return recorded
	}

	initiative := r.exportInitiative(decrypt)
	recorded.Initiative = &initiative
	recorded.StandingRules = r.standingRules(decrypt)
	recorded.Decided = r.Decided

	shortIDs := r.shortIDs(decrypt)
	for _, member := range r.Initiative.Members {
		recorded.Members[shortIDs[member.Participant]] = Member{
			Participant: member.Participant, Name: decrypt(member.Name), Constituency: Constituency(member.Constituency),
			EmployedByDepartment: member.EmployedByDepartment,
			Body:                 Body(member.Body), SpeaksFor: splitConstituencies(member.SpeaksFor),
		}
	}

	if r.Session != nil && r.Session.Phase != session.Unknown {
		const forComparison = true
		omitNothing := func(string, string) bool { return false } // a comparison needs all names and texts
		recorded.Session = r.buildFile(decrypt, forComparison, omitNothing)
	}

	for _, item := range r.Items {
		recorded.Items[localIDOf(item.ID)] = Item{
			ID: localIDOf(item.ID), Title: decrypt(item.Title), ProposedBy: shortIDs[item.ProposedBy],
			Documents: exportDocuments(item.State, shortIDs, decrypt),
		}
		r.addProtectedParts(recorded, item)
	}

	for _, d := range r.Decisions {
		recorded.addDecision(d, shortIDs)
	}

	return recorded
}

// addProtectedParts notes in recorded which parts of an agenda item an import must not overwrite. Protected are the
// questionnaires that were not imported with this session, and the contribution texts that were removed or corrected in
// Tavolo.
func (r *Record) addProtectedParts(recorded *Recorded, item ItemRecord) {
	itemID := localIDOf(item.ID)
	for _, sourceID := range r.protectedSourceIDs(item, recorded.Session) {
		appendToMap(&recorded.FixedSources, itemID, sourceID)
	}

	for i, contribution := range item.ContributionsIn(r.fullSessionID()) {
		refusesQuoting := r.Initiative.Refuses(contribution.By, initiative.WordsInMinutes)
		if contribution.Withdrawn || contribution.Hidden || refusesQuoting {
			appendToMap(&recorded.Unsaid, itemID, i) // texts that are not available
		} else if contribution.Corrections > 0 {
			appendToMap(&recorded.Mended, itemID, i) // texts that were corrected
		}
	}
}

// appendToMap appends value to the slice under key. It creates the map if it is nil.
func appendToMap[V any](lists *map[string][]V, key string, value V) {
	if *lists == nil {
		*lists = map[string][]V{}
	}
	(*lists)[key] = append((*lists)[key], value)
}

// addDecision stores what an import needs to know about a recorded decision: each voter's constituency at the time of
// the vote, whether the vote was live, and whether it is unfinished.
func (r *Recorded) addDecision(d DecisionRecord, shortIDs map[string]string) {
	id := localIDOf(d.ID)
	votersByShortID := map[string]Member{}
	for _, elector := range d.Electors {
		votersByShortID[shortIDs[elector.Participant]] = Member{
			Participant: elector.Participant, Constituency: Constituency(elector.Constituency),
			EmployedByDepartment: elector.EmployedByDepartment, SpeaksFor: toConstituencies(elector.SpeaksFor),
		}
	}
	r.Frozen[id] = votersByShortID

	if d.HeldHere() { // voted on live in Tavolo, not imported
		r.HeldHere = append(r.HeldHere, id)
	}
	votingNotOpened := d.Phase == decision.Posed
	if votingNotOpened || d.Phase == decision.Open || d.Phase == decision.Cancelled {
		r.Unfinished = append(r.Unfinished, id)
	}
}

func (r *Record) fullSessionID() string { return r.InitiativeID + ":" + r.SessionID }

// localIDOf returns the last part of a full id, for example "d1" for "initiative:session:d1".
func localIDOf(id string) string { return id[strings.LastIndexByte(id, ':')+1:] }

func (r *Record) exportInitiative(decrypt Open) Initiative {
	return Initiative{
		ID: r.InitiativeID, Title: decrypt(r.Initiative.Title), Scope: fromProto[Scope](r.Initiative.Scope),
		Area: fromProto[Area](r.Initiative.Area), Stage: fromProto[Stage](r.Initiative.Stage),
	}
}

// shortIDs maps each member's pseudonym to the short id, such as "u1", that stands for the member in a minutes file. If
// the short id was erased, the pseudonym is used instead.
func (r *Record) shortIDs(decrypt Open) map[string]string {
	rawIDs := make([]string, len(r.Initiative.Members))
	for i, member := range r.Initiative.Members {
		recordedID := decrypt(member.Ref) // "" if erased
		idInImportedFile := r.KnownAs[member.Participant]
		rawIDs[i] = cmp.Or(recordedID, idInImportedFile, member.Participant)
	}

	validIDs := toIDs(rawIDs) // the event log allows any text as an id, but a file does not
	shortIDs := map[string]string{"": ""}
	for i, member := range r.Initiative.Members {
		shortIDs[member.Participant] = validIDs[rawIDs[i]]
	}

	return shortIDs
}

// File exports the session as a minutes file with times in UTC. It omits:
//
//   - the names and contribution texts of people who did not consent to have them in the minutes. Their short ids and
//     speaking times stay, because roles depend on them.
//   - decisions that were struck from the record.
//   - decisions that are not closed, because their ballots are not public yet and readers would mistake them for final.
func (r *Record) File(decrypt Open) *File {
	const forComparison = false
	return r.buildFile(decrypt, forComparison, func(participant, consent string) bool {
		groupOmitsNames := consent == initiative.NameInMinutes && r.Initiative.MinutesWithoutNames
		return groupOmitsNames || r.Initiative.Refuses(participant, consent)
	})
}

// isIncluded reports whether the decision belongs in a generated minutes file. An export has only closed decisions. A
// file that is built for comparison with an import has every decision that was not deleted (struck) from the minutes.
func (d DecisionRecord) isIncluded(forComparison bool) bool {
	if forComparison {
		return d.Phase != decision.Struck
	}
	return d.Phase == decision.Closed
}

// seatsOfNonAttendees returns an attendance entry (seat) for each member whom the minutes mention but who is not on the
// session's attendance list. Examples are absent voters, the proposer of an item, and the person who implements a
// decision. The file must list them as participants.
func (r *Record) seatsOfNonAttendees(forComparison bool) []session.Seat {
	mentioned, disputants := r.mentionedPeople(forComparison)
	for _, attendee := range r.attendeeSeats() {
		delete(mentioned, attendee.Participant)
		delete(disputants, attendee.Participant)
	}

	var seats []session.Seat
	for _, member := range r.Initiative.Members {
		isMentioned := mentioned[member.Participant]
		if isMentioned || disputants[member.Participant] {
			seats = append(seats, session.Seat{
				Participant: member.Participant, Capacity: member.Capacity(),
				Absent: !isMentioned, // a person who only disputed the minutes afterwards is listed as absent
			})
		}
	}

	return seats
}

// mentionedPeople returns two sets of pseudonyms: the people who appear in the session's agenda items and decisions,
// and the people who disputed the minutes of a decision.
func (r *Record) mentionedPeople(forComparison bool) (mentioned, disputants map[string]bool) {
	mentioned, disputants = map[string]bool{}, map[string]bool{}
	mention := func(pseudonyms ...string) {
		for _, pseudonym := range pseudonyms {
			mentioned[pseudonym] = true
		}
	}

	for _, item := range r.Items {
		if !slices.Contains(r.Session.Items, item.ID) {
			continue
		}
		mention(item.ProposedBy)
		for _, contribution := range item.ContributionsIn(r.fullSessionID()) {
			mention(contribution.By)
		}
	}

	for _, d := range r.Decisions {
		if !d.isIncluded(forComparison) {
			continue
		}

		mention(d.Charter.GetPrecommittedBy(), d.Charter.GetImplementer(), d.Charter.GetConfirmer())
		for _, elector := range slices.Concat(d.Electors, d.Planned) { // the actual and the planned voters
			mention(elector.Participant, elector.Proxy.GetTo())
		}
		for _, act := range d.Acts {
			mention(act.By, act.Owner, act.Objector)
		}
		for _, dispute := range slices.Concat(d.Settled, d.Disputes) { // ended and open
			disputants[dispute.By] = true
		}
	}

	return mentioned, disputants
}

// attendeeSeats returns the session's attendance list, without the duplicate entries that were merged into another.
func (r *Record) attendeeSeats() []session.Seat {
	return slices.DeleteFunc(slices.Clone(r.Session.Seats), func(s session.Seat) bool { return s.MergedInto != "" })
}

// consentRefused reports whether a participant has denied a consent, such as initiative.NameInMinutes.
type consentRefused func(participant, consent string) bool

// buildFile converts the recorded session to a minutes file. It omits the names and contribution texts for which
// refusesConsent returns true. forComparison is true if the file will be compared with an import rather than exported;
// it then includes decisions that are not closed.
func (r *Record) buildFile(decrypt Open, forComparison bool, refusesConsent consentRefused) *File {
	shortIDs := r.shortIDs(decrypt)
	attendance := append(r.attendeeSeats(), r.seatsOfNonAttendees(forComparison)...)
	f := &File{
		Format:     Format,
		Department: Department{ID: r.WorkspaceID, Name: decrypt(r.Workspace.Name), Region: r.Workspace.Region},
		Initiative: r.exportInitiative(decrypt),
		Session: Session{
			ID: r.SessionID, Title: decrypt(r.Session.Title), Kind: fromProto[SessionKind](r.Session.Kind),
			OpenedAt: r.Session.OpenedAt, ClosedAt: r.Session.ClosedAt, WholeDay: r.Session.WholeDay,
			Place: decrypt(r.Session.Place), PresentCount: exportHeadCount(r.Session.Unnamed),
		},
		Participants: r.exportParticipants(attendance, shortIDs, decrypt, refusesConsent),
	}
	if f.Session.OpenedAt.IsZero() { // not opened yet, so use the planned start
		f.Session.OpenedAt = r.Session.StartsAt
	}

	defaultRule := r.commonStandingRule(forComparison)
	if defaultRule != nil && !forComparison {
		f.Initiative.StandingRule = new(exportStandingRule(defaultRule, decrypt))
	}

	for _, itemID := range r.Session.Items {
		index := slices.IndexFunc(r.Items, func(item ItemRecord) bool { return item.ID == itemID })
		if index < 0 {
			continue
		}

		recordedItem := r.Items[index]
		contributions := recordedItem.ContributionsIn(r.fullSessionID())
		item := exportItem(recordedItem, shortIDs, decrypt)
		item.Contributions = exportContributions(contributions, shortIDs, decrypt, refusesConsent)

		decisions := r.decisionsOnItem(itemID, forComparison)
		for _, d := range decisions {
			exported := exportDecision(d, shortIDs, decrypt, f.sessionEnd())
			if forComparison || defaultRule != nil {
				// Use the voting procedure as its author wrote it (Stated), so that the group's default rule is not repeated.
				exported.Charter = exportCharter(d.Stated, shortIDs)
			}
			if exported.Charter != nil && exported.Charter.Ratification != RatificationNone {
				exported.Charter.Ratifier = decrypt(d.Ratifier)
			}
			item.Decisions = append(item.Decisions, exported)
		}

		f.Items = append(f.Items, item)
		r.addSources(f, recordedItem, decisions, shortIDs, decrypt)
	}

	for _, item := range r.refusedItems() {
		f.Refused = append(f.Refused, exportItem(item, shortIDs, decrypt))
	}

	f.markVotersPresent()
	f.clearNonParticipants()

	return f
}

// exportParticipants converts attendance entries to the participants of a minutes file. It omits the names of people
// who did not consent to be named.
func (r *Record) exportParticipants(
	attendance []session.Seat, shortIDs map[string]string, decrypt Open, refusesConsent consentRefused,
) (participants []Participant) {
	encryptedNames, organisationKinds := map[string]decider.Words{}, map[string]Body{} // by pseudonym
	for _, member := range r.Initiative.Members {
		encryptedNames[member.Participant] = member.Name
		organisationKinds[member.Participant] = Body(member.Body)
	}

	for _, attendee := range attendance {
		participant := Participant{
			ID: shortIDs[attendee.Participant], Constituency: Constituency(attendee.Constituency),
			EmployedByDepartment: attendee.EmployedByDepartment, Body: organisationKinds[attendee.Participant],
			SpeaksFor: splitConstituencies(attendee.SpeaksFor),
			Absent:    attendee.Absent, Excused: attendee.Excused, From: attendee.CameAt, Until: attendee.LeftAt,
		}
		if !refusesConsent(attendee.Participant, initiative.NameInMinutes) {
			participant.Name = decrypt(encryptedNames[attendee.Participant])
		}
		for _, office := range attendee.Offices {
			participant.Appointed = append(participant.Appointed, fromProto[Office](office))
		}

		participants = append(participants, participant)
	}

	return participants
}

// decisionsOnItem returns the decisions on an agenda item that belong in the file (see isIncluded), oldest first.
func (r *Record) decisionsOnItem(itemID string, forComparison bool) []DecisionRecord {
	decisions := slices.DeleteFunc(slices.Clone(r.Decisions), func(d DecisionRecord) bool {
		return !d.isIncluded(forComparison) || d.Item != itemID
	})
	slices.SortFunc(decisions, func(a, b DecisionRecord) int {
		return cmp.Or(cmp.Compare(a.FirstSeq, b.FirstSeq), cmp.Compare(a.ID, b.ID))
	})

	return decisions
}

// exportContributions converts recorded contributions to those of a minutes file. It omits the text if the author did
// not consent to be quoted.
func exportContributions(
	recorded []item.Contribution, shortIDs map[string]string, decrypt Open, refusesConsent consentRefused,
) (contributions []Contribution) {
	for i, contribution := range recorded {
		earlier := recorded[:i]
		exported := Contribution{
			By: shortIDs[contribution.By], Kind: fromProto[ContributionKind](contribution.Kind),
			Seconds: int64(contribution.Seconds),
			Answers: answeredNumber(earlier, contribution), Reply: fromProto[Reply](contribution.Reply),
		}
		if !refusesConsent(contribution.By, initiative.WordsInMinutes) {
			exported.Text = decrypt(contribution.Words)
		}
		contributions = append(contributions, exported)
	}

	return contributions
}

// markVotersPresent marks a participant as present at the session if the participant was present for any of its votes.
// A minutes file cannot express that a person was both absent and voting.
func (f *File) markVotersPresent() {
	presentAtVote := map[string]bool{}
	for _, item := range f.Items {
		for _, d := range item.Decisions {
			for _, elector := range d.Electorate {
				presentAtVote[elector.Participant] = presentAtVote[elector.Participant] || elector.Present
			}
		}
	}

	for i := range f.Participants {
		if presentAtVote[f.Participants[i].ID] {
			f.Participants[i].Absent, f.Participants[i].Excused = false, false
		}
	}
}

// answeredNumber returns the value of the key `answers` for contribution c: the 1-based number of the earlier
// contribution that c responds to, or 0 if there is none.
func answeredNumber(earlier []item.Contribution, c item.Contribution) int64 {
	if c.Answers != 0 {
		return int64(c.Answers)
	}

	// A file has no keys for adopting (TakesUp) or amending a contribution, so these are exported as answers too. The
	// exception is a target that was already accepted or refused, because an import would let c override that reply.
	target := cmp.Or(c.TakesUp, c.Amends)
	repliesToTarget := func(previous item.Contribution) bool {
		return previous.Answers == target && previous.Reply != eventv1.Reply_REPLY_UNSPECIFIED
	}
	if slices.ContainsFunc(earlier, repliesToTarget) {
		return 0
	}

	return int64(target)
}
