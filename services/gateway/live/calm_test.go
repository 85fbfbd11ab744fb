package live

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestFrequentChangesWaitLongerInLargeRooms(t *testing.T) {
	t.Parallel()

	for pages, want := range map[int]time.Duration{
		15: 250 * time.Millisecond, 250: 250 * time.Millisecond, 600: 600 * time.Millisecond, 4000: time.Second,
	} {
		synctest.Test(t, func(t *testing.T) {
			document := &topic{
				hub: &Hub{Config: Config{Limits: DefaultLimits}}, changed: make(chan struct{}, 1),
				subscribers: map[*socket]struct{}{}, lastPushAt: time.Now(),
			}

			for range pages {
				document.subscribers[&socket{}] = struct{}{}
			}

			document.recordAnnouncement(1)
			document.scheduleThrottledRead()
			<-document.changed

			if got := time.Since(document.lastPushAt); got != want {
				t.Errorf("%d pages: read after %s, want %s", pages, got, want)
			}
		})
	}
}
