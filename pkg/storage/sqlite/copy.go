package sqlite

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"

	"tavolo/pkg/storage/shred"
)

// Copy writes a consistent snapshot of the database at source to a new file at destination, with mode 0600 and without
// deleted content. Other processes may use the database meanwhile. A plain file copy could be inconsistent, and would
// lack the commits in the write-ahead log.
func Copy(ctx context.Context, source, destination string) error {
	if _, err := os.Stat(source); err != nil { // SQLite's own error would be less specific
		return fmt.Errorf("sqlite: find database to copy: %w", err)
	}

	file, err := os.OpenFile(destination, os.O_CREATE|os.O_EXCL|os.O_RDWR, 0o600)
	if err == nil {
		err = file.Close()
	}
	if err != nil {
		return fmt.Errorf("sqlite: create file for the copy: %w", err)
	}

	readWrite := url.Values{"mode": {"rw"}} // reading a write-ahead log requires write access to its index
	const secureDelete = true               // the last connection to close deletes the log, which may contain keys
	db := connect(source, readWrite, secureDelete, []string{"synchronous = FULL", "temp_store = MEMORY"})
	_, err = db.ExecContext(ctx, "VACUUM INTO ?", destination)
	if err = errors.Join(err, db.Close()); err != nil {
		_ = shred.Remove(destination)
		return openError(source, fmt.Errorf("copy database: %w", err))
	}

	return nil
}
