package ballots_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"
	"uuid"

	"github.com/google/go-cmp/cmp"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/ballotcall"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/privacy/vault"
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
	sealedText  = &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{Ciphertext: []byte("words")}}}
	facilitator = &eventv1.Actor{Participant: "p1", Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	// kek encrypts the keys in all tests; a killed process and its successor share it.
	kek = vault.NewKEK(1, vault.Key{1})
	// participants are the people in the meeting. u7 is enrolled but absent.
	participants = []string{"u1", "u2", "u3", "u4", "u5", "u6", "p1", "p2", "p3", "p4", "p5"}
)

// testServer is a bus, a ledger and ballot services on a folder.
type testServer struct {
	dir          string
	bus          *natsserver.Server
	gateway      *nats.Conn
	serviceConn  *nats.Conn // of the last service that started
	log          *eventlog.Log
	services     []*ballots.Service
	close        func()       // may be called more than once
	commandsSent int          // by sendAll
	clockOffset  atomic.Int64 // how far the clock of the ballots service is ahead, in nanoseconds
}

// serverOptions differ from one service, with kek, that allows blind votes.
type serverOptions struct {
	isTestCopy              bool
	erased                  *erasurelist.Writer
	secondService, blindOff bool
	kek                     *vault.KEK
}

func newServer(dir string, o serverOptions) (s *testServer, err error) {
	s = &testServer{dir: dir}
	return s, s.start(o)
}

func startServer(t testing.TB, o serverOptions) *testServer {
	t.Helper()
	s, err := newServer(t.TempDir(), o)
	noError(t, err)
	t.Cleanup(func() { s.close() })
	return s
}

func startMeeting(t testing.TB) *testServer {
	t.Helper()
	s := startServer(t, serverOptions{})
	noError(t, s.openMeeting())
	return s
}

func startVote(t testing.TB) *testServer {
	t.Helper()
	s := startMeeting(t)
	noError(t, s.openVote(vote))
	return s
}

