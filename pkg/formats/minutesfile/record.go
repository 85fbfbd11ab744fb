package minutesfile

import (
	"cmp"
	"slices"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/domain/workspace"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file converts the state folded from the event log to a minutes file, for an export or for a comparison with a
// file that is being imported.

// Record is a read model of one meeting (session) and its working group (initiative), folded from the event log.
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
	// Decided lists the full ids of all the working group's decisions, from every meeting and in any state.
	Decided []string
	// KnownAs holds fallback participant ids such as "u1", by pseudonym. They come from the file being imported, and
	// stand in for ids that were erased from the event log.
	KnownAs map[string]string
	// IsWrittenInTavolo is true once anything but a file has written the session, its decisions or its contributions.
	IsWrittenInTavolo bool
	// omitsSides is true while FileWithoutSides builds its file.
	omitsSides bool
}

// ItemRecord pairs the folded state of an agenda item with its full id, which has the form "initiative:item".
type ItemRecord struct {
	ID string
	*item.State
}

// DecisionRecord is a decision with its full id.
type DecisionRecord struct {
	ID string
	*decision.State
}

// Open is the type of a decryption function for texts in the event log ("open" as in a sealed envelope). It returns ""
// if there is no text or if the text was erased.
type Open func(decider.Words) string

// Recorded builds the baseline for an import: what the event log already has about the session, with its texts
// decrypted. The import compares a minutes file with this baseline to find what is new or changed.
func (r *Record) Recorded(decrypt Open) *Recorded {
	baseline := &Recorded{
		Members: map[string]Member{}, Items: map[string]Item{}, Frozen: map[string]map[string]Member{},
		SecretOutcomes: map[string]Outcome{}, OverrulingOutcomes: map[string]Outcome{},
	}
	if r.Workspace != nil && r.Workspace.Founded {
		baseline.Department = &Department{
			ID: r.WorkspaceID, Name: decrypt(r.Workspace.Name), Region: r.Workspace.Region,
		}
		baseline.RegionHistory = r.Workspace.Places
	}

	if r.Initiative == nil || !r.Initiative.Opened {
		return baseline
	}

	initiative := r.exportInitiative(decrypt)
	baseline.Initiative = &initiative
	baseline.StandingRules = r.standingRules(decrypt)
	baseline.Decided = r.Decided

	shortIDs := r.shortIDs(decrypt)
	for _, member := range r.Initiative.Members {
		side := r.Initiative.CapacityOf(&member)
		baseline.Members[shortIDs[member.Participant]] = Member{
			Participant: member.Participant, Name: decrypt(member.Name), Constituency: Constituency(side.Constituency),
			EmployedByDepartment: side.EmployedByDepartment,
			Body:                 Body(member.OrganisationKind()), SpeaksFor: splitConstituencies(member.SpeaksFor),
			Guest: member.Guest,
			// A file that names an erased member must reach the ledger, which refuses it.
			KeepsName: member.RenamedInTavolo && !member.Forgotten,
		}
	}

	if r.Session != nil && r.Session.Phase != session.Unknown {
		const forImportDiff = true
		omitNothing := func(string, string) bool { return false } // a comparison needs all names and texts
		baseline.Session = r.buildFile(decrypt, forImportDiff, omitNothing)
		baseline.FormerGroups, baseline.AppliedCharters = r.formerGroups(decrypt), r.appliedCharters(shortIDs, decrypt)
		baseline.OutdatedNames = r.outdatedNames(decrypt)
		baseline.Notes, baseline.MarkedNotes = r.paragraphs(decrypt)
		baseline.Acts = r.actOrigins(shortIDs, baseline.Session.sessionEnd())
		for _, seat := range r.extraAttendanceEntries(forImportDiff) {
			baseline.OnlyMentioned = append(baseline.OnlyMentioned, shortIDs[seat.Participant])
		}
	}

	for _, item := range r.Items {
		baseline.Items[localIDOf(item.ID)] = Item{
			ID: localIDOf(item.ID), Title: decrypt(item.Title), ProposedBy: shortIDs[item.ProposedBy],
			Documents: exportDocuments(item.State, shortIDs, decrypt),
		}
		for _, earlier := range replacedDescriptions(item, shortIDs, decrypt) {
			appendToMap(&baseline.ReplacedDescriptions, localIDOf(item.ID), earlier)
		}
		r.markReadOnlyParts(baseline, item)
	}

	for _, d := range r.Decisions {
		baseline.addDecision(d, shortIDs)
	}

	return baseline
}

