package ballots

import (
	"context"
	"errors"

	"tavolo/pkg/vault"
)

// Steps calls f at each point where a crash could interrupt the work.
func Steps(f func(string)) { crashPoint = f }

// Wake makes the service look at its deadlines now instead of at its next interval.
func (s *Service) Wake() { s.wake() }

// Vote identifies the vote that a ballot was encrypted for.
type Vote struct{ Workspace, Decision, Box string }

// OpensWith reports whether key, used as the secret of the vote, decrypts a ballot.
func OpensWith(key vault.Key, v Vote, sealed []byte) bool {
	s, err := newSecret(key, &voteKey{workspace: v.Workspace, decision: v.Decision, box: v.Box})
	if err != nil {
		return false
	}
	_, err = s.open(sealed)
	return err == nil
}

// KeysIn returns every key of the store in a folder, decrypted and as stored on disk.
func KeysIn(dir string, kek *vault.KEK) (keys []vault.Key, wrapped [][]byte, err error) {
	store, err := openKeys(dir, kek, nil)
	if err != nil {
		return nil, nil, err
	}
	defer func() { err = errors.Join(err, store.close()) }()

	rows, err := store.db.Read().QueryContext(context.Background(), `SELECT box, workspace, decision, key_id, wrapped FROM vote ORDER BY created, box`)
	if err != nil {
		return nil, nil, err
	}
	defer func() { err = errors.Join(err, rows.Close()) }()

	for rows.Next() {
		v, id, w := &voteKey{}, []byte(nil), []byte(nil)
		if err := rows.Scan(&v.box, &v.workspace, &v.decision, &id, &w); err != nil {
			return nil, nil, err
		}
		key, err := kek.Unwrap(keyOwner(v), vault.KeyID(id), w)
		if err != nil {
			return nil, nil, err
		}
		keys, wrapped = append(keys, key), append(wrapped, w)
	}

	return keys, wrapped, rows.Err()
}
