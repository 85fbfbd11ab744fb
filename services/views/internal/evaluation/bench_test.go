package evaluation

import (
	"database/sql"
	"fmt"
	"testing"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// BenchmarkRoleLedger reads the ledger of a workspace with 20,000 decisions, written directly into the tables.
func BenchmarkRoleLedger(b *testing.B) {
	db, err := tables.Open(b.TempDir(), "dsm")
	if err != nil {
		b.Fatal(err)
	}
	defer func() { _ = db.Close() }()

	const decisions = 20_000
	err = db.Write(b.Context(), func(tx *sql.Tx) error {
		for n := range decisions {
			if _, err := tx.Exec(`INSERT INTO decision (aggregate, initiative, session, own, item, phase, outcome, stated, closed_at, last_at, due_end, kind, first_seq, posed_at, opened_at, question_commit, summary, held_here) VALUES (?, 'csm', ?, ?, 1, ?, 1, 0, ?, ?, 0, 0, ?, 0, 0, '', x'', 0)`,
				n, fmt.Sprintf("csm:s%d", n/3), fmt.Sprint("d", n), int(decision.Closed), n+1, n+1, n); err != nil {
				return err
			}
			if _, err := tx.Exec(
				`INSERT INTO ledger VALUES (?, ?, ?, 'csm', 0, 'decisive', 'binding_vote', 0)`, evidence.Strict, n+1, n,
			); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		b.Fatal(err)
	}

	dsm := department{Workspace: &store.Workspace{ID: "dsm", DB: db.Read()}}
	s := &selection{ListRoleLedgerRequest: &apiv1.ListRoleLedgerRequest{}, stakeholders: evidence.Strict, asOf: time.Now()}
	for b.Loop() {
		lines, err := s.decisionRoles(b.Context(), dsm)
		if err != nil || len(lines) != decisions {
			b.Fatalf("got %d lines and error %v, want %d lines", len(lines), err, decisions)
		}
		if a := evidence.Summarize("dsm", lines); a.Included != decisions {
			b.Fatalf("got %d included decisions, want %d", a.Included, decisions)
		}
	}
}
