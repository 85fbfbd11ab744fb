package report

import (
	"context"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/web/pages/internal/overview"
)

// loadList returns the first page of decisions or, for whole lists and for one year, all of them.
func (in *Input) loadList(
	r *site.Request, request *apiv1.ListEvaluatedDecisionsRequest,
) (*apiv1.ListEvaluatedDecisionsResponse, error) {
	request.WithPublicReasons = true
	if !in.hasWholeLists && in.calendarYear() == "" {
		return rpc.ListEvaluatedDecisions.Call(r.Context(), r.API, request)
	}
	return loadWholeList(r.Context(), rpc.Queries{API: r.API}, request, r.Now())
}

// loadWholeList reads the decisions at one instant. Only a list that is too long for one response is read from the
// record as it was known at now, because the views must rebuild their tables for that.
func loadWholeList(
	ctx context.Context, api overview.DecisionLister, selected *apiv1.ListEvaluatedDecisionsRequest, now time.Time,
) (*apiv1.ListEvaluatedDecisionsResponse, error) {
	request := proto.CloneOf(selected)
	request.AsOnePage = true
	list, err := api.ListEvaluatedDecisions(ctx, request)
	if err != nil || list.Pages <= 1 {
		return list, err
	}

	request.AsOnePage = false
	if request.Period.KnownAt == nil {
		request.Period.KnownAt = timestamppb.New(now)
	}
	var decisions []*apiv1.EvaluatedDecision
	for request.Page = 1; request.Page <= list.Pages; request.Page++ {
		if list, err = api.ListEvaluatedDecisions(ctx, request); err != nil {
			return nil, err
		}
		decisions = append(decisions, list.Decisions...)
	}

	list.Decisions = decisions
	return list, nil
}
