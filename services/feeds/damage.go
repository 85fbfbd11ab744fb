package feeds

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strconv"

	"google.golang.org/protobuf/types/known/emptypb"

	"tavolo/pkg/domain/decider"
)

// A damaged key stops all webhooks, and only an older backup has the right one, so it fails the drill. A single value
// that cannot be decrypted only fails a check, because old backups of the keys must still expire.

// sealedValues selects every encrypted value, with whether it is in use and the request that removes it.
const sealedValues = `
	SELECT 'signing', 'signing', value, TRUE, '' FROM fixed WHERE what = 'signing'
	UNION ALL SELECT id, 'label', label, revoked = 0, 'RevokeSubscription subscription=' FROM subscription
	UNION ALL SELECT id, 'url', url, length(secret) > 0, 'EndWebhook webhook=' FROM webhook
	UNION ALL SELECT id, 'secret', secret, TRUE, 'EndWebhook webhook=' FROM webhook
	UNION ALL SELECT id, 'follower', follower, TRUE, 'RevokeSubscription subscription=' FROM follower`

// CheckKey fails with feeds/key-damaged if the key in dir does not fit the database. No service may run on dir, which
// need not exist.
func CheckKey(ctx context.Context, dir string) error {
	if _, err := os.Stat(filepath.Join(dir, databaseFile)); errors.Is(err, os.ErrNotExist) {
		return nil
	}

	s, err := openStore(dir)
	if err != nil {
		return err
	}
	_, err = s.findUnreadable(ctx)
	return errors.Join(err, s.db.Close())
}

func (s *Service) check(ctx context.Context, _ *emptypb.Empty) (*emptypb.Empty, error) {
	const databaseExists = true
	onDisk, err := openKey(filepath.Join(s.options.Dir, keyFile), databaseExists)
	if err != nil {
		return nil, err
	}
	if onDisk != s.store.key {
		return nil, decider.Refuse("feeds/key-damaged", "file", keyFile)
	}

	unreadable, err := s.store.findUnreadable(ctx)
	if err != nil || len(unreadable) == 0 {
		return &emptypb.Empty{}, err
	}
	return nil, decider.Refuse("upkeep/feeds-unreadable",
		"id", unreadable[0].rowID, "act", unreadable[0].removal, "n", strconv.Itoa(len(unreadable)))
}

type unreadableValue struct {
	rowID string
	// removal has the arguments of `tavolo act` that remove the value.
	removal string
}

// findUnreadable returns the values in use that cannot be decrypted. It fails with feeds/key-damaged if the seed of all
// signatures is among them, or if several fail and none opens.
func (s *store) findUnreadable(ctx context.Context) (inUse []unreadableValue, err error) {
	var rowID, field, request string
	var sealed []byte
	var isInUse, isSeedLost bool
	var opened, failed int
	err = s.query(ctx, sealedValues).EachInto([]any{&rowID, &field, &sealed, &isInUse, &request}, func() error {
		if len(sealed) == 0 {
			return nil
		}
		if _, err := s.unseal(rowID, field, sealed); err == nil {
			opened++
			return nil
		}

		failed++
		isSeedLost = isSeedLost || field == "signing"
		if isInUse {
			inUse = append(inUse, unreadableValue{rowID, request + rowID})
		}
		return nil
	})
	if err != nil {
		return nil, wrap("read encrypted values", err)
	}

	if isSeedLost || (failed > 1 && opened == 0) {
		return nil, decider.Refuse("feeds/key-damaged", "file", keyFile)
	}
	return inUse, nil
}

// unsealOrEmpty lets a row with a damaged value be listed and removed. The check reports the damage.
func (s *store) unsealOrEmpty(rowID, field string, data []byte) string {
	text, _ := s.unseal(rowID, field, data)
	return text
}
