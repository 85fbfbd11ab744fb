package evaluation

import (
	"cmp"
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// shareDimensions lists the dimensions by which ListShares groups decisions, in the order of the response.
var shareDimensions = []string{"all", "region", "area", "quarter"}

// breakdownKey identifies one row of the ListShares response, such as the dimension "region" with a region's code.
type breakdownKey struct{ dimension, key string }

// decisionCounts counts one department's decisions by the role that service users had in them, such as decisive.
// excludedDecisions counts the decisions that the statistics leave out.
type decisionCounts struct {
	countByRole       map[role.Role]int
	excludedDecisions int
}

// listShares counts each department separately, because the confidence intervals treat departments as clusters.
func (q *Queries) listShares(
	ctx context.Context, reader *store.Reader, req *apiv1.ListSharesRequest,
) (*apiv1.ListSharesResponse, error) {
	s, err := q.selectForUsers(ctx, reader, toLedgerRequest(req))
	if err != nil {
		return nil, err
	}

	leftOut, err := s.addReceived(needs{})
	if err != nil {
		return nil, err
	}

	countsByDepartment, err := mapDepartments(ctx, s, s.countByBreakdown)
	if err != nil {
		return nil, err
	}

	countsByRow := map[breakdownKey][]*decisionCounts{}
	countsByRow[breakdownKey{dimension: "all"}] = nil // the total has a row even without decisions
	for _, departmentRows := range countsByDepartment {
		for row, counts := range departmentRows {
			countsByRow[row] = append(countsByRow[row], counts)
		}
	}

	resp := &apiv1.ListSharesResponse{
		Rules: role.Version, AsOf: timestamppb.New(s.asOf), KnownAt: reader.KnownAt(), Who: s.stakeholders,
		ReceivedLeftOut: leftOut,
	}
	for row, departmentCounts := range countsByRow {
		resp.Groups = append(resp.Groups, row.toShareGroup(departmentCounts))
	}

	dimensionRank := func(group *apiv1.ShareGroup) int { return slices.Index(shareDimensions, group.By) }
	slices.SortFunc(resp.Groups, func(a, b *apiv1.ShareGroup) int {
		return cmp.Or(cmp.Compare(dimensionRank(a), dimensionRank(b)), cmp.Compare(a.Key, b.Key))
	})

	return resp, nil
}

// toShareGroup adds up the departments' counts, and computes the share of decisions in which service users had each
// role. The confidence intervals treat departments as clusters.
func (k breakdownKey) toShareGroup(departments []*decisionCounts) *apiv1.ShareGroup {
	responseRow := &apiv1.ShareGroup{By: k.dimension, Key: k.key}
	var distributions []map[role.Role]int
	for _, d := range departments {
		distributions = append(distributions, d.countByRole)
		responseRow.Excluded += uint32(d.excludedDecisions)
		if len(d.countByRole) > 0 {
			responseRow.Departments++
		}
	}

	for _, r := range roleOrder {
		overallShare, interval, method := evidence.Clustered(roleShares(distributions, r))
		responseRow.Included, responseRow.Method = uint32(overallShare.Whole), method
		responseRow.Shares = append(responseRow.Shares, &apiv1.LedgerShare{
			Role: string(r), Share: shareMessage(overallShare), Interval: intervalMessage(interval),
		})
	}

	return responseRow
}

// countByBreakdown counts one department's decisions by role. Each decision counts in four rows of the response: the
// total, its region, its subject area and its quarter.
func (s *selection) countByBreakdown(ctx context.Context, d department) (map[breakdownKey]*decisionCounts, error) {
	counts, err := s.countsByArea(ctx, d)
	if err != nil {
		return nil, err
	}

	countsByRow := map[breakdownKey]*decisionCounts{}
	region := territoryKey(apiv1.LedgerLevel_LEDGER_LEVEL_REGION, nil, d.region)
	for _, count := range counts {
		quarter := evidence.Quarter(time.UnixMilli(tables.MonthStart(count.month)))
		for _, row := range []breakdownKey{{"all", ""}, {"region", region}, {"area", count.area}, {"quarter", quarter}} {
			if countsByRow[row] == nil {
				countsByRow[row] = &decisionCounts{countByRole: map[role.Role]int{}}
			}
			if count.Reason.Excludes() {
				countsByRow[row].excludedDecisions += count.N
			} else {
				countsByRow[row].countByRole[count.Role] += count.N
			}
		}
	}

	return countsByRow, nil
}

// areaCount is a count of decisions together with their subject area.
type areaCount struct {
	roleCount
	area string
}

// If any initiative has changed its area, the precomputed counts cannot be used, and countsByArea reads each decision.
func (s *selection) countsByArea(ctx context.Context, d department) (byArea []areaCount, err error) {
	if d.signed != nil {
		return d.signed.counts, nil
	}

	initiatives, err := readInitiatives(ctx, d.Workspace)
	if err != nil {
		return nil, err
	}

	areaByInitiative, anyAreaChanged := map[string]string{}, false
	for _, initiative := range initiatives {
		for _, label := range initiative.labelHistory {
			area := areaKey(label.Scope, label.Area)
			if previous := areaByInitiative[initiative.id]; previous != "" && previous != area {
				anyAreaChanged = true
			}
			areaByInitiative[initiative.id] = area
		}
	}

	if anyAreaChanged {
		rolePerDecision, err := s.decisionRoles(ctx, d)
		for _, row := range rolePerDecision {
			byArea = append(byArea, areaCount{roleCount: singleDecisionCount(&row), area: areaKey(row.Scope, row.Area)})
		}
		return byArea, err
	}

	counts, err := s.roleCounts(ctx, d, grouping{initiative: true, month: true})
	for _, count := range counts {
		byArea = append(byArea, areaCount{roleCount: count, area: cmp.Or(areaByInitiative[count.initiative], unknownKey)})
	}

	return byArea, err
}

// Strategic planning concerns the whole department and has no area, so its scope serves as the key.
func areaKey(scope eventv1.Scope, area eventv1.Area) string {
	switch {
	case area != eventv1.Area_AREA_UNSPECIFIED:
		return area.String()
	case scope == eventv1.Scope_SCOPE_STRATEGIC_PLANNING:
		return scope.String()
	}

	return unknownKey
}
