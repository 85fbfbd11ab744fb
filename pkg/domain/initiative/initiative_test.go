package initiative_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func scenario(t *testing.T) decidertest.Scenario[initiative.State] {
	return decidertest.For(t, decidertest.Rules[initiative.State]{
		Decide: func(s *initiative.State, cmd *commandv1.Command) ([]*eventv1.Event, error) {
			return initiative.Decide(s, cmd, decidertest.Now)
		},
		Evolve: initiative.Evolve,
	})
}

var (
	sealed = &eventv1.Sealed{KeyId: []byte("key"), Version: 1, Ciphertext: []byte("words")}
	words  = &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: sealed}}
	opened = &eventv1.InitiativeOpened{Title: sealed, Scope: eventv1.Scope_SCOPE_AREA, Area: eventv1.Area_AREA_NEW_SERVICES, Stage: eventv1.Stage_STAGE_DESIGN}
	u1     = &eventv1.ParticipantEnrolled{Participant: "u1", Ref: sealed, Constituency: "user"}
)

func TestInitiativeIsOpenedOnce(t *testing.T) {
	t.Parallel()
	open := &commandv1.OpenInitiative{Initiative: "csm", Title: words, Scope: opened.Scope, Area: opened.Area, Stage: opened.Stage}
	scenario(t).When(open).Then(opened)
	scenario(t).Given(opened).When(open).Refused("initiative/already-open")
}

func TestUnopenedInitiativeRefusesCommands(t *testing.T) {
	t.Parallel()
	scenario(t).When(&commandv1.DescribeInitiative{Initiative: "csm"}).Refused("initiative/unknown")
	scenario(t).When(&commandv1.EnrolParticipants{Enrolments: []*commandv1.Enrolment{{Participant: "u1"}}}).Refused("initiative/unknown")
}

func TestDescribeInitiativeReplacesTheDescription(t *testing.T) {
	t.Parallel()
	scenario(t).Given(opened).When(&commandv1.DescribeInitiative{Title: words, Stage: eventv1.Stage_STAGE_ASSESS}).
		Then(&eventv1.InitiativeDescribed{Title: sealed, Stage: eventv1.Stage_STAGE_ASSESS})
	s := scenario(t).Given(opened, &eventv1.InitiativeDescribed{Title: sealed, Stage: eventv1.Stage_STAGE_ASSESS}).State()
	if s.Stage != eventv1.Stage_STAGE_ASSESS || s.Scope != eventv1.Scope_SCOPE_UNSPECIFIED || s.Title.Commit != "c2" {
		t.Errorf("got stage %v, scope %v and the title of %s, want the last description, c2", s.Stage, s.Scope, s.Title.Commit)
	}
}

func TestParticipantsAreEnrolledOnce(t *testing.T) {
	t.Parallel()
	twice := &commandv1.EnrolParticipants{Enrolments: []*commandv1.Enrolment{{Participant: "u1", Ref: words, Constituency: "user"}, {Participant: "u1"}}}
	scenario(t).Given(opened).When(twice).Refused("initiative/already-enrolled")
	once := &commandv1.EnrolParticipants{Enrolments: twice.Enrolments[:1]}
	scenario(t).Given(opened).When(once).Then(u1)
	scenario(t).Given(opened, u1).When(once).Refused("initiative/already-enrolled")
}

func TestEnrolmentNeedsAParticipant(t *testing.T) {
	t.Parallel()
	scenario(t).Given(opened).When(&commandv1.EnrolParticipants{}).Refused("initiative/nobody-named")
	scenario(t).Given(opened).When(&commandv1.EnrolParticipants{Enrolments: []*commandv1.Enrolment{{Constituency: "user"}}}).Refused("initiative/nobody-named")
}

