package group_test

import (
	"net/http"
	"testing"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/gatewaytest"
	_ "tavolo/tests/gatewaytest/withpages"
)

func TestOnlyAnExistingTaskHasAPage(t *testing.T) {
	t.Parallel()

	server := StartVoting(t)
	Return(server, query.GetGroup, &apiv1.GroupView{Group: &apiv1.InitiativeView{Initiative: &apiv1.InitiativeSummary{Id: "orari"}}})
	Respond(server, query.ListGroupTasks, func(request *apiv1.ListGroupTasksRequest) (*apiv1.ListGroupTasksResponse, error) {
		if request.Task > 1 {
			return &apiv1.ListGroupTasksResponse{}, nil
		}
		return &apiv1.ListGroupTasksResponse{Tasks: []*apiv1.TaskView{{Number: 1, Text: "Chiedere i prezzi"}}}, nil
	})

	server.Get("/w/dsm/i/orari/tasks/1", Ada...).WantOK().WantBody("Chiedere i prezzi")
	for _, unknown := range []string{"2", "0", "first"} {
		server.Get("/w/dsm/i/orari/tasks/"+unknown, Ada...).WantStatus(http.StatusNotFound)
	}
}
