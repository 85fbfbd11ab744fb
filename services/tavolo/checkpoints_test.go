package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/datadir"
	"tavolo/pkg/history"
	"tavolo/pkg/natsfiles"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// restoreEntries returns the entries in which the record of a stopped Tavolo says that it continues from a copy.
func restoreEntries(t *testing.T, data string) (entries []*eventv1.RestoreReported) {
	t.Helper()

	if _, err := natsfiles.Survey(filepath.Join(data, "log"), func(_ string, _ uint64, commit []byte) {
		c := &eventv1.Commit{}
		if err := proto.Unmarshal(commit, c); err != nil {
			t.Fatal(err)
		}
		for _, e := range c.Events {
			if r := e.GetRestoreReported(); r != nil {
				entries = append(entries, r)
			}
		}
	}); err != nil {
		t.Fatal(err)
	}

	return entries
}

// An attacker with access to the disk puts back an older copy of the record, so that a decision disappears, or
// changes a byte and corrects every checksum. The next start is refused. If the operator accepts the loss, the record
// shows that permanently.
func TestStart_RefusesRolledBackRecord(t *testing.T) {
	t.Parallel()

	launch := &launcher{t, program(t).Path, 0}
	dir := t.TempDir()
	data, older := filepath.Join(dir, "data"), filepath.Join(dir, "older")
	launch.start(data, "--demo").stop()
	launch.mustRun("cp", "-a", data, older)
	server := launch.start(data)

	server.propose("parcheggio", "giardino")

	server.stop()
	last, err := history.ReadLast(filepath.Join(data, datadir.CheckpointsFolder))
	if err != nil || last == nil {
		t.Fatalf("last checkpoints = %v, %v; want some", last, err)
	}

	signed := last.Of["dsm-esempio"]

	t.Run("an older copy", func(t *testing.T) {
		launch := &launcher{t, launch.program, 0}
		copied := filepath.Join(dir, "rolled-back")
		launch.mustRun("cp", "-a", data, copied)
		launch.mustRun("rm", "-r", filepath.Join(copied, "log"), filepath.Join(copied, "views"))
		launch.mustRun("cp", "-a", filepath.Join(older, "log"), copied)
		launch.expectRefusal(copied, "folder/log-shorter", "--accept-lost-log")
		launch.start(copied, "--accept-lost-log").stop()
		launch.start(copied).stop() // an accepted loss is not reported again

		if got := restoreEntries(t, copied); len(got) != 1 || got[0].Kept != signed.Size-2 ||
			got[0].Checkpoint != signed.Text {
			t.Errorf("restore entries = %v, want one that keeps %d commits and cites the checkpoint", got, signed.Size-2)
		}
	})

	t.Run("an older copy that grew again", func(t *testing.T) {
		launch := &launcher{t, launch.program, 0}
		copied := filepath.Join(dir, "grown")
		launch.mustRun("cp", "-a", older, copied)
		launch.mustRun("rm", "-r", filepath.Join(copied, datadir.CheckpointsFolder))
		launch.mustRun("cp", "-a", filepath.Join(older, datadir.CheckpointsFolder), copied)
		server := launch.start(copied)

		server.propose("orto", "cucina", "sala")
		server.stop()
		launch.mustRun("rm", "-r", filepath.Join(copied, datadir.CheckpointsFolder))
		launch.mustRun("cp", "-a", filepath.Join(data, datadir.CheckpointsFolder), copied)
		launch.expectRefusal(copied, "folder/log-changed", "--accept-lost-log")
		launch.start(copied, "--accept-lost-log").stop()

		if got := restoreEntries(t, copied); len(got) != 1 || got[0].Checkpoint != signed.Text {
			t.Errorf("restore entries = %v, want one that cites the checkpoint", got)
		}
	})

	t.Run("the checkpoints are taken away too", func(t *testing.T) {
		launch := &launcher{t, launch.program, 0}
		copied := filepath.Join(dir, "without")
		launch.mustRun("cp", "-a", older, copied)
		launch.mustRun("rm", "-r", filepath.Join(copied, datadir.CheckpointsFolder))
		launch.start(copied).stop()
		if got := restoreEntries(t, copied); len(got) != 1 || got[0].Kept != signed.Size-2 || got[0].Checkpoint != "" {
			t.Errorf("restore entries = %v, want one that keeps %d commits and cites no checkpoint", got, signed.Size-2)
		}
	})

	t.Run("the clock goes back and nothing is lost", func(t *testing.T) {
		launch := &launcher{t, launch.program, 0}
		server := launch.start(data, "--clock-behind", "9000h")
		server.propose("orto")
		server.stop()
		latest, err := history.ReadLast(filepath.Join(data, datadir.CheckpointsFolder))
		if err != nil || latest.Of["dsm-esempio"].Size != signed.Size+1 || latest.Of["dsm-esempio"].At.Before(signed.At) {
			t.Errorf("checkpoints = %+v, %v; want one commit more than %+v, and no earlier time", latest, err, signed)
		}

		launch.start(data).stop()
		if got := restoreEntries(t, data); len(got) > 0 {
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
	launch := &launcher{t, program(t).Path, 0}
	data := filepath.Join(t.TempDir(), "data")
	launch.start(data, "--demo").stop()
	launch.mustRun(
		"rm", "-r", filepath.Join(data, datadir.CheckpointsFolder),
		filepath.Join(data, datadir.KeysFolder, datadir.SigningKeyFile),
	)
	launch.start(data).stop()

	last, err := history.ReadLast(filepath.Join(data, datadir.CheckpointsFolder))
	if err != nil || last == nil || last.Of["dsm-esempio"].Size == 0 || len(restoreEntries(t, data)) > 0 {
		t.Errorf("checkpoints = %+v, %v; restore entries = %v; want a checkpoint and no entry", last, err,
			restoreEntries(t, data))
	}
}
