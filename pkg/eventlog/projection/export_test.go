package projection

import (
	"context"

	"tavolo/pkg/storage/sqlite"
)

// Prepare creates the table of positions.
func Prepare(ctx context.Context, db *sqlite.DB, view View) error {
	_, err := newViewWriter(ctx, db, view)
	return err
}
