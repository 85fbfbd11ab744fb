package main

import (
	"net"
	"net/url"

	"tavolo/pkg/bus"
)

// readersURL returns the address at which feed readers find NATS, for the page /feeds: --feeds-nats-url, or else
// where the embedded server listens. The host is empty if the server listens on every address; the gateway then
// inserts its own. The result is empty if the server is not open to readers, or its address is unknown.
func readersURL(p nodeOptions, server *bus.Server) (string, error) {
	if p.FeedsNATSURL != "" || p.FeedsNATS == "" || server == nil {
		return p.FeedsNATSURL, nil
	}

	u, err := url.Parse(server.URL()) // has the actual port, even if port 0 was configured
	if err != nil {
		return "", err
	}

	host, _, err := net.SplitHostPort(p.FeedsNATS)
	if err != nil {
		return "", err
	}

	if ip := net.ParseIP(host); ip != nil && ip.IsUnspecified() {
		host = ""
	}

	u.Host = net.JoinHostPort(host, u.Port())
	return u.String(), nil
}

// checkReadersURL refuses an address to which the NATS command line cannot connect.
func checkReadersURL(address string) error {
	u, err := url.Parse(address)
	if err != nil || u.Scheme != "tls" && u.Scheme != "nats" || u.Hostname() == "" || u.User != nil || u.RawQuery != "" || u.Fragment != "" || u.Path != "" {
		return refuse("tavolo: --feeds-nats-url takes the address where associations find NATS, such as tls://nats.example.it:4222, without a name and password in it.")
	}
	return nil
}
