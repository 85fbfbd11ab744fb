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

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// This file authenticates requests. A browser sends a cookie with its device token, and a program sends a bearer token.
// Signing out takes effect with the next request.

// RequestContext contains what the gateway knows about a request and its sender.
type RequestContext struct {
	Caller
	// Token is the device token after authentication, or "". UnverifiedToken is the raw value of the device cookie,
	// which is available before authentication.
	Token, UnverifiedToken string
	// Base is the base URL for links, such as https://tavolo.example.it. Secure
	// reports that the connection to the browser is encrypted.
	Base   string
	Secure bool
	// LoginSecret ties a single sign-on attempt to the browser that started it. It is empty if no attempt has started.
	LoginSecret string
	// Remote is the client's IP address, used for rate limits. DeviceKind is the device type according to the
	// User-Agent header, such as "phone".
	Remote, DeviceKind string
	// Cookie is a cookie to set in the response, or nil.
	Cookie *http.Cookie
	// PageAccount is the id of the account for which the submitted form was rendered, or "" if the form has no such
	// field.
	PageAccount string
}

const (
	cookieDevice = "tavolo-device"
	cookieLogin  = "tavolo-login"
	// hostPrefix makes browsers restrict the cookie to this host and to encrypted connections.
	hostPrefix = "__Host-"
	// cookieLifetime is the longest that browsers allow. It outlasts an unused device, whose owner then reads why she was
	// signed out.
	cookieLifetime = 400 * 24 * time.Hour
	// TokenBytes is the length of device tokens and of the operator token (256 bits). SecretBytes is the length of the
	// secrets in links (128 bits).
	TokenBytes, SecretBytes = 32, 16
)

type requestContextKey struct{}

// NewContext returns a copy of ctx that carries reqCtx.
func NewContext(ctx context.Context, reqCtx *RequestContext) context.Context {
	return context.WithValue(ctx, requestContextKey{}, reqCtx)
}

// FromContext returns what NewContext stored, or the RequestContext of an anonymous caller.
func FromContext(ctx context.Context) *RequestContext {
	if reqCtx, ok := ctx.Value(requestContextKey{}).(*RequestContext); ok {
		return reqCtx
	}
	return &RequestContext{}
}

// CallerFrom returns the caller of a request.
func CallerFrom(ctx context.Context) Caller { return FromContext(ctx).Caller }

// NewRequestContext builds the RequestContext of an HTTP request from its client address, host and cookies. It does not
// authenticate the caller.
func (g *Guard) NewRequestContext(r *http.Request) *RequestContext {
	reqCtx := &RequestContext{Remote: g.clientAddress(r), DeviceKind: deviceKind(r.Header.Get("User-Agent"))}
	behindTLSProxy := g.PublicURL != nil && g.PublicURL.Scheme == "https" && Hostname(r.Host) == g.PublicURL.Hostname()
	reqCtx.Secure = r.TLS != nil || behindTLSProxy

	switch {
	case g.PublicURL != nil:
		reqCtx.Base = strings.TrimRight(g.PublicURL.String(), "/")
	case reqCtx.Secure:
		reqCtx.Base = "https://" + r.Host
	default:
		reqCtx.Base = "http://" + r.Host
	}

	if cookie, err := r.Cookie(reqCtx.cookieName(cookieDevice)); err == nil {
		reqCtx.UnverifiedToken = cookie.Value
	}
	if cookie, err := r.Cookie(reqCtx.cookieName(cookieLogin)); err == nil {
		reqCtx.LoginSecret = cookie.Value
	}

	return reqCtx
}

// ClaimsIdentity reports whether a request has a device cookie, an Authorization header or an account id header. It
// does not check whether they are valid.
func ClaimsIdentity(r *http.Request) bool {
	return FromContext(r.Context()).UnverifiedToken != "" || r.Header.Get("Authorization") != "" ||
		r.Header.Get(headerPageAccount) != ""
}

