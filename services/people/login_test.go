package people_test

import (
	"crypto/rand"
	"crypto/rsa"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/coreos/go-oidc/v3/oidc/oidctest"

	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people"
)

// startProvider starts a provider on this machine. Its codes are a person and a nonce.
func startProvider(t *testing.T) *people.Login {
	key := must[*rsa.PrivateKey](t)(rsa.GenerateKey(rand.Reader, 2048))
	provider := &oidctest.Server{PublicKeys: []oidctest.PublicKey{{PublicKey: key.Public(), KeyID: "k", Algorithm: "RS256"}}}
	mux := http.NewServeMux()
	mux.Handle("/", provider)
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)

	provider.SetIssuer(server.URL)

	mux.HandleFunc("POST /token", func(w http.ResponseWriter, r *http.Request) {
		person, nonce, _ := strings.Cut(r.FormValue("code"), " ")
		claims := fmt.Sprintf(
			`{"iss": %q, "aud": "tavolo", "sub": %q, "nonce": %q, "exp": %d}`, server.URL, person, nonce,
			time.Now().Add(time.Hour).Unix(),
		)
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(map[string]string{
			"access_token": "-", "token_type": "Bearer", "id_token": oidctest.SignIDToken(key, "k", "RS256", claims),
		})
	})

	return &people.Login{Issuer: server.URL, Client: "tavolo", Secret: "-", Label: "Login"}
}

// loginAttempt is an attempt in a browser. An empty who signs in.
type loginAttempt struct {
	d            *testService
	who          *peoplev1.IdentifyResponse
	state, nonce string
}

func (d *testService) beginLogin(who *peoplev1.IdentifyResponse) loginAttempt {
	d.t.Helper()
	begun := must[*apiv1.AskLoginResponse](d.t)(ask[apiv1.AskLoginResponse](d, "ask_login", &peoplev1.AskLoginRequest{
		Account: who.Account, Here: who.Device, Browser: hash("browser"),
	}))
	q := must[*url.URL](d.t)(url.Parse(begun.Address)).Query()
	return loginAttempt{d, who, q.Get("state"), q.Get("nonce")}
}

// complete returns to a browser as a person of the provider.
func (a loginAttempt) complete(person, browser string) error {
	_, err := ask[peoplev1.ComeBackResponse](a.d, "use_login", &peoplev1.UseLoginRequest{
		Query:   url.Values{"state": {a.state}, "code": {person + " " + a.nonce}}.Encode(),
		Account: a.who.Account, Here: a.who.Device, Browser: hash(browser), NewToken: hash("new phone"), Kind: "phone",
	})
	return err
}

func TestLoginSignsInOnlyThePersonWhoLinkedIt(t *testing.T) {
	t.Parallel()

	d := openDoor(t, t.TempDir(), func(o *people.Options) { o.Login, o.Loopback = startProvider(t), true })
	d.first()
	d.invite("link", takePart, "orari", 0)
	must[*peoplev1.EnterResponse](t)(d.enter(entry{secret: "link", name: "Dina"}))
	giulia, dina, nobody := d.identify("token of Giulia"), d.identify("token of Dina"), &peoplev1.IdentifyResponse{}

	wantCode(t, d.beginLogin(nobody).complete("g", "browser"), "account/login-unknown")
	if err := d.beginLogin(giulia).complete("g", "browser"); err != nil {
		t.Fatal(err)
	}

	wantCode(t, d.beginLogin(dina).complete("g", "browser"), "account/login-taken")

	wantCode(t, d.beginLogin(nobody).complete("g", "another browser"), "account/login-expired")
	stolen := d.beginLogin(giulia)
	stolen.who = dina
	wantCode(t, stolen.complete("d", "browser"), "account/login-expired")
	replayed := d.beginLogin(nobody)
	replayed.nonce = "of an earlier answer"
	wantCode(t, replayed.complete("g", "browser"), "account/login-down")
	late := d.beginLogin(nobody)
	d.advanceClock(11 * time.Minute)
	wantCode(t, late.complete("g", "browser"), "account/login-expired")

	if err := d.withAuthenticator("token of Giulia").use(apiv1.PasskeyUse_PASSKEY_USE_CREATE, "-"); err != nil {
		t.Fatal(err)
	}

	back := d.beginLogin(nobody)
	if err := back.complete("g", "browser"); err != nil {
		t.Fatal(err)
	}
	if who := d.identify("new phone"); who.Account != giulia.Account {
		t.Errorf("signed in as %v", who)
	}

	wantCode(t, back.complete("g", "browser"), "account/login-expired")                       // the same answer twice
	wantCode(t, d.withAuthenticator("new phone").check("dsm", nil), "account/passkey-needed") // a login is no passkey
}

func TestLoginProviderInsideTheNetworkMustBeAllowed(t *testing.T) {
	t.Parallel()
	d := openDoor(t, t.TempDir(), func(o *people.Options) { o.Login = startProvider(t) })
	_, err := ask[apiv1.AskLoginResponse](d, "ask_login", &peoplev1.AskLoginRequest{Browser: hash("browser")})
	wantCode(t, err, "account/login-down")
}
