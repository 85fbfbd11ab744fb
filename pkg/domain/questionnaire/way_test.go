package questionnaire_test

import (
	"slices"
	"testing"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/questionnaire"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	signedIn = eventv1.AnswerWay_ANSWER_WAY_SIGNED_IN
	byCodes  = eventv1.AnswerWay_ANSWER_WAY_CODES
	noWay    = eventv1.AnswerWay_ANSWER_WAY_UNSPECIFIED
)

func TestOpeningFixesTheWayOfAnswering(t *testing.T) {
	t.Parallel()

	members := &commandv1.NewRecipients{Participants: groupOfSix.Members}
	withOutsider := &commandv1.NewRecipients{Participants: groupOfSix.Members, People: 1}
	organisations := &commandv1.NewRecipients{Organisations: slices.Repeat([]*commandv1.NewOrganisation{{Name: words}}, 5)}
	for name, test := range map[string]struct {
		anonymity   eventv1.Anonymity
		respondents eventv1.Respondents
		recipients  *commandv1.NewRecipients
		withCodes   bool
		want        eventv1.AnswerWay
		refusal     string
	}{
		"the group":                     {totals, group, nil, false, signedIn, ""},
		"the group with codes":          {totals, group, nil, true, byCodes, ""},
		"the group, with a stray list":  {totals, group, withOutsider, false, signedIn, ""},
		"listed members":                {totals, listed, members, false, signedIn, ""},
		"listed members with codes":     {totals, listed, members, true, byCodes, ""},
		"members and an outsider":       {totals, listed, withOutsider, false, byCodes, ""},
		"organisations":                 {totals, listed, organisations, false, byCodes, ""},
		"a link":                        {totals, link, nil, false, noWay, ""},
		"names":                         {named, group, nil, false, noWay, ""},
		"names with codes":              {named, group, nil, true, noWay, "questionnaire/code-with-name"},
		"listed names with codes":       {named, listed, members, true, noWay, "questionnaire/code-with-name"},
		"organisations' names by codes": {named, listed, organisations, true, noWay, ""},
	} {
		opening := openCommand(test.anonymity, test.respondents)
		opening.Recipients, opening.WithCodes = test.recipients, test.withCodes
		cmd := withBox(opening, &commandv1.BoxWork{Box: box})
		events, err := questionnaire.Decide(&questionnaire.State{}, cmd, groupOfSix, decidertest.Now)

		got := noWay
		if err == nil {
			got = events[len(events)-1].GetQuestionnaireOpened().Way
		}
		if got != test.want || decider.CodeOf(err) != test.refusal {
			t.Errorf("%s: got %v and %v, want %v and %q", name, got, err, test.want, test.refusal)
		}
	}
}

func TestLinkTakesNoCodes(t *testing.T) {
	t.Parallel()

	opening := openCommand(totals, link)
	opening.WithCodes = true
	scenario(t, decidertest.Now).Given().When(withBox(opening, &commandv1.BoxWork{Box: box})).Refused("questionnaire/link-with-codes")
}

func TestTheOtherWayOfAnsweringIsRefused(t *testing.T) {
	t.Parallel()

	openedWith := func(way eventv1.AnswerWay) decidertest.Scenario[questionnaire.State] {
		events := opened(totals)
		return scenario(t, decidertest.Now).Given(events[0], events[1], &eventv1.RecipientsAdded{Participants: []string{"u1"}},
			&eventv1.QuestionnaireOpened{Anonymity: totals, Respondents: listed, ClosesAt: closesAt, Box: box, Way: way})
	}
	answer := &commandv1.SubmitSecretAnswers{
		Respondent: "u1", Answers: []*commandv1.SecretAnswer{{Question: "q1", Options: []string{"1"}}},
	}
	answerWithCode := withBox(answer, &commandv1.BoxWork{Code: []byte("hash")})
	give, given := &commandv1.GiveAnswerCodes{Respondents: []string{"u1"}}, &eventv1.AnswerCodesGiven{Respondents: []string{"u1"}}
	add := func(recipients *commandv1.NewRecipients) *commandv1.AddRecipients {
		return &commandv1.AddRecipients{Recipients: recipients}
	}

	openedWith(signedIn).When(answer).Then()
	openedWith(signedIn).When(give).Refused("questionnaire/no-codes")
	openedWith(signedIn).When(add(&commandv1.NewRecipients{People: 1})).Refused("questionnaire/no-codes")
	openedWith(signedIn).When(add(&commandv1.NewRecipients{Organisations: []*commandv1.NewOrganisation{{Name: words}}})).
		Refused("questionnaire/no-codes")
	openedWith(signedIn).When(add(&commandv1.NewRecipients{Participants: []string{"u2"}})).
		Then(&eventv1.RecipientsAdded{Participants: []string{"u2"}})

	openedWith(byCodes).When(answer).Refused("questionnaire/only-codes")
	openedWith(byCodes).When(answerWithCode).Then()
	openedWith(byCodes).When(give).Then(given)

	openedWith(noWay).When(answer).Then()
	openedWith(noWay).When(answerWithCode).Then()
	openedWith(noWay).When(give).Then(given)
	openedWith(noWay).When(add(&commandv1.NewRecipients{People: 1})).Then(&eventv1.RecipientsAdded{People: 1})
}

func TestAMemberGetsHerCodeBeforeSheArrives(t *testing.T) {
	t.Parallel()

	events := opened(totals)
	given := scenario(t, decidertest.Now).Given(events[0], events[1], &eventv1.QuestionnaireOpened{
		Anonymity: totals, Respondents: present, ClosesAt: closesAt, Box: box, Way: byCodes,
	})
	given.When(&commandv1.GiveAnswerCodes{Respondents: []string{"p3"}}).
		Then(&eventv1.AnswerCodesGiven{Respondents: []string{"p3"}})
	given.When(withBox(&commandv1.SubmitSecretAnswers{Respondent: "p3"}, &commandv1.BoxWork{Code: []byte("hash")})).
		Refused("questionnaire/not-asked")
}
