package site

import (
	"net/http"
	"net/url"

	"google.golang.org/protobuf/proto"

	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// FormCommand is the command of a submitted form, and the response to each of its results.
type FormCommand struct {
	// Command is nil if the page no longer offers what the form asks for.
	Command proto.Message
	// Subject and Input tell this command from others of the same form (see forms.CommandID).
	Subject, Input string

	// Next is the address that follows a success.
	Next string
	// ShowProblem shows the form again, and RefusedStatus is its status after a refusal (see ShowFormError).
	ShowProblem   ShowProblem
	RefusedStatus int
	// RetryPage, if not nil, follows a temporary failure instead of the error page.
	RetryPage doc.Page
}

// Submit sends a form's command with the caller's rights, and responds. A form that is submitted twice is recorded once.
func (r *Request) Submit(form url.Values, c FormCommand) error {
	id, isValid := forms.CommandID(form.Get("command"), c.Subject, c.Input)
	if !isValid || c.Command == nil {
		form.Set("command", NewFormID()) // so that the form works when it is shown again
		return c.ShowProblem(http.StatusUnprocessableEntity, r.Say("page/stale"))
	}

	receipt, err := r.API.Command(r.Context(), c.Command, id)
	switch {
	case err == nil:
		return r.RedirectAfter(receipt, c.Next)
	case c.RetryPage != nil && r.IsTemporary(err):
		return r.OfferRetry(r.Refusal(err), c.RetryPage)
	}
	return r.ShowFormError(err, c.RefusedStatus, c.ShowProblem)
}
