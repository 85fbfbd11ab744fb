// Package ledger accepts commands and is the only writer of the event log: it loads state, decides, appends and
// replies. Handle is the entry point; single commands to one aggregate pass through the queue in queue.go.
//
//	cmd.<workspace> ──► fold (cached) ──► Decide (pure) ──► commit ──► append at the expected sequence
//
// The ledger accepts or refuses a batch as a whole. It replies only after the log has synced (INV-01), and a repeated
// command id gets the first receipt again (INV-05). After a conflict with another writer it reads the aggregate and
// decides again.
//
// The rules are in pkg/domain. The gateway encrypts texts before they get here, and services/views serves reads.
package ledger

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/ledgercall"
	"tavolo/pkg/eventlog"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// Options configure a Ledger.
type Options struct {
	// Conn is the ledger's own NATS connection. Its NATS user must be allowed to write to the log.
	Conn *nats.Conn
	// Clock returns the current time. Nil means the system clock.
	Clock func() time.Time
	// Version of the program, shown by service discovery.
	Version string
	Logger  *slog.Logger
	// CheckDiskSpace returns a refusal if the disk is too full to record more commands. The ledger passes that refusal
	// to the client. If CheckDiskSpace is nil, there is no check.
	CheckDiskSpace func() error
	// CheckNewWorkspace returns a refusal if an id may not be given to a new workspace. If it is nil, there is no check.
	CheckNewWorkspace func(workspace string) error
	// Replicas is the number of cluster servers that store the log of a new workspace. 0 means 1.
	Replicas int
	// SharesLog must be true if another ledger can write to the same log.
	SharesLog bool
}

// Ledger is a running ledger service.
type Ledger struct {
	conn           *nats.Conn
	log            *eventlog.Log
	clock          func() time.Time
	logger         *slog.Logger
	cache          *aggregateCache
	sharesLog      bool
	writeLocks     keyedMutex        // one lock for each aggregate
	queues         queues            // the commands that wait for each aggregate
	timestamps     commitTimestamper // gives commits their timestamps, which never run backwards
	checkDiskSpace func() error
	lastDiskCheck  testWriteResult // the cached outcome of the latest test write to the event log's disk
	gapSearch      sync.Mutex      // one search at a time, because each reads a whole log

	checkNewWorkspace func(workspace string) error

	stopServing func()
}

// Start subscribes to commands and handles them until Stop.
func Start(o Options) (*Ledger, error) {
	log, err := eventlog.New(o.Conn, eventlog.Replicated(max(1, o.Replicas)))
	if err != nil {
		return nil, err
	}

	l := &Ledger{
		log: log, clock: o.Clock, cache: newAggregateCache(), checkDiskSpace: o.CheckDiskSpace,
		logger: cmp.Or(o.Logger, slog.Default()), conn: o.Conn, checkNewWorkspace: o.CheckNewWorkspace,
		queues: queues{byAggregate: map[aggregateRef]*[]*queuedCommand{}}, sharesLog: o.SharesLog,
	}
	if l.checkDiskSpace == nil {
		l.checkDiskSpace = func() error { return nil }
	}
	if l.checkNewWorkspace == nil {
		l.checkNewWorkspace = func(string) error { return nil }
	}
	if l.clock == nil {
		l.clock = time.Now
	}

	// The same subject receives commands, combined ballots and write probes. Their responses have different types, so
	// handleRequest works on raw bytes.
	handlers := map[string]bus.Handler{ledgercall.Service.Wildcard(): l.handleRequest}
	l.stopServing, err = bus.Serve(o.Conn, bus.Ledger, o.Version, handlers)

	return l, err
}

// Stop stops accepting commands and waits for those in progress, also if their callers have stopped waiting.
func (l *Ledger) Stop() {
	l.stopServing()
	l.queues.laterRounds.Wait()
	l.log.AwaitAppends()
}

func (l *Ledger) handleRequest(ctx context.Context, data []byte) ([]byte, error) {
	batch := &commandv1.CommandBatch{}
	if err := proto.Unmarshal(data, batch); err != nil {
		return nil, errUnreadableRequest
	}
	if isReadinessCheck := batch.Trial && len(batch.Commands) == 0; isReadinessCheck {
		return nil, l.probeWrite(ctx)
	}

	if len(batch.Ballots) > 0 {
		results, err := l.handleBallots(ctx, batch)
		if err != nil {
			return nil, err
		}
		return proto.Marshal(results)
	}

	receipt, err := l.Handle(ctx, batch)
	if err != nil {
		return nil, err
	}

	return proto.Marshal(receipt)
}
