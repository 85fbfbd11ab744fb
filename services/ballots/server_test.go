package ballots_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/vault"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/ballots"
	"tavolo/services/ledger"
)

// The tests use a real server with its users' permissions, a real ledger, and a group of eleven in a meeting.

const (
	yes     = eventv1.Choice_CHOICE_FOR
	no      = eventv1.Choice_CHOICE_AGAINST
	abstain = eventv1.Choice_CHOICE_ABSTAIN
	vote    = "csm:s1:d1"
)

var (
	words       = &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{Ciphertext: []byte("words")}}}
	facilitator = &eventv1.Actor{Participant: "p1", Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	// kek encrypts the keys in all tests; a killed process and its successor share it.
	kek = vault.NewKEK(1, vault.Key{1})
)

type world struct {
	dir     string
	server  *bus.Server
	gateway *nats.Conn
	log     *eventlog.Log
	ledger  *ledger.Ledger
	ballots []*ballots.Service
	sent    int           // how many commands all has sent
	ahead   *atomic.Int64 // how far the clock of the ballots service is ahead, in nanoseconds
}

// now is the clock of the ballots service.
func (w *world) now() time.Time { return time.Now().Add(time.Duration(w.ahead.Load())) }

// advanceClock moves the clock of the ballots service forward. A deadline then passes when the test is ready for it,
// however slow the machine is.
func (w *world) advanceClock(d time.Duration) { w.ahead.Add(int64(d)) }

// openWorld starts a server, a ledger and the given number of ballot services on a folder.
func openWorld(dir string, services int) (w *world, err error) {
	return openWorldWith(dir, services, kek)
}

func openWorldWith(dir string, services int, kek *vault.KEK) (w *world, err error) {
	return openWorldOn(dir, services, kek, true)
}

func openWorldOn(dir string, services int, kek *vault.KEK, blind bool) (w *world, err error) {
	w = &world{dir: dir, ahead: new(atomic.Int64)}
	if w.server, err = bus.Start(bus.Options{StoreDir: filepath.Join(dir, "log"), Temporary: true}); err != nil {
		return nil, err
	}

	connect := func(service string) *nats.Conn {
		nc, e := w.server.Connect(service)
		err = errors.Join(err, e)
		return nc
	}

	w.gateway = connect(bus.Gateway)
	if err == nil {
		w.log, err = eventlog.New(connect(bus.Operator))
	}

	if err == nil {
		w.ledger, err = ledger.Start(ledger.Options{Conn: connect(bus.Ledger), Version: "0.0.1", Logger: slog.New(slog.DiscardHandler)})
	}
	if err == nil {
		err = serveSealing(connect(bus.People))
	}

	for range services {
		if err != nil {
			return nil, err
		}
		var s *ballots.Service
		s, err = ballots.Start(context.Background(), ballots.Options{Conn: connect(bus.Ballots), Box: connect(bus.Box), Dir: filepath.Join(dir, "ballots"), AnswersDir: filepath.Join(dir, "answers"), KEK: kek, Version: "0.0.1",
			Clock: w.now, Blind: blind, Logger: slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError}))})
		w.ballots = append(w.ballots, s)
	}

	return w, err
}

// serveSealing stands in for the people service. Its sealed texts can be read.
func serveSealing(nc *nats.Conn) error {
	_, err := bus.Serve(nc, bus.People, "0.0.1", map[string]bus.Handler{
		"people.seal": bus.Typed(func(_ context.Context, q *peoplev1.SealRequest) (*peoplev1.SealResponse, error) {
			resp := &peoplev1.SealResponse{}
			for _, words := range q.Words {
				resp.Sealed = append(resp.Sealed, &eventv1.Sealed{Ciphertext: []byte(words.Text)})
			}
			return resp, nil
		}, decider.Refuse("people/request-unreadable")),
	})

	return err
}

func (w *world) close() {
	for _, s := range w.ballots {
		_ = s.Stop()
	}
	w.ledger.Stop()
	w.server.Shutdown()
}

// open calls openWorld and closes the world when the test ends.
func open(t *testing.T, services int) *world {
	t.Helper()
	w, err := openWorld(t.TempDir(), services)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { w.close() })
	return w
}

// do sends a command as the gateway does.
func (w *world) do(id string, actor *eventv1.Actor, body proto.Message) (*commandv1.Receipt, error) {
	cmd := decidertest.Asked(actor, body)
	cmd.Id = id
	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	return bus.Record(ctx, w.gateway, "dsm", cmd)
}

func newID() string { return uuid.Must(uuid.NewV7()).String() }

