package files

import (
	"cmp"
	"context"
	"net/http"
	"slices"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/territory"
	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/rpc"
)

// wholeCountry is the value of the URL parameter "place" that selects the whole country. The tabs omit the
// parameter instead.
const wholeCountry = "nation"

// Territory is the country, a region or a group of regions. It lists the health departments there that the caller may
// read.
type Territory struct {
	// Code identifies the territory in URLs: "" for the country, a region such as region/03, or an area such as
	// macro5/centre.
	Code string
	// It and En are the territory's Italian and English names.
	It, En string
	// Regions has the codes of the territory's regions. It is empty for the country, and for the pseudo-territory of
	// departments whose region is unknown.
	Regions     []string
	Departments []*apiv1.WorkspaceView
	// Area is the one of the five macro areas that contains a region. It is nil for other territories.
	Area *Territory

	// readableIDs lists the ids of all local departments that the caller may read, including those outside this territory.
	readableIDs []string
	// Partitions are the ways in which this server divides the country into areas.
	Partitions []*apiv1.PartitionView
}

// Part returns a region or an area, with those of the territory's departments that lie there.
func (p *Territory) Part(code string) *Territory {
	part, contains, isKnown := newTerritory(code, p.Partitions)
	for _, department := range p.Departments {
		if isKnown && contains(department.RegionCode) {
			part.Departments = append(part.Departments, department)
		}
	}
	return part
}

// TerritoryByCode looks up the country (code "") or a region (such as "region/03"). It does not fill in Departments.
// known is false for any other code.
func TerritoryByCode(code string) (place *Territory, known bool) {
	place, _, known = newTerritory(code, nil)
	return place, known
}

// ParseTerritoryRequest parses a request about several departments. ?place= selects a territory, and ?departments=a,b
// restricts it to those departments. The other parameters are the same as for ParseExportRequest. A department counts
// for the territory to which it belonged at the end of the period.
func (fl *Files) ParseTerritoryRequest(r *http.Request) (*apiv1.ListRoleLedgerRequest, *Territory, error) {
	const needsTerritory = true
	return fl.parseDepartmentSelection(r, needsTerritory)
}

// parseDepartmentSelection parses a request about several departments. ?place= names a territory, and ?departments=a,b
// lists departments. If the request lists departments and needsTerritory is false, the returned Territory is nil.
func (fl *Files) parseDepartmentSelection(
	r *http.Request, needsTerritory bool,
) (*apiv1.ListRoleLedgerRequest, *Territory, error) {
	values := r.URL.Query()
	territoryCode := strings.TrimPrefix(values.Get("place"), wholeCountry)
	selectedIDs := strings.FieldsFunc(values.Get("departments"), func(c rune) bool { return c == ',' })

	req, err := ParseExportRequest(WithoutParameters(r, "place", "departments"))
	if err != nil {
		return nil, nil, err
	}

	list, err := rpc.ListWorkspaces.Call(r.Context(), fl.API, &apiv1.ListWorkspacesRequest{
		WithPartitions: true, OtherMachines: true, AsOf: export.PlacedAt(req.Period, fl.Now()), KnownAt: req.Period.KnownAt,
	})
	if err != nil {
		return nil, nil, err
	}

	localIDs := slices.DeleteFunc(slices.Clone(selectedIDs), func(id string) bool {
		return slices.ContainsFunc(list.Workspaces, func(d *apiv1.WorkspaceView) bool { return d.Id == id && isReceived(d) })
	})
	if len(localIDs) > 0 {
		req.Period.Departments = localIDs
		if err := fl.API.Permit(r.Context(), req); err != nil || !needsTerritory && len(localIDs) == len(selectedIDs) {
			return req, nil, err
		}
	}

	place, err := fl.findTerritory(r.Context(), territoryCode, list)
	if err != nil {
		return nil, nil, err
	}

	if len(selectedIDs) > 0 {
		place.Departments = slices.DeleteFunc(place.Departments, func(d *apiv1.WorkspaceView) bool {
			return !slices.Contains(selectedIDs, d.Id)
		})
		if len(place.Departments) < len(selectedIDs) {
			return nil, nil, badParameter("departments")
		}
	}

	place.restrict(req.Period)
	return req, place, nil
}

func isReceived(department *apiv1.WorkspaceView) bool { return department.SignedAt != nil }

