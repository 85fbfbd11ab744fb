package ballots

import (
	"context"
	"database/sql"
	"errors"
	"io/fs"
	"path/filepath"

	"tavolo/pkg/decider"
	"tavolo/pkg/vault"
)

// Rewrap wraps all keys with the current KEK. Until it has returned without an error, the earlier ones are needed. It
// leaves damaged keys as they are.
func (s *Service) Rewrap(ctx context.Context) error {
	if err := s.keys.rewrap(ctx); err != nil {
		return err
	}
	return s.answers.rewrap()
}

// wrappedKey is a stored key with the statement that replaces it.
type wrappedKey struct {
	owner       vault.Owner
	id, wrapped []byte
	update      string
}

func (k *keyStore) rewrap(ctx context.Context) error {
	return k.db.Write(ctx, func(tx *sql.Tx) error {
		all, err := wrappedKeys(ctx, tx)
		if err != nil {
			return err
		}

		for _, w := range all {
			if len(w.id) != len(vault.KeyID{}) {
				continue
			}
			again, err := k.kek.Rewrap(w.owner, vault.KeyID(w.id), w.wrapped)
			if err != nil || again == nil {
				continue
			}
			if _, err := tx.Exec(w.update, again, w.wrapped); err != nil {
				return err
			}
		}

		return nil
	})
}

func wrappedKeys(ctx context.Context, tx *sql.Tx) (all []wrappedKey, err error) {
	rows, err := tx.QueryContext(ctx, `SELECT 0, workspace, decision, box, key_id, wrapped FROM vote
		UNION ALL SELECT 1, workspace, decision, participant, key_id, wrapped FROM code`)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, rows.Close()) }()

	for rows.Next() {
		var code bool
		var workspace, decision, of string

		w := wrappedKey{update: `UPDATE vote SET wrapped = ? WHERE wrapped = ?`}
		if err := rows.Scan(&code, &workspace, &decision, &of, &w.id, &w.wrapped); err != nil {
			return nil, err
		}

		w.owner = keyOwner(&voteKey{workspace: workspace, decision: decision, box: of})
		if code {
			w.owner = (&codeRow{workspace: workspace, decision: decision, participant: of}).owner()
			w.update = `UPDATE code SET wrapped = ? WHERE wrapped = ?`
		}

		all = append(all, w)
	}

	return all, rows.Err()
}

func (a *answerFiles) rewrap() error {
	return a.each(func(ws, id, name string) error {
		a.rewrapping.Lock()
		defer a.rewrapping.Unlock()

		key, wrapped, sealed, err := a.split(ws, id, name)
		if errors.Is(err, fs.ErrNotExist) || decider.CodeOf(err) != "" { // removed meanwhile, or damaged
			return nil
		}

		if err != nil {
			return err
		}

		again, err := a.kek.Rewrap(answersOwner(ws, id, name), key, wrapped)
		if err != nil || again == nil {
			return nil // damaged, or done
		}

		path := filepath.Join(a.folder(ws, id), name)
		if err := a.write(a.folder(ws, id), path, join(again, sealed)); err != nil {
			return err
		}

		return a.copied(path)
	})
}

// each calls do with every file.
func (a *answerFiles) each(do func(ws, id, name string) error) error {
	return a.questionnaires(func(ws, id string) error {
		names, err := a.earlier(ws, id, nil)
		for _, name := range names {
			err = errors.Join(err, do(ws, id, name))
		}
		return err
	})
}

// CheckAnswers refuses a folder of answers whose KEK was destroyed (backup/answers-expired), as in an old backup.
func CheckAnswers(dir string, kek *vault.KEK) error {
	a := answerFiles{dir: dir, kek: kek}
	return a.each(func(ws, id, name string) error {
		key, wrapped, _, err := a.split(ws, id, name)
		if err == nil {
			_, err = kek.Unwrap(answersOwner(ws, id, name), key, wrapped)
		}
		if decider.CodeOf(err) == "vault/does-not-open" {
			return decider.Refuse("backup/answers-expired")
		}
		return err
	})
}
