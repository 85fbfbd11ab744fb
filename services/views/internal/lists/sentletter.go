package lists

import (
	"cmp"
	"context"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/store"
)

// This file reads a letter from the record as it stood at the sending. No copy of its texts is stored, so every erasure
// reaches it.

// sentRequest is one request of a letter.
type sentRequest struct {
	asSent *aggregate.Aggregate
	// today is the request or its corrected wording, or nil if it is no longer a request to this addressee.
	today *aggregate.Aggregate
}

func (r sentRequest) isWithdrawn() bool {
	return r.today == nil || decision.HistoryOf(r.today.Decision).Stage.IsGivenUp()
}

func (r sentRequest) isReworded() bool {
	return r.today != nil && r.today.Decision.Worded.Seq != r.asSent.Decision.Worded.Seq
}

// letterAsSent has a letter's requests, oldest first, and reads the record as of its sending.
type letterAsSent struct {
	letterReader
	requests []sentRequest
}

func loadLetter(
	ctx context.Context, ws *store.Workspace, group *aggregate.Aggregate, letter *initiative.Letter,
) (*letterAsSent, error) {
	sent := &letterAsSent{load: loaderUpTo(ctx, ws, letter.Seq), now: letter.SentAt}
	sent.group = group.Initiative.AsInLetter(letter)

	var asSent []*aggregate.Aggregate
	for _, id := range letter.AllRequests() {
		standing, err := aggregate.StandingRequests([]string{id}, ws.Loader(ctx))
		if err != nil {
			return nil, err
		}

		request := sentRequest{asSent: sent.get(aggregate.Decision, id)}
		if len(standing) > 0 && standing[0].Decision.Charter.ToOtherBody == request.asSent.Decision.Charter.GetToOtherBody() {
			request.today = standing[0]
		}
		sent.requests, asSent = append(sent.requests, request), append(asSent, request.asSent)
	}

	if !letter.LacksPassages {
		var err error
		if sent.passages, err = loadAskedPassages(ctx, ws, group.Initiative, asSent, sent.load); err != nil {
			return nil, err
		}
	}

	slices.SortStableFunc(sent.requests, func(a, b sentRequest) int { return oldestFirst(a.asSent, b.asSent) })
	return sent, sent.err
}

// loaderUpTo keeps what it has folded, because the views cache only today's states.
func loaderUpTo(ctx context.Context, ws *store.Workspace, seq uint64) aggregate.Load {
	folded := map[aggregate.Key]*aggregate.Aggregate{}
	return func(key aggregate.Key) (*aggregate.Aggregate, error) {
		if folded[key] == nil {
			agg, err := ws.Fold(ctx, key, int64(seq), nil)
			if err != nil {
				return nil, err
			}
			folded[key] = cmp.Or(agg, aggregate.NewReadOnly(key))
		}
		return folded[key], nil
	}
}

func (l *letterAsSent) standingRequests() (standing []*aggregate.Aggregate) {
	for _, request := range l.requests {
		if request.today != nil {
			standing = append(standing, request.today)
		}
	}
	return standing
}

// addToListed gives the holder of the letter's link what the letter said about a request.
func (l *letterAsSent) addToListed(listed *apiv1.ListedOutcome, decrypt present.Decrypt) {
	for _, request := range l.requests {
		if request.today == nil || request.today.ID != listed.Id {
			continue
		}

		inLetter := l.requestView(request.asSent, decrypt)
		if !request.isReworded() {
			listed.Explanation = inLetter.Reason
		} else if inLetter.Summary.Wording != listed.Summary.Wording {
			listed.WordingInLetter = inLetter.Summary.Wording
		}
	}
}

func sentLetter(ctx context.Context, ws *store.Workspace, group *aggregate.Aggregate, id string) (*apiv1.LettersResponse, error) {
	letter := group.Initiative.Letters.ByID(id)
	if letter == nil {
		return nil, decider.Refuse("initiative/letter-unknown")
	}
	sent, err := loadLetter(ctx, ws, group, letter)
	if err != nil {
		return nil, err
	}

	var resp *apiv1.LettersResponse
	err = ws.Decrypter().In(group.Initiative).AsSent().Truncating().Build(ctx, func(decrypt present.Decrypt) {
		resp = sent.head(ws, decrypt)
		resp.Letters = []*apiv1.LetterView{sent.letterView(*letter, decrypt)}
		resp.MayTakeBack = aggregate.MayTakeBackLetter(letter, sent.standingRequests())

		for _, request := range sent.requests {
			view := sent.requestView(request.asSent, decrypt)
			view.Reminder = slices.Contains(letter.Reminders, view.Id)
			view.Withdrawn, view.Reworded = request.isWithdrawn(), request.isReworded()
			resp.Requests = append(resp.Requests, view)
		}
	})
	return resp, cmp.Or(sent.err, err)
}
