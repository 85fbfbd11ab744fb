package operations

import (
	"fmt"
	"maps"
	"runtime"
	"slices"
	"sync"
	"time"
)

const erasures, corrections, restoresCompared, redChecks = "erasures", "corrections", "restores compared", "red checks"

// tally counts what the sequences have done.
type tally struct {
	mu     sync.Mutex
	counts map[string]int
}

func (c *tally) add(what string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.counts == nil {
		c.counts = map[string]int{}
	}
	c.counts[what]++
}

func (c *tally) count(what string) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.counts[what]
}

func (c *tally) summary(sequences, failed uint64) string {
	table := fmt.Sprintf("%s, %d processors, %d sequences of %d acts from seed %d on (`-slips=%s`), of which %d failed.\n",
		time.Now().Format(time.DateOnly), runtime.NumCPU(), sequences, actsPerSequence, *slipsSeed, *slipsDuration, failed)
	table += fmt.Sprintf("They had %d erasures and %d corrections. %d restored copies were compared, and %d times the checks were red.\n\n",
		c.count(erasures), c.count(corrections), c.count(restoresCompared), c.count(redChecks))
	table += "| act | begun on one machine | on three |\n|---|---|---|\n"
	for _, name := range slices.Sorted(maps.Keys(operatorActs)) {
		table += fmt.Sprintf("| %s | %d | %d |\n", name, c.count(name+" on 1"), c.count(name+" on 3"))
	}

	return table
}
