package alphabet_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/text/alphabet"
)

func TestCompare_IgnoresCaseAndAccents(t *testing.T) {
	t.Parallel()

	want := []string{"ASL 2", "ASL 10", "borgo", "Cantu", "Cantù", "Cantuccio", "Èboli", "Enna", "L’Aquila", "Lecce", "Zocca"}
	got := slices.Clone(want)
	slices.Reverse(got)
	slices.SortFunc(got, alphabet.Compare)
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("sorted names (-want +got):\n%s", d)
	}
}

func TestMatches(t *testing.T) {
	t.Parallel()

	const name = "Niccolò Łukasz D’Amico De Weiß"
	for query, want := range map[string]bool{
		"": true, "niccolo": true, "Niccolo'": true, "D'Amico": true, "amico NICCOLÒ": true, "Niccolò Rossi": false,
		"Amico, Niccolò": true, "damico": true, "deweiss": true, "lukasz": true, "D´Amico": true, "code": false,
	} {
		if got := alphabet.Matches(name, query); got != want {
			t.Errorf("Matches(%q, %q) = %v, want %v", name, query, got, want)
		}
	}
}
