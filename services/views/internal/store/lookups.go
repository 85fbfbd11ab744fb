package store

import (
	"context"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/ballotcall"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/storage/sqlq"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	"tavolo/services/views/internal/present"
)

// Listings returns the summaries of an initiative's decisions, in the order in which their questions were posed. It
// omits decisions that were struck from the record.
func (w *Workspace) Listings(ctx context.Context, initiativeID string) ([]present.Listing, error) {
	return w.listings(ctx, `initiative = ?`, initiativeID)
}

// SessionListings returns a short summary of each decision in the given sessions, for display in lists.
func (w *Workspace) SessionListings(ctx context.Context, sessionIDs []string) ([]present.Listing, error) {
	return w.listings(ctx, `session IN (SELECT value FROM json_each(?))`, JSONList(sessionIDs))
}

// listings omits decisions that were struck from the record.
func (w *Workspace) listings(ctx context.Context, condition, arg string) (listings []present.Listing, err error) {
	query := sqlq.On(ctx, w.DB).Query(`SELECT question, question_commit, titles, summary FROM decision
		WHERE `+condition+` AND phase NOT IN (?, ?) ORDER BY posed_at, first_seq`,
		arg, int(decision.Unknown), int(decision.Struck))

	var row present.StoredListing
	err = query.EachInto([]any{&row.Question, &row.QuestionCommit, &row.Titles, &row.Summary}, func() error {
		listing, err := row.Decode()
		listings = append(listings, listing)
		return err
	})
	if _, isMember := bus.Member(ctx); !isMember || err != nil {
		return listings, err
	}

	for i, stored := range listings { // the stored rows follow from all sides
		if !stored.Summary.CountsSides {
			continue
		}
		vote, err := w.Get(ctx, aggregate.Decision, stored.Summary.Id)
		if err != nil {
			return nil, err
		}
		listings[i] = present.NewListing(vote.ID, vote.Decision)
	}
	return listings, nil
}

// PrivacyThreshold returns the smallest count of people that may be shown for a group (an initiative). Lower counts
// must be hidden. It returns 0 if the default threshold applies.
func (w *Workspace) PrivacyThreshold(ctx context.Context, initiativeID string) (uint32, error) {
	workspace, err := w.Find(ctx, aggregate.Workspace, w.ID)
	if err != nil || workspace == nil {
		return 0, err
	}
	if len(workspace.Workspace.SmallCells) == 0 {
		return 0, nil
	}

	group, err := w.Get(ctx, aggregate.Initiative, initiativeID)
	if err != nil {
		return 0, err
	}

	createdSeq := group.Initiative.BegunSeq
	// A group keeps the highest threshold that the workspace has had since the group was created.
	threshold := workspace.Workspace.ThresholdsSince(createdSeq).Current()
	if threshold == disclosure.People {
		return 0, nil
	}

	return uint32(threshold), nil
}

// Turnout asks the ballots service who has taken part in the secret vote or anonymous questionnaire with the given id.
// The event log cannot tell, because it contains no ballots before they are counted. If the request fails, Turnout
// returns nil, and callers omit the turnout.
func (w *Workspace) Turnout(ctx context.Context, id string, participants ...string) *ballotsv1.TurnoutResponse {
	turnout, _ := w.RequireTurnout(ctx, id, participants...)
	return turnout
}

// RequireTurnout is like Turnout, but fails if the ballots service does not respond.
func (w *Workspace) RequireTurnout(ctx context.Context, id string, participants ...string) (*ballotsv1.TurnoutResponse, error) {
	req := &ballotsv1.TurnoutRequest{Workspace: w.ID, Decision: id, Participants: participants}
	turnout, err := bus.Call(ctx, w.Reader.Store.Conn, ballotcall.Turnout, req)
	if err == nil {
		return turnout, nil
	}
	if code := decider.CodeOf(err); code == bus.CodeUnavailable || code == bus.CodeTimeout {
		return nil, err
	}
	return nil, nil
}
