package publishedcounts

import (
	"context"
	"errors"
	"fmt"

	"tavolo/pkg/storage/sqlq"
)

// EraseWorkspace deletes the counts of an erased department from the list at path. No later table can be compared with
// them, because the department's id is never used again.
func EraseWorkspace(ctx context.Context, path, workspace string) (err error) {
	s, err := Open(path)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()

	err = sqlq.Write(ctx, s.db, func(tx sqlq.Conn) error {
		// Package export names a table "kind/workspace/…".
		return tx.Exec(`DELETE FROM release WHERE instr(substr(name, instr(name, '/') + 1), ? || '/') = 1`, workspace)
	})
	if err != nil {
		return fmt.Errorf("erase the published statistics of a workspace: %w", err)
	}
	return s.db.Rewrite(ctx)
}
