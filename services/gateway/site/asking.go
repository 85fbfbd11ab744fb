package site

import (
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/rpc"
)

// Questionnaires (docs/rules/asking.md), all without JavaScript:
//
//	/w/{workspace}/i/{initiative}/questions      the questionnaires of a group; /new opens another one
//	/w/{workspace}/q/{questionnaire}             its state, the result, and the group's reply
//	/w/{workspace}/q/{questionnaire}/item        proposes an agenda item about the result (resultitem.go)
//	/w/{workspace}/q/{questionnaire}/paper       codes on paper (answercodes.go)
//	/ask/{workspace}/{questionnaire}             the questions, one a page, for participants (answering.go)
//	/ask/{workspace}/{questionnaire}/{link}      the same for everyone with the link
//	/answer, /rispondi                           the same for people with a code

// answersFormBytes limits a form with all answers of a respondent, or all questions of a questionnaire.
const answersFormBytes = 256 << 10

// QuestionsPage lists the questionnaires of a group.
func (st *Site) QuestionsPage(w http.ResponseWriter, r *http.Request) error {
	h, group, err := st.groupOfPage(r, r.PathValue("initiative"))
	if err != nil {
		return err
	}

	all, err := st.listQuestionnaires(r.Context(), &apiv1.ListQuestionnairesRequest{
		Workspace: h.Workspace, Initiative: h.Initiative, AtLeastSequence: minimumSequence(r),
	})
	if err != nil {
		return err
	}

	lang, title := access.PageLanguage(w, r), group.Initiative.GetTitle()
	runs := access.CallerFrom(r.Context()).Facilitates(h)
	page := pages.QuestionnaireList(lang, h.Workspace, h.Initiative, title, all, runs)
	if !access.CallerFrom(r.Context()).Evaluates(h) {
		page.Links = append(page.Links, pages.FocusGroupThemes(lang, h.Workspace, group)...)
	}
	if runs {
		page.Link = pages.FocusGroups(group)
	}

	return st.showQuestionnairePage(w, r, http.StatusOK, page)
}

// LinkFocusGroup makes a focus group a source of an agenda item.
func (st *Site) LinkFocusGroup(w http.ResponseWriter, r *http.Request) error {
	form, err := st.form(w, r, formBytes)
	if err != nil {
		return err
	}

	here := r.URL.EscapedPath()
	id, whole := pages.CommandID(form.Get("command"), form.Get("item"), form.Get("session"))
	if !whole {
		http.Redirect(w, r, here, http.StatusSeeOther)
		return nil
	}

	req := &commandv1.LinkSource{Workspace: r.PathValue("workspace"), Item: form.Get("item"), Session: form.Get("session")}
	if _, err := st.API.Command(r.Context(), req, id); err != nil {
		return err
	}

	http.Redirect(w, r, here, http.StatusSeeOther)
	return nil
}

// NewQuestionsPage shows the form for a new questionnaire.
func (st *Site) NewQuestionsPage(w http.ResponseWriter, r *http.Request) error {
	h, group, err := st.groupOfPage(r, r.PathValue("initiative"))
	if err != nil {
		return err
	}

	if !access.CallerFrom(r.Context()).Facilitates(h) {
		return decider.Refuse("gateway/not-permitted", "method", "OpenQuestionnaire")
	}

	lang, form := access.PageLanguage(w, r), r.URL.Query()
	switch {
	case form.Get("template") == "2025":
		form = pages.PublishedForm(lang)
	case form.Get("themes") != "":
		form, err = st.themesToAsk(r)
	case form.Get("again") != "":
		form, err = st.questionsToRepeat(r, form.Get("again"))
	}

	if err != nil {
		return err
	}

	page := pages.NewQuestionnairePage(lang, group, form)
	return st.showQuestionnairePage(w, r, http.StatusOK, page)
}

// questionsToRepeat returns the fields of the form that puts the questions of an earlier questionnaire again.
func (st *Site) questionsToRepeat(r *http.Request, id string) (url.Values, error) {
	all, err := st.listQuestionnaires(r.Context(), &apiv1.ListQuestionnairesRequest{
		Workspace: r.PathValue("workspace"), Questionnaire: id,
	})
	if err != nil {
		return nil, err
	}
	return pages.RepeatForm(all[0]), nil
}

// themesToAsk returns the recorded themes that an address of the form for a new questionnaire names, as its fields.
func (st *Site) themesToAsk(r *http.Request) (url.Values, error) {
	of, question := r.URL.Query().Get("themes"), r.URL.Query().Get("question")
	if question == "" {
		req := &apiv1.GetSessionRequest{Workspace: r.PathValue("workspace"), Session: of, WithoutLists: true}
		view, err := rpc.GetSession.Call(r.Context(), st.API, req)
		return pages.ThemesForm(view.GetThemes()), err
	}

	all, err := st.listQuestionnaires(r.Context(), &apiv1.ListQuestionnairesRequest{
		Workspace: r.PathValue("workspace"), Questionnaire: of,
	})
	for _, q := range all {
		for _, x := range q.Questions {
			if x.Code == question {
				return pages.ThemesForm(x.Themes), err
			}
		}
	}

	return url.Values{}, err
}

