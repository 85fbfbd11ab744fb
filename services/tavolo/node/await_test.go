package node

import (
	"errors"
	"fmt"
	"os"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/decider"
	"tavolo/pkg/eventlog"
)

func TestOnlyKnownErrorsEndAStart(t *testing.T) {
	for err, want := range map[error]bool{
		decider.Refuse(eventlog.CodeStorage, "reason", "nats-10008"): false,
		decider.Refuse("bus/sync-unknown"):                           false,
		errors.New("never seen before"):                              false,
		nats.ErrNoServers:                                            false,
		nats.ErrAuthorization:                                        true,
		decider.Refuse("folder/outside-log-changed"):                 true,
		decider.Refuse("gateway/public-url"):                         true,
	} {
		if got := isPermanent(fmt.Errorf("gateway: %w", err)); got != want {
			t.Errorf("isPermanent(%v) = %v, want %v", err, got, want)
		}
	}
}

func TestIsOlder_OrdersVersions(t *testing.T) {
	versions := []string{"", "0.1.0-dev.999", "0.1.0-dev.2301", "0.1.0-dev.2302+changed", "1.0.0", "1.0.9", "1.0.10"}
	for i, version := range versions {
		for j, other := range versions[1:] {
			if got := isOlder(version, other); got != (i <= j) {
				t.Errorf("isOlder(%q, %q) = %v", version, other, got)
			}
		}
	}
}

func TestLeaderWithBrokenDiskWaitsForCompleteStandby(t *testing.T) {
	dir := t.TempDir()
	synctest.Test(t, func(t *testing.T) {
		var isComplete atomic.Bool
		failed := watchDisk(t.Context(), dir, isComplete.Load)
		expectHandover := func(when string, want bool) {
			if time.Sleep(5*writeTestInterval + time.Millisecond); (len(failed) > 0) != want {
				t.Fatalf("%s: handover %v, want %v", when, !want, want)
			}
		}

		isComplete.Store(true)
		expectHandover("with a good disk", false)

		isComplete.Store(false)
		if err := os.RemoveAll(dir); err != nil {
			t.Fatal(err)
		}
		expectHandover("without a standby", false)

		isComplete.Store(true)
		expectHandover("beside a complete standby", true)
	})
}
