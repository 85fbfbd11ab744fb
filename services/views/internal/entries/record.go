package entries

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/domain/workspace"
	"tavolo/pkg/storage/sqlq"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/entrycontent"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// decisionSnapshot holds a decision and its related aggregates as they were just after the commit of a feed entry.
// The agenda item and the meeting are as they were at the entry's release.
type decisionSnapshot struct {
	entryRow
	commit     *eventv1.Commit
	vote       *decision.State
	agendaItem *item.State
	meeting    *session.State
	// group is the working group (initiative) that took the decision. Only its title, scope, area and stage are sure to
	// be as of the entry's commit, because replaying a group is expensive.
	group      *initiative.State
	department *workspace.State
	// closedBeforeStrike is set for a struck decision, whose state has no day.
	closedBeforeStrike time.Time

	cachedContent *entrycontent.Outcome
}

// snapshotReader loads the aggregates for the feed entries of one request. If an aggregate did not change between two
// entries, both entries share its state. This avoids replaying a long-lived initiative for each entry.
type snapshotReader struct {
	ws *store.Workspace
	// aggregates caches the most recently loaded state of each aggregate.
	aggregates map[aggregate.Key]cachedAggregate
}

// cachedAggregate is the state of an aggregate after all commits up to the log sequence upToSeq.
type cachedAggregate struct {
	*aggregate.Aggregate
	upToSeq int64
}

func newSnapshotReader(ws *store.Workspace) *snapshotReader {
	return &snapshotReader{ws: ws, aggregates: map[aggregate.Key]cachedAggregate{}}
}

// stateAt returns an aggregate as it was at the log sequence seq. To avoid a replay, it may return a newer state if the
// fields that the caller needs have not changed since. lastRelevantSeq must return the sequence of the last commit that
// changed those fields.
func (rr *snapshotReader) stateAt(
	ctx context.Context, key aggregate.Key, seq int64, lastRelevantSeq func(*aggregate.Aggregate) uint64,
) (*aggregate.Aggregate, error) {
	cached := rr.aggregates[key]
	if cached.upToSeq < seq {
		current, err := rr.ws.Loader(ctx)(key)
		if err != nil {
			return current, err
		}
		cached = cachedAggregate{current, tables.NoSeqLimit}
	}

	// A newer state serves as well, unless the fields changed after seq. In that case, replay the aggregate up to seq.
	if int64(lastRelevantSeq(cached.Aggregate)) > seq {
		earlier, err := rr.ws.Fold(ctx, key, seq, nil)
		if err == nil {
			earlier, err = rr.ws.ForReader(ctx, earlier)
		}
		if err != nil {
			return cached.Aggregate, err
		}
		cached = cachedAggregate{earlier, seq}
	}

	rr.aggregates[key] = cached
	return cached.Aggregate, nil
}

func lastCommit(agg *aggregate.Aggregate) uint64 { return agg.Seq }

func lastDescriptionChange(agg *aggregate.Aggregate) uint64 {
	return agg.Initiative.DescriptionChangedSeq
}

func (rr *snapshotReader) readAll(ctx context.Context, rows []entryRow) ([]*decisionSnapshot, error) {
	snapshots := make([]*decisionSnapshot, len(rows))
	for i, row := range rows {
		snapshots[i] = &decisionSnapshot{entryRow: row, commit: &eventv1.Commit{}}
	}

	// Load the latest entry first, because an earlier entry can often reuse the aggregates of a later one.
	latestFirst := func(a, b *decisionSnapshot) int { return cmp.Compare(b.seq, a.seq) }
	for _, snapshot := range slices.SortedFunc(slices.Values(snapshots), latestFirst) {
		if err := rr.read(ctx, snapshot); err != nil {
			return nil, err
		}
	}

	return snapshots, nil
}

func (rr *snapshotReader) read(ctx context.Context, r *decisionSnapshot) (errs error) {
	// loadPast returns an aggregate as of the log sequence r.seq. See stateAt for the parameter lastSeq.
	loadPast := func(kind aggregate.Kind, id string, lastSeq func(*aggregate.Aggregate) uint64) *aggregate.Aggregate {
		state, err := rr.stateAt(ctx, aggregate.Key{Kind: kind, ID: id}, r.seq, lastSeq)
		errs = errors.Join(errs, err)
		return state
	}

	// Roles also depend on who came later, and on what the meeting wrote down while the entry waited.
	loadAtRelease := func(kind aggregate.Kind, id string) *aggregate.Aggregate {
		state, err := rr.stateAt(ctx, aggregate.Key{Kind: kind, ID: id}, max(r.seq, r.releasedSeq), lastCommit)
		errs = errors.Join(errs, err)
		return state
	}

	initiativeID, sessionID, _ := decision.Split(r.decisionID)
	r.vote = loadPast(aggregate.Decision, r.decisionID, lastCommit).Decision
	if r.vote.Phase == decision.Struck {
		before, err := rr.stateAt(ctx, aggregate.Key{Kind: aggregate.Decision, ID: r.decisionID}, r.seq-1, lastCommit)
		r.closedBeforeStrike, errs = before.Decision.ClosedAt, errors.Join(errs, err)
	}
	r.agendaItem = loadAtRelease(aggregate.Item, r.vote.Item).Item
	r.meeting = loadAtRelease(aggregate.Session, sessionID).Session
	r.department = loadPast(aggregate.Workspace, rr.ws.ID, lastCommit).Workspace
	r.group = loadPast(aggregate.Initiative, initiativeID, lastDescriptionChange).Initiative

	const query = `SELECT body FROM record WHERE aggregate = ? AND seq = ?`
	var body []byte
	err := sqlq.On(ctx, rr.ws.DB).Query(query, r.decisionRowID, r.seq).Scan(&body)
	return errors.Join(errs, err, proto.Unmarshal(body, r.commit))
}
