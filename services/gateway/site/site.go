// Package site is the base of the pages that work without JavaScript: their routes, the request that a handler gets,
// and the handling of forms.
//
// Each feature has a package below this one, with a table Routes, its handlers, and pure functions that build its
// pages from the responses of the API. Package doc has the document model and the frame of a page, and package forms
// the model of a page with forms.
package site

import (
	"cmp"
	"net/http"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/ops/health"
	"tavolo/pkg/privacy/audience"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/edge"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// Site holds the dependencies and settings that the handlers of all server-rendered pages share.
type Site struct {
	Conn    *nats.Conn
	Limits  edge.Limits
	Replies *reply.Replies
	Guard   *access.Guard
	Edge    *edge.Edge
	API     *rpc.API
	Files   *files.Files
	Uploads UploadReaders
	// Now is the clock of the gateway.
	Now    func() time.Time
	Assets Assets
	// ReadersURL is the NATS URL at which outside organisations can subscribe to feeds, or "" if there is none.
	ReadersURL string
	// Web serves the JavaScript client.
	Web http.HandlerFunc
	// ServerState returns the state of the server, if the sender of a request may see it.
	ServerState func(*http.Request) (health.State, error)
	// CodeKey is the HMAC key from which printed one-time codes are derived. It is generated anew at each start.
	CodeKey []byte
}

// Assets has the addresses of the files that the frame of a page loads. An empty address loads nothing.
type Assets struct {
	Style, FrameStyle, MinutesStyle string
	// DeviceScript sends a page's forms, keeps drafts, and looks after the offline copy.
	DeviceScript string
}

// Handler responds to a request. If it returns an error, the route turns the error into an error response.
type Handler func(*Request) error

// SignedIn wraps a handler that needs a signed-in caller. It redirects other callers to the sign-in page, which later
// returns them to the requested page.
func SignedIn(handle Handler) Handler {
	return func(r *Request) error {
		if !r.Caller().Authenticated() {
			return r.Redirect(doc.Frame{Here: r.URL}.SignInAddress())
		}
		return handle(r)
	}
}

// Route is a URL pattern with its handlers. If Get or Post is nil, that HTTP method is not registered.
type Route struct {
	// Path is a pattern of http.ServeMux, without a method.
	Path      string
	Kind      Kind
	Voice     doc.Voice
	Get, Post Handler
	// Readers is the place in which a download is read. Without one, a FileRoute has the outsiders' texts,
	// whoever asks for it, because files are passed on.
	Readers audience.Place
	// RefusePost writes the error response for a failed POST. If it is nil, the default for the route's Kind is used.
	RefusePost func(*Request, error)
}

// Kind selects the middleware that runs before the handler of a route, and the format of its error responses.
type Kind int

const (
	// PageRoute is for HTML pages. Requests are rate-limited and authenticated, and errors are sent as HTML pages.
	PageRoute Kind = iota
	// FileRoute is for downloads. Requests are rate-limited and authenticated, and errors are sent as JSON, except to
	// a person who has followed a link.
	FileRoute
	// NoAuthPageRoute is like PageRoute, but without authentication. A handler that needs the caller must authenticate
	// the request itself.
	NoAuthPageRoute
	// AssetRoute is for content that is the same for everyone. It has no rate limit and no authentication.
	AssetRoute
)

// Register passes each route's pattern and handler to handle.
func (s *Site) Register(handle func(pattern string, handler http.Handler), routes []Route) {
	for _, route := range routes {
		if route.Get != nil {
			handle("GET "+route.Path, withVoice(route.Voice, s.Handler(route.Kind, route.getForReaders, nil)))
		}
		if route.Post != nil {
			handle("POST "+route.Path, withVoice(route.Voice, s.Handler(route.Kind, route.Post, route.RefusePost)))
		}
	}
}

func (route Route) getForReaders(r *Request) error {
	if route.Kind != FileRoute && route.Readers == "" {
		return route.Get(r)
	}

	if route.Readers == audience.ReportData {
		r.ReadAs(access.AsCaller) // the totals of her own groups stay
	}
	r.Request = r.WithContext(audience.In(r.Context(), cmp.Or(route.Readers, audience.Outside)))
	return route.Get(r)
}

// Handler wraps handle in the middleware of the given kind. refuse writes the error responses; if it is nil, they have
// the format that the Kind describes.
func (s *Site) Handler(kind Kind, handle Handler, refuse func(*Request, error)) http.Handler {
	switch {
	case refuse != nil:
	case kind == PageRoute, kind == NoAuthPageRoute:
		refuse = (*Request).RefuseAsPage
	default:
		refuse = (*Request).refuseFile
	}

	serve := http.HandlerFunc(func(w http.ResponseWriter, httpRequest *http.Request) {
		r := &Request{Request: httpRequest, Site: s, Writer: w}
		language := sync.OnceValue(func() string { return string(r.Locale()) }) // a page's queries can run in parallel
		r.Request = r.WithContext(rpc.ForPage(r.Context(), language))
		if kind == PageRoute {
			r.ReadAs(access.WithCountsOnly)
			r.ReadAs(audience.WithErasureMarks)
		}

		var err error
		if kind == PageRoute || kind == FileRoute {
			err = r.Authenticate()
		}
		if err == nil && kind != AssetRoute && r.followLanguageMenu(kind) {
			return
		}
		if err == nil {
			err = handle(r)
		}
		if err != nil {
			refuse(r, err)
		}
	})

	switch kind {
	case AssetRoute:
		return serve
	case NoAuthPageRoute: // a request over the rate limit gets the default error response
		return s.Edge.Limited(serve)
	}

	refuseOverLimit := func(w http.ResponseWriter, httpRequest *http.Request, err error) {
		refuse(&Request{Request: httpRequest, Site: s, Writer: w}, err)
	}
	return s.Edge.LimitedWithRefusal(refuseOverLimit, serve)
}
