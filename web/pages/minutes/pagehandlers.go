package minutes

import (
	"net/http"
	"slices"

	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

func showMinutes(r *site.Request) error { return showMinutesAt(r, http.StatusOK, questionStep{}) }

// showMinutesAt appends the annex if the request has ?all.
func showMinutesAt(r *site.Request, status int, step questionStep) error {
	input, err := loadPageInput(r)
	if err != nil {
		return err
	}

	sheet := minutesPage(r.Locale(), input, r.URL.Query().Has("all"))
	if sheet.Question, err = loadQuestion(r, input, step); err != nil {
		return err
	}
	return r.Show(status, sheet)
}

func loadOwnAgreements(r *site.Request) ([]*apiv1.OwnAgreement, error) {
	session := r.PathValue("session")
	own, err := rpc.ListOwnAgreements.Call(r.Context(), r.API, &apiv1.ListOwnAgreementsRequest{
		Workspace: r.Workspace(), Session: session, Participant: r.Caller().ParticipantIn(r.InitiativeOf(session)),
	})
	return own.GetAgreements(), err
}

// loadQuestion returns nil if the reader is not asked.
func loadQuestion(r *site.Request, input Input, step questionStep) (*Question, error) {
	group := r.InitiativeOf(r.PathValue("session"))
	takesPart := input.Reader.Me != "" && r.Caller().GrantIn(group) >= apiv1.Grant_GRANT_TAKE_PART
	if !takesPart || input.Session.Session.GetClosedAt() == nil {
		return nil, nil
	}

	list, err := loadOwnAgreements(r)
	own := ownAgreements{list: list, isShared: r.MayBeSharedDevice()}
	return newQuestion(r.Locale(), input, own, step), err
}

// answerQuestion takes every step at the address of the minutes, so that no address tells a yes from a no.
func answerQuestion(r *site.Request) error {
	form, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}

	var step questionStep
	showProblem := func(status int, problem string) error {
		step.Problem = problem
		return showMinutesAt(r, status, step)
	}

	switch form.Get("do") {
	case "ask-which":
		return showMinutesAt(r, http.StatusOK, questionStep{AsksWhich: true})
	case "deny":
		if step = (questionStep{AsksWhich: true, denied: form["denied"]}); len(step.denied) == 0 {
			return showProblem(http.StatusOK, r.Say("page/was-so-none"))
		}
	case "confirm":
	default:
		return r.Redirect(r.URL.EscapedPath() + "#answer")
	}

	sequence, err := sendAnswers(r, form["shown"], step.denied)
	if err != nil {
		return r.ShowFormError(err, http.StatusConflict, showProblem)
	}

	// A denial takes a step more, which would show in the browser's history if the last page had an address of its own.
	// An error only means that the page may be late.
	_, _ = rpc.GetSession.Call(r.Context(), r.API, &apiv1.GetSessionRequest{
		Workspace: r.Workspace(), Session: r.PathValue("session"), AtLeastSequence: sequence,
	})
	return r.Redirect(r.URL.EscapedPath() + "#answer")
}

// sendAnswers answers about every agreement, also unchanged ones, so that the log does not show which were denied.
// The last answer counts, so a form that arrives twice needs no stable command id.
func sendAnswers(r *site.Request, shown, denied []string) (sequence uint64, err error) {
	agreements, err := loadOwnAgreements(r)
	isUnread := func(agreement *apiv1.OwnAgreement) bool { return !slices.Contains(shown, formValue(agreement)) }
	switch {
	case err != nil:
		return 0, err
	case len(agreements) == 0:
		return 0, decider.Refuse("decision/takes-no-answers")
	case slices.ContainsFunc(agreements, isUnread):
		return 0, decider.Refuse("decision/agreement-changed")
	}

	for _, agreement := range agreements {
		receipt, err := r.API.Command(r.Context(), &commandv1.AnswerAgreement{
			Workspace: r.Workspace(), Decision: agreement.Decision, Version: agreement.Version,
			Participant: r.Caller().ParticipantIn(r.InitiativeOf(agreement.Decision)),
			Confirmed:   !slices.Contains(denied, formValue(agreement)),
		}, site.NewFormID())
		if err != nil {
			return 0, err
		}
		sequence = receipt.Sequence
	}
	return sequence, nil
}