// markReadOnlyParts finds the parts of an agenda item that an import must not overwrite, and adds them to baseline.
// These are the questionnaires that were not imported with this session, and the contributions whose text is
// unavailable or was corrected in Tavolo.
func (r *Record) markReadOnlyParts(baseline *Recorded, item ItemRecord) {
	itemID := localIDOf(item.ID)
	for _, sourceID := range r.protectedSourceIDs(item, baseline.Session) {
		appendToMap(&baseline.FixedSources, itemID, sourceID)
	}

	for i, contribution := range item.ContributionsIn(r.fullSessionID()) {
		authorForbidsQuoting := r.Initiative.Refuses(contribution.By, initiative.WordsInMinutes)
		if contribution.Withdrawn || contribution.Hidden || authorForbidsQuoting {
			appendToMap(&baseline.Unsaid, itemID, i)
			if !contribution.Withdrawn && !contribution.Hidden {
				appendToMap(&baseline.OnlyRefused, itemID, i)
			}
		} else if contribution.Corrections > 0 {
			appendToMap(&baseline.Mended, itemID, i)
		}
	}
}

func appendToMap[V any](lists *map[string][]V, key string, value V) {
	if *lists == nil {
		*lists = map[string][]V{}
	}
	(*lists)[key] = append((*lists)[key], value)
}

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

	if d.Charter.GetSecret() && d.Phase == decision.Closed {
		r.SecretOutcomes[id] = statedSecretOutcome(d.State)
	}
	if outcome := overrulingOutcome(d.State); outcome != "" {
		r.OverrulingOutcomes[id] = outcome
	}
	if d.HeldLive() {
		r.HeldHere = append(r.HeldHere, id)
	}
	if d.Phase == decision.Posed || d.Phase == decision.Open || d.Phase == decision.Cancelled || d.isReworded() {
		r.NotExported = append(r.NotExported, id)
	}
}

func (r *Record) fullSessionID() string { return r.InitiativeID + ":" + r.SessionID }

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
		rawIDs[i] = cmp.Or(recordedID, r.KnownAs[member.Participant], member.Participant)
		if r.omitsSides {
			rawIDs[i] = member.Participant
		}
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
//     speaking times stay, because an audit needs them to compute how much say each person had.
//   - decisions that were struck from the record.
//   - decisions that are not closed, because their ballots are not public yet and readers would mistake them for final.
//   - outcomes whose place a corrected wording has taken, because another Tavolo would count both.
func (r *Record) File(decrypt Open) *File {
	const forImportDiff = false
	return r.buildFile(decrypt, forImportDiff, func(participant, consent string) bool {
		groupOmitsNames := consent == initiative.NameInMinutes && r.Initiative.MinutesWithoutNames
		return groupOmitsNames || r.Initiative.Refuses(participant, consent)
	})
}

func (d DecisionRecord) isIncluded(includeUnclosed bool) bool {
	if includeUnclosed {
		return d.Phase != decision.Struck
	}
	return (d.Phase == decision.Closed || d.Phase == decision.Asked) && !d.isReworded()
}

// isReworded reports whether a corrected wording counts instead of the outcome.
func (d DecisionRecord) isReworded() bool {
	return decision.IsTakenOver(d.State) && !decision.Counts(d.State)
}

// extraAttendanceEntries returns an entry (seat) for each member who appears in the minutes but is missing from the
// attendance list, such as an absent voter or the proposer of an item. The file must list them as participants. Only
// those who did nothing but dispute the minutes are marked absent. includeUnclosed also searches unclosed decisions.
func (r *Record) extraAttendanceEntries(includeUnclosed bool) []session.Seat {
	namedInMinutes, disputants := r.peopleInMinutes(includeUnclosed)
	for _, attendee := range r.attendeeSeats() {
		delete(namedInMinutes, attendee.Participant)
		delete(disputants, attendee.Participant)
	}

	var seats []session.Seat
	for _, member := range r.Initiative.Members {
		isMentioned := namedInMinutes[member.Participant]
		if isMentioned || disputants[member.Participant] {
			seats = append(seats, session.Seat{
				Participant: member.Participant, Capacity: r.sideAsElector(member),
				Absent: !isMentioned, // a person who only disputed the minutes afterwards is listed as absent
			})
		}
	}

	return seats
}