func TestEnrolmentIsAcceptedOrRefusedAsAWhole(t *testing.T) {
	t.Parallel()
	scenario(t).Given(opened, u1).When(&commandv1.EnrolParticipants{Enrolments: []*commandv1.Enrolment{{Participant: "u2"}, {Participant: "u1"}}}).Refused("initiative/already-enrolled")
}

func TestConstituencyMustBeACode(t *testing.T) {
	t.Parallel()

	for code, valid := range map[string]bool{
		"": true, "user": true, "volunteers_2": true, "casa-famiglia": true, "u" + strings.Repeat("x", 63): true,
		"User": false, "2nd": false, "a b": false, "a+b": false, "però": false, "u" + strings.Repeat("x", 64): false,
	} {
		declare := &commandv1.DeclareCapacity{Participant: "u1", Constituency: code, EmployedByDepartment: true}
		enrol := &commandv1.EnrolParticipants{Enrolments: []*commandv1.Enrolment{{Participant: "u2", Constituency: code}}}
		declared, enrolled := scenario(t).Given(opened, u1).When(declare), scenario(t).Given(opened, u1).When(enrol)
		if valid {
			declared.Then(&eventv1.CapacityDeclared{Participant: "u1", Constituency: code, EmployedByDepartment: true})
			enrolled.Then(&eventv1.ParticipantEnrolled{Participant: "u2", Constituency: code})
		} else {
			declared.Refused("initiative/constituency-malformed")
			enrolled.Refused("initiative/constituency-malformed")
		}
	}
}

func TestOnlyMembersHaveCapacitiesAndNames(t *testing.T) {
	t.Parallel()
	scenario(t).Given(opened).When(&commandv1.DeclareCapacity{Participant: "u1", Constituency: "user"}).Refused("initiative/not-enrolled")
	scenario(t).Given(opened).When(&commandv1.NameParticipant{Participant: "u1", Name: words}).Refused("initiative/not-enrolled")
	scenario(t).Given(opened, u1).When(&commandv1.NameParticipant{Participant: "u1", Name: words}).Then(&eventv1.ParticipantNamed{Participant: "u1", Name: sealed})
}

func TestRollReturnsTheLastCapacity(t *testing.T) {
	t.Parallel()
	s := scenario(t).Given(opened, u1, &eventv1.CapacityDeclared{Participant: "u1", Constituency: "psw", EmployedByDepartment: true}).State()
	if c, ok := s.LookUpMember("u1"); !ok || c != (decision.Capacity{Constituency: "psw", EmployedByDepartment: true}) {
		t.Errorf("Roll(u1) = %+v, %v, want an employed psw", c, ok)
	}
	if _, ok := s.LookUpMember("u2"); ok {
		t.Error("Roll(u2) = true for a person who is not enrolled, want false")
	}
	if s.Members[0].Ref.Commit != "c2" {
		t.Errorf("Ref after a change of capacity = %+v, want that of c2", s.Members[0].Ref)
	}
}

func stated(consent string, version uint32, given bool) *eventv1.ConsentStated {
	return &eventv1.ConsentStated{Participant: "u1", Consent: consent, Version: version, Given: given}
}

func consent(consents ...*eventv1.ConsentStated) *commandv1.StateConsents {
	return &commandv1.StateConsents{Participant: "u1", Consents: consents}
}

func TestConsentsAreStatedOneByOne(t *testing.T) {
	t.Parallel()
	name, research := stated("name_in_minutes", 1, true), stated("research", 1, false)
	scenario(t).Given(opened, u1).When(consent(&eventv1.ConsentStated{Consent: "name_in_minutes", Version: 1, Given: true}, research)).Then(name, research)
	scenario(t).Given(opened).When(consent(name)).Refused("initiative/not-enrolled")
	scenario(t).Given(opened, u1).When(consent()).Refused("initiative/no-consent-named")

	for _, code := range []string{"", "Research", "2nd", "a b", "però"} {
		scenario(t).Given(opened, u1).When(consent(name, stated(code, 1, true))).Refused("initiative/consent-malformed")
	}
}

