// Package clerk performs scheduled work: it closes votes at their deadline, ends disputes whose proposed settlement
// got no answer, draws lots for tied votes, notes overdue decisions, ends idle meetings, and erases personal data when
// its retention period ends. It writes to the log only by sending commands.
//
//	LOG_<workspace> ──► openings ──schedule──► TIMERS ──at the deadline──► deadlines ──CloseVoting──► ledger
//	                    (VotingOpened            │  (the server keeps
//	                     with closes_at)         │   the time)
//	                    position ◄───────────────┘
//
// The clerk sets a timer when a vote with a deadline opens, and replaces it when the vote opens again. The server
// fires the timer even while no clerk runs, and keeps it until a clerk has the ledger's response.
//
// Guarantees: every vote in the log that has a deadline is closed after this deadline, as soon as clerk, ledger and
// log are all running. No vote is closed before its deadline, nor by the timer of an earlier opening. Work is done
// at least once; closing a closed vote changes nothing, so several clerks may run. A hole in a log stops the
// reading of this log (INV-02), not of the others.
//
// Both halves are Watermill handlers: openings.go gets the commits of each workspace in order, and deadlines.go one
// due timer at a time. timers.go defines the stream between them. pkg/domain/decision has the rules on closing a
// vote and on late ballots.
package clerk

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/eventlog/clock"
	"tavolo/pkg/eventlog/messaging"
)

const (
	// discoverInterval is how often this service lists the workspaces to find new ones.
	discoverInterval = 2 * time.Second
	discoverTimeout  = 10 * time.Second
	// minBackoff and maxBackoff bound the wait after an error. The wait doubles each time.
	minBackoff, maxBackoff = 250 * time.Millisecond, 30 * time.Second
)

// Options configures a Clerk. Only Conn is required.
type Options struct {
	// Conn is this service's NATS connection. The caller closes it, after Stop.
	Conn *nats.Conn
	// Logger defaults to slog.Default.
	Logger *slog.Logger
	// Clock returns the current time; nil means the system clock. The NATS server fires the timers by its own clock,
	// but the clerk closes a vote only when Clock has reached the deadline.
	Clock func() time.Time
	// Replicas is the number of NATS cluster servers that store a copy of the timers. 0 means 1.
	Replicas int
	// FirstIdleCheck is how long after the start the clerk first ends idle meetings. 0 means ten minutes.
	FirstIdleCheck time.Duration
}

// Clerk is the scheduler service. It sends a command when a deadline or a retention period ends, for example to close a
// vote.
type Clerk struct {
	conn         *nats.Conn
	log          *eventlog.Log
	logJetStream jetstream.JetStream
	timers       *timers
	clock        *clock.Steady
	logger       *slog.Logger

	// commits delivers new commits to the handler that sets timers. dueTimers delivers fired timers to the handler that
	// sends their commands.
	commits, dueTimers *messaging.Subscriber
	// followedWorkspaces is the set of workspaces whose event log is being read. It needs no lock, because only Start
	// and then discoverWorkspaces use it.
	followedWorkspaces map[string]bool

	workers sync.WaitGroup
	cancel  context.CancelFunc
	done    chan struct{} // closed when the workers and the router have ended
}

// Start creates the timer stream if it is missing, and runs the clerk until Stop is called or ctx ends. It returns once
// the clerk is reading the event log of every existing workspace.
//
// Several clerks may run at once, because the NATS server delivers each timer to only one of them. Start fails with
// CodeTimersMisconfigured or CodeTimersUnavailable if the timer stream is unusable, and with eventlog.CodeUnavailable
// if it cannot list the logs.
func Start(ctx context.Context, options Options) (*Clerk, error) {
	c := &Clerk{
		conn: options.Conn, clock: clock.New(options.Clock), logger: cmp.Or(options.Logger, slog.Default()),
		commits: messaging.NewSubscriber(), dueTimers: messaging.NewSubscriber(),
		followedWorkspaces: map[string]bool{}, done: make(chan struct{}),
	}

	var err error
	if c.log, err = eventlog.New(c.conn); err != nil {
		return nil, err
	}
	if c.logJetStream, err = jetstream.NewWithAPIPrefix(c.conn, bus.LogAPI); err != nil {
		return nil, fmt.Errorf("clerk: create JetStream client for the event log: %w", err)
	}
	if c.timers, err = openTimers(ctx, c.conn, options.Replicas); err != nil {
		return nil, err
	}

	routerLog := messaging.Logger{Service: "clerk", Output: c.logger}
	stopRouter := messaging.StartRouter(routerLog, c.commitsHandler(routerLog), c.dueTimersHandler())

	ctx, c.cancel = context.WithCancel(ctx)
	c.workers.Go(func() { c.consumeDueTimers(ctx) })
	c.workers.Go(func() { c.runPeriodically(ctx, erasureSchedule, c.eraseDuePeople) })
	c.workers.Go(func() { c.runPeriodically(ctx, retentionSchedule, c.inEachWorkspace(c.eraseAllExpired)) })
	idle := idleSchedule
	idle.firstDelay = cmp.Or(options.FirstIdleCheck, idle.firstDelay)
	c.workers.Go(func() { c.runPeriodically(ctx, idle, c.inEachWorkspace(c.endIdleMeetings)) })
	c.workers.Go(func() { c.runPeriodically(ctx, lateAnswersSchedule, c.inEachWorkspace(c.countLateAnswers)) })
	followErr := c.followNewWorkspaces(ctx)

	// Start this goroutine even after an error, because Stop waits for it.
	go func() {
		defer close(c.done)
		c.discoverWorkspaces(ctx)
		c.workers.Wait()
		stopRouter()
	}()

	if followErr != nil {
		c.Stop()
		return nil, followErr
	}

	return c, nil
}

// Stop ends all work and waits until it has ended. A timer that was being handled fires again later, even if the ledger
// has already executed its command. Stop may be called twice.
func (c *Clerk) Stop() {
	c.cancel()
	<-c.done
}

func (c *Clerk) discoverWorkspaces(ctx context.Context) {
	for sleep(ctx, discoverInterval) {
		if err := c.followNewWorkspaces(ctx); err != nil && ctx.Err() == nil {
			c.logger.Warn("clerk: failed to list workspaces", "error", err)
		}
	}
}

func (c *Clerk) followNewWorkspaces(ctx context.Context) error {
	listCtx, cancel := context.WithTimeout(ctx, discoverTimeout)
	defer cancel()

	workspaces, err := c.log.Workspaces(listCtx)
	if err != nil {
		return err
	}

	for _, ws := range workspaces {
		if !c.followedWorkspaces[ws] {
			c.followedWorkspaces[ws] = true
			c.workers.Go(func() { c.followLog(ctx, ws) })
		}
	}

	return nil
}

func sleep(ctx context.Context, duration time.Duration) bool {
	select {
	case <-time.After(duration):
		return true
	case <-ctx.Done():
		return false
	}
}

// nextBackoff doubles the previous wait, within minBackoff and maxBackoff. Pass 0 after the first error.
func nextBackoff(previous time.Duration) time.Duration {
	return min(max(minBackoff, 2*previous), maxBackoff)
}
