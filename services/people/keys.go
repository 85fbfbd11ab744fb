package people

import (
	"context"

	"tavolo/pkg/privacy/vault"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/keys"
)

// HasEncryptedTexts reports whether the key store in dir has ever encrypted a text. Encrypted texts are written to the
// event log, so true means that an event log must exist. Call it before Start.
func HasEncryptedTexts(dir string) (bool, error) { return keys.HasEncryptedTexts(dir) }

// DeviceTokens returns the token hashes of all devices in the store in dir. Call it before Start.
func DeviceTokens(ctx context.Context, dir string) (map[string]bool, error) {
	return accountdb.ReadDeviceTokens(ctx, dir)
}

// ReadKEK reads the current and retired key-encryption keys from dir, for other key stores on the same machine. It
// fails with people/kek-missing, people/key-file-open or people/kek-damaged.
func ReadKEK(dir string) (*vault.KEK, error) { return keys.ReadKEK(dir) }

// HasEncryptedTexts reports whether the running service has ever encrypted a text.
func (s *Service) HasEncryptedTexts(ctx context.Context) (bool, error) {
	return s.keys.HasEncryptedTexts(ctx)
}

// LacksKeys reports whether any of the key ids is unknown to the key store. If so, the store is older than the event
// log or belongs to another installation. Destroyed keys count as known.
func (s *Service) LacksKeys(ctx context.Context, ids [][]byte) (bool, error) {
	return s.keys.LacksKeys(ctx, ids)
}

// KEK returns the key-encryption keys of the running service, so that other key stores in this process can share them.
// When the KEK is rotated, those stores must re-encrypt their keys (see RotateKEK).
func (s *Service) KEK() *vault.KEK { return s.keys.KEK }

// RotateKEK rotates the key-encryption key (KEK) once a month, and rewraps all keys with the current KEK. It then
// destroys the KEKs that were retired more than 35 days ago. rewrapOthers must rewrap the keys of other stores.
//
// Call RotateKEK regularly. After an error, nothing is destroyed and the next call continues the work.
func (s *Service) RotateKEK(ctx context.Context, rewrapOthers func(context.Context) error) error {
	now := s.db.Now().UTC()
	// Do nothing after the system clock jumped ahead, because retired KEKs could wrongly appear to have expired.
	if clockJumped, err := s.eraser.ClockCheck.Paused(ctx, now); err != nil || clockJumped {
		return err
	}

	rotated, err := s.keys.RotateKEKIfDue(now)
	if err != nil {
		return err
	}
	if rotated {
		s.db.Log.Info("people: rotated the key encryption key (monthly)", "epoch", s.keys.KEK.Epoch())
	}

	damagedTextKeyCount, err := s.keys.Rewrap(ctx)
	if err != nil {
		return err
	}
	keys.CrashPoint("keys")

	damagedAccountKeyCount, err := s.db.Rewrap(ctx)
	if err != nil {
		return err
	}
	keys.CrashPoint("accounts")

	if err := rewrapOthers(ctx); err != nil {
		return err
	}
	if damagedKeys := damagedTextKeyCount + damagedAccountKeyCount; rotated && damagedKeys > 0 {
		// This is logged only once per rotation.
		s.db.Log.Error("people: key rotation skipped damaged keys; compare the keys folder with a backup",
			"keys", damagedKeys)
	}

	return s.keys.DestroyExpiredKEKs(now)
}
