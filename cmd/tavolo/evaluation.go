package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"tavolo/cmd/tavolo/apiclient"
	"tavolo/cmd/tavolo/printer"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/storage/atomicfile"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/web/pages/report"
)

// reportCmd implements `tavolo report`, which prints the participation report for evaluators.
type reportCmd struct {
	Files []string `arg:"" optional:"" name:"file" type:"path"`
	scopeFlags
	Out    string `short:"o" placeholder:"FILE"`
	Format string `enum:"table,json,document" default:"table"`
}

func (c *reportCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	if c.Out != "" {
		return c.writeDocument(ctx, t)
	}
	if c.Format == "table" {
		return c.withSource(ctx, t, func(client apiclient.Client) error { return c.printer(client).Print(ctx, t.Out) })
	}

	var data printer.Report
	err := c.withSource(ctx, t, func(client apiclient.Client) (err error) {
		period := c.reportFilter()
		period.ForOutsiders = true // programs keep the figures that the caller may read
		filter := &apiv1.ListRoleLedgerRequest{Workspace: c.Workspace, Period: period}
		data.Evaluation, err = export.GatherFor(ctx, client.Queries, filter, "")
		return err
	})

	switch {
	case err != nil:
		return err
	case c.Format == "json":
		return data.WriteMessages(t.Out)
	default:
		return data.WriteDocument(t.Out)
	}
}

func (c *reportCmd) withSource(ctx context.Context, t *terminal.Terminal, use func(apiclient.Client) error) error {
	switch {
	case len(c.Files) == 0:
		return c.withClient(ctx, t, use)
	case c.Workspace != "":
		return terminal.Refuse("cli/report-files-workspace")
	}
	return withSignedFiles(ctx, t, c.Files, use)
}

func (c *reportCmd) printer(client apiclient.Client) printer.SummaryPagePrinter {
	period := c.reportFilter()
	report.AsPublished(period)

	return printer.SummaryPagePrinter{
		Queries: client.Queries, Server: c.Server, WithoutServer: len(c.Files) > 0,
		Workspace: c.Workspace, Period: period,
		From: c.From.urlValue(), To: c.To.urlValue(), AsOf: c.AsOf.urlValue(), KnownAt: c.KnownAt.urlValue(),
	}
}

func (c *reportCmd) writeDocument(ctx context.Context, t *terminal.Terminal) error {
	format, isKnown := doc.Formats[strings.TrimPrefix(strings.ToLower(filepath.Ext(c.Out)), ".")]
	if !isKnown || c.Workspace != "" {
		return terminal.Refuse("cli/report-out")
	}

	err := c.withSource(ctx, t, func(client apiclient.Client) error {
		return atomicfile.WriteFunc(c.Out, func(file *os.File) error {
			return c.printer(client).WriteTerritory(ctx, file, format, version)
		})
	})
	if err != nil {
		return err
	}
	return t.Say("cli/report-written", "file", c.Out)
}

// exportCmd implements `tavolo export`, which writes the evaluation data in formats such as SPSS, Excel and CSV.
type exportCmd struct {
	scopeFlags
	Format string `enum:"sav,xlsx,csv,csv-it,zip,popolo" required:""`
	// Table names the table to export. For example, "table3" is the comparison with Table 3 of a national survey.
	Table  string `enum:"roles,departments,table3,findings,decisions,cautions,votes,ballots,matters,requests,visits,marks,events" default:"roles"`
	Labels bool   `negatable:"" default:"true"`
	// NoPeople omits all counts of people.
	NoPeople bool
	Out      string `short:"o"`
}

