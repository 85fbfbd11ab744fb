package backups

import (
	"fmt"
	"io/fs"
	"os"
	"testing"

	"golang.org/x/sys/unix"

	"tavolo/pkg/decider"
)

func TestExplainFileError_NamesWhyAFileCannotBeWritten(t *testing.T) {
	denied := "backup/not-permitted"
	if os.Geteuid() == 0 { // chown is no remedy for root
		denied = "folder/not-usable"
	}

	for cause, want := range map[error]string{
		unix.EROFS: "backup/read-only", unix.EACCES: denied, unix.EIO: "",
	} {
		err := fmt.Errorf("write the backup: %w", &fs.PathError{Op: "open", Path: t.TempDir(), Err: cause})
		if got := decider.CodeOf(explainFileError(err)); got != want {
			t.Errorf("%v has the code %q, want %q", cause, got, want)
		}
	}
}
