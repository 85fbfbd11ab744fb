package localfile

import (
	"io/fs"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/atomicfile"
)

// InheritOwner gives folder and everything in it the same owner as referencePath. This lets the service's user read
// files that a command wrote as root. It does nothing unless the process runs as root. Network storage often refuses
// to change an owner, which is an error only if that user cannot use the file.
func InheritOwner(folder, referencePath string) error {
	return giveTo(datadir.Owner(referencePath), folder, os.Lchown)
}

func giveTo(uid int, folder string, chown func(path string, uid, gid int) error) error {
	if !actsFor(uid) {
		return nil
	}

	var refused []string
	err := filepath.WalkDir(folder, func(path string, _ fs.DirEntry, err error) error {
		if err != nil && path != folder && atomicfile.IsTemporary(filepath.Base(path)) { // left by an outage
			return nil
		}
		if err == nil && datadir.Owner(path) != uid && chown(path, uid, -1) != nil && Exists(path) {
			refused = append(refused, path)
		}
		return err
	})
	if err != nil {
		return err
	}
	return CheckUsable(uid, refused...)
}

// actsFor reports whether this process is root, and uid another known user.
func actsFor(uid int) bool { return os.Geteuid() == 0 && uid > 0 }

// printFirstUnusable is a shell script that reads one path a line.
const printFirstUnusable = `while IFS= read -r path; do
	[ -r "$path" ] && [ -w "$path" ] && { [ ! -d "$path" ] || [ -x "$path" ]; } || { printf %s "$path"; break; }
done`

// CheckUsable refuses the first path that a user may not read and write. It asks as that user, because on network
// storage the owner and the mode do not tell. It does nothing unless the process runs as root.
func CheckUsable(uid int, paths ...string) error {
	if !actsFor(uid) || len(paths) == 0 {
		return nil
	}

	shell := exec.Command("/bin/sh", "-c", printFirstUnusable)
	shell.Env = []string{} // that user could read root's variables
	shell.Stdin = strings.NewReader(strings.Join(paths, "\n") + "\n")
	shell.SysProcAttr = &syscall.SysProcAttr{Credential: credentialOf(uid)}

	switch unusable, err := shell.Output(); {
	case err != nil: // nothing shows that they are usable
		return RefuseUnusable(uid, paths[0])
	case len(unusable) > 0:
		return RefuseUnusable(uid, string(unusable))
	}
	return nil
}

// RefuseUnusable says that a user may not use a file, where chown may be no remedy.
func RefuseUnusable(uid int, path string) error {
	remedy := terminal.Text("cli/remedy-rights")
	return decider.Refuse("backup/not-permitted", "file", path, "user", datadir.UserName(uid), "remedy", remedy)
}

// credentialOf gives a user without an account the group with the same number.
func credentialOf(uid int) *syscall.Credential {
	credential := &syscall.Credential{Uid: uint32(uid), Gid: uint32(uid)}
	account, err := user.LookupId(strconv.Itoa(uid))
	if err != nil {
		return credential
	}

	groups, _ := account.GroupIds() // without them, the check is only stricter
	for _, group := range append(groups, account.Gid) {
		if gid, err := strconv.ParseUint(group, 10, 32); err == nil {
			credential.Gid, credential.Groups = uint32(gid), append(credential.Groups, uint32(gid))
		}
	}
	return credential
}
