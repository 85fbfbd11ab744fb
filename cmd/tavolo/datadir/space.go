package datadir

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"time"

	"golang.org/x/sys/unix"

	"tavolo/pkg/domain/decider"
)

// This file rejects commands before the disk is completely full. If a single write fails, the NATS server abandons the
// stream without telling the writer. Commands are therefore rejected, with an explanation, while there is still space
// for what the running program must write anyway: views, cursors and timers.
//
// Reading needs no free space, but starting does. A reserve file holds that space. If the disk is full at startup, the
// file is deleted before the first store is opened, and created again once all stores are open.

const (
	// ReserveFile is a placeholder file that is deleted when the disk is full, to free enough space for Tavolo to start.
	ReserveFile = "reserve"
	// ReserveBytes is the size of the placeholder file that sets aside disk space for the next start. Commands also
	// need this much free space. Even the largest batch of commands writes less than that to the read models.
	ReserveBytes = 16 << 20
	// minPlaceholderBytes is the smallest useful size for the placeholder file that sets aside emergency disk space.
	minPlaceholderBytes = 4 << 20
	// minBytesLeftFree is how much disk space must remain free after Tavolo has set aside its emergency space.
	minBytesLeftFree = 1 << 20
	// watchInterval is how often Watch checks the placeholder file that sets aside emergency disk space.
	watchInterval = time.Second
	// spaceCheckValidity is how long a successful check of the free space is cached. Even a disk that writes 300 MB/s
	// cannot use up the required space in that time.
	spaceCheckValidity = 20 * time.Millisecond
)

// DiskSpace monitors the free space on the disk that holds the event log.
type DiskSpace struct {
	dir    string
	logger *slog.Logger

	mu                sync.Mutex // guards what follows
	isRejecting       bool       // commands are being rejected for lack of space, which has been logged
	lastEnoughSpaceAt time.Time
}

// NewDiskSpace returns a DiskSpace for the data folder dir. If the disk is full, it deletes the reserve file so that
// Tavolo can start.
func NewDiskSpace(dir string, logger *slog.Logger) *DiskSpace {
	d := &DiskSpace{dir: dir, logger: logger}
	if free, err := FreeBytes(dir); err == nil && free < ReserveBytes {
		logger.Error("serve: the disk is full; Tavolo is read-only until disk space is freed",
			"free", free)
		_ = os.Remove(d.reservePath()) // the file may not exist
	}

	return d
}

func (d *DiskSpace) reservePath() string { return filepath.Join(d.dir, ReserveFile) }

// maintainReserve creates or grows the reserve file, a placeholder that is deleted to free space when the disk is full.
// On a nearly full disk, it leaves an existing file as it is, or creates a file smaller than ReserveBytes.
func (d *DiskSpace) maintainReserve() {
	free, err := FreeBytes(d.dir)
	if err != nil {
		return
	}

	currentSize := uint64(0)
	if info, err := os.Stat(d.reservePath()); err == nil {
		currentSize = uint64(info.Size())
	}

	targetSize := uint64(ReserveBytes)
	if free < targetSize+minBytesLeftFree {
		smallestPlaceholderFits := free >= minPlaceholderBytes+minBytesLeftFree
		if currentSize > 0 || !smallestPlaceholderFits {
			return
		}
		targetSize = free - minBytesLeftFree
	}

	if currentSize >= targetSize {
		return
	}
	if err := writeReserve(d.reservePath(), targetSize); err != nil {
		d.logger.Warn("serve: failed to reserve emergency disk space", "error", err)
	}
}

// Check returns an error with the code eventlog/no-room if the disk has too little space to accept new commands. It
// logs when that condition begins and ends.
func (d *DiskSpace) Check() error {
	d.mu.Lock()
	recentlyHadDiskSpace := !d.isRejecting && time.Since(d.lastEnoughSpaceAt) < spaceCheckValidity
	d.mu.Unlock()

	if recentlyHadDiskSpace {
		return nil
	}

	free, err := FreeBytes(d.dir)
	if err != nil {
		return nil // the free space is unknown; the log itself reports a full disk
	}

	// The running program and the next start need ReserveBytes each. Startup can free space by deleting a placeholder
	// file (reservePath), so subtract that file's size.
	needed := uint64(2 * ReserveBytes)
	if info, err := os.Stat(d.reservePath()); err == nil {
		needed -= min(uint64(info.Size()), ReserveBytes)
	}

	d.mu.Lock()
	defer d.mu.Unlock()

	if free >= needed {
		if d.isRejecting {
			d.logger.Info("serve: the disk has free space again; accepting commands")
		}
		d.isRejecting, d.lastEnoughSpaceAt = false, time.Now()
		return nil
	}

	if !d.isRejecting {
		d.logger.Error(
			"serve: the disk is nearly full; Tavolo is read-only until disk space is freed", "free", free, "needed", needed,
		)
	}

	d.isRejecting = true
	return decider.Refuse("eventlog/no-room")
}

const (
	// lowSpaceBytes is the free space below which the operator is warned. At a department's usual rate of growth, the
	// disk is then still weeks from being full.
	lowSpaceBytes = 2 << 30
	// lowSpaceDivisor applies to small disks: they count as low on space only if less than a tenth is free.
	lowSpaceDivisor = 10
)

// CheckLow returns an error with the code folder/disk-low, meant as a warning for the operator, if the disk is low on
// space.
func (d *DiskSpace) CheckLow() error {
	free, total, err := DiskUsage(d.dir)
	if err != nil {
		return nil // the free space is unknown
	}
	return lowSpaceRefusal(free, total)
}

func lowSpaceRefusal(free, total uint64) error {
	if !IsLow(free, total) {
		return nil
	}
	freeMiB := free >> 20
	return decider.Refuse("folder/disk-low", "megabytes", strconv.FormatUint(freeMiB, 10))
}

// Watch periodically restores the reserve file, which sets aside emergency disk space, until ctx ends.
func (d *DiskSpace) Watch(ctx context.Context) {
	ticks := time.Tick(watchInterval)
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticks:
			d.maintainReserve()
		}
	}
}

// FreeBytes returns the number of bytes that the current user can still write on the disk that contains dir.
func FreeBytes(dir string) (uint64, error) {
	free, _, err := DiskUsage(dir)
	return free, err
}

// DiskUsage returns the number of bytes available to the current user on the disk that contains dir, and the disk's
// total size.
func DiskUsage(dir string) (free, total uint64, err error) {
	var stat unix.Statfs_t
	if err := unix.Statfs(dir, &stat); err != nil {
		return 0, 0, err
	}
	return uint64(stat.Bavail) * uint64(stat.Bsize), uint64(stat.Blocks) * uint64(stat.Bsize), nil
}

// writeReserve writes random bytes, so that a compressing file system cannot store it in less space.
func writeReserve(path string, size uint64) error {
	tempPath := path + ".new"
	file, err := os.OpenFile(tempPath, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}

	_, err = io.CopyN(file, rand.Reader, int64(size))
	if err = errors.Join(err, file.Close()); err == nil {
		err = os.Rename(tempPath, path)
	}
	if err != nil {
		_ = os.Remove(tempPath) // a partial reserve is of no use
	}

	return err
}
