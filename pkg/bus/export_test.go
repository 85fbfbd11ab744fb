package bus

import (
	"testing"
	"time"
)

// Exports of unexported names for the external tests.

func Grants() map[string]Grant { return grants }

func (g Grant) Account() string { return g.account }

const LogAccount = logAccount

const ReadersAccount = readersAccount

const ServicesAccount, SystemAccount = servicesAccount, systemAccount

const HeaderCorrelation = headerCorrelation

var VersionAtLeast = versionAtLeast

type FailedAttempts = failedAttempts

func (k *failedAttempts) CountFailure(host string, now time.Time) bool {
	return k.countAndCheckLimit(host, now)
}

// Tracked returns the number of tracked addresses.
func (k *failedAttempts) Tracked() int { return len(k.limiters) }

// Limits for wrong tokens and for tracked reader connections.
const (
	FailureBurst, FailureInterval, MaxTrackedAddresses = failureBurst, failureInterval, maxTrackedAddresses
	ConnectionLifetime, MaxTrackedConnections          = connectionLifetime, maxTrackedConnections
)

// TrackedConnections returns how many connections of a reader are tracked, and when the last of them ends.
func (d *Door) TrackedConnections(id string) (n int, until time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, s := range d.connections[id] {
		n, until = n+1, s.expiresAt
	}
	return n, until
}

// Waiting returns how many ballots of a vote are unsent, or -1 if the recorder has no entry for it.
func (r *Recorder) Waiting(workspace, decision string) int {
	return r.waiting(voteKey{workspace: workspace, decision: decision})
}

// WaitingSecret is Waiting for secret ballots.
func (r *Recorder) WaitingSecret(workspace, decision string) int {
	return r.waiting(voteKey{workspace: workspace, decision: decision, isSecret: true})
}

func (r *Recorder) waiting(vote voteKey) int {
	r.mu.Lock()
	defer r.mu.Unlock()
	if waiting, sending := r.queues[vote]; sending {
		return len(waiting)
	}
	return -1
}

// NeverStall makes ballots wait for the request before them, however long it takes.
func (r *Recorder) NeverStall() { r.previousBatchTimeout = time.Hour }

// LimitResponseTime makes servers that the test starts drop responses after d instead of AnswerWithin.
func LimitResponseTime(t *testing.T, d time.Duration) {
	before := responseTimeout
	responseTimeout = d
	t.Cleanup(func() { responseTimeout = before })
}
