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

// compareShares returns the difference between the two proportions in each pair of the request, with its confidence
// interval.
func compareShares(_ context.Context, req *apiv1.CompareSharesRequest) (*apiv1.CompareSharesResponse, error) {
	if len(req.Pairs) > maxPairs {
		return nil, decider.Refuse("evidence/too-many-pairs",
			"most", strconv.Itoa(maxPairs), "found", strconv.Itoa(len(req.Pairs)))
	}

	resp := &apiv1.CompareSharesResponse{}
	for _, pair := range req.Pairs {
		first := evidence.Share{Part: int(pair.First.GetN()), Whole: int(pair.First.GetOf())}
		second := evidence.Share{Part: int(pair.Second.GetN()), Whole: int(pair.Second.GetOf())}
		if first.Part > first.Whole || second.Part > second.Whole {
			return nil, decider.Refuse("evidence/share-above-whole")
		}

		difference, defined := first.Minus(second)
		resp.Differences = append(resp.Differences, differenceMessage(difference, first, second, defined))
	}

	return resp, nil
}

// compareRoles compares how often each role occurs in two selections of decisions. The comparison is paired if both
// select the same decisions, for two different stakeholder groups. Otherwise the selections are treated as independent
// samples.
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

	second, err := q.newSelection(ctx, reader, req.Second)
	if err != nil {
		return nil, err
	}
	if req.Second.Period.GetAsOf() == nil { // by default, evaluate both selections as of the same time
		second.asOf = first.asOf
	}

	resp := &apiv1.CompareRolesResponse{AsOf: timestamppb.New(first.asOf), KnownAt: reader.KnownAt()}
	if differOnlyInGroup(req.First, req.Second) {
		return resp, comparePaired(ctx, first, second, resp)
	}

	return resp, compareIndependent(ctx, first, second, resp)
}

// differOnlyInGroup reports whether two requests select the same decisions and differ only in whose roles they count
// (Period.Who).
func differOnlyInGroup(a, b *apiv1.ListRoleLedgerRequest) bool {
	if a.Period == nil || a.Period.Who == b.Period.GetWho() {
		return false
	}

	bWithSameGroup := proto.CloneOf(b)
	bWithSameGroup.Period = cmp.Or(bWithSameGroup.Period, &apiv1.EvidencePeriod{})
	bWithSameGroup.Period.Who = a.Period.Who
	return proto.Equal(a, bWithSameGroup)
}

// compareIndependent compares the role distributions of two independent sets of decisions, and writes the differences
// to resp.
func compareIndependent(ctx context.Context, first, second *selection, resp *apiv1.CompareRolesResponse) error {
	// Remove the shared departments from second, unless none would remain. For example, a department is then compared
	// with the rest of its region.
	isInFirst := func(d department) bool {
		return slices.ContainsFunc(first.departments, func(other department) bool { return other.ID == d.ID })
	}
	onlyInSecond := slices.DeleteFunc(slices.Clone(second.departments), isInFirst)
	if len(onlyInSecond) > 0 {
		second.departments = onlyInSecond
	}

	firstDistributions, firstErr := mapDepartments(ctx, first, first.distribution)
	secondDistributions, secondErr := mapDepartments(ctx, second, second.distribution)
	if err := cmp.Or(firstErr, secondErr); err != nil {
		return err
	}

	resp.Departments = uint32(len(second.departments))
	for _, r := range roleOrder {
		firstShares, secondShares := roleShares(firstDistributions, r), roleShares(secondDistributions, r)
		difference, method, defined := evidence.IndependentDifference(firstShares, secondShares)
		firstPooled, _, _ := evidence.Clustered(firstShares)
		secondPooled, _, _ := evidence.Clustered(secondShares)

		resp.Method = method
		resp.Differences = append(resp.Differences, differenceMessage(difference, firstPooled, secondPooled, defined))
	}

	return nil
}

// distribution counts the decisions of a department by role.
func (s *selection) distribution(ctx context.Context, d department) (map[role.Role]int, error) {
	result, err := s.aggregate(ctx, d, aggregateOptions{level: evidence.ByWorkspace, minDecisions: 1})
	if err != nil || len(result.totals) == 0 {
		return nil, err
	}

	return result.totals[0].Distribution, nil
}

// roleShares returns, for each department's distribution, the proportion of decisions with role r.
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

// comparePaired compares the roles of two stakeholder groups in the same decisions, and writes the differences to resp.
// It skips a decision if the statistics exclude it for either group.
func comparePaired(ctx context.Context, first, second *selection, resp *apiv1.CompareRolesResponse) error {
	countPairs := func(ctx context.Context, d department) (map[rolePair]int, error) {
		firstLines, firstErr := first.decisionRoles(ctx, d)
		secondLines, secondErr := second.decisionRoles(ctx, d)
		return countRolePairs(firstLines, secondLines), cmp.Or(firstErr, secondErr)
	}
	countsByDepartment, err := mapDepartments(ctx, first, countPairs)
	if err != nil {
		return err
	}

	resp.Departments = uint32(len(second.departments))
	for _, r := range roleOrder {
		// For each department, build the 2x2 table that says which of the two groups had role r.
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

		difference, firstPooled, secondPooled, method, defined := evidence.PairedApart(contingencyTables)
		resp.Method = method
		resp.Differences = append(resp.Differences, differenceMessage(difference, firstPooled, secondPooled, defined))
	}

	return nil
}

// countRolePairs counts how often each pair of roles occurs. Each list gives one stakeholder group's role in each
// decision. A decision is skipped if one list lacks it or excludes it from the statistics.
func countRolePairs(firstLines, secondLines []evidence.Line) map[rolePair]int {
	firstRoles := map[string]role.Role{}
	for _, line := range firstLines {
		if !line.Reason.Excludes() {
			firstRoles[line.Decision] = line.Role
		}
	}

	counts := map[rolePair]int{}
	for _, line := range secondLines {
		if firstRole, isInFirst := firstRoles[line.Decision]; isInFirst && !line.Reason.Excludes() {
			counts[rolePair{first: firstRole, second: line.Role}]++
		}
	}

	return counts
}
