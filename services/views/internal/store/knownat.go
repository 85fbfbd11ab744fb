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

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog/projection"
	"tavolo/pkg/storage/lrucache"
	"tavolo/pkg/storage/sqlite"
	"tavolo/services/views/internal/projector"
	"tavolo/services/views/internal/tables"
)

// This file answers queries with known_at, which must see only the commits that had been recorded by a given time. It
// builds a separate set of tables that ends with the last of those commits. The same code then reads these tables and
// the current tables, so both give figures by the same method.
//
// In contrast, asof.go selects events by the time at which they occurred, and works on either set of tables.

const (
	// maxPastDatabases is how many point-in-time databases are kept. The least recently used one is removed first.
	maxPastDatabases = 128
	// commitStorageDelay is how long a commit may take to be stored after it gets its timestamp. A query about a more
	// recent time must wait, because the log may still lack commits from that time.
	commitStorageDelay = 2 * time.Second
	// lastCommitCacheSize is the size of the cache that maps a point in time to the last commit recorded by then.
	lastCommitCacheSize = 4096
)

// pastDatabasePool manages the point-in-time databases that answer queries about an earlier state of the event log.
// Their files are temporary, and are deleted at each start.
type pastDatabasePool struct {
	dir         string
	buildSlots  chan struct{}                         // a semaphore that limits how many databases are built at once
	lastCommits lrucache.Cache[lastCommitKey, uint64] // the last commit that was recorded by a given time

	mu       sync.Mutex // guards byLogEnd, and the fields readers and lastUsed of its values
	byLogEnd map[logPosition]*pastDatabase
}

// lastCommitKey is the key of a cache that maps a workspace and a point in time to the last commit recorded by then.
type lastCommitKey struct {
	workspace string
	unixNano  int64
}

// logPosition identifies a point-in-time database by the last commit of the workspace's event log that it contains.
type logPosition struct {
	workspace string
	seq       uint64
}

func (c logPosition) fileName() string {
	return c.workspace + "-" + strconv.FormatUint(c.seq, 10)
}

// pastDatabase is a point-in-time database: the read model of one workspace as it was after an earlier commit.
type pastDatabase struct {
	logPosition
	built    chan struct{} // closed when database or err is set
	database *database
	err      error
	readers  int
	lastUsed time.Time
}

func (t *pastDatabase) isBuilt() bool {
	select {
	case <-t.built:
		return true
	default:
		return false
	}
}

