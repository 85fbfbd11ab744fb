package standby

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"tavolo/internal/storage/atomicfile"
	"tavolo/pkg/erase"
	"tavolo/pkg/sqlite"
)

// mirroredFolders are the subfolders of the standby's data folder that the leader may write to.
var mirroredFolders = []string{"keys", "ballots", "feeds", answersFolder}

const (
	newSuffix = ".new" // suffix of a file that is still being received
	walSuffix = "-wal" // suffix of a SQLite write-ahead log
)

// receiver applies the replication messages of one connection to the standby's data folder.
type receiver struct {
	root         string
	stagedPaths  []string               // databases for which a new full copy is being received
	trackedFiles map[string]fs.FileInfo // state of each file after the receiver last wrote it, by path
}

// receive returns an error if another program has modified the replicated files. The leader reacts to that error by
// sending a new full copy.
func (r *receiver) receive(msg message) error {
	if err := r.checkUnchanged(); err != nil { // check first, because the write could hide a modification
		return err
	}
	storeErr := r.store(msg)
	return errors.Join(storeErr, r.checkUnchanged()) // check again, so that only an intact copy is acknowledged
}

func (r *receiver) checkUnchanged() error {
	for path, expected := range r.trackedFiles {
		actual, err := os.Stat(path)
		isSameFile := err == nil && os.SameFile(expected, actual)
		isUnchanged := isSameFile && actual.Size() == expected.Size() && actual.ModTime().Equal(expected.ModTime())
		if !isUnchanged {
			return fmt.Errorf("standby: another program changed or removed %s", filepath.Base(path))
		}
	}
	return nil
}

func (r *receiver) trackFile(path string) (size int64, err error) {
	info, err := os.Stat(path)
	if err != nil {
		return 0, err
	}
	r.trackedFiles[path] = info
	return info.Size(), nil
}

// store rejects paths outside mirroredFolders.
func (r *receiver) store(msg message) error {
	switch msg.Kind { // the messages that have no file name
	case kindHello:
		return nil
	case kindPing:
		return writeFolderVersion(r.root, uint64(msg.At)) // in a ping, At is the leader's folder version
	case kindInstallCopies:
		return r.installCopies()
	}

	folder, _, _ := strings.Cut(msg.File, "/")
	if !filepath.IsLocal(msg.File) || !slices.Contains(mirroredFolders, folder) {
		return fmt.Errorf("standby: %q is outside the mirrored folders", msg.File)
	}

	path := filepath.Join(r.root, filepath.FromSlash(msg.File))
	switch msg.Kind {
	case kindStartDatabaseCopy: // starts the full copy of a database, and marks the data folder as a replica
		r.stagedPaths = append(r.stagedPaths, path)
		markerErr := atomicfile.WriteIfMissing(filepath.Join(r.root, copyMarkerFile), nil)
		return errors.Join(markerErr, createEmptyFile(path+newSuffix))
	case kindContent:
		return appendTo(path+newSuffix, msg.Data)
	case kindLogPart:
		return r.appendLog(path, msg.At, msg.Data) // here, At is the byte offset in the write-ahead log
	case kindCheckpointWAL:
		return r.checkpoint(path)
	case kindFile:
		return r.replaceFile(path, msg)
	case kindRemove:
		delete(r.trackedFiles, path)
		return removeFiles(path)
	}
	return fmt.Errorf("standby: unknown message kind %d; the leader may run a newer version of Tavolo", msg.Kind)
}

// The old files are overwritten before removal, because they may contain keys that have since been destroyed.
func (r *receiver) installCopies() error {
	for _, path := range r.stagedPaths {
		if err := removeFiles(path+walSuffix, path+"-shm", path); err != nil {
			return err
		}
		if err := os.Rename(path+newSuffix, path); err != nil {
			return err
		}
		if _, err := r.trackFile(path); err != nil {
			return err
		}
	}

	// Also remove the retired key files and the questionnaire answers. The leader will resend the ones it still has.
	retiredKeyFiles, _ := filepath.Glob(filepath.Join(r.root, retiredKEKPattern)) // the pattern is valid
	err := errors.Join(removeFiles(retiredKeyFiles...), erase.RemoveAll(filepath.Join(r.root, answersFolder)))
	for _, path := range r.stagedPaths {
		err = errors.Join(err, atomicfile.SyncDir(filepath.Dir(path)))
	}
	return err
}

// Offset 0 starts a new log, after checkpointing the old one.
func (r *receiver) appendLog(path string, offset int64, part []byte) error {
	if offset == 0 {
		if err := r.checkpoint(path); err != nil {
			return err
		}
		if err := errors.Join(createEmptyFile(path+walSuffix), atomicfile.SyncDir(filepath.Dir(path))); err != nil {
			return err
		}
	}

	if err := appendTo(path+walSuffix, part); err != nil {
		return err
	}
	expectedSize := offset + int64(len(part))
	if size, err := r.trackFile(path + walSuffix); err != nil || size != expectedSize {
		return errors.Join(err, fmt.Errorf("standby: unexpected size of %s's write-ahead log after a write at offset %d",
			filepath.Base(path), offset))
	}
	return nil
}

func (r *receiver) checkpoint(path string) error {
	delete(r.trackedFiles, path+walSuffix)
	if err := sqlite.Settle(path); err != nil { // runs the checkpoint and erases the log
		return err
	}
	_, err := r.trackFile(path)
	return err
}

func (r *receiver) replaceFile(path string, msg message) error {
	temporary := path + newSuffix
	isAnswer := strings.HasPrefix(msg.File, answersFolder)
	if isAnswer {
		// Use a dot file, or the temporary file would be counted as a response.
		temporary = filepath.Join(filepath.Dir(path), "."+filepath.Base(temporary))
	}
	if err := createFile(temporary, msg.Data, msg.At); err != nil {
		return err
	}

	rename := os.Rename
	if msg.File == kekFile {
		rename = erase.Replace // also overwrites the old key-encryption key on disk
	}
	err := errors.Join(rename(temporary, path), atomicfile.SyncDir(filepath.Dir(path)))
	if err == nil && !isAnswer { // there are too many answer files to check them with every message
		_, err = r.trackFile(path)
	}
	return err
}

// createFile first erases any file that an earlier attempt left at path.
func createFile(path string, data []byte, modifiedUnix int64) error {
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), removeFiles(path)); err != nil {
		return err
	}
	if err := os.WriteFile(path, data, 0o600); err != nil {
		return err
	}
	timesErr := os.Chtimes(path, time.Unix(0, 0), time.Unix(modifiedUnix, 0))
	syncErr := appendTo(path, nil) // appends nothing, only syncs
	return errors.Join(timesErr, syncErr)
}

func createEmptyFile(path string) error { return createFile(path, nil, 0) }

func appendTo(path string, data []byte) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return err
	}
	_, err = file.Write(data)
	return errors.Join(err, file.Sync(), file.Close())
}

func removeFiles(paths ...string) error {
	for _, path := range paths {
		if err := erase.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}
