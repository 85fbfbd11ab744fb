package bus

import (
	"cmp"
	"context"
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

	"tavolo/pkg/domain/decider"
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
	// Issuer names a special entry in the passwords map of WriteConfig. The entry is no password, but the private key
	// (NKey seed) that signs the credentials of external feed readers.
	Issuer = "issuer"
	// NATS subject prefixes for external feed clients. A client sends requests to ask.<id>, and receives the responses
	// under feed.<id>.
	requestPrefix, feedPrefix = "ask.", "feed."
	// Asks is the NATS wildcard subject "ask.*", on which the requests of all external feed clients arrive.
	Asks = requestPrefix + "*"
	// authCalloutSubject carries the server's authorization requests. disconnectSubject asks a server to close a
	// client's connection.
	authCalloutSubject, disconnectSubject = "$SYS.REQ.USER.AUTH", "$SYS.REQ.SERVER.*.KICK"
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
	// AuthTimeoutSeconds is how long the server waits for the authorization of a new connection.
	AuthTimeoutSeconds = 5
	// disconnectTimeout limits the wait for the NATS server to close the connections of an external feed client.
	disconnectTimeout = 2 * time.Second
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

func issuerPublicKey(seed string) (string, error) {
	keyPair, err := nkeys.FromSeed([]byte(seed))
	if err != nil {
		return "", fmt.Errorf("%w: the issuer key, which signs credentials, is not a valid NATS NKey seed",
			decider.Refuse("bus/password", "service", Issuer))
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

// TellSubject returns the NATS subject on which to send ("tell") the response to an external feed reader. That is
// replySubject, or feed.<readerID>.entries if replySubject is empty. ok is false unless the subject is below
// feed.<readerID> and has no wildcard or space, so that a reader cannot direct responses to another reader.
func TellSubject(readerID, replySubject string) (subject string, ok bool) {
	if replySubject == "" {
		return feedPrefix + readerID + ".entries", true
	}
	suffix, isInOwnNamespace := strings.CutPrefix(replySubject, feedPrefix+readerID+".")
	isValidSuffix := suffix != "" && !strings.ContainsAny(suffix, "*> \t\r\n")
	return replySubject, isInOwnNamespace && isValidSuffix
}

// Newcomer describes an external NATS client that has just connected to read a feed, and is not authorized yet.
type Newcomer struct {
	// Token is the credential of the newly connected client, from either the token or the password field of NATS.
	Token string
	// InClear is true if the newly connected client sent its token in cleartext, that is, over a network without TLS.
	InClear bool
}

// Admission holds the identity and the expiry time with which an external NATS client is admitted to read a feed.
type Admission struct {
	// ID identifies the admitted client. The client may use only the NATS subjects ask.<ID> and feed.<ID>.>.
	ID string
	// Until is when the admitted client's access expires. The NATS server then closes the connection.
	Until time.Time
}

// Door is the authorizer for external NATS clients that read the feeds. It answers the NATS server's auth callout
// requests, and can disconnect a client later.
type Door struct {
	nc           *nats.Conn                                         // carries this authorizer's NATS traffic
	signingKey   nkeys.KeyPair                                      // signs the JWTs of authorized NATS clients
	checkLogin   func(context.Context, Newcomer) (Admission, error) // accepts or rejects a connecting client
	authRequests *Subscription                                      // gets the requests to authorize a new client
	failedLogins failedAttempts                                     // rate-limits clients that fail authorization

	mu          sync.Mutex
	connections map[string][]readerConnection // the connections that this authorizer has allowed, by feed reader id
}

// readerConnection identifies an authorized connection of a feed reader, so that Dismiss can close it.
type readerConnection struct {
	serverID  string
	clientID  uint64 // never reused by the server
	expiresAt time.Time
}

// OpenDoor starts an authorizer (a Door) for external NATS clients that read the feeds. It runs until Close. nc must be
// connected as the feeds service's NATS user, which is called Herald. seed is the signing key from NewIssuer.
//
// checkLogin is called with the token (in a Newcomer) of each connecting client, and must return quickly. If
// it fails, the client sees only the generic authorization error of NATS.
func OpenDoor(
	nc *nats.Conn, seed string, checkLogin func(context.Context, Newcomer) (Admission, error),
) (*Door, error) {
	if _, err := issuerPublicKey(seed); err != nil {
		return nil, err
	}

	signingKey, err := nkeys.FromSeed([]byte(seed))
	if err != nil {
		return nil, fmt.Errorf("bus: parse signing key for feed readers: %w", err)
	}

	authorizer := &Door{
		nc: nc, signingKey: signingKey, checkLogin: checkLogin, connections: map[string][]readerConnection{},
	}
	const queueGroup = Herald
	authorizer.authRequests, err = subscribeInGroup(nc, authCalloutSubject, queueGroup, authorizer.authorize)
	if err != nil {
		return nil, err
	}

	return authorizer, nc.Flush()
}

// Close stops the authorizer, so that no new feed client can log in. Existing connections stay open.
func (d *Door) Close() { d.authRequests.Stop() }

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
			if !d.failedLogins.countAndCheckLimit(request.ClientInformation.Host, time.Now()) {
				return // the server closes the connection after AuthTimeoutSeconds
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

func (d *Door) issueUserJWT(request *jwt.AuthorizationRequestClaims) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), AuthTimeoutSeconds*time.Second)
	defer cancel()

	client := request.ClientInformation
	credential := cmp.Or(request.ConnectOptions.Token, request.ConnectOptions.Password)
	crossedNetworkWithoutTLS := request.TLS == nil && !isLoopback(client.Host)
	admission, err := d.checkLogin(ctx, Newcomer{Token: credential, InClear: crossedNetworkWithoutTLS})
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

// trackConnection forgets the reader's expired and oldest connections.
func (d *Door) trackConnection(readerID string, connection readerConnection, now time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()

	isExpired := func(tracked readerConnection) bool { return tracked.expiresAt.Before(now) }
	connections := append(d.connections[readerID], connection)
	connections = slices.DeleteFunc(connections, isExpired)
	excess := max(0, len(connections)-maxTrackedConnections)
	d.connections[readerID] = connections[excess:]
}

// Dismiss disconnects an external feed reader, by asking the NATS server to close each connection that this authorizer
// allowed for it. Connections from before a restart of the feeds service stay open until connectionLifetime ends, but
// receive nothing.
func (d *Door) Dismiss(ctx context.Context, readerID string) error {
	d.mu.Lock()
	connections := d.connections[readerID]
	delete(d.connections, readerID)
	d.mu.Unlock()

	ctx, cancel := context.WithTimeout(ctx, disconnectTimeout)
	defer cancel()

	var disconnectErrs error
	for _, connection := range connections {
		disconnectRequest, err := json.Marshal(map[string]uint64{"cid": connection.clientID})
		if err != nil {
			return err
		}
		serverSubject := strings.Replace(disconnectSubject, "*", connection.serverID, 1)
		// If the connection is already closed, the response says so and err is nil.
		_, err = d.nc.RequestWithContext(ctx, serverSubject, disconnectRequest)
		disconnectErrs = errors.Join(disconnectErrs, err)
	}

	return disconnectErrs
}

func isLoopback(host string) bool {
	ip := net.ParseIP(host)
	return ip != nil && ip.IsLoopback()
}
