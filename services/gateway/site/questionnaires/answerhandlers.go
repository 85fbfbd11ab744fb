package questionnaires

import (
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// The questions as respondents see them, one a page. The server stores no half-finished answers: each page carries
// them along, and the last one sends them.

// showQuestions shows a respondent the first question, or the result after the close.
func showQuestions(r *site.Request) error {
	person, err := loadRespondent(r, r.MinSequence())
	if err != nil {
		return err
	}

	view := person.view
	if view.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN {
		if person.named() { // that page redacts the names
			return r.Redirect(doc.QuestionnaireAddress(person.workspace, view.Id))
		}
		page := resultPage(r.Locale(), view, nil)
		if person.seated {
			page.LinkToSession(r.Locale(), person.workspace, view)
		}
		return show(r, http.StatusOK, page)
	}

	earlier, err := person.loadAnswers(r, r.MinSequence())
	if err != nil {
		return err
	}
	if person.named() {
		person.done = len(earlier) > 0 // the answers may come from another device, or be withdrawn there
	}
	if person.done {
		return show(r, http.StatusOK, person.thanksPage(r.Locale(), earlier))
	}

	allowed, err := person.mayAnswer(r)
	if err != nil {
		return err
	}
	if !allowed {
		page := notAskedPage(r.Locale(), view)
		page.LinkToSession(r.Locale(), person.workspace, view)
		return show(r, http.StatusForbidden, page)
	}

	return show(r, http.StatusOK, person.questionPage(r, 0, nil))
}

// thanksPage builds the page after the answers were sent or withdrawn.
func (p *respondent) thanksPage(loc doc.Locale, answers url.Values) Page {
	status := loc.Say("page/ask-thanks")
	if !p.done {
		status = loc.Say("page/ask-withdrawn")
	}
	page := Page{
		Kind: loc.Say("page/ask"), Title: p.view.Title, Thanks: true, Code: p.code,
		Notes:       []string{status, loc.Say("page/ask-later", "when", loc.Moment(p.view.ClosesAt))},
		OffersOther: p.view.Respondents == eventv1.Respondents_RESPONDENTS_LINK,
	}

	if !p.named() && p.done && len(p.view.Questions) > 1 {
		page.Notes = append(page.Notes, loc.Say("page/ask-change-all"))
	}
	if p.named() && p.done {
		if _, page.Missing = firstMissing(p.view, answers); page.Missing > 0 {
			page.Notes = append(page.Notes, loc.Say("page/ask-stopped"))
		}
	}
	if p.seated || p.code != "" {
		page.WarnOfRestore(loc, p.view)
	}
	if p.seated {
		page.LinkToSession(loc, p.workspace, p.view)
	}

	return page
}

// questionPage returns the page with a question, and in a second round with its earlier result.
func (p *respondent) questionPage(r *site.Request, index int, answers url.Values) Page {
	page := questionPage(r.Locale(), p.view, index, answers)
	page.Code = p.code
	if p.view.Repeats != "" {
		page.Earlier = p.loadFirstRound(r, p.view.Questions[index].Text)
	}
	if index == 0 && (p.seated || p.code != "") {
		page.WarnOfRestore(r.Locale(), p.view)
	}

	// Without names, a participant or the holder of a code may have answered on another device.
	mayHaveAnswered := p.done || index == 0 && !p.named() && (p.seated || p.code != "")
	if mayHaveAnswered && len(p.view.Questions) > 1 {
		page.Notes = append(page.Notes, r.Say("page/ask-replaces"))
	}

	return page
}

// loadFirstRound returns the result of a question in the first round, which respondents of a second one read first.
// The facilitator may have changed the other questions, so the text identifies it. Without the result the questions
// still work, so errors are ignored.
func (p *respondent) loadFirstRound(r *site.Request, text string) []QuestionResult {
	request := &apiv1.ListQuestionnairesRequest{Workspace: p.workspace, Questionnaire: p.view.Repeats}
	list, err := rpc.ListQuestionnaires.Unredacted(r.Context(), r.API, request)
	if err != nil || len(list.Questionnaires) == 0 {
		return nil
	}

	results := resultPage(r.Locale(), withoutNames(list.Questionnaires[0]), nil).Results
	results = slices.DeleteFunc(results, func(result QuestionResult) bool { return result.Text != text })
	unchosen := func(option OptionCount) bool { return option.People == 0 && option.Total > 0 }
	for i := range results { // phones have little space
		results[i].Options = slices.DeleteFunc(results[i].Options, unchosen)
	}

	return results
}

func takeAnswers(r *site.Request) error {
	form, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}
	person, err := loadRespondent(r, 0)
	if err != nil {
		return err
	}
	return person.answer(r, form)
}

