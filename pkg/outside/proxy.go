package outside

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

// lookupTimeout limits the resolution of a name before a request goes to the proxy.
const lookupTimeout = time.Second

// WithProxy returns a client of NewClient that sends requests for the public internet through a proxy. A nil proxy
// changes nothing.
//
// A request for a host with an internal address is still dialled directly, and so refused unless the operator has
// allowed it. The proxy resolves names again, and alone those that this machine cannot resolve. So it must refuse
// internal destinations itself.
func WithProxy(client *http.Client, proxy *url.URL) *http.Client {
	if proxy == nil {
		return client
	}

	direct := client.Transport.(*http.Transport)
	proxied := direct.Clone()
	proxied.Proxy = http.ProxyURL(proxy)
	proxied.DialContext = (&net.Dialer{Timeout: dialTimeout}).DialContext // it dials only the proxy
	proxied.OnProxyConnectResponse = checkTunnel

	routed := *client
	routed.Transport = proxyRouter{direct, proxied, net.DefaultResolver.LookupNetIP}
	return &routed
}

// checkTunnel reports the refusal of a proxy like a failure to reach it, so that callers know that nothing was sent.
func checkTunnel(_ context.Context, _ *url.URL, _ *http.Request, response *http.Response) error {
	if response.StatusCode == http.StatusOK {
		return nil
	}
	return &net.OpError{Op: "proxyconnect", Net: "tcp", Err: fmt.Errorf("status %d", response.StatusCode)}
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

// CloseIdleConnections lets http.Client close those of both transports.
func (r proxyRouter) CloseIdleConnections() {
	r.direct.CloseIdleConnections()
	r.proxied.CloseIdleConnections()
}

func (r proxyRouter) isInternal(ctx context.Context, host string) bool {
	if addr, err := netip.ParseAddr(host); err == nil {
		return !IsPublic(addr)
	}

	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()

	addrs, err := r.lookup(ctx, "ip", host)
	if err != nil { // networks with a proxy often resolve only their own names
		return !isPublicName(host)
	}

	return slices.ContainsFunc(addrs, func(addr netip.Addr) bool { return !IsPublic(addr) })
}

// isPublicName reports whether a host has a top-level domain. A proxy may read others as a machine beside it, or as a
// short form of an IP address.
func isPublicName(host string) bool {
	host = strings.ToLower(strings.TrimSuffix(host, "."))
	dot := strings.LastIndexByte(host, '.')
	domain := host[dot+1:]
	return dot > 0 && domain >= "a" && domain != "localhost"
}
