package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/gorilla/websocket"
)

// screen is a WebSocket client that follows a live document, as a browser does.
type screen struct{ conn *websocket.Conn }

// openScreen connects to a WebSocket and sends the subscription message, unless that is nil.
func openScreen(
	ctx context.Context, dialer *websocket.Dialer, url string, header http.Header, subscription []byte,
) (*screen, error) {
	conn, response, err := dialer.DialContext(ctx, url, header)
	if err != nil {
		return nil, err
	}
	_ = response.Body.Close()

	if subscription != nil {
		if err := conn.WriteMessage(websocket.TextMessage, subscription); err != nil {
			return nil, errors.Join(err, conn.Close())
		}
	}
	return &screen{conn}, nil
}

func liveURL(address string) string { return "ws://" + address + "/v1/live" }

func operatorHeader(node Node) (http.Header, error) {
	token, err := node.Token()
	return http.Header{"Authorization": {"Bearer " + token}}, err
}

// listMode says what a subscriber receives when a list changes: the whole list, or only its changed entries.
type listMode bool

const wholeLists, changedEntries listMode = false, true

// subscribeMessage returns the WebSocket message with which a client subscribes to a topic.
func subscribeMessage(workspace, topic string, mode listMode) []byte {
	return fmt.Appendf(nil, `{"subscribe":{"workspace":%q,"topic":%q,"lines":%t}}`,
		workspace, topic, mode == changedEntries)
}

// followRoom subscribes the device to a meeting, as the web client does.
func (d *Device) followRoom(
	ctx context.Context, dialer *websocket.Dialer, address, workspace, session string,
) (*screen, error) {
	header := http.Header{"Cookie": {d.cookie}, "Origin": {"http://" + address}}
	return openScreen(ctx, dialer, liveURL(address), header, subscribeMessage(workspace, "room:"+session, changedEntries))
}

func (s *screen) close() { _ = s.conn.Close() }

// awaitMessage waits for the next message whose first JSON key is kind, such as "snapshot", and returns its size in
// bytes.
func (s *screen) awaitMessage(kind string) (size int, err error) {
	if err := s.conn.SetReadDeadline(time.Now().Add(benchTimeout)); err != nil {
		return 0, err
	}

	for {
		_, data, err := s.conn.ReadMessage()
		if err != nil {
			return 0, err
		}
		if bytes.HasPrefix(data, fmt.Appendf(nil, `{%q`, kind)) {
			return len(data), nil
		}
	}
}

// screenIdleTimeout is how long readUntil waits for a further message before it assumes that the client is up to date.
const screenIdleTimeout = 5 * time.Second

// readUntil reads messages until one has at least the given log sequence, and returns their total size. Such a message
// may never come, because the last change can arrive in a message with an earlier sequence. So readUntil also stops
// after screenIdleTimeout without a message. After such a timeout, the connection is unusable.
func (s *screen) readUntil(sequence uint64) (size int, err error) {
	timeout := benchTimeout // for the first message
	var currentSequence uint64
	for currentSequence < sequence {
		var messageSize int
		currentSequence, messageSize, err = s.read(timeout)

		// Test for net.Error, because the WebSocket library does not wrap os.ErrDeadlineExceeded.
		netErr, isNetErr := errors.AsType[net.Error](err)
		timedOut := isNetErr && netErr.Timeout()
		if timedOut && size > 0 {
			return size, nil
		}
		if err != nil {
			return 0, err
		}

		size += messageSize
		timeout = screenIdleTimeout
	}

	return size, nil
}

// read waits for one message until the timeout, and returns its sequence and size.
func (s *screen) read(timeout time.Duration) (sequence uint64, size int, err error) {
	if err := s.conn.SetReadDeadline(time.Now().Add(timeout)); err != nil {
		return 0, 0, err
	}

	_, data, err := s.conn.ReadMessage()
	// Skip status ("standing") messages. They only say whether the read model is lagging behind.
	for err == nil && bytes.HasPrefix(data, []byte(`{"standing"`)) {
		_, data, err = s.conn.ReadMessage()
	}
	if err != nil {
		return 0, 0, err
	}

	// Extract the digits from "sequence":"123", without decoding the JSON.
	_, after, _ := bytes.Cut(data, sequenceKey)
	digits, _, _ := strings.Cut(strings.TrimPrefix(string(after), `"`), `"`)
	if sequence, err = strconv.ParseUint(digits, 10, 64); err != nil {
		return 0, 0, fmt.Errorf("live message has no valid sequence: %s", data[:min(200, len(data))])
	}

	return sequence, len(data), nil
}
