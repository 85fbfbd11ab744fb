// Package projector applies batches of commits to a workspace's SQLite tables. At the end of each batch it recomputes
// the roles in every decision that the batch may have changed. The resulting rows depend only on the log, not on how it
// was divided into batches.
package projector

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/power"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/eventlog/projection"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/storage/lrucache"
	"tavolo/pkg/storage/sqlq"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/views/internal/tables"
)

const (
	// maxCachedAggregates is the maximum number of aggregate states that a Projector caches between batches.
	maxCachedAggregates = 2048
	// IdleCacheSize is how many aggregate states stay cached once the projector has caught up with the log at startup.
	// It is enough for a running meeting.
	IdleCacheSize = 64
)

// Projector projects the log of one workspace. Only one transaction uses it at a time.
type Projector struct {
	// ChangedInitiatives has the ids of the initiatives that the last batch changed.
	ChangedInitiatives []string
	// IsUrgent says, by the id of a changed initiative, whether its clients must be notified at once. The notification
	// can be delayed if the initiative had only high-volume events such as ballots.
	IsUrgent map[string]bool
	// ToDestroy has the keys of the texts that the last batch corrected or erased, and what else it withdrew.
	ToDestroy *peoplev1.DestroyRequest
	// FormerNames are the members' names among those texts.
	FormerNames []FormerName

	aggregateCache lrucache.Cache[int64, tables.ReplayedAggregate] // the current states of aggregates, by row id
	rowIDs         lrucache.Cache[aggregate.Key, int64]
	firstVotes     map[string]int64 // by initiative id: when its first vote opened, in unix ns
	lastEnrolments map[string]int64 // by initiative id: when someone last joined or changed constituency, in unix ns
	// constituencyCache caches the constituency (stakeholder group) that each person last declared.
	constituencyCache lrucache.Cache[member, affiliation]
	// powerCache caches voting power, because a group usually votes by the same rule with the same people.
	powerCache *power.Memo
	// decisionsWithoutRoles has the row ids of decisions that are known to have no stored roles, such as open votes.
	// Without it, every ballot would cause a query and a delete for the decision's roles.
	decisionsWithoutRoles map[int64]bool
	// pendingCommitColumns buffers the column values of commits that are applied but not yet stored, so that
	// writeCommits can insert many commits with one statement.
	pendingCommitColumns []any
}

// New returns a projector with empty caches.
func New() *Projector {
	return &Projector{
		aggregateCache:    lrucache.New[int64, tables.ReplayedAggregate](maxCachedAggregates),
		rowIDs:            lrucache.New[aggregate.Key, int64](4 * maxCachedAggregates),
		constituencyCache: lrucache.New[member, affiliation](4 * maxCachedAggregates),
		firstVotes:        map[string]int64{}, lastEnrolments: map[string]int64{},
		decisionsWithoutRoles: map[int64]bool{}, powerCache: &power.Memo{},
	}
}

// View returns the callbacks through which package projection runs the projector.
func (p *Projector) View() projection.View {
	return projection.View{Name: tables.ProjectionName, Apply: p.apply, Undone: p.clearCaches}
}

// Shrink evicts all cached aggregate states except the n most recently used. This is safe even during a batch, because
// an evicted state is replayed from its stored commits when it is needed again.
func (p *Projector) Shrink(n int) {
	p.aggregateCache.Resize(n)
	p.aggregateCache.Resize(maxCachedAggregates)
}

// clearCaches must be called after a transaction has failed, because the caches still contain its changes.
func (p *Projector) clearCaches() {
	p.aggregateCache.Purge()
	p.rowIDs.Purge()
	p.constituencyCache.Purge()
	clear(p.firstVotes)
	clear(p.lastEnrolments)
	clear(p.decisionsWithoutRoles)
}

// batch holds the state of one transaction of a Projector. It collects what the commits have changed, so that each
// affected row is written only once, at the end. Its int64 map keys are the row ids of aggregates.
type batch struct {
	*Projector
	tx                *sql.Tx
	workspace         string
	created           map[int64]bool
	outdatedDecisions map[int64]bool
	linkChanges       map[int64]linkChange
	newEventSpans     map[summaryKey]timeSpan       // by summary for reports: the time range of its new events
	progress          map[string]initiativeProgress // the latest commit and the first vote, by initiative id
	outdatedEntries   map[int64]outdatedListEntry
	homePages         homeChanges
}

