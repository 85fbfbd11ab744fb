// Package gatewaytest starts a gateway on a real bus with fakes of the other services, for the tests of the gateway's
// packages. The fake ledger counts commands, the fake people service marks texts as encrypted, and all other requests
// get the response that the test sets, or an empty one.
package gatewaytest

import (
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus/natsserver"
	commandv1 "tavolo/proto/tavolo/command/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway"
)

// Server is a running gateway with its fakes. It stops when the test ends.
type Server struct {
	T       testing.TB
	Gateway *gateway.Gateway
	// Conn is the gateway's NATS connection. Views and People are the connections of the fake views and people
	// services.
	Conn, Views, People *nats.Conn
	// StopPeople and StopFeeds make these services unavailable.
	StopPeople, StopFeeds func()
	Log                   *Log

	// Mu guards the fields below. The fakes hold it while they call a function of the test.
	Mu sync.Mutex
	// Commands are the batches that the ledger or the ballots service received.
	Commands []*commandv1.CommandBatch
	// LedgerResponse, if not nil, is called to answer each batch of commands. By default every batch succeeds and
	// increments Sequence.
	LedgerResponse func(*commandv1.CommandBatch) (*commandv1.Receipt, error)
	Sequence       uint64
	// Devices are the signed-in devices, by token.
	Devices map[string]*peoplev1.IdentifyResponse
	// KnownSequence is the event log position that the gateway sent with its latest request to a fake (see
	// bus.KnownSequence).
	KnownSequence uint64
	// LaggingQueries has the subjects of the queries that were sent without bus.WithCaughtUp.
	LaggingQueries []string
	// BlankParticipants is how many blank participants SetSession adds to the session, to make its JSON larger.
	BlankParticipants int

	responses map[string]func(proto.Message) (proto.Message, error) // by subject

	requestsMu sync.Mutex // guards requests; separate from Mu, so that test callbacks can read requests
	requests   map[string][]proto.Message

	bus *natsserver.Server
	// correlation is that of the latest request to a fake.
	correlation string

	// turns changes when a request of the test, or a fake's work on it, begins or ends. A test shares variables with its
	// fakes between requests, and an HTTP round trip alone does not order these accesses for the race detector.
	turns atomic.Uint64
}

// Log collects what the gateway logs.
type Log struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *Log) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *Log) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// Connect returns a connection to the bus with the rights of a service.
func (s *Server) Connect(service string) *nats.Conn {
	conn, err := s.bus.Connect(service)
	s.must(err)
	return conn
}

func (s *Server) must(err error) {
	s.T.Helper()
	if err != nil {
		s.T.Fatal(err)
	}
}

// Sentence is a fake translation function. It returns the language, the error code and the arguments as plain text. It
// panics for the code "panic/please", so that tests can provoke a panic.
func Sentence(code, lang string, args map[string]string) string {
	if code == "panic/please" {
		panic("deliberate test panic; this message contains a user's name (Ada) and must not be logged")
	}

	var fakeTranslation strings.Builder
	fakeTranslation.WriteString(lang + ": " + code)
	for _, name := range slices.Sorted(maps.Keys(args)) {
		fakeTranslation.WriteString(" " + name + "=" + args[name])
	}

	return fakeTranslation.String()
}

// Eventually polls isDone until it returns true, and fails the test after a minute. description says what the test
// waits for.
func Eventually(t testing.TB, description string, isDone func() bool) {
	t.Helper()
	deadline := time.Now().Add(time.Minute)
	for !isDone() {
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting until %s", description)
		}
		time.Sleep(time.Millisecond)
	}
}
