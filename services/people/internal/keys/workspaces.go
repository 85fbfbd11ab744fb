package keys

import (
	"context"
	"errors"
	"fmt"

	"tavolo/pkg/storage/sqlq"
)

// DestroyWorkspace destroys all keys and pseudonyms of a workspace. It leaves no rows behind, because they would prove
// to a start or a backup that a log is missing.
func (s *Store) DestroyWorkspace(ctx context.Context, workspace string) error {
	err := sqlq.Write(ctx, s.db, func(tx sqlq.Conn) error {
		return errors.Join(
			tx.Exec(`DELETE FROM key WHERE workspace = ?`, workspace),
			tx.Exec(`DELETE FROM participant WHERE workspace = ?`, workspace),
		)
	})
	if err != nil {
		return fmt.Errorf("destroy the keys of a workspace: %w", err)
	}
	return s.db.Rewrite(ctx) // SQLite may have left copies of the keys in the file
}