func (p *Projector) apply(callerCtx context.Context, tx *sql.Tx, workspace string, commits []eventlog.Recorded) error {
	p.ChangedInitiatives, p.IsUrgent, p.ToDestroy = nil, map[string]bool{}, &peoplev1.DestroyRequest{}
	p.FormerNames, p.pendingCommitColumns = nil, p.pendingCommitColumns[:0]
	b := &batch{
		Projector: p, tx: tx, workspace: workspace, created: map[int64]bool{}, outdatedDecisions: map[int64]bool{},
		linkChanges: map[int64]linkChange{}, newEventSpans: map[summaryKey]timeSpan{},
		progress: map[string]initiativeProgress{}, outdatedEntries: map[int64]outdatedListEntry{},
	}

	// The SQLite driver starts a goroutine for each statement whose context can be cancelled, and that costs more than
	// most statements. So statements get a context without cancellation, and the loop checks callerCtx itself.
	ctx := context.WithoutCancel(callerCtx)
	var err error
	var rowID int64
	var agg tables.ReplayedAggregate
	for _, recorded := range commits {
		if err := callerCtx.Err(); err != nil {
			return err
		}

		// Consecutive commits usually belong to the same aggregate, so load it only when it changes.
		key := aggregate.Key{Kind: aggregate.Kind(recorded.Commit.Aggregate), ID: recorded.Commit.AggregateId}
		if agg.Aggregate == nil || key != agg.Key {
			if rowID, agg, err = b.loadOrCreate(ctx, key, recorded); err != nil {
				return err
			}
		}

		if err := b.project(ctx, rowID, agg, recorded); err != nil {
			return err
		}
	}

	if err := b.writeCommits(ctx); err != nil {
		return err
	}
	if err := errors.Join(b.writeProgress(ctx), b.writeSummaries(ctx), b.writeLinks(ctx),
		b.writeHomePages(ctx)); err != nil {
		return err
	}
	if err := b.writeListEntries(ctx); err != nil {
		return err
	}

	return b.writeOutdatedDecisions(ctx)
}

func (b *batch) project(
	ctx context.Context, rowID int64, agg tables.ReplayedAggregate, recorded eventlog.Recorded,
) error {
	seq, commit := recorded.Seq, recorded.Commit
	b.pendingCommitColumns = append(b.pendingCommitColumns, rowID, int64(seq), recorded.Data)
	b.trackLinks(rowID, agg.Aggregate)
	if err := b.writeDestroyed(ctx, agg.Aggregate, recorded); err != nil {
		return err
	}
	if err := agg.Apply(seq, commit); err != nil {
		return err
	}
	if err := b.writeWithdrawals(ctx, agg.Aggregate, recorded); err != nil {
		return err
	}

	for _, event := range commit.Events {
		agg.RuleHistory.Note(seq, event)
		if err := b.writeErasure(ctx, agg.ID, seq, event); err != nil {
			return err
		}
	}

	if initiativeKey, ok := agg.InitiativeKey(); ok {
		b.trackChangedInitiative(initiativeKey.ID, commit)
		b.trackChangedSummaries(summaryKey{initiative: initiativeKey.ID, rowID: rowID, key: agg.Key}, seq, commit)
		b.markListEntryOutdated(rowID, agg.Key, seq, commit)
	}

	b.homePages.track(rowID, agg.Aggregate, commit)
	if err := b.markAffectedDecisions(ctx, rowID, agg.Aggregate, commit); err != nil {
		return err
	}
	if err := b.writeOrigin(ctx, rowID, seq, commit); err != nil {
		return err
	}
	if err := b.writeFeedEntry(ctx, rowID, agg.Aggregate, recorded); err != nil {
		return err
	}

	return errors.Join(b.writeFilterAttributes(ctx, rowID, agg.Aggregate), b.writeClassification(ctx, agg.Aggregate))
}

func (b *batch) trackChangedInitiative(initiativeID string, commit *eventv1.Commit) {
	if !slices.Contains(b.ChangedInitiatives, initiativeID) {
		b.ChangedInitiatives = append(b.ChangedInitiatives, initiativeID)
	}
	if !b.IsUrgent[initiativeID] { // one urgent commit makes the whole batch urgent
		// A high-volume event, such as a ballot, can wait unless the commit also adds to the public feed.
		canWait := affects(commit, highVolume) && entryKind(commit) == noEntry
		b.IsUrgent[initiativeID] = !canWait
	}
}

// commitInserts has INSERT statements for a few fixed numbers of commits, the largest first. Using only these keeps the
// number of distinct prepared statements small.
var commitInserts = [...]struct {
	commits   int
	statement string
}{{50, insertCommitsSQL(50)}, {10, insertCommitsSQL(10)}, {1, insertCommitsSQL(1)}}

