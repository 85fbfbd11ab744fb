package printer

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/url"
	"strings"
	"time"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/territory"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/site"
	"tavolo/web/pages/report"
)

// SummaryPagePrinter prints the first page of the participation report as plain text.
type SummaryPagePrinter struct {
	Queries report.Queries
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

	input, path := p.input(), "/report"
	hasOtherServers := len(overview.Received) > 0 || overview.ReceivedLeftOut > 0
	input.Filter.Workspace = p.Workspace
	if p.Workspace == "" && len(overview.Rows) == 1 && !hasOtherServers && len(p.Period.Regions) == 0 {
		input.Filter.Workspace = overview.Rows[0].Key
	}
	if err := input.LoadOverview(ctx, p.Queries); err != nil {
		return err
	}
	if input.Departments, err = p.departments(ctx); err != nil {
		return err
	}

	var page doc.Document
	locale := doc.Locale(terminal.Language())
	if id := input.Filter.Workspace; id != "" {
		input.Workspace = site.FindDepartment(&apiv1.ListWorkspacesResponse{Workspaces: input.Departments}, id)
		page, path = report.DepartmentOverview(locale, input), "/w/"+url.PathEscape(id)+path
	} else {
		page = report.TerritoryOverview(locale, input)
	}

	if err := doc.Text(w, page); err != nil || p.WithoutServer {
		return err
	}

	address := strings.TrimRight(p.Server, "/") + path + p.queryString()
	_, err = fmt.Fprintf(w, "\n%s\n", terminal.Sentence("report/full", "address", address))
	return err
}

func (p SummaryPagePrinter) departments(ctx context.Context) ([]*apiv1.WorkspaceView, error) {
	list, err := p.Queries.ListWorkspaces(ctx, &apiv1.ListWorkspacesRequest{
		OtherMachines: true, AsOf: export.PlacedAt(p.Period, time.Now()), KnownAt: p.Period.KnownAt,
	})
	return list.GetWorkspaces(), err
}

func (p SummaryPagePrinter) input() report.Input {
	return report.Input{
		Name: territoryName(p.Period.Regions), From: p.From, To: p.To, Who: cmp.Or(p.Period.Who, evidence.Strict),
		Filter: &apiv1.ListRoleLedgerRequest{Period: p.Period},
	}
}

// WriteTerritory writes the report of the selected territory in one of doc.Formats. version is that of the program.
func (p SummaryPagePrinter) WriteTerritory(ctx context.Context, w io.Writer, format doc.Format, version string) (err error) {
	input := p.input()
	input.Version = version
	if err := input.LoadTerritoryReport(ctx, p.Queries); err != nil {
		return err
	}
	if input.Departments, err = p.departments(ctx); err != nil {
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
