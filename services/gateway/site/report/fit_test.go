package report

import (
	"strings"
	"testing"

	"tavolo/internal/firstpagetext"
	"tavolo/services/gateway/site/doc"
)

func TestFirstPageHeightCountsWhatIsPrinted(t *testing.T) {
	t.Parallel()

	height := func(page firstPage) float64 {
		page.Matters = &doc.Matters{}
		return page.height("", 12)
	}
	answers, proposals := firstpagetext.Answers{Rest: "1 was not sent."}, firstpagetext.Proposals{Counts: "2 proposals."}

	for name, page := range map[string]firstPage{
		"answers": {Answers: answers}, "proposals": {Proposals: proposals}, "next steps": {Steps: []firstpagetext.Step{{}}},
	} {
		if got, empty := height(page), height(firstPage{}); got <= empty {
			t.Errorf("a page with %s is %.0f points high, want more than the %.0f of an empty one", name, got, empty)
		}
	}

	if got, want := height(firstPage{Answers: answers, Proposals: proposals}), height(firstPage{Answers: answers}); got != want {
		t.Errorf("height with answers and proposals = %.0f, want %.0f, because they stand side by side", got, want)
	}

	small, capitals := strings.Repeat("a", 80), strings.Repeat("A", 80)
	if height(firstPage{People: capitals}) <= height(firstPage{People: small}) {
		t.Error("80 capitals fit one line like 80 small letters, want them wider")
	}
}
