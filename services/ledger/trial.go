package ledger

import (
	"context"
	"sync"
	"time"
)

// probeInterval is how long the result of a test write is cached, so that frequent readiness checks cause at most one
// small write in this time.
const probeInterval = 5 * time.Second

// testWriteResult caches the time and the result of the last test write.
type testWriteResult struct {
	mu  sync.Mutex // also held during the write
	at  time.Time
	err error
}

// probeWrite checks the disk space and makes a test write to JetStream, for readiness checks. It returns an error if
// the ledger could not record a command now.
func (l *Ledger) probeWrite(ctx context.Context) error {
	if err := l.checkDiskSpace(); err != nil {
		return err
	}

	l.lastDiskCheck.mu.Lock()
	defer l.lastDiskCheck.mu.Unlock()

	if time.Since(l.lastDiskCheck.at) >= probeInterval { // otherwise reuse the previous result
		l.lastDiskCheck.err = l.log.Try(ctx)
		l.lastDiskCheck.at = time.Now()
	}

	return l.lastDiskCheck.err
}
