package bench

import (
	"context"
	"database/sql"
	"errors"
	"path/filepath"
	"runtime/debug"
	"time"

	"connectrpc.com/connect"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/ledgercall"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/storage/sqlite"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file measures the cost of Connect, NATS and SQLite alone, without Tavolo's sign-in, rules, views and pages.

// standaloneLog is a NATS server with an event log, but without Tavolo's services. It stores the ballots of a single
// vote.
type standaloneLog struct {
	server       *natsserver.Server
	writerConn   *nats.Conn
	log          *eventlog.Log
	version      uint64 // the aggregate version of the single decision in the log
	lastSequence uint64 // the log position of the latest commit
}

func startStandaloneLog(ctx context.Context, dir string) (_ *standaloneLog, err error) {
	eventLog := &standaloneLog{}
	if eventLog.server, err = natsserver.Start(natsserver.Options{StoreDir: filepath.Join(dir, "log"), Temporary: true}); err != nil {
		return nil, err
	}

	eventLog.writerConn, err = eventLog.server.Connect(bus.Ledger)
	if err == nil {
		eventLog.log, err = eventlog.New(eventLog.writerConn)
	}
	if err == nil {
		err = eventLog.log.Create(ctx, VotingWorkspace)
	}
	if err != nil {
		eventLog.server.Shutdown()
		return nil, err
	}

	return eventLog, nil
}

func (b *standaloneLog) append(ctx context.Context, ballots ...*eventv1.BallotCast) error {
	pending := make([]eventlog.Pending, len(ballots))
	now := timestamppb.Now()
	for i, ballot := range ballots {
		b.version++
		pending[i] = eventlog.Pending{After: b.lastSequence, Commit: &eventv1.Commit{
			Id: NewCommandID(), Aggregate: "decision", AggregateId: votingSessionID + ":d", Version: b.version, Schema: 1,
			RecordedAt: now, Events: []*eventv1.Event{{OccurredAt: now, Fact: &eventv1.Event_BallotCast{BallotCast: ballot}}},
		}}
	}

	sequences, err := b.log.AppendEach(ctx, VotingWorkspace, pending)
	if err == nil {
		b.lastSequence = sequences[len(sequences)-1]
	}

	return err
}

// waitingBallot is a ballot whose sender waits until it is stored.
type waitingBallot struct {
	ballot *eventv1.BallotCast
	result chan error
}

// appendInBatches writes a batch once half of the concurrent voters are waiting, or after 3 ms without a new ballot,
// like the ledger service.
func (b *standaloneLog) appendInBatches(ctx context.Context, queue <-chan waitingBallot) {
	for ctx.Err() == nil {
		var batch []waitingBallot
		var ballots []*eventv1.BallotCast
		var idle <-chan time.Time
		timedOut := false
		for !timedOut {
			if len(batch) >= ConcurrentBallots/2 && len(queue) == 0 {
				break
			}

			select {
			case w := <-queue:
				batch, ballots = append(batch, w), append(ballots, w.ballot)
				idle = time.After(3 * time.Millisecond)
			case <-idle:
				timedOut = true
			case <-ctx.Done():
				return
			}
		}

		err := b.append(ctx, ballots...)
		for _, w := range batch {
			w.result <- err
		}
	}
}

// runLibrariesOnlyServer runs a comparison server that uses Tavolo's libraries without its logic. It receives each
// ballot over Connect RPC, forwards it in one NATS request, and responds once the ballot is in the log.
func runLibrariesOnlyServer(ctx context.Context, dir string, runUntilStopped func(string) error) error {
	debug.SetGCPercent(400) // otherwise this server's small heap would cause more collections than Tavolo has
	eventLog, err := startStandaloneLog(ctx, dir)
	if err != nil {
		return err
	}
	defer eventLog.server.Shutdown()

	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	queue := make(chan waitingBallot, ConcurrentBallots)
	go eventLog.appendInBatches(ctx, queue)

	store := func(_ context.Context, request *commandv1.CastBallots) (*commandv1.Receipt, error) {
		w := waitingBallot{ballot: request.Ballots[0], result: make(chan error, 1)}
		queue <- w
		return &commandv1.Receipt{Sequence: 1, Commits: 1}, <-w.result
	}

	// To keep the work minimal, send the CastBallots message itself over NATS. Tavolo would wrap it in a batch.
	method := call.Describe[*commandv1.CastBallots, *commandv1.Receipt](ledgercall.Service, VotingWorkspace)
	stop, err := bus.Serve(eventLog.writerConn, bus.Ledger, "1.0.0", map[string]bus.Handler{
		ledgercall.Service.Wildcard(): bus.Handle(method, store).Handler,
	})
	if err != nil {
		return err
	}
	defer stop()

	gatewayConn, err := eventLog.server.Connect(bus.Gateway)
	if err != nil {
		return err
	}

	forward := func(ctx context.Context, ballot *commandv1.CastBallots) (*commandv1.Receipt, error) {
		return bus.Call(ctx, gatewayConn, method, ballot)
	}
	handler := connect.NewUnaryHandlerSimple(apipath.DecisionServiceCastBallots, forward)

	return serveOnLoopback(handler, runUntilStopped)
}

func appendAndInsert(ctx context.Context, dir string, n int) (millis []float64, err error) {
	eventLog, err := startStandaloneLog(ctx, dir)
	if err != nil {
		return nil, err
	}
	defer eventLog.server.Shutdown()

	db, err := sqlite.Open(filepath.Join(dir, "raw.db"), sqlite.Options{Schema: rawSchema})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()

	readerConn, err := eventLog.server.Connect(bus.Reader)
	if err != nil {
		return nil, err
	}

	consumer, err := orderedConsumer(ctx, readerConn, VotingWorkspace)
	if err != nil {
		return nil, err
	}

	inserted := make(chan error, 1)
	subscription, err := consumer.Consume(func(m jetstream.Msg) {
		inserted <- db.Write(context.WithoutCancel(ctx), func(tx *sql.Tx) error {
			_, err := tx.Exec(`INSERT INTO raw (body) VALUES (?)`, m.Data())
			return err
		})
	})
	if err != nil {
		return nil, err
	}
	defer subscription.Stop()

	for range n {
		began := time.Now()
		if err := eventLog.append(ctx, &eventv1.BallotCast{Participant: "p", Choice: eventv1.Choice_CHOICE_FOR}); err != nil {
			return nil, err
		}

		select {
		case err = <-inserted:
		case <-ctx.Done():
			err = ctx.Err()
		}
		if err != nil {
			return nil, err
		}

		millis = append(millis, millisecondsSince(began))
	}

	return millis, nil
}
