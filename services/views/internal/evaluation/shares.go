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

// shareDimensions lists what ListShares groups decisions by, in the order of the response.
var shareDimensions = []string{"all", "region", "area", "quarter"}

type shareGroup struct{ dimension, key string }

// departmentRoles counts the decisions of one department in a group: by role, and those excluded from the figures.
type departmentRoles struct {
	distribution map[role.Role]int
	excluded     int
}

// listShares keeps the departments of each group apart, because the department is the unit of the intervals.
func (q *Queries) listShares(
	ctx context.Context, reader *store.Reader, req *apiv1.ListSharesRequest,
) (*apiv1.ListSharesResponse, error) {
	s, err := q.selectForUsers(ctx, reader, ledgerFilter(req))
	if err != nil {
		return nil, err
	}

	departments, err := mapDepartments(ctx, s, s.countByShareGroup)
	if err != nil {
		return nil, err
	}

	groups := map[shareGroup][]*departmentRoles{{dimension: "all"}: nil} // the total has a row even without decisions
	for _, departmentGroups := range departments {
		for group, counts := range departmentGroups {
			groups[group] = append(groups[group], counts)
		}
	}

	resp := &apiv1.ListSharesResponse{Rules: s.rules, AsOf: timestamppb.New(s.asOf), KnownAt: reader.KnownAt(), Who: s.who}
	for group, members := range groups {
		resp.Groups = append(resp.Groups, group.message(members))
	}

	rank := func(group *apiv1.ShareGroup) int { return slices.Index(shareDimensions, group.By) }
	slices.SortFunc(resp.Groups, func(a, b *apiv1.ShareGroup) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.Key, b.Key))
	})

	return resp, nil
}

func (g shareGroup) message(departments []*departmentRoles) *apiv1.ShareGroup {
	message := &apiv1.ShareGroup{By: g.dimension, Key: g.key}
	var distributions []map[role.Role]int
	for _, d := range departments {
		distributions = append(distributions, d.distribution)
		message.Excluded += uint32(d.excluded)
		if len(d.distribution) > 0 {
			message.Departments++
		}
	}

	for _, r := range roleOrder {
		sum, interval, method := evidence.Clustered(roleShares(distributions, r))
		message.Included, message.Method = uint32(sum.Whole), method
		message.Shares = append(message.Shares, &apiv1.LedgerShare{
			Role: string(r), Share: shareMessage(sum), Interval: intervalMessage(interval),
		})
	}

	return message
}

// countByShareGroup counts the decisions of one department in each group that it belongs to.
func (s *selection) countByShareGroup(ctx context.Context, d department) (map[shareGroup]*departmentRoles, error) {
	extent, extentErr := readLedgerExtent(ctx, d.Workspace, s.who)
	counts, countsErr := s.roleCounts(ctx, d, grouping{initiative: true, month: true})
	if err := cmp.Or(extentErr, countsErr); err != nil {
		return nil, err
	}

	// An initiative that concerns the whole department has its scope in place of an area.
	areas := map[string]string{}
	for _, facets := range extent.initiatives {
		if facets.area != eventv1.Area_AREA_UNSPECIFIED {
			areas[facets.id] = facets.area.String()
		} else if facets.scope == eventv1.Scope_SCOPE_STRATEGIC_PLANNING {
			areas[facets.id] = facets.scope.String()
		}
	}

	groups := map[shareGroup]*departmentRoles{}
	region := territoryKey(apiv1.LedgerLevel_LEDGER_LEVEL_REGION, nil, d.region)
	for _, count := range counts {
		area := cmp.Or(areas[count.initiative], unknownKey)
		quarter := evidence.Quarter(time.UnixMilli(tables.MonthStart(count.month)))
		memberships := []shareGroup{{"all", ""}, {"region", region}, {"area", area}, {"quarter", quarter}}
		for _, group := range memberships {
			if groups[group] == nil {
				groups[group] = &departmentRoles{distribution: map[role.Role]int{}}
			}
			if count.Reason.Excludes() {
				groups[group].excluded += count.N
			} else {
				groups[group].distribution[count.Role] += count.N
			}
		}
	}

	return groups, nil
}
