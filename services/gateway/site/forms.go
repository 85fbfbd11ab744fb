package site

import (
	"cmp"
	"net/http"
	"strconv"
	"strings"
	"uuid"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/text/usertext"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/site/forms"
)

// Submitting an HTML form sends a command. The GET handler puts a new UUID into the form, and the POST handler derives
// the command's id from that UUID, so that a form submitted twice is recorded once. The POST handler then redirects, so
// that reloading the page does not submit the form again. Package edge refuses forms that come from other sites.

const (
	// SmallForm is the maximum body size, in bytes, of a form that has only a few ids and a choice.
	SmallForm = 4 << 10
	// TextForm is the maximum body size, in bytes, of a form with free text. It fits the longest text that the people
	// service accepts, even if URL encoding takes twelve bytes for each character.
	TextForm = 256 << 10
)

// NewFormID returns a new UUID for a form's hidden field "command", from which the command's id is derived.
func NewFormID() string { return uuid.NewV7().String() }

// NewID derives the id of a new aggregate from the id of the command that creates it, so that submitting a form twice
// does not create two aggregates. The id is unique within an initiative.
func NewID(prefix, commandID string) string {
	return prefix + "-" + strings.ReplaceAll(commandID, "-", "")[22:] // the last 10 of 32 hex digits
}

// NewCommand returns a command envelope whose payload the caller must set. Handlers use it for commands that the public
// API does not expose.
func (r *Request) NewCommand(id string, actor *eventv1.Actor) *commandv1.Command {
	return &commandv1.Command{Id: id, Actor: actor, Correlation: bus.Correlation(r.Context())}
}

// FormPage holds the callbacks of a page on which each form performs one action, such as withdrawing a document.
type FormPage struct {
	// Page builds the page. If a form was refused, the argument contains the error message and the submitted input.
	Page func(forms.Viewer) forms.Page
	// Command returns the command for a form, or nil if the form does not belong to this page.
	Command func(forms.Submission) proto.Message
	// Before sends any commands that must be recorded before the form's main command. It may be nil.
	Before func(form forms.Submission, send SendCommand) error
	// After does what follows from the form's recorded command. It may be nil, and must be safe to repeat.
	After func(forms.Submission) error
	// Check, if not nil, validates a submitted form. It returns the error message to show, or "" if the form is valid.
	Check func(forms.Submission) string
	// Next is the address to redirect to after the command succeeds. If it is "", the same page is shown again.
	Next string
	// NextByAct replaces Next for some of the page's forms.
	NextByAct map[string]string
}

// SendCommand sends one command. FormPage.Before uses it for commands that must precede a form's main command.
type SendCommand func(proto.Message) error

// FormPageLoader loads the data of a page with forms, and returns the callbacks that render and handle them.
type FormPageLoader func(*Request, forms.Viewer) (FormPage, error)

// FormPageRoute returns the route of a page on which each form performs one action. GET renders the page, and
// POST executes the submitted form.
func FormPageRoute(path string, load FormPageLoader) Route {
	return Route{Path: path, Get: load.show, Post: load.HandlePost}
}

func (load FormPageLoader) loadWithViewer(r *Request) (forms.Viewer, FormPage, error) {
	viewer, err := LoadViewer(r)
	if err != nil {
		return viewer, FormPage{}, err
	}
	formPage, err := load(r, viewer)
	return viewer, formPage, err
}

func (load FormPageLoader) show(r *Request) error {
	viewer, formPage, err := load.loadWithViewer(r)
	if err != nil {
		return err
	}
	return r.Show(http.StatusOK, formPage.Page(viewer))
}

// HandlePost handles the POST of one of the page's forms. If the command is rejected, it shows the form again with the
// reason. After a temporary failure, it shows a retry form with the same command id, so that the command cannot run
// twice.
func (loader FormPageLoader) HandlePost(r *Request) error {
	values, err := r.ReadForm(TextForm)
	if err != nil {
		return err
	}

	singleLine := func(name string) string { return usertext.Line(values.Get(name)) }
	form := forms.Submission{
		Command: singleLine("command"), Act: singleLine("do"), Time: singleLine("when"), Initial: values.Get("initial"),
		Subject: usertext.Line(strings.Join(values["who"], " ")),
		Text:    strings.TrimSpace(strings.ReplaceAll(values.Get("text"), "\r\n", "\n")),
	}
	if err = loader.submit(r, form); err == nil {
		return nil
	}

	if refusal := r.Refusal(err); reply.IsTemporary(refusal.Code) {
		if retryPage, ok := forms.RetryPage(r.Locale(), r.URL.Path, form); ok {
			return r.OfferRetry(refusal, retryPage)
		}
	}

	return err
}

// submit validates a form, sends its commands and redirects. If the input is invalid or the command is refused, submit
// renders the page with the error message. It returns all other errors.
func (load FormPageLoader) submit(r *Request, form forms.Submission) error {
	viewer, formPage, err := load.loadWithViewer(r)
	if err != nil {
		return err
	}

	showProblem := func(status int, problem string) error {
		viewer.Problem, viewer.RejectedInput = problem, form
		if reloaded, err := load(r, viewer); err == nil { // the data may have changed since the page was rendered
			formPage = reloaded
		}
		return r.Show(status, formPage.Page(viewer))
	}

	commandID, hasValidID := form.ID()
	var command proto.Message
	if hasValidID { // Command may need the form's id, to derive the id of a new aggregate
		command = formPage.Command(form)
	}
	if command == nil { // the form is malformed, or the page no longer offers it
		return showProblem(http.StatusUnprocessableEntity, r.Say("page/stale"))
	}

	problem := form.MissingFieldMessage(r.Locale())
	if problem == "" && formPage.Check != nil {
		problem = formPage.Check(form)
	}
	if problem != "" {
		return showProblem(http.StatusUnprocessableEntity, problem)
	}

	// Every command id is derived from the form. If a failure interrupts the sequence, submitting the form again skips
	// the commands that were recorded and sends the remaining ones.
	step := 0
	sendStep := func(command proto.Message) error {
		step++
		stepID, _ := forms.CommandID(form.Command, commandID, strconv.Itoa(step)+string(proto.MessageName(command)))
		_, err := r.API.Command(r.Context(), command, stepID)
		return err
	}
	if formPage.Before != nil {
		if err := formPage.Before(form, sendStep); err != nil {
			return r.ShowFormError(err, http.StatusConflict, showProblem)
		}
	}

	receipt, err := r.API.Command(r.Context(), command, commandID)
	if err != nil {
		return r.ShowFormError(err, http.StatusConflict, showProblem)
	}

	if formPage.After != nil {
		if err := formPage.After(form); err != nil {
			return err
		}
	}

	return r.RedirectAfter(receipt, cmp.Or(formPage.NextByAct[form.Act], formPage.Next, r.URL.Path))
}
