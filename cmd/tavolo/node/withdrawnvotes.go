package node

import (
	"context"
	"errors"
	"fmt"
	"time"
	"uuid"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// Versions up to 1.0.0 published a vote when it closed, and only the feeds service knows which votes those were. This
// file puts that into the record, so that they are public again and stay so after a rebuild of the views.

// maxReleasePause limits the pause between attempts. Views may rebuild for minutes, and other machines start later.
const maxReleasePause = time.Minute

// releaseWithdrawnVotes needs the gateway's connection, because no other service may ask both the feeds and the ledger.
func (n *Node) releaseWithdrawnVotes(ctx context.Context, nc *nats.Conn) {
	for wait := time.Second; ; wait = min(2*wait, maxReleasePause) {
		err := n.releaseInAllWorkspaces(ctx, nc)
		if err == nil || pause(ctx, wait) != nil {
			return
		}
		if wait == maxReleasePause && decider.CodeOf(err) != bus.CodeUnavailable {
			n.options.Logger.Warn("serve: failed to look for votes that an upgrade has withdrawn; will retry", "error", err)
		}
	}
}

func (n *Node) releaseInAllWorkspaces(ctx context.Context, nc *nats.Conn) error {
	progress, err := bus.Call(ctx, nc, query.Progress, &apiv1.StandingRequest{})
	for _, standing := range progress.Standings {
		err = errors.Join(err, n.releaseInWorkspace(ctx, nc, standing.Workspace))
	}
	return err
}

func (n *Node) releaseInWorkspace(ctx context.Context, nc *nats.Conn, workspace string) error {
	withdrawn, err := bus.Call(ctx, nc, feedcall.WithdrawnVotes, &feedv1.WithdrawnVotesRequest{Workspace: workspace})
	if err != nil || len(withdrawn.Decisions) == 0 {
		return err
	}

	for _, id := range withdrawn.Decisions {
		command := commandv1.NewCommand(&commandv1.ReleaseVote{Workspace: workspace, Decision: id})
		command.Id = uuid.NewV7().String()
		command.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_CLERK}
		if _, err := bus.Record(ctx, nc, workspace, command); err != nil {
			return fmt.Errorf("%s: %w", workspace, err)
		}
	}

	n.options.Logger.Info("serve: votes that an earlier version had published are public again",
		"workspace", workspace, "votes", len(withdrawn.Decisions))
	return nil
}
