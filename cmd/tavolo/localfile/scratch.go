package localfile

import (
	"cmp"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/storage/filelock"
)

// Scratch is a temporary folder that is removed even if this process is killed. A helper process waits until this
// process ends and then removes the folder. If both are killed, the next NewScratch with the same prefix removes it.
type Scratch struct {
	// Dir is the path at which the caller can store its data. It does not exist yet: NewScratch creates only its parent
	// folder, which is private.
	Dir string

	// root is the parent of Dir. It stays locked with flock while this process runs.
	root *os.File
	// remover is the helper process, or nil if it could not be started.
	remover *exec.Cmd
	// removerStdin is the pipe to the remover's standard input. The remover deletes the folder when the pipe closes, which
	// also happens if this process is killed.
	removerStdin io.Closer
}

// markerFile is the name of an empty file that distinguishes a scratch folder from a user's folder with a similar name.
const markerFile = "temporary"

// NewScratch creates a temporary folder in parent, or in the system's temporary folder if parent is empty.
func NewScratch(parent, prefix string) (*Scratch, error) {
	parent = cmp.Or(parent, os.TempDir())
	removeAbandoned(parent, prefix)

	dir, err := os.MkdirTemp(parent, prefix)
	if err != nil {
		return nil, terminal.Refuse("cli/file-unwritable", "file", parent, "reason", terminal.FileErrorReason(err))
	}

	s := &Scratch{Dir: filepath.Join(dir, "data")}
	if s.root, err = filelock.AcquireFolder(dir); err != nil {
		_ = os.Remove(dir)
		return nil, terminal.Refuse("cli/file-unwritable", "file", dir, "reason", terminal.FileErrorReason(err))
	}

	_ = os.WriteFile(filepath.Join(dir, markerFile), nil, 0o600) // the folder is removed on exit even without the marker

	s.startRemover(dir)
	return s, nil
}

// startRemover starts a shell that deletes dir as soon as its standard input closes, at the latest when this process
// ends. If the shell cannot start, for example because /bin/sh is missing, s.remover stays nil.
func (s *Scratch) startRemover(dir string) {
	remover := exec.Command("/bin/sh", "-c", `read -r _; rm -rf -- "$1"`, "sh", dir)
	// In its own session, the shell survives Ctrl-C and signals to the process group.
	remover.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	if stdin, err := remover.StdinPipe(); err == nil && remover.Start() == nil {
		s.remover, s.removerStdin = remover, stdin
	}
}

// Remove removes the folder with its content.
func (s *Scratch) Remove() {
	_ = os.RemoveAll(s.root.Name()) // on failure, the helper process s.remover tries again
	_ = s.root.Close()

	if s.remover != nil {
		_ = s.removerStdin.Close() // makes the helper delete the folder and exit
		_ = s.remover.Wait()
	}
}

// removeAbandoned skips folders without the marker file, because they are still being created or belong to the user.
func removeAbandoned(parent, prefix string) {
	entries, _ := os.ReadDir(parent) // MkdirTemp reports an unusable folder
	for _, entry := range entries {
		dir := filepath.Join(parent, entry.Name())
		if !strings.HasPrefix(entry.Name(), prefix) || !Exists(filepath.Join(dir, markerFile)) {
			continue
		}

		if folder, err := filelock.AcquireFolder(dir); err == nil { // a running process would still hold the lock
			_ = os.RemoveAll(dir)
			_ = folder.Close()
		}
	}
}
