package architecture

import (
	"regexp"
	"strings"
	"testing"
)

var (
	machineClock = regexp.MustCompile(`\btime\.(Now|Since|Until)\b|\btimestamppb\.Now\b`)
	// socketDeadline must follow the machine's clock, because the kernel does.
	socketDeadline = regexp.MustCompile(`Deadline\(.*time\.Now\(\)|WriteControl\(.*time\.Now\(\)`)
)

// machineClockUsers lists what else reads the machine's clock in the gateway, and why.
var machineClockUsers = map[string]string{
	"gateway.go":          "it is the default of Options.Clock",
	"requestlog.go":       "how long a request took",
	"edge/body.go":        "how long a body has waited for the budget",
	"edge/proxyfaults.go": "the pause between two warnings in the log",
	"live/freshness.go":   "how long the views have been silent",
	"live/hub.go":         "the pause between two warnings, and how long a topic has had no reader",
	"live/topic.go":       "the pauses between pushes, and how long a topic has had no reader",
}

func TestGatewayReadsOnlyItsOwnClock(t *testing.T) {
	t.Parallel()

	isUsed := map[string]bool{}
	for _, path := range projectFiles(t, ".go") {
		name, isGateway := strings.CutPrefix(path, "services/gateway/")
		isPage := strings.HasPrefix(path, "web/") || strings.HasPrefix(path, "pkg/formats/doc/")
		if !(isGateway || isPage) || isTest(path) {
			continue
		}

		user := ""
		for listed := range machineClockUsers {
			if strings.HasPrefix(name, listed) {
				user = listed
			}
		}

		for line := range strings.Lines(readFile(t, path)) {
			switch {
			case !machineClock.MatchString(line), socketDeadline.MatchString(line):
			case user != "":
				isUsed[user] = true
			default:
				t.Errorf("%s reads the machine's clock, want the gateway's Now: %s", path, strings.TrimSpace(line))
			}
		}
	}

	for user := range machineClockUsers {
		if !isUsed[user] {
			t.Errorf("%s no longer reads the machine's clock: remove it from machineClockUsers", user)
		}
	}
}

// machineDate matches a reading of the machine's clock that becomes a date, and not a timeout or a measurement.
var machineDate = regexp.MustCompile(`timestamppb\.(Now\(|New\(time\.Now)|Day\(time\.Now|` +
	`time\.Now\(\)(\.Add\([^()]*\))?\.(AddDate|Year|Format|Truncate|UTC|In)\(`)

// testsAtNoon matches the files of the tests whose servers have the clock of package testclock.
var testsAtNoon = regexp.MustCompile(`^(tests/(meetings|privacy|publishing|systemtest)/|(services/gateway|web)/.*_test\.go$)`)

func TestTestsTakeDatesFromTheirServers(t *testing.T) {
	t.Parallel()

	for _, path := range projectFiles(t, ".go") {
		source := readFile(t, path)
		usesBenchmarkServer := strings.Contains(source, "bench.OpenDepartment(") // which keeps the machine's clock
		if found := machineDate.FindString(source); found != "" && testsAtNoon.MatchString(path) && !usesBenchmarkServer {
			t.Errorf("%s takes a date from the machine with %s, want testclock.Now", path, found)
		}
	}
}

func TestBrowserTestsTakeDatesFromTheirClock(t *testing.T) {
	t.Parallel()

	// A function that runs in a page reads the page's clock, which is right, and writes globalThis.Date to say so.
	machineTime := regexp.MustCompile(`[^.\w]Date\.now\(\)|new Date\(\)`)
	for _, path := range projectFiles(t, ".mjs") {
		name, isBrowserTest := strings.CutPrefix(path, "web/client/e2e/")
		if isBrowserTest && name != "clock.mjs" && name != "tavolo.mjs" && machineTime.MatchString(readFile(t, path)) {
			t.Errorf("%s reads the machine's clock, want that of clock.mjs", path)
		}
	}
}

func TestNoTextHasTheMachinesTimeZone(t *testing.T) {
	t.Parallel()

	machineZone := regexp.MustCompile(`\.Local\(\)\.Format\(|\btime\.Local\b`)
	for _, path := range projectFiles(t, ".go") {
		if !isTest(path) && machineZone.MatchString(readFile(t, path)) {
			t.Errorf("%s uses the machine's time zone, want that of package italy", path)
		}
	}
}
