package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// reportCmd prints a report for evaluators.
type reportCmd struct {
	evaluationScope
	Format string `help:"How to write the answer: table for people, document for programs (one JSON object), json for older programs (several, one after the other)." enum:"table,json,document" default:"table"`
	Full   bool   `help:"Print the tables of the whole report: departments, Table 3, findings, figures. Default: its first page."`
	All    bool   `help:"Like --full, with every finding instead of three examples of each kind."`
}

func (c *reportCmd) Run(ctx context.Context, t *terminal) error {
	d, err := c.open(ctx, t, false)
	if err != nil {
		return err
	}

	if c.Format == "table" && !c.Full && !c.All {
		return errors.Join(c.firstPage(ctx, t.out, d.queries), d.close())
	}

	e, err := c.evaluation(ctx, d)
	var figures *apiv1.GetFiguresResponse
	if err == nil && len(e.Departments.Rows) == 1 {
		p := c.period()
		p.AsOf = e.Departments.AsOf
		figures, err = d.queries.GetFigures(ctx, &apiv1.GetFiguresRequest{Workspace: e.Departments.Rows[0].Key, Period: p})
	}

	if err = errors.Join(err, d.close()); err != nil {
		return err
	}
	if c.Format == "json" {
		return writeEvaluation(t.out, e, figures)
	}
	if c.Format == "document" {
		return writeReportDocument(t.out, e, figures)
	}

	return printEvaluation(t.out, e, figures, c.All)
}

// writeReportDocument writes the responses as one JSON object.
func writeReportDocument(w io.Writer, e *export.Evaluation, figures *apiv1.GetFiguresResponse) error {
	parts := map[string]json.RawMessage{}
	for name, m := range map[string]proto.Message{
		"departments": e.Departments, "table3": e.Table3, "findings": e.Findings, "figures": figures,
	} {
		if name == "figures" && figures == nil {
			continue
		}
		var part bytes.Buffer
		if err := writeMessage(&part, m); err != nil {
			return err
		}
		parts[name] = part.Bytes()
	}

	out := json.NewEncoder(w)
	out.SetIndent("", " ")
	return out.Encode(parts)
}

// writeEvaluation writes the responses as JSON objects, one after the other.
func writeEvaluation(w io.Writer, e *export.Evaluation, figures *apiv1.GetFiguresResponse) error {
	err := errors.Join(writeMessage(w, e.Departments), writeMessage(w, e.Table3), writeMessage(w, e.Findings))
	if figures != nil {
		err = errors.Join(err, writeMessage(w, figures))
	}
	return err
}

func printEvaluation(w io.Writer, e *export.Evaluation, figures *apiv1.GetFiguresResponse, all bool) error {
	lang := language()
	heading := func(code string) { _, _ = fmt.Fprintf(w, "\n%s\n", sentence("report/"+code, lang, nil)) }
	_, _ = fmt.Fprintf(w, "%s, %s, %s, %s\n", e.Departments.Who, e.Departments.Rules, e.Departments.AsOf.AsTime().Format(time.RFC3339),
		sentence("cli/known-at", lang, map[string]string{"when": e.Departments.KnownAt.AsTime().Format(time.RFC3339)}))
	heading("departments")
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)

	for _, r := range e.Departments.Rows {
		excluded := 0
		for _, n := range r.Excluded {
			excluded += int(n)
		}
		few := headline(r, lang)
		_, _ = say(table, "  %s\t%s\tn=%d\t%s\texcluded %d\t%s\n", r.Key, label("role", r.Role, lang), r.Included, distribution(r.Distribution, lang), excluded, few)
	}

	if err := table.Flush(); err != nil {
		return err
	}

	heading("table3")
	table = tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	asked := ""
	for _, r := range e.Table3.Rows {
		if r.Evidenced == nil {
			continue
		}

		question, answer := export.Table3Words(r.Item, r.Option, lang)
		if question != asked {
			asked = question
			_, _ = fmt.Fprintf(table, "  %s\n", question)
		}

		_, _ = fmt.Fprintf(
			table, "    %s\t%d/%d\t%s%%\t%s–%s\t%s\t%s%%\t\n", answer, r.Evidenced.N, r.Evidenced.Of, shownPercent(r.Evidenced),
			r.Sampled.Low, r.Sampled.High, finite(r), shownPercent(r.Published),
		)
	}

	if err := table.Flush(); err != nil {
		return err
	}
	if n := e.Table3.Silent; n > 0 {
		_, _ = fmt.Fprintln(w, sentence("report/silent", lang, map[string]string{"n": fmt.Sprint(n)}))
	}

	for _, d := range e.Table3.Received {
		_, _ = say(w, "  %s: as of %s, from another machine\n", d.Name, d.AsOf.AsTime().Format(time.DateOnly))
	}

	_, _ = fmt.Fprintln(w, sentence("report/columns", lang, nil))
	heading("findings")
	printFindings(w, e.Findings.Findings, all, lang)

	if figures != nil {
		heading("figures")
		return printFigures(w, figures, lang)
	}

	return nil
}

