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
	"tavolo/pkg/domain/power"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
	"tavolo/services/views/internal/tables"
)

// This file recomputes the rows and the roles of the decisions that a batch of commits has changed. Each decision is
// judged once, at the end of the batch:
//
//	gather the facts ──► derive the roles, on all processors ──► write in order, while others are still being derived

// outdatedDecision is a decision whose stored rows are outdated. It holds the inputs and results of recomputing them.
type outdatedDecision struct {
	// The inputs of computeRows.
	rowID, itemRowID    int64
	hasNoStoredRoles    bool
	powerCache          *power.Memo
	agg                 tables.ReplayedAggregate
	withAttendance      *decision.State
	agendaItem, meeting *aggregate.Aggregate
	recentChanges       evidence.RecentChanges

	once       sync.Once // computes the rows once, in a worker or in the writing goroutine
	isComputed bool
	err        error

	// The outputs of computeRows.
	listing                      present.StoredListing
	roles                        []role.Judgement // each party's role in the decision; empty unless it is closed
	encodedRoles, encodedSummary []byte
	lastEventAt                  int64 // unix ms of the latest event that can affect the roles
}

func (b *batch) writeOutdatedDecisions(ctx context.Context) error {
	decisions := make([]*outdatedDecision, 0, len(b.outdatedDecisions))
	for _, rowID := range slices.Sorted(maps.Keys(b.outdatedDecisions)) {
		outdated, err := b.loadOutdatedDecision(ctx, rowID)
		if err != nil {
			return err
		}
		decisions = append(decisions, outdated)
	}

	stopWorkers := computeConcurrently(decisions)
	defer stopWorkers()

	countDeltas := roleCountDeltas{}
	for _, outdated := range decisions {
		outdated.once.Do(outdated.computeRows) // waits if a worker has already started on this decision
		if !outdated.isComputed {              // a worker panicked; repeat the panic here, where it is handled
			outdated.computeRows()
		}
		if outdated.err != nil {
			return outdated.err
		}

		if err := b.writeDecision(ctx, outdated, countDeltas); err != nil {
			return err
		}

		// Remember decisions without roles, to save a query when they next change. The map has a size limit.
		if len(outdated.roles) == 0 && len(b.decisionsWithoutRoles) < maxCachedAggregates {
			b.decisionsWithoutRoles[outdated.rowID] = true
		} else {
			delete(b.decisionsWithoutRoles, outdated.rowID)
		}
	}

	return countDeltas.write(ctx, b.tx)
}

// computeConcurrently starts worker goroutines that compute the rows of the decisions, while the caller writes the
// finished ones in order. The returned function stops the workers and waits for them.
func computeConcurrently(decisions []*outdatedDecision) (stop func()) {
	var workers sync.WaitGroup
	var lastClaimedIndex atomic.Int64                             // into decisions; workers start at 1
	workerCount := min(runtime.GOMAXPROCS(0), len(decisions)) - 1 // the caller occupies one processor
	for range workerCount {
		workers.Go(func() {
			for i := lastClaimedIndex.Add(1); i < int64(len(decisions)); i = lastClaimedIndex.Add(1) {
				decisions[i].computeInWorker()
			}
		})
	}

	return func() {
		lastClaimedIndex.Store(int64(len(decisions))) // leaves no index to take
		workers.Wait()
	}
}

func (b *batch) loadOutdatedDecision(ctx context.Context, rowID int64) (*outdatedDecision, error) {
	decisionAgg, err := b.currentDecision(ctx, rowID)
	if err != nil {
		return nil, err
	}

	initiativeID, sessionID, _ := decision.Split(decisionAgg.ID)
	emptyItem := aggregate.NewReadOnly(aggregate.Key{Kind: aggregate.Item})
	outdated := &outdatedDecision{
		rowID: rowID, powerCache: b.powerCache, hasNoStoredRoles: b.created[rowID] || b.decisionsWithoutRoles[rowID],
		agg: decisionAgg, withAttendance: decisionAgg.Decision, agendaItem: emptyItem,
	}

	// Lists show the outcome as it stands, which withAttendance keeps.
	decisionAgg.Aggregate = decisionAgg.InFigures()
	outdated.agg = decisionAgg

	if decisionAgg.Decision.Item != "" { // a deleted ("struck") decision has no agenda item
		itemRowID, agendaItem, err := b.load(ctx, aggregate.Key{Kind: aggregate.Item, ID: decisionAgg.Decision.Item})
		if err != nil {
			return nil, err
		}
		outdated.itemRowID, outdated.agendaItem = itemRowID, agendaItem.Aggregate
	}

	_, meeting, err := b.load(ctx, aggregate.Key{Kind: aggregate.Session, ID: sessionID})
	if err != nil {
		return nil, err
	}
	outdated.meeting = meeting.Aggregate

	switch {
	case decisionAgg.Decision.Phase == decision.Open && meeting.Session != nil:
		_, group, err := b.load(ctx, aggregate.Key{Kind: aggregate.Initiative, ID: initiativeID})
		if err != nil {
			return nil, err
		}
		outdated.withAttendance = decisionAgg.WithRoom(aggregate.VoteContext(group.Aggregate, outdated.meeting)).Decision
	case decisionAgg.Decision.Phase == decision.Closed:
		outdated.recentChanges, err = b.changesBeforeVote(ctx, initiativeID, decisionAgg)
	}

	return outdated, err
}

