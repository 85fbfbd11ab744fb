package people

// If the system clock jumps ahead, all retention periods would seem to have ended, and erased data cannot be
// restored. So after a jump, nothing is erased for a week, in which the operator can correct the clock. The same
// pause applies after a machine was off for months, which does no harm.

import (
	"context"
	"database/sql"
	"errors"
	"sync"
	"time"
)

const calendarSchema = `
CREATE TABLE IF NOT EXISTS calendar (
	one  INTEGER PRIMARY KEY CHECK (one = 1),
	seen INTEGER NOT NULL, -- the time when it was last looked at, to the hour
	held INTEGER NOT NULL  -- until then nothing is forgotten
) STRICT;
`

const (
	// minClockJump is the smallest jump that counts. It is longer than a summer break in which the machine is off.
	minClockJump = 60 * 24 * time.Hour
	// jumpPause is how long erasures pause after a jump.
	jumpPause = 7 * 24 * time.Hour
	// storeTimeEvery is how often the current time is stored.
	storeTimeEvery = time.Hour
)

// clockCheck caches the stored time and the end of the pause.
type clockCheck struct {
	mu         sync.Mutex
	seen, held time.Time
}

func (c *clockCheck) read(db *sql.DB) error {
	var seen, held int64
	err := db.QueryRow(`SELECT seen, held FROM calendar`).Scan(&seen, &held)
	if errors.Is(err, sql.ErrNoRows) {
		return nil
	}
	c.seen, c.held = time.Unix(seen, 0), time.Unix(held, 0)
	return err
}

// erasuresPaused reports whether erasures are paused because the clock
// has jumped ahead. Setting the clock back ends the pause.
func (a *accounts) erasuresPaused(ctx context.Context, now time.Time) (bool, error) {
	c := &a.clockCheck
	c.mu.Lock()
	defer c.mu.Unlock()

	seen, held := c.seen, c.held
	switch ahead := now.Sub(seen); {
	case seen.IsZero() || ahead >= storeTimeEvery && ahead <= minClockJump:
	case ahead > minClockJump:
		held = now.Add(jumpPause)
		a.log.Warn("people: the clock is far ahead of when Tavolo last looked at it. If it is wrong, set it. Nobody and nothing is forgotten before the day that is named here",
			"days", int(ahead/(24*time.Hour)), "until", held.UTC().Format(time.DateOnly))
	case ahead <= -storeTimeEvery:
		held = time.Time{}
	default:
		return now.Before(held), nil
	}

	if err := a.db.Write(ctx, func(tx *sql.Tx) error {
		_, err := tx.Exec(`INSERT INTO calendar (one, seen, held) VALUES (1, ?, ?) ON CONFLICT (one) DO UPDATE SET seen = excluded.seen, held = excluded.held`, now.Unix(), max(held.Unix(), 0))
		return err
	}); err != nil {
		return false, err
	}

	c.seen, c.held = now, held
	return now.Before(held), nil
}
