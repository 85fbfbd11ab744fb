package projection_test

import (
	"bytes"
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/eventlog/projection"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Damage to the log and to connections, and how a view reacts.

// flipBit flips a bit in the stored message that contains text. The server must not be running.
func flipBit(t *testing.T, store, ws, text string) {
	t.Helper()

	blocks, err := filepath.Glob(filepath.Join(store, "jetstream", "*", "streams", "LOG_"+ws, "msgs", "*.blk"))
	if err != nil || len(blocks) == 0 {
		t.Fatalf("no blocks of %s in the store (%v)", ws, err)
	}

	for _, name := range blocks {
		content, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}

		if i := bytes.LastIndex(content, []byte(text)); i >= 0 {
			content[i] ^= 1
			if err := os.WriteFile(name, content, 0o600); err != nil {
				t.Fatal(err)
			}
			return
		}
	}

	t.Fatalf("no block contains %s", text)
}

// T8, INV-02. The server does not report the damaged message: it delivers 59 messages and counts 60.
func TestView_StopsBeforeGap(t *testing.T) {
	t.Parallel()

	store := t.TempDir()
	env := openTestEnv(t, store, natsserver.Options{})
	env.createLog("damaged", 1)
	env.createLog("intact", 2)

	var ids []string
	for range 60 {
		p := env.nextCommit("damaged")
		_, err := env.writer.Append(t.Context(), "damaged", p.Commit, p.After)
		env.must(err)
		ids = append(ids, p.Commit.GetId())
	}

	env.appendCommits("intact", 10)
	dbBeforeGap := newDB(t) // a view that had not reached the gap
	view := digestView
	view.Apply = func(ctx context.Context, tx *sql.Tx, ws string, batch []eventlog.Recorded) error {
		if batch[len(batch)-1].Seq > 20 {
			return context.DeadlineExceeded
		}
		return fold(ctx, tx, ws, batch)
	}

	env.waitStopped(env.start(dbBeforeGap, view, "damaged"), "damaged", 21, 20, projection.CodePoisoned)
	dbAfterGap := newDB(t) // a view that had read past the gap before it appeared
	env.must(projection.Rebuild(t.Context(), env.views, env.reader, "damaged", dbAfterGap, digestView))
	env.server.Shutdown()

	flipBit(t, store, "damaged", ids[39])
	env = openTestEnv(t, store, natsserver.Options{})
	if last, err := env.reader.Last(t.Context(), "damaged"); err != nil || last != 60 {
		t.Fatalf("Last = %d, %v; want 60, because the server must not notice the damage", last, err)
	}

	for _, size := range []int{1, 7, 500} {
		view := digestView
		view.Batch = size
		db := newDB(t)
		runner := env.start(db, view, "damaged", "intact")
		env.waitStopped(runner, "damaged", 40, 39, projection.CodeHole)
		env.waitApplied(runner, "intact", 10)

		runner.Stop()
		if got := dump(t, db); !strings.Contains(got, `"damaged"	39	`) {
			t.Errorf("tables with batches of %d:\n%s\nwant position 39", size, got)
		}

		fresh := newDB(t)
		wantCode(t, projection.Rebuild(t.Context(), env.views, env.reader, "damaged", fresh, view), projection.CodeHole)

		if !strings.Contains(dump(t, fresh), `"damaged"	39	`) {
			t.Errorf("tables rebuilt in batches of %d:\n%s\nwant position 39", size, dump(t, fresh))
		}
	}

	env.waitStopped(env.start(dbBeforeGap, digestView, "damaged"), "damaged", 40, 39, projection.CodeHole)
	runner := env.start(dbAfterGap, digestView, "damaged")
	env.waitApplied(runner, "damaged", 60)

	if seq, unverified := runner.Position("damaged"); seq != 60 || unverified != "" {
		t.Errorf("Position of the view past the gap = %d, %q; want 60, no code", seq, unverified)
	}
}

func TestView_StopsAtGapReportedByServer(t *testing.T) {
	t.Parallel()
	env := newTestEnv(t)
	js, err := jetstream.NewWithAPIPrefix(env.ledger, bus.LogAPI)
	env.must(err)
	_, err = js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "LOG_w", Subjects: []string{"log.w.>"}, MaxMsgsPerSubject: 1, AllowDirect: true})
	env.must(err)

	// the third message replaces the second
	for _, subject := range []string{"log.w.item.a", "log.w.item.b", "log.w.item.b"} {
		_, err := js.Publish(t.Context(), subject, nil)
		env.must(err)
	}

	env.waitStopped(env.start(newDB(t), digestView, "w"), "w", 1, 0, eventlog.CodeHole)
	wantCode(t, projection.Rebuild(t.Context(), env.views, env.reader, "w", newDB(t), digestView), eventlog.CodeHole)
}

