// Package viewstest provides fixtures for the tests of the query packages: a store with its own event log, and sample
// data. It imports no query package, so that their internal tests can import it without a cycle.
package viewstest

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"testing"
	"time"
	"uuid"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/testing/protocmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/eventlog/projection"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/views/internal/store"
)

// EndpointsFunc returns the query endpoints of one package, such as meeting.Endpoints. A test passes one for each
// package that its server must serve.
type EndpointsFunc = func(*store.Store) []bus.Endpoint

// Server is a test fixture with an event log and a store that projects it. Tests append commits directly, without the
// ledger service.
type Server struct {
	Bus   *natsserver.Server
	Log   *eventlog.Log
	Store *store.Store
	// Seq and Now are the log sequence and the time of the last command that the test executed with Server.Do.
	Seq uint64
	Now time.Time

	t        testing.TB
	features []EndpointsFunc
	handlers map[string]bus.Handler
	recorder *recorder // of the workspace "dsm"
}

// New starts a server with the empty workspace "dsm".
func New(t testing.TB, features ...EndpointsFunc) *Server {
	t.Helper()
	s := &Server{t: t, features: features, Now: decidertest.Now}
	var err error
	s.Bus, err = natsserver.Start(natsserver.Options{StoreDir: t.TempDir(), Temporary: true})
	must(t, err)
	t.Cleanup(s.Bus.Shutdown)

	s.Log, err = eventlog.New(s.Connect(bus.Ledger))
	must(t, err)
	s.recorder = newRecorder(t, s.Log, "dsm")
	s.OpenStore(t.TempDir())

	return s
}

// fataler is a *testing.T or a *rapid.T.
type fataler interface {
	Helper()
	Fatal(args ...any)
}

