package ballots_test

import (
	"syscall"
	"testing"
	"time"
)

// BenchmarkSecretBallot measures one secret ballot, with the processor time of all services together.
func BenchmarkSecretBallot(b *testing.B) {
	w, err := openWorld(b.TempDir(), 1)
	if err != nil {
		b.Fatal(err)
	}
	defer w.close()

	if err := w.openMeetingAndVote(majority); err != nil {
		b.Fatal(err)
	}

	all, before := people(), processorTime()
	n := 0
	for b.Loop() {
		// use -benchtime 400x at most: a participant can change a ballot forty times
		if _, err := w.cast(newID(), all[n%len(all)], yes); err != nil {
			b.Fatal(err)
		}
		n++
	}

	b.ReportMetric(float64((processorTime()-before).Microseconds())/float64(n), "cpu-µs/op")
}

func processorTime() time.Duration {
	var u syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &u)
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
