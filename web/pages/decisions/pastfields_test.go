package decisions

import (
	"net/url"
	"testing"

	"tavolo/pkg/formats/doc/doctest"
	"tavolo/pkg/formats/minutesfile"
)

func TestTotalsComeFromOnePage(t *testing.T) {
	t.Parallel()

	correctedSince := &minutesfile.Decision{Question: "Un pulmino nuovo.", Tally: &minutesfile.Tally{For: 3, Against: 6}}
	olderPage := url.Values{"wording": {"Un pulmino."}, "for": {"5"}, "against": {"4"}, "abstain": {"0"}}
	olderPage.Set("initial", olderPage.Encode())
	olderPage.Set("against", "2")

	doctest.Want(t, "problem", newPastFields("en", correctedSince, true, nil).read(olderPage), "")
	doctest.Want(t, "wording", correctedSince.Question, "Un pulmino nuovo.")
	if got := correctedSince.Tally; got.For != 5 || got.Against != 2 {
		t.Errorf("totals = %+v, want the 5 to 2 that the page showed", got)
	}
}
