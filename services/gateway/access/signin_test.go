package access

import (
	"crypto/tls"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/testing/protocmp"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/bus/call/peoplecall"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/reply"
)

// httpRequest takes a line such as "GET /path", and headers such as "Origin: value".
func httpRequest(line string, headers ...string) *http.Request {
	method, path, _ := strings.Cut(line, " ")
	request := &http.Request{Method: method, URL: &url.URL{Path: path}, Host: "tavolo.example.it", Header: http.Header{}}
	for _, header := range headers {
		name, value, _ := strings.Cut(header, ": ")
		request.Header.Add(name, value)
	}
	return request
}

func (g *Guard) signIn(line string, headers ...string) (*RequestContext, error) {
	request := httpRequest(line, headers...)
	visit := g.NewRequestContext(request)
	return visit, g.Authenticate(request, visit)
}

const (
	deviceCookie = "Cookie: tavolo-device=secret"
	ownOrigin    = "Origin: http://tavolo.example.it"
)

// hashOf returns a secret's hash in text format.
func hashOf(secret string) string {
	return `"` + strings.ReplaceAll(fmt.Sprintf(" % x", HashSecret(secret)), " ", `\x`) + `"`
}

func checkCaller(t *testing.T, name string, got, want Caller) {
	t.Helper()
	type everyField Caller // without the method Equal, which cmp would use
	if diff := cmp.Diff(everyField(want), everyField(got), protocmp.Transform()); diff != "" {
		t.Errorf("%s: caller (-want +got):\n%s", name, diff)
	}
}

func TestEncryptedRequestsTrustOnlyHostCookies(t *testing.T) {
	t.Parallel()

	type result struct {
		base, token, login string
		isSecure           bool
	}
	for _, test := range []struct {
		name, publicURL string
		hasTLS          bool
		want            result
	}{
		{"plain HTTP", "", false, result{"http://tavolo.example.it", "a", "b", false}},
		{"TLS", "", true, result{"https://tavolo.example.it", "c", "d", true}},
		{"a proxy with TLS", "https://tavolo.example.it", false, result{"https://tavolo.example.it", "c", "d", true}},
		{"past that proxy", "https://other.example.it", false, result{"https://other.example.it", "a", "b", false}},
		{"a network without TLS", "http://tavolo.example.it", false, result{"http://tavolo.example.it", "a", "b", false}},
	} {
		request := httpRequest("GET /", "Cookie: tavolo-device=a; tavolo-login=b; __Host-tavolo-device=c; __Host-tavolo-login=d")
		if test.hasTLS {
			request.TLS = &tls.ConnectionState{}
		}
		publicURL, _ := ParsePublicURL(test.publicURL)

		visit := (&Guard{PublicURL: publicURL}).NewRequestContext(request)
		if got := (result{visit.Base, visit.UnverifiedToken, visit.LoginSecret, visit.Secure}); got != test.want || visit.Token != "" {
			t.Errorf("%s: got %+v and the token %q, want %+v and no verified token", test.name, got, visit.Token, test.want)
		}
	}
}

func TestAnyCredentialClaimsAnIdentity(t *testing.T) {
	t.Parallel()

	for header, want := range map[string]bool{
		ownOrigin: false, deviceCookie: true, "Authorization: Bearer a": true, "Tavolo-Person: account": true,
	} {
		request := httpRequest("GET /", header)
		request = request.WithContext(NewContext(t.Context(), (&Guard{}).NewRequestContext(request)))
		if got := ClaimsIdentity(request); got != want {
			t.Errorf("ClaimsIdentity with %q = %t, want %t", header, got, want)
		}
	}
}

