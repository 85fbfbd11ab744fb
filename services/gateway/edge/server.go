package edge

import (
	"context"
	"fmt"
	"io"
	"log"
	"maps"
	"net/http"
	"runtime"
	"runtime/debug"
	"time"
	"uuid"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/lrucache"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
)

// Limits are the limits of requests. Only tests change the defaults.
type Limits struct {
	// HeaderTimeout limits the time to send the headers (slowloris);
	// BodyTimeout and ImportTimeout limit the time for a body.
	HeaderTimeout, BodyTimeout, ImportTimeout time.Duration
	// InFlight limits the requests in progress. Further requests wait for up to WaitTimeout, because a whole meeting
	// may vote in the same second. Waiting limits the number of waiting requests. A large body waits as long for the
	// budget.
	InFlight, Waiting int
	WaitTimeout       time.Duration
	// DevicePerSecond is the sustained number of requests per second that one signed-in device may send.
	DevicePerSecond float64
	// DeviceBurst is the burst for all requests of a device. A page takes about forty, nearly all for static files.
	//
	// DeviceQueryBurst is the burst for requests other than static files: about ten for a page, plus the commands that
	// a phone queued while offline. At 200 requests a second, this burst is used up in under a second.
	//
	// DeviceConcurrency limits a device's concurrent requests to the number of connections that a browser opens.
	// Further requests wait for up to DeviceWaitTimeout.
	DeviceBurst, DeviceQueryBurst, DeviceConcurrency int
	DeviceWaitTimeout                                time.Duration
	// PerSecond and Burst are the rate limit per IP address, for requests that do not come from a signed-in device.
	// They are high, because all programs of a machine share the address.
	PerSecond float64
	Burst     int
	// Addresses is the maximum number of IP addresses whose rate limits are kept in memory. The same maximum applies to
	// devices.
	Addresses int
}

// DefaultLimits are the limits outside tests.
var DefaultLimits = Limits{
	HeaderTimeout: 5 * time.Second, BodyTimeout: 10 * time.Second, ImportTimeout: time.Minute,
	InFlight: 256, Waiting: 2000, WaitTimeout: 2 * time.Second,
	DevicePerSecond: 50, DeviceBurst: 600, DeviceQueryBurst: 140, DeviceConcurrency: 6,
	DeviceWaitTimeout: 10 * time.Second,
	PerSecond:         2000, Burst: 4000, Addresses: 10_000,
}

const (
	// maxHeaderBytes limits the size of a request's headers. net/http allows 4 KiB more.
	maxHeaderBytes = 16 << 10
	// idleTimeout is how long an unused connection stays open.
	idleTimeout = 2 * time.Minute
)

// contentSecurity allows the web client's resources from this origin only, and no inline script or style.
const contentSecurity = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; " +
	"font-src 'self'; connect-src 'self'; manifest-src 'self'; " +
	"form-action 'self'; base-uri 'none'; object-src 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'"

// securityHeaders are set on every response. The value slices are shared, so a
// handler must replace a value with Set and never modify it.
var securityHeaders = http.Header{
	"Content-Security-Policy":      {contentSecurity},
	"X-Content-Type-Options":       {"nosniff"},
	"Referrer-Policy":              {"no-referrer"},
	"Cross-Origin-Opener-Policy":   {"same-origin"},
	"Cross-Origin-Resource-Policy": {"same-origin"},
	"Cache-Control":                {"no-store"}, // files of the web client override it
	"Vary":                         {"Accept-Language"},
}

// headerClient is the response header with the version of the web client (Config.ClientVersion).
const headerClient = "Tavolo-Client"

// strictTransport is the Strict-Transport-Security value: one year, without includeSubDomains. Subdomains are excluded
// because a health department often runs Tavolo on its main domain while its subdomains still use plain HTTP.
const strictTransport = "max-age=31536000"

// Edge is the outermost HTTP middleware. It checks each request's host and origin, and enforces the limits on rate,
// size and time.
type Edge struct {
	Config
	queue          requestQueue
	arrivals, work *budgetPart
	devices        lrucache.Cache[string, *deviceLimit] // recently active devices, by token
	addressBuckets *Buckets
	crossOrigin    *http.CrossOriginProtection
	proxyWarnings  proxyWarningThrottle
}

// New returns an Edge that enforces config.Limits. It panics if Limits.Addresses is not positive.
func New(config Config) *Edge {
	crossOrigin := http.NewCrossOriginProtection()
	// Trust the public origin explicitly, because it would not match Host if a proxy drops the port from that header.
	if publicURL := config.Guard.PublicURL; publicURL != nil {
		if err := crossOrigin.AddTrustedOrigin(access.BrowserOrigin(publicURL)); err != nil {
			panic("gateway: failed to add the public URL to the trusted origins: " + err.Error()) // unreachable
		}
	}

	limits := config.Limits
	devices := lrucache.New[string, *deviceLimit](limits.Addresses)

	return &Edge{
		Config: config,
		queue: requestQueue{
			slots: make(chan struct{}, limits.InFlight), maxWaiting: int64(limits.Waiting), timeout: limits.WaitTimeout,
		},
		arrivals:       newBudgetPart(arrivalBytes, arrivalShare, limits),
		work:           newBudgetPart(workBytes, workShare, limits),
		devices:        devices,
		addressBuckets: NewBuckets(limits.PerSecond, limits.Burst, limits.Addresses),
		crossOrigin:    crossOrigin,
		proxyWarnings:  proxyWarningThrottle{lastLogged: map[string]time.Time{}},
	}
}

