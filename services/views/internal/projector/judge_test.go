package views

import "testing"

// A panic while judging a decision must not end the program, even if a helping goroutine meets it first.
func TestFindAhead_RecoversFromPanic(t *testing.T) {
	t.Parallel()
	m := &decisionInput{} // gather was not called
	if m.deriveAhead(); m.derived {
		t.Error("it was found")
	}
	defer func() {
		if recover() == nil {
			t.Error("whoever writes did not meet the panic")
		}
	}()

	m.derive()
}
