// Package store keeps the SQLite tables of every workspace up to date with the event log, announces their changes, and
// gives queries access to them.
//
// A Store runs the projections. A query gets a Reader, which reads either the current tables or the tables as they were
// at an earlier time. From the Reader it gets a Workspace, which loads aggregates.
package store

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/nats-io/nats.go"
	"golang.org/x/sync/semaphore"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/announce"
	"tavolo/pkg/domain/power"
	"tavolo/pkg/domain/territory"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/eventlog/clock"
	"tavolo/pkg/eventlog/projection"
	"tavolo/pkg/formats/signedfigures/regioninbox"
	"tavolo/pkg/storage/lrucache"
	"tavolo/pkg/storage/sqlite"
	"tavolo/services/views/internal/projector"
	"tavolo/services/views/internal/tables"
)

const (
	// readTimeout is how long a query waits for the tables to reach the requested log sequence. It also limits the
	// store's own requests to the event log.
	readTimeout = 10 * time.Second
	// discoveryInterval is how often the store looks for new workspaces. A query about an unknown workspace makes it
	// look at once.
	discoveryInterval = 2 * time.Second
	// startTimeout is how long, at startup, a workspace that is catching up with its log may delay the opening of the
	// next workspace.
	startTimeout = time.Minute
	// workspacesPerProcessor is how many workspaces are opened concurrently per processor. It exceeds one because
	// opening a workspace whose tables are up to date mostly waits for the disk and the log.
	workspacesPerProcessor = 2
)

// Options of the views.
type Options struct {
	// Conn is the NATS connection that receives queries. Reader is the connection that reads the event log.
	Conn, Reader *nats.Conn
	// Dir is the folder with one SQLite database per workspace. If it is deleted, the next start rebuilds it from the
	// log.
	Dir string
	// StatisticsDir is the folder with the statistics received from other Tavolo installations (package signedfigures).
	// It is empty if there is no such folder.
	StatisticsDir string
	// Fetcher keeps the files in StatisticsDir current. If it is nil, none is fetched.
	Fetcher *regioninbox.Fetcher
	// Clock returns the current time. If it is nil, the system clock is used.
	Clock   func() time.Time
	Version string
	// Partitions are the ways to group regions into larger areas, such as north, centre and south. If it is nil, the
	// built-in partitions are used.
	Partitions territory.Partitions
	Logger     *slog.Logger
	// Delay holds back each batch of commits, so that a test meets views that lag behind the log.
	Delay time.Duration
	// BeforeApply lets a test stop tables at a commit, also those of an earlier time. It may be nil.
	BeforeApply func(ctx context.Context, workspace string, batch []eventlog.Recorded) error
}

// Store projects every workspace into its tables.
type Store struct {
	Options
	// Now returns the current time for queries. It is never before the time of the last commit, even if the system
	// clock was set back.
	Now func() time.Time
	// Inbox has the departments on other servers.
	Inbox *regioninbox.Inbox
	// Games caches voting power for all queries.
	Games power.Memo

	log         *eventlog.Log
	steadyClock *clock.Steady   // never runs behind the time of the last commit
	ctx         context.Context // ends with Close
	cancel      context.CancelFunc
	tasks       sync.WaitGroup
	// nameSearches are apart from tasks, because the projections start some, and stop only after the tasks.
	nameSearches sync.WaitGroup

	serving     atomic.Bool // set by Activate; until then, clients are not notified of changes
	unannounced sync.Map    // the notifications held back until Activate: the last log sequence by NATS subject

	closedDatabases atomic.Uint64 // how many were replaced while the store ran

	folds         *foldCache
	pastDatabases *pastDatabasePool
	largeTexts    *semaphore.Weighted // the bytes that large responses are decrypting
	clockWarned   bool

	mu        sync.RWMutex // guards databases
	databases map[string]*database
}

