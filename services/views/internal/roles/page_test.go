package roles

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/viewstest"
)

func TestListRoles_PagesAddUpToTheList(t *testing.T) {
	t.Parallel()
	server := viewstest.Departments(t, features...)

	for name, filter := range map[string]*apiv1.ListRolesRequest{
		"all departments":   {},
		"one department":    {Workspace: "dsm-b"},
		"one kind":          {Kind: eventv1.SessionKind_SESSION_KIND_MEETING},
		"service users":     {UsersOnly: true},
		"one matter":        {Matter: eventv1.Matter_MATTER_PLANS},
		"an unknown person": {Who: "nobody"},
	} {
		filter.CaughtUp = true
		want := viewstest.Call(server, query.ListRoles, filter).Decisions

		for size := uint32(1); size <= 5; size++ {
			request := proto.CloneOf(filter)
			request.PageSize = size

			var got []*apiv1.DecisionRoles
			for more := true; more; more = request.PageToken != "" {
				page := viewstest.Call(server, query.ListRoles, request)
				if len(page.Decisions) > int(size) {
					t.Fatalf("%s: a page has %d decisions, want at most %d", name, len(page.Decisions), size)
				}
				got, request.PageToken = append(got, page.Decisions...), page.NextPageToken
			}

			if diff := cmp.Diff(want, got, protocmp.Transform()); diff != "" {
				t.Errorf("%s in pages of %d (-want +got):\n%s", name, size, diff)
			}
		}
	}
}

func TestListRoles_RefusesAForeignToken(t *testing.T) {
	t.Parallel()
	server := viewstest.Departments(t, features...)
	first := viewstest.Call(server, query.ListRoles, &apiv1.ListRolesRequest{Workspace: "dsm-a", PageSize: 1, CaughtUp: true})

	for _, token := range []string{first.NextPageToken, "2", "a.b.dsm-b"} {
		request := &apiv1.ListRolesRequest{Workspace: "dsm-b", PageSize: 1, PageToken: token}
		viewstest.Refused(server, query.ListRoles, request, "query/page-token")
	}
}

// Long questions make a list that no message holds, without thousands of decisions.
func TestListRoles_LongListNeedsPages(t *testing.T) {
	t.Parallel()

	const decisions = 12
	server := viewstest.Meeting(t, features...)
	server.ServePeople(strings.Repeat("a", bus.MaxPayload/20))
	for i := range decisions {
		id := fmt.Sprint("csm:s1:d", i)
		server.Do(
			&commandv1.PoseDecision{Workspace: "dsm", Decision: id, Item: "csm:i1", Question: viewstest.Sealed(fmt.Sprint("q", i))},
			&commandv1.WriteCharter{Workspace: "dsm", Decision: id, Charter: &eventv1.Charter{Rule: viewstest.Majority()}},
			&commandv1.OpenVoting{Workspace: "dsm", Decision: id, Electors: []*eventv1.Elector{viewstest.Voter("p1", "")}},
			viewstest.Cast(id, viewstest.Ballot("p1", viewstest.Yes)),
			&commandv1.CloseVoting{Workspace: "dsm", Decision: id},
		)
	}

	request := &apiv1.ListRolesRequest{Workspace: "dsm", CaughtUp: true}
	viewstest.Refused(server, query.ListRoles, request, "query/needs-pages")

	all, err := query.AllRoles(request, func(page *apiv1.ListRolesRequest) (*apiv1.ListRolesResponse, error) {
		return viewstest.Call(server, query.ListRoles, page), nil
	})
	if err != nil || len(all.Decisions) != decisions || proto.Size(all) < bus.MaxPayload {
		t.Errorf("got %d decisions in %d bytes, %v; want %d in more than one message", len(all.Decisions), proto.Size(all), err, decisions)
	}
}
