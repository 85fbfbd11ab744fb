package bus_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
)

func TestFailedAttempts_LimitedPerAddress(t *testing.T) {
	t.Parallel()

	var attempts bus.FailedAttempts
	now := time.Date(2026, 11, 25, 12, 0, 0, 0, time.UTC)

	answered := func(host string, tries int) (n int) {
		for range tries {
			if attempts.CountFailure(host, now) {
				n++
			}
		}
		return n
	}

	for _, host := range []string{"192.0.2.1", "2001:db8::1", "not an address"} {
		if n := answered(host, 100); n != bus.FailureBurst {
			t.Errorf("%s: %d of 100 are answered, want %d", host, n, bus.FailureBurst)
		}
	}

	// The first line has addresses with their own allowance, the second ones that share an allowance already used up.
	for host, want := range map[string]int{"192.0.2.2": bus.FailureBurst, "2001:db8:0:1::1": bus.FailureBurst,
		"::ffff:192.0.2.1": 0, "2001:db8::2": 0, "2001:db8::1%eth0": 0, "": 0} {
		if n := answered(host, 100); n != want {
			t.Errorf("%q: %d of 100 are answered, want %d", host, n, want)
		}
	}

	now = now.Add(3 * bus.FailureInterval)
	if n := answered("192.0.2.1", 100); n != 3 {
		t.Errorf("after three intervals %d are answered, want 3", n)
	}

	for i := range 3 * bus.MaxTrackedAddresses {
		attempts.CountFailure(fmt.Sprintf("2001:db8:%x:%x::", i/256, i%256), now)
		if n := attempts.Tracked(); n > bus.MaxTrackedAddresses {
			t.Fatalf("%d addresses are tracked, want at most %d", n, bus.MaxTrackedAddresses)
		}
	}
}

// After some wrong tokens from an address the herald stops responding to them; a valid token from the same address
// is admitted at once.
func TestDoor_SlowsDownWrongTokensOnly(t *testing.T) {
	t.Parallel()

	s := start(t, natsserver.Options{Readers: "127.0.0.1:0"})
	openDoor(t, connect(t, s, bus.Herald), s.Password(bus.Issuer))

	for try := 1; ; try++ {
		wait := 2 * time.Second // less than the time after which the server itself closes the connection
		if try <= bus.FailureBurst {
			wait = time.Minute
		}

		nc, err := nats.Connect(s.URL(), nats.Token(fmt.Sprint("wrong-", try)), nats.Timeout(wait), nats.NoReconnect())
		if err == nil {
			nc.Close()
			t.Fatal("connecting with a wrong token succeeded, want an error")
		}

		answered := errors.Is(err, nats.ErrAuthorization)
		if try <= bus.FailureBurst && !answered {
			t.Fatalf("try %d: got %v, want an authorization error", try, err)
		}
		if !answered {
			break
		}
		if try > 10*bus.FailureBurst {
			t.Fatal("every wrong token is answered, want silence after the burst")
		}
	}

	connectReader(t, s.URL(), nats.Token("token-a"))
}

func TestDoor_LetsReadersInAfterThreeSeconds(t *testing.T) {
	t.Parallel()

	s := start(t, natsserver.Options{Readers: "127.0.0.1:0"})
	d, err := bus.OpenDoor(connect(t, s, bus.Herald), s.Password(bus.Issuer),
		func(ctx context.Context, _ bus.Newcomer) (bus.Admission, error) {
			select {
			case <-time.After(3 * time.Second): // longer than the default delay of the server's first ping
			case <-ctx.Done():
			}
			return bus.Admission{ID: "a", Until: time.Now().Add(time.Hour)}, ctx.Err()
		})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(d.Close)

	connectReader(t, s.URL(), nats.Token("any"))
}

// The number of tracked connections of a reader is bounded, and each connection ends after at most a day.
func TestDoor_BoundsTrackedConnections(t *testing.T) {
	t.Parallel()

	s := start(t, natsserver.Options{Readers: "127.0.0.1:0"})
	nc := connect(t, s, bus.Herald)

	d, err := bus.OpenDoor(nc, s.Password(bus.Issuer), func(context.Context, bus.Newcomer) (bus.Admission, error) {
		return bus.Admission{ID: "a", Until: time.Now().Add(90 * 24 * time.Hour)}, nil
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(d.Close)

	for range bus.MaxTrackedConnections + 5 {
		connectReader(t, s.URL(), nats.Token("any")).Close()
	}

	closed := make(chan struct{})
	connectReader(t, s.URL(), nats.Token("any"), nats.NoReconnect(), nats.ClosedHandler(func(*nats.Conn) { close(closed) }))

	if n, until := d.TrackedConnections("a"); n != bus.MaxTrackedConnections || time.Until(until) > bus.ConnectionLifetime || time.Until(until) < bus.ConnectionLifetime/2 {
		t.Errorf("%d connections are tracked until %v, want %d for a day", n, until, bus.MaxTrackedConnections)
	}
	if err := d.Dismiss(t.Context(), "a"); err != nil {
		t.Fatal(err)
	}

	select {
	case <-closed:
	case <-time.After(time.Minute):
		t.Error("the latest connection is open after Dismiss, want it closed")
	}
}
