package feeds

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"strconv"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"golang.org/x/time/rate"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/feed"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Readers on NATS connect with the token of their subscription
// (bus.OpenDoor). They may only publish requests and receive entries:
//
//	reader ──► ask.<subscription>    {"after":"17"}, and optionally a reply subject below feed.<subscription>.
//	reader ◄── feed.<subscription>.… entries 18, 19 …, one CloudEvent each; at last an empty message with the cursor
//
// A request ends after entriesPerRequest entries or after requestDuration. The reader then sends another
// one with the last number that it has. So the service stores no state for a reader: after
// a crash or a lost message, the reader continues from its own cursor. A slow reader
// simply sends no new request, and never has more messages in flight than it requested.

// requestDuration is how long a request lasts at most. Tests shorten it.
var requestDuration = 30 * time.Second

const (
	// entriesPerRequest is the number of entries after which a request ends.
	entriesPerRequest = 200
	// requestsPerReader limits the concurrent requests of one reader, and requestsInTotal those of all readers.
	requestsPerReader, requestsInTotal = 20, 2000
	// requestsPerSecond and requestBurst limit how often a reader sends requests.
	requestsPerSecond, requestBurst = 5, 60
	// The last message of a request has headerCompleteTo, the number after which to continue, or headerCode, a
	// stable code for why the reader cannot continue.
	headerCompleteTo, headerCode = "Tavolo-Complete-To", "Nats-Service-Error-Code"
)

// herald serves the readers on NATS.
type herald struct {
	s    *Service
	nc   *nats.Conn
	door *bus.Door
	sub  *nats.Subscription

	mu       sync.Mutex
	requests map[string]map[string]*readerRequest // by subscription and reply subject
	open     int
	limiters map[string]*rate.Limiter // by subscription; at most one each
}

// readerRequest is a request in progress.
type readerRequest struct{ cancel context.CancelFunc }

// startHerald accepts connections and requests of readers.
func (s *Service) startHerald() (err error) {
	h := &herald{
		s: s, nc: s.o.Herald, requests: map[string]map[string]*readerRequest{}, limiters: map[string]*rate.Limiter{},
	}
	if h.sub, err = h.nc.Subscribe(bus.Asks, h.handleRequest); err != nil {
		return err
	}

	if h.door, err = bus.OpenDoor(h.nc, s.o.Issuer, h.admit); err != nil {
		_ = h.sub.Unsubscribe() // fails only if the connection is closed
		return err
	}

	s.herald = h
	return nil
}

func (h *herald) stop() {
	h.door.Close()
	_ = h.sub.Unsubscribe() // fails only if the connection is closed
}

// admit accepts a reader with a valid token.
//
// Refusals: feeds/token-missing, feeds/token-in-clear, and those of findReader. The reader does not see these codes:
// NATS only refuses the connection.
func (h *herald) admit(ctx context.Context, n bus.Newcomer) (bus.Admission, error) {
	switch {
	case n.Token == "":
		return bus.Admission{}, decider.Refuse("feeds/token-missing")
	case n.InClear:
		return bus.Admission{}, decider.Refuse("feeds/token-in-clear")
	}

	token := sha256.Sum256([]byte(n.Token))
	r, err := h.s.findReader(ctx, `token = ?`, token[:])
	h.s.recordTokenUse(r, feed.Network(n.Host), err)

	return bus.Admission{ID: r.id, Until: r.until}, err
}

// handleRequest starts a request. The subject identifies the reader, because
// the server lets each reader publish only to its own subject.
func (h *herald) handleRequest(m *nats.Msg) {
	id := bus.ReaderOf(m.Subject)
	to, own := bus.TellSubject(id, m.Reply)
	if !own {
		return
	}

	after, err := parseCursor(m.Data)
	if err != nil {
		h.finish(to, 0, err)
		return
	}

	h.mu.Lock()
	defer h.mu.Unlock()

	if h.s.ctx.Err() != nil {
		return
	}

	limiter := h.limiters[id]
	if limiter == nil {
		limiter = rate.NewLimiter(requestsPerSecond, requestBurst)
		h.limiters[id] = limiter
	}

	before := h.requests[id][to] // a new request on the same reply subject replaces the earlier one
	switch {
	case !limiter.Allow():
		h.s.notices.note(id, feedv1.NoticeKind_NOTICE_KIND_TOO_FAST)
		h.finish(to, after, decider.Refuse("feeds/too-fast"))
		return
	case before == nil && (len(h.requests[id]) >= requestsPerReader || h.open >= requestsInTotal):
		h.finish(to, after, decider.Refuse("feeds/too-many-streams", "most", strconv.Itoa(requestsPerReader)))
		return
	case before != nil:
		before.cancel()
	default:
		h.open++
	}

	ctx, cancel := context.WithTimeout(h.s.ctx, requestDuration)
	a := &readerRequest{cancel}

	if h.requests[id] == nil {
		h.requests[id] = map[string]*readerRequest{}
	}

	h.requests[id][to] = a
	h.s.work.Go(func() {
		defer h.release(id, to, a)
		h.streamEntries(ctx, id, to, after)
	})
}

