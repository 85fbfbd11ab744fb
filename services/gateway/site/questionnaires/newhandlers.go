package questionnaires

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// showNewForm shows the form for a new questionnaire: empty, or with the questions that the address names.
func showNewForm(r *site.Request) error {
	group, err := loadGroup(r)
	if err != nil {
		return err
	}
	if !facilitates(r) {
		return site.NotPermitted(&commandv1.OpenQuestionnaire{})
	}

	form := r.URL.Query()
	switch {
	case form.Get("template") == "2025":
		form = publishedForm(r.Locale())
	case form.Get("themes") != "":
		if form, err = loadThemesForm(r, form.Get("themes"), form.Get("question")); err != nil {
			return err
		}
	case form.Get("again") != "":
		earlier, err := loadByID(r, form.Get("again"), 0)
		if err != nil {
			return err
		}
		form = repeatForm(r.Locale(), earlier)
	}

	return show(r, http.StatusOK, newPage(r.Locale(), group, form))
}

// loadThemesForm returns the fields that ask about recorded themes: those of a question of the questionnaire source,
// or without a question those of the session source.
func loadThemesForm(r *site.Request, source, questionCode string) (url.Values, error) {
	if questionCode == "" {
		request := &apiv1.GetSessionRequest{Workspace: r.Workspace(), Session: source, WithoutLists: true}
		session, err := rpc.GetSession.Call(r.Context(), r.API, request)
		return themesForm(session.GetThemes()), err
	}

	view, err := loadByID(r, source, 0)
	for _, question := range view.GetQuestions() {
		if question.Code == questionCode {
			return themesForm(question.Themes), nil
		}
	}

	return url.Values{}, err
}

// openQuestionnaire opens a questionnaire, or shows its form again with another question or an uploaded list.
func openQuestionnaire(r *site.Request) error {
	form, file, err := readUpload(r)
	if err != nil {
		return err
	}
	group, err := loadGroup(r)
	if err != nil {
		return err
	}

	showForm := func(status int, problems ...string) error {
		page := newPage(r.Locale(), group, form)
		page.Problems = problems
		return show(r, status, page)
	}

	if file != nil {
		form.Set("who", "listed")
	}
	var list []questionnaire.Listed
	if form.Get("who") == "listed" {
		var problems []string
		if list, problems = readList(r.Locale(), form, file); len(problems) > 0 {
			return showForm(http.StatusUnprocessableEntity, problems...)
		}
	}
	if form.Get("do") != "open" {
		return showForm(http.StatusOK)
	}

	id, valid := forms.CommandID(form.Get("command"), "ask", form.Encode())
	days, _ := strconv.Atoi(form.Get("days"))
	if !valid || !slices.Contains(openDays, days) {
		return showForm(http.StatusUnprocessableEntity, r.Say("page/stale"))
	}

	people, isNumber := r.Locale().ParseNumber(cmp.Or(form.Get("people"), "0"))
	if !isNumber {
		return showForm(http.StatusUnprocessableEntity, r.Say("page/ask-outside")+" "+r.Say("page/ask-lacks-number"))
	}

	questions, problems := parseQuestions(r.Locale(), form)
	if len(problems) > 0 {
		return showForm(http.StatusUnprocessableEntity, problems...)
	}

	command := parseQuestionnaire(group, form, questions, people)
	command.Workspace, command.Questionnaire = r.Workspace(), r.PathValue("initiative")+":"+site.NewID("q", id)
	command.ClosesAt = closingTime(time.Now(), days)
	if len(list) > 0 {
		command.Recipients.Organisations = newOrganisations(r, list)
	}
	if len(command.Questions) == 0 {
		return showForm(http.StatusUnprocessableEntity, r.Say("page/ask-lacks-question"))
	}

	if form.Get("warned") == "" {
		warnings, err := loadWarnings(r, command, group, list)
		if err != nil {
			return err
		}
		if len(warnings) > 0 {
			page := newPage(r.Locale(), group, form)
			page.New.Warnings = warnings
			return show(r, http.StatusOK, page)
		}
	}

	receipt, err := r.API.Command(r.Context(), command, id)
	if err == nil {
		invitationsID, _ := forms.CommandID(form.Get("command"), "invitations", id)
		err = invite(r, command.Questionnaire, receipt.GetSequence(), invitationsID, list)
	}
	if err != nil {
		return r.Explain(err, http.StatusConflict, func(status int, problem string) error {
			return showForm(status, problem)
		})
	}

	return r.RedirectAfter(receipt, doc.QuestionnaireAddress(r.Workspace(), command.Questionnaire))
}

