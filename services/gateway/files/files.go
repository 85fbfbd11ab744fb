// Package files serves data for other programs: exports, open data, documents of sessions, checkpoints, calendars and
// the feeds for associations.
package files

import (
	"context"
	"io"
	"log/slog"
	"sync"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/documents"
	"tavolo/pkg/history"
	"tavolo/pkg/releases"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/edge"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// Config has the dependencies of Files. A nil function or store disables the files that need it.
type Config struct {
	// Ctx ends when the gateway stops.
	Ctx     context.Context
	Conn    *nats.Conn
	Logger  *slog.Logger
	Replies *reply.Replies
	Guard   *access.Guard
	Edge    *edge.Edge
	API     *rpc.API
	// Documents stores the pictures and PDFs of sessions.
	Documents *documents.Store
	// Releases records the published counts of people, so that later files cannot be combined with them to identify
	// anyone.
	Releases *releases.Store
	// Checkpoint returns a signed checkpoint (the size and root hash) of a workspace's event log. Unless since is 0,
	// the result includes a proof that the log extends the log of that earlier size.
	Checkpoint func(ctx context.Context, workspace string, since uint64) (*history.Standing, error)
	// History writes the hashes of all commits of a workspace.
	History func(ctx context.Context, workspace string, w io.Writer) error
}

// Files has the HTTP handlers of this package and their caches.
type Files struct {
	Config
	feedState        *feedState
	dailyCheckpoints dailyCheckpoints
	publicCache      publicCache
	checkpointQRs    sync.Map // maps a workspace id to the *doc.Checkpoint that MinutesCheckpoint last built
	exportProgress   exportProgress
}

// New returns the handlers, and subscribes to the announcements of new feed entries. StopListening ends the
// subscription.
func New(config Config) (*Files, error) {
	maxTrackedTokens := config.Edge.Limits.Addresses // rate-limit as many feed tokens as IP addresses
	state, err := newFeedState(config.Conn, maxTrackedTokens)
	return &Files{Config: config, feedState: state}, err
}
