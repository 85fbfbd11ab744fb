package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"tavolo/pkg/sample"
)

// This benchmark measures every screen and feed of one department after ten years of history. The floor (baseline) is
// the same screen after one year. Both histories end with the same meetings. Both servers run at the same time and get
// each request in turn, so that other work on the machine slows them alike.

var (
	longYears     = 10 // the length of the long history, which is compared with one year
	historyGroups = 10 // groups in the generated department
	historyMonths = 12 // monthly meetings per group and year
)

// loadsPerRound is how many times a screen is loaded from each server per round. With several loads, the median is not
// affected by a garbage collection or a background task.
const loadsPerRound = 5

// mainLoadsPerRound is like loadsPerRound, for the most used screens. It is higher because the time of a single load
// varies by 25 %, which would hide a slowdown of 10 %.
var mainLoadsPerRound = 50

// coldFeedEntries is the number of feed entries that are requested to measure a feed with empty caches. It is slightly
// less than one year's entries, so that even the short history has enough.
const coldFeedEntries = 300

// slowScreenMillis is the processor time above which a screen counts as slow. A slow screen is loaded only once per
// round.
const slowScreenMillis = 100

// screenCost is the cost of one screen on one server.
type screenCost struct {
	firstMillis float64   // processor time of the first load, in ms
	warmMillis  []float64 // processor time of each later load, in ms
	bytes       int       // the uncompressed size of the responses
}

// benchYears measures each screen whose name contains nameFilter, in a department with a long history. The floor
// (baseline) is the same screen with one year of history. The figures are sorted by their ratio, worst first, except
// that reports and exports come last.
func benchYears(
	ctx context.Context, p Program, dir string, rounds int, nameFilter string, progress io.Writer,
) (figures []Figure, err error) {
	var departments [2]*Department
	var importMillisPerMeeting [2]float64
	for i, years := range []int{1, longYears} {
		history := sample.History{
			Years: years, Groups: historyGroups, Months: historyMonths, Seed: 1, LastYear: time.Now().Year() - 1,
		}
		d, openErr := OpenDepartment(ctx, p, filepath.Join(dir, fmt.Sprint("years-", i)), history, progress)
		if openErr != nil {
			return nil, openErr
		}
		defer func() { err = errors.Join(err, d.Close()) }()

		meetingCount := years * historyGroups * historyMonths
		departments[i], importMillisPerMeeting[i] = d, d.ImportMillis/float64(meetingCount)
		waitUntilIdle(ctx)
	}

	stopProfile, err := startProfile("years")
	if err != nil {
		return nil, err
	}
	figures, err = compareScreens(ctx, departments, rounds, nameFilter, progress)

	importFigure := compareToFloor("importing, for each meeting", "ms", "about 1 of the floor",
		fmt.Sprintf("processor time; floor: after one year, ours: after %d", longYears),
		importMillisPerMeeting[:1], importMillisPerMeeting[1:])
	return append(figures, importFigure), errors.Join(err, stopProfile())
}

// compareScreens measures each screen in two departments: the first has a short history, and the second a long one. It
// writes to progress which screens it skips and why, and fails if any other screen cannot be loaded.
func compareScreens(
	ctx context.Context, departments [2]*Department, rounds int, nameFilter string, progress io.Writer,
) ([]Figure, error) {
	shortScreens, shortErr := departments[0].Screens()
	longScreens, longErr := departments[1].Screens()
	if err := cmp.Or(shortErr, longErr); err != nil {
		return nil, err
	}

	var pages, reports []Figure
	coldFeedName := fmt.Sprintf("%d entries of the Atom feed, first after a start", coldFeedEntries)
	if strings.Contains(coldFeedName, nameFilter) {
		figure, err := compareColdFeeds(ctx, departments, coldFeedName)
		if err != nil {
			return nil, fmt.Errorf("measure the Atom feed with empty caches: %w", err)
		}
		pages = append(pages, figure)
	}

	for i, screen := range longScreens {
		if !strings.Contains(screen.Name, nameFilter) {
			continue
		}

		if reason := screen.WhyUnloadable(); reason != "" {
			_, _ = fmt.Fprintf(progress, "not measured: %s: %s\n", screen.Name, reason)
			continue
		}

		costs, err := measureScreen(ctx, departments, [2]*Screen{&shortScreens[i], &longScreens[i]}, rounds)
		switch {
		case err != nil:
			return nil, fmt.Errorf("measure load time of screen %q: %w", screen.Name, err)
		case screen.CoversHistory:
			reports = append(reports, compareCosts(screen.Name, "linear", costs[0], costs[1]))
		default:
			pages = append(pages, compareCosts(screen.Name, "< 20 ms", costs[0], costs[1]))
		}
	}

	worstFirst := func(a, b Figure) int { return cmp.Or(cmp.Compare(b.Ratio, a.Ratio), cmp.Compare(a.What, b.What)) }
	slices.SortFunc(pages, worstFirst)
	slices.SortFunc(reports, worstFirst)

	return append(pages, reports...), nil
}

