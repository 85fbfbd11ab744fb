package backups

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/pkg/eventlog/logproof"
	"tavolo/pkg/storage/natsfiles"
)

// The message files of a log only grow, so each begins with the bytes that a backup has of it. A patch lays those bytes
// over the damaged files. The signed checkpoint proves that the result is the log that Tavolo wrote, and not a mixture
// with another line of history or another installation.

// patch is a department's log in a staging folder, in which the intact files are links to the data folder.
type patch struct {
	dir    string
	source backupstore.List
	// files has the paths of the repaired files, relative to dir and to the data folder.
	files []string
	// isLonger is set if the backup has more of a file than the data folder.
	isLonger bool
	commits  uint64
}

func (p *patch) discard() { _ = os.RemoveAll(p.dir) } // the next restore removes what is left

// findPatch tries the chosen backup, or else all from the newest on. It returns nil if none makes the log whole.
func (r Restore) findPatch() (*patch, error) {
	if err := removeStagingFolders(r.DataDir); err != nil {
		return nil, err
	}
	lists, _, err := backupstore.Read(r.DataBackupDir).ReadableLists()
	if err != nil {
		return nil, err
	}
	log, err := r.inspectLog(r.DataDir)
	if err != nil {
		return nil, err
	}

	for _, list := range lists {
		if list.Logs[r.workspace] == 0 || r.Name != "" && list.Name != r.Name {
			continue
		}

		p := &patch{source: list}
		if p.dir, err = os.MkdirTemp(r.DataDir, monitor.RestoringPrefix); err != nil {
			return nil, err
		}
		repairs, err := r.tryPatch(p, log.hasDamagedMetadata)
		if repairs {
			return p, nil
		}
		p.discard()

		switch {
		case isDamage(err): // of that backup
		case err != nil:
			return nil, err
		case len(p.files) == 0: // the damage lies after this backup, and so after the older ones
			return nil, nil
		}
	}
	return nil, nil
}

func (r Restore) tryPatch(p *patch, withMetadata bool) (repairs bool, err error) {
	folder := datadir.StreamFolder(r.workspace)
	if err := os.MkdirAll(filepath.Join(p.dir, folder, "msgs"), 0o700); err != nil {
		return false, err
	}

	for _, file := range p.source.Files {
		isMetadata := withMetadata && path.Dir(file.Path) == folder
		if isMetadata || path.Dir(file.Path) == folder+"/msgs" {
			if err := r.patchFile(p, file, isMetadata); err != nil {
				return false, err
			}
		}
	}
	if len(p.files) == 0 {
		return false, nil
	}

	if err := r.linkIntactFiles(p); err != nil {
		return false, err
	}
	log, err := r.inspectLog(p.dir)
	p.commits = log.commits

	// If the log's end is gone, so may be commits that were confirmed after the last checkpoint. The record must say so.
	hasLostItsEnd := p.isLonger && log.commits <= p.source.Logs[r.workspace]
	return log.isWhole && !hasLostItsEnd, err
}

// patchFile stages a file unless it begins with the bytes of its backup.
func (r Restore) patchFile(p *patch, file backupstore.File, isMetadata bool) error {
	present, err := os.ReadFile(r.path(file.Path))
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, syscall.EIO) {
		return err
	}

	backedUpSize := min(int(file.Size), len(present))
	if isMetadata { // the server rewrites these files as a whole
		backedUpSize = len(present)
	}
	if sum := sha256.Sum256(present[:backedUpSize]); hex.EncodeToString(sum[:]) == file.SHA256 {
		return nil
	}

	content, err := backupstore.Read(r.DataBackupDir).Content(file)
	if err != nil {
		return err
	}
	p.files = append(p.files, file.Path)
	p.isLonger = p.isLonger || !isMetadata && len(content) > len(present)
	return os.WriteFile(filepath.Join(p.dir, file.Path), append(content, present[backedUpSize:]...), 0o600)
}

func (r Restore) linkIntactFiles(p *patch) error {
	for _, folder := range []string{datadir.StreamFolder(r.workspace), datadir.StreamFolder(r.workspace) + "/msgs"} {
		entries, err := os.ReadDir(r.path(folder))
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}

		for _, entry := range entries {
			file := path.Join(folder, entry.Name())
			if entry.IsDir() || slices.Contains(p.files, file) {
				continue
			}
			if err := os.Symlink(r.path(file), filepath.Join(p.dir, file)); err != nil {
				return err
			}
		}
	}
	return nil
}

type logState struct {
	commits uint64
	// isWhole means that no file is damaged, and that the log continues the data folder's signed checkpoint.
	isWhole            bool
	hasDamagedMetadata bool
}

// inspectLog reads the department's log in dir, which is the data folder or a patch.
func (r Restore) inspectLog(dir string) (logState, error) {
	last, err := logproof.ReadLast(r.path(datadir.CheckpointsFolder))
	if last == nil || last.Of[r.workspace].Size == 0 {
		return logState{}, err
	}

	signed, tree := last.Of[r.workspace], &logproof.Tree{}
	continuesCheckpoint := false
	folder := filepath.Join(dir, datadir.StreamFolder(r.workspace))
	stream, err := natsfiles.SurveyStream(folder, func(_ string, seq uint64, commit []byte) {
		if tree.Add(logproof.Leaf(commit)); seq == signed.Size {
			root, err := tree.Root()
			continuesCheckpoint = err == nil && root == signed.Root
		}
	})
	if errors.Is(err, syscall.EIO) { // a bad sector is damage too
		return logState{}, nil
	}
	if err != nil {
		return logState{}, err
	}

	return logState{
		commits: stream.Last, isWhole: continuesCheckpoint && stream.Fault == "",
		hasDamagedMetadata: strings.HasSuffix(stream.Fault, "meta.inf"),
	}, nil
}
