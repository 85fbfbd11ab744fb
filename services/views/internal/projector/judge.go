package projector

import (
	"context"
	"errors"
	"maps"
	"runtime"
	"slices"
	"sync"
	"sync/atomic"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/power"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/tables"
)

// This file recomputes the rows and the roles of the decisions that a batch of commits has changed. Each decision is
// judged once, at the end of the batch:
//
//	gather the facts ──► derive the roles, on all processors ──► write in order, while others are still being derived

// dirtyDecision is a decision whose stored rows must be recomputed.
type dirtyDecision struct {
	// The inputs, which gatherFacts sets.
	rowID, itemRowID    int64 // the row ids of the decision and of its agenda item
	hasNoStoredRoles    bool
	powerCache          *power.Memo
	vote                tables.Folded
	withAttendance      *decision.State // the decision, updated with the current attendance if voting is open
	agendaItem, meeting *aggregate.Aggregate
	recentChanges       evidence.RecentChanges

	once    sync.Once // runs derive in a worker or in the writer, whichever comes first
	derived bool      // derive has finished without a panic
	err     error     // the error of derive

	// The results, which derive sets.
	listing        present.StoredListing // what lists show about the decision
	judgements     []role.Judgement      // each party's role in the decision; empty unless it is closed
	rulesVersion   string                // version of the role rules
	roles, summary []byte                // the encoded judgements, and the encoded summary for reports
	lastEventAt    int64                 // unix ms of the latest event that can affect the roles
}

// writeDirtyDecisions recomputes and writes the rows of all decisions that the batch may have changed. For a closed
// decision, that includes the role that each party had in it.
func (b *batch) writeDirtyDecisions(ctx context.Context) error {
	decisions := make([]*dirtyDecision, 0, len(b.dirty))
	for _, rowID := range slices.Sorted(maps.Keys(b.dirty)) {
		dirty, err := b.gatherFacts(ctx, rowID)
		if err != nil {
			return err
		}
		decisions = append(decisions, dirty)
	}

	stopWorkers := deriveConcurrently(decisions)
	defer stopWorkers()

	roleCounts := countChanges{}
	for _, dirty := range decisions {
		dirty.once.Do(dirty.derive) // waits if a worker has already started on this decision
		if !dirty.derived {         // a worker panicked; repeat the panic here, where it is handled
			dirty.derive()
		}
		if dirty.err != nil {
			return dirty.err
		}

		if err := b.writeDecision(ctx, dirty, roleCounts); err != nil {
			return err
		}

		// Remember decisions without roles, to save a query when they next change. maxFolds bounds the map.
		if len(dirty.judgements) == 0 && len(b.withoutRoles) < maxFolds {
			b.withoutRoles[dirty.rowID] = true
		} else {
			delete(b.withoutRoles, dirty.rowID)
		}
	}

	return roleCounts.write(ctx, b.tx)
}

// deriveConcurrently starts worker goroutines that compute the rows of the decisions, while the caller writes the
// finished ones in order. The returned function stops the workers and waits for them.
func deriveConcurrently(decisions []*dirtyDecision) (stop func()) {
	var workers sync.WaitGroup
	var lastTaken atomic.Int64                                    // an index; the caller itself takes index 0
	workerCount := min(runtime.GOMAXPROCS(0), len(decisions)) - 1 // the caller occupies one processor
	for range workerCount {
		workers.Go(func() {
			for i := lastTaken.Add(1); i < int64(len(decisions)); i = lastTaken.Add(1) {
				decisions[i].deriveInWorker()
			}
		})
	}

	return func() {
		lastTaken.Store(int64(len(decisions))) // leaves no index to take
		workers.Wait()
	}
}

// gatherFacts loads what is needed to recompute a decision's rows: the decision, its agenda item and its session.
func (b *batch) gatherFacts(ctx context.Context, rowID int64) (*dirtyDecision, error) {
	vote, err := b.foldDecision(ctx, rowID)
	if err != nil {
		return nil, err
	}

	initiativeID, sessionID, _ := decision.Split(vote.ID)
	emptyItem := aggregate.ToRead(aggregate.Key{Kind: aggregate.Item})
	dirty := &dirtyDecision{
		rowID: rowID, powerCache: b.powerCache, hasNoStoredRoles: b.created[rowID] || b.withoutRoles[rowID],
		vote: vote, withAttendance: vote.Decision, agendaItem: emptyItem,
	}

	if vote.Decision.Item != "" { // a decision that was struck from the record has no item
		itemRowID, agendaItem, err := b.load(ctx, aggregate.Key{Kind: aggregate.Item, ID: vote.Decision.Item})
		if err != nil {
			return nil, err
		}
		dirty.itemRowID, dirty.agendaItem = itemRowID, agendaItem.Aggregate
	}

	_, meeting, err := b.load(ctx, aggregate.Key{Kind: aggregate.Session, ID: sessionID})
	if err != nil {
		return nil, err
	}
	dirty.meeting = meeting.Aggregate

	switch {
	case vote.Decision.Phase == decision.Open && meeting.Session != nil:
		_, group, err := b.load(ctx, aggregate.Key{Kind: aggregate.Initiative, ID: initiativeID})
		if err != nil {
			return nil, err
		}
		attendance := aggregate.RoomOf(group.Aggregate, dirty.meeting)
		dirty.withAttendance = vote.WithRoom(attendance).Decision
	case vote.Decision.Phase == decision.Closed:
		dirty.recentChanges, err = b.recentChanges(ctx, initiativeID, vote)
	}

	return dirty, err
}

