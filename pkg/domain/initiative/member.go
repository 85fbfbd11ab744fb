package initiative

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/person"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Member is a person or an organisation that is enrolled in a group, or a guest of its meetings.
type Member struct {
	Participant string
	// Ref is the encrypted short reference by which a minutes file or another program identifies the member.
	Ref  decider.Words
	Name decider.Words
	// RenamedInTavolo is true if the last change of Name did not come from a minutes file without a version.
	RenamedInTavolo bool
	// EnrolledThemselves is true if the member came in by invitation, and no one else added them.
	EnrolledThemselves bool
	// Body is the kind of organisation (as in "public body"), such as "association". It is empty for a person.
	// SpeaksFor holds the space-separated codes of the stakeholder groups that the organisation represents.
	Body, SpeaksFor string
	// HeardRoomQuestion is true once the member was in the room when it was asked about the minutes.
	HeardRoomQuestion bool
	// Guest is true for a visitor, who has a name and consents like a member, and nothing else. See guest.go.
	Guest bool
	// EnrolledAt is when the person first came onto the list, as a member or a guest.
	EnrolledAt time.Time
	// Since is when the member joined the group or last rejoined it.
	Since time.Time
	// Ending says how the membership ended. It is the zero value for a current member. See membership.go.
	Ending Ending
	// earlierSpans are the memberships that ended before Since.
	earlierSpans []Span
	// Forgotten is true if the member's personal data were erased.
	Forgotten bool
	// ForgottenBecause is the encrypted reason why the member's data were erased ("forgotten"). It is set only if
	// another person requested the erasure.
	ForgottenBecause decider.Words
	// keysMarkedForDestruction holds the ids of the member's encryption keys that an event has ordered destroyed.
	keysMarkedForDestruction map[string]bool
}

// OrganisationKind returns a code such as "association", or "" for a person.
func (m Member) OrganisationKind() string { return m.Body }

// LookUpMember looks up a participant on the group's roll, which is its list of members. It returns their profile:
// stakeholder group and employment. It returns false if they were never enrolled, or are a guest. It has the
// signature of decision.Roll.
func (s *State) LookUpMember(participant string) (decision.Capacity, bool) {
	i, ok := s.indexByID[participant]
	if !ok || s.Members[i].Guest {
		return decision.Capacity{}, false
	}
	return s.CapacityOf(&s.Members[i]), true
}

// CapacityOf returns the capacity in which a member takes part, for example as a family member or as an employed
// professional. For an organisation, the result also has the stakeholder groups that it represents.
func (s *State) CapacityOf(m *Member) decision.Capacity {
	side := s.PersonOf(m.Participant).Side
	return decision.Capacity{
		Constituency: side.Constituency, EmployedByDepartment: side.EmployedByDepartment, SpeaksFor: m.SpeaksFor,
	}
}

// checkMember accepts former members.
func (s *State) checkMember(participant string) error {
	if s.IsGuest(participant) {
		return decider.Refuse("initiative/not-enrolled", "participant", participant)
	}
	return s.checkPerson(participant)
}

// checkPerson accepts guests too.
func (s *State) checkPerson(participant string) error {
	if _, ok := s.indexByID[participant]; !ok {
		return decider.Refuse("initiative/not-enrolled", "participant", participant)
	}
	if s.IsErased(participant) {
		return decider.Refuse("initiative/forgotten")
	}
	return nil
}

// enrol refuses the whole command if one entry is invalid.
func (s *State) enrol(
	c *commandv1.EnrolParticipants, actor *eventv1.Actor, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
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
			Body: organisationKind, SpeaksFor: represented, Guest: enrolment.Guest,
		}))

		answers := enrolment.Consents
		if c.ByName {
			answers = withUnasked(answers)
		}
		consents, err := s.consentEvents(enrolment.Participant, answers, actor, at)
		if err != nil {
			return nil, err
		}
		events = append(events, consents...)
	}

	return events, nil
}

func (s *State) evolveEnrolled(e *eventv1.ParticipantEnrolled, f decider.Fact) {
	if s.indexByID == nil {
		s.indexByID = map[string]int{}
	}

	side := person.Side{Constituency: e.Constituency, EmployedByDepartment: e.EmployedByDepartment}
	if e.Constituency != "" {
		side.Source = newSource(f, e.Participant)
	}
	s.AddSeat(e.Participant)
	s.RecordSide(e.Participant, side)

	s.indexByID[e.Participant] = len(s.Members)
	s.Members = append(s.Members, Member{
		Participant: e.Participant, Ref: f.SealedText("ref", e.Ref), Name: f.SealedText("name", e.Name),
		Body: e.Body, SpeaksFor: strings.Join(e.SpeaksFor, " "), Since: f.Event.OccurredAt.AsTime(),
		EnrolledThemselves: sourceKind(f.Actor, e.Participant) == person.OwnAnswer, Guest: e.Guest, EnrolledAt: f.Event.OccurredAt.AsTime(),
	})
}

