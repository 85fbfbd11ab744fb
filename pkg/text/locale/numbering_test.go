package locale

import "testing"

func TestLabel_CountsInEachStyle(t *testing.T) {
	for style, want := range map[Numbering]string{"": "4. 29.", "a)": "d) ac)", "A.": "D. AC.", "i.": "iv. xxix.", "I)": "IV) XXIX)"} {
		if got := style.Label(4) + " " + style.Label(29); got != want {
			t.Errorf("4 and 29 in the style %q = %q, want %q", style, got, want)
		}
	}
}
