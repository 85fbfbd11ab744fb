package sqlite_test

import (
	"context"
	"database/sql"
	"os"
	"path/filepath"
	"testing"

	"tavolo/pkg/storage/sqlite"
)

// A goroutine of database/sql rolls a cancelled transaction back, and can do so after its caller has returned.
func TestClose_WaitsForCancelledTransactions(t *testing.T) {
	t.Parallel()

	cancelTransaction := map[string]func(context.Context, context.CancelFunc, *sqlite.DB) error{
		"write": func(ctx context.Context, cancel context.CancelFunc, db *sqlite.DB) error {
			_ = db.Write(ctx, func(tx *sql.Tx) error { // fails, because it is cancelled
				cancel()
				for tx.QueryRow("SELECT 1").Scan(new(int)) == nil { // until the rollback has begun
				}
				return nil
			})
			return nil
		},
		"read": func(ctx context.Context, cancel context.CancelFunc, db *sqlite.DB) error {
			tx, err := db.Read().BeginTx(ctx, nil)
			if err == nil {
				err = tx.QueryRow("SELECT count(*) FROM item").Scan(new(int))
			}
			cancel()
			return err
		},
	}

	for name, use := range cancelTransaction {
		t.Run(name, func(t *testing.T) {
			for range 50 {
				dir := t.TempDir()
				db := open(t, filepath.Join(dir, "keys.db"), keyStore)
				ctx, cancel := context.WithCancel(t.Context())
				if err := use(ctx, cancel, db); err != nil {
					t.Fatal(err)
				}

				if err := db.Close(); err != nil {
					t.Fatal(err)
				}
				if files, err := os.ReadDir(dir); err != nil || len(files) != 1 {
					t.Fatalf("after Close, the folder has %v, %v; want only the database", files, err)
				}
			}
		})
	}
}
