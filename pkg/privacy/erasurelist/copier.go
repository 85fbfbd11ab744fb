package erasurelist

import (
	"context"
	"log/slog"
	"os"
	"sync/atomic"
	"time"
)

const (
	// copyTimeout is how long an erasure waits for a copy. A network disk that is gone may never respond.
	copyTimeout = time.Second
	// readTimeout is how long a start waits for the copy in the backup folder, whose disk may have to spin up.
	readTimeout = 10 * time.Second
	// catchUpInterval is how soon a copy catches up after its disk has returned.
	catchUpInterval = 10 * time.Second
)

// follower keeps a file up to date with lines that only grow. It reads the file only if another process has changed it.
type follower struct {
	written int
	state   os.FileInfo // after the last write
}

func (f *follower) catchUp(path string, lines []string) error {
	state, err := os.Stat(path)
	isUnchanged := err == nil && f.state != nil && os.SameFile(state, f.state) && state.Size() == f.state.Size()

	switch {
	case isUnchanged && len(lines) == f.written:
		return nil
	case isUnchanged:
		err = appendLines(path, lines[f.written:])
	default:
		err = save(path, lines)
	}

	*f = follower{written: len(lines)}
	if err == nil {
		f.state, err = os.Stat(path)
	}
	return err
}

// copier writes one copy in the background, so that its disk can block no erasure.
type copier struct {
	requests chan chan struct{}
	cancel   context.CancelFunc
	stopped  chan struct{}
	isStuck  atomic.Bool
}

// path returns "" while the copy has no place.
func startCopier(list *List, path func() string, logger *slog.Logger) *copier {
	ctx, cancel := context.WithCancel(context.Background())
	c := &copier{requests: make(chan chan struct{}), cancel: cancel, stopped: make(chan struct{})}
	go c.run(ctx, list, path, logger)
	return c
}

func (c *copier) run(ctx context.Context, list *List, path func() string, logger *slog.Logger) {
	defer close(c.stopped)

	ticker := time.NewTicker(catchUpInterval)
	defer ticker.Stop()

	var file follower
	wasFailing := false
	for {
		done := make(chan struct{})
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		case done = <-c.requests:
		}

		var err error
		if target, lines := path(), list.allLines(); target != "" && len(lines) > 0 {
			err = file.catchUp(target, lines)
		}
		if err != nil && !wasFailing {
			logger.Warn("people: failed to update a copy of the list of erasures; will retry", "error", err)
		}

		wasFailing = err != nil
		c.isStuck.Store(false)
		close(done)
	}
}

// await waits for one attempt. After a timeout it does not wait again until the disk has responded.
func (c *copier) await() {
	if c.isStuck.Load() {
		return
	}

	timeout, done := time.After(copyTimeout), make(chan struct{})
	select {
	case c.requests <- done:
	case <-timeout:
		c.isStuck.Store(true)
		return
	}

	select {
	case <-done:
	case <-timeout:
		c.isStuck.Store(true)
	}
}

// stop waits for a running attempt, unless the disk does not respond.
func (c *copier) stop() {
	c.cancel()
	if c.isStuck.Load() {
		return
	}

	select {
	case <-c.stopped:
	case <-time.After(copyTimeout):
	}
}
