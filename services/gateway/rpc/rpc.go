// Package rpc executes the API's methods for all entry points: Connect, REST-style URLs, pages, downloads and live
// subscriptions. Every request goes through one pipeline (pipeline.go), which a table configures per method
// (methods.go). The pipeline sends commands to the ledger, queries to the views, and requests about accounts and feeds
// to their services.
package rpc

import (
	"context"
	"log/slog"
	"net/http"
	"time"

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
	// Now is the clock of the gateway.
	Now func() time.Time
	// Methods lists the API methods, as returned by the package-level function Methods.
	Methods []*Method
	// Version is the version of the program, for the API reference.
	Version string
	// Import records a minutes file. If it is nil, its API method fails with gateway/no-import.
	Import func(ctx context.Context, req *apiv1.ImportMinutesRequest, permit ImportPermit) (*commandv1.Receipt, error)
	// ExtractMinutes extracts draft minutes from a document. If it is nil, ReadDocument fails with gateway/no-import.
	ExtractMinutes func(ctx context.Context, req *apiv1.ReadDocumentRequest) (*apiv1.ReadDocumentResponse, error)
	// CheckMinutes, if it is not nil, may refuse a minutes file before a service parses it.
	CheckMinutes func(ctx context.Context, name string, file []byte) error
	// BlindVotes tells the web client to offer secret votes in which ballots are authorized by blind signatures.
	BlindVotes bool
	// HasDemoLinks tells the web client to send newcomers to the links in the terminal.
	HasDemoLinks bool
}

// API executes the API's methods. Its function fields must be set before the first request.
type API struct {
	Config
	// SetFreshness sets the response header that says how up to date a workspace's read models are.
	SetFreshness func(header http.Header, workspace string)
	// HasStopped reports whether a fault keeps a workspace's read models from following the log.
	HasStopped func(workspace string) bool
	// RemoveWithdrawnFiles deletes the files of the withdrawn documents of a session.
	RemoveWithdrawnFiles func(ctx context.Context, workspace, session string)

	// byRequest contains the API's methods, keyed by the full name of their request type.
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

// Close ends the work that outlasts a request. It must follow the last request.
func (api *API) Close() { api.recorder.Close() }

func (api *API) warn(ctx context.Context, message, workspace string, err error) {
	api.Logger.Warn(message,
		"workspace", workspace, "correlation", bus.Correlation(ctx), "error", api.Replies.RefusalFor(ctx, err))
}
