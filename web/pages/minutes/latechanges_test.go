package minutes

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestLateChangesAreListedBeforeTheApproval(t *testing.T) {
	t.Parallel()

	inMarch := func(day int) *timestamppb.Timestamp {
		return timestamppb.New(time.Date(2026, time.March, day, 12, 0, 0, 0, time.UTC))
	}
	corrected := func(meeting, before, now string) *apiv1.LateChange {
		return &apiv1.LateChange{
			Session: meeting, Kind: apiv1.LateChangeKind_LATE_CHANGE_KIND_OUTCOME_CHANGED, At: inMarch(5),
			Wording: now, Before: &feedv1.Summary{Wording: before},
		}
	}
	changes := []*apiv1.LateChange{
		corrected("g:march", "A bus on Fridays", "A bus on Saturdays"), corrected("g:march", "A garden", "A garden"),
		corrected("g:april", "", "A trip"),
		{Session: "g:march", Kind: apiv1.LateChangeKind_LATE_CHANGE_KIND_NOTES, At: inMarch(6)},
	}

	list := lateChangeList("en", changes, &apiv1.SessionSummary{Id: "g:march", OpenedAt: inMarch(3)})
	text := doctest.Markdown(t, doc.Document{Blocks: list})
	doctest.WantTexts(t, "list", text, "The minutes of 3 March 2026 were changed after the meeting.",
		"1. A bus on Saturdays. Corrected on 5 March 2026, after the meeting. Before: A bus on Fridays\n",
		"2. A garden. Corrected on 5 March 2026, after the meeting.\n",
		"3. Notes corrected on 6 March 2026, after the meeting.\n")

	unchanged := lateChangeList("en", changes, &apiv1.SessionSummary{Id: "g:may"})
	doctest.Want(t, "blocks for a meeting without changes", len(unchanged), 0)
}
