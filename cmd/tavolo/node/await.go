package node

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
)

// startRetryPause is the pause between two attempts to start beside an external NATS server.
const startRetryPause = time.Second

// StartWhenPossible is like Start, but waits for an external NATS server or cluster that cannot work yet. After a power
// cut the machines return in any order, and a server without a majority fails in many ways. So it gives up only after
// an error that is known to be permanent.
func StartWhenPossible(ctx context.Context, options Options) (*Node, error) {
	if options.embedsNATS() {
		return Start(ctx, options)
	}

	var lastWarning string
	for {
		n, err := Start(ctx, options)
		if err == nil || ctx.Err() != nil || isPermanent(err) {
			return n, err
		}

		if err.Error() != lastWarning {
			lastWarning = err.Error()
			options.Logger.Warn("serve: the NATS servers cannot work yet; waiting for them", "error", err)
		}
		if err := pause(ctx, startRetryPause); err != nil {
			return nil, err
		}
	}
}

func pause(ctx context.Context, duration time.Duration) error {
	select {
	case <-ctx.Done():
	case <-time.After(duration):
	}
	return ctx.Err()
}

// permanentAreas lists the prefixes of the error codes with which a start refuses its data folder or its address.
var permanentAreas = []string{"folder", "people", "feeds", "sqlite", "vault", "gateway"}

// permanentCodes lists the errors of the settings and of the record that only the operator can fix.
var permanentCodes = []string{
	"bus/authority-damaged", "bus/server-too-old", "bus/sync-off",
	eventlog.CodeHole, eventlog.CodeUnknownEvent, eventlog.CodeVersionGap, eventlog.CodeMalformed,
}

func isPermanent(err error) bool {
	_, isBadInput := errors.AsType[terminal.Refusal](err)
	_, isFileError := errors.AsType[*fs.PathError](err)
	code := decider.CodeOf(err)
	area, _, _ := strings.Cut(code, "/")
	return isBadInput || isFileError || errors.Is(err, nats.ErrAuthorization) ||
		slices.Contains(permanentAreas, area) || slices.Contains(permanentCodes, code)
}
