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

	"tavolo/cmd/tavolo/sampledata"
)

// This benchmark measures every resource and feed of one department after ten years of history. The baseline (printed
// as "floor") is the same resource after one year. Both histories end with the same meetings. Both servers run at the
// same time and get each request in turn, so that other work on the machine slows them alike.

var (
	longHistoryYears = 10
	historyGroups    = 10
	meetingsPerYear  = 12
)

// loadsPerRound is how many times a resource is loaded from each server per round. With several loads, the median is
// not affected by a garbage collection or a background task.
const loadsPerRound = 5

// mainLoadsPerRound is like loadsPerRound, for the most used resources. It is higher because the time of a single load
// varies by 25 %, which would hide a slowdown of 10 %.
var mainLoadsPerRound = 50

// coldFeedEntries is the number of feed entries that are requested to measure a feed with empty caches. It is slightly
// less than one year's entries, so that even the short history has enough.
const coldFeedEntries = 300

// slowResourceMillis is the processor time, in ms, above which a page counts as slow. The benchmark loads a slow page
// fewer times.
const slowResourceMillis = 100

// resourceCost holds the processor time and the response size for loading one resource from one server.
type resourceCost struct {
	coldMillis float64   // processor time of the first load, in ms
	warmMillis []float64 // processor time of each later load, in ms
	bytes      int       // the uncompressed size of the responses
}

// The floor (baseline) is the same resource with one year of history. The rows are sorted by their ratio, worst first,
// except that reports and exports come last.
func benchYears(
	ctx context.Context, p Program, dir string, rounds int, nameFilter string, progress io.Writer,
) (rows []ResultRow, err error) {
	var departments [2]*DepartmentServer
	var importMillisPerMeeting [2]float64
	for i, years := range []int{1, longHistoryYears} {
		history := sampledata.History{
			Years: years, Groups: historyGroups, Months: meetingsPerYear, Seed: 1, LastYear: time.Now().Year() - 1,
		}
		d, openErr := OpenDepartment(ctx, p, filepath.Join(dir, fmt.Sprint("years-", i)), history, progress)
		if openErr != nil {
			return nil, openErr
		}
		defer func() { err = errors.Join(err, d.Close()) }()

		meetingCount := years * historyGroups * meetingsPerYear
		departments[i], importMillisPerMeeting[i] = d, d.ImportMillis/float64(meetingCount)
		waitUntilIdle(ctx)
	}

	stopProfile, err := startProfile("years")
	if err != nil {
		return nil, err
	}
	rows, err = compareResources(ctx, departments, rounds, nameFilter)

	// Importing a meeting should take about as long with a long history as with a short one (the "floor").
	importTimeRow := compareToBaseline("importing, for each meeting", "ms", "about 1 of the floor",
		fmt.Sprintf("processor time; floor: after one year, ours: after %d", longHistoryYears),
		importMillisPerMeeting[:1], importMillisPerMeeting[1:])
	return append(rows, importTimeRow), errors.Join(err, stopProfile())
}

