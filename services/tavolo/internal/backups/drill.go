package backups

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/datadir"
	"tavolo/services/tavolo/internal/apiclient"
	"tavolo/services/tavolo/internal/localfile"
	"tavolo/services/tavolo/internal/monitor"
	"tavolo/services/tavolo/internal/node"
	"tavolo/services/tavolo/internal/terminal"
)

const (
	// DrillPrefix is the prefix of folders in which a drill is in progress.
	DrillPrefix = ".drill-"
	// maxDrillTime is the age from which such a folder belongs to a drill that was killed.
	maxDrillTime = 24 * time.Hour
)

// Drill restores the backup into a temporary folder, opens the copy as a start would, reads all of it and removes it.
// It does not start the services that contact other machines. version is that of the program.
func (r Restore) Drill(ctx context.Context, t *terminal.Terminal, version string) (err error) {
	defer func() { err = explainPermission(err, r.RecordDir, r.KeysDir, r.DataDir) }()

	record, keys, err := r.selectArchives()
	if err != nil {
		return err
	}

	dir, err := createDrillFolder(r.DataDir)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, removeRestored(dir)) }()

	startedAt := time.Now()
	if err := extract(record, keys, dir); err != nil {
		return err
	}

	options := node.Options{Dir: dir, Services: node.QueryServices, Version: version, Logger: terminal.ErrorLogger(t.Err)}
	if !keys.hasNameKeys() { // the backup of a gateway on a machine of its own
		options.Services = []string{bus.Ledger, bus.Views}
	}
	if err := node.With(ctx, options, func(nc *nats.Conn) error { return apiclient.AwaitViews(ctx, nc) }); err != nil {
		return err
	}

	// A drill on another machine has no data folder to note it in.
	if localfile.Exists(filepath.Join(r.DataDir, datadir.KeysFolder)) {
		if err := monitor.LastDrill.WriteTime(r.DataDir, startedAt); err != nil {
			t.Warn("cli/drill-not-noted", "error", err)
		}
	}

	commits, workspaces := record.counts()
	return t.Say("cli/drill-done", "time", terminal.Minute(record.list.TakenAt),
		"commits", commits, "workspaces", workspaces, "seconds", int(time.Since(startedAt).Seconds()+1))
}

// createDrillFolder creates a folder in the data folder, because the service's user can write only there, or beside it
// if there is no data folder. It removes what killed drills left, since that contains keys.
func createDrillFolder(dataDir string) (string, error) {
	parent := dataDir
	if _, err := os.Stat(dataDir); errors.Is(err, fs.ErrNotExist) {
		parent = filepath.Dir(dataDir)
	}

	leftovers, err := filepath.Glob(filepath.Join(parent, DrillPrefix+"*"))
	if err != nil {
		return "", err
	}

	for _, dir := range leftovers {
		if info, err := os.Stat(dir); err == nil && time.Since(info.ModTime()) > maxDrillTime {
			if err := removeRestored(dir); err != nil {
				return "", err
			}
		}
	}

	return os.MkdirTemp(parent, DrillPrefix)
}
