package bus

import (
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/nats-io/jwt/v2"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nkeys"

	"tavolo/pkg/decider"
)

// This file lets external clients ("readers"), such as associations, follow the feeds over NATS. Readers have their own
// NATS account, which they share only with the user Herald of the feeds service. The account has no stream and no
// import that readers may use, so a reader cannot make the server publish on its behalf.
//
//	reader ──CONNECT, token──► server ──$SYS.REQ.USER.AUTH──► Herald: authorize? ──► a user that may
//	         publish ask.<id>        its position, and optionally the subject for the response
//	         subscribe feed.<id>.>   the responses, and nothing else
//
// The server asks Herald about each new connection ("auth callout"), so granting and revoking a subscription take
// effect at once. Anyone with both the issuer's seed and Herald's password can enter every account of that server
// except SYS. These are therefore its most sensitive secrets, and only the feeds service needs them. A server for
// readers only (WriteReadersConfig) has no other account to enter.
//
// The feeds service defines the tokens and the messages.

const (
	// Issuer is a key in the passwords map of WriteConfig. Its value is the private key (NKey seed) that signs the
	// credentials of feed readers.
	Issuer = "issuer"
	// A reader sends requests to requestPrefix+id, and receives responses under feedPrefix+id.
	requestPrefix, feedPrefix = "ask.", "feed."
	// Asks is the wildcard subject that matches the requests of all feed readers.
	Asks = requestPrefix + "*"
	// authCalloutSubject carries the server's authorization requests; kickSubject asks a server to close a connection.
	authCalloutSubject, kickSubject = "$SYS.REQ.USER.AUTH", "$SYS.REQ.SERVER.*.KICK"
	// maxReaders limits the number of external feed readers that are connected at once, across all servers.
	maxReaders = 2000
	// maxReaderSubscriptions and maxReaderPayload (in bytes) limit each feed reader's connection. They are low because
	// a reader subscribes only to its own subject and sends only its position in the feed.
	maxReaderSubscriptions, maxReaderPayload = 16, 1024
	// connectionLifetime is how long a feed reader can stay connected before it must be authorized again. This limit
	// also ends connections that the feeds service has forgotten in a restart.
	connectionLifetime = 24 * time.Hour
	// maxTrackedConnections is how many of a feed reader's latest connections are remembered, to close them later.
	maxTrackedConnections = 100
	// authTimeoutSeconds is how long the server waits for the authorization of a new connection.
	authTimeoutSeconds = 5
	// dismissTimeout limits how long Dismiss waits for the server to close a reader's connections.
	dismissTimeout = 2 * time.Second
)

// NewIssuer generates the NKey seed (private key) with which the credentials of feed readers are signed.
func NewIssuer() (seed string, err error) {
	keyPair, err := nkeys.CreateAccount()
	if err != nil {
		return "", fmt.Errorf("bus: generate signing key for feed readers: %w", err)
	}
	encodedSeed, err := keyPair.Seed()
	return string(encodedSeed), err
}

// issuerPublicKey returns the public key for an NKey account seed. It fails with the code bus/password if the seed is
// invalid.
func issuerPublicKey(seed string) (string, error) {
	keyPair, err := nkeys.FromSeed([]byte(seed))
	if err != nil {
		return "", fmt.Errorf("%w: the issuer key is not a valid NKey seed", decider.Refuse("bus/password", "service", Issuer))
	}

	publicKey, err := keyPair.PublicKey()
	if err != nil || !nkeys.IsValidPublicAccountKey(publicKey) {
		return "", fmt.Errorf("%w: the issuer key must be the NKey seed of an account, but has another type",
			decider.Refuse("bus/password", "service", Issuer))
	}

	return publicKey, nil
}

// ReaderOf returns the id of the feed reader that sent a request, given the request's subject.
func ReaderOf(subject string) string { return strings.TrimPrefix(subject, requestPrefix) }

