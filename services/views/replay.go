package views

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/eventlog"
	"tavolo/pkg/eventlog/projection"
	"tavolo/services/views/internal/projector"
	"tavolo/services/views/internal/tables"
)

// ReplayReport says whether the current tables equal a fresh replay of the log.
type ReplayReport struct {
	Workspaces []ReplayedWorkspace
	Commits    uint64
	Equal      bool
	// Difference names the workspace and the line of the table dump in which the first difference occurs. It does not
	// contain the differing data.
	Difference string
}

// ReplayedWorkspace says how many commits of one workspace were replayed. It is an entry of a ReplayReport.
type ReplayedWorkspace struct {
	Workspace string
	Commits   uint64
}

// Replay verifies that the live tables in dir can be reproduced from the event log (invariant INV-21). It rebuilds the
// tables of every workspace in a temporary folder, and compares them with the live tables. The views service may be
// running, but must have caught up with the logs.
func Replay(ctx context.Context, nc *nats.Conn, dir string) (ReplayReport, error) {
	var report ReplayReport
	log, err := eventlog.New(nc)
	if err != nil {
		return report, err
	}

	tempDir, err := os.MkdirTemp("", "tavolo-replay-")
	if err != nil {
		return report, fmt.Errorf("views: create folder for replay: %w", err)
	}
	defer func() { _ = os.RemoveAll(tempDir) }()

	workspaceIDs, err := log.Workspaces(ctx)
	if err != nil {
		return report, err
	}

	report.Equal = true
	for _, workspaceID := range workspaceIDs {
		commitCount, err := Rebuild(ctx, nc, tempDir, workspaceID)
		if err != nil {
			return report, err
		}

		liveDump, liveErr := dump(dir, workspaceID)
		replayedDump, replayedErr := dump(tempDir, workspaceID)
		if err := errors.Join(liveErr, replayedErr); err != nil {
			return report, err
		}

		difference := firstDifference(liveDump, replayedDump)
		if difference != "" && report.Equal {
			report.Equal = false
			report.Difference = workspaceID + ", " + difference
		}

		report.Workspaces = append(report.Workspaces, ReplayedWorkspace{Workspace: workspaceID, Commits: commitCount})
		report.Commits += commitCount
	}

	return report, nil
}

func dump(dir, workspaceID string) ([]byte, error) {
	db, err := tables.Open(dir, workspaceID)
	if err != nil {
		return nil, err
	}

	var text bytes.Buffer
	err = errors.Join(db.Dump(&text), db.Close())
	return text.Bytes(), err
}

func firstDifference(a, b []byte) string {
	if bytes.Equal(a, b) {
		return ""
	}

	commonPrefixLen := 0
	for commonPrefixLen < min(len(a), len(b)) && a[commonPrefixLen] == b[commonPrefixLen] {
		commonPrefixLen++
	}

	equalLines := bytes.Count(a[:commonPrefixLen], []byte("\n"))
	return fmt.Sprintf("line %d of the dump", equalLines+1)
}

// Rebuild replays a workspace's event log into a new database in dir, and returns the number of commits in the log. The
// database must not exist yet.
func Rebuild(ctx context.Context, nc *nats.Conn, dir, workspaceID string) (uint64, error) {
	log, err := eventlog.New(nc)
	if err != nil {
		return 0, err
	}

	db, err := tables.Open(dir, workspaceID)
	if err != nil {
		return 0, err
	}

	commitCount, err := log.Last(ctx, workspaceID) // sequences start at 1, so the last one equals the count
	if err == nil {
		err = projection.Rebuild(ctx, nc, log, workspaceID, db, projector.New().View())
	}

	return commitCount, errors.Join(err, db.Close())
}
