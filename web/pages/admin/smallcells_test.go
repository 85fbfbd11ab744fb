package admin_test

import (
	"sync/atomic"
	"testing"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/gatewaytest"
	_ "tavolo/tests/gatewaytest/withpages"
)

// The views service has the new threshold only for a query that waits for its commit.
func TestThresholdPageShowsTheSavedValue(t *testing.T) {
	t.Parallel()

	server := Start(t)
	var threshold atomic.Uint32
	threshold.Store(5)
	Respond(server, query.ListWorkspaces, func(*apiv1.ListWorkspacesRequest) (*apiv1.ListWorkspacesResponse, error) {
		department := &apiv1.WorkspaceView{Id: "dsm", SmallCells: threshold.Load()}
		return &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{department}}, nil
	})
	Respond(server, query.GetRetention, func(req *apiv1.GetRetentionRequest) (*apiv1.RetentionView, error) {
		if req.AtLeastSequence >= 9 {
			threshold.Store(7)
		}
		return &apiv1.RetentionView{}, nil
	})

	administrator := server.SignIn("giulia", Member(Administer, "", ""))
	server.Get("/w/dsm/data/small-cells/7?at=9", append(administrator, "Accept-Language", "en")...).
		WantOK().WantBody("fewer than 7 people").WantBodyWithout("fewer than 5 people")
}
