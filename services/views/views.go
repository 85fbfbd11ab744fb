// Package views folds the log into tables and answers queries from them. Each response cites the commits that prove
// it.
//
//	log ──► projection (batches, one transaction each) ──► SQLite ──► query.<name>
//	                                                   └─► changed.<workspace>.<initiative>  (notifies clients)
//
// record.go is the projector. roles.go and why.go answer queries about roles, show.go about initiatives and
// decisions, meeting.go about sessions, floor.go about speakers, minutes.go writes minutes files, the evidence files
// answer evaluators, and past.go reads earlier states. Views never write events and never store a name or a text in
// clear: the people service decrypts what a response shows.
//
// The gateway authorizes queries, and pkg/domain/role has the rules for roles.
package views

import (
	"context"
	"database/sql"
	_ "embed"
	"errors"
	"io/fs"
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

	lru "github.com/hashicorp/golang-lru/v2"
	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/clock"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/territory"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/projection"
	"tavolo/pkg/sqlite"
)

//go:embed schema.sql
var schema string

// readTimeout is how long a query waits for the views to reach the requested sequence.
const readTimeout = 10 * time.Second

// discoveryInterval is the interval of the search for new workspaces. A query about an unknown workspace searches at
// once.
const discoveryInterval = 2 * time.Second

// Options of the views.
type Options struct {
	// Conn receives queries; Reader is the connection that reads the log.
	Conn, Reader *nats.Conn
	// Dir has one database for each workspace. It can be deleted; Start then rebuilds it from the log.
	Dir string
	// Figures has the files of other machines (package figurefiles). "": none.
	Figures string
	// Clock returns the current time. Nil: the system clock.
	Clock   func() time.Time
	Version string
	// Partitions are the divisions into macro areas. Nil: the built-in ones.
	Partitions territory.Partitions
	Logger     *slog.Logger
}

// Views is the running service.
type Views struct {
	conn   *nats.Conn
	reader *nats.Conn
	log    *eventlog.Log
	dir    string
	steady *clock.Steady
	clock  func() time.Time // steady.Now
	logger *slog.Logger
	stop   func()
	ctx    context.Context // ends with Stop
	end    context.CancelFunc

	partitions territory.Partitions
	version    string
	figures    string // Options.Figures

	// serving: the views answer queries. Before, unannounced has the last sequence by subject of each change that
	// clients may not know.
	serving     atomic.Bool
	unannounced sync.Map

	readings   *lru.Cache[readingKey, cachedReading]
	joined     *lru.Cache[joinedKey, joinedReading]
	judged     *lru.Cache[pastRoleKey, pastRole]
	largeFolds *lru.Cache[largeFoldKey, *aggregate.Aggregate] // folds.go
	tasks      sync.WaitGroup                                 // goroutines that run until the views stop
	warmUp     sync.WaitGroup                                 // warm.go
	late       *latePowers                                    // latepower.go
	running    queryCounter
	lagging    lagTracker

	mu     sync.RWMutex // guards shelves
	stores map[string]*workspaceStore

	earlier *pastTables // known.go
	// Only set in views of an earlier state of knowledge: the current views, and the last known commit of each
	// workspace.
	present *Views
	upTo    map[string]uint64
}

// workspaceStore is the state of one workspace. Each workspace has its own database, so that it can be moved, rebuilt
// or removed separately.
type workspaceStore struct {
	db        *sqlite.DB
	runner    *projection.Runner
	projector *projector
	folds     *lru.Cache[int64, *aggregate.Aggregate] // folds.go
	doomed    *pendingKeys
	results   commitCache
	// found is the last commit in the log at the start; queries wait for it up to the time until.
	found uint64
	until time.Time
}

// Start projects every workspace and answers queries until Stop.
func Start(ctx context.Context, o Options) (*Views, error) {
	v, err := Follow(ctx, o)
	if err != nil {
		return nil, err
	}

	if err := v.Serve(ctx); err != nil {
		return nil, errors.Join(err, v.close())
	}

	return v, nil
}

