package feeds

import (
	"net/http"
	"net/netip"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/ops/safehttp"
)

// pkg/ops/safehttp keeps webhooks away from internal addresses.

// newClient returns the HTTP client for all webhooks. It connects only to public addresses, to the addresses in
// allowedInternal, and, if allowLoopback is set, to this machine.
func newClient(allowLoopback bool, allowedInternal ...netip.AddrPort) *http.Client {
	return safehttp.NewClient(allowLoopback, decider.Refuse("feeds/webhook-address"), allowedInternal...)
}

// checkURL checks that a webhook URL uses https, has a public host, and contains no credentials. The addresses in
// allowedInternal need neither https nor a public host. If allowLoopback is set, the same applies to this machine.
//
// Refusals: feeds/webhook-url (malformed), feeds/webhook-address (internal address).
func checkURL(address string, allowLoopback bool, allowedInternal ...netip.AddrPort) error {
	isMalformed, isInternalHost := safehttp.Check(address, allowLoopback, allowedInternal...)
	switch {
	case isMalformed:
		return decider.Refuse("feeds/webhook-url")
	case isInternalHost:
		return decider.Refuse("feeds/webhook-address")
	}
	return nil
}
