package meeting

import (
	"testing"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/views/internal/viewstest"
)

func TestItemsStopWaitingWhenTheirMeetingEnds(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.ServePeople("text")
	server.Do(
		&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:new", ProposedBy: "u1"},
		&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:yes", ProposedBy: "u2"},
		&commandv1.AdmitItem{Workspace: "dsm", Item: "csm:yes", Reason: viewstest.Sealed("why")},
		&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:no", ProposedBy: "u2"},
		&commandv1.RefuseItem{Workspace: "dsm", Item: "csm:no", Reason: viewstest.Sealed("why")},
		&commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s2"})

	// lists returns the waiting, accepted, discussed and refused items for the second meeting.
	lists := func() (ids [4][]string) {
		request := &apiv1.ListProposalsRequest{Workspace: "dsm", Session: "csm:s2", AtLeastSequence: server.Seq}
		view := viewstest.Call(server, query.ListProposals, request)
		for i, list := range [][]*apiv1.ItemView{view.Waiting, view.Accepted, view.Discussed, view.Refused} {
			for _, topic := range list {
				ids[i] = append(ids[i], topic.Id)
			}
		}
		return ids
	}
	viewstest.Equal(t, "lists during the first meeting", lists(),
		[4][]string{{"csm:i1", "csm:new"}, {"csm:yes"}, nil, {"csm:no"}})

	server.Do(&commandv1.CloseSession{Workspace: "dsm", Session: "csm:s1"})
	viewstest.Equal(t, "lists after it", lists(), [4][]string{{"csm:new"}, {"csm:yes"}, {"csm:i1"}, {"csm:no"}})

	next := viewstest.Call(server, query.GetSession, &apiv1.GetSessionRequest{Workspace: "dsm", Session: "csm:s2"})
	if len(next.Waiting) != 1 || next.Waiting[0].Item != "csm:new" {
		t.Errorf("waiting in the second meeting: got %v, want only csm:new", next.Waiting)
	}

	server.Do(&commandv1.SetAgenda{Workspace: "dsm", Session: "csm:s2", Items: []string{"csm:i1", "csm:yes"}})
	viewstest.Equal(t, "lists without the agenda", lists(), [4][]string{{"csm:new"}, nil, nil, {"csm:no"}})
}
