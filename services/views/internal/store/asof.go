package store

import (
	"cmp"
	"context"
	"database/sql"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/storage/sqlq"
	"tavolo/services/views/internal/projector"
	"tavolo/services/views/internal/tables"
)

// History loads aggregates as they were at the time AsOf, for a single request. The tables store each person's role in
// a decision as of today, so a query about the past uses History to recompute the roles.
//
// History caches every aggregate and loads many with one query, because many decisions share a session or an agenda
// item. It is not safe for concurrent use.
type History struct {
	AsOf time.Time

	ws         *Workspace
	isToday    bool
	aggregates map[aggregate.Key]tables.ReplayedAggregate // Aggregate is nil for a key that does not exist
	keyByRow   map[int64]aggregate.Key                    // has only the preloaded aggregates
}

// AsOf returns a view of the workspace that ignores the events that occurred after asOf.
func (w *Workspace) AsOf(asOf time.Time) *History {
	return &History{
		AsOf: asOf, ws: w, aggregates: map[aggregate.Key]tables.ReplayedAggregate{},
		keyByRow: map[int64]aggregate.Key{},
	}
}

// AsToday is AsOf for decisions that no event after asOf concerns. It reads the cached states instead of folding them.
func (w *Workspace) AsToday(asOf time.Time) *History {
	return &History{AsOf: asOf, ws: w, isToday: true}
}

// maxPreloaded is the number of aggregates that one query preloads, not counting the items and sessions that they refer
// to.
const maxPreloaded = 256

// Each calls visit for each index of rowIDs. It preloads the aggregates with these row ids in batches, so that visit
// finds its aggregate in the cache.
func (h *History) Each(ctx context.Context, rowIDs []int64, visit func(i int) error) error {
	for i := range rowIDs {
		if i%maxPreloaded == 0 {
			if err := h.preload(ctx, rowIDs[i:min(i+maxPreloaded, len(rowIDs))]); err != nil {
				return err
			}
		}
		if err := visit(i); err != nil {
			return err
		}
	}

	return nil
}

// preload replaces the cache with the aggregates that have the given row ids, as they were at h.AsOf. For each decision
// among them, it also loads the decision's agenda item and session.
func (h *History) preload(ctx context.Context, rowIDs []int64) error {
	clear(h.aggregates)
	clear(h.keyByRow)

	// The query returns one row per commit, grouped by aggregate. The table "record" holds the commits.
	query := sqlq.On(ctx, h.ws.DB).Query(`WITH wanted (id) AS (SELECT value FROM json_each(?)),
		parent (item, session) AS (SELECT d.item, d.session FROM wanted w JOIN decision d ON d.aggregate = w.id)
		SELECT a.id, a.kind, a.key, r.seq, r.body
		FROM (SELECT id FROM wanted UNION SELECT item FROM parent
			UNION SELECT s.id FROM parent p JOIN aggregate s ON s.kind = 'session' AND s.key = p.session) n
		JOIN aggregate a ON a.id = n.id JOIN record r ON r.aggregate = a.id ORDER BY a.id, r.seq`, JSONList(rowIDs))

	var agg tables.ReplayedAggregate
	var rowID, previousRowID, seq int64
	var kind, key, body sql.RawBytes
	skipLaterEvents := tables.Until(h.AsOf)

	return query.EachInto([]any{&rowID, &kind, &key, &seq, &body}, func() error {
		if rowID != previousRowID {
			previousRowID = rowID
			agg = tables.NewReplayedAggregate(aggregate.Key{Kind: aggregate.Kind(kind), ID: string(key)})
			h.aggregates[agg.Key] = agg
			h.keyByRow[rowID] = agg.Key
		}

		commit, err := tables.Apply(agg.Aggregate, uint64(seq), body, skipLaterEvents)
		for _, event := range commit.GetEvents() {
			agg.RuleHistory.Note(uint64(seq), event)
		}
		return err
	})
}

