package overviewtext

import (
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestAdviceTellsFollowingFromNotFollowing(t *testing.T) {
	t.Parallel()

	for want, results := range map[string]map[string]uint32{
		"": {"refused": 2, "done": 1},
		"Others heard the group *3 times* before they decided. They *followed it 3 times*.":          {"followed": 3, "waiting": 1},
		"Others heard the group *3 times* before they decided. They *did not follow it in 3 cases*.": {"not_followed": 3},
		"Others heard the group *at least once* before they decided. They *followed it in part once*.": {
			"followed_in_part": 1, "overdue": 1,
		},
		"Others heard the group *2 times* before they decided. In 2 cases, the minutes do not say whether they followed it.": {
			"decided_by_others": 2,
		},
	} {
		advice := &apiv1.RowPart{Kind: "consultative"}
		for code, n := range results {
			advice.Results = append(advice.Results, &apiv1.ResultCount{Code: code, Decisions: n})
		}
		own := &apiv1.RowPart{Kind: "decisive", Results: []*apiv1.ResultCount{{Code: "done", Decisions: 4}}}

		page := &apiv1.FirstPage{Rows: []*apiv1.MatterRow{{Parts: []*apiv1.RowPart{own, advice}}}}
		if got := marked(english.Advice(page)); got != want {
			t.Errorf("Advice of %v = %q, want %q", results, got, want)
		}
	}
}
