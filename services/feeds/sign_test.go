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
	h := http.Header{}
	seed := make([]byte, ed25519.SeedSize)
	for i := range seed {
		seed[i] = byte(i)
	}

	if err := sign(h, "endpoint_1", "msg_p5jXN8AQM9LWM0D4loKWxJek", time.Unix(1614265330, 0), []byte(`{"test": 2432232314}`), "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw", ed25519.NewKeyFromSeed(seed)); err != nil {
		t.Fatal(err)
	}
	if got := h.Get("webhook-signature"); !strings.HasPrefix(got, "v1,g0hM9SsE+OTPJTGt/tmIKtSyZlE3uFJELVlNIOLJ1OE= v2a,vK3/84jGrZqec87+6NUiaDtq2AXt8NMbcEeS0xAr5h8HsW6XXIUuG5s+9UkMlDrL1hVoUp84YD1PHp7X4pFEBQ== ") || h.Get("webhook-timestamp") != "1614265330" {
		t.Errorf("%q at %s", got, h.Get("webhook-timestamp"))
	}
}

// Each subscription has its own key, which survives restarts. Webhooks from before these keys also get signatures
// with the installation's key, which their receivers know.
func TestEachSubscriptionHasItsOwnKey(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	s, err := openStore(dir, nil)
	if err != nil {
		t.Fatal(err)
	}

	older := uuid.Must(uuid.NewV7()).String()
	// ids contain their creation time in milliseconds
	for before := time.Now().UnixMilli(); time.Now().UnixMilli() == before; {
	}

	if _, err := s.subscriptionKeysSince(t.Context()); err != nil {
		t.Fatal(err)
	}

	newer := uuid.Must(uuid.NewV7()).String()

	keys := func(webhook, subscription string) (all []string) {
		signers, err := s.signers(t.Context(), webhook, subscription)
		if err != nil {
			t.Fatal(err)
		}
		for _, key := range signers {
			all = append(all, publicKey(key))
		}
		return all
	}

	one, other, before := keys(newer, "one"), keys(newer, "other"), keys(older, "one")
	if len(one) != 1 || len(other) != 1 || one[0] == other[0] || len(before) != 2 || before[0] != one[0] || before[1] == one[0] {
		t.Errorf("%v, %v, of an older webhook %v", one, other, before)
	}
	if err := s.db.Close(); err != nil {
		t.Fatal(err)
	}
	if s, err = openStore(dir, nil); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = s.db.Close() }()

	if again := keys(newer, "one"); again[0] != one[0] {
		t.Errorf("after a start the key is %v, was %v", again, one)
	}

	h, body := http.Header{}, []byte(`{}`)
	signers, err := s.signers(t.Context(), older, "one")
	if err != nil {
		t.Fatal(err)
	}

	if err := sign(h, older, "dsm:7", time.Unix(1, 0), body, newSecret(), signers...); err != nil {
		t.Fatal(err)
	}

	for _, public := range before {
		key, _ := base64.StdEncoding.DecodeString(strings.TrimPrefix(public, publicPrefix))
		verified := false
		for _, part := range strings.Fields(h.Get("webhook-signature")) {
			signature, _ := base64.StdEncoding.DecodeString(strings.TrimPrefix(part, "v1a,"))
			verified = verified || ed25519.Verify(key, []byte("dsm:7.1."+string(body)), signature)
		}
		if !verified {
			t.Errorf("%s verifies nothing of %s", public, h.Get("webhook-signature"))
		}
	}
}
