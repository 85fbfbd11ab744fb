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
	pool := hands.New(4)
	var done sync.WaitGroup
	for range 10 {
		release := make(chan struct{})
		for range 50 {
			done.Add(1)
			pool.Do(func() { defer done.Done(); <-release })
		}
		close(release) // blocks forever unless all of them run concurrently
		done.Wait()
	}

	pool.Rest()
	done.Add(1)
	pool.Do(done.Done)
	done.Wait()

	for deadline := time.Now().Add(10 * time.Second); runtime.NumGoroutine() > before; runtime.Gosched() {
		if time.Now().After(deadline) {
			t.Fatalf("goroutines after Rest = %d, want at most %d", runtime.NumGoroutine(), before)
		}
	}
}
