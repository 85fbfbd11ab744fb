package access

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"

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
