package durability

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/eventlog/logproof"
	. "tavolo/tests/systemtest"
)

// An attacker with access to the disk puts back an older copy of the record, so that a decision disappears, or
// changes a byte and corrects every checksum. The next start is refused. If the operator accepts the loss, the record
// shows that permanently.
func TestStart_RefusesRolledBackRecord(t *testing.T) {
	t.Parallel()

	launch := NewLauncher(t)
	dir := t.TempDir()
	data, older := filepath.Join(dir, "data"), filepath.Join(dir, "older")
	launch.Start(data, "--demo").Stop()
	launch.MustRun("cp", "-a", data, older)
	server := launch.Start(data)

	server.Propose("parcheggio", "giardino")

	server.Stop()
	last, err := logproof.ReadLast(filepath.Join(data, datadir.CheckpointsFolder))
	if err != nil || last == nil {
		t.Fatalf("last checkpoints = %v, %v; want some", last, err)
	}

	signed := last.Of["dsm-esempio"]

	t.Run("an older copy", func(t *testing.T) {
		launch := NewLauncher(t)
		copied := filepath.Join(dir, "rolled-back")
		launch.MustRun("cp", "-a", data, copied)
		launch.MustRun("rm", "-r", filepath.Join(copied, "log"), filepath.Join(copied, "views"))
		launch.MustRun("cp", "-a", filepath.Join(older, "log"), copied)
		launch.ExpectRefusal(copied, "folder/log-shorter", "accept-loss")
		launch.Start(copied, "--accept-lost-log").Stop()
		launch.Start(copied).Stop() // an accepted loss is not reported again

		if got := RestoreEntries(t, copied); len(got) != 1 || got[0].Kept != signed.Size-2 ||
			got[0].Checkpoint != signed.Text {
			t.Errorf("restore entries = %v, want one that keeps %d commits and cites the checkpoint", got, signed.Size-2)
		}
	})

	t.Run("an older copy that grew again", func(t *testing.T) {
		launch := NewLauncher(t)
		copied := filepath.Join(dir, "grown")
		launch.MustRun("cp", "-a", older, copied)
		launch.MustRun("rm", "-r", filepath.Join(copied, datadir.CheckpointsFolder))
		launch.MustRun("cp", "-a", filepath.Join(older, datadir.CheckpointsFolder), copied)
		server := launch.Start(copied)

		server.Propose("orto", "cucina", "sala")
		server.Stop()
		launch.MustRun("rm", "-r", filepath.Join(copied, datadir.CheckpointsFolder))
		launch.MustRun("cp", "-a", filepath.Join(data, datadir.CheckpointsFolder), copied)
		launch.ExpectRefusal(copied, "folder/log-changed", "accept-loss")
		launch.Start(copied, "--accept-lost-log").Stop()

		if got := RestoreEntries(t, copied); len(got) != 1 || got[0].Checkpoint != signed.Text {
			t.Errorf("restore entries = %v, want one that cites the checkpoint", got)
		}
	})

	t.Run("the checkpoints are taken away too", func(t *testing.T) {
		launch := NewLauncher(t)
		copied := filepath.Join(dir, "without")
		launch.MustRun("cp", "-a", older, copied)
		launch.MustRun("rm", "-r", filepath.Join(copied, datadir.CheckpointsFolder))
		launch.Start(copied).Stop()
		if got := RestoreEntries(t, copied); len(got) != 1 || got[0].Kept != signed.Size-2 || got[0].Checkpoint != "" {
			t.Errorf("restore entries = %v, want one that keeps %d commits and cites no checkpoint", got, signed.Size-2)
		}
	})

	t.Run("the clock goes back and nothing is lost", func(t *testing.T) {
		launch := NewLauncher(t)
		server := launch.Start(data, "--clock-behind", "9000h")
		server.Propose("orto")
		server.Stop()
		latest, err := logproof.ReadLast(filepath.Join(data, datadir.CheckpointsFolder))
		if err != nil || latest.Of["dsm-esempio"].Size != signed.Size+1 || latest.Of["dsm-esempio"].At.Before(signed.At) {
			t.Errorf("checkpoints = %+v, %v; want one commit more than %+v, and no earlier time", latest, err, signed)
		}

		launch.Start(data).Stop()
		if got := RestoreEntries(t, data); len(got) > 0 {
			t.Errorf("restore entries = %v, want none", got)
		}
	})

	if info, err := os.Stat(filepath.Join(data, datadir.KeysFolder, datadir.SigningKeyFile)); err != nil ||
		info.Mode().Perm() != 0o600 || !strings.HasPrefix(last.Public, "tavolo+") {
		t.Errorf("signing key = %v, %v, %q; want mode 0600 and the prefix tavolo+", info, err, last.Public)
	}
}

// A data folder from before checkpoints gets its first checkpoint at the next start, and its record reports no loss.
func TestStart_SignsFirstCheckpointOfOldFolder(t *testing.T) {
	t.Parallel()
	launch := NewLauncher(t)
	data := filepath.Join(t.TempDir(), "data")
	launch.Start(data, "--demo").Stop()
	launch.MustRun(
		"rm", "-r", filepath.Join(data, datadir.CheckpointsFolder),
		filepath.Join(data, datadir.KeysFolder, datadir.SigningKeyFile),
	)
	launch.Start(data).Stop()

	last, err := logproof.ReadLast(filepath.Join(data, datadir.CheckpointsFolder))
	if err != nil || last == nil || last.Of["dsm-esempio"].Size == 0 || len(RestoreEntries(t, data)) > 0 {
		t.Errorf("checkpoints = %+v, %v; restore entries = %v; want a checkpoint and no entry", last, err,
			RestoreEntries(t, data))
	}
}
