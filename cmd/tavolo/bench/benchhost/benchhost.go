// Package benchhost starts the services that package bench measures, and fills them with sample data.
package benchhost

import (
	"context"
	"io"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/importer"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/sampledata"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
	"tavolo/pkg/formats/export"
	"tavolo/services/gateway"
)

// Program implements bench.Program.
type Program struct {
	Version string
	// Evaluation runs the queries of an export for all departments.
	Evaluation func(context.Context, *nats.Conn) (*export.Evaluation, error)
}

func (p Program) options(dir string, progress io.Writer, services ...string) node.Options {
	return node.Options{Dir: dir, Services: services, Version: p.Version, Logger: terminal.ErrorLogger(progress)}
}

// Start starts the given services, or all of them, on a throwaway data folder.
func (p Program) Start(ctx context.Context, dir string, progress io.Writer, services ...string) (bench.Node, error) {
	if len(services) == 0 {
		services = node.AllServices
	}

	options := p.options(dir, progress, services...)
	options.Temporary = true
	return Start(ctx, options)
}

// StartUnlimited starts all services on a throwaway data folder, with practically no rate limits.
func (p Program) StartUnlimited(ctx context.Context, dir string, progress io.Writer) (bench.Node, error) {
	return Start(ctx, p.UnlimitedOptions(dir, progress))
}

// UnlimitedOptions returns the options for a benchmark node whose gateway has practically no rate limits.
func (p Program) UnlimitedOptions(dir string, progress io.Writer) node.Options {
	const hugeBurst = 1e6
	limits := gateway.DefaultLimits
	limits.Edge.DeviceBurst, limits.Edge.DeviceQueryBurst, limits.Edge.Burst = hugeBurst, hugeBurst, hugeBurst

	options := p.options(dir, progress, node.AllServices...)
	options.Limits, options.BlindVotes = &limits, true
	// Allow a RAM disk. Temporary would allow it too, but disables the signed checkpoints that the minutes pages show.
	options.AllowRAMDisk = true
	return options
}

// Open starts all services on an existing data folder.
func (p Program) Open(ctx context.Context, dir string, progress io.Writer) (bench.Node, error) {
	return Start(ctx, p.options(dir, progress, node.AllServices...))
}

func (Program) OperatorToken(dir string) (string, error) { return node.OperatorToken(dir) }

func (Program) MemoryReleaseDelay() time.Duration { return node.MemoryReleaseDelay }

// RecordYear imports a year of sample data for many departments.
func (Program) RecordYear(ctx context.Context, nc *nats.Conn, year sampledata.Year, progress io.Writer) error {
	progressOnly := &terminal.Terminal{Out: io.Discard, Err: progress}
	_, err := importer.Importer{Conn: nc}.ImportYear(ctx, progressOnly, year)
	return err
}

// RecordHistory imports several years of sample data for one department.
func (Program) RecordHistory(
	ctx context.Context, nc *nats.Conn, history sampledata.History, progress io.Writer,
) error {
	progressOnly := &terminal.Terminal{Out: io.Discard, Err: progress}
	_, err := importer.Importer{Conn: nc}.ImportHistory(ctx, progressOnly, history)
	return err
}

func (p Program) Evaluate(ctx context.Context, nc *nats.Conn) (*export.Evaluation, error) {
	return p.Evaluation(ctx, nc)
}

// Node adapts node.Node to the interface bench.Node.
type Node struct{ *node.Node }

// Start starts a node whose gateway listens on a free local port.
func Start(ctx context.Context, options node.Options) (Node, error) {
	options.Listen = "127.0.0.1:0"
	n, err := node.Start(ctx, options)
	return Node{n}, err
}

func (n Node) Address() string { return n.Gateway.Addr() }

func (n Node) Token() (string, error) { return node.OperatorToken(n.Dir()) }

func (n Node) RecordExamples(ctx context.Context) error {
	nc, err := n.Dial(bus.Operator)
	if err != nil {
		return err
	}
	return importer.Importer{Conn: nc}.ImportExamples(ctx)
}
