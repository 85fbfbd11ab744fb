package views

import (
	"context"
	"database/sql"
	"errors"
	"math"
	"slices"
	"strings"

	lru "github.com/hashicorp/golang-lru/v2"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/power"
	"tavolo/pkg/eventlog"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// The projector turns commits into tables. At the end of each batch it derives the roles of every changed decision
// again.

const (
	// maxProjectorFolds is the maximum number of folds cached between batches.
	maxProjectorFolds = 2048
	// idleFolds is how many of them remain after the initial read of a workspace: enough for a running meeting.
	idleFolds = 64
)

// projector caches recent folds. Only one transaction uses it at a time; if one fails, the caches are cleared.
type projector struct {
	folds *lru.Cache[int64, folded]
	ids   *lru.Cache[string, int64]
	// votes is the time of the first vote by initiative; came is the time at which a person last joined the roll
	// (enrol.go).
	votes, lastEnrolments map[string]int64
	// roll is the latest declared constituency of each person (enrol.go).
	roll *lru.Cache[string, lastConstituency]
	// games caches the power games of voting rules, because a group mostly decides by the same rule.
	games *power.Memo
	// created are the aggregates whose first commit is in the batch. open are decisions without stored roles, so that
	// a ballot does not have to delete any.
	created, open map[int64]bool
	// touched are the initiatives changed by the last batch, for notifying clients.
	touched []string
	// notable marks those with changes other than the frequent actions of many people (see gesture).
	notable map[string]bool
	// destroyedKeys are the keys that the last batch marked for destruction, because their words were corrected or
	// withdrawn.
	destroyedKeys [][]byte
	// unwritten are the rows of folded commits that are not in the table yet. One statement inserts many of them.
	unwritten []any
}

// folded is an aggregate and, for a decision, the history of its charters.
type folded struct {
	*aggregate.Aggregate
	charters *evidence.Charters
}

func newProjector() *projector {
	folds, err := lru.New[int64, folded](maxProjectorFolds)
	if err != nil {
		panic(err) // only for a size that is not positive
	}

	ids, err := lru.New[string, int64](4 * maxProjectorFolds)
	if err != nil {
		panic(err)
	}

	roll, err := lru.New[string, lastConstituency](4 * maxProjectorFolds)
	if err != nil {
		panic(err)
	}

	return &projector{
		folds: folds, ids: ids, votes: map[string]int64{}, lastEnrolments: map[string]int64{}, open: map[int64]bool{},
		roll: roll, games: &power.Memo{},
	}
}

// shrink drops the folds left by reading a long log, except for the latest. Dropped folds are read from their commits
// when needed, even within a batch.
func (p *projector) shrink(keep int) {
	p.folds.Resize(keep)
	p.folds.Resize(maxProjectorFolds)
}

// clearCaches clears all caches after a failed transaction, because they contain its changes.
func (p *projector) clearCaches() {
	p.folds.Purge()
	p.ids.Purge()
	p.roll.Purge()
	clear(p.votes)
	clear(p.lastEnrolments)
	clear(p.open)
}

// isFrequent reports whether many people in a meeting cause this event within seconds. The other events of its commit
// follow from it.
func isFrequent(e *eventv1.Event) bool {
	switch e.Fact.(type) {
	case *eventv1.Event_BallotCast, *eventv1.Event_AdviceGiven, *eventv1.Event_HandRaised, *eventv1.Event_HandLowered, *eventv1.Event_ParticipantSeated, *eventv1.Event_ParticipantLeft:
		return true
	}
	return false
}

// apply projects a batch of commits.
func (p *projector) apply(asked context.Context, tx *sql.Tx, _ string, batch []eventlog.Recorded) (err error) {
	defer func() {
		if err != nil {
			p.clearCaches()
		}
	}()

	// The driver starts a goroutine for each statement with a cancellable context, which costs more than most
	// statements. So the loop checks for cancellation instead.
	ctx := context.WithoutCancel(asked)
	stirred := newBatchChanges()
	p.touched, p.destroyedKeys, p.notable, p.created, p.unwritten = nil, nil, map[string]bool{}, map[int64]bool{}, p.unwritten[:0]
	var last aggregate.Key // the previous commit's aggregate; most commits have the same one
	var id int64
	var a folded

	for _, r := range batch {
		if err := asked.Err(); err != nil {
			return err
		}

		key := aggregate.Key{Kind: aggregate.Kind(r.Commit.Aggregate), ID: r.Commit.AggregateId}
		if key != last {
			if id, err = p.rowID(ctx, tx, key, r); err != nil {
				return err
			}
			if a, err = p.folded(ctx, tx, id, key); err != nil {
				return err
			}
			last = key
		}

		p.unwritten = append(p.unwritten, id, int64(r.Seq), r.Data)
		if err := a.Apply(r.Seq, r.Commit); err != nil {
			return err
		}

		for _, e := range r.Commit.Events {
			a.charters.Note(r.Seq, e)
		}

		if home, ok := key.InitiativeKey(); ok {
			if !slices.Contains(p.touched, home.ID) {
				p.touched = append(p.touched, home.ID)
			}
			p.notable[home.ID] = p.notable[home.ID] || !slices.ContainsFunc(r.Commit.Events, isFrequent) ||
				entryKind(r.Commit) != feedv1.EntryKind_ENTRY_KIND_UNSPECIFIED
		}

		if err := p.storeDestroyedKeys(ctx, tx, r.Commit); err != nil {
			return err
		}

		stirred.note(id, a.Aggregate, r.Seq, r.Commit)
		if err := p.collectChanged(ctx, tx, id, a.Aggregate, r.Commit, stirred); err != nil {
			return err
		}
		if err := p.storeEntry(ctx, tx, id, a.Aggregate, r); err != nil {
			return err
		}
		if err := writeFacet(ctx, tx, id, a.Aggregate); err != nil {
			return err
		}
	}

	if err := p.writeRecord(ctx, tx); err != nil {
		return err
	}
	if err := errors.Join(writePulses(ctx, tx, stirred.pulses), p.writeParts(ctx, tx, stirred.parts)); err != nil {
		return err
	}

	return p.judge(ctx, tx, sorted(stirred.dirty), stirred.parts)
}

// recordsAtOnce are the batch sizes for inserting commits, largest first, with a prepared statement for each.
var recordsAtOnce = [...]struct {
	commits   int
	statement string
}{{50, insertRecords(50)}, {10, insertRecords(10)}, {1, insertRecords(1)}}

func insertRecords(n int) string {
	const row = "(?, ?, ?)"
	return `INSERT INTO record (aggregate, seq, body) VALUES ` + row + strings.Repeat(", "+row, n-1)
}

// writeRecord inserts the rows of folded commits. Call it before folding an aggregate from the table.
func (p *projector) writeRecord(ctx context.Context, tx *sql.Tx) error {
	const columns = 3
	rows := p.unwritten
	p.unwritten = p.unwritten[:0]

	for _, some := range recordsAtOnce {
		for ; len(rows) >= some.commits*columns; rows = rows[some.commits*columns:] {
			if _, err := tx.ExecContext(ctx, some.statement, rows[:some.commits*columns]...); err != nil {
				return err
			}
		}
	}

	return nil
}

func sorted(set map[int64]bool) []int64 {
	var ids []int64
	for id := range set {
		ids = append(ids, id)
	}
	slices.Sort(ids)
	return ids
}

// rowID returns the row id of an aggregate, which is the sequence of its first commit. r is that commit for a new
// aggregate; without r, the aggregate must exist.
func (p *projector) rowID(ctx context.Context, tx *sql.Tx, key aggregate.Key, r eventlog.Recorded) (int64, error) {
	name := string(key.Kind) + "/" + key.ID
	if id, ok := p.ids.Get(name); ok {
		return id, nil
	}

	id, err := int64(0), sql.ErrNoRows
	if r.Commit.GetVersion() != 1 { // an aggregate's first commit needs no lookup
		err = tx.QueryRowContext(ctx, `SELECT id FROM aggregate WHERE kind = ? AND key = ?`, string(key.Kind), key.ID).Scan(&id)
	}

	if errors.Is(err, sql.ErrNoRows) && r.Seq > 0 {
		id = int64(r.Seq)
		_, err = tx.ExecContext(ctx, `INSERT INTO aggregate (id, kind, key) VALUES (?, ?, ?)`, id, string(key.Kind), key.ID)
		p.created[id] = true
		p.folds.Add(id, folded{aggregate.ToRead(key), &evidence.Charters{}})
	}

	if err == nil {
		p.ids.Add(name, id)
	}

	return id, err
}

// folded returns the fold of an aggregate, from the cache or from its commits.
func (p *projector) folded(ctx context.Context, tx *sql.Tx, id int64, key aggregate.Key) (folded, error) {
	if a, ok := p.folds.Get(id); ok {
		return a, nil
	}

	f, err := folded{charters: &evidence.Charters{}}, p.writeRecord(ctx, tx)
	if err != nil {
		return f, err
	}

	if f.Aggregate, err = foldRecord(ctx, tx, id, key, func(seq uint64, e *eventv1.Event) bool {
		f.charters.Note(seq, e)
		return true
	}); err == nil {
		p.folds.Add(id, f)
	}

	return f, err
}

func (p *projector) fold(ctx context.Context, tx *sql.Tx, id int64, key aggregate.Key) (*aggregate.Aggregate, error) {
	f, err := p.folded(ctx, tx, id, key)
	return f.Aggregate, err
}

// querier is a transaction or the pool of readers.
type querier interface {
	QueryContext(ctx context.Context, query string, args ...any) (*sql.Rows, error)
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}

// keeping selects events by the sequence of their commit. It is called in log order.
type keeping func(seq uint64, e *eventv1.Event) bool

// foldRecord folds an aggregate from its stored commits. keep selects events; nil keeps all.
func foldRecord(ctx context.Context, q querier, id int64, key aggregate.Key, keep keeping) (*aggregate.Aggregate, error) {
	return foldUpTo(ctx, q, id, key, math.MaxInt64, keep)
}

// foldUpTo is foldRecord for the commits up to a sequence.
func foldUpTo(ctx context.Context, q querier, id int64, key aggregate.Key, seq int64, keep keeping) (*aggregate.Aggregate, error) {
	a := aggregate.ToRead(key)
	if err := applyRecord(ctx, q, id, a, seq, keep); err != nil {
		return nil, err
	}
	return a, nil
}

// applyRecord applies the stored commits that follow an aggregate's last one, up to a sequence.
func applyRecord(ctx context.Context, q querier, id int64, a *aggregate.Aggregate, upTo int64, keep keeping) error {
	rows, err := q.QueryContext(
		ctx, `SELECT seq, body FROM record WHERE aggregate = ? AND seq > ? AND seq <= ? ORDER BY seq`, id, int64(a.Seq), upTo,
	)
	if err != nil {
		return err
	}
	defer func() { _ = rows.Close() }()

	for rows.Next() {
		var seq int64
		var body []byte
		if err := rows.Scan(&seq, &body); err != nil {
			return err
		}
		if _, err := applyStored(a, uint64(seq), body, keep); err != nil {
			return err
		}
	}

	return rows.Err()
}

// applyStored applies a stored commit to an aggregate, and returns the commit with the selected events.
func applyStored(a *aggregate.Aggregate, seq uint64, body []byte, keep keeping) (*eventv1.Commit, error) {
	c := &eventv1.Commit{}
	if err := proto.Unmarshal(body, c); err != nil {
		return nil, err
	}
	if keep != nil {
		c.Events = slices.DeleteFunc(c.Events, func(e *eventv1.Event) bool { return !keep(seq, e) })
	}

	return c, a.Apply(seq, c)
}

// collectChanged collects the decisions whose roles a commit may change: the decision itself, those of the session, and
// those on the item that a contribution can still affect. A contribution does not affect decisions of earlier meetings,
// so the cost for long-lived items stays constant. Frequent events such as raised hands, unfinished turns and pauses
// affect no decision. a is the fold including the commit.
func (p *projector) collectChanged(
	ctx context.Context, tx *sql.Tx, id int64, a *aggregate.Aggregate, c *eventv1.Commit, stirred *batchChanges,
) error {
	dirty := stirred.dirty
	switch a.Kind {
	case aggregate.Initiative:
		// Open votes count people, not participants.
		if slices.ContainsFunc(c.Events, func(e *eventv1.Event) bool {
			return e.GetSeatsMerged() != nil || e.GetSeatsSplit() != nil
		}) {
			if err := collect(
				ctx, tx, dirty, `SELECT aggregate FROM decision WHERE initiative = ? AND phase = ?`, a.ID, int(decision.Open),
			); err != nil {
				return err
			}
		}
		return p.enrol(ctx, tx, a.ID, a.Seq, c, dirty)
	case aggregate.Decision:
		dirty[id] = true
		home, _, _ := decision.Split(a.ID)
		return p.noteVote(ctx, tx, home, c, stirred)
	case aggregate.Session:
		home, _ := a.InitiativeKey()
		if err := p.enrol(ctx, tx, home.ID, a.Seq, c, dirty); err != nil {
			return err
		}
		if p.created[id] { // the decisions of a new session are in this batch, too
			return nil
		}
		if err := collect(ctx, tx, dirty, `SELECT aggregate FROM decision WHERE session = ? AND kind <> ?`, a.ID, int32(a.Session.Kind)); err != nil {
			return err
		}
		if slices.ContainsFunc(c.Events, affectsRoles) {
			return collect(ctx, tx, dirty, `SELECT aggregate FROM decision WHERE session = ?`, a.ID)
		}
	case aggregate.Item:
		for _, e := range c.Events {
			in, at := "", unixMilli(e.OccurredAt.AsTime())
			switch said := e.Fact.(type) {
			case *eventv1.Event_ContributionRecorded:
				in = said.ContributionRecorded.Session
			case *eventv1.Event_ContributionsCorrected:
				in = said.ContributionsCorrected.Session
			case *eventv1.Event_ContributionWorded:
				w := said.ContributionWorded
				// a changed kind counts from the time of the contribution.
				if c := withChangedKind(a.Item.In(w.Session), w.Number, a.Seq); c != nil {
					in, at = c.Session, unixMilli(c.At)
				}
			case *eventv1.Event_ItemDescribed:
				if err := collect(ctx, tx, dirty, `SELECT aggregate FROM decision WHERE item = ?`, id); err != nil {
					return err
				}
			}

			if in == "" {
				continue
			}
			if err := collect(ctx, tx, dirty, `SELECT aggregate FROM decision WHERE item = ? AND (closed_at >= ? OR session = ?)`, id, at, in); err != nil {
				return err
			}
		}
	}

	return nil
}

// affectsRoles reports whether an event of a session can affect a role. Attendance can; announcements cannot.
func affectsRoles(e *eventv1.Event) bool {
	switch e.Fact.(type) {
	case *eventv1.Event_SessionDescribed, *eventv1.Event_CurrentItemSet, *eventv1.Event_SessionPaused, *eventv1.Event_SessionResumed, *eventv1.Event_MinutesApproved,
		*eventv1.Event_VoteBegun, *eventv1.Event_SessionCalledOff, *eventv1.Event_ClarityAsked, *eventv1.Event_ClarityGiven, *eventv1.Event_CircleBegun,
		*eventv1.Event_CircleAnswered, *eventv1.Event_TemperatureTaken, *eventv1.Event_WritingBegun, *eventv1.Event_NoteWritten, *eventv1.Event_WritingEnded, *eventv1.Event_TutorCalled, *eventv1.Event_DocumentAdded, *eventv1.Event_DocumentWithdrawn, *eventv1.Event_DocumentHidden, *eventv1.Event_DocumentForgotten,
		*eventv1.Event_DatesAsked, *eventv1.Event_DatesAnswered, *eventv1.Event_DatesAnswerTakenBack, *eventv1.Event_DatesAnswerMerged, *eventv1.Event_DateChosen, *eventv1.Event_DatesEnded:
		return false
	}

	return true
}

// withChangedKind returns a contribution if the commit changed its kind, and nil if it only changed its words.
func withChangedKind(said []item.Contribution, number uint32, seq uint64) *item.Contribution {
	for i := range said {
		if said[i].Number == number && said[i].SortedSeq == seq {
			return &said[i]
		}
	}
	return nil
}

func collect(ctx context.Context, tx *sql.Tx, into map[int64]bool, query string, args ...any) error {
	rows, err := tx.QueryContext(ctx, query, args...)
	if err != nil {
		return err
	}
	defer func() { _ = rows.Close() }()

	for rows.Next() {
		var id int64
		if err := rows.Scan(&id); err != nil {
			return err
		}
		into[id] = true
	}

	return rows.Err()
}

// existing returns the row id and the fold of an existing aggregate.
func (p *projector) existing(ctx context.Context, tx *sql.Tx, key aggregate.Key) (int64, *aggregate.Aggregate, error) {
	id, err := p.rowID(ctx, tx, key, eventlog.Recorded{})
	if err != nil {
		return 0, nil, err
	}
	a, err := p.fold(ctx, tx, id, key)
	return id, a, err
}