// database holds the tables of one workspace and their caches. Each workspace has its own database, so that it can be
// moved, rebuilt or removed separately.
type database struct {
	db *sqlite.DB

	// The remaining fields are set only for the current tables, not for the tables of an earlier time (see AsKnownAt).
	runner          *projection.Runner
	projector       *projector.Projector
	keysToDestroy   pendingKeys // encryption keys of withdrawn texts that are not destroyed yet
	erased          erasedKeys
	formerNames     formerNames
	results         resultCache
	rosters         lrucache.Cache[string, *Roster] // by initiative
	locationCache   resultCache                     // each aggregate's row id and last sequence, by its kind and id
	rowLists        resultCache
	textFacts       resultCache
	writingUpTo     atomic.Uint64       // the sequence of the last commit that the projector has begun to write
	lag             atomic.Pointer[lag] // nil while the tables are current
	damage          damage
	logEndAtOpen    uint64
	catchUpDeadline time.Time // until then, queries wait for the tables to reach logEndAtOpen
	rebuiltAt       uint64    // the sequence from which new tables answer; 0 if they had caught up before
	lacksMark       bool      // they had not caught up when they were opened
}

// Open returns a store that keeps the tables of every workspace up to date with the event log. Until Activate is
// called, the store does not notify clients of changes and does not destroy the encryption keys of withdrawn texts.
func Open(ctx context.Context, options Options) (*Store, error) {
	log, err := eventlog.New(options.Reader)
	if err != nil {
		return nil, err
	}

	// pastDir holds temporary databases for queries about an earlier time. Those of the previous run are deleted.
	pastDir := filepath.Join(options.Dir, "known") // named after the query parameter known_at
	if err := errors.Join(os.MkdirAll(options.Dir, 0o700), os.RemoveAll(pastDir)); err != nil {
		return nil, fmt.Errorf("views: prepare database directory: %w", err)
	}

	if options.Partitions == nil {
		options.Partitions, _ = territory.PartitionsWith() // the built-in groupings of regions; cannot fail
	}

	steadyClock := clock.New(options.Clock)
	s := &Store{
		Options: options, Now: steadyClock.Now, log: log, steadyClock: steadyClock, databases: map[string]*database{},
		folds: newFoldCache(maxFoldBytes), pastDatabases: newPastDatabasePool(pastDir),
		largeTexts: semaphore.NewWeighted(maxBytesInProgress),
	}
	s.Inbox = &regioninbox.Inbox{
		Dir: options.StatisticsDir, Logger: options.Logger, Now: s.Now, IsLocal: s.Has, Fetcher: options.Fetcher,
	}
	s.ctx, s.cancel = context.WithCancel(context.WithoutCancel(ctx))

	if err := s.followAll(ctx); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	s.tasks.Go(s.maintain)
	s.tasks.Go(s.watchIntegrity)

	return s, nil
}

// Activate makes the store notify clients of changes from now on, and destroys the encryption keys of withdrawn texts.
// It must be called before the first query is answered.
func (s *Store) Activate(ctx context.Context) {
	s.serving.Store(true)

	// Destroy the encryption keys of all withdrawn texts again, in case an older key store was restored.
	for id, d := range s.allDatabases() {
		s.destroyKeysWithTimeout(ctx, id, d)
		s.startNameSearch(id, d)
	}
}

// AnnounceHeldBack sends the change notifications that the store held back during startup, until Activate was called.
func (s *Store) AnnounceHeldBack() {
	const canWait = false // the gateway must not debounce these notifications
	s.unannounced.Range(func(subject, seq any) bool {
		s.publishChange(subject.(string), seq.(uint64), canWait)
		return true
	})
	s.unannounced.Clear()
}

// Go runs a task in the background. Close cancels its context and waits for it.
func (s *Store) Go(task func(context.Context)) { s.tasks.Go(func() { task(s.ctx) }) }

// Close stops the projections and closes the tables. It must be called after the last query has finished.
func (s *Store) Close() error {
	s.cancel()
	s.tasks.Wait()
	for _, d := range s.allDatabases() {
		d.runner.Stop()
	}
	s.nameSearches.Wait()

	s.mu.Lock()
	defer s.mu.Unlock()

	var errs error
	for _, d := range s.databases {
		errs = errors.Join(errs, d.db.Close())
	}
	clear(s.databases)

	return errors.Join(errs, s.pastDatabases.close())
}

func (s *Store) database(id string) *database {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.databases[id]
}

func (s *Store) allDatabases() map[string]*database {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return maps.Clone(s.databases)
}

// Has reports whether the store projects a workspace.
func (s *Store) Has(id string) bool { return s.database(id) != nil }

