package initiative_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/person"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	marta       = &eventv1.Actor{Participant: "marta", Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	hanna       = &eventv1.Actor{Participant: "hanna", Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
	hannasCard  = &eventv1.Actor{Participant: "hanna", Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT, ByCard: true}
	hannaListed = &eventv1.ParticipantEnrolled{Participant: "hanna", Name: sealed}
)

func hannasSide(code string) *eventv1.CapacityDeclared {
	return &eventv1.CapacityDeclared{Participant: "hanna", Constituency: code}
}

func hannasName(given bool) *eventv1.ConsentStated {
	return &eventv1.ConsentStated{Participant: "hanna", Consent: initiative.NameInMinutes, Given: given}
}

func sayingName(actor *eventv1.Actor, given bool) *commandv1.Command {
	return decidertest.Asked(actor, &commandv1.StateConsents{
		Participant: "hanna", Consents: []*eventv1.ConsentStated{hannasName(given)},
	})
}

func TestOwnSideOverrulesAnEnteredOne(t *testing.T) {
	t.Parallel()
	declare := func(actor *eventv1.Actor) *commandv1.Command {
		return decidertest.Asked(actor, &commandv1.DeclareCapacity{Participant: "hanna", Constituency: "family"})
	}

	entered := scenario(t).Given(opened, hannaListed, decidertest.By(marta, hannasSide("user")))
	if got := entered.State().PersonOf("hanna").Side.Source; got.Kind != person.EnteredAnswer || got.By != "marta" {
		t.Errorf("source = %+v, want an answer that marta entered", got)
	}
	for _, actor := range []*eventv1.Actor{marta, hannasCard, hanna} {
		entered.When(declare(actor)).Then(hannasSide("family"))
	}

	own := entered.Given(decidertest.By(hanna, hannasSide("")))
	own.When(declare(marta)).Refused("initiative/answered-by-member")
	own.When(declare(hannasCard)).Refused("initiative/answered-by-member")
	own.When(declare(hanna)).Then(hannasSide("family"))
}

func TestOwnConsentOverrulesAnEnteredOne(t *testing.T) {
	t.Parallel()

	entered := scenario(t).Given(opened, hannaListed, decidertest.By(marta, hannasName(false)))
	entered.When(sayingName(marta, true)).Then(hannasName(true))
	entered.When(sayingName(marta, false)).Then()
	entered.When(sayingName(hanna, false)).Then(hannasName(false))

	own := entered.Given(decidertest.By(hanna, hannasName(true)))
	own.When(sayingName(marta, true)).Then()
	own.When(sayingName(marta, false)).Refused("initiative/answered-by-member")
	own.When(sayingName(hannasCard, false)).Refused("initiative/answered-by-member")
}

func TestPeopleAddedByNameAreNotAskedYet(t *testing.T) {
	t.Parallel()
	unasked := func(code string) *eventv1.ConsentStated {
		return &eventv1.ConsentStated{Participant: "hanna", Consent: code, Version: initiative.ConsentsVersion, Unasked: true}
	}

	scenario(t).Given(opened).When(decidertest.Asked(marta, &commandv1.EnrolParticipants{
		ByName: true, Enrolments: []*commandv1.Enrolment{{
			Participant: "hanna", Name: words,
			Consents: []*eventv1.ConsentStated{{Participant: "another", Consent: initiative.NameInMinutes, Given: true}},
		}},
	})).Then(hannaListed, hannasName(true),
		unasked(initiative.WordsInMinutes), unasked(initiative.Research), unasked(initiative.CapacityBesideName))

	listed := scenario(t).Given(opened, hannaListed, unasked(initiative.NameInMinutes))
	withoutSide := listed.Given(decidertest.By(marta, hannasSide("")))
	answered := withoutSide.Given(decidertest.By(marta, hannasName(false)))
	var got []int
	for _, step := range []decidertest.Scenario[initiative.State]{listed, withoutSide, answered} {
		s := step.State()
		got = append(got, s.OpenQuestions(&s.Members[0]))
	}
	if d := cmp.Diff([]int{2, 1, 0}, got); d != "" {
		t.Errorf("OpenQuestions (-want +got):\n%s", d)
	}
}

func TestSignedInMembers_NeedAnIdentityOfTheirOwn(t *testing.T) {
	t.Parallel()

	added, invited := decidertest.By(marta, hannaListed), decidertest.By(hanna, hannaListed)
	again := &eventv1.Actor{Participant: "again", Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
	duplicate := decidertest.By(again, &eventv1.ParticipantEnrolled{Participant: "again"})
	merged := &eventv1.SeatsMerged{Participant: "again", Into: "hanna"}
	left := &eventv1.MembershipEnded{Participant: "hanna", End: eventv1.MembershipEnd_MEMBERSHIP_END_LEFT}

	for name, test := range map[string]struct {
		events []proto.Message
		want   []string
	}{
		"added by a facilitator":   {events: []proto.Message{added}},
		"answered with a card":     {events: []proto.Message{added, decidertest.By(hannasCard, hannasName(true))}},
		"answered in person":       {[]proto.Message{added, decidertest.By(hanna, hannasName(true))}, []string{"hanna"}},
		"invited, and not asked":   {[]proto.Message{invited}, []string{"hanna"}},
		"came in twice":            {[]proto.Message{invited, duplicate, merged}, []string{"hanna"}},
		"added, and came in later": {[]proto.Message{added, duplicate, merged}, []string{"hanna"}},
		"left the group":           {events: []proto.Message{invited, left}},
	} {
		got := scenario(t).Given(opened).Given(test.events...).State().SignedInMembers()
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s: SignedInMembers (-want +got):\n%s", name, diff)
		}
	}
}
