package live

import (
	"context"
	"fmt"
	"math"
	"strconv"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/announce"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
)

// Hub manages all WebSockets and topics. A topic is a query result that clients subscribe to. When the views announce a
// change on the NATS subject changed.<workspace>.<initiative>, the hub wakes the topics of that initiative. Each topic
// then reruns its query and pushes the difference to its subscribers.
//
// Locks are acquired in this order: hub, topic, socket.
type Hub struct {
	Config
	ctx                context.Context // canceled by Close
	cancel             context.CancelFunc
	changeSubscription *bus.Subscription
	accessSubscription *bus.Subscription
	accessChangeCount  uint64        // how many notifications of changed rights the hub has received
	missedAccessChange chan struct{} // signals that a notification of changed rights was lost
	reconnects         chan nats.Status
	readSlots          chan struct{} // a semaphore that limits concurrent queries to the views
	viewLags           viewLagTracker

	mu                 sync.Mutex
	topics             map[topicKey]*topic
	topicsByInitiative map[access.InitiativeRef]map[*topic]struct{} // the same topics, by initiative
	sockets            map[*socket]struct{}
	// reservedSockets counts the sockets that are open or being opened, for the overall limit.
	reservedSockets int
	lastFullWarning time.Time      // when the hub last logged that it is full
	socketsByDevice map[string]int // the number of open sockets, by device id
	isClosed        bool
	openSockets     sync.WaitGroup
	goroutines      sync.WaitGroup // the background goroutines of the hub and its topics
}

// topicKey identifies a topic. Subscribers share a topic only if they get the same redaction (audience) and the same
// patch format.
type topicKey struct {
	workspace, name string
	audience        access.Audience
	// standIn is the subscriber, if they read a notebook only while they lead its meeting.
	standIn string
	// elementwise selects patches that describe lists element by element (see lines.go) instead of JSON Merge Patches.
	elementwise bool
}

// recheckInterval is the interval at which the hub verifies the account of each socket, because sign-ins also expire
// without an announcement.
const recheckInterval = time.Minute

// New creates a Hub and subscribes it to change notifications on NATS. Call Close to stop it.
func New(config Config) (*Hub, error) {
	h := &Hub{
		Config: config, readSlots: make(chan struct{}, config.Limits.concurrentReads),
		topics: map[topicKey]*topic{}, topicsByInitiative: map[access.InitiativeRef]map[*topic]struct{}{},
		sockets: map[*socket]struct{}{}, socketsByDevice: map[string]int{}, missedAccessChange: make(chan struct{}, 1),
	}
	h.ctx, h.cancel = context.WithCancel(context.Background())

	onChange := func(m *nats.Msg) {
		canThrottle := m.Header.Get(bus.HeaderCalm) != "" // this header marks a change as not urgent
		h.handleChange(m.Subject, m.Data, canThrottle)
	}

	var err error
	if h.changeSubscription, err = bus.Subscribe(h.Conn, announce.AllChanges, onChange); err != nil {
		return nil, fmt.Errorf("gateway: subscribe to change notifications: %w", err)
	}

	if h.accessSubscription, err = bus.Subscribe(h.Conn, announce.AnyAccessChange, h.handleAccessChange); err != nil {
		h.changeSubscription.Stop()
		return nil, fmt.Errorf("gateway: subscribe to permission changes: %w", err)
	}

	if err := h.Conn.Flush(); err != nil { // ensures that the subscriptions are active before New returns
		return nil, fmt.Errorf("gateway: flush NATS subscriptions: %w", err)
	}

	h.reconnects = h.Conn.StatusChanged(nats.CONNECTED)
	h.goroutines.Go(h.watchConnection)
	h.goroutines.Go(h.watchFreshness)

	return h, nil
}

// watchConnection rechecks the rights of all sockets periodically, and whenever an access change was lost. After a NATS
// reconnect it also refreshes all topics, because change notifications may have been lost. It runs until the hub
// closes.
func (h *Hub) watchConnection() {
	recheckTicks := time.Tick(recheckInterval)
	for {
		select {
		case <-h.ctx.Done():
			return
		case <-recheckTicks:
			h.recheckSockets()
		case <-h.missedAccessChange:
			h.recheckSockets()
		case <-h.reconnects:
			h.Guard.ForgetCallers()
			h.recheckSockets()
			h.mu.Lock()
			for _, t := range h.topics {
				t.scheduleFullRead()
			}
			h.mu.Unlock()
		}
	}
}

