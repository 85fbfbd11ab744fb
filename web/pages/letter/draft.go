package letter

import (
	"net/http"
	"net/url"
	"slices"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// This file shows and sends the next letter. Its address names the addressee by one of its requests, so that no
// address has the name of a body, and lists the ticked requests.

func draftQuery(requestID string, ticked ...string) string {
	return "?" + url.Values{"request": {requestID}, "with": ticked}.Encode()
}

// leadToLetter redirects from a request to the letter that will have it, or else to the one that had it.
func leadToLetter(r *site.Request) error {
	id := r.PathValue("decision")
	if !facilitates(r) {
		return r.Redirect(doc.DecisionAddress(r.Workspace(), url.PathEscape(id)))
	}
	letters, err := queryLetters(r)
	if err != nil {
		return err
	}

	rec := record{LettersResponse: letters}
	switch request, sent := findRequest(rec.Requests, id), rec.letterWith(id); {
	case rec.isOptional(request) && request.Reminder:
		return r.Redirect(address(r, "/letter") + draftQuery(id, id))
	case sent != nil && !rec.needsLetter(request) && !rec.isOptional(request):
		return r.Redirect(address(r, "/letters/"+sent.Id))
	}
	return r.Redirect(address(r, "/letter") + draftQuery(id))
}

func showDraft(r *site.Request) error { return showDraftWith(r, http.StatusOK, "") }

func showDraftWith(r *site.Request, status int, problem string) error {
	rec, err := loadRecord(r)
	if err != nil {
		return err
	}
	if rec.hasEnded() {
		rec.Requests = nil
	}

	loc, requestID, ticked := r.Locale(), r.URL.Query().Get("request"), r.URL.Query()["with"]
	selected := rec.selectFor(requestID, ticked)
	p := page{IsDraft: true, Problem: problem, Request: requestID, Command: site.NewFormID()}
	p.OpensOptional = len(ticked) > 0 || len(selected.included) == 0 || findRequest(selected.optional, requestID) != nil
	for _, request := range selected.optional {
		p.Optional = append(p.Optional, forms.Option{
			Value: request.Id, Text: request.Summary.Wording, Hint: loc.Date(request.Summary.DecidedAt),
			Chosen: slices.Contains(ticked, request.Id),
		})
	}

	for _, request := range selected.others {
		p.Others = append(p.Others, doc.Row{
			Title: shortAddress(loc, request.Summary.Request), Status: loc.Status("unsent"),
			Href: address(r, "/letter") + draftQuery(request.Id),
		})
	}
	for _, sent := range rec.Letters {
		p.Sent = append(p.Sent, doc.Row{
			Title: listTitle(loc, sent, len(sent.Requests), len(sent.Reminders)), Note: loc.Date(sent.SentAt),
			Href: address(r, "/letters/"+sent.Id),
		})
	}

	if len(selected.included) > 0 {
		p.addDraft(r, rec, selected.included, ticked)
	}
	return r.Show(status, p)
}

func (p *page) addDraft(r *site.Request, rec record, requests []*apiv1.RequestInLetter, ticked []string) {
	to := requests[0].Summary.Request
	p.Letter, p.Minutes = writer{r.Locale(), rec.Now.AsTime()}.letter(rec, to, requests), latestMinutes(r, requests)
	p.IsForManagement, p.Status, p.Effect = !to.ToOtherBody, r.Locale().Status("unsent"), r.Say("page/letter-effect")

	p.ReasonForms = map[string]string{}
	for _, request := range requests {
		field := forms.Option{Name: "new", Value: request.Id}
		if request.Reminder {
			field.Name = "reminder"
		}
		p.Hidden = append(p.Hidden, field)

		if !request.Reminder || request.Reason != "" {
			form := doc.WorkspaceAddress(r.Workspace(), "/d/"+request.Id+"/reason")
			p.ReasonForms[request.Id] = form + draftQuery(request.Id, ticked...)
		}
	}
	if to.ToOtherBody {
		p.Hidden = append(p.Hidden, forms.Option{Name: "other-body", Value: "yes"})
	}
}

// sendDraft sends the requests that the facilitator has read, and none that were recorded since. The letter takes its
// id from the form, so a second button of the same page sends no second letter.
func sendDraft(r *site.Request) error {
	values, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}
	formID, isValid := forms.CommandID(values.Get("command"), "", "")
	if !isValid {
		return decider.Refuse("gateway/unreadable", "encoding", "form")
	}

	letter := &apiv1.LetterView{
		Id: site.NewID("l", formID), Requests: values["new"], Reminders: values["reminder"], ToOtherBody: values.Has("other-body"),
	}
	return send(r, letter, values, func(status int, problem string) error { return showDraftWith(r, status, problem) })
}

// send is safe to repeat, because the ledger only adds a missing link to a letter that it has.
func send(r *site.Request, letter *apiv1.LetterView, form url.Values, showProblem site.ShowProblem) error {
	command := &commandv1.SendLetter{
		Workspace: r.Workspace(), Initiative: groupID(r), Letter: letter.Id,
		Requests: letter.Requests, Reminders: letter.Reminders, LinkHash: linkHash(r, letter),
	}

	next := address(r, "/letters/"+letter.Id) + "?sent"
	if way := form.Get("do"); way == byPrint || way == byCopy || way == byWord {
		next += "&" + way
	}
	return r.Submit(form, site.FormCommand{
		Command: command, Subject: letter.Id, Input: string(command.LinkHash),
		Next: next, ShowProblem: showProblem, RefusedStatus: http.StatusConflict,
	})
}
