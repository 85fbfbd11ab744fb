package accountdb

import (
	"context"
	"sync"
	"time"

	"tavolo/pkg/ops/inflight"
)

// flushDelay is how long last-use times of devices are buffered before they are written. A crash loses the buffer.
const flushDelay = time.Second

// DeviceUses buffers the times at which devices were last used, and writes them in batches. Times are rounded to the
// hour, so without batching all devices in a meeting would cause a write at the same moment. Times are Unix seconds.
type DeviceUses struct {
	db             *DB
	delayedFlushes inflight.Gate

	mu        sync.Mutex
	unwritten map[string]int64 // last-use time by device id
}

// BufferedLastUse returns when a device was last used, in Unix seconds. It returns 0 if no time is buffered.
func (u *DeviceUses) BufferedLastUse(device string) int64 {
	u.mu.Lock()
	defer u.mu.Unlock()
	return u.unwritten[device]
}

// Record buffers the time at which a device was used. The buffer is written after flushDelay.
func (u *DeviceUses) Record(device string, usedAt int64) {
	u.mu.Lock()
	defer u.mu.Unlock()

	if u.unwritten == nil { // the first entry of a batch schedules the write
		u.unwritten = map[string]int64{}
		time.AfterFunc(flushDelay, u.flushDelayed)
	}

	u.unwritten[device] = usedAt
}

func (u *DeviceUses) flushDelayed() {
	if !u.delayedFlushes.Enter() {
		return
	}
	defer u.delayedFlushes.Leave()

	if err := u.Flush(context.Background()); err != nil {
		u.db.Log.Warn("people: failed to store the last use of devices", "error", err)
	}
}

// close writes the buffer for the last time.
func (u *DeviceUses) close() error {
	u.delayedFlushes.Drain()
	return u.Flush(context.Background())
}

// Flush writes the buffered last-use times to the database.
func (u *DeviceUses) Flush(ctx context.Context) error {
	u.mu.Lock()
	lastUseByDevice := u.unwritten
	u.unwritten = nil
	u.mu.Unlock()

	if len(lastUseByDevice) == 0 {
		return nil
	}

	return u.Write(ctx, lastUseByDevice)
}

// Write stores last-use times, keyed by device id, without buffering them. It does not notify the gateways, because no
// sign-in changes.
func (u *DeviceUses) Write(ctx context.Context, lastUseByDevice map[string]int64) error {
	return u.db.Write(ctx, func(tx Conn) error {
		for device, usedAt := range lastUseByDevice {
			if err := tx.Exec(`UPDATE device SET seen = ?1 WHERE id = ?2 AND seen < ?1`, usedAt, device); err != nil {
				return err
			}
		}
		return nil
	})
}
