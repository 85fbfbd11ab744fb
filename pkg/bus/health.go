package bus

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"time"

	"github.com/nats-io/nats.go"
)

// clusterState is the cluster leader's view of the other servers.
type clusterState struct {
	Size     int            `json:"cluster_size"`
	Leader   string         `json:"leader"`
	Replicas []replicaState `json:"replicas"`
}

// replicaState is the cluster leader's view of one server.
type replicaState struct {
	Current   bool          `json:"current"` // the server has caught up with the leader
	Offline   bool          `json:"offline"`
	SilentFor time.Duration `json:"active"` // time since the cluster's leader last heard from the server
}

// unreachable reports whether the server is marked as offline, or has not contacted the cluster's leader for too long.
func (s replicaState) unreachable() bool { return s.Offline || s.SilentFor > offlineAfter }

func (s replicaState) unreachableOrBehind() bool { return s.unreachable() || !s.Current }

var errClusterDegraded = errors.New("bus: a server of the cluster is unreachable or behind")

// ClusterComplete reports whether the NATS cluster can survive the failure of a server, meaning that it has a leader
// and all other servers are up to date. It polls until that is true or ctx ends, so ctx must have a deadline. It
// returns true for a single server. nc must be connected as Ledger or Operator.
func ClusterComplete(ctx context.Context, nc *nats.Conn) bool {
	if !InCluster(nc) {
		return true
	}

	retryAlways := func(error) bool { return true }
	_, err := repeat(ctx, leaderResendInterval, retryAlways, func(ctx context.Context) (struct{}, error) {
		state, err := queryClusterLeader(ctx, nc)
		if err == nil && slices.ContainsFunc(state.Replicas, replicaState.unreachableOrBehind) {
			err = errClusterDegraded
		}
		return struct{}{}, err
	})

	return err == nil
}

// queryClusterLeader asks all servers for their JetStream state, and returns the state that the cluster's leader
// reports.
func queryClusterLeader(ctx context.Context, nc *nats.Conn) (clusterState, error) {
	sub, err := nc.SubscribeSync(nc.NewRespInbox())
	if err != nil {
		return clusterState{}, err
	}
	defer func() { _ = sub.Unsubscribe() }()

	if err := nc.PublishRequest(serverStateSubject, sub.Subject, nil); err != nil {
		return clusterState{}, err
	}

	for {
		msg, err := sub.NextMsgWithContext(ctx)
		if err != nil {
			return clusterState{}, err
		}

		var response struct {
			Server struct{ Name string }
			Data   struct {
				Meta clusterState `json:"meta_cluster"`
			}
		}
		if err := json.Unmarshal(msg.Data, &response); err != nil {
			return response.Data.Meta, err
		}
		if isFromLeader := response.Data.Meta.Leader == response.Server.Name; isFromLeader {
			return response.Data.Meta, nil
		}
	}
}
