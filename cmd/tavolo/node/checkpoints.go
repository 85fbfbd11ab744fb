package node

import (
	"context"
	"crypto/rand"
	"os"
	"path/filepath"
	"strings"
	"uuid"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/ledgercall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/eventlog/logproof"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// lineNameLength gives the random name of a line of history 50 bits. A counter would not do, because a second restore
// of the same backup would repeat it.
const lineNameLength = 10

// createSigner reuses the hash trees that were computed during the start-up check.
func (n *Node) createSigner(log *eventlog.Log) (err error) {
	// Checkpoints that went back with a snapshot of the machine show no loss, so every restore counts as one.
	if n.isFreshRestore() {
		for _, tree := range n.contents.Trees {
			tree.Incomplete = true
		}
	}

	o := n.options
	n.signer, err = logproof.NewSigner(logproof.SignerOptions{
		Log: log, Dir: o.path(datadir.CheckpointsFolder), KeyFile: o.path(datadir.KeysFolder, datadir.SigningKeyFile),
		Trees: n.contents.Trees, Last: n.contents.Checkpoints, NewGateway: o.isNewGateway(),
		Clock: o.Clock, Logger: o.Logger,
	})
	return err
}

// The signing key and the checkpoints stay in the gateway's data folder, out of reach of the NATS server's operator.
func (n *Node) createSignerForExternalLog(ctx context.Context) error {
	o := n.options
	log, err := n.openLog(bus.Operator)
	if err != nil {
		return err
	}

	lastSeqs, err := log.LastSeqsByName(ctx)
	if err != nil {
		return err
	}
	acceptsLoss := o.Accept.LostLog || n.restoreAcceptsLoss(lastSeqs)

	// The NATS server's files are not accessible, so SurveyServer reads the whole log over NATS. It compares the log
	// with the last checkpoints. Missing commits are an error, unless the operator has accepted that loss (LostLog).
	n.contents, err = datadir.SurveyServer(ctx, log, o.path(datadir.CheckpointsFolder), acceptsLoss)
	if err != nil {
		return err
	}

	if err := os.MkdirAll(o.path(datadir.KeysFolder), 0o700); err != nil {
		return err
	}

	return n.createSigner(log)
}

// isNewGateway reports whether this is the first start of an additional gateway on an external NATS server. The data
// folder of such a gateway has no operator token, no checkpoints, and no manifest from a restore.
func (o Options) isNewGateway() bool {
	if o.embedsNATS() {
		return false
	}

	restoreManifest := filepath.Join(datadir.LogFolder, datadir.ManifestFile)
	for _, entry := range []string{datadir.OperatorTokenFile, datadir.CheckpointsFolder, restoreManifest} {
		if _, err := os.Lstat(o.path(entry)); err == nil {
			return false
		}
	}

	return true
}

// signCheckpoints starts signing checkpoints of the event log periodically. It first records a restore in the log, so
// that no later commit gets the feed id of a lost one. A CLI command leaves any other loss to the server's next start.
func (n *Node) signCheckpoints(ctx context.Context) error {
	recordsLosses := n.options.runs(bus.Gateway) || n.options.runs(bus.Ledger) && n.isFreshRestore()
	if recordsLosses {
		if err := n.recordRestores(ctx); err != nil {
			return err
		}
	}

	n.runPeriodically(n.options.CheckpointInterval, n.signer.SignAll)
	if recordsLosses {
		return n.finishRestore()
	}
	return nil
}

// recordRestores appends a permanent "restored from a backup" entry to each event log that may have lost commits. It
// must run before anything else is appended.
func (n *Node) recordRestores(ctx context.Context) error {
	nc, err := n.Dial(bus.Operator)
	if err != nil {
		return err
	}

	return n.signer.ReportLosses(func(workspace string, restoredCommits uint64, lastCheckpoint logproof.Signed) error {
		report := &commandv1.ReportRestore{
			Workspace: workspace, Kept: restoredCommits, Checkpoint: lastCheckpoint.Text,
			Line: strings.ToLower(rand.Text()[:lineNameLength]),
		}
		batch := &commandv1.CommandBatch{Commands: []*commandv1.Command{{
			Id:    uuid.NewV7().String(),
			Actor: &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_OPERATOR},
			Of:    &commandv1.Command_ReportRestore{ReportRestore: report},
		}}}

		_, err := bus.Call(ctx, nc, ledgercall.Commands(workspace), batch)
		isWholeLogLost := decider.CodeOf(err) == "workspace/unknown" // nothing to append to, so only warn below
		if err != nil && !isWholeLogLost {
			return err
		}

		// The fault tests quote the beginning of this message.
		n.options.Logger.Warn("serve: the event log was restored from an older backup; "+
			"recorded the loss of the later commits in the log",
			"workspace", workspace, "commits_restored", restoredCommits, "commits_before_loss", lastCheckpoint.Size)
		return nil
	})
}
