package store

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"runtime"
	"slices"
	"sort"
	"strconv"
	"sync"
	"time"

	lru "github.com/hashicorp/golang-lru/v2"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/projection"
	"tavolo/pkg/sqlite"
	"tavolo/services/views/internal/projector"
	"tavolo/services/views/internal/tables"
)

// This file answers queries with known_at, which must see only the commits that had been recorded by a given time. It
// builds a separate set of tables that ends with the last of those commits. The same code then reads these tables and
// the current tables, so both give figures by the same method.
//
// In contrast, asof.go selects events by the time at which they occurred, and works on either set of tables.

const (
	// maxTableSets is how many point-in-time databases are kept. The least recently used one is removed first.
	maxTableSets = 128
	// minimumAge is how far in the past a query's known_at time must lie before the query is answered. A commit gets
	// its timestamp shortly before it is stored, so the log may still lack commits with a more recent timestamp.
	minimumAge = 2 * time.Second
	// maxInstants is the size of the cache that maps a known_at time to the last commit recorded by then.
	maxInstants = 4096
)

// pastTables manages the point-in-time databases that answer queries about an earlier state of the event log. Their
// files are temporary, and are deleted at each start.
type pastTables struct {
	dir         string
	buildSlots  chan struct{}               // a semaphore that limits how many databases are built at once
	lastCommits *lru.Cache[instant, uint64] // the sequence of the last commit that was recorded by each instant

	mu   sync.Mutex // guards sets, and the fields readers and lastUsed of each set
	sets map[cutoff]*tableSet
}

// instant is the cache key for a point in time in one workspace's event log.
type instant struct {
	workspace string
	unixNano  int64
}

// cutoff is a position in a workspace's event log. It identifies the point-in-time database that ends with that commit.
type cutoff struct {
	workspace string
	seq       uint64
}

func (c cutoff) fileName() string { return c.workspace + "-" + strconv.FormatUint(c.seq, 10) }

// tableSet is a point-in-time database: the read model of one workspace as it was at a cutoff in the event log.
type tableSet struct {
	cutoff
	built    chan struct{} // closed when database or err is set
	database *database
	err      error
	readers  int // the number of queries that are using the database
	lastUsed time.Time
}

func (t *tableSet) isBuilt() bool {
	select {
	case <-t.built:
		return true
	default:
		return false
	}
}

func newPastTables(dir string) *pastTables {
	return &pastTables{
		dir: dir, sets: map[cutoff]*tableSet{},
		buildSlots:  make(chan struct{}, runtime.GOMAXPROCS(0)),
		lastCommits: tables.NewCache[instant, uint64](maxInstants),
	}
}

// AsKnownAt returns a reader that sees only the commits that were recorded by the time knownAt. The reader covers one
// workspace, or all workspaces if workspaceID is empty. If knownAt is nil, it reads the current tables. The caller must
// call release after the last read.
func (s *Store) AsKnownAt(
	ctx context.Context, workspaceID string, knownAt *timestamppb.Timestamp,
) (reader *Reader, release func(), err error) {
	if knownAt == nil {
		return s.Current(), func() {}, nil
	}

	reader = &Reader{Store: s, past: map[string]*Workspace{}}
	if reader.knownAt, err = s.awaitMinimumAge(ctx, knownAt.AsTime()); err != nil {
		return nil, nil, err
	}

	// Each workspace gets a separate database that ends with its last commit up to that time.
	pastDatabases, err := s.acquireAll(ctx, workspaceID, reader.knownAt)
	release = func() {
		for _, set := range pastDatabases {
			s.pastTables.release(set)
		}
	}
	if err != nil {
		release()
		return nil, nil, err
	}

	for _, set := range pastDatabases {
		ws := reader.workspace(set.workspace, set.database)
		ws.cutoff = set.seq
		reader.past[ws.ID] = ws
	}

	return reader, release, nil
}

