package lists

import (
	"cmp"
	"context"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/text/placeholder"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// This file reads a group's letters, and what they say about each request (docs/rules/letters.md).

func listLetters(ctx context.Context, ws *store.Workspace, req *apiv1.LettersRequest) (*apiv1.LettersResponse, error) {
	group, err := ws.Get(ctx, aggregate.Initiative, req.Initiative)
	if err != nil {
		return nil, err
	}
	if req.Letter != "" {
		return sentLetter(ctx, ws, group, req.Letter)
	}

	unsent, unsentErr := ws.Linked(ctx, tables.UnsentRequestToGroup, group.ID)
	waiting, waitingErr := ws.Linked(ctx, tables.WaitingRequestToGroup, group.ID)
	if err := cmp.Or(unsentErr, waitingErr); err != nil {
		return nil, err
	}
	requests := slices.DeleteFunc(store.Union(unsent, waiting), isNoRequest)
	slices.SortStableFunc(requests, oldestFirst)

	var resp *apiv1.LettersResponse
	reader := letterReader{group: group.Initiative, load: ws.Loader(ctx), now: ws.Now()}
	if reader.passages, err = loadAskedPassages(ctx, ws, group.Initiative, requests, reader.load); err != nil {
		return nil, err
	}

	err = ws.Decrypter().In(group.Initiative).Truncating().Build(ctx, func(decrypt present.Decrypt) {
		resp = reader.head(ws, decrypt)
		for _, letter := range slices.Backward(group.Initiative.Letters.Sent) {
			resp.Letters = append(resp.Letters, reader.letterView(letter, decrypt))
		}
		for _, request := range requests {
			view := reader.requestView(request, decrypt)
			view.Reminder = !decision.NeedsLetter(request.Decision)
			resp.Requests = append(resp.Requests, view)
		}
	})
	return resp, cmp.Or(reader.err, err)
}

// letterReader reads what a letter says if it is sent at the time now.
type letterReader struct {
	group    *initiative.State
	load     aggregate.Load
	now      time.Time
	passages askedPassages
	// err is the first failure to load.
	err error
}

func (r *letterReader) get(kind aggregate.Kind, id string) *aggregate.Aggregate {
	key := aggregate.Key{Kind: kind, ID: id}
	loaded, err := r.load(key)
	if err != nil {
		r.err = cmp.Or(r.err, err)
		return aggregate.NewReadOnly(key)
	}
	return loaded
}

func (r *letterReader) head(ws *store.Workspace, decrypt present.Decrypt) *apiv1.LettersResponse {
	return &apiv1.LettersResponse{
		Now:        present.Time(ws.Now().Truncate(time.Hour)), // only the day matters
		Department: decrypt(r.get(aggregate.Workspace, ws.ID).Workspace.Name),
		Group:      decrypt(r.group.Title), Heading: unlessErased(decrypt(r.group.Letterhead.Heading)),
	}
}

func (r *letterReader) letterView(letter initiative.Letter, decrypt present.Decrypt) *apiv1.LetterView {
	view := &apiv1.LetterView{
		Id: letter.ID, SentAt: present.Time(letter.SentAt), Requests: letter.Requests, Reminders: letter.Reminders,
		LinkHashes: letter.LinkHashes, Revocations: uint32(letter.Revocations),
	}
	if len(letter.LinkHashes)+letter.Revocations > 0 { // only the management gets a link
		return view
	}

	if first := r.get(aggregate.Decision, letter.AllRequests()[0]).Decision; first.Charter.GetToOtherBody() {
		view.ToOtherBody, view.Body = true, decrypt(first.Ratifier)
	}
	return view
}

func (r *letterReader) requestView(request *aggregate.Aggregate, decrypt present.Decrypt) *apiv1.RequestInLetter {
	vote := request.Decision
	view := &apiv1.RequestInLetter{
		Id: request.ID, Summary: present.Summary(vote, r.now, decrypt), AnswerDue: decision.AnswerDueIfSent(vote, r.now),
		ItemTitle: decrypt(r.get(aggregate.Item, vote.Item).Item.Title), Reason: r.reason(request, decrypt),
	}
	r.passages.addTo(view.Summary, vote, decrypt)
	view.Chosen, _ = present.SealedTitles(vote).Decrypt(len(present.Winners(vote)), decrypt)
	return view
}

func (r *letterReader) reason(request *aggregate.Aggregate, decrypt present.Decrypt) string {
	reason, err := aggregate.ReasonInLetter(request, r.group.Letters, r.load)
	r.err = cmp.Or(r.err, err)
	return unlessErased(decrypt(reason))
}

func unlessErased(text string) string {
	if placeholder.IsErased(text) {
		return ""
	}
	return text
}
