package hands_test

import (
	"runtime"
	"sync"
	"testing"
	"time"

	"tavolo/pkg/hands"
)

// All functions run, however many start at once, and no goroutine remains after Rest.
func TestHands_RunEverythingAndLeaveNoGoroutines(t *testing.T) {
	before := runtime.NumGoroutine()
	h := hands.New(4)
	var done sync.WaitGroup
	for range 10 {
		together := make(chan struct{})
		for range 50 {
			done.Add(1)
			h.Do(func() { defer done.Done(); <-together })
		}
		close(together) // blocks forever unless all of them run concurrently
		done.Wait()
	}

	h.Rest()
	done.Add(1)
	h.Do(done.Done)
	done.Wait()

	for until := time.Now().Add(10 * time.Second); runtime.NumGoroutine() > before; runtime.Gosched() {
		if time.Now().After(until) {
			t.Fatalf("%d goroutines stay, %d were there before", runtime.NumGoroutine(), before)
		}
	}
}
