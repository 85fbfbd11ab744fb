package views

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"sort"
	"strconv"
	"sync"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/projection"
	"tavolo/pkg/sqlite"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Responses from the record as it was known at an instant. They use separate tables that hold the log up to the last
// commit recorded by then. The code that reads them is the same as for the current tables, so both compute figures
// alike. past.go selects by the time of the events instead, in either set of tables.

const (
	// maxKnownTables is the maximum number of such table sets, each for one workspace at one commit. The least recently
	// used one is removed first.
	maxKnownTables = 128
	// minimumAge is the minimum age of an instant before it is answered, because a commit gets its timestamp shortly
	// before it is stored.
	minimumAge = 2 * time.Second
	// maxCuts is the maximum number of cached instants with their last commit.
	maxCuts = 4096
)

// pastTables holds the table sets for past states of the record. They are stored next to the current tables and deleted
// at each start.
type pastTables struct {
	dir         string
	slots       chan struct{}
	lastCommits *lru.Cache[instantIn, uint64]

	mu   sync.Mutex // guards kept and its contents
	kept map[cutoff]*knownTables
}

// instantIn is an instant in a workspace, in unix ns.
type instantIn struct {
	workspace string
	at        int64
}

// cutoff is a workspace up to a commit.
type cutoff struct {
	workspace string
	upTo      uint64
}

type knownTables struct {
	made    chan struct{} // closed when shelf or err is set
	shelf   *workspaceStore
	err     error
	readers int
	asked   time.Time
}

func newEarlier(dir string) (*pastTables, error) {
	cuts, err := lru.New[instantIn, uint64](maxCuts)
	if err != nil {
		return nil, err
	}

	dir = filepath.Join(dir, "known")
	return &pastTables{
		dir: dir, slots: make(chan struct{}, runtime.GOMAXPROCS(0)), lastCommits: cuts, kept: map[cutoff]*knownTables{},
	}, os.RemoveAll(dir)
}

// requestedKnowledge returns the workspace of a request ("" for all) and its known_at, or nil if it asks for the
// current knowledge.
func requestedKnowledge(q proto.Message) (ws string, at *timestamppb.Timestamp) {
	switch q := q.(type) {
	case *apiv1.ListRolesRequest:
		return q.Workspace, q.KnownAt
	case *apiv1.SummariseRolesRequest:
		return q.Decisions.GetWorkspace(), q.Decisions.GetKnownAt()
	case *apiv1.WhyRequest:
		return q.Workspace, q.KnownAt
	case *apiv1.GetDecisionRequest:
		return q.Workspace, q.KnownAt
	case *apiv1.ListWorkspacesRequest:
		return "", q.KnownAt
	case *apiv1.CompareRolesRequest:
		if q.First.GetWorkspace() == q.Second.GetWorkspace() {
			ws = q.First.GetWorkspace()
		}
		return ws, q.First.GetPeriod().GetKnownAt()
	case interface {
		GetWorkspace() string
		GetPeriod() *apiv1.EvidencePeriod
	}:
		return q.GetWorkspace(), q.GetPeriod().GetKnownAt()
	}

	return "", nil
}

// withKnownAt answers a request from an earlier state of knowledge if the request has known_at.
func withKnownAt[Q, A proto.Message](
	v *Views, answer func(*Views, context.Context, Q) (A, error),
) func(context.Context, Q) (A, error) {
	return func(ctx context.Context, q Q) (none A, err error) {
		ws, at := requestedKnowledge(q)
		if at == nil {
			return answer(v, ctx, q)
		}
		then, done, err := v.asKnownAt(ctx, ws, at.AsTime())
		if err != nil {
			return none, err
		}
		defer done()
		return answer(then, ctx, q)
	}
}

// knownAt returns the instant of knowledge that a response reports.
func (v *Views) knownAt() *timestamppb.Timestamp { return timestamppb.New(v.clock().UTC()) }

// today returns the views of the current record. Refusals of consent apply from now on, whichever past state is
// read.
func (v *Views) today() *Views {
	if v.present != nil {
		return v.present
	}
	return v
}

// asKnownAt returns the views as the record was known at an instant, for one workspace or for all (""). It uses the
// current time for a future instant. The caller must call done to release them.
func (v *Views) asKnownAt(ctx context.Context, ws string, at time.Time) (then *Views, done func(), err error) {
	if now := v.clock(); at.Sub(now) > minimumAge {
		at = now.Add(-minimumAge)
	} else if soon := at.Add(minimumAge).Sub(now); soon > 0 {
		select {
		case <-time.After(soon):
		case <-ctx.Done():
			return nil, nil, ctx.Err()
		}
	}

	workspaces, err := v.ready(ctx, ws, 0, false)
	if err != nil {
		return nil, nil, err
	}

	then = &Views{conn: v.conn, log: v.log, logger: v.logger, ctx: v.ctx, partitions: v.partitions, readings: v.readings,
		joined: v.joined, judged: v.judged, largeFolds: v.largeFolds,
		clock: func() time.Time { return at }, present: v, stores: map[string]*workspaceStore{}, upTo: map[string]uint64{}}
	var taken []cutoff

	done = func() {
		for _, e := range taken {
			v.earlier.release(e)
		}
	}

	for _, ws := range workspaces {
		upTo, err := v.lastCommitBy(ctx, ws, at)
		if err != nil {
			done()
			return nil, nil, err
		}
		if upTo > 0 {
			then.upTo[ws] = upTo
			taken = append(taken, cutoff{ws, upTo})
			v.acquire(cutoff{ws, upTo}) // all table sets are built concurrently
		}
	}

	for _, e := range taken {
		t := v.earlier.of(e)
		select {
		case <-t.made:
		case <-ctx.Done():
			done()
			return nil, nil, decider.Refuse("evidence/being-prepared")
		}

		if t.err != nil {
			done()
			return nil, nil, t.err
		}

		then.stores[e.workspace] = t.shelf
	}

	return then, done, nil
}

