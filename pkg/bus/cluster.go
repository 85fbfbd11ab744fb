package bus

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"io"
	"math/big"
	"net"
	"slices"
	"strconv"
	"text/template"
	"time"
)

// CA is the name of the entry in the secrets file that holds the certificate authority of the cluster's servers.
const CA = "ca"

const (
	// routePortOffset is added to a server's client port to get the port on which the cluster's other servers connect.
	routePortOffset = 2000
	// certificateLifetime is 30 years, because renewing the certificates would require restarting all servers.
	certificateLifetime = 30 * 365 * 24 * time.Hour
)

// ClusterServer is one of the servers of a cluster.
type ClusterServer struct {
	Name, Host string
	Port       int // the port for clients; the cluster's other servers connect to Port+2000
}

// Address returns the host:port on which services connect to the server.
func (s ClusterServer) Address() string { return net.JoinHostPort(s.Host, strconv.Itoa(s.Port)) }

// RouteAddress returns the host:port on which the cluster's other servers connect to the server.
func (s ClusterServer) RouteAddress() string {
	return net.JoinHostPort(s.Host, strconv.Itoa(s.Port+routePortOffset))
}

// WriteClusterConfig writes the complete NATS configuration for servers[ownIndex]. folder is the directory in which
// that server finds cert.pem, key.pem and ca.pem. All connections use TLS, and only servers with a certificate from the
// same authority can join the cluster.
//
// The configuration makes the cluster drop an unresponsive server after about 4 seconds. The default is 4 minutes,
// during which the server would still be sent a share of all requests.
func WriteClusterConfig(
	w io.Writer, passwords map[string]string, servers []ClusterServer, ownIndex int, folder string,
) error {
	otherServers := slices.Concat(servers[:ownIndex], servers[ownIndex+1:])
	data := struct {
		Own    ClusterServer
		Others []ClusterServer
		Folder string
	}{Own: servers[ownIndex], Others: otherServers, Folder: folder}

	if err := clusterTemplate.Execute(w, data); err != nil {
		return err
	}

	return WriteConfig(w, passwords)
}

var clusterTemplate = template.Must(template.New("cluster").Parse(`server_name: {{.Own.Name}}
listen: "{{.Own.Address}}"
tls { cert_file: "{{.Folder}}/cert.pem", key_file: "{{.Folder}}/key.pem", timeout: 5 }
# A server or service that does not respond for 4 seconds is given up, so that another one gets its requests.
ping_interval: "1s"
ping_max: 3
cluster {
  name: tavolo
  listen: "{{.Own.RouteAddress}}"
  ping_interval: "1s"
  ping_max: 3
  tls { cert_file: "{{.Folder}}/cert.pem", key_file: "{{.Folder}}/key.pem", ca_file: "{{.Folder}}/ca.pem", verify: true, timeout: 5 }
  routes: [{{range $i, $s := .Others}}{{if $i}}, {{end}}"nats-route://{{$s.RouteAddress}}"{{end}}]
}
`))

// Certificate is a certificate with its key, both in PEM.
type Certificate struct{ Cert, Key []byte }

// NewCertificates creates a certificate authority. It returns the authority's certificate and, for each host, a
// certificate signed by it. The authority's key is discarded.
func NewCertificates(hosts []string) (authorityPEM []byte, hostCertificates []Certificate, err error) {
	now := time.Now()
	root := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "tavolo cluster"}, NotBefore: now.Add(-time.Hour),
		NotAfter: now.Add(certificateLifetime), IsCA: true, BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign,
	}

	rootKey, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, fmt.Errorf("bus: generate CA key: %w", err)
	}

	rootDER, err := x509.CreateCertificate(rand.Reader, root, root, rootKey.Public(), rootKey)
	if err != nil {
		return nil, nil, fmt.Errorf("bus: create CA certificate: %w", err)
	}

	for i, host := range hosts {
		leaf := &x509.Certificate{
			SerialNumber: big.NewInt(int64(i) + 2), // the authority has serial number 1
			Subject:      pkix.Name{CommonName: host}, NotBefore: root.NotBefore, NotAfter: root.NotAfter,
			KeyUsage:    x509.KeyUsageDigitalSignature,
			ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
		}

		if ip := net.ParseIP(host); ip != nil {
			leaf.IPAddresses = []net.IP{ip}
		} else {
			leaf.DNSNames = []string{host}
		}

		leafKey, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
		if err != nil {
			return nil, nil, fmt.Errorf("bus: generate key of %s: %w", host, err)
		}

		leafDER, err := x509.CreateCertificate(rand.Reader, leaf, root, leafKey.Public(), rootKey)
		if err != nil {
			return nil, nil, fmt.Errorf("bus: create certificate of %s: %w", host, err)
		}

		leafKeyDER, err := x509.MarshalPKCS8PrivateKey(leafKey)
		if err != nil {
			return nil, nil, fmt.Errorf("bus: encode key of %s: %w", host, err)
		}

		hostCertificates = append(hostCertificates, Certificate{
			Cert: pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: leafDER}),
			Key:  pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: leafKeyDER}),
		})
	}

	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: rootDER}), hostCertificates, nil
}
