package bench

import (
	"context"
	"io"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/cmd/tavolo/sampledata"
	"tavolo/pkg/bus"
	"tavolo/pkg/formats/export"
)

// Program gives the benchmarks access to the tavolo program: it starts servers, and fills them with sample data.
type Program interface {
	// Start starts the named services, or all if none is named, in a temporary folder that may lie in memory. They log
	// their errors to progress.
	Start(ctx context.Context, dir string, progress io.Writer, services ...string) (Node, error)
	// StartUnlimited starts all services without rate limits. Unlike Start, it also signs checkpoints, as a real server
	// does.
	StartUnlimited(ctx context.Context, dir string, progress io.Writer) (Node, error)
	// Open starts all services in an existing data folder.
	Open(ctx context.Context, dir string, progress io.Writer) (Node, error)
	// OperatorToken returns the operator's token of a data folder.
	OperatorToken(dir string) (string, error)
	// MemoryReleaseDelay is how long after its start a server returns unused memory to the system.
	MemoryReleaseDelay() time.Duration
	// RecordYear records an invented year over a connection as operator.
	RecordYear(ctx context.Context, nc *nats.Conn, y sampledata.Year, progress io.Writer) error
	// RecordHistory records the invented history of a department over a connection as operator.
	RecordHistory(ctx context.Context, nc *nats.Conn, history sampledata.History, progress io.Writer) error
	// Evaluate queries everything that an export contains, over a connection as operator.
	Evaluate(ctx context.Context, nc *nats.Conn) (*export.Evaluation, error)
}

// Node is a running Tavolo.
type Node interface {
	// Dial connects to NATS as a service.
	Dial(service string) (*nats.Conn, error)
	// Address is the address of the gateway.
	Address() string
	// Token returns the operator's token.
	Token() (string, error)
	// RecordExamples records the example minutes.
	RecordExamples(ctx context.Context) error
	Close() error
}

// queryServices are the services that suffice to record commands and answer queries.
var queryServices = []string{bus.People, bus.Ledger, bus.Views}
