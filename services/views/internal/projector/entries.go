package projector

import (
	"cmp"
	"context"
	"slices"

	"tavolo/internal/audience"
	"tavolo/internal/sqlq"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/eventlog"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// This file maintains the "entry" table, from which the public feeds are built. Each commit of a decision that is of
// interest outside the group gets an entry. An entry appears in feeds only once it is "released". In a public
// initiative, the entry's own commit releases it. In a private one, the commit that makes the initiative public
// releases the latest entry of each decision. No entry is released before its meeting has closed.
//
// An entry is first chosen, which fixes its id and that of its decision, and then released. The entries of a vote are
// chosen even while they wait, because readers hold such ids from versions that released them at once.

// noEntry is the entry kind of a commit that gets no feed entry.
const noEntry = feedv1.EntryKind_ENTRY_KIND_UNSPECIFIED

// writeFeedEntry updates the public feed for a commit. A commit to a decision may add an entry. A commit that makes an
// initiative public publishes the initiative's existing entries. agg is the commit's aggregate, with the commit
// applied.
func (b *batch) writeFeedEntry(
	ctx context.Context, rowID int64, agg *aggregate.Aggregate, recorded eventlog.Recorded,
) error {
	makesPublic := func(event *eventv1.Event) bool { return event.GetPublicationSet().GetPublic() }
	closesMeeting := func(event *eventv1.Event) bool { return event.GetSessionClosed() != nil }

	switch {
	case agg.Kind == aggregate.Decision:
		return b.writeDecisionEntry(ctx, rowID, agg, entryKind(recorded.Commit), int64(recorded.Seq))
	case agg.Kind == aggregate.Initiative && slices.ContainsFunc(recorded.Commit.Events, makesPublic):
		return b.publishInitiativeEntries(ctx, rowID, int64(recorded.Seq))
	case agg.Kind == aggregate.Session && slices.ContainsFunc(recorded.Commit.Events, closesMeeting):
		return b.publishWaitingEntries(ctx, agg, int64(recorded.Seq))
	}

	return nil
}

// A decision's first entry always has the kind RECORDED.
func (b *batch) writeDecisionEntry(
	ctx context.Context, decisionRowID int64, agg *aggregate.Aggregate, kind feedv1.EntryKind, seq int64,
) error {
	if kind == noEntry {
		return nil
	}

	var earlierEntries, releasedEntries int
	query := sqlq.On(ctx, b.tx).Query(`SELECT count(*), count(nullif(released, 0)) FROM entry WHERE decision = ?`,
		decisionRowID)
	if err := query.Scan(&earlierEntries, &releasedEntries); err != nil {
		return err
	}

	isClosed := agg.Decision.Phase == decision.Closed
	if earlierEntries == 0 {
		if !isClosed { // the feed reports nothing about a decision before its vote first closes
			return nil
		}
		kind = feedv1.EntryKind_ENTRY_KIND_RECORDED
	}

	groupKey, _ := agg.InitiativeKey()
	groupRowID, group, err := b.load(ctx, groupKey)
	if err != nil {
		return err
	}

	_, sessionID, _ := decision.Split(agg.ID)
	_, meeting, err := b.load(ctx, aggregate.Key{Kind: aggregate.Session, ID: sessionID})
	if err != nil {
		return err
	}

	waits := releasedEntries == 0 && audience.WordingWaits(agg.Decision, meeting.Session)
	err = sqlq.On(ctx, b.tx).Exec(`INSERT INTO entry (seq, decision, initiative, kind, stands, waits, released, about)
		VALUES (?, ?, ?, ?, ?, ?, 0, 0)`, seq, decisionRowID, groupRowID, int(kind), isClosed, waits)
	if err != nil || !group.Initiative.Public {
		return err
	}

	return b.publishLatestEntry(ctx, decisionRowID, seq)
}

func entryKind(commit *eventv1.Commit) (kind feedv1.EntryKind) {
	for _, event := range commit.Events {
		switch fact := event.Fact.(type) {
		case *eventv1.Event_DecisionCorrected, *eventv1.Event_BallotCorrected:
			return feedv1.EntryKind_ENTRY_KIND_CORRECTED // the rest of the commit is the correction
		case *eventv1.Event_DecisionStruck:
			if len(commit.Events) > 1 { // the rest of the commit replaces an outcome
				return feedv1.EntryKind_ENTRY_KIND_CORRECTED
			}
			return feedv1.EntryKind_ENTRY_KIND_STRUCK
		case *eventv1.Event_VotingClosed, *eventv1.Event_LotDrawn:
			return feedv1.EntryKind_ENTRY_KIND_RECORDED
		// Applying the group's default voting rule to a closed vote changes the published count. The same event occurs
		// when a vote opens, but writeDecisionEntry then drops the entry.
		case *eventv1.Event_StandingRuleApplied:
			kind = feedv1.EntryKind_ENTRY_KIND_CORRECTED
		case *eventv1.Event_MinutesContested:
			kind = feedv1.EntryKind_ENTRY_KIND_CONTESTED
		case *eventv1.Event_DisputeSettled:
			kind = feedv1.EntryKind_ENTRY_KIND_SETTLED
		case *eventv1.Event_ActRecorded:
			kind = max(kind, ActEntryKind(fact.ActRecorded)) // max keeps noEntry (0) from replacing an earlier kind
		case *eventv1.Event_DeadlineMissed:
			kind = feedv1.EntryKind_ENTRY_KIND_FOLLOWED_UP
		}
	}

	return kind
}

// ActEntryKind returns the kind of public feed entry for an act that follows a decision, such as its reversal or
// implementation. It returns noEntry for acts about objections, because those concern an individual.
func ActEntryKind(act *eventv1.ActRecorded) feedv1.EntryKind {
	switch act.Kind {
	case eventv1.ActKind_ACT_KIND_REVERSED:
		return feedv1.EntryKind_ENTRY_KIND_REVERSED
	case eventv1.ActKind_ACT_KIND_FINAL_ACT:
		if !act.SameAsOutcome {
			return feedv1.EntryKind_ENTRY_KIND_REVERSED
		}
		return feedv1.EntryKind_ENTRY_KIND_FOLLOWED_UP
	// A deferral can precede the close of the vote. In that case, writeDecisionEntry drops the entry.
	case eventv1.ActKind_ACT_KIND_DEFERRED, eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE,
		eventv1.ActKind_ACT_KIND_IMPLEMENTED, eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED,
		eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED:
		return feedv1.EntryKind_ENTRY_KIND_FOLLOWED_UP
	}

	return noEntry
}

func (b *batch) publishInitiativeEntries(ctx context.Context, initiativeRowID, commitSeq int64) error {
	query := sqlq.On(ctx, b.tx).Query(
		`SELECT DISTINCT decision FROM entry WHERE initiative = ?`, initiativeRowID)
	decisionRowIDs, err := sqlq.Column[int64](query)
	if err != nil {
		return err
	}

	return b.publishLatestEntries(ctx, decisionRowIDs, commitSeq)
}

func (b *batch) publishWaitingEntries(ctx context.Context, meeting *aggregate.Aggregate, commitSeq int64) error {
	query := sqlq.On(ctx, b.tx).Query(`UPDATE entry SET waits = 0 WHERE waits AND decision IN (
		SELECT id FROM aggregate WHERE kind = 'decision' AND key > ?1 || ':' AND key < ?1 || ';') RETURNING decision`,
		meeting.ID)
	decisionRowIDs, err := sqlq.Column[int64](query)
	if err != nil || len(decisionRowIDs) == 0 {
		return err
	}

	groupKey, _ := meeting.InitiativeKey()
	_, group, err := b.load(ctx, groupKey)
	if err != nil || !group.Initiative.Public {
		return err
	}

	return b.publishLatestEntries(ctx, decisionRowIDs, commitSeq)
}

func (b *batch) publishLatestEntries(ctx context.Context, decisionRowIDs []int64, commitSeq int64) error {
	for _, decisionRowID := range slices.Compact(slices.Sorted(slices.Values(decisionRowIDs))) {
		if err := b.publishLatestEntry(ctx, decisionRowID, commitSeq); err != nil {
			return err
		}
	}

	return nil
}

func (b *batch) publishLatestEntry(ctx context.Context, decisionRowID, commitSeq int64) error {
	// The query returns the entry's sequence, whether the decision is closed ("stands"), whether the entry was chosen,
	// and the sequence of the decision's first chosen entry ("about", or 0).
	query := sqlq.On(ctx, b.tx).Query(`SELECT seq, stands, waits, about > 0, key,
			(SELECT coalesce(min(about), 0) FROM entry WHERE decision = e.decision AND about > 0)
		FROM entry e JOIN aggregate ON aggregate.id = decision WHERE decision = ? ORDER BY seq DESC LIMIT 1`,
		decisionRowID)
	var entrySeq, firstChosenSeq int64
	var isClosed, waits, isChosen bool
	key := aggregate.Key{Kind: aggregate.Decision}
	if err := query.Scan(&entrySeq, &isClosed, &waits, &isChosen, &key.ID, &firstChosenSeq); err != nil {
		return err
	}

	if waits {
		// An agreement can be taken back without a trace, so only its last entry in the meeting is chosen.
		if _, vote, err := b.load(ctx, key); err != nil || aggregate.RolesWaitForMeeting(vote.Decision) {
			return err
		}
	}

	// The decision is no longer closed if it was deleted or reopened. It then must not appear for the first time.
	if !isChosen && (isClosed || firstChosenSeq > 0) {
		const choose = `UPDATE entry SET about = ? WHERE seq = ?`
		if err := sqlq.On(ctx, b.tx).Exec(choose, cmp.Or(firstChosenSeq, entrySeq), entrySeq); err != nil {
			return err
		}
	}

	return sqlq.On(ctx, b.tx).Exec(`UPDATE entry SET released = ?1 WHERE decision = ?2 AND about > 0 AND released = 0
		AND NOT waits AND (?3 OR EXISTS (SELECT 1 FROM entry WHERE decision = ?2 AND released > 0))`,
		commitSeq, decisionRowID, isClosed)
}
