// Package gateway is Tavolo's HTTP server, the only part that browsers and other programs reach.
//
// POST /tavolo.api.v1.<Service>/<Method>     every method of the API, JSON or binary (Connect); queries also with GET
// GET  /v1/…                                 the same queries under REST-style URLs (rpc/alias.go)
// GET  /v1/live                              a WebSocket with documents as they change (live/messages.go)
// POST /v1/ballot-box                        ballots of a blind vote, without a cookie (rpc/ballotbox.go)
// GET  /v1/feeds/…                           decisions of public initiatives, for associations (files/feeds.go)
// GET  /openapi.json /asyncapi.json /docs    the API reference, generated from the descriptors (services/gateway/apidoc)
// GET  /contract.binpb                       those descriptors, for code generators
// GET  /livez /readyz /version               for the operator; /status and /metrics need a permission (upkeep.go)
// GET  /w/…/page /ballot /minutes /change …  pages without JavaScript, passed in Options.Pages
// GET  /w/{workspace}/s/{session}            the client's page of a session, with its first responses, also in Options.Pages
// GET  /v1/…/export/ /open-data/…/download   files for other programs (files/exports.go, files/opendata.go)
// /                                          the web client, passed in Options.Web
//
// Each request goes through package edge (limits, headers, origin checks) and then the pipeline (rpc/pipeline.go),
// which turns it into one NATS request. A command goes to the ledger with its texts encrypted, and a query goes to the
// views. The gateway has no persistent state. It only holds open sockets, rate limit counters and short-lived caches.
//
// A device cookie or a bearer token identifies the caller (access/authenticate.go). An anonymous caller may use only
// what is public, for example to redeem an invitation. Without a public address the gateway listens on the loopback
// interface only.
//
// The gateway contains no business rules: the ledger decides commands, the views compute responses, and package
// catalogue provides the error messages.
package gateway

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/http"
	"runtime"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/eventlog/logproof"
	"tavolo/pkg/ops/health"
	"tavolo/pkg/ops/inflight"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/attachments"
	"tavolo/services/gateway/edge"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/live"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

