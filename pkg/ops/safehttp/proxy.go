package safehttp

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"
)

// lookupTimeout limits the DNS lookup that decides whether a request goes through the proxy.
const lookupTimeout = time.Second

// WithProxy returns a copy of client that sends requests for public hosts through a proxy. client must come from
// NewClient. If proxy is nil, WithProxy returns client itself.
//
// Requests for internal hosts bypass the proxy, so that client's own address check rejects them unless the operator has
// allowed the address. The proxy must also block internal destinations, because it resolves each name again, including
// names that this machine cannot resolve.
func WithProxy(client *http.Client, proxy *url.URL) *http.Client {
	if proxy == nil {
		return client
	}

	directTransport := client.Transport.(*http.Transport)
	proxyTransport := directTransport.Clone()
	proxyTransport.Proxy = http.ProxyURL(proxy)
	proxyTransport.DialContext = (&net.Dialer{Timeout: dialTimeout}).DialContext // it dials only the proxy
	proxyTransport.OnProxyConnectResponse = checkTunnel

	clientWithProxy := *client
	clientWithProxy.Transport = proxyRouter{
		direct: directTransport, proxied: proxyTransport, lookup: net.DefaultResolver.LookupNetIP,
	}
	return &clientWithProxy
}

// checkTunnel turns a proxy's rejection of a CONNECT request into the same kind of error as an unreachable proxy, so
// that callers know that nothing was sent.
func checkTunnel(_ context.Context, _ *url.URL, _ *http.Request, response *http.Response) error {
	if response.StatusCode == http.StatusOK {
		return nil
	}
	rejection := fmt.Errorf("the proxy rejected CONNECT with status %d", response.StatusCode)
	return &net.OpError{Op: "proxyconnect", Net: "tcp", Err: rejection}
}

// proxyRouter chooses for each request whether it goes through the proxy.
type proxyRouter struct {
	direct, proxied *http.Transport
	lookup          func(ctx context.Context, network, host string) ([]netip.Addr, error)
}

func (r proxyRouter) RoundTrip(request *http.Request) (*http.Response, error) {
	if r.isInternal(request.Context(), request.URL.Hostname()) {
		return r.direct.RoundTrip(request)
	}
	return r.proxied.RoundTrip(request)
}

// CloseIdleConnections closes the idle connections of both transports. http.Client calls it.
func (r proxyRouter) CloseIdleConnections() {
	r.direct.CloseIdleConnections()
	r.proxied.CloseIdleConnections()
}

// isInternal reports whether host is, or resolves to, a non-public IP address. If the DNS lookup fails, host counts as
// internal unless it looks like a public domain name.
func (r proxyRouter) isInternal(ctx context.Context, host string) bool {
	if addr, err := netip.ParseAddr(host); err == nil {
		return !IsPublic(addr)
	}

	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()

	addrs, err := r.lookup(ctx, "ip", host)
	if err != nil { // behind a proxy, public names often cannot be resolved locally
		return !isPublicName(host)
	}

	return slices.ContainsFunc(addrs, func(addr netip.Addr) bool { return !IsPublic(addr) })
}

// isPublicName reports whether host looks like a public DNS name, with a top-level domain that starts with a letter. A
// proxy could interpret any other name as a machine on its local network, or as an abbreviated IP address.
func isPublicName(host string) bool {
	host = strings.ToLower(strings.TrimSuffix(host, "."))
	lastDot := strings.LastIndexByte(host, '.')
	topLevelDomain := host[lastDot+1:]
	startsWithLetter := topLevelDomain >= "a" // digits sort before "a"
	return lastDot > 0 && startsWithLetter && topLevelDomain != "localhost"
}