func (c *exportCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	var evaluation *export.Evaluation
	var votes *export.Published
	err := c.withClient(ctx, t, func(client apiclient.Client) (err error) {
		if evaluation, err = c.queryReportData(ctx, client, c.gatheredTables()); err != nil {
			return err
		}

		evaluation.HideUserCounts = c.NoPeople
		if c.Format == "popolo" {
			advanceProgressBar := t.ShowProgress("votes", len(evaluation.Roles.Decisions))
			if votes, err = export.Votes(ctx, client.Queries, evaluation, advanceProgressBar); err != nil {
				return err
			}
		}

		return c.applyDisclosureControl(ctx, t, client.Release, evaluation, votes)
	})
	if err != nil {
		return err
	}

	if c.Out == "-" {
		return c.write(t.Out, evaluation, votes)
	}

	fileName := cmp.Or(c.Out, c.defaultName())
	writeFile := func(file *os.File) error { return c.write(file, evaluation, votes) }
	if err := atomicfile.WriteFunc(fileName, writeFile); err != nil {
		return err
	}

	contents := terminal.Count("cli/n-departments", len(evaluation.Departments.Rows))
	if c.gatheredTables() != "marks" { // the decisions are not read for that table
		contents = terminal.Count("cli/n-decisions", len(evaluation.Roles.Decisions)) + ", " + contents
	}
	_, err = fmt.Fprintf(t.Out, "%s: %s.\n", fileName, contents)
	return err
}

// gatheredTables says what export.GatherFor must read. "" stands for the tables of a workbook.
func (c *exportCmd) gatheredTables() string {
	switch {
	case c.Format == "zip":
		return export.DataPackage
	case c.Table == "marks" && c.Format != "xlsx" && c.Format != "popolo":
		return c.Table
	}
	return ""
}

func (c *exportCmd) defaultName() string {
	fileNameByFormat := map[string]string{
		"sav": "tavolo-" + c.Table + ".sav", "csv": "tavolo-" + c.Table + ".csv", "csv-it": "tavolo-" + c.Table + ".csv",
		"xlsx": "tavolo.xlsx", "zip": "tavolo-data.zip", "popolo": "tavolo-votes.json",
	}
	return fileNameByFormat[c.Format]
}

func (c *exportCmd) write(w io.Writer, evaluation *export.Evaluation, votes *export.Published) error {
	lang := terminal.Language()
	// SPSS and CSV files contain only the table that --table selects. Excel and ZIP files contain all tables.
	oneTableDocument := evaluation.DocumentOf(c.Table)
	table := &oneTableDocument.Tables[0]

	switch c.Format {
	case "sav":
		return export.WriteSAV(w, table, lang, oneTableDocument.At)
	case "xlsx":
		return export.WriteXLSX(w, evaluation.Document(), lang, c.Labels)
	case "csv":
		return export.CSV{}.Write(w, table)
	case "csv-it":
		return export.CSV{Spreadsheet: true, Labels: c.Labels, Lang: export.Italian}.Write(w, table)
	case "zip":
		return export.WritePackage(w, evaluation.Document(), lang)
	default:
		return export.WritePopolo(w, votes)
	}
}

// applyDisclosureControl removes from an export the counts of people that could identify someone when they are compared
// with earlier exports. It adds the remaining counts to the list. votes is nil unless the format is "popolo".
func (c *exportCmd) applyDisclosureControl(
	ctx context.Context, t *terminal.Terminal, release export.ReleaseFunc,
	evaluation *export.Evaluation, votes *export.Published,
) error {
	// Counts of people appear in two places: in the table "findings", and in the vote totals of the format "popolo".
	exportsAllTables := c.Format == "xlsx" || c.Format == "zip" // these formats ignore --table
	containsCountsOfPeople := exportsAllTables || c.Format == "popolo" || c.Table == "findings"
	if !containsCountsOfPeople {
		return nil
	}

	var err error
	switch {
	case c.NoPeople:
	case votes != nil:
		err = votes.Release(ctx, release)
	default:
		err = evaluation.Release(ctx, release)
	}

	_, isNotOperator := errors.AsType[apiclient.NotPermitted](err)
	if isNotOperator {
		t.Warn("cli/export-without-people")
	} else if !c.NoPeople {
		return err
	}

	if votes != nil {
		votes.Withhold() // findings have no counts until Release succeeds
	}
	return nil
}
