package main

import (
	"context"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/google/uuid"
	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/datadir"
	"tavolo/pkg/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/history"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/people"
)

// checkFolder surveys and checks a folder that has the log in it. The caller holds the lock, so that the folder does not
// change meanwhile.
func (h *node) checkFolder(accept datadir.AcceptedLosses, logger *slog.Logger) error {
	c, err := datadir.Survey(h.dir, people.HasSealed)
	if err != nil {
		return failure("the data folder cannot be read: %w", err)
	}

	h.previousManifest = datadir.ReadManifest(filepath.Join(h.dir, datadir.LogFolder, datadir.ManifestFile))
	h.surveyed = c
	missing, err := c.Verify(h.dir, h.previousManifest, accept)
	for _, part := range missing {
		logger.Warn("serve: this copy of the data folder lacks a part that the original had. It is begun anew; to have the old one, stop, put it back and start again", "part", part)
	}

	if err != nil || !accept.LostLog {
		return err
	}

	h.previousManifest, err = c.ResetBaseline(h.dir, h.previousManifest, logger)
	return err
}

// maintainManifest writes the manifest before it returns, and then updates it until the node closes.
func (h *node) maintainManifest(
	lasts datadir.LastSequences, path string, unreadable map[string]uint64, pause time.Duration,
) {
	w := &datadir.ManifestWriter{Lasts: lasts, Dir: h.dir, Path: path, Unreadable: unreadable, Logger: h.logger}
	h.stop(func() error { w.Update(true); return nil })
	h.runPeriodically(pause, func() { w.Update(false) })
}

// newSigner takes over what the survey found in the log.
func (h *node) newSigner(log *eventlog.Log, p nodeOptions) (*history.Signer, error) {
	return history.NewSigner(history.SignerOptions{
		Log: log, Dir: filepath.Join(h.dir, datadir.CheckpointsFolder),
		KeyFile: filepath.Join(h.dir, datadir.KeysFolder, datadir.SigningKeyFile),
		Trees:   h.surveyed.Trees, Last: h.surveyed.Checkpoints, NewGateway: h.isNewGateway(p), Clock: p.Clock,
		Logger: p.Logger,
	})
}

// isNewGateway reports whether this folder is that of another gateway, which got the signing key of the first one and
// has never run. A restored folder has a manifest beside the log.
func (h *node) isNewGateway(p nodeOptions) bool {
	if p.NATS == "" {
		return false
	}

	manifest := filepath.Join(datadir.LogFolder, datadir.ManifestFile)
	for _, trace := range []string{datadir.OperatorTokenFile, datadir.CheckpointsFolder, manifest} {
		if _, err := os.Lstat(filepath.Join(h.dir, trace)); err == nil {
			return false
		}
	}

	return true
}

// reportLosses appends to each record that lacks commits a permanent entry that says so, before anything else is
// appended.
func (h *node) reportLosses(ctx context.Context, nc *nats.Conn) error {
	return h.signer.ReportLosses(func(workspace string, size uint64, last history.Signed) error {
		err := bus.Request(ctx, nc, "cmd."+workspace, &commandv1.CommandBatch{Commands: []*commandv1.Command{{
			Id:    uuid.Must(uuid.NewV7()).String(),
			Actor: &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_OPERATOR},
			Of: &commandv1.Command_ReportRestore{ReportRestore: &commandv1.ReportRestore{
				Workspace: workspace, Kept: size, Checkpoint: last.Text,
			}},
		}}}, &commandv1.Receipt{})
		// The workspace itself is lost, so the entry has no place.
		if err != nil && decider.CodeOf(err) != "workspace/unknown" {
			return err
		}

		h.logger.Warn(
			"serve: the record goes on from a copy, and says so from now on", "workspace", workspace, "kept", size,
			"had", last.Size,
		)

		return nil
	})
}
