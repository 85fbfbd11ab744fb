package people

import (
	"context"

	"tavolo/pkg/vault"
	"tavolo/services/people/internal/keys"
)

// HasSealed reports whether the store in dir has ever sealed a text, and so whether there must be a log. Call it before
// Start.
func HasSealed(dir string) (bool, error) { return keys.HasSealed(dir) }

// KEK returns the key encryption keys from a folder, for other key stores on the same machine. Refusals:
// people/kek-missing, people/key-file-open, people/kek-damaged.
func KEK(dir string) (*vault.KEK, error) { return keys.ReadKEK(dir) }

// Lacks reports whether the store has no record of one of these keys. The store is then older than the log, or
// belongs to another one. Destroyed keys still have a record.
func (s *Service) Lacks(ctx context.Context, ids [][]byte) (bool, error) {
	return s.keys.Lacks(ctx, ids)
}

// KEK returns the key encryption keys of the running service. Other key stores in this process must use them, and wrap
// their keys again when ChangeKEK calls them.
func (s *Service) KEK() *vault.KEK { return s.keys.KEK }

// ChangeKEK replaces the KEK if it is from an earlier month, wraps all keys again that an earlier KEK wrapped, and then
// destroys KEKs that were replaced more than 35 days ago. rewrapOthers wraps the keys of other stores again. Call it
// regularly. After an error, nothing is destroyed and the next call continues.
func (s *Service) ChangeKEK(ctx context.Context, rewrapOthers func(context.Context) error) error {
	now := s.db.Now().UTC()
	if paused, err := s.eraser.Clock.Paused(ctx, now); err != nil || paused {
		return err
	}

	replaced, err := s.keys.ReplaceKEKIfDue(now)
	if err != nil {
		return err
	}
	if replaced {
		s.db.Log.Info("people: replaced the key that wraps all other keys, as every month", "epoch", s.keys.KEK.Epoch())
	}

	lostTextKeys, err := s.keys.Rewrap(ctx)
	if err != nil {
		return err
	}
	keys.CrashPoint("keys")

	lostAccountKeys, err := s.db.Rewrap(ctx)
	if err != nil {
		return err
	}
	keys.CrashPoint("accounts")

	if err := rewrapOthers(ctx); err != nil {
		return err
	}
	if lost := lostTextKeys + lostAccountKeys; replaced && lost > 0 {
		s.db.Log.Error("people: failed to wrap damaged keys again; compare keys/ with a backup", "keys", lost)
	}

	return s.keys.DestroyExpiredKEKs(now)
}
