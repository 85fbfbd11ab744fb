package views

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"tavolo/services/views/internal/viewstest"
)

func TestWarmUpWaitsBrieflyForQueries(t *testing.T) {
	t.Parallel()

	synctest.Test(t, func(t *testing.T) {
		var counter queryCounter
		checkWait := func(when string, want time.Duration) {
			synctest.Wait()
			start := time.Now()
			counter.waitForIdle(t.Context(), maxWarmUpDelay)
			viewstest.Equal(t, "wait "+when, time.Since(start), want)
		}
		runQuery := func(duration time.Duration) {
			_, _ = counter.wrap(func(context.Context, []byte) ([]byte, error) {
				time.Sleep(duration)
				return nil, nil
			})(t.Context(), nil)
		}

		checkWait("without queries", 0)

		go runQuery(10 * time.Millisecond)
		go runQuery(30 * time.Millisecond)
		checkWait("for two queries", 30*time.Millisecond)

		go runQuery(time.Hour)
		checkWait("for a very long query", maxWarmUpDelay)

		time.Sleep(time.Hour)
		checkWait("after all queries", 0)
	})
}
