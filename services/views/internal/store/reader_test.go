package store_test

import (
	"fmt"
	"testing"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/viewstest"
)

func TestCaughtUpQuerySeesTheLastReceipt(t *testing.T) {
	t.Parallel()
	server, ctx := viewstest.New(t), bus.WithCaughtUp(t.Context())
	server.Do(&commandv1.FoundWorkspace{Workspace: "dsm"})

	for i := range 50 {
		id := fmt.Sprint("g", i)
		server.Do(&commandv1.OpenInitiative{Workspace: "dsm", Initiative: id})

		ws, err := server.Store.Current().Workspace(ctx, "dsm", store.Freshness{})
		if err == nil {
			_, err = ws.Get(ctx, aggregate.Initiative, id)
		}
		if err != nil {
			t.Fatalf("group %d: got %v, want it known directly after its commit", i, err)
		}
	}
}
