package regioninbox

import (
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestEarlierFileExplainsAVisitByItsQuarters(t *testing.T) {
	t.Parallel()

	for year, want := range map[uint32]bool{2024: false, 2025: true, 2026: false} {
		page := &apiv1.FirstPage{
			Visits:    []*apiv1.VisitView{{Day: "2026-02-03", DecidedWithoutThem: true}},
			NextSteps: []*apiv1.NextStep{{Code: "talk_after_visit"}},
		}
		CompleteVisits(page, []*apiv1.SignedQuarter{{Year: year, Quarter: 3, Tallies: []*apiv1.SignedTally{{Role: "none", N: 1}}}})

		if page.Visits[0].GetWithoutThemRecorded() != want || (len(page.NextSteps) == 0) != want {
			t.Errorf("with a lone act in %d the page is %v, want the visit explained: %t", year, page, want)
		}
	}
}

func TestEarlierFileShowsAnUnknownAreaInItsDecisions(t *testing.T) {
	t.Parallel()

	const training = eventv1.Area_AREA_STAFF_TRAINING
	for area, want := range map[eventv1.Area]bool{training: false, eventv1.Area_AREA_UNSPECIFIED: true} {
		quarter := &apiv1.SignedQuarter{
			Engages: true, Areas: []eventv1.Area{training}, Tallies: []*apiv1.SignedTally{{Area: area, Role: "decisive", N: 1}},
		}
		if got := HasUnknownArea(quarter); got != want {
			t.Errorf("HasUnknownArea(a decision in %s) = %t, want %t", area, got, want)
		}
	}
}
