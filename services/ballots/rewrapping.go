package ballots

import (
	"context"
	"database/sql"
	"errors"
	"io/fs"

	"tavolo/pkg/privacy/vault"
	"tavolo/pkg/storage/sqlq"
)

// Rewrap re-encrypts all stored keys with the current KEK (key-encryption key), after that key was rotated. The earlier
// KEKs must be kept until Rewrap has returned nil. It skips keys that cannot be decrypted.
func (s *Service) Rewrap(ctx context.Context) error {
	if err := s.keys.rewrap(ctx); err != nil {
		return err
	}
	return s.answers.rewrap()
}

func (k *keyStore) rewrap(ctx context.Context) error {
	type storedKey struct {
		table, workspace, decision string
		name                       string // the box id in the table vote; the participant id in the table code
		id, wrapped                []byte
	}

	return sqlq.Write(ctx, k.db, func(tx sqlq.Conn) error {
		query := tx.Query(`SELECT 'vote', workspace, decision, box, key_id, wrapped FROM vote
			UNION ALL SELECT 'code', workspace, decision, participant, key_id, wrapped FROM code`)
		keys, err := query.Values(func(row *sql.Rows, key *storedKey) error {
			return row.Scan(&key.table, &key.workspace, &key.decision, &key.name, &key.id, &key.wrapped)
		})
		if err != nil {
			return err
		}

		for _, key := range keys {
			if len(key.id) != len(vault.KeyID{}) { // damaged
				continue
			}

			// Each value is encrypted with its row's identity as associated data, which owner() builds.
			rowBinding := (&ballotBoxKey{workspace: key.workspace, ownerID: key.decision, boxID: key.name}).owner()
			if key.table == "code" {
				rowBinding = issuedCode{workspace: key.workspace, ownerID: key.decision, participant: key.name}.owner()
			}
			rewrapped, err := k.kek.Rewrap(rowBinding, vault.KeyID(key.id), key.wrapped)
			if err != nil || rewrapped == nil { // damaged, or already wrapped with the current KEK
				continue
			}

			err = tx.Exec(`UPDATE `+key.table+` SET wrapped = ? WHERE wrapped = ?`, rewrapped, key.wrapped)
			if err != nil {
				return err
			}
		}

		return nil
	})
}

func (a *answerFiles) rewrap() error {
	return a.eachFile(func(file answerFile) error {
		a.rewrapMu.Lock()
		defer a.rewrapMu.Unlock()

		keyID, wrappedKey, encryptedAnswers, err := a.readParts(file)
		if errors.Is(err, fs.ErrNotExist) || errors.Is(err, errDamaged) { // removed since the listing, or unreadable
			return nil
		}
		if err != nil {
			return err
		}

		rewrapped, err := a.kek.Rewrap(file.owner(), keyID, wrappedKey)
		if err != nil || rewrapped == nil { // damaged, or already wrapped with the current KEK
			return nil
		}

		return a.write(file, rewrapped, encryptedAnswers)
	})
}

func (a *answerFiles) eachFile(visit func(answerFile) error) error {
	return a.eachQuestionnaire(func(ref aggregateRef) error {
		files, err := a.list(ref)
		for _, file := range files {
			err = errors.Join(err, visit(file))
		}
		return err
	})
}