func TestCookieSignsInWhomThePeopleServiceNames(t *testing.T) {
	guard := newGuard(t)
	var lookups []string
	guard.OnTokenLookup = func(token string, isKnown bool) { lookups = append(lookups, fmt.Sprintf("%s %t", token, isKnown)) }
	people := serve(t, guard, peoplecall.Identify, "")

	for _, test := range []struct {
		identity string
		want     Caller
	}{
		{``, Caller{}},
		{`device: "phone" administers: true`, Caller{Device: "phone", Administers: true}},
		{`device: "phone" let_in: true`, Caller{Device: "phone", OnlyVouchedFor: true}},
		{`device: "phone" holds_card: true`, Caller{Device: "phone", HoldsCard: true}},
		{`device: "phone" notes_secrets: true`, Caller{Device: "phone", NotesSecrets: true}},
		{`device: "phone" account: "account" memberships: {workspace: "dsm" grant: GRANT_READ}`, anEvaluator.caller()},
	} {
		people.answer(test.identity)
		visit, err := guard.signIn("GET /", deviceCookie)
		checkRefusal(t, test.identity, err, "")
		checkCaller(t, test.identity, visit.Caller, test.want)
		people.checkAsked("only the hash leaves the gateway", "token: "+hashOf("secret"))
	}
	if got, want := fmt.Sprint(lookups[:2]), "[secret false secret true]"; got != want {
		t.Errorf("look-ups of an unknown and a known device = %s, want %s", got, want)
	}

	caller, err := guard.CallerForToken(t.Context(), "secret")
	checkRefusal(t, "CallerForToken", err, "")
	checkCaller(t, "CallerForToken", caller, anEvaluator.caller())
	people.checkAsked("CallerForToken is no action", "token: "+hashOf("secret"))

	visit, err := guard.signIn("POST /")
	checkRefusal(t, "no cookie", err, "")
	checkCaller(t, "no cookie", visit.Caller, Caller{})

	people.refuse(failure)
	_, err = guard.signIn("GET /", deviceCookie)
	checkRefusal(t, "a broken service", err, failure)
}

func TestCookieActsOnlyFromItsOwnersPages(t *testing.T) {
	guard := newGuard(t)
	guard.Replies = &reply.Replies{Logger: guard.Logger, Sentence: func(string, string, map[string]string) string { return "" }}
	people := serve(t, guard, peoplecall.Identify, "")

	for _, test := range []struct{ name, account, line, header, want string }{
		{"a read needs no origin", "ada", "GET /", "Accept: */*", ""},
		{"nor does its head", "ada", "HEAD /", "Accept: */*", ""},
		{"a write needs one", "ada", "POST /", "Accept: */*", "gateway/cross-origin"},
		{"a write with an origin", "ada", "POST /", ownOrigin, ""},
		{"a write with its site", "ada", "POST /", "Sec-Fetch-Site: same-origin", ""},
		{"her own page", "ada", "GET /", "Tavolo-Person: ada", ""},
		{"the page of the person before her", "ada", "GET /", "Tavolo-Person: bea", "account/other-person"},
		{"a signed-out device is left to the method", "", "GET /", "Tavolo-Person: bea", ""},
	} {
		people.answer(fmt.Sprintf(`device: "tablet" account: %q`, test.account))
		request, response := httpRequest(test.line, deviceCookie, test.header), httptest.NewRecorder()
		request = request.WithContext(NewContext(t.Context(), guard.NewRequestContext(request)))

		isServed := false
		guard.Authenticated(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			isServed = CallerFrom(r.Context()).Account == test.account
		})).ServeHTTP(response, request)

		if got := response.Header().Get(reply.HeaderCode); got != test.want || isServed != (test.want == "") {
			t.Errorf("%s: refusal = %q, served = %t; want the refusal %q", test.name, got, isServed, test.want)
		}
	}
}

// A shared device signs its person out after 30 idle minutes.
func TestOnlyAPersonsActionKeepsADeviceAwake(t *testing.T) {
	guard := newGuard(t)
	command := plantedMethod(t, nil)
	query := apiv1.File_tavolo_api_v1_services_proto.Services().ByName("InitiativeService").Methods().ByName("GetInitiative")
	guard.Methods = map[string]*Method{
		"/command": {Descriptor: command}, "/query": {Descriptor: query},
		"/automatic": {Descriptor: command, Rules: Rules{CalledAutomatically: true}},
	}
	people := serve(t, guard, peoplecall.Identify, `device: "tablet"`)

	for line, acts := range map[string]bool{
		"POST /command": true, "POST /form": true, "POST /query": false, "POST /automatic": false, "GET /page": false,
	} {
		_, err := guard.signIn(line, deviceCookie, ownOrigin)
		checkRefusal(t, line, err, "")
		people.checkAsked(line, fmt.Sprintf("token: %s acts: %t", hashOf("secret"), acts))
	}
}

