// Package bench measures Tavolo on this machine.
//
// Most figures come with a floor: the baseline that Tavolo is compared with. Usually the floor is the least work that
// could achieve the same, such as a plain write and sync. In scaling benchmarks, it is Tavolo itself with less data.
// The floor is measured in the same run and on the same disk. All figures are medians over the rounds. On a shared
// machine, the ratio to the floor is more reliable than the figure itself.
//
// The package starts servers through the interface Program. The program's tests also use its simulated meetings and
// devices.
package bench

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"text/tabwriter"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/sample"
)

// Options say what to measure.
type Options struct {
	// Rounds is how often each measurement is repeated. It must be at least 1.
	Rounds int
	// Dir is a folder on the disk to measure, or empty for the system's temporary folder.
	Dir string
	// Only is the name of the benchmark to run, or "all".
	Only string
	// Year is the path of a data folder with a generated year. If it is set, only the evaluators' pages are measured.
	Year string
	// Page restricts the measured pages to those whose name contains it.
	Page string
	// Commits is the size of the event log, in commits, for the benchmark that rebuilds the read models. It must be at
	// least 1.
	Commits int
	// Small reduces every measurement to the least work that still exercises it.
	Small bool
}

// Figure is one row of the benchmark results.
type Figure struct {
	What   string  `json:"what"`
	Unit   string  `json:"unit"`
	Floor  float64 `json:"floor"`  // the baseline value that Tavolo is compared with
	Ours   float64 `json:"ours"`   // the value measured for Tavolo
	Ratio  float64 `json:"ratio"`  // Tavolo's value divided by the baseline (Floor), or 0 without a baseline
	Target string  `json:"target"` // the goal as text, such as "< 2 ms"
	Note   string  `json:"note,omitempty"`
}

// benchmark measures one subject. Its files go below dir.
type benchmark func(ctx context.Context, p Program, dir string, rounds int, progress io.Writer) ([]Figure, error)

// measurements lists the benchmarks in the order of the table.
var measurements = []struct {
	name    string
	measure benchmark
}{
	{"append", onNode("append", benchAppend, queryServices...)},
	{"projection", onNode("projection", benchProjection, bus.Ledger)},
	{"ledger", benchLedger}, {"votes", benchVotes}, {"rooms", onNode("rooms", benchRooms)},
	{"screens", onNode("screens", benchScreens)}, {"line", onNode("line", benchTraffic)},
	{"feeds", onNode("feeds", benchFeeds)}, {"power", benchPower}, {"process", benchProcess},
	{"survey", onNode("survey", benchSurvey)}, {"people", onNode("people", benchPeople)},
}

// onNode returns a benchmark that starts a Tavolo server (a node) in a subfolder, calls measure, and stops the server.
// The server runs the named services, or all services if none is named.
func onNode(
	folder string, measure func(ctx context.Context, node Node, dir string, rounds int) ([]Figure, error),
	services ...string,
) benchmark {
	return func(ctx context.Context, p Program, dir string, rounds int, progress io.Writer) ([]Figure, error) {
		node, err := p.Start(ctx, filepath.Join(dir, folder), progress, services...)
		if err != nil {
			return nil, err
		}
		figures, err := measure(ctx, node, dir, rounds)
		return figures, errors.Join(err, node.Close())
	}
}

// inParallel calls do for each index from 0 to n-1, on the given number of goroutines. If several calls fail, it
// returns the error with the lowest index.
func inParallel(n, workers int, do func(i int) error) error {
	errs := make([]error, n)
	var counter atomic.Int64
	nextIndex := func() int { return int(counter.Add(1)) - 1 }

	var working sync.WaitGroup
	for range workers {
		working.Go(func() {
			for i := nextIndex(); i < n; i = nextIndex() {
				errs[i] = do(i)
			}
		})
	}

	working.Wait()
	return cmp.Or(errs...)
}

