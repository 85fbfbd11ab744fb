package systemtest

import (
	"os"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/eventlog"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// ViewsLateVariable holds a duration by which the views of every test server lag. It brings out a test that reads too
// early.
const ViewsLateVariable = "TAVOLO_VIEWS_LATE"

func viewsDelay() (time.Duration, error) {
	if value := os.Getenv(ViewsLateVariable); value != "" {
		return time.ParseDuration(value)
	}
	return 0, nil
}

func dialOperator(t *testing.T, n *node.Node) *nats.Conn {
	t.Helper()
	conn, err := n.Dial(bus.Operator)
	if err != nil {
		t.Fatal(err)
	}
	return conn
}

// awaitViews waits until the views have everything that the log of a workspace has now. An empty workspace means all.
func awaitViews(t *testing.T, operator *nats.Conn, workspace string) {
	t.Helper()

	workspaces := []string{workspace}
	if workspace == "" {
		log, err := eventlog.New(operator)
		if err == nil {
			workspaces, err = log.Workspaces(t.Context())
		}
		if err != nil {
			t.Fatalf("list the workspaces: %v", err)
		}
	}

	for _, workspace := range workspaces {
		// This is the cheapest of the queries that wait for the end of the log.
		if _, err := bus.Call(t.Context(), operator, query.LedSessions, &apiv1.LeadsRequest{Workspace: workspace}); err != nil {
			t.Fatalf("wait for the views of %s: %v", workspace, err)
		}
	}
}
