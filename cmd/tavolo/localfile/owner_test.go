package localfile

import (
	"errors"
	"os"
	"syscall"
	"testing"

	"tavolo/pkg/domain/decider"
)

func TestRefusedChownFailsOnlyForUnusableFiles(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root changes owners")
	}

	const service = 65534
	for name, c := range map[string]struct {
		owner, chowns int
		mode          os.FileMode
		code          string
	}{
		"already the service's": {owner: service, mode: 0o700},
		"open to the service":   {chowns: 1, mode: 0o777},
		"only readable":         {chowns: 1, mode: 0o755, code: "backup/not-permitted"},
		"not searchable":        {chowns: 1, mode: 0o766, code: "backup/not-permitted"},
	} {
		t.Run(name, func(t *testing.T) {
			dir, err := os.MkdirTemp("/tmp", "owner") // no other user may enter t.TempDir
			defer os.Remove(dir)
			if err := errors.Join(err, os.Chmod(dir, c.mode), os.Chown(dir, c.owner, -1)); err != nil {
				t.Fatal(err)
			}

			chowns := 0
			err = giveTo(service, dir, func(string, int, int) error { chowns++; return syscall.EACCES })
			if (err == nil) != (c.code == "") || decider.CodeOf(err) != c.code || chowns != c.chowns {
				t.Errorf("giveTo = %v after %d chowns, want %q after %d", err, chowns, c.code, c.chowns)
			}
		})
	}
}
