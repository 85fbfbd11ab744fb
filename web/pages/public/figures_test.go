package public_test

import (
	"testing"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/gatewaytest"
)

func TestPublicFigures_HaveTheGroupsRolesAndThePath(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Return(server, query.ListWorkspaces, &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{
		{Id: "dsm", Initiatives: []*apiv1.InitiativeSummary{{Id: "orari", Public: true}}},
	}})
	Return(server, query.GroupFigures, &apiv1.ListHeadlinesResponse{Headlines: []*apiv1.Headline{{
		Basis: &apiv1.Basis{Decisions: 18, Meetings: 6},
		FirstPage: &apiv1.FirstPage{Rows: []*apiv1.MatterRow{{
			Matter: eventv1.Matter_MATTER_PLANS, Word: "questioned", Decisions: 18,
			Parts: []*apiv1.RowPart{{Kind: "decisive", Decisions: 17}, {Kind: "none", Decisions: 1}},
		}}},
		Cautions: []*apiv1.Caution{{Code: "totals_only", Share: &apiv1.TableShare{N: 18, Of: 18}}},
		Path:     &apiv1.Path{All: []*apiv1.PathStep{{Code: "raised", Reached: 33}, {Code: "decided", Reached: 11, Lost: 22}}},
	}}})

	page := server.Get("/public/dsm/figures", "Accept-Language", "en").WantOK()
	page.WantBody("Decisive in 17 decisions of 18", "the group itself decided", "told an evaluator that the record is wrong on the",
		"Based on 18 decisions in 6 meetings. Held in Tavolo", "Raised: 33", "Decided or asked for: 11 · 22 stopped before",
		"more than 30 days later", "Some cautions are withheld")
	if request := Requests(server, query.GroupFigures)[0]; !request.OnlyPublic {
		t.Errorf("request = %v, want one about public groups", request)
	}
	if requests := Requests(server, query.ListHeadlines); len(requests) > 0 {
		t.Errorf("the page asked for the evaluators' figures: %v", requests)
	}
}
