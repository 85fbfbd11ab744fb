package membership

import (
	"strings"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestYearPage_DoesNotCallAMissingTitleDeleted(t *testing.T) {
	t.Parallel()

	rows := proposalRows("en", "dsm", "orari", &apiv1.OwnYear{Proposals: []*apiv1.OwnProposal{{State: "proposed"}}})
	if got, want := rows[0].Title, "No title available"; got != want {
		t.Errorf("title = %q, want %q", got, want)
	}
}

func TestYearPage_DoesNotCallAnOpinionApproved(t *testing.T) {
	t.Parallel()

	rows := proposalRows("en", "dsm", "orari", &apiv1.OwnYear{Proposals: []*apiv1.OwnProposal{{
		Decision: "orari:s1:d1", State: "adopted",
		Summary: &feedv1.Summary{Kind: "request", Label: "waiting", Request: &feedv1.RequestSummary{}},
	}}})
	if got, want := rows[0].Status.Text, "Waiting for management"; got != want {
		t.Errorf("badge = %q, want %q", got, want)
	}
}

func TestYearPage_SaysWhyAProposalWasRefused(t *testing.T) {
	t.Parallel()

	rows := proposalRows("en", "dsm", "orari", &apiv1.OwnYear{Proposals: []*apiv1.OwnProposal{
		{Title: "Garden", State: "not_admitted", Reason: "It is not ours"}, {Title: "Bus", State: "proposed"},
	}})

	refused, open := rows[0].Lines, rows[1].Lines
	if len(refused) != 1 || !strings.Contains(refused[0], "It is not ours") || len(open) > 0 {
		t.Errorf("lines = %q and %q, want the reason below the refused proposal only", refused, open)
	}
}
