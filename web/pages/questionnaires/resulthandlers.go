package questionnaires

import (
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// rejectedForm contains the error messages and the input of a rejected form, so that the page can show them again.
type rejectedForm struct {
	problems      []string
	text          string
	organisations string
}

func showResult(r *site.Request) error {
	return renderResult(r, http.StatusOK, r.MinSequence(), rejectedForm{})
}

func showProblemOnResultPage(r *site.Request, form rejectedForm) site.ShowProblem {
	return func(status int, problem string) error {
		form.problems = []string{problem}
		return renderResult(r, status, 0, form)
	}
}

func renderResult(r *site.Request, status int, minSequence uint64, rejected rejectedForm) error {
	view, err := loadByID(r, r.PathValue("questionnaire"), minSequence)
	if err != nil {
		return err
	}

	hasManyNames := countNamedRespondents(view) > maxNamedRespondents && !asksOrganisations(view)
	omitsNames := hasManyNames && !r.URL.Query().Has("all")
	if omitsNames {
		removeRespondents(view)
	}

	group, err := loadGroupForResult(r, view)
	if err != nil {
		return err
	}

	page := resultPage(r.Locale(), view, group.Participants)
	if omitsNames {
		urlWithNames := doc.QuestionnaireAddress(r.Workspace(), view.Id) + "?all"
		page.Links = append(page.Links, doc.Link{Text: r.Say("page/ask-who-answered"), Href: urlWithNames})
	}
	page.Problems, page.EnteredReply = rejected.problems, rejected.text
	page.LinkToGroup(r)
	if asksOrganisations(view) {
		if err := page.addSurveyProgress(r, view, rejected.organisations); err != nil {
			return err
		}
	}
	for _, item := range group.Items {
		if item.Id == view.Item {
			page.Notes = append(page.Notes, r.Say("page/ask-for-item")+" "+usertext.Isolate(item.Title))
		}
	}

	isClosed := view.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED
	if isClosed {
		mayDownloadAnswers := view.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED && facilitates(r)
		if view.HasRows {
			mayDownloadAnswers = requireResponseAccess(r) == nil
		}
		page.Files = downloadLinks(r.Locale(), r.Workspace(), view, mayDownloadAnswers)
		page.Links = append(page.Links, themeLinks(r.Locale(), r.Workspace(), view)...)
	}

	listPath := doc.InitiativeAddress(r.Workspace(), groupInPath(r).Initiative, "/questions")
	page.LinkToSession(r.Locale(), r.Workspace(), view)
	page.Links = append(page.Links, doc.Link{Text: r.Say("page/ask-all"), Href: listPath})

	switch {
	case view.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN:
		page.addOpenActions(r, view)
	case isClosed && facilitates(r) && group.GetInitiative().GetEndedAt() != nil:
		page.AddFacilitatorOptions(view)
		page.AgendaTopics = nil
	case isClosed && facilitates(r):
		page.ReplyOptions = replyOptions(r.Locale())
		page.AddFacilitatorOptions(view)
		if currentSession(group, "") != "" {
			page.StatementsToVote = statementsToVoteOn(view)
		}
		repeatURL := listPath + "/new?" + url.Values{"again": {view.Id}}.Encode()
		page.Links = append(page.Links, doc.Link{Text: r.Say("page/ask-again"), Href: repeatURL})
	}

	return show(r, status, page)
}

func (p *ResultPage) addOpenActions(r *site.Request, view *apiv1.QuestionnaireView) {
	answerURL := answerAddress(r.Workspace(), view)
	if view.Link != "" {
		p.Notes = append(p.Notes, r.Say("page/ask-share"), r.AccessContext().Base+answerURL)
	}
	if !asksOrganisations(view) && !view.ForEvaluators { // organisations use access codes, and evaluators only read
		p.Links = slices.Insert(p.Links, 0, doc.Link{Text: r.Say("page/ask-answer"), Href: answerURL})
	}
	if !facilitates(r) {
		return
	}

	p.CanClose, p.DurationsInDays, p.EnoughNote = true, durationsInDays, enoughNote(r.Locale(), view)
	if p.EnoughNote != "" {
		p.Notes = append(p.Notes, p.EnoughNote)
	}
	p.CanRemind = view.Respondents != eventv1.Respondents_RESPONDENTS_LINK
	if last := len(view.RemindedAt) - 1; last >= 0 {
		p.LastReminderNote = r.Say("page/ask-reminded", "when", r.Locale().Moment(view.RemindedAt[last]))
		p.CanRemind = r.Now().Sub(view.RemindedAt[last].AsTime()) >= questionnaire.RemindAgainAfter
	}

	correctionsURL := doc.QuestionnaireAddress(r.Workspace(), view.Id) + "/correct"
	p.Links = append(p.Links, doc.Link{Text: r.Say("page/ask-correct"), Href: correctionsURL})
	if canIssueAccessCodes(view) {
		codesURL := doc.QuestionnaireAddress(r.Workspace(), view.Id) + "/paper"
		p.Links = append(p.Links, doc.Link{Text: r.Say("page/ask-paper"), Href: codesURL})
	}
}

// enoughNote is empty where every answer counts in the result.
func enoughNote(loc doc.Locale, view *apiv1.QuestionnaireView) string {
	switch {
	case view.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED, asksOrganisations(view):
		return ""
	case view.EnoughAnswers == nil:
		return loc.Say("page/ask-enough-unknown")
	case !view.GetEnoughAnswers():
		return loc.Say("page/ask-enough-no")
	case view.Breakdown == eventv1.Breakdown_BREAKDOWN_CONSTITUENCIES_ONLY:
		return loc.Say("page/ask-enough-side")
	}
	return loc.Say("page/ask-enough")
}

func (p *ResultPage) addSurveyProgress(r *site.Request, view *apiv1.QuestionnaireView, enteredList string) (err error) {
	var invitations *peoplev1.InviteOrganisationsResponse
	if facilitates(r) { // only facilitators may see email addresses
		if invitations, err = loadInvitations(r, view.Id); err != nil {
			return err
		}
	}

	p.Progress = surveyProgress(r.Locale(), view, invitations)
	p.Progress.CanAdd = facilitates(r) && p.Progress.Open
	p.Progress.EnteredList = enteredList

	if view.Anonymity != eventv1.Anonymity_ANONYMITY_NAMED {
		p.Roles = compareAnonymousRoles(r.Locale(), view)
	} else if recordedRoles := loadComputedRoles(r, view); len(recordedRoles) > 0 {
		p.Roles = compareRoles(r.Locale(), view, recordedRoles)
	}

	return nil
}

// The role is derived from the department's recorded decisions in the year before the survey closed. A department is
// omitted if its query fails, for example because the caller may not read it.
func loadComputedRoles(r *site.Request, view *apiv1.QuestionnaireView) map[string]string {
	roles := map[string]string{}
	for _, departmentID := range comparedDepartments(view) {
		// Table 3 of the 2025 national survey covers service users' role. This query recomputes that table from the
		// department's recorded decisions.
		request := &apiv1.GetTable3Request{Workspace: departmentID, Period: yearBefore(view.ClosesAt.AsTime())}
		computedTable, err := rpc.GetTable3.Call(r.Context(), r.API, request)
		if err != nil {
			continue
		}

		for _, row := range computedTable.Rows {
			departmentMatches := row.GetEvidenced().GetN() > 0
			if row.Item == "role" && departmentMatches { // each row of this indicator is one possible role
				roles[departmentID] = recordedWord(row)
			}
		}
	}

	return roles
}

// recordedWord takes a row of Table 3 that counts one department.
func recordedWord(row *apiv1.Table3Row) string {
	switch {
	case row.Questioned > 0:
		return string(evidence.WordQuestioned)
	case row.NotConfirmed > 0:
		return string(evidence.WordNotConfirmed)
	}
	return row.Option
}

func changeQuestionnaire(r *site.Request) error {
	if strings.HasPrefix(r.Header.Get("Content-Type"), "multipart/") {
		return changeOrganisations(r)
	}

	form, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}

	text := strings.TrimSpace(usertext.Text(form.Get("text")))
	return r.Submit(form, site.FormCommand{
		Command: changeCommand(r.Workspace(), r.PathValue("questionnaire"), form, rpc.ClearText(text), r.Now()),
		Subject: form.Get("do"), Input: form.Encode(),
		Next:        doc.QuestionnaireAddress(r.Workspace(), r.PathValue("questionnaire")),
		ShowProblem: showProblemOnResultPage(r, rejectedForm{text: text}), RefusedStatus: http.StatusConflict,
	})
}

