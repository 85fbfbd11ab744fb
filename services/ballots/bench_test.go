package ballots_test

import (
	"syscall"
	"testing"
	"time"
)

// BenchmarkSecretBallot measures one secret ballot, with the processor time of all services together. Use
// -benchtime 400x at most: a participant can change a ballot forty times.
func BenchmarkSecretBallot(b *testing.B) {
	s := startVote(b)
	before := processorTime()
	for i := 0; b.Loop(); i++ {
		must(s.cast(newID(), participants[i%len(participants)], yes))(b)
	}

	b.ReportMetric(float64((processorTime()-before).Microseconds())/float64(b.N), "cpu-µs/op")
}

func processorTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
