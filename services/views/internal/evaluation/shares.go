package views

import (
	"cmp"
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// shareBy lists what ListShares groups decisions by, in the order of the response.
var shareBy = []string{"all", "region", "area", "quarter"}

// shareGroup identifies a row of the table of shares.
type shareGroup struct{ by, key string }

// departmentRoles counts the decisions of one department in a group: by role, and those that do not count.
type departmentRoles struct {
	roles    map[role.Role]int
	excluded int
}

// listShares answers ListShares. Each group keeps its departments apart, because the department is the unit of the
// intervals.
func (v *Views) listShares(ctx context.Context, q *apiv1.ListSharesRequest) (*apiv1.ListSharesResponse, error) {
	s, err := v.newEvidenceQuery(ctx, &apiv1.ListRoleLedgerRequest{Workspace: q.Workspace, Period: q.Period,
		Initiative: q.Initiative, Scope: q.Scope, Area: q.Area, Stage: q.Stage, Kind: q.Kind})
	if err != nil {
		return nil, err
	}

	if !evidence.UserView(s.who) {
		return nil, decider.Refuse("evidence/users-only")
	}

	rules, err := s.rules(ctx, v)
	if err != nil {
		return nil, err
	}

	each, err := forEachDepartment(s.departments, func(d department) (map[shareGroup]*departmentRoles, error) {
		return v.sharesIn(ctx, s, d)
	})
	if err != nil {
		return nil, err
	}

	groups := map[shareGroup][]map[role.Role]int{{by: shareBy[0]}: nil}
	excluded := map[shareGroup]int{}
	for _, of := range each {
		for g, n := range of {
			groups[g], excluded[g] = append(groups[g], n.roles), excluded[g]+n.excluded
		}
	}

	out := &apiv1.ListSharesResponse{Rules: rules, AsOf: timestamppb.New(s.asOf), KnownAt: v.knownAt(), Who: s.who}
	for g, departments := range groups {
		m := &apiv1.ShareGroup{By: g.by, Key: g.key, Excluded: uint32(excluded[g])}
		for _, roles := range departments {
			if len(roles) > 0 {
				m.Departments++
			}
		}

		for _, r := range comparedRoles {
			sum, interval, method := evidence.Clustered(sharesOf(departments, r))
			m.Included, m.Method = uint32(sum.Whole), method
			m.Shares = append(m.Shares, &apiv1.LedgerShare{Role: string(r), Share: shareOf(sum), Interval: intervalOf(interval)})
		}

		out.Groups = append(out.Groups, m)
	}

	slices.SortFunc(out.Groups, func(a, b *apiv1.ShareGroup) int {
		return cmp.Or(cmp.Compare(slices.Index(shareBy, a.By), slices.Index(shareBy, b.By)), cmp.Compare(a.Key, b.Key))
	})

	return out, nil
}

// sharesIn counts the decisions of one department in each group that it belongs to.
func (v *Views) sharesIn(ctx context.Context, s *evidenceQuery, d department) (map[shareGroup]*departmentRoles, error) {
	subjects, err := cached(v, d.workspace, "subjects", func() (map[string]string, error) {
		return v.subjectsOf(ctx, d.workspace)
	})
	if err != nil {
		return nil, err
	}

	counts, err := v.countsOf(ctx, s, d, grouping{initiative: true, month: true})
	if err != nil {
		return nil, err
	}

	groups := map[shareGroup]*departmentRoles{}
	region := territoryOf(apiv1.LedgerLevel_LEDGER_LEVEL_REGION, nil, d.region)
	for _, c := range counts {
		quarter := evidence.Quarter(time.UnixMilli(monthStart(c.month)))
		for _, g := range []shareGroup{
			{by: "all"}, {"region", region}, {"area", cmp.Or(subjects[c.initiative], unknownPlace)}, {"quarter", quarter},
		} {
			n := groups[g]
			if n == nil {
				n = &departmentRoles{roles: map[role.Role]int{}}
				groups[g] = n
			}
			if c.Reason.Excludes() {
				n.excluded += c.N
			} else {
				n.roles[c.Role] += c.N
			}
		}
	}

	return groups, nil
}

// subjectsOf returns the code of the area of each initiative, or of its scope if it concerns the whole department.
func (v *Views) subjectsOf(ctx context.Context, ws string) (map[string]string, error) {
	rows, err := v.read(ws).QueryContext(ctx, `SELECT key, scope, area FROM facet WHERE kind = 0 AND key = initiative`)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()

	subjects := map[string]string{}
	for rows.Next() {
		var key string
		var scope eventv1.Scope

		var area eventv1.Area
		if err := rows.Scan(&key, &scope, &area); err != nil {
			return nil, err
		}

		switch {
		case area != eventv1.Area_AREA_UNSPECIFIED:
			subjects[key] = area.String()
		case scope == eventv1.Scope_SCOPE_STRATEGIC_PLANNING:
			subjects[key] = scope.String()
		}
	}

	return subjects, rows.Err()
}
