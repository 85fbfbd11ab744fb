package export

import (
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestDescribeFilter_NamesAGroupCalledUnspecified(t *testing.T) {
	t.Parallel()

	const want = "initiative = unspecified"
	if got := describeFilter(&apiv1.ListRoleLedgerRequest{Initiative: "unspecified"}); got != want {
		t.Errorf("describeFilter = %q, want %q", got, want)
	}

}
