package bench

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/cmd/tavolo/sampledata"
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/storage/sqlite"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	fakeDecisionCount = 1_000_000
	ledgerQueries     = 200
	exportDecisions   = 600
)

const (
	// ledgerInitiatives is the number of initiatives over which benchLedger spreads its decisions.
	ledgerInitiatives = 20
	// exportDepartments is the number of departments in the data that benchExport exports.
	exportDepartments = 6
)

// benchLedger runs two benchmarks. The first queries the "role ledger", a report that lists decisions with the role
// that service users had in each. Recording its million decisions would take hours, so their rows are inserted directly
// into the read model's tables. The second benchmark exports one year of data.
func benchLedger(ctx context.Context, p Program, dir string, rounds int, progress io.Writer) ([]ResultRow, error) {
	ledgerDir, yearDir := filepath.Join(dir, "ledger"), filepath.Join(dir, "year")
	var rows, exportRows []ResultRow
	err := withQueryServices(ctx, p, ledgerDir, progress, func(nc *nats.Conn) (err error) {
		if err := createInitiatives(ctx, nc); err != nil {
			return err
		}
		if err := insertFakeDecisions(ctx, filepath.Join(ledgerDir, "views", "bench.db")); err != nil {
			return err
		}
		rows, err = measureLedger(ctx, nc, rounds)
		return err
	})
	if err != nil {
		return nil, err
	}
	_ = os.RemoveAll(ledgerDir)

	err = withQueryServices(ctx, p, yearDir, progress, func(nc *nats.Conn) (err error) {
		exportRows, err = measureExport(ctx, p, nc, yearDir, rounds, progress)
		return err
	})
	return append(rows, exportRows...), err
}

func createInitiatives(ctx context.Context, nc *nats.Conn) error {
	commands := []proto.Message{&commandv1.FoundWorkspace{Workspace: benchWorkspace}}
	for n := range ledgerInitiatives {
		commands = append(commands, &commandv1.OpenInitiative{
			Workspace: benchWorkspace, Initiative: fmt.Sprintf("i%02d", n), Scope: eventv1.Scope_SCOPE_STRATEGIC_PLANNING,
		})
	}

	commandSender := &Meeting{Workspace: benchWorkspace, Conn: nc}
	lastSequence, err := commandSender.Record(ctx, commands...)

	// Wait with a query that finds nothing. A real report query would cache its counts too early, before the benchmark
	// has inserted the decisions.
	queryMissingInitiative(ctx, nc, lastSequence)

	return err
}

func insertFakeDecisions(ctx context.Context, dbPath string) (err error) {
	db, err := sqlite.Open(dbPath, sqlite.Options{})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, db.Close()) }()

	roles := []struct{ role, reason string }{
		{"decisive", "binding_vote"}, {"consultative", "advice_given"}, {"consultative", "needs_ratification"},
		{"none", "informed_only"}, {"none", "not_invited"}, {"other", "no_decision"},
	}
	startMillis := time.Date(2016, 1, 1, 0, 0, 0, 0, time.UTC).UnixMilli()
	const firstID, tenYearsMillis = 1_000, 10 * 365 * 24 * 3600 * 1000
	intervalMillis := tenYearsMillis / fakeDecisionCount
	rowsPerTransaction := min(50_000, fakeDecisionCount)
	random := rand.New(rand.NewPCG(1, 1))

	for from := 0; from < fakeDecisionCount; from += rowsPerTransaction {
		err := db.Write(ctx, func(tx *sql.Tx) error {
			var statements []*sql.Stmt
			for _, statement := range []string{
				`INSERT INTO aggregate (id, kind, key) VALUES (?, 'decision', ?)`,
				`INSERT INTO decision (aggregate, initiative, session, own, item, phase, outcome, stated, closed_at, last_at,
					due_end, kind, first_seq, posed_at, opened_at, question_commit, summary, held_here)
				VALUES (?, ?, ?, 'd', 1, 4, 1, 0, ?, ?, 0, 1, ?, 0, 0, '', x'', 0)`,
				`INSERT INTO ledger (who, closed_at, decision, initiative, kind, role, reason)
				VALUES ('` + evidence.Strict + `', ?, ?, ?, 1, ?, ?)`,
			} {
				s, err := tx.PrepareContext(ctx, statement)
				if err != nil {
					return err
				}
				defer func() { _ = s.Close() }()
				statements = append(statements, s)
			}

			for n := from; n < from+rowsPerTransaction; n++ {
				id := firstID + n
				closedAt := startMillis + int64(n*intervalMillis)
				userRole := roles[random.IntN(len(roles))]
				initiative := fmt.Sprintf("i%02d", n%ledgerInitiatives)
				session := fmt.Sprintf("%s:s%d", initiative, n)
				argsByStatement := [][]any{
					{id, session + ":d"},
					{id, initiative, session, closedAt, closedAt, id},
					{closedAt, id, initiative, userRole.role, userRole.reason},
				}
				for i, args := range argsByStatement {
					if _, err := statements[i].ExecContext(ctx, args...); err != nil {
						return err
					}
				}
			}

			return nil
		})
		if err != nil {
			return err
		}
	}

	// Precompute the counts per month, for each initiative and for the whole workspace (the empty initiative).
	return db.Write(ctx, func(tx *sql.Tx) error {
		_, err := tx.ExecContext(ctx, `INSERT INTO tally
			SELECT who, initiative, strftime('%Y', closed_at / 1000, 'unixepoch') * 12
				+ strftime('%m', closed_at / 1000, 'unixepoch') - 1, kind, role, reason, count(*)
			FROM (SELECT * FROM ledger UNION ALL SELECT who, closed_at, decision, '', kind, role, reason FROM ledger)
			GROUP BY 1, 2, 3, 4, 5, 6`)
		return err
	})
}

