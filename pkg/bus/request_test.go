package bus_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/micro"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/domain/decider"
)

const version = "1.0.0"

func serve(t testing.TB, nc *nats.Conn, service string, endpoints map[string]bus.Handler) (stop func()) {
	t.Helper()
	stop, err := bus.Serve(nc, service, version, endpoints)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(stop)
	return stop
}

func request(ctx context.Context, nc *nats.Conn, subject, text string) (string, error) {
	resp := &wrapperspb.StringValue{}
	err := bus.Request(ctx, nc, subject, wrapperspb.String(text), resp)
	return resp.Value, err
}

func echo(_ context.Context, data []byte) ([]byte, error) { return data, nil }

func failWith(err error) bus.Handler {
	return func(context.Context, []byte) ([]byte, error) { return nil, err }
}

func TestRequest_CrossesAccounts(t *testing.T) {
	t.Parallel()

	s := start(t, natsserver.Options{})
	serve(t, connect(t, s, bus.Ledger), bus.Ledger, map[string]bus.Handler{"cmd.*": echo})
	serve(t, connect(t, s, bus.People), bus.People, map[string]bus.Handler{"people.seal": echo, "people.open": echo, "people.enrol": echo})
	serve(t, connect(t, s, bus.Views), bus.Views, map[string]bus.Handler{"query.*": echo})

	for caller, subjects := range map[string][]string{
		bus.Gateway:  {"cmd.w", "query.roles", "people.seal", "people.open", "people.enrol"},
		bus.Clerk:    {"cmd.w"},
		bus.Views:    {"people.open"},
		bus.Operator: {"cmd.w", "query.why", "people.enrol"},
	} {
		nc := connect(t, s, caller)
		for _, subject := range subjects {
			if got, err := request(t.Context(), nc, subject, "sì"); got != "sì" || err != nil {
				t.Errorf("%s on %s: got %q, %v; want the echo", caller, subject, got, err)
			}
		}
	}
}

func TestRequest_ReturnsRefusalUnchanged(t *testing.T) {
	t.Parallel()

	s := start(t, natsserver.Options{})
	refusals := map[string]*decider.Refusal{
		"cmd.plain": decider.Refuse("decision/not-open"),
		"cmd.args":  decider.Refuse("decision/not-open", "decision", "csm-orari:2026-03-05:d1", "odd", "a\r\nNats-Msg-Id: x\n\"è\""),
	}

	serve(t, connect(t, s, bus.Ledger), bus.Ledger, map[string]bus.Handler{
		"cmd.*": func(_ context.Context, data []byte) ([]byte, error) {
			var subject wrapperspb.StringValue
			if err := proto.Unmarshal(data, &subject); err != nil {
				return nil, err
			}
			return []byte("not to be seen"), fmt.Errorf("wrapped: %w", refusals[subject.Value])
		},
	})

	gateway := connect(t, s, bus.Gateway)
	for subject, want := range refusals {
		_, err := request(t.Context(), gateway, subject, subject)
		var got *decider.Refusal
		if !errors.As(err, &got) || !errors.Is(err, want) || got.Error() != want.Error() {
			t.Errorf("%s: got %v, want %v", subject, err, want)
		}
	}
}