// compareResources allows reports a time linear in the history, and all other resources 20 ms. It fails if a resource
// cannot be loaded.
func compareResources(
	ctx context.Context, departments [2]*DepartmentServer, rounds int, nameFilter string,
) ([]ResultRow, error) {
	shortHistoryResources, shortErr := departments[0].Resources()
	longHistoryResources, longErr := departments[1].Resources()
	if err := cmp.Or(shortErr, longErr); err != nil {
		return nil, err
	}

	var pageRows, reportRows []ResultRow
	coldFeedName := fmt.Sprintf("%d entries of the Atom feed, first after a start", coldFeedEntries)
	if strings.Contains(coldFeedName, nameFilter) {
		coldFeedRow, err := compareColdFeeds(ctx, departments, coldFeedName)
		if err != nil {
			return nil, fmt.Errorf("measure the Atom feed with empty caches: %w", err)
		}
		pageRows = append(pageRows, coldFeedRow)
	}

	for i, resource := range longHistoryResources {
		if !strings.Contains(resource.Name, nameFilter) {
			continue
		}

		costs, err := measureResource(ctx, departments,
			[2]*Resource{&shortHistoryResources[i], &longHistoryResources[i]}, rounds)
		switch {
		case err != nil:
			return nil, fmt.Errorf("measure load time of screen %q: %w", resource.Name, err)
		case resource.isOfOneYear:
			pageRows = append(pageRows, compareCosts(resource.Name, "at most 2 of the floor", costs[0], costs[1]))
		case resource.CoversHistory:
			reportRows = append(reportRows, compareCosts(resource.Name, "linear", costs[0], costs[1]))
		default:
			pageRows = append(pageRows, compareCosts(resource.Name, "< 20 ms", costs[0], costs[1]))
		}
	}

	worstFirst := func(a, b ResultRow) int { return cmp.Or(cmp.Compare(b.Ratio, a.Ratio), cmp.Compare(a.Label, b.Label)) }
	slices.SortFunc(pageRows, worstFirst)
	slices.SortFunc(reportRows, worstFirst)

	return append(pageRows, reportRows...), nil
}

// compareColdFeeds times the first load of a feed, with a long history and with a short one. The short history is the
// baseline (printed as "floor"), and both should take about as long. Call compareColdFeeds before any other feed is
// loaded, because all feeds share a cache of entries.
func compareColdFeeds(ctx context.Context, departments [2]*DepartmentServer, name string) (ResultRow, error) {
	request := benchRequest{path: fmt.Sprint("/public/feed.atom?limit=", coldFeedEntries)}
	feed := Resource{userKinds: []UserKind{Anyone}, requests: []benchRequest{request}}
	const warmRounds = 0 // only the first load matters
	costs, err := measureResource(ctx, departments, [2]*Resource{&feed, &feed}, warmRounds)
	if err != nil {
		return ResultRow{}, err
	}

	const target, note = "about 1 of the floor", "one load"
	shortHistoryMillis, longHistoryMillis := costs[0].coldMillis, costs[1].coldMillis
	return compareToBaseline(name, "ms", target, note, []float64{shortHistoryMillis}, []float64{longHistoryMillis}), nil
}

// measureResource measures the processor time of a resource in two departments, one with a short history (index 0) and
// one with a long history (index 1). It loads the resource once with cold caches, and then several times per round.
func measureResource(
	ctx context.Context, departments [2]*DepartmentServer, resources [2]*Resource, rounds int,
) (costs [2]resourceCost, err error) {
	warmLoads := rounds * loadsPerRound
	if resources[0].isFrequentlyUsed && !resources[0].CoversHistory { // popular and cheap: take more samples
		warmLoads = rounds * mainLoadsPerRound
	}

	for loadIndex := range 1 + warmLoads {
		if loadIndex > rounds && median(costs[1].warmMillis) > slowResourceMillis {
			break // for a slow resource, one load per round is enough
		}

		for position := range departments {
			i := (loadIndex + position) % len(departments) // alternate which department goes first
			if resources[i].afterChange {
				if err := departments[i].CastBallot(ctx); err != nil {
					return costs, err
				}
			}

			before := ownProcessorTime()
			responses, err := departments[i].Load(ctx, resources[i])
			if err != nil {
				return costs, err
			}

			millis := ownProcessorTime() - before
			if loadIndex == 0 {
				costs[i].coldMillis = millis
			} else {
				costs[i].warmMillis, costs[i].bytes = append(costs[i].warmMillis, millis), responses.Bytes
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

func compareCosts(name, target string, short, long resourceCost) ResultRow {
	sizeRatio := float64(long.bytes) / float64(max(short.bytes, 1))
	note := fmt.Sprintf("%.1f to %.1f KB, ratio %.2f; first %s to %s ms",
		float64(short.bytes)/1024, float64(long.bytes)/1024, sizeRatio,
		formatNumber(short.coldMillis), formatNumber(long.coldMillis))
	return compareToBaseline(name, "ms", target, note, short.warmMillis, long.warmMillis)
}
