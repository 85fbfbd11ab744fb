package vault_test

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/vault"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var textPlace = vault.Place{Workspace: "dsm-nord", Commit: "01980000-0000-7000-8000-000000000001", Field: "text"}

const author, doesNotOpen = "01980000-0000-7000-8000-00000000000a", "vault/does-not-open"

func seal(t interface{ Fatal(...any) }, key vault.Key, place vault.Place, text string) *eventv1.Sealed {
	s, err := vault.Seal(key, place, text)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func wantRefusal(t *testing.T, what string, err error, code string) {
	t.Helper()
	if decider.CodeOf(err) != code {
		t.Errorf("%s: got error %v, want refusal %s", what, err, code)
	}
}

func sequentialKey(first byte) (k vault.Key) {
	for i := range k {
		k[i] = first + byte(i)
	}
	return k
}

func TestOpen_DecryptsSealedText(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		draw := func(label string) string { return rapid.String().Draw(t, label) }
		place := vault.Place{Workspace: draw("workspace"), Commit: draw("commit"), Field: draw("field")}
		text := rapid.OneOf(rapid.String(), rapid.StringN(60, 70, -1),
			rapid.StringOf(rapid.SampledFrom([]rune{0, 0x80, 'a'})), rapid.Just(strings.Repeat("x", 20_000))).Draw(t, "text")
		key := vault.NewKey()

		sealed := seal(t, key, place, text)
		if len(sealed.Ciphertext) != vault.SealedSize(len(text)) {
			t.Fatalf("ciphertext has %d bytes, want SealedSize = %d", len(sealed.Ciphertext), vault.SealedSize(len(text)))
		}

		stored, err := proto.Marshal(sealed)
		if err != nil {
			t.Fatal(err)
		}

		var read eventv1.Sealed
		if err := proto.Unmarshal(stored, &read); err != nil {
			t.Fatal(err)
		}

		got, err := vault.Open(key, place, &read)
		if err != nil || got != text {
			t.Fatalf("Open = %q, %v, want %q", got, err, text)
		}
	})
}

// These values were encrypted by another implementation (pyca/cryptography 48 and Python's hmac) from the
// documented format. Ciphertexts in the log must stay readable.
func TestOpen_ReadsDocumentedFormat(t *testing.T) {
	t.Parallel()

	key := sequentialKey(0)
	id := key.ID()
	if got, want := hex.EncodeToString(id[:]), "05ca1856d20dde6ee3f5aa60f6a0c788"; got != want {
		t.Errorf("key id = %s, want %s", got, want)
	}

	ciphertext, _ := hex.DecodeString(
		"6465666768696a6b6c6d6e6f0674b046148c76f25f422c8db41105dd32abc5b3a5ecf372a7d1ac48fba3a54894e940c0" +
			"4c129b04fdf3783ffd42cacf1b5b98e7204a4128faf1acd6ef81a58aa078de8dc7db5be6455bc8dba24fc487")
	got, err := vault.Open(key, textPlace, &eventv1.Sealed{KeyId: id[:], Version: 1, Ciphertext: ciphertext})
	if want := "Non me la sento più."; err != nil || got != want {
		t.Errorf("Open = %q, %v, want %q", got, err, want)
	}

	index := hex.EncodeToString(vault.BlindIndex(key, "dsm-nord", "csm-orari", "u1"))
	if want := "cf5fffc497387e2bb877e27be0ea5f5fc7be7f5dee544a7274b3ecdc91842466"; index != want {
		t.Errorf("blind index = %s, want %s", index, want)
	}

	wrapped, _ := hex.DecodeString("6465666768696a6b6c6d6e6fb56c8cd0dbb4f2cad45dd5d3861a9062d993f76d" +
		"2adf785adb5974646b54393ca799f3eb9b3a48939d0d6e6250c655c8")
	owner := vault.Owner{Workspace: "dsm-nord", Subject: author, Record: textPlace.Commit + "/3"}
	if got, err := vault.NewKEK(7, sequentialKey(32)).Unwrap(owner, id, wrapped); err != nil || got != key {
		t.Errorf("Unwrap = %x, %v, want %x", got[:], err, key[:])
	}
}