// loadWarnings returns what the facilitator should know before the questionnaire opens.
func loadWarnings(
	r *site.Request, command *commandv1.OpenQuestionnaire, group *apiv1.InitiativeView, list []questionnaire.Listed,
) ([]string, error) {
	earlier, err := loadAll(r, 0)
	if err != nil {
		return nil, err
	}
	invitations, err := loadInvitations(r, command.Questionnaire)
	if err != nil {
		return nil, err
	}

	warnings := openingWarnings(r.Locale(), command, group, earlier, time.Now())
	warnings = append(warnings, sharedAddresses(r.Locale(), list)...)
	if !invitations.Mail && hasAddresses(list) {
		warnings = append(warnings, r.Say("page/mail-unavailable"))
	}

	return warnings, nil
}

// parseQuestionnaire reads the terms of a form. people is the number of those outside the group.
func parseQuestionnaire(
	group *apiv1.InitiativeView, form url.Values, questions []*commandv1.NewQuestion, people uint32,
) *commandv1.OpenQuestionnaire {
	command := &commandv1.OpenQuestionnaire{
		Title: rpc.ClearText(typed.Line(form.Get("title"))), Item: form.Get("item"), Repeats: form.Get("repeats"),
		Anonymity: eventv1.Anonymity_ANONYMITY_TOTALS, Respondents: eventv1.Respondents_RESPONDENTS_GROUP,
		Questions: questions,
	}

	switch {
	case form.Get("names") == "yes":
		command.Anonymity = eventv1.Anonymity_ANONYMITY_NAMED
	case form.Get("rows") == "yes":
		command.Anonymity = eventv1.Anonymity_ANONYMITY_ANONYMOUS
	}

	switch form.Get("who") {
	case "link":
		command.Respondents = eventv1.Respondents_RESPONDENTS_LINK
	case "present":
		command.Respondents = eventv1.Respondents_RESPONDENTS_PRESENT
		command.Session = currentSession(group, form.Get("session"))
	case "listed":
		command.Respondents = eventv1.Respondents_RESPONDENTS_LISTED
		command.Recipients = &commandv1.NewRecipients{Participants: form["recipient"], People: people}
	}

	if command.Respondents != eventv1.Respondents_RESPONDENTS_LINK {
		breakdown, _ := strconv.Atoi(form.Get("breakdown"))
		command.Breakdown = eventv1.Breakdown(breakdown)
	}
	if command.Title == nil && len(command.Questions) > 0 { // a single question needs no title of its own
		command.Title = rpc.ClearText(typed.Line(command.Questions[0].Text.GetClear()))
	}

	return command
}

// parseQuestions reads the questions of a form and omits empty ones. problems are those of their conditions.
func parseQuestions(loc doc.Locale, form url.Values) (questions []*commandv1.NewQuestion, problems []string) {
	numbers := map[uint32]uint32{} // maps the number of a question in the form to its number without the empty ones
	for i, text := range form["text"] {
		text = typed.Text(text)
		if strings.TrimSpace(text) == "" || i >= len(form["kind"]) || i >= len(form["options"]) {
			continue
		}

		kind, _ := strconv.Atoi(form["kind"][i])
		question := &commandv1.NewQuestion{Kind: eventv1.QuestionKind(kind), Text: rpc.ClearText(text)}
		switch question.Kind {
		case eventv1.QuestionKind_QUESTION_KIND_ONE, eventv1.QuestionKind_QUESTION_KIND_SEVERAL:
			for _, option := range nonEmptyLines(form["options"][i]) {
				question.Options = append(question.Options, &commandv1.NewOption{Title: rpc.ClearText(option)})
			}
		}

		if problem := setCondition(loc, form, i, question, questions, numbers); problem != "" {
			problems = append(problems, problem)
		}
		matchPublished(question, form["same"][min(i, len(form["same"])):])

		questions = append(questions, question)
		numbers[uint32(i+1)] = uint32(len(questions))
	}

	return questions, problems
}
