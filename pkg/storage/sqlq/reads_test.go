package sqlq_test

import (
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/storage/sqlite"
	"tavolo/pkg/storage/sqlq"
)

func TestCountReads_NamesStatementsThatScanATable(t *testing.T) {
	t.Parallel()

	db, err := sqlite.Open(filepath.Join(t.TempDir(), "test.db"), sqlite.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = db.Close() }()

	err = sqlq.Write(t.Context(), db, func(tx sqlq.Conn) error {
		return tx.Exec(`CREATE TABLE record (id INTEGER PRIMARY KEY, seq); INSERT INTO record VALUES (1, 7), (2, 7), (3, 8)`)
	})
	if err != nil {
		t.Fatal(err)
	}

	const withoutIndex = `SELECT id FROM record WHERE seq = 7`
	const withIndex = `SELECT count(*) FROM record WHERE id IN (SELECT value FROM json_each('[1]'))`
	var reads sqlq.Reads
	conn := sqlq.Read(sqlq.CountReads(t.Context(), &reads), db)
	if ids, err := conn.Query(withoutIndex).Column[int](); err != nil || !cmp.Equal(ids, []int{1, 2}) {
		t.Errorf("ids = %v, %v; want 1 and 2", ids, err)
	}
	if err := conn.Query(withIndex).Scan(new(int)); err != nil {
		t.Fatal(err)
	}

	rows, scans := reads.Totals()
	if rows != 3 {
		t.Errorf("got %d rows, want 3", rows)
	}
	if diff := cmp.Diff([]string{withoutIndex}, scans); diff != "" {
		t.Errorf("scans (-want +got):\n%s", diff)
	}
}
