package evidence

import (
	"maps"
	"slices"
	"testing"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestWhichSourcesAskedUsers(t *testing.T) {
	t.Parallel()

	asked := func(side string, people, employed uint32) *eventv1.ConsultedSource {
		return &eventv1.ConsultedSource{Questionnaire: "q", Asked: []*eventv1.ConstituencyCount{{Constituency: side, People: people, Employed: employed}}}
	}
	for source, want := range map[*eventv1.ConsultedSource]int{
		asked(role.User, 3, 2): AskedStrict, asked(role.User, 2, 2): AskedBroad, asked(role.Family, 3, 0): AskedBroad,
		asked(role.User, 0, 0): 0, asked("professional", 3, 0): 0,
		{FromMinutes: true, Session: "focus"}: AskedStrict, {FromMinutes: true, Questionnaire: "q"}: 0,
		{Session: "focus", Asked: asked(role.User, 3, 0).Asked}: 0,
	} {
		if got := AskedUsers(&decision.State{Sources: []*eventv1.ConsultedSource{source}}); got != want {
			t.Errorf("%v reached the audience %d, want %d", source, got, want)
		}
	}
}

func TestAgendaCountsAsDiscussedOnlyAfterTheClose(t *testing.T) {
	t.Parallel()

	agenda := []string{"i1", "i2"}
	running, closed := discussedItems(&session.State{Items: agenda}), discussedItems(&session.State{Items: agenda, ClosedAt: nextSpring})
	if len(running) > 0 || !slices.Equal(closed, agenda) {
		t.Errorf("without notes, %q are discussed before the close and %q after it, want none and all", running, closed)
	}
}

func TestNewcomersJoinedAfterTheFirstVote(t *testing.T) {
	t.Parallel()

	opened := in2026(time.June, 4)
	january, yesterday := in2026(time.January, 8), opened.AddDate(0, 0, -1)
	got := Newcomers([]MembershipChange{
		{Participant: "old", At: january, Seq: 1, For: "user "},
		{Participant: "repeats her side", At: january, Seq: 2, For: "user "}, {Participant: "repeats her side", At: yesterday, Seq: 4, For: "user "},
		{Participant: "changes her side", At: january, Seq: 3, For: "family "}, {Participant: "changes her side", At: yesterday, Seq: 5, For: "user "},
		{Participant: "joins", At: yesterday, Seq: 6},
	}, opened, in2026(time.March, 5))
	if want := map[string]uint64{"changes her side": 5, "joins": 6}; !maps.Equal(got, want) {
		t.Errorf("newcomers = %v, want %v", got, want)
	}
}

func TestLatecomerWasNoElectorAtTheOpening(t *testing.T) {
	t.Parallel()

	vote, _ := openVote("-", "--")
	undeclared := &eventv1.Elector{Participant: "v1"}
	vote.Joined = []decision.Joined{{Participant: "v1", Was: undeclared}, {Participant: "v2"}, {Participant: "v2", Was: undeclared}}
	if got, want := electorsAtOpening(vote), []*eventv1.Elector{vote.Electors[0], undeclared}; !slices.Equal(got, want) {
		t.Errorf("electors = %v, want %v", got, want)
	}
}

func TestOneAnswerAwaitsTheGroupsReply(t *testing.T) {
	t.Parallel()

	for answered, wantFinding := range map[uint32]bool{0: false, 1: true} {
		asked := aggregate.New(aggregate.Key{Kind: aggregate.Questionnaire, ID: "g:q"})
		asked.Questionnaire.Phase, asked.Questionnaire.Closing = questionnaire.Closed, &eventv1.QuestionnaireClosed{Answered: answered}
		if got := OfQuestionnaire(asked).initiative != nil; got != wantFinding {
			t.Errorf("%d answered: a reply is missing: %t, want %t", answered, got, wantFinding)
		}
	}
}

func TestAgreeingAnewReversesNothing(t *testing.T) {
	t.Parallel()

	for meeting, want := range map[string]bool{"": true, "g:april": false} {
		agreement, users := liveAgreement("--", &eventv1.AgreementAnswersCounted{Answers: &eventv1.AgreementAnswers{AnyDenied: meeting != ""}})
		replaced := &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_REVERSED, ByElectorate: true, InSession: meeting}
		agreement.Acts = []decision.Act{{ActRecorded: replaced, Late: true}}
		if got := voteTraits(agreement, agreement.Poll(), users).Has(WasReversed); got != want {
			t.Errorf("asked again in %q: reversed: %t, want %t", meeting, got, want)
		}
	}
}

