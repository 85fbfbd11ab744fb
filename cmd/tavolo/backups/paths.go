package backups

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/sqlite"
)

func overlap(a, b string) bool {
	contains := func(outer, inner string) bool {
		relative, err := filepath.Rel(outer, inner)
		return err == nil && filepath.IsLocal(relative)
	}

	a, b = resolveLinks(a), resolveLinks(b)
	return contains(a, b) || contains(b, a)
}

// resolveLinks resolves the symbolic links in path. Unlike filepath.EvalSymlinks, it accepts a path whose last elements
// do not exist.
func resolveLinks(path string) string {
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	if parent := filepath.Dir(path); parent != path {
		return filepath.Join(resolveLinks(parent), filepath.Base(path))
	}
	return path
}

// checkMounted refuses a destination that looks like the place of a disk that is not mounted. Writing there would put
// the backup on another disk, usually that of the data.
func (b Backup) checkMounted(dir string) error {
	entries, err := os.ReadDir(dir)
	isMissing := errors.Is(err, fs.ErrNotExist)
	if len(entries) > 0 || err != nil && !isMissing {
		return nil
	}

	nearest := dir
	for !localfile.Exists(nearest) && nearest != filepath.Dir(nearest) {
		nearest = filepath.Dir(nearest)
	}

	last := monitor.ReadBackupFolders(b.statusDir())
	wasUsed := dir == last.DataBackupDir || dir == last.KeysDir
	if wasUsed && (isMissing || hasLostDisk(dir, last.Mounts[dir], monitor.MountPoint(dir))) || unix.Access(nearest, unix.W_OK) != nil {
		command := "sudo install -d -m 700 -o " + datadir.UserName(datadir.Owner(b.DataDir)) + " " + datadir.ShellQuote(dir)
		return decider.Refuse("backup/disk-missing", "folder", dir, "command", command)
	}
	return nil
}

// hasLostDisk is false for a folder that has become a mount point itself: there a disk has arrived.
func hasLostDisk(dir, formerMount, mount string) bool {
	return formerMount != "" && mount != formerMount && mount != dir
}

func explainFullDisk(err error, folders ...string) error {
	if !errors.Is(err, unix.ENOSPC) && !sqlite.DiskRefused(err) {
		return err
	}

	for _, dir := range folders {
		if free, total, usageErr := datadir.DiskUsage(dir); usageErr == nil && datadir.IsLow(free, total) {
			return terminal.Fail("cli/backup-disk-full", "folder", dir)
		}
	}
	return err
}

// checkServiceCanUse tells root that the service could neither back up into dir nor list erasures there. That is only a
// warning where the disk lets root set owners, because root may make all backups itself, into a folder of its own.
func (b Backup) checkServiceCanUse(t *terminal.Terminal, dir string) error {
	err := localfile.CheckUsable(datadir.Owner(b.DataDir), dir)
	if err == nil || os.Lchown(dir, datadir.Owner(dir), -1) != nil {
		return err
	}

	warning, _ := terminal.DescribeError(err)
	_, _ = fmt.Fprintln(t.Err, warning)
	return nil
}

// lostDiskErrors are those of a broken disk, and of network storage that has lost its connection.
var lostDiskErrors = []error{unix.EIO, unix.ENOTCONN, unix.ECONNABORTED, unix.ESTALE}

func explainFileError(err error, folders ...string) error {
	var pathErr *fs.PathError
	switch {
	case !errors.As(err, &pathErr):
		return err
	case errors.Is(err, unix.EROFS):
		return decider.Refuse("backup/read-only", "file", pathErr.Path)
	case slices.Contains(lostDiskErrors, pathErr.Err):
		return terminal.Fail("cli/backup-disk-failed", "file", pathErr.Path, "reason", pathErr.Err)
	case !errors.Is(err, fs.ErrPermission):
		return err
	case os.Geteuid() == 0: // a disk that refuses root also refuses its chown
		return localfile.RefuseUnusable(0, pathErr.Path)
	}

	// If the file's owner cannot be read (Owner returns -1), use the nearest parent folder whose owner can.
	path := pathErr.Path
	for datadir.Owner(path) < 0 && path != filepath.Dir(path) {
		path = filepath.Dir(path)
	}

	chownTarget := path
	for _, folder := range folders {
		if path == folder || strings.HasPrefix(path, folder+string(filepath.Separator)) {
			chownTarget = folder
		}
	}

	user := datadir.UserName(os.Geteuid())
	owner := datadir.UserName(datadir.Owner(path))
	command := "sudo chown -R " + user + " " + datadir.ShellQuote(chownTarget)
	remedy := terminal.Text("cli/remedy-owner", "owner", owner, "command", command)
	return decider.Refuse("backup/not-permitted", "file", path, "user", user, "remedy", remedy)
}