// sideAsElector returns today's side for a member whom no decision of the meeting counts.
func (r *Record) sideAsElector(member initiative.Member) decision.Capacity {
	for _, d := range r.Decisions {
		if elector := d.ElectorOf(member.Participant); elector != nil {
			return decision.StatedCapacity(elector)
		}
	}
	return r.Initiative.CapacityOf(&member)
}

func (r *Record) peopleInMinutes(includeUnclosed bool) (mentioned, disputants map[string]bool) {
	mentioned, disputants = map[string]bool{}, map[string]bool{}
	addToMentioned := func(pseudonyms ...string) {
		for _, pseudonym := range pseudonyms {
			mentioned[pseudonym] = true
		}
	}

	for _, item := range r.Items {
		if !slices.Contains(r.Session.Items, item.ID) {
			continue
		}
		addToMentioned(item.ProposedBy)
		for _, contribution := range item.ContributionsIn(r.fullSessionID()) {
			addToMentioned(contribution.By)
		}
	}

	for _, d := range r.Decisions {
		if !d.isIncluded(includeUnclosed) {
			continue
		}

		addToMentioned(d.Charter.GetPrecommittedBy(), d.Charter.GetImplementer(), d.Charter.GetConfirmer(), d.AskedBy)
		for _, elector := range slices.Concat(d.Electors, d.Planned) {
			addToMentioned(elector.Participant, elector.Proxy.GetTo())
		}
		for _, act := range d.Acts {
			addToMentioned(act.By, act.Owner, act.Objector)
		}
		for _, dispute := range slices.Concat(d.Settled, d.Disputes) {
			disputants[dispute.By] = true
		}
	}

	return mentioned, disputants
}

func (r *Record) attendeeSeats() []session.Seat {
	return slices.DeleteFunc(slices.Concat(r.Session.Seats, r.Session.Guests), func(s session.Seat) bool { return s.MergedInto != "" })
}

// consentRefused reports whether a participant has denied a consent, such as initiative.NameInMinutes.
type consentRefused func(participant, consent string) bool

