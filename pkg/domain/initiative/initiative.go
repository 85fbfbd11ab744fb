// Package initiative manages the membership of an initiative: a co-design process, called a group on the screens.
//
// A participant is identified by a random id, and their name and short reference are encrypted. Their capacity is
// stored unencrypted, because roles are derived from it. It consists of their constituency (service user, family, peer
// support worker, professional, …) and whether the department employs them. A change of capacity applies only to later
// votes.
//
// Each privacy consent is given separately, and the last answer counts. Taking part requires no consent.
//
// Any member can report a decision that was taken outside Tavolo. Such reports are counted and shown, but do not affect
// any role.
//
// A member can choose another member as their tutor (support person). This relation is private. Its only effect is
// that the tutor can read the member's signals (see package evidence) for as long as it lasts.
//
// Attendance of meetings is in package session.
package initiative

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// State is the result of folding an initiative's events. It must be changed only through Evolve.
type State struct {
	// Opened is true once the initiative has been created.
	Opened bool
	// BegunSeq is the log sequence of the commit that created the initiative. It is 0 until that commit is stored.
	BegunSeq uint64
	Title    decider.Words
	Scope    eventv1.Scope
	Area     eventv1.Area
	Stage    eventv1.Stage
	// DescribedSeq is the log sequence of the last commit that changed the title, scope, area or stage. It is 0 if they
	// never changed.
	DescribedSeq uint64
	// Labels is the history of the group's classification: its Scope, Area and Stage.
	Labels Labels
	// PublicPlaces is true if the locations of the group's meetings may be published. It applies only to a public
	// group.
	PublicPlaces bool
	// Public is true if anyone may read the group's decisions, without names.
	Public bool
	// MinutesWithoutNames is true if the group's minutes show no names, even of participants who consented.
	MinutesWithoutNames bool
	// Members lists everyone who was ever enrolled, in order of enrolment.
	Members []Member
	// indexByID maps participant ids to indexes in Members.
	indexByID map[string]int
	// Unlogged lists the members' reports of decisions that were taken outside Tavolo, oldest first.
	Unlogged []Unlogged
	// StandingRules is the history of the group's default voting rule, sorted by the date from which each rule applies.
	StandingRules []StandingRule
	// Tasks lists the tasks that members took on. Task number n is at index n-1.
	Tasks []Task
	// tutors maps each member to the tutor (support person) whom they chose. It is kept outside Members, so that a list
	// of members cannot reveal it.
	tutors map[string]string
	// mergedInto maps each duplicate participant id to the id into which it was directly merged. See merge.go.
	mergedInto map[string]string
	// canonicalIDs maps each duplicate participant id to the id that the person keeps, at the end of any chain of
	// merges.
	canonicalIDs map[string]string
	// differentPeople holds the pairs of participants who were confirmed to be two different people.
	differentPeople map[participantPair]bool
	// splitSeqs records the merges of duplicate participants that were undone. It maps the participant id to the log
	// sequence of the commit that undid the merge.
	splitSeqs map[string]uint64
	// Delegations holds the delegates of each organisation, by the organisation's participant id.
	Delegations map[string]Delegation
	// anyForgotten is true if at least one member was erased. It is cached because every command checks it.
	anyForgotten bool
}

// Unlogged is a member's report that a decision was taken outside Tavolo.
type Unlogged struct {
	// By is the participant who made the report.
	By      string
	Text    decider.Words
	TakenOn string // yyyy-mm-dd, or empty if unknown
	// At is when the report was made.
	At time.Time
	// Seq is the log sequence of the commit that recorded the report.
	Seq uint64
}

