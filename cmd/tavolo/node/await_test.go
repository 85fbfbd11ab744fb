package node

import (
	"errors"
	"fmt"
	"testing"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/domain/decider"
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
