package health_test

import (
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/ops/health"
	"tavolo/pkg/text/catalogue"
)

const day = 24 * time.Hour

var now = time.Date(2026, 12, 20, 12, 0, 0, 0, time.UTC)

func healthyState() health.State {
	return health.State{
		At: now, Since: now.Add(-400 * day), Disk: health.Disk{Free: 800 << 30, Whole: 1000 << 30},
		Backup: now.Add(-9 * time.Hour), Drill: now.Add(-30 * day),
		Mail: health.Mail{Set: true, Sent: now.Add(-time.Hour)}, Certificate: now.Add(80 * day),
	}
}

func TestTodo_ReportsProblems(t *testing.T) {
	t.Parallel()

	type state = health.State
	for _, tc := range []struct {
		name   string
		change func(*state)
		todo   string // the code of the only problem, "" for none
	}{
		{"healthy", func(*state) {}, ""},
		{"full disk", func(s *state) { s.Refused = decider.Refuse("eventlog/no-room") }, "eventlog/no-room"},
		{"low disk", func(s *state) { s.Disk.Low = decider.Refuse("folder/disk-low", "megabytes", "900") },
			"folder/disk-low"},
		{"disk lasts a month", func(s *state) { s.Disk.Lasts = 30 * day }, "upkeep/disk-soon"},
		{"disk lasts a year", func(s *state) { s.Disk.Lasts = 365 * day }, ""},
		{"log on another machine", func(s *state) { s.Disk = health.Disk{} }, ""},
		{"clock behind", func(s *state) { s.ClockBehind = time.Hour }, "gateway/clock-behind"},
		{"stalled views", func(s *state) { s.ViewsBehind = time.Hour }, "upkeep/views-behind"},
		{"rebuilding views", func(s *state) { s.ViewsBehind = time.Minute }, ""},
		{"old backup", func(s *state) { s.Backup = now.Add(-5 * day) }, "upkeep/backup-old"},
		{"failed backup", func(s *state) { s.BackupFailed = now }, "upkeep/backup-failed"},
		{"no backup", func(s *state) { s.Backup = time.Time{} }, "upkeep/backup-none"},
		{"new installation", func(s *state) { s.Backup, s.Drill, s.Since = time.Time{}, time.Time{}, now.Add(-time.Hour) },
			""},
		{"no drill", func(s *state) { s.Drill = time.Time{} }, "upkeep/drill-none"},
		{"old drill", func(s *state) { s.Drill = now.Add(-300 * day) }, "upkeep/drill-old"},
		{"mail fails", func(s *state) { s.Mail.Failed = now }, "upkeep/mail-failed"},
		{"mail recovered", func(s *state) { s.Mail.Failed = now.Add(-2 * time.Hour) }, ""},
		{"mail refused", func(s *state) { s.Mail.Answer = "553 5.7.1" }, "upkeep/mail-refused"},
		{"two mistyped addresses", func(s *state) { s.Mail.UnknownRecipients = 2 }, ""},
		{"typos among sent e-mails", func(s *state) { s.Mail.RefusedRecipients = 5 }, ""},
		{"no recipient known", func(s *state) { s.Mail.UnknownRecipients = 3 }, "upkeep/mail-unknown"},
		{"push works", func(s *state) { s.Push.Sent = now }, ""},
		{"push fails", func(s *state) { s.Push.Failed = now }, "upkeep/push-failed"},
		{"push refused", func(s *state) { s.Push.Answer = "403" }, "upkeep/push-refused"},
		{"no mail", func(s *state) { s.Mail = health.Mail{} }, ""},
		{"certificate expires", func(s *state) { s.Certificate = now.Add(3 * day) }, "upkeep/certificate-ends"},
		{"witnessed record changed", func(s *state) { s.Witness = health.Witness{Kept: 3, Broken: 1, Oldest: now} },
			"upkeep/witness-broken"},
		{"witnessed record stale", func(s *state) { s.Witness = health.Witness{Kept: 3, Oldest: now.Add(-90 * day)} },
			"upkeep/witness-silent"},
		{"witnessed records current", func(s *state) { s.Witness = health.Witness{Kept: 3, Oldest: now} }, ""},
		{"many open pages", func(s *state) { s.Pages = 0.85 }, "upkeep/pages-many"},
		{"cluster server down", func(s *state) { s.ServerAway = true }, "upkeep/server-away"},
		{"cluster with one copy", func(s *state) { s.SingleCopy = true }, "upkeep/single-copy"},
		{"no certificate", func(s *state) { s.Certificate = time.Time{} }, ""},
	} {
		s := healthyState()
		tc.change(&s)
		var todo []string
		for _, m := range s.Todo() {
			todo = append(todo, m.Says.Code)
		}

		if !slices.Equal(todo, strings.Fields(tc.todo)) {
			t.Errorf("%s: Todo() = %q, want %q", tc.name, todo, tc.todo)
		}

		for _, m := range s.RunChecks() {
			if !slices.Contains(catalogue.Codes("it"), m.Says.Code) {
				t.Errorf("%s: the catalogue has no sentence for %s", tc.name, m.Says.Code)
			}
		}
	}
}

