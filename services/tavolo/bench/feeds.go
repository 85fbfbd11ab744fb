package bench

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"tavolo/pkg/bus"
	commandv1 "tavolo/proto/tavolo/command/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/rpc"
)

// eventReaders is the number of readers.
var eventReaders = 50

// benchFeeds measures how soon associations receive a decision: fifty readers of server-sent events follow the real
// program, a vote closes, and the clock runs from the acknowledgement of that command until each reader has the
// entry. In between lie the transaction of the views, the durable number of the entry, and one query to feeds per
// reader. The floor is a loop that writes the same bytes to as many streams.
func benchFeeds(ctx context.Context, p Program, dir string, rounds int, progress io.Writer) ([]Figure, error) {
	h, err := p.Start(ctx, filepath.Join(dir, "feeds"), progress)
	if err != nil {
		return nil, err
	}
	figures, err := measureFeeds(ctx, h, rounds)
	return figures, errors.Join(err, h.Close())
}

func measureFeeds(ctx context.Context, h Node, rounds int) ([]Figure, error) {
	room, err := OpenRoom(ctx, h)
	if err != nil {
		return nil, err
	}

	if _, err := room.Send(ctx, &commandv1.Command{Of: &commandv1.Command_SetPublication{
		SetPublication: &commandv1.SetPublication{Workspace: room.Workspace, Initiative: "csm-orari", Public: true},
	}}); err != nil {
		return nil, err
	}

	ours, err := followEvents(ctx, "http://"+h.Address()+"/v1/feeds/events", func() (string, error) {
		return benchToken(ctx, h)
	})
	if err != nil {
		return nil, err
	}
	defer ours.close()

	floor := openStreams()
	defer floor.Close()

	theirs, err := followEvents(ctx, floor.URL, func() (string, error) { return "", nil })
	if err != nil {
		return nil, err
	}
	defer theirs.close()

	const released = 4 // decisions in the example minutes
	if _, err := ours.waitForEvents(released, time.Now()); err != nil {
		return nil, err
	}

	var f, o screenTimes
	for n := range rounds * results {
		acknowledged, err := room.timeClose(ctx)
		if err != nil {
			return nil, err
		}

		took, err := ours.waitForEvents(released+n+1, acknowledged)
		if err != nil {
			return nil, err
		}

		o.add(took)
		began := time.Now()
		floor.write(ours.last())

		if took, err = theirs.waitForEvents(n+1, began); err != nil {
			return nil, err
		}

		f.add(took)
	}

	what := fmt.Sprintf("a decision at %d readers of events, from the command acknowledged, ", eventReaders)
	return []Figure{
		pair(what+"p50", "ms", "", "floor: a loop writing the same bytes to as many streams", f.half, o.half),
		pair(what+"p99", "ms", "", "", f.most, o.most),
	}, nil
}

// benchToken subscribes to all feeds and returns the token of the subscription.
func benchToken(ctx context.Context, h Node) (string, error) {
	nc, err := h.Dial(bus.Gateway)
	if err != nil {
		return "", err
	}
	defer nc.Close()
	token, hash := rpc.NewInvitation()
	return token, bus.Request(ctx, nc, "feeds.subscribe", &feedv1.SubscribeRequest{Token: hash}, &feedv1.Subscription{})
}

// timeClose opens a vote, closes it, and returns when the close was acknowledged.
func (r *Room) timeClose(ctx context.Context) (acknowledged time.Time, err error) {
	id, _, err := r.openVote(ctx)
	if err != nil {
		return acknowledged, err
	}

	for len(r.announced) > 0 { // this benchmark does not use the announcements
		<-r.announced
	}

	time.Sleep(pauseBeforeResult)
	_, err = r.Send(ctx, &commandv1.Command{Of: &commandv1.Command_CloseVoting{
		CloseVoting: &commandv1.CloseVoting{Workspace: r.Workspace, Decision: id},
	}})

	return time.Now(), err
}

// streams are the event readers, with the number of events and the time of the last one for each.
type streams struct {
	cancel  context.CancelFunc
	reading sync.WaitGroup

	mu    sync.Mutex
	count []int
	at    []time.Time
	event []byte
}

func followEvents(ctx context.Context, url string, token func() (string, error)) (*streams, error) {
	ctx, cancel := context.WithCancel(ctx)
	s := &streams{cancel: cancel, count: make([]int, eventReaders), at: make([]time.Time, eventReaders)}
	client := &http.Client{Transport: &http.Transport{}}
	for i := range eventReaders {
		r, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
		if err != nil {
			return nil, err
		}

		secret, err := token()
		if err != nil {
			return nil, err
		}

		r.Header.Set("Authorization", "Bearer "+secret)
		answer, err := client.Do(r)
		if err != nil {
			return nil, err
		}

		if answer.StatusCode != http.StatusOK {
			return nil, fmt.Errorf("a stream of events: %s", answer.Status)
		}

		s.reading.Go(func() {
			defer func() { _ = answer.Body.Close() }()
			s.read(i, answer.Body)
		})
	}

	return s, nil
}

func (s *streams) read(i int, from io.Reader) {
	lines := bufio.NewReaderSize(from, 1<<20)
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
		s.count[i]++

		s.at[i] = now
		if i == 0 {
			s.event = line
		}

		s.mu.Unlock()
	}
}

// waitForEvents waits until every reader has n events, and returns how long after since each received its last one, in
// ms.
func (s *streams) waitForEvents(n int, since time.Time) ([]float64, error) {
	took := make([]float64, eventReaders)
	for end := time.Now().Add(benchTimeout); ; time.Sleep(time.Millisecond) {
		s.mu.Lock()
		missing := 0
		for i, count := range s.count {
			if count < n {
				missing++
			}
			took[i] = max(0, float64(s.at[i].Sub(since).Microseconds())/1000)
		}

		s.mu.Unlock()

		if missing == 0 {
			return took, nil
		}
		if time.Now().After(end) {
			return nil, fmt.Errorf("%d of %d readers did not get event %d within %s", missing, eventReaders, n, benchTimeout)
		}
	}
}

func (s *streams) last() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return string(s.event)
}

func (s *streams) close() {
	s.cancel()
	s.reading.Wait()
}

// streamServer is the floor: it accepts streams and writes to them.
type streamServer struct {
	*httptest.Server
	mu sync.Mutex
	to []http.ResponseWriter
}

func openStreams() *streamServer {
	s := &streamServer{}
	s.Server = httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/event-stream")
		_ = http.NewResponseController(w).Flush() // if the reader is gone, have reports that it received nothing
		s.mu.Lock()
		s.to = append(s.to, w)
		s.mu.Unlock()
		<-r.Context().Done()
	}))

	return s
}

func (s *streamServer) write(event string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, w := range s.to {
		_, _ = io.WriteString(w, strings.TrimRight(event, "\n")+"\n\n")
		_ = http.NewResponseController(w).Flush()
	}
}