// renameParticipant lists the old name's encryption key in its event, so that the key is destroyed.
func (s *State) renameParticipant(c *commandv1.NameParticipant) (proto.Message, error) {
	if err := s.checkPerson(c.Participant); err != nil {
		return nil, err
	}
	keys := decider.Keys(s.Members[s.indexByID[c.Participant]].Name.Sealed)
	return &eventv1.ParticipantNamed{Participant: c.Participant, Name: c.Name.GetSealed(), DestroyedKeys: keys}, nil
}

// declareCapacity handles the DeclareCapacity command, which states in what capacity a member takes part: their
// stakeholder group and employment. For an organisation, it can also set the kind of organisation (c.Body) and the
// stakeholder groups that the organisation represents (c.SpeaksFor).
func (s *State) declareCapacity(c *commandv1.DeclareCapacity, actor *eventv1.Actor) (proto.Message, error) {
	if err := cmp.Or(s.checkPerson(c.Participant), checkConstituency(c.Constituency)); err != nil {
		return nil, err
	}

	member := s.Members[s.indexByID[c.Participant]]
	if err := checkMayReplace(s.PersonOf(c.Participant).Side.Source, sourceKind(actor, c.Participant)); err != nil {
		return nil, err
	}

	organisationKind, represented, err := normalizeOrganisation(cmp.Or(c.Body, member.OrganisationKind()), c.SpeaksFor)
	if err != nil {
		return nil, err
	}

	// If the command sets only the constituency, an organisation keeps the constituencies that it represents.
	if c.Body == "" && len(c.SpeaksFor) == 0 {
		represented = strings.Fields(member.SpeaksFor)
	}

	return &eventv1.CapacityDeclared{
		Participant: s.answeringSeat(actor, c.Participant), Constituency: c.Constituency,
		EmployedByDepartment: c.EmployedByDepartment, Body: organisationKind, SpeaksFor: represented, Corrects: c.Corrects,
	}, nil
}

func (s *State) evolveSide(e *eventv1.CapacityDeclared, f decider.Fact) {
	i, ok := s.indexByID[e.Participant]
	if !ok {
		return
	}

	s.Members[i].Body, s.Members[i].SpeaksFor = e.Body, strings.Join(e.SpeaksFor, " ")

	earlier := s.PersonOf(e.Participant).Side
	side := person.Side{
		Constituency: e.Constituency, EmployedByDepartment: e.EmployedByDepartment, Source: newSource(f, e.Participant),
		SinceSeq: earlier.SinceSeq,
	}
	if isChange := earlier.Constituency != "" && !e.Corrects; isChange {
		side.SinceSeq = cmp.Or(f.Seq, math.MaxUint64) // a commit that is not appended yet comes after all others
	}
	s.RecordSide(e.Participant, side)
}

// codePattern matches the codes that a department can define for its own stakeholder groups and privacy consents.
var codePattern = regexp.MustCompile(`^[a-z][a-z0-9_-]{0,63}$`)

// IsConstituency reports whether code is a well-formed code for a constituency (stakeholder group). It accepts the
// empty code, which means undeclared.
func IsConstituency(code string) bool { return code == "" || codePattern.MatchString(code) }

func checkConstituency(code string) error {
	if !IsConstituency(code) {
		return decider.Refuse("initiative/constituency-malformed")
	}
	return nil
}

// Bodies lists the kinds of organisations that can be members of a group. These values are stored in the event log.
var Bodies = []string{"association", "ward", "service", "cooperative", "institution", "committee", "other"}

// Person is a special kind of organisation that means "not an organisation". A command uses it to correct a member who
// was wrongly recorded as an organisation.
const Person = "person"

func normalizeOrganisation(requestedKind string, speaksFor []string) (kind string, represented []string, err error) {
	if requestedKind == "" || requestedKind == Person {
		return "", nil, nil
	}
	if !slices.Contains(Bodies, requestedKind) {
		return "", nil, decider.Refuse("initiative/body-unknown")
	}

	for _, code := range speaksFor {
		if !codePattern.MatchString(code) {
			return "", nil, decider.Refuse("initiative/constituency-malformed")
		}
	}

	return requestedKind, slices.Compact(slices.Sorted(slices.Values(speaksFor))), nil
}
