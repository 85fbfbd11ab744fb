package feeds

import (
	"net/http"
	"testing"
	"time"
)

// A receiver that is repaired after a long weekend misses no entry, even if it responded with 4xx meanwhile.
func TestEntryIsRetriedForAtLeastThreeDays(t *testing.T) {
	t.Parallel()
	total := time.Duration(0)
	for failures := 1; failures < maxAttempts; failures++ {
		wait := backoff(failures)
		if failures == 1 && wait > firstRetryDelay || wait > maxRetryDelay {
			t.Errorf("backoff(%d) = %s, want at most %s at first and %s later", failures, wait, firstRetryDelay, maxRetryDelay)
		}
		total += wait
	}

	if total < 75*time.Hour || total > 151*time.Hour {
		t.Errorf("the last attempt is made after %s, want 75 to 151 hours", total)
	}
}

func TestRetryAfterIsParsed(t *testing.T) {
	t.Parallel()
	now := time.Date(2026, 3, 5, 12, 0, 0, 0, time.UTC)
	for header, want := range map[string]time.Duration{
		"": 0, "120": 2 * time.Minute, "-5": 0, "soon": 0, "999999999": maxRetryAfter, "99999999999999999999": 0,
		now.Add(time.Hour).Format(http.TimeFormat): time.Hour, now.Add(-time.Hour).Format(http.TimeFormat): 0,
	} {
		if got := parseRetryAfter(header, now); got != want {
			t.Errorf("parseRetryAfter(%q) = %s, want %s", header, got, want)
		}
	}
}
