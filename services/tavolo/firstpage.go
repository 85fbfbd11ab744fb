package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/territory"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/pages"
)

// firstPage prints the first page of the report that the server shows for the same departments, and where the rest is.
func (c *reportCmd) firstPage(ctx context.Context, w io.Writer, ask evaluator) error {
	p := c.period()
	rows, err := ask.ListRoleLedger(ctx, &apiv1.ListRoleLedgerRequest{Workspace: c.Workspace, Period: p})
	if err != nil {
		return err
	}

	p.AsOf, p.CaughtUp = rows.AsOf, false // all queries read the record at the same instant
	in := pages.ReportInput{
		From: c.From.dayText(), To: c.To.dayText(), Who: rows.Who, Rules: rows.Rules, AsOf: rows.AsOf, KnownAt: rows.KnownAt,
	}
	var doc pages.Doc
	at := "/report"

	if one := len(rows.Rows) == 1 && len(rows.Received) == 0 && len(c.Region) == 0; c.Workspace != "" || one {
		if len(rows.Rows) > 0 {
			in.Department = rows.Rows[0]
		}
		id := cmp.Or(c.Workspace, in.Department.GetKey())
		at = "/w/" + url.PathEscape(id) + at
		doc, err = departmentFirstPage(ctx, ask, id, p, in)
	} else {
		doc, err = c.territoryFirstPage(ctx, ask, p, in)
	}

	if err != nil {
		return err
	}
	if err := pages.Text(w, doc); err != nil {
		return err
	}

	_, err = fmt.Fprintf(w, "\n%s\n", sentence("report/full", language(), map[string]string{
		"address": strings.TrimRight(c.Server, "/") + at + c.query(),
	}))

	return err
}

func departmentFirstPage(
	ctx context.Context, ask evaluator, id string, p *apiv1.EvidencePeriod, in pages.ReportInput,
) (doc pages.Doc, err error) {
	found, err := ask.ListFindings(ctx, &apiv1.ListFindingsRequest{Workspace: id, Period: proto.CloneOf(p)})
	if err != nil {
		return doc, err
	}

	decisions, err := ask.ListRoles(ctx, &apiv1.ListRolesRequest{
		Workspace: id, Who: p.Who, From: p.From, To: p.To, AsOf: p.AsOf, KnownAt: p.KnownAt,
	})
	if err != nil {
		return doc, err
	}

	table3, err := ask.GetTable3(ctx, &apiv1.GetTable3Request{Workspace: id, Period: proto.CloneOf(p), Regional: true})
	if err != nil {
		return doc, err
	}

	all, err := ask.ListWorkspaces(ctx, &apiv1.ListWorkspacesRequest{
		AsOf: export.PlacedAt(p, p.AsOf.AsTime()), KnownAt: p.KnownAt,
	})
	if err != nil {
		return doc, err
	}

	in.Findings, in.Decisions, in.Workspace = found.Findings, decisions.Decisions, &apiv1.WorkspaceView{Id: id, Name: id}
	if n := slices.IndexFunc(all.Workspaces, func(x *apiv1.WorkspaceView) bool { return x.Id == id }); n >= 0 {
		in.Workspace = all.Workspaces[n]
	}

	return pages.FirstPage(language(), in, table3), nil
}

func (c *reportCmd) territoryFirstPage(
	ctx context.Context, ask evaluator, p *apiv1.EvidencePeriod, in pages.ReportInput,
) (doc pages.Doc, err error) {
	whole, err := ask.ListRoleLedger(ctx, &apiv1.ListRoleLedgerRequest{
		Level: apiv1.LedgerLevel_LEDGER_LEVEL_NATION, Period: proto.CloneOf(p),
	})
	if err != nil {
		return doc, err
	}

	if len(whole.Rows) > 0 {
		in.Department = whole.Rows[0]
	}

	p.OtherMachines = whole.ReceivedLeftOut == 0 // Table 3 has the same departments
	table3, err := ask.GetTable3(ctx, &apiv1.GetTable3Request{Period: proto.CloneOf(p), Regional: len(c.Region) > 0})
	if err != nil {
		return doc, err
	}

	found, err := ask.ListFindings(ctx, &apiv1.ListFindingsRequest{Period: proto.CloneOf(p), Counted: true})
	if err != nil {
		return doc, err
	}

	return pages.TerritoryFirstPage(language(), pages.TerritoryInput{
		ReportInput: in, Name: c.territoryName(), Table3: table3, Counts: found.Counts,
		Received: whole.Received, ReceivedLeftOut: whole.ReceivedLeftOut,
	}), nil
}

// territoryName names the regions of the report, or the country.
func (c *reportCmd) territoryName() string {
	named := func(code, written string) string {
		p, known := files.NamedPlace(code)
		switch {
		case !known:
			return written
		case language() == "en":
			return p.En
		}
		return p.It
	}

	if len(c.Region) == 0 {
		return named("", "")
	}

	var all []string
	for _, written := range c.Region {
		r, _ := territory.Find(written)
		all = append(all, named("region/"+r.Code, written))
	}

	return strings.Join(all, ", ")
}

// query returns the options of the report as those of its page.
func (c *reportCmd) query() string {
	q := url.Values{}
	for name, value := range map[string]string{
		"from": c.From.dayText(), "to": c.To.dayText(), "asOf": c.AsOf.dayText(), "knownAt": c.KnownAt.dayText(),
	} {
		if value != "" {
			q.Set(name, value)
		}
	}

	if len(c.Region) == 1 && c.Workspace == "" {
		if r, known := territory.Find(c.Region[0]); known {
			q.Set("place", "region/"+r.Code)
		}
	}

	if c.Who == "users:broad" {
		q.Set("who", c.Who)
	}
	if len(q) == 0 {
		return ""
	}

	return "?" + q.Encode()
}

// dayText returns a moment as pages read it: a day, or an instant. It is "" for none.
func (m *moment) dayText() string {
	switch {
	case m == nil || m.IsZero():
		return ""
	case m.day:
		return m.UTC().Format(time.DateOnly)
	}
	return m.UTC().Format(time.RFC3339)
}
