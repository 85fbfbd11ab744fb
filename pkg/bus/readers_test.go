package bus_test

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/domain/decider"
)

// openDoor opens a Door that admits clients with the token token-<id>, for an hour.
func openDoor(t *testing.T, nc *nats.Conn, seed string) *bus.Door {
	t.Helper()
	d, err := bus.OpenDoor(nc, seed, func(_ context.Context, n bus.Newcomer) (bus.Admission, error) {
		id, known := strings.CutPrefix(n.Token, "token-")
		if !known || n.InClear {
			return bus.Admission{}, decider.Refuse("feeds/token-unknown")
		}
		return bus.Admission{ID: id, Until: time.Now().Add(time.Hour)}, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(d.Close)

	return d
}

func connectReader(t *testing.T, url string, o ...nats.Option) *nats.Conn {
	t.Helper()
	nc, err := nats.Connect(url, append(o, nats.Timeout(10*time.Second))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(nc.Close)
	return nc
}

func everySubject() []string {
	return append(sampleSubjects(), "feed.a.entries", "feed.a.x.y", "feed.a", "feed.b.entries", "feed.b.x", "ask.a", "ask.b", "ask.a.x", "_INBOX.x.1")
}

// A reader may publish its own requests and subscribe its own responses. The test tries every subject, on an
// embedded and on an outside server.
func TestReaderReachesOnlyItsOwnSubjects(t *testing.T) {
	t.Parallel()

	embedded := start(t, natsserver.Options{Readers: "127.0.0.1:0"})
	outside := runServer(t, serverConfig(t))
	for name, target := range map[string]struct {
		url, seed string
		herald    *nats.Conn
	}{
		"embedded": {embedded.URL(), embedded.Password(bus.Issuer), connect(t, embedded, bus.Herald)},
		"outside":  {outside, passwords()[bus.Issuer], dial(t, outside, bus.Herald)},
	} {
		t.Run(name, func(t *testing.T) {
			openDoor(t, target.herald, target.seed)
			nc := connectReader(t, target.url, nats.Token("token-a"))
			for _, subject := range everySubject() {
				if err := nc.Publish(subject, []byte("{}")); err != nil {
					t.Fatal(err)
				}
				if got, want := !refused(t, nc, subject), subject == "ask.a"; got != want {
					t.Errorf("a reader may publish %s: %v, want %v", subject, got, want)
				}

				for _, queue := range []string{"", "q"} {
					sub, err := nc.QueueSubscribeSync(subject, queue)
					if err != nil {
						t.Fatal(err)
					}
					if got, want := !refusedSubscription(t, nc, sub, subject), matches("feed.a.>", subject); got != want {
						t.Errorf("a reader may subscribe %s: %v, want %v", subject, got, want)
					}
					_ = sub.Unsubscribe()
				}
			}

			for _, wide := range []string{">", "*", "*.>", "*.*", "feed.>", "feed.*.>", "ask.>", "ask.*", "$SYS.>", "_INBOX.>"} {
				sub, err := nc.SubscribeSync(wide)
				if err != nil {
					t.Fatal(err)
				}
				if !refusedSubscription(t, nc, sub, wide) {
					t.Errorf("a reader may subscribe %s, want a refusal", wide)
				}
			}

			if err := nc.Publish("ask.a", make([]byte, 2048)); err == nil && nc.FlushTimeout(5*time.Second) == nil && nc.LastError() == nil {
				t.Error("a reader published 2 KiB, want the payload limit to refuse it")
			}
			if other := connectReader(t, target.url, nats.UserInfo("whoever", "token-b")); other.Publish("ask.b", nil) != nil || refused(t, other, "ask.b") {
				t.Error("a token sent as password is refused, want it accepted")
			}
		})
	}
}

// Clients without a valid token and services are refused on the readers' address; Dismiss closes only the
// connections of the named reader.
func TestDoor_AdmitsOnlyReadersWithValidToken(t *testing.T) {
	t.Parallel()

	s := start(t, natsserver.Options{Readers: "127.0.0.1:0"})
	d := openDoor(t, connect(t, s, bus.Herald), s.Password(bus.Issuer))

	for name, o := range map[string]nats.Option{
		"nobody": nats.Name("nobody"), "a wrong token": nats.Token("wrong"), "a service": nats.UserInfo(bus.Ledger, s.Password(bus.Ledger)),
		"the herald": nats.UserInfo(bus.Herald, s.Password(bus.Herald)), "a wrong password of a service": nats.UserInfo(bus.Ledger, "token-a"),
	} {
		if nc, err := nats.Connect(s.URL(), o, nats.Timeout(10*time.Second)); err == nil {
			nc.Close()
			t.Errorf("%s: connecting succeeded, want an error", name)
		}
	}

	closed, stays := make(chan struct{}), connectReader(t, s.URL(), nats.Token("token-b"))
	connectReader(t, s.URL(), nats.Token("token-a"), nats.NoReconnect(), nats.ClosedHandler(func(*nats.Conn) { close(closed) }))

	if err := d.Dismiss(t.Context(), "a"); err != nil {
		t.Fatal(err)
	}

	select {
	case <-closed:
	case <-time.After(30 * time.Second):
		t.Error("the dismissed reader is still connected, want it closed")
	}

	if err := stays.FlushTimeout(10 * time.Second); err != nil {
		t.Errorf("another reader's connection failed with %v, want it open", err)
	}
	if err := d.Dismiss(t.Context(), "a"); err != nil {
		t.Errorf("second Dismiss = %v, want nil", err)
	}
}

// A token must not cross a network unencrypted.
func TestStart_RequiresTLSForRemoteReaders(t *testing.T) {
	t.Parallel()

	for _, address := range []string{"0.0.0.0:0", ":0", "[::]:0", "192.0.2.1:0"} {
		_, err := natsserver.Start(natsserver.Options{StoreDir: t.TempDir(), Readers: address})
		wantCode(t, err, "bus/readers-in-clear")
	}

	_, err := natsserver.Start(natsserver.Options{StoreDir: t.TempDir(), Readers: "127.0.0.1"})
	wantCode(t, err, "bus/listen")
	_, err = natsserver.Start(natsserver.Options{StoreDir: t.TempDir(), Readers: "127.0.0.1:0", Listen: "127.0.0.1:0"})
	wantCode(t, err, "bus/listen")
	_, err = natsserver.Start(natsserver.Options{StoreDir: t.TempDir(), Readers: "0.0.0.0:0", ReadersCert: "missing", ReadersKey: "missing"})
	wantCode(t, err, "bus/certificate")

	cert, key, pool := certificate(t)
	s := start(t, natsserver.Options{Readers: "0.0.0.0:0", ReadersCert: cert, ReadersKey: key})
	openDoor(t, connect(t, s, bus.Herald), s.Password(bus.Issuer))

	_, port, err := net.SplitHostPort(strings.TrimPrefix(s.URL(), "tls://"))
	if err != nil {
		t.Fatal(err)
	}

	nc := connectReader(t, "tls://127.0.0.1:"+port, nats.Token("token-a"), nats.Secure(&tls.Config{RootCAs: pool, MinVersion: tls.VersionTLS12}))
	if _, err := nc.TLSConnectionState(); err != nil {
		t.Errorf("the connection is not encrypted: %v", err)
	}

	// a client that sends its token unencrypted despite TLS
	raw, err := net.DialTimeout("tcp", "127.0.0.1:"+port, 10*time.Second)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = raw.Close() }()

	_ = raw.SetDeadline(time.Now().Add(30 * time.Second))
	if _, err := raw.Write([]byte("CONNECT {\"auth_token\":\"token-a\",\"verbose\":true}\r\nPING\r\n")); err != nil {
		t.Fatal(err)
	}

	var line []byte
	for b := make([]byte, 4096); ; {
		n, err := raw.Read(b)
		line = append(line, b[:n]...)
		if err != nil {
			break
		}
	}

	if strings.Contains(string(line), "PONG") || strings.Contains(string(line), "+OK") {
		t.Errorf("an unencrypted client got %s, want no response", line)
	}
}

func certificate(t *testing.T) (cert, key string, pool *x509.CertPool) {
	t.Helper()

	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}

	template := &x509.Certificate{SerialNumber: big.NewInt(1), NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign}
	der, err := x509.CreateCertificate(rand.Reader, template, template, &private.PublicKey, private)
	if err != nil {
		t.Fatal(err)
	}

	secret, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		t.Fatal(err)
	}

	dir := t.TempDir()
	cert, key, pool = filepath.Join(dir, "cert.pem"), filepath.Join(dir, "key.pem"), x509.NewCertPool()
	for name, block := range map[string]*pem.Block{cert: {Type: "CERTIFICATE", Bytes: der}, key: {Type: "PRIVATE KEY", Bytes: secret}} {
		if err := os.WriteFile(name, pem.EncodeToMemory(block), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	parsed, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}

	pool.AddCert(parsed)
	return cert, key, pool
}

// A reader may choose the subject for responses only among its own.
func TestTellSubject_RefusesForeignSubjects(t *testing.T) {
	t.Parallel()
	for named, want := range map[string]string{"": "feed.a.entries", "feed.a.x.1": "feed.a.x.1", "feed.a": "", "feed.a.": "", "feed.ab.x": "", "feed.b.x": "", "feed.a.*": "", "feed.a.>": "", "_INBOX.x": "", "ask.a": ""} {
		got, ok := bus.TellSubject("a", named)
		if ok != (want != "") || ok && got != want {
			t.Errorf("TellSubject(a, %q) = %q, %v; want %q", named, got, ok, want)
		}
	}

	if id := bus.ReaderOf("ask.a"); id != "a" {
		t.Errorf("ReaderOf(ask.a) = %q, want a", id)
	}
}
