package store

import (
	"context"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/privacy/audience"
	"tavolo/services/views/internal/tables"
)

// DocumentsVotedOn returns the joint documents whose passages a meeting's votes on these items can have as their text.
// An outsider gets none until the meeting has closed. The Decrypter cannot decide that, because a passage belongs to its
// document and not to a vote.
func (w *Workspace) DocumentsVotedOn(ctx context.Context, sessionID string, items ...string) ([]*aggregate.Aggregate, error) {
	documents, err := w.Linked(ctx, tables.DocumentToItem, items...)
	reader, group := audience.From(ctx), audience.Group{Workspace: w.ID, Initiative: tables.InitiativeID(sessionID)}
	if err != nil || len(documents) == 0 || reader.IsInside(group) || reader.IsAddressee() {
		return documents, err
	}

	meeting, err := w.Current().Loader(ctx)(aggregate.Key{Kind: aggregate.Session, ID: sessionID})
	if err != nil || !meeting.Session.IsReleased() {
		return nil, err
	}
	return documents, nil
}
