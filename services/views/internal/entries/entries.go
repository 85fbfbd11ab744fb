package views

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/eventlog"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Feed entries. The projector stores each commit of a decision that concerns readers outside the group, and the
// commit that released it: the commit itself while the initiative is public, otherwise the one that made the
// initiative public. That one releases only the latest entry of each decision closed before. The content of an entry
// is folded on request (entry.go) from the commits up to its own, so it never changes.

// storeEntry stores the feed entry of a commit, if it has one. a is the fold including the commit.
func (p *projector) storeEntry(
	ctx context.Context, tx *sql.Tx, id int64, a *aggregate.Aggregate, r eventlog.Recorded,
) error {
	switch a.Kind {
	case aggregate.Decision:
		return p.storeDecisionEntry(ctx, tx, id, a, r)
	case aggregate.Initiative:
		if slices.ContainsFunc(r.Commit.Events, func(e *eventv1.Event) bool { return e.GetPublicationSet().GetPublic() }) {
			return release(ctx, tx, id, int64(r.Seq))
		}
	}

	return nil
}

func (p *projector) storeDecisionEntry(
	ctx context.Context, tx *sql.Tx, id int64, a *aggregate.Aggregate, r eventlog.Recorded,
) error {
	kind := entryKind(r.Commit)
	if kind == feedv1.EntryKind_ENTRY_KIND_UNSPECIFIED {
		return nil
	}

	var before int
	if err := tx.QueryRowContext(ctx, `SELECT count(*) FROM entry WHERE decision = ?`, id).Scan(&before); err != nil {
		return err
	}

	stands := a.Decision.Phase == decision.Closed
	switch {
	case before == 0 && !stands: // corrected or struck before the first close, so it was never published
		return nil
	case before == 0:
		kind = feedv1.EntryKind_ENTRY_KIND_RECORDED
	}

	home, _ := a.InitiativeKey()
	initiative, i, err := p.existing(ctx, tx, home)
	if err != nil {
		return err
	}

	if _, err := tx.ExecContext(ctx, `INSERT INTO entry (seq, decision, initiative, kind, stands, released, about) VALUES (?, ?, ?, ?, ?, 0, 0)`,
		int64(r.Seq), id, initiative, int(kind), stands); err != nil {
		return err
	}
	if !i.Initiative.Public {
		return nil
	}

	return releaseDecision(ctx, tx, id, int64(r.Seq))
}

// entryKind returns the kind of feed entry that a commit makes, or unspecified if it makes none.
func entryKind(c *eventv1.Commit) (kind feedv1.EntryKind) {
	for _, e := range c.Events {
		switch f := e.Fact.(type) {
		case *eventv1.Event_DecisionCorrected, *eventv1.Event_BallotCorrected:
			return feedv1.EntryKind_ENTRY_KIND_CORRECTED // the rest of the commit is the correction
		case *eventv1.Event_DecisionStruck:
			return feedv1.EntryKind_ENTRY_KIND_STRUCK
		case *eventv1.Event_VotingClosed, *eventv1.Event_LotDrawn:
			return feedv1.EntryKind_ENTRY_KIND_RECORDED
		// At the opening nothing is published yet; later, the new rule changes a published count.
		case *eventv1.Event_StandingRuleApplied:
			kind = feedv1.EntryKind_ENTRY_KIND_CORRECTED
		case *eventv1.Event_MinutesContested:
			kind = feedv1.EntryKind_ENTRY_KIND_CONTESTED
		case *eventv1.Event_DisputeSettled:
			kind = feedv1.EntryKind_ENTRY_KIND_SETTLED
		case *eventv1.Event_ActRecorded:
			kind = max(kind, entryKindOfAct(f.ActRecorded))
		}
	}

	return kind
}

// entryKindOfAct returns the kind of feed entry for an act. Objections have none, because they belong to a person. The
// entry of the close covers a deferral before it.
func entryKindOfAct(a *eventv1.ActRecorded) feedv1.EntryKind {
	switch a.Kind {
	case eventv1.ActKind_ACT_KIND_REVERSED:
		return feedv1.EntryKind_ENTRY_KIND_REVERSED
	case eventv1.ActKind_ACT_KIND_FINAL_ACT:
		if !a.SameAsOutcome {
			return feedv1.EntryKind_ENTRY_KIND_REVERSED
		}
		return feedv1.EntryKind_ENTRY_KIND_FOLLOWED_UP
	case eventv1.ActKind_ACT_KIND_DEFERRED, eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE, eventv1.ActKind_ACT_KIND_IMPLEMENTED,
		eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED, eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED:
		return feedv1.EntryKind_ENTRY_KIND_FOLLOWED_UP
	}

	return feedv1.EntryKind_ENTRY_KIND_UNSPECIFIED
}

// release releases the latest entry of each decision of an initiative that becomes public with the commit by.
func release(ctx context.Context, tx *sql.Tx, initiative, by int64) error {
	ids := map[int64]bool{}
	if err := collect(ctx, tx, ids, `SELECT DISTINCT decision FROM entry WHERE initiative = ?`, initiative); err != nil {
		return err
	}

	for _, id := range sorted(ids) {
		if err := releaseDecision(ctx, tx, id, by); err != nil {
			return err
		}
	}

	return nil
}

