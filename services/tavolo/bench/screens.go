package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"
	"github.com/gorilla/websocket"
	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/sealing"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	// screens is how many clients follow the session.
	screens = 2000
	// results is how many votes are closed per round, and how many frames the floor writes.
	results = 5
)

const (
	// pauseBeforeResult is a pause before a result, longer than the shortest interval between two pushes of a document
	// by the gateway.
	pauseBeforeResult = 50 * time.Millisecond
	// quietPeriod is how long all screens must have received nothing before a result is sent: several times the delay
	// between a command and its push.
	quietPeriod = 300 * time.Millisecond
	// benchTimeout is how long a benchmark waits for all screens.
	benchTimeout = 30 * time.Second
)

// benchScreens measures how soon a result reaches every screen: 2,000 sockets follow one session of the real program,
// a vote closes, and the clock runs until each of them has the outcome. The floor is a loop that writes the same
// bytes, prepared once, to as many sockets. In both cases the screens share this process and its processors with the
// server.
func benchScreens(ctx context.Context, p Program, dir string, rounds int, progress io.Writer) ([]Figure, error) {
	h, err := p.Start(ctx, filepath.Join(dir, "screens"), progress)
	if err != nil {
		return nil, err
	}
	figures, err := measureScreens(ctx, h, rounds)
	return figures, errors.Join(err, h.Close())
}

func measureScreens(ctx context.Context, h Node, rounds int) ([]Figure, error) {
	room, err := OpenRoom(ctx, h)
	if err != nil {
		return nil, err
	}

	raw, err := openRaw()
	if err != nil {
		return nil, err
	}
	defer raw.close()

	floor, err := newCrowd(ctx, screens, raw.url, nil, "")
	if err != nil {
		return nil, err
	}
	defer floor.close()

	// The screens use the operator's token. The gateway authorizes a client only when it subscribes, so this does not
	// change the figures.
	wish := fmt.Sprintf(`{"subscribe":{"workspace":%q,"topic":"session:%s"}}`, room.Workspace, room.Session)
	token, err := h.Token()
	if err != nil {
		return nil, err
	}

	ours, err := newCrowd(
		ctx, screens, "ws://"+h.Address()+"/v1/live", http.Header{"Authorization": {"Bearer " + token}}, wish,
	)
	if err != nil {
		return nil, err
	}
	defer ours.close()

	if _, err := ours.waitForFrames(time.Now()); err != nil { // the snapshots
		return nil, err
	}

	var f, ack, told screenTimes
	for range rounds {
		for range results {
			began, acknowledged, announced, err := room.closeVote(ctx, ours)
			if err != nil {
				return nil, err
			}

			took, err := ours.waitForFrames(began)
			if err != nil {
				return nil, err
			}

			ack.add(since(took, began, acknowledged))
			told.add(since(took, began, announced))

			took, err = raw.write(floor, ours.last())
			if err != nil {
				return nil, err
			}

			f.add(took)
		}
	}

	what := func(s string) string { return fmt.Sprintf("a result on every screen, %d clients, %s", screens, s) }
	return []Figure{
		pair(
			what("from its announcement, p50"), "ms", "", "floor: a loop writing the same prepared frame to as many sockets",
			f.half, told.half,
		),
		pair(what("from its announcement, p99"), "ms", "<= 1.5 x the floor", "", f.most, told.most),
		pair(what("from the command acknowledged, p50"), "ms", "", "", f.half, ack.half),
		pair(what("from the command acknowledged, p99"), "ms", "<= 1.5 x the floor", "", f.most, ack.most),
	}, nil
}

// screenTimes holds the median and the 99th percentile of each result, in ms.
type screenTimes struct{ half, most []float64 }

func (s *screenTimes) add(took []float64) {
	s.half, s.most = append(s.half, median(took)), append(s.most, percentile(took, 0.99))
}

// since converts times that were measured from one instant to times from a later one.
func since(took []float64, from, to time.Time) []float64 {
	moved := slices.Clone(took)
	for i := range moved {
		moved[i] = max(0, moved[i]-float64(to.Sub(from).Microseconds())/1000)
	}
	return moved
}

// crowd is a set of screens that follow one document. It does not look for a sequence in the frames: the gateway may
// read a document just before the last change is announced, and then no frame ever names that sequence.
type crowd struct {
	conns   []*websocket.Conn
	reading sync.WaitGroup

	mu     sync.Mutex
	at     []time.Time // by screen: when the first frame since expect came; zero: none has
	latest time.Time   // when any screen last received a frame
	frame  []byte      // the last frame of the first screen
}

// sequenceMark occurs in every frame about a document.
var sequenceMark = []byte(`"sequence":`)

