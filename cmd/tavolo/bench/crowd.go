package bench

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/gorilla/websocket"
)

// wsClientSet is a set of WebSocket clients that subscribe to the same live document. It records when each client
// receives a frame. It tracks arrival times and not log sequences, because a frame can carry an earlier sequence than
// the change that it contains.
type wsClientSet struct {
	conns     []*websocket.Conn
	readLoops sync.WaitGroup // one goroutine per connection

	mu           sync.Mutex
	firstFrameAt []time.Time // by client: when its first frame since the last reset arrived, or zero
	lastFrameAt  time.Time   // when any client last received a frame
	sampleFrame  []byte      // the most recent frame that the first client received
}

// sequenceKey is the JSON key of the log sequence. Only WebSocket frames that carry data have this key.
var sequenceKey = []byte(`"sequence":`)

// All clients use the operator's token. That does not distort the timings, because the gateway authorizes a client only
// once, when it subscribes.
func connectAsOperator(ctx context.Context, node Node, count int, subscription []byte) (*wsClientSet, error) {
	header, err := operatorHeader(node)
	if err != nil {
		return nil, err
	}

	clients, err := connectClients(ctx, count, liveURL(node.Address()), header, subscription)
	if err != nil {
		return nil, err
	}
	if _, err := clients.waitForFrames(time.Now()); err != nil {
		clients.close()
		return nil, err
	}

	return clients, nil
}

func connectClients(
	ctx context.Context, count int, url string, header http.Header, subscription []byte,
) (*wsClientSet, error) {
	clients := &wsClientSet{firstFrameAt: make([]time.Time, count)}
	for i := range count {
		viewer, err := openWSClient(ctx, websocket.DefaultDialer, url, header, subscription)
		if err != nil {
			clients.close()
			return nil, fmt.Errorf("connect WebSocket client %d of %d (each uses two file descriptors): %w", i+1, count, err)
		}

		clients.conns = append(clients.conns, viewer.conn)
		clients.readLoops.Go(func() { clients.read(i, viewer.conn) })
	}

	return clients, nil
}

func (c *wsClientSet) read(i int, conn *websocket.Conn) {
	for {
		_, data, err := conn.ReadMessage()
		if err != nil {
			return
		}

		now := time.Now()
		if !bytes.Contains(data, sequenceKey) {
			continue // a status frame, without data
		}

		c.mu.Lock()
		if c.firstFrameAt[i].IsZero() {
			c.firstFrameAt[i] = now
		}

		c.lastFrameAt = now
		if i == 0 {
			c.sampleFrame = data
		}

		c.mu.Unlock()
	}
}

func (c *wsClientSet) resetArrivalTimes() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.firstFrameAt = make([]time.Time, len(c.firstFrameAt))
}

func (c *wsClientSet) waitUntilQuiet() {
	for {
		c.mu.Lock()
		idleTime := time.Since(c.lastFrameAt)
		c.mu.Unlock()
		if idleTime >= quietPeriod {
			return
		}
		time.Sleep(quietPeriod - idleTime)
	}
}

// waitForFrames returns each client's delay after start, in ms.
func (c *wsClientSet) waitForFrames(start time.Time) ([]float64, error) {
	delays := make([]float64, len(c.conns))
	missingCount := waitForAll(&c.mu, len(delays), func(i int) bool {
		delays[i] = millisecondsBetween(start, c.firstFrameAt[i])
		return !c.firstFrameAt[i].IsZero()
	})
	if missingCount > 0 {
		return nil, fmt.Errorf("%d of %d WebSocket clients received no frame within %s",
			missingCount, len(delays), benchTimeout)
	}
	return delays, nil
}

// waitForAll polls isReady, with mu locked, until it is true for all indexes below n or benchTimeout has passed. It
// returns the number of indexes that are not ready.
func waitForAll(mu *sync.Mutex, n int, isReady func(i int) bool) (missing int) {
	deadline := time.Now().Add(benchTimeout)
	for {
		missing = 0
		mu.Lock()
		for i := range n {
			if !isReady(i) {
				missing++
			}
		}
		mu.Unlock()

		if missing == 0 || time.Now().After(deadline) {
			return missing
		}
		time.Sleep(time.Millisecond)
	}
}

func (c *wsClientSet) latestSampleFrame() []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.sampleFrame
}

func (c *wsClientSet) close() {
	for _, conn := range c.conns {
		_ = conn.Close()
	}
	c.readLoops.Wait()
}
