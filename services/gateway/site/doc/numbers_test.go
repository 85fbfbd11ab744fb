package doc

import "testing"

func TestItoa_KeepsTheSign(t *testing.T) {
	t.Parallel()
	if got := Itoa(-1); got != "-1" {
		t.Errorf("Itoa(-1) = %q, want -1", got)
	}
}
