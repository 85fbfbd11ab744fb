package notify_test

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/ecdh"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"encoding/base64"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/services/people/internal/peopletest"
)

// browser is a stand-in for a browser and its push service.
type browser struct {
	key    *ecdh.PrivateKey
	secret []byte

	serviceURL string
	status     atomic.Int32 // with which the push service responds
	pushes     chan push
}

// push is a request to the push service.
type push struct {
	path   string
	header http.Header
	body   []byte
}

func startWithBrowser(t *testing.T) (f *fixture, ada Person, b *browser) {
	b = &browser{key: OK(ecdh.P256().GenerateKey(rand.Reader))(t), secret: make([]byte, 16), pushes: make(chan push, 1_000)}
	_, _ = rand.Read(b.secret)
	b.status.Store(http.StatusCreated)

	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		w.WriteHeader(int(b.status.Load()))
		b.pushes <- push{r.URL.Path, r.Header, body}
	}))
	t.Cleanup(service.Close)
	b.serviceURL = service.URL

	f = newFixture(t)
	return f, f.serveGroup(serviceOptions("")), b
}

func (b *browser) subscription(path, worker string) *apiv1.PushBrowser {
	return &apiv1.PushBrowser{
		Endpoint: b.serviceURL + path, Worker: worker,
		P256Dh: base64.RawURLEncoding.EncodeToString(b.key.PublicKey().Bytes()),
		Auth:   base64.RawURLEncoding.EncodeToString(b.secret),
	}
}

// decrypt decrypts a message according to RFC 8291.
func (b *browser) decrypt(t testing.TB, body []byte) string {
	t.Helper()
	derive := func(secret, salt []byte, info string, length int) []byte {
		return OK(hkdf.Key(sha256.New, secret, salt, info, length))(t)
	}

	salt, senderKey, ciphertext := body[:16], body[21:86], body[86:]
	shared := OK(b.key.ECDH(OK(ecdh.P256().NewPublicKey(senderKey))(t)))(t)
	material := derive(shared, b.secret, "WebPush: info\x00"+string(b.key.PublicKey().Bytes())+string(senderKey), 32)

	block := OK(aes.NewCipher(derive(material, salt, "Content-Encoding: aes128gcm\x00", 16)))(t)
	nonce := derive(material, salt, "Content-Encoding: nonce\x00", 12)
	padded := OK(OK(cipher.NewGCM(block))(t).Open(nil, nonce, ciphertext, nil))(t)

	return string(bytes.TrimRight(padded, "\x00\x02"))
}

func TestBrowserNotificationIsEncrypted(t *testing.T) {
	t.Parallel()
	f, ada, browser := startWithBrowser(t)
	good := browser.subscription("/push/1", "")

	for _, bad := range []*apiv1.PushBrowser{
		{Endpoint: "file:///etc/passwd", P256Dh: good.P256Dh, Auth: good.Auth},
		{Endpoint: good.Endpoint, P256Dh: good.Auth, Auth: good.Auth},
		{Endpoint: good.Endpoint, P256Dh: good.P256Dh},
	} {
		WantCode(t, ErrorOf(f.subscribe(ada, &apiv1.AskForNewsRequest{Browser: bad})), "account/browser-malformed")
	}

	view := OK(f.subscribe(ada, &apiv1.AskForNewsRequest{Browser: good, Language: "it"}))(t)
	WantEqual(t, "the browser waits for confirmation", WantLen(t, "channels", view.Ways, 1)[0].Waits, false)
	WantEqual(t, "e-mail is available", view.Mail, false)
	WantDifferent(t, "push key", view.PushKey, "")

	f.waitForNextCheck()
	f.initiative.Store(viewWithNews(ada))
	push := <-browser.pushes
	WantEqual(t, "notification", browser.decrypt(t, push.body),
		`{"body":"Hai 5 novità da leggere.","page":"/","title":"C'è una novità"}`)
	WantEqual(t, "bytes with padding", len(push.body), 2048)
	WantEqual(t, "Content-Encoding", push.header.Get("Content-Encoding"), "aes128gcm")
	scheme, credentials, _ := strings.Cut(push.header.Get("Authorization"), " ")
	WantEqual(t, "scheme of Authorization", scheme, "vapid")
	WantContains(t, "Authorization", credentials, view.PushKey)

	f.waitForNextCheck()
	WantEqual(t, "further notifications", len(browser.pushes), 0)

	browser.status.Store(http.StatusGone) // the browser has unsubscribed
	moved := viewWithNews(ada)
	moved.Sessions[1].StartsAt = inHours(1)
	f.initiative.Store(moved)
	f.waitUntil("the browser is deleted", func() bool { return len(f.channels(ada)) == 0 })
}