// foldDecision returns the current state of a decision, from the cache or by replaying its commits.
func (b *batch) foldDecision(ctx context.Context, rowID int64) (tables.Folded, error) {
	if vote, cached := b.folds.Get(rowID); cached {
		return vote, nil
	}

	key := aggregate.Key{Kind: aggregate.Decision}
	err := tables.SQL("read id of decision", `SELECT key FROM aggregate WHERE id = ?`, rowID).Scan(ctx, b.tx, &key.ID)
	if err != nil {
		return tables.Folded{}, err
	}

	return b.fold(ctx, rowID, key)
}

// recentChanges returns the changes to the voting rule and the membership in the 48 hours before a vote opened. If the
// cache shows that nobody joined in that time, it skips the membership query.
func (b *batch) recentChanges(
	ctx context.Context, initiativeID string, vote tables.Folded,
) (evidence.RecentChanges, error) {
	openedAt := vote.Decision.OpenedAt
	lastEnrolmentAt, err := b.lastEnrolment(ctx, initiativeID)
	nobodyJoinedRecently := lastEnrolmentAt < openedAt.Add(-evidence.Shortly).UnixNano()
	if err != nil || nobodyJoinedRecently {
		return evidence.RecentChanges{Rule: vote.Charters.Changed(openedAt)}, err
	}

	firstVoteTime := func() (int64, error) { return b.firstVote(ctx, initiativeID) }
	return RecentChanges(ctx, b.tx, vote, firstVoteTime)
}

// derive computes what is stored about a decision: its list entry, the role that each party had in it, and its summary
// for reports. It uses no database and modifies no aggregate, so it can run in any goroutine.
func (d *dirtyDecision) derive() {
	vote := d.vote.Decision
	d.lastEventAt = d.lastRelevantEvent()
	d.listing, d.err = present.Listing{
		Summary:  present.DecisionSummary(d.vote.ID, d.withAttendance),
		Question: vote.Question, Amendment: vote.Summary().Amendment, Titles: present.SealedTitles(vote),
	}.Encode()

	if vote.Phase == decision.Closed {
		roleFacts := role.NewCase(vote, d.agendaItem.Item, d.meeting.Session, vote.ClosedAt)
		roleFacts.Games = d.powerCache // reuses the voting power computed for earlier votes
		// Skip voting power that is slow to compute, because it would hold up the projection. Queries compute it later.
		roleFacts.Hurried = true
		d.judgements, d.rulesVersion = role.Judge(roleFacts), roleFacts.Version()

		roles := &apiv1.DecisionRoles{Roles: present.Judgements(d.judgements)}
		encoded, err := proto.MarshalOptions{Deterministic: true}.Marshal(roles)
		d.roles = encoded
		d.err = errors.Join(d.err, err)

		reportSummary := evidence.OfDecision(d.vote.Aggregate, d.agendaItem.Item, d.meeting.Session, roleFacts,
			d.judgements, d.recentChanges)
		d.summary = reportSummary.Append(nil)
	} else {
		d.summary = evidence.OfUndecided(d.vote.Aggregate).Append(nil)
	}

	d.derived = true
}

// deriveInWorker calls derive in a worker goroutine. It swallows a panic, which would otherwise end the program.
// writeDirtyDecisions then calls derive again, so that the panic recurs in the projection's goroutine, which handles
// it.
func (d *dirtyDecision) deriveInWorker() {
	defer func() { _ = recover() }()
	d.once.Do(d.derive)
}

// lastRelevantEvent returns the time of the latest event that can affect the parties' roles in the decision, in unix
// ms. A query about an earlier time must recompute the roles instead of using the stored ones.
func (d *dirtyDecision) lastRelevantEvent() int64 {
	vote := d.vote.Decision
	last := max(unixMilli(vote.ClosedAt), unixMilli(vote.OpenedAt), unixMilli(vote.PosedAt))
	for _, act := range vote.Acts {
		last = max(last, unixMilli(act.At))
	}

	if agendaItem := d.agendaItem.Item; agendaItem != nil {
		last = max(last, unixMilli(agendaItem.ProposedAt))
		for _, c := range agendaItem.Contributions {
			isInLaterSession := c.Session != d.meeting.ID && c.At.After(vote.ClosedAt)
			if !isInLaterSession {
				// SortedAt is when the contribution was reclassified, for example as advice.
				last = max(last, unixMilli(c.At), unixMilli(c.SortedAt))
			}
		}
	}

	if meeting := d.meeting.Session; meeting != nil {
		last = max(last, unixMilli(meeting.OpenedAt))
	}

	return last
}

