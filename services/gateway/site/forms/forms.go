// Package forms models pages with plain HTML forms, for browsers without JavaScript. Each form performs one action (an
// "act"), and results in the same command that the JavaScript client would send. Pages omit the forms that would
// certainly be rejected. If a submitted form is rejected, the page shows the reason and keeps the input.
package forms

import (
	"crypto/sha256"
	"embed"
	"io"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/uuids"
)

// Page is a page with forms.
type Page struct {
	// Kind names the type of page, and Title the thing that it is about. Both appear in the heading.
	Kind, Title string
	// Links appear beside the title.
	Links doc.Line
	// Notes are explanatory paragraphs above the forms.
	Notes []string
	// Problem is the error message for the submitted form, or "".
	Problem string
	// Blocks are the content above the forms.
	Blocks []doc.Block
	Forms  []Form
	// After is the content below the forms.
	After []doc.Block
}

//go:embed forms.html
var templates embed.FS

var pageTemplate = doc.NewTemplate(templates, "forms.html")

// Render writes the page. In an ended group it leaves out the forms that would be refused, unless one was just sent,
// because that form has the user's words.
func (p Page) Render(w io.Writer, frame doc.Frame) error {
	if frame.Trail.Ended && p.Problem == "" {
		p.Forms = slices.DeleteFunc(slices.Clone(p.Forms), func(form Form) bool { return !lastingActs[form.Act] })
	}

	head := doc.Titled(p.Kind, p.Title)
	head.Script = doc.HasCode(p.Blocks)
	return frame.Write(w, pageTemplate, head, p)
}

// Form is an HTML form for one action that the viewer may perform.
type Form struct {
	// Title is the heading, Quote is the text that the action refers to, and Button labels the submit button.
	Title, Quote, Explanation, Button string
	// Links appear below the explanation.
	Links doc.Line
	// Notice is the address of the privacy notice. A form that asks for a person's name or address must have it.
	Notice string
	// Time and Text are the fields to fill in; nil if there is none.
	Time, Text *Field
	// Choice is a drop-down list in which the user picks what the action applies to. It is nil if there is no such
	// list.
	Choice *ChoiceField
	// File is a file upload field, or nil.
	File *Field
	// Accepts lists the file types that may be uploaded. Action is the URL that a form with a file is posted to.
	Accepts, Action string
	// Details are additional input fields, which are shown last, above the submit button.
	Details []ExtraField
	// Readers is nil for a form that takes no words, ballot or consent of a member.
	Readers *doc.Readers
	// Primary gives this form the filled button of a page with several forms.
	Primary bool
	// Folded shows only the title until the user opens the form.
	Folded bool
	// The form's hidden fields. Command is a UUID, from which the command's id is derived. Act is the name of the
	// action. Subject identifies the thing or person that the action applies to.
	Command, Act, Subject string
}

// ExtraField is a form field besides the standard ones. It is a "textarea", an <input> of the given Type or, with
// Options, a drop-down list or a group of the Type "checkbox". Three names are special: the values of "who" arrive in
// Submission.Subject, separated by spaces, "when" arrives in Submission.Time, and "initial" in Submission.Initial.
type ExtraField struct {
	Field
	Name, Type string
	Options    []Option
}

// InitialField returns the hidden field whose value arrives in Submission.Initial.
func InitialField(value string) ExtraField {
	return ExtraField{Name: "initial", Type: "hidden", Value: value}
}

// ChoosesSubject reports whether the user selects the form's Subject in a visible field (named "who"). Otherwise the
// template puts the Subject in a hidden field.
func (f Form) ChoosesSubject() bool {
	return f.Choice != nil || slices.ContainsFunc(f.Details, func(field ExtraField) bool { return field.Name == "who" })
}

// Field is a field of a form.
type Field struct {
	Label, Hint, Value string
	Required           bool
}

// ChoiceField is a field with options to choose from.
type ChoiceField struct {
	Label   string
	Options []Option
	// Cards shows all options at once, and chooses none by itself.
	Cards bool
}

// Submission contains the values of a submitted Form. Command is a UUID, from which the command's id is derived. Act is
// the name of the action. Subject identifies what the action applies to.
// Initial is what the form showed at first, in an encoding of the page's choice, so that the page can tell what changed.
type Submission struct{ Command, Act, Subject, Text, Time, Initial string }

