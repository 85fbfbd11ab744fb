package main

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"tavolo/pkg/datadir"
	"tavolo/pkg/decider"
)

// shareWithService returns a function that gives the files of a backup by root to the owner of its folder, or to the
// owner of the data if the backup creates the folder. Otherwise the next backup by the service's user could not read
// them.
func shareWithService(data, folder string, err *error) func() {
	user := folder
	if _, missing := os.Stat(folder); missing != nil {
		user = data
	}
	return func() { *err = errors.Join(*err, chownToOwner(user, folder)) }
}

// explainPermission turns a missing permission into a refusal that names the file, its owner and the remedy. folders
// are those that the command uses.
func explainPermission(err error, folders ...string) error {
	var at *fs.PathError
	if !errors.Is(err, fs.ErrPermission) || !errors.As(err, &at) {
		return err
	}

	path := at.Path
	for datadir.Owner(path) < 0 && path != filepath.Dir(path) { // in a folder that this user cannot read
		path = filepath.Dir(path)
	}

	folder := path
	for _, f := range folders {
		if path == f || strings.HasPrefix(path, f+string(filepath.Separator)) {
			folder = f
		}
	}

	me := datadir.UserName(os.Geteuid())
	return decider.Refuse("backup/not-permitted", "file", path, "owner", datadir.UserName(datadir.Owner(path)), "user", me,
		"command", "sudo chown -R "+me+" "+datadir.ShellQuote(folder))
}