func newCrowd(ctx context.Context, screens int, url string, header http.Header, wish string) (*crowd, error) {
	c := &crowd{at: make([]time.Time, screens)}
	for i := range screens {
		conn, answer, err := websocket.DefaultDialer.DialContext(ctx, url, header)
		if err != nil {
			c.close()
			return nil, fmt.Errorf("screen %d of %d: %w (each needs two open files)", i+1, screens, err)
		}

		_ = answer.Body.Close()
		c.conns = append(c.conns, conn)
		if wish != "" {
			if err := conn.WriteMessage(websocket.TextMessage, []byte(wish)); err != nil {
				c.close()
				return nil, err
			}
		}

		c.reading.Go(func() { c.read(i, conn) })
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
			continue // an error, or a message about something else: arrived times out if no document follows
		}

		c.mu.Lock()
		if c.at[i].IsZero() {
			c.at[i] = now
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
	c.at = make([]time.Time, len(c.at))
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

// waitForFrames waits until every screen has received a frame since expect, and returns how long after began each took,
// in ms.
func (c *crowd) waitForFrames(began time.Time) ([]float64, error) {
	took := make([]float64, len(c.conns))
	for end := time.Now().Add(benchTimeout); ; time.Sleep(time.Millisecond) {
		c.mu.Lock()
		missing := 0
		for i, at := range c.at {
			if at.IsZero() {
				missing++
			}
			took[i] = float64(at.Sub(began).Microseconds()) / 1000
		}

		c.mu.Unlock()

		if missing == 0 {
			return took, nil
		}
		if time.Now().After(end) {
			return nil, fmt.Errorf("%d of %d screens got nothing within %s", missing, len(took), benchTimeout)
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

// rawServer is the floor: it accepts sockets and writes to them.
type rawServer struct {
	url    string
	server *httptest.Server
	mu     sync.Mutex
	conns  []*websocket.Conn
}

func openRaw() (*rawServer, error) {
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
	return r, nil
}

func (r *rawServer) close() {
	for _, conn := range r.conns {
		_ = conn.Close()
	}
	r.server.Close()
}

// write sends the frame to every socket, and returns how long it took to reach each, in ms.
func (r *rawServer) write(to *crowd, frame []byte) ([]float64, error) {
	// A handler may store its connection a little after the client has it.
	for end := time.Now().Add(benchTimeout); ; time.Sleep(time.Millisecond) {
		r.mu.Lock()
		all := len(r.conns) == screens
		r.mu.Unlock()
		if all {
			break
		}
		if time.Now().After(end) {
			return nil, errors.New("the floor has too few sockets")
		}
	}

	prepared, err := websocket.NewPreparedMessage(websocket.TextMessage, frame)
	if err != nil {
		return nil, err
	}

	time.Sleep(pauseBeforeResult)
	to.resetFrames()
	began := time.Now()

	for _, conn := range r.conns {
		if err := conn.WritePreparedMessage(prepared); err != nil {
			return nil, err
		}
	}

	return to.waitForFrames(began)
}

// Room is an open session with its participants.
type Room struct {
	Workspace, Session, Item string
	People                   []string
	Ledger                   *nats.Conn // the operator's connection
	announced                chan announcement
	Votes                    int
}

type announcement struct {
	sequence uint64
	at       time.Time
}

// OpenRoom records the example minutes and opens the next session of their group.
func OpenRoom(ctx context.Context, h Node) (*Room, error) {
	if err := h.RecordExamples(ctx); err != nil {
		return nil, err
	}

	r := &Room{
		Workspace: "dsm-esempio", Session: "csm-orari:2026-06-11", Item: "csm-orari:porta",
		announced: make(chan announcement, 1024),
	}

	var err error
	if r.Ledger, err = h.Dial(bus.Operator); err != nil {
		return nil, err
	}

	listener, err := h.Dial(bus.Gateway)
	if err != nil {
		return nil, err
	}

	if _, err := listener.Subscribe("changed."+r.Workspace+".>", func(m *nats.Msg) {
		now := time.Now()
		if sequence, err := strconv.ParseUint(string(m.Data), 10, 64); err == nil {
			r.announced <- announcement{sequence, now}
		}
	}); err != nil {
		return nil, err
	}

	if err := listener.Flush(); err != nil { // the server has the subscription before the first announcement
		return nil, err
	}

	view := &apiv1.InitiativeView{}
	if err := bus.Request(
		ctx, r.Ledger, "query.get_initiative", &apiv1.GetInitiativeRequest{Workspace: r.Workspace, Initiative: "csm-orari"},
		view,
	); err != nil {
		return nil, err
	}

	var seats []*eventv1.ParticipantSeated
	for _, p := range view.Participants {
		r.People = append(r.People, p.Participant)
		seats = append(seats, &eventv1.ParticipantSeated{Participant: p.Participant})
	}

	last := uint64(0)
	for _, c := range []*commandv1.Command{
		{Of: &commandv1.Command_PrepareSession{PrepareSession: &commandv1.PrepareSession{
			Workspace: r.Workspace, Session: r.Session, Kind: eventv1.SessionKind_SESSION_KIND_MEETING,
			Title: clearText("Quinto incontro"),
		}}},
		{Of: &commandv1.Command_OpenSession{OpenSession: &commandv1.OpenSession{Workspace: r.Workspace, Session: r.Session}}},
		{Of: &commandv1.Command_SeatParticipants{SeatParticipants: &commandv1.SeatParticipants{
			Workspace: r.Workspace, Session: r.Session, Seats: seats,
		}}},
		{Of: &commandv1.Command_ProposeItem{ProposeItem: &commandv1.ProposeItem{
			Workspace: r.Workspace, Item: r.Item, Title: clearText("La porta sul retro"),
		}}},
		{Of: &commandv1.Command_AdmitItem{AdmitItem: &commandv1.AdmitItem{
			Workspace: r.Workspace, Item: r.Item, Reason: clearText("Riguarda tutti."),
		}}},
		{Of: &commandv1.Command_SetAgenda{SetAgenda: &commandv1.SetAgenda{
			Workspace: r.Workspace, Session: r.Session, Items: []string{r.Item},
		}}},
	} {
		if last, err = r.Send(ctx, c); err != nil {
			return nil, err
		}
	}

	// A screen that asks before the views know the session is refused, and would wait in vain.
	ask := &apiv1.GetSessionRequest{Workspace: r.Workspace, Session: r.Session, AtLeastSequence: last}
	return r, bus.Request(ctx, r.Ledger, "query.get_session", ask, &apiv1.SessionView{})
}

func clearText(text string) *commandv1.Text {
	return &commandv1.Text{Form: &commandv1.Text_Clear{Clear: text}}
}

// Send records a command as the operator and returns the sequence in its receipt.
func (r *Room) Send(ctx context.Context, c *commandv1.Command) (uint64, error) {
	c.Id = uuid.Must(uuid.NewV7()).String()
	if err := sealing.Seal(ctx, r.Ledger, r.Workspace, c); err != nil {
		return 0, err
	}

	receipt := &commandv1.Receipt{}
	err := bus.Request(
		ctx, r.Ledger, "cmd."+r.Workspace, &commandv1.CommandBatch{Commands: []*commandv1.Command{c}}, receipt,
	)

	return receipt.Sequence, err
}

// openVote opens a vote and casts the ballots of all participants.
func (r *Room) openVote(ctx context.Context) (id string, sequence uint64, err error) {
	r.Votes++
	id = r.Session + ":d" + strconv.Itoa(r.Votes)
	var electors []*eventv1.Elector
	var ballots []*eventv1.BallotCast

	for i, p := range r.People {
		electors = append(electors, &eventv1.Elector{
			Participant: p, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true,
		})
		ballots = append(ballots, &eventv1.BallotCast{Participant: p, Choice: eventv1.Choice(1 + i%2)})
	}

	charter := &eventv1.Charter{Rule: &eventv1.Rule{
		Method: eventv1.Method_METHOD_MAJORITY, Base: eventv1.Base_BASE_CAST, Tie: eventv1.Tie_TIE_STATUS_QUO,
	}}
	for _, c := range []*commandv1.Command{
		{Of: &commandv1.Command_PoseDecision{PoseDecision: &commandv1.PoseDecision{
			Workspace: r.Workspace, Decision: id, Item: r.Item, Question: clearText("Tenere aperta la porta sul retro?"),
		}}},
		{Of: &commandv1.Command_WriteCharter{WriteCharter: &commandv1.WriteCharter{
			Workspace: r.Workspace, Decision: id, Charter: charter,
		}}},
		{Of: &commandv1.Command_OpenVoting{OpenVoting: &commandv1.OpenVoting{
			Workspace: r.Workspace, Decision: id, Electors: electors,
		}}},
		{Of: &commandv1.Command_CastBallots{CastBallots: &commandv1.CastBallots{
			Workspace: r.Workspace, Decision: id, Ballots: ballots,
		}}},
	} {
		if sequence, err = r.Send(ctx, c); err != nil {
			return id, 0, err
		}
	}

	return id, sequence, nil
}

// closeVote opens a vote, waits until every screen shows it, and closes it. announced is when the views announced the
// result.
func (r *Room) closeVote(ctx context.Context, on *crowd) (began, acknowledged, announced time.Time, err error) {
	id, _, err := r.openVote(ctx)
	if err != nil {
		return began, acknowledged, announced, err
	}

	on.waitUntilQuiet()
	for len(r.announced) > 0 {
		<-r.announced
	}

	on.resetFrames()
	began = time.Now()
	sequence, err := r.Send(ctx, &commandv1.Command{Of: &commandv1.Command_CloseVoting{
		CloseVoting: &commandv1.CloseVoting{Workspace: r.Workspace, Decision: id},
	}})
	acknowledged = time.Now()

	if err != nil {
		return began, acknowledged, announced, err
	}

	for end := time.After(benchTimeout); ; {
		select {
		case a := <-r.announced:
			if a.sequence >= sequence {
				return began, acknowledged, a.at, nil
			}
		case <-end:
			return began, acknowledged, announced, errors.New("the close of a vote was not announced")
		}
	}
}