func insertCommitsSQL(n int) string {
	return `INSERT INTO record (aggregate, seq, body) VALUES ` + sqlq.Repeat("(?, ?, ?)", n)
}

// writeCommits must be called before an aggregate is replayed from the stored commits.
func (b *batch) writeCommits(ctx context.Context) error {
	const columnsPerCommit = 3
	values := b.pendingCommitColumns
	b.pendingCommitColumns = b.pendingCommitColumns[:0]

	for _, insert := range commitInserts {
		valueCount := insert.commits * columnsPerCommit
		for len(values) >= valueCount {
			if err := sqlq.On(ctx, b.tx).Exec(insert.statement, values[:valueCount]...); err != nil {
				return err
			}
			values = values[valueCount:]
		}
	}

	return nil
}

// A new aggregate is inserted, with the commit's sequence as its row id.
func (b *batch) loadOrCreate(
	ctx context.Context, key aggregate.Key, recorded eventlog.Recorded,
) (int64, tables.ReplayedAggregate, error) {
	if recorded.Commit.GetVersion() != 1 || b.rowIDs.Contains(key) { // look it up only if it may already be stored
		if rowID, agg, err := b.load(ctx, key); !errors.Is(err, sql.ErrNoRows) {
			return rowID, agg, err
		}
	}

	rowID, agg := int64(recorded.Seq), tables.NewReplayedAggregate(key) // the first commit's sequence is the id
	b.created[rowID] = true
	b.rowIDs.Add(key, rowID)
	b.aggregateCache.Add(rowID, agg)

	const insert = `INSERT INTO aggregate (id, kind, key) VALUES (?, ?, ?)`
	return rowID, agg, sqlq.On(ctx, b.tx).Exec(insert, rowID, string(key.Kind), key.ID)
}

func (b *batch) load(ctx context.Context, key aggregate.Key) (rowID int64, agg tables.ReplayedAggregate, err error) {
	rowID, cached := b.rowIDs.Get(key)
	if !cached {
		if rowID, err = tables.RowID(ctx, b.tx, key); err != nil {
			return 0, agg, err
		}
		b.rowIDs.Add(key, rowID)
	}

	agg, err = b.currentState(ctx, rowID, key)
	return rowID, agg, err
}

func (b *batch) currentState(ctx context.Context, rowID int64, key aggregate.Key) (tables.ReplayedAggregate, error) {
	if agg, cached := b.aggregateCache.Get(rowID); cached {
		return agg, nil
	}

	agg := tables.NewReplayedAggregate(key)
	if err := b.writeCommits(ctx); err != nil { // the replay must see the buffered commits too
		return agg, err
	}

	// tables.Fold replays the commits and calls a filter for each event. This filter accepts every event, and only
	// collects the history of a decision's voting rule.
	noteRuleChanges := func(seq uint64, event *eventv1.Event) bool {
		agg.RuleHistory.Note(seq, event)
		return true
	}
	err := tables.Fold(ctx, b.tx, rowID, agg.Aggregate, tables.NoSeqLimit, noteRuleChanges)
	if err == nil {
		b.aggregateCache.Add(rowID, agg)
	}

	return agg, err
}

// unixMilli returns t in unix ms, or 0 for the zero time.
func unixMilli(t time.Time) int64 {
	if t.IsZero() {
		return 0
	}

	return t.UnixMilli()
}

// writeFilterAttributes writes to the table "facet". It does nothing for an aggregate that has no such attributes.
func (b *batch) writeFilterAttributes(ctx context.Context, rowID int64, agg *aggregate.Aggregate) error {
	var scope, area, stage, sessionKind int32
	var openedAt int64
	var strictAttended, broadAttended string

	switch agg.Kind {
	case aggregate.Initiative:
		scope, area, stage = int32(agg.Initiative.Scope), int32(agg.Initiative.Area), int32(agg.Initiative.Stage)
	case aggregate.Session:
		sessionKind, openedAt = int32(agg.Session.Kind), unixMilli(agg.Session.OpenedAt)
		strictAttended = evidence.UsersAttended(agg.Session, evidence.Strict)
		broadAttended = evidence.UsersAttended(agg.Session, evidence.Broad)

	default:
		return nil
	}

	return sqlq.On(ctx, b.tx).Exec(`INSERT OR REPLACE INTO facet
		(aggregate, key, initiative, scope, area, stage, kind, opened_at, strict_attended, broad_attended)
		VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`,
		rowID, agg.ID, tables.InitiativeID(agg.ID), scope, area, stage, sessionKind, openedAt,
		strictAttended, broadAttended,
	)
}