// handleChange makes the initiative's topics (the queries that clients subscribe to) run again. data is the new event
// log sequence. canThrottle is true for frequent, non-urgent changes such as ballots, whose pushes may be batched.
func (h *Hub) handleChange(subject string, data []byte, canThrottle bool) {
	workspace, initiative := announce.ParseChanged(subject)
	// A malformed sequence is treated as 0, which still wakes the topics.
	sequence, _ := strconv.ParseUint(string(data), 10, 64)

	h.mu.Lock()
	defer h.mu.Unlock()

	for t := range h.topicsByInitiative[access.InitiativeRef{Workspace: workspace, Initiative: initiative}] {
		t.recordAnnouncement(sequence)
		// Clients opt in to throttling by asking for patches that update lists element by element.
		if canThrottle && t.key.elementwise {
			t.scheduleThrottledRead()
		} else {
			t.scheduleFullRead()
		}
	}
}

// reserveSocket counts a new socket against the per-device and overall limits. For the operator's programs device is
// empty, and only the overall limit applies. The caller must call release when the socket has closed.
//
// It fails with gateway/stopping, gateway/busy or gateway/too-many-sockets.
func (h *Hub) reserveSocket(device string) (release func(), err error) {
	limits := h.Limits
	h.mu.Lock()
	defer h.mu.Unlock()

	switch {
	case h.isClosed:
		return nil, decider.Refuse("gateway/stopping")
	case device != "" && h.socketsByDevice[device] >= limits.PerDevice:
		return nil, decider.Refuse("gateway/too-many-sockets", "most", strconv.Itoa(limits.PerDevice))
	case h.reservedSockets >= limits.Sockets:
		if time.Since(h.lastFullWarning) > time.Minute {
			h.lastFullWarning = time.Now()
			h.Logger.Warn(
				"gateway: refused a WebSocket because too many pages are open; raise --max-pages", "open", h.reservedSockets,
			)
		}
		return nil, decider.Refuse("gateway/busy")
	}

	h.reservedSockets++
	if device != "" {
		h.socketsByDevice[device]++
	}
	h.openSockets.Add(1)

	return func() {
		h.mu.Lock()
		h.reservedSockets--
		if h.socketsByDevice[device]--; h.socketsByDevice[device] <= 0 {
			delete(h.socketsByDevice, device)
		}
		h.mu.Unlock()
		h.openSockets.Done()
	}, nil
}

// Usage returns the number of open sockets as a fraction of the limit. It is rounded down to hundredths, because an
// exact number would reveal when a single person connects.
func (h *Hub) Usage() float64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	return math.Floor(float64(h.reservedSockets)/float64(h.Limits.Sockets)*100) / 100
}

func (h *Hub) register(s *socket) {
	h.mu.Lock()
	h.sockets[s] = struct{}{}
	isHubClosed := h.isClosed
	h.mu.Unlock()
	if isHubClosed {
		s.startClosing(CloseGoingAway, "")
	}
}

func (h *Hub) unregister(s *socket) {
	h.mu.Lock()
	delete(h.sockets, s)
	h.mu.Unlock()
}

// Close asks every socket to close and waits for them. If ctx ends first, it closes their connections by force. It may
// be called more than once.
func (h *Hub) Close(ctx context.Context) {
	h.mu.Lock()
	if h.isClosed {
		h.mu.Unlock()
		return
	}

	h.isClosed = true
	for s := range h.sockets {
		s.startClosing(CloseGoingAway, "")
	}
	h.mu.Unlock()

	h.changeSubscription.Stop()
	h.accessSubscription.Stop()
	h.cancel()

	stopClosing := context.AfterFunc(ctx, func() {
		h.mu.Lock()
		defer h.mu.Unlock()
		for s := range h.sockets {
			_ = s.conn.Close()
		}
	})
	defer stopClosing()

	h.goroutines.Wait()
	h.openSockets.Wait()
	h.Conn.RemoveStatusListener(h.reconnects)
}

