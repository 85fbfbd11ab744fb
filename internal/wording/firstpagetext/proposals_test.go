package firstpagetext_test

import (
	"strings"
	"testing"

	"tavolo/internal/wording/firstpagetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestWhoProposed_FitsOneItalianItem(t *testing.T) {
	t.Parallel()

	for passed, want := range map[uint32]string{
		0: "1 punto su 8. In dettaglio: 1 senza esito.",
		1: "1 punto su 8. In dettaglio: 1 approvato o accolto.",
	} {
		items := &apiv1.UsersProposals{AllItems: 8, Raised: 1, Passed: passed}
		if got := (firstpagetext.Writer{Language: "it"}).WhoProposed(items).String(); !strings.HasSuffix(got, want) {
			t.Errorf("WhoProposed = %q, want the end %q", got, want)
		}
	}
}
