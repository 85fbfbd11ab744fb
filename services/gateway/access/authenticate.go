package access

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strings"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Authentication of a request and the address it was sent to. A browser sends the cookie
// of its device, a program the operator's token. Signing out takes effect with the next request.

// RequestContext contains what the gateway knows about a request and its sender.
type RequestContext struct {
	Caller
	// Token is the device's token from the cookie, or "". UnverifiedToken is the cookie's value before authentication.
	Token, UnverifiedToken string
	// Base is the base URL for links, such as https://tavolo.example.it. Secure
	// reports that the connection to the browser is encrypted.
	Base   string
	Secure bool
	// LoginSecret binds a sign-in with the department's login to this browser. Empty: none has begun.
	LoginSecret string
	// Remote is the address that rate limits use; Kind is the type of device according to its User-Agent.
	Remote, Kind string
	// Cookie is set in the response, unless it is nil.
	Cookie *http.Cookie
	// PageAccount is the account whose page sent a form; "" if the form names none.
	PageAccount string
}

const (
	cookieDevice = "tavolo-device"
	cookieLogin  = "tavolo-login"
	// hostPrefix makes browsers restrict the cookie to this host and to encrypted connections.
	hostPrefix = "__Host-"
	// cookieLifetime is the maximum lifetime of the cookie. The people service signs out unused devices earlier.
	cookieLifetime = 365 * 24 * time.Hour
	// TokenBytes is the length of the tokens of devices and of the operator: 256 bits. SecretBytes is that of
	// secrets in links: 128 bits.
	TokenBytes, SecretBytes = 32, 16
)

type visitKey struct{}

// NewContext returns a context that carries what is known about a request.
func NewContext(ctx context.Context, v *RequestContext) context.Context {
	return context.WithValue(ctx, visitKey{}, v)
}

// FromContext returns the visit of a request, or an anonymous one if the context did not pass the edge.
func FromContext(ctx context.Context) *RequestContext {
	if v, ok := ctx.Value(visitKey{}).(*RequestContext); ok {
		return v
	}
	return &RequestContext{}
}

// CallerFrom returns the caller of a request.
func CallerFrom(ctx context.Context) Caller { return FromContext(ctx).Caller }

// NewRequestContext records where a request comes from and the address it was sent to.
func (g *Guard) NewRequestContext(r *http.Request) *RequestContext {
	v := &RequestContext{Remote: g.remoteOf(r), Kind: deviceKind(r.Header.Get("User-Agent"))}
	v.Secure = r.TLS != nil || g.Public != nil && g.Public.Scheme == "https" && Hostname(r.Host) == g.Public.Hostname()
	v.Base = "http://" + r.Host
	if v.Secure {
		v.Base = "https://" + r.Host
	}
	if g.Public != nil {
		v.Base = strings.TrimRight(g.Public.String(), "/")
	}
	if cookie, err := r.Cookie(v.cookieName(cookieDevice)); err == nil {
		v.UnverifiedToken = cookie.Value
	}

	if cookie, err := r.Cookie(v.cookieName(cookieLogin)); err == nil {
		v.LoginSecret = cookie.Value
	}

	return v
}

// NamesSender reports whether a request has a device's cookie, a token or the id of an account, valid or not.
func NamesSender(r *http.Request) bool {
	return FromContext(r.Context()).UnverifiedToken != "" || r.Header.Get("Authorization") != "" ||
		r.Header.Get(headerPerson) != ""
}

