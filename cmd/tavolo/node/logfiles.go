package node

import (
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/natsfiles"
)

const logFilesInterval = 2 * time.Second

// logFiles notices that the files of a record were deleted while Tavolo runs. The NATS server would go on writing to
// them, and confirm commits that the next start cannot find.
type logFiles struct {
	dir    string
	logger *slog.Logger

	seen    []string
	areGone atomic.Bool
}

func (f *logFiles) look() {
	present, err := natsfiles.StoredLogs(f.dir)
	if err != nil {
		return
	}

	f.seen = slices.Compact(slices.Sorted(slices.Values(append(f.seen, present...))))
	if areGone := len(present) < len(f.seen); !f.areGone.Swap(areGone) && areGone {
		f.logger.Error("serve: files of the record were removed; Tavolo records nothing until they are restored",
			"folder", f.dir)
	}
}

func (f *logFiles) check() error {
	if f.areGone.Load() {
		return decider.Refuse("eventlog/files-gone")
	}
	return nil
}