func TestOpen_RefusesMovedCiphertext(t *testing.T) {
	t.Parallel()

	key := vault.NewKey()
	sealed := seal(t, key, textPlace, "Vorrei che restasse tra noi.")
	for name, place := range map[string]vault.Place{
		"workspace":       {Workspace: "dsm-sud", Commit: textPlace.Commit, Field: textPlace.Field},
		"commit":          {Workspace: textPlace.Workspace, Commit: textPlace.Commit[:35] + "2", Field: textPlace.Field},
		"field":           {Workspace: textPlace.Workspace, Commit: textPlace.Commit, Field: "reason"},
		"shifted borders": {Workspace: "dsm-nord0", Commit: textPlace.Commit[1:], Field: textPlace.Field},
	} {
		_, err := vault.Open(key, place, sealed)
		wantRefusal(t, "another "+name, err, doesNotOpen)
	}

	other := vault.NewKey()
	_, err := vault.Open(other, textPlace, sealed)
	wantRefusal(t, "another key", err, doesNotOpen)

	id := other.ID()
	_, err = vault.Open(other, textPlace, &eventv1.Sealed{KeyId: id[:], Version: 1, Ciphertext: sealed.Ciphertext})
	wantRefusal(t, "another key with its own id", err, doesNotOpen)

	copy(sealed.Ciphertext[12:], seal(t, key, textPlace, "no").Ciphertext[12:])
	_, err = vault.Open(key, textPlace, sealed)
	wantRefusal(t, "the nonce with the ciphertext of another text", err, doesNotOpen)
}

func TestOpen_RefusesEveryChangedBit(t *testing.T) {
	t.Parallel()

	key := vault.NewKey()
	sealed := seal(t, key, textPlace, "Sì.")
	open := func(sealed *eventv1.Sealed) error {
		_, err := vault.Open(key, textPlace, sealed)
		return err
	}

	for _, part := range [][]byte{sealed.KeyId, sealed.Ciphertext} {
		for i := range len(part) * 8 {
			part[i/8] ^= 1 << (i % 8)
			wantRefusal(t, fmt.Sprintf("bit %d of %d bytes", i, len(part)), open(sealed), doesNotOpen)
			part[i/8] ^= 1 << (i % 8)
		}
	}

	for i := range 32 {
		sealed.Version ^= 1 << i
		wantRefusal(t, fmt.Sprintf("bit %d of the version", i), open(sealed), "vault/unknown-version")
		sealed.Version ^= 1 << i
	}

	for n := range len(sealed.Ciphertext) {
		cut := &eventv1.Sealed{KeyId: sealed.KeyId, Version: 1, Ciphertext: sealed.Ciphertext[:n]}
		wantRefusal(t, fmt.Sprintf("cut to %d bytes", n), open(cut), doesNotOpen)
	}

	if err := open(sealed); err != nil {
		t.Errorf("unchanged text: got error %v, want none", err)
	}
	wantRefusal(t, "no text", open(nil), "vault/unknown-version")
}

func TestSeal_PadsLength(t *testing.T) {
	t.Parallel()
	key := vault.NewKey()
	size := func(n int) int { return len(seal(t, key, textPlace, strings.Repeat("x", n)).Ciphertext) }
	for n := range 200 {
		if want := 28 + 64*(n/64+1); size(n) != want {
			t.Errorf("%d bytes sealed to %d, want %d", n, size(n), want)
		}
	}

	if yes, no := size(len("sì")), size(len("No, e vorrei spiegare perché.")); yes != no {
		t.Errorf("two short answers have %d and %d bytes, want the same length", yes, no)
	}
}

