package accountdb

import (
	"context"
	"strconv"
	"sync"
	"time"

	"tavolo/pkg/bus/call/announce"
)

// countPublishInterval is how often this service tells the gateways how many permission changes it has announced. A
// gateway that missed an announcement notices by then, so it honours a revoked permission for at most this long.
const countPublishInterval = time.Second

// announcementCounter counts the messages sent to the gateways about changed sign-ins or permissions.
type announcementCounter struct {
	mu           sync.Mutex // held while publishing, so that a published sentMessages value never overtakes a message
	sentMessages uint64
}

// announceAccessChange tells the gateways that the sign-in or the permissions on a device have changed. It also counts
// the message, so that a gateway can detect a lost message by comparing counts.
func (db *DB) announceAccessChange(device string) {
	db.announcements.mu.Lock()
	defer db.announcements.mu.Unlock()

	db.announcements.sentMessages++
	if err := db.Bus.Publish(announce.AccessChanged(device), nil); err != nil {
		db.Log.Warn("people: failed to notify the gateways of an access change", "device", device, "error", err)
	}
}

// PublishAnnouncementCount publishes the number of access-change announcements every second, until ctx ends. A gateway
// compares it with the number that it received, to detect a lost announcement.
func (db *DB) PublishAnnouncementCount(ctx context.Context) {
	ticks := time.Tick(countPublishInterval)
	for ctx.Err() == nil {
		db.announcements.mu.Lock()
		// A failure is harmless, because a gateway checks all rights when it reconnects.
		_ = db.Bus.Publish(announce.AccessCount, strconv.AppendUint(nil, db.announcements.sentMessages, 10))
		db.announcements.mu.Unlock()

		select {
		case <-ctx.Done():
		case <-ticks:
		}
	}
}
