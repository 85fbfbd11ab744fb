package uuids

import (
	"testing"
	"uuid"
)

// Stored pseudonyms depend on this value, which is the example of RFC 9562, appendix A.4.
func TestNewV5_GivesValueOfRFC(t *testing.T) {
	dns := uuid.MustParse("6ba7b810-9dad-11d1-80b4-00c04fd430c8")
	if got, want := NewV5(dns, []byte("www.example.com")).String(), "2ed6657d-e927-568b-95e1-2665a8aea6a2"; got != want {
		t.Errorf("NewV5 = %s, want %s", got, want)
	}
}

func TestParseV7_AcceptsOnlyCanonicalVersion7(t *testing.T) {
	for _, test := range []struct {
		name, text string
		want       bool
	}{
		{"canonical", "017f22e2-79b0-7cc3-98c4-dc0c0c07398f", true},
		{"upper case", "017F22E2-79B0-7CC3-98C4-DC0C0C07398F", false},
		{"without hyphens", "017f22e279b07cc398c4dc0c0c07398f", false},
		{"URN", "urn:uuid:017f22e2-79b0-7cc3-98c4-dc0c0c07398f", false},
		{"version 4", "919108f7-52d1-4320-9bac-f847db4148a8", false},
		{"empty", "", false},
	} {
		t.Run(test.name, func(t *testing.T) {
			if _, got := ParseV7(test.text); got != test.want {
				t.Errorf("ParseV7(%q) = %v, want %v", test.text, got, test.want)
			}
		})
	}
}
