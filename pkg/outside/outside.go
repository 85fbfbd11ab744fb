// Package outside sends requests to addresses that people entered: webhooks and the push services of browsers.
// Such an address could point to an internal machine that only this server can reach. Therefore the client checks
// the IP address that it actually dials, after name resolution, so a changed DNS record cannot bypass the check.
// It follows no redirects, uses no proxy, and checks IPv4 addresses embedded in IPv6 as IPv4.
package outside

import (
	"context"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"syscall"
	"time"
)

const (
	// Within is the timeout of one request.
	Within     = 15 * time.Second
	dialWithin = 5 * time.Second
	// AnswerMost limits how much of a response is read, in bytes. The content is ignored.
	AnswerMost  = 16 << 10
	urlBytesMax = 2000
)

// notPublic lists the ranges outside the public internet that Go considers global unicast (IANA special-purpose
// registries).
var notPublic = prefixes("0.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8", "169.254.0.0/16", "172.16.0.0/12", "192.0.0.0/24", "192.0.2.0/24", "192.88.99.0/24",
	"192.168.0.0/16", "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24", "224.0.0.0/3",
	"::/96", "64:ff9b:1::/48", "100::/64", "2001::/23", "2001:db8::/32", "3fff::/20", "5f00::/16", "fc00::/7", "fe80::/10", "fec0::/10", "ff00::/8")

// embeddedIPv4 lists the IPv6 ranges that embed an IPv4 address, with its offset in bytes.
var embeddedIPv4 = []struct {
	prefix netip.Prefix
	at     int
}{{netip.MustParsePrefix("64:ff9b::/96"), 12}, {netip.MustParsePrefix("2002::/16"), 2}}

func prefixes(all ...string) (p []netip.Prefix) {
	for _, s := range all {
		p = append(p, netip.MustParsePrefix(s))
	}
	return p
}

// IsPublic reports whether an address belongs to the public internet.
func IsPublic(a netip.Addr) bool {
	if a.Zone() != "" {
		return false
	}

	a = a.Unmap()
	for _, w := range embeddedIPv4 {
		if w.prefix.Contains(a) {
			b := a.As16()
			return IsPublic(netip.AddrFrom4([4]byte(b[w.at : w.at+4])))
		}
	}

	for _, p := range notPublic {
		if p.Contains(a) {
			return false
		}
	}

	return a.IsGlobalUnicast()
}

// Reaches reports whether an address with port may be dialled: any public address, those that the operator has
// allowed and, with loopback, this machine.
func Reaches(address string, loopback bool, named ...netip.AddrPort) bool {
	at, err := netip.ParseAddrPort(address)
	return err == nil && (IsPublic(at.Addr()) || loopback && at.Addr().Unmap().IsLoopback() || isNamed(at, named))
}

func isNamed(at netip.AddrPort, named []netip.AddrPort) bool {
	return slices.ContainsFunc(named, func(n netip.AddrPort) bool { return n.Port() == at.Port() && n.Addr().Unmap() == at.Addr().Unmap() })
}

// NewClient returns a client that connects only to public addresses and to those that the operator has allowed.
// For others it fails with the error refused. Tests set loopback to allow this machine.
func NewClient(loopback bool, refused error, named ...netip.AddrPort) *http.Client {
	dialer := &net.Dialer{Timeout: dialWithin, Control: func(_, address string, _ syscall.RawConn) error {
		if !Reaches(address, loopback, named...) {
			return refused
		}
		return nil
	}}

	return &http.Client{
		Timeout:       Within,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport: &http.Transport{
			Proxy: nil,
			DialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
				return dialer.DialContext(ctx, network, address)
			},
			TLSHandshakeTimeout: dialWithin, ResponseHeaderTimeout: Within, MaxResponseHeaderBytes: AnswerMost,
			MaxConnsPerHost: 4, MaxIdleConnsPerHost: 1, MaxIdleConns: 64, IdleConnTimeout: time.Minute, DisableCompression: true,
		},
	}
}

// Check validates an address before any request. malformed: it is not an https address with a host, or it contains
// a user name or password. inside: its host is a non-public IP address. An address that the operator has allowed
// is neither, even without TLS.
func Check(text string, loopback bool, named ...netip.AddrPort) (malformed, inside bool) {
	u, err := url.Parse(text)
	if err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.User == nil && u.Fragment == "" && len(text) <= urlBytesMax {
		if at, err := netip.ParseAddrPort(u.Host); err == nil && isNamed(at, named) {
			return false, false
		}
	}

	if err != nil || len(text) > urlBytesMax || u.Scheme != "https" && (!loopback || u.Scheme != "http") || u.Hostname() == "" || u.User != nil || u.Fragment != "" || u.Opaque != "" {
		return true, false
	}

	a, err := netip.ParseAddr(u.Hostname())
	return false, err == nil && !IsPublic(a) && (!loopback || !a.IsLoopback()) || u.Hostname() == "localhost" && !loopback
}
