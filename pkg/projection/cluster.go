package projection

import (
	"context"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/eventlog"
)

// In a cluster a consumer is on one server and falls silent when that server fails. A new consumer needs the cluster's
// leader, which may have failed too. So a follower whose consumer is silent also reads the log directly, from any
// server. It skips these commits when a consumer delivers them later.

const (
	// quietInterval is how long a consumer is silent before the follower reads directly. bypassInterval replaces it once
	// such a read has found commits, until a consumer delivers again.
	quietInterval, bypassInterval = time.Second, 50 * time.Millisecond
	// clusterHeartbeat delays the replacement of a silent consumer to 30 s. By then a disconnected leader of the cluster
	// has stepped down. Before, it would accept the requests, and need seconds to undo each of them when it returns.
	clusterHeartbeat = 15 * time.Second
	// formerLeaderWait is the pause before the follower believes a cluster that the log is shorter than its position. A
	// former leader that returns responds with its old state until it hears of the election.
	formerLeaderWait = 3 * time.Second
)

func (f *follower) clusterOptions() []jetstream.PullConsumeOpt {
	if !bus.InCluster(f.js.Conn()) {
		return nil
	}
	return []jetstream.PullConsumeOpt{jetstream.PullHeartbeat(clusterHeartbeat)}
}

// nextBatch returns the next commits, from the consumer or from a direct read.
func (f *follower) nextBatch(ctx context.Context) ([]eventlog.Recorded, error) {
	if !bus.InCluster(f.js.Conn()) {
		return f.intake.take(ctx)
	}

	for {
		wait := quietInterval
		if f.bypassed {
			wait = bypassInterval
		}

		consumerCtx, cancel := context.WithTimeout(ctx, wait)
		commits, err := f.intake.take(consumerCtx)
		timedOut := err != nil && err == consumerCtx.Err() && ctx.Err() == nil
		cancel()
		if !timedOut {
			f.bypassed = false
			return commits, err
		}

		readCtx, cancel := context.WithTimeout(ctx, quietInterval)
		// The error is ignored: the next consumer reports a damaged log.
		commits, _ = f.log.After(readCtx, f.ws, f.progress.sequence(), f.view.Batch)
		cancel()
		if len(commits) > 0 {
			f.bypassed = true
			return commits, nil
		}
	}
}

// lastLogSequence returns the last sequence of the log. If a cluster reports less than position, it asks again.
func (f *follower) lastLogSequence(ctx context.Context, position uint64) (uint64, error) {
	last, err := f.log.Last(ctx, f.ws)
	if err != nil || last >= position || !bus.InCluster(f.js.Conn()) {
		return last, err
	}

	sleep(ctx, formerLeaderWait)

	return f.log.Last(ctx, f.ws)
}