// implementationDeadline returns when the implementation of an adopted decision becomes overdue, in unix ms. It returns
// 0 if there is no due date, or if the decision was implemented, or if its implementation was refused or explained.
func implementationDeadline(vote *decision.State) (due int64) {
	if vote.Final() != eventv1.Outcome_OUTCOME_ADOPTED {
		return 0
	}

	for _, act := range vote.Acts {
		switch act.Kind {
		case eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE:
			if deadline, err := decision.DueEnd(act.Due); err == nil {
				due = deadline.UnixMilli()
			}
		case eventv1.ActKind_ACT_KIND_IMPLEMENTED, eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED,
			eventv1.ActKind_ACT_KIND_IMPLEMENTATION_EXPLAINED:
			return 0
		}
	}

	return due
}

const upsertDecision = `INSERT INTO decision (
		aggregate, initiative, session, own, item, phase, outcome, stated, closed_at, last_at, due_end, kind, first_seq,
		rules, posed_at, opened_at, question, question_commit, titles, summary, asked, held_here)
	VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
	ON CONFLICT (aggregate) DO UPDATE SET item = excluded.item, phase = excluded.phase, outcome = excluded.outcome,
		stated = excluded.stated, closed_at = excluded.closed_at, last_at = excluded.last_at, due_end = excluded.due_end,
		kind = excluded.kind, rules = excluded.rules, posed_at = excluded.posed_at, opened_at = excluded.opened_at,
		question = excluded.question, question_commit = excluded.question_commit, titles = excluded.titles,
		summary = excluded.summary, asked = excluded.asked, held_here = excluded.held_here`

// writeDecision writes the recomputed rows of one decision: the decision itself, the parties' roles in it, and its
// summary for reports. It adds the resulting changes of the monthly role counts to counts, which the caller writes
// later.
func (b *batch) writeDecision(ctx context.Context, dirty *dirtyDecision, counts countChanges) (err error) {
	var oldRoles groupRoleRows
	if !dirty.hasNoStoredRoles {
		if oldRoles, err = b.readGroupRoleRows(ctx, dirty.rowID); err != nil {
			return err
		}
	}

	vote, listing := dirty.vote.Decision, dirty.listing
	initiativeID, sessionID, localID := decision.Split(dirty.vote.ID)
	newRoles := groupRoleRows{
		groupRoleColumns: groupRoleColumns{initiative: initiativeID, closedAt: unixMilli(vote.ClosedAt)},
		groups:           groupRoles(dirty.judgements),
	}
	if dirty.meeting.Session != nil {
		newRoles.sessionKind = int32(dirty.meeting.Session.Kind)
	}

	err = tables.SQL("store decision", upsertDecision,
		dirty.rowID, initiativeID, sessionID, localID, dirty.itemRowID, int(vote.Phase),
		int32(vote.Final()), int32(vote.StatedOutcome), // the outcome as counted, and as imported minutes state it
		newRoles.closedAt, dirty.lastEventAt, implementationDeadline(vote), newRoles.sessionKind,
		int64(vote.FirstSeq), dirty.rulesVersion, unixMilli(vote.PosedAt), unixMilli(vote.OpenedAt),
		listing.Question, listing.QuestionCommit, listing.Titles, listing.Summary,
		evidence.AskedUsers(vote), // which service users a questionnaire consulted before the vote
		vote.HeldHere(),           // held live in Tavolo, not imported
	).Exec(ctx, b.tx)
	if err != nil {
		return err
	}

	if len(dirty.judgements) > 0 {
		const upsert = `INSERT INTO judged (decision, roles) VALUES (?, ?) ON CONFLICT DO UPDATE SET roles = excluded.roles`
		err = tables.SQL("store roles", upsert, dirty.rowID, dirty.roles).Exec(ctx, b.tx)
	} else if !dirty.hasNoStoredRoles {
		err = tables.SQL("delete roles", `DELETE FROM judged WHERE decision = ?`, dirty.rowID).Exec(ctx, b.tx)
	}
	if err != nil {
		return err
	}

	summaryRow := summaryKey{initiative: initiativeID, rowID: dirty.rowID, key: dirty.vote.Key}
	if err := b.writeSummary(ctx, summaryRow, dirty.lastEventAt, dirty.summary); err != nil {
		return err
	}

	return b.updateGroupRoleRows(ctx, dirty.rowID, oldRoles, newRoles, counts)
}
