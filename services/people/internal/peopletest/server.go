// Package peopletest runs the people service for the tests of its features. Tests send requests over a real bus, as the
// gateway does, and use real files.
package peopletest

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call"
	"tavolo/pkg/bus/call/announce"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/storage/sqlite"
	"tavolo/pkg/storage/sqlq"
	"tavolo/services/people"
)

// Day and Week are durations to pass to AdvanceClock.
const Day, Week = 24 * time.Hour, 7 * 24 * time.Hour

// StartTime is the initial time of a new server's fake clock.
var StartTime = time.Date(2026, 3, 5, 9, 30, 0, 0, time.UTC)

// Server runs the people service on its own NATS server, with a fake clock that the test controls.
type Server struct {
	T   testing.TB
	Bus *natsserver.Server
	// Gateway and Views are NATS connections with the permissions of the gateway and the views service.
	Gateway, Views *nats.Conn
	// Dir is the service's folder.
	Dir string
	// Log is what the service has logged.
	Log     *Log
	Service *people.Service
	// Stop stops the service. It may be called more than once.
	Stop func()

	operator, serviceConn *nats.Conn
	accessChanges         *nats.Subscription
	now                   atomic.Pointer[time.Time]
}

// NewServer starts the bus, but not yet the service.
func NewServer(t testing.TB, dir string) *Server {
	t.Helper()

	s := &Server{T: t, Dir: dir, Log: &Log{}}
	s.SetClock(StartTime)
	s.Bus = OK(natsserver.Start(natsserver.Options{StoreDir: t.TempDir(), Temporary: true, Listen: "127.0.0.1:0"}))(t)
	t.Cleanup(s.Bus.Shutdown)

	connect := func(user string) *nats.Conn { return OK(s.Bus.Connect(user))(t) }
	s.Gateway, s.Views, s.operator = connect(bus.Gateway), connect(bus.Views), connect(bus.Operator)
	s.accessChanges = OK(s.Gateway.SubscribeSync(announce.AnyAccessChange))(t)
	NoError(t, s.Gateway.Flush())

	return s
}

// Start starts a bus and the service in a new folder.
func Start(t testing.TB) *Server {
	t.Helper()
	return StartIn(t, filepath.Join(t.TempDir(), "keys"))
}

// StartIn starts a bus and the service in dir.
func StartIn(t testing.TB, dir string) *Server {
	t.Helper()
	s := NewServer(t, dir)
	NoError(t, s.Serve(people.Options{}))
	return s
}

// Serve starts the people service. It overrides o.Conn, o.Dir and o.Logger, and uses the fake clock if o.Now is nil.
func (s *Server) Serve(o people.Options) error {
	s.serviceConn = OK(s.Bus.Connect(bus.People))(s.T)
	o.Conn, o.Dir, o.Logger = s.serviceConn, s.Dir, slog.New(slog.NewTextHandler(s.Log, nil))
	if o.Now == nil {
		o.Now = s.Now
	}

	service, err := people.Start(o)
	if err != nil {
		return err
	}

	s.Service = service
	s.Stop = sync.OnceFunc(func() {
		if err := service.Stop(); err != nil {
			s.T.Errorf("stop the service: %v", err)
		}
	})
	s.T.Cleanup(s.Stop)

	return nil
}

// Restart stops the service if it runs, and starts it again.
func (s *Server) Restart() {
	s.T.Helper()
	s.Stop()
	NoError(s.T, s.Serve(people.Options{}))
}

// Now returns the time of the service's clock.
func (s *Server) Now() time.Time { return *s.now.Load() }

// SetClock sets the service's clock.
func (s *Server) SetClock(now time.Time) { s.now.Store(&now) }

// AdvanceClock moves the service's clock.
func (s *Server) AdvanceClock(d time.Duration) { s.SetClock(s.Now().Add(d)) }

// Call sends a request to the people service. It uses the gateway's connection if the gateway may call the method, and
// the operator's connection otherwise.
func Call[Req, Resp proto.Message](s *Server, method call.Method[Req, Resp], req Req) (Resp, error) {
	conn := s.operator
	if method.Has(call.ForGateway) {
		conn = s.Gateway
	}

	// With the race detector, the largest requests take longer than the usual timeout.
	ctx, cancel := context.WithTimeout(context.Background(), bus.AnswerWithin)
	defer cancel()

	return bus.Call(ctx, conn, method, req)
}