// measureLedger measures the p99 response time of the "role ledger", a report on the role that service users had in
// each decision. It queries the counts. The baseline (printed as "floor") is a query for an
// initiative that does not exist, which looks up a single row.
func measureLedger(ctx context.Context, nc *nats.Conn, rounds int) ([]ResultRow, error) {
	var baselineP99s, queryP99s []float64
	for range rounds {
		var baselineMillis, queryMillis []float64
		for range ledgerQueries {
			start := time.Now()
			queryMissingInitiative(ctx, nc, 0)
			baselineMillis = append(baselineMillis, millisecondsSince(start))

			start = time.Now()
			counts, err := bus.Call(ctx, nc, query.ListRoleLedger, &apiv1.ListRoleLedgerRequest{Workspace: benchWorkspace})
			if err != nil {
				return nil, err
			}
			if int(counts.Decisions) != fakeDecisionCount {
				return nil, fmt.Errorf("ListRoleLedger reported %d decisions, want %d", counts.Decisions, fakeDecisionCount)
			}
			queryMillis = append(queryMillis, millisecondsSince(start))
		}

		baselineP99s = append(baselineP99s, percentile(baselineMillis, 0.99))
		queryP99s = append(queryP99s, percentile(queryMillis, 0.99))
	}

	// In the output, "floor" is the baseline, and "a question over the bus" is a NATS request.
	const label = "role ledger at 1,000,000 decisions: counts of the department, p99"
	note := "floor: a question over the bus that looks up one row; the decisions were written into the tables, not recorded"
	return []ResultRow{compareToBaseline(label, "ms", "< 20 ms", note, baselineP99s, queryP99s)}, nil
}

// measureExport records a year of sample data, and measures how long it takes to export it as a data package. The floor
// (baseline) only writes and syncs the finished file.
func measureExport(
	ctx context.Context, p Program, nc *nats.Conn, dir string, rounds int, progress io.Writer,
) ([]ResultRow, error) {
	year := sampledata.Year{
		Departments: exportDepartments, Decisions: exportDecisions, Seed: 1, Calendar: 2025, Roles: sampledata.Survey,
	}
	if err := p.RecordYear(ctx, nc, year, progress); err != nil {
		return nil, err
	}

	var baselineMillis, exportMillis []float64
	for range rounds {
		var file bytes.Buffer
		start := time.Now()

		evaluation, err := p.Evaluate(ctx, nc)
		if err != nil {
			return nil, err
		}

		if err := export.WritePackage(&file, evaluation.Document(), export.English); err != nil {
			return nil, err
		}

		path := filepath.Join(dir, "export.zip")
		if err := writeSynced(path, file.Bytes()); err != nil {
			return nil, err
		}

		exportMillis = append(exportMillis, millisecondsSince(start))

		start = time.Now()
		if err := writeSynced(path, file.Bytes()); err != nil {
			return nil, err
		}

		baselineMillis = append(baselineMillis, millisecondsSince(start))
	}

	return []ResultRow{compareToBaseline(
		fmt.Sprintf("export of a year as a data package, %d decisions of %d departments", exportDecisions, exportDepartments),
		"ms", "-", "floor: writing and syncing the same bytes", baselineMillis, exportMillis,
	)}, nil
}

func writeSynced(name string, data []byte) error {
	f, err := os.Create(name)
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	return errors.Join(err, f.Sync(), f.Close())
}
