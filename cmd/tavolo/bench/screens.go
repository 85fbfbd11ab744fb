package bench

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"time"

	"github.com/gorilla/websocket"
)

var (
	// wsClientCount is the number of WebSocket clients that follow the meeting.
	wsClientCount = 2000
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
	// benchTimeout is how long a benchmark waits for all clients.
	benchTimeout = 30 * time.Second
)

// benchBroadcast measures how soon the result of a vote reaches wsClientCount WebSocket clients. It times from
// sending the command that closes the vote, so it includes the sync of the log and the work of the views. The
// baseline (printed as "floor") is a server that only writes the same prepared frame to as many sockets. In both cases
// the clients share this process and its processors with the server.
func benchBroadcast(ctx context.Context, node Node, _ string, rounds int) ([]ResultRow, error) {
	meeting, err := OpenExampleMeeting(ctx, node)
	if err != nil {
		return nil, err
	}

	baselineServer := startBaselineWSServer()
	defer baselineServer.close()

	baselineClients, err := connectClients(ctx, wsClientCount, baselineServer.url, nil, nil)
	if err != nil {
		return nil, err
	}
	defer baselineClients.close()

	subscription := subscribeMessage(meeting.Workspace, "session:"+meeting.Session, wholeLists)
	tavoloClients, err := connectAsOperator(ctx, node, wsClientCount, subscription)
	if err != nil {
		return nil, err
	}
	defer tavoloClients.close()

	var baselineTimes, tavoloTimes clientDelays
	for range rounds {
		for range resultsPerRound {
			delays, err := meeting.timeVoteClose(ctx, tavoloClients)
			if err != nil {
				return nil, err
			}

			tavoloTimes.add(delays)

			delays, err = baselineServer.write(baselineClients, tavoloClients.latestSampleFrame())
			if err != nil {
				return nil, err
			}

			baselineTimes.add(delays)
		}
	}

	label := fmt.Sprintf("a result on every screen, %d clients, from the command that closes the vote, ", wsClientCount)
	return []ResultRow{
		compareToBaseline(label+"p50", "ms", "", "floor: a loop writing the same prepared frame to as many sockets",
			baselineTimes.p50, tavoloTimes.p50),
		compareToBaseline(label+"p99", "ms", "<= 1.5 x the floor", "", baselineTimes.p99, tavoloTimes.p99),
	}, nil
}

// clientDelays holds, for each closed vote, the median and the 99th percentile of the clients' delays in ms.
type clientDelays struct{ p50, p99 []float64 }

func (s *clientDelays) add(delays []float64) {
	s.p50, s.p99 = append(s.p50, median(delays)), append(s.p99, percentile(delays, 0.99))
}

// baselineWSServer is a minimal server that only accepts WebSockets and writes to them. benchBroadcast compares Tavolo
// with it.
type baselineWSServer struct {
	url    string
	server *httptest.Server
	mu     sync.Mutex
	conns  []*websocket.Conn
}

func startBaselineWSServer() *baselineWSServer {
	baseline := &baselineWSServer{}
	baseline.server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		conn, err := (&websocket.Upgrader{}).Upgrade(w, req, nil)
		if err != nil {
			return
		}
		baseline.mu.Lock()
		defer baseline.mu.Unlock()
		baseline.conns = append(baseline.conns, conn)
	}))

	baseline.url = "ws" + strings.TrimPrefix(baseline.server.URL, "http")
	return baseline
}

func (r *baselineWSServer) close() {
	for _, conn := range r.conns {
		_ = conn.Close()
	}
	r.server.Close()
}

func (r *baselineWSServer) write(clients *wsClientSet, frame []byte) ([]float64, error) {
	// Wait until all connections are in r.conns. A client can finish its handshake just before the handler stores it.
	missingCount := waitForAll(&r.mu, wsClientCount, func(i int) bool { return i < len(r.conns) })
	if missingCount > 0 {
		return nil, errors.New("the benchmark's baseline server did not accept all WebSocket connections in time")
	}

	prepared, err := websocket.NewPreparedMessage(websocket.TextMessage, frame)
	if err != nil {
		return nil, err
	}

	time.Sleep(pauseBeforeResult)
	clients.resetArrivalTimes()
	began := time.Now()

	for _, conn := range r.conns {
		if err := conn.WritePreparedMessage(prepared); err != nil {
			return nil, err
		}
	}

	return clients.waitForFrames(began)
}

// timeVoteClose returns each viewer's delay in ms, from sending the command that closes a vote.
func (r *Meeting) timeVoteClose(ctx context.Context, viewers *wsClientSet) ([]float64, error) {
	id, err := r.openVote(ctx)
	if err != nil {
		return nil, err
	}

	viewers.waitUntilQuiet()
	viewers.resetArrivalTimes()
	sentAt := time.Now()
	if _, err := r.closeVoting(ctx, id); err != nil {
		return nil, err
	}

	return viewers.waitForFrames(sentAt)
}
