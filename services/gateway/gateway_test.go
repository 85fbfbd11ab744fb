package gateway_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"maps"
	"math/big"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"connectrpc.com/connect"
	"go.uber.org/goleak"

	"tavolo/pkg/domain/decider"
	"tavolo/services/gateway"
	"tavolo/services/gateway/apidoc"
	. "tavolo/tests/gatewaytest"
	_ "tavolo/tests/gatewaytest/withpages"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestGatewayListensOnLoopbackByDefault(t *testing.T) {
	t.Parallel()

	server := Start(t)
	for want, addresses := range map[string][]string{
		"gateway/loopback-only": {"0.0.0.0:0", ":0", "[::]:0", "192.0.2.1:80", "example.org:80", "127.0.0.1.example.org:80"},
		"gateway/listen":        {"127.0.0.1", "", server.Gateway.Addr()},
	} {
		for _, address := range addresses {
			if _, err := server.StartGateway(gateway.Options{Listen: address}); decider.CodeOf(err) != want {
				t.Errorf("start on %q: error %v, want %s", address, err, want)
			}
		}
	}

	for _, address := range []string{"localhost:0", "127.0.0.1:0", "127.9.9.9:0"} {
		started, err := server.StartGateway(gateway.Options{Listen: address})
		if err == nil {
			err = started.Stop(t.Context()) // the cleanup stops it a second time
		}
		if err != nil {
			t.Errorf("start and stop on %q: error %v, want none", address, err)
		}
	}
}

func TestPublicURLAdmitsItsHost(t *testing.T) {
	t.Parallel()

	const host = "tavolo.example.it"
	server := StartWith(t, gateway.Options{PublicURL: "https://Tavolo.example.it/"})
	if got := server.Log.String(); got != "" {
		t.Errorf("log with an encrypted address = %q, want it empty", got)
	}

	for _, admitted := range []string{host, "TAVOLO.example.it:443", server.Gateway.Addr()} {
		server.Get("/v1/workspaces", "Host", admitted).WantOK()
	}
	for _, other := range []string{"evil.example", host + ".evil.example", "x" + host} {
		server.Get("/v1/workspaces", "Host", other).WantCode("gateway/wrong-host")
	}

	// Another page could have set the plain cookie over http.
	server.SignIn("giulia", Member(Facilitate, "g"))
	for cookie, status := range map[string]int{"__Host-tavolo-device=giulia": 200, "tavolo-device=giulia": 401} {
		server.Get("/v1/workspaces", "Host", host, "Cookie", cookie).
			WantStatus(status).WantHeader("Strict-Transport-Security", "max-age=31536000")
	}
	statuses := map[string]int{"https://": http.StatusSwitchingProtocols, "http://": http.StatusForbidden}
	for scheme, status := range statuses {
		server.Handshake("Host", host, "Origin", scheme+host, "Cookie", "__Host-tavolo-device=giulia").WantStatus(status)
	}

	_, err := server.StartGateway(gateway.Options{Listen: "0.0.0.0:0", PublicURL: "http://" + host + ":8420"})
	if err != nil || !strings.Contains(server.Log.String(), "not encrypted") {
		t.Errorf("start with an http address: error %v, log %q; want a warning", err, server.Log)
	}

	for _, invalid := range []string{host, "ftp://x", "https://", "https://x/path", "https://x?a", "https://a@x", "://"} {
		_, err := server.StartGateway(gateway.Options{Listen: "127.0.0.1:0", PublicURL: invalid})
		if decider.CodeOf(err) != "gateway/public-url" {
			t.Errorf("start with the address %q: error %v, want gateway/public-url", invalid, err)
		}
	}
}

func writeCertificate(t *testing.T, certFile, keyFile string) *x509.CertPool {
	t.Helper()

	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}

	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), DNSNames: []string{"localhost"}, NotAfter: time.Now().Add(time.Hour),
	}
	certDER, certErr := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	keyDER, keyErr := x509.MarshalPKCS8PrivateKey(key)
	certPEM := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certDER})
	keyPEM := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER})
	err = errors.Join(certErr, keyErr, os.WriteFile(certFile, certPEM, 0o600), os.WriteFile(keyFile, keyPEM, 0o600))
	if err != nil {
		t.Fatal(err)
	}

	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(certPEM)

	return roots
}

func TestGatewayServesTLS(t *testing.T) {
	t.Parallel()

	server, dir := Start(t), t.TempDir()
	options := gateway.Options{
		Listen: "127.0.0.1:0", TLSCert: filepath.Join(dir, "cert.pem"), TLSKey: filepath.Join(dir, "key.pem"),
	}
	if _, err := server.StartGateway(options); decider.CodeOf(err) != "gateway/certificate" {
		t.Errorf("start without the files: error %v, want gateway/certificate", err)
	}

	config := &tls.Config{RootCAs: writeCertificate(t, options.TLSCert, options.TLSKey), ServerName: "localhost"}
	secure, err := server.StartGateway(options)
	if err != nil {
		t.Fatal(err)
	}

	client := &http.Client{Transport: &http.Transport{TLSClientConfig: config.Clone()}}
	defer client.CloseIdleConnections()

	response, err := client.Get("https://" + secure.Addr() + "/livez")
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()
	if response.StatusCode != http.StatusOK || response.Header.Get("Strict-Transport-Security") == "" {
		t.Errorf("/livez: got %d %v, want 200 with Strict-Transport-Security", response.StatusCode, response.Header)
	}

	for version, want := range map[uint16]bool{tls.VersionTLS11: false, tls.VersionTLS12: true, tls.VersionTLS13: true} {
		config.MinVersion, config.MaxVersion = version, version
		conn, err := tls.Dial("tcp", secure.Addr(), config)
		if (err == nil) != want {
			t.Errorf("handshake with %s: error %v, want accepted: %v", tls.VersionName(version), err, want)
		}
		if conn != nil {
			_ = conn.Close()
		}
	}
}

// A program that was generated from the API description must know every code that a response can have, and which fields
// are always there.
func TestOpenAPI_ListsAllCodesAndRequiredFields(t *testing.T) {
	t.Parallel()

	data, err := apidoc.OpenAPI("1.0.0", nil)
	if err != nil {
		t.Fatal(err)
	}

	type schema struct {
		Required   []string
		Properties map[string]struct{ Enum []string }
	}
	var description struct {
		Components struct{ Schemas map[string]schema }
	}
	if err := json.Unmarshal(data, &description); err != nil {
		t.Fatal(err)
	}

	schemas := description.Components.Schemas
	listed := schemas["Error"].Properties["code"].Enum
	for code := connect.CodeCanceled; code <= connect.CodeUnauthenticated; code++ {
		if !slices.Contains(listed, code.String()) {
			t.Errorf("codes of errors = %v, want also %s", listed, code)
		}
	}

	maps.DeleteFunc(schemas, func(_ string, s schema) bool { return len(s.Required) == 0 })
	if len(schemas) < 100 {
		t.Errorf("%d schemas have required fields, want at least 100", len(schemas))
	}
}