// Find returns an aggregate as it was at h.AsOf, or nil if it does not exist.
func (h *History) Find(ctx context.Context, kind aggregate.Kind, id string) (*aggregate.Aggregate, error) {
	if h.isToday {
		return h.ws.Find(ctx, kind, id)
	}

	key := aggregate.Key{Kind: kind, ID: id}
	if agg, cached := h.aggregates[key]; cached {
		return h.ws.ForReader(ctx, agg.Aggregate)
	}

	agg, err := h.ws.Fold(ctx, key, tables.NoSeqLimit, tables.Until(h.AsOf))
	if err != nil {
		return nil, err
	}

	h.aggregates[key] = tables.ReplayedAggregate{Aggregate: agg}
	return h.ws.ForReader(ctx, agg)
}

// Case returns the facts from which role.Judge derives each party's role in a decision, such as "was consulted". It
// returns nil if the decision was not closed by h.AsOf.
func (h *History) Case(ctx context.Context, decisionID string) (*role.Case, error) {
	vote, err := h.Find(ctx, aggregate.Decision, decisionID)
	if err != nil || vote == nil {
		return nil, err
	}
	if vote = vote.InFigures(); !decision.Counts(vote.Decision) {
		return nil, nil
	}

	agendaItem, meeting, err := h.itemAndSession(ctx, vote)
	if err != nil {
		return nil, err
	}

	return h.newCase(vote.Decision, agendaItem, meeting), nil
}

func (h *History) newCase(vote *decision.State, agendaItem *item.State, meeting *session.State) *role.Case {
	c := role.NewCase(vote, agendaItem, meeting, h.AsOf)
	c.Games = &h.ws.Reader.Store.Games
	c.Hurried = true // a query postpones slow figures of power, as the projector does
	return c
}

func (h *History) itemAndSession(ctx context.Context, vote *aggregate.Aggregate) (*item.State, *session.State, error) {
	_, sessionID, _ := decision.Split(vote.ID)
	agendaItem, itemErr := h.Find(ctx, aggregate.Item, vote.Decision.Item)
	meeting, sessionErr := h.Find(ctx, aggregate.Session, sessionID)

	empty := &aggregate.Aggregate{} // replaces a missing aggregate; its Item and Session are nil
	agendaItem, meeting = cmp.Or(agendaItem, empty), cmp.Or(meeting, empty)
	return agendaItem.Item, meeting.Session, cmp.Or(itemErr, sessionErr)
}

// ReportSummary returns the facts about one aggregate that statistical reports need, as of h.AsOf. For an agenda item,
// a non-empty sessionID selects its discussion in that session. ReportSummary must be called from the callback of
// History.Each, which preloads the aggregate.
func (h *History) ReportSummary(ctx context.Context, rowID int64, sessionID string) (evidence.Part, error) {
	agg := h.aggregates[h.keyByRow[rowID]]
	switch {
	case agg.Aggregate == nil || agg.Seq == 0:
		return evidence.Part{}, nil
	case agg.Kind != aggregate.Decision:
		return projector.ReportSummary(agg.Aggregate, sessionID), nil
	}
	if agg.Aggregate = agg.InFigures(); !decision.Counts(agg.Decision) {
		return evidence.OfUndecided(agg.Aggregate), nil
	}

	agendaItem, meeting, err := h.itemAndSession(ctx, agg.Aggregate)
	if err != nil {
		return evidence.Part{}, err
	}

	readFirstVoteTime := func() (int64, error) { return projector.FirstVote(ctx, h.ws.DB, tables.InitiativeID(agg.ID)) }
	// Reports point out changes to the voting rule or the membership shortly before the vote.
	recentChanges, err := projector.RecentChanges(ctx, h.ws.DB, agg, readFirstVoteTime)
	if err != nil {
		return evidence.Part{}, err
	}

	roleFacts := h.newCase(agg.Decision, agendaItem, meeting)
	return evidence.OfDecision(agg.Aggregate, agendaItem, meeting, roleFacts, role.Judge(roleFacts), recentChanges), nil
}
