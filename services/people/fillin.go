package people

import (
	"context"
	"errors"

	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/keys"
)

// A restore completes the folder dir from olderDir, which has an older backup of it. No service may run on either.

// FillInKeys copies the keys with these ids that are intact in olderDir, also if dir has destroyed them. It returns the
// ids that it has copied, and those that olderDir had destroyed.
func FillInKeys(ctx context.Context, dir, olderDir string, ids [][]byte) (filled, destroyed [][]byte, err error) {
	older, err := keys.Open(olderDir)
	if err != nil {
		return nil, nil, err
	}
	store, err := keys.Open(dir)
	if err != nil {
		return nil, nil, errors.Join(err, older.Close())
	}

	filled, destroyed, err = store.FillIn(ctx, older, ids)
	return filled, destroyed, errors.Join(err, store.Close(), older.Close())
}

// DestroyKeys destroys keys in dir, and ignores unknown ids.
func DestroyKeys(ctx context.Context, dir string, ids [][]byte) error {
	store, err := keys.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(store.Destroy(ctx, ids), store.Close())
}

// FillInAccounts copies the accounts that dir lacks, unless isErased is true for one of their seats, and replaces the
// encrypted values that are damaged. It returns the number of accounts and values.
func FillInAccounts(
	ctx context.Context, dir, olderDir string, isErased func(account, workspace, participant string) bool,
) (accounts, values int, err error) {
	older, err := accountdb.OpenStopped(ctx, olderDir)
	if err != nil {
		return 0, 0, err
	}
	db, err := accountdb.OpenStopped(ctx, dir)
	if err != nil {
		return 0, 0, errors.Join(err, older.Close())
	}

	accounts, values, err = db.FillIn(ctx, older, isErased)
	return accounts, values, errors.Join(err, db.Close(), older.Close())
}

// Lost says what a restored record lacks.
type Lost struct {
	// Workspace is the only one that is restored, or "".
	Workspace   string
	Group       func(workspace, initiative string) bool
	Participant func(workspace, participant string) bool
	// Recipient takes the number of a survey's outside recipient, from 1.
	Recipient func(workspace, survey string, number int) bool
}

// EndLostSeats ends the lost seats and all access to lost groups in dir, deletes the lost recipients of surveys, and
// dates the merges now. It returns how many seats gave access, and can be repeated. The keys of their names and texts
// stay, because the operator may yet restore a newer record that has them.
func EndLostSeats(ctx context.Context, dir string, lost Lost) (ended int, err error) {
	db, err := accountdb.OpenStopped(ctx, dir)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, db.Close()) }()

	seats, err := db.Read(ctx).LostSeats(lost.Participant)
	if err != nil {
		return 0, err
	}

	err = db.Write(ctx, func(tx accountdb.Conn) error {
		for _, seat := range seats {
			hadAccess, err := tx.EndSeat(seat)
			if err != nil {
				return err
			}
			if hadAccess {
				ended++
			}
		}
		return errors.Join(
			tx.EndAccessToLostGroups(lost.Group), tx.DeleteLostOrganisations(lost.Recipient), tx.RenewMerges(lost.Workspace),
		)
	})
	return ended, err
}

// CheckAccounts fails if the database of the accounts in dir is damaged. It creates a missing one.
func CheckAccounts(ctx context.Context, dir string) error {
	db, err := accountdb.OpenStopped(ctx, dir)
	if err != nil {
		return err
	}
	return db.Close()
}

// DamagedAccountValues returns an id for each name, address or other encrypted value of the accounts in dir that does
// not decrypt.
func DamagedAccountValues(ctx context.Context, dir string) ([][]byte, error) {
	db, err := accountdb.OpenStopped(ctx, dir)
	if err != nil {
		return nil, err
	}
	ids, err := db.DamagedValues(ctx)
	return ids, errors.Join(err, db.Close())
}