// Member is a person or an organisation that is enrolled in a group.
type Member struct {
	Participant string
	// Ref is the encrypted short reference by which a minutes file or another program identifies the member.
	Ref                  decider.Words
	Name                 decider.Words
	Constituency         string
	EmployedByDepartment bool
	// Body is the kind of organisation, such as "association", and is empty for a person. SpeaksFor holds the
	// space-separated codes of the constituencies that the organisation represents.
	Body, SpeaksFor string
	// Consents holds the member's latest answer to each privacy consent, in the order in which they were first
	// recorded.
	Consents []Consent
	// Since is when the member joined the group or last rejoined it.
	Since time.Time
	// Ending says how the membership ended. It is the zero value for a current member. See membership.go.
	Ending Ending
	// Forgotten is true if the member's personal data were erased.
	Forgotten bool
	// ForgottenBecause is the reason for erasing the member's data, if another person requested the erasure.
	ForgottenBecause decider.Words
	// destroyedKeys holds the ids of the member's encryption keys that an event has already marked for destruction.
	destroyedKeys map[string]bool
}

// Consent is a member's latest answer to one privacy consent, such as showing their name in the minutes.
type Consent struct {
	// Code identifies the consent, for example NameInMinutes.
	Code    string
	Version uint32 // version of the wording that the member saw
	// Given is true if the member agreed.
	Given bool
	// Unasked is true if the member has not been asked yet. This has the same effect as a refusal.
	Unasked bool
}

// The codes of the consents that control how Tavolo shows names and texts. A department can define further consents.
const (
	// NameInMinutes lets the minutes show this person's name.
	NameInMinutes = "name_in_minutes"
	// WordsInMinutes lets the minutes quote what this person said.
	WordsInMinutes = "words_in_minutes"
	// CapacityBesideName lets others see which constituency this person represents. Without it, they see only the
	// number of people per constituency.
	CapacityBesideName = "capacity_beside_name"
	// Research lets evaluators and researchers see what this person did. What the group did as a whole is always
	// visible to them.
	Research = "research"
)

// Refuses reports whether the member withholds the privacy consent with this code: they refused it, are marked as not
// yet asked, or were erased. It is false if no answer is recorded, as for people from imported minutes.
func (m *Member) Refuses(code string) bool {
	i := m.consentIndex(code)
	isWithheld := i >= 0 && !m.Consents[i].Given
	return m.Forgotten || isWithheld
}

// SaysNo reports whether the member was asked for the privacy consent with this code and refused it. It is also true if
// the member's data were erased.
func (m *Member) SaysNo(code string) bool {
	i := m.consentIndex(code)
	answeredNo := i >= 0 && !m.Consents[i].Given && !m.Consents[i].Unasked
	return m.Forgotten || answeredNo
}

// Gives reports whether the member explicitly gave the privacy consent with this code. It returns false once the
// member's data have been erased.
func (m *Member) Gives(code string) bool {
	i := m.consentIndex(code)
	return !m.Forgotten && i >= 0 && m.Consents[i].Given
}

// Refuses reports whether the participant has withheld the privacy consent with this code. See Member.Refuses for the
// details. It returns false for an unknown participant.
func (s *State) Refuses(participant, code string) bool {
	i, ok := s.indexByID[participant]
	return ok && s.Members[i].Refuses(code)
}

// SaysNo reports whether a member refused a consent explicitly; see Member.SaysNo.
func (s *State) SaysNo(participant, code string) bool {
	i, ok := s.indexByID[participant]
	return ok && s.Members[i].SaysNo(code)
}

func (m *Member) consentIndex(code string) int {
	return slices.IndexFunc(m.Consents, func(c Consent) bool { return c.Code == code })
}

// Clone returns a copy into which events can be folded without modifying the original.
func (s *State) Clone() *State {
	clone := *s
	clone.Members = slices.Clone(s.Members)
	for i := range clone.Members {
		clone.Members[i].Consents = slices.Clone(clone.Members[i].Consents)
	}

	clone.Tasks = slices.Clone(s.Tasks)
	clone.Delegations = maps.Clone(s.Delegations)
	clone.indexByID, clone.Unlogged = maps.Clone(s.indexByID), slices.Clone(s.Unlogged)
	clone.tutors = maps.Clone(s.tutors)

	return &clone
}

// Tutor returns the member whom the participant chose as their tutor (support person), or "".
func (s *State) Tutor(participant string) string { return s.tutors[participant] }