// OpenQuestions opens a questionnaire, or adds a question to the form.
func (st *Site) OpenQuestions(w http.ResponseWriter, r *http.Request) error {
	form, file, err := st.fileForm(w, r)
	if err != nil {
		return err
	}

	h, group, err := st.groupOfPage(r, r.PathValue("initiative"))
	if err != nil {
		return err
	}

	lang := access.PageLanguage(w, r)
	again := func(status int, problems ...string) error {
		page := pages.NewQuestionnairePage(lang, group, form)
		page.Problems = problems
		return st.showQuestionnairePage(w, r, status, page)
	}

	if file != nil {
		form.Set("who", "listed")
		if readTable(form, file) != nil {
			return again(http.StatusUnprocessableEntity, pages.Say(lang, "page/list-file"))
		}
	}

	list, problems := pages.ReadOrganisations(lang, form.Get("organisations"))
	if listed := form.Get("who") == "listed"; listed && len(problems) > 0 {
		return again(http.StatusUnprocessableEntity, problems...)
	} else if !listed {
		list = nil
	}

	if form.Get("do") != "open" {
		return again(http.StatusOK)
	}

	id, whole := pages.CommandID(form.Get("command"), "ask", form.Encode())
	days, _ := strconv.Atoi(form.Get("days"))
	if !whole || !slices.Contains(pages.OpenDays, days) {
		return again(http.StatusUnprocessableEntity, pages.Say(lang, "page/stale"))
	}

	c := newQuestionnaire(h.Workspace, h.Initiative+":q-"+strings.ReplaceAll(id, "-", "")[22:], group, form)
	if len(list) > 0 {
		c.Recipients.Organisations = st.newOrganisations(r.Context(), list)
	}

	c.ClosesAt = pages.ClosesIn(time.Now(), days)
	if len(c.Questions) == 0 {
		return again(http.StatusUnprocessableEntity, pages.Say(lang, "page/ask-lacks-question"))
	}

	if form.Get("warned") == "" {
		earlier, err := st.listQuestionnaires(r.Context(), &apiv1.ListQuestionnairesRequest{
			Workspace: h.Workspace, Initiative: h.Initiative,
		})
		if err != nil {
			return err
		}

		warnings := append(
			pages.QuestionnaireWarnings(lang, c, group, earlier, time.Now()), pages.SharedAddresses(lang, list)...,
		)
		if state, err := st.mailOf(r.Context(), h.Workspace, c.Questionnaire); err != nil {
			return err
		} else if !state.Mail && slices.ContainsFunc(list, func(o questionnaire.Listed) bool { return o.Address != "" }) {
			warnings = append(warnings, pages.Say(lang, "page/mail-unavailable"))
		}

		if len(warnings) > 0 {
			page := pages.NewQuestionnairePage(lang, group, form)
			page.New.Warnings = warnings
			return st.showQuestionnairePage(w, r, http.StatusOK, page)
		}
	}

	next := pages.QuestionnaireAddress(h.Workspace, c.Questionnaire)
	codes, _ := pages.CommandID(form.Get("command"), "invitations", id)

	return st.sendQuestionnaireForm(w, r, c, id, next, again, func(at uint64) error {
		return st.invite(r.Context(), h.Workspace, c.Questionnaire, at, codes, list, lang)
	})
}

// newQuestionnaire reads the terms and the questions of a form.
func newQuestionnaire(workspace, id string, group *apiv1.InitiativeView, form url.Values) *commandv1.OpenQuestionnaire {
	c := &commandv1.OpenQuestionnaire{
		Workspace: workspace, Questionnaire: id, Title: rpc.ClearText(typed.Line(form.Get("title"))), Item: form.Get("item"),
		Repeats: form.Get("repeats"), Anonymity: eventv1.Anonymity_ANONYMITY_TOTALS,
		Respondents: eventv1.Respondents_RESPONDENTS_GROUP, Questions: questionsIn(form),
	}

	switch {
	case form.Get("names") == "yes":
		c.Anonymity = eventv1.Anonymity_ANONYMITY_NAMED
	case form.Get("rows") == "yes":
		c.Anonymity = eventv1.Anonymity_ANONYMITY_ANONYMOUS
	}

	switch form.Get("who") {
	case "link":
		c.Respondents = eventv1.Respondents_RESPONDENTS_LINK
	case "present":
		c.Respondents, c.Session = eventv1.Respondents_RESPONDENTS_PRESENT, pages.OpenSession(group, form.Get("session"))
	case "listed":
		people, _ := strconv.ParseUint(form.Get("people"), 10, 32)
		c.Respondents = eventv1.Respondents_RESPONDENTS_LISTED
		c.Recipients = &commandv1.NewRecipients{
			Participants: form["recipient"], People: uint32(people),
		}
	}

	if breakdown, _ := strconv.Atoi(form.Get("breakdown")); c.Respondents != eventv1.Respondents_RESPONDENTS_LINK {
		c.Breakdown = eventv1.Breakdown(breakdown)
	}
	if c.Title == nil && len(c.Questions) > 0 { // a single question needs no title of its own
		c.Title = rpc.ClearText(typed.Line(c.Questions[0].Text.GetClear()))
	}

	return c
}

