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

	mu         sync.Mutex
	receivedAt []time.Time // by screen: when the first frame since resetFrames came; zero: none has
	latest     time.Time   // when any screen last received a frame
	frame      []byte      // the last frame of the first screen
}

// sequenceMark occurs in every frame about a document.
var sequenceMark = []byte(`"sequence":`)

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
	c := &crowd{receivedAt: make([]time.Time, screens)}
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
		if !bytes.Contains(data, sequenceMark) {
			continue // an error, or a message about something else: waitForFrames times out if no document follows
		}

		c.mu.Lock()
		if c.receivedAt[i].IsZero() {
			c.receivedAt[i] = now
		}

		c.latest = now
		if i == 0 {
			c.frame = data
		}

		c.mu.Unlock()
	}
}

// resetFrames makes every screen wait for its next frame.
func (c *crowd) resetFrames() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.receivedAt = make([]time.Time, len(c.receivedAt))
}

// waitUntilQuiet waits until no screen has received anything for a while, so that all earlier changes are shown.
func (c *crowd) waitUntilQuiet() {
	for {
		c.mu.Lock()
		quiet := time.Since(c.latest)
		c.mu.Unlock()
		if quiet >= quietPeriod {
			return
		}
		time.Sleep(quietPeriod - quiet)
	}
}

// waitForFrames waits until every screen has received a frame since resetFrames, and returns how long after began
// each took, in ms.
func (c *crowd) waitForFrames(began time.Time) ([]float64, error) {
	took := make([]float64, len(c.conns))
	missing := waitForAll(&c.mu, len(took), func(i int) bool {
		took[i] = float64(c.receivedAt[i].Sub(began).Microseconds()) / 1000
		return !c.receivedAt[i].IsZero()
	})
	if missing > 0 {
		return nil, fmt.Errorf("%d of %d screens got nothing within %s", missing, len(took), benchTimeout)
	}
	return took, nil
}

// waitForAll calls isReady with mu locked, until it is true for all indexes below n. It returns for how many it is
// still false after benchTimeout.
func waitForAll(mu *sync.Mutex, n int, isReady func(i int) bool) (missing int) {
	for end := time.Now().Add(benchTimeout); ; time.Sleep(time.Millisecond) {
		missing = 0
		mu.Lock()
		for i := range n {
			if !isReady(i) {
				missing++
			}
		}
		mu.Unlock()

		if missing == 0 || time.Now().After(end) {
			return missing
		}
	}
}

// last returns the last frame of the first screen.
func (c *crowd) last() []byte {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.frame
}

func (c *crowd) close() {
	for _, conn := range c.conns {
		_ = conn.Close()
	}
	c.reading.Wait()
}
