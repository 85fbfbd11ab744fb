package live

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestFrequentChangesWaitLongerInLargeRooms(t *testing.T) {
	t.Parallel()

	for room, want := range map[struct{ pages, bytes int }]time.Duration{
		{15, 5000}: 250 * time.Millisecond, {250, 0}: 250 * time.Millisecond, {600, 0}: 600 * time.Millisecond,
		{4000, 0}: time.Second, {300, 20_000}: 700 * time.Millisecond, {1, 60_000}: time.Second,
	} {
		synctest.Test(t, func(t *testing.T) {
			document := &topic{
				hub: &Hub{Limits: DefaultLimits}, changed: make(chan struct{}, 1),
				subscribers: map[*socket]struct{}{}, lastPushAt: time.Now(), result: &queryResult{content: make([]byte, room.bytes)},
			}

			for range room.pages {
				document.subscribers[&socket{}] = struct{}{}
			}

			document.recordAnnouncement(1)
			document.scheduleThrottledRead()
			<-document.changed

			if got := time.Since(document.lastPushAt); got != want {
				t.Errorf("%+v: read after %s, want %s", room, got, want)
			}
		})
	}
}
