package access

import (
	"encoding/base64"
	"net/http"
	"testing"
)

func TestSetToken_ProtectsTheCookie(t *testing.T) {
	t.Parallel()
	v := &RequestContext{Secure: true}
	v.SetToken("token")

	if c := v.Cookie; c.Name != "__Host-tavolo-device" || !c.Secure || !c.HttpOnly || c.SameSite != http.SameSiteLaxMode ||
		c.Path != "/" || c.Domain != "" || c.MaxAge <= 0 {
		t.Errorf("%+v", c)
	}
	if v.SetToken(""); v.Cookie.MaxAge >= 0 {
		t.Errorf("a sign-out leaves the cookie: %+v", v.Cookie)
	}
}

func TestNewSecret_HasEnoughRandomBits(t *testing.T) {
	t.Parallel()
	seen := map[string]bool{}
	for range 1000 {
		token := NewSecret(TokenBytes)
		if b, err := base64.RawURLEncoding.DecodeString(token); err != nil || len(b) < 32 || seen[token] {
			t.Fatalf("%q: %d bytes, %v", token, len(b), err)
		}
		seen[token] = true
	}

	if SecretBytes < 16 {
		t.Errorf("the secrets of links have %d bytes", SecretBytes)
	}
}