// Follow projects every workspace, but answers and announces nothing before Serve. It is for a standby.
func Follow(ctx context.Context, o Options) (*Views, error) {
	log, err := eventlog.New(o.Reader)
	if err != nil {
		return nil, err
	}

	if err := os.MkdirAll(o.Dir, 0o700); err != nil {
		return nil, err
	}

	v := &Views{
		conn: o.Conn, reader: o.Reader, log: log, dir: o.Dir, logger: o.Logger, readings: newReadings(), joined: newJoined(),
		judged: newJudged(), partitions: o.Partitions, stores: map[string]*workspaceStore{}, late: newLatePowers(),
		version: o.Version, figures: o.Figures,
	}
	if v.largeFolds, err = lru.New[largeFoldKey, *aggregate.Aggregate](maxLargeFolds); err != nil {
		return nil, err
	}
	if v.earlier, err = newEarlier(o.Dir); err != nil {
		return nil, err
	}
	if v.partitions == nil {
		v.partitions, _ = territory.With() // without arguments it cannot fail
	}

	v.ctx, v.end = context.WithCancel(context.WithoutCancel(ctx))
	v.steady = clock.New(o.Clock)
	v.clock = v.steady.Now
	if err := v.begin(ctx); err != nil {
		return nil, errors.Join(err, v.close())
	}

	v.tasks.Go(v.discoverWorkspaces)
	return v, nil
}

// Serve answers queries until Stop.
func (v *Views) Serve(ctx context.Context) (err error) {
	v.serving.Store(true)
	v.mu.RLock()

	// The operator may have restored an older key store, so destroy withdrawn words again before the first response.
	for ws, s := range v.stores {
		ctx, cancel := context.WithTimeout(ctx, destroyTimeout)
		v.destroy(ctx, ws, s.doomed)
		cancel()
	}

	v.mu.RUnlock()

	if v.stop, err = bus.Serve(v.conn, bus.Views, v.version, v.countQueries(v.handlers())); err != nil {
		return err
	}

	v.unannounced.Range(func(subject, upTo any) bool {
		v.publishChange(subject.(string), upTo.(uint64), false)
		return true
	})

	v.unannounced.Clear()
	v.warmUp.Go(v.warm)
	v.tasks.Go(v.computeLatePowers)

	return nil
}

// foldVersion must be increased when the same log produces other rows in the same tables. Older files are then
// rebuilt, as after a change of the schema.
const foldVersion = 7

func openDB(dir, ws string) (*sqlite.DB, error) {
	return sqlite.Open(filepath.Join(dir, ws+".db"), sqlite.Options{Schema: schema + "CREATE VIEW fold AS SELECT " + strconv.Itoa(foldVersion) + " AS version;\n"})
}

// openAnyway opens the database of a workspace. It deletes a damaged file or one of another program version, because
// all of its data can be read from the log again.
func (v *Views) openAnyway(ws string) (*sqlite.DB, error) {
	db, err := openDB(v.dir, ws)
	switch code := decider.CodeOf(err); code {
	case "sqlite/other-schema", "sqlite/damaged":
		v.logger.Warn("views: the tables of a workspace are built anew from its log", "workspace", ws, "because", code)
	default:
		return db, err
	}

	if err := removeTables(v.dir, ws); err != nil {
		return nil, err
	}

	return openDB(v.dir, ws)
}

// removeTables removes a database and SQLite's files next to it.
func removeTables(dir, name string) error {
	var all error
	for _, end := range []string{"", "-wal", "-shm"} {
		if err := os.Remove(filepath.Join(dir, name+".db"+end)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			all = errors.Join(all, err)
		}
	}
	return all
}

// announce notifies clients of the changed initiatives. It runs after each transaction, before the next one begins.
func (v *Views) announce(ws string, p *projector, upTo uint64) {
	for _, initiative := range p.touched {
		subject := "changed." + ws + "." + initiative
		if !v.serving.Load() {
			v.unannounced.Store(subject, upTo)
			continue
		}
		v.publishChange(subject, upTo, !p.notable[initiative])
	}
}

func (v *Views) publishChange(subject string, upTo uint64, calm bool) {
	m := nats.NewMsg(subject)
	if m.Data = strconv.AppendUint(nil, upTo, 10); calm {
		m.Header.Set(bus.HeaderCalm, "1")
	}
	if err := v.conn.PublishMsg(m); err != nil {
		v.logger.Warn("views: a change could not be announced", "subject", subject, "error", err)
	}
}

