package live

import (
	"context"
	"errors"
	"strconv"
	"sync"
	"time"
	"uuid"

	"github.com/gorilla/websocket"
	"golang.org/x/time/rate"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
)

// Each WebSocket has one goroutine that reads the client's messages and one that writes its send queue. No other
// goroutine ever blocks on them. If the client is too slow, the gateway closes the socket and tells the client the
// sequence from which to resume.

// Close codes, in addition to those of RFC 6455 that the library sends (1002 protocol error, 1009 message too big).
const (
	CloseGoingAway = websocket.CloseGoingAway       // the gateway stops; the client may reconnect
	closeNotText   = websocket.CloseUnsupportedData // the client sent a binary message
	closeNotUTF8   = websocket.CloseInvalidFramePayloadData
	closeTooFast   = websocket.ClosePolicyViolation // the client exceeded the rate limit
	// closeSlow means that the client reads too slowly. The close reason is "resume <topic> <sequence>".
	closeSlow = 4000
	// closeAccessChanged means that the device's account or rights changed. The client should reconnect.
	closeAccessChanged = 4001
	noCloseFrame       = 0 // close the connection without sending a close frame
)

// maxReasonLength is the maximum length of a close frame's reason in bytes.
const maxReasonLength = 123

// maxDiscardedBytes limits how much incoming data is read and discarded while a socket closes (see drain).
const maxDiscardedBytes = 1 << 20

// socket is one client's WebSocket connection, with its subscriptions and its send queue.
type socket struct {
	hub     *Hub
	conn    *websocket.Conn
	caller  access.Caller
	token   string // the device token; "" for a program
	lang    string
	limiter *rate.Limiter

	wake chan struct{} // wakes the write loop when a frame is queued or the socket is closing

	mu          sync.Mutex
	topics      map[topicKey]*topic // the subscribed topics; a value is nil while Hub.subscribe runs
	queue       []*frame
	queuedBytes int
	lastWritten map[string]uint64 // by topic name: the event log sequence of the last frame sent
	closing     bool
	slowTopic   string // the topic of the frame that no longer fitted into the send queue
	closeCode   int
	closeReason string
}

// If the people service does not respond, the socket stays open.
func (s *socket) closeIfAccessChanged(ctx context.Context) {
	if s.token == "" { // the client is a program, which has no device to sign out
		return
	}

	ctx = bus.WithCorrelation(ctx, uuid.NewV7().String())
	ctx, cancel := context.WithTimeout(ctx, s.hub.Limits.writeTimeout)
	defer cancel()

	if current, err := s.hub.Guard.CallerForToken(ctx, s.token); err == nil && !current.Equal(s.caller) {
		s.startClosing(closeAccessChanged, "")
	}
}

var errTooFast = errors.New("gateway: the client exceeded the frame rate limit")

func (s *socket) isClosing() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.closing
}

// pong is the prepared reply to a client's ping message.
var pong = newFrame(map[string]struct{}{"pong": {}})

func (s *socket) isSubscribedToAny(matches func(topicKey) bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for key := range s.topics {
		if matches(key) {
			return true
		}
	}
	return false
}

func (s *socket) removeTopic(key topicKey) *topic {
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.topics[key]
	delete(s.topics, key)
	delete(s.lastWritten, key.name)
	return t
}

func (s *socket) subscriptions() (topics []*topic) {
	s.mu.Lock()
	defer s.mu.Unlock()

	for _, t := range s.topics {
		if t != nil {
			topics = append(topics, t)
		}
	}

	return topics
}

func (s *socket) sendError(err error, key topicKey) {
	type body struct {
		Code      string `json:"code"`
		Sentence  string `json:"sentence"`
		Field     string `json:"field,omitempty"`
		Workspace string `json:"workspace,omitempty"`
		Topic     string `json:"topic,omitempty"`
	}

	refusal := asRefusal(err)
	sentence, detail := s.hub.Replies.Describe(blameTopic(key, err), refusal, s.lang, nil)
	content := body{Code: refusal.Code, Sentence: sentence, Workspace: key.workspace, Topic: key.name}
	content.Field, _ = detail["field"].(string)
	s.push(newFrame(map[string]body{"error": content}))
}

