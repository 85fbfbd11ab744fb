package printer

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/url"
	"strings"

	"tavolo/pkg/catalogue"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/territory"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/report"
	"tavolo/services/tavolo/terminal"
)

// SummaryPagePrinter prints the first page of the participation report as plain text.
type SummaryPagePrinter struct {
	Queries report.TerritoryQueries
	// WithoutServer omits the link to the whole report.
	WithoutServer bool
	Server        string
	Workspace     string // empty means all workspaces that the caller may read
	Period        *apiv1.EvidencePeriod
	// From and To limit the report's period. Events that happened after AsOf or were recorded after KnownAt are
	// ignored. All four repeat the times in Period, formatted for the link to the full report. Each may be empty.
	From, To, AsOf, KnownAt string
}

// Print prints the report's summary page, followed by the URL of the full report.
func (p SummaryPagePrinter) Print(ctx context.Context, w io.Writer) error {
	overview, err := p.Queries.ListRoleLedger(ctx, &apiv1.ListRoleLedgerRequest{Workspace: p.Workspace, Period: p.Period})
	if err != nil {
		return err
	}

	// Pin the remaining queries to the instant of this response. They need not wait for the read models to catch up.
	p.Period.AsOf, p.Period.CaughtUp = overview.AsOf, false

	var page doc.Document
	path := "/report"
	hasOtherServers := len(overview.Received) > 0 || overview.ReceivedLeftOut > 0
	if p.Workspace != "" || len(overview.Rows) == 1 && !hasOtherServers && len(p.Period.Regions) == 0 {
		input := report.Input{
			From: p.From, To: p.To, Who: overview.Who, Rules: overview.Rules, AsOf: overview.AsOf, KnownAt: overview.KnownAt,
			Filter: &apiv1.ListRoleLedgerRequest{Period: p.Period},
		}
		workspace := p.Workspace
		if workspace == "" {
			workspace = overview.Rows[0].Key
		}
		path = "/w/" + url.PathEscape(workspace) + path
		page, err = p.departmentPage(ctx, workspace, input)
	} else {
		input := p.territoryInput()
		if err = input.Load(ctx, p.Queries); err == nil {
			page = report.TerritoryOverview(doc.Locale(terminal.Language()), input)
		}
	}
	if err != nil {
		return err
	}

	if err := doc.Text(w, page); err != nil || p.WithoutServer {
		return err
	}

	address := strings.TrimRight(p.Server, "/") + path + p.queryString()
	_, err = fmt.Fprintf(w, "\n%s\n", terminal.Sentence("report/full", "address", address))
	return err
}

func (p SummaryPagePrinter) departmentPage(
	ctx context.Context, workspace string, input report.Input,
) (page doc.Document, err error) {
	period := p.Period
	input.Filter.Workspace = workspace
	regionAsOf := export.PlacedAt(period, period.AsOf.AsTime())
	list, err := p.Queries.ListWorkspaces(ctx, &apiv1.ListWorkspacesRequest{AsOf: regionAsOf, KnownAt: period.KnownAt})
	if err != nil {
		return page, err
	}

	input.Workspace = &apiv1.WorkspaceView{Id: workspace, Name: workspace}
	for _, view := range list.Workspaces {
		if view.Id == workspace {
			input.Workspace = view
		}
	}

	return report.DepartmentOverview(ctx, doc.Locale(terminal.Language()), input, p.Queries)
}

func (p SummaryPagePrinter) territoryInput() report.TerritoryInput {
	return report.TerritoryInput{Name: territoryName(p.Period.Regions), Input: report.Input{
		From: p.From, To: p.To, Who: cmp.Or(p.Period.Who, evidence.Strict),
		Filter: &apiv1.ListRoleLedgerRequest{Period: p.Period},
	}}
}

// WriteTerritory writes the report of the selected territory in one of doc.Formats. version is that of the program.
func (p SummaryPagePrinter) WriteTerritory(ctx context.Context, w io.Writer, format doc.Format, version string) error {
	input := p.territoryInput()
	input.Version = version
	if err := input.LoadReport(ctx, p.Queries); err != nil {
		return err
	}

	locale := doc.Locale(terminal.Language())
	if len(p.Period.Regions) == 0 {
		name := files.SmallestPlace(input.Departments)
		input.Name = locale.InLanguage(name.It, name.En)
	}
	return format.Write(w, locale, report.TerritoryDocument(locale, input))
}

func territoryName(regions []string) string {
	placeName := func(code, fallback string) string {
		place, found := files.TerritoryByCode(code)
		switch {
		case !found:
			return fallback
		case terminal.Language() == catalogue.English:
			return place.En
		}
		return place.It
	}

	if len(regions) == 0 {
		return placeName("", "")
	}

	var names []string
	for _, name := range regions {
		region, _ := territory.Find(name)
		names = append(names, placeName("region/"+region.Code, name))
	}

	return strings.Join(names, ", ")
}

func (p SummaryPagePrinter) queryString() string {
	values := url.Values{}
	for name, value := range map[string]string{"from": p.From, "to": p.To, "asOf": p.AsOf, "knownAt": p.KnownAt} {
		if value != "" {
			values.Set(name, value)
		}
	}

	if regions := p.Period.Regions; len(regions) == 1 && p.Workspace == "" {
		if region, found := territory.Find(regions[0]); found {
			values.Set("place", "region/"+region.Code)
		}
	}
	if p.Period.Origin != apiv1.Origin_ORIGIN_UNSPECIFIED {
		values.Set("origin", p.Period.Origin.String())
	}
	if p.Period.Who == evidence.Broad {
		values.Set("who", evidence.Broad)
	}

	if len(values) == 0 {
		return ""
	}
	return "?" + values.Encode()
}
