// Package gateway is Tavolo's HTTP server, the only part that browsers and other programs reach.
//
// POST /tavolo.api.v1.<Service>/<Method>     every method of the API, JSON or binary (Connect); queries also with GET
// GET  /v1/…                                 the same queries under short addresses (rpc/alias.go)
// GET  /v1/live                              a WebSocket with documents as they change (live/messages.go)
// POST /v1/ballot-box                        ballots of a blind vote, without a cookie (rpc/ballotbox.go)
// GET  /v1/feeds/…                           decisions of public initiatives, for associations (files/feeds.go)
// GET  /openapi.json /asyncapi.json /docs    the API reference, generated from the descriptors (pkg/apidoc)
// GET  /livez /readyz /version               for the operator; /status and /metrics need a permission (upkeep.go)
// GET  /w/…/page /ballot /minutes /change …  pages without JavaScript (PageRoutes)
// GET  /w/{workspace}/s/{session}            the client's page of a session, with its first responses (site/meeting)
// GET  /v1/…/export/ /open-data/…/download   files for other programs (files/exports.go, files/opendata.go)
// /                                          the web client, passed in Options.Web
//
// A request passes the edge (limits, headers, origin) and the policy (authorization), and becomes one
// NATS request: a command goes to cmd.<workspace> with its texts encrypted, a query to query.<name>.
// No state of this package must survive a restart: it consists of the sockets and their documents,
// the counters of wrong codes, and short-lived caches for open data and public meetings.
//
// The cookie of a device or the operator's token identifies the caller (access/request.go). A
// caller without either may only look up an invitation and redeem it. Without a public
// address the gateway listens on the loopback interface only.
//
// Other services decide on commands (ledger), compute the responses (views) and word the refusals (catalogue).
package gateway

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"runtime"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/decider"
	"tavolo/pkg/documents"
	"tavolo/pkg/history"
	"tavolo/pkg/releases"
	"tavolo/pkg/upkeep"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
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
	// TrustedProxies are the addresses or networks (10.0.0.0/8) of
	// proxies whose X-Forwarded-For the gateway trusts.
	TrustedProxies []string
	// TLSCert and TLSKey are PEM files. If both are empty, the gateway does not serve TLS.
	TLSCert, TLSKey string
	// ReadersURL is the NATS address for feed readers, such as tls://tavolo.example.it:4222. Without a host
	// (tls://:4222) the host is that of the gateway. If empty, /feeds does not offer NATS.
	ReadersURL string
	// OperatorToken authenticates programs of the operator (Authorization: Bearer). If empty, it is disabled.
	OperatorToken string
	// Import records a minutes file and returns a receipt like a command. If
	// nil, ImportMinutes is refused (gateway/no-import).
	Import func(ctx context.Context, req *apiv1.ImportMinutesRequest, permit ImportPermit) (*commandv1.Receipt, error)
	// Read extracts a past session from a document. If nil, ReadDocument is refused (gateway/no-import).
	Read func(ctx context.Context, req *apiv1.ReadDocumentRequest) (*apiv1.ReadDocumentResponse, error)
	// Sentence returns the text of a refusal for its code, a language (it, en or it-x-facile) and its arguments.
	// If it returns "", the code is shown.
	Sentence func(code, lang string, args map[string]string) string
	// Releases record which counts of people were published in files. If nil, no file contains such counts.
	Releases *releases.Store
	// Checkpoint signs the current state of a workspace's record; unless since is 0, it also
	// proves that the record extends its state at that size. History writes the hashes of
	// all commits. If nil, checkpoints are not available.
	Checkpoint func(ctx context.Context, workspace string, since uint64) (*history.Standing, error)
	History    func(ctx context.Context, workspace string, w io.Writer) error
	// Warn returns a problem that the operator should fix although Tavolo still works, such as a disk that is
	// filling up. It may be nil.
	Warn func() error
	// Upkeep returns the state of the server for /status and /metrics; if nil, both are missing. MetricsToken
	// allows reading /metrics only; if empty, no token does.
	Upkeep       func() upkeep.State
	MetricsToken string
	// BlindVotes tells the web client to offer blind votes.
	BlindVotes bool
	// MaxPages limits the pages that are open at once, each with a WebSocket. 0 means DefaultMaxPages.
	MaxPages int
	// Limits replaces DefaultLimits, so that tests can reach them.
	Limits *Limits
	// Documents stores the pictures and PDFs of sessions. If nil, none can be added.
	Documents *documents.Store
	// Web serves / and every path outside the API. If nil, these are not found.
	Web http.Handler
	// Style is the address of the style sheet for pages without JavaScript. If empty, they have none.
	Style string
	// Client is the version of the web client. Every response carries it (Tavolo-Client), so that an open page
	// notices an update. If empty, the header is missing.
	Client string
	// Version is the version of the program, for /version and the API reference.
	Version string
	// Logger receives messages for the operator. If nil, slog's default is used.
	Logger *slog.Logger
}

// DefaultMaxPages is the default of Options.MaxPages.
const DefaultMaxPages = live.DefaultMaxPages

