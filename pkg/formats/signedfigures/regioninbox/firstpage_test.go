package regioninbox

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestLimitFirstPage_WithholdsSmallNumbersAndHours(t *testing.T) {
	t.Parallel()

	inJuly := func(day, hour int) *apiv1.Quote {
		return &apiv1.Quote{At: timestamppb.New(time.Date(2025, time.July, day, hour, 0, 0, 0, time.UTC))}
	}
	headline := &apiv1.Headline{FirstPage: &apiv1.FirstPage{
		LongestWaits: []*apiv1.Quote{inJuly(3, 15), inJuly(9, 8)}, Proposals: &apiv1.UsersProposals{Raised: 4, Failed: 4},
		Visits: []*apiv1.VisitView{{Asked: proto.Uint32(5)}, {Asked: proto.Uint32(4)}},
	}}
	LimitFirstPage(headline, 5)

	want := &apiv1.FirstPage{LongestWaits: []*apiv1.Quote{inJuly(2, 22)}, Visits: []*apiv1.VisitView{{Asked: proto.Uint32(5)}, {}}}
	if d := cmp.Diff(want, headline.FirstPage, protocmp.Transform()); d != "" {
		t.Errorf("first page (-want +got):\n%s", d)
	}
}
