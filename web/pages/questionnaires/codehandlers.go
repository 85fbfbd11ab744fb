package questionnaires

import (
	"encoding/base64"
	"fmt"
	"html/template"
	"net/http"
	"strings"

	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// This file handles printed access codes for a questionnaire. A facilitator prints one sheet per person, who can then
// answer on any device by entering the code, or fill in the sheet by hand.

func showCodes(r *site.Request) error { return showCodesWith(r, http.StatusOK, "", nil) }

func showCodesWith(r *site.Request, status int, problem string, codes map[string]string) error {
	survey, group, err := loadFacilitatorSurvey(r, r.MinSequence(), &commandv1.GiveAnswerCodes{})
	if err != nil {
		return err
	}

	page := answerCodesPage(r.Locale(), r.Workspace(), survey, group.Participants, codes)
	page.LinkToGroup(r)
	if survey.Way == eventv1.AnswerWay_ANSWER_WAY_SIGNED_IN {
		page.addProblem(r.Say("questionnaire/no-codes"))
		return show(r, http.StatusConflict, page.Layout)
	}

	entryURL := strings.TrimRight(r.AccessContext().Base, "/") + codeEntryPath(r.Locale())
	page.addProblem(problem)
	page.Address = strings.TrimPrefix(entryURL, "https://")

	if len(codes) > 0 {
		svg, err := rpc.DrawQR(entryURL)
		if err != nil {
			return fmt.Errorf("draw QR code: %w", err)
		}
		page.QR = template.URL("data:image/svg+xml;base64," + base64.StdEncoding.EncodeToString([]byte(svg)))
	}

	return show(r, status, page)
}

// printCodes issues access codes for the selected respondents and renders their printable sheets. The codes appear only
// in this response.
func printCodes(r *site.Request) error {
	form, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}
	survey, group, err := loadFacilitatorSurvey(r, 0, &commandv1.GiveAnswerCodes{})
	if err != nil {
		return err
	}

	showProblem := func(status int, problem string) error { return showCodesWith(r, status, problem, nil) }
	respondents := form["who"]
	if form.Has("everyone") {
		respondents = nil
		for _, person := range answerCodesPage(r.Locale(), r.Workspace(), survey, group.Participants, nil).People {
			respondents = append(respondents, person.Value)
		}
	}

	commandID, valid := forms.CommandID(form.Get("command"), "codes", strings.Join(respondents, "\n"))
	switch {
	case len(respondents) == 0:
		return showProblem(http.StatusUnprocessableEntity, r.Say("page/codes-nobody"))
	case !valid:
		return showProblem(http.StatusUnprocessableEntity, r.Say("page/stale"))
	}

	codes, err := giveCodes(r, survey.Id, commandID, respondents)
	if err == nil {
		err = replaceSentCodes(r, survey.Id, codes)
	}
	if err != nil {
		return r.ShowFormError(err, http.StatusConflict, showProblem)
	}

	return showCodesWith(r, http.StatusOK, "", codes)
}

// askForCode serves the page that asks for a questionnaire's access code, and forgets any code entered earlier. There
// is one exception: if the URL names a question and the cookies hold a code and recent draft answers, it resumes at
// that question.
func askForCode(r *site.Request) error {
	if site.RedirectChangedLink(r.Writer, r.Request) {
		return nil
	}

	if code := rememberedCode(r); code != "" && r.URL.Query().Has("question") {
		person, err := loadRespondentOfCode(r, code)
		if err != nil && r.IsTemporary(err) {
			return err
		}
		if err == nil && person.view.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN {
			if err := person.loadSentAnswers(r, 0); err != nil {
				return err
			}
			draft := person.draftFromCookies(r)
			if draft != nil && r.Now().Sub(draft.SavedAt) < idleTimeout {
				return person.resumeDraft(r, draft)
			}
		}
	}

	forgetCode(r)
	return show(r, http.StatusOK, codePage(r.Locale(), "", ""))
}

func answerWithCode(r *site.Request) error {
	form, err := r.ReadForm(maxAnswerFormBytes)
	if err != nil {
		return err
	}

	code := usertext.Line(form.Get("code"))
	person, err := loadRespondentOfCode(r, code)
	if err != nil {
		return r.ShowFormError(err, site.StatusFromErrorCode, func(status int, problem string) error {
			return show(r, status, codePage(r.Locale(), code, problem))
		})
	}

	if person.view.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN {
		return show(r, http.StatusOK, resultPage(r.Locale(), withoutNames(person.view), nil))
	}
	if form.Get("do") != "" {
		return person.handleButton(r, form)
	}

	isAsked, err := person.mayAnswer(r)
	if err != nil {
		return err
	}
	if !isAsked {
		problem := r.Say("questionnaire/not-asked")
		if person.view.Session != "" {
			problem = r.Say("page/ask-code-not-here")
		}
		return show(r, http.StatusForbidden, codePage(r.Locale(), code, problem))
	}

	if err := person.loadSentAnswers(r, 0); err != nil {
		return err
	}
	draft := person.draftFromCookies(r)
	if draft != nil && person.isOutdated(draft) {
		return person.showOutdated(r, draft)
	}
	if draft == nil {
		draft = person.newDraft()
		draft.Index, _ = firstUnanswered(person.view, draft.Answers)
	}
	if !person.isNamed() { // hide earlier answers, because the facilitator also knows the code
		draft.markAnswersHidden()
	}
	draft.Notes = greeting(r.Locale(), person.view, draft.Answers, person.organisation())

	return person.saveAndRedirect(r, draft)
}

func loadRespondentOfCode(r *site.Request, code string) (*respondent, error) {
	codeOwner, err := site.LookUpCode(r, code)
	if err != nil {
		return nil, err
	}
	if !questionnaire.IsOutside(codeOwner.Participant) {
		r.ReadAsMemberOf(codeOwner.Workspace, codeOwner.Decision)
	}

	list, err := listForRespondent(r, &apiv1.ListQuestionnairesRequest{
		Workspace: codeOwner.Workspace, Questionnaire: codeOwner.Decision, Respondent: codeOwner.Participant,
	})
	if err != nil {
		return nil, err
	}

	return &respondent{
		workspace: codeOwner.Workspace, view: list.Questionnaires[0], id: codeOwner.Participant, code: code,
		acceptsCookies: len(r.CookiesNamed(codeCookie)) > 0,
	}, nil
}
