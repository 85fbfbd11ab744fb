package main

import (
	"context"
	"os"
	"path/filepath"

	"tavolo/pkg/bus"
	"tavolo/pkg/datadir"
	"tavolo/pkg/eventlog"
)

// The signer also signs a record on an outside NATS server. Its files are not accessible, so every start of the
// gateway reads the whole log through the server, and compares it with the last checkpoints before it accepts
// clients. The key and the checkpoints lie in the folder of the gateway, where the operator of the NATS server has no
// access.

// signOutside creates the signer for a log on an outside server.
func (h *node) signOutside(ctx context.Context, p nodeOptions) error {
	nc, err := h.dial(bus.Operator)
	if err != nil {
		return err
	}

	log, err := eventlog.New(nc)
	if err != nil {
		return err
	}

	if h.surveyed, err = datadir.SurveyServer(
		ctx, log, filepath.Join(h.dir, datadir.CheckpointsFolder), p.Accept.LostLog,
	); err != nil {
		return err
	}

	if err := os.MkdirAll(filepath.Join(h.dir, datadir.KeysFolder), 0o700); err != nil {
		return err
	}

	h.signer, err = h.newSigner(log, p)
	return err
}
