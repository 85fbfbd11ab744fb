package bench

import (
	"context"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"

	"tavolo/pkg/bus/call/apipath"
)

// mobileBytesPerSecond is the speed of a poor phone connection in bytes a second: 1 Mbit/s.
const mobileBytesPerSecond = 1_000_000 / 8

// phoneMeetingVoters is the number of people who vote while measurePhone measures one slow phone.
var phoneMeetingVoters = 300

// slowConn is a connection that is read no faster than mobileBytesPerSecond.
type slowConn struct {
	net.Conn
	received atomic.Int64
}

// Read reads a small portion, and then sleeps for as long as a slow connection would need to transfer it.
func (c *slowConn) Read(p []byte) (int, error) {
	const bytesPer10Millis = mobileBytesPerSecond / 100
	n, err := c.Conn.Read(p[:min(len(p), bytesPer10Millis)])
	c.received.Add(int64(n))
	time.Sleep(time.Duration(n) * time.Second / mobileBytesPerSecond)
	return n, err
}

// measurePhone returns the bytes that the phone receives from the question to the result, and how soon it has the
// result. Like the web client, the phone requests only changed list entries and accepts compression.
func measurePhone(ctx context.Context, node Node, meetingIndex, rounds int) ([]ResultRow, error) {
	size := MeetingSize{People: phoneMeetingVoters, Items: 6, Contributions: 60}
	meeting, err := OpenMeeting(ctx, node, meetingIndex, size)
	if err != nil {
		return nil, err
	}

	token, err := node.Token()
	if err != nil {
		return nil, err
	}

	// Invite the phone's user as an ordinary participant, because Tavolo does not compress messages to facilitators.
	api := &VotingMeeting{Address: node.Address(), OperatorToken: token}
	secret, err := meeting.invite(ctx, api)
	if err != nil {
		return nil, err
	}

	guest := &Device{}
	if err := guest.Connect(ctx, api.Address); err != nil {
		return nil, err
	}
	defer guest.Disconnect()

	if _, err := guest.callWithRetry(apipath.AccountServiceEnter, "", map[string]any{
		"secret": secret, "name": "Ospite", "constituency": "user", "id": NewCommandID(),
	}); err != nil {
		return nil, err
	}

	slow := &slowConn{}
	dialer := websocket.Dialer{EnableCompression: true,
		NetDialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := (&net.Dialer{}).DialContext(ctx, network, address)
			if err != nil {
				return nil, err
			}
			slow.Conn = conn
			// Use a small buffer: bytes in the kernel's buffer have not reached the phone yet.
			return slow, conn.(*net.TCPConn).SetReadBuffer(16 << 10)
		}}

	phoneSocket, err := guest.subscribeToMeeting(ctx, &dialer, api.Address, meeting.Workspace, meeting.Session)
	if err != nil {
		return nil, err
	}
	defer phoneSocket.close()

	if _, err := phoneSocket.awaitMessage("snapshot"); err != nil {
		return nil, err
	}

	type arrival struct {
		sequence uint64
		at       time.Time
		err      error
	}
	arrivals := make(chan arrival, 1<<12) // large enough for all messages of one vote

	go func() {
		for {
			sequence, _, err := phoneSocket.read(benchTimeout)
			arrivals <- arrival{sequence, time.Now(), err}
			if err != nil {
				return
			}
		}
	}()

	var bytesPerVote, delays []float64
	for range rounds {
		bytesBefore := slow.received.Load()
		if _, _, err := meeting.voteInParallel(ctx, phoneMeetingVoters); err != nil {
			return nil, err
		}

		closeSequence, err := meeting.closeVoting(ctx, meeting.parallelVoteID())
		if err != nil {
			return nil, err
		}

		acknowledged := time.Now()
		lastArrival := arrival{}
		for lastArrival.sequence < closeSequence {
			select {
			case lastArrival = <-arrivals:
			case <-time.After(benchTimeout):
				lastArrival.err = fmt.Errorf("the simulated phone did not receive the vote's result within %s", benchTimeout)
			case <-ctx.Done():
				lastArrival.err = ctx.Err()
			}
			if lastArrival.err != nil {
				return nil, lastArrival.err
			}
		}

		bytesPerVote = append(bytesPerVote, float64(slow.received.Load()-bytesBefore))
		delays = append(delays, millisecondsBetween(acknowledged, lastArrival.at))
	}

	labelPrefix := fmt.Sprintf("a vote of %d people at once, on a phone with 1 Mbit/s: ", phoneMeetingVoters)
	return []ResultRow{
		{
			Label: labelPrefix + "all that is sent to it", Unit: "bytes", Measured: median(bytesPerVote),
			Target: fmt.Sprint("< ", mobileBytesPerSecond, ", a second"),
			Note:   "packed, from the question to the result",
		},
		{Label: labelPrefix + "it has the result after", Unit: "ms", Measured: median(delays), Target: "< 1,000 ms"},
	}, nil
}