// readyPast is ready for an earlier state of knowledge.
func (v *Views) readyPast(ws string) ([]string, error) {
	var all []string
	for known := range v.upTo {
		if ws == "" || ws == known {
			all = append(all, known)
		}
	}

	if ws != "" && len(all) == 0 {
		return nil, decider.Refuse("evidence/nothing-known", "when", v.clock().UTC().Format(time.RFC3339))
	}

	slices.Sort(all)
	return all, nil
}

// lastCommitBy returns the last commit of a workspace recorded by an instant, or 0. It searches in the log, because
// recording times never decrease.
func (v *Views) lastCommitBy(ctx context.Context, ws string, at time.Time) (uint64, error) {
	key := instantIn{ws, at.UnixNano()}
	if seq, ok := v.earlier.lastCommits.Get(key); ok {
		return seq, nil
	}

	last, err := v.log.Last(ctx, ws)
	if err != nil {
		return 0, err
	}

	upTo := uint64(sort.Search(int(last), func(n int) bool {
		for r, cannot := range v.log.Read(ctx, ws, uint64(n)+1, uint64(n)+1) {
			if err = errors.Join(err, cannot); cannot == nil {
				return r.Commit.GetRecordedAt().AsTime().After(at)
			}
		}
		return false
	}))

	if err == nil {
		v.earlier.lastCommits.Add(key, upTo)
	}

	return upTo, err
}

func (e *pastTables) of(key cutoff) *knownTables {
	e.mu.Lock()
	defer e.mu.Unlock()
	return e.kept[key]
}

// acquire builds a table set if it does not exist, and keeps it until release.
func (v *Views) acquire(key cutoff) {
	e := v.earlier
	e.mu.Lock()
	defer e.mu.Unlock()

	t := e.kept[key]
	if t == nil {
		t = &knownTables{made: make(chan struct{})}
		e.kept[key] = t
		v.tasks.Go(func() {
			e.slots <- struct{}{}
			defer func() { <-e.slots }()
			t.shelf, t.err = v.makeTables(v.ctx, key)
			close(t.made)
		})
	}

	t.readers++
	t.asked = time.Now()
}

func (e *pastTables) release(key cutoff) {
	e.mu.Lock()
	defer e.mu.Unlock()

	e.kept[key].readers--
	for {
		var oldest *cutoff
		for k, t := range e.kept {
			if t.readers > 0 || !t.done() {
				continue
			}
			if t.err != nil { // the next request tries again
				delete(e.kept, k)
				continue
			}
			if oldest == nil || t.asked.Before(e.kept[*oldest].asked) {
				oldest = &k
			}
		}

		if len(e.kept) <= maxKnownTables || oldest == nil {
			return
		}

		_ = e.kept[*oldest].shelf.db.Close() // unused, and the log still has all of its data
		_ = removeTables(e.dir, oldest.file())
		delete(e.kept, *oldest)
	}
}

func (t *knownTables) done() bool {
	select {
	case <-t.made:
		return true
	default:
		return false
	}
}

// close removes all table sets. It must run after the last request.
func (e *pastTables) close() error {
	e.mu.Lock()
	defer e.mu.Unlock()

	var all error
	for _, t := range e.kept {
		if t.done() && t.err == nil {
			all = errors.Join(all, t.shelf.db.Close())
		}
	}

	clear(e.kept)
	return errors.Join(all, os.RemoveAll(e.dir))
}

func (k cutoff) file() string { return k.workspace + "-" + strconv.FormatUint(k.upTo, 10) }

// makeTables builds the tables of a workspace up to a commit: as a copy of the current ones if they are at that
// commit, otherwise from the log.
func (v *Views) makeTables(ctx context.Context, key cutoff) (*workspaceStore, error) {
	db, err := v.copyTables(ctx, key)
	if err != nil {
		return nil, err
	}

	if db == nil {
		if db, err = openDB(v.earlier.dir, key.file()); err != nil {
			return nil, err
		}
		if err := projection.RebuildTo(ctx, v.log, key.workspace, db, viewOf(newProjector()), key.upTo); err != nil {
			return nil, errors.Join(err, db.Close(), removeTables(v.earlier.dir, key.file()))
		}
	}

	folds, err := lru.New[int64, *aggregate.Aggregate](maxFolds / 8)
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}

	return &workspaceStore{db: db, folds: folds}, nil
}

// copyTables returns a copy of the current tables, or nil if they are at another commit.
func (v *Views) copyTables(ctx context.Context, key cutoff) (*sqlite.DB, error) {
	if v.sequence(key.workspace) != key.upTo {
		return nil, nil
	}
	if err := os.MkdirAll(v.earlier.dir, 0o700); err != nil {
		return nil, err
	}
	if err := sqlite.Copy(ctx, filepath.Join(v.dir, key.workspace+".db"), filepath.Join(v.earlier.dir, key.file()+".db")); err != nil {
		return nil, err
	}

	db, err := openDB(v.earlier.dir, key.file())
	if err != nil {
		return nil, errors.Join(err, removeTables(v.earlier.dir, key.file()))
	}

	var at uint64
	err = db.Read().QueryRowContext(ctx, `SELECT seq FROM projection_position WHERE view = ? AND workspace = ?`, viewName, key.workspace).Scan(&at)
	if err == nil && at == key.upTo {
		return db, nil
	}

	return nil, errors.Join(err, db.Close(), removeTables(v.earlier.dir, key.file()))
}
