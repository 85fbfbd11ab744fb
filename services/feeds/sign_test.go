package feeds

import (
	"crypto/ed25519"
	"encoding/base64"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
)

// The first test vector comes from the reference libraries of Standard Webhooks. The second is a signature by
// standardwebhooks 1.4.2 for JavaScript with the key 00 01 … 1f.
func TestSignMatchesStandardWebhooks(t *testing.T) {
	t.Parallel()
	header := http.Header{}
	seed := make([]byte, ed25519.SeedSize)
	for i := range seed {
		seed[i] = byte(i)
	}

	if err := sign(header, "endpoint_1", "msg_p5jXN8AQM9LWM0D4loKWxJek", time.Unix(1614265330, 0), []byte(`{"test": 2432232314}`), "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw", ed25519.NewKeyFromSeed(seed)); err != nil {
		t.Fatal(err)
	}
	if got := header.Get("webhook-signature"); !strings.HasPrefix(got, "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE= v2a,vK3/84jGrZqec87+6NUiaDtq2AXt8NMbcEeS0xAr5h8HsW6XXIUuG5s+9UkMlDrL1hVoUp84YD1PHp7X4pFEBQ== ") || header.Get("webhook-timestamp") != "1614265330" {
		t.Errorf("signature = %q at %s, want those of the test vectors", got, header.Get("webhook-timestamp"))
	}
}

// Each subscription has its own key, which survives restarts. Webhooks from before these keys also get signatures
// with the installation's key, which their receivers know.
func TestEachSubscriptionHasItsOwnKey(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	store, err := openStore(dir, nil)
	if err != nil {
		t.Fatal(err)
	}

	older := uuid.Must(uuid.NewV7()).String()
	// ids contain their creation time in milliseconds
	for before := time.Now().UnixMilli(); time.Now().UnixMilli() == before; {
	}

	if _, err := store.keySwitchTime(t.Context()); err != nil {
		t.Fatal(err)
	}

	newer := uuid.Must(uuid.NewV7()).String()

	keys := func(webhook, subscription string) (publicKeys []string) {
		signers, err := store.signingKeys(t.Context(), webhook, subscription)
		if err != nil {
			t.Fatal(err)
		}
		for _, key := range signers {
			publicKeys = append(publicKeys, publicKey(key))
		}
		return publicKeys
	}

	firstKeys, otherKeys, olderKeys := keys(newer, "one"), keys(newer, "other"), keys(older, "one")
	if len(firstKeys) != 1 || len(otherKeys) != 1 || firstKeys[0] == otherKeys[0] || len(olderKeys) != 2 || olderKeys[0] != firstKeys[0] || olderKeys[1] == firstKeys[0] {
		t.Errorf("keys = %v and %v, of an older webhook %v; want one per subscription, and the installation's too for the older", firstKeys, otherKeys, olderKeys)
	}
	if err := store.db.Close(); err != nil {
		t.Fatal(err)
	}
	if store, err = openStore(dir, nil); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = store.db.Close() }()

	if again := keys(newer, "one"); again[0] != firstKeys[0] {
		t.Errorf("keys after a restart = %v, want %v", again, firstKeys)
	}

	header, body := http.Header{}, []byte(`{}`)
	signers, err := store.signingKeys(t.Context(), older, "one")
	if err != nil {
		t.Fatal(err)
	}

	if err := sign(header, older, "dsm:7", time.Unix(1, 0), body, newSecret(), signers...); err != nil {
		t.Fatal(err)
	}

	for _, public := range olderKeys {
		key, _ := base64.StdEncoding.DecodeString(strings.TrimPrefix(public, publicKeyPrefix))
		verified := false
		for _, part := range strings.Fields(header.Get("webhook-signature")) {
			signature, _ := base64.StdEncoding.DecodeString(strings.TrimPrefix(part, "v1a,"))
			verified = verified || ed25519.Verify(key, []byte("dsm:7.1."+string(body)), signature)
		}
		if !verified {
			t.Errorf("key %s verifies no signature in %s, want one", public, header.Get("webhook-signature"))
		}
	}
}
