package node

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"time"

	"tavolo/pkg/datadir"
)

// The lease lives in NATS, so a leader can renew it although its own disk is full or broken. Such a leader therefore
// restarts as if it had crashed, and competes for the lease again only when it can write.

const (
	writeTestFile     = ".write-test"
	writeTestInterval = time.Second
	// writeTestTimeout is how long a synced write may take before it counts as failed.
	writeTestTimeout = 3 * time.Second
	// failuresBeforeHandover keeps a single failed write from causing a takeover, which interrupts voting.
	failuresBeforeHandover = 2
)

func testWrite(dir string) error {
	if free, err := datadir.FreeBytes(dir); err == nil && free < datadir.ReserveBytes {
		return syscall.ENOSPC
	}

	file, err := os.OpenFile(filepath.Join(dir, writeTestFile), os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}

	_, err = file.WriteString(time.Now().UTC().Format(time.RFC3339) + "\n")
	return errors.Join(err, file.Sync(), file.Close())
}

// watchDisk sends an error once the disk of dir has kept failing and the standby can take over. Without a complete
// standby the leader stays, because it may still answer queries.
func watchDisk(ctx context.Context, dir string, standbyIsComplete func() bool) <-chan error {
	failed := make(chan error, 1)
	go func() {
		var pending chan error // a write that hangs is awaited again, not repeated
		for failures := 0; pause(ctx, writeTestInterval) == nil; {
			if pending == nil {
				pending = make(chan error, 1)
				go func(result chan<- error) { result <- testWrite(dir) }(pending)
			}

			var err error
			select {
			case err = <-pending:
				pending = nil
			case <-time.After(writeTestTimeout):
				err = os.ErrDeadlineExceeded
			}

			if failures++; err == nil {
				failures = 0
			}
			if failures >= failuresBeforeHandover && standbyIsComplete() {
				failed <- err
				return
			}
		}
	}()

	return failed
}

func awaitWritableDisk(ctx context.Context, o Options) error {
	err := testWrite(o.Dir)
	if err != nil {
		o.Logger.Error("serve: this machine cannot write to its disk; it stands by again when it can", "error", err)
	}

	for ; err != nil; err = testWrite(o.Dir) {
		if err := pause(ctx, writeTestInterval); err != nil {
			return err
		}
	}
	return nil
}
