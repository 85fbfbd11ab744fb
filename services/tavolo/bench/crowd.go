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

// crowd is a set of WebSocket clients ("screens") that subscribe to the same live document. It records when each client
// receives a frame. Waiting for a particular log sequence would not work, because the gateway may send a change in a
// frame that carries an earlier sequence.
type crowd struct {
	conns   []*websocket.Conn
	reading sync.WaitGroup

	mu           sync.Mutex
	firstFrameAt []time.Time // by screen: arrival of the first frame since resetFrames, or zero
	lastFrameAt  time.Time   // when any screen last received a frame
	sampleFrame  []byte      // the most recent frame that screen 0 received
}

// sequenceKey is the JSON key that distinguishes frames with a document or a change from other frames.
var sequenceKey = []byte(`"sequence":`)

// operatorCrowd connects the given number of WebSocket clients ("screens"), and waits until each has received the
// subscribed document. All clients use the operator's token. That does not distort the timings, because the gateway
// authorizes a client only once, when it subscribes.
func operatorCrowd(ctx context.Context, node Node, screens int, subscription []byte) (*crowd, error) {
	header, err := operatorHeader(node)
	if err != nil {
		return nil, err
	}

	c, err := newCrowd(ctx, screens, liveURL(node.Address()), header, subscription)
	if err != nil {
		return nil, err
	}
	if _, err := c.waitForFrames(time.Now()); err != nil {
		c.close()
		return nil, err
	}

	return c, nil
}

// newCrowd connects the given number of WebSocket clients ("screens") to url, and starts recording their frames.
func newCrowd(ctx context.Context, screens int, url string, header http.Header, subscription []byte) (*crowd, error) {
	c := &crowd{firstFrameAt: make([]time.Time, screens)}
	for i := range screens {
		viewer, err := openScreen(ctx, websocket.DefaultDialer, url, header, subscription)
		if err != nil {
			c.close()
			return nil, fmt.Errorf("connect WebSocket client %d of %d: %w (each needs two open files)", i+1, screens, err)
		}

		c.conns = append(c.conns, viewer.conn)
		c.reading.Go(func() { c.read(i, viewer.conn) })
	}

	return c, nil
}

// read records the arrival of frames on the screen with index i, until its connection closes.
func (c *crowd) read(i int, conn *websocket.Conn) {
	for {
		_, data, err := conn.ReadMessage()
		if err != nil {
			return
		}

		now := time.Now()
		if !bytes.Contains(data, sequenceKey) {
			continue // the frame has neither the document nor a change to it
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

// resetFrames forgets the frames received so far, so that waitForFrames waits for new ones.
func (c *crowd) resetFrames() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.firstFrameAt = make([]time.Time, len(c.firstFrameAt))
}

// waitUntilQuiet waits until no screen has received a frame for quietPeriod, so that all earlier changes have arrived.
func (c *crowd) waitUntilQuiet() {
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

// waitForFrames waits until every screen has received a frame since resetFrames. It returns each screen's delay after
// start, in ms.
func (c *crowd) waitForFrames(start time.Time) ([]float64, error) {
	delays := make([]float64, len(c.conns))
	missing := waitForAll(&c.mu, len(delays), func(i int) bool {
		delays[i] = millisecondsBetween(start, c.firstFrameAt[i])
		return !c.firstFrameAt[i].IsZero()
	})
	if missing > 0 {
		return nil, fmt.Errorf("%d of %d WebSocket clients received no frame within %s", missing, len(delays), benchTimeout)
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

func (c *crowd) lastFrame() []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.sampleFrame
}

func (c *crowd) close() {
	for _, conn := range c.conns {
		_ = conn.Close()
	}
	c.reading.Wait()
}
