package views

import (
	"context"
	"strconv"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// maxPairs is the maximum number of pairs of shares in one request.
const maxPairs = 100

// compareShares answers CompareShares.
func (v *Views) compareShares(_ context.Context, q *apiv1.CompareSharesRequest) (*apiv1.CompareSharesResponse, error) {
	if len(q.Pairs) > maxPairs {
		return nil, decider.Refuse(
			"evidence/too-many-pairs", "most", strconv.Itoa(maxPairs), "found", strconv.Itoa(len(q.Pairs)),
		)
	}

	out := &apiv1.CompareSharesResponse{}
	for _, p := range q.Pairs {
		first, second := evidence.Share{Part: int(p.First.GetN()), Whole: int(p.First.GetOf())}, evidence.Share{Part: int(p.Second.GetN()), Whole: int(p.Second.GetOf())}
		if first.Part > first.Whole || second.Part > second.Whole {
			return nil, decider.Refuse("evidence/share-above-whole")
		}
		d, ok := first.Less(second)
		out.Differences = append(out.Differences, differenceOf(d, first, second, ok))
	}

	return out, nil
}
