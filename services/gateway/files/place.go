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

// wholeCountry is the value of the URL parameter "place" that selects the whole country. Pages of the web client omit the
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

	// readableIDs lists the ids of all departments that the caller may read, including those outside this territory.
	readableIDs []string
}

// title returns the name of the territory followed by the number of its departments.
func (p *Territory) title(lang string) string {
	name := export.Labels{It: p.It, En: p.En}
	countLabel := export.LabelsFor("place/departments", "n", strconv.Itoa(len(p.Departments)))
	return name.In(lang) + " " + countLabel.In(lang)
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
	territoryCode := strings.TrimPrefix(values.Get("place"), wholeCountry) // the country's code is ""
	selectedIDs := strings.FieldsFunc(values.Get("departments"), func(c rune) bool { return c == ',' })

	req, err := ParseExportRequest(WithoutParameters(r, "place", "departments"))
	if err != nil {
		return nil, nil, err
	}

	if len(selectedIDs) > 0 {
		req.Period.Departments = selectedIDs
		err := fl.API.Permit(r.Context(), req)
		if err != nil || !needsTerritory {
			return req, nil, err
		}
		req.Period.Departments = nil // filled again below, from the territory
	}

	chosenTerritory, err := fl.findTerritory(r.Context(), territoryCode, req.Period)
	if err != nil {
		return nil, nil, err
	}

	if len(selectedIDs) > 0 {
		chosenTerritory.Departments = slices.DeleteFunc(chosenTerritory.Departments, func(d *apiv1.WorkspaceView) bool {
			return !slices.Contains(selectedIDs, d.Id)
		})
		if len(chosenTerritory.Departments) < len(selectedIDs) { // a selected department is not in the territory
			return nil, nil, badParameter("departments")
		}
	}

	for _, department := range chosenTerritory.Departments {
		req.Period.Departments = append(req.Period.Departments, department.Id)
	}

	req.Period.Regions = chosenTerritory.Regions
	// Include statistics from other Tavolo installations, unless the request lists its departments.
	req.Period.OtherMachines = len(selectedIDs) == 0 && chosenTerritory.canHaveRemoteDepartments()
	if len(chosenTerritory.Departments) == 0 {
		// All departments of the territory are on other installations. The list must not stay empty, because that means
		// "all local departments", which the caller may not be allowed to read. The readable departments are a harmless
		// filler: they lie in other regions, so the filter by region drops them.
		req.Period.Departments = chosenTerritory.readableIDs
	}

	return req, chosenTerritory, nil
}

// canHaveRemoteDepartments reports whether the territory can include departments from other Tavolo installations. It is
// true for the country and for real regions and areas, and false for the placeholder "unknown region".
func (p *Territory) canHaveRemoteDepartments() bool { return p.Code == "" || len(p.Regions) > 0 }

// findTerritory looks up a territory by its code, such as "region/03". It fills in the territory's departments that the
// caller may read. It fails if there are none, unless other installations have sent statistics about the territory.
//
// Refusals: account/signed-out, gateway/not-permitted, gateway/bad-parameter, gateway/not-found.
func (fl *Files) findTerritory(ctx context.Context, code string, period *apiv1.EvidencePeriod) (*Territory, error) {
	regionLookupTime := export.PlacedAt(period, time.Now()) // PlacedAt: usually the end of the period
	list, err := rpc.ListWorkspaces.Call(ctx, fl.API, &apiv1.ListWorkspacesRequest{
		WithPartitions: true, // a partition groups the regions into larger areas
		// A department's region can change over time.
		AsOf: regionLookupTime, KnownAt: period.KnownAt,
	})
	if err != nil {
		return nil, err
	}

	result, isRegionInTerritory, isKnownCode := newTerritory(code, list.Partitions)
	if !isKnownCode {
		return nil, badParameter("place")
	}

	var lastAccessErr error
	for _, department := range list.Workspaces {
		accessErr := fl.API.Permit(ctx, &apiv1.ListRoleLedgerRequest{Workspace: department.Id})
		if accessErr == nil {
			result.readableIDs = append(result.readableIDs, department.Id)
		}

		switch {
		case !isRegionInTerritory(department.RegionCode): // in another territory
		case accessErr != nil:
			lastAccessErr = accessErr
		default:
			result.Departments = append(result.Departments, department)
		}
	}

	if len(result.Departments) == 0 && !fl.hasRemoteDepartments(ctx, result) {
		return nil, cmp.Or(lastAccessErr, error(decider.Refuse("gateway/not-found")))
	}

	return result, nil
}

// hasRemoteDepartments reports whether this server has imported statistics about a territory from other Tavolo
// installations.
func (fl *Files) hasRemoteDepartments(ctx context.Context, place *Territory) bool {
	if !place.canHaveRemoteDepartments() {
		return false
	}

	statistics, err := rpc.ListRoleLedger.Call(ctx, fl.API, &apiv1.ListRoleLedgerRequest{
		Level:  apiv1.LedgerLevel_LEDGER_LEVEL_NATION,
		Period: &apiv1.EvidencePeriod{Departments: place.readableIDs, Regions: place.Regions, OtherMachines: true},
	})

	return err == nil && len(statistics.Received) > 0 // Received lists the departments of other installations
}

// newTerritory returns the territory that code names: "" is the country, "region/03" a region, and "macro5/centre" an
// area of the partition "macro5". A partition is one way of grouping regions into larger areas. contains reports
// whether a region lies in the territory. known is false if no territory has this code.
func newTerritory(
	code string, partitions []*apiv1.PartitionView,
) (place *Territory, contains func(string) bool, known bool) {
	country := export.LabelsFor("place/country")
	place = &Territory{Code: code, It: country.It, En: country.En}
	if code == "" {
		return place, func(string) bool { return true }, true
	}

	partitionName, id, _ := strings.Cut(code, "/")
	if id == unknownRegion { // the pseudo-territory of departments without a known region
		unknown := export.LabelsFor("place/unknown")
		place.It, place.En, known = unknown.It, unknown.En, true
	}

	if partitionName == "region" {
		region, found := territory.Find(id)
		isRealRegion := found && region.Code == id // Find also matches names, but only a code is valid here
		if isRealRegion {
			place.It, place.En, place.Regions = region.It, region.En, []string{id}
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

// unknownRegion is the code for departments whose region is not recognised.
const unknownRegion = "unknown"

// parentRegion returns the region that contains an autonomous province, or "".
func parentRegion(code string) string {
	region, _ := territory.Find(code)
	return region.Within
}

// findArea returns the code of the area that contains a region, or unknownRegion if none does.
func findArea(areas []*apiv1.MacroAreaView, region string) string {
	parent := parentRegion(region) // "" unless region is an autonomous province
	for _, area := range areas {
		containsParent := parent != "" && slices.Contains(area.Regions, parent)
		if slices.Contains(area.Regions, region) || containsParent {
			return area.Code
		}
	}

	return unknownRegion
}