// Authenticated is a middleware that authenticates the caller before calling next.
func (g *Guard) Authenticated(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := g.Authenticate(r, FromContext(r.Context())); err != nil {
			g.Replies.Refuse(w, r, err)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// Authenticate identifies the sender of r by bearer token or device cookie, and stores the caller in reqCtx. A request
// without credentials is treated as anonymous and is not an error, because some resources are public.
func (g *Guard) Authenticate(r *http.Request, reqCtx *RequestContext) (err error) {
	if authorization := r.Header.Get("Authorization"); authorization != "" {
		reqCtx.Caller, err = g.authenticateToken(r, authorization)
		return err
	}

	if reqCtx.UnverifiedToken == "" {
		return nil
	}

	// Protect against CSRF: a write that is authenticated by a cookie must say which site it comes from.
	isWrite := r.Method != http.MethodGet && r.Method != http.MethodHead
	hasOriginHeader := r.Header.Get("Origin") != "" || r.Header.Get("Sec-Fetch-Site") != ""
	if isWrite && !hasOriginHeader {
		return decider.Refuse("gateway/cross-origin")
	}

	reqCtx.Token = reqCtx.UnverifiedToken
	if reqCtx.Caller, err = g.cachedCaller(r, reqCtx.Token); err != nil {
		return err
	}
	if g.OnTokenLookup != nil {
		g.OnTokenLookup(reqCtx.Token, reqCtx.Device != "")
	}

	// On a shared device, reject requests from a page that was rendered for another account.
	return reqCtx.CheckPageAccount(r.Header.Get(headerPageAccount))
}

func (g *Guard) authenticateToken(r *http.Request, authorization string) (Caller, error) {
	token, isBearer := strings.CutPrefix(authorization, "Bearer ")
	if isBearer && strings.HasPrefix(token, APITokenPrefix) {
		return g.authenticateAPIToken(r, HashSecret(token))
	}
	isOperator := isBearer && g.OperatorToken != "" && SameSecret(token, g.OperatorToken)
	if method := g.Methods[r.URL.Path]; isBearer && !isOperator && method != nil && method.AllowsSubscriber {
		return g.authenticateSubscriber(r.Context(), HashSecret(token))
	}
	if !isOperator {
		return Caller{}, decider.Refuse("account/token-unknown")
	}

	return Caller{Operator: true}, nil
}

// causedByPerson reports whether a person caused the request, as opposed to a page that refreshes itself.
func (g *Guard) causedByPerson(r *http.Request) bool {
	method := g.Methods[r.URL.Path]
	mayBeBackgroundCall := method != nil && (method.ReadOnly() || method.CalledAutomatically)
	return r.Method == http.MethodPost && !mayBeBackgroundCall
}

// CallerForToken asks the people service who is signed in with a device token. It bypasses the cache.
func (g *Guard) CallerForToken(ctx context.Context, token string) (Caller, error) {
	const isUserAction = false
	caller, _, err := g.identify(ctx, HashSecret(token), isUserAction)
	return caller, err
}

// Callers on shared devices are never cached.
func (g *Guard) cachedCaller(r *http.Request, token string) (Caller, error) {
	tokenHash, now := sha256.Sum256([]byte(token)), g.Now()
	caller, isCached, generation := g.callers.get(tokenHash, now.Add(-callerCacheTTL(r.URL.Path)))
	if isCached {
		return caller, nil
	}

	caller, isPersonalDevice, err := g.identify(r.Context(), tokenHash[:], g.causedByPerson(r))
	if err == nil && isPersonalDevice {
		g.callers.put(tokenHash, caller, now, generation)
	}

	return caller, err
}

// identify asks the people service who is signed in on the device with the given token hash, and whether the device is
// personal (not shared). isUserAction must be false for automatic refreshes, so that they do not keep a shared device
// signed in.
func (g *Guard) identify(
	ctx context.Context, tokenHash []byte, isUserAction bool,
) (caller Caller, isPersonal bool, err error) {
	identity, err := bus.Call(ctx, g.Conn, peoplecall.Identify, &peoplev1.IdentifyRequest{
		Token: tokenHash, Acts: isUserAction,
	})
	if err != nil {
		return Caller{}, false, err
	}

	caller = Caller{
		Device: identity.Device, Account: identity.Account, Administers: identity.Administers,
		Memberships: identity.Memberships, OnlyVouchedFor: identity.LetIn, OnFirstDay: identity.OnFirstDay,
		HoldsCard: identity.HoldsCard, NotesSecrets: identity.NotesSecrets,
	}
	return caller, identity.Personal, nil
}

func (rc *RequestContext) cookieName(name string) string {
	if rc.Secure {
		return hostPrefix + name
	}
	return name
}

// TokenHash returns the hash of the device's token, or nil if the request has none.
func (rc *RequestContext) TokenHash() []byte {
	if rc.Token == "" {
		return nil
	}
	return HashSecret(rc.Token)
}

// SetToken stores the device token in the response cookie. An empty token deletes the cookie. SameSite=Lax keeps users
// signed in when they follow a link from an email, but stops other sites from sending the cookie with a POST.
func (rc *RequestContext) SetToken(token string) {
	rc.Cookie = &http.Cookie{
		Name: rc.cookieName(cookieDevice), Value: token, Path: "/", HttpOnly: true, Secure: rc.Secure,
		SameSite: http.SameSiteLaxMode, MaxAge: int(cookieLifetime / time.Second),
	}
	if token == "" {
		rc.Cookie.MaxAge = -1
	}
}

// RenewToken restarts the lifetime of a known device's cookie, unless the response already sets a cookie.
func (rc *RequestContext) RenewToken() {
	if rc.Cookie == nil && rc.Device != "" && rc.Token != "" {
		rc.SetToken(rc.Token)
	}
}

// SetLoginSecret sets the cookie that ties a single sign-on attempt to this browser. The cookie expires when the
// browser closes.
func (rc *RequestContext) SetLoginSecret(secret string) {
	rc.Cookie = &http.Cookie{
		Name: rc.cookieName(cookieLogin), Value: secret, Path: "/", HttpOnly: true, Secure: rc.Secure,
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

// NewSecret returns a random secret of byteCount bytes, in URL-safe base64 for use in a cookie or a link.
func NewSecret(byteCount int) string {
	secret := make([]byte, byteCount)
	rand.Read(secret) // never fails: the program ends if the system has no randomness
	return base64.RawURLEncoding.EncodeToString(secret)
}

// deviceKind helps people tell their devices apart and has no other effect.
func deviceKind(userAgent string) string {
	contains := func(s string) bool { return strings.Contains(userAgent, s) }
	isAndroidTablet := contains("Android") && !contains("Mobile")
	switch {
	case contains("iPad"), contains("Tablet"), isAndroidTablet:
		return "tablet"
	case contains("Mobi"), contains("iPhone"):
		return "phone"
	case contains("Mozilla/"):
		return "computer"
	}

	return "program"
}
