package bench

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"
)

// liveClients holds one WebSocket client for each voter in a simulated meeting. Like the web client, each one
// subscribes to the meeting, requests only changed list entries, and accepts compression.
type liveClients struct {
	clients        []*wsClient
	shownSequences []atomic.Uint64       // by client: the log sequence of its last message
	failure        atomic.Pointer[error] // the first read error of any client
	readLoops      sync.WaitGroup        // one goroutine per client
}

func (p *liveClients) open(ctx context.Context, meeting *VotingMeeting) error {
	dialer := websocket.Dialer{EnableCompression: true}
	p.shownSequences = make([]atomic.Uint64, len(meeting.people))
	for i, device := range meeting.people {
		client, err := device.subscribeToMeeting(ctx, &dialer, meeting.Address, VotingWorkspace, votingSessionID)
		if err != nil {
			return fmt.Errorf("subscribe WebSocket client %d of %d to the meeting: %w", i+1, len(meeting.people), err)
		}

		p.clients = append(p.clients, client)
		p.readLoops.Go(func() {
			for {
				sequence, _, err := client.read(benchTimeout)
				if err != nil {
					p.failure.CompareAndSwap(nil, &err)
					return
				}
				p.shownSequences[i].Store(sequence)
			}
		})
	}

	return p.waitFor(1)
}

// waitFor fails after benchTimeout.
func (p *liveClients) waitFor(sequence uint64) error {
	deadline := time.Now().Add(benchTimeout)
	for i := range p.shownSequences {
		for p.shownSequences[i].Load() < sequence {
			if err := p.failure.Load(); err != nil {
				return fmt.Errorf("receive live updates of the meeting: %w", *err)
			}
			if time.Now().After(deadline) {
				return fmt.Errorf("timed out: WebSocket client %d is at log sequence %d, want %d (waited %s)",
					i+1, p.shownSequences[i].Load(), sequence, benchTimeout)
			}
			time.Sleep(time.Millisecond)
		}
	}

	return nil
}

// close may be called more than once.
func (p *liveClients) close() {
	for _, client := range p.clients {
		client.close()
	}
	p.readLoops.Wait()
}