// Options configure the gateway.
type Options struct {
	// Conn is the gateway's own NATS connection. The caller closes it after Stop.
	Conn *nats.Conn
	// Listen is host:port; port 0 selects a free one. Without PublicURL the host must be a loopback address.
	Listen string
	// PublicURL is the address that others use for the gateway, such as https://tavolo.example.it. The gateway
	// accepts requests for its host and builds links from it; with https it marks cookies as secure. If empty,
	// only this machine reaches the gateway.
	PublicURL string
	// TrustedProxies are the addresses or networks (10.0.0.0/8) of proxies whose X-Forwarded-For the gateway trusts.
	TrustedProxies []string
	// TLSCert and TLSKey are PEM files. If both are empty, the gateway does not serve TLS.
	TLSCert, TLSKey string
	// ReadersURL is the NATS URL at which feed subscribers connect, such as tls://tavolo.example.it:4222. If it has no
	// host (tls://:4222), the gateway's host is used. If it is empty, /feeds does not offer NATS.
	ReadersURL string
	// OperatorToken authenticates programs of the operator (Authorization: Bearer). If empty, it is disabled.
	OperatorToken string
	// Import records the contents of a minutes file in the event log. If it is nil, ImportMinutes fails with
	// gateway/no-import.
	Import func(ctx context.Context, req *apiv1.ImportMinutesRequest, permit ImportPermit) (*commandv1.Receipt, error)
	// ExtractMinutes extracts draft minutes from an uploaded document. If it is nil, ReadDocument fails with
	// gateway/no-import.
	ExtractMinutes func(ctx context.Context, req *apiv1.ReadDocumentRequest) (*apiv1.ReadDocumentResponse, error)
	// CheckMinutes, if it is not nil, may refuse a minutes file before a service parses it.
	CheckMinutes func(ctx context.Context, name string, file []byte) error
	// Uploads read the files that pages receive. Attachments and the forms of questionnaires need them.
	Uploads site.UploadReaders
	// Sentence translates an error code into a message for users. It takes the language (it, en or it-x-facile) and the
	// error's arguments. If it returns "", the code itself is shown.
	Sentence func(code, lang string, args map[string]string) string
	// Checkpoint returns the signed size and root hash of a workspace's event log, wrapped in a logproof.Standing. since
	// is an earlier size of the log. If it is not 0, the result also proves that the log has only grown from there. If
	// Checkpoint is nil, checkpoints are not available.
	Checkpoint func(ctx context.Context, workspace string, since uint64) (*logproof.Standing, error)
	// WriteCommitHashes writes the hashes of all commits of a workspace, for verifying a checkpoint. If it is nil, the
	// hashes cannot be downloaded.
	WriteCommitHashes func(ctx context.Context, workspace string, w io.Writer) error
	// SigningKey signs a department's figures for a region. If it is nil, they cannot be downloaded.
	SigningKey *logproof.Key
	// Warn returns a non-fatal problem for /readyz to report, such as a disk that is filling up. It may be nil.
	Warn func() error
	// Health returns the server's health for /status and /metrics. If it is nil, both respond with 404.
	Health func() health.State
	// Probe repeats the slow checks whose results Health reports. `tavolo doctor` asks for that. It may be nil.
	Probe func(context.Context)
	// ReachesMajority reports whether this machine reaches most servers of its cluster, and the views if they run.
	// It is nil on a single machine.
	ReachesMajority func() bool
	// MetricsToken is a bearer token that gives access to /metrics and nothing else. If it is empty, /metrics is
	// disabled.
	MetricsToken string
	// DemoLink opens the links of the demo. If it is nil, their route does not exist.
	DemoLink DemoLink
	// BlindVotes tells the web client to offer secret votes that use blind signatures.
	BlindVotes bool
	// MaxPages is the maximum number of open browser pages, each of which has one WebSocket. 0 means live.DefaultMaxPages.
	MaxPages int
	// Clock returns the current time, for every date and for the age of every cache. If it is nil, the system clock is
	// used. Timeouts and rate limits always follow the system clock.
	Clock func() time.Time
	// Limits overrides DefaultLimits if it is not nil. Tests use it to set limits that are easy to reach.
	Limits *Limits
	// Documents stores the pictures and PDFs of sessions. If nil, none can be added.
	Documents *attachments.Store
	// Web serves the web client on every path outside the API. If it is nil, those paths respond with 404.
	Web http.Handler
	// Pages are the pages without JavaScript. Without them, the gateway serves only the API, the files and Web.
	Pages []site.Route
	// Assets are the style sheets and the script of those pages, and of the page for a refusal.
	Assets site.Assets
	// ClientVersion is the version of the web client. Every response carries it in the header Tavolo-Client, so that an
	// open page notices an update. If it is empty, the header is omitted.
	ClientVersion string
	// Version is the version of the program, for /version and the API reference.
	Version string
	// Logger receives messages for the operator. If nil, slog's default is used.
	Logger *slog.Logger
	// LogRequests logs every request, not only those that fail (requestlog.go).
	LogRequests bool
}

// Limits contains the size, rate and time limits of HTTP requests (Edge) and of WebSockets (Live).
type Limits struct {
	Edge edge.Limits
	Live live.Limits
}

// DefaultLimits apply unless Options.Limits is set.
var DefaultLimits = Limits{Edge: edge.DefaultLimits, Live: live.DefaultLimits}

// ImportPermit is the type of a function that authorizes the import of a minutes file. The file is converted into
// commands. The function checks that the sender may import into the group and may send each of those commands.
type ImportPermit = rpc.ImportPermit

// Gateway is the running service.
type Gateway struct {
	ctx     context.Context // canceled by Stop
	cancel  context.CancelFunc
	options Options

	hub      *live.Hub
	edge     *edge.Edge
	guard    *access.Guard
	replies  *reply.Replies
	api      *rpc.API
	site     *site.Site
	files    *files.Files
	routes   router
	requests *health.Requests
	server   *http.Server
	listener net.Listener
	serving  sync.WaitGroup
	handlers inflight.Gate
}

// readyTimeout limits how long /readyz and /status wait for the services. It is shorter than the timeout of
// common health checks.
const readyTimeout = 4 * time.Second

