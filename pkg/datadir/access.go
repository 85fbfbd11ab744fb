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

	"tavolo/pkg/decider"
)

// CheckPermissions refuses a folder in which this process cannot read or write a file. It also refuses root in a
// folder of another user: that user could not open the files that root creates (folder/other-owner).
func CheckPermissions(dir string, accept AcceptedLosses) error {
	if uid := Owner(filepath.Join(dir, "log")); os.Geteuid() == 0 && uid > 0 && !accept.OtherOwner {
		return decider.Refuse(
			"folder/other-owner", "folder", dir, "owner", UserName(uid), "command", "sudo -u "+UserName(uid)+" tavolo …",
		)
	}

	for _, name := range Entries {
		if err := checkEntryPermissions(dir, name); err != nil {
			return err
		}
	}

	return nil
}

// checkEntryPermissions checks an entry of the data folder and everything below it.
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
			relative, _ := filepath.Rel(root, path)
			rights := requiredRights(filepath.ToSlash(filepath.Join(name, relative)), entry.IsDir())
			err = unix.Faccessat(unix.AT_FDCWD, path, rights, unix.AT_EACCESS)
		}
		// A file vanishes only if another tavolo is running, which the lock reports.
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

// permissionRefusal names the file and the command that repairs it: chown if another user owns it, else chmod.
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

// UserName returns the name of a user, or the number if there is none.
func UserName(uid int) string {
	if u, err := user.LookupId(strconv.Itoa(uid)); err == nil {
		return u.Username
	}
	return strconv.Itoa(uid)
}
