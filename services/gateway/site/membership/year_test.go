package membership

import (
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestYearPage_DoesNotCallAMissingTitleDeleted(t *testing.T) {
	t.Parallel()

	page := buildYearPage("en", "dsm", "orari", &apiv1.OwnYear{
		Year: 2025, Decisions: []*apiv1.OwnDecision{{Id: "orari:s1:d1", Role: "decisive", At: timestamppb.Now()}},
	})
	if got, want := page.Sections[0].Rows[0].Title, "No title available"; got != want {
		t.Errorf("title = %q, want %q", got, want)
	}
}

func TestYearPage_DoesNotCallAnOpinionApproved(t *testing.T) {
	t.Parallel()

	page := buildYearPage("en", "dsm", "orari", &apiv1.OwnYear{Proposals: []*apiv1.OwnProposal{{
		Decision: "orari:s1:d1", State: "adopted",
		Summary: &feedv1.Summary{State: "adopted", Kind: "request", Label: "waiting", Request: &feedv1.RequestSummary{}},
	}}})
	if got, want := page.Sections[0].Rows[0].Status.Text, "Waiting for management"; got != want {
		t.Errorf("badge = %q, want %q", got, want)
	}
}