// Start opens the listener and serves requests in the background until Stop is called.
//
// It fails with gateway/loopback-only if Listen is not a loopback address and PublicURL is empty, and with
// gateway/listen if the address is invalid or in use. Other invalid options give gateway/public-url,
// gateway/certificate or gateway/trusted-proxy.
func Start(options Options) (*Gateway, error) {
	if options.Conn == nil || options.Sentence == nil {
		return nil, errors.New("gateway: Options.Conn and Options.Sentence are required")
	}

	options.Logger = cmp.Or(options.Logger, slog.Default())
	limits := *cmp.Or(options.Limits, &DefaultLimits)
	if options.MaxPages > 0 {
		limits.Live.Sockets = options.MaxPages
	}

	g := &Gateway{options: options}
	if err := g.buildAPI(limits.Edge); err != nil {
		return nil, err
	}

	var err error
	if g.listener, err = listen(options, g.guard.PublicURL); err != nil {
		return nil, err
	}

	g.ctx, g.cancel = context.WithCancel(context.Background())
	if err := g.startServing(limits); err != nil {
		g.cancel()
		if g.hub != nil {
			g.hub.Close(context.Background())
		}
		if g.files != nil {
			g.files.StopListening()
		}
		return nil, errors.Join(err, g.listener.Close())
	}

	return g, nil
}

// buildAPI starts no goroutines and opens no sockets.
func (g *Gateway) buildAPI(limits edge.Limits) error {
	if g.options.Clock == nil {
		g.options.Clock = time.Now
	}

	options := g.options
	methods, err := rpc.Methods()
	if err != nil {
		return err
	}

	publicURL, err := access.ParsePublicURL(options.PublicURL)
	if err != nil {
		return err
	}

	proxies, err := access.ParseProxies(options.TrustedProxies)
	if err != nil {
		return err
	}

	g.requests = health.NewRequests()
	g.replies = &reply.Replies{Sentence: options.Sentence, Logger: options.Logger}
	g.guard = &access.Guard{
		Conn: options.Conn, Logger: options.Logger, Replies: g.replies, OperatorToken: options.OperatorToken,
		Methods: map[string]*access.Method{}, PublicURL: publicURL, Proxies: proxies, Now: options.Clock,
	}
	for _, method := range methods {
		g.guard.Methods[method.Procedure] = method.Method
	}

	g.edge = edge.New(edge.Config{
		Limits: limits, Replies: g.replies, Guard: g.guard, Logger: options.Logger, ClientVersion: options.ClientVersion,
		Now: options.Clock,
	})
	// The edge depends on the replies and the guard, so they can call back into it only through hooks.
	g.replies.OnRefusal = g.edge.LogProxyFault
	g.guard.OnTokenLookup = g.edge.UpdateDeviceLimits

	g.api = rpc.New(rpc.Config{
		Conn: options.Conn, Logger: options.Logger, Limits: limits, Replies: g.replies, Guard: g.guard, Edge: g.edge,
		Methods: methods, Version: options.Version, Import: options.Import, ExtractMinutes: options.ExtractMinutes,
		CheckMinutes: options.CheckMinutes,
		BlindVotes:   options.BlindVotes, HasDemoLinks: options.DemoLink != nil, Now: options.Clock,
	})

	return nil
}

func (g *Gateway) startServing(limits Limits) (err error) {
	options := g.options
	g.hub, err = live.New(live.Config{
		Conn: options.Conn, Logger: options.Logger, Limits: limits.Live, Replies: g.replies, Guard: g.guard, API: g.api,
		Now: options.Clock,
	})
	if err != nil {
		return err
	}
	g.guard.OpenMeetings = g.hub
	g.api.SetFreshness, g.api.HasStopped = g.hub.SetFreshness, g.hub.HasStopped

	g.files, err = files.New(files.Config{
		Ctx: g.ctx, Conn: options.Conn, Logger: options.Logger, Replies: g.replies, Guard: g.guard, Edge: g.edge, API: g.api,
		Documents: options.Documents, CleanPDF: options.Uploads.PDF, Checkpoint: options.Checkpoint,
		History: options.WriteCommitHashes, SigningKey: options.SigningKey, Now: options.Clock,
	})
	if err != nil {
		return err
	}
	g.api.RemoveWithdrawnFiles = g.files.RemoveWithdrawnDocuments

	g.site = &site.Site{
		Conn: options.Conn, Limits: limits.Edge, Replies: g.replies, Guard: g.guard, Edge: g.edge, API: g.api,
		Files: g.files, Assets: options.Assets, ReadersURL: options.ReadersURL, Web: g.serveWebClient,
		ServerState: g.healthForAdmin, Now: options.Clock, Uploads: options.Uploads,
		CodeKey: []byte(access.NewSecret(access.TokenBytes)),
	}

	handler, err := g.newHandler()
	if err != nil {
		return err
	}

	g.server = g.edge.Server(g.untilStopped(handler))
	g.serving.Go(func() {
		if err := g.server.Serve(g.listener); !errors.Is(err, http.ErrServerClosed) {
			options.Logger.Error("gateway: HTTP server failed", "error", err)
		}
	})
	g.serving.Go(g.files.RemoveAllWithdrawnDocuments)

	return nil
}

