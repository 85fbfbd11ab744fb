package people

import (
	"context"
	"io"
	"time"

	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/keys"
)

// KeyFailure describes a key that does not decrypt its text.
type KeyFailure = keys.Failure

// KeyInspector tests the keys of a folder on which no service runs.
type KeyInspector interface {
	io.Closer
	// Inspect decrypts texts and the names in them, and returns one result for each text.
	Inspect(ctx context.Context, workspace string, texts []*peoplev1.SealedWords) ([]keys.Inspection, error)
	// DestroyedAt returns the second in which a key was destroyed, or the zero time if it lives or is unknown.
	DestroyedAt(ctx context.Context, keyID []byte) (time.Time, error)
}

// InspectKeys opens the key store in dir. It fails like Start if the store and its key-encryption key do not fit.
func InspectKeys(dir string) (KeyInspector, error) {
	store, err := keys.Open(dir)
	if err != nil {
		return nil, err
	}
	return store, nil
}
