package site

import (
	"cmp"
	"net/http"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/doc"
	"tavolo/services/gateway/reply"
)

// ShowProblem renders a form again, with a message that says why the form was not accepted.
type ShowProblem func(status int, problem string) error

// StatusFromErrorCode is a placeholder for an HTTP status. It makes ShowFormError derive the status from the error
// code.
const StatusFromErrorCode = 0

// NotPermitted returns the refusal for a caller who may not send a command.
func NotPermitted(command proto.Message) error {
	return decider.Refuse("gateway/not-permitted", "method", string(proto.MessageName(command).Name()))
}

// Refusal converts any error into the refusal (an error with a stable code) that the gateway reports to the client.
func (r *Request) Refusal(err error) *decider.Refusal { return r.Replies.RefusalFor(r.Context(), err) }

// IsTemporary reports whether err is a temporary failure, so that the same request may succeed later.
func (r *Request) IsTemporary(err error) bool { return reply.IsTemporary(r.Refusal(err).Code) }

// ReportRefusal puts the refusal's code into a response header. It returns the refusal's message in the user's
// language.
func (r *Request) ReportRefusal(refusal *decider.Refusal) string {
	r.Writer.Header().Set(reply.HeaderCode, refusal.Code)
	return r.Replies.SentenceFor(refusal, r.refusalLanguage())
}

// ShowFormError shows a rejected form again: it calls show with the user-facing message for err. If status is 0, the
// HTTP status follows from the error code. If err is a temporary failure, ShowFormError returns it and shows nothing,
// because the user's input is not at fault.
func (r *Request) ShowFormError(err error, status int, show ShowProblem) error {
	refusal := r.Refusal(err)
	if reply.IsTemporary(refusal.Code) {
		return refusal
	}
	return show(cmp.Or(status, reply.Status(refusal.Code)), r.ReportRefusal(refusal))
}

// OfferRetry responds to a temporary failure. page must let the user submit the same form again.
func (r *Request) OfferRetry(refusal *decider.Refusal, page doc.Page) error {
	r.Writer.Header().Set(reply.HeaderCode, refusal.Code)
	r.Writer.Header().Set("Retry-After", "5")
	return r.Show(reply.Status(refusal.Code), page)
}

// preparingCodes are the refusals of views that are still building the tables that a page needs.
var preparingCodes = []string{"projection/not-followed", "evidence/being-prepared"}

// reloadSeconds is the pause after which a page that is being prepared asks again.
const reloadSeconds = "10"

// refuseFile knows a browser by XHTML, because some HTTP libraries ask for HTML by default.
func (r *Request) refuseFile(err error) {
	if strings.Contains(r.Header.Get("Accept"), "application/xhtml+xml") {
		r.RefuseAsPage(err)
	} else {
		r.Replies.Refuse(r.Writer, r.Request, err)
	}
}

// RefuseAsPage responds with an HTML error page for err, or with a JSON error if the page cannot be rendered. A page
// that is only being prepared says so, and reloads itself.
func (r *Request) RefuseAsPage(err error) {
	refusal := r.Refusal(err)
	isFollowedLink := r.Method == http.MethodGet && strings.Contains(r.Header.Get("Accept"), "text/html")
	if refusal.Code == "account/signed-out" && isFollowedLink && r.AccessContext().Token != "" {
		_ = r.Redirect(doc.Frame{Here: r.URL}.SignInAddress()) // which says why the person was signed out
		return
	}

	page := doc.Problem(r.Locale(), r.ReportRefusal(refusal))
	if r.Method == http.MethodGet && slices.Contains(preparingCodes, refusal.Code) {
		page = doc.Preparing(r.Locale())
		r.Writer.Header().Set("Refresh", reloadSeconds)
		r.Writer.Header().Set("Retry-After", reloadSeconds)
	}
	if r.Show(reply.Status(refusal.Code), page) != nil {
		r.Replies.Refuse(r.Writer, r.Request, err)
	}
}
