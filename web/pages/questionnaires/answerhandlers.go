package questionnaires

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// This file serves a questionnaire to its respondents, one question per page. Each button saves the answers so far in
// cookies (see unsent.go) and redirects to the URL of the next question. The pages also carry the answers in hidden
// fields, for browsers that reject cookies.

// maxAnswerFormBytes fits the most questions, each with the longest answer, in Italian or English.
const maxAnswerFormBytes = 2 << 20

// baseField is the hidden field that carries draftAnswers.Base.
const baseField = "base"

func showQuestions(r *site.Request) error {
	person, err := loadRespondent(r, r.MinSequence())
	if err != nil {
		return err
	}

	view := person.view
	if view.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN {
		discardDraftAnswers(r)
		if person.isNamed() { // the result contains names, so use the page that checks who may see them
			return r.Redirect(doc.QuestionnaireAddress(person.workspace, view.Id))
		}
		page := resultPage(r.Locale(), view, nil)
		if person.isParticipant {
			page.LinkToSession(r.Locale(), person.workspace, view)
			page.LinkToGroup(r)
		}
		return show(r, http.StatusOK, page)
	}

	if takesOnlyCodes(view) {
		return person.showOnlyCodes(r, http.StatusOK)
	}

	if err := person.loadSentAnswers(r, r.MinSequence()); err != nil {
		return err
	}
	if draft := person.draftFromCookies(r); draft != nil {
		return person.resumeDraft(r, draft)
	}
	if person.hasSubmitted {
		return show(r, http.StatusOK, person.thanksPage(r))
	}

	allowed, err := person.mayAnswer(r)
	if err != nil {
		return err
	}
	if !allowed {
		page := notAskedPage(r.Locale(), view)
		page.LinkToSession(r.Locale(), person.workspace, view)
		page.LinkToGroup(r)
		return show(r, http.StatusForbidden, page)
	}

	// Give question 1 its own URL. The browser's back button then returns to that question, not to the start page.
	if !r.URL.Query().Has("question") {
		query := r.URL.Query()
		query.Set("question", "1")
		return r.Redirect(r.URL.EscapedPath() + "?" + query.Encode())
	}

	return show(r, http.StatusOK, person.questionPage(r, person.newDraft()))
}

// showOnlyCodes leads a signed-in member to the page for her code.
func (p *respondent) showOnlyCodes(r *site.Request, status int) error {
	page := questionnaireLayout(r.Locale(), p.view, r.Say("questionnaire/only-codes"))
	page.Links = []doc.Link{{Text: r.Say("page/ask-with-a-code"), Href: codeEntryPath(r.Locale())}}
	page.LinkToSession(r.Locale(), p.workspace, p.view)
	page.LinkToGroup(r)
	return show(r, status, page)
}

func (p *respondent) resumeDraft(r *site.Request, draft *draftAnswers) error {
	if p.isOutdated(draft) {
		return p.showOutdated(r, draft)
	}

	number, err := strconv.Atoi(r.URL.Query().Get("question"))
	if err == nil && r.Now().Sub(draft.SavedAt) < idleTimeout {
		// The requested question has the index number-1. If it does not apply, this finds an earlier one that does.
		if index := previousQuestion(p.view, number, draft.Answers); index != draft.Index {
			draft.Index, draft.Problem, draft.Notes = index, "", nil
		}
		return p.showQuestion(r, draft)
	}

	// The URL has no question or the answers are old, so a different person may be using the device. Hide anonymous
	// answers, and offer to continue or start over.
	if !p.isNamed() {
		draft.markAnswersHidden()
	}
	if _, err := p.saveDraftInCookies(r, draft); err != nil {
		return err
	}

	page := ResumePage{questionnaireLayout(r.Locale(), p.view, r.Say("page/ask-unsent"))}
	if p.isParticipant {
		page.LinkToGroup(r)
	}

	return show(r, http.StatusOK, page)
}

func (p *respondent) showOutdated(r *site.Request, draft *draftAnswers) error {
	page := OutdatedPage{
		Layout:  questionnaireLayout(r.Locale(), p.view, r.Say("page/ask-outdated")),
		Carried: append(hiddenAnswers(p.view, draft.Answers, ""), p.carriedFields(draft)...),
	}
	if p.isParticipant {
		page.LinkToGroup(r)
	}

	return show(r, http.StatusOK, page)
}

