package accountdb

import (
	"context"
	"sync"
	"time"
)

// flushDelay is the delay before uses of devices are written. After a crash the uses of this time are lost.
const flushDelay = time.Second

// DeviceUses buffers the times at which devices were last used, and writes them in batches, because all devices in a
// meeting get a new time at the start of each hour. Times are Unix seconds.
type DeviceUses struct {
	db *DB

	mu        sync.Mutex
	unwritten map[string]int64 // by device
}

// Unwritten returns the time of a device's last use that is not written yet, or 0.
func (u *DeviceUses) Unwritten(device string) int64 {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.unwritten[device]
}

// Record records a use, which is written shortly afterwards.
func (u *DeviceUses) Record(device string, usedAt int64) {
	u.mu.Lock()
	defer u.mu.Unlock()

	if u.unwritten == nil {
		u.unwritten = map[string]int64{}
		time.AfterFunc(flushDelay, func() {
			if err := u.Flush(context.Background()); err != nil {
				u.db.Log.Warn("people: failed to store the last use of devices", "error", err)
			}
		})
	}

	u.unwritten[device] = usedAt
}

// Flush writes the collected uses.
func (u *DeviceUses) Flush(ctx context.Context) error {
	u.mu.Lock()
	uses := u.unwritten
	u.unwritten = nil
	u.mu.Unlock()

	if len(uses) == 0 {
		return nil
	}

	return u.Write(ctx, uses)
}

// Write writes uses at once. It announces nothing to the gateways, because sign-ins stay the same.
func (u *DeviceUses) Write(ctx context.Context, uses map[string]int64) error {
	return u.db.Write(ctx, func(tx Conn) error {
		for device, usedAt := range uses {
			if err := tx.Exec(`UPDATE device SET seen = ?1 WHERE id = ?2 AND seen < ?1`, usedAt, device); err != nil {
				return err
			}
		}
		return nil
	})
}
