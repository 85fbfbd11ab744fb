package files

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/territory"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
)

// nation is the place of all departments. In addresses of pages it is "".
const nation = "nation"

// Place is a territory with the departments that the caller may read there.
type Place struct {
	// Code is that of an address: "" for the country, region/03, or an area such as macro5/centre.
	Code string
	// It and En are its names.
	It, En string
	// Regions are the codes of its regions; none for the country and for departments whose region is unknown.
	Regions     []string
	Departments []*apiv1.WorkspaceView

	// open are the ids of all departments that the caller may read, here and in other territories.
	open []string
}

// title names the territory with the number of its departments.
func (p *Place) title(lang string) string {
	departments := export.LabelsFor("place/departments", "n", strconv.Itoa(len(p.Departments)))
	return export.Labels{It: p.It, En: p.En}.In(lang) + " " + departments.In(lang)
}

// NamedPlace returns the country ("") or a region (region/03) with its names, without departments.
func NamedPlace(code string) (p *Place, known bool) {
	p, _, known = newPlace(code, nil)
	return p, known
}

// PlaceRequest parses a request for several departments: ?place= selects a territory, ?departments=a,b only these, and
// the other parameters are those of ExportRequest. A department belongs to a territory at the end of the period.
func (fl *Files) PlaceRequest(r *http.Request) (*apiv1.ListRoleLedgerRequest, *Place, error) {
	return fl.placeRequest(r, true)
}

// placeRequest is PlaceRequest. If located is false, the departments of the request need no territory.
func (fl *Files) placeRequest(r *http.Request, located bool) (*apiv1.ListRoleLedgerRequest, *Place, error) {
	u := *r.URL
	values := u.Query()
	place := strings.TrimPrefix(values.Get("place"), nation)
	only := strings.FieldsFunc(values.Get("departments"), func(c rune) bool { return c == ',' })
	values.Del("place")
	values.Del("departments")
	u.RawQuery = values.Encode()
	one := r.WithContext(r.Context())
	one.URL = &u

	q, err := ExportRequest(one)
	if err != nil {
		return nil, nil, err
	}

	if len(only) > 0 {
		q.Period.Departments = only
		err := fl.API.Permit(r.Context(), q)
		if err != nil || !located {
			return q, nil, err
		}
		q.Period.Departments = nil
	}

	p, err := fl.placeOf(r.Context(), place, q.Period)
	if err != nil {
		return nil, nil, err
	}

	if len(only) > 0 {
		p.Departments = slices.DeleteFunc(p.Departments, func(w *apiv1.WorkspaceView) bool {
			return !slices.Contains(only, w.Id)
		})
		if len(p.Departments) < len(only) {
			return nil, nil, decider.Refuse("gateway/bad-parameter", "parameter", "departments")
		}
	}

	for _, w := range p.Departments {
		q.Period.Departments = append(q.Period.Departments, w.Id)
	}

	q.Period.Regions, q.Period.OtherMachines = p.Regions, len(only) == 0 && p.hasOtherMachines()
	if len(p.Departments) == 0 {
		q.Period.Departments = p.open // none of them lies in these regions
	}

	return q, p, nil
}

// hasOtherMachines reports whether departments of other machines can lie in the territory. Without regions, a place
// other than the country has only this machine's departments whose region is unknown.
func (p *Place) hasOtherMachines() bool { return p.Code == "" || len(p.Regions) > 0 }

// placeOf returns a territory with the departments that belong to it. Refusals: account/signed-out,
// gateway/not-permitted, gateway/bad-parameter.
func (fl *Files) placeOf(ctx context.Context, code string, period *apiv1.EvidencePeriod) (*Place, error) {
	all, err := rpc.Queries{API: fl.API}.ListWorkspaces(ctx, &apiv1.ListWorkspacesRequest{
		WithPartitions: true, AsOf: export.PlacedAt(period, time.Now()), KnownAt: period.KnownAt})
	if err != nil {
		return nil, err
	}

	p, lies, known := newPlace(code, all.Partitions)
	if !known {
		return nil, decider.Refuse("gateway/bad-parameter", "parameter", "place")
	}

	var refused error
	for _, w := range all.Workspaces {
		err := fl.API.Permit(ctx, &apiv1.ListRoleLedgerRequest{Workspace: w.Id})
		if err == nil {
			p.open = append(p.open, w.Id)
		}

		switch {
		case !lies(w.RegionCode):
		case err != nil:
			refused = err
		default:
			p.Departments = append(p.Departments, w)
		}
	}

	if len(p.Departments) == 0 && !fl.onlyOtherMachines(ctx, p) {
		return nil, cmp.Or(refused, error(decider.Refuse("gateway/not-found")))
	}

	return p, nil
}

// onlyOtherMachines reports whether a territory without departments of this machine has some of other machines.
func (fl *Files) onlyOtherMachines(ctx context.Context, p *Place) bool {
	if !p.hasOtherMachines() {
		return false
	}

	found, err := rpc.Queries{API: fl.API}.ListRoleLedger(ctx, &apiv1.ListRoleLedgerRequest{
		Level:  apiv1.LedgerLevel_LEDGER_LEVEL_NATION,
		Period: &apiv1.EvidencePeriod{Departments: p.open, Regions: p.Regions, OtherMachines: true},
	})

	return err == nil && len(found.Received) > 0
}

// newPlace names a territory and tells which regions lie in it. known is false if there is none with this code.
func newPlace(code string, partitions []*apiv1.PartitionView) (p *Place, lies func(region string) bool, known bool) {
	country := export.LabelsFor("place/country")
	p = &Place{Code: code, It: country.It, En: country.En}
	if code == "" {
		return p, func(string) bool { return true }, true
	}

	list, own, _ := strings.Cut(code, "/")
	within := func(region string) string { r, _ := territory.Find(region); return r.Within }

	if own == "unknown" {
		unknown := export.LabelsFor("place/unknown")
		p.It, p.En = unknown.It, unknown.En
	}

	if list == "region" {
		r, found := territory.Find(own)
		if found = found && r.Code == own; found {
			p.It, p.En, p.Regions = r.It, r.En, []string{own}
		}
		return p, func(region string) bool {
			return cmp.Or(region, "unknown") == own || found && within(region) == own
		}, found || own == "unknown"
	}

	i := slices.IndexFunc(partitions, func(x *apiv1.PartitionView) bool { return x.List == list })
	if i < 0 {
		return p, nil, false
	}

	areaOf := func(region string) string {
		for _, a := range partitions[i].Areas {
			if slices.Contains(a.Regions, region) || within(region) != "" && slices.Contains(a.Regions, within(region)) {
				return a.Code
			}
		}
		return "unknown"
	}

	known = own == "unknown"
	for _, a := range partitions[i].Areas {
		if a.Code == own {
			p.It, p.En, p.Regions, known = a.It, a.En, a.Regions, true
		}
	}

	return p, func(region string) bool { return areaOf(region) == own }, known
}