func must(t fataler, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// Connect returns a connection to the test bus with the permissions of a service. It is closed when the test ends.
func (s *Server) Connect(service string) *nats.Conn {
	conn, err := s.Bus.Connect(service)
	must(s.t, err)
	s.t.Cleanup(conn.Close)
	return conn
}

// Options returns the options for a store that keeps its tables in dir.
func (s *Server) Options(dir string) store.Options {
	conn := s.Connect(bus.Views)
	return store.Options{Conn: conn, Reader: conn, Dir: dir, Version: "0.0.1", Logger: slog.New(slog.DiscardHandler)}
}

// OpenStore opens a new store in dir, and routes all later queries of the test to it.
func (s *Server) OpenStore(dir string) {
	s.t.Helper()
	newStore, err := store.Open(s.t.Context(), s.Options(dir))
	must(s.t, err)
	s.t.Cleanup(func() { must(s.t, newStore.Close()) })
	newStore.Activate(s.t.Context())

	s.Store, s.handlers = newStore, map[string]bus.Handler{}
	for _, feature := range s.features {
		for _, endpoint := range feature(newStore) {
			s.handlers[endpoint.Method.Subject] = endpoint.Handler
		}
	}
}

// UseLastCommitTime makes queries use s.Now, the time of the last test commit, as the current time.
func (s *Server) UseLastCommitTime() { s.Store.Now = func() time.Time { return s.Now } }

// CatchUp waits until all workspaces have caught up with their logs, and returns the workspace with the given id.
func (s *Server) CatchUp(id string) *store.Workspace {
	s.t.Helper()
	workspaces, err := s.Store.Current().Workspaces(s.t.Context(), "", store.Freshness{WaitForLogEnd: true})
	must(s.t, err)
	return workspaces[slices.IndexFunc(workspaces, func(ws *store.Workspace) bool { return ws.ID == id })]
}

// ServePeople starts a fake people service, which decrypts every encrypted text to the given text.
func (s *Server) ServePeople(text string) {
	s.t.Helper()
	decryptAll := func(_ context.Context, req *peoplev1.OpenRequest) (*peoplev1.OpenResponse, error) {
		return &peoplev1.OpenResponse{Words: slices.Repeat([]*peoplev1.OpenedWords{{Text: text}}, len(req.Words))}, nil
	}

	stop, err := bus.ServeEndpoints(s.Connect(bus.People), bus.People, "0.0.1", bus.Handle(peoplecall.Open, decryptAll))
	must(s.t, err)
	s.t.Cleanup(stop)
}

// Send calls the handler of a query method directly, and returns its decoded response.
func (s *Server) Send(method call.Description, req proto.Message) (proto.Message, error) {
	return s.SendWith(audience.ForMembers(s.t.Context(), audience.Everywhere), method, req)
}

// SendWith is Send for the reader of ctx.
func (s *Server) SendWith(ctx context.Context, method call.Description, req proto.Message) (proto.Message, error) {
	data, err := proto.Marshal(req)
	if err == nil {
		data, err = s.handlers[method.Subject](ctx, data)
	}

	resp := method.Response.New().Interface()
	return resp, errors.Join(err, proto.Unmarshal(data, resp))
}

// Call returns the response to a request, which must succeed.
func Call[Req, Resp proto.Message](s *Server, method call.Method[Req, Resp], req Req) Resp {
	s.t.Helper()

	// With the race detector, projecting a large vote takes longer than one query waits.
	deadline := time.Now().Add(time.Minute)
	resp, err := s.Send(method.Description, req)
	for decider.CodeOf(err) == projection.CodeNotYet && time.Now().Before(deadline) {
		resp, err = s.Send(method.Description, req)
	}
	if err != nil {
		s.t.Fatalf("%s(%v): %v", method.Subject, req, err)
	}

	return resp.(Resp)
}

// Refused checks that a request is refused with a code.
func Refused[Req, Resp proto.Message](s *Server, method call.Method[Req, Resp], req Req, code string) {
	s.t.Helper()
	if _, err := s.Send(method.Description, req); decider.CodeOf(err) != code {
		s.t.Errorf("%s(%v): got error %v, want %s", method.Subject, req, err, code)
	}
}

// Equal fails the test unless got equals want. label names the value in the failure message.
func Equal[T any](t testing.TB, label string, got, want T) {
	t.Helper()
	if diff := cmp.Diff(want, got, protocmp.Transform(), cmpopts.EquateEmpty()); diff != "" {
		t.Errorf("%s (-want +got):\n%s", label, diff)
	}
}

// Session queries the test session "csm:s1". The server must have been created with meeting.Endpoints.
func (s *Server) Session() *apiv1.SessionView {
	s.t.Helper()
	return Call(s, query.GetSession, &apiv1.GetSessionRequest{Workspace: "dsm", Session: "csm:s1", AtLeastSequence: s.Seq})
}

// Do executes commands in the workspace "dsm", one minute apart, and fails the test if one produces no events. Each
// argument is a Command or the body of one.
func (s *Server) Do(bodies ...proto.Message) {
	s.t.Helper()
	for _, body := range bodies {
		s.Now = s.Now.Add(time.Minute)
		command, isCommand := body.(*commandv1.Command)
		if !isCommand {
			command = decidertest.Command(body)
		}

		var err error
		s.Seq, err = s.recorder.execute(command, s.Now)
		if err != nil || s.Seq == 0 {
			s.t.Fatalf("command %v: produced no events (error: %v), want at least one", command, err)
		}
	}
}

// DoWithFacts is like Do, and adds facts to the command's commit, as an earlier version did.
func (s *Server) DoWithFacts(body proto.Message, facts ...proto.Message) {
	s.t.Helper()
	s.recorder.addedFacts = facts
	s.Do(body)
	s.recorder.addedFacts = nil
}

// AppendFact stores a participant's event without a command, for an event that only stored logs have.
func (s *Server) AppendFact(key aggregate.Key, participant string, fact proto.Message) {
	s.Now = s.Now.Add(time.Minute)
	actor := &eventv1.Actor{Participant: participant, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
	s.Seq = s.recorder.append(key, actor, []*eventv1.Event{eventv1.NewEvent(timestamppb.New(s.Now), fact)}, s.Now)
}

// recorder stands in for the ledger service in tests: it executes commands and appends their events to one workspace's
// log.
type recorder struct {
	t          fataler
	log        *eventlog.Log
	workspace  string
	aggregates map[aggregate.Key]*aggregate.Aggregate
	feedRules  uint32

	hasSideEffects bool
	addedFacts     []proto.Message
}

func newRecorder(t fataler, log *eventlog.Log, workspace string) *recorder {
	must(t, log.Create(context.Background(), workspace))
	return &recorder{
		t: t, log: log, workspace: workspace, aggregates: map[aggregate.Key]*aggregate.Aggregate{},
		feedRules: eventv1.LatestFeedRules,
	}
}

// UseFeedRules lets the next commits look like those of the version that had these rules.
func (s *Server) UseFeedRules(version uint32) { s.recorder.feedRules = version }

// UseSideEffects lets the next commands also change other aggregates, as a letter changes its requests.
func (s *Server) UseSideEffects() { s.recorder.hasSideEffects = true }

func (r *recorder) load(key aggregate.Key) (*aggregate.Aggregate, error) {
	if r.aggregates[key] == nil {
		r.aggregates[key] = aggregate.New(key)
	}

	return r.aggregates[key], nil
}

func (r *recorder) execute(command *commandv1.Command, now time.Time) (seq uint64, refusal error) {
	_, key, err := aggregate.TargetOf(command)
	must(r.t, err)

	agg, _ := r.load(key)
	events, refusal := aggregate.Decide(agg, command, r.load, now)
	if refusal != nil || len(events) == 0 {
		return 0, refusal
	}

	var effects []aggregate.SideEffect
	if r.hasSideEffects {
		effects, err = aggregate.SideEffects(agg, command, events, r.load, now)
		must(r.t, err)
	}

	for _, fact := range r.addedFacts {
		events = append(events, eventv1.NewEvent(timestamppb.New(now), fact))
	}

	seq = r.append(key, command.Actor, events, now)
	for _, effect := range effects {
		seq = r.append(effect.Key, command.Actor, effect.Events, now)
	}
	return seq, nil
}

func (r *recorder) append(key aggregate.Key, actor *eventv1.Actor, events []*eventv1.Event, now time.Time) uint64 {
	agg, _ := r.load(key)
	commit := &eventv1.Commit{
		Id: uuid.NewV7().String(), Aggregate: string(key.Kind), AggregateId: key.ID, Version: agg.Version + 1,
		Actor: actor, RecordedAt: timestamppb.New(now), Schema: 1, Events: events, FeedRules: r.feedRules,
	}
	seq, err := r.log.Append(context.Background(), r.workspace, commit, agg.Seq)
	must(r.t, errors.Join(err, agg.Apply(seq, commit)))

	return seq
}