func (h *herald) release(id, to string, a *readerRequest) {
	a.cancel()
	h.mu.Lock()
	defer h.mu.Unlock()

	if h.requests[id][to] != a { // replaced by a newer request
		return
	}

	h.open--
	if delete(h.requests[id], to); len(h.requests[id]) == 0 {
		delete(h.requests, id)
	}
}

// parseCursor parses a request such as {"after":"17"}. An empty request starts at the beginning.
func parseCursor(data []byte) (after uint64, err error) {
	if len(data) == 0 {
		return 0, nil
	}

	var w struct {
		After json.Number `json:"after"`
	}
	if err = json.Unmarshal(data, &w); err == nil && w.After != "" {
		after, err = strconv.ParseUint(w.After.String(), 10, 63)
	}
	if err != nil {
		return 0, decider.Refuse("query/unreadable")
	}

	return after, nil
}

// streamEntries sends the entries after a number to a reader until the request ends.
func (h *herald) streamEntries(ctx context.Context, id, to string, after uint64) {
	h.s.countUse(id)
	for sent := 0; ; {
		news := h.s.newsChannel() // before reading, so that no news is missed in between
		p, err := h.nextPage(ctx, id, after, min(entriesPerRequest-sent, pageSize))
		switch {
		case ctx.Err() != nil:
		case decider.CodeOf(err) != "" && subscriptionEnded(err):
			h.finish(to, after, err)
			return
		case err != nil: // the views or the bus are unavailable for the moment
			h.s.log.Warn("feeds: a reader on NATS has to wait", "subscription", id, "error", err)
		default:
			if err := h.send(ctx, to, p.entries); err != nil {
				h.s.log.Warn("feeds: a reader on NATS has to wait", "subscription", id, "error", err)
				break // the request must still end with its last message, or the reader would not ask again
			}

			sent += len(p.entries)
			moved := p.completeTo > after
			after = p.completeTo
			if sent >= entriesPerRequest {
				h.finish(to, after, nil)
				return
			}

			if p.more && moved {
				continue
			}
		}

		select {
		case <-ctx.Done():
			if h.s.ctx.Err() == nil && ctx.Err() == context.DeadlineExceeded {
				h.finish(to, after, nil)
			}
			return
		case <-news:
		}
	}
}

// nextPage returns the next page if the subscription is still valid.
func (h *herald) nextPage(ctx context.Context, id string, after uint64, limit int) (page, error) {
	r, err := h.s.findReader(ctx, `id = ?`, id)
	if err != nil {
		return page{}, err
	}
	return h.s.order.after(ctx, r.scope, after, limit)
}

// subscriptionEnded reports whether err means that the subscription has ended. Other errors are temporary.
func subscriptionEnded(err error) bool {
	switch decider.CodeOf(err) {
	case "feeds/token-unknown", "feeds/token-revoked", "feeds/token-expired":
		return true
	}
	return false
}

func (h *herald) send(ctx context.Context, to string, entries []*feedv1.NumberedEntry) error {
	site, err := h.s.site(ctx)
	if err != nil {
		return err
	}

	for _, e := range entries {
		m := nats.NewMsg(to)
		if m.Data, err = feed.CloudEvent(site, e); err != nil {
			return err
		}
		m.Header.Set("content-type", feed.CloudEventType) // lower case, as in the NATS binding of CloudEvents
		if err := h.nc.PublishMsg(m); err != nil {
			return err
		}
	}

	return nil
}

// finish ends a request: it sends the number after which to continue, or the reason why the reader cannot.
func (h *herald) finish(to string, after uint64, why error) {
	m := nats.NewMsg(to)
	m.Header.Set(headerCompleteTo, strconv.FormatUint(after, 10))

	if why != nil {
		m.Header.Set(headerCode, decider.CodeOf(why))
	}
	if err := h.nc.PublishMsg(m); err != nil {
		h.s.log.Warn("feeds: a reader on NATS could not be told; it asks again", "error", err)
	}
}