func TestServe_HidesInternalErrorsFromCaller(t *testing.T) {
	s := start(t, natsserver.Options{})
	log := captureLog(t)
	serve(t, connect(t, s, bus.Ledger), bus.Ledger, map[string]bus.Handler{
		"cmd.fails":   failWith(errors.New("disk sda1 fell off")),
		"cmd.panics":  func(_ context.Context, data []byte) ([]byte, error) { panic("cannot read " + string(data)) },
		"cmd.expired": failWith(context.DeadlineExceeded),
	})
	gateway := connect(t, s, bus.Gateway)
	_, err := request(t.Context(), gateway, "cmd.fails", "x")
	wantCode(t, err, bus.CodeInternal)

	if strings.Contains(err.Error(), "sda1") {
		t.Errorf("the caller got %v, want no internal detail", err)
	}

	_, err = request(t.Context(), gateway, "cmd.panics", "a secret choice")
	wantCode(t, err, bus.CodeInternal)
	_, err = request(t.Context(), gateway, "cmd.expired", "x")
	wantCode(t, err, bus.CodeTimeout)

	if line := log.String(); !strings.Contains(line, "sda1") || !strings.Contains(line, "panicked") || strings.Contains(line, "secret") {
		t.Errorf("log:\n%s\nwant the error and the panic, without the request", line)
	}
	if got, err := request(t.Context(), gateway, "cmd.fails", "x"); got != "" || decider.CodeOf(err) != bus.CodeInternal {
		t.Errorf("after a panic the service answers %q, %v; want bus/internal", got, err)
	}
}

// The caller must not have to wait for a timeout.
func TestRequest_FailsAtOnceWithoutService(t *testing.T) {
	t.Parallel()
	s := start(t, natsserver.Options{})
	gateway := connect(t, s, bus.Gateway)
	for subject, service := range map[string]string{"cmd.w": bus.Ledger, "query.roles": bus.Views, "people.seal": bus.People} {
		_, err := request(t.Context(), gateway, subject, "x")
		if want := decider.Refuse(bus.CodeUnavailable, "service", service); !errors.Is(err, want) || !strings.Contains(err.Error(), want.Error()) {
			t.Errorf("%s: got %v, want %v", subject, err, want)
		}
	}

	gateway.Close()
	_, err := request(t.Context(), gateway, "cmd.w", "x")
	wantCode(t, err, bus.CodeUnavailable)
}

func TestRequest_TimesOutWithHandler(t *testing.T) {
	t.Parallel()

	const patience = 500 * time.Millisecond // the caller's timeout, far below the default
	s := start(t, natsserver.Options{})
	ended := make(chan error, 1)

	serve(t, connect(t, s, bus.Ledger), bus.Ledger, map[string]bus.Handler{
		"cmd.*": func(ctx context.Context, _ []byte) ([]byte, error) {
			// the request carries the caller's timeout to the handler
			if deadline, ok := ctx.Deadline(); !ok || time.Until(deadline) > patience {
				t.Errorf("the handler's deadline is %v, want the caller's", deadline)
			}
			<-ctx.Done()
			ended <- ctx.Err()
			return nil, ctx.Err()
		},
	})

	gateway := connect(t, s, bus.Gateway)
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()

	_, err := request(ctx, gateway, "cmd.w", "x")
	wantCode(t, err, bus.CodeTimeout)

	select {
	case err := <-ended:
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("the handler's context ended with %v, want its deadline", err)
		}
	case <-time.After(time.Minute):
		t.Error("the handler still runs after the caller's timeout")
	}
}

func TestRequest_CancelledReportsTimeoutAndCancellation(t *testing.T) {
	t.Parallel()
	s := start(t, natsserver.Options{})
	ctx, cancel := context.WithCancel(t.Context())
	release := make(chan struct{})
	serve(t, connect(t, s, bus.Ledger), bus.Ledger, map[string]bus.Handler{
		"cmd.*": func(context.Context, []byte) ([]byte, error) { cancel(); <-release; return nil, nil },
	})
	_, err := request(ctx, connect(t, s, bus.Gateway), "cmd.w", "x")
	close(release)
	wantCode(t, err, bus.CodeTimeout)

	if !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want it to wrap context.Canceled", err)
	}
}

