package audience_test

import (
	"maps"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/internal/privacy/audience"
	"tavolo/pkg/domain/initiative"
)

func TestTodaysConsentDecidesWhoHasANumber(t *testing.T) {
	const research = initiative.Research
	everyone := map[string]uint32{"allows": 1, "unasked": 2, "no-name": 3, "no-words": 4, "first": 5, "second": 6}

	for name, test := range map[string]struct {
		facts   facts
		leftOut []string
	}{
		"no one has an entry":             {nil, nil},
		"one agrees":                      {facts{agrees("allows", research)}, nil},
		"one refuses":                     {facts{refuses("allows", research)}, []string{"allows"}},
		"two refuse":                      {facts{refuses("allows", research), refuses("no-name", research)}, []string{"allows", "no-name"}},
		"one takes her consent back":      {facts{agrees("allows", research), refuses("allows", research)}, []string{"allows"}},
		"one has yet to be asked":         {facts{notAsked("allows", research)}, []string{"allows"}},
		"one agreed, and was erased":      {facts{agrees("allows", research), erased("allows")}, []string{"allows"}},
		"a no under the first seat":       {facts{refuses("first", research), agrees("second", research)}, []string{"first", "second"}},
		"a no under the second seat":      {facts{agrees("first", research), refuses("second", research)}, []string{"first", "second"}},
		"no answer under the second seat": {facts{agrees("first", research), notAsked("second", research)}, []string{"second"}},
	} {
		want := maps.Clone(everyone)
		for _, participant := range test.leftOut {
			delete(want, participant)
		}
		if d := cmp.Diff(want, audience.ResearchNumbers(withTwoSeats(test.facts))); d != "" {
			t.Errorf("%s (-want +got):\n%s", name, d)
		}
	}
}
