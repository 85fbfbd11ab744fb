package site

import (
	"tavolo/pkg/domain/italy"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
)

// LatestYear returns the year of the group's latest decision, or else this year. The pages about a year open on it, so
// that they are not empty in January.
func LatestYear(r *Request, initiative string) (uint32, error) {
	const enoughToPassOpenVotes = 20
	list, err := rpc.ListGroupDecisions.Call(r.Context(), r.API, &apiv1.ListGroupDecisionsRequest{
		Workspace: r.Workspace(), Initiative: initiative, Page: &apiv1.ListPage{Size: enoughToPassOpenVotes},
	})

	latest := r.Now()
	for _, entry := range list.GetDecisions() {
		if decidedAt := entry.Decision.GetSummary().GetDecidedAt(); decidedAt != nil {
			latest = decidedAt.AsTime()
			break
		}
	}
	return uint32(latest.In(italy.Zone).Year()), err
}
