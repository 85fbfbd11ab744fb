package projector_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/eventlog/projection"
	"tavolo/pkg/storage/sqlite"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/projector"
	"tavolo/services/views/internal/tables"
	"tavolo/services/views/internal/viewstest"
)

// INV-21: the tables depend only on the log, not on the batches.
func TestTablesAreIndependentOfBatches(t *testing.T) {
	t.Parallel()

	server, dir := viewstest.New(t), t.TempDir()
	log, err := eventlog.New(server.Store.Reader)
	if err != nil {
		t.Fatal(err)
	}

	ctx, round, judged, released := t.Context(), 0, 0, 0
	decidertest.Few(t, 20, func(t *rapid.T) {
		round++
		ws := fmt.Sprintf("ws%d", round)
		viewstest.RecordRandom(t, server.Log, ws)

		var dumps []string
		for _, batch := range []int{1, 7, 500} {
			db, err := tables.Open(dir, fmt.Sprintf("%s-%d", ws, batch))
			must(t, err)

			p := projector.New()
			view := p.View()
			view.Batch = batch
			if batch == 7 { // nor on the folds cached from the previous batch
				view.Apply = func(ctx context.Context, tx *sql.Tx, ws string, commits []eventlog.Recorded) error {
					defer p.Shrink(1)
					return p.View().Apply(ctx, tx, ws, commits)
				}
			}
			must(t, projection.Rebuild(ctx, server.Store.Reader, log, ws, db, view))

			judged += checkLedger(t, db)
			released += count(t, db, `SELECT count(*) FROM entry WHERE released > 0`)

			var dump strings.Builder
			must(t, errors.Join(db.Dump(&dump), db.Close()))
			dumps = append(dumps, dump.String())
		}

		if diff := cmp.Diff(dumps[0], dumps[1]) + cmp.Diff(dumps[0], dumps[2]); diff != "" {
			t.Fatalf("tables (-single commits +larger batches):\n%s", diff)
		}
	})

	if judged == 0 || released == 0 {
		t.Errorf("got %d roles and %d released entries, want some of both", judged, released)
	}
}

func must(t *rapid.T, err error) {
	if err != nil {
		t.Fatal(err)
	}
}

func count(t *rapid.T, db *sqlite.DB, query string) (n int) {
	must(t, db.Read().QueryRow(query).Scan(&n))
	return n
}

// checkLedger checks that the ledger and its counts have the stored roles of groups, and returns their number.
func checkLedger(t *rapid.T, db *sqlite.DB) int {
	var want []string
	var row string
	var encoded []byte
	stored := sqlq.On(t.Context(), db.Read()).Query(`SELECT concat_ws(' ', d.aggregate, d.closed_at, d.initiative, d.kind), j.roles
		FROM judged j JOIN decision d ON d.aggregate = j.decision`)
	must(t, stored.EachInto([]any{&row, &encoded}, func() error {
		roles := &apiv1.DecisionRoles{}
		err := proto.Unmarshal(encoded, roles)
		for _, j := range roles.Roles {
			if role.IsGroup(j.Who) {
				want = append(want, strings.Join([]string{row, j.Who, j.Role, j.Reason}, " "))
			}
		}
		return err
	}))
	slices.Sort(want)

	ledger := sqlq.On(t.Context(), db.Read()).Query(`SELECT concat_ws(' ', decision, closed_at, initiative, kind, who, role, reason)
		FROM ledger ORDER BY 1`)
	got, err := ledger.Select(&row, &row)
	must(t, err)
	if diff := cmp.Diff(want, got); diff != "" {
		t.Fatalf("ledger (-want +got):\n%s", diff)
	}

	wrongCounts := count(t, db, `SELECT count(*) FROM (SELECT who, initiative, month, kind, role, reason, n FROM tally
		EXCEPT SELECT who, initiative, CAST(strftime('%Y', closed_at / 1000, 'unixepoch') AS INTEGER) * 12
			+ strftime('%m', closed_at / 1000, 'unixepoch') - 1, kind, role, reason, count(*)
		FROM (SELECT * FROM ledger UNION ALL SELECT who, closed_at, decision, '', kind, role, reason FROM ledger)
		GROUP BY 1, 2, 3, 4, 5, 6)`)
	if sum := count(t, db, `SELECT coalesce(sum(n), 0) FROM tally`); wrongCounts != 0 || sum != 2*len(got) {
		t.Fatalf("got %d wrong counts and a sum of %d, want 0 and %d", wrongCounts, sum, 2*len(got))
	}

	return len(got)
}