func TestNews_IsSentAgainAfterAFailedHandshake(t *testing.T) {
	t.Parallel()
	f, ada, browser := startWithBrowser(t)

	var handshakes atomic.Int32
	untrusted := httptest.NewUnstartedServer(nil)
	untrusted.TLS = &tls.Config{GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) {
		handshakes.Add(1)
		return nil, nil
	}}
	untrusted.StartTLS()
	t.Cleanup(untrusted.Close)
	browser.serviceURL = untrusted.URL

	OK(f.subscribe(ada, &apiv1.AskForNewsRequest{Browser: browser.subscription("/1", "")}))(t)
	f.waitForNextCheck()

	f.initiative.Store(viewWithNews(ada))
	f.waitUntil("the notice is tried a second time", func() bool { return handshakes.Load() >= 2 })
}

func TestNews_KeepsBrowserWhenKeyIsRefused(t *testing.T) {
	t.Parallel()
	f, ada, browser := startWithBrowser(t)
	browser.status.Store(http.StatusForbidden)
	OK(f.subscribe(ada, &apiv1.AskForNewsRequest{Browser: browser.subscription("/1", "")}))(t)
	f.waitForNextCheck()

	f.initiative.Store(viewWithNews(ada))
	f.waitUntil("the push service has refused repeatedly", func() bool { return len(browser.pushes) >= tooManyRefusals })
	WantLen(t, "channels", f.channels(ada), 1)
	WantEqual(t, "refusal in the status", f.Service.PushStatus().RejectionCodes, "403")

	browser.status.Store(http.StatusCreated)
	f.waitUntil("the status shows a delivery", func() bool {
		status := f.Service.PushStatus()
		return status.RejectionCodes == "" && !status.Sent.IsZero()
	})
}

// When a browser renews its subscription by itself, its service worker reports the new one.
func TestNews_FollowsABrowserThatRenewsItsSubscription(t *testing.T) {
	t.Parallel()
	f, ada, browser := startWithBrowser(t)
	bruno, worker := f.Join("link", "Bruno"), NewID()
	channels := OK(f.subscribe(ada, &apiv1.AskForNewsRequest{Browser: browser.subscription("/1", worker)}))(t).Ways
	WantLen(t, "channels", channels, 1)

	for _, c := range []struct {
		person               Person
		path, worker, renews string
		want                 []*apiv1.NewsWay
	}{
		{ada, "/2", worker, worker, channels},                // Firefox does not name the earlier subscription
		{ada, "/3", "", browser.serviceURL + "/2", channels}, // the worker of an earlier version has no id
		{ada, "/4", "", NewID(), channels},                   // she ended the notifications in that browser
		{bruno, "/5", worker, worker, nil},                   // he has signed in there since
	} {
		form := &apiv1.AskForNewsRequest{Browser: browser.subscription(c.path, c.worker), Renews: c.renews}
		WantEqual(t, "channels after renewing to "+c.path, OK(f.subscribe(c.person, form))(t).Ways, c.want)
	}

	f.waitForNextCheck()
	f.initiative.Store(viewWithNews(ada))
	WantEqual(t, "path of the notification", (<-browser.pushes).path, "/3")
}
