package evaluation

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/store"
)

// maxPairs is the maximum number of pairs of shares in one request.
const maxPairs = 100

func compareShares(_ context.Context, req *apiv1.CompareSharesRequest) (*apiv1.CompareSharesResponse, error) {
	if len(req.Pairs) > maxPairs {
		return nil, decider.Refuse("evidence/too-many-pairs",
			"most", strconv.Itoa(maxPairs), "found", strconv.Itoa(len(req.Pairs)))
	}

	resp := &apiv1.CompareSharesResponse{}
	for _, pair := range req.Pairs {
		firstShare := evidence.Share{Part: int(pair.First.GetN()), Whole: int(pair.First.GetOf())}
		secondShare := evidence.Share{Part: int(pair.Second.GetN()), Whole: int(pair.Second.GetOf())}
		if firstShare.Part > firstShare.Whole || secondShare.Part > secondShare.Whole {
			return nil, decider.Refuse("evidence/share-above-whole")
		}

		difference, defined := firstShare.Minus(secondShare)
		resp.Differences = append(resp.Differences, differenceMessage(difference, firstShare, secondShare, defined))
	}

	return resp, nil
}

// compareRoles makes a paired comparison if both selections have the same decisions, for two different stakeholder
// groups. Otherwise it treats them as independent samples.
func (q *Queries) compareRoles(
	ctx context.Context, reader *store.Reader, req *apiv1.CompareRolesRequest,
) (*apiv1.CompareRolesResponse, error) {
	if req.First == nil || req.Second == nil {
		return nil, decider.Refuse("command/malformed")
	}

	first, err := q.newSelection(ctx, reader, req.First)
	if err != nil {
		return nil, err
	}

	secondReq := proto.CloneOf(req.Second)
	secondReq.Period = cmp.Or(secondReq.Period, &apiv1.EvidencePeriod{})
	secondReq.Period.AsOf = cmp.Or(secondReq.Period.AsOf, timestamppb.New(first.asOf))
	second, err := q.newSelection(ctx, reader, secondReq)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.CompareRolesResponse{AsOf: timestamppb.New(first.asOf), KnownAt: reader.KnownAt()}
	if differOnlyInStakeholders(req.First, req.Second) {
		return resp, comparePaired(ctx, first, second, resp)
	}

	for _, s := range []*selection{first, second} {
		if _, err := s.addReceived(needs{decisions: s.WithDecisions}); err != nil {
			return nil, err
		}
	}
	return resp, compareIndependent(ctx, first, second, resp)
}

func differOnlyInStakeholders(a, b *apiv1.ListRoleLedgerRequest) bool {
	if a.Period == nil || a.Period.Who == b.Period.GetWho() {
		return false
	}

	normalizedB := proto.CloneOf(b)
	normalizedB.Period = cmp.Or(normalizedB.Period, &apiv1.EvidencePeriod{})
	normalizedB.Period.Who = a.Period.Who
	return proto.Equal(a, normalizedB)
}

func compareIndependent(ctx context.Context, first, second *selection, resp *apiv1.CompareRolesResponse) error {
	// Find the departments that both selections include. They are removed from the second selection, unless it would
	// become empty. For example, a department is then compared with the rest of its region.
	isInFirstSelection := func(d department) bool {
		return slices.ContainsFunc(first.departments, func(other department) bool { return other.ID == d.ID })
	}
	onlyInSecond := slices.DeleteFunc(slices.Clone(second.departments), isInFirstSelection)
	if len(onlyInSecond) > 0 {
		second.departments = onlyInSecond
	}

	firstDistributions, firstErr := mapDepartments(ctx, first, first.countDecisionsByRole)
	secondDistributions, secondErr := mapDepartments(ctx, second, second.countDecisionsByRole)
	if err := cmp.Or(firstErr, secondErr); err != nil {
		return err
	}

	resp.Departments = uint32(len(second.departments))
	for _, r := range roleOrder {
		firstShares, secondShares := roleShares(firstDistributions, r), roleShares(secondDistributions, r)
		difference, method, defined := evidence.IndependentDifference(firstShares, secondShares)
		firstTotal, _, _ := evidence.Clustered(firstShares)
		secondTotal, _, _ := evidence.Clustered(secondShares)

		resp.Method = method
		resp.Differences = append(resp.Differences, differenceMessage(difference, firstTotal, secondTotal, defined))
	}

	return nil
}

func (s *selection) countDecisionsByRole(ctx context.Context, d department) (map[role.Role]int, error) {
	result, err := s.summarizeRoles(ctx, d, summaryOptions{level: evidence.ByWorkspace, minDecisions: 1})
	if err != nil || len(result.summaries) == 0 {
		return nil, err
	}

	return result.summaries[0].Distribution, nil
}

func roleShares(distributions []map[role.Role]int, r role.Role) []evidence.Share {
	shares := make([]evidence.Share, len(distributions))
	for i, distribution := range distributions {
		shares[i].Part = distribution[r]
		for _, n := range distribution {
			shares[i].Whole += n
		}
	}

	return shares
}

// rolePair holds the roles that two stakeholder groups had in the same decision.
type rolePair struct{ first, second role.Role }

// comparePaired skips a decision that does not count for one of the groups, for example because the vote had no
// outcome.
func comparePaired(ctx context.Context, first, second *selection, resp *apiv1.CompareRolesResponse) error {
	countPairs := func(ctx context.Context, d department) (map[rolePair]int, error) {
		firstGroupRoles, firstErr := first.decisionRoles(ctx, d)
		secondGroupRoles, secondErr := second.decisionRoles(ctx, d)
		return countRolePairs(firstGroupRoles, secondGroupRoles), cmp.Or(firstErr, secondErr)
	}
	countsByDepartment, err := mapDepartments(ctx, first, countPairs)
	if err != nil {
		return err
	}

	resp.Departments = uint32(len(second.departments))
	for _, r := range roleOrder {
		// Count each department's decisions in which both compared stakeholder groups, one, or neither had role r.
		contingencyTables := make([]evidence.Pairs, len(countsByDepartment))
		for i, counts := range countsByDepartment {
			for pair, n := range counts {
				switch {
				case pair.first == r && pair.second == r:
					contingencyTables[i].Both += n
				case pair.first == r:
					contingencyTables[i].First += n
				case pair.second == r:
					contingencyTables[i].Second += n
				default:
					contingencyTables[i].Neither += n
				}
			}
		}

		shareGap, firstShare, secondShare, method, defined := evidence.PairedApart(contingencyTables)
		resp.Method = method
		resp.Differences = append(resp.Differences, differenceMessage(shareGap, firstShare, secondShare, defined))
	}

	return nil
}

func countRolePairs(firstGroupRoles, secondGroupRoles []evidence.Line) map[rolePair]int {
	firstGroupRoleByDecision := map[string]role.Role{}
	for _, line := range firstGroupRoles {
		if !line.Reason.Excludes() {
			firstGroupRoleByDecision[line.Decision] = line.Role
		}
	}

	counts := map[rolePair]int{}
	for _, line := range secondGroupRoles {
		if firstRole, isInFirst := firstGroupRoleByDecision[line.Decision]; isInFirst && !line.Reason.Excludes() {
			counts[rolePair{first: firstRole, second: line.Role}]++
		}
	}

	return counts
}
