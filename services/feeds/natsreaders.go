package feeds

import (
	"cmp"
	"context"
	"crypto/sha256"
	"strconv"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"golang.org/x/time/rate"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/feed"
)

// Readers on NATS connect with the token of their subscription (bus.OpenDoor). They may only publish requests and
// receive entries:
//
//	reader ──► ask.<subscription>    {"after":"17"}, and optionally a reply subject below feed.<subscription>.
//	reader ◄── feed.<subscription>.… entries 18, 19 …, one CloudEvent each; at last an empty message with the cursor
//
// A request ends after entriesPerRequest entries or after requestDuration. The reader then sends another one with the
// last number that it has. So the service stores no state for a reader: after a crash or a lost message, the reader
// continues from its own cursor. A slow reader sends no new request, and never has more messages in flight than it
// requested.

// requestDuration is the time after which a reader's request ends. Tests shorten it.
var requestDuration = 30 * time.Second

const (
	// entriesPerRequest is the maximum number of feed entries that are sent in response to one request.
	entriesPerRequest = 200
	// requestsPerReader limits the concurrent requests of one reader, and requestsInTotal those of all readers.
	requestsPerReader, requestsInTotal = 20, 2000
	// requestsPerSecond and requestBurst are the rate limit for each client that reads a feed over NATS.
	requestsPerSecond, requestBurst = 5, 60
	// headerNextCursor and headerCode are headers of the last message in a response. headerNextCursor has the cursor
	// for the client's next request. headerCode, if present, has the code of the error that ended the response.
	headerNextCursor, headerCode = "Tavolo-Complete-To", "Nats-Service-Error-Code"
)

// natsReaders serves the feed readers that are connected over NATS.
type natsReaders struct {
	service *Service
	nc      *nats.Conn
	// authenticator is the NATS auth callout, which checks the token of each client that connects.
	authenticator *bus.Door
	subscription  *bus.Subscription

	mu             sync.Mutex
	requests       map[string]map[string]*readerRequest // by subscription and reply subject
	activeRequests int
	limiters       map[string]*rate.Limiter // by subscription id
}

type readerRequest struct{ cancel context.CancelFunc }

func startNATSReaders(service *Service) (*natsReaders, error) {
	server := &natsReaders{
		service: service, nc: service.options.ExternalConn,
		requests: map[string]map[string]*readerRequest{}, limiters: map[string]*rate.Limiter{},
	}

	var err error
	if server.subscription, err = bus.Subscribe(server.nc, bus.Asks, server.handleRequest); err != nil {
		return nil, wrap("subscribe to requests of readers", err)
	}
	if server.authenticator, err = bus.OpenDoor(server.nc, service.options.IssuerSeed, server.admit); err != nil {
		server.subscription.Stop()
		return nil, err
	}

	return server, nil
}

func (n *natsReaders) stop() {
	n.authenticator.Close()
	n.subscription.Stop()
}

// admit decides whether a reader may connect to NATS, which requires a valid token.
//
// Refusals: feeds/token-missing, feeds/token-in-clear, and those of findSubscription. The reader does not see these
// codes, because NATS only refuses the connection.
func (n *natsReaders) admit(ctx context.Context, client bus.Newcomer) (bus.Admission, error) {
	switch {
	case client.Token == "":
		return bus.Admission{}, decider.Refuse("feeds/token-missing")
	case client.InClear:
		return bus.Admission{}, decider.Refuse("feeds/token-in-clear")
	}

	tokenHash := sha256.Sum256([]byte(client.Token))
	subscription, err := n.service.subscriptionByToken(ctx, tokenHash[:])

	timeLeft := subscription.expires.Sub(n.service.clock()) // NATS ends the connection by the system clock
	return bus.Admission{ID: subscription.id, Until: time.Now().Add(timeLeft)}, err
}

// handleRequest checks the limits for a reader's request, and starts a goroutine that streams the entries. It can trust
// the subscription id in the subject, because NATS lets each reader publish only to its own subject.
func (n *natsReaders) handleRequest(msg *nats.Msg) {
	subscriptionID := bus.ReaderOf(msg.Subject)
	replySubject, isAllowed := bus.TellSubject(subscriptionID, msg.Reply)

	if !isAllowed { // a reader must not direct entries to another reader's subject
		return
	}

	after, err := parseCursor(msg.Data)
	if err != nil {
		n.sendEndOfResponse(replySubject, 0, err)
		return
	}

	n.mu.Lock()
	defer n.mu.Unlock()

	if n.limiters[subscriptionID] == nil {
		n.limiters[subscriptionID] = rate.NewLimiter(requestsPerSecond, requestBurst)
	}

	previous := n.requests[subscriptionID][replySubject]
	atStreamLimit := len(n.requests[subscriptionID]) >= requestsPerReader || n.activeRequests >= requestsInTotal
	switch {
	case !n.limiters[subscriptionID].Allow():
		n.sendEndOfResponse(replySubject, after, decider.Refuse("feeds/too-fast"))
		return
	case previous == nil && atStreamLimit:
		n.sendEndOfResponse(replySubject, after,
			decider.Refuse("feeds/too-many-streams", "most", strconv.Itoa(requestsPerReader)))
		return
	case previous != nil:
		previous.cancel()
	default:
		n.activeRequests++
	}

	ctx, cancel := context.WithTimeout(n.service.ctx, requestDuration)
	request := &readerRequest{cancel}
	if n.requests[subscriptionID] == nil {
		n.requests[subscriptionID] = map[string]*readerRequest{}
	}

	n.requests[subscriptionID][replySubject] = request
	n.service.workers.Go(func() {
		defer n.release(subscriptionID, replySubject, request)
		n.streamEntries(ctx, subscriptionID, replySubject, after)
	})
}

