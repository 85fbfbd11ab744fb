package live

import (
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"
	"unicode/utf8"

	"github.com/gorilla/websocket"
	"golang.org/x/time/rate"

	"tavolo/pkg/domain/decider"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
)

// Serve upgrades a request to a WebSocket and serves it until it closes.
func (h *Hub) Serve(w http.ResponseWriter, r *http.Request) error {
	reqCtx := access.FromContext(r.Context())
	if !reqCtx.Authenticated() {
		return decider.Refuse("account/signed-out")
	}

	upgrader := websocket.Upgrader{
		CheckOrigin: func(r *http.Request) bool { return h.sameOrigin(r, reqCtx) },
		Error: func(w http.ResponseWriter, r *http.Request, status int, _ error) {
			code := "gateway/not-a-socket"
			switch status {
			case http.StatusForbidden:
				code = "gateway/cross-origin"
			case http.StatusInternalServerError:
				code = reply.CodeInternal
			}
			h.Replies.Refuse(w, r, decider.Refuse(code))
		},
		EnableCompression: true, // per message; topic.newMessage chooses which are compressed
		HandshakeTimeout:  h.Limits.writeTimeout,
	}

	release, err := h.reserveSocket(reqCtx.Device)
	if err != nil {
		return err
	}
	defer release()

	conn, err := upgrader.Upgrade(w, r, nil)
	if err != nil {
		return nil // the upgrader has already responded
	}

	client := &socket{
		hub: h, conn: conn, caller: reqCtx.Caller, token: reqCtx.Token, lang: reply.Language(r.Header),
		limiter: rate.NewLimiter(rate.Limit(h.Limits.PerSecond), h.Limits.Burst), wake: make(chan struct{}, 1),
		topics: map[topicKey]*topic{}, lastWritten: map[string]uint64{},
	}
	client.serve()
	return nil
}

// The Origin header must match the public URL or the request's host. A request without an Origin is not from a browser,
// and is accepted only with the operator token.
func (h *Hub) sameOrigin(r *http.Request, reqCtx *access.RequestContext) bool {
	if site := r.Header.Get("Sec-Fetch-Site"); site != "" && site != "same-origin" {
		return false
	}

	origins := r.Header.Values("Origin")
	if len(origins) == 0 {
		return reqCtx.Operator
	}
	if len(origins) > 1 {
		return false
	}
	publicURL := h.Guard.PublicURL
	if publicURL != nil && strings.EqualFold(origins[0], access.BrowserOrigin(publicURL)) {
		return true
	}

	scheme := "http"
	if reqCtx.Secure {
		scheme = "https"
	}

	origin, err := url.Parse(origins[0])
	if err != nil {
		return false
	}
	isBareOrigin := origin.Path == "" && origin.User == nil
	return isBareOrigin && origin.Scheme == scheme && strings.EqualFold(origin.Host, r.Host)
}

func (s *socket) serve() {
	s.hub.awaitAnnouncements()
	s.hub.register(s)
	defer s.hub.unregister(s)

	s.closeIfAccessChanged(s.hub.ctx) // the device may have been signed out after the handshake, before it was registered

	var writing sync.WaitGroup
	writing.Go(func() { s.hub.runRecovered("writing to a socket", s.write) })

	var disconnected bool
	s.hub.runRecovered("reading from a socket", func() { disconnected = s.read() })
	s.startClosing(noCloseFrame, "") // stops the write loop; no effect if the socket is already closing

	for _, t := range s.subscriptions() {
		t.leave(s)
	}

	writing.Wait()
	if !disconnected {
		s.drain() // lets the client receive the close frame
	}

	_ = s.conn.Close()
}

// read returns true if the client closed the connection or timed out.
func (s *socket) read() (disconnected bool) {
	limits := s.hub.Limits
	s.conn.SetReadLimit(limits.maxMessageBytes)
	s.extendDeadline()
	s.conn.SetPongHandler(func(string) error { return s.countFrame() })
	s.conn.SetPingHandler(s.answerPing)

	for {
		messageType, data, err := s.readMessage()
		var closeErr *websocket.CloseError
		var netErr net.Error
		switch {
		case errors.Is(err, errTooFast):
			s.startClosing(closeTooFast, "gateway/too-fast")
			return false
		case err != nil: // a close frame or a network error means that the client is gone
			return errors.As(err, &closeErr) || errors.As(err, &netErr)
		case int64(len(data)) > limits.maxMessageBytes:
			s.startClosing(websocket.CloseMessageTooBig, "")
			return false
		case s.countFrame() != nil:
			s.startClosing(closeTooFast, "gateway/too-fast")
			return false
		case messageType != websocket.TextMessage:
			s.startClosing(closeNotText, "")
			return false
		case !utf8.Valid(data):
			s.startClosing(closeNotUTF8, "")
			return false
		}

		if !s.isClosing() {
			s.handle(data)
		}
	}
}

