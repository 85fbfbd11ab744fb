package site

import (
	"net/http"
	"net/url"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/formats/doc"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/site/forms"
)

// FormCommand is the command of a submitted form, and the response to each of its results.
type FormCommand struct {
	// Command is sent with the caller's rights. It is nil if the page no longer offers what the form asks for.
	Command proto.Message
	// Send replaces Command for a form that sends several commands, or one that its handler has authorized itself.
	Send func(id string) (*commandv1.Receipt, error)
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

// Submit sends a form's command, and responds. A form that is submitted twice is recorded once.
func (r *Request) Submit(form url.Values, c FormCommand) error {
	id, isValid := forms.CommandID(form.Get("command"), c.Subject, c.Input)
	if !isValid || c.Command == nil && c.Send == nil {
		form.Set("command", NewFormID()) // so that the form works when it is shown again
		return c.ShowProblem(http.StatusUnprocessableEntity, r.Say("page/stale"))
	}

	if c.Send == nil {
		c.Send = func(id string) (*commandv1.Receipt, error) { return r.API.Command(r.Context(), c.Command, id) }
	}

	receipt, err := c.Send(id)
	switch {
	case err == nil:
		return r.RedirectAfter(receipt, c.Next)
	case c.RetryPage != nil && r.IsTemporary(err):
		return r.OfferRetry(r.Refusal(err), c.RetryPage)
	}
	return r.ShowFormError(err, c.RefusedStatus, c.ShowProblem)
}

// Sender returns a FormCommand.Send for a command that the API does not expose. It checks no permission.
func (r *Request) Sender(workspace string, command *commandv1.Command) func(id string) (*commandv1.Receipt, error) {
	return func(id string) (*commandv1.Receipt, error) {
		command.Id = id
		return r.API.Send(r.Context(), workspace, command)
	}
}