// people returns the participants in the meeting: u1 to u6 and p1 to p5. u7 is enrolled but absent.
func people() (all []string) {
	for i := 1; i <= 6; i++ {
		all = append(all, "u"+strconv.Itoa(i))
	}
	for i := 1; i <= 5; i++ {
		all = append(all, "p"+strconv.Itoa(i))
	}
	return all
}

// openMeetingAndVote opens a meeting of the eleven and a secret vote among those present.
func (w *world) openMeetingAndVote(rule *eventv1.Rule, options ...string) error {
	if err := w.openMeeting(); err != nil {
		return err
	}
	return w.openVote(vote, rule, options...)
}

func (w *world) openMeeting() error {
	enrol, seats := &commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "csm"}, &commandv1.SeatParticipants{Workspace: "dsm", Session: "csm:s1"}
	for _, who := range people() {
		enrol.Enrolments = append(enrol.Enrolments, &commandv1.Enrolment{Participant: who, Constituency: map[byte]string{'u': "user", 'p': "professional"}[who[0]]})
		seats.Seats = append(seats.Seats, &eventv1.ParticipantSeated{Participant: who})
	}

	enrol.Enrolments = append(enrol.Enrolments, &commandv1.Enrolment{Participant: "u7", Constituency: "user"})
	return w.doAll(&commandv1.FoundWorkspace{Workspace: "dsm"},
		&commandv1.OpenInitiative{Workspace: "dsm", Initiative: "csm"}, enrol,
		&commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s1"}, &commandv1.OpenSession{Workspace: "dsm", Session: "csm:s1"}, seats,
		&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i1", Title: words})
}

func (w *world) openVote(id string, rule *eventv1.Rule, options ...string) error {
	charter := &commandv1.WriteCharter{Workspace: "dsm", Decision: id, Charter: &eventv1.Charter{Boxed: true, Rule: rule, Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE}}}
	for _, o := range options {
		charter.Options = append(charter.Options, &commandv1.Option{Id: o, Title: words})
	}

	return w.doAll(
		&commandv1.PoseDecision{Workspace: "dsm", Decision: id, Item: "csm:i1", Question: words}, charter,
		&commandv1.OpenVoting{Workspace: "dsm", Decision: id},
	)
}

func (w *world) doAll(bodies ...proto.Message) error {
	for _, body := range bodies {
		w.sent++ // the same ids in every run, so that a run after a crash repeats the commands
		if _, err := w.do(fmt.Sprintf("command-%012d", w.sent), facilitator, body); err != nil {
			return fmt.Errorf("%T: %w", body, err)
		}
	}
	return nil
}

// cast sends a ballot with the given command id, so that a test can repeat it.
func (w *world) cast(id, who string, c eventv1.Choice) (string, error) {
	return w.castIn(vote, id, who, c)
}

func (w *world) castIn(decision, id, who string, c eventv1.Choice) (string, error) {
	r, err := w.do(id, &eventv1.Actor{Participant: who, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}, &commandv1.CastSecretBallot{Workspace: "dsm", Decision: decision, Participant: who, Choice: c})
	return r.GetBallot(), err
}

func (w *world) closeVote(id string) error { return w.closeVoteOn(vote, id) }

func (w *world) closeVoteOn(decision, id string) error {
	_, err := w.do(id, facilitator, &commandv1.CloseVoting{Workspace: "dsm", Decision: decision})
	return err
}

// state replays the vote from the log.
func (w *world) state() (*decision.State, error) { return w.foldDecision(vote) }

func (w *world) foldDecision(id string) (*decision.State, error) {
	a := aggregate.New(aggregate.Key{Kind: aggregate.Decision, ID: id})
	commits, err := w.log.Load(context.Background(), "dsm", "decision", id, 0)
	for _, r := range commits {
		err = errors.Join(err, a.Apply(r.Seq, r.Commit))
	}
	return a.Decision, err
}

func (w *world) turnout(participants ...string) (*ballotsv1.TurnoutResponse, error) {
	nc, err := w.server.Connect(bus.Views)
	if err != nil {
		return nil, err
	}
	defer nc.Close()
	answer := &ballotsv1.TurnoutResponse{}
	return answer, bus.Request(context.Background(), nc, "ballots.turnout", &ballotsv1.TurnoutRequest{Workspace: "dsm", Decision: vote, Participants: participants}, answer)
}

var majority = &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}

func ok(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantRefusal(t *testing.T, err error, code string) {
	t.Helper()
	if decider.CodeOf(err) != code {
		t.Fatalf("want refused %s, got %v", code, err)
	}
}