func TestView_StopsWhenLogWasReplaced(t *testing.T) {
	t.Parallel()

	db := newDB(t)
	func() {
		env := newTestEnv(t)
		env.createLog("w", 1)
		env.appendCommits("w", 20)
		runner := env.start(db, digestView, "w")
		env.waitApplied(runner, "w", 20)
		runner.Stop()
	}()

	before := dump(t, db)
	for name, tc := range map[string]struct {
		seed    uint64
		commits int
		code    string
	}{
		"shorter":              {1, 19, projection.CodeRewritten},
		"empty":                {1, 0, projection.CodeRewritten},
		"another, as long":     {2, 20, projection.CodeRewritten},
		"another, longer":      {2, 30, projection.CodeRewritten},
		"the same":             {1, 20, ""},
		"the same, and longer": {1, 25, ""},
	} {
		t.Run(name, func(t *testing.T) {
			env := newTestEnv(t)
			env.createLog("w", tc.seed)

			if tc.commits > 0 {
				env.appendCommits("w", tc.commits)
			}

			runner := env.start(db, digestView, "w")
			if tc.code != "" {
				env.waitStopped(runner, "w", 21, 20, tc.code)
				if got := dump(t, db); got != before {
					t.Errorf("tables:\n%s\nwant them unchanged:\n%s", got, before)
				}
				return
			}

			env.waitApplied(runner, "w", uint64(tc.commits))
			runner.Stop()

			if got, want := dump(t, db), env.referenceDump("w"); got != want {
				t.Errorf("tables:\n%s\nwant\n%s", got, want)
			}

			env.must(db.Write(t.Context(), func(tx *sql.Tx) error { // restores the tables for the other cases
				for _, table := range []string{"chain", "item", "projection_position"} {
					if _, err := tx.Exec(`DELETE FROM ` + table); err != nil {
						return err
					}
				}
				return nil
			}))

			original := newTestEnv(t)
			original.createLog("w", 1)
			original.appendCommits("w", 20)
			env.must(projection.Rebuild(t.Context(), original.views, original.reader, "w", db, digestView))
		})
	}
}

func TestView_AppliesCommitsOnceAcrossReconnects(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir(), natsserver.Options{})
	env.createLog("w", 1)
	db := newDB(t)
	view := digestView
	view.Batch = 3
	runner := env.start(db, view, "w")

	for range 6 {
		env.appendCommits("w", 40)
		env.must(env.views.ForceReconnect())
		env.appendCommits("w", 1)
	}

	env.waitApplied(runner, "w", 246)
	runner.Stop()

	if got, want := dump(t, db), env.referenceDump("w"); got != want {
		t.Errorf("after six reconnections:\n%s\nwant\n%s", got, want)
	}
}

func TestPosition_ReportsClosedConnection(t *testing.T) {
	t.Parallel()
	env := newTestEnv(t)
	env.createLog("w", 1)
	env.appendCommits("w", 3)
	runner := env.start(newDB(t), digestView, "w")
	env.waitApplied(runner, "w", 3)
	env.views.Close()
	env.waitStopped(runner, "w", 4, 3, projection.CodeDisconnected)
}

// Text that people wrote must never reach the program's log, whatever fails.
func TestNoContentReachesTheLog(t *testing.T) {
	t.Parallel()

	const canary = "parola segreta"
	env := newTestEnv(t)
	env.createLog("w", 1)
	p := env.nextCommit("w")
	p.Commit.GetEvents()[0].GetItemProposed().ProposedBy = canary
	_, err := env.writer.Append(t.Context(), "w", p.Commit, 0)
	env.must(err)

	for name, fault := range map[string]func(c *eventv1.Commit){
		"a string": func(c *eventv1.Commit) { panic(c.GetEvents()[0].GetItemProposed().GetProposedBy()) },
		"a commit": func(c *eventv1.Commit) { panic(c) },
		"an error": func(c *eventv1.Commit) { panic(fmt.Errorf("cannot fold %v", c)) },
	} {
		t.Run(name, func(t *testing.T) {
			env := *env
			env.TB = t
			var output logBuffer
			view := digestView

			view.Apply = func(_ context.Context, _ *sql.Tx, _ string, batch []eventlog.Recorded) error {
				fault(batch[0].Commit)
				return nil
			}

			level := slog.HandlerOptions{Level: slog.LevelDebug - 8}
			runner := env.startLogging(slog.New(slog.NewTextHandler(&output, &level)), newDB(t), view, "w")
			env.waitStopped(runner, "w", 1, 0, projection.CodePoisoned)
			runner.Stop()

			text := output.String()
			if strings.Contains(text, canary) || strings.Contains(text, "p1") {
				t.Errorf("log:\n%s\nwant no content of the commit", text)
			}

			for _, want := range []string{"workspace=w", "view=record", "code=projection/poisoned", "next_seq=1", "TestNoContentReachesTheLog"} {
				if !strings.Contains(text, want) {
					t.Errorf("log:\n%s\nwant it to contain %q", text, want)
				}
			}
		})
	}
}
