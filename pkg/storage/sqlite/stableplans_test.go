package sqlite_test

import (
	"path/filepath"
	"testing"

	"github.com/mattn/go-sqlite3"

	"tavolo/pkg/storage/sqlite"
)

func TestRead_CompilesAStatementOnlyOnce(t *testing.T) {
	t.Parallel()

	db, err := sqlite.Open(filepath.Join(t.TempDir(), "x.db"), sqlite.Options{
		Schema: `CREATE TABLE place (invitation TEXT, workspace TEXT, may INTEGER, PRIMARY KEY (invitation, workspace));`,
	})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()

	conn, err := db.Read().Conn(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()

	compilations := 0
	countSelects := func(action int, _, _, _ string) int { // SQLite asks only while it compiles
		if action == sqlite3.SQLITE_SELECT {
			compilations++
		}
		return sqlite3.SQLITE_OK
	}
	if err := conn.Raw(func(c any) error { c.(*sqlite3.SQLiteConn).RegisterAuthorizer(countSelects); return nil }); err != nil {
		t.Fatal(err)
	}

	for i, invitation := range []string{"a", "b", "c"} {
		var places int
		row := conn.QueryRowContext(t.Context(), `SELECT count(*) FROM place WHERE invitation = ? AND may = ? LIMIT ?`, invitation, i, i+1)
		if err := row.Scan(&places); err != nil {
			t.Fatal(err)
		}
	}

	if compilations != 1 {
		t.Errorf("three uses compiled the statement %d times, want once", compilations)
	}
}
