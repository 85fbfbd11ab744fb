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

// wsClient is a WebSocket client that follows a live document, as a browser does.
type wsClient struct{ conn *websocket.Conn }

func openWSClient(
	ctx context.Context, dialer *websocket.Dialer, url string, header http.Header, subscription []byte,
) (*wsClient, error) {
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
	return &wsClient{conn}, nil
}

func liveURL(address string) string { return "ws://" + address + "/v1/live" }

func operatorHeader(node Node) (http.Header, error) {
	token, err := node.Token()
	return http.Header{"Authorization": {"Bearer " + token}}, err
}

// listMode says what a subscriber receives when a list changes: the whole list, or only its changed entries.
type listMode bool

// wholeLists and changedEntries select whether a WebSocket client gets a changed list in full, or only the changes.
const wholeLists, changedEntries listMode = false, true

func subscribeMessage(workspace, topic string, mode listMode) []byte {
	return fmt.Appendf(nil, `{"subscribe":{"workspace":%q,"topic":%q,"lines":%t}}`,
		workspace, topic, mode == changedEntries)
}

// subscribeToMeeting asks only for the changed entries of lists, like the web client.
func (d *Device) subscribeToMeeting(
	ctx context.Context, dialer *websocket.Dialer, address, workspace, session string,
) (*wsClient, error) {
	header := http.Header{"Cookie": {d.cookie}, "Origin": {"http://" + address}}
	return openWSClient(ctx, dialer, liveURL(address), header,
		subscribeMessage(workspace, "room:"+session, changedEntries))
}

func (s *wsClient) close() { _ = s.conn.Close() }

func (s *wsClient) awaitMessage(kind string) (size int, err error) {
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

// clientIdleTimeout is how long readUntil waits for a further message before it assumes that the client is up to date.
const clientIdleTimeout = 5 * time.Second

// readUntil reads messages until one has at least the given log sequence, and returns their total size. That message
// may never come, because the gateway can label the final change with an earlier sequence. So readUntil also stops
// after clientIdleTimeout without a message. After such a timeout, the connection is unusable.
func (s *wsClient) readUntil(sequence uint64) (size int, err error) {
	timeout := benchTimeout
	var currentSequence uint64
	for currentSequence < sequence {
		var messageSize int
		currentSequence, messageSize, err = s.read(timeout)

		// Test for net.Error, because the WebSocket library does not wrap os.ErrDeadlineExceeded.
		netErr, isNetErr := errors.AsType[net.Error](err)
		if isNetErr && netErr.Timeout() && size > 0 {
			return size, nil
		}
		if err != nil {
			return 0, err
		}

		size += messageSize
		timeout = clientIdleTimeout
	}

	return size, nil
}

func (s *wsClient) read(timeout time.Duration) (sequence uint64, size int, err error) {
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
		return 0, 0, fmt.Errorf("WebSocket message has no valid log sequence: %s", data[:min(200, len(data))])
	}

	return sequence, len(data), nil
}
