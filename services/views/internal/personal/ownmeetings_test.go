package personal

import (
	"testing"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

func TestOwnMeetings_ListsOnlyWhereThePersonSpoke(t *testing.T) {
	t.Parallel()

	server := viewstest.Meeting(t, features...)
	server.ServePeople("")
	statement := &commandv1.Contribution{By: "u1", Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_STATEMENT}
	server.Do(&commandv1.RecordContributions{
		Workspace: "dsm", Item: "csm:i1", Session: "csm:s1", Contributions: []*commandv1.Contribution{statement, statement},
	})

	// The pseudonym u begins like u1, and p1 only listened.
	for participant, want := range map[string][]string{"u1": {"csm:s1 contribution_recorded"}, "u": nil, "p1": nil} {
		var got []string
		req := &apiv1.OfOneRequest{Workspace: "dsm", Initiative: "csm", Participant: participant}
		for _, entry := range viewstest.Call(server, query.OwnMeetings, req).Entries {
			got = append(got, entry.Id+" "+entry.Event)
		}
		viewstest.Equal(t, "meetings of "+participant, got, want)
	}
}
