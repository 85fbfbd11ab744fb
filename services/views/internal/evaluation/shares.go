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

// shareRow identifies one row of the ListShares response, such as the dimension "region" with a region's code.
type shareRow struct{ dimension, key string }

// departmentRoles counts one department's decisions for one row of the ListShares response. distribution counts them by
// role. excluded counts the decisions that the statistics leave out.
type departmentRoles struct {
	distribution map[role.Role]int
	excluded     int
}

// listShares returns the proportion of decisions with each role: overall, and by region, subject area and quarter. It
// counts each department separately, because the confidence intervals treat departments as clusters.
func (q *Queries) listShares(
	ctx context.Context, reader *store.Reader, req *apiv1.ListSharesRequest,
) (*apiv1.ListSharesResponse, error) {
	s, err := q.selectForUsers(ctx, reader, toLedgerRequest(req))
	if err != nil {
		return nil, err
	}

	countsByDepartment, err := mapDepartments(ctx, s, s.countByShareRow)
	if err != nil {
		return nil, err
	}

	countsByRow := map[shareRow][]*departmentRoles{}
	countsByRow[shareRow{dimension: "all"}] = nil // the total has a row even without decisions
	for _, departmentRows := range countsByDepartment {
		for row, counts := range departmentRows {
			countsByRow[row] = append(countsByRow[row], counts)
		}
	}

	resp := &apiv1.ListSharesResponse{
		Rules: s.rulesVersion, AsOf: timestamppb.New(s.asOf), KnownAt: reader.KnownAt(), Who: s.who,
	}
	for row, departmentCounts := range countsByRow {
		resp.Groups = append(resp.Groups, row.message(departmentCounts))
	}

	dimensionRank := func(group *apiv1.ShareGroup) int { return slices.Index(shareDimensions, group.By) }
	slices.SortFunc(resp.Groups, func(a, b *apiv1.ShareGroup) int {
		return cmp.Or(cmp.Compare(dimensionRank(a), dimensionRank(b)), cmp.Compare(a.Key, b.Key))
	})

	return resp, nil
}

// message converts the row to its API message. It adds up the departments' counts, and computes each role's share of
// the decisions. The confidence intervals treat departments as clusters.
func (row shareRow) message(departments []*departmentRoles) *apiv1.ShareGroup {
	message := &apiv1.ShareGroup{By: row.dimension, Key: row.key}
	var distributions []map[role.Role]int
	for _, d := range departments {
		distributions = append(distributions, d.distribution)
		message.Excluded += uint32(d.excluded)
		if len(d.distribution) > 0 {
			message.Departments++
		}
	}

	for _, r := range roleOrder {
		pooledShare, interval, method := evidence.Clustered(roleShares(distributions, r))
		message.Included, message.Method = uint32(pooledShare.Whole), method // Whole is the denominator
		message.Shares = append(message.Shares, &apiv1.LedgerShare{
			Role: string(r), Share: shareMessage(pooledShare), Interval: intervalMessage(interval),
		})
	}

	return message
}

// countByShareRow counts one department's decisions by role. Each decision counts in four rows of the response: the
// total, its region, its subject area and its quarter.
func (s *selection) countByShareRow(ctx context.Context, d department) (map[shareRow]*departmentRoles, error) {
	counts, err := s.countsByArea(ctx, d)
	if err != nil {
		return nil, err
	}

	countsByRow := map[shareRow]*departmentRoles{}
	region := territoryKey(apiv1.LedgerLevel_LEDGER_LEVEL_REGION, nil, d.region)
	for _, count := range counts {
		quarter := evidence.Quarter(time.UnixMilli(tables.MonthStart(count.month)))
		for _, row := range []shareRow{{"all", ""}, {"region", region}, {"area", count.area}, {"quarter", quarter}} {
			if countsByRow[row] == nil {
				countsByRow[row] = &departmentRoles{distribution: map[role.Role]int{}}
			}
			if count.Reason.Excludes() { // left out of the statistics, for example because there was no outcome
				countsByRow[row].excluded += count.N
			} else {
				countsByRow[row].distribution[count.Role] += count.N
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

// countsByArea counts one department's decisions by role, subject area and month. If any initiative has changed its
// area, the precomputed counts cannot be used, and it reads each decision.
func (s *selection) countsByArea(ctx context.Context, d department) (byArea []areaCount, err error) {
	initiatives, err := s.readLabels(ctx, d.Workspace)
	if err != nil {
		return nil, err
	}

	areaByInitiative, anyAreaChanged := map[string]string{}, false
	for _, initiative := range initiatives {
		for _, label := range initiative.labels {
			area := areaKey(label.Scope, label.Area)
			if previous := areaByInitiative[initiative.id]; previous != "" && previous != area {
				anyAreaChanged = true
			}
			areaByInitiative[initiative.id] = area
		}
	}

	if anyAreaChanged {
		lines, err := s.decisionRoles(ctx, d)
		for _, line := range lines {
			byArea = append(byArea, areaCount{roleCount: lineCount(&line), area: areaKey(line.Scope, line.Area)})
		}
		return byArea, err
	}

	counts, err := s.roleCounts(ctx, d, grouping{initiative: true, month: true})
	for _, count := range counts {
		area := cmp.Or(areaByInitiative[count.initiative], unknownKey)
		byArea = append(byArea, areaCount{roleCount: count, area: area})
	}

	return byArea, err
}

// areaKey returns the key for grouping an initiative by subject area. Strategic planning concerns the whole department
// and has no area, so its scope serves as the key.
func areaKey(scope eventv1.Scope, area eventv1.Area) string {
	switch {
	case area != eventv1.Area_AREA_UNSPECIFIED:
		return area.String()
	case scope == eventv1.Scope_SCOPE_STRATEGIC_PLANNING:
		return scope.String()
	}

	return unknownKey
}