// buildFile converts the recorded session to a minutes file, decrypting its texts with decrypt. It omits the names and
// contribution texts for which refusesConsent returns true.
//
// forImportDiff is true if the result is the baseline for an import rather than an export. The file then includes
// unclosed decisions, and leaves out the group's default voting rule.
func (r *Record) buildFile(decrypt Open, forImportDiff bool, refusesConsent consentRefused) *File {
	shortIDs := r.shortIDs(decrypt)
	allParticipants := append(r.attendeeSeats(), r.extraAttendanceEntries(forImportDiff)...)
	f := &File{
		Format:     Format,
		Department: Department{ID: r.WorkspaceID, Name: decrypt(r.Workspace.Name)},
		Initiative: r.exportInitiative(decrypt),
		Session: Session{
			ID: r.SessionID, Title: decrypt(r.Session.Title), Kind: fromProto[SessionKind](r.Session.Kind),
			OpenedAt: r.Session.OpenedAt, ClosedAt: r.Session.ClosedAt, WholeDay: r.Session.WholeDay,
			Place: decrypt(r.Session.Place), PresentCount: exportHeadCount(r.Session.Unnamed),
		},
		Participants: r.exportParticipants(allParticipants, shortIDs, decrypt, refusesConsent),
	}
	if f.Session.OpenedAt.IsZero() { // not opened yet, so use the planned start
		f.Session.OpenedAt = r.Session.StartsAt
	}
	f.Department.Region = exportedRegion(r.Workspace, f.Session.OpenedAt)

	defaultRule := r.sharedDefaultRule(forImportDiff)
	if r.omitsSides { // each decision then states its rule, or loses it
		defaultRule = nil
	}
	if defaultRule != nil && !forImportDiff {
		f.Initiative.StandingRule = new(exportStandingRule(defaultRule, decrypt))
	}

	paragraphs, _ := r.paragraphs(decrypt)
	if !forImportDiff {
		f.OpeningNotes = shownTexts(paragraphs[notesKey(session.Opening)])
		f.ClosingNotes = shownTexts(paragraphs[notesKey(session.Closing)])
	}
	for _, itemID := range r.Session.Items {
		index := slices.IndexFunc(r.Items, func(item ItemRecord) bool { return item.ID == itemID })
		if index < 0 {
			continue
		}

		recordedItem := r.Items[index]
		contributions := recordedItem.ContributionsIn(r.fullSessionID())
		item := exportItem(recordedItem, shortIDs, decrypt)
		item.Postponed = slices.Contains(r.Session.Postponed, itemID)
		if !forImportDiff {
			item.Notes = shownTexts(paragraphs[item.ID])
		}
		item.Contributions = exportContributions(contributions, shortIDs, decrypt, refusesConsent)

		decisions := r.decisionsOnItem(itemID, forImportDiff)
		for _, d := range decisions {
			exported := exportDecision(d, shortIDs, decrypt, f.sessionEnd())
			if !forImportDiff {
				exported.StatedOutcome = cmp.Or(overrulingOutcome(d.State), exported.StatedOutcome)
				exported.withholdSecretCount(d.State)
			}
			if forImportDiff || defaultRule != nil {
				// Export the charter as its author wrote it, so that the group's default rule is not repeated.
				exported.Charter = exportCharter(d.WrittenCharter(), shortIDs)
			}
			if exported.Charter != nil {
				exported.Charter.Ratifier = decrypt(d.Ratifier)
			}
			if r.omitsSides {
				exported.removeSides(d.State)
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
	f.countUnlistedVoters()
	f.clearNonParticipants()
	if !forImportDiff {
		f.dropBrokenLinks()
		f.stateEmployment()
	}

	return f
}

func (r *Record) exportParticipants(
	attendance []session.Seat, shortIDs map[string]string, decrypt Open, refusesConsent consentRefused,
) (participants []Participant) {
	encryptedNames, organisationKinds := map[string]decider.Words{}, map[string]Body{}
	for _, member := range r.Initiative.Members {
		encryptedNames[member.Participant] = member.Name
		organisationKinds[member.Participant] = Body(member.OrganisationKind())
	}

	for _, attendee := range attendance {
		attendee.Capacity = cmp.Or(attendee.Capacity, r.addedSide(attendee.Participant))
		participant := Participant{
			ID: shortIDs[attendee.Participant], Constituency: Constituency(attendee.Constituency),
			EmployedByDepartment: attendee.EmployedByDepartment, Body: organisationKinds[attendee.Participant],
			SpeaksFor: splitConstituencies(attendee.SpeaksFor), Guest: attendee.Guest,
			Absent: attendee.Absent, Excused: attendee.Excused, From: attendee.CameAt, Until: attendee.LeftAt,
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

// addedSide returns the side that an attendee stated after the meeting's agreements. A file has one side for each
// person, so it has none that would count in a vote.
func (r *Record) addedSide(participant string) (side decision.Capacity) {
	for _, d := range r.Decisions {
		if elector := d.ElectorOf(participant); elector != nil && !decision.WithoutVote(d.Charter.GetRule()) {
			return decision.Capacity{}
		}
		side = cmp.Or(side, d.AddedSides[participant])
	}
	return side
}

func (r *Record) decisionsOnItem(itemID string, includeUnclosed bool) []DecisionRecord {
	decisions := slices.DeleteFunc(slices.Clone(r.Decisions), func(d DecisionRecord) bool {
		return !d.isIncluded(includeUnclosed) || d.Item != itemID
	})
	slices.SortFunc(decisions, func(a, b DecisionRecord) int {
		return cmp.Or(cmp.Compare(a.FirstSeq, b.FirstSeq), cmp.Compare(a.ID, b.ID))
	})

	return decisions
}

func exportContributions(
	recorded []item.Contribution, shortIDs map[string]string, decrypt Open, refusesConsent consentRefused,
) (contributions []Contribution) {
	for i, contribution := range recorded {
		exported := Contribution{
			By: shortIDs[contribution.By], Kind: fromProto[ContributionKind](contribution.Kind),
			Seconds: int64(contribution.Seconds),
			Answers: repliedToNumber(recorded[:i], contribution), Reply: fromProto[Reply](contribution.Reply),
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

func repliedToNumber(earlier []item.Contribution, c item.Contribution) int64 {
	if c.Answers != 0 {
		return int64(c.Answers)
	}

	// c may adopt (TakesUp) or amend an earlier contribution. A file can express that only as a reply. If someone has
	// already accepted or refused that contribution, return 0: on import, c's reply would replace their verdict.
	adoptedOrAmended := cmp.Or(c.TakesUp, c.Amends)
	acceptsOrRefusesIt := func(previous item.Contribution) bool {
		return previous.Answers == adoptedOrAmended && previous.Reply != eventv1.Reply_REPLY_UNSPECIFIED
	}
	if slices.ContainsFunc(earlier, acceptsOrRefusesIt) {
		return 0
	}

	return int64(adoptedOrAmended)
}