// answer handles the button that the respondent pressed: it shows another question, or sends the answers after the
// last one.
func (p *respondent) answer(r *site.Request, form url.Values) error {
	if p.view.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN {
		return decider.Refuse("questionnaire/not-open")
	}
	form.Del("code") // it is no answer

	questions := p.view.Questions
	index, _ := strconv.Atoi(form.Get("at"))
	if index < 0 || index >= len(questions) {
		return decider.Refuse("questionnaire/answer-malformed")
	}
	goTo := func(index int) error { return show(r, http.StatusOK, p.questionPage(r, index, form)) }

	switch button := form.Get("do"); button {
	case "change", "continue":
		earlier, err := p.loadAnswers(r, 0)
		if err != nil {
			return err
		}
		maps.Copy(form, earlier)
		if button == "continue" {
			missing, _ := firstMissing(p.view, form)
			return goTo(missing)
		}
		return goTo(0)
	case "other":
		p.device, p.done, p.guest = access.NewSecret(access.SecretBytes), false, true
		p.setCookie(r)
		return r.Redirect(r.URL.EscapedPath())
	case "language":
		return goTo(index)
	case "back":
		return goTo(previousQuestion(p.view, index, form))
	case "skip":
		form.Del(questions[index].Code)
	case "withdraw":
		for _, question := range questions {
			form.Del(question.Code)
		}
		return p.submit(r, index, form)
	case "stop": // sends the answers so far
		return p.submit(r, index, form)
	default:
		if lacksAnswer(questions[index], form) {
			return p.onQuestion(r, index, form)(http.StatusUnprocessableEntity, r.Say("page/ask-lacks"))
		}
	}

	if _, problem := readAnswers(r.Locale(), p.view, form, index); problem != nil {
		return p.onQuestion(r, problem.index, form)(http.StatusUnprocessableEntity, problem.sentence)
	}
	if next := nextQuestion(p.view, index, form); next < len(questions) {
		return goTo(next)
	}
	return p.submit(r, index, form)
}

// onQuestion returns the function that shows a problem beside a question.
func (p *respondent) onQuestion(r *site.Request, index int, form url.Values) site.ShowProblem {
	return func(status int, problem string) error {
		page := p.questionPage(r, index, form)
		page.Problem = problem
		return show(r, status, page)
	}
}

// submit sends or withdraws the answers of a form. A refusal appears beside the question with the index.
func (p *respondent) submit(r *site.Request, index int, form url.Values) error {
	answers, problem := readAnswers(r.Locale(), p.view, form, len(p.view.Questions))
	if problem != nil {
		return p.onQuestion(r, problem.index, form)(http.StatusUnprocessableEntity, problem.sentence)
	}

	withdraws := form.Get("do") == "withdraw"
	if len(answers) == 0 && !withdraws {
		return p.onQuestion(r, 0, form)(http.StatusUnprocessableEntity, r.Say("page/ask-lacks-all"))
	}

	showProblem := p.onQuestion(r, index, form)
	id, valid := forms.CommandID(form.Get("command"), p.id, form.Encode())
	if !valid {
		return showProblem(http.StatusUnprocessableEntity, r.Say("page/stale"))
	}

	_, missing := firstMissing(p.view, form)
	receipt, err := p.send(r, answers, form.Get("do") == "stop" && missing > 0, id)
	if err != nil && !withdraws && r.IsTemporary(err) { // a page of its own would lose the answers
		return showProblem(http.StatusServiceUnavailable, r.Announce(r.Refusal(err)))
	}
	if err != nil {
		return r.Explain(err, http.StatusConflict, showProblem)
	}

	p.done = !withdraws
	if p.code != "" {
		return show(r, http.StatusOK, p.thanksPage(r.Locale(), form))
	}

	p.setCookie(r)
	return r.RedirectAfter(receipt, r.URL.Path)
}