// examplesShown is the number of findings of each kind in a summary.
const examplesShown = 3

// printFindings lists the findings by kind, the most frequent kind first, each with its number.
func printFindings(w io.Writer, findings []*apiv1.FindingView, all bool, lang string) {
	if len(findings) == 0 {
		_, _ = fmt.Fprintln(w, "  "+sentence("report/no-findings", lang, nil))
		return
	}

	by := map[string][]*apiv1.FindingView{}
	for _, f := range findings {
		by[f.Code] = append(by[f.Code], f)
	}

	for _, code := range slices.SortedFunc(maps.Keys(by), func(a, b string) int {
		return cmp.Or(len(by[b])-len(by[a]), strings.Compare(a, b))
	}) {
		_, _ = fmt.Fprintf(w, "  %d × %s\n", len(by[code]), sentence("finding/"+code, lang, nil))
		shown := by[code]
		if !all {
			shown = shown[:min(len(shown), examplesShown)]
		}
		for _, f := range shown {
			_, _ = fmt.Fprintf(
				w, "    %s  %s %s\n", f.At.AsTime().Format(time.DateOnly), f.Workspace, strings.Join(f.Decisions, " "),
			)
		}
	}

	if !all && slices.ContainsFunc(slices.Collect(maps.Values(by)), func(f []*apiv1.FindingView) bool {
		return len(f) > examplesShown
	}) {
		_, _ = fmt.Fprintln(w, sentence("report/summary", lang, nil))
	}
}

// headline describes a department: the meaning of its median role, its most frequent roles, and how much the record
// does not say.
func headline(r *apiv1.LedgerRow, lang string) string {
	if r.Included == 0 && len(r.Excluded) == 0 {
		return sentence("report/nothing-recorded", lang, nil)
	}

	parts := []string{sentence("report/too-few", lang, nil)}
	if !r.TooFew {
		var roles []string
		for _, code := range r.Frequent {
			roles = append(roles, label("role", code, lang))
		}
		parts = []string{sentence("report/median-"+r.Role, lang, nil), sentence("report/frequent", lang, map[string]string{"roles": strings.Join(roles, ", ")})}
	}

	if r.Missing > 0 {
		parts = append(parts, sentence("report/missing", lang, map[string]string{"n": fmt.Sprint(r.Missing)}))
	}

	return strings.Join(parts, "; ")
}

func distribution(by map[string]uint32, lang string) string {
	var parts []string
	for _, r := range []string{"decisive", "consultative", "none", "other"} {
		parts = append(parts, fmt.Sprintf("%s %d", label("role", r, lang), by[r]))
	}
	return strings.Join(parts, ", ")
}

func shownPercent(s *apiv1.TableShare) string {
	if s.GetPercent() == "" {
		return "-"
	}
	return s.Percent
}

func finite(r *apiv1.Table3Row) string {
	if r.Finite == nil {
		return "-"
	}
	return r.Finite.Low + "–" + r.Finite.High
}

func printFigures(w io.Writer, f *apiv1.GetFiguresResponse, lang string) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	share := func(code string, s *apiv1.TableShare) {
		_, _ = fmt.Fprintf(
			table, "  %s\t%d/%d\t%s%%\n", sentence("figure/"+code, lang, nil), s.GetN(), s.GetOf(), shownPercent(s),
		)
	}

	if f.Enough {
		share("conditional-success", f.ConditionalSuccess)
	} else {
		_, _ = fmt.Fprintf(table, "  %s\t%d\t%s\n", sentence("figure/conditional-success", lang, nil), f.ConditionalSuccess.GetOf(), sentence("figure/not-enough", lang, nil))
	}

	share("agenda", f.Agenda)
	share("refused", f.Refused)
	share("turns", f.Turns)

	if f.Voice != nil {
		_, _ = fmt.Fprintf(table, "  %s\t%.2f\t\n", sentence("figure/voice", lang, nil), *f.Voice)
	}

	share("answered", f.Answered)
	share("changed", f.Changed)
	share("implemented", f.Implemented)

	return table.Flush()
}
