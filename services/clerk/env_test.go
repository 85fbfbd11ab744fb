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
	"uuid"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"go.uber.org/goleak"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/ledgercall"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/domain/decider"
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
		runChildClerk()
	}
	goleak.VerifyTestMain(m)
}

// waitTimeout is the timeout for expected events.
const waitTimeout = time.Minute

// retryWithMoreTime runs a test that must do something before a deadline. try sets the deadline after the duration
// within, and reports whether it was fast enough. If not, retryWithMoreTime repeats it with twice the time.
func retryWithMoreTime(t *testing.T, try func(within time.Duration) bool) {
	t.Helper()
	for within := 2 * time.Second; !try(within); within *= 2 {
		if within > waitTimeout {
			t.Fatalf("the steps before the deadline took more than %v", within)
		}
	}
}

func passed(deadline time.Time) bool { return !time.Now().Before(deadline) }

type testEnv struct {
	*testing.T
	server   *natsserver.Server
	operator *nats.Conn
	log      *eventlog.Log
	timers   jetstream.Stream // as the clerk sees it; see timerStream
	output   *logBuffer
}

func newTestEnv(t *testing.T, options natsserver.Options) *testEnv {
	t.Helper()

	if options.StoreDir == "" {
		options.StoreDir, options.Temporary = t.TempDir(), true
	}

	server, err := natsserver.Start(options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Shutdown)

	env := &testEnv{T: t, server: server, output: &logBuffer{}}
	env.operator = env.connect(bus.Operator)
	if env.log, err = eventlog.New(env.operator); err != nil {
		t.Fatal(err)
	}

	return env
}

func (env *testEnv) connect(service string) *nats.Conn {
	env.Helper()
	nc, err := env.server.Connect(service)
	if err != nil {
		env.Fatal(err)
	}
	return nc
}

func (env *testEnv) startLedger() (stop func()) {
	env.Helper()
	l, err := ledger.Start(ledger.Options{Conn: env.connect(bus.Ledger), Version: "0.0.1", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		env.Fatal(err)
	}

	stop = sync.OnceFunc(l.Stop)
	env.Cleanup(stop)

	return stop
}

func (env *testEnv) startClerk(clock func() time.Time) (stop func()) {
	env.Helper()
	c, err := clerk.Start(env.Context(), clerk.Options{Conn: env.connect(bus.Clerk), Logger: env.output.logger(), Clock: clock})
	if err != nil {
		env.Fatal(err)
	}
	env.Cleanup(c.Stop)
	return c.Stop
}

func (env *testEnv) timerStream() jetstream.Stream {
	env.Helper()
	if env.timers == nil {
		js, err := jetstream.New(env.connect(bus.Clerk))
		if err != nil {
			env.Fatal(err)
		}
		if env.timers, err = js.Stream(env.Context(), "TIMERS"); err != nil {
			env.Fatal(err)
		}
	}

	return env.timers
}

// timerSequence returns the sequence of the message on a subject of TIMERS, or 0 if there is none.
func (env *testEnv) timerSequence(subject string) uint64 {
	env.Helper()
	m, err := env.timerStream().GetLastMsgForSubject(env.Context(), subject)
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return 0
	}

	if err != nil {
		env.Fatal(err)
	}

	return m.Sequence
}

// publishTimer writes a message into TIMERS with the clerk's permissions.
func (env *testEnv) publishTimer(subject, body string) {
	env.Helper()
	js, err := jetstream.New(env.connect(bus.Clerk))
	if err != nil {
		env.Fatal(err)
	}

	if _, err := js.Publish(env.Context(), subject, []byte(body)); err != nil {
		env.Fatal(err)
	}
}

func (env *testEnv) dueConsumer() *jetstream.ConsumerInfo {
	env.Helper()
	c, err := env.timerStream().Consumer(env.Context(), "clerk")
	if err != nil {
		env.Fatal(err)
	}
	return c.CachedInfo()
}

func (env *testEnv) waitUntil(what string, condition func() bool) {
	env.Helper()
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()

	timeout := time.After(waitTimeout)
	for !condition() {
		select {
		case <-tick.C:
		case <-timeout:
			env.Fatalf("timed out after %v waiting until %s\n%s", waitTimeout, what, env.output)
		}
	}
}

func (env *testEnv) send(ws string, bodies ...any) error {
	batch := &commandv1.CommandBatch{}
	for _, b := range bodies {
		batch.Commands = append(batch.Commands, command(b))
	}
	_, err := bus.Call(context.Background(), env.operator, ledgercall.Commands(ws), batch)
	return err
}

