package main

import (
	"context"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/tavolo/internal/apiclient"
	"tavolo/services/tavolo/internal/printer"
	"tavolo/services/tavolo/internal/terminal"
)

// reportCmd prints a report for evaluators.
type reportCmd struct {
	scopeFlags
	Format string `enum:"table,json,document" default:"table"`
	Full   bool
	All    bool
}

func (c *reportCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	if c.Format == "table" && !c.Full && !c.All {
		return c.withRecord(ctx, t, func(record apiclient.Record) error {
			return printer.FirstPage{
				Queries: record.Queries, Server: c.Server, Workspace: c.Workspace, Period: c.period(),
				From: c.From.urlValue(), To: c.To.urlValue(), AsOf: c.AsOf.urlValue(), KnownAt: c.KnownAt.urlValue(),
			}.Print(ctx, t.Out)
		})
	}

	var report printer.Report
	err := c.withRecord(ctx, t, func(record apiclient.Record) (err error) {
		report, err = c.gather(ctx, record)
		return err
	})

	switch {
	case err != nil:
		return err
	case c.Format == "json":
		return report.WriteMessages(t.Out)
	case c.Format == "document":
		return report.WriteDocument(t.Out)
	default:
		return report.Print(t.Out, c.All)
	}
}

func (c *reportCmd) gather(ctx context.Context, record apiclient.Record) (report printer.Report, err error) {
	report.Evaluation, err = c.evaluate(ctx, record)
	if err != nil || len(report.Departments.Rows) != 1 {
		return report, err
	}

	request := &apiv1.GetFiguresRequest{Workspace: report.Departments.Rows[0].Key, Period: c.period()}
	request.Period.AsOf = report.Departments.AsOf
	report.Figures, err = record.GetFigures(ctx, request)
	return report, err
}