func TestRepeatedConsentCausesNoEvent(t *testing.T) {
	t.Parallel()
	given := scenario(t).Given(opened, u1, stated("research", 1, false))
	given.When(consent(stated("research", 1, false))).Then()
	given.When(consent(stated("research", 1, true), stated("name_in_minutes", 1, true))).Then(stated("research", 1, true), stated("name_in_minutes", 1, true))
	given.When(consent(stated("research", 2, false))).Then(stated("research", 2, false)) // another wording was shown
	given.When(consent(stated("research", 1, true), stated("research", 1, true), stated("research", 1, false))).Then(stated("research", 1, true), stated("research", 1, false))
}

func TestLastAnswerAboutAConsentCounts(t *testing.T) {
	t.Parallel()
	s := scenario(t).Given(opened, u1, stated("name_in_minutes", 1, true), stated("research", 1, true), stated("name_in_minutes", 2, false)).State()
	m := s.PersonOf("u1")
	if len(m.Consents) != 2 || !m.Consents[0].IsNo() || m.Consents[0].Version != 2 || !m.Consents[1].Given {
		t.Errorf("Consents = %+v, want the name refused in version 2, and research given", m.Consents)
	}
	if !m.Refuses(initiative.NameInMinutes) || m.Refuses("research") || m.Refuses(initiative.WordsInMinutes) {
		t.Errorf("Refuses is wrong for %+v, want true only for the name", m.Consents)
	}
}

func TestSetPublication_PublishesThePastOnlyOnRequest(t *testing.T) {
	t.Parallel()

	publishPast := &commandv1.SetPublication{Public: true, WithPast: true}
	withPast, withoutPast := &eventv1.PublicationSet{Public: true}, &eventv1.PublicationSet{Public: true, WithoutPast: true}
	scenario(t).Given(opened).When(publishPast).Then(withPast)
	scenario(t).Given(opened, withoutPast).When(publishPast).Then(withPast)
	scenario(t).Given(opened, withoutPast, withPast).When(publishPast).Then()
	scenario(t).Given(opened, withPast, &eventv1.PublicationSet{}, withoutPast).When(publishPast).Then(withPast)
	scenario(t).Given(opened).When(&commandv1.SetPublication{WithPast: true}).Then()

	scenario(t).Given(opened, withoutPast).
		When(&commandv1.SetPublication{Public: true, MinutesWithoutNames: new(true)}).
		Then(&eventv1.PublicationSet{Public: true, WithoutPast: true, MinutesWithoutNames: new(true)})
}

func TestSetPublication(t *testing.T) {
	t.Parallel()

	publish, unpublish := &commandv1.SetPublication{Public: true}, &commandv1.SetPublication{}
	published := &eventv1.PublicationSet{Public: true, WithoutPast: true}
	scenario(t).Given(opened).When(publish).Then(published)
	scenario(t).Given(opened).When(unpublish).Then()
	scenario(t).Given(opened, published).When(publish).Then()
	scenario(t).Given(opened, published).When(unpublish).Then(&eventv1.PublicationSet{})

	if !scenario(t).Given(opened, published).State().Public {
		t.Error("Public = false after PublicationSet, want true")
	}

	hideNames := &commandv1.SetPublication{MinutesWithoutNames: new(true)}
	showNames := &commandv1.SetPublication{MinutesWithoutNames: new(false)}
	unnamed := &eventv1.PublicationSet{MinutesWithoutNames: new(true)}
	scenario(t).Given(opened).When(hideNames).Then(unnamed)
	scenario(t).Given(opened).When(showNames).Then()
	scenario(t).Given(opened, unnamed).When(showNames).Then(&eventv1.PublicationSet{MinutesWithoutNames: new(false)})

	if !scenario(t).Given(opened, unnamed, published).State().MinutesWithoutNames {
		t.Error("MinutesWithoutNames = false after decisions were published, want it to stay true")
	}
}

