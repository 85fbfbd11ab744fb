package people

import (
	"context"
	"errors"

	"tavolo/pkg/privacy/erasurelist"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/erasure"
	"tavolo/services/people/internal/keys"
)

// DestroyWorkspaceKeys destroys the keys and pseudonyms of an erased department. No service may run on dir.
func DestroyWorkspaceKeys(ctx context.Context, dir, workspace string) error {
	store, err := keys.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(store.DestroyWorkspace(ctx, workspace), store.Close())
}

// EraseWorkspaceAccounts deletes the rights, invitations, tokens and citations of an erased department, and the accounts
// that belong to no other department. It adds those accounts to list. No service may run on dir.
func EraseWorkspaceAccounts(ctx context.Context, dir, workspace string, list *erasurelist.Writer) error {
	db, err := accountdb.OpenStopped(ctx, dir)
	if err != nil {
		return err
	}
	return errors.Join(erasure.EraseWorkspace(ctx, db, list, workspace), db.Close())
}