// push adds a frame to the queue without blocking. If the queue is full, the client is too slow and the socket closes.
func (s *socket) push(message *frame) {
	limits := s.hub.Limits
	s.mu.Lock()
	defer s.mu.Unlock()

	tooManyFrames := len(s.queue) >= limits.queueMessages
	// An empty queue accepts a frame of any size, so that a large snapshot can still be sent.
	tooManyBytes := len(s.queue) > 0 && s.queuedBytes+message.size > limits.queueBytes

	switch {
	case s.closing:
		return
	case tooManyFrames || tooManyBytes:
		s.closing, s.closeCode, s.slowTopic = true, closeSlow, message.topic
		s.queue, s.queuedBytes = nil, 0
	default:
		s.queue = append(s.queue, message)
		s.queuedBytes += message.size
	}

	signal(s.wake)
}

// Later calls have no effect.
func (s *socket) startClosing(code int, reason string) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.closing {
		return
	}

	s.closing, s.closeCode, s.closeReason = true, code, reason
	s.queue, s.queuedBytes = nil, 0
	signal(s.wake)
}

func (s *socket) write() {
	pingTicks := time.Tick(s.hub.Limits.Ping)
	for {
		select {
		case <-pingTicks:
			if s.conn.WriteControl(websocket.PingMessage, nil, s.writeDeadline()) != nil {
				s.abort()
				return
			}
		case <-s.wake:
		}

		for {
			message, isClosing := s.dequeue()
			if isClosing {
				s.sendClose()
				return
			}

			if message == nil {
				break
			}
			if s.writeFrame(message) != nil {
				s.abort()
				return
			}
		}
	}
}

// writeFrame sends a frame and remembers its event log sequence, so that a slow client can be told where to resume.
func (s *socket) writeFrame(message *frame) error {
	_ = s.conn.SetWriteDeadline(s.writeDeadline())
	s.conn.EnableWriteCompression(message.shouldCompress)
	if err := s.conn.WritePreparedMessage(message.prepared); err != nil {
		return err
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	s.lastWritten[message.topic] = message.sequence
	return nil
}

func (s *socket) writeDeadline() time.Time { return time.Now().Add(s.hub.Limits.writeTimeout) }

func (s *socket) dequeue() (next *frame, isClosing bool) {
	s.mu.Lock()
	defer s.mu.Unlock()

	if s.closing || len(s.queue) == 0 {
		return nil, s.closing
	}

	next = s.queue[0]
	s.queue[0] = nil // lets the frame be collected
	s.queue = s.queue[1:]
	s.queuedBytes -= next.size

	return next, false
}

func (s *socket) abort() {
	s.startClosing(noCloseFrame, "")
	_ = s.conn.Close()
}

func (s *socket) sendClose() {
	s.mu.Lock()
	code, reason := s.closeCode, s.closeReason
	if code == closeSlow {
		reason = resumeReason(s.slowTopic, s.lastWritten[s.slowTopic])
	}
	s.mu.Unlock()

	if code == noCloseFrame {
		return
	}

	_ = s.conn.WriteControl(websocket.CloseMessage, websocket.FormatCloseMessage(code, reason), s.writeDeadline())
	// Only the reader may call the WebSocket's own SetReadDeadline. That of the connection is safe for any goroutine.
	_ = s.conn.NetConn().SetReadDeadline(time.Now().Add(s.hub.Limits.CloseTimeout))
}

// resumeReason returns the close reason that tells a slow client where to resume: "resume <topic> <sequence>". If that
// text is too long for a close frame, it returns only "resume". The client then resumes from the last sequence that it
// received.
func resumeReason(topic string, sequence uint64) string {
	if reason := "resume " + topic + " " + strconv.FormatUint(sequence, 10); len(reason) <= maxReasonLength {
		return reason
	}
	return "resume"
}

func asRefusal(err error) *decider.Refusal {
	if refusal, ok := errors.AsType[*decider.Refusal](err); ok {
		return refusal
	}
	return decider.Refuse(reply.CodeInternal)
}
