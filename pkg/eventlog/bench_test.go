package eventlog_test

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/eventlog"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Benchmarks compare each figure with a lower bound. Both are measured in alternating rounds on the same disk, and
// the result is the median ratio, the only meaningful figure on a shared machine:
//
//	go test -run xxx -bench . -benchtime 15x ./pkg/eventlog

// BenchmarkAppend compares concurrent appenders, each waiting for its own acknowledgement, with three lower
// bounds: a loop that appends the same bytes to a file and syncs it, sequential JetStream publishes, and as many
// concurrent publishers.
func BenchmarkAppend(b *testing.B) {
	for _, appenders := range []int{1, 2, 4, 8, 14, 16, 32, 64, 128} {
		b.Run(fmt.Sprint(appenders), func(b *testing.B) {
			env := openTestEnv(b, b.TempDir())
			mustCreate(b, env.log, "w")
			mustCreate(b, env.log, "bare")

			js, err := jetstream.NewWithAPIPrefix(env.ledger, bus.LogAPI)
			if err != nil {
				b.Fatal(err)
			}

			file, err := os.Create(filepath.Join(b.TempDir(), "floor"))
			if err != nil {
				b.Fatal(err)
			}
			defer file.Close()

			appendToFile := func() error {
				data, err := proto.Marshal(newCommit("a", 1))
				if err == nil {
					_, err = file.Write(data)
				}
				return errors.Join(err, file.Sync())
			}

			publish := func() error {
				c := newCommit(fmt.Sprint("d", serial.Load()), 1)
				data, err := proto.Marshal(c)
				if err == nil {
					_, err = js.Publish(b.Context(), "log.bare.decision."+c.AggregateId+c.Id, data, jetstream.WithMsgID(c.Id), jetstream.WithExpectLastSequencePerSubject(0))
				}
				return err
			}

			appendToLog := func() error {
				n := serial.Load()
				c := newCommit(fmt.Sprint("d", n), 1)
				c.AggregateId += c.Id
				_, err := env.log.Append(b.Context(), "w", c, 0)
				return err
			}

			calls := 20 * appenders
			var toFile, toPublish, toPublishAll, grouped []float64
			for b.Loop() {
				fileCost := measure(b, 1, 100, appendToFile)
				publishCost := measure(b, 1, 100, publish)
				concurrentCost := measure(b, appenders, calls, publish)
				logCost := measure(b, appenders, calls, appendToLog)
				grouped = append(grouped, logCost)
				toFile = append(toFile, fileCost/logCost)
				toPublish = append(toPublish, publishCost/logCost)
				toPublishAll = append(toPublishAll, concurrentCost/logCost)
			}

			b.ReportMetric(median(grouped)/1000, "µs/commit")
			b.ReportMetric(median(toFile), "x-file")
			b.ReportMetric(median(toPublish), "x-publish")
			b.ReportMetric(median(toPublishAll), "x-publishers")
			b.ReportMetric(0, "ns/op")
		})
	}
}

// measure calls do n times in total from the given number of goroutines and returns the nanoseconds per call.
func measure(b *testing.B, goroutines, n int, call func() error) float64 {
	var done atomic.Int64
	var wg sync.WaitGroup
	start := time.Now()

	for range goroutines {
		wg.Go(func() {
			for done.Add(1) <= int64(n) {
				if err := call(); err != nil {
					b.Error(err)
				}
			}
		})
	}

	wg.Wait()
	return float64(time.Since(start).Nanoseconds()) / float64(n)
}

func median(values []float64) float64 {
	slices.Sort(values)
	return values[len(values)/2]
}

func BenchmarkAppendAll(b *testing.B) {
	for _, size := range []int{2, 15, 100, 1000} {
		b.Run(fmt.Sprint(size), func(b *testing.B) {
			env := openTestEnv(b, b.TempDir())
			mustCreate(b, env.log, "w")
			n := 0
			for b.Loop() {
				batch := make([]eventlog.Pending, size)
				for i := range batch {
					n++
					batch[i].Commit = newCommit(fmt.Sprint("d", n), 1)
				}
				if _, err := env.log.AppendAll(b.Context(), "w", batch); err != nil {
					b.Fatal(err)
				}
			}

			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(n), "ns/commit")
		})
	}
}

// filledLog returns a log of 20,000 commits, of which a hundred, evenly spread, belong to the aggregate "mine".
func filledLog(b *testing.B) *testEnv {
	b.Helper()

	env := openTestEnv(b, b.TempDir())
	mustCreate(b, env.log, "w")
	var batch []eventlog.Pending
	version := uint64(0)

	for i := range 20_000 {
		c := newCommit(fmt.Sprint("d", i), 1)
		if i%200 == 0 {
			version++
			c = newCommit("mine", version)
		}
		batch = append(batch, eventlog.Pending{Commit: c})
	}

	if _, err := env.log.AppendAll(b.Context(), "w", batch); err != nil {
		b.Fatal(err)
	}

	return env
}

func BenchmarkLoad100(b *testing.B) {
	env := filledLog(b)
	for name, log := range map[string]*eventlog.Log{"ledger": env.log, "views": env.reader} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if got, err := log.Load(b.Context(), "w", "decision", "mine", 0); len(got) != 100 || err != nil {
					b.Fatalf("Load = %d commits, %v; want 100", len(got), err)
				}
			}
		})
	}

	b.Run("ordered-consumer", func(b *testing.B) { // the alternative to Load
		nc, err := env.server.Connect(bus.Views)
		if err != nil {
			b.Fatal(err)
		}

		js, err := jetstream.NewWithAPIPrefix(nc, bus.LogAPI)
		if err != nil {
			b.Fatal(err)
		}

		for b.Loop() {
			consumer, err := js.OrderedConsumer(b.Context(), "LOG_w", jetstream.OrderedConsumerConfig{FilterSubjects: []string{"log.w.decision.mine"}})
			if err != nil {
				b.Fatal(err)
			}

			messages, err := consumer.Fetch(100, jetstream.FetchMaxWait(time.Second))
			if err != nil {
				b.Fatal(err)
			}

			n := 0
			for m := range messages.Messages() {
				if _, err := eventlog.Decode(m.Subject(), m.Data()); err != nil {
					b.Fatal(err)
				}
				n++
			}

			if n != 100 {
				b.Fatalf("fetched %d commits, want 100", n)
			}
		}
	})
}

func BenchmarkRead(b *testing.B) {
	env := filledLog(b)
	n := 0
	for b.Loop() {
		for _, err := range env.reader.Read(b.Context(), "w", 0, 0) {
			if err != nil {
				b.Fatal(err)
			}
			n++
		}
	}

	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(n), "ns/commit")
}

func BenchmarkDecode(b *testing.B) {
	data, err := proto.Marshal(newCommit("a", 1))
	if err != nil {
		b.Fatal(err)
	}

	b.Run("proto", func(b *testing.B) {
		for b.Loop() {
			if err := proto.Unmarshal(data, &eventv1.Commit{}); err != nil {
				b.Fatal(err)
			}
		}
	})

	b.Run("whole", func(b *testing.B) {
		for b.Loop() {
			if _, err := eventlog.Decode("log.w.decision.a", data); err != nil {
				b.Fatal(err)
			}
		}
	})
}
