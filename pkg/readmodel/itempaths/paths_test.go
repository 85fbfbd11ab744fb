package itempaths_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"

	"tavolo/pkg/readmodel/itempaths"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func steps(raised uint32) []*apiv1.PathStep {
	return []*apiv1.PathStep{{Code: "raised", Reached: raised}, {Code: "discussed", Lost: raised}}
}

func TestWithheldSidesStillCountAmongAllItems(t *testing.T) {
	t.Parallel()

	for name, test := range map[string]struct {
		users, others uint32
		isWithheld    bool
	}{
		"five of each side":     {5, 5, false},
		"four of service users": {4, 6, true},
		"four of the others":    {6, 4, true},
		"none of service users": {0, 10, false},
	} {
		got := &apiv1.Path{All: steps(10), Users: steps(test.users), Others: steps(test.others)}
		want := proto.CloneOf(got)
		if test.isWithheld {
			want.Users, want.Others = nil, nil
		}

		itempaths.WithholdSmall(got, 5)
		if diff := cmp.Diff(want, got, protocmp.Transform()); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}
