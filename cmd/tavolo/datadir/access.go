package datadir

import (
	"errors"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"tavolo/pkg/domain/decider"
)

// CheckPermissions returns an error if this process cannot read or write a file in the data folder. It also fails, with
// the code folder/other-owner, if the process runs as root in another user's folder, because that user could not open
// root's files. accept holds the operator's override flags; accept.OtherOwner turns off the check for root.
func CheckPermissions(dir string, accept AcceptedLosses) error {
	ownerUID := Owner(filepath.Join(dir, LogFolder))
	isRootInUserFolder := os.Geteuid() == 0 && ownerUID > 0
	if isRootInUserFolder && !accept.OtherOwner {
		owner := UserName(ownerUID)
		command := "sudo -u " + owner + " tavolo …"
		return decider.Refuse("folder/other-owner", "folder", dir, "owner", owner, "command", command)
	}

	for _, name := range Entries {
		if err := checkEntryPermissions(dir, name); err != nil {
			return err
		}
	}

	return nil
}

func checkEntryPermissions(dir, name string) error {
	root, err := filepath.EvalSymlinks(filepath.Join(dir, name)) // the entry may be a link to another disk
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return permissionRefusal(dir, filepath.Join(dir, name))
	}

	return filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err == nil {
			pathInEntry, _ := filepath.Rel(root, path)
			pathInDataFolder := filepath.ToSlash(filepath.Join(name, pathInEntry))
			err = unix.Faccessat(unix.AT_FDCWD, path, requiredRights(pathInDataFolder, entry.IsDir()), unix.AT_EACCESS)
		}
		// A file vanishes only if another tavolo process is running. Taking the folder's lock will report that.
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return permissionRefusal(dir, path)
		}
		return nil
	})
}

func requiredRights(name string, isDir bool) uint32 {
	rights := uint32(unix.R_OK)
	if !slices.Contains(readOnlyFiles, name) {
		rights |= unix.W_OK
	}
	if isDir {
		rights |= unix.X_OK
	}
	return rights
}

func permissionRefusal(dir, path string) error {
	currentUser := UserName(os.Geteuid())
	command := "chmod -R u+rwX " + ShellQuote(dir)
	if uid := Owner(path); uid != os.Geteuid() {
		command = "sudo chown -R " + currentUser + " " + ShellQuote(dir)
	}
	return decider.Refuse("folder/not-permitted", "file", path, "user", currentUser, "command", command)
}

// ShellQuote quotes a path for a shell if needed.
func ShellQuote(path string) string {
	if strings.ContainsAny(path, " \t'\"$&;()*?[]<>|\\`!#~") {
		return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'"
	}
	return path
}

// Owner returns the user id of a file's owner, or -1 if it cannot be read.
func Owner(path string) int {
	info, err := os.Lstat(path)
	if err != nil {
		return -1
	}

	if stat, ok := info.Sys().(*syscall.Stat_t); ok {
		return int(stat.Uid)
	}

	return -1
}

// UserName returns the name of the user with the given id, or the id as text if the lookup fails.
func UserName(uid int) string {
	if u, err := user.LookupId(strconv.Itoa(uid)); err == nil {
		return u.Username
	}
	return strconv.Itoa(uid)
}
