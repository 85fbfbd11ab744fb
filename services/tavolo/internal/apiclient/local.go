package apiclient

import (
	"cmp"
	"context"
	"net"
	"net/http"
	"strings"
	"time"

	"tavolo/services/gateway/access"
	"tavolo/services/tavolo/internal/monitor"
)

// Without --server, a command connects directly, without a proxy, to the listen address that the server wrote into its
// data folder at its last start.

// defaultListen is the listen address that is assumed if the data folder does not record one.
const defaultListen = "127.0.0.1:8420"

// listenAddress returns the host and port at which the server for DataDir listens.
func (s Server) listenAddress() string {
	return cmp.Or(monitor.ReadSettings(s.DataDir).Listen, s.Listen, defaultListen)
}

// localURL returns the base URL of the server that runs on this machine. The URL's host is chosen so that the server
// accepts it as the Host header, and so that it matches the TLS certificate.
func (s Server) localURL() string {
	host, port, _ := net.SplitHostPort(s.listenAddress())
	if !access.IsLoopback(host) {
		host = "127.0.0.1"
	}

	switch settings := monitor.ReadSettings(s.DataDir); {
	case !settings.TLS:
		return "http://" + net.JoinHostPort(host, port)
	case settings.PublicURL == "":
		return "https://" + net.JoinHostPort(host, port)
	default:
		return strings.TrimRight(settings.PublicURL, "/")
	}
}

// transport returns the HTTP transport for requests. Without an explicit URL, it always dials listenAddress, whatever
// host the request names.
func (s Server) transport() http.RoundTripper {
	if s.URL != "" {
		return http.DefaultTransport
	}
	return &http.Transport{DialContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, network, s.listenAddress())
	}}
}

// IsListening reports whether the server of a data folder accepts connections.
func IsListening(dataDir string) bool {
	conn, err := net.DialTimeout("tcp", Server{DataDir: dataDir}.listenAddress(), time.Second)
	return err == nil && conn.Close() == nil
}
