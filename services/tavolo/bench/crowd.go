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

// crowd is a set of screens that follow one document. It does not look for a sequence in the frames: the gateway may
// read a document just before the last change is announced, and then no frame ever names that sequence.
type crowd struct {
	conns   []*websocket.Conn
	reading sync.WaitGroup

	mu           sync.Mutex
	firstFrameAt []time.Time // by screen: when the first frame since resetFrames came; zero: none has
	lastFrameAt  time.Time   // when any screen last received a frame
	sampleFrame  []byte      // the last frame of the first screen
}

// sequenceKey occurs in every frame about a document.
var sequenceKey = []byte(`"sequence":`)

// operatorCrowd returns screens that already show a document. They use the operator's token: the gateway authorizes a
// client only when it subscribes, so this does not change the figures.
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

func newCrowd(ctx context.Context, screens int, url string, header http.Header, subscription []byte) (*crowd, error) {
	c := &crowd{firstFrameAt: make([]time.Time, screens)}
	for i := range screens {
		viewer, err := openScreen(ctx, websocket.DefaultDialer, url, header, subscription)
		if err != nil {
			c.close()
			return nil, fmt.Errorf("screen %d of %d: %w (each needs two open files)", i+1, screens, err)
		}

		c.conns = append(c.conns, viewer.conn)
		c.reading.Go(func() { c.read(i, viewer.conn) })
	}

	return c, nil
}

func (c *crowd) read(i int, conn *websocket.Conn) {
	for {
		_, data, err := conn.ReadMessage()
		if err != nil {
			return
		}

		now := time.Now()
		if !bytes.Contains(data, sequenceKey) {
			continue // an error, or a message about something else: waitForFrames times out if no document follows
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

// resetFrames makes every screen wait for its next frame.
func (c *crowd) resetFrames() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.firstFrameAt = make([]time.Time, len(c.firstFrameAt))
}

// waitUntilQuiet waits until no screen has received anything for a while, so that all earlier changes are shown.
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
	took := make([]float64, len(c.conns))
	missing := waitForAll(&c.mu, len(took), func(i int) bool {
		took[i] = float64(c.firstFrameAt[i].Sub(start).Microseconds()) / 1000
		return !c.firstFrameAt[i].IsZero()
	})
	if missing > 0 {
		return nil, fmt.Errorf("%d of %d screens received no frame within %s", missing, len(took), benchTimeout)
	}
	return took, nil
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