func TestRequest_RefusesTooLargePayload(t *testing.T) {
	s := start(t, natsserver.Options{})
	log := captureLog(t)
	serve(t, connect(t, s, bus.Ledger), bus.Ledger, map[string]bus.Handler{
		"cmd.echo": echo,
		"cmd.huge": func(context.Context, []byte) ([]byte, error) { return make([]byte, bus.MaxPayload+1), nil },
	})
	gateway := connect(t, s, bus.Gateway)
	_, err := request(t.Context(), gateway, "cmd.echo", strings.Repeat("x", bus.MaxPayload))
	wantCode(t, err, bus.CodeTooLarge)

	fits := strings.Repeat("x", bus.MaxPayload-1000)
	if got, err := request(t.Context(), gateway, "cmd.echo", fits); got != fits || err != nil {
		t.Errorf("just below the limit: got %d bytes, %v; want the echo", len(got), err)
	}

	_, err = request(t.Context(), gateway, "cmd.huge", "x")
	wantCode(t, err, bus.CodeResponseTooLarge)
	if want := fmt.Sprint("bytes=", bus.MaxPayload+1); !strings.Contains(log.String(), want) {
		t.Errorf("log = %q, want it to contain %q", log.String(), want)
	}

	if line := log.String(); strings.Contains(line, "xxxx") {
		t.Error("a payload was logged")
	}
}

func TestServe_PassesCorrelationToHandler(t *testing.T) {
	t.Parallel()

	s := start(t, natsserver.Options{})
	serve(t, connect(t, s, bus.Ledger), bus.Ledger, map[string]bus.Handler{
		"cmd.*": func(ctx context.Context, _ []byte) ([]byte, error) {
			return proto.Marshal(wrapperspb.String(bus.Correlation(ctx)))
		},
	})

	gateway := connect(t, s, bus.Gateway)
	if got, err := request(bus.WithCorrelation(t.Context(), "req-1"), gateway, "cmd.dsm-bologna", "x"); got != "req-1" || err != nil {
		t.Errorf("the handler saw %q, %v; want the correlation", got, err)
	}
	if got, err := request(t.Context(), gateway, "cmd.w", "x"); got != "" || err != nil {
		t.Errorf("without a correlation the handler saw %q, %v; want none", got, err)
	}
}

// A server with a short response limit drops a late response; a server with a long limit delivers the same one.
func TestServerDropsLateResponse(t *testing.T) {
	const moment = 100 * time.Millisecond
	for _, within := range []time.Duration{time.Minute, moment} {
		bus.LimitResponseTime(t, within)
		s := start(t, natsserver.Options{})
		log := captureLog(t)
		slow := func(_ context.Context, data []byte) ([]byte, error) { <-time.After(3 * moment); return data, nil }
		serve(t, connect(t, s, bus.Ledger), bus.Ledger, map[string]bus.Handler{"cmd.*": slow})
		serve(t, connect(t, s, bus.Views), bus.Views, map[string]bus.Handler{"query.*": slow})
		gateway := connect(t, s, bus.Gateway)
		var callers sync.WaitGroup

		for _, subject := range []string{"cmd.w", "query.roles"} {
			callers.Go(func() {
				if within > moment {
					if got, err := request(t.Context(), gateway, subject, "x"); got != "x" || err != nil {
						t.Errorf("%s: the slow answer is %q, %v; want the echo", subject, got, err)
					}
					return
				}

				ctx, cancel := context.WithTimeout(t.Context(), 10*moment)
				defer cancel()

				if _, err := request(ctx, gateway, subject, "x"); decider.CodeOf(err) != bus.CodeTimeout {
					t.Errorf("%s: the late answer is %v, want a timeout", subject, err)
				}
			})
		}

		callers.Wait()
		if within == moment {
			waitFor(t, "the server says that it dropped the answers", func() bool { return strings.Contains(log.String(), "Publish Violation") })
		}
	}
}

