package projection_test

import (
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"tavolo/pkg/bus"
	"tavolo/pkg/eventlog/projection"
)

// Two servers with the same commits stand for the log's leader and for a replica with a slow disk.
func TestView_ReplacesConsumerOnLaggingReplica(t *testing.T) {
	t.Parallel()

	slow := startExternalServer(t, t.TempDir(), server.RANDOM_PORT)
	leader, replica := newTestEnv(t), connectTestEnv(t, slow)
	leader.createLog("w", 1)
	replica.createLog("w", 1)
	last := leader.appendCommits("w", 900)

	asCluster, err := bus.DialCluster(slow.ClientURL()+","+slow.ClientURL(), bus.Views, password(bus.Views), "")
	leader.must(err)
	t.Cleanup(asCluster.Close)
	replica.views, replica.reader = asCluster, leader.reader

	db, output := newDB(t), &logBuffer{}
	runner := replica.startLogging(slog.New(slog.NewTextHandler(output, nil)), db, projection.View{Name: "test", Apply: fold}, "w")
	for !strings.Contains(output.String(), "replacing the log consumer") {
		if replica.appendCommits("w", 1) == last {
			t.Fatal("the view has followed the lagging replica to the end of the log")
		}
		time.Sleep(50 * time.Millisecond)
	}

	replica.waitApplied(runner, "w", last)
}
