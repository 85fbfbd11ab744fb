package main

import (
	"context"

	"github.com/nats-io/nats.go"

	"tavolo/cmd/tavolo/apiclient"
	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/bench/benchhost"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/readmodel/evidence"
)

// benchCmd implements `tavolo bench`, which runs the benchmarks of package bench on this machine.
type benchCmd struct {
	JSON   bool   `name:"json"`
	Rounds int    `default:"5"`
	Dir    string `type:"path"`
	// Only selects a single benchmark.
	Only string `enum:"all,append,projection,ledger,votes,rooms,screens,line,feeds,power,process,survey,people,entering,notes,years" default:"all"`
	// Year is the path of a data folder that holds a year of sample data. If it is set, the command measures only the
	// report pages, on that data.
	Year string `type:"existingdir" placeholder:"DIR"`
	// Page limits the page benchmarks to pages whose name contains this text.
	Page    string `placeholder:"TEXT"`
	Commits int    `default:"20000"`
	// Small runs each benchmark at minimal size, to test that it still works.
	Small bool `hidden:""`
	// Child names the task to run when the benchmark starts this program as a child process.
	Child string `hidden:""`
}

func (c *benchCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	program := benchhost.Program{Version: version, Evaluation: queryDefaultReport}
	if c.Child != "" {
		return bench.RunChild(ctx, program, c.Child, c.Dir, t.Out, t.Err)
	}

	if c.Rounds < 1 { // each figure is a median over the rounds
		return terminal.Refuse("cli/bench-size-invalid", "flag", "--rounds", "value", c.Rounds)
	}
	if c.Commits < 1 { // the processor time of a rebuild is divided by this number
		return terminal.Refuse("cli/bench-size-invalid", "flag", "--commits", "value", c.Commits)
	}

	options := bench.Options{
		Rounds: c.Rounds, Dir: c.Dir, Only: c.Only, YearDir: c.Year, Page: c.Page, Commits: c.Commits, Small: c.Small,
	}
	measurements, err := bench.Run(ctx, program, options, t.Err)
	if err != nil {
		return err
	}

	if c.JSON {
		return terminal.WriteJSON(t.Out, measurements)
	}
	return bench.WriteTable(t.Out, measurements, c.Rounds)
}

func queryDefaultReport(ctx context.Context, nc *nats.Conn) (*export.Evaluation, error) {
	return (&scopeFlags{Who: evidence.Strict}).queryReportData(ctx, apiclient.OverNATS(nc), "")
}