// Stop stops answering and projecting and closes the tables.
func (v *Views) Stop() error {
	if v.stop != nil {
		v.stop()
	}
	return v.close()
}

func (v *Views) close() error {
	v.end()
	v.tasks.Wait()
	v.warmUp.Wait()

	v.mu.Lock()
	defer v.mu.Unlock()

	var all error
	for _, s := range v.stores {
		s.runner.Stop()
		all = errors.Join(all, s.db.Close())
	}

	clear(v.stores)
	return errors.Join(all, v.earlier.close())
}

func (v *Views) discoverWorkspaces() {
	tick := time.NewTicker(discoveryInterval)
	defer tick.Stop()

	for {
		v.pollProgress()
		select {
		case <-v.ctx.Done():
			return
		case <-tick.C:
			ctx, cancel := context.WithTimeout(v.ctx, readTimeout)
			if _, err := v.follow(ctx); err != nil && v.ctx.Err() == nil {
				v.logger.Warn("views: cannot look for new workspaces", "error", err)
			}

			v.mu.RLock()
			shelves := maps.Clone(v.stores)
			v.mu.RUnlock()

			for ws, s := range shelves {
				if v.serving.Load() {
					v.destroy(ctx, ws, s.doomed)
				}
			}

			cancel()
		}
	}
}

// startTimeout is how long the start waits for a workspace that is behind before it continues with the next one.
const startTimeout = time.Minute

// begin starts the projection of all workspaces. It reads at most storesOpenedAtOnce for each processor at a time,
// because each one holds batches and folds in memory. After an upgrade, all of them start from the beginning.
func (v *Views) begin(ctx context.Context) error {
	workspaces, err := v.log.Workspaces(ctx)
	if err != nil {
		return err
	}

	slots := make(chan struct{}, storesOpenedAtOnce*runtime.GOMAXPROCS(0))
	var opening sync.WaitGroup
	failed := make([]error, len(workspaces))
	for i, ws := range workspaces {
		select {
		case slots <- struct{}{}:
		case <-ctx.Done():
			opening.Wait()
			return ctx.Err()
		}

		opening.Go(func() {
			s, err := v.openStore(ws)
			if err != nil {
				failed[i] = err
				<-slots
				return
			}

			v.mu.Lock()
			v.stores[ws] = s
			v.mu.Unlock()

			v.tasks.Go(func() {
				defer func() { <-slots }()
				v.waitForCatchUp(ws, s)
			})
		})
	}

	opening.Wait()
	return errors.Join(failed...)
}

// waitForCatchUp waits until a workspace has read its log, for startTimeout at most, and then releases its memory.
func (v *Views) waitForCatchUp(ws string, s *workspaceStore) {
	ctx, cancel := context.WithTimeout(v.ctx, startTimeout)
	defer cancel()

	last, err := v.log.Last(ctx, ws)
	if err == nil {
		err = s.runner.Wait(ctx, ws, last)
	}

	if err == nil { // a stopped view has logged its own error
		s.projector.shrink(idleFolds)
	}
}

// storesOpenedAtOnce is how many workspaces each processor opens at a time. Usually they are current, and opening one
// mostly waits for the disk and the log.
const storesOpenedAtOnce = 2

// follow starts the projection of new workspaces, and returns all workspaces that have a log.
func (v *Views) follow(ctx context.Context) ([]string, error) {
	workspaces, err := v.log.Workspaces(ctx)
	if err != nil {
		return nil, err
	}

	v.mu.RLock()
	known := len(v.stores) == len(workspaces)
	v.mu.RUnlock()

	if known { // logs are never removed
		return workspaces, nil
	}

	v.mu.Lock()
	defer v.mu.Unlock()

	for _, ws := range workspaces {
		if v.stores[ws] != nil || v.ctx.Err() != nil {
			continue
		}
		s, err := v.openStore(ws)
		if err != nil {
			return nil, err
		}
		v.stores[ws] = s
	}

	return workspaces, nil
}

