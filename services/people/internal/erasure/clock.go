package erasure

import (
	"context"
	"sync"
	"time"

	"tavolo/services/people/internal/accountdb"
)

const (
	// minClockJump is the smallest jump that counts. It is longer than a summer break in which the machine is off.
	minClockJump = 60 * 24 * time.Hour
	// jumpPause is how long erasures pause after a jump.
	jumpPause = 7 * 24 * time.Hour
	// storeInterval is how often the current time is stored.
	storeInterval = time.Hour
)

// ClockCheck detects jumps of the system clock. If it jumps ahead, all retention periods would seem to have ended, and
// erased data cannot be restored. So after a jump, nothing is erased for a week, in which the operator can correct the
// clock. The same pause applies after a machine was off for months, which does no harm.
type ClockCheck struct {
	db *accountdb.DB

	mu                     sync.Mutex
	lastCheck, pausedUntil time.Time // as stored in the table calendar
}

func readClockCheck(ctx context.Context, db *accountdb.DB) (*ClockCheck, error) {
	var lastCheck, pausedUntil int64
	found, err := db.Read(ctx).Query(`SELECT seen, held FROM calendar`).Find(&lastCheck, &pausedUntil)
	if !found {
		return &ClockCheck{db: db}, err
	}
	return &ClockCheck{db: db, lastCheck: time.Unix(lastCheck, 0), pausedUntil: time.Unix(pausedUntil, 0)}, nil
}

// Paused reports whether erasures are paused because the clock has jumped ahead. Setting the clock back ends the pause.
func (c *ClockCheck) Paused(ctx context.Context, now time.Time) (bool, error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	pausedUntil := c.pausedUntil
	elapsed := now.Sub(c.lastCheck)
	switch {
	case c.lastCheck.IsZero(): // the first check only stores the time
	case elapsed.Abs() < storeInterval:
		return now.Before(pausedUntil), nil
	case elapsed < 0:
		pausedUntil = time.Time{}
	case elapsed > minClockJump:
		pausedUntil = now.Add(jumpPause)
		c.db.Log.Warn(
			"people: the clock jumped far ahead, so erasures are paused; if it is wrong, correct it before the pause ends",
			"days", int(elapsed/(24*time.Hour)), "until", pausedUntil.UTC().Format(time.DateOnly))
	}

	err := c.db.Exec(ctx, `INSERT INTO calendar (one, seen, held) VALUES (1, ?, ?)
		ON CONFLICT (one) DO UPDATE SET seen = excluded.seen, held = excluded.held`,
		now.Unix(), max(pausedUntil.Unix(), 0))
	if err != nil {
		return false, err
	}

	c.lastCheck, c.pausedUntil = now, pausedUntil
	return now.Before(pausedUntil), nil
}