// ChosenBy returns the members who chose the given participant as their tutor (support person), in order of enrolment.
func (s *State) ChosenBy(tutor string) (members []string) {
	for _, m := range s.Members {
		if tutor != "" && s.tutors[m.Participant] == tutor {
			members = append(members, m.Participant)
		}
	}
	return members
}

// Roll looks up a participant in the member list and returns their constituency (stakeholder group) and employment. It
// returns false if they were never enrolled. It has the signature of decision.Roll.
func (s *State) Roll(participant string) (decision.Capacity, bool) {
	i, ok := s.indexByID[participant]
	if !ok {
		return decision.Capacity{}, false
	}
	return s.Members[i].Capacity(), true
}

// Capacity returns the member's constituency (stakeholder group) and employment. For an organisation, the result also
// has the constituencies that it represents.
func (m *Member) Capacity() decision.Capacity {
	return decision.Capacity{
		Constituency: m.Constituency, EmployedByDepartment: m.EmployedByDepartment, SpeaksFor: m.SpeaksFor,
	}
}

// codePattern matches the codes that a department can define for its own stakeholder groups and privacy consents.
var codePattern = regexp.MustCompile(`^[a-z][a-z0-9_-]{0,63}$`)

// IsConstituency reports whether code is a well-formed code for a constituency (stakeholder group). It accepts the
// empty code, which means undeclared.
func IsConstituency(code string) bool { return code == "" || codePattern.MatchString(code) }

// checkConstituency returns an error if code is not a well-formed code for a constituency (stakeholder group).
func checkConstituency(code string) error {
	if !IsConstituency(code) {
		return decider.Refuse("initiative/constituency-malformed")
	}
	return nil
}

// Decide returns the events that a command causes, or refuses the command.
func Decide(s *State, cmd *commandv1.Command, now time.Time) ([]*eventv1.Event, error) {
	if !s.Opened && cmd.GetOpenInitiative() == nil {
		return nil, decider.Refuse("initiative/unknown")
	}

	at := cmp.Or(cmd.OccurredAt, timestamppb.New(now))
	emit := decider.Emitter(at)

	switch c := cmd.Of.(type) {
	case *commandv1.Command_OpenInitiative:
		return emit(s.open(c.OpenInitiative))
	case *commandv1.Command_DescribeInitiative:
		return emit(describe(c.DescribeInitiative), nil)
	case *commandv1.Command_SetPublication:
		return emit(s.setPublication(c.SetPublication), nil)
	case *commandv1.Command_PublishPlaces:
		return emit(s.setLocationsPublic(c.PublishPlaces), nil)
	case *commandv1.Command_SetStandingRule:
		return emit(setStandingRule(c.SetStandingRule))
	case *commandv1.Command_ReportUnloggedDecision:
		return emit(s.reportUnlogged(c.ReportUnloggedDecision, at.AsTime()))

	case *commandv1.Command_EnrolParticipants:
		return s.enrol(c.EnrolParticipants, at)
	case *commandv1.Command_DeclareCapacity:
		return emit(s.declareCapacity(c.DeclareCapacity))
	case *commandv1.Command_NameParticipant:
		return emit(s.renameParticipant(c.NameParticipant))
	case *commandv1.Command_StateConsents:
		return s.recordConsents(c.StateConsents, cmd.Actor, at)
	case *commandv1.Command_ChooseTutor:
		return emit(s.chooseTutor(c.ChooseTutor))
	case *commandv1.Command_SetDelegation:
		return emit(s.setDelegation(c.SetDelegation))
	case *commandv1.Command_ConfirmPerson: // confirms who uses a new device, so a repetition is recorded too
		participant := c.ConfirmPerson.Participant
		return emit(&eventv1.PersonConfirmed{Participant: participant}, s.checkMember(participant))
	case *commandv1.Command_MergeSeats:
		return emit(s.mergeParticipants(c.MergeSeats))
	case *commandv1.Command_SplitSeats:
		return emit(s.splitParticipants(c.SplitSeats))
	case *commandv1.Command_EndMembership:
		return emit(s.endMembership(c.EndMembership, cmd.Actor))
	case *commandv1.Command_ResumeMembership:
		return emit(s.resumeMembership(c.ResumeMembership))
	case *commandv1.Command_ForgetParticipant:
		return emit(s.forget(c.ForgetParticipant))

	case *commandv1.Command_TakeTask:
		return emit(s.saveTask(c.TakeTask, cmd.Actor))
	case *commandv1.Command_EndTask:
		return emit(s.endTask(c.EndTask, cmd.Actor))
	}

	return nil, decider.Refuse("initiative/not-its-command")
}

