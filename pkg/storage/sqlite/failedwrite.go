package sqlite

import (
	"context"
	"database/sql"
	"fmt"
	"path/filepath"

	"github.com/mattn/go-sqlite3"

	"tavolo/pkg/storage/failedwrites"
)

func (db *DB) noteFailedWrite(err error) {
	switch {
	case IsDamaged(err):
		failedwrites.NotePath(db.path, func(context.Context) error { return db.checkIntegrity() })
	case DiskRefused(err), hasCode(err, sqlite3.ErrReadonly):
		failedwrites.NotePath(db.path, db.tryWrite)
	}
}

// tryWrite also tries the folder, because one page fits into what the failed transaction has left of the write-ahead log.
func (db *DB) tryWrite(ctx context.Context) error {
	if err := failedwrites.TryFolder(filepath.Dir(db.path), 0); err != nil {
		return err
	}
	return db.write(ctx, rewriteFirstPage)
}

func rewriteFirstPage(tx *sql.Tx) error {
	var version int64
	if err := tx.QueryRow("PRAGMA user_version").Scan(&version); err != nil {
		return err
	}

	_, err := tx.Exec(fmt.Sprintf("PRAGMA user_version = %d", version))
	return err
}