func TestImportedQuestionnaireAwaitsAReply(t *testing.T) {
	t.Parallel()

	for reply, wantFinding := range map[*eventv1.ReplyPublished]bool{nil: true, {}: false} {
		prepared := aggregate.New(aggregate.Key{Kind: aggregate.Item, ID: "g:i"})
		prepared.Item.Stated = []questionnaire.Stated{{
			People: &eventv1.ConsultedSource{Questionnaire: "g:q", Answered: 7}, Result: &questionnaire.State{Reply: reply},
		}}
		prepared.Item.Stated = append(prepared.Item.Stated, questionnaire.Stated{
			People: &eventv1.ConsultedSource{Questionnaire: "g:other"}, Result: &questionnaire.State{Reply: &eventv1.ReplyPublished{}},
		})
		if got := len(Assemble([]Part{OfItem(prepared)}).otherFindings) > 0; got != wantFinding {
			t.Errorf("with the reply %v, one is missing: %t, want %t", reply, got, wantFinding)
		}
	}
}

func TestOnlyOrganisationsDeclareTheirPractice(t *testing.T) {
	t.Parallel()

	if got := Declared(&questionnaire.State{Participants: []string{"u1"}}, nil); got != nil {
		t.Errorf("a questionnaire of members declares %v, want nothing", got)
	}
}

func TestThreeOrganisationsDeclareAShare(t *testing.T) {
	t.Parallel()

	for answered, want := range map[uint32]map[DeclaredKey]Share{2: {}, 3: {{Item: "role", Option: "decisive"}: {1, 3}}} {
		got := Declared(&questionnaire.State{
			Outside: []questionnaire.Recipient{{Organisation: decider.Words{Sealed: &eventv1.Sealed{}}}},
			Questions: []questionnaire.Question{
				{Code: "q", SameAs: "role", Options: []questionnaire.Option{{Code: "a", SameAs: "decisive"}, {Code: "our own"}}},
			},
			Closing: &eventv1.QuestionnaireClosed{Results: []*eventv1.QuestionResult{
				{Question: "q", Answered: answered, Counts: []*eventv1.OptionCount{{Option: "a", People: 1}}},
			}},
		}, nil)
		if !maps.Equal(got, want) {
			t.Errorf("%d answered: declared %v, want %v", answered, got, want)
		}
	}
}

func TestNamedSurveyCountsEachQuestionsOwnAnswers(t *testing.T) {
	t.Parallel()

	survey := &questionnaire.State{Terms: &eventv1.QuestionnaireOpened{Anonymity: eventv1.Anonymity_ANONYMITY_NAMED}}
	survey.Answers = map[string][]questionnaire.Answer{}
	for i, options := range [][]string{{"a"}, {"b"}, nil} {
		survey.Outside = append(survey.Outside, questionnaire.Recipient{})
		survey.Answers[questionnaire.OutsideID(i)] = []questionnaire.Answer{{Question: "q", Options: options}, {Question: "other", Options: []string{"a"}}}
	}

	if answered, counts := countSurveyAnswers(survey, "q", nil); answered != 2 || !maps.Equal(counts, map[string]int{"a": 1, "b": 1}) {
		t.Errorf("%d answered %v, want two, with one for each option", answered, counts)
	}
}
