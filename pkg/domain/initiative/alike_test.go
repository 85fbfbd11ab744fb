package initiative_test

import (
	"slices"
	"testing"

	"tavolo/pkg/domain/initiative"
)

func TestAlike(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		a, b        string
		same, alike bool
	}{
		{"Anna", "anna ", true, true},
		{"Niccolò Rossi", "Rossi, Niccolo", true, true},
		{"Anna R.", "Anna Rossi", false, true},
		{"Anna Rossi", "Anna Bianchi", false, false},
		{"Anna", "Anna Rossi", false, false},
		{"A. R.", "Anna Rossi", false, false},
		{"A.", "a", true, true},
		{"", "", false, false},
		{"...", "!", false, false},
	} {
		if same, alike := initiative.SameName(c.a, c.b), areAlike(c.a, c.b); same != c.same || alike != c.alike ||
			alike != areAlike(c.b, c.a) {
			t.Errorf("%q and %q: got same %v, alike %v, want %v, %v in both orders", c.a, c.b, same, alike, c.same, c.alike)
		}
	}
}

func TestShortenedAmong(t *testing.T) {
	t.Parallel()

	got := initiative.ShortenedAmong([]string{"Carla Rota", "carla", "Carla Neri", "Rota", "Carl", ""})
	if want := [][2]int{{0, 1}, {0, 3}, {1, 2}}; !slices.Equal(got, want) {
		t.Errorf("ShortenedAmong = %v, want %v", got, want)
	}
}

func areAlike(a, b string) bool { return len(initiative.AlikeAmong([]string{a, b})[0]) > 0 }
