// Package clerk performs scheduled work: it closes votes at their deadline, ends disputes whose proposed settlement
// got no answer, draws lots for tied votes, and erases personal data when its retention period ends. It writes to
// the log only by sending commands.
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
// Both halves are Watermill handlers that process one message at a time: openings.go has one per workspace,
// deadlines.go has one. timers.go defines the stream between them. pkg/domain/decision has the rules on closing a
// vote and on late ballots.
package clerk

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/clock"
	"tavolo/pkg/eventlog"
)

const (
	// discoverInterval is how often the clerk checks for new workspaces, with one request for all.
	discoverInterval = 2 * time.Second
	// discoverTimeout is the timeout of that request.
	discoverTimeout = 10 * time.Second
	// closeTimeout is how long Stop waits for a handler. Handlers end soon after their context does.
	closeTimeout = 10 * time.Second
)

type Options struct {
	// Conn is the clerk's own connection. The caller closes it, after Stop.
	Conn *nats.Conn
	// Logger defaults to slog.Default.
	Logger *slog.Logger
	// Clock returns the current time; nil means the system clock. The clerk closes no vote before its deadline by
	// this clock, although the server's clock fires the timers.
	Clock func() time.Time
	// Replicas is the number of servers of a cluster that store the timers. 0 means 1.
	Replicas int
}

type Clerk struct {
	conn   *nats.Conn
	log    *eventlog.Log
	logAPI jetstream.JetStream
	timers *timers
	steady *clock.Steady
	clock  func() time.Time // steady.Now
	logger *slog.Logger

	router   *message.Router
	followed map[string]bool // by workspace; used by Start, then by discoverWorkspaces only

	cancel context.CancelFunc
	done   chan struct{}
}

// Start creates the timer stream if it is missing, and works until Stop or the end of ctx. It returns once the
// existing workspaces are being read.
//
// Several clerks may run, in one process or in several: the server gives each timer to one of them. Start fails
// with CodeTimersDrift, CodeTimersUnavailable, or eventlog.CodeUnavailable if it cannot list the logs.
func Start(ctx context.Context, o Options) (*Clerk, error) {
	c := &Clerk{
		conn: o.Conn, steady: clock.New(o.Clock), logger: o.Logger, followed: map[string]bool{}, done: make(chan struct{}),
	}

	c.clock = c.steady.Now
	if c.logger == nil {
		c.logger = slog.Default()
	}

	var err error
	if c.log, err = eventlog.New(o.Conn); err != nil {
		return nil, err
	}
	if c.logAPI, err = jetstream.NewWithAPIPrefix(o.Conn, bus.LogAPI); err != nil {
		return nil, fmt.Errorf("clerk: %w", err)
	}
	if c.timers, err = openTimers(ctx, o.Conn, o.Replicas); err != nil {
		return nil, err
	}
	if c.router, err = newRouter(c.logger); err != nil {
		return nil, fmt.Errorf("clerk: %w", err)
	}

	d := newDeadlines(c)
	c.router.AddConsumerHandler("deadlines", subjectDue+">", subscriber{d}, d.handle)

	if err := c.run(ctx); err != nil {
		return nil, err
	}

	return c, nil
}

// run starts the router, then discoverWorkspaces. The router stops last, because discoverWorkspaces adds handlers to
// it.
func (c *Clerk) run(ctx context.Context) error {
	ctx, c.cancel = context.WithCancel(ctx)
	handling, stop := context.WithCancel(context.WithoutCancel(ctx))
	routed := make(chan struct{})

	go func() {
		defer close(routed)
		// Run fails only if it runs twice or if a subscription fails; neither can happen here.
		_ = c.router.Run(handling)
	}()

	<-c.router.Running()
	var forgetting sync.WaitGroup
	forgetting.Go(func() { c.forget(ctx) })
	forgetting.Go(func() { c.retain(ctx) })

	err := c.followNewWorkspaces(ctx, handling)
	if err != nil {
		c.cancel()
	}

	go func() {
		defer close(c.done)
		c.discoverWorkspaces(ctx, handling)
		stop()
		if err := c.router.Close(); err != nil {
			c.logger.Error("clerk: a handler still runs after Stop", "waited", closeTimeout)
		}
		<-routed
		forgetting.Wait()
	}()

	if err != nil {
		<-c.done
	}

	return err
}

// Stop ends all work and waits for it. The ledger may have executed a command in progress; its timer then fires
// again. Stop may be called twice.
func (c *Clerk) Stop() {
	c.cancel()
	<-c.done
}

// discoverWorkspaces starts reading new workspaces as they appear, until ctx ends.
func (c *Clerk) discoverWorkspaces(ctx, handling context.Context) {
	tick := time.NewTicker(discoverInterval)
	defer tick.Stop()

	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			if err := c.followNewWorkspaces(ctx, handling); err != nil && ctx.Err() == nil {
				c.logger.Warn("clerk: cannot look for new workspaces", "error", err)
			}
		}
	}
}

// followNewWorkspaces starts reading every workspace that has a log and is not yet followed.
func (c *Clerk) followNewWorkspaces(ctx, handling context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, discoverTimeout)
	defer cancel()

	workspaces, err := c.log.Workspaces(ctx)
	if err != nil {
		return err
	}

	var added bool
	for _, ws := range workspaces {
		if c.followed[ws] {
			continue
		}
		o := newOpenings(c, ws)
		c.router.AddConsumerHandler("openings "+ws, eventlog.Stream(ws), subscriber{o}, o.handle)
		c.followed[ws], added = true, true
	}

	if !added {
		return nil
	}

	return c.router.RunHandlers(handling)
}

// errStopped reports that the context ended during a wait.
var errStopped = errors.New("clerk: stopped")
