package monitor

import (
	"slices"
	"testing"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/ops/health"
)

// The operator gets one e-mail about a problem, another one each week while it lasts, and one at once when it returns.
func TestAlerts_ReportEachProblemOnce(t *testing.T) {
	t.Parallel()

	const day = 24 * time.Hour
	start := time.Date(2026, 12, 21, 3, 0, 0, 0, time.UTC)
	noProblem := func(*health.State) {}
	failBackup := func(state *health.State) { state.BackupFailed = state.At }

	log := alertLog{}
	for _, step := range []struct {
		after  time.Duration
		change func(*health.State)
		want   []string
	}{
		{0, noProblem, nil},
		{time.Hour, failBackup, []string{"upkeep/backup-failed"}},
		{2 * time.Hour, failBackup, nil},
		{3 * time.Hour, func(state *health.State) {
			failBackup(state)
			state.Certificate = state.At.Add(day)
			state.Disk.Low = decider.Refuse("folder/disk-low", "megabytes", "900")
		}, []string{"folder/disk-low", "upkeep/certificate-ends"}},
		{9 * day, failBackup, []string{"upkeep/backup-failed"}},
		{10 * day, noProblem, nil},
		{11 * day, failBackup, []string{"upkeep/backup-failed"}},
	} {
		now := start.Add(step.after)
		state := health.State{
			At: now, Since: start, Backup: now.Add(-time.Hour), Drill: now.Add(-time.Hour),
			Disk: health.Disk{Free: 1 << 40, Whole: 1 << 41},
		}
		step.change(&state)

		problems, updated := log.due(state)
		log = parseAlertLog(updated.String())

		var got []string
		for _, problem := range problems {
			got = append(got, problem.Says.Code)
		}
		if !slices.Equal(got, step.want) {
			t.Errorf("alerts after %v = %v, want %v", step.after, got, step.want)
		}
	}
}
