package views

import (
	"context"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// comparedRoles are in the order of the answer.
var comparedRoles = []role.Role{role.Decisive, role.Consultative, role.None, role.Other}

// compareRoles answers CompareRoles.
func (v *Views) compareRoles(ctx context.Context, q *apiv1.CompareRolesRequest) (*apiv1.CompareRolesResponse, error) {
	if q.First == nil || q.Second == nil {
		return nil, decider.Refuse("command/malformed")
	}

	first, err := v.newEvidenceQuery(ctx, q.First)
	if err != nil {
		return nil, err
	}

	second, err := v.newEvidenceQuery(ctx, q.Second)
	if err != nil {
		return nil, err
	}

	second.asOf = first.asOf
	if q.Second.Period.GetAsOf() != nil {
		second.asOf = q.Second.Period.AsOf.AsTime()
	}

	out := &apiv1.CompareRolesResponse{AsOf: timestamppb.New(first.asOf), KnownAt: v.knownAt()}
	if sameDecisions(q.First, q.Second) {
		return out, v.comparePaired(ctx, first, second, out)
	}

	others := slices.DeleteFunc(slices.Clone(second.departments), func(d department) bool {
		return slices.ContainsFunc(first.departments, func(x department) bool { return x.workspace == d.workspace })
	})

	if len(others) > 0 || len(second.departments) > len(first.departments) {
		second.departments = others
	}

	out.Departments = uint32(len(second.departments))
	one, err := v.rolesByDepartment(ctx, first)
	if err != nil {
		return nil, err
	}

	other, err := v.rolesByDepartment(ctx, second)
	if err != nil {
		return nil, err
	}

	for _, r := range comparedRoles {
		a, b := sharesOf(one, r), sharesOf(other, r)
		d, method, ok := evidence.Apart(a, b)
		x, _, _ := evidence.Clustered(a)
		y, _, _ := evidence.Clustered(b)
		out.Differences, out.Method = append(out.Differences, differenceOf(d, x, y, ok)), method
	}

	return out, nil
}

// sameDecisions reports whether two questions differ in whose roles they ask for, and in nothing else.
func sameDecisions(a, b *apiv1.ListRoleLedgerRequest) bool {
	if a.Period.GetWho() == b.Period.GetWho() {
		return false
	}

	other := proto.CloneOf(b)
	if other.Period == nil {
		other.Period = &apiv1.EvidencePeriod{}
	}

	other.Period.Who = a.Period.GetWho()
	return a.Period != nil && proto.Equal(a, other)
}

func (v *Views) rolesByDepartment(ctx context.Context, s *evidenceQuery) ([]map[role.Role]int, error) {
	return forEachDepartment(s.departments, func(d department) (map[role.Role]int, error) {
		found, err := v.aggregates(ctx, s, d, evidence.ByWorkspace, 1, false)
		if err != nil || len(found.aggregates) == 0 {
			return nil, err
		}
		return found.aggregates[0].Distribution, nil
	})
}

func sharesOf(departments []map[role.Role]int, r role.Role) []evidence.Share {
	all := make([]evidence.Share, len(departments))
	for i, d := range departments {
		all[i].Part = d[r]
		for _, n := range d {
			all[i].Whole += n
		}
	}

	return all
}

// comparePaired compares two judgements of the decisions that count in both.
func (v *Views) comparePaired(
	ctx context.Context, first, second *evidenceQuery, out *apiv1.CompareRolesResponse,
) error {
	pairs, err := forEachDepartment(first.departments, func(d department) (map[[2]role.Role]int, error) {
		one, err := v.ledgerOf(ctx, first, d)
		if err != nil {
			return nil, err
		}

		other, err := v.ledgerOf(ctx, second, d)
		if err != nil {
			return nil, err
		}

		was, both := map[string]role.Role{}, map[[2]role.Role]int{}
		for _, l := range one {
			if !l.Reason.Excludes() {
				was[l.Decision] = l.Role
			}
		}

		for _, l := range other {
			if r, counts := was[l.Decision]; counts && !l.Reason.Excludes() {
				both[[2]role.Role{r, l.Role}]++
			}
		}

		return both, nil
	})
	if err != nil {
		return err
	}

	out.Departments = uint32(len(second.departments))
	for _, r := range comparedRoles {
		counted := make([]evidence.Pairs, len(pairs))
		for i, both := range pairs {
			for roles, n := range both {
				p := &counted[i]
				switch {
				case roles[0] == r && roles[1] == r:
					p.Both += n
				case roles[0] == r:
					p.First += n
				case roles[1] == r:
					p.Second += n
				default:
					p.Neither += n
				}
			}
		}

		d, a, b, method, ok := evidence.PairedApart(counted)
		out.Differences, out.Method = append(out.Differences, differenceOf(d, a, b, ok)), method
	}

	return nil
}

func differenceOf(d evidence.Difference, first, second evidence.Share, ok bool) *apiv1.ShareDifference {
	x := &apiv1.ShareDifference{Interval: &apiv1.TableInterval{
		Low: evidence.InPoints(d.Low), High: evidence.InPoints(d.High),
	}, CanBeChance: d.CanBeChance(),
		First: shareOf(first), Second: shareOf(second)}

	if ok {
		x.Points = evidence.InPoints(d.By)
	}

	return x
}
