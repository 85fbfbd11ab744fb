package bus

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"golang.org/x/mod/semver"

	"tavolo/pkg/domain/decider"
)

const (
	// MinServer is the oldest supported version of nats-server. Older versions can permanently store half of an atomic
	// batch, and some have known vulnerabilities in authentication and authorization (advisories of 2026).
	MinServer = "2.14.6"
	// stateTimeout limits how long CheckServer waits for the servers to report their version and settings.
	stateTimeout = 2 * time.Second
	// offlineAfter is how long a server may stay silent towards the cluster's leader before it counts as offline.
	offlineAfter = 5 * time.Second
	// ConnectTimeout limits one attempt to connect, including sign-in.
	ConnectTimeout = 10 * time.Second
	// reconnectWait is the pause between a client's attempts to reconnect.
	reconnectWait = 200 * time.Millisecond
	// nextServerTimeout is the shorter limit for one attempt to connect when there are other servers to try.
	nextServerTimeout = 3 * time.Second
	// A service pings its server every pingInterval, and reconnects after maxUnansweredPings pings without a response.
	pingInterval       = time.Second
	maxUnansweredPings = 3
)

// DialCluster connects to an external NATS server as the given service. url may be a comma-separated list of servers. It
// verifies their certificates against the authority in caPEM, or against the system's root certificates if that is empty.
//
// Given a list of servers, it connects to the first that responds, and never to a server outside the list. It switches
// to another server after 4 seconds without a response.
func DialCluster(url, service, password, caPEM string) (*nats.Conn, error) {
	return dial(url, service, password, caPEM)
}

// DialServer is like DialCluster for one server of a cluster, and never switches to another. If that server is down, it
// returns a connection that keeps trying.
func DialServer(url, service, password, caPEM string) (*nats.Conn, error) {
	return dial(url, service, password, caPEM,
		nats.IgnoreDiscoveredServers(), nats.RetryOnFailedConnect(true), nats.Timeout(nextServerTimeout))
}

// DialInProcess connects to a NATS server in this process as the given service.
func DialInProcess(server nats.InProcessConnProvider, service, password string) (*nats.Conn, error) {
	if _, isKnownService := grants[service]; !isKnownService {
		return nil, decider.Refuse("bus/no-such-service", "service", service)
	}

	nc, err := nats.Connect("", append(connectOptions(service, password), nats.InProcessServer(server))...)
	if err != nil {
		return nil, fmt.Errorf("bus: connect %s: %w", service, err)
	}

	return nc, nil
}

func dial(url, service, password, caPEM string, more ...nats.Option) (*nats.Conn, error) {
	if _, isKnownService := grants[service]; !isKnownService {
		return nil, decider.Refuse("bus/no-such-service", "service", service)
	}

	options := append(connectOptions(service, password),
		nats.PingInterval(pingInterval), nats.MaxPingsOutstanding(maxUnansweredPings))
	if caPEM != "" {
		rootCAs := x509.NewCertPool()
		if !rootCAs.AppendCertsFromPEM([]byte(caPEM)) {
			return nil, decider.Refuse("bus/authority-damaged")
		}
		options = append(options, nats.Secure(&tls.Config{RootCAs: rootCAs, MinVersion: tls.VersionTLS12}))
	}

	if hasSeveralServers := strings.Contains(url, ","); hasSeveralServers {
		options = append(options, nats.DontRandomize(), nats.IgnoreDiscoveredServers(), nats.Timeout(nextServerTimeout))
	}

	nc, err := nats.Connect(url, append(options, more...)...)
	if err != nil {
		return nil, fmt.Errorf("bus: connect %s to %s: %w", service, url, err)
	}

	return nc, nil
}

