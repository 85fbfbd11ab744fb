package access

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"encoding/base64"
	"net/http"
	"strings"
	"time"

	"tavolo/internal/call/peoplecall"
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
func NewContext(ctx context.Context, visit *RequestContext) context.Context {
	return context.WithValue(ctx, visitKey{}, visit)
}

// FromContext returns the visit of a request, or an anonymous one if the context did not pass the edge.
func FromContext(ctx context.Context) *RequestContext {
	if visit, ok := ctx.Value(visitKey{}).(*RequestContext); ok {
		return visit
	}
	return &RequestContext{}
}

// CallerFrom returns the caller of a request.
func CallerFrom(ctx context.Context) Caller { return FromContext(ctx).Caller }

// NewRequestContext records where a request comes from and the address it was sent to.
func (g *Guard) NewRequestContext(r *http.Request) *RequestContext {
	visit := &RequestContext{Remote: g.clientAddress(r), Kind: deviceKind(r.Header.Get("User-Agent"))}
	behindTLSProxy := g.Public != nil && g.Public.Scheme == "https" && Hostname(r.Host) == g.Public.Hostname()
	visit.Secure = r.TLS != nil || behindTLSProxy

	switch {
	case g.Public != nil:
		visit.Base = strings.TrimRight(g.Public.String(), "/")
	case visit.Secure:
		visit.Base = "https://" + r.Host
	default:
		visit.Base = "http://" + r.Host
	}

	if cookie, err := r.Cookie(visit.cookieName(cookieDevice)); err == nil {
		visit.UnverifiedToken = cookie.Value
	}
	if cookie, err := r.Cookie(visit.cookieName(cookieLogin)); err == nil {
		visit.LoginSecret = cookie.Value
	}

	return visit
}

// NamesSender reports whether a request has a device's cookie, a token or the id of an account, valid or not.
func NamesSender(r *http.Request) bool {
	return FromContext(r.Context()).UnverifiedToken != "" || r.Header.Get("Authorization") != "" ||
		r.Header.Get(headerPerson) != ""
}

// Authenticated authenticates the caller before next runs.
func (g *Guard) Authenticated(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		visit := FromContext(r.Context())
		if err := g.Authenticate(r, visit); err != nil {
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
func (g *Guard) Authenticate(r *http.Request, visit *RequestContext) (err error) {
	if authorization := r.Header.Get("Authorization"); authorization != "" {
		visit.Caller, err = g.authenticateToken(r, authorization)
		return err
	}

	if visit.UnverifiedToken == "" {
		return nil
	}
	if r.Method != http.MethodGet && r.Method != http.MethodHead && r.Header.Get("Origin") == "" &&
		r.Header.Get("Sec-Fetch-Site") == "" {
		return decider.Refuse("gateway/cross-origin")
	}

	visit.Token = visit.UnverifiedToken

	if visit.Caller, err = g.cachedCaller(r, visit.Token); err != nil {
		return err
	}
	if g.Identified != nil {
		g.Identified(visit.Token, visit.Device != "")
	}

	return visit.ForPerson(r.Header.Get(headerPerson))
}

// authenticateToken authenticates the operator or a program by the header Authorization.
func (g *Guard) authenticateToken(r *http.Request, authorization string) (Caller, error) {
	token, isBearer := strings.CutPrefix(authorization, "Bearer ")
	if isBearer && strings.HasPrefix(token, ProgramPrefix) {
		return g.authenticateProgram(r, HashSecret(token))
	}
	if !isBearer || g.OperatorToken == "" || !SameSecret(token, g.OperatorToken) {
		return Caller{}, decider.Refuse("account/token-unknown")
	}

	return Caller{Operator: true}, nil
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

// cachedCaller returns the caller of a device token.
func (g *Guard) cachedCaller(r *http.Request, token string) (Caller, error) {
	hash, now := sha256.Sum256([]byte(token)), time.Now()
	caller, cached, changes := g.callers.get(hash, now.Add(-maxCallerAge(r.URL.Path)))
	if cached {
		return caller, nil
	}

	caller, personal, err := g.identify(r.Context(), hash[:], g.causedByPerson(r))
	if err == nil && personal {
		g.callers.put(hash, caller, now, changes)
	}

	return caller, err
}

// identify queries the people service for the caller of a device. personal reports that only one person uses it.
func (g *Guard) identify(ctx context.Context, token []byte, active bool) (caller Caller, personal bool, err error) {
	identity, err := bus.Call(ctx, g.Conn, peoplecall.Identify, &peoplev1.IdentifyRequest{Token: token, Acts: active})
	if err != nil {
		return Caller{}, false, err
	}

	return Caller{
		Device: identity.Device, Account: identity.Account, Administers: identity.Administers,
		Memberships: identity.Memberships, RecentlyConfirmed: identity.LetIn,
	}, identity.Personal, nil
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
		Name: v.cookieName(cookieDevice), Value: token, Path: "/", HttpOnly: true, Secure: v.Secure,
		SameSite: http.SameSiteLaxMode, MaxAge: int(cookieLifetime / time.Second),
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

// SameSecret compares two secrets in constant time.
func SameSecret(a, b string) bool {
	return subtle.ConstantTimeCompare(HashSecret(a), HashSecret(b)) == 1
}

// NewSecret returns random bytes, encoded for a cookie or a link.
func NewSecret(bytes int) string {
	secret := make([]byte, bytes)
	rand.Read(secret) // never fails: the program ends if the system has no randomness
	return base64.RawURLEncoding.EncodeToString(secret)
}

// deviceKind returns the type of device for a User-Agent. It helps people
// tell their devices apart and has no other effect.
func deviceKind(userAgent string) string {
	switch contains := func(s string) bool { return strings.Contains(userAgent, s) }; {
	case contains("iPad"), contains("Tablet"), contains("Android") && !contains("Mobile"):
		return "tablet"
	case contains("Mobi"), contains("iPhone"):
		return "phone"
	case contains("Mozilla/"):
		return "computer"
	}

	return "program"
}