func newPastDatabasePool(dir string) *pastDatabasePool {
	return &pastDatabasePool{
		dir: dir, byLogEnd: map[logPosition]*pastDatabase{},
		buildSlots:  make(chan struct{}, runtime.GOMAXPROCS(0)),
		lastCommits: lrucache.New[lastCommitKey, uint64](lastCommitCacheSize),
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
	if reader.knownAt, err = s.awaitCompleteLog(ctx, knownAt.AsTime()); err != nil {
		return nil, nil, err
	}

	// Each workspace gets a separate database that ends with its last commit up to that time.
	pastDatabases, err := s.acquireAll(ctx, workspaceID, reader.knownAt)
	release = func() {
		for _, pastDB := range pastDatabases {
			s.pastDatabases.release(pastDB)
		}
	}
	if err != nil {
		release()
		return nil, nil, err
	}

	for _, pastDB := range pastDatabases {
		ws := reader.workspace(pastDB.workspace, pastDB.database)
		ws.cutoff = pastDB.seq
		reader.past[ws.ID] = ws
	}

	return reader, release, nil
}

// awaitCompleteLog waits until the log is complete up to the time knownAt, and returns the time to query. A commit is
// stored shortly after its timestamp, so the log is complete only once commitStorageDelay has passed.
func (s *Store) awaitCompleteLog(ctx context.Context, knownAt time.Time) (time.Time, error) {
	now := s.Now()
	if knownAt.Sub(now) > commitStorageDelay { // too far ahead to wait for: use the latest time that is complete
		return now.Add(-commitStorageDelay), nil
	}

	if delay := knownAt.Add(commitStorageDelay).Sub(now); delay > 0 {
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
func (s *Store) acquireAll(
	ctx context.Context, workspaceID string, knownAt time.Time,
) (databases []*pastDatabase, err error) {
	workspaces, err := s.Current().Workspaces(ctx, workspaceID, Freshness{})
	if err != nil {
		return nil, err
	}

	// The builds that have begun can slow down the search for the next department's last commit.
	ctx, cancel := withTimeToRefuse(ctx)
	defer cancel()
	for _, ws := range workspaces {
		if ctx.Value(despiteStoppedKey{}) != nil && ws.RequireFollowing() != nil {
			continue
		}

		seq, err := s.lastCommitRecordedBy(ctx, ws.ID, knownAt)
		if err != nil && ctx.Err() != nil {
			return databases, decider.Refuse("evidence/being-prepared")
		}
		if err != nil {
			return databases, err
		}
		if seq > 0 { // 0: the workspace did not exist yet at knownAt
			databases = append(databases, s.acquire(logPosition{workspace: ws.ID, seq: seq}))
		}
	}

	for _, pastDB := range databases {
		select {
		case <-pastDB.built:
		case <-ctx.Done():
			return databases, decider.Refuse("evidence/being-prepared")
		}
		if pastDB.err != nil {
			return databases, pastDB.err
		}
	}

	return databases, nil
}

func (r *Reader) pastWorkspaces(id string) ([]*Workspace, error) {
	if id == "" {
		byID := func(a, b *Workspace) int { return cmp.Compare(a.ID, b.ID) }
		return slices.SortedFunc(maps.Values(r.past), byID), nil
	}
	if r.past[id] == nil {
		return nil, decider.Refuse(CodeWorkspaceNotYetCreated, "when", r.knownAt.UTC().Format(time.RFC3339))
	}

	return []*Workspace{r.past[id]}, nil
}

// CodeWorkspaceNotYetCreated is the error code for a query about a time at which the workspace did not exist yet.
const CodeWorkspaceNotYetCreated = "evidence/nothing-known"

// lastCommitRecordedBy uses a binary search, because recording times never decrease along the log.
func (s *Store) lastCommitRecordedBy(ctx context.Context, workspaceID string, knownAt time.Time) (uint64, error) {
	cacheKey := lastCommitKey{workspace: workspaceID, unixNano: knownAt.UnixNano()}
	if seq, cached := s.pastDatabases.lastCommits.Get(cacheKey); cached {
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
		s.pastDatabases.lastCommits.Add(cacheKey, seq)
	}

	return seq, err
}

// If the database does not exist yet, acquire starts to build it in the background. The database is kept at least until
// the caller releases it.
func (s *Store) acquire(position logPosition) *pastDatabase {
	pool := s.pastDatabases
	pool.mu.Lock()
	defer pool.mu.Unlock()

	pastDB := pool.byLogEnd[position]
	if pastDB == nil {
		pastDB = &pastDatabase{logPosition: position, built: make(chan struct{})}
		pool.byLogEnd[position] = pastDB
		s.Go(func(ctx context.Context) {
			pool.buildSlots <- struct{}{}
			defer func() { <-pool.buildSlots }()
			pastDB.database, pastDB.err = s.buildTables(ctx, position)
			close(pastDB.built)
		})
	}

	pastDB.readers++
	pastDB.lastUsed = time.Now()
	return pastDB
}

// release ends one query's use of a point-in-time database, and then cleans up the databases that no query uses. It
// forgets those whose build failed, and deletes the least recently used ones while there are more than
// maxPastDatabases.
func (p *pastDatabasePool) release(released *pastDatabase) {
	p.mu.Lock()
	defer p.mu.Unlock()
	released.readers--

	var unused []*pastDatabase
	for key, pastDB := range p.byLogEnd {
		switch {
		case pastDB.readers > 0 || !pastDB.isBuilt():
			continue
		case pastDB.err != nil: // the next request tries again
			delete(p.byLogEnd, key)
		default:
			unused = append(unused, pastDB)
		}
	}

	slices.SortFunc(unused, func(a, b *pastDatabase) int { return a.lastUsed.Compare(b.lastUsed) })
	for _, pastDB := range unused {
		if len(p.byLogEnd) > maxPastDatabases {
			_ = pastDB.database.db.Close() // errors do not matter, because the data can be rebuilt from the log
			_ = tables.Remove(p.dir, pastDB.fileName())
			delete(p.byLogEnd, pastDB.logPosition)
		}
	}
}

// close must run after the last request.
func (p *pastDatabasePool) close() (errs error) {
	p.mu.Lock()
	defer p.mu.Unlock()

	for _, pastDB := range p.byLogEnd {
		if pastDB.isBuilt() && pastDB.err == nil {
			errs = errors.Join(errs, pastDB.database.db.Close())
		}
	}
	clear(p.byLogEnd)

	return errors.Join(errs, os.RemoveAll(p.dir))
}

// buildTables copies the current tables if they end exactly at the wanted position. Otherwise it replays the log.
func (s *Store) buildTables(ctx context.Context, position logPosition) (*database, error) {
	db, err := s.copyTables(ctx, position)
	if err != nil {
		return nil, err
	}

	if db == nil { // the current tables end at another position
		dir, name := s.pastDatabases.dir, position.fileName()
		if db, err = tables.Open(dir, name); err != nil {
			return nil, err
		}
		builder := projector.New()
		if err := projection.RebuildTo(ctx, s.log, position.workspace, db, s.viewOf(builder), position.seq); err != nil {
			return nil, errors.Join(err, db.Close(), tables.Remove(dir, name))
		}
	}

	return &database{db: db}, nil
}

// copyTables returns a copy of a workspace's current tables if they end exactly at the given log position. Otherwise it
// returns nil without an error.
func (s *Store) copyTables(ctx context.Context, position logPosition) (*sqlite.DB, error) {
	currentSeq, _ := s.database(position.workspace).runner.Position(position.workspace)
	if currentSeq != position.seq {
		return nil, nil
	}

	dir, name := s.pastDatabases.dir, position.fileName()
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
