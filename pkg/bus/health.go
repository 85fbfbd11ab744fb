package bus

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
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

// serverReport is one server's response to a request for its JetStream state.
type serverReport struct {
	Server struct {
		Name    string
		Version string `json:"ver"`
	}
	Data struct {
		Config struct {
			SyncAlways bool `json:"sync_always"`
		}
		Meta     clusterState `json:"meta_cluster"`
		Accounts []struct {
			Name    string
			Streams []struct {
				Name    string
				Cluster clusterState
			} `json:"stream_detail"`
		} `json:"account_details"`
	}
}

func collect[T any](ctx context.Context, nc *nats.Conn, subject, request string, enough func(T) bool) error {
	sub, err := nc.SubscribeSync(nc.NewRespInbox())
	if err != nil {
		return err
	}
	defer func() { _ = sub.Unsubscribe() }()

	if err := nc.PublishRequest(subject, sub.Subject, []byte(request)); err != nil {
		return err
	}

	for {
		msg, err := sub.NextMsgWithContext(ctx)
		if err != nil {
			return err
		}

		var response T
		if err := json.Unmarshal(msg.Data, &response); err != nil || enough(response) {
			return err
		}
	}
}

func queryClusterLeader(ctx context.Context, nc *nats.Conn) (state clusterState, err error) {
	err = collect(ctx, nc, serverStateSubject, "", func(report serverReport) bool {
		state = report.Data.Meta
		return state.Leader == report.Server.Name
	})
	return state, err
}

// ReachesMajority reports whether more than half of the cluster's servers respond before ctx ends. It needs no leader,
// so an election does not affect it. nc must be connected as Ledger or Operator.
func ReachesMajority(ctx context.Context, nc *nats.Conn) bool {
	if !InCluster(nc) {
		return nc.IsConnected()
	}

	responses, size := 0, 0
	return collect(ctx, nc, serverStateSubject, "", func(report serverReport) bool {
		responses, size = responses+1, max(size, report.Data.Meta.Size)
		return responses > max(1, size/2)
	}) == nil
}

// ReplicasComplete reports whether every stream has a leader whose replicas are all up to date. A server can stop one
// replica and still look healthy to ClusterComplete. A busy stream is behind for moments, so each stream must be
// complete only once before ctx ends. It returns true for a single server. nc must be connected as Ledger or Operator.
func ReplicasComplete(ctx context.Context, nc *nats.Conn) bool {
	if !InCluster(nc) {
		return true
	}

	wasComplete := map[string]bool{}
	for ctx.Err() == nil {
		responses := 0
		err := collect(ctx, nc, serverStateSubject, `{"accounts":true,"streams":true}`, func(report serverReport) bool {
			for _, account := range report.Data.Accounts {
				for _, stream := range account.Streams {
					isComplete := stream.Cluster.Leader == report.Server.Name &&
						!slices.ContainsFunc(stream.Cluster.Replicas, replicaState.unreachableOrBehind)
					name := account.Name + " " + stream.Name
					wasComplete[name] = wasComplete[name] || isComplete
				}
			}
			responses++
			return responses >= max(2, report.Data.Meta.Size)
		})
		if err == nil && !slices.Contains(slices.Collect(maps.Values(wasComplete)), false) {
			return true
		}
		time.Sleep(retryPause)
	}

	return false
}