func (s *Store) maintain() {
	ticks := time.Tick(discoveryInterval)
	for {
		s.pollProgress()
		select {
		case <-s.ctx.Done():
			return
		case <-ticks:
		}

		s.rebuildDamaged()

		ctx, cancel := context.WithTimeout(s.ctx, readTimeout)
		if _, err := s.followNew(ctx); err != nil && s.ctx.Err() == nil {
			s.Logger.Warn("views: failed to look for new workspaces", "error", err)
		}
		if s.serving.Load() {
			for id, d := range s.allDatabases() {
				s.destroyKeys(ctx, id, d)
				s.startNameSearch(id, d)
			}
		}
		cancel()
	}
}

// followAll lets only a few workspaces catch up with their logs at a time, because catching up takes much memory, and
// after an upgrade every workspace replays its whole log.
func (s *Store) followAll(ctx context.Context) error {
	workspaceIDs, err := s.log.Workspaces(ctx)
	if err != nil {
		return err
	}

	slots := make(chan struct{}, workspacesPerProcessor*runtime.GOMAXPROCS(0))
	errs := make([]error, len(workspaceIDs))
	var pendingOpens sync.WaitGroup
	for i, workspaceID := range workspaceIDs {
		select {
		case slots <- struct{}{}:
		case <-ctx.Done():
			pendingOpens.Wait()
			return ctx.Err()
		}

		pendingOpens.Go(func() {
			db, err := s.startProjection(workspaceID)
			if err != nil {
				errs[i] = err
				<-slots
				return
			}

			s.mu.Lock()
			s.databases[workspaceID] = db
			s.mu.Unlock()

			// Keep the slot until the workspace has caught up. followAll may return before that.
			s.tasks.Go(func() {
				defer func() { <-slots }()
				s.waitForCatchUp(workspaceID, db)
			})
		})
	}
	pendingOpens.Wait()

	return errors.Join(errs...)
}

// waitForCatchUp waits up to startTimeout until the projection of a workspace has reached the end of its log. It then
// frees most of the aggregates that the projector has cached on the way. It ignores errors, because a projection that
// stops logs its own error.
func (s *Store) waitForCatchUp(workspaceID string, d *database) {
	ctx, cancel := context.WithTimeout(s.ctx, startTimeout)
	defer cancel()

	lastSeq, err := s.log.Last(ctx, workspaceID)
	if err != nil {
		return
	}
	if err := d.runner.Wait(ctx, workspaceID, lastSeq); err == nil {
		d.projector.Shrink(projector.IdleCacheSize)
	}
}