// open handles the OpenInitiative command, which creates the group.
func (s *State) open(c *commandv1.OpenInitiative) (proto.Message, error) {
	if s.Opened {
		return nil, decider.Refuse("initiative/already-open", "initiative", c.Initiative)
	}
	return &eventv1.InitiativeOpened{Title: c.Title.GetSealed(), Scope: c.Scope, Area: c.Area, Stage: c.Stage}, nil
}

// describe returns the event that sets the group's title and classification.
func describe(c *commandv1.DescribeInitiative) proto.Message {
	return &eventv1.InitiativeDescribed{Title: c.Title.GetSealed(), Scope: c.Scope, Area: c.Area, Stage: c.Stage}
}

// setPublication returns the event that changes whether the group's decisions are public and whether its minutes show
// names. It returns nil if nothing changes.
func (s *State) setPublication(c *commandv1.SetPublication) proto.Message {
	changesNameSetting := c.MinutesWithoutNames != nil && *c.MinutesWithoutNames != s.MinutesWithoutNames
	if changesNameSetting {
		return &eventv1.PublicationSet{Public: c.Public, MinutesWithoutNames: c.MinutesWithoutNames}
	}
	if c.Public != s.Public {
		return &eventv1.PublicationSet{Public: c.Public}
	}
	return nil
}

// declareCapacity handles the DeclareCapacity command, which sets a member's constituency (stakeholder group) and
// employment. For an organisation, it can also set the kind of organisation and the constituencies that it represents.
func (s *State) declareCapacity(c *commandv1.DeclareCapacity) (proto.Message, error) {
	if err := cmp.Or(s.checkMember(c.Participant), checkConstituency(c.Constituency)); err != nil {
		return nil, err
	}

	member := s.Members[s.indexByID[c.Participant]]
	requestedKind := cmp.Or(c.Body, member.Body) // Body is the kind of organisation
	organisationKind, represented, err := normalizeOrganisation(requestedKind, c.SpeaksFor)
	if err != nil {
		return nil, err
	}

	// If the command sets only the constituency, an organisation keeps the constituencies that it represents.
	if c.Body == "" && len(c.SpeaksFor) == 0 {
		represented = strings.Fields(member.SpeaksFor)
	}

	return &eventv1.CapacityDeclared{
		Participant: c.Participant, Constituency: c.Constituency, EmployedByDepartment: c.EmployedByDepartment,
		Body: organisationKind, SpeaksFor: represented,
	}, nil
}

// renameParticipant handles the NameParticipant command, which replaces a member's name. The event lists the encryption
// key of the old name, so that the key is destroyed.
func (s *State) renameParticipant(c *commandv1.NameParticipant) (proto.Message, error) {
	if err := s.checkMember(c.Participant); err != nil {
		return nil, err
	}
	oldName := s.Members[s.indexByID[c.Participant]].Name
	keys := decider.Keys(oldName.Sealed)
	return &eventv1.ParticipantNamed{Participant: c.Participant, Name: c.Name.GetSealed(), DestroyedKeys: keys}, nil
}

// checkMember returns an error if the participant was never enrolled or has been erased. It accepts former members.
func (s *State) checkMember(participant string) error {
	if _, ok := s.indexByID[participant]; !ok {
		return decider.Refuse("initiative/not-enrolled", "participant", participant)
	}
	if s.IsErased(participant) {
		return decider.Refuse("initiative/forgotten")
	}
	return nil
}

