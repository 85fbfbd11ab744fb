package edge

import (
	"runtime/debug"
	"sync"
)

// earlyGCPercent replaces GOGC while a request holds a whole share of the budget. With the usual 100, the garbage of the
// largest imports would take another 120 MB.
const earlyGCPercent = 25

// collector belongs to the process, as GOGC does.
var collector struct {
	sync.Mutex
	holders, usualPercent int
}

// collectEarly lowers GOGC until every caller has called restore.
func collectEarly() (restore func()) {
	collector.Lock()
	defer collector.Unlock()

	if collector.holders++; collector.holders == 1 {
		collector.usualPercent = debug.SetGCPercent(earlyGCPercent)
	}

	return func() {
		collector.Lock()
		defer collector.Unlock()

		if collector.holders--; collector.holders == 0 {
			debug.SetGCPercent(collector.usualPercent)
		}
	}
}