func (s *testServer) start(o serverOptions) (err error) {
	if s.bus, err = natsserver.Start(natsserver.Options{StoreDir: filepath.Join(s.dir, "log"), Temporary: true}); err != nil {
		return err
	}
	conns := map[string]*nats.Conn{}
	for _, user := range []string{bus.Gateway, bus.Operator, bus.Ledger, bus.People} {
		if conns[user], err = s.bus.Connect(user); err != nil {
			return err
		}
	}

	s.gateway, s.services = conns[bus.Gateway], nil
	if s.log, err = eventlog.New(conns[bus.Operator]); err != nil {
		return err
	}
	ledger, err := ledger.Start(
		ledger.Options{Conn: conns[bus.Ledger], Version: "0.0.1", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	s.close = sync.OnceFunc(func() {
		for _, service := range s.services {
			_ = service.Stop()
		}
		ledger.Stop()
		s.bus.Shutdown()
	})

	_, err = bus.ServeEndpoints(conns[bus.People], bus.People, "0.0.1", bus.Handle(peoplecall.Seal, fakeSeal))
	if err != nil {
		return err
	}
	if o.secondService {
		err = s.startService(o)
	}

	return errors.Join(err, s.startService(o))
}

func (s *testServer) startService(o serverOptions) error {
	conn, connErr := s.bus.Connect(bus.Ballots)
	boxConn, boxErr := s.bus.Connect(bus.Box)
	if err := errors.Join(connErr, boxErr); err != nil {
		return err
	}
	if o.kek == nil {
		o.kek = kek
	}

	service, err := ballots.Start(context.Background(), ballots.Options{
		Conn: conn, BallotsConn: boxConn, Dir: s.keysDir(), AnswersDir: filepath.Join(s.dir, "answers"), KEK: o.kek,
		Version: "0.0.1", Blind: !o.blindOff, IsTestCopy: o.isTestCopy, Erased: o.erased,
		Clock:  func() time.Time { return time.Now().Add(time.Duration(s.clockOffset.Load())) },
		Logger: slog.New(slog.NewTextHandler(os.Stderr, &slog.HandlerOptions{Level: slog.LevelError})),
	})
	if err == nil {
		s.services, s.serviceConn = append(s.services, service), conn
	}

	return err
}

// fakeSeal stands in for the people service. Its sealed texts can be read.
func fakeSeal(_ context.Context, req *peoplev1.SealRequest) (*peoplev1.SealResponse, error) {
	resp := &peoplev1.SealResponse{}
	for _, text := range req.Words {
		resp.Sealed = append(resp.Sealed, &eventv1.Sealed{Ciphertext: []byte(text.Text)})
	}
	return resp, nil
}

func (s *testServer) keysDir() string { return filepath.Join(s.dir, "ballots") }

// loseKeys starts again without the folder of keys, as after a disk failure or a restore from a backup.
func (s *testServer) loseKeys(t *testing.T) {
	t.Helper()
	s.loseKeysAndStart(t, serverOptions{})
}

func (s *testServer) loseKeysAndStart(t *testing.T, o serverOptions) {
	t.Helper()
	s.close()
	noError(t, os.RemoveAll(s.keysDir()))
	noError(t, s.start(o))
}

// advanceClock moves the clock of the ballots service forward. A deadline then passes when the test is ready for it,
// however slow the machine is.
func (s *testServer) advanceClock(d time.Duration) { s.clockOffset.Add(int64(d)) }

func newID() string { return uuid.NewV7().String() }

func asParticipant(id string) *eventv1.Actor {
	return &eventv1.Actor{Participant: id, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
}

func (s *testServer) send(id string, actor *eventv1.Actor, body proto.Message) (*commandv1.Receipt, error) {
	cmd := decidertest.Asked(actor, body)
	cmd.Id = id

	ctx, cancel := context.WithTimeout(context.Background(), 20*time.Second)
	defer cancel()
	return bus.Record(ctx, s.gateway, "dsm", cmd)
}

// sendWithCodes sends a command with the hashes of codes on paper, which only the ballots service may see.
func (s *testServer) sendWithCodes(
	id string, actor *eventv1.Actor, body proto.Message, codes *commandv1.BoxWork,
) (*commandv1.Receipt, error) {
	cmd := decidertest.Asked(actor, body)
	cmd.Id, cmd.Box = id, codes
	return bus.Call(context.Background(), s.gateway, ballotcall.Execute, cmd)
}

// sendAll sends commands as the facilitator. Their ids are the same in every run, so that a run after a crash repeats
// the commands.
func (s *testServer) sendAll(bodies ...proto.Message) error {
	for _, body := range bodies {
		s.commandsSent++
		if _, err := s.send(fmt.Sprintf("command-%012d", s.commandsSent), facilitator, body); err != nil {
			return fmt.Errorf("%T: %w", body, err)
		}
	}
	return nil
}

func (s *testServer) openMeeting() error {
	enrol := &commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "csm"}
	for _, id := range append(slices.Clone(participants), "u7") {
		constituency := map[byte]string{'u': "user", 'p': "professional"}[id[0]]
		enrol.Enrolments = append(enrol.Enrolments, &commandv1.Enrolment{Participant: id, Constituency: constituency})
	}

	return s.sendAll(
		&commandv1.FoundWorkspace{Workspace: "dsm"},
		&commandv1.OpenInitiative{Workspace: "dsm", Initiative: "csm"},
		enrol,
		&commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s1"},
		&commandv1.OpenSession{Workspace: "dsm", Session: "csm:s1"},
		seatCommand(participants...),
		&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i1", Title: sealedText},
	)
}

func seatCommand(ids ...string) *commandv1.SeatParticipants {
	cmd := &commandv1.SeatParticipants{Workspace: "dsm", Session: "csm:s1"}
	for _, id := range ids {
		cmd.Seats = append(cmd.Seats, &eventv1.ParticipantSeated{Participant: id})
	}
	return cmd
}

func (s *testServer) pose(id string, secret bool) error {
	return s.sendAll(
		&commandv1.PoseDecision{Workspace: "dsm", Decision: id, Item: "csm:i1", Question: sealedText},
		&commandv1.WriteCharter{Workspace: "dsm", Decision: id, Charter: &eventv1.Charter{
			Boxed: secret, Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY},
			Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
		}},
	)
}

func (s *testServer) openVote(id string) error {
	return errors.Join(s.pose(id, true), s.sendAll(&commandv1.OpenVoting{Workspace: "dsm", Decision: id}))
}

// cast sends a ballot with the given command id, so that a test can repeat it.
func (s *testServer) cast(id, voter string, choice eventv1.Choice) (receipt string, err error) {
	return s.castIn(vote, id, voter, choice)
}

func (s *testServer) castIn(decision, id, voter string, choice eventv1.Choice) (receipt string, err error) {
	resp, err := s.send(id, asParticipant(voter),
		&commandv1.CastSecretBallot{Workspace: "dsm", Decision: decision, Participant: voter, Choice: choice})
	return resp.GetBallot(), err
}

func (s *testServer) closeVote(decision, id string) error {
	return errorOf(s.send(id, facilitator, &commandv1.CloseVoting{Workspace: "dsm", Decision: decision}))
}

func (s *testServer) replay(t testing.TB, kind aggregate.Kind, id string) (*aggregate.Aggregate, *eventv1.Commit) {
	t.Helper()
	state, last := aggregate.New(aggregate.Key{Kind: kind, ID: id}), &eventv1.Commit{}
	for _, stored := range must(s.log.Load(context.Background(), "dsm", string(kind), id, 0))(t) {
		noError(t, state.Apply(stored.Seq, stored.Commit))
		last = stored.Commit
	}
	return state, last
}

func (s *testServer) replayVote(t testing.TB) *decision.State {
	t.Helper()
	state, _ := s.replay(t, aggregate.Decision, vote)
	return state.Decision
}

func (s *testServer) wantResult(t *testing.T, inFavour, against uint64) *decision.State {
	t.Helper()
	result := s.replayVote(t)
	wantEqual(t, "phase", result.Phase, decision.Closed)
	wantEqual(t, "votes in favour", result.Tally.GetFor(), inFavour)
	wantEqual(t, "votes against", result.Tally.GetAgainst(), against)
	return result
}

func (s *testServer) turnout(t *testing.T, voters ...string) *ballotsv1.TurnoutResponse {
	t.Helper()
	views := must(s.bus.Connect(bus.Views))(t)
	defer views.Close()

	req := &ballotsv1.TurnoutRequest{Workspace: "dsm", Decision: vote, Participants: voters}
	return must(bus.Call(t.Context(), views, ballotcall.Turnout, req))(t)
}

// sealedBallots reads the encrypted ballots from the stream, by subject, as an attacker with access to the disk could.
func (s *testServer) sealedBallots(t *testing.T) map[string][]byte {
	t.Helper()
	conn := must(s.bus.Connect(bus.Box))(t)
	defer conn.Close()

	stream := must(must(jetstream.New(conn))(t).Stream(t.Context(), "BOX"))(t)
	sealed := map[string][]byte{}
	for subject := range must(stream.Info(t.Context(), jetstream.WithSubjectFilter("box.*.b.*")))(t).State.Subjects {
		sealed[subject] = nil
		if msg, err := stream.GetLastMsgForSubject(t.Context(), subject); err == nil { // it may be purged meanwhile
			sealed[subject] = msg.Data
		}
	}

	return sealed
}

// keyIsGone reports whether no file of the key store mentions a vote, a questionnaire or a box.
func (s *testServer) keyIsGone(id string) bool {
	files, _ := filepath.Glob(filepath.Join(s.keysDir(), "*"))
	for _, file := range files {
		if content, err := os.ReadFile(file); err != nil || bytes.Contains(content, []byte(id)) {
			return false
		}
	}
	return len(files) > 0
}

// wantNothingLeft checks that no ballot is left, and waits until the key of the vote is gone.
func (s *testServer) wantNothingLeft(t *testing.T) {
	t.Helper()
	wantEqual(t, "ballots left in the stream", len(s.sealedBallots(t)), 0)
	waitUntil(t, "the key of the vote is gone", func() bool { return s.keyIsGone(vote) })
}

func wantInNoFile(t *testing.T, dir string, secrets ...[]byte) (files int) {
	t.Helper()
	noError(t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}

		files++
		content, err := os.ReadFile(path)
		for i, secret := range secrets {
			if bytes.Contains(content, secret) {
				t.Errorf("%s contains secret %d, want it in no file", path, i)
			}
		}
		return err
	}))

	return files
}

func waitUntil(t *testing.T, what string, condition func() bool) {
	t.Helper()
	for deadline := time.Now().Add(time.Minute); !condition(); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("waited a minute until %s", what)
		}
	}
}

func noError(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// must returns the result of a step that must succeed: must(os.Stat(name))(t).
func must[T any](result T, err error) func(testing.TB) T {
	return func(t testing.TB) T {
		t.Helper()
		noError(t, err)
		return result
	}
}

func errorOf[T any](_ T, err error) error { return err }

func wantEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if diff := cmp.Diff(want, got, protocmp.Transform()); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

func wantRefusal(t *testing.T, err error, code string) {
	t.Helper()
	if decider.CodeOf(err) != code {
		t.Fatalf("got error %v, want refusal %s", err, code)
	}
}
