package decisions

import (
	"cmp"
	"maps"
	"net/http"
	"net/url"
	"strconv"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

func loadHappenedForm(r *site.Request, sent url.Values) (happenedForm, error) {
	view, group, err := loadDecision(r)
	if err != nil {
		return happenedForm{}, err
	}

	viewer, err := site.LoadViewer(r)
	return happenedForm{
		People: doc.NewGroupPeople(r.Locale(), group.GetParticipants()), Decision: view,
		viewer: viewer, group: group, today: italy.Day(r.Now()), sent: sent,
	}, err
}

func showHappened(r *site.Request) error {
	form, err := loadHappenedForm(r, nil)
	if err != nil {
		return err
	}

	page := form.page(site.NewFormID(), "")
	if form.group.GetInitiative().GetEndedAt() != nil {
		page.Cards = nil
	}
	return r.Show(http.StatusOK, page)
}

func recordHappened(r *site.Request) error {
	sent, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}
	form, err := loadHappenedForm(r, sent)
	if err != nil {
		return err
	}

	formID, filledIn := sent.Get("command"), maps.Clone(sent)
	filledIn.Del("after") // it changes if the step was recorded, and only the response was lost
	commandID, isValid := forms.CommandID(formID, form.Decision.Id, filledIn.Encode())
	if !isValid {
		return r.Show(http.StatusUnprocessableEntity, form.page(site.NewFormID(), r.Say("page/stale")))
	}

	command, lack := form.command()
	if tapped := form.tappedCommand(); tapped != nil {
		command = tapped
	} else if lack != "" {
		return r.Show(http.StatusUnprocessableEntity, form.page(formID, r.Say(lack)))
	}

	receipt, err := r.API.Command(r.Context(), command, commandID)
	switch {
	case err == nil && sent.Get("seen") == "no":
		awaitDecision(r, receipt)
		return r.Show(http.StatusOK, doubtReceipt{Wording: form.title(), Back: r.URL.EscapedPath(), FormID: formID})
	case err == nil && sent.Get("seen") == "undo":
		awaitDecision(r, receipt)
		return r.Redirect(r.URL.EscapedPath())
	case err == nil:
		return r.RedirectAfter(receipt, decisionPath(form.viewer.Workspace, form.Decision.Id))
	case !sent.Has("step"):
		return err
	case r.IsTemporary(err):
		return r.OfferRetry(r.Refusal(err), form.page(formID, r.Say("page/unsent-what")))
	}
	return r.ShowFormError(err, 0, func(status int, problem string) error { return r.Show(status, form.page(formID, problem)) })
}

// awaitDecision waits until the next page shows a doubt. In that page's address, the doubt's sequence would stay in the
// browser's history. An error only means that the page may be late.
func awaitDecision(r *site.Request, receipt *commandv1.Receipt) {
	_, _ = rpc.GetDecision.Call(r.Context(), r.API, &apiv1.GetDecisionRequest{
		Workspace: r.Workspace(), Decision: r.PathValue("decision"), AtLeastSequence: receipt.Sequence,
	})
}

// tappedCommand returns the command of a button on the decision's page, or nil.
func (f happenedForm) tappedCommand() proto.Message {
	workspace, id := f.viewer.Workspace, f.Decision.Id
	if sequence, err := strconv.ParseUint(f.sent.Get("take-back"), 10, 64); err == nil {
		return &commandv1.TakeBackStep{Workspace: workspace, Decision: id, Sequence: sequence}
	}

	switch answer := f.sent.Get("seen"); answer {
	case "yes":
		return seenCommand(workspace, id, cmp.Or(f.sent.Get("witness"), f.viewer.Me))
	case "no", "undo":
		return &commandv1.DoubtOutcome{
			Workspace: workspace, Decision: id, Participant: f.viewer.Me, Secret: f.sent.Get("command"), Undo: answer == "undo",
		}
	}
	return nil
}
