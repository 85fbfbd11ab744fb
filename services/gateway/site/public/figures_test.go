package public_test

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/internal/transport/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/services/gateway/internal/gatewaytest"
)

func deniedOnPlans() *apiv1.FirstPage {
	return &apiv1.FirstPage{Rows: []*apiv1.MatterRow{{
		Matter: eventv1.Matter_MATTER_PLANS, Word: "questioned", Decisions: 18, Parts: []*apiv1.RowPart{
			{Kind: "decisive", Decisions: 17, Confirmed: proto.Uint32(12)},
			{Kind: "none", Decisions: 1, Latest: []*apiv1.Quote{{Decision: "orari:s:d", Wording: "A night line"}}},
		},
	}}}
}

func TestPublicFigures_HaveTheCautionsThatMembersRead(t *testing.T) {
	t.Parallel()

	for users, wantsDenial := range map[uint32]bool{7: true, 1: false} {
		server := Start(t)
		Return(server, query.ListWorkspaces, &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{
			{Id: "dsm", Initiatives: []*apiv1.InitiativeSummary{{Id: "orari", Public: true}}},
		}})

		basis, share := &apiv1.Basis{Decisions: 18, Meetings: 6, Users: &users}, &apiv1.TableShare{N: 18, Of: 18}
		Return(server, query.ListHeadlines, &apiv1.ListHeadlinesResponse{Basis: basis, Headlines: []*apiv1.Headline{{
			FirstPage: deniedOnPlans(), Basis: basis,
			Cautions: []*apiv1.Caution{
				{Code: "outvoted", Share: share},
				{Code: "totals_only", Share: share, Answer: "Ask Ada."},
			},
		}}})

		page := server.Get("/public/dsm/figures", "Accept-Language", "en").WantOK()
		page.WantBody("Based on 18 decisions in 6 meetings.", "more than 30 days later", "Some cautions are withheld")
		page.WantBodyWithout("Service users lost", "Ask Ada", "attended", "17 times", "decided with", "confirmed by", "Decisive")
		if hasDenial := strings.Contains(page.Body, "told an evaluator that the record is wrong on the"); hasDenial != wantsDenial {
			t.Errorf("with %d service users the page has the denial: %t", users, hasDenial)
		}
		if request := Requests(server, query.ListHeadlines)[0]; !request.OnlyPublic || !request.Period.ForEvaluators {
			t.Errorf("request = %v, want one about public groups, without ballots", request)
		}
	}
}

func TestPublicFigures_HaveThePathAndNoRoleOfAbsentUsers(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Return(server, query.ListWorkspaces, &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{
		{Id: "dsm", Initiatives: []*apiv1.InitiativeSummary{{Id: "orari", Public: true}}},
	}})

	basis := &apiv1.Basis{Decisions: 11, Meetings: 11}
	Return(server, query.ListHeadlines, &apiv1.ListHeadlinesResponse{Basis: basis, Headlines: []*apiv1.Headline{{
		FirstPage: deniedOnPlans(), Basis: basis,
		Cautions: []*apiv1.Caution{{Code: "users_absent", Share: &apiv1.TableShare{N: 11, Of: 11}}},
		Path: &apiv1.Path{
			All:   []*apiv1.PathStep{{Code: "raised", Reached: 33}, {Code: "decided", Reached: 11, Lost: 22}, {Code: "seen"}},
			Users: []*apiv1.PathStep{{Code: "raised", Reached: 22}},
		},
	}}})

	page := server.Get("/public/dsm/figures", "Accept-Language", "en").WantOK()
	page.WantBody("rests only on the group", "Raised: 33", "Decided or asked for: 11 · 22 stopped before")
	page.WantBodyWithout("record is wrong", "no service user was at the meeting", "Raised: 22", "Seen by a service user")
}