// useSmallestSizes reduces every benchmark to the least work that still exercises it.
func useSmallestSizes() {
	singleAppends, appendsPerClient, latencySamples = 5, 1, 5
	replayCommits = 500
	ledgerDecisions, ledgerQueries = 2000, 2
	exportDecisions = exportDepartments * sample.LeastPerDepartment
	smallRoomVoters, largeRoomVoters, ballotsPerRound = 5, 8, 8 // a secret vote needs at least five voters
	secretPairsPerRound = 1
	roomSizes = []int{5, 10}
	ballotLimit, votesInRoom = 5, 1
	screenCount, resultsPerRound = 5, 1
	MeetingSizes = []MeetingSize{{Name: "a small meeting", People: 5, Items: 2, Contributions: 4, votes: 1}}
	resultScreens = 5
	eventReaders, phoneMeetingVoters = 3, 5
	auditSessions = 20
	surveyOrganisations, surveyQuestions, ballotsBeforeSurvey = 3, 2, 3
	enteringSizes, respondentSizes = [2]int{3, 6}, [2]int{3, 6}
	longYears, historyGroups, historyMonths, mainLoadsPerRound = 2, 1, 1, 2
}

// Run runs the benchmarks that options selects, and writes the name of each finished benchmark to progress.
func Run(ctx context.Context, p Program, options Options, progress io.Writer) (figures []Figure, err error) {
	replayCommits = options.Commits
	if options.Small {
		useSmallestSizes()
	}

	dir, err := os.MkdirTemp(options.Dir, "tavolo-bench-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()

	if options.Year != "" {
		return benchYear(ctx, p, options, progress)
	}

	if options.Only == "years" { // "all" omits this benchmark, because it prints a row for every screen
		return benchYears(ctx, p, dir, options.Rounds, options.Page, progress)
	}

	for _, m := range measurements {
		if options.Only != "all" && options.Only != m.name {
			continue
		}
		newFigures, err := m.measure(ctx, p, dir, options.Rounds, progress)
		if err != nil {
			return nil, err
		}
		figures = append(figures, newFigures...)
		_, _ = fmt.Fprintf(progress, "measured: %s\n", m.name)
	}

	return figures, nil
}

// WriteTable writes the figures as a text table. The column "ours" has Tavolo's value, and "floor" has the baseline
// that it is compared with.
func WriteTable(w io.Writer, figures []Figure, rounds int) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintln(table, "what\tfloor\tours\tours/floor\ttarget\t")

	for _, f := range figures {
		ratio, floor := "", "-"
		if f.Ratio > 0 {
			ratio, floor = fmt.Sprintf("%.2f", f.Ratio), formatNumber(f.Floor)+" "+f.Unit
		}
		_, _ = fmt.Fprintf(
			table, "%s\t%s\t%s %s\t%s\t%s\t%s\n", f.What, floor, formatNumber(f.Ours), f.Unit, ratio, f.Target, f.Note,
		)
	}

	_, _ = fmt.Fprintf(
		table, "%d rounds in turn, medians; %s, %d processors, %s\n", rounds, runtime.GOARCH, runtime.NumCPU(),
		runtime.Version(),
	)

	return table.Flush()
}

// formatNumber formats a value with fewer decimals the larger it is.
func formatNumber(value float64) string {
	switch {
	case value >= 100:
		return strconv.FormatFloat(value, 'f', 0, 64)
	case value >= 1:
		return strconv.FormatFloat(value, 'f', 2, 64)
	default:
		return strconv.FormatFloat(value, 'f', 3, 64)
	}
}

func median(values []float64) float64 { return percentile(values, 0.5) }

// percentile returns the value below which the fraction p of values lies. values must not be empty.
func percentile(values []float64, p float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return sorted[min(len(sorted)-1, int(p*float64(len(sorted))))]
}

// compareToFloor returns a result row that compares Tavolo's samples (measured) with baseline samples (floor). Samples
// with the same index form a pair. The row has the median of each series, and the median of the pairs' ratios.
func compareToFloor(what, unit, target, note string, floor, measured []float64) Figure {
	ratios := make([]float64, len(measured))
	for i := range measured {
		if floor[i] > 0 { // the sample is 0 if the time was too short to measure
			ratios[i] = measured[i] / floor[i]
		}
	}
	return Figure{
		What: what, Unit: unit, Target: target, Note: note,
		Floor: median(floor), Ours: median(measured), Ratio: median(ratios),
	}
}

const millisecondsPerSecond, microsecondsPerMillisecond = 1000, 1000

func millisecondsSince(start time.Time) float64 {
	return float64(time.Since(start)) / float64(time.Millisecond)
}

// millisecondsBetween returns the time from start to end in ms, with a resolution of microseconds.
func millisecondsBetween(start, end time.Time) float64 {
	return float64(end.Sub(start).Microseconds()) / microsecondsPerMillisecond
}
