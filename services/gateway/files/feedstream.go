package files

import (
	"cmp"
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"
	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/announce"
	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/feed"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/edge"
	"tavolo/services/gateway/reply"
)

// This file streams feed entries as server-sent events or over a WebSocket. Each client has a goroutine with its own
// cursor, which waits for an announcement when it has sent all entries.

const (
	// heartbeatInterval is how often an idle stream sends a heartbeat. The stream also checks its token then, so a
	// revoked token ends it within this time.
	heartbeatInterval = 15 * time.Second
	// maxStreamsPerToken and maxStreams limit the open streams of one token and of all tokens together.
	maxStreamsPerToken, maxStreams = 20, 2000
	// streamWriteTimeout limits the time to write one entry.
	streamWriteTimeout = 10 * time.Second
	// reconnectDelayMillis is the delay before a browser reconnects, in milliseconds.
	reconnectDelayMillis = 3000
)

// feedState holds the rate limits and the open streams of feed readers, and notifies the streams of new entries.
type feedState struct {
	requestLimiter    *edge.Buckets
	subscription      *bus.Subscription
	announcementCount atomic.Uint64 // how often the feeds service has announced new entries

	mu      sync.Mutex
	changed chan struct{} // closed and replaced when there are new entries
	// streamsByToken counts the open streams of each token. The key is the token's hash in hex.
	streamsByToken map[string]int
	streamCount    int
}

func newFeedState(nc *nats.Conn, maxTrackedTokens int) (*feedState, error) {
	f := &feedState{
		requestLimiter: edge.NewBuckets(requestsPerTokenPerSecond, requestBurstPerToken, maxTrackedTokens),
		changed:        make(chan struct{}), streamsByToken: map[string]int{},
	}

	var err error
	f.subscription, err = bus.Subscribe(nc, announce.FeedEntries, func(*nats.Msg) {
		f.announcementCount.Add(1)

		f.mu.Lock()
		defer f.mu.Unlock()
		close(f.changed)
		f.changed = make(chan struct{})
	})
	if err != nil {
		return nil, fmt.Errorf("gateway: subscribe to feed entries: %w", err)
	}

	return f, nil
}

func (f *feedState) nextChange() <-chan struct{} {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.changed
}

// The returned context ends with the request or when the gateway stops. The caller must call release when the stream
// ends.
func (fl *Files) openStream(r *http.Request, tokenHash []byte) (ctx context.Context, release func(), err error) {
	state, tokenKey := fl.feedState, hex.EncodeToString(tokenHash)
	state.mu.Lock()
	defer state.mu.Unlock()

	if state.streamsByToken[tokenKey] >= maxStreamsPerToken || state.streamCount >= maxStreams {
		return nil, nil, decider.Refuse("feeds/too-many-streams", "most", strconv.Itoa(maxStreamsPerToken))
	}

	state.streamsByToken[tokenKey]++
	state.streamCount++

	ctx, cancel := context.WithCancel(r.Context())
	stopWatchingShutdown := context.AfterFunc(fl.Ctx, cancel)

	return ctx, func() {
		stopWatchingShutdown()
		cancel()

		state.mu.Lock()
		defer state.mu.Unlock()
		state.streamCount--
		if state.streamsByToken[tokenKey]--; state.streamsByToken[tokenKey] == 0 {
			delete(state.streamsByToken, tokenKey)
		}
	}, nil
}

// StopListening unsubscribes from the announcements of new feed entries.
func (fl *Files) StopListening() { fl.feedState.subscription.Stop() }