func (env *testEnv) mustSend(ws string, bodies ...any) {
	env.Helper()
	if err := env.send(ws, bodies...); err != nil {
		env.Fatal(err)
	}
}

// command wraps a body in a command. It returns a complete command unchanged.
func command(body any) *commandv1.Command {
	if whole, ok := body.(*commandv1.Command); ok {
		return whole
	}

	wrapped := commandv1.NewCommand(proto.Clone(body.(proto.Message)))
	wrapped.Id = uuid.NewV7().String()
	wrapped.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	wrapped.Correlation = "a-correlation"

	return wrapped
}

func (env *testEnv) foundWorkspace(ws string) {
	env.Helper()
	env.mustSend(ws,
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
	opening := &commandv1.OpenVoting{Workspace: ws, Decision: decision}
	for _, p := range []string{"p1", "p2"} {
		opening.Electors = append(opening.Electors, &eventv1.Elector{Participant: p, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Present: true})
	}

	if !closesAt.IsZero() {
		opening.ClosesAt = timestamppb.New(closesAt)
	}

	return []any{
		&commandv1.PoseDecision{Workspace: ws, Decision: decision, Item: "a:i"},
		&commandv1.WriteCharter{Workspace: ws, Decision: decision, Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}}},
		opening,
	}
}

func (env *testEnv) vote(ws string, closesAt time.Time, decisions ...string) {
	env.Helper()
	var commands []any
	for _, d := range decisions {
		commands = append(append(commands, openVoteCommands(ws, d, closesAt)...), ballot(ws, d))
	}
	env.mustSend(ws, commands...)
}

func ballot(ws, decision string) *commandv1.CastBallots {
	return &commandv1.CastBallots{Workspace: ws, Decision: decision, Ballots: []*eventv1.BallotCast{{Participant: "p1", Choice: eventv1.Choice_CHOICE_FOR}}}
}

// reopen returns a correction that opens a decision again with another deadline. more are further commands of the
// correction.
func reopen(ws, decision string, closesAt time.Time, more ...any) *commandv1.CorrectDecision {
	sealed := &eventv1.Sealed{KeyId: []byte("key-of-16-bytes!"), Version: 1, Ciphertext: []byte("words")}
	reason := &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: sealed}}
	correction := &commandv1.CorrectDecision{Workspace: ws, Decision: decision, Reason: reason}
	for _, step := range append(openVoteCommands(ws, decision, closesAt), more...) {
		correction.Steps = append(correction.Steps, command(step))
	}
	return correction
}

// closing is a commit that closed a vote.
type closing struct {
	*eventv1.Commit
	event *eventv1.VotingClosed
}

func (env *testEnv) closings(ws, decision string) (found []closing) {
	env.Helper()
	commits, err := env.log.Load(context.Background(), ws, "decision", decision, 0)
	if err != nil {
		env.Fatal(err)
	}

	for _, recorded := range commits {
		for _, e := range recorded.Commit.Events {
			if c := e.GetVotingClosed(); c != nil {
				found = append(found, closing{recorded.Commit, c})
			}
		}
	}

	return found
}

func (env *testEnv) closed(ws, decision string) func() bool {
	return func() bool { return len(env.closings(ws, decision)) > 0 }
}

func (env *testEnv) wantClosedOnce(ws, decision string, closesAt time.Time) {
	env.Helper()
	closings := env.closings(ws, decision)
	if len(closings) != 1 {
		env.Fatalf("closed %d times, want once", len(closings))
	}

	closed := closings[0]
	if at := closed.RecordedAt.AsTime(); at.Before(closesAt) {
		env.Errorf("closed %v before its deadline, want after it", closesAt.Sub(at))
	}
	if !closed.event.ByDeadline || closed.Actor.GetCapacity() != eventv1.Capacity_CAPACITY_CLERK {
		env.Errorf("closing commit = %v, want one by the clerk at the deadline", closed.Commit)
	}
}

func (env *testEnv) wantNoTimer(decision string) {
	env.Helper()
	for _, kind := range []string{"timer.at.dsm.", "timer.due.dsm."} {
		if env.timerSequence(kind+decision) > 0 {
			env.Errorf("found %s%s, want no timer", kind, decision)
		}
	}
}

func wantCode(t *testing.T, err error, code string) {
	t.Helper()
	if !errors.Is(err, decider.Refuse(code)) {
		t.Errorf("error = %v, want %s", err, code)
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
