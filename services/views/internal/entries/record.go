package entries

import (
	"cmp"
	"context"
	"errors"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/domain/workspace"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// entryRecord holds a decision and its related aggregates as they were just after the commit of a feed entry.
type entryRecord struct {
	entryRow
	commit     *eventv1.Commit
	vote       *decision.State
	agendaItem *item.State
	meeting    *session.State
	// group is the initiative. Its title, scope, area and stage are as of the entry's commit. Its member list may be
	// newer, unless the voting rule names someone outside the electorate.
	group      *initiative.State
	department *workspace.State

	roleCase   *role.Case // nil until the roles are judged
	judgements []role.Judgement
}

// recordReader loads the aggregates for the feed entries of one request. If an aggregate did not change between two
// entries, both entries share its state. This avoids replaying a long-lived initiative for each entry.
type recordReader struct {
	ws *store.Workspace
	// aggregates caches the most recently loaded state of each aggregate.
	aggregates map[aggregate.Key]stateUpTo
}

// stateUpTo is the state of an aggregate after all commits up to the log sequence seq.
type stateUpTo struct {
	*aggregate.Aggregate
	seq int64
}

func newRecordReader(ws *store.Workspace) *recordReader {
	return &recordReader{ws: ws, aggregates: map[aggregate.Key]stateUpTo{}}
}

// stateAt returns a state of an aggregate in which the fields that the caller needs are as they were at the log
// sequence seq. lastChange must return the sequence of the last commit that changed those fields.
func (rr *recordReader) stateAt(
	ctx context.Context, key aggregate.Key, seq int64, lastChange func(*aggregate.Aggregate) uint64,
) (*aggregate.Aggregate, error) {
	cached := rr.aggregates[key]
	if cached.seq < seq { // nothing is cached, or the cached state is too old
		current, err := rr.ws.Loader(ctx)(key)
		if err != nil {
			return current, err
		}
		cached = stateUpTo{current, tables.Latest}
	}

	// A newer state serves as well, unless the fields changed after seq. In that case, replay the aggregate up to seq.
	if int64(lastChange(cached.Aggregate)) > seq {
		earlier, err := rr.ws.Fold(ctx, key, seq, nil)
		if err != nil {
			return cached.Aggregate, err
		}
		cached = stateUpTo{earlier, seq}
	}

	rr.aggregates[key] = cached
	return cached.Aggregate, nil
}

func lastCommit(agg *aggregate.Aggregate) uint64 { return agg.Seq }

// lastDescriptionChange returns the log sequence of the last commit that changed an initiative's title, scope, area or
// stage.
func lastDescriptionChange(agg *aggregate.Aggregate) uint64 { return agg.Initiative.DescribedSeq }

// readAll returns the records of entries, in the same order.
func (rr *recordReader) readAll(ctx context.Context, rows []entryRow) ([]*entryRecord, error) {
	records := make([]*entryRecord, len(rows))
	for i, row := range rows {
		records[i] = &entryRecord{entryRow: row, commit: &eventv1.Commit{}}
	}

	// Load the latest entry first, because an earlier entry can often reuse the aggregates of a later one.
	latestFirst := func(a, b *entryRecord) int { return cmp.Compare(b.seq, a.seq) }
	for _, record := range slices.SortedFunc(slices.Values(records), latestFirst) {
		if err := rr.read(ctx, record); err != nil {
			return nil, err
		}
	}

	return records, nil
}

// read loads into r the commit of a feed entry, and the related aggregates as they were at that commit.
func (rr *recordReader) read(ctx context.Context, r *entryRecord) (errs error) {
	// load replays an aggregate only if lastChange reports a relevant change after the entry's commit.
	load := func(kind aggregate.Kind, id string, lastChange func(*aggregate.Aggregate) uint64) *aggregate.Aggregate {
		state, err := rr.stateAt(ctx, aggregate.Key{Kind: kind, ID: id}, r.seq, lastChange)
		errs = errors.Join(errs, err)
		return state
	}

	initiativeID, sessionID, _ := decision.Split(r.decisionID)
	r.vote = load(aggregate.Decision, r.decisionID, lastCommit).Decision
	r.agendaItem = load(aggregate.Item, r.vote.Item, lastCommit).Item
	r.meeting = load(aggregate.Session, sessionID, lastCommit).Session
	r.department = load(aggregate.Workspace, rr.ws.ID, lastCommit).Workspace
	// Replaying the group is expensive. Its past member list is needed only if the voting rule names a person outside
	// the electorate. Otherwise only changes to its description, such as its title, are relevant.
	if ruleMentionsNonElector(r.vote) {
		r.group = load(aggregate.Initiative, initiativeID, lastCommit).Initiative
	} else {
		r.group = load(aggregate.Initiative, initiativeID, lastDescriptionChange).Initiative
	}

	const query = `SELECT body FROM record WHERE aggregate = ? AND seq = ?`
	var body []byte
	err := tables.SQL("read commit of feed entry", query, r.decisionRowID, r.seq).Scan(ctx, rr.ws.DB, &body)
	return errors.Join(errs, err, proto.Unmarshal(body, r.commit))
}

// ruleMentionsNonElector reports whether the decision's rule gives a special right, such as a veto, to a person outside
// the electorate. That person's constituency must then be looked up in the group's member list.
func ruleMentionsNonElector(vote *decision.State) bool {
	rule := vote.Charter.GetRule()
	privileged := slices.Concat(rule.GetVeto(), rule.GetRequiresFor(), []string{rule.GetChair(), rule.GetHolder()})
	return slices.ContainsFunc(privileged, func(id string) bool { return id != "" && vote.ElectorOf(id) == nil })
}
