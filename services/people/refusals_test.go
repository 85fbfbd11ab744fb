package people_test

// In these tests a server refuses messages because of the sender, not because of the recipients.

import (
	"crypto/ecdh"
	"crypto/rand"
	"encoding/base64"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"
	"time"

	"github.com/emersion/go-smtp"

	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people"
)

// tooManyRefusals is more consecutive refusals than an unknown address survives.
const tooManyRefusals = 7

func TestNews_KeepsAddressWhenSenderIsRefused(t *testing.T) {
	t.Parallel()

	g := openCircle(t)
	g.serve(people.Options{Mail: g.mail()})
	ada, participant := g.addPerson("Ada")
	must[*apiv1.NewsView](t)(g.news(ada, &apiv1.AskForNewsRequest{Mail: "ada@posta.example.it"}, ""))
	g.until("a letter asks whether the address is right", func() bool { return len(g.post.all()) == 1 })
	_, text := g.post.all()[0].words(t)
	must[*peoplev1.NewsLinkResponse](t)(ask[peoplev1.NewsLinkResponse](g.testService, "news_link",
		&peoplev1.NewsLinkRequest{Token: aLink.FindStringSubmatch(text)[1], Confirm: true}))
	g.waitForNextCheck()

	var tries atomic.Int32

	sender := func(answer func() error) {
		g.post.mu.Lock()
		defer g.post.mu.Unlock()
		g.post.sender = answer
	}

	sender(func() error {
		tries.Add(1)
		return &smtp.SMTPError{Code: 553, EnhancedCode: smtp.EnhancedCode{5, 7, 1}, Message: "not your address"}
	})

	g.setView(viewWithNews(time.Now(), participant))
	g.until("the server refuses the sender again and again", func() bool { return tries.Load() >= tooManyRefusals })

	if v := must[*apiv1.NewsView](t)(g.news(ada, nil, "")); len(v.Ways) != 1 || v.Ways[0].Waits {
		t.Fatalf("the confirmed address is gone: %v", v.Ways)
	}
	if d := g.service.Letters(); d.Answer != "553 5.7.1" || d.Failed.IsZero() {
		t.Errorf("the operator reads %+v", d)
	}

	sender(nil)
	g.until("the letter arrives once the server takes the sender", func() bool { return len(g.post.all()) == 2 })
	g.until("the operator reads that letters go out", func() bool { return g.service.Letters().Answer == "" })
}

func TestNews_KeepsBrowserWhenKeyIsRefused(t *testing.T) {
	t.Parallel()

	g := openCircle(t)
	g.serve(people.Options{})
	ada, participant := g.addPerson("Ada")
	var status, tries atomic.Int32
	status.Store(http.StatusForbidden)

	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		tries.Add(1)
		w.WriteHeader(int(status.Load()))
	}))
	defer service.Close()

	key := must[*ecdh.PrivateKey](t)(ecdh.P256().GenerateKey(rand.Reader))
	must[*apiv1.NewsView](t)(g.news(ada, &apiv1.AskForNewsRequest{Browser: &apiv1.PushBrowser{Endpoint: service.URL + "/1",
		P256Dh: base64.RawURLEncoding.EncodeToString(key.PublicKey().Bytes()),
		Auth:   base64.RawURLEncoding.EncodeToString(make([]byte, 16))}}, ""))
	g.waitForNextCheck()
	g.setView(viewWithNews(time.Now(), participant))
	g.until("the service refuses again and again", func() bool { return tries.Load() >= tooManyRefusals })

	if v := must[*apiv1.NewsView](t)(g.news(ada, nil, "")); len(v.Ways) != 1 {
		t.Fatal("the browser is gone")
	}
	if d := g.service.Pushes(); d.Answer != "403" {
		t.Errorf("the operator reads %+v", d)
	}

	status.Store(http.StatusCreated)
	g.until("the notice arrives", func() bool { d := g.service.Pushes(); return d.Answer == "" && !d.Sent.IsZero() })
}

// When a browser renews its subscription by itself, its service worker reports the new one.
func TestNews_FollowsABrowserThatRenewsItsSubscription(t *testing.T) {
	t.Parallel()

	g := openCircle(t)
	g.serve(people.Options{})
	ada, participant := g.addPerson("Ada")
	bruno, _ := g.addPerson("Bruno")
	reached := make(chan string, 9)

	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		reached <- r.URL.Path
		w.WriteHeader(http.StatusCreated)
	}))
	defer service.Close()

	key := must[*ecdh.PrivateKey](t)(ecdh.P256().GenerateKey(rand.Reader))
	at := func(path, worker string) *apiv1.PushBrowser {
		return &apiv1.PushBrowser{Endpoint: service.URL + path,
			P256Dh: base64.RawURLEncoding.EncodeToString(key.PublicKey().Bytes()),
			Auth:   base64.RawURLEncoding.EncodeToString(make([]byte, 16)), Worker: worker}
	}

	one, other := newID(), newID()
	before := must[*apiv1.NewsView](t)(g.news(ada, &apiv1.AskForNewsRequest{Browser: at("/1", one)}, "")).Ways
	for _, c := range []struct {
		account, path, renews string
		ways                  int
	}{
		{ada, "/2", one, 1},                // Firefox does not name the earlier subscription
		{ada, "/3", service.URL + "/2", 1}, // the worker of an earlier version has no id
		{ada, "/4", other, 1},              // she ended the notifications in that browser
		{bruno, "/5", one, 0},              // he has signed in there since
	} {
		worker := c.renews
		if worker != one {
			worker = ""
		}
		v := must[*apiv1.NewsView](t)(g.news(
			c.account, &apiv1.AskForNewsRequest{Browser: at(c.path, worker), Renews: c.renews}, "",
		))
		if len(v.Ways) != c.ways || c.ways > 0 && v.Ways[0].Id != before[0].Id {
			t.Errorf("%s: %v", c.path, v.Ways)
		}
	}

	g.waitForNextCheck()
	g.setView(viewWithNews(time.Now(), participant))

	if path := <-reached; path != "/3" {
		t.Errorf("the notice goes to %s", path)
	}
}