func (p *respondent) carriedFields(draft *draftAnswers) (fields []forms.Option) {
	if p.code != "" {
		fields = append(fields, forms.Option{Name: "code", Value: p.code})
	}
	if draft.Base != "" {
		fields = append(fields, forms.Option{Name: baseField, Value: draft.Base})
	}
	return fields
}

func (p *respondent) showQuestion(r *site.Request, draft *draftAnswers) error {
	if draft.Problem != "" {
		return show(r, http.StatusUnprocessableEntity, p.questionPage(r, draft))
	}
	return show(r, http.StatusOK, p.questionPage(r, draft))
}

// saveAndRedirect saves the draft answers in cookies and redirects to their current question. If the browser will not
// keep the cookies, it renders that question directly instead.
func (p *respondent) saveAndRedirect(r *site.Request, draft *draftAnswers) error {
	saved, err := p.saveDraftInCookies(r, draft)
	if err != nil {
		return err
	}
	if !saved {
		return p.showQuestion(r, draft)
	}

	return r.Redirect(r.URL.EscapedPath() + "?question=" + strconv.Itoa(draft.Index+1))
}

func (p *respondent) thanksPage(r *site.Request) ThanksPage {
	loc := r.Locale()
	statusNote := loc.Say("page/ask-thanks")
	switch {
	case !p.hasSubmitted:
		statusNote = loc.Say("page/ask-withdrawn")
	case p.hasPaused:
		statusNote = loc.Say("page/ask-paused")
	}
	nextStepKey := "page/ask-later"
	if p.isNamed() { // named answers are visible before the questionnaire closes
		nextStepKey = "page/ask-change-until"
	}
	page := ThanksPage{
		Layout: questionnaireLayout(loc, p.view, statusNote, loc.Say(nextStepKey, "when", loc.Moment(p.view.ClosesAt))),
		Code:   p.code, OffersNextPerson: p.view.Respondents == eventv1.Respondents_RESPONDENTS_LINK,
	}

	if !p.isNamed() && p.hasSubmitted && len(p.view.Questions) > 1 { // changing one answer means giving all again
		page.Notes = append(page.Notes, loc.Say("page/ask-change-all"))
	}
	if p.isNamed() && p.hasSubmitted {
		_, page.UnansweredCount = firstUnanswered(p.view, p.sentAnswers)
		if page.UnansweredCount > 0 {
			page.Notes = append(page.Notes, loc.Say("page/ask-stopped"))
		}
	}
	if p.hasAccountOrCode() {
		page.AddRestoredBackupNote(loc, p.view)
	}
	if p.isParticipant {
		page.LinkToSession(loc, p.workspace, p.view)
		page.LinkToGroup(r)
	}

	return page
}

func (p *respondent) questionPage(r *site.Request, draft *draftAnswers) QuestionPage {
	index := draft.Index
	page := questionPage(r.Locale(), p.view, index, draft.Answers)
	page.hideAnswers(r.Locale(), draft.Concealed)
	page.addProblem(draft.Problem)
	page.Carried = append(page.Carried, p.carriedFields(draft)...)
	page.Notes, page.KeepsDraft = slices.Concat(draft.Notes, page.Notes), p.isParticipant

	var readership doc.Readership
	if p.isParticipant {
		page.LinkToGroup(r)
	}
	if p.id == r.Caller().ParticipantIn(r.InitiativeOf(p.view.Id)) { // a code can be another person's
		readership = r.Readership(p.view.Id)
	}
	page.Readers = doc.Private(privacyNotes(r.Locale(), readership, p.view, index)...)
	page.Readers.IsNamed = !page.Anonymous

	if p.view.Repeats != "" {
		page.EarlierResults = p.loadEarlierResult(r, p.view.Questions[index].Text)
	}
	isFirstQuestion := index == 0
	if isFirstQuestion && p.hasAccountOrCode() {
		page.AddRestoredBackupNote(r.Locale(), p.view)
	}

	// Warn that new answers replace earlier ones. The server cannot look up anonymous answers, so it cannot rule out
	// that the respondent has answered on another device.
	mayHaveAnsweredElsewhere := !p.isNamed() && p.hasAccountOrCode()
	needsWarning := (p.hasSubmitted && !p.isNamed()) || (isFirstQuestion && mayHaveAnsweredElsewhere)
	if needsWarning && len(p.view.Questions) > 1 {
		page.Notes = append(page.Notes, r.Say("page/ask-replaces"))
	}

	return page
}

