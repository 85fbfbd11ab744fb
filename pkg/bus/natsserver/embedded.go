// Package natsserver runs the NATS server of package bus, either embedded in the services' process (Start) or as a
// process of its own (Run). It is apart from package bus so that a client of the bus need not link the server.
//
// The package guarantees that:
//
//   - JetStream syncs every write before it acknowledges it, so a power cut loses no acknowledged data.
//   - Only one process at a time opens a store directory.
//   - The embedded server gives every user a new random password at each start. In-process connections authenticate
//     like any other.
package natsserver

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"net"
	"os"
	"sync"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/filelock"
	"tavolo/pkg/storage/natsfiles"
)

// readyTimeout limits how long the embedded server may take to open its port after it has recovered its streams.
const readyTimeout = 10 * time.Second

// Options configure the embedded server. Every write is always synced; no option turns that off.
type Options struct {
	// StoreDir is the directory of the JetStream store. Start creates it with access for its owner only, and fails if
	// it is world-writable.
	StoreDir string
	// Listen is the host:port on which other processes can connect. If it is empty, only in-process connections are
	// accepted. Port 0 picks a free port.
	Listen string
	// Readers is the listen address (host:port) for external clients that read the feeds of decisions. If it is empty,
	// no such clients are accepted.
	Readers string
	// ReadersCert and ReadersKey are the paths of the TLS certificate and key (PEM) for the feed readers' address.
	// Without them, that address must be a loopback address.
	ReadersCert, ReadersKey string
	// Temporary allows StoreDir to be on an in-memory file system (tmpfs). It is for throwaway data, as in `tavolo
	// audit`.
	Temporary bool
}

// Server is the embedded NATS server.
type Server struct {
	nats        runningServer
	storeLock   *os.File
	passwords   map[string]string // by service name
	writeErrors chan error        // receives the first failed disk write
	requiresTLS bool              // connections from other processes must use TLS

	mu    sync.Mutex // guards conns
	conns []*nats.Conn
}

// runningServer hides the library's type from the importers of this package. Each would otherwise compile all generic
// types of that server again. For the same reason, no method of Server has a type of the library in its signature.
type runningServer interface {
	nats.InProcessConnProvider
	Addr() net.Addr
	Shutdown()
	WaitForShutdown()
}

// Start starts the embedded NATS server, and returns once it has recovered its streams and accepts requests.
//
// Its errors have these codes:
//
//   - bus/store-writable, bus/store-volatile, bus/store-in-use: the store directory is unsuitable; see Options.
//   - bus/listen: an address is not host:port.
//   - bus/readers-in-clear, bus/certificate: TLS for the feed readers is missing or invalid.
//   - bus/not-started: any other reason, which the error text gives.
func Start(options Options) (*Server, error) {
	lock, err := natsfiles.Lock(options.StoreDir, options.Temporary)
	if err != nil {
		return nil, err
	}

	s := &Server{storeLock: lock, passwords: map[string]string{}, writeErrors: make(chan error, 1)}

	storeDir := options.StoreDir
	// Repair what a crash or a failed disk write may have left in the store, before the server opens it.
	err = errors.Join(natsfiles.DropDamaged(storeDir), natsfiles.RepeatLastWrites(storeDir))
	if err == nil {
		err = s.start(options)
	}
	if err != nil {
		s.Shutdown()
		return nil, err
	}

	return s, nil
}

