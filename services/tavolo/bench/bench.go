// Package bench measures this machine. Each figure comes with its floor: the least work that could do the same,
// measured in the same run on the same disk, alternating with it. All figures are medians over the rounds. On a shared
// machine the ratio to the floor says more than the figure.
//
// The package does not know how the program starts: it gets a Program. Its meetings and devices also serve the tests of
// the program.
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
	// Rounds is how often each pair is measured. Dir is a folder on the disk to measure, or empty for the system's
	// temporary folder.
	Rounds int
	Dir    string
	// Only is the name of one measurement, or "all". Year is a data folder whose pages are measured instead.
	Only, Year string
	// Page is part of the names of the pages to measure, or empty for all.
	Page string
	// Commits is how many commits the views are rebuilt from.
	Commits int
	// Small reduces every measurement to the least work that still exercises it.
	Small bool
}

// Figure is one row of the results.
type Figure struct {
	What   string  `json:"what"`
	Unit   string  `json:"unit"`
	Floor  float64 `json:"floor"`
	Ours   float64 `json:"ours"`
	Ratio  float64 `json:"ratio"` // ours / floor; 0 when there is no floor
	Target string  `json:"target"`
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
	{"screens", onNode("screens", benchScreens)}, {"line", onNode("line", benchLine)},
	{"feeds", onNode("feeds", benchFeeds)}, {"power", benchPower}, {"process", benchProcess},
	{"survey", onNode("survey", benchSurvey)},
}

// onNode returns a benchmark that starts services in a folder of its own, measures them and stops them.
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

// inParallel calls do for the indexes below n, so many at once, and returns the error of the first that failed.
func inParallel(n, atOnce int, do func(i int) error) error {
	failed := make([]error, n)
	var taken atomic.Int64
	var working sync.WaitGroup
	for range atOnce {
		working.Go(func() {
			for i := int(taken.Add(1)) - 1; i < n; i = int(taken.Add(1)) - 1 {
				failed[i] = do(i)
			}
		})
	}

	working.Wait()
	return cmp.Or(failed...)
}

// useSmallestSizes reduces every benchmark to the least work that still exercises it.
func useSmallestSizes() {
	singleAppends, appendsPerClient, latencySamples = 5, 1, 5
	projected = 500
	ledgerDecisions, ledgerQuestions, exportDecisions = 2000, 2, exportDepartments*sample.LeastPerDepartment
	votersFew, votersMany, ballotsEach = 4, 8, 8
	rooms, ballotLimit, votesInRoom = []int{5, 10}, 5, 1
	screens, results = 5, 1
	MeetingSizes, resultScreens = []MeetingSize{{"a small meeting", 5, 2, 4, 1}}, 5
	eventReaders, phoneVoters = 3, 5
	sessionsMany = 20
	surveyed, surveyQuestions, quietBallots = 3, 2, 3
}

// Run measures what o says with a running p, and writes its progress.
func Run(ctx context.Context, p Program, o Options, progress io.Writer) (figures []Figure, err error) {
	projected = o.Commits
	if o.Small {
		useSmallestSizes()
	}

	dir, err := os.MkdirTemp(o.Dir, "tavolo-bench-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()

	if o.Year != "" {
		return benchYear(ctx, p, o, progress)
	}

	for _, m := range measurements {
		if o.Only != "all" && o.Only != m.name {
			continue
		}
		more, err := m.measure(ctx, p, dir, o.Rounds, progress)
		if err != nil {
			return nil, err
		}
		figures = append(figures, more...)
		_, _ = fmt.Fprintf(progress, "measured: %s\n", m.name)
	}

	return figures, nil
}

// WriteTable writes the figures as a table for people.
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

func percentile(values []float64, p float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return sorted[min(len(sorted)-1, int(p*float64(len(sorted))))]
}

// besideFloor returns the medians of the rounds, and the median of their ratios.
func besideFloor(what, unit, target, note string, floor, measured []float64) Figure {
	ratios := make([]float64, len(measured))
	for i := range measured {
		if floor[i] > 0 { // a floor too short to measure gives no ratio
			ratios[i] = measured[i] / floor[i]
		}
	}
	return Figure{what, unit, median(floor), median(measured), median(ratios), target, note}
}

func millisecondsSince(since time.Time) float64 {
	return float64(time.Since(since).Nanoseconds()) / 1e6
}