func TestWithdrawnRightEndsWithinASecond(t *testing.T) {
	people := serve(t, newGuard(t), peoplecall.Identify, "")
	const personal, page = `account: "ada" personal: true`, "GET /page"

	for _, test := range []struct {
		name, identity, line, cookie string
		after                        time.Duration
		isAnnounced, isRemembered    bool
	}{
		{name: "within one page load", identity: personal, line: page, after: 999 * time.Millisecond, isRemembered: true},
		{name: "after a second", identity: personal, line: page, after: time.Second},
		{name: "after an announcement", identity: personal, line: page, isAnnounced: true},
		{name: "on a shared device", identity: `account: "ada"`, line: page},
		{name: "for another device", identity: personal, line: page, cookie: "2"},
		{
			name: "for a ballot, which the ledger checks", identity: personal, line: "GET " + apipath.DecisionServiceCastBallots,
			after: 59 * time.Second, isRemembered: true,
		},
		{name: "for a ballot, after a minute", identity: personal, line: "GET " + apipath.DecisionServiceCastBallots, after: time.Minute},
	} {
		guard := newGuard(t)
		people.answer(test.identity)
		for _, cookie := range []string{deviceCookie, deviceCookie + "-of-a-neighbour"} {
			_, err := guard.signIn(page, cookie)
			checkRefusal(t, test.name, err, "")
		}

		people.answer("")
		guard.setClock(test.after)
		if test.isAnnounced {
			guard.ForgetCallers()
		}
		if visit, err := guard.signIn(test.line, deviceCookie+test.cookie); err != nil || (visit.Account == "ada") != test.isRemembered {
			t.Errorf("%s: account = %q, %v; want it remembered: %t", test.name, visit.Account, err, test.isRemembered)
		}
	}
}

func TestAnswerOlderThanAWithdrawalIsNotCached(t *testing.T) {
	t.Parallel()

	guard, device, cutoff := &Guard{}, [32]byte{1}, noon.Add(-time.Second)
	_, _, generation := guard.callers.get(device, cutoff)
	guard.ForgetCallers()
	guard.callers.put(device, aFacilitator.caller(), noon, generation)

	if caller, isCached, _ := guard.callers.get(device, cutoff); isCached {
		t.Errorf("cached caller = %+v, want none", caller)
	}
}

func TestCacheOfCallersHasALimit(t *testing.T) {
	t.Parallel()

	var cache callerCache
	for i := range maxCachedCallers + 1 {
		cache.put([32]byte{byte(i), byte(i >> 8)}, Caller{}, noon, 0)
	}
	if got := len(cache.byToken); got > maxCachedCallers {
		t.Errorf("the cache has %d callers, want at most %d", got, maxCachedCallers)
	}
}

