package projector

import (
	"cmp"
	"context"
	"maps"
	"math"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/storage/sqlq"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file maintains the "part" table. A part (evidence.Part) is a compact summary of one aggregate, from which the
// evaluators' reports are assembled without replaying the log. Parts are written in the same transaction as the commits
// that change them.

// initiativeProgress holds the latest commit of an initiative (a group), and the time of its first vote.
type initiativeProgress struct {
	seq         int64
	lastEventAt int64 // when the latest event occurred, in unix ms
	firstVoteAt int64 // when the first vote opened, in unix ns; 0 keeps the stored value
}

// summaryKey identifies a row of the "part" table, which stores a summary of each aggregate for reports.
type summaryKey struct {
	initiative string
	rowID      int64
	sessionID  string // if set, the row summarizes the discussion of an agenda item in this session
	key        aggregate.Key
}

// timeSpan is the range from the earliest to the latest of some events, in unix ms.
type timeSpan struct{ first, last int64 }

// emptySpan is the span of no events. Any event extends it in both directions.
var emptySpan = timeSpan{first: math.MaxInt64}

func (s timeSpan) including(commit *eventv1.Commit) timeSpan {
	for _, event := range commit.Events {
		occurredAt := unixMilli(event.OccurredAt.AsTime())
		s.first, s.last = min(s.first, occurredAt), max(s.last, occurredAt)
	}

	return s
}

func (b *batch) changedSpan(key summaryKey) timeSpan {
	if span, changed := b.newEventSpans[key]; changed {
		return span
	}

	return emptySpan
}

// trackChangedSummaries marks the summaries that a commit makes outdated, so that they are rewritten at the end of the
// batch. Reports are computed from these summaries: one per aggregate, and one per discussion of an agenda item in a
// session. The function also records the commit as its initiative's latest, in b.progress.
func (b *batch) trackChangedSummaries(id summaryKey, seq uint64, commit *eventv1.Commit) {
	progress := b.progress[id.initiative]
	progress.seq = int64(seq)
	progress.lastEventAt = max(progress.lastEventAt, emptySpan.including(commit).last)
	b.progress[id.initiative] = progress

	const wholeAggregate = ""
	markChanged := func(sessionID string) {
		id.sessionID = sessionID // changes only this function's copy of the key
		b.newEventSpans[id] = b.changedSpan(id).including(commit)
	}

	switch id.key.Kind {
	case aggregate.Initiative, aggregate.Decision, aggregate.Questionnaire:
		markChanged(wholeAggregate)
	case aggregate.Session:
		if affects(commit, sessionSummary) {
			markChanged(wholeAggregate)
		}
	case aggregate.Item:
		if affects(commit, itemSummary) {
			markChanged(wholeAggregate)
		}
		for _, event := range commit.Events {
			switch fact := event.Fact.(type) {
			case *eventv1.Event_ContributionRecorded:
				markChanged(fact.ContributionRecorded.Session)
			case *eventv1.Event_ContributionsCorrected:
				markChanged(fact.ContributionsCorrected.Session)
			case *eventv1.Event_ContributionWorded:
				markChanged(fact.ContributionWorded.Session)
			}
		}
	}
}

// trackFirstVote updates the time of the initiative's first vote if the commit opens a vote that is earlier than any
// known one. That can happen late, when older minutes are imported.
func (b *batch) trackFirstVote(ctx context.Context, initiativeID string, commit *eventv1.Commit) error {
	for _, event := range commit.Events {
		if event.GetVotingOpened() == nil {
			continue
		}

		openedAt := event.OccurredAt.AsTime()
		firstVoteAt, err := b.firstVote(ctx, initiativeID)
		if err != nil {
			return err
		}
		if firstVoteAt != 0 && firstVoteAt <= openedAt.UnixNano() {
			continue
		}

		progress := b.progress[initiativeID]
		progress.firstVoteAt = openedAt.UnixNano()
		b.progress[initiativeID] = progress
		b.firstVotes[initiativeID] = progress.firstVoteAt

		// Reports point out newcomers who joined shortly before a vote. Only people who joined after the first vote
		// count as newcomers. The time of the first vote has changed, so recompute all later votes.
		if err := b.markOutdated(ctx, `initiative = ? AND opened_at >= ?`,
			initiativeID, openedAt.UnixMilli()); err != nil {
			return err
		}
	}

	return nil
}

// firstVote returns when an initiative's first vote opened, in unix ns, or 0 if it has had no vote. The result is
// cached, and includes the votes of this batch that are not written yet.
func (b *batch) firstVote(ctx context.Context, initiativeID string) (firstVoteAt int64, err error) {
	firstVoteAt, cached := b.firstVotes[initiativeID]
	if !cached {
		firstVoteAt, err = FirstVote(ctx, b.tx, initiativeID)
		b.firstVotes[initiativeID] = firstVoteAt // harmless after an error, because a failed batch clears all caches
	}

	return firstVoteAt, err
}

// FirstVote returns the time at which an initiative's first vote opened, in unix ns, or 0 if it has had no vote.
func FirstVote(ctx context.Context, db sqlq.Querier, initiativeID string) (unixNano int64, err error) {
	const query = `SELECT coalesce((SELECT voted_at FROM pulse WHERE initiative = ?), 0)`
	err = sqlq.On(ctx, db).Query(query, initiativeID).Scan(&unixNano)
	return unixNano, err
}

// writeProgress stores each changed initiative's latest commit and the time of its first vote. They are kept in the
// table "pulse", where voted_at is the time of the first vote.
func (b *batch) writeProgress(ctx context.Context) error {
	const upsert = `INSERT INTO pulse (initiative, seq, last_at, voted_at) VALUES (?, ?, ?, ?)
		ON CONFLICT DO UPDATE SET seq = excluded.seq, last_at = max(last_at, excluded.last_at),
			voted_at = iif(excluded.voted_at = 0, voted_at, excluded.voted_at)`
	for _, initiativeID := range slices.Sorted(maps.Keys(b.progress)) {
		p := b.progress[initiativeID]
		if err := sqlq.On(ctx, b.tx).Exec(upsert, initiativeID, p.seq, p.lastEventAt, p.firstVoteAt); err != nil {
			return err
		}
	}

	return nil
}

// writeSummaries skips decisions, because their summaries need the roles and are written by writeDecision.
func (b *batch) writeSummaries(ctx context.Context) error {
	outdated := slices.SortedFunc(maps.Keys(b.newEventSpans), func(x, y summaryKey) int {
		return cmp.Or(cmp.Compare(x.rowID, y.rowID), cmp.Compare(x.sessionID, y.sessionID))
	})

	for _, summary := range outdated {
		if summary.key.Kind == aggregate.Decision {
			continue
		}

		agg, err := b.currentState(ctx, summary.rowID, summary.key)
		if err != nil {
			return err
		}
		const noDependency = 0 // no other aggregate affects them
		encodedSummary := ReportSummary(agg.Aggregate, summary.sessionID).Append(nil)
		if err := b.writeSummary(ctx, summary, noDependency, encodedSummary); err != nil {
			return err
		}
	}

	return nil
}

// ReportSummary returns the facts about an aggregate that statistical reports need. The aggregate must not be a
// decision. For an agenda item, a non-empty sessionID selects the summary of its discussion in that session.
func ReportSummary(agg *aggregate.Aggregate, sessionID string) evidence.Part {
	switch {
	case agg.Kind == aggregate.Initiative:
		return evidence.OfInitiative(agg)
	case agg.Kind == aggregate.Session:
		return evidence.OfSession(agg)
	case agg.Kind == aggregate.Questionnaire:
		return evidence.OfQuestionnaire(agg)
	case sessionID != "":
		return evidence.OfTalk(agg, sessionID)
	}

	return evidence.OfItem(agg)
}

// writeSummary stores the encoded summary of an aggregate, from which reports are computed. The table of summaries is
// called "part". A summary may depend on events of other aggregates. lastDependencyAt (the column "beside_at") is the
// time of the latest such event in unix ms, or 0 if there is none.
func (b *batch) writeSummary(ctx context.Context, summary summaryKey, lastDependencyAt int64, body []byte) error {
	if body == nil { // the column is NOT NULL
		body = []byte{}
	}

	newSpan := b.changedSpan(summary) // the upsert extends the stored time range (since, last_at) to cover it
	return sqlq.On(ctx, b.tx).Exec(
		`INSERT INTO part (initiative, aggregate, session, since, last_at, beside_at, body)
		VALUES (?, ?, ?, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET since = min(since, excluded.since),
			last_at = max(last_at, excluded.last_at), beside_at = excluded.beside_at, body = excluded.body`,
		summary.initiative, summary.rowID, summary.sessionID, newSpan.first, newSpan.last, lastDependencyAt, body,
	)
}
