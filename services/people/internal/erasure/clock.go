package erasure

import (
	"context"
	"sync"
	"time"

	"tavolo/pkg/domain/italy"
	"tavolo/services/people/internal/accountdb"
)

const (
	// minClockJump is how far the system clock must advance between two checks to count as a jump. It is longer than a
	// summer break, during which the machine may be switched off.
	minClockJump = 60 * 24 * time.Hour
	// pauseAfterClockJump is how long erasures pause after the system clock jumped far ahead.
	pauseAfterClockJump = 7 * 24 * time.Hour
	// lastCheckWriteInterval is how often the time of the last clock check is written to the database.
	lastCheckWriteInterval = time.Hour
)

// ClockCheck detects jumps of the system clock. If the clock jumps far ahead, all retention periods seem to have ended,
// and erased data cannot be restored. Erasures therefore pause for a week after a jump, so that the operator can
// correct the clock. A machine that was off for months causes the same pause, which does no harm.
type ClockCheck struct {
	db *accountdb.DB

	mu sync.Mutex
	// lastCheck is when the clock was last checked, and pausedUntil is when erasures resume. Both are also stored in
	// the database.
	lastCheck, pausedUntil time.Time
}

func readClockCheck(ctx context.Context, db *accountdb.DB) (*ClockCheck, error) {
	var lastCheck, pausedUntil int64
	// The table has at most one row. "seen" is when the clock was last checked, and "held" is when erasures resume.
	hasSavedState, err := db.Read(ctx).Query(`SELECT seen, held FROM calendar`).Find(&lastCheck, &pausedUntil)
	if !hasSavedState {
		return &ClockCheck{db: db}, err
	}
	return &ClockCheck{db: db, lastCheck: time.Unix(lastCheck, 0), pausedUntil: time.Unix(pausedUntil, 0)}, nil
}

// Paused reports whether erasures are paused because the clock has jumped ahead. Setting the clock back ends the pause.
func (c *ClockCheck) Paused(ctx context.Context, now time.Time) (bool, error) {
	c.mu.Lock()
	defer c.mu.Unlock()

	pausedUntil := c.pausedUntil
	sinceLastCheck := now.Sub(c.lastCheck)
	switch {
	case c.lastCheck.IsZero(): // the first check only stores the time
	case sinceLastCheck.Abs() < lastCheckWriteInterval: // checked recently, so avoid a write
		return now.Before(pausedUntil), nil
	case sinceLastCheck < 0: // the clock was set back
		pausedUntil = time.Time{}
	case sinceLastCheck > minClockJump:
		pausedUntil = now.Add(pauseAfterClockJump)
		c.db.Log.Warn(
			"people: the clock jumped far ahead, so erasures are paused; if it is wrong, correct it before the pause ends",
			"days", int(sinceLastCheck/(24*time.Hour)), "until", italy.Day(pausedUntil))
	}

	// The table has a single row. "seen" is the time of the last check, and "held" is the end of the pause.
	err := c.db.Exec(ctx, `INSERT INTO calendar (one, seen, held) VALUES (1, ?, ?)
		ON CONFLICT (one) DO UPDATE SET seen = excluded.seen, held = excluded.held`,
		now.Unix(), max(pausedUntil.Unix(), 0)) // the zero time is stored as 0
	if err != nil {
		return false, err
	}

	c.lastCheck, c.pausedUntil = now, pausedUntil
	return now.Before(pausedUntil), nil
}
