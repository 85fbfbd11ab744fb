package notify

import (
	"context"
	"errors"
	"time"

	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

func (n *Notifier) mailAvailable(
	context.Context, *peoplev1.MailAvailableRequest,
) (*peoplev1.MailAvailableResponse, error) {
	if n.Notices.mail == nil {
		return &peoplev1.MailAvailableResponse{}, nil
	}

	status := n.Notices.mail.Status()
	return &peoplev1.MailAvailableResponse{
		Available: true, SentAt: optionalTimestamp(status.Sent), FailedAt: optionalTimestamp(status.Failed),
		RejectionCodes: status.RejectionCodes, UnknownRecipients: uint32(status.UnknownRecipients),
		RefusedRecipients: uint32(status.RefusedRecipients), RecipientCodes: status.RecipientCodes,
	}, nil
}

func optionalTimestamp(t time.Time) *timestamppb.Timestamp {
	if t.IsZero() {
		return nil
	}
	return timestamppb.New(t)
}

// sendMail offers a message of another service to the queue.
func (n *Notifier) sendMail(ctx context.Context, req *peoplev1.SendMailRequest) (*peoplev1.SendMailResponse, error) {
	mail := n.Notices.mail
	if mail == nil {
		return nil, decider.Refuse("account/news-unavailable")
	}

	content := message{title: req.Subject, text: req.Text, html: req.Html, unsubscribeURL: req.UnsubscribeUrl}
	result, err := mail.queue.attempt(req.Key, req.To, func() (outcome, error) {
		return mail.send(ctx, req.To, content, func() error { return nil })
	})
	if err != nil && !errors.Is(err, errPausing) {
		n.Notices.db.Log.Warn("people: failed to send an e-mail to a follower", "error", err)
	}

	if result == retryLater {
		return &peoplev1.SendMailResponse{RetryAfter: durationpb.New(mail.queue.remainingPause(req.Key))}, nil
	}
	return &peoplev1.SendMailResponse{RecipientUnknown: result == recipientUnknown}, nil
}
