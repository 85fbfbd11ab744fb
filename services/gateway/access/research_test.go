package access

import (
	"context"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"

	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestRemovePeople_DropsEntriesAndKeepsTheGroupsFacts(t *testing.T) {
	meeting := func(seats []*apiv1.ParticipantView, item *apiv1.ItemView, hands []string, leader string) *apiv1.SessionView {
		return &apiv1.SessionView{
			Seats: seats, Items: []*apiv1.ItemView{item},
			Floor: &apiv1.FloorView{Hands: hands}, Lead: &apiv1.LeadView{Participant: leader},
		}
	}
	vote := func(veto, disputedBy string) []*apiv1.DecisionView {
		return []*apiv1.DecisionView{{
			Charter:      &eventv1.Charter{Rule: &eventv1.Rule{Veto: []string{veto, "ada"}}},
			OpenDisputes: []*apiv1.OpenDisputeView{{By: disputedBy}},
		}}
	}

	got := meeting(
		[]*apiv1.ParticipantView{{Participant: "bruno", Excused: true}, {Participant: "ada"}},
		&apiv1.ItemView{
			Title: "Saturdays", ProposedBy: "bruno", Decisions: vote("bruno", "bruno"),
			Contributions: []*apiv1.ContributionView{{By: "bruno"}, {By: "ada", EnteredBy: "bruno"}},
		},
		[]string{"bruno", "ada"}, "bruno",
	)
	removePeople(got.ProtoReflect(), map[string]bool{"bruno": true})

	want := meeting(
		[]*apiv1.ParticipantView{{Participant: "ada"}},
		&apiv1.ItemView{Title: "Saturdays", Decisions: vote("persona", ""), Contributions: []*apiv1.ContributionView{{By: "ada"}}},
		[]string{"ada"}, "persona",
	)
	if diff := cmp.Diff(want, got, protocmp.Transform()); diff != "" {
		t.Errorf("meeting without Bruno (-want +got):\n%s", diff)
	}
}

// See docs/rules/readers.md, "Single people's roles". The views give the number 0 to those who stay out of research.
func TestEvaluatorsFindOnlyWhoAgreesToResearch(t *testing.T) {
	guard := newGuard(t)
	views := serve(t, guard, query.ResearchNumbers, "")
	const ada, bea, carla = `seats: {participant: "ada"} talk: {who: "ada"} `, `seats: {participant: "bea"} talk: {who: "bea"} `,
		`seats: {participant: "carla"} talk: {who: "carla"} `
	leaveOut := func(ctx context.Context, request proto.Message) func(Reader, *apiv1.SessionView) {
		return func(reader Reader, meeting *apiv1.SessionView) {
			checkRefusal(t, "LeaveOutPeople", guard.LeaveOutPeople(ctx, reader, request, meeting), "")
		}
	}

	for _, test := range []struct {
		name, numbers, want string
		ctx                 context.Context
	}{
		{"all agree", `{key: "ada" value: 1}, {key: "bea" value: 2}, {key: "carla" value: 3}`, ada + bea + carla, t.Context()},
		{"one refuses", `{key: "ada" value: 1}, {key: "bea"}, {key: "carla" value: 3}`, ada + carla, t.Context()},
		{"two refuse", `{key: "ada"}, {key: "bea"}, {key: "carla" value: 3}`, carla, t.Context()},
		{
			"a page has no single people", `{key: "ada" value: 1}, {key: "bea"}, {key: "carla" value: 3}`, ``,
			WithCountsOnly(t.Context()),
		},
	} {
		views.answer(`numbers: [` + test.numbers + `]`)
		checkReaders(t, test.name, leaveOut(test.ctx, aboutOurGroup()), ada+bea+carla, becomes{evaluators: withAliases(test.want)})
	}

	const asked = `workspace: "dsm" at_least_sequence: 9 initiative: `
	for request, want := range map[string][]string{
		`workspace: "dsm" initiative: "orari" session: "orari:s"`:  {asked + `"orari"`},
		`workspace: "dsm" initiative: "orari" session: "cucina:s"`: {asked + `"orari"`, asked + `"cucina"`},
		`workspace: "dsm"`:    nil,
		`initiative: "orari"`: nil,
	} {
		views.answer("")
		leaveOut(t.Context(), parse[*apiv1.ListRolesRequest](t, request))(evaluator, &apiv1.SessionView{Sequence: 9})
		views.checkAsked(request, want...)
	}

	views.refuse(failure)
	checkRefusal(t, "broken views", guard.LeaveOutPeople(t.Context(), evaluator, aboutOurGroup(), &apiv1.SessionView{}), failure)
}

func TestPageOfPeopleKeepsThoseWhoAgree(t *testing.T) {
	guard := newGuard(t)
	serve(t, guard, query.ResearchNumbers, `numbers: [{key: "ada" value: 1}, {key: "bea"}]`)

	table := parse[*apiv1.PeopleTable](t, `groups: {table: {people: [{participant: "ada" number: 1}, {participant: "bea"}]}}`)
	checkRefusal(t, "LeaveOutPeople", guard.LeaveOutPeople(WithCountsOnly(t.Context()), evaluator, aboutOurGroup(), table), "")
	checkMessage(t, "table", table, withAliases(`groups: {table: {people: {participant: "ada" number: 1}}}`))
}

func TestRuleNamesWhoRefusedOnlyAsAPerson(t *testing.T) {
	t.Parallel()

	vote := func(who string) string {
		return `charter: {precommitted_by: ` + who + ` rule: {chair: ` + who + ` holder: ` + who + ` requires_for: ` + who + `}}
			unnamed: {key: "user" value: 2} small_cells: 5`
	}
	got := parse[*apiv1.DecisionView](t, vote(`"bea"`))
	removePeople(got.ProtoReflect(), map[string]bool{"bea": true})
	checkMessage(t, "vote", got, vote(`"persona"`))
}
