package questionnaires_test

import (
	"fmt"
	"html"
	"net/http"
	"net/url"
	"regexp"
	"strconv"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/gatewaytest"
	_ "tavolo/tests/gatewaytest/withpages"
)

const (
	one     = eventv1.QuestionKind_QUESTION_KIND_ONE
	several = eventv1.QuestionKind_QUESTION_KIND_SEVERAL
	number  = eventv1.QuestionKind_QUESTION_KIND_NUMBER
	text    = eventv1.QuestionKind_QUESTION_KIND_TEXT

	askPath = "/ask/dsm/orari:q1"
)

// newQuestion returns a question with two options, if its kind has any. askedIf is the code of the question whose first
// option leads to it, or "".
func newQuestion(position int, kind eventv1.QuestionKind, askedIf string) *apiv1.QuestionView {
	question := &apiv1.QuestionView{Code: fmt.Sprint("q", position), Text: fmt.Sprint("Domanda ", position), Kind: kind}
	if kind == one || kind == several {
		question.Options = []*apiv1.OptionResult{{Code: "1", Title: "Sì"}, {Code: "2", Title: "No"}}
	}
	if kind == several {
		question.Options = append(question.Options, &apiv1.OptionResult{Code: questionnaire.NoneOfThese})
	}
	if askedIf != "" {
		question.AskedIf, question.AnyOf = askedIf, []string{"1"}
	}
	return question
}

// respondent is Ada, who answers with her name on the pages.
type respondent struct {
	server *Server
	view   *apiv1.QuestionnaireView
	page   Response
}

func startAnswering(server *Server, questions ...*apiv1.QuestionView) *respondent {
	view := &apiv1.QuestionnaireView{
		Id: "orari:q1", Phase: apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN, Questions: questions,
		Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
	}
	Return(server, query.ListQuestionnaires, &apiv1.ListQuestionnairesResponse{
		Questionnaires: []*apiv1.QuestionnaireView{view},
	})
	Return(server, query.OwnAnswers, &apiv1.OwnAnswersResponse{})
	Return(server, query.AwaitedAnswers, &apiv1.AwaitedAnswersResponse{
		Questionnaires: []*apiv1.AwaitedAnswers{{Questionnaire: view.Id}},
	})

	return &respondent{server, view, server.Get(askPath, Ada...).WantOK()}
}

var hiddenField = regexp.MustCompile(`<input type="hidden" name="([^"]*)" value="([^"]*)"`)

func (r *respondent) fields() url.Values {
	form := url.Values{}
	for _, match := range hiddenField.FindAllStringSubmatch(r.page.Body, -1) {
		form.Add(match[1], html.UnescapeString(match[2]))
	}
	return form
}

func (r *respondent) question() *apiv1.QuestionView {
	index, _ := strconv.Atoi(r.fields().Get("at"))
	return r.view.Questions[index]
}

func (r *respondent) press(button string, values ...string) Response {
	form := r.fields()
	form[r.question().Code], form["do"] = values, []string{button}
	r.page = r.server.Submit(askPath, form, Ada...)
	return r.page
}

func TestAnswers_AreRefusedAtTheirQuestion(t *testing.T) {
	t.Parallel()

	server := StartVoting(t)
	ada := startAnswering(server, newQuestion(1, several, ""), newQuestion(2, number, ""), newQuestion(3, one, ""))
	ada.press("next", "1", "0").WantStatus(http.StatusUnprocessableEntity).WantBody("Domanda 1", "Togli una delle due")
	ada.press("next", "1")
	ada.press("stop", "2.5").WantStatus(http.StatusUnprocessableEntity).WantBody("Domanda 2", `value="2.5"`)
	ada.press("next", "2")

	server.RefuseCommands("bus/unavailable")
	ada.press("next", "1").WantStatus(http.StatusServiceUnavailable).WantBody("Domanda 3", `name="q2" value="2"`)
}

func TestHiddenAnswerTriggersNothing(t *testing.T) {
	t.Parallel()

	server := StartVoting(t)
	ada := startAnswering(server, newQuestion(1, one, ""), newQuestion(2, one, "q1"), newQuestion(3, number, "q2"))
	ada.press("next", "1")
	ada.press("next", "1")
	ada.press("back", "5")
	ada.press("back", "1")
	ada.press("next", "2")

	if got := server.WantCommands(1)[0].GetSubmitAnswers().Answers; len(got) != 1 {
		t.Errorf("sent %v, want only the answer to the first question", got)
	}
}

func TestChangeWithoutNames_SaysThatAllIsReplaced(t *testing.T) {
	t.Parallel()

	server := StartVoting(t)
	ada := startAnswering(server, newQuestion(1, one, ""), newQuestion(2, one, ""))
	server.Mu.Lock()
	ada.view.Anonymity = eventv1.Anonymity_ANONYMITY_TOTALS
	server.Mu.Unlock()

	ada.press("change").WantBody("Le risposte di prima si cancellano tutte.")
}

func TestChangeOfLanguage_KeepsUnsentInput(t *testing.T) {
	t.Parallel()

	server := StartVoting(t)
	ada := startAnswering(server, newQuestion(1, one, ""), newQuestion(2, text, ""))
	ada.press("next", "2").WantBody(`form="unsent" formaction="` + askPath + `?lang=en"`)

	form := ada.fields()
	form["q2"], form["do"] = []string{"A metà"}, []string{"language"}
	server.Submit(askPath+"?lang=en", form, Ada...).WantBody("Send my answers", `name="q1" value="2"`, "A metà</textarea>")

	upload(server, "new?lang=en", "", "", "do", "language", "text", "Quando?").WantOK().WantBody(
		"What do you want to ask?", ">Quando?<", `formaction="new?lang=it"`,
	)
	server.WantCommands(0)
}

func TestStop_SendsAnswersAsUnfinished(t *testing.T) {
	t.Parallel()

	server := StartVoting(t)
	startAnswering(server, newQuestion(1, one, ""), newQuestion(2, one, "")).press("stop", "1")
	if got := server.WantCommands(1)[0].GetSubmitAnswers(); !got.Unfinished {
		t.Errorf("sent %v, want unfinished answers", got)
	}
}

func TestResultMentionsARestore(t *testing.T) {
	t.Parallel()

	server := StartVoting(t)
	ada := startAnswering(server, newQuestion(1, one, ""))
	server.Mu.Lock()
	ada.view.Phase, ada.view.Anonymity = apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED, eventv1.Anonymity_ANONYMITY_ANONYMOUS
	ada.view.Answered, ada.view.Asked, ada.view.BoxReplacedAt = 16, 21, timestamppb.New(testclock.Now())
	server.Mu.Unlock()

	for _, path := range []string{askPath, "/w/dsm/q/orari:q1", "/w/dsm/i/orari/questions"} {
		server.Get(path, Ada...).WantBody("ripristinato", "contato due volte")
	}
}
