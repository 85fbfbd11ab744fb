package backups

import (
	"fmt"
	"io/fs"
	"testing"

	"golang.org/x/sys/unix"

	"tavolo/pkg/decider"
)

func TestExplainPermission_NamesWhyAFileCannotBeWritten(t *testing.T) {
	for cause, want := range map[error]string{
		unix.EROFS: "backup/read-only", unix.EACCES: "backup/not-permitted", unix.EIO: "",
	} {
		err := fmt.Errorf("write the backup: %w", &fs.PathError{Op: "open", Path: t.TempDir(), Err: cause})
		if got := decider.CodeOf(explainFileError(err)); got != want {
			t.Errorf("%v has the code %q, want %q", cause, got, want)
		}
	}
}
