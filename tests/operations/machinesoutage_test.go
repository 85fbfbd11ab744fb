package operations

import (
	"cmp"
	"fmt"
	"strings"
	"sync"
	"time"
)

// What phones notice of a machine that fails.

// slowRequest is the wait from which a request counts as delayed although it was never refused.
const slowRequest = time.Second

// requests notes when the phones began the requests of one kind, and when each was confirmed.
type requests struct {
	mu   sync.Mutex // guards list, and the fields of its elements
	list []*repeatedRequest
}

// repeatedRequest is one request with all its attempts.
type repeatedRequest struct {
	begun, confirmed time.Time
	refusals         []string // code of each attempt that failed
}

func (rs *requests) begin() *repeatedRequest {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	r := &repeatedRequest{begun: time.Now()}
	rs.list = append(rs.list, r)
	return r
}

func (rs *requests) confirm(r *repeatedRequest) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	r.confirmed = time.Now()
}

func (rs *requests) refuse(r *repeatedRequest, code string) {
	rs.mu.Lock()
	defer rs.mu.Unlock()
	r.refusals = append(r.refusals, cmp.Or(code, "no response"))
}

func (rs *requests) confirmedAfter(since time.Time) (found []repeatedRequest) {
	rs.mu.Lock()
	defer rs.mu.Unlock()

	for _, r := range rs.list {
		if r.confirmed.After(since) {
			found = append(found, *r)
		}
	}

	return found
}

func (rs *requests) confirmed() int { return len(rs.confirmedAfter(time.Time{})) }

func (rs *requests) resumed(since time.Time) (later bool) {
	rs.mu.Lock()
	defer rs.mu.Unlock()

	for _, r := range rs.list {
		if r.begun.Before(since) && r.confirmed.IsZero() {
			return false
		}
		later = later || r.begun.After(since) && !r.confirmed.IsZero()
	}

	return later
}

func (rs *requests) waiting() (refusals [][]string) {
	rs.mu.Lock()
	defer rs.mu.Unlock()

	for _, r := range rs.list {
		if r.confirmed.IsZero() {
			refusals = append(refusals, r.refusals)
		}
	}

	return refusals
}

func (rs *requests) longestWait(since time.Time) (longest time.Duration) {
	for _, r := range rs.confirmedAfter(since) {
		longest = max(longest, min(r.confirmed.Sub(r.begun), r.confirmed.Sub(since)))
	}
	return longest
}

// delays counts the failed attempts since a fault by their codes, and the slow requests by the second of their
// confirmation.
func (rs *requests) delays(fault time.Time) string {
	counts, slow := map[string]int{}, map[int]int{}
	for _, r := range rs.confirmedAfter(fault) {
		for _, code := range r.refusals {
			counts[code]++
		}
		if r.confirmed.Sub(r.begun) > slowRequest {
			slow[int(r.confirmed.Sub(fault).Seconds())]++
		}
	}

	return fmt.Sprint("refused ", counts, ", slow ", slow)
}

// outage is what the phones noticed of one fault.
type outage struct {
	machine, fault string
	// open, secret and screen are the longest waits during the fault.
	open, secret, screen time.Duration
	// afterReturn and screenAfterReturn are the longest waits of a ballot and a screen while the machine returned.
	afterReturn, screenAfterReturn time.Duration
}

func (o outage) longest() time.Duration { return max(o.open, o.secret, o.afterReturn) }

func (o outage) row() string {
	cells := []string{o.machine, o.fault}
	for _, d := range []time.Duration{o.open, o.secret, o.screen, o.afterReturn, o.screenAfterReturn} {
		cells = append(cells, fmt.Sprintf("%.1f s", d.Seconds()))
	}

	return "| " + strings.Join(cells, " | ") + " |"
}

func outageTable(outages []outage) string {
	lines := []string{
		"| machine | fault | open ballots | secret ballots | screen | ballots during its return | screen during its return |",
		"|---|---|---|---|---|---|---|",
	}

	for _, o := range outages {
		lines = append(lines, o.row())
	}

	return strings.Join(lines, "\n")
}