func TestServerDeliversOnlyOneResponse(t *testing.T) {
	t.Parallel()

	s := start(t, natsserver.Options{})
	people := connect(t, s, bus.People)
	requests, err := people.SubscribeSync("people.seal")
	if err != nil {
		t.Fatal(err)
	}

	gateway := connect(t, s, bus.Gateway)
	responses, err := gateway.SubscribeSync(gateway.NewRespInbox())
	if err != nil {
		t.Fatal(err)
	}

	if err := errors.Join(people.Flush(), gateway.PublishRequest("people.seal", responses.Subject, nil)); err != nil {
		t.Fatal(err)
	}

	m, err := requests.NextMsg(time.Minute)
	if err != nil {
		t.Fatal(err)
	}

	if err := errors.Join(m.Respond([]byte("1")), m.Respond([]byte("2")), people.Flush(), gateway.Flush()); err != nil {
		t.Fatal(err)
	}
	if n, _, err := responses.Pending(); n != 1 || err != nil {
		t.Errorf("%d answers arrived, want 1 (%v)", n, err)
	}
}

// If the people service responded on any reply subject, the gateway could publish with that service's permissions.
func TestServe_DropsRequestsWithoutInboxReply(t *testing.T) {
	t.Parallel()

	s := start(t, natsserver.Options{})
	handled := make(chan string, 10)
	people := connect(t, s, bus.People)
	serve(t, people, bus.People, map[string]bus.Handler{
		"people.*": func(ctx context.Context, data []byte) ([]byte, error) { handled <- string(data); return data, nil },
	})
	gateway := connect(t, s, bus.Gateway)

	for _, reply := range []string{"changed.w.agenda", "query.roles", "_INBOX.x", "_INBOX_nobody.x", "_INBOX_gateway", "_R_.x"} {
		if err := gateway.PublishRequest("people.seal", reply, []byte(reply)); err != nil {
			t.Fatal(err)
		}
	}

	if err := errors.Join(gateway.Publish("people.seal", []byte("no reply at all")), gateway.Flush()); err != nil {
		t.Fatal(err)
	}
	if _, err := request(t.Context(), gateway, "people.seal", ""); err != nil {
		t.Fatal(err)
	}
	if first := <-handled; first != "" || len(handled) > 0 {
		t.Errorf("a request with reply %q was handled, want it dropped", first)
	}
}

func TestServe_RunsRequestsConcurrentlyUpToLimit(t *testing.T) {
	t.Parallel()

	s := start(t, natsserver.Options{})
	var running, peak atomic.Int64
	release := make(chan struct{})

	serve(t, connect(t, s, bus.Ledger), bus.Ledger, map[string]bus.Handler{
		"cmd.*": func(context.Context, []byte) ([]byte, error) {
			n := running.Add(1)
			defer running.Add(-1)
			for old := peak.Load(); n > old && !peak.CompareAndSwap(old, n); old = peak.Load() {
			}
			<-release
			return nil, nil
		},
	})

	free := sync.OnceFunc(func() { close(release) })
	t.Cleanup(free) // runs before the cleanup of serve, which waits for the handlers

	gateway := connect(t, s, bus.Gateway)
	var callers sync.WaitGroup
	for range 2 * bus.Concurrency {
		callers.Go(func() {
			if _, err := request(t.Context(), gateway, "cmd.w", ""); err != nil {
				t.Error(err)
			}
		})
	}

	waitFor(t, "as many requests under way as may be", func() bool { return running.Load() == bus.Concurrency })
	free()
	callers.Wait()

	if got := peak.Load(); got != bus.Concurrency {
		t.Errorf("%d at once, want %d", got, bus.Concurrency)
	}
}

