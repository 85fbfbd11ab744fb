package systemtest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"
)

// Authority is a certificate authority of one test. Its dates follow the machine's clock, as TLS does.
type Authority struct {
	t    *testing.T
	root *tls.Certificate
}

func NewAuthority(t *testing.T) *Authority {
	t.Helper()
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: "Test authority"}, NotAfter: time.Now().Add(time.Hour),
		IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}
	return &Authority{t, newCertificate(t, template, nil)}
}

// Issue returns a valid certificate for an IP address.
func (a *Authority) Issue(ip string) *tls.Certificate {
	a.t.Helper()
	template := &x509.Certificate{IPAddresses: []net.IP{net.ParseIP(ip)}, NotAfter: a.root.Leaf.NotAfter}
	return newCertificate(a.t, template, a.root)
}

// InvalidCertificates returns the certificates that a client must refuse at an IP address, by their one fault.
func (a *Authority) InvalidCertificates(ip string) map[string]*tls.Certificate {
	a.t.Helper()
	otherName := &x509.Certificate{DNSNames: []string{"other.example.org"}, NotAfter: a.root.Leaf.NotAfter}
	expired := &x509.Certificate{IPAddresses: []net.IP{net.ParseIP(ip)}, NotAfter: time.Now().Add(-time.Minute)}

	return map[string]*tls.Certificate{
		"unknown authority": NewAuthority(a.t).Issue(ip),
		"other name":        newCertificate(a.t, otherName, a.root),
		"expired":           newCertificate(a.t, expired, a.root),
	}
}

// newCertificate returns a self-signed certificate if issuer is nil.
func newCertificate(t *testing.T, template *x509.Certificate, issuer *tls.Certificate) *tls.Certificate {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatalf("generate a key: %v", err)
	}
	if issuer == nil {
		issuer = &tls.Certificate{Leaf: template, PrivateKey: key}
	}

	template.NotBefore = time.Now().Add(-time.Hour)
	der, err := x509.CreateCertificate(rand.Reader, template, issuer.Leaf, key.Public(), issuer.PrivateKey)
	if err != nil {
		t.Fatalf("sign a certificate: %v", err)
	}
	leaf, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatalf("parse a certificate: %v", err)
	}

	return &tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: leaf}
}

// StartTrusting starts a `tavolo serve` that has the authority among those of its system, and returns its address once
// it is ready.
func (a *Authority) StartTrusting(serve *exec.Cmd) (server *Background, url string) {
	a.t.Helper()
	root := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: a.root.Leaf.Raw})
	serve.Env = append(serve.Env, "SSL_CERT_FILE="+WriteFile(a.t, filepath.Join(a.t.TempDir(), "root.pem"), root))

	server = StartInBackground(a.t, serve).Await("Tavolo is ready")
	return server, ServerAddress.FindString(server.Out.String())
}

// HTTPSServer is a server on 127.0.0.1 whose certificate can change.
type HTTPSServer struct {
	URL, Addr string
	// Certificate is presented to each new connection.
	Certificate atomic.Pointer[tls.Certificate]
}

func StartHTTPS(t *testing.T, certificate *tls.Certificate, handler http.Handler) *HTTPSServer {
	t.Helper()
	https := &HTTPSServer{}
	https.Certificate.Store(certificate)

	server := httptest.NewUnstartedServer(handler)
	server.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError) // refused handshakes are expected
	server.TLS = &tls.Config{GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
		return &tls.Config{Certificates: []tls.Certificate{*https.Certificate.Load()}}, nil
	}}
	server.StartTLS()
	t.Cleanup(server.Close)

	https.URL, https.Addr = server.URL, server.Listener.Addr().String()
	return https
}