func (b *batch) currentDecision(ctx context.Context, rowID int64) (tables.ReplayedAggregate, error) {
	if vote, cached := b.aggregateCache.Get(rowID); cached {
		return vote, nil
	}

	key := aggregate.Key{Kind: aggregate.Decision}
	err := sqlq.On(ctx, b.tx).Query(`SELECT key FROM aggregate WHERE id = ?`, rowID).Scan(&key.ID)
	if err != nil {
		return tables.ReplayedAggregate{}, err
	}

	return b.currentState(ctx, rowID, key)
}

// changesBeforeVote works like RecentChanges, but skips the membership query if no one joined shortly before the vote
// (evidence.Shortly) or later.
func (b *batch) changesBeforeVote(
	ctx context.Context, initiativeID string, vote tables.ReplayedAggregate,
) (evidence.RecentChanges, error) {
	openedAt := vote.Decision.OpenedAt
	lastEnrolmentAt, err := b.lastEnrolment(ctx, initiativeID)
	nobodyJoinedRecently := lastEnrolmentAt < openedAt.Add(-evidence.Shortly).UnixNano()
	if err != nil || nobodyJoinedRecently {
		return evidence.RecentChanges{Rule: vote.RuleHistory.Changed(openedAt)}, err
	}

	firstVoteTime := func() (int64, error) { return b.firstVote(ctx, initiativeID) }
	return RecentChanges(ctx, b.tx, vote, firstVoteTime)
}

// computeRows uses no database and modifies no aggregate, so it can run in any goroutine.
func (d *outdatedDecision) computeRows() {
	vote := d.agg.Decision
	d.lastEventAt = d.lastRelevantEvent()
	d.listing, d.err = present.NewListing(d.agg.ID, d.withAttendance).Encode()

	if decision.Counts(vote) {
		roleFacts := role.NewCase(vote, d.agendaItem.Item, d.meeting.Session, vote.ClosedAt)
		roleFacts.Games = d.powerCache
		// Hurried skips slow voting-power calculations, which would hold up the projection. Queries run them later.
		roleFacts.Hurried = true
		d.roles = role.Judge(roleFacts)

		roles := &apiv1.DecisionRoles{Roles: present.Judgements(d.roles), HasDismissal: present.HasDismissal(vote)}
		encoded, err := proto.MarshalOptions{Deterministic: true}.Marshal(roles)
		d.encodedRoles = encoded
		d.err = errors.Join(d.err, err)

		reportSummary := evidence.OfDecision(d.agg.Aggregate, d.agendaItem.Item, d.meeting.Session, roleFacts,
			d.roles, d.recentChanges)
		d.encodedSummary = reportSummary.Append(nil)
	} else {
		d.encodedSummary = evidence.OfUndecided(d.agg.Aggregate).Append(nil)
	}

	d.isComputed = true
}

// computeInWorker calls computeRows in a worker goroutine. It swallows a panic, which would otherwise end the program.
// writeOutdatedDecisions then calls computeRows again, so that the panic recurs in the projection's goroutine, which
// handles it.
func (d *outdatedDecision) computeInWorker() {
	defer func() { _ = recover() }()
	d.once.Do(d.computeRows)
}

