package access

import (
	"encoding/base64"
	"github.com/google/go-cmp/cmp"
	"net/http"
	"testing"
)

func TestSetToken_ProtectsTheCookie(t *testing.T) {
	t.Parallel()
	visit := &RequestContext{Secure: true}
	visit.SetToken("token")
	want := &http.Cookie{
		Name: "__Host-tavolo-device", Value: "token", Path: "/", MaxAge: 400 * 24 * 60 * 60, Secure: true, HttpOnly: true,
		SameSite: http.SameSiteLaxMode,
	}
	if diff := cmp.Diff(want, visit.Cookie); diff != "" {
		t.Errorf("cookie (-want +got):\n%s", diff)
	}

	visit.SetToken("")
	if visit.Cookie.MaxAge >= 0 {
		t.Errorf("MaxAge after a sign-out = %d, want a negative one", visit.Cookie.MaxAge)
	}
}

func TestNewSecret_HasEnoughRandomBits(t *testing.T) {
	t.Parallel()
	seen := map[string]bool{}
	for range 1000 {
		token := NewSecret(TokenBytes)
		if b, err := base64.RawURLEncoding.DecodeString(token); err != nil || len(b) < 32 || seen[token] {
			t.Fatalf("NewSecret = %q (%d bytes, error %v), want 32 new bytes", token, len(b), err)
		}
		seen[token] = true
	}

	if SecretBytes < 16 {
		t.Errorf("SecretBytes = %d, want at least 16", SecretBytes)
	}
}

func TestDeviceKindFromUserAgent(t *testing.T) {
	t.Parallel()
	for agent, want := range map[string]string{
		"Mozilla/5.0 (iPhone; CPU iPhone OS 17_0 like Mac OS X) Mobile/15E": "phone",
		"Mozilla/5.0 (Linux; Android 14; Pixel) Mobile Safari":              "phone",
		"Mozilla/5.0 (Linux; Android 14; Tab) Safari":                       "tablet",
		"Mozilla/5.0 (iPad; CPU OS 17_0)":                                   "tablet",
		"Mozilla/5.0 (X11; Linux x86_64)":                                   "computer",
		"Mozilla/5.0 (Tablet; rv:121.0) Firefox/121.0":                      "tablet",
		"Mozilla/5.0 (iPhone; CPU iPhone OS 17_0)":                          "phone",
		"curl/8.5.0": "program",
		"":           "program",
	} {
		if got := deviceKind(agent); got != want {
			t.Errorf("deviceKind(%q) = %s, want %s", agent, got, want)
		}
	}
}