// compareColdFeeds times the first load of a feed, with a long history and with a short one. The short history is the
// floor (baseline). It must run before any other feed is loaded, because all feeds share a cache of entries.
func compareColdFeeds(ctx context.Context, departments [2]*Department, name string) (Figure, error) {
	request := pageRequest{path: fmt.Sprint("/public/feed.atom?limit=", coldFeedEntries)}
	feed := Screen{readers: []Reader{Anyone}, requests: []pageRequest{request}}
	const warmRounds = 0 // only the first load matters
	costs, err := measureScreen(ctx, departments, [2]*Screen{&feed, &feed}, warmRounds)
	if err != nil {
		return Figure{}, err
	}

	const target, note = "about 1 of the floor", "one load"
	short, long := costs[0].firstMillis, costs[1].firstMillis
	return compareToFloor(name, "ms", target, note, []float64{short}, []float64{long}), nil
}

// measureScreen measures the processor time of a screen in two departments, one with a short history (index 0) and one
// with a long history (index 1). It loads the screen once with cold caches, and then several times per round.
func measureScreen(
	ctx context.Context, departments [2]*Department, screens [2]*Screen, rounds int,
) (costs [2]screenCost, err error) {
	warmLoads := rounds * loadsPerRound
	if screens[0].isMain && !screens[0].CoversHistory { // a much-used screen that is cheap to load gets more samples
		warmLoads = rounds * mainLoadsPerRound
	}

	for load := range 1 + warmLoads {
		if load > rounds && median(costs[1].warmMillis) > slowScreenMillis {
			break // for a slow screen, one load per round is enough
		}

		for turn := range departments {
			i := (load + turn) % len(departments) // alternate which department goes first
			before := ownProcessorTime()
			loaded, err := departments[i].Load(ctx, screens[i])
			if err != nil {
				return costs, err
			}

			millis := ownProcessorTime() - before
			if load == 0 {
				costs[i].firstMillis = millis
			} else {
				costs[i].warmMillis, costs[i].bytes = append(costs[i].warmMillis, millis), loaded.Bytes
			}
		}
	}

	return costs, nil
}

// ownProcessorTime returns the processor time that this process has used so far, in ms. Unlike processorTime, it has a
// resolution of microseconds.
func ownProcessorTime() float64 {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage) // fails only for invalid arguments
	return float64(usage.Utime.Nano()+usage.Stime.Nano()) / float64(time.Millisecond)
}

// compareCosts returns the result row that compares a screen's cost after a long history with its cost after a short
// history, which is the floor (baseline).
func compareCosts(name, target string, short, long screenCost) Figure {
	sizeRatio := float64(long.bytes) / float64(max(short.bytes, 1))
	note := fmt.Sprintf("%.1f to %.1f KB, ratio %.2f; first %s to %s ms",
		float64(short.bytes)/1024, float64(long.bytes)/1024, sizeRatio,
		formatNumber(short.firstMillis), formatNumber(long.firstMillis))
	return compareToFloor(name, "ms", target, note, short.warmMillis, long.warmMillis)
}
