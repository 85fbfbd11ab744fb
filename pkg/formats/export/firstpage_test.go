package export_test

import (
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestFirstPageTablesHaveCountsAndNoTexts(t *testing.T) {
	t.Parallel()

	const plans, service = eventv1.Matter_MATTER_PLANS, eventv1.Matter_MATTER_SERVICE
	quotes := []*apiv1.Quote{{Decision: "csm:s:d", Wording: "A coffee machine"}}
	e := emptyEvaluation()
	e.DepartmentSummaries = []*apiv1.Headline{{Workspace: "file-without-matters"}, {Workspace: "dsm", FirstPage: &apiv1.FirstPage{
		Rows: []*apiv1.MatterRow{
			{Matter: plans, Word: "not_confirmed", Role: "decisive", Decisions: 6, Parts: []*apiv1.RowPart{
				{Kind: "decisive", Decisions: 5, Confirmed: proto.Uint32(2), Latest: quotes}, {Kind: "questioned", Decisions: 1},
			}, Progress: &apiv1.RowProgress{InForce: 4, Done: 3}, PeersDecided: 1},
			{Matter: service, Word: "too_few", Decisions: 1, Parts: []*apiv1.RowPart{{Kind: "consultative", Decisions: 1}}},
		},
		Requests: &apiv1.RequestCounts{
			Sent: 21, Yes: 6, InPart: 5, No: 4, QuestionsAnswered: 3, Waiting: 2, Unanswered: 1, Done: 7, Unsent: 8, CalledOff: 9,
		},
		Visits: []*apiv1.VisitView{{
			Initiative: "csm", Day: "2026-04-01", Asked: proto.Uint32(3), Evaluator: "Ada",
			Confirmed: []eventv1.Matter{plans}, Denied: []eventv1.Matter{service},
		}, {
			Initiative: "csm", Day: "2026-05-01", Missing: &eventv1.MissingDecisions{Matters: []eventv1.Matter{service}},
		}},
	}}}

	e.Workspaces = &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{{Id: "dsm", Name: "Lago"}}}

	for name, want := range map[string][]string{
		"matters":  {"dsm,plans,not_confirmed,decisive,6,5,0,0,0,1,2,0,no,4,3,1,Lago", "dsm,service,too_few,,1,0,1,0,0,0,0,*,no,,,,Lago"},
		"requests": {"dsm,21,6,5,4,3,2,1,7,8,0,9"},
		"visits":   {"dsm,csm,2026-04-01,*,yes,no,,no,,,,yes,Lago", "dsm,csm,2026-05-01,*,,,,,no,yes,no,yes,Lago"},
	} {
		var file strings.Builder
		if err := (export.CSV{}).Write(&file, &e.DocumentOf(name).Tables[0]); err != nil {
			t.Fatal(err)
		}
		assertEqual(t, name, strings.Fields(file.String())[1:], want)
	}
}
