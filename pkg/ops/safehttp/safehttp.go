// Package safehttp sends HTTP requests to URLs that users supplied, such as webhooks and browser push services, without
// allowing server-side request forgery. Such a URL could point to an internal machine that only this server can reach.
// The client therefore checks the IP address that it actually dials, after name resolution, so that a changed DNS
// record cannot bypass the check. It follows no redirects, uses no proxy unless WithProxy adds one, and checks IPv4
// addresses embedded in IPv6 as IPv4.
package safehttp

import (
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"syscall"
	"time"
)

const (
	// Within is the request timeout: an outgoing HTTP request must complete within this time.
	Within      = 15 * time.Second
	dialTimeout = 5 * time.Second
	// AnswerMost is the response size limit: at most this many bytes are read from an HTTP response.
	AnswerMost  = 16 << 10
	maxURLBytes = 2000
)

// nonPublicRanges are the IP ranges outside the public internet, from the IANA special-purpose registries.
// netip.Addr.IsGlobalUnicast alone would accept many of them.
var nonPublicRanges = mustParsePrefixes(
	"0.0.0.0/8", "10.0.0.0/8", "100.64.0.0/10", "127.0.0.0/8", "169.254.0.0/16", "172.16.0.0/12", "192.0.0.0/24",
	"192.0.2.0/24", "192.88.99.0/24", "192.168.0.0/16", "198.18.0.0/15", "198.51.100.0/24", "203.0.113.0/24",
	"224.0.0.0/3", "::/96", "64:ff9b:1::/48", "100::/64", "2001::/23", "2001:db8::/32", "3fff::/20", "5f00::/16",
	"fc00::/7", "fe80::/10", "fec0::/10", "ff00::/8")

// embeddedIPv4 lists the IPv6 ranges that embed an IPv4 address, with its offset in bytes.
var embeddedIPv4 = []struct {
	prefix netip.Prefix
	offset int
}{
	{prefix: netip.MustParsePrefix("64:ff9b::/96"), offset: 12}, // NAT64
	{prefix: netip.MustParsePrefix("2002::/16"), offset: 2},     // 6to4
}

func mustParsePrefixes(texts ...string) (prefixes []netip.Prefix) {
	for _, s := range texts {
		prefixes = append(prefixes, netip.MustParsePrefix(s))
	}
	return prefixes
}

// IsPublic reports whether an address belongs to the public internet.
func IsPublic(addr netip.Addr) bool {
	if addr.Zone() != "" {
		return false
	}

	addr = addr.Unmap()
	for _, embedding := range embeddedIPv4 {
		if embedding.prefix.Contains(addr) {
			ipv6Bytes := addr.As16()
			ipv4Bytes := [4]byte(ipv6Bytes[embedding.offset:])
			return IsPublic(netip.AddrFrom4(ipv4Bytes))
		}
	}

	isReserved := slices.ContainsFunc(nonPublicRanges, func(p netip.Prefix) bool { return p.Contains(addr) })
	return addr.IsGlobalUnicast() && !isReserved
}

// IsPermitted is the check against server-side request forgery: it reports whether connecting to address (ip:port) is
// permitted. Public addresses and those in allowed are permitted; loopback addresses only if allowLoopback is set.
func IsPermitted(address string, allowLoopback bool, allowed ...netip.AddrPort) bool {
	target, err := netip.ParseAddrPort(address)
	if err != nil {
		return false
	}
	isAllowedLoopback := allowLoopback && target.Addr().Unmap().IsLoopback()
	return IsPublic(target.Addr()) || isAllowedLoopback || isAllowed(target, allowed)
}

func isAllowed(target netip.AddrPort, allowed []netip.AddrPort) bool {
	return slices.ContainsFunc(allowed, func(other netip.AddrPort) bool {
		return other.Port() == target.Port() && other.Addr().Unmap() == target.Addr().Unmap()
	})
}

// NewClient returns an HTTP client that connects only to public addresses and to those in allowed. Requests to other
// addresses fail with errForbidden. Tests set allowLoopback to also allow this machine.
func NewClient(allowLoopback bool, errForbidden error, allowed ...netip.AddrPort) *http.Client {
	checkResolvedAddress := func(_, address string, _ syscall.RawConn) error {
		if isPermitted := IsPermitted(address, allowLoopback, allowed...); !isPermitted {
			return errForbidden
		}
		return nil
	}
	dialer := &net.Dialer{Timeout: dialTimeout, Control: checkResolvedAddress}

	const requestTimeout, maxHeaderBytes = Within, AnswerMost
	return &http.Client{
		Timeout:       requestTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport: &http.Transport{
			Proxy: nil, DialContext: dialer.DialContext, DisableCompression: true, TLSHandshakeTimeout: dialTimeout,
			ResponseHeaderTimeout: requestTimeout, MaxResponseHeaderBytes: maxHeaderBytes,
			MaxConnsPerHost: 4, MaxIdleConnsPerHost: 1, MaxIdleConns: 64, IdleConnTimeout: time.Minute,
		},
	}
}

// Check validates a user-supplied URL before any request is made. malformed is true unless it is an https URL with a
// host and without credentials or a fragment. internal is true if its host is localhost or a non-public IP address.
//
// The addresses in allowed pass both checks, even with plain http. allowLoopback, meant for tests, accepts http and
// this machine.
func Check(rawURL string, allowLoopback bool, allowed ...netip.AddrPort) (malformed, internal bool) {
	u, err := url.Parse(rawURL)
	if err != nil || len(rawURL) > maxURLBytes {
		return true, false
	}
	isWebScheme := u.Scheme == "https" || u.Scheme == "http"
	hasForbiddenPart := u.User != nil || u.Fragment != "" || u.Opaque != ""
	if !isWebScheme || u.Hostname() == "" || hasForbiddenPart {
		return true, false
	}
	if target, err := netip.ParseAddrPort(u.Host); err == nil && isAllowed(target, allowed) {
		return false, false
	}
	if u.Scheme == "http" && !allowLoopback {
		return true, false
	}

	addr, err := netip.ParseAddr(u.Hostname())
	if err != nil { // a host name; the client checks its address when it dials
		return false, u.Hostname() == "localhost" && !allowLoopback
	}

	isAllowedLoopback := allowLoopback && addr.IsLoopback()
	return false, !IsPublic(addr) && !isAllowedLoopback
}