func changeCommand(workspace, id string, form url.Values, text *commandv1.Text, now time.Time) proto.Message {
	switch form.Get("do") {
	case "close":
		return &commandv1.CloseQuestionnaire{Workspace: workspace, Questionnaire: id}
	case "remind":
		return &commandv1.RemindRespondents{Workspace: workspace, Questionnaire: id}
	case "cancel":
		return &commandv1.CancelQuestionnaire{Workspace: workspace, Questionnaire: id, Reason: text}
	case "move":
		days, _ := strconv.Atoi(form.Get("days"))
		return &commandv1.MoveClosingTime{Workspace: workspace, Questionnaire: id, ClosesAt: closingTime(now, days)}
	case "delete":
		// "which" identifies a free-text answer as "question-number".
		question, digits, _ := strings.Cut(form.Get("which"), "-")
		number, _ := strconv.ParseUint(digits, 10, 32)
		return &commandv1.DeleteAnswerText{
			Workspace: workspace, Questionnaire: id, Question: question, Number: uint32(number),
		}
	case "reply":
		reply, _ := strconv.Atoi(form.Get("reply"))
		return &commandv1.PublishReply{
			Workspace: workspace, Questionnaire: id, Reply: eventv1.AnswerReply(reply), Text: text, Due: form.Get("due"),
		}
	}

	return nil
}

