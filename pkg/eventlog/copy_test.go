package eventlog_test

import (
	"os"
	"path/filepath"
	"testing"

	"tavolo/pkg/storage/natsfiles"
)

// The test truncates the log at every byte, as if the copy had begun there. A copy must always end after a whole
// commit and never inside a batch.
func TestCopyLogs_NeverSplitsBatch(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	env := openTestEnv(t, dir)
	mustCreate(t, env.log, "w")
	mustAppend(t, env.log, "w", newCommit("a", 1), 0)

	if _, err := env.log.AppendAll(t.Context(), "w", newBatch(newCommit("b", 1), newCommit("c", 1), newCommit("d", 1))); err != nil {
		t.Fatal(err)
	}

	mustAppend(t, env.log, "w", newCommit("e", 1), 0)
	env.server.Shutdown()

	block := filepath.Join(dir, "jetstream", "LOG", "streams", "LOG_w", "msgs", "1.blk")
	data, err := os.ReadFile(block)
	if err != nil {
		t.Fatal(err)
	}

	ends := map[uint64]bool{}
	for size := len(data); size >= 0; size-- {
		if err := os.Truncate(block, int64(size)); err != nil {
			t.Fatal(err)
		}

		copied := 0
		lasts, err := natsfiles.CopyLogs(dir, func(path string, content []byte) error {
			if filepath.Ext(path) == ".blk" {
				copied = len(content)
			}
			return nil
		})
		if err != nil {
			t.Fatalf("CopyLogs of %d of %d bytes = %v, want success", size, len(data), err)
		}

		if copied > size {
			t.Fatalf("copied %d bytes, want at most %d", copied, size)
		}

		ends[lasts["w"]] = true
	}

	for seq, want := range map[uint64]bool{0: true, 1: true, 2: false, 3: false, 4: true, 5: true} {
		if ends[seq] != want {
			t.Errorf("a copy ends after commit %d: %v, want %v", seq, ends[seq], want)
		}
	}
}