// ID returns the command id for the submitted form. Resubmitting the same input gives the same id, and changed input
// gives a different id. The result ok is false if the form's Command is malformed.
func (f Submission) ID() (id string, ok bool) {
	return CommandID(f.Command, f.Subject, f.Act+"\n"+f.Time+"\n"+f.Text)
}

// Instant parses the form's date and time field in the Italian time zone, and reports whether it is valid.
func (f Submission) Instant() (*timestamppb.Timestamp, bool) {
	for _, layout := range []string{MomentLayout, "2006-01-02 15:04"} {
		if instant, err := time.ParseInLocation(layout, f.Time, doc.Rome); err == nil {
			return timestamppb.New(instant), true
		}
	}
	return nil, false
}

// MomentLayout is the format of a browser's datetime-local field.
const MomentLayout = "2006-01-02T15:04"

// TextKeys contains the translation keys for the labels and messages of one action's form. If a key is empty, that part
// of the form is omitted.
type TextKeys struct {
	Title, Explanation, Button string
	// TextLabel and TextHint describe the text field. IfEmpty is the error message for an empty field; without it the
	// field is optional.
	TextLabel, TextHint, IfEmpty string
	// TimeLabel describes the field for date and time.
	TimeLabel string
	// Readers says who reads a member's entry with her name.
	Readers string
}

// textKeysByAction contains the translation keys of all actions registered with DeclareAct, by action name.
var textKeysByAction = map[string]TextKeys{}

// DeclareAct registers the form texts of an action and returns the action's name, which forms submit in the field "do".
// Call it only when initializing package variables. It panics if the name is already registered.
func DeclareAct(name string, texts TextKeys) string {
	if _, taken := textKeysByAction[name]; taken {
		panic("forms: form action " + name + " is declared twice")
	}
	textKeysByAction[name] = texts
	return name
}

var lastingActs = map[string]bool{}

// DeclareLastingAct is DeclareAct for an action that an ended group still accepts.
func DeclareLastingAct(name string, texts TextKeys) string {
	lastingActs[name] = true
	return DeclareAct(name, texts)
}

// MissingFieldMessage returns an error message if a required field of the form is empty or invalid, and "" otherwise.
func (f Submission) MissingFieldMessage(loc doc.Locale) string {
	textKeys := textKeysByAction[f.Act]
	// A time field is always required. A text field is required if it has an error message for empty input.
	requiresTime, requiresText := textKeys.TimeLabel != "", textKeys.IfEmpty != ""
	if _, isValidTime := f.Instant(); requiresTime && !isValidTime {
		return loc.Say("page/lacks-when")
	}
	if requiresText && f.Text == "" {
		return loc.Say(textKeys.IfEmpty)
	}

	return ""
}

// Viewer describes the user who views a page with forms: their rights, and the form that they just submitted.
type Viewer struct {
	Workspace string
	// Me is the viewer's participant id, or "" if the viewer is not a participant.
	Me string
	// Facilitates is true if the viewer facilitates the group. Leads is true if the viewer may lead the page's meeting.
	Facilitates, Leads bool
	// AdministersData is true if the viewer may redact texts and documents that identify a person.
	AdministersData bool
	Readership      doc.Readership
	// Problem is the error message to show to this user because their form was just rejected, or "".
	Problem       string
	RejectedInput Submission
	// NewCommandID returns a new command id for a form.
	NewCommandID func() string
}

// Form builds the form for an action that was registered with DeclareAct. subject identifies what the action applies
// to, and quote is a text to show with the form. pairs are the placeholder names and values for the title and button.
func (r Viewer) Form(loc doc.Locale, action, subject, quote, initialValue string, pairs ...any) Form {
	textKeys := textKeysByAction[action]
	form := Form{
		Title: loc.Say(textKeys.Title, pairs...), Quote: quote, Button: loc.Say(textKeys.Button, pairs...),
		Act: action, Subject: subject, Command: r.NewCommandID(),
	}
	if textKeys.Explanation != "" {
		form.Explanation = loc.Say(textKeys.Explanation)
	}
	if textKeys.Readers != "" {
		form.Readers = doc.Named(r.Readership.Line(loc, textKeys.Readers))
	}

	submitted := r.RejectedInput
	wasRejected := r.Problem != "" && submitted.Act == action && submitted.Subject == subject
	if wasRejected && submitted.Command != "" {
		form.Command = submitted.Command
	}

	if textKeys.TimeLabel != "" {
		form.Time = &Field{Label: loc.Say(textKeys.TimeLabel), Value: initialValue, Required: true}
		if wasRejected {
			form.Time.Value = submitted.Time
		}
	}

	if textKeys.TextLabel != "" {
		form.Text = &Field{Label: loc.Say(textKeys.TextLabel), Value: initialValue, Required: textKeys.IfEmpty != ""}
		if textKeys.TextHint != "" {
			form.Text.Hint = loc.Say(textKeys.TextHint)
		}
		if wasRejected {
			form.Text.Value = submitted.Text
		}
	}

	return form
}