func TestBearerTokenAllowsOneThing(t *testing.T) {
	guard := newGuard(t)
	guard.OperatorToken = "operator"
	guard.Methods = map[string]*Method{
		"/figures":  {Rules: Rules{TokenRight: apiv1.TokenRight_TOKEN_RIGHT_FIGURES}},
		"/import":   {Rules: Rules{TokenRight: apiv1.TokenRight_TOKEN_RIGHT_MINUTES}},
		"/webhooks": {Rules: Rules{AllowsSubscriber: true}},
		"/people":   {},
	}
	people := serve(t, guard, peoplecall.IdentifyToken, "")
	feeds := serve(t, guard, feedcall.Pull, `subscription: "ours"`)

	const figures, minutes = `right: TOKEN_RIGHT_FIGURES`, `right: TOKEN_RIGHT_MINUTES initiative: "orari"`
	const program, notAllowed, unknown = "Bearer tavolo_a", "token/not-allowed", "account/token-unknown"
	for _, test := range []struct {
		name, authorization, right, path string
		want                             Caller
		refusal                          string
	}{
		{"figures", program, figures, "/figures", aFiguresToken.caller(), ""},
		{"its department's signed file", program, figures, "/v1/workspaces/dsm/figures.txt", aFiguresToken.caller(), ""},
		{"another department's signed file", program, figures, "/v1/workspaces/sud/figures.txt", Caller{}, notAllowed},
		{"an import with a token for figures", program, figures, "/import", Caller{}, notAllowed},
		{"a method for people", program, figures, "/people", Caller{}, notAllowed},
		{"a page", program, figures, "/w/dsm", Caller{}, notAllowed},
		{"an import", program, minutes, "/import", tokenWith(apiv1.TokenRight_TOKEN_RIGHT_MINUTES, ourGroup, mayFacilitate), ""},
		{"figures with a token for minutes", program, minutes, "/figures", Caller{}, notAllowed},
		{"the signed file with a token for minutes", program, minutes, "/v1/workspaces/dsm/figures.txt", Caller{}, notAllowed},
		{"figures with a token for feeds", program, `right: TOKEN_RIGHT_FEEDS`, "/figures", Caller{}, notAllowed},
		{"a token without a right", program, ``, "/people", Caller{}, notAllowed},
		{"a program's token without the scheme", "tavolo_a", figures, "/figures", Caller{}, unknown},
		{"the operator", "Bearer operator", ``, "/people", theOperator.caller(), ""},
		{"the operator at the webhooks", "Bearer operator", ``, "/webhooks", theOperator.caller(), ""},
		{"the operator's token without the scheme", "operator", ``, "/people", Caller{}, unknown},
		{"an association at its webhooks", "Bearer feed", ``, "/webhooks", anAssociation.caller(), ""},
		{"an association's token without the scheme", "feed", ``, "/webhooks", Caller{}, unknown},
		{"an association at another method", "Bearer feed", ``, "/people", Caller{}, unknown},
		{"an association at a page", "Bearer feed", ``, "/w/dsm", Caller{}, unknown},
	} {
		people.answer(`id: "token" workspace: "dsm" ` + test.right)
		visit, err := guard.signIn("POST "+test.path, "Authorization: "+test.authorization, deviceCookie)
		checkRefusal(t, test.name, err, test.refusal)
		checkCaller(t, test.name, visit.Caller, test.want)
	}
	feeds.checkAsked("an association", fmt.Sprintf("token: %s after: %d limit: 1", hashOf("feed"), AfterAllEntries))

	people.refuse("token/withdrawn")
	_, err := guard.signIn("POST /figures", "Authorization: "+program)
	checkRefusal(t, "a withdrawn token", err, "token/withdrawn")
	people.checkAsked("a program", "secret: "+hashOf("tavolo_a"))

	for fromFeeds, want := range map[string]string{"feeds/token-unknown": unknown, failure: failure} {
		feeds.refuse(fromFeeds)
		_, err = guard.signIn("POST /webhooks", "Authorization: Bearer feed")
		checkRefusal(t, fromFeeds, err, want)
	}

	guard.OperatorToken = ""
	_, err = guard.signIn("POST /people", "Authorization: Bearer ")
	checkRefusal(t, "an empty token where the operator has none", err, unknown)
}

func TestRenewalTouchesOnlyAKnownDevicesCookie(t *testing.T) {
	t.Parallel()

	phone := Caller{Device: "phone"}
	for name, test := range map[string]struct {
		visit RequestContext
		want  string
	}{
		"a known device":    {RequestContext{Caller: phone, Token: "a"}, "tavolo-device=a; Path=/; Max-Age=34560000; HttpOnly; SameSite=Lax"},
		"an unknown device": {RequestContext{Token: "a"}, ""},
		"no token":          {RequestContext{Caller: phone}, ""},
		"a sign-out stays":  {RequestContext{Caller: phone, Token: "a", Cookie: &http.Cookie{Name: "ended"}}, "ended="},
	} {
		if test.visit.RenewToken(); test.visit.Cookie.String() != test.want {
			t.Errorf("%s: cookie = %q, want %q", name, test.visit.Cookie, test.want)
		}
	}
}

func TestLoginCookieStaysInOneBrowserSession(t *testing.T) {
	t.Parallel()

	visit := &RequestContext{Secure: true}
	visit.SetLoginSecret("a")
	if got, want := visit.Cookie.String(), "__Host-tavolo-login=a; Path=/; HttpOnly; Secure; SameSite=Strict"; got != want {
		t.Errorf("cookie = %q, want %q", got, want)
	}
}

func TestOnlyAVerifiedTokenHasAHash(t *testing.T) {
	t.Parallel()

	const sha256OfABC = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"
	for token, want := range map[string]string{"": "", "abc": sha256OfABC} {
		if got := fmt.Sprintf("%x", (&RequestContext{Token: token, UnverifiedToken: "other"}).TokenHash()); got != want {
			t.Errorf("hash of the token %q = %q, want %q", token, got, want)
		}
	}
}
