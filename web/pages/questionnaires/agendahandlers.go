package questionnaires

import (
	"net/http"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// resultIDPrefix is the first letter of the ids of agenda items and decisions that a facilitator creates from a
// questionnaire's results.
const resultIDPrefix = "r"

func proposeFromResult(r *site.Request) error {
	form, err := r.ReadForm(site.SmallForm)
	if err != nil {
		return err
	}
	view, _, err := loadFacilitatorSurvey(r, 0, &commandv1.LinkSource{})
	if err != nil {
		return err
	}

	title := view.Title
	for _, question := range view.Questions {
		if question.Code == form.Get("question") {
			title = question.Text
		}
	}

	submissionID, valid := forms.CommandID(form.Get("command"), view.Id, "item "+form.Get("question"))
	if !valid {
		showProblem := showProblemOnResultPage(r, rejectedForm{})
		return showProblem(http.StatusUnprocessableEntity, r.Say("page/stale"))
	}

	workspace, initiative := r.Workspace(), groupInPath(r).Initiative
	item := initiative + ":" + site.NewID(resultIDPrefix, submissionID)
	return sendInOrder(r, form.Get("command"), submissionID, doc.InitiativeAddress(workspace, initiative, ""),
		&commandv1.ProposeItem{Workspace: workspace, Item: item, Title: rpc.ClearText(title)},
		&commandv1.LinkSource{Workspace: workspace, Item: item, Questionnaire: view.Id},
	)
}

// voteOnStatements handles the form that puts statements from a questionnaire to a formal vote. The questionnaire's
// ratings alone decide nothing. The handler adds an agenda item to the meeting in progress, makes it the current item,
// and prepares a decision by consent on the selected statements. The facilitator opens the vote later, in the meeting.
func voteOnStatements(r *site.Request) error {
	form, err := r.ReadForm(site.SmallForm)
	if err != nil {
		return err
	}
	survey, group, err := loadFacilitatorSurvey(r, 0, &commandv1.PoseDecision{})
	if err != nil {
		return err
	}

	selectedCodes := form["keep"]
	var statements []string
	for _, question := range survey.Questions {
		if slices.Contains(selectedCodes, question.Code) {
			statements = append(statements, "• "+question.Text)
		}
	}

	workspace, sessionID := r.Workspace(), currentSession(group, survey.Session)
	submissionID, valid := forms.CommandID(form.Get("command"), survey.Id, strings.Join(selectedCodes, " "))
	showProblem := showProblemOnResultPage(r, rejectedForm{})
	switch {
	case len(statements) == 0:
		return showProblem(http.StatusUnprocessableEntity, r.Say("page/keep-none"))
	case !valid || sessionID == "":
		return showProblem(http.StatusUnprocessableEntity, r.Say("page/stale"))
	}

	request := &apiv1.GetSessionRequest{Workspace: workspace, Session: sessionID, WithoutLists: true}
	session, err := rpc.GetSession.Call(r.Context(), r.API, request)
	if err != nil {
		return err
	}

	localID := site.NewID(resultIDPrefix, submissionID)
	// The item and the decision can share localID, because their prefixes differ.
	itemID, decisionID := groupInPath(r).Initiative+":"+localID, sessionID+":"+localID
	var agenda []string
	for _, existingItem := range session.Items {
		if existingItem.Id != itemID { // after a retry, the new item may already be on the agenda
			agenda = append(agenda, existingItem.Id)
		}
	}

	return sendInOrder(r, form.Get("command"), submissionID, doc.SessionAddress(workspace, sessionID),
		&commandv1.ProposeItem{Workspace: workspace, Item: itemID, Title: rpc.ClearText(survey.Title)},
		&commandv1.LinkSource{Workspace: workspace, Item: itemID, Questionnaire: survey.Id},
		&commandv1.SetAgenda{Workspace: workspace, Session: sessionID, Items: append(agenda, itemID)},
		&commandv1.SetCurrentItem{Workspace: workspace, Session: sessionID, Item: itemID},
		&commandv1.PoseDecision{
			Workspace: workspace, Decision: decisionID, Item: itemID, Question: rpc.ClearText(r.Say("page/keep-question")),
		},
		&commandv1.AmendProposal{
			Workspace: workspace, Decision: decisionID, Text: rpc.ClearText(strings.Join(statements, "\n")),
		},
		&commandv1.WriteCharter{
			Workspace: workspace, Decision: decisionID, WithGroupTerms: true,
			Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}},
		},
	)
}

// sendInOrder stops at the first rejected command, and shows the questionnaire's page with the error. formID and
// submissionID identify the form and its input.
func sendInOrder(r *site.Request, formID, submissionID, nextURL string, commands ...proto.Message) error {
	for i, command := range commands {
		// The command id is deterministic, so resubmitting the form repeats no command.
		commandID, _ := forms.CommandID(formID, strconv.Itoa(i), submissionID)
		if _, err := r.API.Command(r.Context(), command, commandID); err != nil {
			return r.ShowFormError(err, http.StatusConflict, showProblemOnResultPage(r, rejectedForm{}))
		}
	}
	return r.Redirect(nextURL)
}
