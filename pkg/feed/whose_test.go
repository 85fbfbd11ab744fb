package feed_test

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/feed"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestOnlyTheGroupsDecisionIsCalledApproved(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		rule        *feedv1.DecisionRule
		label, want string
	}{
		{&feedv1.DecisionRule{}, "decided",
			"Approved: Bus – Girasole|Decided on 4 March 2027 by Girasole."},
		{&feedv1.DecisionRule{Method: eventv1.Method_METHOD_ELSEWHERE, ByManagement: true}, "",
			"Decided by others: Bus – Girasole|The management decided. The group recorded it on 4 March 2027."},
		{&feedv1.DecisionRule{OnlyAdvises: true}, "waiting",
			"Request or opinion: Bus – Girasole|The group gave its view on 4 March 2027. Others decide."},
		{&feedv1.DecisionRule{OnlyAdvises: true}, "accepted_in_part",
			"Accepted in part: Bus – Girasole|The group gave its view on 4 March 2027. Others decide."},
	} {
		entry := &feedv1.Entry{
			Kind: feedv1.EntryKind_ENTRY_KIND_RECORDED, Outcome: eventv1.Outcome_OUTCOME_ADOPTED, Rule: test.rule,
			Question: "Bus", Group: "Girasole", Summary: &feedv1.Summary{State: "adopted", Label: test.label},
			ClosedAt: timestamppb.New(time.Date(2027, time.March, 4, 12, 0, 0, 0, time.UTC)),
		}

		got := strings.Join([]string{feed.Title("en", entry), feed.Lines("en", entry)[1]}, "|")
		if d := cmp.Diff(test.want, got); d != "" {
			t.Errorf("title and origin under %v (-want +got):\n%s", test.rule, d)
		}
	}
}
