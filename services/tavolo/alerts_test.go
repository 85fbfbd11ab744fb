package main

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"tavolo/pkg/datadir"
	"tavolo/pkg/decider"
	"tavolo/pkg/upkeep"
)

// The operator gets one e-mail about a problem, another one each week while it lasts, and one at once when it returns.
func TestAlerts_ReportEachProblemOnce(t *testing.T) {
	t.Parallel()

	start := time.Date(2026, 12, 21, 3, 0, 0, 0, time.UTC)
	reported := alerts{}
	for _, c := range []struct {
		after  time.Duration
		change func(*upkeep.State)
		want   []string
	}{
		{0, func(*upkeep.State) {}, nil},
		{time.Hour, func(s *upkeep.State) { s.BackupFailed = s.At }, []string{"upkeep/backup-failed"}},
		{2 * time.Hour, func(s *upkeep.State) { s.BackupFailed = s.At }, nil},
		{3 * time.Hour, func(s *upkeep.State) {
			s.BackupFailed, s.Certificate = s.At, s.At.Add(24*time.Hour)
			s.Disk.Low = decider.Refuse("folder/disk-low", "megabytes", "900")
		}, []string{"folder/disk-low", "upkeep/certificate-ends"}},
		{9 * 24 * time.Hour, func(s *upkeep.State) { s.BackupFailed = s.At }, []string{"upkeep/backup-failed"}},
		{10 * 24 * time.Hour, func(*upkeep.State) {}, nil},
		{11 * 24 * time.Hour, func(s *upkeep.State) { s.BackupFailed = s.At }, []string{"upkeep/backup-failed"}},
	} {
		at := start.Add(c.after)
		s := upkeep.State{
			At: at, Since: start, Backup: at.Add(-time.Hour), Drill: at.Add(-time.Hour),
			Disk: upkeep.Disk{Free: 1 << 40, Whole: 1 << 41},
		}
		c.change(&s)
		problems, next := reported.due(s)
		var got []string

		for _, m := range problems {
			got = append(got, m.Says.Code)
		}

		if !slices.Equal(got, c.want) {
			t.Errorf("after %v: %v, want %v", c.after, got, c.want)
		}

		reported = readAlerts(next.String())
	}
}

// A nightly backup fails because its disk is full of other files. The status page and the e-mail say so the same night.
func TestBackup_NotesFailure(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	data := filepath.Join(dir, "data")
	if err := writeNote(data, "anything", "x"); err != nil {
		t.Fatal(err)
	}
	if err := writeNote(filepath.Join(data, datadir.FilesFolder), "photo", "x"); err != nil {
		t.Fatal(err)
	}

	// /dev/null is no folder, so nothing can be written below it.
	status, said := runCommand(
		"backup", "--data", data, "--to", "/dev/null/record", "--keys-to", filepath.Join(dir, "keys"),
	)
	if status == 0 || readTimeNote(data, backupFailedNote).IsZero() || !strings.Contains(said, "/dev/null") {
		t.Errorf("%d %s, noted %v", status, said, readTimeNote(data, backupFailedNote))
	}
}