func TestInitiativeRefusesOtherCommands(t *testing.T) {
	t.Parallel()
	scenario(t).Given(opened).When(&commandv1.OpenSession{Session: "a:b"}).Refused("initiative/not-its-command")
}

func TestCloneIsIndependent(t *testing.T) {
	t.Parallel()
	s := scenario(t).Given(opened, u1, stated("research", 1, true)).State()
	c := s.Clone()
	for i, f := range []*eventv1.Event{
		decidertest.At(decidertest.Now, &eventv1.CapacityDeclared{Participant: "u1", Constituency: "psw"}),
		decidertest.At(decidertest.Now, &eventv1.ParticipantEnrolled{Participant: "u2"}),
		decidertest.At(decidertest.Now, stated("research", 1, false)),
	} {
		initiative.Evolve(c, decider.Fact{Seq: uint64(10 + i), Event: f})
	}

	if diff := decidertest.Differ(scenario(t).Given(opened, u1, stated("research", 1, true)).State(), s); diff != "" {
		t.Errorf("folding the clone changed the original:\n%s", diff)
	}
}

func TestMembersReportDecisionsTakenOutside(t *testing.T) {
	t.Parallel()

	report := func(by, day string) *commandv1.ReportUnloggedDecision {
		return &commandv1.ReportUnloggedDecision{By: by, Text: words, TakenOn: day}
	}

	for _, day := range []string{"", "2020-01-31"} {
		scenario(t).Given(opened, u1).When(report("u1", day)).Then(&eventv1.UnloggedDecisionReported{By: "u1", Text: sealed, TakenOn: day})
	}

	scenario(t).Given(opened, u1).When(report("u2", "")).Refused("initiative/not-enrolled")
	scenario(t).Given(opened, u1).When(&commandv1.ReportUnloggedDecision{By: "u1"}).Refused("initiative/report-without-words")
	scenario(t).Given(opened, u1).When(report("u1", "31/01/2020")).Refused("initiative/report-day")
	scenario(t).Given(opened, u1).When(report("u1", "2999-01-01")).Refused("initiative/report-ahead")
	reported := &eventv1.UnloggedDecisionReported{By: "u1", Text: sealed}

	// both reports count, even if they are about the same decision
	s := scenario(t).Given(opened, u1, reported, reported).State()
	if len(s.Unlogged) != 2 || s.Unlogged[1].By != "u1" || s.Unlogged[1].Text.Commit == "" || s.Unlogged[1].Seq == 0 {
		t.Errorf("Unlogged = %+v, want two reports by u1, with their commits", s.Unlogged)
	}
}

func TestTutorMustBeAnotherMember(t *testing.T) {
	t.Parallel()

	p2 := &eventv1.ParticipantEnrolled{Participant: "p2", Constituency: "professional"}

	choose := func(participant, tutor string) *commandv1.ChooseTutor {
		return &commandv1.ChooseTutor{Participant: participant, Tutor: tutor}
	}

	chosen := func(participant, tutor string) *eventv1.TutorChosen {
		return &eventv1.TutorChosen{Participant: participant, Tutor: tutor}
	}

	group := scenario(t).Given(opened, u1, p1, p2)
	group.When(choose("u1", "p1")).Then(chosen("u1", "p1"))
	group.When(choose("u1", "u1")).Refused("initiative/tutor-oneself")
	group.When(choose("u1", "p3")).Refused("initiative/tutor-unknown")
	group.When(choose("u9", "p1")).Refused("initiative/not-enrolled")
	group.When(choose("", "p1")).Refused("initiative/not-enrolled")
	group.When(choose("u1", "")).Then() // there was no tutor
	withTutor := scenario(t).Given(opened, u1, p1, p2, chosen("u1", "p1"))
	withTutor.When(choose("u1", "p1")).Then()
	withTutor.When(choose("u1", "p2")).Then(chosen("u1", "p2"))
	withTutor.When(choose("u1", "")).Then(chosen("u1", ""))
	withTutor.When(choose("p1", "u1")).Then(chosen("p1", "u1")) // two members may choose each other
}

