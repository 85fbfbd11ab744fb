package projection

import (
	"context"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/eventlog"
)

// In a cluster, a consumer lives on one server and stops delivering when that server fails. Creating a new consumer
// requires the cluster's leader, which may have failed too. A follower whose consumer delivers nothing therefore also
// reads the log directly, from any server. It skips those commits if a consumer delivers them later.
//
// A server with a slow disk is never silent, but its copy of the log falls further and further behind. The follower then
// replaces its consumer, which the cluster places on a random server.

const (
	// consumerIdleWait is how long the follower waits for its consumer before it also reads the log directly.
	consumerIdleWait = time.Second
	// directReadInterval is the pause between direct reads of the log while the consumer fails to deliver new commits.
	directReadInterval = 50 * time.Millisecond
	// clusterHeartbeat is the consumer's heartbeat interval in a cluster. The client replaces the consumer after two
	// missed heartbeats (30 s). By then a disconnected cluster leader has stepped down. With a shorter interval, that
	// leader would still accept the new consumer, and need seconds to undo it after reconnecting.
	clusterHeartbeat = 15 * time.Second
	// staleLeaderWait is the pause before asking again when a cluster reports fewer commits than the view has applied.
	// The answer may come from a former leader that has not yet learned of the election.
	staleLeaderWait = 3 * time.Second
	// maxReplicaLag is how long the consumer's server may lack a commit of the log's leader.
	maxReplicaLag = 2 * time.Second
	// lagCheckTimeout is short, because a batch waits for the leader's response.
	lagCheckTimeout = 250 * time.Millisecond
)

func (f *follower) clusterConsumeOptions() []jetstream.PullConsumeOpt {
	if !bus.InCluster(f.js.Conn()) {
		return nil
	}
	return []jetstream.PullConsumeOpt{jetstream.PullHeartbeat(clusterHeartbeat)}
}

// nextBatch waits for the next commits from the JetStream consumer. In a cluster, the consumer's server may have
// failed, so nextBatch also polls the log directly while the consumer delivers nothing.
func (f *follower) nextBatch(ctx context.Context) ([]eventlog.Recorded, error) {
	if !bus.InCluster(f.js.Conn()) {
		return f.buffer.take(ctx)
	}

	for {
		wait := consumerIdleWait
		if f.readsDirectly {
			wait = directReadInterval
		}

		consumerCtx, cancel := context.WithTimeout(ctx, wait)
		commits, err := f.buffer.take(consumerCtx)
		isContextErr := err != nil && err == consumerCtx.Err()
		consumerIsSilent := isContextErr && ctx.Err() == nil // only consumerCtx has expired
		cancel()
		if !consumerIsSilent {
			f.readsDirectly = false
			if err == nil && f.replicaLags(ctx) {
				f.logger.Warn("projection: a NATS server lags behind the cluster; replacing the log consumer on it")
				return nil, errConsumerReplaced
			}
			return commits, err
		}

		readCtx, cancel := context.WithTimeout(ctx, consumerIdleWait)
		// Ignore errors of the direct read. If the log is damaged, a consumer will report that later.
		commits, _ = f.log.After(readCtx, f.workspace, f.progress.sequence(), f.view.Batch)
		cancel()
		if len(commits) > 0 {
			f.readsDirectly = true
			return commits, nil
		}
	}
}

// replicaLags reports whether the consumer's server still lacks a commit that the leader had at the previous check.
func (f *follower) replicaLags(ctx context.Context) bool {
	if time.Since(f.lagCheckedAt) < maxReplicaLag {
		return false
	}
	lags := f.buffer.replicaEndsBefore(f.leaderSeq)

	ctx, cancel := context.WithTimeout(ctx, lagCheckTimeout)
	defer cancel()
	leaderSeq, err := f.log.Last(ctx, f.workspace)
	f.lagCheckedAt = time.Now()
	if err != nil { // during an election, a slow consumer is better than none
		return false
	}

	f.leaderSeq = leaderSeq
	return lags
}

// lastLogSequence returns the last sequence of the workspace's log. appliedSeq is the last commit that the view has
// applied. If a cluster reports a lower sequence, the response may come from a stale leader, so lastLogSequence waits
// and asks once more.
func (f *follower) lastLogSequence(ctx context.Context, appliedSeq uint64) (uint64, error) {
	lastSeq, err := f.log.Last(ctx, f.workspace)
	if err != nil || lastSeq >= appliedSeq || !bus.InCluster(f.js.Conn()) {
		return lastSeq, err
	}

	sleep(ctx, staleLeaderWait)

	return f.log.Last(ctx, f.workspace)
}
