package node

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"golang.org/x/mod/semver"

	"tavolo/internal/transport/call/peoplecall"
	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/eventlog"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/tavolo/terminal"
)

const (
	// startRetryPause is the pause between two attempts to start beside an external NATS server.
	startRetryPause = time.Second
	// leaderPatience is how long a gateway waits for any leader before it starts alone. It covers a takeover.
	leaderPatience = 15 * time.Second
)

// StartWhenPossible is like Start, but waits for an external NATS server or cluster that cannot work yet. After a power
// cut the machines return in any order, and a server without a majority fails in many ways. So it gives up only after
// an error that is known to be permanent.
func StartWhenPossible(ctx context.Context, options Options) (*Node, error) {
	if options.embedsNATS() {
		return Start(ctx, options)
	}

	var lastWarning string
	for {
		var n *Node
		err := options.awaitUpgradedLeader(ctx)
		if err == nil {
			n, err = Start(ctx, options)
		}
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

// permanentCodes lists the errors of the settings and of the record that only the operator can fix.
var permanentCodes = []string{
	"bus/authority-damaged", "bus/server-too-old", "bus/sync-off",
	eventlog.CodeHole, eventlog.CodeUnknownEvent, eventlog.CodeVersionGap, eventlog.CodeMalformed,
}

func isPermanent(err error) bool {
	_, isBadInput := errors.AsType[terminal.Refusal](err)
	_, isFileError := errors.AsType[*fs.PathError](err)
	code := decider.CodeOf(err)
	return isBadInput || isFileError || isFolderProblem(err) || errors.Is(err, nats.ErrAuthorization) ||
		strings.HasPrefix(code, "gateway/") || slices.Contains(permanentCodes, code)
}

// awaitUpgradedLeader keeps the gateway and the ledger of a cluster from starting beside a leader with an older
// program, which knows neither their queries nor their events. The other machine's gateway serves meanwhile.
func (o Options) awaitUpgradedLeader(ctx context.Context) error {
	if !o.isPlannedCluster() || !o.runs(bus.Gateway) {
		return nil
	}

	nc, err := o.dialExternal(bus.Operator)
	if err != nil {
		return err
	}
	defer nc.Close()

	hasWarned := false
	for deadline := time.Now().Add(leaderPatience); time.Now().Before(deadline); {
		requestCtx, cancel := context.WithTimeout(ctx, startRetryPause)
		leader, err := bus.Call(requestCtx, nc, peoplecall.StandbyState, &peoplev1.StandbyRequest{})
		cancel()

		if err == nil {
			if !isOlder(leader.Version, o.Version) {
				return nil
			}
			if !hasWarned {
				o.Logger.Warn("serve: the leader runs an older version; this gateway starts when that machine is upgraded")
				hasWarned = true
			}
			deadline = time.Now().Add(leaderPatience)
		}
		if err := pause(ctx, retryPause/2); err != nil {
			return err
		}
	}

	return nil
}

// isOlder compares two versions of the program. A leader that reports none is older than any that asks.
func isOlder(version, other string) bool {
	return version == "" || semver.Compare("v"+version, "v"+other) < 0
}
