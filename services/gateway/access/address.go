package access

import (
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"

	"tavolo/pkg/domain/decider"
)

// clientAddress returns the client's IP address. For a direct connection this is the remote address. Behind trusted
// proxies it is the last address in X-Forwarded-For that is not itself a trusted proxy; earlier addresses are ignored,
// because the client could have forged them.
func (g *Guard) clientAddress(r *http.Request) string {
	remote, ok := ParseAddress(r.RemoteAddr)
	if !ok || !g.isTrustedProxy(remote) {
		return r.RemoteAddr
	}

	forwardedFor := strings.Join(r.Header.Values("X-Forwarded-For"), ",") // the header may occur several times
	for _, hop := range slices.Backward(strings.Split(forwardedFor, ",")) {
		hopAddress, ok := ParseAddress(strings.TrimSpace(hop))
		if !ok {
			break
		}
		remote = hopAddress
		if !g.isTrustedProxy(remote) {
			break
		}
	}

	return remote.String()
}

func (g *Guard) isTrustedProxy(address netip.Addr) bool {
	return slices.ContainsFunc(g.Proxies, func(p netip.Prefix) bool { return p.Contains(address) })
}

// ParseAddress parses an IP address with or without a port. It converts an IPv4-mapped IPv6 address to IPv4, and drops
// any IPv6 zone.
func ParseAddress(text string) (netip.Addr, bool) {
	address, err := netip.ParseAddr(strings.Trim(text, "[]"))
	if err != nil {
		withPort, err := netip.ParseAddrPort(text)
		if err != nil {
			return netip.Addr{}, false
		}
		address = withPort.Addr()
	}

	return address.Unmap().WithZone(""), true
}

// ParseProxies parses IP addresses and CIDR networks. Any other text gives the error gateway/trusted-proxy.
func ParseProxies(texts []string) (proxies []netip.Prefix, err error) {
	for _, text := range texts {
		if network, err := netip.ParsePrefix(text); err == nil {
			proxies = append(proxies, network.Masked())
		} else if address, ok := ParseAddress(text); ok {
			proxies = append(proxies, netip.PrefixFrom(address, address.BitLen()))
		} else {
			return nil, decider.Refuse("gateway/trusted-proxy")
		}
	}

	return proxies, nil
}

// Hostname returns host in lower case, without its port and IPv6 brackets.
func Hostname(host string) string {
	if h, _, err := net.SplitHostPort(host); err == nil {
		host = h
	}
	return strings.ToLower(strings.Trim(host, "[]"))
}

// ParsePublicURL parses the server's public URL. It returns nil for an empty address, and the error gateway/public-url
// if the address is not a plain http or https origin.
func ParsePublicURL(address string) (*url.URL, error) {
	if address == "" {
		return nil, nil
	}

	publicURL, err := url.Parse(address)
	if err != nil || !isWebOrigin(publicURL) {
		return nil, decider.Refuse("gateway/public-url")
	}

	publicURL.Host, publicURL.Path = strings.ToLower(publicURL.Host), ""
	return publicURL, nil
}

func isWebOrigin(u *url.URL) bool {
	hasExtraParts := strings.Trim(u.Path, "/") != "" || u.RawQuery != "" || u.Fragment != "" || u.User != nil
	isWebScheme := u.Scheme == "http" || u.Scheme == "https"
	return isWebScheme && u.Hostname() != "" && !hasExtraParts
}

// BrowserOrigin returns the origin of a URL as a browser sends it: without the default port.
func BrowserOrigin(u *url.URL) string {
	if (u.Scheme == "https" && u.Port() == "443") || (u.Scheme == "http" && u.Port() == "80") {
		return u.Scheme + "://" + strings.TrimSuffix(u.Host, ":"+u.Port())
	}
	return u.Scheme + "://" + u.Host
}

// IsOwnHost reports whether the host of a request is this machine or the public address.
func (g *Guard) IsOwnHost(host string) bool {
	host = Hostname(host)
	return IsLoopback(host) || (g.PublicURL != nil && host == g.PublicURL.Hostname())
}

// IsLoopback reports whether a host, without port or brackets, is a loopback address.
func IsLoopback(host string) bool {
	ip := net.ParseIP(host)
	return host == "localhost" || (ip != nil && ip.IsLoopback())
}
