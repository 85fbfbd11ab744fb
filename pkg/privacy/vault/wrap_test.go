package vault_test

import (
	"bytes"
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/vault"
)

func TestUnwrap_RefusesOtherOwner(t *testing.T) {
	t.Parallel()

	owner := vault.Owner{Workspace: "dsm-nord", Subject: author, Record: "r/1"}
	secret, key := vault.NewKey(), vault.NewKey()
	kek := vault.NewKEK(1, secret)

	wrapped := kek.Wrap(owner, key.ID(), key)
	if len(wrapped) != 60 || bytes.Contains(wrapped, key[:8]) {
		t.Fatalf("wrapped key = %x, want 60 bytes without the key", wrapped)
	}
	if got, err := kek.Unwrap(owner, key.ID(), wrapped); err != nil || got != key {
		t.Fatalf("Unwrap = %x, %v, want %x", got[:], err, key[:])
	}

	for name, c := range map[string]struct {
		kek   *vault.KEK
		owner vault.Owner
		id    vault.KeyID
	}{
		"workspace":       {kek, vault.Owner{Workspace: "dsm-sud", Subject: author, Record: "r/1"}, key.ID()},
		"subject":         {kek, vault.Owner{Workspace: "dsm-nord", Record: "r/1"}, key.ID()},
		"record":          {kek, vault.Owner{Workspace: "dsm-nord", Subject: author, Record: "r/2"}, key.ID()},
		"shifted borders": {kek, vault.Owner{Workspace: "dsm-nord", Subject: author + "r", Record: "/1"}, key.ID()},
		"key id":          {kek, owner, vault.NewKey().ID()},
		"epoch":           {vault.NewKEK(2, secret), owner, key.ID()},
		"KEK":             {vault.NewKEK(1, vault.NewKey()), owner, key.ID()},
	} {
		if got, err := c.kek.Unwrap(c.owner, c.id, wrapped); decider.CodeOf(err) != doesNotOpen || got != (vault.Key{}) {
			t.Errorf("another %s: Unwrap = %x, %v, want no key and %s", name, got[:], err, doesNotOpen)
		}
	}

	for i := range len(wrapped) * 8 {
		wrapped[i/8] ^= 1 << (i % 8)
		_, err := kek.Unwrap(owner, key.ID(), wrapped)
		wantRefusal(t, fmt.Sprint("bit ", i), err, doesNotOpen)
		wrapped[i/8] ^= 1 << (i % 8)
	}

	for n := range len(wrapped) {
		_, err := kek.Unwrap(owner, key.ID(), wrapped[:n])
		wantRefusal(t, fmt.Sprintf("cut to %d bytes", n), err, doesNotOpen)
	}
}

func TestKEKOpen_NeedsTheTextsOwnKey(t *testing.T) {
	t.Parallel()

	owner, place := vault.Owner{Workspace: "dsm-nord"}, vault.Place{Workspace: "dsm-nord", Commit: "c1", Field: "title"}
	kek, key, other := vault.NewKEK(1, vault.NewKey()), vault.NewKey(), vault.NewKey()
	wrapped := kek.Wrap(owner, key.ID(), key)
	sealed, err := vault.Seal(key, place, "L'orto")
	if err != nil {
		t.Fatal(err)
	}
	if got, err := kek.Open(owner, wrapped, place, sealed); got != "L'orto" || err != nil {
		t.Fatalf("Open = %q, %v, want the text", got, err)
	}

	_, err = kek.Open(owner, kek.Wrap(owner, other.ID(), other), place, sealed)
	wantRefusal(t, "another key", err, doesNotOpen)
	_, err = kek.Open(owner, wrapped, vault.Place{Workspace: "dsm-nord", Commit: "c2", Field: "title"}, sealed)
	wantRefusal(t, "another commit", err, doesNotOpen)
	sealed.KeyId = sealed.KeyId[1:]
	_, err = kek.Open(owner, wrapped, place, sealed)
	wantRefusal(t, "a short id", err, doesNotOpen)
}

// Two indexes are equal only if workspace, initiative and id are all equal, not merely their concatenation.
func TestBlindIndex_IsUniquePerShortID(t *testing.T) {
	t.Parallel()

	part := rapid.StringOfN(rapid.SampledFrom([]rune("uU1é")), 0, 3, -1)
	key, other := sequentialKey(0), sequentialKey(1)

	rapid.Check(t, func(t *rapid.T) {
		a := [3]string{part.Draw(t, "w"), part.Draw(t, "i"), part.Draw(t, "r")}
		b := [3]string{part.Draw(t, "w2"), part.Draw(t, "i2"), part.Draw(t, "r2")}
		indexA, indexB := vault.BlindIndex(key, a[0], a[1], a[2]), vault.BlindIndex(key, b[0], b[1], b[2])
		if bytes.Equal(indexA, indexB) != (a == b) {
			t.Fatalf("%q and %q have the same index: %v, want %v", a, b, bytes.Equal(indexA, indexB), a == b)
		}
		if bytes.Equal(indexA, vault.BlindIndex(other, a[0], a[1], a[2])) {
			t.Fatalf("index of %q = %x under two keys, want different ones", a, indexA)
		}
	})
}