// Try is like Call, but returns only the error.
func Try[Req, Resp proto.Message](s *Server, method call.Method[Req, Resp], req Req) error {
	return ErrorOf(Call(s, method, req))
}

// Must is like Call, but fails the test on error.
func Must[Req, Resp proto.Message](s *Server, method call.Method[Req, Resp], req Req) Resp {
	s.T.Helper()
	resp, err := Call(s, method, req)
	if err != nil {
		s.T.Fatalf("%s: %v", method.Subject, err)
	}
	return resp
}

// DiscardAnnouncements discards all access-change announcements published so far. It flushes both connections first,
// because an announcement may arrive after the response to the request that caused it.
func (s *Server) DiscardAnnouncements() {
	s.T.Helper()
	NoError(s.T, errors.Join(s.serviceConn.Flush(), s.Gateway.Flush()))

	pending, _, err := s.accessChanges.Pending()
	NoError(s.T, err)
	for range pending {
		OK(s.accessChanges.NextMsg(time.Second))(s.T)
	}
}

// WantAnnounced checks that the next access-change announcement is for device and has an empty payload. It skips two
// kinds of message that concern no device: the regular count of announcements, and cache resets (device id "none").
func (s *Server) WantAnnounced(device string) {
	s.T.Helper()
	for {
		msg := OK(s.accessChanges.NextMsg(5 * time.Second))(s.T)
		got := announce.ParseAccessChanged(msg.Subject)
		if got != "none" && msg.Subject != announce.AccessCount {
			WantEqual(s.T, "announced device", got, device)
			WantLen(s.T, "content of the announcement", msg.Data, 0)
			return
		}
	}
}

// OpenDB opens a second connection to one of the service's database files. The caller closes it.
func (s *Server) OpenDB(dbFile string) *sqlite.DB {
	s.T.Helper()
	return OK(sqlite.Open(filepath.Join(s.Dir, dbFile), sqlite.Options{Durable: true, SecureDelete: true}))(s.T)
}

// Exec runs a statement in one of the service's databases, and reports whether it changed a row.
func (s *Server) Exec(dbFile, statement string, args ...any) (changed bool) {
	s.T.Helper()
	db := s.OpenDB(dbFile)
	err := sqlq.Write(s.T.Context(), db, func(tx sqlq.Conn) (err error) {
		changed, err = tx.Change(statement, args...)
		return err
	})
	NoError(s.T, errors.Join(err, db.Close()))
	return changed
}

// Files returns the content of each file in the service's folder, by name.
func (s *Server) Files() map[string]string {
	s.T.Helper()
	files := map[string]string{}
	for _, entry := range OK(os.ReadDir(s.Dir))(s.T) {
		content, err := os.ReadFile(filepath.Join(s.Dir, entry.Name()))
		NoError(s.T, err)
		files[entry.Name()] = string(content)
	}
	if len(files) < 2 {
		s.T.Fatalf("the service's folder has %d files, want at least the keys and their KEK", len(files))
	}
	return files
}

// WriteFile writes a file in the service's folder.
func (s *Server) WriteFile(name, content string) {
	s.T.Helper()
	NoError(s.T, os.WriteFile(filepath.Join(s.Dir, name), []byte(content), 0o600))
}

// WantNowhere checks that none of the secrets appears in the service's files or in its log output.
func (s *Server) WantNowhere(secrets ...string) {
	s.T.Helper()
	for name, content := range s.Files() {
		for _, secret := range secrets {
			if strings.Contains(content, secret) {
				s.T.Errorf("file %s contains %q, want it in no file", name, secret)
			}
		}
	}
	WantLacks(s.T, "log", s.Log.String(), secrets...)
}

// Log collects log lines. It is safe for concurrent use.
type Log struct {
	mu     sync.Mutex
	buffer bytes.Buffer
}

func (l *Log) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.buffer.Write(p)
}

func (l *Log) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.buffer.String()
}
