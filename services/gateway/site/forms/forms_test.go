package forms

import "testing"

func TestAFormSentTwiceIsOneCommand(t *testing.T) {
	t.Parallel()

	const form = "01980000-0000-7000-8000-000000000000"
	first, ok := CommandID(form, "a", "for")
	again, _ := CommandID(form, "a", "for")
	other, _ := CommandID(form, "a", "against")
	proxy, _ := CommandID(form, "b", "for")
	if !ok || first != again || first == other || first == proxy || first[:19] != form[:19] {
		t.Errorf("ids = %s, %s, %s, %s; want only the first two equal, with the form's time", first, again, other, proxy)
	}

	for _, bad := range []string{"", "01980000-0000-4000-8000-000000000000", "01980000000070008000000000000000", "x"} {
		if _, ok := CommandID(bad, "a", "for"); ok {
			t.Errorf("CommandID(%q) is valid, want it refused", bad)
		}
	}
}
