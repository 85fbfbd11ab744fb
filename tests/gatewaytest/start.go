package gatewaytest

import (
	"context"
	"log/slog"
	"net/http"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/testkit/testclock"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway"
	"tavolo/services/gateway/attachments"
)

// AddPages completes the options of every gateway that a test starts. Package withpages sets it. Without that, a gateway
// has no pages, so that a test of its own packages does not compile them all again.
var AddPages = func(*gateway.Options) {}

// Start starts a gateway with fake services for a test. The optional functions modify the default limits.
func Start(t testing.TB, adjustLimits ...func(*gateway.Limits)) *Server {
	t.Helper()
	return StartWith(t, gateway.Options{}, adjustLimits...)
}

// StartWith starts a gateway with the given options, a message bus and fake services. They all stop when the test ends.
// The optional adjustLimits functions modify the default limits.
func StartWith(t testing.TB, options gateway.Options, adjustLimits ...func(*gateway.Limits)) *Server {
	t.Helper()

	s := &Server{
		T: t, Log: &Log{}, Devices: map[string]*peoplev1.IdentifyResponse{},
		requests: map[string][]proto.Message{}, responses: map[string]func(proto.Message) (proto.Message, error){},
	}

	var err error
	s.bus, err = natsserver.Start(natsserver.Options{StoreDir: t.TempDir(), Temporary: true, Listen: "127.0.0.1:0"})
	s.must(err)
	t.Cleanup(s.bus.Shutdown)
	s.startFakes()

	// Connect over TCP instead of in process, so that a test can interrupt the connection.
	s.Conn, err = bus.DialCluster(s.bus.URL(), bus.Gateway, s.bus.Password(bus.Gateway), "")
	s.must(err)
	t.Cleanup(s.Conn.Close)

	// A test program cannot play the child process that reads uploads.
	options.Uploads.PDF = func(_ context.Context, file []byte) ([]byte, error) { return attachments.WithoutAuthor(file) }

	limits := gateway.DefaultLimits
	for _, adjust := range adjustLimits {
		adjust(&limits)
	}

	options.Conn, options.Listen, options.Limits = s.Conn, "127.0.0.1:0", &limits
	s.Gateway, err = s.StartGateway(options)
	s.must(err)

	return s
}

// StartGateway starts a gateway on the test's message bus, and stops it when the test ends. It fills in the options
// that every test needs, but the caller must set options.Listen.
func (s *Server) StartGateway(options gateway.Options) (*gateway.Gateway, error) {
	if options.Conn == nil {
		options.Conn = s.Connect(bus.Gateway)
	}
	options.Sentence, options.Version, options.OperatorToken = Sentence, "1.2.3", OperatorToken
	if options.Clock == nil {
		options.Clock = testclock.Now
	}
	options.Logger = slog.New(slog.NewTextHandler(s.Log, nil))
	AddPages(&options)

	started, err := gateway.Start(options)
	if err != nil {
		return nil, err
	}

	s.T.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
		defer cancel()
		if err := started.Stop(ctx); err != nil {
			s.T.Errorf("stop gateway: %v", err)
		}
		http.DefaultClient.CloseIdleConnections()
	})

	return started, nil
}
