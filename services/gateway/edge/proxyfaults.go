package edge

import (
	"net/http"
	"net/url"
	"sync"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/services/gateway/access"
)

// If a reverse proxy drops or changes the headers Host, Origin or Upgrade, Tavolo refuses requests from its own pages,
// and users see only a broken page. This file therefore logs the header and the proxy setting that fixes it. The log
// line contains neither the client's address nor that of another site.

// proxyFaultInterval limits how often the same cause is logged, because many clients that retry would fill the log.
const proxyFaultInterval = time.Minute

// proxyWarningThrottle limits the warnings about a misconfigured reverse proxy. It records when each was last logged.
type proxyWarningThrottle struct {
	mu         sync.Mutex
	lastLogged map[string]time.Time
}

// LogProxyFault logs a refused request if a misconfigured proxy or a wrong --public-url can be the cause. It ignores
// all other errors.
func (e *Edge) LogProxyFault(r *http.Request, err error) {
	code := decider.CodeOf(err)
	cause, remedy := e.diagnoseProxyFault(r, code)
	if cause != "" && e.proxyWarnings.shouldLog(cause) {
		e.Logger.Warn("gateway: refusing requests because of their origin or host",
			"code", code, "cause", cause, "remedy", remedy)
	}
}

// shouldLog throttles the log to one line per cause and proxyFaultInterval. It reports whether the cause may be logged
// now, and if so records the time.
func (p *proxyWarningThrottle) shouldLog(cause string) bool {
	p.mu.Lock()
	defer p.mu.Unlock()

	if time.Since(p.lastLogged[cause]) < proxyFaultInterval {
		return false
	}
	p.lastLogged[cause] = time.Now()

	return true
}

// diagnoseProxyFault returns the probable cause and the remedy for a request that was refused with code. Both are empty
// if the refusal has nothing to do with a proxy or the public URL.
func (e *Edge) diagnoseProxyFault(r *http.Request, code string) (cause, remedy string) {
	publicURL := "--public-url"
	if e.Guard.PublicURL != nil {
		publicURL = e.Guard.PublicURL.String()
	}

	origin, err := url.Parse(r.Header.Get("Origin"))
	if err != nil {
		origin = &url.URL{}
	}

	pageHost, requestHost := access.Hostname(origin.Host), access.Hostname(r.Host)
	switch {
	case code == "gateway/not-a-socket" && r.Header.Get("Sec-Websocket-Key") != "":
		return "a WebSocket request came without the header Upgrade",
			"forward WebSockets in the proxy (nginx: proxy_http_version 1.1, Upgrade and Connection as in the manual)"
	case code == "gateway/wrong-host" && e.Guard.PublicURL == nil:
		return "requests are addressed to another machine than this one",
			"start Tavolo with --public-url and the address that people type"
	case code == "gateway/wrong-host":
		return "requests are addressed to another host than that of --public-url",
			"open Tavolo at " + publicURL + ", or start it with the address that people type"
	case code != "gateway/cross-origin":
		return "", ""

	// The remaining cases explain why the page's origin did not match the request's host.
	case pageHost == "":
		return "a browser's request does not say which page it comes from",
			"configure the proxy to forward the headers Origin and Sec-Fetch-Site"
	case pageHost == requestHost && origin.Port() != portOf(r.Host):
		return "the header Host has another port than the page",
			"configure the proxy to forward Host with its port (nginx: proxy_set_header Host $http_host), " +
				"and name the port in --public-url"
	case pageHost == requestHost:
		return "the page was opened over " + origin.Scheme + ", but Tavolo expects another scheme",
			"start Tavolo with --public-url and the address that people type, including its scheme"
	case access.IsLoopback(requestHost):
		return "the header Host names this machine and not the page's host",
			"configure the proxy to forward Host (nginx: proxy_set_header Host $http_host), " +
				"and start Tavolo with --public-url"
	default:
		return "a page of another address sent the request",
			"open Tavolo at " + publicURL
	}
}

func portOf(host string) string { return (&url.URL{Host: host}).Port() }
