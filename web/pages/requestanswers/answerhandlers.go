package requestanswers

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/doc"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

func answerRoute(path string, load inboxLoader) site.Route {
	return site.Route{Path: path, Voice: doc.Impersonal, Get: load.show, Post: load.handleAnswers}
}

func (load inboxLoader) show(r *site.Request) error {
	box, err := load(r)
	if err != nil {
		return err
	}

	if box.facilitates && !box.isAddressee { // she writes an answer down beside the request's other steps
		return r.Redirect(doc.WorkspaceAddress(box.workspace, "/d/"+box.decision.Id+"/happened?at="+doc.Itoa(r.MinSequence())))
	}
	if page, ok := buildReceiptPage(r.Locale(), box, r.URL.Query()["sent"], r.URL.Path); ok {
		return r.Show(http.StatusOK, page)
	}
	return r.Show(http.StatusOK, buildAnswerPage(r.Locale(), box, site.NewFormID(), nil))
}

func (load inboxLoader) handleAnswers(r *site.Request) error {
	values, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}
	formID, entries := values.Get("command"), readEntries(values)

	box, err := load(r)
	if err != nil && r.IsTemporary(err) {
		return r.OfferRetry(r.Refusal(err), buildUnsentPage(r.Locale(), formID, entries))
	}
	if err != nil {
		return err
	}

	pageWith := func(problem string) answerPage {
		page := buildAnswerPage(r.Locale(), box, formID, entries)
		page.Problem = problem
		return page
	}
	if _, isValid := forms.CommandID(formID, "", ""); !isValid {
		formID = site.NewFormID()
		return r.Show(http.StatusUnprocessableEntity, pageWith(r.Say("page/confirm-stale")))
	}
	if len(entries) == 0 {
		return r.Show(http.StatusUnprocessableEntity, pageWith(r.Say("page/confirm-lacks-answer")))
	}
	if !checkEntries(r.Locale(), box, entries) {
		return r.Show(http.StatusUnprocessableEntity, pageWith(r.Say("page/confirm-none-sent")))
	}

	sequence, refusal := sendEntries(r, box, formID, entries)
	switch {
	case refusal == nil:
		return r.Redirect(receiptAddress(r.URL.Path, sequence, entries))
	case reply.IsTemporary(refusal.Code):
		return r.OfferRetry(refusal, pageWith(r.Say("page/confirm-interrupted")))
	case slices.ContainsFunc(entries, func(a *entry) bool { return a.recorded }):
		return r.Show(reply.Status(refusal.Code), pageWith(r.Say("page/confirm-some-sent")))
	}
	return r.Show(reply.Status(refusal.Code), pageWith(r.Say("page/confirm-none-sent")))
}

// checkEntries gives each incomplete or outdated entry its problem. Whether a request can still be answered is for the
// ledger to say, which recognizes an entry that it has already recorded.
func checkEntries(loc doc.Locale, box inbox, entries []*entry) (areComplete bool) {
	areComplete = true
	for _, answer := range entries {
		switch request := box.find(answer.Decision); {
		case request == nil:
		case answer.isOutdated(request):
			answer.problem, areComplete = loc.Say("page/confirm-reworded-meanwhile"), false
		case answer.lack(request.Summary) != "":
			answer.problem, areComplete = loc.Say(answer.lack(request.Summary)), false
		}
	}
	return areComplete
}

// sendEntries goes on after a refusal, and stops at a temporary failure, which it then returns. Otherwise it returns the
// first refusal.
func sendEntries(r *site.Request, box inbox, formID string, entries []*entry) (sequence uint64, _ *decider.Refusal) {
	var first *decider.Refusal
	for _, answer := range entries {
		receipt, err := sendEntry(r, box, formID, answer)
		if err == nil {
			answer.recorded, sequence = true, max(sequence, receipt.GetSequence())
			if key := fieldKey(answer.Decision); answer.Choice != choiceArrived && answer.Choice != choiceMistake {
				r.MarkSaved("reason/"+key, "due/"+key, "body/"+key)
			}
			continue
		}

		refusal := r.Refusal(err)
		if reply.IsTemporary(refusal.Code) {
			return sequence, refusal
		}
		answer.problem, first = r.ReportRefusal(refusal), cmp.Or(first, refusal)
	}

	return sequence, first
}

func sendEntry(r *site.Request, box inbox, formID string, answer *entry) (*commandv1.Receipt, error) {
	if box.find(answer.Decision) == nil {
		return nil, decider.Refuse("decision/awaits-no-answer")
	}

	commandID, _ := answer.commandID(formID)
	body := answer.command(box.workspace, box.link)
	if box.link == "" {
		return r.API.Command(r.Context(), body, commandID)
	}

	// The secret link replaces signing in. The loader has verified the link, so skip the gateway's authorization.
	command := r.NewCommand(commandID, &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT})
	command.Of = commandv1.NewCommand(body).Of
	if _, _, err := aggregate.TargetOf(command); err != nil { // called only to check that the ids are safe in NATS
		return nil, err
	}

	return r.API.Send(r.Context(), box.workspace, command)
}

func receiptAddress(path string, sequence uint64, entries []*entry) string {
	query := url.Values{"at": {doc.Itoa(sequence)}}
	for _, answer := range entries {
		query.Add("sent", answer.Decision)
	}
	return (&url.URL{Path: path, RawQuery: query.Encode()}).String()
}
