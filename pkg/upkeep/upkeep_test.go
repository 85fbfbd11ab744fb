package upkeep_test

import (
	"net/http/httptest"
	"regexp"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"tavolo/pkg/catalogue"
	"tavolo/pkg/decider"
	"tavolo/pkg/upkeep"
)

const day = 24 * time.Hour

var now = time.Date(2026, 12, 20, 12, 0, 0, 0, time.UTC)

// well returns the state of a server that needs no attention.
func well() upkeep.State {
	return upkeep.State{At: now, Since: now.Add(-400 * day), Disk: upkeep.Disk{Free: 800 << 30, Whole: 1000 << 30}, Backup: now.Add(-9 * time.Hour), Drill: now.Add(-30 * day),
		Mail: upkeep.Mail{Set: true, Sent: now.Add(-time.Hour)}, Certificate: now.Add(80 * day)}
}

func TestTodo_ReportsProblems(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		change func(*upkeep.State)
		todo   []string
	}{
		"nothing":                       {func(*upkeep.State) {}, nil},
		"a full disk":                   {func(s *upkeep.State) { s.Refused = decider.Refuse("eventlog/no-room") }, []string{"eventlog/no-room"}},
		"a disk that is filling up":     {func(s *upkeep.State) { s.Disk.Low = decider.Refuse("folder/disk-low", "megabytes", "900") }, []string{"folder/disk-low"}},
		"a disk that lasts a month":     {func(s *upkeep.State) { s.Disk.Lasts = 30 * day }, []string{"upkeep/disk-soon"}},
		"a disk that lasts a year":      {func(s *upkeep.State) { s.Disk.Lasts = 365 * day }, nil},
		"a log elsewhere":               {func(s *upkeep.State) { s.Disk = upkeep.Disk{} }, nil},
		"a clock that is behind":        {func(s *upkeep.State) { s.ClockBehind = time.Hour }, []string{"gateway/clock-behind"}},
		"views that stand still":        {func(s *upkeep.State) { s.ViewsBehind = time.Hour }, []string{"upkeep/views-behind"}},
		"views that are made anew":      {func(s *upkeep.State) { s.ViewsBehind = time.Minute }, nil},
		"no backup since Tuesday":       {func(s *upkeep.State) { s.Backup = now.Add(-5 * day) }, []string{"upkeep/backup-old"}},
		"a backup that failed":          {func(s *upkeep.State) { s.BackupFailed = now }, []string{"upkeep/backup-failed"}},
		"never a backup":                {func(s *upkeep.State) { s.Backup = time.Time{} }, []string{"upkeep/backup-none"}},
		"a new installation":            {func(s *upkeep.State) { s.Backup, s.Drill, s.Since = time.Time{}, time.Time{}, now.Add(-time.Hour) }, nil},
		"a backup that was never tried": {func(s *upkeep.State) { s.Drill = time.Time{} }, []string{"upkeep/drill-none"}},
		"a trial of last year":          {func(s *upkeep.State) { s.Drill = now.Add(-300 * day) }, []string{"upkeep/drill-old"}},
		"letters that do not go out":    {func(s *upkeep.State) { s.Mail.Failed = now }, []string{"upkeep/mail-failed"}},
		"letters that go out again":     {func(s *upkeep.State) { s.Mail.Failed = now.Add(-2 * time.Hour) }, nil},
		"letters that a server refuses": {func(s *upkeep.State) {
			s.Mail.Answer = "553 5.7.1"
		}, []string{"upkeep/mail-refused"}},
		"notices that go out":        {func(s *upkeep.State) { s.Push.Sent = now }, nil},
		"notices that do not go out": {func(s *upkeep.State) { s.Push.Failed = now }, []string{"upkeep/push-failed"}},
		"notices that are refused":   {func(s *upkeep.State) { s.Push.Answer = "403" }, []string{"upkeep/push-refused"}},
		"no mail":                    {func(s *upkeep.State) { s.Mail = upkeep.Mail{} }, nil},
		"a certificate that ends": {func(s *upkeep.State) {
			s.Certificate = now.Add(3 * day)
		}, []string{"upkeep/certificate-ends"}},
		"a record that was changed": {func(s *upkeep.State) {
			s.Witness = upkeep.Witness{Kept: 3, Broken: 1, Oldest: now}
		}, []string{"upkeep/witness-broken"}},
		"a department that is silent": {func(s *upkeep.State) {
			s.Witness = upkeep.Witness{Kept: 3, Oldest: now.Add(-90 * day)}
		}, []string{"upkeep/witness-silent"}},
		"records that go on":              {func(s *upkeep.State) { s.Witness = upkeep.Witness{Kept: 3, Oldest: now} }, nil},
		"many open pages":                 {func(s *upkeep.State) { s.Pages = 0.85 }, []string{"upkeep/pages-many"}},
		"a server of the cluster is away": {func(s *upkeep.State) { s.ServerAway = true }, []string{"upkeep/server-away"}},
		"a cluster with one copy":         {func(s *upkeep.State) { s.SingleCopy = true }, []string{"upkeep/single-copy"}},
		"a standby that is away":          {func(s *upkeep.State) { s.Standby.Set = true }, []string{"upkeep/standby-away"}},
		"a complete standby":              {func(s *upkeep.State) { s.Standby = upkeep.Standby{Set: true, Complete: true} }, nil},
		"no certificate":                  {func(s *upkeep.State) { s.Certificate = time.Time{} }, nil},
	} {
		s := well()
		c.change(&s)
		var todo []string
		for _, m := range s.Todo() {
			todo = append(todo, m.Says.Code)
		}

		if !slices.Equal(todo, c.todo) {
			t.Errorf("%s: %v, want %v", name, todo, c.todo)
		}

		for _, m := range s.Matters() {
			if !slices.Contains(catalogue.Codes("it"), m.Says.Code) {
				t.Errorf("%s: there is no sentence for %s", name, m.Says.Code)
			}
		}
	}
}

