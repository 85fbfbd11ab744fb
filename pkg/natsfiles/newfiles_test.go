package natsfiles

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

func TestNewFiles_SyncsUntilEachNameIsDurable(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	folder := filepath.Join(dir, "jetstream/LOG/streams/LOG_w/msgs")
	if err := os.MkdirAll(folder, 0o700); err != nil {
		t.Fatal(err)
	}

	files := WatchNewFiles(dir)
	for _, step := range []struct {
		name, written string
		diskErr       error
		wantSync      bool
	}{
		{"the first file", "1.blk", nil, true},
		{"the same file", "1.blk", nil, false},
		{"a new file on a failing disk", "2.blk", syscall.EIO, true},
		{"after the failure", "2.blk", nil, true},
		{"after the success", "2.blk", nil, false},
	} {
		if err := os.WriteFile(filepath.Join(folder, step.written), []byte(step.name), 0o600); err != nil {
			t.Fatal(err)
		}

		isSynced := false
		files.syncDir = func(paths ...string) error {
			isSynced = paths[0] == folder
			return step.diskErr
		}
		if err := files.Sync("w"); isSynced != step.wantSync || err != step.diskErr {
			t.Errorf("%s: synced = %t, error %v; want %t, %v", step.name, isSynced, err, step.wantSync, step.diskErr)
		}
	}
}