// TellSubject returns the subject on which to answer a feed reader's request. That is replySubject, or
// feed.<readerID>.entries if replySubject is empty. ok is false unless the subject is below feed.<readerID> and has no
// wildcard or space, so that a reader cannot direct responses to another reader.
func TellSubject(readerID, replySubject string) (subject string, ok bool) {
	if replySubject == "" {
		return feedPrefix + readerID + ".entries", true
	}
	suffix, isInOwnNamespace := strings.CutPrefix(replySubject, feedPrefix+readerID+".")
	hasWildcardOrSpace := strings.ContainsAny(suffix, "*> \t\r\n")
	isValidSuffix := suffix != "" && !hasWildcardOrSpace
	return replySubject, isInOwnNamespace && isValidSuffix
}

// Newcomer is a login attempt by an external feed reader.
type Newcomer struct {
	// Token is the credential that the client sent, in either the token or the password field of NATS.
	Token string
	// Host is the client's address, without the port.
	Host string
	// InClear is true if the token was sent over a network without TLS.
	InClear bool
}

// Admission is the result of authorizing a feed reader.
type Admission struct {
	// ID is the reader's id, which becomes part of the subjects that it may use.
	ID string
	// Until is when the authorization expires. The server then closes the connection.
	Until time.Time
}

// Door authorizes the NATS connections of external feed readers (auth callout), and can close them later.
type Door struct {
	nc           *nats.Conn
	signingKey   nkeys.KeyPair
	admit        func(context.Context, Newcomer) (Admission, error) // decides on a login attempt
	authRequests *nats.Subscription
	failedLogins failedAttempts

	mu          sync.Mutex
	connections map[string][]readerConnection // authorized connections, by reader id
}

// readerConnection identifies an authorized connection of a feed reader, so that Dismiss can close it.
type readerConnection struct {
	serverID  string
	clientID  uint64 // never reused by the server
	expiresAt time.Time
}

// OpenDoor starts authorizing the connections of external feed readers, until Close. nc must be connected as Herald,
// the NATS user that serves those readers. seed is the signing key from NewIssuer.
//
// admit is called for each login attempt and must return quickly. If it fails, the client sees only the generic
// authorization error of NATS.
func OpenDoor(nc *nats.Conn, seed string, admit func(context.Context, Newcomer) (Admission, error)) (*Door, error) {
	if _, err := issuerPublicKey(seed); err != nil { // validates the seed
		return nil, err
	}

	signingKey, err := nkeys.FromSeed([]byte(seed))
	if err != nil {
		return nil, fmt.Errorf("bus: parse signing key for feed readers: %w", err)
	}

	d := &Door{nc: nc, signingKey: signingKey, admit: admit, connections: map[string][]readerConnection{}}
	const queueGroup = Herald
	if d.authRequests, err = nc.QueueSubscribe(authCalloutSubject, queueGroup, d.authorize); err != nil {
		return nil, fmt.Errorf("bus: subscribe to authorization requests: %w", err)
	}

	return d, nc.Flush()
}

// Close stops admitting readers. Existing connections stay open.
func (d *Door) Close() { _ = d.authRequests.Unsubscribe() } // fails only when the connection is already closed

// authorize answers one authorization request of the NATS server, with a signed user JWT or with an error. It does not
// answer a client that has failed too often.
func (d *Door) authorize(msg *nats.Msg) {
	request, err := jwt.DecodeAuthorizationRequestClaims(string(msg.Data))
	if err != nil {
		slog.Warn("bus: failed to decode authorization request", "error", err)
		return
	}

	response := jwt.NewAuthorizationResponseClaims(request.UserNkey)
	response.Audience = request.Server.ID
	if response.Jwt, err = d.issueUserJWT(request); err != nil {
		response.Jwt, response.Error = "", "refused"
		if code := decider.CodeOf(err); code != "" { // the login was rejected; an internal failure has no code
			isWithinRateLimit := d.failedLogins.countFailure(request.ClientInformation.Host, time.Now())
			if !isWithinRateLimit {
				return // the server closes the connection after authTimeoutSeconds
			}
			response.Error = code
		}
	}

	signedResponse, err := response.Encode(d.signingKey)
	if err == nil {
		err = msg.Respond([]byte(signedResponse))
	}
	if err != nil {
		slog.Error("bus: failed to respond to authorization request", "error", err)
	}
}

