package evaluation

import (
	"testing"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/readmodel/itempaths"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/viewstest"
)

func TestListHeadlines_OnlyPublicLeavesOutOtherGroups(t *testing.T) {
	t.Parallel()

	server := viewstest.New(t, features...)
	server.Import(viewstest.Minutes("dsm", "Umbria", "meeting", "DDD"))
	counts := func(onlyPublic bool) []uint32 {
		list := viewstest.Call(server, query.ListHeadlines, &apiv1.ListHeadlinesRequest{
			Workspace: "dsm", OnlyPublic: onlyPublic, Period: &apiv1.EvidencePeriod{CaughtUp: true},
		})
		return []uint32{list.Basis.Decisions, itempaths.Raised(list.Headlines[0].Path.All)}
	}

	viewstest.Equal(t, "decisions and items of all groups", counts(false), []uint32{3, 3})
	viewstest.Equal(t, "public ones", counts(true), []uint32{0, 0})
	server.Do(viewstest.Publish(true))
	viewstest.Equal(t, "public ones after the publication", counts(true), []uint32{3, 3})
}
