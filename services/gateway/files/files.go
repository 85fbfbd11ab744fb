// Package files serves data for other programs: exports, open data, documents of sessions, checkpoints, calendars and
// the feeds for associations.
package files

import (
	"context"
	"io"
	"log/slog"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/eventlog/logproof"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/attachments"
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
	// Now is the clock of the gateway.
	Now func() time.Time
	// Documents stores the pictures and PDFs of sessions.
	Documents *attachments.Store
	// CleanPDF returns an attached PDF without its author.
	CleanPDF func(ctx context.Context, file []byte) ([]byte, error)
	// Checkpoint returns a signed checkpoint (the size and root hash) of a workspace's event log. Unless since is 0,
	// the result includes a proof that the log extends the log of that earlier size.
	Checkpoint func(ctx context.Context, workspace string, since uint64) (*logproof.Standing, error)
	// History writes the hash of every commit in a workspace's event log to w, so that members can verify the log.
	History func(ctx context.Context, workspace string, w io.Writer) error
	// SigningKey is the key of the checkpoints, which also signs a department's figures.
	SigningKey *logproof.Key
}

// Files serves the gateway's downloads and feeds. Its methods are HTTP handlers, and its fields are their shared state.
type Files struct {
	Config
	feedState        *feedState
	dailyCheckpoints dailyCheckpoints
	publicCache      publicCache
	filteredCache    publicCache
	checkpointQRs    sync.Map // maps a workspace id to the *doc.Checkpoint that MinutesCheckpoint last built
	exportProgress   exportProgress

	oneDepartmentQueue, multiDepartmentQueue *exportQueue
}

// New returns a Files, which serves the gateway's downloads and feeds. It subscribes to the announcements of new feed
// entries, until StopListening is called.
func New(config Config) (*Files, error) {
	state, err := newFeedState(config.Conn, config.Edge.Limits.Addresses)
	return &Files{
		Config: config, feedState: state,
		oneDepartmentQueue:   newExportQueue(maxRunningExports, maxQueuedExports),
		multiDepartmentQueue: newExportQueue(maxMultiDepartmentExports, maxQueuedExports),
		publicCache:          publicCache{maxBytes: maxPublicCacheBytes}, filteredCache: publicCache{maxBytes: maxFilteredCacheBytes},
	}, err
}