func connectOptions(service, password string) []nats.Option {
	return []nats.Option{
		nats.Name(service),
		nats.UserInfo(service, password),
		nats.CustomInboxPrefix(inboxPrefix(service)),
		nats.Timeout(ConnectTimeout),
		nats.MaxReconnects(-1),
		nats.ReconnectWait(reconnectWait),
		// Publishing while the connection is down fails at once. By default the client would buffer the message
		// and send it after the caller has given up.
		nats.ReconnectBufSize(-1),
		nats.ErrorHandler(func(_ *nats.Conn, sub *nats.Subscription, err error) {
			subject := ""
			if sub != nil {
				subject = sub.Subject
			}
			slog.Error("bus: NATS connection reported an error", "service", service, "subject", subject, "error", err)
		}),
	}
}

// CheckServer verifies that the NATS server, or every server of a cluster, is safe to use. It fails with the code
// bus/server-too-old if a server is older than MinServer, and with bus/sync-off if a server does not sync every write.
// It fails with bus/sync-unknown if a server does not respond, unless the cluster's leader reports that server as
// offline.
//
// nc must be connected as Ledger or Operator, to a server with the configuration from WriteConfig.
func CheckServer(nc *nats.Conn) error {
	if version := nc.ConnectedServerVersion(); !versionAtLeast(version, MinServer) {
		return errServerTooOld(version)
	}

	sub, err := nc.SubscribeSync(nc.NewRespInbox())
	if err != nil {
		return fmt.Errorf("bus: subscribe to the NATS servers' replies about their version and settings: %w", err)
	}
	defer func() { _ = sub.Unsubscribe() }()

	if err := nc.PublishRequest(serverStateSubject, sub.Subject, nil); err != nil {
		return fmt.Errorf("bus: request server states: %w", err)
	}

	deadline := time.Now().Add(stateTimeout)
	// Expect a response from each server that is online. Assume a single server until a response says otherwise.
	serverCount, offlineCount := 1, 0
	for responses := 0; responses < serverCount-offlineCount; responses++ {
		response, err := sub.NextMsg(time.Until(deadline))
		if err != nil {
			return fmt.Errorf("%w: only %d of %d servers reported whether they sync each write; "+
				"start them from the configuration that tavolo writes",
				decider.Refuse("bus/sync-unknown"), responses, serverCount)
		}

		clusterSize, reportedOffline, err := checkServerState(response.Data)
		if err != nil {
			return err
		}
		serverCount, offlineCount = max(serverCount, clusterSize), max(offlineCount, reportedOffline)
	}

	return nil
}

// checkServerState decodes one server's report of its JetStream state. It fails if the server is too old or does not
// sync every write. clusterSize is 0 for a single server. Only the cluster's leader reports offlineCount.
func checkServerState(response []byte) (clusterSize, offlineCount int, err error) {
	var state serverReport
	if err := json.Unmarshal(response, &state); err != nil {
		return 0, 0, fmt.Errorf("%w: failed to decode the NATS server's report on whether it syncs writes to disk",
			decider.Refuse("bus/sync-unknown"))
	}

	if !versionAtLeast(state.Server.Version, MinServer) {
		return 0, 0, errServerTooOld(state.Server.Version)
	}
	if !state.Data.Config.SyncAlways {
		return 0, 0, fmt.Errorf("%w: the server acknowledges writes before the disk has them, so a power cut would "+
			"lose records; set jetstream { sync_interval: always }", decider.Refuse("bus/sync-off"))
	}

	for _, replica := range state.Data.Meta.Replicas {
		if replica.unreachable() {
			offlineCount++
		}
	}

	return state.Data.Meta.Size, offlineCount, nil
}

func errServerTooOld(version string) error {
	return fmt.Errorf("%w: upgrade the NATS server; this version has known data-loss or security bugs",
		decider.Refuse("bus/server-too-old", "version", version, "oldest", MinServer))
}

// versionAtLeast reports whether version is oldest or newer. Versions have the form 2.14.0 or 2.14.0-rc.1; for any
// other form the result is false.
func versionAtLeast(version, oldest string) bool {
	return semver.Canonical("v"+version) == "v"+version && semver.Compare("v"+version, "v"+oldest) >= 0
}
