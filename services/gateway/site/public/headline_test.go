package public_test

import (
	"strings"
	"testing"

	"tavolo/internal/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/services/gateway/internal/gatewaytest"
)

func TestPublicPage_HasTheCautionsThatMembersRead(t *testing.T) {
	t.Parallel()

	const role = "Decisive</strong>: they could change the result"
	for users, wantRoles := range map[uint32]int{7: 2, 1: 1} {
		server := Start(t)
		Return(server, query.ListWorkspaces, &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{
			{Id: "dsm", Initiatives: []*apiv1.InitiativeSummary{{Id: "orari", Public: true}}},
		}})

		basis, share := &apiv1.Basis{Decisions: 18, Meetings: 6, Users: &users}, &apiv1.TableShare{N: 18, Of: 18}
		Return(server, query.ListHeadlines, &apiv1.ListHeadlinesResponse{Basis: basis, Headlines: []*apiv1.Headline{{
			Roles: &apiv1.RoleCount{Role: "decisive"}, Basis: basis,
			Cautions: []*apiv1.Caution{
				{Code: "outvoted", Share: share},
				{Code: "not_carried_out", Step: "carried_out", Share: share, Answer: "Ask Ada."},
			},
		}}})

		page := server.Get("/public/dsm", "Accept-Language", "en").WantOK()
		page.WantBody("Based on 18 decisions in 6 meetings.", "have not been carried out", "Some cautions are withheld")
		page.WantBodyWithout("Service users lost", "Ask Ada", "attended")
		// The legend has the role once in any case.
		if got := strings.Count(page.Body, role); got != wantRoles {
			t.Errorf("with %d service users the page has the role %d times, want %d", users, got, wantRoles)
		}
		if request := Requests(server, query.ListHeadlines)[0]; !request.OnlyPublic || !request.Period.ForEvaluators {
			t.Errorf("request = %v, want one about public groups, without ballots", request)
		}
	}
}

func TestPublicPage_HasThePathAndNoRoleOfAbsentUsers(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Return(server, query.ListWorkspaces, &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{
		{Id: "dsm", Initiatives: []*apiv1.InitiativeSummary{{Id: "orari", Public: true}}},
	}})

	basis := &apiv1.Basis{Decisions: 11, Meetings: 11}
	Return(server, query.ListHeadlines, &apiv1.ListHeadlinesResponse{Basis: basis, Headlines: []*apiv1.Headline{{
		Roles: &apiv1.RoleCount{Role: "decisive"}, Basis: basis,
		Cautions: []*apiv1.Caution{{Code: "users_absent", Step: "discussed", Share: &apiv1.TableShare{N: 11, Of: 11}}},
		Path: &apiv1.Path{
			All:   []*apiv1.PathStep{{Code: "raised", Reached: 33}, {Code: "decided", Reached: 11, Lost: 22}, {Code: "seen"}},
			Users: []*apiv1.PathStep{{Code: "raised", Reached: 22}},
		},
	}}})

	page := server.Get("/public/dsm", "Accept-Language", "en").WantOK()
	page.WantBody("too few service users came", "who won the votes", "Raised: 33", "Decided or asked for: 11 · 22 stopped before")
	page.WantBodyWithout("no service user was at the meeting", "Raised: 22", "Seen by a service user")
}
