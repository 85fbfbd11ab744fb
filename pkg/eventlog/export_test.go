package eventlog

import (
	"testing"
	"time"
)

// Exports of unexported names for the external tests.

const (
	DefaultBatchThreshold = defaultBatchThreshold
	MinBatchThreshold     = minBatchThreshold
	MaxBatchCommits       = maxBatchCommits
	StageBytes            = maxUnstagedBytes
	MaxReadBytes          = maxReadBytes
)

var BatchThreshold = batchThreshold

// UseTimeouts sets the waits for acknowledgements and retries until the test ends.
func UseTimeouts(t testing.TB, ack, retry time.Duration) {
	previousAck, previousRetry := ackTimeout, retryTimeout
	SetTimeouts(ack, retry)
	t.Cleanup(func() { SetTimeouts(previousAck, previousRetry) })
}

// SetTimeouts sets the same waits for the rest of the process.
func SetTimeouts(ack, retry time.Duration) { ackTimeout, retryTimeout = ack, retry }

func (l *Log) HasSentBatch(workspace string) bool {
	return l.writer(workspace).latencies.batchLatency() > 0
}
