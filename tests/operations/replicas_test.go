package operations

import (
	"path/filepath"
	"testing"

	"tavolo/cmd/tavolo/natsconfig"
	"tavolo/pkg/bus"
	. "tavolo/tests/systemtest"
)

// The operator's command reaches the logs, the timers and the ballots of a running server with the secrets file, and
// leaves the number there for the services. That the number rises is tested on a cluster (pkg/eventlog).
func TestNATSConfig_ReachesAllStreamsWithKeepers(t *testing.T) {
	t.Parallel()
	server, _, passwords, _ := startWithOutsideServer(t)
	ExpectCommand(t, 0, "1 workspace", "nats-config", filepath.Dir(passwords), "--replicas", "1", "--nats", server.URL())
	if secrets, err := natsconfig.ReadSecrets(passwords); err != nil || secrets[bus.Replicas] != "1" ||
		secrets[bus.Operator] == "" {
		t.Errorf("the secrets file has %q replicas, %v; want 1, and the passwords", secrets[bus.Replicas], err)
	}
}
