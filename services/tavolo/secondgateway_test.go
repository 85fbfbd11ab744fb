package main

import (
	"os"
	"path/filepath"
	"testing"

	"tavolo/pkg/bus"
	"tavolo/pkg/datadir"
)

// An operator starts a second gateway with the signing key of the first, as documented. Nothing is lost, so the record
// must not say so. When that gateway later loses its checkpoints, the record says so.
func TestStart_SecondGatewayReportsNoLoss(t *testing.T) {
	t.Parallel()

	_, plan, _, store := startWithOutsideServer(t)
	first := plan.Dir
	plan.Dir, plan.Services = filepath.Join(t.TempDir(), "second"), []string{bus.Gateway}

	key, err := os.ReadFile(filepath.Join(first, datadir.KeysFolder, datadir.SigningKeyFile))
	if err == nil {
		err = os.MkdirAll(filepath.Join(plan.Dir, datadir.KeysFolder), 0o700)
	}

	if err == nil {
		err = os.WriteFile(filepath.Join(plan.Dir, datadir.KeysFolder, datadir.SigningKeyFile), key, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}

	start := func() {
		t.Helper()
		h, err := startNode(t.Context(), plan)
		if err != nil {
			t.Fatal(err)
		}
		if err := h.Close(); err != nil {
			t.Fatal(err)
		}
	}

	start()
	start()

	if got := restoresIn(t, store); len(got) > 0 {
		t.Errorf("a new gateway made the record say %v", got)
	}
	if err := os.RemoveAll(filepath.Join(plan.Dir, datadir.CheckpointsFolder)); err != nil {
		t.Fatal(err)
	}

	start()
	if got := restoresIn(t, store); len(got) != 1 {
		t.Errorf("lost checkpoints made the record say %v", got)
	}
}