func changeOrganisations(r *site.Request) error {
	form, file, err := r.ReadUpload(maxUploadBytes, uploadTimeout)
	if err != nil {
		return err
	}
	survey, _, err := loadFacilitatorSurvey(r, 0, &commandv1.AddRecipients{})
	if err != nil {
		return err
	}

	list, problems := parseOrganisationsForm(r, form, file)
	isAlreadyRecipient := func(entry questionnaire.Listed) bool {
		return slices.ContainsFunc(survey.Recipients, func(recipient *apiv1.RecipientView) bool {
			return sameName(recipient.Organisation, entry.Name)
		})
	}
	newEntries := slices.DeleteFunc(slices.Clone(list), isAlreadyRecipient)

	switch {
	case len(problems) > 0:
	case len(list) == 0:
		problems = []string{r.Say("page/list-empty")}
	default:
		for _, entry := range newEntries {
			if entry.Region == "" { // a name without a region may be a misspelling of a listed name, so reject it
				problems = append(problems, r.Say("page/list-not-there", "name", entry.Name))
			}
		}
	}
	rejected := rejectedForm{problems: problems, organisations: form.Get("organisations")}
	if len(problems) > 0 {
		return renderResult(r, http.StatusUnprocessableEntity, 0, rejected)
	}

	addAndInvite := func(commandID string) (receipt *commandv1.Receipt, err error) {
		if len(newEntries) > 0 {
			receipt, err = r.API.Command(r.Context(), &commandv1.AddRecipients{
				Workspace: r.Workspace(), Questionnaire: survey.Id,
				Recipients: &commandv1.NewRecipients{Organisations: newOrganisations(r, newEntries)},
			}, commandID)
			if err != nil {
				return nil, err
			}
		}
		invitationsID, _ := forms.CommandID(form.Get("command"), "invitations", commandID)
		return receipt, invite(r, survey.Id, receipt.GetSequence(), invitationsID, list)
	}

	return r.Submit(form, site.FormCommand{
		Send: addAndInvite, Subject: "organisations", Input: form.Get("organisations"),
		Next:        doc.QuestionnaireAddress(r.Workspace(), survey.Id),
		ShowProblem: showProblemOnResultPage(r, rejected), RefusedStatus: http.StatusConflict,
	})
}
