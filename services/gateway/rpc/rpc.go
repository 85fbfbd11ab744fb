// Package rpc serves the API over Connect and under short addresses. It sends commands to the ledger, queries to the
// views, and requests about accounts and feeds to their services.
package rpc

import (
	"context"
	"log/slog"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/edge"
	"tavolo/services/gateway/live"
	"tavolo/services/gateway/reply"
)

// Config is what the API needs from the gateway.
type Config struct {
	Conn    *nats.Conn
	Logger  *slog.Logger
	Limits  edge.Limits
	Replies *reply.Replies
	Guard   *access.Guard
	Edge    *edge.Edge
	// Hub knows how current the views are. The gateway sets it before the first request.
	Hub *live.Hub
	// Methods are the methods of the API by full name.
	Methods map[string]*access.Method
	// Version is the version of the program, for the API reference.
	Version string
	// Import records a minutes file, and Read extracts a past session from a document; nil refuses either.
	Import func(ctx context.Context, req *apiv1.ImportMinutesRequest, permit ImportPermit) (*commandv1.Receipt, error)
	Read   func(ctx context.Context, req *apiv1.ReadDocumentRequest) (*apiv1.ReadDocumentResponse, error)
	// BlindVotes tells the web client to offer blind votes.
	BlindVotes bool
	// Recorded is called after each command.
	Recorded func(ctx context.Context, workspace string, req proto.Message)
}

// API carries out the methods of the API.
type API struct {
	Config
	codeLimits *codeLimits
	recorder   *bus.Recorder
}

// New returns the API.
func New(c Config) *API {
	return &API{Config: c, codeLimits: newCodeLimits(c.Limits.Addresses), recorder: bus.NewRecorder(c.Conn)}
}