// issueUserJWT asks d.admit whether the client may connect. If so, it returns a signed JWT that limits the client to
// its own subjects.
func (d *Door) issueUserJWT(request *jwt.AuthorizationRequestClaims) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), authTimeoutSeconds*time.Second)
	defer cancel()

	client := request.ClientInformation
	credential := cmp.Or(request.ConnectOptions.Token, request.ConnectOptions.Password)
	crossedNetworkWithoutTLS := request.TLS == nil && !isLoopback(client.Host)
	login := Newcomer{Token: credential, Host: client.Host, InClear: crossedNetworkWithoutTLS}
	admission, err := d.admit(ctx, login)
	if err != nil {
		return "", err
	}

	now := time.Now()
	expiresAt := now.Add(connectionLifetime)
	if admission.Until.Before(expiresAt) {
		expiresAt = admission.Until
	}

	claims := jwt.NewUserClaims(request.UserNkey)
	claims.Name, claims.Audience, claims.Expires = admission.ID, readersAccount, expiresAt.Unix()
	claims.Permissions.Pub.Allow = jwt.StringList{requestPrefix + admission.ID}
	claims.Permissions.Sub.Allow = jwt.StringList{feedPrefix + admission.ID + ".>"}
	claims.Limits.Subs, claims.Limits.Payload = maxReaderSubscriptions, maxReaderPayload
	claims.AllowedConnectionTypes = jwt.StringList{jwt.ConnectionTypeStandard}

	userJWT, err := claims.Encode(d.signingKey)
	if err == nil {
		connection := readerConnection{serverID: request.Server.ID, clientID: client.ID, expiresAt: expiresAt}
		d.trackConnection(admission.ID, connection, now)
	}

	return userJWT, err
}

// trackConnection remembers a reader's new connection for Dismiss, and forgets the reader's expired and oldest
// connections.
func (d *Door) trackConnection(readerID string, connection readerConnection, now time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()

	isExpired := func(tracked readerConnection) bool { return tracked.expiresAt.Before(now) }
	connections := append(d.connections[readerID], connection)
	connections = slices.DeleteFunc(connections, isExpired)
	excess := max(0, len(connections)-maxTrackedConnections)
	d.connections[readerID] = connections[excess:]
}

// Dismiss closes the connections of a feed reader that this Door authorized. Connections from before a restart of the
// feeds service stay open until connectionLifetime ends, but receive nothing.
func (d *Door) Dismiss(ctx context.Context, readerID string) error {
	d.mu.Lock()
	connections := d.connections[readerID]
	delete(d.connections, readerID)
	d.mu.Unlock()

	ctx, cancel := context.WithTimeout(ctx, dismissTimeout)
	defer cancel()

	var kickErrs error
	for _, connection := range connections {
		kickRequest, err := json.Marshal(map[string]uint64{"cid": connection.clientID})
		if err != nil {
			return err
		}
		subject := strings.Replace(kickSubject, "*", connection.serverID, 1)
		// If the connection is already closed, the response says so and err is nil.
		_, err = d.nc.RequestWithContext(ctx, subject, kickRequest)
		kickErrs = errors.Join(kickErrs, err)
	}

	return kickErrs
}

func isLoopback(host string) bool {
	ip := net.ParseIP(host)
	return ip != nil && ip.IsLoopback()
}

// feedReadersAddress returns the listen address and the TLS configuration for external feed readers. The configuration
// is nil for a loopback address without a certificate.
//
// It fails with the code bus/listen for an invalid address, bus/readers-in-clear for a non-loopback address without a
// certificate, and bus/certificate if the certificate cannot be loaded.
func feedReadersAddress(options Options) (host string, port int, config *tls.Config, err error) {
	if options.Listen != "" {
		return "", 0, nil, fmt.Errorf("%w: the embedded NATS server has one port, so set only one of Listen and Readers",
			decider.Refuse("bus/listen"))
	}
	if host, port, err = parseListenAddress(options.Readers); err != nil {
		return "", 0, nil, err
	}

	if options.ReadersCert == "" && options.ReadersKey == "" {
		if host != "localhost" && !isLoopback(host) {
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
