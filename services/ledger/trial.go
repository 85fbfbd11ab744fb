package ledger

import (
	"context"
	"sync"
	"time"
)

// probeInterval is how long a trial's result is cached: readiness checks cause at most one small write in this time.
const probeInterval = 5 * time.Second

type writeProbe struct {
	mu  sync.Mutex // held during an attempt
	at  time.Time
	err error
}

// probeWrite returns an error if the ledger cannot record a command now.
func (l *Ledger) probeWrite(ctx context.Context) error {
	if err := l.checkDiskSpace(); err != nil {
		return err
	}

	l.lastProbe.mu.Lock()
	defer l.lastProbe.mu.Unlock()

	if time.Since(l.lastProbe.at) >= probeInterval {
		l.lastProbe.err = l.log.Try(ctx)
		l.lastProbe.at = time.Now()
	}

	return l.lastProbe.err
}
