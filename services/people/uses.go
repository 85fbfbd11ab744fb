package people

import (
	"context"
	"database/sql"
	"sync"
	"time"
)

// writeUsesDelay is the delay before uses of devices are written. After a crash the uses of this time are lost.
const writeUsesDelay = time.Second

// deviceUses collects uses of devices and writes them together. At
// the start of each hour, every device in a room has a new one.
type deviceUses struct {
	mu sync.Mutex
	at map[string]int64 // by device
}

// of returns the time of a device's last use that is not written yet, or 0.
func (s *deviceUses) of(device string) int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.at[device]
}

// recordUse records the use of a personal device.
func (a *accounts) recordUse(device string, at int64) {
	a.seen.mu.Lock()
	defer a.seen.mu.Unlock()

	if a.seen.at == nil {
		a.seen.at = map[string]int64{}
		time.AfterFunc(writeUsesDelay, func() {
			if err := a.writeUses(context.Background()); err != nil {
				a.log.Warn("people: it is not written which devices were used", "error", err)
			}
		})
	}

	a.seen.at[device] = at
}

// writeUses writes the collected uses. Gateways need not know, because sign-ins stay the same.
func (a *accounts) writeUses(ctx context.Context) error {
	a.seen.mu.Lock()
	devices := a.seen.at
	a.seen.at = nil
	a.seen.mu.Unlock()

	if len(devices) == 0 {
		return nil
	}

	return a.db.Write(ctx, func(tx *sql.Tx) error {
		for device, at := range devices {
			if _, err := tx.Exec(`UPDATE device SET seen = ? WHERE id = ? AND seen < ?`, at, device, at); err != nil {
				return err
			}
		}
		return nil
	})
}
