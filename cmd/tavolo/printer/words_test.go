package printer

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestHeading_SaysWhatItsDayIsOf(t *testing.T) {
	t.Setenv("TAVOLO_LANG", "en")

	closedAt := timestamppb.New(time.Date(2026, 3, 5, 12, 0, 0, 0, time.UTC))
	for _, c := range []struct{ format, kind, label, want string }{
		{"words", "decision", "reversed", "Reversed later (decision of 2026-03-05)"},
		{"words", "request", "refused", "Refused (request of 2026-03-05)"},
		{"words", "outside", "done", "Done (decision reported to the group on 2026-03-05)"},
		{"words", "decision", "decided", "Decided, 2026-03-05"},
		{"words", "decision", "rejected", "Rejected, 2026-03-05"},
		{"table", "decision", "reversed", "Reversed later, 2026-03-05"},
	} {
		d := &apiv1.DecisionRoles{ClosedAt: closedAt, Summary: &feedv1.Summary{Kind: c.kind, Label: c.label}}
		if got := decisionHeading(d, c.format)[1]; got != c.want {
			t.Errorf("heading as %s = %q, want %q", c.format, got, c.want)
		}
	}
}

func TestRemarks_NoSideCanStopAfterADismissal(t *testing.T) {
	for reason, want := range map[string]bool{"binding_vote": true, "objection_dismissed": false} {
		got := remarks(&apiv1.DecisionRoles{Roles: []*apiv1.Judgement{
			{Who: evidence.Strict, Reason: "binding_vote", CanStop: true}, {Who: "constituency:family", Reason: reason},
		}})
		if (got != "") != want {
			t.Errorf("remarks beside %s = %q, want one: %t", reason, got, want)
		}
	}
}
