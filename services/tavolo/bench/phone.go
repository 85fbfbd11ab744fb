package bench

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"time"

	"github.com/gorilla/websocket"

	commandv1 "tavolo/proto/tavolo/command/v1"
)

// mobileBytesPerSecond is the speed of a poor phone connection in bytes a second: 1 Mbit/s.
const mobileBytesPerSecond = 1_000_000 / 8

// phoneVoters is how many people vote at once.
var phoneVoters = 300

// slowLine is a connection that is read no faster than mobile.
type slowLine struct {
	net.Conn
	got atomic.Int64
}

func (l *slowLine) Read(p []byte) (int, error) {
	n, err := l.Conn.Read(p[:min(len(p), mobileBytesPerSecond/100)])
	l.got.Add(int64(n))
	time.Sleep(time.Duration(n) * time.Second / mobileBytesPerSecond)
	return n, err
}

// measurePhone measures one phone while a large room votes: how many bytes a whole vote sends to it, from question to
// result, and how soon it has the result. Like the web client, the phone subscribes to changed lines and accepts
// compression.
func measurePhone(ctx context.Context, h Node, nth, rounds int) ([]Figure, error) {
	r, err := OpenMeeting(ctx, h, nth, MeetingSize{People: phoneVoters, Items: 6, Contributions: 60})
	if err != nil {
		return nil, err
	}

	token, err := h.Token()
	if err != nil {
		return nil, err
	}

	// The phone belongs to a participant, because the server does not compress what it sends to facilitators.
	room, guest := &VotingRoom{Address: h.Address(), Operator: token}, &Device{}
	initiative, _, _ := strings.Cut(r.Session, ":")
	made, err := room.sendCommand(ctx, "AccountService/Invite", map[string]any{
		"workspace": r.Workspace, "initiative": initiative,
	})
	if err != nil {
		return nil, err
	}

	if err := guest.Connect(ctx, room.Address); err != nil {
		return nil, err
	}
	defer guest.Disconnect()

	if _, err := guest.askWithRetry("AccountService/Enter", "", map[string]any{
		"secret": TextIn(made, "secret"), "name": "Ospite", "constituency": "user", "id": NewCommandID(),
	}); err != nil {
		return nil, err
	}

	line := &slowLine{}
	dialer := websocket.Dialer{EnableCompression: true,
		NetDialContext: func(ctx context.Context, network, address string) (net.Conn, error) {
			conn, err := (&net.Dialer{}).DialContext(ctx, network, address)
			if err != nil {
				return nil, err
			}
			line.Conn = conn
			// A small buffer, because what the system holds has not reached the phone.
			return line, conn.(*net.TCPConn).SetReadBuffer(16 << 10)
		}}

	conn, answer, err := dialer.DialContext(ctx, "ws://"+h.Address()+"/v1/live", http.Header{
		"Cookie": {guest.cookie}, "Origin": {"http://" + room.Address},
	})
	if err != nil {
		return nil, err
	}

	_ = answer.Body.Close()
	phone := &screen{conn: conn}
	defer phone.close()

	if err := conn.WriteMessage(
		websocket.TextMessage,
		fmt.Appendf(nil, `{"subscribe":{"workspace":%q,"topic":%q,"lines":true}}`, r.Workspace, "room:"+r.Session),
	); err != nil {
		return nil, err
	}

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

	var bytes, late []float64
	for range rounds {
		before := line.got.Load()
		if _, _, err := r.voteInParallel(ctx, phoneVoters); err != nil {
			return nil, err
		}

		closed, err := r.Send(ctx, &commandv1.Command{Of: &commandv1.Command_CloseVoting{
			CloseVoting: &commandv1.CloseVoting{Workspace: r.Workspace, Decision: fmt.Sprint(r.Session, ":rush-", r.Votes)},
		}})
		if err != nil {
			return nil, err
		}

		acknowledged := time.Now()
		a := arrival{}
		for a.sequence < closed {
			select {
			case a = <-arrivals:
			case <-time.After(benchTimeout):
				a.err = fmt.Errorf("the phone has got nothing for %s, and not the result", benchTimeout)
			case <-ctx.Done():
				a.err = ctx.Err()
			}
			if a.err != nil {
				return nil, a.err
			}
		}

		bytes, late = append(bytes, float64(line.got.Load()-before)), append(
			late, float64(a.at.Sub(acknowledged).Microseconds())/1000,
		)
	}

	what := fmt.Sprintf("a vote of %d people at once, on a phone with 1 Mbit/s: ", phoneVoters)
	return []Figure{
		{
			What: what + "all that is sent to it", Unit: "bytes", Ours: median(bytes),
			Target: fmt.Sprint("< ", mobileBytesPerSecond, ", a second"), Note: "packed, from the question to the result",
		},
		{What: what + "it has the result after", Unit: "ms", Ours: median(late), Target: "< 1,000 ms"},
	}, nil
}
