package report

import (
	"context"
	"testing"

	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// growingList has one decision on each page, with a letter as its id. It records another after each request.
type growingList struct {
	ids, idsAtStart string
	fitsOnePage     bool
	requests        int
}

func (l *growingList) ListEvaluatedDecisions(
	_ context.Context, req *apiv1.ListEvaluatedDecisionsRequest,
) (*apiv1.ListEvaluatedDecisionsResponse, error) {
	ids := l.ids
	if req.Period.KnownAt != nil {
		ids = l.idsAtStart
	}
	if l.requests++; l.requests < 3 {
		l.ids = "x" + l.ids
	}

	list := &apiv1.ListEvaluatedDecisionsResponse{Page: max(req.Page, 1), Pages: 1}
	if !req.AsOnePage || !l.fitsOnePage {
		list.Pages, ids = uint32(len(ids)), ids[list.Page-1:list.Page]
	}
	for _, id := range ids {
		list.Decisions = append(list.Decisions, &apiv1.EvaluatedDecision{Decision: &apiv1.DecisionRoles{Id: string(id)}})
	}
	return list, nil
}

func TestWholeListIsReadAtOneInstant(t *testing.T) {
	t.Parallel()

	for fitsOnePage, wantRequests := range map[bool]int{true: 1, false: 4} {
		api := &growingList{ids: "cba", idsAtStart: "cba", fitsOnePage: fitsOnePage}
		request := &apiv1.ListEvaluatedDecisionsRequest{Period: &apiv1.EvidencePeriod{}}
		list, err := loadWholeList(t.Context(), api, request, testclock.Now())

		got := ""
		for _, d := range list.GetDecisions() {
			got += d.Decision.Id
		}
		if got != "cba" || api.requests != wantRequests || err != nil {
			t.Errorf("got %q in %d requests (%v), want cba in %d", got, api.requests, err, wantRequests)
		}
	}
}
