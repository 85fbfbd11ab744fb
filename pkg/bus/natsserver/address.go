package natsserver

import (
	"crypto/tls"
	"fmt"
	"math"
	"net"
	"strconv"

	"github.com/nats-io/nats-server/v2/server"

	"tavolo/pkg/domain/decider"
)

func parseListenAddress(address string) (host string, port int, err error) {
	host, portText, err := net.SplitHostPort(address)
	if err == nil {
		port, err = strconv.Atoi(portText)
	}
	if err != nil || port < 0 || port > math.MaxUint16 {
		return "", 0, fmt.Errorf("%w: the address must be host:port, for example 127.0.0.1:4222",
			decider.Refuse("bus/listen"))
	}
	if port == 0 {
		port = server.RANDOM_PORT
	}

	return host, port, nil
}

// feedReadersAddress returns the listen address and the TLS configuration for external feed readers. The configuration
// is nil for a loopback address without a certificate.
//
// It fails with the code bus/listen for an invalid address, bus/readers-in-clear for a non-loopback address without a
// certificate, and bus/certificate if the certificate cannot be loaded.
func feedReadersAddress(options Options) (host string, port int, config *tls.Config, err error) {
	if options.Listen != "" {
		return "", 0, nil, fmt.Errorf("%w: only one of the addresses Options.Listen and Options.Readers may be set",
			decider.Refuse("bus/listen"))
	}
	if host, port, err = parseListenAddress(options.Readers); err != nil {
		return "", 0, nil, err
	}

	if options.ReadersCert == "" && options.ReadersKey == "" {
		if host != "localhost" && !net.ParseIP(host).IsLoopback() {
			return "", 0, nil, decider.Refuse("bus/readers-in-clear", "address", options.Readers)
		}
		if host == "localhost" { // regardless of how this machine resolves the name
			host = "127.0.0.1"
		}
		return host, port, nil, nil
	}

	certificate, err := tls.LoadX509KeyPair(options.ReadersCert, options.ReadersKey)
	if err != nil {
		return "", 0, nil, fmt.Errorf("%w: load TLS certificate and key: %w", decider.Refuse("bus/certificate"), err)
	}

	return host, port, &tls.Config{MinVersion: tls.VersionTLS12, Certificates: []tls.Certificate{certificate}}, nil
}
