package questionnaires

import (
	"cmp"
	"net/http"
	"net/mail"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// showNewForm can prefill the form from a saved draft, the published 2025 survey, a list of themes, or an earlier
// questionnaire, as a query parameter selects.
func showNewForm(r *site.Request) error {
	group, err := loadGroupForAsking(r)
	if err != nil {
		return err
	}

	form := r.URL.Query()
	// Only a saved draft may supply a status or messages. Otherwise a crafted link could put text on the page.
	for _, name := range []string{fieldStatus, fieldProblem, fieldWarning, fieldNote} {
		form.Del(name)
	}

	switch {
	case form.Get("draft") != "":
		if form, err = loadDraft(r, form.Get("draft")); err != nil {
			return err
		}
	case form.Get("template") == "2025":
		form = nationalSurveyForm(r.Locale())
	case form.Get("themes") != "":
		if form, err = loadThemesForm(r, form.Get("themes"), form.Get("question")); err != nil {
			return err
		}
	case form.Get("again") != "":
		questionnaireToRepeat, err := loadByID(r, form.Get("again"), 0)
		if err != nil {
			return err
		}
		form = repeatForm(r.Locale(), questionnaireToRepeat)
	}

	return showForm(r, group, form)
}

func loadThemesForm(r *site.Request, sourceID, questionCode string) (url.Values, error) {
	if questionCode == "" {
		request := &apiv1.GetSessionRequest{Workspace: r.Workspace(), Session: sourceID, WithoutLists: true}
		session, err := rpc.GetSession.Call(r.Context(), r.API, request)
		return themesForm(session.GetThemes()), err
	}

	view, err := loadByID(r, sourceID, 0)
	for _, question := range view.GetQuestions() {
		if question.Code == questionCode {
			return themesForm(question.Themes), nil
		}
	}

	return url.Values{}, err
}

func handleNewForm(r *site.Request) error {
	form, file, err := r.ReadUpload(maxUploadBytes, uploadTimeout)
	if err != nil {
		return err
	}
	group, err := loadGroupForAsking(r)
	if err != nil {
		return err
	}
	if err := checkDraftLength(len(form["text"])); err != nil && form.Get("do") != "discard" {
		return err
	}

	if form.Get("do") == "language" {
		r.SaveLanguage()
	}
	if file != nil { // an uploaded list of organisations means that only those listed may answer
		form.Set("who", "listed")
	}
	var organisations []questionnaire.Listed
	var problems []string
	if form.Get("who") == "listed" {
		organisations, problems = parseOrganisationsForm(r, form, file)
	}

	var feedback formFeedback
	// The buttons that move a question carry its number, as in "up-3".
	switch button, digits, _ := strings.Cut(form.Get("do"), "-"); button {
	case "open":
		if len(problems) == 0 {
			return openQuestionnaire(r, group, form, organisations)
		}
	case "discard":
		if err := deleteDraft(r, form.Get("draft")); err != nil {
			return err
		}
		return r.Redirect(doc.InitiativeAddress(r.Workspace(), r.PathValue("initiative"), "/questions"))
	case "up", "down":
		number, _ := strconv.Atoi(digits)
		newNumber := number + 1
		if button == "up" {
			newNumber = number - 1
		}
		if problem := swapQuestions(r.Locale(), form, min(number, newNumber)); problem != "" {
			problems = append(problems, problem)
		}
		feedback.anchor = "question" + strconv.Itoa(newNumber)
	case "more":
		feedback.anchor = "question" + strconv.Itoa(len(form["text"])+1)
	case "preview":
		_, conditionProblems := parseQuestions(r.Locale(), form)
		problems = append(problems, conditionProblems...)
	}

	if len(problems) > 0 {
		feedback = formFeedback{status: http.StatusUnprocessableEntity, problems: problems}
	}

	return saveAndShow(r, group, form, feedback)
}

// openQuestionnaire opens the questionnaire that the form describes, and emails invitations to the organisations in
// list. If the form is invalid, or has warnings that the facilitator has not seen yet, it shows the form again instead.
func openQuestionnaire(r *site.Request, group *apiv1.InitiativeView, form url.Values, list []questionnaire.Listed) error {
	commandID, valid := forms.CommandID(form.Get("command"), "ask", form.Encode())
	command, problems := parseOpenCommand(r.Locale(), group, form, r.Now())
	if !valid {
		problems = []string{r.Say("page/stale")}
	}
	if len(problems) > 0 {
		return saveAndShow(r, group, form, formFeedback{status: http.StatusUnprocessableEntity, problems: problems})
	}

	const questionnaireIDPrefix = "q"
	command.Workspace = r.Workspace()
	command.Questionnaire = r.PathValue("initiative") + ":" + site.NewID(questionnaireIDPrefix, commandID)
	if len(list) > 0 {
		command.Recipients.Organisations = newOrganisations(r, list)
	}

	if form.Get("warned") == "" {
		warnings, err := loadWarnings(r, command, group, list)
		if err != nil {
			return err
		}
		if len(warnings) > 0 {
			return saveAndShow(r, group, form, formFeedback{warnings: warnings})
		}
	}

	receipt, err := r.API.Command(r.Context(), command, commandID)
	if err == nil {
		invitationsID, _ := forms.CommandID(form.Get("command"), "invitations", commandID)
		err = invite(r, command.Questionnaire, receipt.GetSequence(), invitationsID, list)
	}
	if err != nil {
		return r.ShowFormError(err, http.StatusConflict, func(status int, problem string) error {
			return saveAndShow(r, group, form, formFeedback{status: status, problems: []string{problem}})
		})
	}

	_ = deleteDraft(r, form.Get("draft")) // if this fails, the facilitator can delete the draft by hand

	return r.RedirectAfter(receipt, doc.QuestionnaireAddress(r.Workspace(), command.Questionnaire))
}

// parseOpenCommand returns the command that opens the questionnaire, or error messages. The caller must still set the
// command's ids and organisations.
func parseOpenCommand(
	loc doc.Locale, group *apiv1.InitiativeView, form url.Values, now time.Time,
) (command *commandv1.OpenQuestionnaire, problems []string) {
	days, _ := strconv.Atoi(form.Get("days"))
	outsiderCount, outsiderCountIsValid := loc.ParseNumber(cmp.Or(form.Get("people"), "0"))
	questions, problems := parseQuestions(loc, form)
	replyTo := usertext.Line(form.Get("reply-to"))
	takesAnswer := func(q *commandv1.NewQuestion) bool { return q.Kind != eventv1.QuestionKind_QUESTION_KIND_NOTE }

	address, err := mail.ParseAddress(replyTo)
	isPlainAddress := err == nil && address.Address == replyTo // "a@b.it", but not "Ann <a@b.it>"

	switch {
	case !slices.Contains(durationsInDays, days):
		return nil, []string{loc.Say("page/stale")}
	case !outsiderCountIsValid:
		return nil, []string{loc.Say("page/ask-outside") + " " + loc.Say("page/ask-lacks-number")}
	case replyTo != "" && !isPlainAddress:
		return nil, []string{loc.Say("page/ask-reply-to-wrong")}
	case !slices.ContainsFunc(questions, takesAnswer):
		return nil, []string{loc.Say("page/ask-lacks-question")}
	}

	command = parseQuestionnaire(group, form, questions, outsiderCount)
	command.ClosesAt = closingTime(now, days)

	return command, problems
}

func loadWarnings(
	r *site.Request, command *commandv1.OpenQuestionnaire, group *apiv1.InitiativeView, organisations []questionnaire.Listed,
) ([]string, error) {
	groupQuestionnaires, err := loadGroupQuestionnaires(r, 0)
	if err != nil {
		return nil, err
	}
	invitations, err := loadInvitations(r, command.Questionnaire)
	if err != nil {
		return nil, err
	}

	warnings := openingWarnings(r.Locale(), command, group, groupQuestionnaires, r.Now())
	warnings = append(warnings, sharedAddressWarnings(r.Locale(), organisations)...)
	if canSendMail := invitations.Mail; !canSendMail && hasAddresses(organisations) {
		warnings = append(warnings, r.Say("page/mail-unavailable"))
	}

	return warnings, nil
}