// questionsIn reads the questions of a form and omits empty ones.
func questionsIn(form url.Values) (all []*commandv1.NewQuestion) {
	position := map[uint32]uint32{} // of a question in the form: its number without the empty ones
	for i, text := range form["text"] {
		text = typed.Text(text)
		if strings.TrimSpace(text) == "" || i >= len(form["kind"]) || i >= len(form["options"]) {
			continue
		}

		kind, _ := strconv.Atoi(form["kind"][i])
		q := &commandv1.NewQuestion{Kind: eventv1.QuestionKind(kind), Text: rpc.ClearText(text)}
		if q.Kind == eventv1.QuestionKind_QUESTION_KIND_ONE || q.Kind == eventv1.QuestionKind_QUESTION_KIND_SEVERAL {
			for option := range strings.Lines(form["options"][i]) {
				if option = typed.Line(option); option != "" {
					q.Options = append(q.Options, &commandv1.NewOption{Title: rpc.ClearText(option)})
				}
			}
		}

		if i < len(form["condition"]) {
			if of, anyOf := pages.ParseCondition(form["condition"][i]); position[of] > 0 {
				q.AskedIf, q.AnyOf = position[of], anyOf
			}
		}

		pages.SetSame(q, form["same"][min(i, len(form["same"])):])
		all = append(all, q)
		position[uint32(i+1)] = uint32(len(all))
	}

	return all
}

// sendQuestionnaireForm sends a command of a form with the caller's rights, calls then with its sequence, and shows the next
// page. A refusal appears on the form.
func (st *Site) sendQuestionnaireForm(
	w http.ResponseWriter, r *http.Request, req proto.Message, id, next string,
	again func(status int, problems ...string) error, then ...func(at uint64) error,
) error {
	receipt, err := st.API.Command(r.Context(), req, id)
	for _, do := range then {
		if err == nil {
			err = do(receipt.GetSequence())
		}
	}

	if err != nil {
		return st.refusedForm(w, r, err, again)
	}

	http.Redirect(w, r, pageAtSequence(next, receipt.GetSequence()), http.StatusSeeOther)
	return nil
}

// QuestionnairePage shows the state of a questionnaire to its group, and after the close the result and the reply.
func (st *Site) QuestionnairePage(w http.ResponseWriter, r *http.Request) error {
	return st.showQuestionnaire(w, r, http.StatusOK, minimumSequence(r), shownForm{})
}

// shownForm is the input of a refused form, with what is wrong.
type shownForm struct {
	problems   []string
	text, list string
}

// ChangeQuestionnaire closes or cancels a questionnaire, publishes the group's reply, deletes a text, or adds
// organisations.
func (st *Site) ChangeQuestionnaire(w http.ResponseWriter, r *http.Request) error {
	if strings.HasPrefix(r.Header.Get("Content-Type"), "multipart/") { // the only form with a file
		return st.changeOrganisations(w, r)
	}

	form, err := st.form(w, r, textFormBytes)
	if err != nil {
		return err
	}

	workspace, id := r.PathValue("workspace"), r.PathValue("questionnaire")
	text := strings.TrimSpace(typed.Text(form.Get("text")))

	again := func(status int, problems ...string) error {
		return st.showQuestionnaire(w, r, status, 0, shownForm{problems: problems, text: text})
	}

	command, whole := pages.CommandID(form.Get("command"), form.Get("do"), text+form.Get("days")+form.Get("which"))
	var req proto.Message
	switch form.Get("do") {
	case "close":
		req = &commandv1.CloseQuestionnaire{Workspace: workspace, Questionnaire: id}
	case "cancel":
		req = &commandv1.CancelQuestionnaire{
			Workspace: workspace, Questionnaire: id, Reason: rpc.ClearText(text),
		}
	case "move":
		days, _ := strconv.Atoi(form.Get("days"))
		req = &commandv1.MoveClosingTime{
			Workspace: workspace, Questionnaire: id, ClosesAt: pages.ClosesIn(time.Now(), days),
		}
	case "delete":
		question, which, _ := strings.Cut(form.Get("which"), "-")
		number, _ := strconv.ParseUint(which, 10, 32)
		req = &commandv1.DeleteAnswerText{
			Workspace: workspace, Questionnaire: id, Question: question, Number: uint32(number),
		}
	case "reply":
		reply, _ := strconv.Atoi(form.Get("reply"))
		req = &commandv1.PublishReply{
			Workspace: workspace, Questionnaire: id,
			Reply: eventv1.AnswerReply(reply), Text: rpc.ClearText(text), Due: form.Get("due"),
		}
	}

	if !whole || req == nil {
		return again(http.StatusConflict, pages.Say(access.PageLanguage(w, r), "page/stale"))
	}

	return st.sendQuestionnaireForm(w, r, req, command, pages.QuestionnaireAddress(workspace, id), again)
}