// Limits are the limits of requests and of live documents.
type Limits struct {
	Edge edge.Limits
	Live live.Limits
}

// DefaultLimits apply unless Options.Limits is set.
var DefaultLimits = Limits{Edge: edge.DefaultLimits, Live: live.DefaultLimits}

// ImportPermit checks that the sender of a minutes file may record in an initiative, and may send each of the
// commands that the file results in.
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
	public   *url.URL // nil without a public address
	api      *rpc.API
	site     *site.Site
	files    *files.Files
	server   *http.Server
	listener net.Listener
	serving  sync.WaitGroup
}

// readyTimeout limits how long /readyz waits for the views and the ledger. It
// is shorter than the timeout of common health checks.
const readyTimeout = 4 * time.Second

// Start listens and serves until Stop.
//
// Refusals: gateway/loopback-only (Listen is reachable by others, but PublicURL is empty), gateway/public-url,
// gateway/listen (invalid or in use), gateway/certificate, gateway/trusted-proxy.
func Start(o Options) (*Gateway, error) {
	if o.Conn == nil || o.Sentence == nil {
		return nil, errors.New("gateway: Conn and Sentence are needed")
	}
	if o.Logger == nil {
		o.Logger = slog.Default()
	}
	l := *cmp.Or(o.Limits, &DefaultLimits)
	if o.MaxPages > 0 {
		l.Live.Sockets = o.MaxPages
	}

	g := &Gateway{options: o}
	g.replies = &reply.Replies{Sentence: o.Sentence, Logger: o.Logger, Refused: func(r *http.Request, err error) {
		g.edge.LogProxyFault(r, err)
	}}

	g.ctx, g.cancel = context.WithCancel(context.Background())
	methods, err := rpc.Methods()
	if err != nil {
		return nil, err
	}
	if g.public, err = access.ParsePublicURL(o.PublicURL); err != nil {
		return nil, err
	}

	proxies, err := access.ParseProxies(o.TrustedProxies)
	if err != nil {
		return nil, err
	}

	certificate, err := readCertificate(o)
	if err != nil {
		return nil, err
	}

	if g.listener, err = listen(o.Listen, g.public != nil); err != nil {
		return nil, err
	}
	if certificate != nil {
		g.listener = tls.NewListener(g.listener, certificate)
	}
	if g.public != nil && g.public.Scheme == "http" && !access.IsLoopback(g.public.Hostname()) {
		o.Logger.Warn("gateway: the public address is not encrypted: whoever is on the way can read names, words and votes, and take over a device; use https")
	}

	g.guard = &access.Guard{
		Conn: o.Conn, Logger: o.Logger, Replies: g.replies, Methods: map[string]*access.Method{}, OperatorToken: o.OperatorToken,
		Public: g.public, Proxies: proxies,
	}
	for _, method := range methods {
		g.guard.Methods[method.Procedure] = method.Method
	}

	g.edge = edge.New(edge.Config{
		Limits: l.Edge, Replies: g.replies, Guard: g.guard, Logger: o.Logger, Public: g.public, Client: o.Client,
	})
	g.guard.Identified = g.edge.NoteDevice

	g.api = rpc.New(rpc.Config{Conn: o.Conn, Logger: o.Logger, Limits: l.Edge, Replies: g.replies, Guard: g.guard,
		Edge: g.edge, Methods: methods,
		Version: o.Version, Import: o.Import, Read: o.Read, BlindVotes: o.BlindVotes})
	if g.hub, err = live.New(live.Config{
		Conn: o.Conn, Logger: o.Logger, Limits: l.Live, Replies: g.replies, Guard: g.guard,
		Public: g.public, API: g.api,
	}); err != nil {
		return nil, errors.Join(err, g.listener.Close())
	}

	g.guard.Sockets, g.api.SetFreshness = g.hub, g.hub.SetFreshness
	if g.files, err = files.New(files.Config{Ctx: g.ctx, Conn: o.Conn, Logger: o.Logger, Replies: g.replies,
		Guard: g.guard, Edge: g.edge, API: g.api,
		Documents: o.Documents, Releases: o.Releases, Checkpoint: o.Checkpoint,
		History: o.History}, l.Edge.Addresses); err != nil {
		g.hub.Close(context.Background())
		return nil, errors.Join(err, g.listener.Close())
	}

	g.api.RemoveWithdrawnFiles = g.files.RemoveWithdrawnDocuments

	g.site = &site.Site{
		Conn: o.Conn, Limits: l.Edge, Replies: g.replies, Guard: g.guard, Edge: g.edge, API: g.api, Files: g.files,
		Style: o.Style, ReadersURL: o.ReadersURL, Web: g.web, ServerState: g.stateFor,
		CodeKey: []byte(access.NewSecret(access.TokenBytes)),
	}

	handler, err := g.handler()
	if err != nil {
		g.hub.Close(context.Background())
		return nil, errors.Join(err, g.listener.Close())
	}

	g.server = g.edge.Server(handler)
	g.serving.Go(func() {
		if err := g.server.Serve(g.listener); !errors.Is(err, http.ErrServerClosed) {
			g.options.Logger.Error("gateway: stopped listening", "error", err)
		}
	})

	g.serving.Go(g.files.RemoveAllWithdrawnDocuments)
	return g, nil
}