// releaseDecision releases the latest entry of a decision unless it is already released. It does not release that a
// decision was struck or corrected away if no earlier entry was released.
func releaseDecision(ctx context.Context, tx *sql.Tx, id, by int64) error {
	var seq, released, about int64
	var stands bool
	err := tx.QueryRowContext(ctx, `SELECT seq, stands, released, (SELECT coalesce(min(about), 0) FROM entry WHERE decision = e.decision AND released > 0)
		FROM entry e WHERE decision = ? ORDER BY seq DESC LIMIT 1`, id).Scan(&seq, &stands, &released, &about)
	if err != nil || released > 0 || about == 0 && !stands {
		return err
	}

	_, err = tx.ExecContext(ctx, `UPDATE entry SET released = ?, about = ? WHERE seq = ?`, by, cmp.Or(about, seq), seq)
	return err
}

// entryRow is a row of the table entry.
type entryRow struct {
	seq, decision, released, about int64
	kind                           feedv1.EntryKind
	key                            string // the full id of the decision
}

const (
	defaultEntries = 100
	// maxEntries limits the entries of one response, of about 2 kB each.
	maxEntries = 500
)

// feedEntries returns the released entries after a position, or those with the given sequences.
func (v *Views) feedEntries(ctx context.Context, q *feedv1.FeedEntriesRequest) (*feedv1.FeedEntriesResponse, error) {
	if err := v.readyIn(ctx, q.Workspace, 0, false); err != nil {
		return nil, err
	}

	out := &feedv1.FeedEntriesResponse{Sequence: v.sequence(q.Workspace)}
	lines, err := v.entryRows(ctx, q)
	if err != nil || len(lines) == 0 {
		return out, err
	}

	withheld, err := v.withheld(ctx, q.Workspace, lines)
	if err != nil {
		return nil, err
	}

	lines = slices.DeleteFunc(lines, func(l entryRow) bool {
		return !withheld[l.seq] && slices.Contains(q.Cached, uint64(l.seq))
	})

	w := v.words(q.Workspace)
	for range 2 { // the first run collects the words to decrypt
		out.Entries = nil
		for _, l := range lines {
			e, err := v.entryContent(ctx, q.Workspace, l, func(t decider.Words) string { w.request(t); return w.get(t) })
			if err != nil {
				return nil, err
			}

			if withheld[l.seq] {
				e = &feedv1.Entry{
					Id: e.Id, About: e.About, Workspace: e.Workspace, Initiative: e.Initiative, Sequence: e.Sequence, Area: e.Area,
					Outcome: e.Outcome,
				}
			}

			out.Entries = append(out.Entries, &feedv1.ReleasedEntry{
				Released: uint64(l.released), Entry: e, Withheld: withheld[l.seq],
			})
		}

		if err := w.open(ctx); err != nil {
			return nil, err
		}
	}

	return out, nil
}

// withheld returns the sequences of released entries whose initiative is no longer public.
func (v *Views) withheld(ctx context.Context, ws string, lines []entryRow) (map[int64]bool, error) {
	public, out := map[string]bool{}, map[int64]bool{}
	for _, l := range lines {
		id, _, _ := decision.Split(l.key)
		if _, known := public[id]; !known {
			a, err := v.mustFold(ctx, ws, aggregate.Initiative, id)
			if err != nil {
				return nil, err
			}
			public[id] = a.Initiative.Public
		}

		if !public[id] {
			out[l.seq] = true
		}
	}

	return out, nil
}

// entryRows reads the rows that a request selects.
func (v *Views) entryRows(ctx context.Context, q *feedv1.FeedEntriesRequest) (lines []entryRow, err error) {
	where, args := `released > 0 AND (released, seq) > (?, ?) ORDER BY released, seq LIMIT ?`,
		[]any{int64(q.AfterReleased), int64(q.AfterSequence), min(cmp.Or(int64(q.Limit), defaultEntries), maxEntries)}

	wanted := slices.Concat(q.Sequences, q.Cached)
	if len(wanted) > maxEntries {
		return nil, decider.Refuse("query/too-many", "found", strconv.Itoa(len(wanted)), "most", strconv.Itoa(maxEntries))
	}

	if len(wanted) > 0 {
		args = nil
		for _, s := range wanted {
			args = append(args, int64(s))
		}
		where = `released > 0 AND seq IN (` + strings.TrimSuffix(strings.Repeat("?,", len(args)), ",") + `) ORDER BY seq`
	}

	rows, err := v.read(q.Workspace).QueryContext(ctx, `SELECT entry.seq, decision, entry.kind, released, about, key FROM entry JOIN aggregate ON aggregate.id = decision WHERE `+where, args...)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, rows.Close()) }()

	for rows.Next() {
		var l entryRow
		if err := rows.Scan(&l.seq, &l.decision, &l.kind, &l.released, &l.about, &l.key); err != nil {
			return nil, err
		}
		if l.seq == l.about { // the first released entry of a decision
			l.kind = feedv1.EntryKind_ENTRY_KIND_RECORDED
		}
		lines = append(lines, l)
	}

	if len(wanted) > 0 {
		slices.SortStableFunc(lines, func(a, b entryRow) int {
			return cmp.Compare(slices.Index(wanted, uint64(a.seq)), slices.Index(wanted, uint64(b.seq)))
		})
	}

	return lines, rows.Err()
}