func TestServe_StopFinishesRunningRequests(t *testing.T) {
	t.Parallel()

	s := start(t, natsserver.Options{})
	started, release := make(chan struct{}), make(chan struct{})
	var finished atomic.Bool

	stop := serve(t, connect(t, s, bus.Ledger), bus.Ledger, map[string]bus.Handler{
		"cmd.*": func(_ context.Context, data []byte) ([]byte, error) {
			close(started)
			<-release
			<-time.After(50 * time.Millisecond) // a stop that does not wait would return within this time
			finished.Store(true)
			return data, nil
		},
	})

	gateway := connect(t, s, bus.Gateway)
	response := make(chan error, 1)

	go func() {
		got, err := request(t.Context(), gateway, "cmd.w", "first")
		if got != "first" && err == nil {
			err = fmt.Errorf("answered %q", got)
		}
		response <- err
	}()

	<-started

	go func() {
		defer close(release)
		waitFor(t, "a new request to be refused", func() bool {
			ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
			defer cancel()
			_, err := request(ctx, gateway, "cmd.w", "second")
			return decider.CodeOf(err) == bus.CodeUnavailable
		})
	}()

	stop()
	if !finished.Load() {
		t.Error("stop returned before the running request had finished")
	}
	if err := <-response; err != nil {
		t.Errorf("the running request got %v, want success", err)
	}
}

func TestServe_DistributesRequestsAmongInstances(t *testing.T) {
	t.Parallel()

	s := start(t, natsserver.Options{})
	var handled [2]atomic.Int64
	for i := range handled {
		serve(t, connect(t, s, bus.Ledger), bus.Ledger, map[string]bus.Handler{
			"cmd.*": func(context.Context, []byte) ([]byte, error) { handled[i].Add(1); return nil, nil },
		})
	}

	gateway := connect(t, s, bus.Gateway)
	const requests = 200
	for range requests {
		if _, err := request(t.Context(), gateway, "cmd.w", ""); err != nil {
			t.Fatal(err)
		}
	}

	a, b := handled[0].Load(), handled[1].Load()
	if a+b != requests || a == 0 || b == 0 {
		t.Errorf("%d requests were handled %d + %d times, want each once and both instances used", requests, a, b)
	}
}

func TestOperatorDiscoversServices(t *testing.T) {
	t.Parallel()

	s := start(t, natsserver.Options{})
	serve(t, connect(t, s, bus.Ledger), bus.Ledger, map[string]bus.Handler{"cmd.*": echo})
	serve(t, connect(t, s, bus.Views), bus.Views, map[string]bus.Handler{"query.*": echo})
	operator := connect(t, s, bus.Operator)

	sub, err := operator.SubscribeSync(operator.NewRespInbox())
	if err != nil {
		t.Fatal(err)
	}

	if err := operator.PublishRequest(micro.APIPrefix+".PING", sub.Subject, nil); err != nil {
		t.Fatal(err)
	}

	found := map[string]bool{}
	for len(found) < 2 {
		m, err := sub.NextMsg(time.Minute)
		if err != nil {
			t.Fatalf("found %v only: %v", found, err)
		}
		for _, service := range []string{bus.Ledger, bus.Views} {
			if strings.Contains(string(m.Data), `"name":"`+service+`"`) {
				found[service] = true
			}
		}
	}
}

func TestServe_RefusesInvalidSubjectOrVersion(t *testing.T) {
	t.Parallel()
	s := start(t, natsserver.Options{})
	if _, err := bus.Serve(connect(t, s, bus.Ledger), bus.Ledger, version, map[string]bus.Handler{"cmd w": echo}); err == nil {
		t.Error("Serve accepted a subject with a space, want an error")
	}
	if _, err := bus.Serve(connect(t, s, bus.Ledger), bus.Ledger, "one", nil); err == nil {
		t.Error("Serve accepted an invalid version, want an error")
	}
}

func BenchmarkRequest(b *testing.B) {
	s := start(b, natsserver.Options{})
	serve(b, connect(b, s, bus.Ledger), bus.Ledger, map[string]bus.Handler{"cmd.*": echo})
	gateway := connect(b, s, bus.Gateway)
	for b.Loop() {
		if _, err := request(b.Context(), gateway, "cmd.w", "x"); err != nil {
			b.Fatal(err)
		}
	}
}
