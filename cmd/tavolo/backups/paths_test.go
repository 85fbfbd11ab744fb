package backups

import (
	"fmt"
	"io/fs"
	"os"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
)

func TestExplainFileError_NamesWhyAFileCannotBeWritten(t *testing.T) {
	for cause, want := range map[error]string{
		unix.EROFS: "backup/read-only", unix.EACCES: "backup/not-permitted", unix.EIO: "",
	} {
		err := fmt.Errorf("write the backup: %w", &fs.PathError{Op: "open", Path: t.TempDir(), Err: cause})
		if got := decider.CodeOf(explainFileError(err)); got != want {
			t.Errorf("%v has the code %q, want %q", cause, got, want)
		}
	}
}

func TestExplainFileError_AdvisesChownExceptToRoot(t *testing.T) {
	message, _ := terminal.DescribeError(explainFileError(&fs.PathError{Op: "open", Path: t.TempDir(), Err: unix.EACCES}))
	if got, want := strings.Contains(message, "sudo chown"), os.Geteuid() != 0; got != want {
		t.Errorf("%q advises chown = %t, want %t", message, got, want)
	}
}

func TestHasLostDisk_AcceptsStorageMountedLater(t *testing.T) {
	const dir = "/mnt/tavolo/keys"
	for _, test := range []struct {
		former, present string
		want            bool
	}{{dir, "/", true}, {dir, "/mnt/tavolo", true}, {"/mnt", "/mnt", false}, {"", "/", false}, {"/", dir, false}} {
		if got := hasLostDisk(dir, test.former, test.present); got != test.want {
			t.Errorf("hasLostDisk from %q to %q = %t, want %t", test.former, test.present, got, test.want)
		}
	}
}