// RetryPage builds the page for resubmitting a form that failed with a temporary error. It keeps the input and the
// command id, so that the command cannot run twice. It uses only the submitted form, because the other services may be
// down. The result ok is false if the form is invalid.
func RetryPage(loc doc.Locale, backAddress string, submitted Submission) (page Page, ok bool) {
	_, hasValidID := submitted.ID()
	isKnownAction := textKeysByAction[submitted.Act].Title != ""
	if !hasValidID || !isKnownAction {
		return Page{}, false
	}

	// Viewer.Form refills a form only after an error, so set a dummy error message. The message is never shown.
	viewer := Viewer{
		Problem: "again", RejectedInput: submitted, NewCommandID: func() string { return submitted.Command },
	}
	const noQuote, noInitialValue = "", ""
	form := viewer.Form(loc, submitted.Act, submitted.Subject, noQuote, noInitialValue)
	form.Button = loc.Say("page/send-again")
	// Keep a submitted time even if this action's form has no visible field for it.
	if form.Time == nil && submitted.Time != "" {
		form.Details = []ExtraField{{Name: "when", Type: "hidden", Value: submitted.Time}}
	}
	if submitted.Initial != "" {
		form.Details = append(form.Details, InitialField(submitted.Initial))
	}

	return Page{
		Kind: "Tavolo", Title: loc.Say("page/unsent"), Links: doc.Line{loc.Link("page/unsent-back", backAddress)},
		Problem: loc.Say("page/unsent-what"), Forms: []Form{form},
	}, true
}

// NoteIfEmpty adds a note if the page has no form.
func (p Page) NoteIfEmpty(loc doc.Locale) Page {
	if len(p.Forms) == 0 {
		p.Notes = append(p.Notes, loc.Say("page/nothing-to-do"))
	}
	return p
}

// AddForm adds the form for an action to the page, and returns the form so that the caller can modify it. subject
// identifies what the action applies to. quote is a text to show with the form. pairs are the placeholder names and
// values for the form's title and button.
func (p *Page) AddForm(loc doc.Locale, viewer Viewer, action, subject, quote, initialValue string, pairs ...any) *Form {
	p.Forms = append(p.Forms, viewer.Form(loc, action, subject, quote, initialValue, pairs...))
	return &p.Forms[len(p.Forms)-1]
}

// Option is one choice in a drop-down list or a group of buttons, or a hidden field.
type Option struct {
	Name, Value, Text, Hint string
	Chosen                  bool
}

// CommandID derives a command id from a form's hidden UUIDv7 and from the user's input. Submitting the same form twice
// gives the same id, so the command runs only once. Going back in the browser and changing the input gives a new id.
// The result ok is false if formID is not a UUIDv7.
func CommandID(formID, subject, input string) (id string, ok bool) {
	parsed, ok := uuids.ParseV7(formID)
	if !ok {
		return "", false
	}

	// Replace the UUID's last 7 bytes with a hash. The first 9 hold its time, version and variant, so ids sort by time.
	inputHash := sha256.Sum256([]byte(formID + "\n" + subject + "\n" + input))
	copy(parsed[9:], inputHash[:7])
	return parsed.String(), true
}

// EndOfDay parses the form's date field, and returns the last second of that day in the Italian time zone. It also
// reports whether the date is valid.
func (f Submission) EndOfDay() (*timestamppb.Timestamp, bool) {
	dayStart, err := time.ParseInLocation(time.DateOnly, f.Time, doc.Rome)
	lastSecond := dayStart.AddDate(0, 0, 1).Add(-time.Second)
	return timestamppb.New(lastSecond), err == nil
}

// Proposer returns who proposes an item that the viewer types. A facilitator often types what others raised, so for her
// it is the participant whom she named, if any.
func (r Viewer) Proposer(named string) string {
	if r.Facilitates {
		return named
	}
	return r.Me
}
