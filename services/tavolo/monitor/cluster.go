package monitor

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/json"
	"net"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/internal/transport/call/peoplecall"
	"tavolo/pkg/bus"
	"tavolo/pkg/datadir"
	"tavolo/pkg/decider"
	"tavolo/pkg/upkeep"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

const (
	// clusterTimeout limits the requests for the state of the other machines, which run side by side.
	clusterTimeout = 1500 * time.Millisecond
	// reportTimeout lets the other machine give up on its backup disks first, and say so.
	reportTimeout = 3 * backupDiskTimeout
)

func (m *Monitor) checkCluster(state *upkeep.State) {
	ctx, cancel := context.WithTimeout(context.Background(), clusterTimeout)
	defer cancel()

	var hasReplicas, hasGateways bool
	var checks sync.WaitGroup
	checks.Go(func() { state.ServerAway = !bus.ClusterComplete(ctx, m.Cluster) })
	checks.Go(func() { hasReplicas = bus.ReplicasComplete(ctx, m.Cluster) })
	// Each gateway of a cluster shares its process with a ledger, which responds over NATS.
	checks.Go(func() { hasGateways = bus.HasInstances(ctx, m.Cluster, bus.Ledger, m.Gateways) })
	checks.Go(func() {
		if response, err := bus.Call(ctx, m.Cluster, peoplecall.StandbyState, &peoplev1.StandbyRequest{}); err == nil {
			state.Standby = upkeep.Standby{Set: true, Complete: response.Complete}
		}
	})
	checks.Wait()

	var findings []upkeep.Matter
	if !hasReplicas && !state.ServerAway {
		findings = problem("copies", decider.Refuse("upkeep/replica-behind"))
	}
	switch {
	case !hasGateways:
		findings = append(findings, problem("standby", decider.Refuse("upkeep/gateway-away"))...)
	case m.Gateways > 1:
		findings = append(findings, m.addOtherMachine(state)...)
	}
	state.Findings.Matters = append(state.Findings.Matters, findings...)
}

// machineReport is the response of one gateway to the other.
type machineReport struct {
	upkeep.Report
	MetricsTokenHash []byte
}

// ServeReport lets the other gateway of a cluster include the checks of this machine. Call it before State. nc must be
// connected as the ledger.
func (m *Monitor) ServeReport(nc *nats.Conn) error {
	m.reportID = rand.Text()
	return bus.ServeMachineReport(nc, m.reportID, func() []byte {
		host, _, _ := net.SplitHostPort(ReadSettings(m.Dir).Listen)
		data, _ := json.Marshal(machineReport{m.ownState().Report(host), m.metricsTokenHash()})
		return data
	})
}

func (m *Monitor) metricsTokenHash() []byte {
	hash := sha256.Sum256([]byte(m.MetricsToken))
	return hash[:]
}

// addOtherMachine adds the other machine's report to state, and returns the findings about the two gateways.
func (m *Monitor) addOtherMachine(state *upkeep.State) []upkeep.Matter {
	ctx, cancel := context.WithTimeout(context.Background(), reportTimeout)
	defer cancel()

	var other machineReport
	data, err := bus.AskOtherMachine(ctx, m.Cluster, m.reportID)
	if err != nil || json.Unmarshal(data, &other) != nil {
		return problem("standby", decider.Refuse("upkeep/other-machine-unknown"))
	}

	*state = state.With(other.Report)
	findings := passed("standby", "upkeep/gateways")
	if !bytes.Equal(other.MetricsTokenHash, m.metricsTokenHash()) {
		findings = append(findings, advice("settings", "upkeep/metrics-tokens-differ", "file", datadir.MetricsTokenFile)...)
	}
	return findings
}
