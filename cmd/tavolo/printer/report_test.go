package printer

import (
	"strings"
	"testing"

	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestBroadSummariesSayWhoIsCounted(t *testing.T) {
	t.Setenv("TAVOLO_LANG", "en")
	const note = "Family members and peer support workers count with the service users."

	for who, want := range map[string]bool{evidence.Strict: false, evidence.Broad: true} {
		var printed strings.Builder
		PrintDepartmentSummaries(&printed, who, []*apiv1.Headline{{Workspace: "dsm", Basis: &apiv1.Basis{}}})

		if got := strings.Contains(printed.String(), note); got != want {
			t.Errorf("%s prints %q: %t, want %t", who, note, got, want)
		}
	}
}
