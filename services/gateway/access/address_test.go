package access

import (
	"fmt"
	"net/http"
	"net/url"
	"testing"
)

func TestOnlyTrustedProxiesNameTheClient(t *testing.T) {
	t.Parallel()

	proxies, err := ParseProxies([]string{"127.0.0.1", "10.1.2.3/8"})
	if got := fmt.Sprint(proxies); err != nil || got != "[127.0.0.1/32 10.0.0.0/8]" {
		t.Fatalf("ParseProxies = %s, %v; want one address and one network", got, err)
	}
	_, err = ParseProxies([]string{"proxy.example.it"})
	checkRefusal(t, "a proxy's name", err, "gateway/trusted-proxy")

	for _, test := range []struct {
		name, remote string
		forwardedFor []string
		want         string
	}{
		{"a direct client cannot choose its address", "192.0.2.1:80", []string{"192.0.2.9"}, "192.0.2.1:80"},
		{"nor can one without an address", "@", []string{"192.0.2.9"}, "@"},
		{"a proxy names the client", "127.0.0.1:80", []string{"192.0.2.1"}, "192.0.2.1"},
		{"what the client prepends is ignored", "127.0.0.1:80", []string{"192.0.2.9, 192.0.2.1"}, "192.0.2.1"},
		{"two proxies, in two headers", "127.0.0.1:80", []string{"192.0.2.1", "10.0.0.2"}, "192.0.2.1"},
		{"nothing counts before an unreadable hop", "127.0.0.1:80", []string{"192.0.2.9, unknown"}, "127.0.0.1"},
		{"IPv4 within IPv6", "[::ffff:127.0.0.1]:80", []string{"[2001:db8::1%eth0]"}, "2001:db8::1"},
	} {
		request := &http.Request{RemoteAddr: test.remote, Header: http.Header{"X-Forwarded-For": test.forwardedFor}}
		if got := (&Guard{Proxies: proxies}).NewRequestContext(request).Remote; got != test.want {
			t.Errorf("%s: address = %s, want %s", test.name, got, test.want)
		}
	}
}

func TestPublicURLIsAPlainWebOrigin(t *testing.T) {
	t.Parallel()

	for address, origin := range map[string]string{
		"https://Tavolo.Example.it/":     "https://tavolo.example.it",
		"https://tavolo.example.it:443":  "https://tavolo.example.it",
		"http://tavolo.example.it:80":    "http://tavolo.example.it",
		"https://tavolo.example.it:80":   "https://tavolo.example.it:80",
		"http://tavolo.example.it:443":   "http://tavolo.example.it:443",
		"https://tavolo.example.it:8420": "https://tavolo.example.it:8420",
	} {
		if got, err := ParsePublicURL(address); err != nil || got.Path != "" || BrowserOrigin(got) != origin {
			t.Errorf("ParsePublicURL(%q) = %v, %v; want the origin %s", address, got, err, origin)
		}
	}

	for _, address := range []string{
		"example.it", "ftp://example.it", "https://", "https://example.it/tavolo", "https://example.it?a",
		"https://example.it#a", "https://ada@example.it", "https://example.it:port",
	} {
		_, err := ParsePublicURL(address)
		checkRefusal(t, address, err, "gateway/public-url")
	}

	if got, err := ParsePublicURL(""); got != nil || err != nil {
		t.Errorf("ParsePublicURL without an address = %v, %v; want neither", got, err)
	}
}

func TestOwnHostsAreLocalOrThePublicOne(t *testing.T) {
	t.Parallel()

	local, public := &Guard{}, &Guard{PublicURL: &url.URL{Scheme: "https", Host: "tavolo.example.it:8443"}}
	for host, want := range map[string]struct{ withoutPublicURL, with bool }{
		"localhost:8420": {true, true}, "127.0.0.1": {true, true}, "[::1]": {true, true},
		"Tavolo.Example.it:443": {false, true},
		"other.example.it":      {}, "localhost.example.it": {}, "192.0.2.1": {},
	} {
		if without, with := local.IsOwnHost(host), public.IsOwnHost(host); without != want.withoutPublicURL || with != want.with {
			t.Errorf("IsOwnHost(%q) = %t, and %t with a public address; want %+v", host, without, with, want)
		}
	}
}