// loadEarlierResult finds the question by its text, because the facilitator may have added or reordered questions. It
// returns nil on any error, because the result is only a hint.
func (p *respondent) loadEarlierResult(r *site.Request, questionText string) []QuestionResult {
	// Repeats is the previous run's id. The query skips the access check, so names are removed below.
	request := &apiv1.ListQuestionnairesRequest{Workspace: p.workspace, Questionnaire: p.view.Repeats}
	list, err := listForRespondent(r, request)
	if err != nil || len(list.Questionnaires) == 0 {
		return nil
	}

	previousRun := withoutNames(list.Questionnaires[0])
	results := resultPage(r.Locale(), previousRun, nil).Results
	results = slices.DeleteFunc(results, func(result QuestionResult) bool { return result.Text != questionText })
	// Drop the options that nobody chose, to save space on phones. A Total of 0 means that the count is suppressed.
	hasNoVotes := func(option OptionCount) bool { return option.People == 0 && option.Total > 0 }
	for i := range results {
		results[i].Options = slices.DeleteFunc(results[i].Options, hasNoVotes)
	}

	return results
}

func handleAnswerForm(r *site.Request) error {
	form, err := r.ReadForm(maxAnswerFormBytes)
	if err != nil {
		return err
	}
	person, err := loadRespondent(r, 0)
	if err != nil {
		return err
	}
	if takesOnlyCodes(person.view) {
		return person.showOnlyCodes(r, http.StatusConflict)
	}
	return person.handleButton(r, form)
}

func (p *respondent) handleButton(r *site.Request, form url.Values) error {
	if p.view.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN {
		return decider.Refuse("questionnaire/not-open")
	}

	if err := p.loadSentAnswers(r, 0); err != nil && !r.IsTemporary(err) {
		return err
	} else if err != nil {
		return p.showUnavailable(r, form, err)
	}
	draft, err := p.draftFromForm(r, form)
	if err != nil {
		return err
	}
	question, answers := p.view.Questions[draft.Index], draft.Answers

	switch button := form.Get("do"); button {
	case "change":
		return p.saveAndRedirect(r, p.newDraft())
	case "continue":
		draft = p.newDraft()
		draft.Index, _ = firstUnanswered(p.view, draft.Answers)
		return p.saveAndRedirect(r, draft)
	case "review":
		draft.Index, draft.Base = 0, fingerprint(p.sentAnswers)
		return p.saveAndRedirect(r, draft)
	case "resume":
		return p.saveAndRedirect(r, cmp.Or(p.draftFromCookies(r), draft))
	case "other":
		p.deviceID = access.NewSecret(access.SecretBytes)
		p.hasSubmitted, p.isGuest = false, true
		p.setDeviceCookie(r)
		fallthrough
	case "restart":
		discardDraftAnswers(r)
		if p.code != "" && p.hasSubmitted { // a redirect would ask for the code again
			return show(r, http.StatusOK, p.thanksPage(r))
		}
		return r.Redirect(r.URL.EscapedPath())
	case "language":
		r.SaveLanguage()
		return p.saveAndRedirect(r, draft)
	case "back":
		draft.Index = previousQuestion(p.view, draft.Index, answers)
		return p.saveAndRedirect(r, draft)
	case "skip":
		answers.Del(question.Code)
		draft.Concealed = slices.DeleteFunc(draft.Concealed, func(code string) bool { return code == question.Code })
	case "withdraw":
		return p.submit(r, form, &draftAnswers{})
	case "stop":
		return p.submit(r, form, draft)
	default:
		if lacksAnswer(question, answers) {
			return p.showProblem(r, draft, &answerProblem{index: draft.Index, message: r.Say("page/ask-lacks")})
		}
	}

	if _, problem := validateAnswers(r.Locale(), p.view, answers, draft.Index); problem != nil {
		return p.showProblem(r, draft, problem)
	}
	if next := nextQuestion(p.view, draft.Index, answers); next < len(p.view.Questions) {
		draft.Index = next
		return p.saveAndRedirect(r, draft)
	}

	return p.submit(r, form, draft)
}

