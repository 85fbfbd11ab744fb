package clerk_test

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"go.uber.org/goleak"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/eventlog"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/clerk"
	"tavolo/services/ledger"
)

// The tests use a real server with its users' permissions, a real ledger that a test can stop, and access to the
// log.

func TestMain(m *testing.M) {
	if os.Getenv(childURL) != "" {
		child()
	}
	goleak.VerifyTestMain(m)
}

// patience is the timeout for expected events.
const patience = time.Minute

// retryWithMoreTime runs a test that must do something before a deadline. try sets the deadline after the duration within, and
// reports whether it was fast enough. If not, retryWithMoreTime repeats it with twice the time.
func retryWithMoreTime(t *testing.T, try func(within time.Duration) bool) {
	t.Helper()
	for within := 2 * time.Second; !try(within); within *= 2 {
		if within > patience {
			t.Fatalf("not done within %v", within)
		}
	}
}

func passed(deadline time.Time) bool { return !time.Now().Before(deadline) }

type world struct {
	*testing.T
	server   *bus.Server
	operator *nats.Conn
	log      *eventlog.Log
	timers   jetstream.Stream // as the clerk sees it; see timerStream
	logged   *logBuffer
}

func open(t *testing.T, o bus.Options) *world {
	t.Helper()

	if o.StoreDir == "" {
		o.StoreDir, o.Temporary = t.TempDir(), true
	}

	server, err := bus.Start(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Shutdown)

	w := &world{T: t, server: server, logged: &logBuffer{}}
	w.operator = w.connect(bus.Operator)
	if w.log, err = eventlog.New(w.operator); err != nil {
		t.Fatal(err)
	}

	return w
}

func (w *world) connect(service string) *nats.Conn {
	w.Helper()
	nc, err := w.server.Connect(service)
	if err != nil {
		w.Fatal(err)
	}
	return nc
}

// ledger starts a ledger that runs until stop or the end of the test.
func (w *world) ledger() (stop func()) {
	w.Helper()
	l, err := ledger.Start(ledger.Options{Conn: w.connect(bus.Ledger), Version: "0.0.1", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		w.Fatal(err)
	}

	stop = sync.OnceFunc(l.Stop)
	w.Cleanup(stop)

	return stop
}

// clerk starts a clerk that runs until stop or the end of the test.
func (w *world) clerk(clock func() time.Time) (stop func()) {
	w.Helper()
	c, err := clerk.Start(w.Context(), clerk.Options{Conn: w.connect(bus.Clerk), Logger: w.logged.logger(), Clock: clock})
	if err != nil {
		w.Fatal(err)
	}
	w.Cleanup(c.Stop)
	return c.Stop
}

// timerStream returns the timer stream, which a clerk must have created.
func (w *world) timerStream() jetstream.Stream {
	w.Helper()
	if w.timers == nil {
		js, err := jetstream.New(w.connect(bus.Clerk))
		if err != nil {
			w.Fatal(err)
		}
		if w.timers, err = js.Stream(w.Context(), "TIMERS"); err != nil {
			w.Fatal(err)
		}
	}

	return w.timers
}

// timerSequence returns the sequence of the message on a subject of TIMERS, or 0 if there is none.
func (w *world) timerSequence(subject string) uint64 {
	w.Helper()
	m, err := w.timerStream().GetLastMsgForSubject(w.Context(), subject)
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return 0
	}

	if err != nil {
		w.Fatal(err)
	}

	return m.Sequence
}

// put writes a message into TIMERS with the clerk's permissions.
func (w *world) put(subject, body string) {
	w.Helper()
	js, err := jetstream.New(w.connect(bus.Clerk))
	if err != nil {
		w.Fatal(err)
	}

	if _, err := js.Publish(w.Context(), subject, []byte(body)); err != nil {
		w.Fatal(err)
	}
}

// dueConsumer returns the state of the consumer of due timers.
func (w *world) dueConsumer() *jetstream.ConsumerInfo {
	w.Helper()
	c, err := w.timerStream().Consumer(w.Context(), "clerk")
	if err != nil {
		w.Fatal(err)
	}
	return c.CachedInfo()
}

// until waits for a condition.
func (w *world) until(what string, holds func() bool) {
	w.Helper()
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()

	late := time.After(patience)
	for !holds() {
		select {
		case <-tick.C:
		case <-late:
			w.Fatalf("waited %v in vain: %s\n%s", patience, what, w.logged)
		}
	}
}

func (w *world) send(ws string, bodies ...any) error {
	batch := &commandv1.CommandBatch{}
	for _, b := range bodies {
		batch.Commands = append(batch.Commands, command(b))
	}
	return bus.Request(context.Background(), w.operator, "cmd."+ws, batch, &commandv1.Receipt{})
}

func (w *world) must(ws string, bodies ...any) {
	w.Helper()
	if err := w.send(ws, bodies...); err != nil {
		w.Fatal(err)
	}
}

// command wraps a body in a command. It returns a complete command unchanged.
func command(body any) *commandv1.Command {
	if whole, ok := body.(*commandv1.Command); ok {
		return whole
	}

	c := &commandv1.Command{Id: uuid.Must(uuid.NewV7()).String(), Actor: &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}, Correlation: "a-correlation"}
	m := c.ProtoReflect()
	b := body.(proto.Message).ProtoReflect()
	fields := m.Descriptor().Oneofs().ByName("of").Fields()

	for i := range fields.Len() {
		if fields.Get(i).Message() == b.Descriptor() {
			m.Set(fields.Get(i), m.NewField(fields.Get(i)))
			proto.Merge(m.Mutable(fields.Get(i)).Message().Interface(), b.Interface())
		}
	}

	return c
}

