package bench

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"
)

// livePages holds one WebSocket subscription to the meeting for each person in a VotingRoom. Like the web client, each
// one requests only changed list entries and accepts compression.
type livePages struct {
	screens        []*screen
	shownSequences []atomic.Uint64       // by page: the sequence of its last message
	failure        atomic.Pointer[error] // the first read error of any page
	reading        sync.WaitGroup
}

// open connects the meeting's live page for each person in the room. It returns when every page has received its first
// message.
func (p *livePages) open(ctx context.Context, room *VotingRoom) error {
	dialer := websocket.Dialer{EnableCompression: true}
	p.shownSequences = make([]atomic.Uint64, len(room.people))
	for i, device := range room.people {
		page, err := device.followRoom(ctx, &dialer, room.Address, HallWorkspace, hallSession)
		if err != nil {
			return fmt.Errorf("open live page %d of %d: %w", i+1, len(room.people), err)
		}

		p.screens = append(p.screens, page)
		p.reading.Go(func() {
			for {
				sequence, _, err := page.read(benchTimeout)
				if err != nil {
					p.failure.CompareAndSwap(nil, &err)
					return
				}
				p.shownSequences[i].Store(sequence)
			}
		})
	}

	return p.waitFor(1) // every message has a log sequence of at least 1
}

// waitFor waits until every live page has received the changes up to this log sequence. It fails after benchTimeout.
func (p *livePages) waitFor(sequence uint64) error {
	deadline := time.Now().Add(benchTimeout)
	for i := range p.shownSequences {
		for p.shownSequences[i].Load() < sequence {
			if err := p.failure.Load(); err != nil {
				return fmt.Errorf("receive live updates of the meeting: %w", *err)
			}
			if time.Now().After(deadline) {
				return fmt.Errorf("live page %d has reached log sequence %d, want %d (waited %s)",
					i+1, p.shownSequences[i].Load(), sequence, benchTimeout)
			}
			time.Sleep(time.Millisecond)
		}
	}

	return nil
}

// close closes all pages. It may be called more than once.
func (p *livePages) close() {
	for _, page := range p.screens {
		page.close()
	}
	p.reading.Wait()
}
