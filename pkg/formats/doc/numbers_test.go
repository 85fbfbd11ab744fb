package doc

import "testing"

func TestItoa_KeepsTheSign(t *testing.T) {
	t.Parallel()
	if got := Itoa(-1); got != "-1" {
		t.Errorf("Itoa(-1) = %q, want -1", got)
	}
}

func TestParseNumber_RefusesWhatIsNoWholeNumber(t *testing.T) {
	t.Parallel()

	for loc, cases := range map[Locale]map[string]uint32{
		"it": {" 7 ": 7, "007": 7, "2.500": 2500, "1 200 000": 1_200_000, "12'000": 12_000, "999999999": 999_999_999},
		"en": {"2,500": 2500},
	} {
		for text, want := range cases {
			if got, ok := loc.ParseNumber(text); !ok || got != want {
				t.Errorf("%s: ParseNumber(%q) = %d, %v; want %d", loc, text, got, ok, want)
			}
		}
	}

	for loc, texts := range map[Locale][]string{
		"it": {"", "2.5", "12.50", "3 4", "2,500", "0.500", "1.200 000", "-1", "+1", "1e3", "1000000000"},
		"en": {"2.500", "2,5"},
	} {
		for _, text := range texts {
			if got, ok := loc.ParseNumber(text); ok {
				t.Errorf("%s: ParseNumber(%q) = %d, want a refusal", loc, text, got)
			}
		}
	}
}
