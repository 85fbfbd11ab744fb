package inflight

import (
	"testing"
	"testing/synctest"
)

func TestDrain_WaitsForWorkAndAdmitsNoMore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var gate Gate
		if !gate.Enter() {
			t.Fatal("a new gate refused work")
		}

		isDrained := false
		go func() {
			gate.Drain()
			isDrained = true
		}()

		synctest.Wait()
		if isDrained {
			t.Error("Drain returned while work was running")
		}
		if gate.Enter() {
			t.Error("the gate admitted work during Drain")
		}

		gate.Leave()
		synctest.Wait()
		if !isDrained {
			t.Error("Drain still waits after the work has left")
		}
	})
}