// awaitMinimumAge makes sure that the log is complete up to knownAt, and returns the time to query. It waits until
// knownAt is at least minimumAge old, because a commit is stored shortly after its timestamp.
func (s *Store) awaitMinimumAge(ctx context.Context, knownAt time.Time) (time.Time, error) {
	now := s.Now()
	if knownAt.Sub(now) > minimumAge { // too far in the future to wait for: use the latest time that is old enough
		return now.Add(-minimumAge), nil
	}

	if delay := knownAt.Add(minimumAge).Sub(now); delay > 0 {
		select {
		case <-time.After(delay):
		case <-ctx.Done():
			return knownAt, ctx.Err()
		}
	}

	return knownAt, nil
}

// acquireAll returns a point-in-time database for the given workspace, or for each workspace if workspaceID is empty.
// It builds missing databases concurrently and waits for them. The caller must release the returned databases, even if
// there is an error.
func (s *Store) acquireAll(ctx context.Context, workspaceID string, knownAt time.Time) (sets []*tableSet, err error) {
	workspaces, err := s.Current().Workspaces(ctx, workspaceID, Freshness{})
	if err != nil {
		return nil, err
	}

	for _, ws := range workspaces {
		seq, err := s.lastCommitRecordedBy(ctx, ws.ID, knownAt)
		if err != nil {
			return sets, err
		}
		if seq > 0 { // 0: the workspace did not exist yet at knownAt
			sets = append(sets, s.acquire(cutoff{workspace: ws.ID, seq: seq}))
		}
	}

	for _, set := range sets {
		select {
		case <-set.built:
		case <-ctx.Done():
			return sets, decider.Refuse("evidence/being-prepared")
		}
		if set.err != nil {
			return sets, set.err
		}
	}

	return sets, nil
}

// pastWorkspaces returns the workspace with the given id as it was at r.knownAt, or all workspaces if id is empty.
func (r *Reader) pastWorkspaces(id string) ([]*Workspace, error) {
	if id == "" {
		byID := func(a, b *Workspace) int { return cmp.Compare(a.ID, b.ID) }
		return slices.SortedFunc(maps.Values(r.past), byID), nil
	}
	if r.past[id] == nil {
		return nil, decider.Refuse(CodeNothingKnown, "when", r.knownAt.UTC().Format(time.RFC3339))
	}

	return []*Workspace{r.past[id]}, nil
}

// CodeNothingKnown is the refusal code for a workspace that did not exist yet at the requested known_at time.
const CodeNothingKnown = "evidence/nothing-known"

// lastCommitRecordedBy returns the sequence of the last commit that was recorded in a workspace by knownAt, or 0 if
// there is none. It uses a binary search, because recording times never decrease along the log.
func (s *Store) lastCommitRecordedBy(ctx context.Context, workspaceID string, knownAt time.Time) (uint64, error) {
	cacheKey := instant{workspace: workspaceID, unixNano: knownAt.UnixNano()}
	if seq, cached := s.pastTables.lastCommits.Get(cacheKey); cached {
		return seq, nil
	}

	commitCount, err := s.log.Last(ctx, workspaceID)
	if err != nil {
		return 0, err
	}

	isRecordedLater := func(index int) bool {
		probeSeq := uint64(index) + 1 // sequences start at 1
		for recorded, readErr := range s.log.Read(ctx, workspaceID, probeSeq, probeSeq) {
			if readErr == nil {
				return recorded.Commit.GetRecordedAt().AsTime().After(knownAt)
			}
			err = errors.Join(err, readErr)
		}
		return false
	}

	// Search returns the number of commits up to knownAt, which equals the sequence of the last of them.
	seq := uint64(sort.Search(int(commitCount), isRecordedLater))
	if err == nil {
		s.pastTables.lastCommits.Add(cacheKey, seq)
	}

	return seq, err
}

