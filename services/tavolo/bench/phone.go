package bench

import (
	"context"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"

	"tavolo/proto/tavolo/api/v1/apiv1connect"
)

// mobileBytesPerSecond is the speed of a poor phone connection in bytes a second: 1 Mbit/s.
const mobileBytesPerSecond = 1_000_000 / 8

// phoneVoters is how many people vote at once.
var phoneVoters = 300

// slowConn is a connection that is read no faster than mobileBytesPerSecond.
type slowConn struct {
	net.Conn
	received atomic.Int64
}

func (l *slowConn) Read(p []byte) (int, error) {
	n, err := l.Conn.Read(p[:min(len(p), mobileBytesPerSecond/100)])
	l.received.Add(int64(n))
	time.Sleep(time.Duration(n) * time.Second / mobileBytesPerSecond)
	return n, err
}

// measurePhone measures one phone while a large room votes: how many bytes a whole vote sends to it, from question to
// result, and how soon it has the result. Like the web client, the phone subscribes to changed lines and accepts
// compression.
func measurePhone(ctx context.Context, node Node, index, rounds int) ([]Figure, error) {
	meeting, err := OpenMeeting(ctx, node, index, MeetingSize{People: phoneVoters, Items: 6, Contributions: 60})
	if err != nil {
		return nil, err
	}

	token, err := node.Token()
	if err != nil {
		return nil, err
	}

	// The phone belongs to a participant, because the server does not compress what it sends to facilitators.
	room, guest := &VotingRoom{Address: node.Address(), Operator: token}, &Device{}
	initiative, _, _ := strings.Cut(meeting.Session, ":")
	invitation, err := room.sendCommand(ctx, apiv1connect.AccountServiceInviteProcedure, map[string]any{
		"workspace": meeting.Workspace, "initiative": initiative,
	})
	if err != nil {
		return nil, err
	}

	if err := guest.Connect(ctx, room.Address); err != nil {
		return nil, err
	}
	defer guest.Disconnect()

	if _, err := guest.callWithRetry(apiv1connect.AccountServiceEnterProcedure, "", map[string]any{
		"secret": TextIn(invitation, "secret"), "name": "Ospite", "constituency": "user", "id": NewCommandID(),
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
			// A small buffer, because what the system holds has not reached the phone.
			return slow, conn.(*net.TCPConn).SetReadBuffer(16 << 10)
		}}

	phone, err := guest.followRoom(ctx, &dialer, room.Address, meeting.Workspace, meeting.Session)
	if err != nil {
		return nil, err
	}
	defer phone.close()

	if _, err := phone.next("snapshot"); err != nil {
		return nil, err
	}

	type arrival struct {
		sequence uint64
		at       time.Time
		err      error
	}
	arrivals := make(chan arrival, 1<<12) // more messages than one vote sends

	go func() { // until the line is closed
		for {
			sequence, _, err := phone.read(benchTimeout)
			arrivals <- arrival{sequence, time.Now(), err}
			if err != nil {
				return
			}
		}
	}()

	var sizes, delays []float64
	for range rounds {
		before := slow.received.Load()
		if _, _, err := meeting.voteInParallel(ctx, phoneVoters); err != nil {
			return nil, err
		}

		closed, err := meeting.closeVoting(ctx, fmt.Sprint(meeting.Session, ":rush-", meeting.Votes))
		if err != nil {
			return nil, err
		}

		acknowledged := time.Now()
		last := arrival{}
		for last.sequence < closed {
			select {
			case last = <-arrivals:
			case <-time.After(benchTimeout):
				last.err = fmt.Errorf("the phone did not receive the result within %s", benchTimeout)
			case <-ctx.Done():
				last.err = ctx.Err()
			}
			if last.err != nil {
				return nil, last.err
			}
		}

		sizes = append(sizes, float64(slow.received.Load()-before))
		delays = append(delays, float64(last.at.Sub(acknowledged).Microseconds())/1000)
	}

	what := fmt.Sprintf("a vote of %d people at once, on a phone with 1 Mbit/s: ", phoneVoters)
	return []Figure{
		{
			What: what + "all that is sent to it", Unit: "bytes", Ours: median(sizes),
			Target: fmt.Sprint("< ", mobileBytesPerSecond, ", a second"), Note: "packed, from the question to the result",
		},
		{What: what + "it has the result after", Unit: "ms", Ours: median(delays), Target: "< 1,000 ms"},
	}, nil
}