// enrol handles the EnrolParticipants command, which adds people or organisations to the group. If one entry is
// invalid, the whole command is refused.
func (s *State) enrol(c *commandv1.EnrolParticipants, at *timestamppb.Timestamp) ([]*eventv1.Event, error) {
	if len(c.Enrolments) == 0 {
		return nil, decider.Refuse("initiative/nobody-named")
	}

	var events []*eventv1.Event
	seen := map[string]bool{}
	for _, enrolment := range c.Enrolments {
		if enrolment.Participant == "" {
			return nil, decider.Refuse("initiative/nobody-named")
		}
		if s.IsErased(enrolment.Participant) {
			return nil, decider.Refuse("initiative/forgotten")
		}
		if _, isEnrolled := s.indexByID[enrolment.Participant]; isEnrolled || seen[enrolment.Participant] {
			return nil, decider.Refuse("initiative/already-enrolled", "participant", enrolment.Participant)
		}

		seen[enrolment.Participant] = true
		if err := checkConstituency(enrolment.Constituency); err != nil {
			return nil, err
		}
		organisationKind, represented, err := normalizeOrganisation(enrolment.Body, enrolment.SpeaksFor)
		if err != nil {
			return nil, err
		}

		events = append(events, eventv1.NewEvent(at, &eventv1.ParticipantEnrolled{
			Participant: enrolment.Participant, Ref: enrolment.Ref.GetSealed(), Name: enrolment.Name.GetSealed(),
			Constituency: enrolment.Constituency, EmployedByDepartment: enrolment.EmployedByDepartment,
			Body: organisationKind, SpeaksFor: represented,
		}))
	}

	return events, nil
}

// Bodies lists the kinds of organisations that can be members of a group. These values are stored in the event log.
var Bodies = []string{"association", "ward", "service", "cooperative", "institution", "committee", "other"}

// Person is the value that a command gives as the kind of organisation to turn a member who was recorded as an
// organisation into a person.
const Person = "person"

// normalizeOrganisation validates an organisation's kind and the codes of the stakeholder groups that it speaks for. It
// returns the kind, and the codes sorted and without duplicates. For a person, both results are empty.
func normalizeOrganisation(requestedKind string, speaksFor []string) (kind string, represented []string, err error) {
	if requestedKind == "" || requestedKind == Person {
		return "", nil, nil
	}
	if !slices.Contains(Bodies, requestedKind) { // Bodies lists the valid kinds
		return "", nil, decider.Refuse("initiative/body-unknown")
	}

	for _, code := range speaksFor {
		if !codePattern.MatchString(code) {
			return "", nil, decider.Refuse("initiative/constituency-malformed")
		}
	}

	return requestedKind, slices.Compact(slices.Sorted(slices.Values(speaksFor))), nil
}

// recordConsents handles the StateConsents command, which records a member's answers to privacy consents: given,
// refused or not yet asked. It emits an event only for the answers that change.
func (s *State) recordConsents(
	c *commandv1.StateConsents, actor *eventv1.Actor, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	if err := s.checkMember(c.Participant); err != nil {
		return nil, err
	}
	if len(c.Consents) == 0 {
		return nil, decider.Refuse("initiative/no-consent-named")
	}

	member := s.Members[s.indexByID[c.Participant]]
	updated := Member{Consents: slices.Clone(member.Consents)} // a scratch copy that collects the answers
	var events []*eventv1.Event
	for _, answer := range c.Consents {
		isContradictory := answer.Given && answer.Unasked
		if !codePattern.MatchString(answer.Consent) || isContradictory {
			return nil, decider.Refuse("initiative/consent-malformed")
		}
		if answer.Unasked && updated.consentIndex(answer.Consent) >= 0 {
			continue // "not yet asked" never replaces an existing answer
		}

		// A facilitator may enter answers for a person without a device. But only the person may reverse a refusal, or
		// allow their constituency to be shown next to their name.
		enteredByFacilitator := actor.GetCapacity() == eventv1.Capacity_CAPACITY_FACILITATOR &&
			actor.Participant != c.Participant
		needsOwnAnswer := updated.SaysNo(answer.Consent) || answer.Consent == CapacityBesideName
		isNewlyGiven := answer.Given && !updated.Gives(answer.Consent)
		if enteredByFacilitator && isNewlyGiven && needsOwnAnswer {
			return nil, decider.Refuse("initiative/consent-of-another")
		}

		consent := Consent{Code: answer.Consent, Version: answer.Version, Given: answer.Given, Unasked: answer.Unasked}
		if changed := updated.setConsent(consent); changed {
			events = append(events, eventv1.NewEvent(at, &eventv1.ConsentStated{
				Participant: c.Participant, Consent: answer.Consent, Version: answer.Version,
				Given: answer.Given, Unasked: answer.Unasked,
			}))
		}
	}

	return events, nil
}