func (s *Store) followNew(ctx context.Context) ([]string, error) {
	workspaceIDs, err := s.log.Workspaces(ctx)
	isNew := func(id string) bool { return !s.Has(id) }
	if err != nil || !slices.ContainsFunc(workspaceIDs, isNew) {
		return workspaceIDs, err
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	for _, id := range workspaceIDs {
		if s.databases[id] != nil {
			continue
		}
		if err := s.ctx.Err(); err != nil {
			return nil, err
		}

		db, err := s.startProjection(id)
		if err != nil {
			return nil, err
		}
		s.databases[id] = db
	}

	return workspaceIDs, nil
}

func (s *Store) openAndFollow(workspaceID string) (*database, error) {
	db, err := tables.Open(s.Dir, workspaceID)
	if err != nil {
		return nil, err
	}

	d := &database{db: db, projector: projector.New(), rosters: lrucache.New[string, *Roster](maxRosters)}

	names, err := projector.FormerNamesAfter(s.ctx, db.Read(), 0)
	if err != nil {
		return nil, errors.Join(errUnreadable, err, db.Close())
	}
	d.formerNames.turn, d.keysToDestroy.turn = make(chan struct{}, 1), make(chan struct{}, 1)
	d.formerNames.add(names)

	// Queue the encryption keys of all withdrawn texts for destruction again, in case an older key store was restored.
	destroyed, err := projector.AllToDestroy(s.ctx, db.Read())
	if err != nil {
		return nil, errors.Join(errUnreadable, err, db.Close())
	}
	d.keysToDestroy.add(destroyed)
	if err := d.erased.load(s.ctx, db.Read()); err != nil {
		return nil, errors.Join(errUnreadable, err, db.Close())
	}

	ctx, cancel := context.WithTimeout(s.ctx, readTimeout)
	defer cancel()
	if err := s.noteLogEnd(ctx, workspaceID, d); err != nil {
		return nil, errors.Join(err, db.Close())
	}

	// Advance the store's clock to the time of the last commit, in case the system clock was set back.
	if lastCommitAt, err := s.log.Recorded(ctx, workspaceID); err == nil && !lastCommitAt.IsZero() {
		s.steadyClock.Saw(lastCommitAt)
	}

	if d.runner, err = projection.Start(s.ctx, s.Reader, s.log, db, s.projectionView(d), s.Logger); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	if err := d.runner.Follow(workspaceID); err != nil {
		d.runner.Stop()
		return nil, errors.Join(err, db.Close())
	}

	d.markIfCurrent(s.ctx, workspaceID)
	return d, nil
}

func (s *Store) viewOf(p *projector.Projector) projection.View {
	view := p.View()
	if apply := view.Apply; s.BeforeApply != nil {
		view.Apply = func(ctx context.Context, tx *sql.Tx, id string, batch []eventlog.Recorded) error {
			if err := s.BeforeApply(ctx, id, batch); err != nil {
				return err
			}
			return apply(ctx, tx, id, batch)
		}
	}
	return view
}

func (s *Store) projectionView(d *database) projection.View {
	view := s.viewOf(d.projector)
	projectBatch := view.Apply

	view.Apply = func(ctx context.Context, tx *sql.Tx, id string, batch []eventlog.Recorded) error {
		time.Sleep(s.Delay)

		for _, recorded := range batch {
			recordedAt := recorded.Commit.GetRecordedAt().AsTime()
			s.steadyClock.Saw(recordedAt)     // advances the clock, which must never be behind a commit
			d.writingUpTo.Store(recorded.Seq) // suspends the lookup cache during the write
			d.erased.note(recorded.Commit)
		}
		if err := projectBatch(ctx, tx, id, batch); err != nil {
			if sqlite.IsDamaged(err) { // after any other error the view stops, and watchIntegrity checks it
				d.damage.isFound.Store(true)
			}
			return err
		}

		// An erasure is listed before a query can see it. A correction must not keep queries waiting.
		d.formerNames.add(d.projector.FormerNames)
		d.keysToDestroy.add(d.projector.ToDestroy)
		if changesList(d.projector.ToDestroy) && s.serving.Load() {
			s.destroyKeysWithTimeout(s.ctx, id, d)
		}
		return d.markIfRebuilt(ctx, tx, batch)
	}

	view.After = func(id string, seq uint64) {
		// Destroy the keys of the texts that these commits corrected. Then notify clients.
		destroyed := d.projector.ToDestroy
		if len(destroyed.Keys)+len(destroyed.ReplacedKeys) > 0 { // a destroyed name must not stay in memory
			for _, groupID := range d.projector.ChangedInitiatives {
				d.rosters.Remove(groupID)
			}
		}
		if len(destroyed.ReplacedKeys) > 0 && s.serving.Load() {
			s.destroyKeysWithTimeout(s.ctx, id, d)
		}
		if len(d.projector.FormerNames) > 0 && s.serving.Load() {
			s.startNameSearch(id, d)
		}
		s.announce(id, d.projector, seq)
	}

	return view
}

// announce holds the notifications back until Activate is called.
func (s *Store) announce(workspaceID string, p *projector.Projector, seq uint64) {
	for _, initiativeID := range p.ChangedInitiatives {
		subject := announce.Changed(workspaceID, initiativeID)
		if s.serving.Load() {
			canWait := !p.IsUrgent[initiativeID]
			s.publishChange(subject, seq, canWait)
		} else {
			s.unannounced.Store(subject, seq)
		}
	}
}

// AnnounceNonUrgent tells clients to reload an initiative soon. It is for results that change without a new commit,
// such as voting power that was computed in the background.
func (s *Store) AnnounceNonUrgent(workspaceID, initiativeID string) {
	seq, _ := s.database(workspaceID).runner.Position(workspaceID)
	const canWait = true
	s.publishChange(announce.Changed(workspaceID, initiativeID), seq, canWait)
}

// If canWait is set, the gateway may debounce the notification.
func (s *Store) publishChange(subject string, seq uint64, canWait bool) {
	msg := nats.NewMsg(subject)
	msg.Data = strconv.AppendUint(nil, seq, 10)
	if canWait {
		msg.Header.Set(bus.HeaderCalm, "1")
	}

	if err := s.Conn.PublishMsg(msg); err != nil {
		s.Logger.Warn("views: failed to announce a change", "subject", subject, "error", err)
	}
}