func (v *Views) openStore(ws string) (*workspaceStore, error) {
	db, err := v.openAnyway(ws)
	if err != nil {
		return nil, err
	}

	kept, err := lru.New[int64, *aggregate.Aggregate](maxFolds)
	if err != nil {
		return nil, errors.Join(err, db.Close())
	}

	s := &workspaceStore{db: db, projector: newProjector(), folds: kept, doomed: &pendingKeys{}}
	if s.doomed.keys, err = allDestroyedKeys(v.ctx, db.Read()); err != nil {
		return nil, errors.Join(err, db.Close())
	}

	// Include commits from before this start, because the clock may have been set back since.
	ctx, cancel := context.WithTimeout(v.ctx, readTimeout)
	defer cancel()

	s.found, _ = v.log.Last(ctx, ws)
	s.until = time.Now().Add(readTimeout)

	// An unreadable log shows up as a stopped view.
	if recorded, err := v.log.Recorded(ctx, ws); err == nil && !recorded.IsZero() {
		v.steady.Saw(recorded)
	}

	view := viewOf(s.projector)
	view.Apply = v.withClock(view.Apply)

	view.After = func(ws string, upTo uint64) {
		if s.doomed.add(s.projector.destroyedKeys...); len(s.projector.destroyedKeys) > 0 && v.serving.Load() {
			ctx, cancel := context.WithTimeout(v.ctx, destroyTimeout)
			v.destroy(ctx, ws, s.doomed)
			cancel()
		}
		v.announce(ws, s.projector, upTo)
	}

	if s.runner, err = projection.Start(v.ctx, v.reader, v.log, db, view, v.logger); err != nil {
		return nil, errors.Join(err, db.Close())
	}

	if err := s.runner.Follow(ws); err != nil {
		s.runner.Stop()
		return nil, errors.Join(err, db.Close())
	}

	return s, nil
}

// viewName is the name of the single view that every workspace has.
const viewName = "record"

func viewOf(p *projector) projection.View {
	return projection.View{Name: viewName, Apply: p.apply, Undone: p.clearCaches}
}

// read returns the read pool of a workspace's database. The workspace must be one that ready returned.
func (v *Views) read(ws string) *sql.DB {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.stores[ws].db.Read()
}

// runner returns the runner that projects a workspace, or nil if none does yet.
func (v *Views) runner(ws string) *projection.Runner {
	v.mu.RLock()
	defer v.mu.RUnlock()
	if s := v.stores[ws]; s != nil {
		return s.runner
	}
	return nil
}

// ready waits until the views have read the log as far as a query requires, and returns the workspaces that it
// covers.
func (v *Views) ready(ctx context.Context, ws string, atLeast uint64, caughtUp bool) ([]string, error) {
	if v.present != nil {
		return v.readyPast(ws)
	}

	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()

	workspaces := []string{ws}
	var err error
	if ws == "" || v.runner(ws) == nil {
		if workspaces, err = v.follow(ctx); err != nil {
			return nil, err
		}
		if ws != "" && !slices.Contains(workspaces, ws) {
			return nil, decider.Refuse("workspace/unknown", "workspace", ws)
		}
		if ws != "" {
			workspaces = []string{ws}
		}
	}

	for _, w := range workspaces {
		until := atLeast
		if caughtUp {
			if until, err = v.log.Last(ctx, w); err != nil {
				return nil, err
			}
		}
		if err := v.runner(w).Wait(ctx, w, until); err != nil {
			return nil, err
		}
		v.waitForStart(ctx, w)
	}

	return workspaces, nil
}

// waitForStart waits until a workspace's views have read everything that was in its log at the start. After an upgrade
// they are rebuilt, and a partial record gives wrong figures. If a long log takes too long, the response reports how
// old its data is.
func (v *Views) waitForStart(ctx context.Context, ws string) {
	v.mu.RLock()
	s := v.stores[ws]
	v.mu.RUnlock()

	if seq, _ := s.runner.Position(ws); seq >= s.found {
		return
	}

	ctx, cancel := context.WithDeadline(ctx, s.until)
	defer cancel()

	_ = s.runner.Wait(ctx, ws, s.found) // after the deadline, use what has been read
}

// readyIn is ready for a query about a single workspace, which must be named.
func (v *Views) readyIn(ctx context.Context, ws string, atLeast uint64, caughtUp bool) error {
	if ws == "" {
		return decider.Refuse("workspace/unknown", "workspace", ws)
	}
	_, err := v.ready(ctx, ws, atLeast, caughtUp)
	return err
}

