package projector

import (
	"context"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/storage/sqlq"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/tables"
)

// markAffectedDecisions marks the decisions whose stored rows a commit may make outdated, so that they are recomputed
// at the end of the batch. It also records who joined the initiative, and when its first vote opened. agg is the
// commit's aggregate, with the commit applied.
func (b *batch) markAffectedDecisions(
	ctx context.Context, rowID int64, agg *aggregate.Aggregate, commit *eventv1.Commit,
) error {
	switch agg.Kind {
	case aggregate.Initiative:
		// Merging two participant ids into one person, or undoing that, changes the turnout of open votes.
		if affects(commit, turnout) {
			if err := b.markOutdated(ctx, `initiative = ? AND phase = ?`, agg.ID, int(decision.Open)); err != nil {
				return err
			}
		}
		return b.writeMembershipChanges(ctx, agg.ID, agg.Seq, commit)
	case aggregate.Decision:
		b.outdatedDecisions[rowID] = true
		return b.trackFirstVote(ctx, tables.InitiativeID(agg.ID), commit)
	case aggregate.Session:
		return b.markAffectedBySession(ctx, rowID, agg, commit)
	case aggregate.Item:
		return b.markAffectedByItem(ctx, rowID, agg, commit)
	}

	return nil
}

// markAffectedBySession marks the decisions of a session for recomputation if a commit to the session may change them.
// It also stores a membership change for each attendee who now represents a different stakeholder group.
func (b *batch) markAffectedBySession(
	ctx context.Context, rowID int64, meeting *aggregate.Aggregate, commit *eventv1.Commit,
) error {
	if err := b.writeMembershipChanges(ctx, tables.InitiativeID(meeting.ID), meeting.Seq, commit); err != nil {
		return err
	}

	switch {
	case b.created[rowID]: // all decisions of a new session are in this batch, and so already marked
		return nil
	case affects(commit, sessionRoles):
		return b.markOutdated(ctx, `session = ?`, meeting.ID)
	default: // each decision's row has a copy of the session's kind, which may have changed
		return b.markOutdated(ctx, `session = ? AND kind <> ?`, meeting.ID, int32(meeting.Session.Kind))
	}
}

func (b *batch) markAffectedByItem(
	ctx context.Context, itemRowID int64, agendaItem *aggregate.Aggregate, commit *eventv1.Commit,
) error {
	// markOutdatedSince marks the item's decisions in one session, and those that closed at or after since. A
	// contribution (a speaking turn) affects no others. This keeps the cost low for an item discussed for years.
	markOutdatedSince := func(since time.Time, sessionID string) error {
		if sessionID == "" {
			return nil
		}
		return b.markOutdated(ctx, `item = ? AND (closed_at >= ? OR session = ?)`,
			itemRowID, unixMilli(since), sessionID)
	}

	for _, event := range commit.Events {
		var err error
		switch fact := event.Fact.(type) {
		case *eventv1.Event_ContributionRecorded:
			err = markOutdatedSince(event.OccurredAt.AsTime(), fact.ContributionRecorded.Session)
		case *eventv1.Event_SpokeInRound:
			err = b.markOutdated(ctx, `item = ? AND closed_at >= ?`, itemRowID, unixMilli(event.OccurredAt.AsTime()))
		case *eventv1.Event_ContributionsCorrected:
			err = markOutdatedSince(event.OccurredAt.AsTime(), fact.ContributionsCorrected.Session)
		case *eventv1.Event_ContributionWorded:
			edit := fact.ContributionWorded
			// An edit matters only if it changes the contribution's kind, for example from statement to advice.
			contributions := agendaItem.Item.ContributionsIn(edit.Session)
			i := slices.IndexFunc(contributions, func(c item.Contribution) bool {
				kindChangedByThisCommit := c.SortedSeq == agendaItem.Seq
				return c.Number == edit.Number && kindChangedByThisCommit
			})
			if i >= 0 {
				err = markOutdatedSince(contributions[i].At, contributions[i].Session)
			}
		case *eventv1.Event_ItemDescribed:
			err = b.markOutdated(ctx, `item = ?`, itemRowID)
		}
		if err != nil {
			return err
		}
	}

	return nil
}

func (b *batch) markOutdated(ctx context.Context, condition string, args ...any) error {
	var rowID int64
	query := sqlq.On(ctx, b.tx).Query(`SELECT aggregate FROM decision WHERE `+condition, args...)

	return query.EachInto([]any{&rowID}, func() error {
		b.outdatedDecisions[rowID] = true
		return nil
	})
}