// If the free space shrinks by the same amount every day, the prediction is the remaining space divided by that
// amount. A second entry on the same day changes nothing.
func TestLasts_ExtrapolatesDailyUse(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		dailyUse, days := rapid.Uint64Range(1<<20, 1<<30).Draw(t, "each"), rapid.IntRange(6, 90).Draw(t, "days")
		remaining := dailyUse * rapid.Uint64Range(1, 2000).Draw(t, "left")
		var history health.Rooms
		start := now.Truncate(day)

		for i := range days {
			free := remaining + dailyUse*uint64(days-i)
			history, _ = health.ReadRooms(history.String()).With(start.Add(time.Duration(i)*day), free)
			again, added := history.With(start.Add(time.Duration(i)*day+time.Hour), 0)
			if added || len(again) != len(history) {
				t.Fatalf("With on the same day = %d days, %t; want %d, false", len(again), added, len(history))
			}
		}

		got, want := history.TimeUntilFull(start.Add(time.Duration(days)*day), remaining),
			time.Duration(remaining/dailyUse)*day
		if got < want-day || got > want+day {
			t.Fatalf("Lasts() = %v, want %v", got, want)
		}
		if got := history.TimeUntilFull(start.Add(time.Duration(days)*day), remaining+dailyUse*uint64(days)); got != 0 {
			t.Fatalf("Lasts() without shrinking space = %v, want 0", got)
		}
	})
}

func TestLasts_NeedsEnoughDays(t *testing.T) {
	t.Parallel()
	history, _ := health.Rooms(nil).With(now.Add(-2*day), 900<<30)
	if lasts := history.TimeUntilFull(now, 800<<30); lasts != 0 {
		t.Errorf("Lasts() after two days = %v, want 0", lasts)
	}
	if got := health.ReadRooms("2026-12-20 x\nnonsense\n2026-12-19 5\n2026-12-18 7\n"); len(got) != 1 || got[0].Free != 5 {
		t.Errorf("ReadRooms() = %v, want only the day with 5 bytes", got)
	}
}

// allowedMetric matches all permitted gauges of /metrics. A new one must reveal nothing about people, groups or
// departments, so only failing checks have labels.
var allowedMetric = regexp.MustCompile(`^(tavolo_(todo|recording|disk_free_bytes|disk_size_bytes|disk_lasts_seconds|` +
	`clock_behind_seconds|views_behind_seconds|backup_timestamp_seconds|restore_drill_timestamp_seconds|` +
	`mail_failing|push_failing|witness_broken|pages_used_ratio|certificate_expires_timestamp_seconds)|` +
	`tavolo_check_failing\{check="[a-z]+",code="[a-z]+/[a-z-]+"\}|` +
	`process_(cpu_seconds_total|max_fds|open_fds|resident_memory_bytes|start_time_seconds|virtual_memory_bytes|` +
	`virtual_memory_max_bytes|network_(receive|transmit)_bytes_total)) [0-9.e+-]+$`)

func TestMetrics_HaveAllowedNamesAndLabels(t *testing.T) {
	t.Parallel()

	s := healthyState()
	s.Disk.Lasts, s.Witness.Kept = 30*day, 1
	w := httptest.NewRecorder()
	health.NewRequests().Metrics(func() health.State { return s }).ServeHTTP(w, httptest.NewRequest("GET", "/metrics", nil))

	lines := 0
	for _, line := range regexp.MustCompile(`(?m)^[^#].*$`).FindAllString(w.Body.String(), -1) {
		if lines++; !allowedMetric.MatchString(line) {
			t.Errorf("got the line %q, want only allowed metrics and labels", line)
		}
	}

	if lines < 15 || !regexp.MustCompile(`(?m)^tavolo_disk_lasts_seconds 2.592e\+06$`).MatchString(w.Body.String()) {
		t.Errorf("got %d metrics, want at least 15 and a disk that lasts 2.592e+06 s:\n%s", lines, w.Body)
	}
}
