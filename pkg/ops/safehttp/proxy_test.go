package safehttp

import (
	"context"
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"net/url"
	"testing"
)

func TestWithProxy_SendsOnlyPublicRequestsThroughIt(t *testing.T) {
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Proxied", r.Host)
		if r.Method == http.MethodConnect {
			w.WriteHeader(http.StatusProxyAuthRequired)
		}
	}))
	defer proxy.Close()
	internal := httptest.NewServer(http.NotFoundHandler())
	defer internal.Close()

	proxyURL, _ := url.Parse(proxy.URL)
	errRefused := errors.New("refused")
	client := WithProxy(NewClient(false, errRefused), proxyURL)
	router := client.Transport.(proxyRouter)
	router.lookup = func(_ context.Context, _, host string) ([]netip.Addr, error) {
		if host == "intranet.example.test" {
			return []netip.Addr{netip.MustParseAddr("10.0.0.5")}, nil
		}
		return nil, errors.New("unknown name")
	}
	client.Transport = router

	response, err := client.Get("http://push.example.test/")
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	if got := response.Header.Get("Proxied"); got != "push.example.test" {
		t.Errorf("the proxy got a request for %q, want push.example.test", got)
	}

	_, err = client.Get("https://push.example.test/")
	if netErr, ok := errors.AsType[*net.OpError](err); !ok || netErr.Op != "proxyconnect" {
		t.Errorf("refused tunnel = %v, want an error of proxyconnect", err)
	}
	if _, err := client.Get(internal.URL); !errors.Is(err, errRefused) {
		t.Errorf("request to this machine = %v, want it refused", err)
	}

	for _, host := range []string{"intranet.example.test", "intranet", "127.1", "a.localhost"} { // no request is sent
		if !router.isInternal(t.Context(), host) {
			t.Errorf("%s would go to the proxy, want it treated as internal", host)
		}
	}
}
