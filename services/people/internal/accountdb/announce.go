package accountdb

import (
	"context"
	"strconv"
	"sync"
	"time"

	"tavolo/internal/call/announce"
)

// countInterval is how often the number of access-change announcements is published, so that gateways can detect a lost
// announcement. A gateway therefore honours a revoked permission for at most this long.
const countInterval = time.Second

// announcements counts the messages that told the gateways about a changed sign-in or permission.
type announcements struct {
	mu    sync.Mutex // held while publishing, so that the count is published after the messages that it counts
	count uint64
}

// announce tells the gateways that the sign-in or the permissions on a device have changed.
func (db *DB) announce(device string) {
	db.announcements.mu.Lock()
	defer db.announcements.mu.Unlock()

	db.announcements.count++
	if err := db.Bus.Publish(announce.AccessChanged(device), nil); err != nil {
		db.Log.Warn("people: failed to notify the gateways of an access change", "device", device, "error", err)
	}
}

// PublishAnnouncementCount publishes the number of access-change announcements every second, until ctx ends. A gateway
// compares it with the number that it received, to detect a lost announcement.
func (db *DB) PublishAnnouncementCount(ctx context.Context) {
	ticks := time.Tick(countInterval)
	for ctx.Err() == nil {
		db.announcements.mu.Lock()
		// A failure is harmless, because a gateway checks all rights when it reconnects.
		_ = db.Bus.Publish(announce.AccessCount, strconv.AppendUint(nil, db.announcements.count, 10))
		db.announcements.mu.Unlock()

		select {
		case <-ctx.Done():
		case <-ticks:
		}
	}
}
