package overviewtext_test

import (
	"strings"
	"testing"

	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestWhoProposed_FitsOneItalianItem(t *testing.T) {
	t.Parallel()

	for passed, want := range map[uint32]string{
		0: "1 punto su 8. In dettaglio: 1 senza esito.",
		1: "1 punto su 8. In dettaglio: 1 approvato o accolto.",
	} {
		items := &apiv1.UsersProposals{AllItems: 8, Raised: 1, Passed: passed}
		if got := (overviewtext.Writer{Language: "it"}).WhoProposed(items).String(); !strings.HasSuffix(got, want) {
			t.Errorf("WhoProposed = %q, want the end %q", got, want)
		}
	}
}

func TestWhoProposedInReport_AllAndAllButOneReadAlike(t *testing.T) {
	t.Parallel()

	for _, all := range []uint32{1, 2, 3, 4, 40} {
		say := func(raised uint32) string {
			items := &apiv1.UsersProposals{AllItems: all + 1, Unattributed: 1, Raised: raised, Passed: raised}
			return overviewtext.Writer{Language: "it"}.WhoProposedInReport(items).String()
		}

		if say(0) != say(1) || say(all) != say(all-1) {
			t.Errorf("of %d items: %q and %q, %q and %q; want two equal pairs", all, say(0), say(1), say(all-1), say(all))
		}
		if all >= 4 && !strings.Contains(say(2), "2 punti su") {
			t.Errorf("2 of %d items: %q, want the count", all, say(2))
		}
	}
}

func TestProposalsInTerritoryReport_WithholdsAllAndNone(t *testing.T) {
	t.Parallel()

	for raised, isShown := range map[uint32]bool{0: false, 7: true, 14: false} {
		got := overviewtext.ProposalsInTerritoryReport(&apiv1.UsersProposals{AllItems: 14, Raised: raised})
		if (got != nil) != isShown {
			t.Errorf("%d of 14 items: got %v, want a count: %v", raised, got, isShown)
		}
	}
}
