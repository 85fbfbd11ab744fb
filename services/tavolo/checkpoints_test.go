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

// restoresIn returns the entries in which the record of a stopped Tavolo says that it continues from a copy.
func restoresIn(t *testing.T, data string) (all []*eventv1.RestoreReported) {
	t.Helper()

	if _, err := natsfiles.Survey(filepath.Join(data, "log"), func(_ string, _ uint64, commit []byte) {
		c := &eventv1.Commit{}
		if err := proto.Unmarshal(commit, c); err != nil {
			t.Fatal(err)
		}
		for _, e := range c.Events {
			if r := e.GetRestoreReported(); r != nil {
				all = append(all, r)
			}
		}
	}); err != nil {
		t.Fatal(err)
	}

	return all
}

// An attacker with access to the disk puts back an older copy of the record, so that a decision disappears, or
// changes a byte and corrects every checksum. The next start is refused. If the operator accepts the loss, the record
// shows that permanently.
func TestStart_RefusesRolledBackRecord(t *testing.T) {
	t.Parallel()

	s := &starter{t, program(t).Path, 0}
	dir := t.TempDir()
	data, older := filepath.Join(dir, "data"), filepath.Join(dir, "older")
	s.start(data, "--demo").stop()
	s.must("cp", "-a", data, older)
	r := s.start(data)

	r.propose("parcheggio", "giardino")

	r.stop()
	last, err := history.ReadLast(filepath.Join(data, datadir.CheckpointsFolder))
	if err != nil || last == nil {
		t.Fatalf("last checkpoints = %v, %v; want some", last, err)
	}

	had := last.Of["dsm-esempio"]

	t.Run("an older copy", func(t *testing.T) {
		s := &starter{t, s.program, 0}
		copied := filepath.Join(dir, "rolled-back")
		s.must("cp", "-a", data, copied)
		s.must("rm", "-r", filepath.Join(copied, "log"), filepath.Join(copied, "views"))
		s.must("cp", "-a", filepath.Join(older, "log"), copied)
		s.expectRefusal(copied, "folder/log-shorter", "--accept-lost-log")
		s.start(copied, "--accept-lost-log").stop()
		s.start(copied).stop() // an accepted loss is not reported again

		if got := restoresIn(t, copied); len(got) != 1 || got[0].Kept != had.Size-2 || got[0].Checkpoint != had.Text {
			t.Errorf("restore entries = %v, want one that keeps %d commits and cites the checkpoint", got, had.Size-2)
		}
	})

	t.Run("an older copy that grew again", func(t *testing.T) {
		s := &starter{t, s.program, 0}
		copied := filepath.Join(dir, "grown")
		s.must("cp", "-a", older, copied)
		s.must("rm", "-r", filepath.Join(copied, datadir.CheckpointsFolder))
		s.must("cp", "-a", filepath.Join(older, datadir.CheckpointsFolder), copied)
		r := s.start(copied)

		r.propose("orto", "cucina", "sala")
		r.stop()
		s.must("rm", "-r", filepath.Join(copied, datadir.CheckpointsFolder))
		s.must("cp", "-a", filepath.Join(data, datadir.CheckpointsFolder), copied)
		s.expectRefusal(copied, "folder/log-changed", "--accept-lost-log")
		s.start(copied, "--accept-lost-log").stop()

		if got := restoresIn(t, copied); len(got) != 1 || got[0].Checkpoint != had.Text {
			t.Errorf("restore entries = %v, want one that cites the checkpoint", got)
		}
	})

	t.Run("the checkpoints are taken away too", func(t *testing.T) {
		s := &starter{t, s.program, 0}
		copied := filepath.Join(dir, "without")
		s.must("cp", "-a", older, copied)
		s.must("rm", "-r", filepath.Join(copied, datadir.CheckpointsFolder))
		s.start(copied).stop()
		if got := restoresIn(t, copied); len(got) != 1 || got[0].Kept != had.Size-2 || got[0].Checkpoint != "" {
			t.Errorf("restore entries = %v, want one that keeps %d commits and cites no checkpoint", got, had.Size-2)
		}
	})

	t.Run("the clock goes back and nothing is lost", func(t *testing.T) {
		s := &starter{t, s.program, 0}
		r := s.start(data, "--clock-behind", "9000h")
		r.propose("orto")
		r.stop()
		now, err := history.ReadLast(filepath.Join(data, datadir.CheckpointsFolder))
		if err != nil || now.Of["dsm-esempio"].Size != had.Size+1 || now.Of["dsm-esempio"].At.Before(had.At) {
			t.Errorf("checkpoints = %+v, %v; want one commit more than %+v, and no earlier time", now, err, had)
		}

		s.start(data).stop()
		if got := restoresIn(t, data); len(got) > 0 {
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
	s := &starter{t, program(t).Path, 0}
	data := filepath.Join(t.TempDir(), "data")
	s.start(data, "--demo").stop()
	s.must(
		"rm", "-r", filepath.Join(data, datadir.CheckpointsFolder),
		filepath.Join(data, datadir.KeysFolder, datadir.SigningKeyFile),
	)
	s.start(data).stop()

	last, err := history.ReadLast(filepath.Join(data, datadir.CheckpointsFolder))
	if err != nil || last == nil || last.Of["dsm-esempio"].Size == 0 || len(restoresIn(t, data)) > 0 {
		t.Errorf("checkpoints = %+v, %v; restore entries = %v; want a checkpoint and no entry", last, err, restoresIn(t, data))
	}
}