// foundWorkspace creates a workspace in which two people can vote.
func (w *world) foundWorkspace(ws string) {
	w.Helper()
	w.must(ws,
		&commandv1.FoundWorkspace{Workspace: ws, Region: "Lazio"},
		&commandv1.OpenInitiative{Workspace: ws, Initiative: "a"},
		&commandv1.EnrolParticipants{Workspace: ws, Initiative: "a", Enrolments: []*commandv1.Enrolment{
			{Participant: "p1", Constituency: "user"}, {Participant: "p2", Constituency: "professional"}}},
		&commandv1.PrepareSession{Workspace: ws, Session: "a:1"},
		&commandv1.ProposeItem{Workspace: ws, Item: "a:i"},
	)
}

// openVoteCommands returns the commands that open a vote. A zero closesAt means no deadline.
func openVoteCommands(ws, decision string, closesAt time.Time) []any {
	o := &commandv1.OpenVoting{Workspace: ws, Decision: decision}
	for _, p := range []string{"p1", "p2"} {
		o.Electors = append(o.Electors, &eventv1.Elector{Participant: p, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Present: true})
	}

	if !closesAt.IsZero() {
		o.ClosesAt = timestamppb.New(closesAt)
	}

	return []any{
		&commandv1.PoseDecision{Workspace: ws, Decision: decision, Item: "a:i"},
		&commandv1.WriteCharter{Workspace: ws, Decision: decision, Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}}},
		o,
	}
}

// vote opens votes and casts one ballot in favour in each, all in one batch.
func (w *world) vote(ws string, closesAt time.Time, decisions ...string) {
	w.Helper()
	var all []any
	for _, d := range decisions {
		all = append(append(all, openVoteCommands(ws, d, closesAt)...), ballot(ws, d))
	}
	w.must(ws, all...)
}

func ballot(ws, decision string) *commandv1.CastBallots {
	return &commandv1.CastBallots{Workspace: ws, Decision: decision, Ballots: []*eventv1.BallotCast{{Participant: "p1", Choice: eventv1.Choice_CHOICE_FOR}}}
}

// reopen returns a correction that opens a decision again with another deadline. more are further commands of the
// correction.
func reopen(ws, decision string, closesAt time.Time, more ...any) *commandv1.CorrectDecision {
	c := &commandv1.CorrectDecision{Workspace: ws, Decision: decision, Reason: &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{KeyId: []byte("key-of-16-bytes!"), Version: 1, Ciphertext: []byte("words")}}}}
	for _, s := range append(openVoteCommands(ws, decision, closesAt), more...) {
		c.Steps = append(c.Steps, command(s))
	}
	return c
}

// closing is a commit that closed a vote.
type closing struct {
	*eventv1.Commit
	event *eventv1.VotingClosed
}

// closings returns the commits that closed a vote, in order.
func (w *world) closings(ws, decision string) (all []closing) {
	w.Helper()
	commits, err := w.log.Load(context.Background(), ws, "decision", decision, 0)
	if err != nil {
		w.Fatal(err)
	}

	for _, r := range commits {
		for _, e := range r.Commit.Events {
			if c := e.GetVotingClosed(); c != nil {
				all = append(all, closing{r.Commit, c})
			}
		}
	}

	return all
}

func (w *world) closed(ws, decision string) func() bool {
	return func() bool { return len(w.closings(ws, decision)) > 0 }
}

// wantOnce checks that the clerk closed a vote exactly once, and not before its deadline.
func (w *world) wantOnce(ws, decision string, closesAt time.Time) {
	w.Helper()
	all := w.closings(ws, decision)
	if len(all) != 1 {
		w.Fatalf("closed %d times, want once", len(all))
	}

	c := all[0]
	if at := c.RecordedAt.AsTime(); at.Before(closesAt) {
		w.Errorf("closed %v before its deadline", closesAt.Sub(at))
	}
	if !c.event.ByDeadline || c.Actor.GetCapacity() != eventv1.Capacity_CAPACITY_CLERK {
		w.Errorf("not closed by the clerk: %v", c.Commit)
	}
}

func (w *world) wantNoTimer(decision string) {
	w.Helper()
	for _, kind := range []string{"timer.at.dsm.", "timer.due.dsm."} {
		if w.timerSequence(kind+decision) > 0 {
			w.Errorf("there is a %s%s", kind, decision)
		}
	}
}

func wantCode(t *testing.T, err error, code string) {
	t.Helper()
	if !errors.Is(err, decider.Refuse(code)) {
		t.Errorf("got %v, want %s", err, code)
	}
}

// logBuffer collects the log output.
type logBuffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (s *logBuffer) Write(b []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.Write(b)
}

func (s *logBuffer) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.String()
}

func (s *logBuffer) contains(text string) func() bool {
	return func() bool { return strings.Contains(s.String(), text) }
}

func (s *logBuffer) logger() *slog.Logger {
	return slog.New(slog.NewTextHandler(s, &slog.HandlerOptions{Level: slog.LevelDebug}))
}