func TestSeal_IsRandomized(t *testing.T) {
	t.Parallel()
	key := vault.NewKey()
	first, second := seal(t, key, textPlace, "u1"), seal(t, key, textPlace, "u1")
	if bytes.Equal(first.Ciphertext, second.Ciphertext) {
		t.Errorf("the same text gives ciphertext %x twice, want different ones", first.Ciphertext)
	}
	if !bytes.Equal(first.KeyId, second.KeyId) {
		t.Errorf("ids of one key = %x and %x, want the same", first.KeyId, second.KeyId)
	}
	if a, b := vault.NewKey(), vault.NewKey(); a == b || a.ID() == b.ID() {
		t.Errorf("two new keys have id %x, want different keys", a.ID())
	}
}

func TestSeal_RefusesInvalidUTF8(t *testing.T) {
	t.Parallel()
	_, err := vault.Seal(vault.NewKey(), textPlace, "caf\xe9")
	wantRefusal(t, "invalid UTF-8", err, "vault/not-text")
}

func TestKey_NeverPrints(t *testing.T) {
	t.Parallel()

	key := sequentialKey('A')
	var log bytes.Buffer
	slog.New(slog.NewTextHandler(&log, nil)).Info("key", "key", key)
	slog.New(slog.NewJSONHandler(&log, nil)).Info("key", "key", key, "in", struct{ K vault.Key }{key})

	asJSON, err := json.Marshal(map[string]any{"k": key})
	if err != nil {
		t.Fatal(err)
	}

	printed := log.String() + string(asJSON)
	for _, verb := range []string{"%v", "%+v", "%#v", "%s", "%q", "%x", "%X", "%d", "%c", "%U"} {
		printed += fmt.Sprintf(strings.Repeat(" "+verb, 3), key, struct{ K vault.Key }{key}, []vault.Key{key})
	}

	for _, leak := range []string{"ABCD", "65 66", "65,66", "4142434445", "0x41", "U+0041"} {
		if strings.Contains(strings.ToUpper(printed), strings.ToUpper(leak)) {
			t.Errorf("the key shows as %s in %s", leak, printed)
		}
	}

	if !strings.Contains(printed, "hidden") {
		t.Errorf("printed %q, want the word hidden", printed)
	}
}

// Any input is either refused or decrypted, without a panic, and only genuine ciphertexts decrypt.
func FuzzOpen(f *testing.F) {
	key := sequentialKey(0)
	sealed := seal(f, key, textPlace, "Non me la sento più.")
	id := key.ID()
	f.Add([]byte(sealed.KeyId), sealed.Version, sealed.Ciphertext)
	f.Add([]byte(nil), uint32(1), []byte(nil))
	f.Add(id[:], uint32(1), []byte{})
	f.Add(id[:], uint32(1), make([]byte, 12))
	f.Add(id[:], uint32(1), make([]byte, 28))
	f.Add(id[:], uint32(1), make([]byte, 92))
	f.Add(id[:15], uint32(1), sealed.Ciphertext)
	f.Add(id[:], uint32(0), sealed.Ciphertext)

	f.Fuzz(func(t *testing.T, keyID []byte, version uint32, ciphertext []byte) {
		text, err := vault.Open(key, textPlace, &eventv1.Sealed{KeyId: keyID, Version: version, Ciphertext: ciphertext})
		if err == nil && text != "Non me la sento più." {
			t.Errorf("Open = %q, want only the sealed text", text)
		}
		if err != nil && (text != "" || decider.CodeOf(err) == "") {
			t.Errorf("Open = %q, %v, want no text and a refusal", text, err)
		}
	})
}

func BenchmarkSeal(b *testing.B) {
	key, text := vault.NewKey(), strings.Repeat("parola ", 36)
	for b.Loop() {
		seal(b, key, textPlace, text)
	}
}

func BenchmarkOpen(b *testing.B) {
	key := vault.NewKey()
	sealed := seal(b, key, textPlace, strings.Repeat("parola ", 36))
	for b.Loop() {
		if _, err := vault.Open(key, textPlace, sealed); err != nil {
			b.Fatal(err)
		}
	}
}
