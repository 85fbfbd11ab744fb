package initiative_test

import (
	"maps"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/person"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const said, notObjected = eventv1.RoomAnswer_ROOM_ANSWER_SAID, eventv1.RoomAnswer_ROOM_ANSWER_NOT_OBJECTED

var (
	onlyHanna  = []string{"hanna"}
	hannaHeard = &eventv1.RoomAsked{Heard: onlyHanna}

	hannaSaysYes = decidertest.Asked(marta, &commandv1.AskRoom{Heard: onlyHanna, Agreed: onlyHanna})
	hannaSaysNo  = decidertest.Asked(marta, &commandv1.AskRoom{Heard: onlyHanna, Objected: onlyHanna, Told: true})
	hannaIsTold  = decidertest.Asked(marta, &commandv1.AskRoom{Heard: onlyHanna, Told: true})
	hannaIsQuiet = decidertest.Asked(marta, &commandv1.AskRoom{Heard: onlyHanna})
)

func nameAndWords(answer *eventv1.ConsentStated) (name, words *eventv1.ConsentStated) {
	answer.Participant, answer.Version = "hanna", initiative.ConsentsVersion
	name, words = proto.CloneOf(answer), proto.CloneOf(answer)
	name.Consent, words.Consent = initiative.NameInMinutes, initiative.WordsInMinutes
	return name, words
}

var (
	nameUnasked, wordsUnasked = nameAndWords(&eventv1.ConsentStated{Unasked: true})
	nameAgreed, wordsAgreed   = nameAndWords(&eventv1.ConsentStated{Given: true, InRoom: said})
	nameRefused, wordsRefused = nameAndWords(&eventv1.ConsentStated{InRoom: said})
	nameTold, wordsTold       = nameAndWords(&eventv1.ConsentStated{Given: true, InRoom: notObjected})
)

func TestSilenceInTheRoomIsNoConsent(t *testing.T) {
	t.Parallel()

	unasked := scenario(t).Given(opened, hannaListed, nameUnasked, wordsUnasked)
	unasked.When(hannaIsQuiet).Then(hannaHeard)
	unasked.When(hannaSaysYes).Then(hannaHeard, nameAgreed, wordsAgreed)
	unasked.When(hannaSaysNo).Then(hannaHeard, nameRefused, wordsRefused)
	unasked.When(hannaIsTold).Then(hannaHeard, nameTold, wordsTold)

	imported := scenario(t).Given(opened, hannaListed)
	imported.When(hannaIsQuiet).Then(hannaHeard, nameUnasked, wordsUnasked)
}

func TestRefusalsAndOwnAnswersOutlastTheRoom(t *testing.T) {
	t.Parallel()
	listed := scenario(t).Given(opened, hannaListed, wordsUnasked)

	for _, actor := range []*eventv1.Actor{marta, hanna, hannasCard} {
		refused := listed.Given(decidertest.By(actor, hannasName(false)))
		refused.When(hannaSaysYes).Then(hannaHeard, wordsAgreed)
		refused.When(hannaIsTold).Then(hannaHeard, wordsTold)
	}

	listed.Given(decidertest.By(hanna, hannasName(true))).When(hannaSaysNo).Then(hannaHeard, wordsRefused)
	listed.Given(decidertest.By(marta, hannasName(true))).When(hannaSaysNo).Then(hannaHeard, nameRefused, wordsRefused)
}

func TestAPrivateAnswerReplacesTheRooms(t *testing.T) {
	t.Parallel()

	told := scenario(t).Given(opened, hannaListed, hannaHeard, decidertest.By(hanna, nameTold))
	if got := told.State().PersonOf("hanna").Consents[0].Source; got.Kind != person.EnteredAnswer ||
		got.InRoom != notObjected {
		t.Errorf("source = %+v, want an entered answer of one who did not object", got)
	}
	told.When(sayingName(marta, false)).Then(hannasName(false))

	consent := &eventv1.ConsentStated{
		Participant: "hanna", Consent: initiative.NameInMinutes, Given: true, Version: initiative.ConsentsVersion,
	}
	told.When(decidertest.Asked(marta, &commandv1.StateConsents{
		Participant: "hanna", Consents: []*eventv1.ConsentStated{consent},
	})).Then(consent)
}

func TestTheQuestionsListTellsNoAnswer(t *testing.T) {
	t.Parallel()
	ivoRefused := &eventv1.ConsentStated{Participant: "ivo", Consent: initiative.NameInMinutes}
	group := scenario(t).Given(opened, hannaListed, &eventv1.ParticipantEnrolled{Participant: "ivo"}, ivoRefused)

	for _, c := range []struct {
		state *initiative.State
		want  []string
	}{
		{group.State(), nil},
		{group.Given(nameUnasked).State(), []string{"hanna", "ivo"}},
		{group.Given(nameUnasked, &eventv1.RoomAsked{Heard: []string{"ivo"}}).State(), onlyHanna},
		{group.Given(nameUnasked, hannaHeard).State(), nil},
		{group.Given(&eventv1.ParticipantEnrolled{Participant: "elena", Guest: true}).State(), []string{"elena"}},
	} {
		if got := slices.Sorted(maps.Keys(c.state.AwaitingRoomQuestion())); !slices.Equal(got, c.want) {
			t.Errorf("the question is due for %v, want %v", got, c.want)
		}
	}
}

func TestOnlyThoseWhoHeardCanAnswer(t *testing.T) {
	t.Parallel()

	group := scenario(t).Given(opened, hannaListed)
	group.When(&commandv1.AskRoom{}).Refused("initiative/nobody-named")
	group.When(&commandv1.AskRoom{Heard: []string{"ivo"}}).Refused("initiative/not-enrolled")
	group.When(&commandv1.AskRoom{Heard: onlyHanna, Agreed: []string{"ivo"}}).Refused("initiative/consent-malformed")
	group.When(&commandv1.AskRoom{Heard: onlyHanna, Agreed: onlyHanna, Objected: onlyHanna}).
		Refused("initiative/consent-malformed")
	group.Given(&eventv1.ParticipantForgotten{Participant: "hanna"}).When(hannaSaysYes).Then()
}
