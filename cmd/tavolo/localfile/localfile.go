// Package localfile reads and writes the files that the operator names, and explains in the operator's language what
// is wrong with one.
package localfile

import (
	"io"
	"math"
	"os"
	"strconv"
	"strings"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/eventlog/logproof"
)

// Read returns the content of a file.
func Read(name string) ([]byte, error) { return ReadAtMost(name, math.MaxInt64-1) }

// ReadAtMost returns the content of a file. It refuses a file of more than limit bytes.
func ReadAtMost(name string, limit int64) ([]byte, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, refuseUnreadable(name, err)
	}
	defer file.Close()

	data, err := io.ReadAll(io.LimitReader(file, limit+1))
	if err != nil {
		return nil, refuseUnreadable(name, err)
	}
	if int64(len(data)) > limit {
		return nil, terminal.Refuse("cli/file-too-large", "file", name, "most", strconv.FormatInt(limit>>20, 10))
	}

	return data, nil
}

// ReadPrivate returns the content of a file with a secret. It refuses a file that other users can read.
func ReadPrivate(name string) (string, error) {
	if err := CheckPrivate(name); err != nil {
		return "", err
	}
	data, err := Read(name)
	return string(data), err
}

// ReadLogin reads a user name from the first line of a file and a password from the second. The file must not be
// readable by other users.
func ReadLogin(name string) (user, password string, err error) {
	content, err := ReadPrivate(name)
	content = strings.ReplaceAll(content, "\r\n", "\n")
	user, password, _ = strings.Cut(strings.TrimRight(content, "\n"), "\n")
	return user, password, err
}

// CheckPrivate refuses a file that other users can read. It accepts a missing file.
func CheckPrivate(name string) error {
	if info, err := os.Stat(name); err == nil && info.Mode().Perm()&0o077 != 0 {
		return terminal.Refuse("cli/file-not-private", "file", name)
	}
	return nil
}

// WritePublic atomically writes a file that every user can read.
func WritePublic(name, content string) error {
	err := logproof.WriteWhole(name, content)
	if err == nil {
		err = os.Chmod(name, 0o644)
	}
	if err != nil {
		return terminal.Refuse("cli/file-unwritable", "file", name, "reason", terminal.FileErrorReason(err))
	}

	return nil
}

// Exists reports whether there is a file or a folder at path.
func Exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// IsSame reports whether two paths lead to one existing file or folder.
func IsSame(a, b string) bool {
	first, firstErr := os.Stat(a)
	second, secondErr := os.Stat(b)
	return firstErr == nil && secondErr == nil && os.SameFile(first, second)
}

// RequireDataFolder refuses a data folder that does not exist.
func RequireDataFolder(dir string) error {
	if !Exists(dir) {
		return terminal.Refuse("cli/no-data-folder", "folder", dir)
	}
	return nil
}

func refuseUnreadable(name string, err error) error {
	return terminal.Refuse("cli/file-unreadable", "file", name, "reason", terminal.FileErrorReason(err))
}
