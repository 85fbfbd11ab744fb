package site

import (
	"cmp"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/site/doc"
)

// ShowProblem shows a form again, with the reason why it was not accepted.
type ShowProblem func(status int, problem string) error

// StatusOfRefusal makes Explain answer with the status that belongs to the code of the refusal.
const StatusOfRefusal = 0

// NotPermitted returns the refusal for a caller who may not send a command.
func NotPermitted(command proto.Message) error {
	return decider.Refuse("gateway/not-permitted", "method", string(proto.MessageName(command).Name()))
}

// Refusal returns the refusal with which the gateway answers an error.
func (r *Request) Refusal(err error) *decider.Refusal { return r.Replies.RefusalFor(r.Context(), err) }

// IsTemporary reports whether the request may succeed when it is sent again.
func (r *Request) IsTemporary(err error) bool { return reply.IsTemporary(r.Refusal(err).Code) }

// Announce sets the code of a refusal as a response header, and returns the refusal's sentence for the reader.
func (r *Request) Announce(refusal *decider.Refusal) string {
	r.Writer.Header().Set(reply.HeaderCode, refusal.Code)
	return r.Replies.SentenceFor(refusal, string(r.Locale()))
}

// Explain calls show with the sentence of a refusal. A temporary error is not the input's fault, so it is returned.
func (r *Request) Explain(err error, status int, show ShowProblem) error {
	refusal := r.Refusal(err)
	if reply.IsTemporary(refusal.Code) {
		return refusal
	}
	return show(cmp.Or(status, reply.Status(refusal.Code)), r.Announce(refusal))
}

// OfferRetry answers a temporary refusal with a page that sends the same form again.
func (r *Request) OfferRetry(refusal *decider.Refusal, page doc.Page) error {
	r.Writer.Header().Set(reply.HeaderCode, refusal.Code)
	r.Writer.Header().Set("Retry-After", "5")
	return r.Show(reply.Status(refusal.Code), page)
}

// RefuseAsPage shows a refusal as a page of its own.
func (r *Request) RefuseAsPage(err error) {
	refusal := r.Refusal(err)
	if r.Show(reply.Status(refusal.Code), doc.Problem(r.Locale(), r.Announce(refusal))) != nil {
		r.Replies.Refuse(r.Writer, r.Request, err)
	}
}