func TestLastChoiceOfATutorCounts(t *testing.T) {
	t.Parallel()
	s := scenario(t).Given(opened, u1, p1, u2, &eventv1.TutorChosen{Participant: "u2", Tutor: "p1"}, &eventv1.TutorChosen{Participant: "u1", Tutor: "u2"}, &eventv1.TutorChosen{Participant: "u1", Tutor: "p1"}).State()
	if got := s.ChosenBy("p1"); s.Tutor("u1") != "p1" || !slices.Equal(got, []string{"u1", "u2"}) || s.ChosenBy("u2") != nil {
		t.Errorf("u1 chose %q, p1 was chosen by %q, u2 by %q, want p1, [u1 u2] and none", s.Tutor("u1"), got, s.ChosenBy("u2"))
	}

	trial := s.Clone()
	initiative.Evolve(trial, decider.Fact{Event: &eventv1.Event{Fact: &eventv1.Event_TutorChosen{TutorChosen: &eventv1.TutorChosen{Participant: "u1"}}}})

	if trial.Tutor("u1") != "" || s.Tutor("u1") != "p1" || trial.ChosenBy("") != nil {
		t.Errorf("got the tutor %q in the clone, %q in the original, and %q for no tutor, want none, p1 and none",
			trial.Tutor("u1"), s.Tutor("u1"), trial.ChosenBy(""))
	}
}

func TestOnlyThePersonCanRenewAWithdrawnConsent(t *testing.T) {
	t.Parallel()
	yes, no := stated("name_in_minutes", 1, true), stated("name_in_minutes", 1, false)
	facilitator := &eventv1.Actor{Participant: "p1", Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	participant := &eventv1.Actor{Participant: "u1", Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}

	// the facilitator records the answer of a person without a device
	scenario(t).Given(opened, u1).When(decidertest.Asked(facilitator, consent(yes))).Then(yes)
	refused := scenario(t).Given(opened, u1, no)
	refused.When(decidertest.Asked(facilitator, consent(yes))).Refused("initiative/consent-of-another")
	refused.When(decidertest.Asked(participant, consent(yes))).Then(yes)

	// She also records that such a person shows her side, unless the person stated that side herself.
	shows := stated(initiative.CapacityBesideName, 1, true)
	ownSide := decidertest.By(participant, &eventv1.CapacityDeclared{Participant: "u1", Constituency: "user"})
	scenario(t).Given(opened, u1).When(decidertest.Asked(facilitator, consent(shows))).Then(shows)
	scenario(t).Given(opened, u1).Given(ownSide).When(decidertest.Asked(facilitator, consent(shows))).Refused("initiative/consent-of-another")
}

func TestStandingRules(t *testing.T) {
	t.Parallel()

	majority, consent := &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Tie: eventv1.Tie_TIE_CHAIR}, &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}
	newYear := timestamppb.New(time.Date(2024, 1, 1, 0, 0, 0, 0, time.UTC))
	always, since := &eventv1.StandingRuleSet{Rule: majority, Source: sealed}, &eventv1.StandingRuleSet{Rule: consent, Source: sealed, Since: newYear}
	group := scenario(t).Given(opened)
	group.When(&commandv1.SetStandingRule{Rule: majority, Source: words}).Then(always)
	group.When(&commandv1.SetStandingRule{Rule: consent, Source: words, Since: newYear}).Then(since)
	group.When(&commandv1.SetStandingRule{Rule: majority}).Refused("initiative/standing-rule-without-source")

	for _, r := range []*eventv1.Rule{{Method: eventv1.Method_METHOD_SOLE, Holder: "u1"}, {Method: eventv1.Method_METHOD_MAJORITY, Veto: []string{"u1"}}, {Method: eventv1.Method_METHOD_MAJORITY, Chair: "u1"}} {
		group.When(&commandv1.SetStandingRule{Rule: r, Source: words}).Refused("initiative/standing-rule-names-people")
	}

	s := group.Given(since, always).State() // the order of the events does not matter
	for day, want := range map[string]eventv1.Method{"1999-05-05": majority.Method, "2023-12-31": majority.Method, "2024-01-01": consent.Method, "2026-01-01": consent.Method} {
		at, _ := time.Parse(time.DateOnly, day)
		if got := s.StandingRuleAt(at); got == nil || got.Rule.Method != want {
			t.Errorf("StandingRuleAt(%s) = %+v, want %v", day, got, want)
		}
	}

	s = group.Given(always, &eventv1.StandingRuleSet{Since: newYear}).State()
	if s.StandingRuleAt(newYear.AsTime()) != nil || s.StandingRuleAt(newYear.AsTime().Add(-time.Second)) == nil {
		t.Errorf("standing rules = %+v, want the first to end exactly at %v", s.StandingRules, newYear.AsTime())
	}
}

