package alphabet_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/internal/alphabet"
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