// Server returns the HTTP server for a handler.
func (e *Edge) Server(handler http.Handler) *http.Server {
	return &http.Server{
		Handler:           handler,
		ReadHeaderTimeout: e.Limits.HeaderTimeout,
		IdleTimeout:       idleTimeout,
		MaxHeaderBytes:    maxHeaderBytes,
		// Discard net/http's log of connection errors, because any client could flood it.
		ErrorLog:                     log.New(io.Discard, "", 0),
		DisableGeneralOptionsHandler: true,
	}
}

// Wrap returns the middleware that runs before every route. It sets the security headers and a correlation id, checks
// the request's host, rate and origin, and recovers from panics.
func (e *Edge) Wrap(next http.Handler) http.Handler {
	return http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodPost {
			growStack() // an optimization: growing the stack now is cheaper than while decoding the body
		}

		w := &responseWriter{ResponseWriter: rw, request: r, held: holdings{hasUnreadBody: r.ContentLength != 0}}
		maps.Copy(w.Header(), securityHeaders)
		w.Header().Set("Date", e.Now().UTC().Format(http.TimeFormat)) // the web client sets its clock by it

		if e.ClientVersion != "" {
			w.Header().Set(headerClient, e.ClientVersion)
		}

		reqCtx := e.Guard.NewRequestContext(r)
		if reqCtx.Secure {
			w.Header().Set("Strict-Transport-Security", strictTransport)
		}

		correlationID := uuid.NewV7().String()
		w.Header().Set(reply.HeaderCorrelation, correlationID)
		ctx := context.WithValue(bus.WithCorrelation(r.Context(), correlationID), holdingsKey{}, &w.held)
		r = r.WithContext(access.NewContext(ctx, reqCtx))

		if w.held.hasUnreadBody { // limits the time for reading or discarding the body
			_ = http.NewResponseController(w).SetReadDeadline(time.Now().Add(e.Limits.BodyTimeout))
		}

		e.serve(w, r, next)
		if w.held.hasUnreadBody {
			discardBody(w, r)
		}
	})
}

func (e *Edge) serve(w *responseWriter, r *http.Request, next http.Handler) {
	defer w.held.release()
	defer e.recoverPanic(w, r)

	if err := e.admit(w, r); err != nil {
		e.Replies.Refuse(w, r, err)
		return
	}

	next.ServeHTTP(w, r)
	if !w.headersSent { // the handler wrote nothing; WriteHeader also sets the write deadline
		w.WriteHeader(http.StatusOK)
	}
}

// growStack grows the goroutine's stack in advance to the size that decoding a request needs. The runtime shrinks the
// stack of an idle connection, and growing it deep inside the decoder would copy all of the decoder's frames. That
// copying took 4 % of the time to handle a ballot.
//
//go:noinline
func growStack() {
	var frame [8 << 10]byte
	runtime.KeepAlive(&frame)
}

func (e *Edge) admit(w http.ResponseWriter, r *http.Request) error {
	switch {
	case !e.Guard.IsOwnHost(r.Host):
		// With DNS rebinding, another site's name can point to this machine, so that its pages count as the same origin.
		return decider.Refuse("gateway/wrong-host")
	case !e.withinRate(access.FromContext(r.Context())):
		w.Header().Set("Retry-After", "1")
		return decider.Refuse("gateway/too-fast")
	case e.crossOrigin.Check(r) != nil:
		return decider.Refuse("gateway/cross-origin")
	}

	return nil
}

// recoverPanic must be deferred. It turns a handler's panic into an error response. It logs only the type of the panic
// value and the stack, because the value may quote the request.
func (e *Edge) recoverPanic(w *responseWriter, r *http.Request) {
	panicValue := recover()
	if panicValue == nil {
		return
	}
	if panicValue == http.ErrAbortHandler { // a deliberate abort, which net/http handles
		panic(panicValue)
	}

	e.Logger.Error(
		"gateway: handler panicked", "correlation", bus.Correlation(r.Context()), "panic", fmt.Sprintf("%T", panicValue),
		"stack", string(debug.Stack()),
	)

	if w.headersSent {
		panic(http.ErrAbortHandler) // the response has begun; only closing the connection signals the error
	}

	e.Replies.Refuse(w, r, decider.Refuse(reply.CodeInternal))
}

// Limited limits how many requests next handles at once. Further requests wait in a queue.
func (e *Edge) Limited(next http.Handler) http.Handler {
	return e.LimitedWithRefusal(e.Replies.Refuse, next)
}

// LimitedWithRefusal limits how many requests next handles at once. If a request is over the limit, refuse writes the
// error response.
func (e *Edge) LimitedWithRefusal(
	refuse func(http.ResponseWriter, *http.Request, error), next http.Handler,
) http.Handler {
	return e.limitConcurrency(refuse, strictRate, next)
}

// LimitedStatic limits how many requests for static files next handles at once. It does not apply the stricter of a
// device's two rate limits, because a page loads about forty static files.
func (e *Edge) LimitedStatic(next http.Handler) http.Handler {
	return e.limitConcurrency(e.Replies.Refuse, staticRate, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Del("Date") // a browser counts a cached file's age from it, so net/http sets it by the machine's clock
		next.ServeHTTP(w, r)
	}))
}

func (e *Edge) limitConcurrency(
	refuse func(http.ResponseWriter, *http.Request, error), limit rateLimit, next http.Handler,
) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		release, err := e.acquireSlots(r.Context(), limit)
		if err != nil {
			w.Header().Set("Retry-After", "1")
			refuse(w, r, err)
			return
		}
		defer release()

		holdingsFrom(r.Context()).hasSlot = true
		next.ServeHTTP(w, r)
	})
}