func TestOrganisationDeclaresWhomItRepresents(t *testing.T) {
	t.Parallel()

	enrol := func(body string, sides ...string) *commandv1.EnrolParticipants {
		return &commandv1.EnrolParticipants{Enrolments: []*commandv1.Enrolment{{Participant: "a1", Constituency: "association", Body: body, SpeaksFor: sides}}}
	}

	enrolled := &eventv1.ParticipantEnrolled{Participant: "a1", Constituency: "association", Body: "association", SpeaksFor: []string{"family", "user"}}
	scenario(t).Given(opened).When(enrol("association", "user", "family", "user")).Then(enrolled)
	scenario(t).Given(opened).When(enrol("club")).Refused("initiative/body-unknown")
	scenario(t).Given(opened).When(enrol("ward", "Utenti")).Refused("initiative/constituency-malformed")
	declare := &commandv1.DeclareCapacity{Participant: "a1", Constituency: "institution"}
	declared := &eventv1.CapacityDeclared{Participant: "a1", Constituency: "institution", Body: "association", SpeaksFor: []string{"family", "user"}}

	// a command without the organisation's data does not change it
	scenario(t).Given(opened, enrolled).When(declare).Then(declared)
	declare.Body = initiative.Person
	scenario(t).Given(opened, enrolled).When(declare).Then(&eventv1.CapacityDeclared{Participant: "a1", Constituency: "institution"})
}

func TestUnaskedConsentCountsAsRefusedUntilAnswered(t *testing.T) {
	t.Parallel()
	unasked := &eventv1.ConsentStated{Participant: "u1", Consent: initiative.NameInMinutes, Version: 3, Unasked: true}
	yes, facilitator := stated(initiative.NameInMinutes, 3, true), &eventv1.Actor{Participant: "p1", Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	scenario(t).Given(opened, u1).When(consent(unasked)).Then(unasked)

	later := scenario(t).Given(opened, u1, unasked)
	if m := later.State().PersonOf("u1"); !m.Refuses(initiative.NameInMinutes) || m.SaysNo(initiative.NameInMinutes) || m.Gives(initiative.NameInMinutes) {
		t.Errorf("consents = %+v, want Refuses true, and SaysNo and Gives false", m.Consents)
	}

	later.When(decidertest.Asked(facilitator, consent(yes))).Then(yes) // there is no refusal that this answer would overrule
	later.Given(yes).When(consent(unasked)).Then()                     // "not asked" does not replace an answer
	scenario(t).Given(opened, u1).When(consent(&eventv1.ConsentStated{Participant: "u1", Consent: "research", Given: true, Unasked: true})).Refused("initiative/consent-malformed")
}
