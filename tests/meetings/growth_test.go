package meetings

import (
	"context"
	"io"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/bench/benchhost"
	"tavolo/cmd/tavolo/sampledata"
	"tavolo/pkg/testkit/longrun"
	"tavolo/pkg/testkit/testrace"
	"tavolo/services/views"
	. "tavolo/tests/systemtest"
)

// No screen reads more rows from a long history than from a shorter one with the same last years. The shorter one
// already fills every page of a list. A commit that is folded counts as a row. Rows that SQLite skips are not counted,
// so no screen may search a whole table either.
func TestScreensReadNoMoreRowsAsHistoryGrows(t *testing.T) {
	t.Parallel()
	shortYears, longYears := 3, longrun.Choose(4, 6)

	short, long := countReadsOfScreens(t, shortYears), countReadsOfScreens(t, longYears)
	if long["home of a participant"].rows == 0 {
		t.Fatal("the home page read no rows, want the log of the views to count them")
	}

	// The tolerance must stay below 12 rows a year, which is one for each further meeting.
	const (
		// Lists of rare things, such as questionnaires and refused items, are not yet a page long.
		rareRowsPerYear = 4
		// If the feeds poll the views between the ballot and the screen, the screen finds their lookups cached.
		rowsOfOnePoll = 6
	)
	tolerance := int64(rareRowsPerYear*(longYears-shortYears) + rowsOfOnePoll)
	for name, read := range long {
		if read.rows > short[name].rows+tolerance {
			t.Errorf("%s reads %d rows after %d years, want about %d as after %d",
				name, read.rows, longYears, short[name].rows, shortYears)
		}
		if len(read.scans) > 0 {
			t.Errorf("%s searches a whole table in %q, want it to use an index", name, read.scans)
		}
	}
}

// reads is what the queries of a screen read; see views.QueryLogMessage.
type reads struct {
	queries int
	rows    int64
	scans   []string
}

func (r reads) plus(other reads) reads {
	return reads{queries: r.queries + other.queries, rows: r.rows + other.rows, scans: slices.Concat(r.scans, other.scans)}
}

// countReadsOfScreens returns what each screen reads, except reports and exports. It loads a screen again after a
// ballot, which discards cached results. Feeds share a cache that only time empties, so rows count only for the
// first feed after the start.
func countReadsOfScreens(t *testing.T, years int) map[string]reads {
	t.Helper()
	testrace.Skip(t) // it uses the department of the benchmark

	// The year seeds the meetings. It lies so far back that no deadline is left for the clerk.
	history := sampledata.History{Years: years, Groups: 1, Seed: 1, LastYear: 2024}
	ctx, counter := t.Context(), &rowCounter{reads: map[string]reads{}}
	program := countingProgram{Version: Version, counter: counter}
	department, err := bench.OpenDepartment(ctx, program, filepath.Join(t.TempDir(), "data"),
		history, io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = department.Close() }()

	screens, err := department.Resources()
	if err != nil {
		t.Fatal(err)
	}

	byScreen, feedsCached := map[string]reads{}, false
	for _, screen := range screens {
		if screen.CoversHistory {
			continue
		}

		isFeed := bench.IsFeed(screen.Name)
		loaded, err := department.Load(ctx, &screen)
		if err == nil && !isFeed && counter.sum(loaded.CorrelationIDs).queries > 0 {
			if err = department.CastBallot(ctx); err == nil {
				loaded, err = department.Load(ctx, &screen)
			}
		}

		// The two histories share their last years, so their oldest entries cannot be compared.
		startsAtOldest := strings.Contains(screen.Name, "/entries")

		switch read := counter.sum(loaded.CorrelationIDs); {
		case err != nil:
			t.Errorf("load %s: %v", screen.Name, err)
		case isFeed && (feedsCached || startsAtOldest):
			byScreen[screen.Name] = reads{scans: read.scans}
		default:
			byScreen[screen.Name], feedsCached = read, feedsCached || isFeed
		}
	}

	return byScreen
}

// countingProgram starts servers that log to a rowCounter.
type countingProgram struct {
	benchhost.Program
	counter *rowCounter
}

func (p countingProgram) StartUnlimited(ctx context.Context, dir string, progress io.Writer) (bench.Node, error) {
	options := p.UnlimitedOptions(dir, progress)
	options.Logger = slog.New(p.counter)
	return benchhost.Start(ctx, options)
}

// rowCounter is a log handler that sums the reads of queries by the correlation of their request.
type rowCounter struct {
	mu    sync.Mutex
	reads map[string]reads
}

func (c *rowCounter) Enabled(context.Context, slog.Level) bool { return true }
func (c *rowCounter) WithAttrs([]slog.Attr) slog.Handler       { return c }
func (c *rowCounter) WithGroup(string) slog.Handler            { return c }

func (c *rowCounter) Handle(_ context.Context, record slog.Record) error {
	if record.Message != views.QueryLogMessage {
		return nil
	}

	values := map[string]slog.Value{}
	for attr := range record.Attrs {
		values[attr.Key] = attr.Value
	}

	c.mu.Lock()
	defer c.mu.Unlock()
	correlation := values["correlation"].String()
	c.reads[correlation] = c.reads[correlation].plus(reads{
		queries: 1, rows: values["rows"].Int64(), scans: values["scans"].Any().([]string),
	})
	return nil
}

func (c *rowCounter) sum(correlations []string) (total reads) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, correlation := range correlations {
		total = total.plus(c.reads[correlation])
	}
	return total
}