// lastRelevantEvent returns the time of the latest event that can affect anyone's role in the decision, in unix ms. A
// query about an earlier time must recompute the roles instead of using the stored ones.
func (d *outdatedDecision) lastRelevantEvent() int64 {
	vote := d.agg.Decision
	last := max(unixMilli(vote.ClosedAt), unixMilli(vote.OpenedAt), unixMilli(vote.PosedAt))
	for _, act := range vote.Acts {
		last = max(last, unixMilli(act.At))
	}
	if request := vote.Request(); request != nil {
		last = max(last, unixMilli(request.SentAt))
	}

	if agendaItem := d.agendaItem.Item; agendaItem != nil {
		last = max(last, unixMilli(agendaItem.ProposedAt))
		for _, c := range agendaItem.Contributions {
			isInLaterSession := c.Session != d.meeting.ID && c.At.After(vote.ClosedAt)
			if !isInLaterSession {
				last = max(last, unixMilli(c.At), unixMilli(c.SortedAt))
			}
		}
	}

	if meeting := d.meeting.Session; meeting != nil {
		last = max(last, unixMilli(meeting.OpenedAt))
	}

	return last
}

// implementationDeadline is in unix ms, and 0 if the decision cannot become overdue.
func implementationDeadline(vote *decision.State) int64 {
	if deadline, applies := vote.OverdueFrom(); applies {
		return deadline.UnixMilli()
	}
	return 0
}

const upsertDecision = `INSERT INTO decision (
		aggregate, initiative, session, own, item, phase, outcome, stated, closed_at, last_at, due_end, kind, first_seq,
		posed_at, opened_at, question, question_commit, titles, summary, asked, held_here, matter)
	VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
	ON CONFLICT (aggregate) DO UPDATE SET item = excluded.item, phase = excluded.phase, outcome = excluded.outcome,
		stated = excluded.stated, closed_at = excluded.closed_at, last_at = excluded.last_at, due_end = excluded.due_end,
		kind = excluded.kind, posed_at = excluded.posed_at, opened_at = excluded.opened_at,
		question = excluded.question, question_commit = excluded.question_commit, titles = excluded.titles,
		summary = excluded.summary, asked = excluded.asked, held_here = excluded.held_here, matter = excluded.matter`

// writeDecision adds the resulting changes of the monthly role counts to counts, which the caller writes later.
func (b *batch) writeDecision(ctx context.Context, d *outdatedDecision, counts roleCountDeltas) (err error) {
	var oldRoles decisionGroupRoles
	if !d.hasNoStoredRoles {
		if oldRoles, err = b.readGroupRoleRows(ctx, d.rowID); err != nil {
			return err
		}
	}

	vote, listing := d.agg.Decision, d.listing
	initiativeID, sessionID, localID := decision.Split(d.agg.ID)
	newRoles := decisionGroupRoles{
		initiative: initiativeID, closedAt: unixMilli(vote.ClosedAt),
		roleByGroup: groupRoles(d.roles),
	}
	if d.meeting.Session != nil {
		newRoles.sessionKind = int32(d.meeting.Session.Kind)
	}

	phase := vote.Phase
	if phase == decision.Closed && !decision.Counts(vote) { // its corrected wording counts instead
		phase = decision.Struck
	}

	err = sqlq.On(ctx, b.tx).Exec(upsertDecision,
		d.rowID, initiativeID, sessionID, localID, d.itemRowID, int(phase),
		int32(vote.Final()), int32(vote.StatedOutcome),
		newRoles.closedAt, d.lastEventAt, implementationDeadline(vote), newRoles.sessionKind,
		int64(vote.FirstSeq), unixMilli(vote.PosedAt), unixMilli(vote.OpenedAt),
		listing.Question, listing.QuestionCommit, listing.Titles, listing.Summary,
		evidence.AskedUsers(vote),
		vote.TakenInTavolo(), int32(vote.MatterClaim()),
	)
	if err != nil {
		return err
	}

	if len(d.roles) > 0 {
		const upsert = `INSERT INTO judged (decision, roles) VALUES (?, ?) ON CONFLICT DO UPDATE SET roles = excluded.roles`
		err = sqlq.On(ctx, b.tx).Exec(upsert, d.rowID, d.encodedRoles)
	} else if !d.hasNoStoredRoles {
		err = sqlq.On(ctx, b.tx).Exec(`DELETE FROM judged WHERE decision = ?`, d.rowID)
	}
	if err != nil {
		return err
	}

	summaryID := summaryKey{initiative: initiativeID, rowID: d.rowID, key: d.agg.Key}
	if err := b.writeSummary(ctx, summaryID, d.lastEventAt, d.encodedSummary); err != nil {
		return err
	}

	return b.updateGroupRoleRows(ctx, d.rowID, oldRoles, newRoles, counts)
}
