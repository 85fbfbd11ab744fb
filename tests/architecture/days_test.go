package architecture

import (
	"regexp"
	"strings"
	"testing"
)

var (
	// dayOutsideItaly finds code that takes a day in UTC, or in whatever zone a time happens to have.
	dayOutsideItaly = regexp.MustCompile(`Format\(time\.DateOnly\)|[a-zA-Z], (err|_) :?= time\.Parse\(time\.DateOnly|` +
		`Truncate\((day|24 \* time\.Hour)\)|toISOString\(\)\.slice\(0, 10\)|\.[gs]et(UTC)?(FullYear|Month|Date|Day)\(`)
	dayInItaly = regexp.MustCompile(`\.In\((italy\.|doc\.)?(Zone|Rome)\)\.Format\(`)
)

// otherDayUsers lists what has days of its own, and why. A name that ends in a slash is a folder.
var otherDayUsers = map[string]string{
	"pkg/ops/health/room.go":               "measurements of the disk that are 24 hours apart, and are never shown",
	"cmd/tavolo/sampledata/":               "invented dates",
	"cmd/tavolo/bench/":                    "invented dates",
	"cmd/tavolo/demo/":                     "invented dates",
	"pkg/formats/minutesdraft/":            "dates in a document's text, without a time",
	"pkg/formats/minutesfile/keys_time.go": "dates in a file's text, without a time",
	"pkg/formats/minutesfile/values.go":    "dates in a file's text, without a time",
	"web/client/src/preparing/repeat.ts":   "arithmetic on dates without a time",
	"services/people/internal/notify/":     "midnight in UTC is part of the keys of reminders that were sent",
	"cmd/tavolo/node/date.go":              "--confirm-date also takes what date(1) prints",
}

func TestDaysAreTakenInItaly(t *testing.T) {
	t.Parallel()

	isListed := func(path string) bool {
		for listed := range otherDayUsers {
			if strings.HasPrefix(path, listed) {
				return true
			}
		}
		return false
	}

	for _, path := range projectFiles(t, ".go", ".ts", ".tsx") {
		if isTest(path) || strings.HasPrefix(path, "tests/") || strings.HasSuffix(path, ".test.ts") || isListed(path) {
			continue
		}
		for line := range strings.Lines(readFile(t, path)) {
			if dayOutsideItaly.MatchString(line) && !dayInItaly.MatchString(line) {
				t.Errorf("%s takes a day outside Italy, want package italy or record/weekday.ts: %s", path, strings.TrimSpace(line))
			}
		}
	}
}
