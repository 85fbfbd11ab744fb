package gateway

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"net/url"

	"tavolo/pkg/domain/decider"
	"tavolo/services/gateway/access"
)

// If the server has no public URL (publicURL is nil), only a loopback address is allowed.
func listen(options Options, publicURL *url.URL) (net.Listener, error) {
	var certificates []tls.Certificate
	if options.TLSCert != "" || options.TLSKey != "" {
		certificate, err := tls.LoadX509KeyPair(options.TLSCert, options.TLSKey)
		if err != nil {
			return nil, fmt.Errorf("%w: load TLS certificate and key: %w", decider.Refuse("gateway/certificate"), err)
		}
		certificates = append(certificates, certificate)
	}

	loopbackOnly := publicURL == nil
	listener, err := listenTCP(options.Listen, loopbackOnly)
	if err != nil {
		return nil, err
	}

	if publicURL != nil && publicURL.Scheme == "http" && !access.IsLoopback(publicURL.Hostname()) {
		options.Logger.Warn("gateway: the public address is not encrypted: " +
			"others on the network can read names, texts and votes, and steal sign-in cookies; use https")
	}
	if certificates == nil {
		return listener, nil
	}

	return tls.NewListener(listener, &tls.Config{
		Certificates: certificates, MinVersion: tls.VersionTLS12, NextProtos: []string{"http/1.1"},
	}), nil
}

func listenTCP(address string, loopbackOnly bool) (net.Listener, error) {
	errCannotListen := decider.Refuse("gateway/listen", "address", address)
	errNotLoopback := decider.Refuse("gateway/loopback-only", "address", address)

	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, fmt.Errorf("%w: the listen address must be host:port, for example 127.0.0.1:8080", errCannotListen)
	}
	if loopbackOnly && !access.IsLoopback(host) {
		return nil, fmt.Errorf("%w: without a public address the gateway listens on 127.0.0.1, [::1] or localhost only",
			errNotLoopback)
	}

	listener, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("%w: open TCP listener: %w", errCannotListen, err)
	}

	// Check the bound address too, because the name localhost may resolve to a non-loopback address.
	bound, isTCP := listener.Addr().(*net.TCPAddr)
	isBoundToLoopback := isTCP && bound.IP.IsLoopback()
	if loopbackOnly && !isBoundToLoopback {
		return nil, errors.Join(errNotLoopback, listener.Close())
	}

	return listener, nil
}
