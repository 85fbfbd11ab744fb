package standby

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"tavolo/internal/storage/atomicfile"
)

// The names of the files that this package keeps in a data folder.
const (
	// idFile holds the folder's unique id.
	idFile = "standby-id"
	// copyMarkerFile exists while the folder's databases are replicas that a Follower writes.
	copyMarkerFile = "standby-copy"
	// versionFile holds the data folder's version, a high-water mark that increases with each acknowledged change. A
	// lower version reveals an outdated clone of the folder.
	versionFile = "standby-mark"
)

// ID returns the unique id of the data folder root. A folder that was never used with a standby has no id yet. ID then
// generates one and returns created = true, and the caller must store the id with SaveID.
func ID(root string) (id string, created bool, err error) {
	data, err := os.ReadFile(filepath.Join(root, idFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", false, fmt.Errorf("standby: read id of data folder: %w", err)
	}
	if len(data) == 0 {
		return rand.Text(), true, nil
	}
	return strings.TrimSpace(string(data)), false, nil
}

// SaveID stores id as the unique id of the data folder root.
func SaveID(root, id string) error {
	return atomicfile.Write(filepath.Join(root, idFile), []byte(id+"\n"))
}

// readFolderVersion returns the version counter of a data folder, which increases with each acknowledged change. It
// returns 0 if the folder has none.
func readFolderVersion(root string) uint64 {
	text, _ := os.ReadFile(filepath.Join(root, versionFile))
	version, _ := strconv.ParseUint(string(text), 10, 64)
	return version
}

func writeFolderVersion(root string, version uint64) error {
	if readFolderVersion(root) == version {
		return nil
	}
	return atomicfile.Write(filepath.Join(root, versionFile), strconv.AppendUint(nil, version, 10))
}

// HasStoppedLeading reports whether a data folder has been used with a standby, but no leader is running on it now. A
// running leader touches the folder's version file every second, so the result is true if that file stays stale for the
// whole timeout.
func HasStoppedLeading(ctx context.Context, root string, timeout time.Duration) bool {
	for start := time.Now(); ; sleep(ctx, pollInterval) {
		info, err := os.Stat(filepath.Join(root, versionFile))
		isStale := err == nil && time.Since(info.ModTime()).Abs() >= leaseTTL
		if !isStale {
			return false
		}
		if time.Since(start) >= timeout || ctx.Err() != nil {
			return true
		}
	}
}

// IsCopy reports whether a data folder is a standby's replica. No other program may open the databases of such a
// folder, because SQLite would remove the write-ahead log to which the Follower appends. The replica may also be
// incomplete or outdated.
func IsCopy(root string) bool {
	_, err := os.Stat(filepath.Join(root, copyMarkerFile))
	return err == nil
}

// RemoveReplicaMarker deletes the file that marks a data folder as a standby's replica. Call it when the services start
// to use the folder.
func RemoveReplicaMarker(root string) error { return removeFiles(filepath.Join(root, copyMarkerFile)) }
