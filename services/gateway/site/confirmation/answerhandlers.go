package confirmation

import (
	"net/http"
	"strings"

	"tavolo/internal/audience"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// requestLoader authorizes the viewer and loads the decision that the URL refers to.
type requestLoader func(*site.Request) (confirmationRequest, error)

func answerRoute(path string, load requestLoader) site.Route {
	return site.Route{Path: path, Get: load.show, Post: load.handleAnswer}
}

func decisionQuery(r *site.Request) *apiv1.GetDecisionRequest {
	return &apiv1.GetDecisionRequest{
		Workspace: r.Workspace(), Decision: r.PathValue("decision"), AtLeastSequence: r.MinSequence(),
	}
}

func loadAsMember(r *site.Request) (request confirmationRequest, err error) {
	request.workspace = r.Workspace()
	if request.decision, err = rpc.GetDecision.Call(r.Context(), r.API, decisionQuery(r)); err != nil {
		return request, err
	}

	caller, group := r.Caller(), r.InitiativeOf(request.decision.Id)
	confirmerID := request.decision.Confirmation.GetConfirmer()
	isAppointed := confirmerID != "" && confirmerID == caller.ParticipantIn(group)
	switch {
	case isAppointed && caller.GrantIn(group) >= apiv1.Grant_GRANT_TAKE_PART:
		request.viewerRole = confirmer
	case caller.Facilitates(group):
		request.viewerRole = facilitator
	}

	request.group, err = site.LoadInitiative(r, request.decision.Id)
	return request, err
}

// An unknown decision and a wrong secret both give the error gateway/confirm-link, so that the response does not reveal
// which decisions exist.
func loadByLink(r *site.Request) (confirmation confirmationRequest, err error) {
	r.ReadAs(audience.ForAddressee)
	confirmation.workspace, confirmation.viewerRole = r.Workspace(), linkHolder
	confirmation.decision, err = rpc.GetDecision.Unredacted(r.Context(), r.API, decisionQuery(r))
	if err != nil && r.IsTemporary(err) {
		return confirmation, err
	}
	secretMatches := err == nil &&
		decision.IsLinkSecret(r.PathValue("link"), confirmation.decision.Confirmation.GetLinkHash())
	if !secretMatches {
		return confirmation, decider.Refuse("gateway/confirm-link")
	}

	access.WithholdCounts(confirmation.decision)
	confirmation.group, err = site.LoadUnredactedInitiative(r, confirmation.workspace, confirmation.decision.Id)
	return confirmation, err
}

// The receiver is the function that authorizes the visitor and loads the decision.
func (loadConfirmation requestLoader) show(r *site.Request) error {
	confirmation, err := loadConfirmation(r)
	if err != nil {
		return err
	}
	return r.Show(http.StatusOK, buildAnswerPage(r.Locale(), confirmation, answerForm{Command: site.NewFormID()}))
}

func (loadConfirmation requestLoader) handleAnswer(r *site.Request) error {
	values, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}

	reason := strings.TrimSpace(strings.ReplaceAll(values.Get("reason"), "\r\n", "\n"))
	form := answerForm{Command: values.Get("command"), Answer: values.Get("answer"), Reason: reason}

	confirmation, err := loadConfirmation(r)
	if err != nil && r.IsTemporary(err) {
		return r.OfferRetry(r.Refusal(err), unsentPage(r, form))
	}
	if err != nil {
		return err
	}

	showProblem := func(status int, problem string) error {
		page := buildAnswerPage(r.Locale(), confirmation, form)
		page.Problem = problem
		return r.Show(status, page)
	}

	commandID, isFormIDValid := forms.CommandID(form.Command, form.Answer, form.Reason)
	switch {
	case !isFormIDValid:
		form.Command = site.NewFormID()
		return showProblem(http.StatusUnprocessableEntity, r.Say("page/stale"))
	case form.Answer != answerYes && form.Answer != answerNo:
		return showProblem(http.StatusUnprocessableEntity, r.Say("page/confirm-lacks-answer"))
	}

	receipt, err := sendAnswer(r, confirmation, form, commandID)
	if err != nil {
		refusal := r.Refusal(err)
		return showProblem(reply.Status(refusal.Code), r.ReportRefusal(refusal))
	}

	return r.RedirectAfter(receipt, r.URL.Path)
}

// unsentPage is safe to resubmit, because its form keeps the command id.
func unsentPage(r *site.Request, form answerForm) answerPage {
	form.Question = r.Say("page/confirm-question")
	return answerPage{Kind: "Tavolo", Title: r.Say("page/unsent"), Problem: r.Say("page/unsent-what"), Form: &form}
}

func sendAnswer(r *site.Request, req confirmationRequest, form answerForm, commandID string) (*commandv1.Receipt, error) {
	answer := &commandv1.AnswerConfirmation{
		Workspace: req.workspace, Decision: req.decision.Id, Confirmed: form.Answer == answerYes, Link: r.PathValue("link"),
	}
	if form.Reason != "" {
		answer.Reason = rpc.ClearText(form.Reason)
	}
	if req.viewerRole != linkHolder {
		return r.API.Command(r.Context(), answer, commandID)
	}

	// The secret link replaces signing in. loadByLink has verified the link, so skip the gateway's authorization.
	command := r.NewCommand(commandID, &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT})
	command.Of = &commandv1.Command_AnswerConfirmation{AnswerConfirmation: answer}
	if _, _, err := aggregate.TargetOf(command); err != nil { // called only to check that the ids are safe in NATS
		return nil, err
	}

	return r.API.Send(r.Context(), req.workspace, command)
}
