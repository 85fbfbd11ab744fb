package signin_test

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

	"tavolo/pkg/bus/call/peoplecall"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people"
	. "tavolo/services/people/internal/peopletest"
)

// startProvider starts a provider on this machine. Its codes are a person and a nonce. All people signed in there
// at StartTime.
func startProvider(t *testing.T) *people.Login {
	key := OK(rsa.GenerateKey(rand.Reader, 2048))(t)
	publicKey := oidctest.PublicKey{PublicKey: key.Public(), KeyID: "k", Algorithm: "RS256"}
	provider := &oidctest.Server{PublicKeys: []oidctest.PublicKey{publicKey}}
	mux := http.NewServeMux()
	mux.Handle("/", provider)
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)

	provider.SetIssuer(server.URL)

	mux.HandleFunc("POST /token", func(w http.ResponseWriter, r *http.Request) {
		person, nonce, _ := strings.Cut(r.FormValue("code"), " ")
		claims := fmt.Sprintf(
			`{"iss": %q, "aud": "tavolo", "sub": %q, "nonce": %q, "exp": %d, "auth_time": %d}`, server.URL, person, nonce,
			time.Now().Add(time.Hour).Unix(), StartTime.Unix(),
		)
		w.Header().Set("Content-Type", "application/json")
		_ = json.NewEncoder(w).Encode(map[string]string{
			"access_token": "-", "token_type": "Bearer", "id_token": oidctest.SignIDToken(key, "k", "RS256", claims),
		})
	})

	return &people.Login{Issuer: server.URL, Client: "tavolo", Secret: "-", Label: "Login"}
}

// loginAttempt is an attempt in a browser. It links the login if a person is signed in there, and signs in otherwise.
type loginAttempt struct {
	s            *Server
	person       Person
	state, nonce string
}

func beginLogin(s *Server, person Person) loginAttempt {
	s.T.Helper()
	req := &peoplev1.AskLoginRequest{Account: person.Account, Here: person.Device, Browser: Hash("browser")}
	params := OK(url.Parse(Must(s, peoplecall.BeginLogin, req).Address))(s.T).Query()
	return loginAttempt{s, person, params.Get("state"), params.Get("nonce")}
}

func (a loginAttempt) complete(user, browser string) error {
	return Try(a.s, peoplecall.UseLogin, &peoplev1.UseLoginRequest{
		Query:   url.Values{"state": {a.state}, "code": {user + " " + a.nonce}}.Encode(),
		Account: a.person.Account, Here: a.person.Device, Browser: Hash(browser), NewToken: Hash("new"), Kind: "phone",
	})
}

func TestLoginSignsInOnlyThePersonWhoLinkedIt(t *testing.T) {
	t.Parallel()
	s, _, dina := StartWithGroup(t)
	s.Stop()
	NoError(t, s.Serve(people.Options{Login: startProvider(t), Loopback: true}))
	giulia, signedOut := s.Identify("Giulia"), &peoplev1.IdentifyResponse{}

	WantCode(t, beginLogin(s, signedOut).complete("giulia", "browser"), "account/login-unknown")
	NoError(t, beginLogin(s, giulia).complete("giulia", "browser"))
	WantCode(t, beginLogin(s, dina).complete("giulia", "browser"), "account/login-taken")
	WantCode(t, beginLogin(s, signedOut).complete("giulia", "another browser"), "account/login-expired")

	stolen := beginLogin(s, giulia)
	stolen.person = dina
	WantCode(t, stolen.complete("dina", "browser"), "account/login-expired")

	replayed := beginLogin(s, signedOut)
	replayed.nonce = "of an earlier response"
	WantCode(t, replayed.complete("giulia", "browser"), "account/login-down")

	late := beginLogin(s, signedOut)
	s.AdvanceClock(11 * time.Minute)
	WantCode(t, late.complete("giulia", "browser"), "account/login-expired")

	// The provider did not ask again, and relies on its session of eleven minutes ago.
	WantCode(t, beginLogin(s, signedOut).complete("giulia", "browser"), "account/login-expired")
	s.SetClock(StartTime)

	NoError(t, newKeyHolder(s, "Giulia").use(toCreate))
	attempt := beginLogin(s, signedOut)
	NoError(t, attempt.complete("giulia", "browser"))
	wantSecondDevice(s, "new", giulia)
	WantCode(t, attempt.complete("giulia", "browser"), "account/login-expired")     // the same response twice
	WantCode(t, newKeyHolder(s, "new").check("dsm", nil), "account/passkey-needed") // a login is no passkey
}

func TestLoginProviderInsideTheNetworkMustBeAllowed(t *testing.T) {
	t.Parallel()
	s := NewServer(t, t.TempDir())
	NoError(t, s.Serve(people.Options{Login: startProvider(t)}))
	WantCode(t, Try(s, peoplecall.BeginLogin, &peoplev1.AskLoginRequest{Browser: Hash("browser")}), "account/login-down")
}
