package feeds

import (
	"crypto/ed25519"
	"net/http"
	"strings"
	"testing"
	"time"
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

// Each subscription has its own key, which survives restarts.
func TestEachSubscriptionHasItsOwnKey(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	store, err := openStore(dir)
	if err != nil {
		t.Fatal(err)
	}

	keyOf := func(subscription string) string {
		key, err := store.subscriptionKey(t.Context(), subscription)
		if err != nil {
			t.Fatal(err)
		}
		return publicKey(key)
	}

	first := keyOf("one")
	if other := keyOf("other"); other == first {
		t.Errorf("both subscriptions have the key %s, want one each", first)
	}

	if err := store.db.Close(); err != nil {
		t.Fatal(err)
	}
	if store, err = openStore(dir); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = store.db.Close() }()

	if again := keyOf("one"); again != first {
		t.Errorf("key after a restart = %s, want %s", again, first)
	}
}
