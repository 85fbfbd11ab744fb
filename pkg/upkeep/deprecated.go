package upkeep

import (
	"net/http"
	"time"
)

// Metrics serves the metrics without those of requests.
//
// Deprecated: use Requests.Metrics.
func Metrics(state func() State) http.Handler { return NewRequests().Metrics(state) }

// Lasts is the former name of TimeUntilFull.
//
// Deprecated: use TimeUntilFull.
func (history Rooms) Lasts(now time.Time, freeBytes uint64) time.Duration {
	return history.TimeUntilFull(now, freeBytes)
}

// Matters is the former name of RunChecks.
//
// Deprecated: use RunChecks.
func (s State) Matters() []Matter { return s.RunChecks() }