// Like the library's default handler, it ignores a timeout and a socket that is closing.
func (s *socket) answerPing(data string) error {
	if err := s.countFrame(); err != nil {
		return err
	}

	err := s.conn.WriteControl(websocket.PongMessage, []byte(data), time.Now().Add(time.Second))
	var netErr net.Error
	isTimeout := errors.As(err, &netErr) && netErr.Timeout()
	if errors.Is(err, websocket.ErrCloseSent) || isTimeout {
		return nil
	}

	return err
}

// readMessage stops one byte after the size limit, so that the caller can detect an oversized message. The library's
// own limit is not enough, because it counts compressed bytes, and a message can expand a thousandfold.
func (s *socket) readMessage() (messageType int, data []byte, err error) {
	messageType, reader, err := s.conn.NextReader()
	if err != nil {
		return messageType, nil, err
	}
	data, err = io.ReadAll(io.LimitReader(reader, s.hub.Limits.maxMessageBytes+1))
	return messageType, data, err
}

func (s *socket) countFrame() error {
	if !s.limiter.Allow() {
		return errTooFast
	}
	s.extendDeadline()
	return nil
}

// extendDeadline extends the read deadline, unless the socket is closing and only awaits the close frame.
func (s *socket) extendDeadline() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closing {
		_ = s.conn.SetReadDeadline(time.Now().Add(s.hub.Limits.SilenceTimeout))
	}
}

func (s *socket) handle(data []byte) {
	message, since, err := parseClientMessage(data)
	switch {
	case err != nil:
		s.sendError(err, topicKey{})
	case message.Ping != nil:
		s.push(pong)
	case message.Subscribe != nil:
		s.subscribe(s.topicKeyFor(message.Subscribe), since)
	default:
		s.leave(s.topicKeyFor(message.Unsubscribe))
	}
}

func (s *socket) leave(key topicKey) {
	for _, isElementwise := range []bool{false, true} {
		key.elementwise = isElementwise
		if t := s.removeTopic(key); t != nil {
			t.leave(s)
		}
	}
}

// The key includes the caller's audience (their class of access rights), because that determines what is redacted from
// the topic.
func (s *socket) topicKeyFor(requested *topicRequest) topicKey {
	_, _, initiative, _ := splitTopic(requested.Topic)
	group := access.InitiativeRef{Workspace: requested.Workspace, Initiative: initiative}
	key := topicKey{
		workspace: requested.Workspace, name: requested.Topic, audience: s.caller.Audience(group),
		elementwise: requested.Elementwise,
	}
	if strings.HasPrefix(requested.Topic, "notebook:") && !key.audience.Facilitates {
		key.standIn = s.caller.ParticipantIn(group)
	}
	return key
}

// subscribe subscribes the socket to a topic, or sends the client an error. since is the last event log sequence that
// the client has seen, or 0.
func (s *socket) subscribe(key topicKey, since uint64) {
	// End any subscription to the same topic in the other patch format, because two streams of patches would
	// interleave.
	otherFormatKey := key
	otherFormatKey.elementwise = !key.elementwise
	if s.isSubscribedToAny(func(subscribed topicKey) bool { return subscribed == otherFormatKey }) {
		s.leave(otherFormatKey)
	}

	if !s.reserveSubscription(key) {
		limit := strconv.Itoa(s.hub.Limits.maxSubscriptions)
		s.sendError(decider.Refuse("gateway/too-many-subscriptions", "most", limit), key)
		return
	}

	joinedTopic, err := s.hub.subscribe(s, key, since)
	if err != nil {
		s.leave(key) // also ends an earlier subscription to the same topic
		s.sendError(err, key)
		return
	}

	if lag := s.hub.viewLags.get(key.workspace); lag.isBehind() {
		s.push(viewLagMessage(key.workspace, lag))
	}

	s.mu.Lock()
	defer s.mu.Unlock()

	// If the topic's read has already failed, the reservation is gone and the client has received an error.
	if _, isStillReserved := s.topics[key]; isStillReserved {
		s.topics[key] = joinedTopic
	}
}

// reserveSubscription returns false if the socket already has the maximum number of subscriptions.
func (s *socket) reserveSubscription(key topicKey) bool {
	s.mu.Lock()
	defer s.mu.Unlock()

	if _, isSubscribed := s.topics[key]; isSubscribed {
		return true
	}
	if len(s.topics) >= s.hub.Limits.maxSubscriptions {
		return false
	}

	s.topics[key] = nil
	return true
}

// drain closes the sending side and discards what the client still sends. Closing at once would reset the
// connection, and the client could lose the close frame.
func (s *socket) drain() {
	conn := s.conn.NetConn()
	halfCloser, canHalfClose := conn.(interface{ CloseWrite() error })
	if !canHalfClose || halfCloser.CloseWrite() != nil {
		return
	}
	_ = conn.SetReadDeadline(time.Now().Add(s.hub.Limits.CloseTimeout))
	_, _ = io.CopyN(io.Discard, conn, maxDiscardedBytes)
}
