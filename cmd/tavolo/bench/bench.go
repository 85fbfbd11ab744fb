// Package bench measures Tavolo on this machine.
//
// Most figures come with a baseline, which the output calls "floor". Usually the baseline is the least work that
// could achieve the same, such as a plain write and sync. In scaling benchmarks, it is Tavolo itself with less data.
// The baseline is measured in the same run and on the same disk. All figures are medians over the rounds. On a shared
// machine, the ratio to the baseline is more reliable than the figure itself.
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

	"github.com/nats-io/nats.go"

	"tavolo/cmd/tavolo/sampledata"
	"tavolo/pkg/bus"
)

// Options say what to measure.
type Options struct {
	// Rounds is how often each measurement is repeated. It must be at least 1.
	Rounds int
	// Dir is a folder on the disk to measure, or empty for the system's temporary folder.
	Dir string
	// Only is the name of the benchmark to run, or "all".
	Only string
	// YearDir is the path of a data folder that `tavolo generate` has filled with one year of data. If it is set, only
	// the evaluators' pages are measured.
	YearDir string
	// Page restricts the measured pages to those whose name contains it.
	Page string
	// Commits is the size of the event log, in commits, for the benchmark that rebuilds the read models. It must be at
	// least 1.
	Commits int
	// Small shrinks all data sizes to the minimum, for a quick check that the benchmarks still run.
	Small bool
}

// ResultRow is one row of the benchmark results.
type ResultRow struct {
	Label    string  `json:"what"`
	Unit     string  `json:"unit"`
	Baseline float64 `json:"floor"`
	Measured float64 `json:"ours"`
	Ratio    float64 `json:"ratio"` // Measured divided by Baseline, or 0 without a baseline
	Target   string  `json:"target"`
	Note     string  `json:"note,omitempty"`
}

// benchmark measures one subject. Its files go below dir.
type benchmark func(ctx context.Context, p Program, dir string, rounds int, progress io.Writer) ([]ResultRow, error)

// measurements lists the benchmarks in the order of the table.
var measurements = []struct {
	name    string
	measure benchmark
}{
	{"append", onNode("append", benchAppend, queryServices...)},
	{"projection", onNode("projection", benchProjection, bus.Ledger)},
	{"ledger", benchLedger}, {"votes", benchVotes}, {"rooms", onNode("rooms", benchLargeMeetings)},
	{"screens", onNode("screens", benchBroadcast)}, {"line", onNode("line", benchTraffic)},
	{"feeds", onNode("feeds", benchFeeds)}, {"power", benchPower}, {"process", benchProcess},
	{"survey", onNode("survey", benchSurvey)}, {"people", onNode("people", benchPeople)},
	{"entering", benchEntering}, {"notes", onNode("notes", benchNotes)},
}

func onNode(
	folder string, measure func(ctx context.Context, node Node, dir string, rounds int) ([]ResultRow, error),
	services ...string,
) benchmark {
	return func(ctx context.Context, p Program, dir string, rounds int, progress io.Writer) ([]ResultRow, error) {
		node, err := p.Start(ctx, filepath.Join(dir, folder), progress, services...)
		if err != nil {
			return nil, err
		}
		rows, err := measure(ctx, node, dir, rounds)
		return rows, errors.Join(err, node.Close())
	}
}

// withQueryServices starts the services that record commands and answer queries, and calls use with a connection as
// operator.
func withQueryServices(ctx context.Context, p Program, dir string, progress io.Writer, use func(*nats.Conn) error) error {
	node, err := p.Start(ctx, dir, progress, queryServices...)
	if err != nil {
		return err
	}

	nc, err := node.Dial(bus.Operator)
	if err == nil {
		err = use(nc)
	}
	return errors.Join(err, node.Close())
}

// If several calls fail, inParallel returns the error with the lowest index.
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

func useSmallestSizes() {
	singleClientWrites, appendsPerClient, latencySamples = 5, 1, 5
	replayCommits = 500
	fakeDecisionCount, ledgerQueries = 2000, 2
	exportDecisions = exportDepartments * sampledata.LeastPerDepartment
	fewVoters, manyVoters, ballotsPerRound = 5, 8, 8 // a secret vote needs at least five voters
	secretPairsPerRound = 1
	meetingHeadcounts = []int{5, 10}
	ballotLimit, votesPerMeeting = 5, 1
	wsClientCount, resultsPerRound = 5, 1
	MeetingSizes = []MeetingSize{{Name: "a small meeting", People: 5, Items: 2, Contributions: 4, votes: 1}}
	largeMeetingVoters = 5
	feedClientCount, phoneMeetingVoters, enteringPeople = 3, 5, 3
	auditFileCount = 20
	surveyOrganisations, surveyQuestions, ballotsBeforeSurvey = 3, 2, 3
	joinGroupSizes, respondentCounts = [2]int{3, 6}, [2]int{3, 6}
	longHistoryYears, historyGroups, meetingsPerYear, mainLoadsPerRound = 2, 1, 1, 2
}

// Run runs the benchmarks that options selects, and returns the rows of the results table. It writes the name of each
// finished benchmark to progress.
func Run(ctx context.Context, p Program, options Options, progress io.Writer) (rows []ResultRow, err error) {
	replayCommits = options.Commits
	if options.Small {
		useSmallestSizes()
	}

	dir, err := os.MkdirTemp(options.Dir, "tavolo-bench-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(dir) }()

	if options.YearDir != "" {
		return benchYear(ctx, p, options, progress)
	}

	if options.Only == "years" { // compares one year with many; not in "all", because it has a row per page
		return benchYears(ctx, p, dir, options.Rounds, options.Page, progress)
	}

	for _, m := range measurements {
		if options.Only != "all" && options.Only != m.name {
			continue
		}
		newRows, err := m.measure(ctx, p, dir, options.Rounds, progress)
		if err != nil {
			return nil, err
		}
		rows = append(rows, newRows...)
		_, _ = fmt.Fprintf(progress, "measured: %s\n", m.name)
	}

	return rows, nil
}

// WriteTable writes the benchmark results as a text table. The column "ours" has Tavolo's value, and "floor" has the
// baseline. The last line states the number of rounds, of which each value is the median, and describes the machine.
func WriteTable(w io.Writer, rows []ResultRow, rounds int) error {
	table := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintln(table, "what\tfloor\tours\tours/floor\ttarget\t")

	for _, f := range rows {
		ratioText, baselineText := "", "-"
		if f.Ratio > 0 {
			ratioText, baselineText = fmt.Sprintf("%.2f", f.Ratio), formatNumber(f.Baseline)+" "+f.Unit
		}
		_, _ = fmt.Fprintf(
			table, "%s\t%s\t%s %s\t%s\t%s\t%s\n",
			f.Label, baselineText, formatNumber(f.Measured), f.Unit, ratioText, f.Target, f.Note,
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

// percentile returns the value below which the fraction p of values lies. values must not be empty.
func percentile(values []float64, p float64) float64 {
	sorted := slices.Sorted(slices.Values(values))
	return sorted[min(len(sorted)-1, int(p*float64(len(sorted))))]
}

// Samples with the same index form a pair. The row has the median of each series, and the median of the pairs' ratios.
func compareToBaseline(label, unit, target, note string, baseline, measured []float64) ResultRow {
	ratios := make([]float64, len(measured))
	for i := range measured {
		if baseline[i] > 0 { // the sample is 0 if the time was too short to measure
			ratios[i] = measured[i] / baseline[i]
		}
	}
	return ResultRow{
		Label: label, Unit: unit, Target: target, Note: note,
		Baseline: median(baseline), Measured: median(measured), Ratio: median(ratios),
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
