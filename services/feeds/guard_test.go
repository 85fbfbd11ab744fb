package feeds

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"strings"
	"testing"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/ops/safehttp"
)

func TestIsPublic(t *testing.T) {
	t.Parallel()
	for address, want := range map[string]bool{
		"1.1.1.1": true, "93.184.216.34": true, "2606:4700:4700::1111": true, "2a00:1450:4002::200e": true, "64:ff9b::101:101": true, "2002:101:101::": true,
		"127.0.0.1": false, "127.9.9.9": false, "::1": false, "0.0.0.0": false, "::": false, "10.1.2.3": false, "172.16.0.1": false, "172.31.255.255": false, "192.168.1.1": false,
		"169.254.169.254": false, "fe80::1": false, "fe80::1%eth0": false, "fc00::1": false, "fd12::1": false, "100.64.0.1": false, "198.18.0.1": false, "224.0.0.1": false, "255.255.255.255": false,
		"::ffff:127.0.0.1": false, "::ffff:10.0.0.1": false, "::127.0.0.1": false, "64:ff9b::7f00:1": false, "64:ff9b::a9fe:a9fe": false, "2002:7f00:1::": false, "2002:c0a8:101::": false,
		"2001:db8::1": false, "2001::1": false, "ff02::1": false, "240.0.0.1": false, "192.0.2.1": false,
	} {
		if got := safehttp.IsPublic(netip.MustParseAddr(address)); got != want {
			t.Errorf("IsPublic(%s) = %v, want %v", address, got, want)
		}
	}
}

func TestCheckURL(t *testing.T) {
	t.Parallel()
	for address, want := range map[string]string{
		"https://example.org/hook?key=1": "", "https://example.org:8443/": "", "https://1.1.1.1/": "",
		"http://example.org/": "feeds/webhook-url", "https://": "feeds/webhook-url", "https://a:b@example.org/": "feeds/webhook-url", "ftp://example.org/": "feeds/webhook-url",
		"https://example.org/#x": "feeds/webhook-url", "example.org": "feeds/webhook-url", "https:example.org": "feeds/webhook-url", "file:///etc/passwd": "feeds/webhook-url",
		"https://example.org/" + strings.Repeat("x", 2000): "feeds/webhook-url", "https://ex ample.org/": "feeds/webhook-url",
		"https://127.0.0.1/": "feeds/webhook-address", "https://localhost/": "feeds/webhook-address", "https://[::1]/": "feeds/webhook-address", "https://169.254.169.254/": "feeds/webhook-address",
	} {
		if got := decider.CodeOf(checkURL(address, false)); got != want {
			t.Errorf("checkURL(%s) = %q, want %q", address, got, want)
		}
	}
}

// The guard checks the address when it connects, after the name lookup. A name that resolves to this machine is
// refused before anything is sent.
func TestClientRefusesNamesThatResolveToLoopback(t *testing.T) {
	t.Parallel()

	reached := false
	local := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { reached = true }))
	defer local.Close()

	port := local.URL[strings.LastIndex(local.URL, ":"):]
	for _, host := range []string{"localhost", "127.0.0.1", "[::ffff:127.0.0.1]"} {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		request, err := http.NewRequestWithContext(ctx, http.MethodPost, "http://"+host+port, strings.NewReader("x"))
		if err != nil {
			t.Fatal(err)
		}

		response, err := newClient(false).Do(request)
		if err == nil {
			_ = response.Body.Close()
			t.Errorf("request to %s succeeded, want a refusal", host)
		} else if decider.CodeOf(err) != "feeds/webhook-address" {
			t.Errorf("request to %s = %v, want feeds/webhook-address", host, err)
		}

		cancel()
	}

	if reached {
		t.Error("the local server got a request, want none")
	}

	client := newClient(true)
	defer client.CloseIdleConnections()

	response, err := client.Post(local.URL, "text/plain", strings.NewReader("x"))
	if err != nil || !reached {
		t.Fatalf("request with loopback allowed = %v, reached %v; want success", err, reached)
	}

	_ = response.Body.Close()
	// only checked, never dialled: a faulty guard must not contact anyone
	for _, private := range []string{"10.0.0.1:80", "169.254.169.254:80", "[fe80::1%eth0]:80"} {
		if safehttp.IsPermitted(private, true) {
			t.Errorf("Reaches(%s) with loopback allowed = true, want false", private)
		}
	}
}

// An operator can name a receiver in the department's own network. The client then reaches this receiver and no
// other internal address.
func TestClientReachesOnlyNamedInternalReceivers(t *testing.T) {
	t.Parallel()

	requests := 0
	receiver := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { requests++ }))
	defer receiver.Close()

	named := netip.MustParseAddrPort(strings.TrimPrefix(receiver.URL, "http://"))
	other := netip.AddrPortFrom(named.Addr(), named.Port()^1).String()
	for address, want := range map[string]string{
		receiver.URL + "/hook": "", "https://" + named.String() + "/": "", "https://example.org/": "",
		"http://" + other + "/": "feeds/webhook-url", "https://" + other + "/": "feeds/webhook-address", "http://a:b@" + named.String() + "/": "feeds/webhook-url", "ftp://" + named.String() + "/": "feeds/webhook-url",
		"http://example.org/": "feeds/webhook-url", "https://10.0.0.1/": "feeds/webhook-address",
	} {
		if got := decider.CodeOf(checkURL(address, false, named)); got != want {
			t.Errorf("checkURL(%s) = %q, want %q", address, got, want)
		}
	}

	client := newClient(false, named)
	defer client.CloseIdleConnections()

	response, err := client.Post(receiver.URL, "text/plain", strings.NewReader("x"))
	if err != nil || requests != 1 {
		t.Fatalf("the receiver got %d requests, %v; want 1", requests, err)
	}

	_ = response.Body.Close()
	if safehttp.IsPermitted(other, false, named) || safehttp.IsPermitted("10.0.0.1:80", false, named) {
		t.Error("Reaches = true for an internal address that is not named, want false")
	}
}

func TestBackoffGrowsWithJitter(t *testing.T) {
	t.Parallel()

	for failures := 1; failures < maxAttempts; failures++ {
		longest := min(maxRetryDelay, firstRetryDelay<<min(failures-1, 20))
		seen := map[time.Duration]bool{}
		for range 20 {
			wait := backoff(failures)
			if wait < longest/2 || wait > longest {
				t.Errorf("after %d failures: %s, want %s to %s", failures, wait, longest/2, longest)
			}
			seen[wait] = true
		}

		if len(seen) < 15 {
			t.Errorf("after %d failures %d different waits, want at least 15", failures, len(seen))
		}
	}
}
