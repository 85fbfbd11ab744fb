package projection_test

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/eventlog/projection"
	"tavolo/pkg/storage/sqlite"
)

// The benchmark's view makes a single prepared insert per commit, so that the result measures the projection and
// not the view.

const benchSchema = `CREATE TABLE read (seq INTEGER PRIMARY KEY, id TEXT NOT NULL, events INTEGER NOT NULL)`

const insertRead = `INSERT INTO read VALUES (?, ?, ?)`

func foldRead(_ context.Context, tx *sql.Tx, _ string, batch []eventlog.Recorded) error {
	insert, err := tx.Prepare(insertRead)
	if err != nil {
		return err
	}
	defer insert.Close()

	for _, rec := range batch {
		if _, err := insert.Exec(rec.Seq, rec.Commit.GetId(), len(rec.Commit.GetEvents())); err != nil {
			return err
		}
	}

	return nil
}

func benchDB(b *testing.B) *sqlite.DB {
	db, err := sqlite.Open(b.TempDir()+"/view.db", sqlite.Options{Schema: benchSchema})
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { db.Close() })
	return db
}

// readWithoutProjection is the lower bound: an ordered consumer and prepared inserts, 500 per transaction. decode also
// decodes the messages, as every view must.
func readWithoutProjection(b *testing.B, js jetstream.JetStream, db *sqlite.DB, commits int, decode bool) {
	consumer, err := js.OrderedConsumer(b.Context(), eventlog.Stream("w"), jetstream.OrderedConsumerConfig{})
	if err != nil {
		b.Fatal(err)
	}

	messages, err := consumer.Messages(jetstream.PullMaxMessages(1000))
	if err != nil {
		b.Fatal(err)
	}
	defer messages.Stop()

	for remaining := commits; remaining > 0; {
		err := db.Write(b.Context(), func(tx *sql.Tx) error {
			insert, err := tx.Prepare(insertRead)
			if err != nil {
				return err
			}
			defer insert.Close()

			for range min(500, remaining) {
				msg, err := messages.Next()
				if err != nil {
					return err
				}

				meta, err := msg.Metadata()
				if err != nil {
					return err
				}

				id, events := msg.Headers().Get(jetstream.MsgIDHeader), 0
				if decode {
					commit, err := eventlog.Decode(msg.Subject(), msg.Data())
					if err != nil {
						return err
					}
					id, events = commit.GetId(), len(commit.GetEvents())
				}

				if _, err := insert.Exec(meta.Sequence.Stream, id, events); err != nil {
					return err
				}

				remaining--
			}

			return nil
		})
		if err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkRebuild alternates all variants over the same log and reports the median of each and its ratio to the
// floor. The user views may respond to requests, so the server tracks every message delivered to it; the clerk may
// not (DESIGN.md).
func BenchmarkRebuild(b *testing.B) {
	for _, service := range []string{bus.Clerk, bus.Views} {
		b.Run("as="+service, func(b *testing.B) { benchmarkRebuild(b, service) })
	}
}

func benchmarkRebuild(b *testing.B, service string) {
	const commits, rounds = 20_000, 7
	env := newTestEnv(b)
	env.createLog("w", 1)
	env.appendCommits("w", commits)

	var err error
	env.views, err = env.server.Connect(service)
	env.must(err)
	env.reader, err = eventlog.New(env.views)
	env.must(err)
	js, err := jetstream.NewWithAPIPrefix(env.views, bus.LogAPI)
	env.must(err)

	view := projection.View{Name: "read", Apply: foldRead}
	variants := []struct {
		name string
		run  func(db *sqlite.DB)
	}{
		{"floor", func(db *sqlite.DB) { readWithoutProjection(b, js, db, commits, false) }},
		{"floor-decoded", func(db *sqlite.DB) { readWithoutProjection(b, js, db, commits, true) }},
		{"rebuild", func(db *sqlite.DB) { env.must(projection.Rebuild(b.Context(), env.views, env.reader, "w", db, view)) }},
	}

	durations := make([][]time.Duration, len(variants))
	for b.Loop() {
		for range rounds {
			for i, variant := range variants {
				db := benchDB(b)
				start := time.Now()
				variant.run(db)
				durations[i] = append(durations[i], time.Since(start))
				db.Close()
			}
		}
	}

	for i, variant := range variants {
		b.ReportMetric(commits/median(durations[i]).Seconds(), variant.name+"/s")
		if i > 0 {
			b.ReportMetric(float64(median(durations[0]))/float64(median(durations[i])), variant.name+":floor")
		}
	}
}

// BenchmarkVisible appends commits one by one and measures until each is visible in the view. Its lower bound is
// the append alone.
func BenchmarkVisible(b *testing.B) {
	for _, workspaces := range []int{1, 61} {
		b.Run(fmt.Sprint("workspaces=", workspaces), func(b *testing.B) {
			env := newTestEnv(b)
			const insert = `INSERT INTO read (id, events) VALUES (?, ?)`
			apply := func(_ context.Context, tx *sql.Tx, _ string, batch []eventlog.Recorded) error {
				for _, rec := range batch {
					if _, err := tx.Exec(insert, rec.Commit.GetId(), len(rec.Commit.GetEvents())); err != nil {
						return err
					}
				}
				return nil
			}
			runner := env.start(benchDB(b), projection.View{Name: "read", Apply: apply})

			for i := range workspaces {
				env.createLog(fmt.Sprint("w", i), uint64(i))
				env.must(runner.Follow(fmt.Sprint("w", i)))
			}

			var appended, visible []time.Duration
			for i := 0; b.Loop(); i++ {
				ws := fmt.Sprint("w", i%workspaces)
				pending := env.nextCommit(ws)

				start := time.Now()
				seq, err := env.writer.Append(b.Context(), ws, pending.Commit, pending.After)

				env.must(err)
				appended = append(appended, time.Since(start))
				env.must(runner.Wait(b.Context(), ws, seq))
				visible = append(visible, time.Since(start))
			}

			microseconds := func(d time.Duration) float64 { return float64(d.Nanoseconds()) / 1000 }
			b.ReportMetric(microseconds(median(appended)), "append-p50-µs")
			b.ReportMetric(microseconds(median(visible)), "visible-p50-µs")
			b.ReportMetric(microseconds(visible[len(visible)*99/100]), "visible-p99-µs")
			b.ReportMetric(float64(median(visible))/float64(median(appended)), "visible:append")
		})
	}
}

func median(durations []time.Duration) time.Duration {
	slices.Sort(durations)
	return durations[len(durations)/2]
}
