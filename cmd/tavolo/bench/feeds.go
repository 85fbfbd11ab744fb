package bench

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/feedcall"
	commandv1 "tavolo/proto/tavolo/command/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/rpc"
)

// feedClientCount is the number of clients that follow the feed.
var feedClientCount = 50

// benchFeeds measures how soon feed subscribers receive a decision as a server-sent event. It closes a vote, and times
// from the command's acknowledgement until each client has the event. That time includes the update of the read models,
// the durable write of the entry's number, and one request to the feeds service per client. The baseline (printed as
// "floor") is a server that only writes the same bytes to as many streams.
func benchFeeds(ctx context.Context, node Node, _ string, rounds int) ([]ResultRow, error) {
	meeting, err := OpenExampleMeeting(ctx, node)
	if err != nil {
		return nil, err
	}

	publish := &commandv1.SetPublication{
		Workspace: meeting.Workspace, Initiative: "csm-orari", Public: true, WithPast: true,
	}
	if _, err := meeting.Record(ctx, publish); err != nil {
		return nil, err
	}

	feedClients, err := followEvents(ctx, "http://"+node.Address()+"/v1/feeds/events", func() (string, error) {
		return subscribeToFeeds(ctx, node)
	})
	if err != nil {
		return nil, err
	}
	defer feedClients.close()

	baselineServer := startStreamServer()
	defer baselineServer.Close()

	baselineClients, err := followEvents(ctx, baselineServer.URL, func() (string, error) { return "", nil })
	if err != nil {
		return nil, err
	}
	defer baselineClients.close()

	const exampleDecisions = 4 // the decisions in the example data; each causes one event
	if _, err := feedClients.waitForEvents(exampleDecisions, time.Now()); err != nil {
		return nil, err
	}

	var baselineTimes, tavoloTimes clientDelays
	for votesBefore := range rounds * resultsPerRound {
		acknowledgedAt, err := meeting.holdAndCloseVote(ctx)
		if err != nil {
			return nil, err
		}

		delays, err := feedClients.waitForEvents(exampleDecisions+votesBefore+1, acknowledgedAt)
		if err != nil {
			return nil, err
		}

		tavoloTimes.add(delays)
		began := time.Now()
		baselineServer.write(feedClients.latestSampleEvent())

		if delays, err = baselineClients.waitForEvents(votesBefore+1, began); err != nil {
			return nil, err
		}

		baselineTimes.add(delays)
	}

	// The label says: time from the acknowledgement of the closing command until the feed clients have the decision.
	labelPrefix := fmt.Sprintf("a decision at %d readers of events, from the command acknowledged, ", feedClientCount)
	return []ResultRow{
		compareToBaseline(labelPrefix+"p50", "ms", "", "floor: a loop writing the same bytes to as many streams",
			baselineTimes.p50, tavoloTimes.p50),
		compareToBaseline(labelPrefix+"p99", "ms", "", "", baselineTimes.p99, tavoloTimes.p99),
	}, nil
}

func subscribeToFeeds(ctx context.Context, node Node) (string, error) {
	nc, err := node.Dial(bus.Gateway)
	if err != nil {
		return "", err
	}
	defer nc.Close()

	token, hash := rpc.NewInvitation() // any random secret with its hash will do
	_, err = bus.Call(ctx, nc, feedcall.Subscribe, &feedv1.SubscribeRequest{Token: hash})

	return token, err
}

func (r *Meeting) holdAndCloseVote(ctx context.Context) (acknowledgedAt time.Time, err error) {
	id, err := r.openVote(ctx)
	if err != nil {
		return acknowledgedAt, err
	}

	time.Sleep(pauseBeforeResult)
	_, err = r.closeVoting(ctx, id)

	return time.Now(), err
}

// eventStreams is a set of clients of server-sent events. For each client it records the number of events and the time
// of the last event.
type eventStreams struct {
	cancel    context.CancelFunc
	readLoops sync.WaitGroup // one goroutine per client

	mu          sync.Mutex
	eventCounts []int       // by client
	receivedAt  []time.Time // by client: when its latest event arrived
	sampleEvent []byte      // the latest event of client 0
}

func followEvents(ctx context.Context, url string, newToken func() (string, error)) (*eventStreams, error) {
	ctx, cancel := context.WithCancel(ctx)
	streams := &eventStreams{
		cancel: cancel, eventCounts: make([]int, feedClientCount), receivedAt: make([]time.Time, feedClientCount),
	}
	client := &http.Client{Transport: &http.Transport{}}
	for i := range feedClientCount {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
		if err != nil {
			return nil, err
		}

		token, err := newToken()
		if err != nil {
			return nil, err
		}

		request.Header.Set("Authorization", "Bearer "+token)
		response, err := client.Do(request)
		if err != nil {
			return nil, err
		}

		if response.StatusCode != http.StatusOK {
			return nil, fmt.Errorf("open event stream: %s", response.Status)
		}

		streams.readLoops.Go(func() {
			defer func() { _ = response.Body.Close() }()
			streams.read(i, response.Body)
		})
	}

	return streams, nil
}

func (s *eventStreams) read(i int, body io.Reader) {
	lines := bufio.NewReaderSize(body, 1<<20)
	for {
		line, err := lines.ReadBytes('\n')
		if err != nil {
			return
		}

		if !bytes.HasPrefix(line, []byte("data: ")) {
			continue
		}

		now := time.Now()
		s.mu.Lock()
		s.eventCounts[i]++
		s.receivedAt[i] = now
		if i == 0 {
			s.sampleEvent = line
		}
		s.mu.Unlock()
	}
}

func (s *eventStreams) waitForEvents(n int, start time.Time) ([]float64, error) {
	delays := make([]float64, feedClientCount)
	missing := waitForAll(&s.mu, feedClientCount, func(i int) bool {
		delays[i] = max(0, millisecondsBetween(start, s.receivedAt[i]))
		return s.eventCounts[i] >= n
	})
	if missing > 0 {
		return nil, fmt.Errorf("%d of %d feed clients did not get event %d in %s", missing, feedClientCount, n, benchTimeout)
	}
	return delays, nil
}

func (s *eventStreams) latestSampleEvent() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return string(s.sampleEvent)
}

func (s *eventStreams) close() {
	s.cancel()
	s.readLoops.Wait()
}

// streamServer is a minimal HTTP server that only keeps event streams open and writes to them. benchFeeds compares
// Tavolo with it.
type streamServer struct {
	*httptest.Server
	mu      sync.Mutex
	writers []http.ResponseWriter
}

func startStreamServer() *streamServer {
	s := &streamServer{}
	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/event-stream")
		_ = http.NewResponseController(w).Flush() // a lost client shows up later, as a timeout in waitForEvents
		s.mu.Lock()
		s.writers = append(s.writers, w)
		s.mu.Unlock()

		<-r.Context().Done()

		// The writer must not be in use when its handler returns.
		s.mu.Lock()
		defer s.mu.Unlock()
		s.writers = slices.DeleteFunc(s.writers, func(other http.ResponseWriter) bool { return other == w })
	}))

	return s
}

func (s *streamServer) write(event string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range s.writers {
		_, _ = io.WriteString(w, strings.TrimRight(event, "\n")+"\n\n")
		_ = http.NewResponseController(w).Flush()
	}
}
