package main

import (
	"context"
	"encoding/json"
	"io"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/export"
	"tavolo/pkg/sample"
	"tavolo/services/tavolo/bench"
)

// benchCmd measures this machine with package bench.
type benchCmd struct {
	JSON    bool   `name:"json" help:"Write the figures as JSON."`
	Rounds  int    `help:"How often each pair is measured." default:"5"`
	Dir     string `help:"Folder on the disk to measure. Default: the system's temporary folder." type:"path"`
	Only    string `help:"Measure one thing only: ${enum}." enum:"all,append,projection,ledger,votes,rooms,screens,line,feeds,power,process,survey" default:"all"`
	Year    string `help:"Measure the pages of evaluators only, on this data folder, such as tavolo generate makes." type:"existingdir" placeholder:"DIR"`
	Page    string `help:"With --year: only pages whose name contains this text." placeholder:"TEXT"`
	Commits int    `help:"How many commits the views are built anew from." default:"20000"`
	Small   bool   `hidden:"" help:"As little of everything as shows that it still runs. The figures say nothing."`
	Child   string `hidden:"" help:"What a measured process of its own does."`
}

func (c *benchCmd) Run(ctx context.Context, t *terminal) error {
	if c.Child != "" {
		return bench.RunChild(ctx, benchProgram{}, c.Child, c.Dir, t.out, t.err)
	}

	o := bench.Options{
		Rounds: c.Rounds, Dir: c.Dir, Only: c.Only, Year: c.Year, Page: c.Page, Commits: c.Commits, Small: c.Small,
	}

	figures, err := bench.Run(ctx, benchProgram{}, o, t.err)
	if err != nil {
		return err
	}

	if c.JSON {
		e := json.NewEncoder(t.out)
		e.SetIndent("", " ")
		return e.Encode(figures)
	}

	return bench.WriteTable(t.out, figures, c.Rounds)
}

// benchProgram starts this program for package bench.
type benchProgram struct{}

func (benchProgram) Start(ctx context.Context, dir string, progress io.Writer, services ...string) (bench.Node, error) {
	if len(services) == 0 {
		services = allServices
	}
	h, err := startBenchNode(ctx, dir, progress, services...)
	return benchNode{h}, err
}

func (benchProgram) Open(ctx context.Context, dir string, progress io.Writer) (bench.Node, error) {
	h, err := startNode(ctx, nodeOptions{
		Dir: dir, Services: allServices, Listen: "127.0.0.1:0", Logger: errorLogger(progress),
	})
	return benchNode{h}, err
}

func (benchProgram) OperatorToken(dir string) (string, error) { return operatorToken(dir) }

func (benchProgram) MemoryReleaseDelay() time.Duration { return memoryReleaseDelay }

func (benchProgram) RecordYear(ctx context.Context, nc *nats.Conn, y sample.Year, progress io.Writer) error {
	_, err := recordYear(ctx, nc, y, &terminal{io.Discard, progress})
	return err
}

func (benchProgram) Evaluate(ctx context.Context, nc *nats.Conn) (*export.Evaluation, error) {
	return (&evaluationScope{Who: evidence.Strict}).evaluation(ctx, &recordAccess{queries: natsQueries{nc}})
}

// startBenchNode starts services in a temporary folder that may lie in memory.
func startBenchNode(ctx context.Context, dir string, progress io.Writer, services ...string) (*node, error) {
	return startNode(ctx, nodeOptions{
		Dir: dir, Services: services, Temporary: true, Listen: "127.0.0.1:0", Logger: errorLogger(progress),
	})
}

// benchNode lets package bench use a node.
type benchNode struct{ *node }

func (h benchNode) Dial(service string) (*nats.Conn, error) { return h.dial(service) }

func (h benchNode) Address() string { return h.gateway.Addr() }

func (h benchNode) Token() (string, error) { return operatorToken(h.dir) }

func (h benchNode) RecordExamples(ctx context.Context) error { return demo(ctx, h.node) }

func (h benchNode) Close() error { return h.close() }
