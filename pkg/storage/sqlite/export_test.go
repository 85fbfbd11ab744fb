package sqlite

import (
	"testing"
	"time"
)

// SetCheckpointDelay shortens the delay before the write-ahead log is moved, until the test ends.
func SetCheckpointDelay(t *testing.T, delay time.Duration) {
	before := checkpointDelay
	checkpointDelay = delay
	t.Cleanup(func() { checkpointDelay = before })
}