// Counts contains the numbers of topics and sockets in a Hub.
type Counts struct {
	// Topics is the number of query results that the hub holds for clients. Stale is how many of them may be out of
	// date, because they were not refreshed while they had no subscribers.
	Topics, Stale int
	// Sockets is the number of open sockets. Closing is how many of them are being closed.
	Sockets, Closing int
}

// Counts returns the current numbers of topics and sockets.
func (h *Hub) Counts() Counts {
	h.mu.Lock()
	defer h.mu.Unlock()

	counts := Counts{Topics: len(h.topics), Sockets: len(h.sockets)}
	for _, t := range h.topics {
		t.mu.Lock()
		if t.stale {
			counts.Stale++
		}
		t.mu.Unlock()
	}

	for s := range h.sockets {
		if s.isClosing() {
			counts.Closing++
		}
	}

	return counts
}

// HasSessionOpen reports whether the account has the session (a meeting) open in a browser, that is, whether one of its
// sockets is subscribed to the session.
func (h *Hub) HasSessionOpen(account, workspace, session string) bool {
	showsSession := func(key topicKey) bool {
		// Clients subscribe to a session as "session:<id>", or as "room:<id>" to get a smaller version of it.
		isSessionTopic := key.name == "room:"+session || key.name == "session:"+session
		return key.workspace == workspace && isSessionTopic
	}

	h.mu.Lock()
	defer h.mu.Unlock()
	for s := range h.sockets {
		if s.caller.Account == account && s.isSubscribedToAny(showsSession) && !s.isClosing() {
			return true
		}
	}

	return false
}

// subscribe authorizes a socket's subscription and adds the socket to the topic, creating the topic if necessary. since
// is the last event log sequence that the client has seen, or 0.
func (h *Hub) subscribe(s *socket, key topicKey, since uint64) (*topic, error) {
	kind, id, initiative, ok := splitTopic(key.name)
	if !ok {
		return nil, decider.Refuse("gateway/topic")
	}

	// Authorize the subscription like the query behind it. A socket has no request context to pass.
	const anySequence = 0
	query := kind.Request(key.workspace, id, anySequence)
	if err := h.API.AuthorizeSubscription(context.Background(), s.caller, query); err != nil {
		return nil, err
	}

	h.mu.Lock()
	defer h.mu.Unlock()

	if h.isClosed {
		return nil, decider.Refuse("gateway/stopping")
	}

	t := h.topics[key]
	if t == nil {
		t = &topic{
			hub: h, key: key, initiative: access.InitiativeRef{Workspace: key.workspace, Initiative: initiative},
			hasExactSequence: kind.hasExactSequence, runQuery: h.newQueryFunc(key, kind, id),
			changed:     make(chan struct{}, 1),
			subscribers: map[*socket]struct{}{}, waitingSockets: map[*socket]uint64{}, unusedSince: time.Now(),
		}

		h.topics[key] = t
		if h.topicsByInitiative[t.initiative] == nil {
			h.topicsByInitiative[t.initiative] = map[*topic]struct{}{}
		}
		h.topicsByInitiative[t.initiative][t] = struct{}{}

		h.goroutines.Go(t.run)
	}

	t.join(s, since)
	return t, nil
}

// The function caches a meeting's participant list, so that the views service does not have to send an unchanged list
// again.
func (h *Hub) newQueryFunc(key topicKey, kind topicKind, id string) queryFunc {
	var cache participantCache

	return func(ctx context.Context, minSequence uint64, mayOmitParticipants bool) (proto.Message, error) {
		if mayOmitParticipants {
			ctx = bus.WithKnownSequence(ctx, cache.sequence) // tells the views service which version is cached
		}
		query := kind.Request(key.workspace, id, minSequence)
		if notebook, ok := query.(*apiv1.GetNotebookRequest); ok {
			notebook.StandIn = key.standIn
		}
		beforeRedact := func(response proto.Message) { cache.cacheOrRestore(response, mayOmitParticipants) }

		return h.API.ReadFor(ctx, key.audience, query, beforeRedact)
	}
}
