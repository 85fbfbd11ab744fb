// Package notify sends notices about their groups to members who have subscribed, by e-mail or as browser
// notifications. The notices do not name the topic. The package also invites organisations to questionnaires,
// and sends the e-mail of other services. All e-mail passes through one queue (queue.go).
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
	"strings"
	"time"

	"golang.org/x/time/rate"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/ops/outgoing"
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
	// AllowLoopback permits sending notifications to localhost. It is for tests only.
	AllowLoopback bool
	// Proxy is the outbound HTTP proxy for browser notifications, or nil.
	Proxy *url.URL
	// Hold stops browser notifications. Mail has a hold of its own, because others send e-mail with it too.
	Hold outgoing.Hold
	// Interval is the time between two checks for new notices. The backoff after a failure is a multiple of it.
	Interval time.Duration
}

// Notifier sends notices to members (Notices) and questionnaire invitations to organisations (Surveys). Its owner must
// call their Send methods periodically, and whenever their Wake channel receives a signal.
type Notifier struct {
	Notices *NoticeSender
	Surveys *SurveyMailer

	channels *channels
}

// Open returns a Notifier. It also creates the signing key for browser notifications if the key is missing.
func Open(ctx context.Context, db *accountdb.DB, eraser *erasure.Eraser, o Options) (*Notifier, error) {
	messages := messageBuilder{publicURL: o.PublicURL, keys: db.Keys}
	noticeSender := &NoticeSender{Wake: make(Signal, 1), db: db, eraser: eraser, mail: o.Mail, messages: messages}
	surveyMailer := &SurveyMailer{Wake: make(Signal, 1), db: db, mail: o.Mail, mailBuilder: messages}

	noticeSender.pushQueue.reset(o.Interval)
	if o.Mail != nil {
		o.Mail.queue.reset(o.Interval)
	}

	if strings.HasPrefix(o.PublicURL, "https://") || o.AllowLoopback { // browsers offer push only on https pages
		var err error
		if noticeSender.push, err = openPusher(ctx, db, o); err != nil {
			return nil, err
		}
	}

	channels := &channels{db: db, sender: noticeSender, loopback: o.AllowLoopback, limiters: map[string]*rate.Limiter{}}
	return &Notifier{Notices: noticeSender, Surveys: surveyMailer, channels: channels}, nil
}

// Close closes idle connections to push services.
func (n *Notifier) Close() {
	if n.Notices.push != nil {
		n.Notices.push.client.CloseIdleConnections()
	}
}

// Endpoints returns the handlers of this package.
func (n *Notifier) Endpoints() []bus.Endpoint {
	return []bus.Endpoint{
		bus.Handle(peoplecall.News, n.channels.update),
		bus.Handle(peoplecall.NewsLink, n.followLink),
		bus.Handle(peoplecall.MailAvailable, n.mailAvailable),
		bus.Handle(peoplecall.SendMail, n.sendMail),
		bus.Handle(peoplecall.InviteOrganisations, n.Surveys.invite),
	}
}

// followLink handles a confirm or unsubscribe link from an e-mail to a person or an organisation. It returns the
// resulting state of the subscription, which is empty for an invalid token.
func (n *Notifier) followLink(ctx context.Context, req *peoplev1.NewsLinkRequest) (*peoplev1.NewsLinkResponse, error) {
	recipientID, ok := n.Notices.messages.parseToken(req.Token)
	if !ok {
		return &peoplev1.NewsLinkResponse{}, nil
	}

	resp, err := n.channels.followLink(ctx, recipientID, req)
	if err != nil || resp.Known { // the id belongs to a member's channel
		return resp, err
	}

	// Otherwise the link may be an organisation's. Unsubscribe it if req.Stop is set, and check its subscription.
	isStillSubscribed, err := n.Surveys.checkOrEndSubscription(ctx, recipientID, req.Stop)
	return &peoplev1.NewsLinkResponse{Known: isStillSubscribed, Confirmed: isStillSubscribed}, err
}

// PushStatus returns the status of browser notifications.
func (n *Notifier) PushStatus() Deliveries { return n.Notices.pushQueue.status() }

// Signal is a channel that wakes a background job before its next regular run.
type Signal chan struct{}

func (s Signal) send() {
	select {
	case s <- struct{}{}:
	default:
	}
}

func callViews[Req, Resp proto.Message](
	ctx context.Context, db *accountdb.DB, method call.Method[Req, Resp], req Req,
) (Resp, error) {
	return bus.Call(bus.WithCorrelation(ctx, accountdb.NewID()), db.Bus, method, req)
}