// start generates a password for each service, and then creates and starts the NATS server.
func (s *Server) start(options Options) error {
	for _, service := range bus.Services() {
		s.passwords[service] = rand.Text()
	}

	if options.Readers != "" {
		seed, err := bus.NewIssuer()
		if err != nil {
			return err
		}
		s.passwords[bus.Issuer] = seed
	}

	natsOptions, err := embeddedOptions(options, s.passwords)
	if err != nil {
		return err
	}

	natsServer, err := server.NewServer(natsOptions)
	if err != nil {
		return fmt.Errorf("bus: create embedded server: %w", err)
	}
	s.nats = natsServer
	s.requiresTLS = natsOptions.TLS

	startErrors := make(chan error, 1)
	logger := &serverLog{writeErrors: s.writeErrors, startErrors: startErrors}
	const debug, trace, systemTrace = false, false, false
	natsServer.SetLoggerV2(logger, debug, trace, systemTrace)
	natsServer.Start() // returns when the streams are recovered

	select {
	case err := <-startErrors:
		return fmt.Errorf("%w: the embedded server did not start: %w", decider.Refuse("bus/not-started"), err)
	default:
	}

	if !natsServer.ReadyForConnections(readyTimeout) {
		return fmt.Errorf("%w: the embedded server does not accept connections", decider.Refuse("bus/not-started"))
	}

	return nil
}

func embeddedOptions(options Options, passwords map[string]string) (natsOptions *server.Options, err error) {
	hasFeedReaderPort := options.Readers != ""
	// A port for feed readers is open to outsiders, so Tavolo's own services must not be able to sign in through it.
	barServicesFromPort := hasFeedReaderPort

	var config bytes.Buffer
	if err := bus.WriteEmbeddedConfig(&config, passwords, barServicesFromPort); err != nil {
		return nil, err
	}

	natsOptions = &server.Options{}
	if err := natsOptions.ProcessConfigString(config.String()); err != nil {
		return nil, fmt.Errorf("bus: parse generated configuration: %w", err)
	}

	natsOptions.ServerName, natsOptions.StoreDir = "tavolo", options.StoreDir
	natsOptions.NoSigs = true // the program handles signals itself

	// By default the server sends its first ping after 2 s, even before sign-in has finished. The Go client
	// mistakes that ping for a rejection.
	natsOptions.DisableShortFirstPing = true
	natsOptions.DontListen = options.Listen == "" && !hasFeedReaderPort
	// On a busy machine the services of this process may need longer to sign in than the default allows.
	if natsOptions.DontListen {
		natsOptions.AuthTimeout = bus.ConnectTimeout.Seconds()
	}

	switch {
	case hasFeedReaderPort:
		natsOptions.Host, natsOptions.Port, natsOptions.TLSConfig, err = feedReadersAddress(options)
		natsOptions.TLS = natsOptions.TLSConfig != nil
		natsOptions.TLSTimeout = bus.AuthTimeoutSeconds
	case options.Listen != "":
		natsOptions.Host, natsOptions.Port, err = parseListenAddress(options.Listen)
	}

	return natsOptions, err
}

// Connect opens an in-process connection as the NATS user of the named service. Shutdown closes the connection if the
// caller has not. An unknown service gives the code bus/no-such-service.
func (s *Server) Connect(service string) (*nats.Conn, error) {
	nc, err := bus.DialInProcess(s.nats, service, s.passwords[service])
	if err != nil {
		return nil, err
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	s.conns = append(s.conns, nc)
	return nc, nil
}

// URL returns the address for other programs, or "" when the server does not listen.
func (s *Server) URL() string {
	if s.nats.Addr() == nil {
		return ""
	}
	if s.requiresTLS {
		return "tls://" + s.nats.Addr().String()
	}
	return "nats://" + s.nats.Addr().String()
}

// Password returns the password that a service has in this run, so that it can be passed to a child process. For the
// name bus.Issuer, it returns the private key that signs the credentials of feed readers. For an unknown name it returns
// "".
func (s *Server) Password(service string) string { return s.passwords[service] }

// Broken returns a channel that receives the error of the first failed disk write. The program should then report the
// error and exit, because the server accepts no more writes to that stream until it restarts.
func (s *Server) Broken() <-chan error { return s.writeErrors }

// Shutdown closes the connections that Connect returned, stops the server and waits until its files are closed. It
// may be called more than once.
func (s *Server) Shutdown() {
	s.mu.Lock()
	for _, nc := range s.conns {
		nc.Close()
	}

	s.conns = nil
	s.mu.Unlock()

	if s.nats != nil {
		s.nats.Shutdown()
		s.nats.WaitForShutdown()
	}

	_ = filelock.Release(s.storeLock)
}
