package projector

import "testing"

// A panic while judging a decision must not end the program, even if a worker meets it first.
func TestDeriveAhead_RecoversFromPanic(t *testing.T) {
	t.Parallel()

	dirty := &outdatedDecision{} // without its inputs, computeRows panics
	if dirty.computeInWorker(); dirty.isComputed {
		t.Error("deriveAhead: got derived rows, want none")
	}

	defer func() {
		if recover() == nil {
			t.Error("derive: got no panic, want the one that the worker met")
		}
	}()
	dirty.computeRows()
}
