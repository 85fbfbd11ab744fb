package paths_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"

	"tavolo/internal/figures/paths"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func steps(raised, lost uint32) []*apiv1.PathStep {
	return []*apiv1.PathStep{{Code: "raised", Reached: raised}, {Code: "discussed", Reached: raised - lost, Lost: lost}}
}

func TestWithheldSidesStillCountAmongAllItems(t *testing.T) {
	t.Parallel()

	large := &apiv1.Path{
		All: steps(12, 3), Users: steps(5, 2), Others: steps(7, 1),
		Months: []*apiv1.PathMonth{{Month: "2025-02", Meetings: 1}},
	}
	small := &apiv1.Path{
		All: steps(10, 4), Users: steps(4, 4), Others: steps(6, 0),
		Months: []*apiv1.PathMonth{{Month: "2025-01"}, {Month: "2025-02", Meetings: 2}},
	}
	paths.WithholdSmall(large, 5)
	paths.WithholdSmall(small, 5)

	want := &apiv1.Path{
		All: steps(22, 7), Users: steps(5, 2), Others: steps(7, 1), DepartmentsWithoutSides: 1,
		Months: []*apiv1.PathMonth{{Month: "2025-01"}, {Month: "2025-02", Meetings: 3}},
	}
	if diff := cmp.Diff(want, paths.Sum(large, nil, small), protocmp.Transform()); diff != "" {
		t.Errorf("Sum (-want +got):\n%s", diff)
	}
}