// untilStopped lets Stop wait for every handler. The HTTP server waits neither for those that have hijacked their
// connections, nor for any once it is closed by force.
func (g *Gateway) untilStopped(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !g.handlers.Enter() {
			panic(http.ErrAbortHandler) // the connection is closed already
		}
		defer g.handlers.Leave()

		next.ServeHTTP(w, r)
	})
}

// Addr returns the listening address, host:port.
func (g *Gateway) Addr() string { return g.listener.Addr().String() }

// Handler returns the handler of all requests.
func (g *Gateway) Handler() http.Handler { return g.server.Handler }

// LiveCounts returns the current numbers of WebSockets and of the topics that they subscribe to.
func (g *Gateway) LiveCounts() live.Counts { return g.hub.Counts() }

// Stop shuts the gateway down. It stops accepting requests, closes every WebSocket with code 1001 (going away), and
// waits for running requests. If ctx ends first, it closes their connections. Stop may be called more than once.
func (g *Gateway) Stop(ctx context.Context) error {
	g.cancel()
	g.files.StopListening()
	g.hub.Close(ctx)

	err := g.server.Shutdown(ctx)
	if err != nil {
		err = errors.Join(err, g.server.Close())
	}

	g.handlers.Drain()
	g.api.Close()
	g.serving.Wait()
	return err
}

func (g *Gateway) newHandler() (http.Handler, error) {
	mux := &g.routes
	for _, method := range g.api.Methods {
		mux.Handle(method.Procedure, g.edge.Limited(g.guard.Authenticated(g.api.Handler(method))))
	}

	for _, alias := range rpc.Aliases {
		handler, err := g.api.Alias(alias)
		if err != nil {
			return nil, err
		}
		handler = g.edge.Limited(g.guard.Authenticated(handler))
		if alias == rpc.SessionAlias {
			handler = files.CalendarOr(g.site.Handler(site.FileRoute, g.serveCalendar, nil), handler)
		}
		mux.Handle("GET "+alias.Path, handler)
	}

	g.site.Register(mux.Handle, g.options.Pages)
	g.registerFileRoutes(mux)
	g.files.FeedRoutes(mux.Handle)
	if g.options.DemoLink != nil {
		mux.Handle("GET "+DemoPath+"{secret}", g.site.Handler(site.PageRoute, g.openDemoLink, nil))
	}

	for path, handler := range g.api.Reference() {
		mux.Handle("GET "+path, g.edge.Limited(handler))
	}

	mux.Handle("GET /v1/live", g.guard.Authenticated(g.replies.Serve(g.hub.Serve)))
	// The ballot box is never authenticated, because a secret ballot must not be linked to its voter.
	mux.Handle("POST "+BallotBoxPath, g.edge.Limited(g.replies.Serve(g.api.BallotBox)))

	mux.HandleFunc("GET /livez", g.serveLiveness)
	mux.Handle("GET /readyz", g.edge.Limited(g.replies.Serve(g.serveReadiness)))
	mux.Handle("GET /metrics", g.edge.Limited(g.replies.Serve(g.metricsHandler())))
	mux.HandleFunc("GET /version", func(w http.ResponseWriter, _ *http.Request) {
		reply.WriteJSON(w, http.StatusOK, map[string]string{"version": g.options.Version, "go": runtime.Version()})
	})

	mux.Handle("/v1/", http.HandlerFunc(g.notFound))
	mux.Handle("/", g.edge.LimitedStatic(http.HandlerFunc(g.serveWebClient)))

	return g.observed(mux, g.edge.Wrap(site.KeepInputAcrossLanguages(mux))), nil
}

// serveWebClient serves the web client. API paths get a JSON "not found" error instead, so that a misspelt method name
// does not return an HTML page.
func (g *Gateway) serveWebClient(w http.ResponseWriter, r *http.Request) {
	if g.options.Web == nil || rpc.IsProcedure(r.URL.Path) {
		g.notFound(w, r)
		return
	}

	if site.RedirectChangedLink(w, r) {
		return
	}

	g.options.Web.ServeHTTP(w, r)
}