// acquire returns the point-in-time database that ends at the given log position. If the database does not exist yet,
// acquire starts to build it in the background. The database is kept at least until the caller releases it.
func (s *Store) acquire(position cutoff) *tableSet {
	past := s.pastTables
	past.mu.Lock()
	defer past.mu.Unlock()

	pastDB := past.sets[position]
	if pastDB == nil {
		pastDB = &tableSet{cutoff: position, built: make(chan struct{})}
		past.sets[position] = pastDB
		s.Go(func(ctx context.Context) {
			past.buildSlots <- struct{}{}
			defer func() { <-past.buildSlots }()
			pastDB.database, pastDB.err = s.buildTables(ctx, position)
			close(pastDB.built)
		})
	}

	pastDB.readers++
	pastDB.lastUsed = time.Now()
	return pastDB
}

// release ends one query's use of a point-in-time database, and then cleans up the databases that no query uses. It
// forgets those whose build failed, and deletes the least recently used ones while there are more than maxTableSets.
func (p *pastTables) release(released *tableSet) {
	p.mu.Lock()
	defer p.mu.Unlock()
	released.readers--

	var unused []*tableSet
	for key, set := range p.sets {
		switch {
		case set.readers > 0 || !set.isBuilt():
			continue
		case set.err != nil: // the next request tries again
			delete(p.sets, key)
		default:
			unused = append(unused, set)
		}
	}

	slices.SortFunc(unused, func(a, b *tableSet) int { return a.lastUsed.Compare(b.lastUsed) })
	for _, set := range unused {
		if len(p.sets) > maxTableSets {
			_ = set.database.db.Close() // errors do not matter, because the data can be rebuilt from the log
			_ = tables.Remove(p.dir, set.fileName())
			delete(p.sets, set.cutoff)
		}
	}
}

// close closes and deletes all point-in-time databases. It must run after the last request.
func (p *pastTables) close() (errs error) {
	p.mu.Lock()
	defer p.mu.Unlock()

	for _, set := range p.sets {
		if set.isBuilt() && set.err == nil {
			errs = errors.Join(errs, set.database.db.Close())
		}
	}
	clear(p.sets)

	return errors.Join(errs, os.RemoveAll(p.dir))
}

// buildTables builds a point-in-time database: the tables of a workspace up to the log position end. If the current
// tables end exactly at that position, it copies them. Otherwise it replays the log.
func (s *Store) buildTables(ctx context.Context, end cutoff) (*database, error) {
	db, err := s.copyTables(ctx, end)
	if err != nil {
		return nil, err
	}

	if db == nil { // the current tables end at another position
		dir, name := s.pastTables.dir, end.fileName()
		if db, err = tables.Open(dir, name); err != nil {
			return nil, err
		}
		if err := projection.RebuildTo(ctx, s.log, end.workspace, db, projector.New().View(), end.seq); err != nil {
			return nil, errors.Join(err, db.Close(), tables.Remove(dir, name))
		}
	}

	return &database{db: db, aggregates: tables.NewCache[int64, sizedAggregate](maxPastAggregates)}, nil
}

// copyTables returns a copy of a workspace's current tables if they end exactly at the given log position. Otherwise it
// returns nil without an error.
func (s *Store) copyTables(ctx context.Context, position cutoff) (*sqlite.DB, error) {
	currentSeq, _ := s.database(position.workspace).runner.Position(position.workspace)
	if currentSeq != position.seq {
		return nil, nil
	}

	dir, name := s.pastTables.dir, position.fileName()
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("create directory for point-in-time databases: %w", err)
	}
	if err := sqlite.Copy(ctx, tables.Path(s.Dir, position.workspace), tables.Path(dir, name)); err != nil {
		return nil, err
	}

	db, err := tables.Open(dir, name)
	if err != nil {
		return nil, errors.Join(err, tables.Remove(dir, name))
	}

	// Check the position again, because a commit may have arrived between the first check and the copy.
	if copiedSeq, err := tables.Position(ctx, db.Read(), position.workspace); err != nil || copiedSeq != position.seq {
		return nil, errors.Join(err, db.Close(), tables.Remove(dir, name))
	}

	return db, nil
}
