package bus_test

import (
	"bytes"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/jwt/v2"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nkeys"

	"tavolo/pkg/bus"
)

func readersConfig(t *testing.T) string {
	t.Helper()
	var text bytes.Buffer
	if err := bus.WriteReadersConfig(&text, passwords()); err != nil {
		t.Fatal(err)
	}
	return text.String()
}

// admitIntoAnyAccount authorizes connections like an attacker who holds the issuer's seed and the herald's password: it
// admits every client into the account named by its user name, with all permissions.
func admitIntoAnyAccount(t *testing.T, url string) {
	t.Helper()

	key, err := nkeys.FromSeed([]byte(passwords()[bus.Issuer]))
	if err != nil {
		t.Fatal(err)
	}

	herald := dial(t, url, bus.Herald)
	_, err = herald.Subscribe("$SYS.REQ.USER.AUTH", func(m *nats.Msg) {
		request, err := jwt.DecodeAuthorizationRequestClaims(string(m.Data))
		if err != nil {
			t.Error(err)
			return
		}

		user := jwt.NewUserClaims(request.UserNkey)
		user.Audience = request.ConnectOptions.Username
		response := jwt.NewAuthorizationResponseClaims(request.UserNkey)

		response.Audience = request.Server.ID
		if response.Jwt, err = user.Encode(key); err != nil {
			t.Error(err)
		}

		text, err := response.Encode(key)
		if err != nil || m.Respond([]byte(text)) != nil {
			t.Error("failed to respond to the authorization request:", err)
		}
	})
	// A client that connects before the server has registered the subscription would get no response.
	if err := errors.Join(err, herald.Flush()); err != nil {
		t.Fatal(err)
	}
}

// On a server with all accounts, the issuer's seed gives access to everything except the system account; on a
// server for readers, only to the readers' account. If the first case fails, nats-server has begun to restrict the
// response itself, and DESIGN.md needs an update.
func TestIssuerSeed_AccessibleAccounts(t *testing.T) {
	t.Parallel()

	for name, target := range map[string]struct {
		url  string
		open map[string]bool
	}{
		"one server for all": {runServer(t, serverConfig(t)), map[string]bool{bus.LogAccount: true, bus.ServicesAccount: true, bus.ReadersAccount: true, bus.SystemAccount: false}},
		"one for readers":    {runServer(t, readersConfig(t)), map[string]bool{bus.LogAccount: false, bus.ServicesAccount: false, bus.ReadersAccount: true, bus.SystemAccount: false}},
	} {
		admitIntoAnyAccount(t, target.url)
		for account, want := range target.open {
			nc, err := nats.Connect(target.url, nats.UserInfo(account, "whatever"), nats.Timeout(time.Minute), nats.NoReconnect())
			if err == nil {
				err = nc.FlushTimeout(time.Minute)
				nc.Close()
			}
			if (err == nil) != want {
				t.Errorf("%s: connecting to %s returned %v, want success: %v", name, account, err, want)
			}
		}
	}
}

func TestWriteReadersConfig_AdmitsOnlyReadersAndHerald(t *testing.T) {
	t.Parallel()

	url := runServer(t, readersConfig(t))
	openDoor(t, dial(t, url, bus.Herald), passwords()[bus.Issuer])

	for _, service := range bus.Services() {
		nc, err := bus.DialCluster(url, service, passwords()[service], "")
		if (err == nil) != (service == bus.Herald) {
			t.Errorf("Dial as %s returned %v, want success for the herald only", service, err)
		}
		if err == nil {
			nc.Close()
		}
	}

	nc := connectReader(t, url, nats.Token("token-a"))
	for _, subject := range everySubject() {
		if err := nc.Publish(subject, []byte("{}")); err != nil {
			t.Fatal(err)
		}
		if got, want := !refused(t, nc, subject), subject == "ask.a"; got != want {
			t.Errorf("a reader may publish %s: %v, want %v", subject, got, want)
		}
	}

	if strings.Contains(readersConfig(t), "jetstream") {
		t.Error("the readers' configuration enables JetStream, want no streams")
	}

	p := passwords()
	delete(p, bus.Issuer)
	wantCode(t, bus.WriteReadersConfig(&bytes.Buffer{}, p), "bus/password")
}
