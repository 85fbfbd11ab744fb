package operations

import (
	"os"
	"path/filepath"
	"testing"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/bus"
	. "tavolo/tests/systemtest"
)

// An operator starts a second gateway with the signing key of the first, as documented. Nothing is lost, so the record
// must not say so. When that gateway later loses its checkpoints, the record says so.
func TestStart_SecondGatewayReportsNoLoss(t *testing.T) {
	t.Parallel()

	_, options, _, store := startWithOutsideServer(t)
	first := options.Dir
	options.Dir, options.Services = filepath.Join(t.TempDir(), "second"), []string{bus.Gateway}

	copySigningKey(t, first, options.Dir)

	start := func() {
		t.Helper()
		started, err := StartNode(t.Context(), options)
		if err != nil {
			t.Fatal(err)
		}
		if err := started.Close(); err != nil {
			t.Fatal(err)
		}
	}

	start()
	start()

	if got := RestoreEntries(t, store); len(got) > 0 {
		t.Errorf("restore entries after a new gateway started = %v, want none", got)
	}
	if err := os.RemoveAll(filepath.Join(options.Dir, datadir.CheckpointsFolder)); err != nil {
		t.Fatal(err)
	}

	start()
	if got := RestoreEntries(t, store); len(got) != 1 {
		t.Errorf("restore entries after the loss of checkpoints = %v, want one", got)
	}
}

func copySigningKey(t *testing.T, from, to string) {
	t.Helper()
	key := filepath.Join(datadir.KeysFolder, datadir.SigningKeyFile)
	WriteFile(t, filepath.Join(to, key), ReadFile(t, filepath.Join(from, key)))
}