// Authenticated authenticates the caller before next runs.
func (g *Guard) Authenticated(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		v := FromContext(r.Context())
		if err := g.Authenticate(r, v); err != nil {
			g.Replies.Refuse(w, r, err)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// Authenticate authenticates the caller. A request without credentials is
// anonymous and no error, because some resources are public.
//
// Refusals: account/token-unknown; gateway/cross-origin, for a change with a
// cookie that names no page of origin; account/other-person.
func (g *Guard) Authenticate(r *http.Request, v *RequestContext) error {
	if authorization := r.Header.Get("Authorization"); authorization != "" {
		token, bearer := strings.CutPrefix(authorization, "Bearer ")
		if bearer && strings.HasPrefix(token, ProgramPrefix) {
			var err error
			v.Caller, err = g.authenticateProgram(r, HashSecret(token))
			return err
		}

		given, own := HashSecret(token), HashSecret(g.OperatorToken)
		if !bearer || g.OperatorToken == "" || subtle.ConstantTimeCompare(given, own) != 1 {
			return decider.Refuse("account/token-unknown")
		}

		v.Caller = Caller{Operator: true}
		return nil
	}

	if v.UnverifiedToken == "" {
		return nil
	}
	if r.Method != http.MethodGet && r.Method != http.MethodHead && r.Header.Get("Origin") == "" &&
		r.Header.Get("Sec-Fetch-Site") == "" {
		return decider.Refuse("gateway/cross-origin")
	}

	v.Token = v.UnverifiedToken
	var err error
	if v.Caller, err = g.cachedCaller(r.Context(), v.Token, g.causedByPerson(r)); err != nil {
		return err
	}
	if g.Identified != nil {
		g.Identified(v.Token, v.Device != "")
	}

	return v.ForPerson(r.Header.Get(headerPerson))
}

// causedByPerson reports whether a person caused the request, as opposed to a page that refreshes itself.
func (g *Guard) causedByPerson(r *http.Request) bool {
	method := g.Methods[r.URL.Path]
	return r.Method == http.MethodPost && (method == nil || !method.ReadOnly() && !method.Passive)
}

// CallerForToken queries the people service for the caller of a device token.
func (g *Guard) CallerForToken(ctx context.Context, token string) (Caller, error) {
	caller, _, err := g.identify(ctx, HashSecret(token), false)
	return caller, err
}

// cachedCaller returns the caller of a device token. acts reports that a person is active on the device.
func (g *Guard) cachedCaller(ctx context.Context, token string, acts bool) (Caller, error) {
	hash, now := sha256.Sum256([]byte(token)), time.Now()
	caller, known, changes := g.callers.get(hash, now)
	if known {
		return caller, nil
	}

	caller, personal, err := g.identify(ctx, hash[:], acts)
	if err == nil && personal {
		g.callers.put(hash, caller, now, changes)
	}

	return caller, err
}

// identify queries the people service for the caller of a device. personal reports that only one person uses it.
func (g *Guard) identify(ctx context.Context, token []byte, acts bool) (caller Caller, personal bool, err error) {
	var who peoplev1.IdentifyResponse
	if err := bus.Request(
		ctx, g.Conn, "people.identify", &peoplev1.IdentifyRequest{Token: token, Acts: acts}, &who,
	); err != nil {
		return Caller{}, false, err
	}

	return Caller{
		Device: who.Device, Account: who.Account, Administers: who.Administers, Memberships: who.Memberships,
		RecentlyConfirmed: who.LetIn,
	}, who.Personal, nil
}

func (v *RequestContext) cookieName(name string) string {
	if v.Secure {
		return hostPrefix + name
	}
	return name
}

// TokenHash returns the hash of the device's token, or nil if the request has none.
func (v *RequestContext) TokenHash() []byte {
	if v.Token == "" {
		return nil
	}
	return HashSecret(v.Token)
}

// SetToken sets the device's token as a cookie; "" deletes it. With SameSite=Lax the person stays signed in when they
// follow a link from a mail, and no other site can send the cookie with a change.
func (v *RequestContext) SetToken(token string) {
	v.Cookie = &http.Cookie{
		Name: v.cookieName(cookieDevice), Value: token, Path: "/", HttpOnly: true, Secure: v.Secure, SameSite: http.SameSiteLaxMode,
		MaxAge: int(cookieLifetime / time.Second),
	}
	if token == "" {
		v.Cookie.MaxAge = -1
	}
}

// SetLoginSecret sets the secret that binds a sign-in with the department's login to this browser, until it closes.
func (v *RequestContext) SetLoginSecret(secret string) {
	v.Cookie = &http.Cookie{
		Name: v.cookieName(cookieLogin), Value: secret, Path: "/", HttpOnly: true, Secure: v.Secure,
		SameSite: http.SameSiteStrictMode,
	}
}

// HashSecret returns the hash of a secret. Other services receive and store only the hash.
func HashSecret(secret string) []byte {
	sum := sha256.Sum256([]byte(secret))
	return sum[:]
}

// NewSecret returns random bytes, encoded for a cookie or a link.
func NewSecret(bytes int) string {
	b := make([]byte, bytes)
	rand.Read(b) // never fails: the program ends if the system has no randomness
	return base64.RawURLEncoding.EncodeToString(b)
}

// deviceKind returns the type of device for a User-Agent. It helps people
// tell their devices apart and has no other effect.
func deviceKind(userAgent string) string {
	switch has := func(s string) bool { return strings.Contains(userAgent, s) }; {
	case has("iPad"), has("Tablet"), has("Android") && !has("Mobile"):
		return "tablet"
	case has("Mobi"), has("iPhone"):
		return "phone"
	case has("Mozilla/"):
		return "computer"
	}

	return "program"
}

// remoteOf returns the client's address: that of the connection or, behind trusted proxies, the last address in
// X-Forwarded-For that is not a trusted proxy. The client could have forged the earlier ones.
func (g *Guard) remoteOf(r *http.Request) string {
	remote, ok := ParseAddress(r.RemoteAddr)
	if !ok || !g.isTrustedProxy(remote) {
		return r.RemoteAddr
	}

	hops := strings.Split(strings.Join(r.Header.Values("X-Forwarded-For"), ","), ",")
	for _, hop := range slices.Backward(hops) {
		before, ok := ParseAddress(strings.TrimSpace(hop))
		if !ok {
			break
		}
		if remote = before; !g.isTrustedProxy(remote) {
			break
		}
	}

	return remote.String()
}

func (g *Guard) isTrustedProxy(address netip.Addr) bool {
	return slices.ContainsFunc(g.Proxies, func(p netip.Prefix) bool { return p.Contains(address) })
}

// ParseAddress parses an IP address with or without a port.
func ParseAddress(s string) (netip.Addr, bool) {
	a, err := netip.ParseAddr(strings.Trim(s, "[]"))
	if err != nil {
		p, err := netip.ParseAddrPort(s)
		if err != nil {
			return netip.Addr{}, false
		}
		a = p.Addr()
	}

	return a.Unmap().WithZone(""), true
}

// ParseProxies parses addresses and networks. Refusal: gateway/trusted-proxy.
func ParseProxies(all []string) (proxies []netip.Prefix, err error) {
	for _, s := range all {
		p, err := netip.ParsePrefix(s)
		if a, ok := ParseAddress(s); err != nil && ok {
			p, err = a.Prefix(a.BitLen())
		}
		if err != nil {
			return nil, decider.Refuse("gateway/trusted-proxy")
		}
		proxies = append(proxies, p.Masked())
	}

	return proxies, nil
}

// Hostname removes port and brackets from a host.
func Hostname(host string) string {
	if h, _, err := net.SplitHostPort(host); err == nil {
		host = h
	}
	return strings.ToLower(strings.Trim(host, "[]"))
}

// ParsePublicURL parses the public address. Refusal: gateway/public-url.
func ParsePublicURL(address string) (*url.URL, error) {
	if address == "" {
		return nil, nil
	}

	u, err := url.Parse(address)
	if err != nil || u.Scheme != "http" && u.Scheme != "https" || u.Hostname() == "" || strings.Trim(u.Path, "/") != "" ||
		u.RawQuery != "" || u.Fragment != "" || u.User != nil {
		return nil, decider.Refuse("gateway/public-url")
	}

	u.Host, u.Path = strings.ToLower(u.Host), ""
	return u, nil
}

// BrowserOrigin returns the origin of a URL as a browser sends it: without the default port.
func BrowserOrigin(u *url.URL) string {
	if u.Scheme == "https" && u.Port() == "443" || u.Scheme == "http" && u.Port() == "80" {
		return u.Scheme + "://" + u.Host[:len(u.Host)-len(u.Port())-1]
	}
	return u.Scheme + "://" + u.Host
}

// IsOwnHost reports whether the host of a request is this machine or the public address.
func (g *Guard) IsOwnHost(host string) bool {
	host = Hostname(host)
	return IsLoopback(host) || g.Public != nil && host == g.Public.Hostname()
}

// IsLoopback reports whether a host, without port or brackets, is a loopback address.
func IsLoopback(host string) bool {
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}
