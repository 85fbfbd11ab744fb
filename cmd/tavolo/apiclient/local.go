package apiclient

import (
	"cmp"
	"context"
	"net"
	"net/http"
	"path/filepath"
	"strings"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/storage/filelock"
	"tavolo/services/gateway/access"
)

// Without --server, a command connects directly, without a proxy, to the listen address that the server wrote into its
// data folder at its last start.

// defaultListen is the listen address that is assumed if the data folder does not record one.
const defaultListen = "127.0.0.1:8420"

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

// IsRunning reports whether a program has a data folder open. It also returns true if this user may not find out.
func IsRunning(dataDir string) bool {
	held, err := filelock.IsHeld(filepath.Join(dataDir, datadir.LockFile))
	return held || err != nil
}

// checkRunning fails if the request is for the server of a data folder, and none runs there. Dialling would reach
// whatever else listens at that port, and give it the folder's token.
func (s Server) checkRunning() error {
	if s.URL == "" && localfile.Exists(s.DataDir) && !IsRunning(s.DataDir) {
		return terminal.Fail("cli/server-stopped", "folder", s.DataDir)
	}
	return nil
}
