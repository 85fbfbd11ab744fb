package publiclist

import (
	"testing"

	"tavolo/pkg/domain/decider/decidertest"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestRequireReadable_RefusesOnlyWhatNeedsTheDepartment(t *testing.T) {
	t.Parallel()

	all := []*apiv1.WorkspaceView{
		{Id: "intact", Sequence: 7}, {Id: "new"}, {Id: "damaged", Unverified: "sqlite/damaged"},
		{Id: "full", Sequence: 7, Unverified: "projection/not-stored"},
	}
	for needed, wantsRefusal := range map[string]bool{"": true, "damaged": true, "intact": false, "new": false, "full": false} {
		if err := RequireReadable(all, needed); (err != nil) != wantsRefusal {
			t.Errorf("RequireReadable(%q) = %v, want a refusal: %v", needed, err, wantsRefusal)
		}
	}
	decidertest.Answer{T: t, Err: RequireReadable(all)}.Refused("projection/not-followed")
}
