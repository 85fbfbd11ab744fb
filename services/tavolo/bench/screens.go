package bench

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/gorilla/websocket"
)

var (
	// screenCount is how many clients follow the session.
	screenCount = 2000
	// resultsPerRound is how many votes are closed in each round of a benchmark.
	resultsPerRound = 5
)

const (
	// pauseBeforeResult is the pause before a vote is closed. It exceeds the gateway's minimum interval between two
	// updates of a document, so that the result is not delayed.
	pauseBeforeResult = 50 * time.Millisecond
	// quietPeriod is how long all clients must have been without a message before the benchmark closes a vote. It is
	// several times the usual delay between a command and its update.
	quietPeriod = 300 * time.Millisecond
	// benchTimeout is how long a benchmark waits for all screens.
	benchTimeout = 30 * time.Second
)

// benchScreens measures how soon the result of a vote reaches every client. screenCount WebSockets follow one session,
// a vote is closed, and the time runs until each has the outcome. The floor (baseline) is a server that only writes the
// same prepared frame to as many sockets. In both cases the clients share this process and its processors with the
// server.
func benchScreens(ctx context.Context, node Node, _ string, rounds int) ([]Figure, error) {
	room, err := OpenRoom(ctx, node)
	if err != nil {
		return nil, err
	}

	floorServer := startRawServer()
	defer floorServer.close()

	floorViewers, err := newCrowd(ctx, screenCount, floorServer.url, nil, nil)
	if err != nil {
		return nil, err
	}
	defer floorViewers.close()

	subscription := subscribeMessage(room.Workspace, "session:"+room.Session, wholeLists)
	viewers, err := operatorCrowd(ctx, node, screenCount, subscription)
	if err != nil {
		return nil, err
	}
	defer viewers.close()

	var floorTimes, fromAck, fromAnnouncement screenTimes
	for range rounds {
		for range resultsPerRound {
			began, acknowledged, announced, err := room.closeVote(ctx, viewers)
			if err != nil {
				return nil, err
			}

			delays, err := viewers.waitForFrames(began)
			if err != nil {
				return nil, err
			}

			fromAck.add(shiftTimes(delays, began, acknowledged))
			fromAnnouncement.add(shiftTimes(delays, began, announced))

			delays, err = floorServer.write(floorViewers, viewers.lastFrame())
			if err != nil {
				return nil, err
			}

			floorTimes.add(delays)
		}
	}

	label := func(suffix string) string {
		return fmt.Sprintf("a result on every screen, %d clients, %s", screenCount, suffix)
	}
	return []Figure{
		compareToFloor(
			label("from its announcement, p50"), "ms", "", "floor: a loop writing the same prepared frame to as many sockets",
			floorTimes.p50, fromAnnouncement.p50,
		),
		compareToFloor(label("from its announcement, p99"), "ms", "<= 1.5 x the floor", "",
			floorTimes.p99, fromAnnouncement.p99),
		compareToFloor(label("from the command acknowledged, p50"), "ms", "", "", floorTimes.p50, fromAck.p50),
		compareToFloor(label("from the command acknowledged, p99"), "ms", "<= 1.5 x the floor", "",
			floorTimes.p99, fromAck.p99),
	}, nil
}

// screenTimes holds, for each closed vote, the median and the 99th percentile of the clients' delays in ms.
type screenTimes struct{ p50, p99 []float64 }

func (s *screenTimes) add(delays []float64) {
	s.p50, s.p99 = append(s.p50, median(delays)), append(s.p99, percentile(delays, 0.99))
}

// shiftTimes takes delays in ms that were measured from oldStart, and returns them as if measured from the later
// newStart. No result is negative.
func shiftTimes(delays []float64, oldStart, newStart time.Time) []float64 {
	shifted := slices.Clone(delays)
	for i := range shifted {
		shifted[i] = max(0, shifted[i]-millisecondsBetween(oldStart, newStart))
	}
	return shifted
}

// rawServer is a minimal server that only accepts WebSockets and writes to them. benchScreens compares Tavolo with it.
type rawServer struct {
	url    string
	server *httptest.Server
	mu     sync.Mutex
	conns  []*websocket.Conn
}

func startRawServer() *rawServer {
	r := &rawServer{}
	r.server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		conn, err := (&websocket.Upgrader{}).Upgrade(w, req, nil)
		if err != nil {
			return
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		r.conns = append(r.conns, conn)
	}))

	r.url = "ws" + strings.TrimPrefix(r.server.URL, "http")
	return r
}

func (r *rawServer) close() {
	for _, conn := range r.conns {
		_ = conn.Close()
	}
	r.server.Close()
}

// write sends the frame to every socket, and returns how long it took to reach each, in ms.
func (r *rawServer) write(viewers *crowd, frame []byte) ([]float64, error) {
	// Wait until all connections are in r.conns. A client can finish its handshake just before the handler stores it.
	missing := waitForAll(&r.mu, screenCount, func(i int) bool { return i < len(r.conns) })
	if missing > 0 {
		return nil, errors.New("the comparison server did not accept all WebSocket connections in time")
	}

	prepared, err := websocket.NewPreparedMessage(websocket.TextMessage, frame)
	if err != nil {
		return nil, err
	}

	time.Sleep(pauseBeforeResult)
	viewers.resetFrames()
	began := time.Now()

	for _, conn := range r.conns {
		if err := conn.WritePreparedMessage(prepared); err != nil {
			return nil, err
		}
	}

	return viewers.waitForFrames(began)
}

// closeVote opens a vote, waits until all viewers have received it, and closes it. It returns three times: when the
// closing command was sent, when it was acknowledged, and when the views service announced the result.
func (r *Room) closeVote(
	ctx context.Context, viewers *crowd,
) (began, acknowledged, announced time.Time, err error) {
	id, _, err := r.openVote(ctx)
	if err != nil {
		return began, acknowledged, announced, err
	}

	viewers.waitUntilQuiet()
	for len(r.announcements) > 0 { // discard earlier announcements
		<-r.announcements
	}

	viewers.resetFrames()
	began = time.Now()
	sequence, err := r.closeVoting(ctx, id)
	acknowledged = time.Now()

	if err != nil {
		return began, acknowledged, announced, err
	}

	timeout := time.After(benchTimeout)
	for {
		select {
		case a := <-r.announcements:
			if a.sequence >= sequence {
				return began, acknowledged, a.receivedAt, nil
			}
		case <-timeout:
			return began, acknowledged, announced,
				errors.New("timed out waiting for the views service to announce the vote's result")
		}
	}
}
