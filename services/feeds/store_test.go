package feeds_test

import (
	"os"
	"path/filepath"
	"testing"
)

func TestStartErasesHashesOfNetworks(t *testing.T) {
	t.Parallel()

	server := newTestServer(t)
	server.subscribe("t", nil)
	server.stop()
	for _, name := range []string{"notices.db", "notices.db-wal", "notices.db-shm"} {
		if err := os.WriteFile(filepath.Join(server.dir, name), []byte("hashes"), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	server.start()
	server.pull("t", 0, 1)
	server.stop()

	if left, err := filepath.Glob(filepath.Join(server.dir, "notices*")); len(left) > 0 || err != nil {
		t.Errorf("files of the watch on networks = %v (%v), want none", left, err)
	}
}