// feedEvents streams entries as server-sent events. Each event's id is the number of its entry, which a client sends
// back as Last-Event-ID when it reconnects.
func (fl *Files) feedEvents(w http.ResponseWriter, r *http.Request, tokenHash []byte) error {
	after, _, _, err := feedParameters(r, "after")
	if err != nil {
		return err
	}

	if lastEventID := r.Header.Get("Last-Event-ID"); lastEventID != "" {
		if after, err = strconv.ParseUint(lastEventID, 10, 63); err != nil {
			return badParameter("Last-Event-ID")
		}
	}

	ctx, release, err := fl.openStream(r, tokenHash)
	if err != nil {
		return err
	}
	defer release()

	stream := &eventStream{w: w}
	sendEntry := func(n uint64, entry []byte) error { return stream.write(fmt.Sprintf("id: %d\ndata: %s\n\n", n, entry)) }
	sendHeartbeat := func() error { return stream.write(":\n\n") }

	err = fl.followFeed(ctx, tokenHash, after, sendEntry, sendHeartbeat)
	if !stream.headersSent { // an HTTP error response is still possible
		return err
	}

	if refusal := fl.streamError(ctx, err); refusal != nil {
		end := streamEnd{Code: refusal.Code, Sentence: fl.Replies.SentenceFor(refusal, reply.Language(r.Header))}
		if data, err := json.Marshal(end); err == nil {
			_ = stream.write("event: end\ndata: " + string(data) + "\n\n") // the stream ends in any case
		}
	}

	return nil
}

// eventStream writes server-sent events. It delays the HTTP headers until the first event, so that the handler can
// still answer with an error status before that.
type eventStream struct {
	w           http.ResponseWriter
	headersSent bool
}

// write sends text to the client at once. The first call also sends the HTTP headers and the reconnection delay.
func (s *eventStream) write(text string) error {
	if !s.headersSent {
		s.headersSent = true
		s.w.Header().Set("Content-Type", "text/event-stream")
		s.w.Header().Set("Cache-Control", "no-store")
		s.w.Header().Set("X-Accel-Buffering", "no") // tells nginx not to buffer the stream
		s.w.WriteHeader(http.StatusOK)
		text = fmt.Sprintf("retry: %d\n\n", reconnectDelayMillis) + text
	}

	control := http.NewResponseController(s.w)
	if err := control.SetWriteDeadline(time.Now().Add(streamWriteTimeout)); err != nil {
		return fmt.Errorf("set write deadline: %w", err)
	}

	_, writeErr := io.WriteString(s.w, text)
	flushErr := control.Flush()
	return asDisconnected(cmp.Or(writeErr, flushErr))
}

func asDisconnected(err error) error {
	if err != nil {
		return errDisconnected
	}
	return nil
}

// streamEnd is the last event of a stream that the server ends. It gives the reason.
type streamEnd struct {
	Code     string `json:"code"`
	Sentence string `json:"sentence"`
}

func (fl *Files) streamError(ctx context.Context, err error) *decider.Refusal {
	if err == nil || err == errDisconnected {
		return nil
	}
	return fl.Replies.RefusalFor(ctx, err)
}

// The client first sends its cursor, {"after":"n"}. The server then sends one {"n":…,"entry":{…}} per frame.
func (fl *Files) feedLive(w http.ResponseWriter, r *http.Request, tokenHash []byte) error {
	ctx, release, err := fl.openStream(r, tokenHash)
	if err != nil {
		return err
	}
	defer release()

	// Check the token before the upgrade, while an HTTP error response is still possible. This request returns no
	// entries and does not count as a use of the token.
	probe := &feedv1.PullRequest{Token: tokenHash, After: access.AfterAllEntries, Limit: 1, Uncounted: true}
	if _, err := bus.Call(ctx, fl.Conn, feedcall.Pull, probe); err != nil {
		return err
	}

	upgrader := websocket.Upgrader{HandshakeTimeout: streamWriteTimeout,
		Error: func(w http.ResponseWriter, r *http.Request, status int, _ error) {
			code := "gateway/not-a-socket"
			if status == http.StatusForbidden {
				code = "gateway/cross-origin"
			}
			fl.Replies.Refuse(w, r, decider.Refuse(code))
		}}

	conn, err := upgrader.Upgrade(w, r, nil)
	if err != nil {
		return nil // the upgrader has already responded
	}
	defer func() { _ = conn.Close() }()

	fl.streamToSocket(ctx, conn, tokenHash)
	return nil
}

