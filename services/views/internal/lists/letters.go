package lists

import (
	"cmp"
	"context"
	"slices"
	"time"

	"tavolo/internal/wording/gaptext"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// This file reads a group's letters, and what they say about each request (docs/rules/letters.md).

func listLetters(ctx context.Context, ws *store.Workspace, req *apiv1.LettersRequest) (*apiv1.LettersResponse, error) {
	group, groupErr := ws.Get(ctx, aggregate.Initiative, req.Initiative)
	department, departmentErr := ws.Get(ctx, aggregate.Workspace, ws.ID)
	if err := cmp.Or(groupErr, departmentErr); err != nil {
		return nil, err
	}

	reader := letterReader{group: group.Initiative, load: ws.Loader(ctx), now: ws.Now()}
	resp := &apiv1.LettersResponse{Now: present.Time(reader.now.Truncate(time.Hour))} // only the day matters
	letters := group.Initiative.Letters.Sent
	var requests, reminders []*aggregate.Aggregate
	var errs [2]error
	switch letter := group.Initiative.Letters.ByID(req.Letter); {
	case req.Letter == "":
		requests, errs[0] = ws.Linked(ctx, tables.UnsentRequestToGroup, group.ID)
		reminders, errs[1] = ws.Linked(ctx, tables.WaitingRequestToGroup, group.ID)
	case letter == nil:
		return nil, decider.Refuse("initiative/letter-unknown")
	default:
		requests, errs[0] = aggregate.StandingRequests(letter.Requests, reader.load)
		reminders, errs[1] = aggregate.StandingRequests(letter.Reminders, reader.load)
		letters = []initiative.Letter{*letter}
		resp.MayTakeBack = aggregate.MayTakeBackLetter(letter, slices.Concat(requests, reminders))
	}
	if err := cmp.Or(errs[:]...); err != nil {
		return nil, err
	}

	all := slices.DeleteFunc(store.Union(requests, reminders), isNoRequest)
	slices.SortStableFunc(all, oldestFirst)
	err := ws.Decrypter().In(group.Initiative).Truncating().Build(ctx, func(decrypt present.Decrypt) {
		resp.Department, resp.Letters, resp.Requests = decrypt(department.Workspace.Name), nil, nil
		for _, letter := range slices.Backward(letters) {
			resp.Letters = append(resp.Letters, reader.letterView(letter, decrypt))
		}
		for _, request := range all {
			view := reader.requestView(request, decrypt)
			view.Reminder = slices.Contains(reminders, request)
			resp.Requests = append(resp.Requests, view)
		}
	})
	return resp, cmp.Or(reader.err, err)
}

type letterReader struct {
	group *initiative.State
	load  aggregate.Load
	now   time.Time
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
	view.Chosen, _ = present.SealedTitles(vote).Decrypt(len(present.Winners(vote)), decrypt)
	return view
}

// reason leaves out one that was erased.
func (r *letterReader) reason(request *aggregate.Aggregate, decrypt present.Decrypt) string {
	reason, err := aggregate.ReasonInLetter(request, r.group.Letters, r.load)
	r.err = cmp.Or(r.err, err)

	if text := decrypt(reason); !gaptext.IsErased(text) {
		return text
	}
	return ""
}