// listen opens the listener. Without a public address it accepts only loopback addresses.
func listen(address string, public bool) (net.Listener, error) {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, fmt.Errorf("%w: listen wants host:port, for example 127.0.0.1:8080", decider.Refuse("gateway/listen", "address", address))
	}

	if !public && !access.IsLoopback(host) {
		return nil, fmt.Errorf("%w: without a public address the gateway listens on 127.0.0.1, [::1] or localhost only",
			decider.Refuse("gateway/loopback-only", "address", address))
	}

	l, err := net.Listen("tcp", address)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", decider.Refuse("gateway/listen", "address", address), err)
	}

	// Localhost may resolve to another address.
	if at, ok := l.Addr().(*net.TCPAddr); !public && (!ok || !at.IP.IsLoopback()) {
		return nil, errors.Join(decider.Refuse("gateway/loopback-only", "address", address), l.Close())
	}

	return l, nil
}

// readCertificate returns the TLS configuration, or nil without a certificate.
func readCertificate(o Options) (*tls.Config, error) {
	if o.TLSCert == "" && o.TLSKey == "" {
		return nil, nil
	}

	pair, err := tls.LoadX509KeyPair(o.TLSCert, o.TLSKey)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", decider.Refuse("gateway/certificate"), err)
	}

	return &tls.Config{Certificates: []tls.Certificate{pair}, MinVersion: tls.VersionTLS12, NextProtos: []string{"http/1.1"}}, nil
}

// Addr returns the listening address, host:port.
func (g *Gateway) Addr() string { return g.listener.Addr().String() }

// Handler returns the handler of all requests.
func (g *Gateway) Handler() http.Handler { return g.server.Handler }

// LiveCounts returns the numbers of live documents and sockets.
func (g *Gateway) LiveCounts() live.Counts { return g.hub.Counts() }

// Stop accepts no new requests, closes every socket with code 1001 and waits for running requests until ctx ends;
// then it closes their connections. It may be called more than once.
func (g *Gateway) Stop(ctx context.Context) error {
	g.cancel()
	g.files.StopListening()
	g.hub.Close(ctx)

	err := g.server.Shutdown(ctx)
	if err != nil {
		err = errors.Join(err, g.server.Close())
	}

	g.files.WaitForStreams() // Shutdown ignores hijacked connections; each ends within streamWriteTimeout
	g.serving.Wait()
	return err
}

// handler registers all routes and wraps them with the edge.
func (g *Gateway) handler() (http.Handler, error) {
	mux := http.NewServeMux()
	for _, m := range g.api.Methods {
		mux.Handle(m.Procedure, g.edge.Limited(g.guard.Authenticated(g.api.Handler(m))))
	}

	for _, a := range rpc.Aliases {
		h, err := g.api.Alias(a)
		if err != nil {
			return nil, err
		}
		if a == rpc.SessionAlias {
			h = g.files.CalendarOr(h)
		}
		mux.Handle("GET "+a.Path, g.edge.Limited(g.guard.Authenticated(h)))
	}

	g.site.Register(mux, PageRoutes(g.options.Documents != nil))
	g.fileRoutes(mux)
	g.upkeepRoutes(mux)
	g.feedRoutes(mux)

	for path, h := range g.api.Reference() {
		mux.Handle("GET "+path, g.edge.Limited(h))
	}

	mux.Handle("GET /v1/live", g.guard.Authenticated(http.HandlerFunc(g.hub.ServeHTTP)))
	mux.Handle("POST /v1/ballot-box", g.edge.Limited(http.HandlerFunc(g.api.BallotBox))) // never authenticated

	mux.HandleFunc("GET /livez", func(w http.ResponseWriter, _ *http.Request) {
		reply.WriteJSON(w, http.StatusOK, map[string]string{"status": "ok"})
	})

	mux.Handle("GET /readyz", g.edge.Limited(http.HandlerFunc(g.ready)))

	mux.HandleFunc("GET /version", func(w http.ResponseWriter, _ *http.Request) {
		reply.WriteJSON(w, http.StatusOK, map[string]string{"version": g.options.Version, "go": runtime.Version()})
	})

	mux.Handle("/v1/", http.HandlerFunc(g.notFound))
	mux.Handle("/", g.edge.Files(http.HandlerFunc(g.web)))

	return g.edge.Wrap(mux), nil
}

// web serves the client. It excludes the paths of the API, so that a misspelt method returns an error and no page.
func (g *Gateway) web(w http.ResponseWriter, r *http.Request) {
	if g.options.Web == nil || rpc.IsProcedure(r.URL.Path) {
		g.notFound(w, r)
		return
	}

	if site.RedirectChangedLink(w, r) {
		return
	}

	g.options.Web.ServeHTTP(w, r)
}