// handlers returns the query handlers by subject.
func (v *Views) handlers() map[string]bus.Handler {
	return map[string]bus.Handler{
		"query.list_roles":         queryHandler(withKnownAt(v, (*Views).listRoles)),
		"query.summarise_roles":    queryHandler(withKnownAt(v, (*Views).summariseRoles)),
		"query.why":                queryHandler(withKnownAt(v, (*Views).why)),
		"query.power":              queryHandler(v.power),
		"query.list_workspaces":    queryHandler(withKnownAt(v, (*Views).listWorkspaces)),
		"query.get_initiative":     queryHandler(v.getInitiative),
		"query.get_tutoring":       queryHandler(v.getTutoring),
		"query.get_session":        queryHandler(v.getSession),
		"query.get_decision":       queryHandler(withKnownAt(v, (*Views).getDecision)),
		"query.list_contributions": queryHandler(v.listContributions),
		"query.get_ballot_papers":  queryHandler(v.getBallotPapers),
		"query.get_own_ballots":    queryHandler(v.getOwnBallots),
		"query.export_minutes":     queryHandler(v.exportMinutes),
		"query.recorded":           queryHandler(v.recorded),
		"query.standing":           queryHandler(v.standings),
		"query.leads":              queryHandler(v.ledSessions),
		"query.document":           queryHandler(v.document),
		"query.dates":              queryHandler(v.dates),
		"query.lot":                queryHandler(v.lot),
		"query.words_of":           queryHandler(v.wordsOf),
		"query.of_one":             queryHandler(v.personalRecord),
		"query.get_retention":      queryHandler(v.getRetention),
		"query.overdue":            queryHandler(v.overdue),
		"query.feed_entries":       queryHandler(v.feedEntries),

		"query.list_role_ledger": queryHandler(withKnownAt(v, (*Views).listRoleLedger)),
		"query.get_table3":       queryHandler(withKnownAt(v, (*Views).getTable3)),
		"query.list_findings":    queryHandler(withKnownAt(v, (*Views).listFindings)),
		"query.get_figures":      queryHandler(withKnownAt(v, (*Views).getFigures)),
		"query.list_trends":      queryHandler(withKnownAt(v, (*Views).listTrends)),
		"query.list_shares":      queryHandler(withKnownAt(v, (*Views).listShares)),
		"query.compare_shares":   queryHandler(v.compareShares),
		"query.compare_roles":    queryHandler(withKnownAt(v, (*Views).compareRoles)),
		"query.list_events":      queryHandler(withKnownAt(v, (*Views).listEvents)),
		"query.list_revisions":   queryHandler(v.listRevisions),
		"query.get_signals":      queryHandler(v.getSignals),

		"query.list_questionnaires":   queryHandler(v.listQuestionnaires),
		"query.questionnaire_rows":    queryHandler(v.questionnaireRows),
		"query.awaited_answers":       queryHandler(v.awaitedAnswers),
		"query.own_answers":           queryHandler(v.ownAnswers),
		"query.get_meeting_influence": queryHandler(v.getMeetingInfluence),
		"query.list_influence":        queryHandler(v.listInfluence),
		"query.list_joint_documents":  queryHandler(v.listJointDocuments),
		"query.list_working_groups":   queryHandler(v.listWorkingGroups),
	}
}

// countQueries counts queries while they run.
func (v *Views) countQueries(questions map[string]bus.Handler) map[string]bus.Handler {
	for subject, answer := range questions {
		questions[subject] = v.running.during(answer)
	}
	return questions
}

// messageOf is a pointer to a generated message.
type messageOf[T any] interface {
	*T
	proto.Message
}

// queryHandler converts a function on messages to a handler on bytes.
func queryHandler[Q, A any, QP messageOf[Q], AP messageOf[A]](
	answer func(context.Context, QP) (AP, error),
) bus.Handler {
	return bus.Typed(answer, decider.Refuse("query/unreadable"))
}

// sequence returns how far the views have read the log of a workspace.
func (v *Views) sequence(ws string) uint64 {
	if v.present != nil {
		return v.upTo[ws]
	}
	seq, _ := v.runner(ws).Position(ws)
	return seq
}
