// Package rpc carries out the methods of the API, for Connect, short addresses, pages, files and live documents. Every
// request passes one pipeline (pipeline.go), which a table configures for each method (methods.go). It sends commands
// to the ledger, queries to the views, and requests about accounts and feeds to their services.
package rpc

import (
	"context"
	"log/slog"
	"net/http"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/bus"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/edge"
	"tavolo/services/gateway/reply"
)

// Config has the dependencies of the API.
type Config struct {
	Conn    *nats.Conn
	Logger  *slog.Logger
	Limits  edge.Limits
	Replies *reply.Replies
	Guard   *access.Guard
	Edge    *edge.Edge
	// Methods is the result of the function Methods.
	Methods []*Method
	// Version is the version of the program, for the API reference.
	Version string
	// Import records a minutes file, and Read extracts a past session from a document; nil refuses either.
	Import func(ctx context.Context, req *apiv1.ImportMinutesRequest, permit ImportPermit) (*commandv1.Receipt, error)
	Read   func(ctx context.Context, req *apiv1.ReadDocumentRequest) (*apiv1.ReadDocumentResponse, error)
	// BlindVotes tells the web client to offer blind votes.
	BlindVotes bool
}

// API carries out the methods of the API. The gateway sets the functions before the first request.
type API struct {
	Config
	// SetFreshness sets the header that says how current the views of a workspace are.
	SetFreshness func(header http.Header, workspace string)
	// RemoveWithdrawnFiles deletes the files of the withdrawn documents of a session.
	RemoveWithdrawnFiles func(ctx context.Context, workspace, session string)

	byRequest  map[protoreflect.FullName]*Method
	codeLimits *codeLimits
	recorder   *bus.Recorder
}

// New returns the API.
func New(config Config) *API {
	api := &API{
		Config: config, byRequest: map[protoreflect.FullName]*Method{},
		codeLimits: newCodeLimits(config.Limits.Addresses), recorder: bus.NewRecorder(config.Conn),
	}
	for _, method := range config.Methods {
		api.byRequest[method.Descriptor.Input().FullName()] = method
	}

	return api
}

// warn logs the failure of a step that does not fail its request.
func (api *API) warn(ctx context.Context, message, workspace string, err error) {
	api.Logger.Warn(message,
		"workspace", workspace, "correlation", bus.Correlation(ctx), "error", api.Replies.RefusalFor(ctx, err))
}