func (fl *Files) streamToSocket(ctx context.Context, conn *websocket.Conn, tokenHash []byte) {
	stopWatchingContext := context.AfterFunc(ctx, func() { _ = conn.NetConn().SetReadDeadline(time.Now()) })
	defer stopWatchingContext()

	after, err := readCursor(conn)
	if err != nil {
		closeSocket(conn, websocket.CloseUnsupportedData, "gateway/message")
		return
	}

	var readerGoroutine sync.WaitGroup
	ctx, cancel := context.WithCancel(ctx)
	readerGoroutine.Go(func() { // handles pongs and the close frame; any other message ends the stream
		defer cancel()
		_, _, _ = conn.ReadMessage()
	})
	defer readerGoroutine.Wait()
	defer func() { _ = conn.Close() }()

	sendEntry := func(_ uint64, entry []byte) error {
		_ = conn.SetWriteDeadline(time.Now().Add(streamWriteTimeout))
		return asDisconnected(conn.WriteMessage(websocket.TextMessage, entry))
	}
	sendPing := func() error {
		return asDisconnected(conn.WriteControl(websocket.PingMessage, nil, time.Now().Add(streamWriteTimeout)))
	}
	err = fl.followFeed(ctx, tokenHash, after, sendEntry, sendPing)

	refusal := fl.streamError(ctx, err)
	switch {
	case refusal != nil:
		closeSocket(conn, websocket.ClosePolicyViolation, refusal.Code)
	case fl.Ctx.Err() != nil:
		closeSocket(conn, websocket.CloseGoingAway, "")
	}
}

// readCursor reads the only message that a client sends: the number of the last entry that it has. It then sets a read
// deadline that each pong extends, so that a dead connection times out.
func readCursor(conn *websocket.Conn) (after uint64, err error) {
	conn.SetReadLimit(1 << 10)
	_ = conn.SetReadDeadline(time.Now().Add(streamWriteTimeout))

	_, data, err := conn.ReadMessage()
	if err != nil {
		return 0, err
	}

	if after, err = feedcall.ParseCursor(data); err != nil {
		return 0, err
	}

	extendDeadline := func(string) error { return conn.SetReadDeadline(time.Now().Add(4 * heartbeatInterval)) }
	conn.SetPongHandler(extendDeadline)
	return after, extendDeadline("")
}

func closeSocket(conn *websocket.Conn, code int, reason string) {
	_ = conn.WriteControl(websocket.CloseMessage, websocket.FormatCloseMessage(code, reason), time.Now().Add(time.Second))
}

func sendEntries(entries []*feedv1.NumberedEntry, send func(n uint64, entry []byte) error) error {
	for _, entry := range entries {
		data, err := feed.JSON(entry)
		if err != nil {
			return err
		}
		if err := send(entry.N, data); err != nil {
			return err
		}
	}
	return nil
}

// followFeed sends the feed entries whose numbers are above after, and then each new entry. It returns when the client
// disconnects, the token becomes invalid, or the gateway stops. It buffers nothing: it requests the next page only
// after send has returned.
func (fl *Files) followFeed(
	ctx context.Context, tokenHash []byte, after uint64, send func(n uint64, entry []byte) error,
	sendHeartbeat func() error,
) error {
	heartbeats := time.Tick(heartbeatInterval)
	for isFirstPull := true; ; isFirstPull = false {
		feedChanged := fl.feedState.nextChange() // get the channel before the query, so that no change is missed
		page, err := bus.Call(ctx, fl.Conn, feedcall.Pull, &feedv1.PullRequest{
			Token: tokenHash, After: after, Limit: defaultPageSize, Uncounted: !isFirstPull,
		})

		switch {
		case ctx.Err() != nil:
			return errDisconnected
		case err != nil && (isFirstPull || isTokenInvalid(err)):
			return err
		case err != nil: // probably a brief outage, so wait below and then try again
		default:
			if err := sendEntries(page.Entries, send); err != nil {
				return err
			}
			hasAdvanced := page.CompleteTo > after
			after = max(after, page.CompleteTo)
			if page.More && hasAdvanced {
				continue
			}
		}

		if isFirstPull {
			if err := sendHeartbeat(); err != nil {
				return err
			}
		}

		select {
		case <-ctx.Done():
			return errDisconnected
		case <-feedChanged:
		case <-heartbeats:
			if err := sendHeartbeat(); err != nil {
				return err
			}
		}
	}
}
