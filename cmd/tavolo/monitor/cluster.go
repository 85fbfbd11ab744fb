package monitor

import (
	"context"
	"sync"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/ops/health"
)

// clusterTimeout limits the requests for the state of the NATS servers, which run side by side.
const clusterTimeout = 1500 * time.Millisecond

func (m *Monitor) checkCluster(state *health.State) {
	ctx, cancel := context.WithTimeout(context.Background(), clusterTimeout)
	defer cancel()

	var hasReplicas bool
	var checks sync.WaitGroup
	checks.Go(func() { state.ServerAway = !bus.ClusterComplete(ctx, m.Cluster) })
	checks.Go(func() { hasReplicas = bus.ReplicasComplete(ctx, m.Cluster) })
	checks.Wait()

	if !hasReplicas && !state.ServerAway {
		state.Findings.Matters = append(state.Findings.Matters, problem("copies", decider.Refuse("upkeep/replica-behind"))...)
	}
}
