package views

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/eventlog"
	"tavolo/pkg/projection"
	"tavolo/services/views/internal/projector"
	"tavolo/services/views/internal/tables"
)

// ReplayReport says whether the current tables equal a fresh replay of the log.
type ReplayReport struct {
	Workspaces []ReplayedWorkspace
	Commits    uint64
	Equal      bool
	// Difference locates the first difference by workspace and line of the dump, without its content.
	Difference string
}

// ReplayedWorkspace is the part of the report about one workspace.
type ReplayedWorkspace struct {
	Workspace string
	Commits   uint64
}

// Replay folds every log from its beginning into new tables and compares them with those in dir byte by byte
// (INV-21). The views may be running, but must have read the log to its end.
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

	workspaces, err := log.Workspaces(ctx)
	if err != nil {
		return report, err
	}

	report.Equal = true
	for _, workspaceID := range workspaces {
		commits, err := Rebuild(ctx, nc, tempDir, workspaceID)
		if err != nil {
			return report, err
		}

		live, liveErr := dump(dir, workspaceID)
		fresh, freshErr := dump(tempDir, workspaceID)
		if err := errors.Join(liveErr, freshErr); err != nil {
			return report, err
		}

		difference := firstDifference(live, fresh)
		if difference != "" && report.Equal {
			report.Equal, report.Difference = false, workspaceID+", "+difference
		}

		report.Workspaces = append(report.Workspaces, ReplayedWorkspace{Workspace: workspaceID, Commits: commits})
		report.Commits += commits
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

// firstDifference locates the first line in which two dumps differ, or returns "".
func firstDifference(a, b []byte) string {
	if bytes.Equal(a, b) {
		return ""
	}

	commonPrefixLen := 0
	for commonPrefixLen < min(len(a), len(b)) && a[commonPrefixLen] == b[commonPrefixLen] {
		commonPrefixLen++
	}

	return fmt.Sprintf("line %d of the dump", 1+bytes.Count(a[:commonPrefixLen], []byte("\n")))
}

// Rebuild folds a workspace's log into new tables in dir, and returns the number of commits. The tables must not exist.
func Rebuild(ctx context.Context, nc *nats.Conn, dir, workspaceID string) (uint64, error) {
	log, err := eventlog.New(nc)
	if err != nil {
		return 0, err
	}

	db, err := tables.Open(dir, workspaceID)
	if err != nil {
		return 0, err
	}

	commits, err := log.Last(ctx, workspaceID)
	if err == nil {
		err = projection.Rebuild(ctx, nc, log, workspaceID, db, projector.New().View())
	}

	return commits, errors.Join(err, db.Close())
}