// If the free space shrinks by the same amount every day, the prediction is the remaining space divided by that
// amount. A second entry on the same day changes nothing.
func TestLasts_ExtrapolatesDailyUse(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		each, days := rapid.Uint64Range(1<<20, 1<<30).Draw(t, "each"), rapid.IntRange(6, 90).Draw(t, "days")
		left := each * rapid.Uint64Range(1, 2000).Draw(t, "left")
		var all upkeep.Rooms
		start := now.Truncate(day)

		for i := range days {
			free := left + each*uint64(days-i)
			all, _ = upkeep.ReadRooms(all.String()).With(start.Add(time.Duration(i)*day), free)
			if again, more := all.With(start.Add(time.Duration(i)*day+time.Hour), 0); more || len(again) != len(all) {
				t.Fatal("a day was noted twice")
			}
		}

		got, want := all.Lasts(start.Add(time.Duration(days)*day), left), time.Duration(left/each)*day
		if got < want-day || got > want+day {
			t.Fatalf("%v, want %v", got, want)
		}
		if all.Lasts(start.Add(time.Duration(days)*day), left+each*uint64(days)) != 0 {
			t.Fatal("it did not get less")
		}
	})
}

func TestLasts_NeedsEnoughDays(t *testing.T) {
	t.Parallel()
	all, _ := upkeep.Rooms(nil).With(now.Add(-2*day), 900<<30)
	if lasts := all.Lasts(now, 800<<30); lasts != 0 {
		t.Error(lasts)
	}
	if got := upkeep.ReadRooms("2026-12-20 x\nnonsense\n2026-12-19 5\n2026-12-18 7\n"); len(got) != 1 || got[0].Free != 5 {
		t.Error(got)
	}
}

// allowed matches all permitted lines of /metrics. A new metric must reveal nothing about people, groups or
// departments, so labels are forbidden.
var allowed = regexp.MustCompile(`^(tavolo_(todo|recording|disk_free_bytes|disk_size_bytes|disk_lasts_seconds|clock_behind_seconds|views_behind_seconds|backup_timestamp_seconds|restore_drill_timestamp_seconds|` +
	`mail_failing|push_failing|witness_broken|pages_used_ratio|certificate_expires_timestamp_seconds)|process_(cpu_seconds_total|max_fds|open_fds|resident_memory_bytes|start_time_seconds|virtual_memory_bytes|virtual_memory_max_bytes|network_(receive|transmit)_bytes_total)) [0-9.e+-]+$`)

func TestMetrics_HaveAllowedNamesAndNoLabels(t *testing.T) {
	t.Parallel()

	s := well()
	s.Disk.Lasts, s.Witness.Kept = 30*day, 1
	w := httptest.NewRecorder()
	upkeep.Metrics(func() upkeep.State { return s }).ServeHTTP(w, httptest.NewRequest("GET", "/metrics", nil))
	lines := 0

	for _, line := range regexp.MustCompile(`(?m)^[^#].*$`).FindAllString(w.Body.String(), -1) {
		if lines++; !allowed.MatchString(line) {
			t.Errorf("%q is not allowed", line)
		}
	}

	if lines < 15 || !regexp.MustCompile(`(?m)^tavolo_disk_lasts_seconds 2.592e\+06$`).MatchString(w.Body.String()) {
		t.Errorf("%d figures:\n%s", lines, w.Body)
	}
}