// reportUnlogged handles the ReportUnloggedDecision command: a member reports a decision that was taken outside Tavolo.
// Two reports of the same decision are not recognized as duplicates.
func (s *State) reportUnlogged(c *commandv1.ReportUnloggedDecision, reportedAt time.Time) (proto.Message, error) {
	if err := s.checkMember(c.By); err != nil {
		return nil, err
	}
	if c.Text.GetSealed() == nil {
		return nil, decider.Refuse("initiative/report-without-words")
	}

	if c.TakenOn != "" {
		decisionDate, err := time.Parse(time.DateOnly, c.TakenOn)
		if err != nil {
			return nil, decider.Refuse("initiative/report-day")
		}
		if decisionDate.After(reportedAt.Add(maxTimeZoneOffset)) { // in the future in every time zone
			return nil, decider.Refuse("initiative/report-ahead")
		}
	}

	return &eventv1.UnloggedDecisionReported{By: c.By, Text: c.Text.GetSealed(), TakenOn: c.TakenOn}, nil
}

// maxTimeZoneOffset is the largest offset of any time zone from UTC. A user's date can be that far ahead.
const maxTimeZoneOffset = 14 * time.Hour

// chooseTutor handles the ChooseTutor command: a member chooses another member as their tutor (support person). An
// empty c.Tutor removes the current tutor. The gateway has already checked that the member sent the command.
func (s *State) chooseTutor(c *commandv1.ChooseTutor) (proto.Message, error) {
	if err := s.checkMember(c.Participant); err != nil {
		return nil, err
	}

	tutorIsCurrentMember := s.checkMember(c.Tutor) == nil && !s.IsFormer(c.Tutor)
	switch {
	case c.Tutor == c.Participant:
		return nil, decider.Refuse("initiative/tutor-oneself")
	case c.Tutor == s.tutors[c.Participant]:
		return nil, nil // nothing changes
	case c.Tutor != "" && !tutorIsCurrentMember:
		return nil, decider.Refuse("initiative/tutor-unknown")
	}

	return &eventv1.TutorChosen{Participant: c.Participant, Tutor: c.Tutor}, nil
}

// setConsent stores the member's answer to one privacy consent, and reports whether the answer changed.
func (m *Member) setConsent(c Consent) bool {
	i := m.consentIndex(c.Code)
	if i < 0 {
		m.Consents = append(m.Consents, c)
		return true
	}

	changed := m.Consents[i] != c
	m.Consents[i] = c
	return changed
}

