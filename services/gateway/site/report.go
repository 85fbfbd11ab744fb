package site

import (
	"bytes"
	"net/http"
	"slices"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/rpc"
)

// ReportPage shows the report of a department on a period.
func (st *Site) ReportPage(w http.ResponseWriter, r *http.Request) error {
	in, err := st.reportFor(r)
	if err != nil {
		return err
	}
	return st.ShowDoc(w, r, http.StatusOK, func(lang string) pages.Doc { return pages.Report(lang, in) })
}

// ReportFile serves the report for a word processor, with its charts.
func (st *Site) ReportFile(w http.ResponseWriter, r *http.Request) error {
	in, err := st.reportFor(r)
	if err != nil {
		return err
	}

	lang := access.PageLanguage(w, r)
	var b bytes.Buffer
	if err := MinutesFormats["docx"].write(
		&b, lang, pages.Report(lang, in).From(access.FromContext(r.Context()).Base),
	); err != nil {
		return err
	}

	st.sendReport(w, lang, r.PathValue("workspace")+"-report", b.Bytes())
	return nil
}

// reportFor collects the data of a report with the reader's rights. All
// queries read the record at the same instant.
func (st *Site) reportFor(r *http.Request) (in pages.ReportInput, err error) {
	c, err := files.ExportRequest(r)
	if err != nil {
		return in, err
	}

	p := c.Period
	ctx, ask, workspace := r.Context(), rpc.Queries{API: st.API}, r.PathValue("workspace")
	q := r.URL.Query()
	in = pages.ReportInput{From: q.Get("from"), To: q.Get("to"), Who: p.Who, Chosen: c}
	q.Del("lang")

	if len(q) > 0 {
		in.Query = "?" + q.Encode()
	}

	ledger := func(level apiv1.LedgerLevel) (*apiv1.ListRoleLedgerResponse, error) {
		return ask.ListRoleLedger(ctx, &apiv1.ListRoleLedgerRequest{
			Workspace: workspace, Period: p, Level: level, Initiative: c.Initiative, Scope: c.Scope, Area: c.Area,
			Stage: c.Stage, Kind: c.Kind,
		})
	}

	department, err := ledger(apiv1.LedgerLevel_LEDGER_LEVEL_WORKSPACE)
	if err != nil {
		return in, err
	}

	in.Department, in.Rules, in.AsOf, in.KnownAt = onlyRow(
		department,
	), department.Rules, department.AsOf, department.KnownAt
	p.AsOf, p.CaughtUp = department.AsOf, false

	quarters, err := ledger(apiv1.LedgerLevel_LEDGER_LEVEL_QUARTER)
	if err != nil {
		return in, err
	}

	in.Quarters = quarters.Rows
	if in.Figures, err = rpc.GetFigures.Call(ctx, st.API, &apiv1.GetFiguresRequest{
		Workspace: workspace, Period: p, Initiative: c.Initiative, Scope: c.Scope, Area: c.Area, Stage: c.Stage,
		Kind: c.Kind,
	}); err != nil {
		return in, err
	}

	findings, err := ask.ListFindings(ctx, &apiv1.ListFindingsRequest{
		Workspace: workspace, Period: p, Initiative: c.Initiative, Scope: c.Scope, Area: c.Area, Stage: c.Stage, Kind: c.Kind,
	})
	if err != nil {
		return in, err
	}

	in.Findings = findings.Findings
	decisions, err := ask.ListRoles(ctx, &apiv1.ListRolesRequest{
		Workspace: workspace, Who: p.Who, From: p.From, To: p.To, AsOf: p.AsOf, KnownAt: p.KnownAt, Initiative: c.Initiative,
		Scope: c.Scope, Area: c.Area, Stage: c.Stage, Kind: c.Kind,
	})
	if err != nil {
		return in, err
	}

	in.Decisions = decisions.Decisions
	p.Who = evidence.Strict
	if in.Who == evidence.Strict {
		p.Who = evidence.Broad
	}

	other, err := ledger(apiv1.LedgerLevel_LEDGER_LEVEL_WORKSPACE)
	if err != nil {
		return in, err
	}

	in.Other = onlyRow(other)
	all, err := ask.ListWorkspaces(ctx, &apiv1.ListWorkspacesRequest{
		AsOf: export.PlacedAt(p, p.AsOf.AsTime()), KnownAt: p.KnownAt,
	})
	if err != nil {
		return in, err
	}

	if n := slices.IndexFunc(all.Workspaces, func(x *apiv1.WorkspaceView) bool { return x.Id == workspace }); n >= 0 {
		in.Workspace = all.Workspaces[n]
	} else {
		in.Workspace = &apiv1.WorkspaceView{Id: workspace}
	}

	return in, nil
}
