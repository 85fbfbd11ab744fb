package evaluation

import (
	"testing"

	"tavolo/internal/transport/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

func TestDecisionsCountUnderTheScopeOfTheirTime(t *testing.T) {
	t.Parallel()

	const earlier, later = eventv1.Scope_SCOPE_AREA, eventv1.Scope_SCOPE_STRATEGIC_PLANNING
	voters := []*eventv1.Elector{viewstest.Voter("u1", "user"), viewstest.Voter("p1", "professional")}
	server := viewstest.MeetingWithVoters(t, voters, features...)
	server.UseLastCommitTime()

	server.Decide("d1", viewstest.Majority(), voters, nil)
	server.Do(&commandv1.DescribeInitiative{Workspace: "dsm", Initiative: "csm", Title: viewstest.Sealed("t"), Scope: later})
	server.Decide("d2", viewstest.Majority(), voters, nil)
	server.Decide("d3", viewstest.Majority(), voters, nil)

	for scope, want := range map[eventv1.Scope]uint32{earlier: 1, later: 2} {
		figures := viewstest.Call(server, query.GetFigures, &apiv1.GetFiguresRequest{
			Workspace: "dsm", Scope: scope, Period: &apiv1.EvidencePeriod{CaughtUp: true},
		})
		viewstest.Equal(t, "decisions under "+scope.String(), figures.Success.GetOf(), want)
	}
}
