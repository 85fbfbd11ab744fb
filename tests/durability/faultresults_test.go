package durability

import (
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"
)

// A violation with one of these texts fails the test, but shows no loss: the program did not respond in time.
const timedOut, unansweredCode = "trial timed out:", "bus/timeout"

// beforeFault marks a trial that failed before its fault was caused, as an overloaded machine can make it. It counts
// like a time-out.
const beforeFault = "before the fault:"

func isLoss(violation string) bool {
	return !slices.ContainsFunc([]string{timedOut, beforeFault, `"` + unansweredCode + `"`}, func(text string) bool {
		return strings.Contains(violation, text)
	})
}

// trialResults has the outcome of all trials of one kind.
type trialResults struct {
	kind                            string
	lives, trials, losses, timeouts int
	violations                      []string
}

func (r *trialResults) add(description string, violations []string) {
	r.trials++
	switch {
	case len(violations) == 0:
		return
	case slices.ContainsFunc(violations, isLoss):
		r.losses++
	default:
		r.timeouts++
	}
	r.violations = append(r.violations, description+":\n\t"+strings.Join(violations, "\n\t"))
}

// If none of n finished trials lost anything, at most 3 in n do, with 95 % certainty.
func (r *trialResults) row() string {
	bound := "unknown"
	if finished := r.trials - r.timeouts; r.losses == 0 && finished > 3 {
		bound = fmt.Sprintf("in %.2g of 100 cases", 300/float64(finished))
	}
	return fmt.Sprintf("| %s | %d | %d | %d | %d | %s |\n", r.kind, r.lives, r.trials, r.timeouts, r.losses, bound)
}

func TestFaultTable_TellsTimeoutsFromLosses(t *testing.T) {
	t.Parallel()

	results := trialResults{kind: "kill", lives: 1, trials: 30}
	results.add("slow start", []string{"start failed: " + timedOut + " not ready"})
	results.add("slow retry", []string{fmt.Sprintf("the retry is refused: %q", unansweredCode)})
	if got, want := results.row(), "| kill | 1 | 32 | 2 | 0 | in 10 of 100 cases |\n"; got != want {
		t.Errorf("after two time-outs: got %q, want %q", got, want)
	}

	results.add("both", []string{timedOut + " no recovery", "a ballot is there 0 times"})
	if got, want := results.row(), "| kill | 1 | 33 | 2 | 1 | unknown |\n"; got != want {
		t.Errorf("after a loss beside a time-out: got %q, want %q", got, want)
	}
}

const figuresBegin, figuresEnd = "<!-- figures: task faults writes them -->\n", "<!-- end of figures -->\n"

// writeFigures replaces the table in a document.
func writeFigures(path string, results []trialResults, day time.Time) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}

	before, rest, found := strings.Cut(string(text), figuresBegin)
	_, after, ends := strings.Cut(rest, figuresEnd)
	if !found || !ends {
		return fmt.Errorf("%s has no place for figures", path)
	}

	var b strings.Builder
	fmt.Fprintf(&b, "%s, %s/%s, %d processors, lives from seed %d on:\n\n", day.Format(time.DateOnly), runtime.GOOS,
		runtime.GOARCH, runtime.NumCPU(), *faultsSeed)
	b.WriteString("| fault | lives | trials | timed out | something was lost | so it happens at most |\n")
	b.WriteString("|---|---|---|---|---|---|\n")

	for _, r := range results {
		b.WriteString(r.row())
	}

	return os.WriteFile(path, []byte(before+figuresBegin+b.String()+figuresEnd+after), 0o644)
}
