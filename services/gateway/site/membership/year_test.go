package membership

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestYearPage_DoesNotCallAMissingTitleDeleted(t *testing.T) {
	t.Parallel()

	page := buildYearPage("en", "dsm", "orari", &apiv1.OwnYear{
		Year: 2025, Decisions: []*apiv1.OwnDecision{{Id: "orari:s1:d1", Role: "decisive", At: timestamppb.Now()}},
	}, nil)
	if got, want := page.Sections[0].Rows[0].Title, "No title available"; got != want {
		t.Errorf("title = %q, want %q", got, want)
	}
}

func TestYearPage_DoesNotCallAnOpinionApproved(t *testing.T) {
	t.Parallel()

	page := buildYearPage("en", "dsm", "orari", &apiv1.OwnYear{Proposals: []*apiv1.OwnProposal{{
		Decision: "orari:s1:d1", State: "adopted",
		Summary: &feedv1.Summary{State: "adopted", Kind: "request", Label: "waiting", Request: &feedv1.RequestSummary{}},
	}}}, nil)
	if got, want := page.Sections[0].Rows[0].Status.Text, "Waiting for management"; got != want {
		t.Errorf("badge = %q, want %q", got, want)
	}
}

func yearLines(year *apiv1.OwnYear) []string {
	page := buildYearPage("en", "dsm", "orari", year, nil)

	lines := []string{page.Summary}
	for _, section := range page.Sections {
		lines = append(lines, section.Title)
		for _, row := range section.Rows {
			lines = append(lines, typed.Line(row.Title))
		}
	}
	return lines
}

func TestYearPage_ListsEachDecisionUnderItsRole(t *testing.T) {
	t.Parallel()

	got := yearLines(&apiv1.OwnYear{Decisions: []*apiv1.OwnDecision{
		{Wording: "Garden", Role: "consultative"},
		{Wording: "Bus", Role: "decisive"},
		{Wording: "Trip", Role: "decisive", Summary: &feedv1.Summary{Label: "questioned"}},
		{Wording: "Lunch", Role: "decisive"},
	}})

	want := []string{
		"You took part in 4 decisions or requests.",
		"In 2 you decided too.", "Bus", "Lunch",
		"In 1 you gave advice.", "Garden",
		"For 1, someone says that it was not so.", "Trip",
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("page (-want +got):\n%s", d)
	}
}

func TestYearPage_SaysWhyAProposalWasRefused(t *testing.T) {
	t.Parallel()

	page := buildYearPage("en", "dsm", "orari", &apiv1.OwnYear{Proposals: []*apiv1.OwnProposal{
		{Title: "Garden", State: "not_admitted", Reason: "It is not ours"}, {Title: "Bus", State: "proposed"},
	}}, nil)

	refused, open := page.Sections[0].Rows[0].Lines, page.Sections[0].Rows[1].Lines
	if len(refused) != 1 || !strings.Contains(refused[0], "It is not ours") || len(open) > 0 {
		t.Errorf("lines = %q and %q, want the reason below the refused proposal only", refused, open)
	}
}
