// Package notify sends notices about their groups to members who have subscribed, by e-mail or as browser
// notifications. The notices do not name the topic. The package also invites organisations to questionnaires.
//
//	/me ──News──► a channel (encrypted address) ──e-mail with a link──► confirmed
//	views ──► current notices ──► those not sent yet ──► one message ──► marked as sent
//
// Each notice is sent once on each channel, even if the program is killed: it is marked as sent on disk just before the
// last bytes of the message leave. If the server then rejects the message, the mark is removed and the notice is sent
// later. If the outcome is unknown, the notice is not sent again.
package notify

import (
	"context"
	"net/url"
	"slices"
	"strings"
	"time"

	"golang.org/x/time/rate"
	"google.golang.org/protobuf/proto"

	"tavolo/internal/call"
	"tavolo/internal/call/peoplecall"
	"tavolo/pkg/bus"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/erasure"
)

// Options configure a Notifier.
type Options struct {
	// Mail is the server for e-mail. Nil disables e-mail.
	Mail *Mail
	// PublicURL is the base address of links, without a final slash.
	PublicURL string
	// Loopback allows push endpoints and mail domains that point to this machine.
	Loopback bool
	// Proxy is the outbound HTTP proxy for browser notifications, or nil.
	Proxy *url.URL
	// Interval is the time between two checks for new notices. The backoff after a failure is a multiple of it.
	Interval time.Duration
}

// Notifier sends notices to members (News) and questionnaire invitations to organisations (Surveys). Its owner must
// call their Send methods periodically, and whenever their Wake channel receives a signal.
type Notifier struct {
	News    *News
	Surveys *Surveys

	channels *channels
}

// Open returns a Notifier. It also creates the signing key for browser notifications if the key is missing.
func Open(ctx context.Context, db *accountdb.DB, eraser *erasure.Eraser, o Options) (*Notifier, error) {
	messages := messageBuilder{publicURL: o.PublicURL, keys: db.Keys}
	news := &News{
		Wake: make(Signal, 1), db: db, eraser: eraser, mail: o.Mail, messages: messages,
		deliveries: newDeliveryLog(o.Interval),
	}
	surveys := &Surveys{
		Wake: make(Signal, 1), db: db, mail: o.Mail, messages: messages, deliveries: newDeliveryLog(o.Interval),
	}

	if strings.HasPrefix(o.PublicURL, "https://") || o.Loopback { // browsers offer notifications only on https pages
		var err error
		if news.push, err = openPusher(ctx, db, o); err != nil {
			return nil, err
		}
	}

	channels := &channels{db: db, news: news, loopback: o.Loopback, limiters: map[string]*rate.Limiter{}}
	return &Notifier{News: news, Surveys: surveys, channels: channels}, nil
}

// Close closes idle connections to push services.
func (n *Notifier) Close() {
	if n.News.push != nil {
		n.News.push.client.CloseIdleConnections()
	}
}

// Endpoints returns the handlers of this package.
func (n *Notifier) Endpoints() []bus.Endpoint {
	return []bus.Endpoint{
		bus.Handle(peoplecall.News, n.channels.update),
		bus.Handle(peoplecall.NewsLink, n.followLink),
		bus.Handle(peoplecall.InviteOrganisations, n.Surveys.invite),
	}
}

// followLink handles a confirm or unsubscribe link from an e-mail to a person or an organisation. It returns the
// resulting state of the subscription, which is empty for an invalid token.
func (n *Notifier) followLink(ctx context.Context, req *peoplev1.NewsLinkRequest) (*peoplev1.NewsLinkResponse, error) {
	recipientID, ok := n.News.messages.parseToken(req.Token)
	if !ok {
		return &peoplev1.NewsLinkResponse{}, nil
	}

	resp, err := n.channels.followLink(ctx, recipientID, req)
	if err != nil || resp.Known { // the id belongs to a member's channel
		return resp, err
	}

	// The id may belong to an organisation, which needs no separate confirmation.
	subscribed, err := n.Surveys.followLink(ctx, recipientID, req.Stop)
	return &peoplev1.NewsLinkResponse{Known: subscribed, Confirmed: subscribed}, err
}

// MailStatus returns the delivery status of e-mail, combined for notices and survey invitations.
func (n *Notifier) MailStatus() Deliveries {
	news, surveys := n.News.deliveries.mailStatus(), n.Surveys.deliveries.mailStatus()
	return Deliveries{
		Sent:           slices.MaxFunc([]time.Time{news.Sent, surveys.Sent}, time.Time.Compare),
		Failed:         slices.MaxFunc([]time.Time{news.Failed, surveys.Failed}, time.Time.Compare),
		RejectionCodes: max(news.RejectionCodes, surveys.RejectionCodes), // any non-empty string will do
	}
}

// PushStatus returns the status of browser notifications.
func (n *Notifier) PushStatus() Deliveries { return n.News.deliveries.pushStatus() }

// Signal is a channel that wakes a background job before its next regular run.
type Signal chan struct{}

// send signals without blocking. If a signal is already pending, it does nothing.
func (s Signal) send() {
	select {
	case s <- struct{}{}:
	default:
	}
}

// callViews sends a query to the views service, with a new correlation id.
func callViews[Req, Resp proto.Message](
	ctx context.Context, db *accountdb.DB, method call.Method[Req, Resp], req Req,
) (Resp, error) {
	return bus.Call(bus.WithCorrelation(ctx, accountdb.NewID()), db.Bus, method, req)
}