func (p *Territory) restrict(period *apiv1.EvidencePeriod) {
	period.Regions, period.Departments = p.Regions, nil
	period.OtherMachines = slices.ContainsFunc(p.Departments, isReceived)
	for _, department := range p.Departments {
		if !isReceived(department) {
			period.Departments = append(period.Departments, department.Id)
		}
		if period.OtherMachines {
			period.Only = append(period.Only, department.Id)
		}
	}

	// An empty list would ask for the whole server, which the caller may not be allowed to read. Only drops these again.
	if len(period.Departments) == 0 {
		period.Departments = p.readableIDs
	}
}

// findTerritory looks up a territory by its code, such as "region/03", and fills in those of the listed departments
// that lie there and that the caller may read. It fails if there are none.
//
// Refusals: gateway/not-permitted, gateway/bad-parameter, gateway/not-found.
func (fl *Files) findTerritory(ctx context.Context, code string, list *apiv1.ListWorkspacesResponse) (*Territory, error) {
	place, contains, isKnownCode := newTerritory(code, list.Partitions)
	if !isKnownCode {
		return nil, badParameter("place")
	}

	var lastAccessErr error
	for _, department := range list.Workspaces {
		var accessErr error
		if !isReceived(department) {
			accessErr = fl.API.Permit(ctx, &apiv1.ListRoleLedgerRequest{Workspace: department.Id})
			if accessErr == nil && !access.CallerFrom(ctx).ReadsInTerritory(department.Id) {
				continue
			}
			if accessErr == nil {
				place.readableIDs = append(place.readableIDs, department.Id)
			}
		}

		switch {
		case !contains(department.RegionCode):
		case accessErr != nil:
			lastAccessErr = accessErr
		default:
			place.Departments = append(place.Departments, department)
		}
	}

	if len(place.Departments) == 0 {
		return nil, cmp.Or(lastAccessErr, error(decider.Refuse("gateway/not-found")))
	}
	return place, nil
}

// newTerritory returns the territory that code names: "" is the country, "region/03" a region, and "macro5/centre" an
// area of the partition "macro5". A partition is one way of grouping regions into larger areas. contains reports
// whether a region lies in the territory. known is false if no territory has this code.
func newTerritory(
	code string, partitions []*apiv1.PartitionView,
) (place *Territory, contains func(string) bool, known bool) {
	country := export.LabelsFor("place/country")
	place = &Territory{Code: code, It: country.It, En: country.En, Partitions: partitions}
	if code == "" {
		return place, func(string) bool { return true }, true
	}

	partitionName, id, _ := strings.Cut(code, "/")
	if id == unknownRegion {
		unknown := export.LabelsFor("place/unknown")
		place.It, place.En, known = unknown.It, unknown.En, true
	}

	if partitionName == "region" {
		region, found := territory.Find(id)
		isRealRegion := found && region.Code == id // Find also matches names, but only a code is valid here
		if isRealRegion {
			place.It, place.En, place.Regions = region.It, region.En, []string{id}
			place.Area = macroAreaOf(id, partitions)
		}
		contains = func(regionCode string) bool {
			isProvinceOfRegion := isRealRegion && parentRegion(regionCode) == id
			return cmp.Or(regionCode, unknownRegion) == id || isProvinceOfRegion
		}
		return place, contains, known || isRealRegion
	}

	i := slices.IndexFunc(partitions, func(p *apiv1.PartitionView) bool { return p.List == partitionName })
	if i < 0 {
		return place, nil, false
	}

	areas := partitions[i].Areas
	for _, area := range areas {
		if area.Code == id {
			place.It, place.En, place.Regions, known = area.It, area.En, area.Regions, true
		}
	}

	return place, func(region string) bool { return findArea(areas, region) == id }, known
}

func macroAreaOf(region string, partitions []*apiv1.PartitionView) *Territory {
	i := slices.IndexFunc(partitions, func(p *apiv1.PartitionView) bool { return p.List == territory.Macro5 })
	if i < 0 {
		return nil
	}
	area, _, _ := newTerritory(territory.Macro5+"/"+findArea(partitions[i].Areas, region), partitions)
	return area
}

// unknownRegion is the code for departments whose region is not recognised.
const unknownRegion = "unknown"

func parentRegion(code string) string {
	region, _ := territory.Find(code)
	return region.Within
}

func findArea(areas []*apiv1.MacroAreaView, region string) string {
	parent := parentRegion(region)
	for _, area := range areas {
		if slices.Contains(area.Regions, region) || (parent != "" && slices.Contains(area.Regions, parent)) {
			return area.Code
		}
	}

	return unknownRegion
}