func (n *natsReaders) release(subscriptionID, replySubject string, request *readerRequest) {
	request.cancel()
	n.mu.Lock()
	defer n.mu.Unlock()

	if n.requests[subscriptionID][replySubject] != request { // replaced by a newer request
		return
	}

	n.activeRequests--
	delete(n.requests[subscriptionID], replySubject)
	if len(n.requests[subscriptionID]) == 0 {
		delete(n.requests, subscriptionID)
	}
}

// parseCursor parses a request such as {"after":"17"}. An empty request starts at the beginning.
func parseCursor(data []byte) (after uint64, err error) {
	if len(data) == 0 {
		return 0, nil
	}

	if after, err = feedcall.ParseCursor(data); err != nil {
		return 0, decider.Refuse("query/unreadable")
	}

	return after, nil
}

// streamEntries stops after entriesPerRequest entries, when ctx ends, or when the subscription ends.
func (n *natsReaders) streamEntries(ctx context.Context, subscriptionID, replySubject string, cursor uint64) {
	n.service.countUse(subscriptionID)

	for remaining := entriesPerRequest; ctx.Err() == nil; {
		newEntries := n.service.watchNewEntries() // before reading, so that no entry is missed in between
		page, err := n.sendPage(ctx, subscriptionID, replySubject, cursor, min(remaining, pageSize))
		switch {
		case subscriptionEnded(err):
			n.sendEndOfResponse(replySubject, cursor, err)
			return
		case err == nil:
			cursorMoved := page.resumeAfter > cursor
			cursor = page.resumeAfter
			remaining -= len(page.entries)
			if remaining <= 0 {
				n.sendEndOfResponse(replySubject, cursor, nil)
				return
			}
			if page.hasMore && cursorMoved {
				continue
			}
		case ctx.Err() == nil: // keep running, because the reader waits for a final message before it asks again
			n.service.log.Warn("feeds: failed to send entries to a reader on NATS",
				"subscription", subscriptionID, "error", err)
		}

		select {
		case <-ctx.Done():
		case <-newEntries:
		}
	}

	timedOut := ctx.Err() == context.DeadlineExceeded
	if timedOut && n.service.ctx.Err() == nil { // no final message if the request was replaced or the service stops
		n.sendEndOfResponse(replySubject, cursor, nil)
	}
}

func (n *natsReaders) sendPage(
	ctx context.Context, subscriptionID, replySubject string, after uint64, limit int,
) (page, error) {
	subscription, err := n.service.subscriptionByID(ctx, subscriptionID)
	if err != nil {
		return page{}, err
	}

	site, err := n.service.feedSite(ctx)
	if err != nil {
		return page{}, err
	}

	nextPage, err := n.service.index.pageAfter(ctx, subscription.scope, after, limit)
	if err != nil || ctx.Err() != nil {
		return page{}, cmp.Or(err, ctx.Err())
	}

	for _, entry := range nextPage.entries {
		msg := nats.NewMsg(replySubject)
		msg.Header.Set("content-type", feed.CloudEventType) // lower case, as in the NATS binding of CloudEvents
		if msg.Data, err = feed.CloudEvent(site, entry); err != nil {
			return page{}, err
		}
		if err := n.nc.PublishMsg(msg); err != nil {
			return page{}, wrap("publish entry", err)
		}
	}

	return nextPage, nil
}

// sendEndOfResponse sends the empty message that ends the response to a request for feed entries. Its headers have the
// cursor for the client's next request (after) and, if reason is not nil, an error code.
func (n *natsReaders) sendEndOfResponse(replySubject string, after uint64, reason error) {
	msg := nats.NewMsg(replySubject)
	msg.Header.Set(headerNextCursor, strconv.FormatUint(after, 10))
	if reason != nil {
		msg.Header.Set(headerCode, decider.CodeOf(reason))
	}

	if err := n.nc.PublishMsg(msg); err != nil {
		n.service.log.Warn("feeds: failed to send the end-of-response message to a feed client on NATS", "error", err)
	}
}
