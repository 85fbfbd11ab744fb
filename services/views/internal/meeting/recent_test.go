package meeting

import (
	"fmt"
	"testing"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

func TestRecentInitiativeOmitsOnlyTheFinishedPast(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.ServePeople("text")
	server.UseLastCommitTime()
	server.Decide("d1", viewstest.Majority(), []*eventv1.Elector{viewstest.Voter("u1", "")}, nil)
	server.Do(&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"},
		&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:waiting", ProposedBy: "u1"},
		&commandv1.TakeTask{Workspace: "dsm", Initiative: "csm", Text: viewstest.Sealed("open")},
		&commandv1.TakeTask{Workspace: "dsm", Initiative: "csm", Text: viewstest.Sealed("done")},
		&commandv1.EndTask{Workspace: "dsm", Initiative: "csm", Number: 2, End: eventv1.TaskEnd_TASK_END_DONE})

	for n := range recentSessionCount {
		id := fmt.Sprint("csm:later", n)
		server.Now = server.Now.AddDate(0, 3, 0)
		server.Do(&commandv1.PrepareSession{Workspace: "dsm", Session: id},
			&commandv1.OpenSession{Workspace: "dsm", Session: id}, &commandv1.CloseSession{Workspace: "dsm", Session: id})
	}

	count := func(including ...string) map[string]int {
		view := viewstest.Call(server, query.GetInitiative, &apiv1.GetInitiativeRequest{
			Workspace: "dsm", Initiative: "csm", AtLeastSequence: server.Seq, Recent: true, Including: including,
		})
		return map[string]int{
			"sessions": len(view.Sessions), "items": len(view.Items), "decisions": len(view.Decisions),
			"tasks": len(view.Tasks),
		}
	}

	viewstest.Equal(t, "recent lists", count(),
		map[string]int{"sessions": recentSessionCount, "items": 1, "decisions": 0, "tasks": 1})
	viewstest.Equal(t, "with an old decision", count("csm:s1:d1"),
		map[string]int{"sessions": recentSessionCount + 1, "items": 2, "decisions": 1, "tasks": 1})

	view := viewstest.Call(server, query.GetInitiative, &apiv1.GetInitiativeRequest{
		Workspace: "dsm", Initiative: "csm", Recent: true, People: []string{"u1"}, WithoutNamesakes: true,
	})
	viewstest.Equal(t, "participants and sessions with one requested person",
		[]int{len(view.Participants), len(view.Sessions)}, []int{1, recentSessionCount})
}