// On a shared device, the page omits earlier answers, so that the next person cannot read them. Those answers come from
// the cookies, unless the respondent has answered again.
func (p *respondent) draftFromForm(r *site.Request, form url.Values) (*draftAnswers, error) {
	index, _ := strconv.Atoi(form.Get("at"))
	if index < 0 || index >= len(p.view.Questions) {
		return nil, decider.Refuse("questionnaire/answer-malformed")
	}

	draft := &draftAnswers{Answers: url.Values{}, Index: index, Base: form.Get(baseField)}
	fromCookies := cmp.Or(p.draftFromCookies(r), &draftAnswers{})
	for _, question := range p.view.Questions {
		switch code := question.Code; {
		case !isBlank(form[code]):
			draft.Answers[code] = form[code]
		case slices.Contains(fromCookies.Concealed, code):
			draft.Answers[code] = fromCookies.Answers[code]
			draft.Concealed = append(draft.Concealed, code)
		}
	}

	return draft, nil
}

func (p *respondent) showProblem(r *site.Request, draft *draftAnswers, problem *answerProblem) error {
	draft.Index, draft.Problem = problem.index, problem.message
	return p.saveAndRedirect(r, draft)
}

// For the button "withdraw", the caller passes an empty draft; sending no answers withdraws the earlier ones.
func (p *respondent) submit(r *site.Request, form url.Values, draft *draftAnswers) error {
	answers, problem := validateAnswers(r.Locale(), p.view, draft.Answers, len(p.view.Questions))
	button := form.Get("do")
	commandID, valid := forms.CommandID(form.Get("command"), p.id, button+"\n"+draft.Answers.Encode())
	switch {
	case button != "withdraw" && p.isOutdated(draft):
		return p.showOutdated(r, draft)
	case problem != nil:
		return p.showProblem(r, draft, problem)
	case len(answers) == 0 && button != "withdraw":
		return p.showProblem(r, draft, &answerProblem{index: 0, message: r.Say("page/ask-lacks-all")})
	case !valid:
		return p.showProblem(r, draft, &answerProblem{index: draft.Index, message: r.Say("page/stale")})
	}

	_, unansweredCount := firstUnanswered(p.view, draft.Answers)
	isPartial := button == "stop" && unansweredCount > 0 // "stop" is the button "continue later"
	receipt, err := p.send(r, answers, isPartial, commandID)
	if err != nil && button == "withdraw" {
		return err
	}
	if err != nil {
		return p.showSubmitError(r, draft, err)
	}

	discardDraftAnswers(r)
	p.hasSubmitted, p.hasPaused, p.sentAnswers = button != "withdraw", isPartial, draft.Answers
	if p.code != "" { // discardDraftAnswers also forgot the access code, so a redirect would ask for it again
		return show(r, http.StatusOK, p.thanksPage(r))
	}

	p.setDeviceCookie(r)
	return r.RedirectAfter(receipt, r.URL.Path)
}

// showUnavailable shows the question again with all its answers, and leaves the cookies as they are.
func (p *respondent) showUnavailable(r *site.Request, form url.Values, cause error) error {
	if !form.Has("at") {
		return cause
	}
	draft, err := p.draftFromForm(r, form)
	if err != nil {
		return err
	}

	draft.Problem = r.ReportRefusal(r.Refusal(cause))
	return show(r, http.StatusServiceUnavailable, p.questionPage(r, draft))
}

func (p *respondent) showSubmitError(r *site.Request, draft *draftAnswers, cause error) error {
	if _, err := p.saveDraftInCookies(r, draft); err != nil {
		return err
	}

	status := http.StatusConflict
	if r.IsTemporary(cause) {
		status = http.StatusServiceUnavailable
	}
	draft.Problem = r.ReportRefusal(r.Refusal(cause))

	return show(r, status, p.questionPage(r, draft))
}
