package people

// The KEK changes every month, so that an old copy of the wrapped keys cannot be read with today's KEK.
//
//	kek ──► kek-DAY ──35 days──► destroyed
//	new kek ──► all keys are wrapped again, one transaction for each store
//
// Every KEK that may have wrapped a key is on disk until all stores were wrapped again. So a crash at any point leaves
// all keys readable, and the next call continues.

import (
	"context"
	"database/sql"
	"encoding/binary"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/internal/atomicfile"
	"tavolo/pkg/decider"
	"tavolo/pkg/erase"
	"tavolo/pkg/sqlite"
	"tavolo/pkg/vault"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const (
	// retiredFor is how long an earlier KEK is kept after its last day of use. With it, a copy of keys.db from the last
	// weeks can still be read.
	retiredFor = 35 * 24 * time.Hour
	// rewrapMax is how many keys are read at once.
	rewrapMax = 5_000
)

// crashPoint is called at each point where a crash could interrupt the change. Tests kill the process there.
var crashPoint = func(string) {}

// KEK returns the key encryption keys of the running service. Other key stores in this process must use them, and wrap
// their keys again when ChangeKEK calls them.
func (s *Service) KEK() *vault.KEK { return s.keys.kek }

// ChangeKEK replaces the KEK if it is from an earlier month, wraps all keys again that an earlier KEK wrapped, and then
// destroys KEKs that were replaced more than 35 days ago. others does the same with the keys of other stores. Call it
// regularly. After an error, nothing is destroyed and the next call continues.
func (s *Service) ChangeKEK(ctx context.Context, others func(context.Context) error) error {
	now := s.accounts.now().UTC()
	if paused, err := s.accounts.erasuresPaused(ctx, now); err != nil || paused {
		return err
	}

	due, err := s.keys.kekDue(now)
	if err != nil {
		return err
	}

	if due {
		if err := s.keys.replaceKEK(now); err != nil {
			return err
		}
		s.log.Info("people: the key that wraps all other keys was replaced, as every month", "epoch", s.keys.kek.Epoch())
	}

	lost, err := s.keys.rewrap(ctx)
	if err != nil {
		return err
	}

	crashPoint("keys")
	lostNames, err := s.accounts.rewrap(ctx)
	if err != nil {
		return err
	}

	crashPoint("accounts")
	if err := others(ctx); err != nil {
		return err
	}
	if due && lost+lostNames > 0 {
		s.log.Error("people: some keys are damaged and cannot be wrapped again; compare keys/ with a backup", "keys", lost+lostNames)
	}

	return s.keys.destroyExpiredKEKs(now)
}

// kekDue reports whether the KEK was made before this month.
func (k *keyStore) kekDue(now time.Time) (bool, error) {
	info, err := os.Stat(filepath.Join(k.dir, kekFile))
	if err != nil {
		return false, err
	}

	retired, err := retiredKEKs(k.dir)
	if err != nil {
		return false, err
	}

	this := now.Format("2006-01")
	due := info.ModTime().UTC().Format("2006-01") != this
	for _, r := range retired {
		if epoch, _, err := readKEKFile(r.path); err == nil && epoch == k.kek.Epoch() { // left by a crash before the change
			if err := k.destroyFile(r.path); err != nil {
				return false, err
			}
			continue
		}
		due = due && r.last.Format("2006-01") != this
	}

	return due, nil
}

// replaceKEK keeps the KEK under another name and makes a new one. Both are on disk, and on the second machine, before
// the new one wraps any key. The file keeps its time, which is that of the first start.
func (k *keyStore) replaceKEK(now time.Time) error {
	path := filepath.Join(k.dir, kekFile)
	retired := path + "-" + now.Format(time.DateOnly)

	info, err := os.Stat(path)
	if err != nil {
		return err
	}

	if err := os.Chmod(path, 0o600); err != nil { // an operator may have removed the permission to write
		return err
	}

	// A second name instead of a copy: otherwise the blocks of the first file would keep the secret.
	if err := errors.Join(os.Link(path, retired), atomicfile.SyncDir(k.dir), k.copied(retired)); err != nil {
		return err
	}

	crashPoint("retired")
	if err := makeKEK(k.dir, k.kek.Epoch()+1, info.ModTime()); err != nil {
		return err
	}

	crashPoint("made")
	if err := k.copied(path); err != nil {
		return err
	}

	return k.reloadKEK()
}

func (k *keyStore) reloadKEK() error {
	next, err := readKEK(k.dir)
	if err == nil {
		k.kek.Become(next)
	}
	return err
}

// copied has the second machine store, or destroy, the same file as this one.
func (k *keyStore) copied(path string) error {
	if k.mirror == nil {
		return nil
	}
	return k.mirror.File(path)
}

func (k *keyStore) destroyFile(path string) error {
	if err := erase.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return errors.Join(atomicfile.SyncDir(k.dir), k.copied(path))
}

func (k *keyStore) destroyExpiredKEKs(now time.Time) error {
	retired, err := retiredKEKs(k.dir)
	if err != nil {
		return err
	}

	for _, r := range retired {
		if now.Sub(r.last).Abs() <= retiredFor { // a day far ahead comes from a wrong clock
			continue
		}
		if err := k.destroyFile(r.path); err != nil {
			return err
		}
	}

	return k.reloadKEK()
}

// rewrap wraps all keys with the current KEK, in one transaction. lost is the number of keys that no KEK opens.
func (k *keyStore) rewrap(ctx context.Context) (lost int, err error) {
	epoch := k.kek.Epoch()
	var needed bool
	if err := k.db.Read().QueryRowContext(ctx, `SELECT EXISTS (SELECT 1 FROM key WHERE wrapped_dek IS NOT NULL AND kek_epoch <> ?)
		OR EXISTS (SELECT 1 FROM index_key WHERE kek_epoch <> ?)`, epoch, epoch).Scan(&needed); err != nil || !needed {
		return 0, err
	}

	changed := false
	err = k.db.Write(ctx, func(tx *sql.Tx) error {
		var id, wrapped []byte
		if err := tx.QueryRow(`SELECT key_id, wrapped FROM index_key`).Scan(&id, &wrapped); err != nil {
			return err
		}

		again, err := k.kek.Rewrap(indexOwner, vault.KeyID(id), wrapped)
		if err != nil {
			return err
		}

		if again != nil {
			if _, err := tx.Exec(`UPDATE index_key SET wrapped = ?, kek_epoch = ?`, again, epoch); err != nil {
				return err
			}
		}

		for last := int64(0); ; {
			some, err := keysOfOtherEpochs(ctx, tx, epoch, last)
			if err != nil || len(some) == 0 {
				return err
			}

			for _, r := range some {
				last = r.row
				again, err := k.kek.Rewrap(r.owner, vault.KeyID(r.id), r.wrapped)
				if err != nil {
					lost++
					continue
				}

				if again == nil {
					again = r.wrapped
				}
				if _, err := tx.Exec(`UPDATE key SET wrapped_dek = ?, kek_epoch = ? WHERE rowid = ?`, again, epoch, r.row); err != nil {
					return err
				}

				changed = true
			}

			crashPoint("half")
		}
	})
	if err != nil || !changed {
		return lost, err
	}

	return lost, k.db.Rewrite(ctx) // rows that grew may have left copies
}

type keyRow struct {
	storedKey
	row int64
	id  []byte
}

func keysOfOtherEpochs(ctx context.Context, tx *sql.Tx, epoch uint32, after int64) (some []keyRow, err error) {
	err = each(ctx, tx, func(rows *sql.Rows) error {
		var r keyRow
		err := rows.Scan(&r.row, &r.id, &r.owner.Workspace, &r.owner.Subject, &r.owner.Record, &r.wrapped)
		some = append(some, r)
		return err
	}, `SELECT rowid, key_id, workspace, subject, record, wrapped_dek FROM key
		WHERE rowid > ? AND wrapped_dek IS NOT NULL AND kek_epoch <> ? AND length(key_id) = 16 ORDER BY rowid LIMIT ?`, after, epoch, rewrapMax)

	return some, err
}

// encryptedColumns are the columns of accounts.db with results of encrypt, and the account and field that each was
// encrypted for, as SQL.
var encryptedColumns = []struct{ table, column, account, field string }{
	{"account", "name", "id", "'name'"},
	{"membership", "owed", "account", "'owed'"},
	{"leaving", "why", "id", "'why'"},
	{"coded", "reason", "account", "'coding'"},
	{"asked_back", "name", "device", "'asked'"},
	{"way", "address", "account", "'way'"},
	{"push_key", "private", "''", "'push'"},
	{"organisation", "address", "questionnaire", "'address ' || respondent"},
	{"organisation", "code", "questionnaire", "'code ' || respondent"},
	{"token", "name", "id", "'" + tokenField + "'"},
}

// rewrap wraps the keys within accounts.db with the current KEK, in one transaction. lost is the number of keys that no
// KEK opens.
func (a *accounts) rewrap(ctx context.Context) (lost int, err error) {
	epoch := binary.BigEndian.AppendUint32(nil, a.keys.kek.Epoch())
	type value struct {
		account, field string
		kept           []byte
	}

	err = a.db.Write(ctx, func(tx *sql.Tx) error {
		for _, c := range encryptedColumns {
			var old []value
			if err := each(ctx, tx, func(rows *sql.Rows) error {
				var v value
				err := rows.Scan(&v.account, &v.field, &v.kept)
				old = append(old, v)
				return err
			}, `SELECT `+c.account+`, `+c.field+`, `+c.column+` FROM `+c.table+`
				WHERE length(`+c.column+`) > ? AND substr(`+c.column+`, 1, 4) <> ?`, encryptedHeaderBytes, epoch); err != nil {
				return err
			}

			for _, v := range old {
				again, err := a.rewrapValue(v.account, v.field, v.kept)
				if err != nil {
					lost++
					continue
				}
				if _, err := tx.Exec(`UPDATE `+c.table+` SET `+c.column+` = ? WHERE `+c.account+` = ? AND `+c.column+` = ?`,
					again, v.account, v.kept); err != nil {
					return err
				}
			}
		}

		return nil
	})

	return lost, err
}

// rewrapValue returns a result of encrypt with its key under the current KEK.
func (a *accounts) rewrapValue(account, field string, kept []byte) ([]byte, error) {
	sealed := &eventv1.Sealed{}
	if err := proto.Unmarshal(kept[encryptedHeaderBytes:], sealed); err != nil || len(sealed.KeyId) != len(vault.KeyID{}) {
		return nil, decider.Refuse("vault/does-not-open")
	}

	epoch := a.keys.kek.Epoch()
	wrapped, err := a.keys.kek.Rewrap(
		vault.Owner{Subject: account, Record: field}, vault.KeyID(sealed.KeyId), kept[4:encryptedHeaderBytes],
	)
	if err != nil {
		return nil, err
	}

	if wrapped == nil {
		wrapped = kept[4:encryptedHeaderBytes]
	}

	again := append(binary.BigEndian.AppendUint32(nil, epoch), wrapped...)
	return append(again, kept[encryptedHeaderBytes:]...), nil
}

// checkEpochs refuses an accounts.db whose KEK was destroyed (people/kek-expired), or is newer than the one in the folder
// (people/kek-wrong).
func checkEpochs(db *sqlite.DB, kek *vault.KEK) error {
	return each(context.Background(), db.Read(), func(rows *sql.Rows) error {
		var epoch []byte
		if err := rows.Scan(&epoch); err != nil || len(epoch) != 4 {
			return err
		}

		switch was := binary.BigEndian.Uint32(epoch); {
		case kek.Has(was):
			return nil
		case was < kek.Epoch():
			return decider.Refuse("people/kek-expired", "file", accountsFile)
		}

		return decider.Refuse("people/kek-wrong", "file", kekFile)
	}, `SELECT DISTINCT substr(name, 1, 4) FROM account`)
}