// Evolve folds one event into the state.
func Evolve(s *State, f decider.Fact) {
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_InitiativeOpened:
		opened := e.InitiativeOpened
		s.Opened, s.BegunSeq = true, f.Seq
		s.Title, s.Scope, s.Area, s.Stage = f.Words("title", opened.Title), opened.Scope, opened.Area, opened.Stage
		s.appendLabelIfChanged(f)
	case *eventv1.Event_InitiativeDescribed:
		described := e.InitiativeDescribed
		s.Title, s.DescribedSeq = f.Words("title", described.Title), f.Seq
		s.Scope, s.Area, s.Stage = described.Scope, described.Area, described.Stage
		s.appendLabelIfChanged(f)
	case *eventv1.Event_PlacesPublished:
		s.PublicPlaces = e.PlacesPublished.Public
	case *eventv1.Event_ParticipantEnrolled:
		s.evolveEnrolled(e.ParticipantEnrolled, f)
	case *eventv1.Event_CapacityDeclared:
		declared := e.CapacityDeclared
		if i, ok := s.indexByID[declared.Participant]; ok {
			member := &s.Members[i]
			member.Constituency, member.EmployedByDepartment = declared.Constituency, declared.EmployedByDepartment
			member.Body, member.SpeaksFor = declared.Body, strings.Join(declared.SpeaksFor, " ")
		}
	case *eventv1.Event_ParticipantNamed:
		if i, ok := s.indexByID[e.ParticipantNamed.Participant]; ok {
			s.Members[i].Name = f.Words("name", e.ParticipantNamed.Name)
		}
	case *eventv1.Event_ConsentStated:
		answer := e.ConsentStated
		if i, ok := s.indexByID[answer.Participant]; ok {
			consent := Consent{Code: answer.Consent, Version: answer.Version, Given: answer.Given, Unasked: answer.Unasked}
			s.Members[i].setConsent(consent)
		}
	case *eventv1.Event_UnloggedDecisionReported:
		report := e.UnloggedDecisionReported
		at := f.Event.OccurredAt.AsTime()
		text := f.Words("text", report.Text).By(report.By)
		s.Unlogged = append(s.Unlogged, Unlogged{By: report.By, Text: text, TakenOn: report.TakenOn, At: at, Seq: f.Seq})
	case *eventv1.Event_TutorChosen:
		if s.tutors == nil {
			s.tutors = map[string]string{}
		}
		s.tutors[e.TutorChosen.Participant] = e.TutorChosen.Tutor
	case *eventv1.Event_DelegationSet:
		s.evolveDelegation(e.DelegationSet)
	case *eventv1.Event_StandingRuleSet:
		s.evolveStandingRule(e.StandingRuleSet, f)
	case *eventv1.Event_TaskTaken:
		s.evolveTaskTaken(e.TaskTaken, f)
	case *eventv1.Event_TaskEnded:
		s.evolveTaskEnded(e.TaskEnded, f.Event.OccurredAt.AsTime())
	case *eventv1.Event_SeatsMerged:
		s.evolveMerged(e.SeatsMerged)
	case *eventv1.Event_SeatsSplit:
		s.evolveSplit(e.SeatsSplit, f)
	case *eventv1.Event_MembershipEnded:
		s.evolveMembershipEnded(e.MembershipEnded, f)
	case *eventv1.Event_MembershipResumed:
		s.evolveMembershipResumed(e.MembershipResumed, f.Event.OccurredAt.AsTime())
	case *eventv1.Event_ParticipantForgotten:
		s.evolveForgotten(e.ParticipantForgotten, f)
	case *eventv1.Event_PublicationSet:
		s.Public = e.PublicationSet.Public
		if withoutNames := e.PublicationSet.MinutesWithoutNames; withoutNames != nil {
			s.MinutesWithoutNames = *withoutNames
		}
	}
}

// evolveEnrolled adds a new member to the group.
func (s *State) evolveEnrolled(e *eventv1.ParticipantEnrolled, f decider.Fact) {
	if s.indexByID == nil {
		s.indexByID = map[string]int{}
	}

	s.indexByID[e.Participant] = len(s.Members)
	s.Members = append(s.Members, Member{
		Participant: e.Participant, Ref: f.Words("ref", e.Ref), Name: f.Words("name", e.Name),
		Constituency: e.Constituency, EmployedByDepartment: e.EmployedByDepartment,
		Body: e.Body, SpeaksFor: strings.Join(e.SpeaksFor, " "), Since: f.Event.OccurredAt.AsTime(),
	})
}
