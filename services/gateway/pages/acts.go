package pages

import (
	"crypto/sha256"
	"strings"
	"time"

	"github.com/google/uuid"
	"google.golang.org/protobuf/types/known/timestamppb"
)

// FormPage is a page with forms.
type FormPage struct {
	// Kind is the type of the page, Title its subject.
	Kind, Title string
	// Links appear beside the title.
	Links Line
	// Says contains explanations.
	Says []string
	// Problem is why the last form was refused, or "".
	Problem string
	// Blocks are the content above the forms.
	Blocks []Block
	Forms  []Form
	// After is the content below the forms.
	After []Block
}

// Form is an act that the reader may perform.
type Form struct {
	// Title is the heading, About a quotation that the act refers to, Says an
	// explanation, and Button the label of the button.
	Title, About, Says, Button string
	// When and Text are the fields to fill in; nil if there is none.
	When, Text *Field
	// Choice lets the reader choose Who; nil if there is no choice.
	Choice *ChoiceField
	// File lets the reader choose a file of the types in Accepts. Such a form is sent as multipart to Action.
	File            *Field
	Accepts, Action string
	// Command is the command id of this form; Do and Who are its act and subject.
	Command, Do, Who string
}

// Field is a field of a form.
type Field struct {
	Label, Hint, Value string
	// Must reports that the field is required.
	Must bool
}

// ChoiceField is a field with options to choose from.
type ChoiceField struct {
	Label   string
	Options []FormOption
}

// SubmittedForm is a submitted form.
type SubmittedForm struct{ Command, Do, Who, Text, When string }

// ID returns the command id of the form. Sending the same form twice
// gives the same id, and different input another one.
func (f SubmittedForm) ID() (id string, ok bool) {
	return CommandID(f.Command, f.Who, f.Do+"\n"+f.When+"\n"+f.Text)
}

// Moment parses the date and time of the form in the time zone of the sessions.
func (f SubmittedForm) Moment() (*timestamppb.Timestamp, bool) {
	for _, layout := range []string{momentLayout, "2006-01-02 15:04"} {
		if at, err := time.ParseInLocation(layout, f.When, rome); err == nil {
			return timestamppb.New(at), true
		}
	}
	return nil, false
}

// momentLayout is the format of a browser's datetime-local field.
const momentLayout = "2006-01-02T15:04"

// ActTexts are the catalogue keys for the form of an act. An empty key omits its part of the form.
type ActTexts struct {
	Title, Explanation, Button string
	// TextLabel and TextHint describe the text field. IfEmpty is the problem if it is empty; "" makes it optional.
	TextLabel, TextHint, IfEmpty string
	// TimeLabel describes the field for date and time.
	TimeLabel string
}

// actTexts has the texts of the declared acts, by the value of the field "do".
var actTexts = map[string]ActTexts{}

// DeclareAct registers the texts of an act and returns its name. It is for package variables only, and panics if the
// name is taken.
func DeclareAct(name string, texts ActTexts) string {
	if _, taken := actTexts[name]; taken {
		panic("forms: act " + name + " is declared twice")
	}
	actTexts[name] = texts
	return name
}

// Missing returns the problem of an incomplete form, or "".
func (f SubmittedForm) Missing(lang string) string {
	look := actTexts[f.Do]
	if _, ok := f.Moment(); look.TimeLabel != "" && !ok {
		return Say(lang, "page/lacks-when")
	}
	if look.IfEmpty != "" && f.Text == "" {
		return Say(lang, look.IfEmpty)
	}

	return ""
}

// FormReader is the reader of a page with forms, and their last input.
type FormReader struct {
	Workspace string
	// Me is the reader's participant id, or "" without a seat. Facilitates reports that they facilitate the initiative,
	// Leads that they may act as leader of this session.
	Me                 string
	Facilitates, Leads bool
	// AdministersData reports that the reader administers the department's data, and may
	// redact words and documents that identify a person.
	AdministersData bool
	// Problem is why the last form was refused; Last is that form.
	Problem string
	Last    SubmittedForm
	// Command returns a new command id for a form.
	Command func() string
}

// form builds a form. value is the initial text, and pairs are the arguments of the title. If this form was
// refused, its last input replaces value.
func (a FormReader) form(l locale, do, who, about, value string, pairs ...string) Form {
	look := actTexts[do]
	f := Form{Title: l.say(look.Title, pairs...), About: about, Button: l.say(look.Button, pairs...), Do: do, Who: who, Command: a.Command()}
	if look.Explanation != "" {
		f.Says = l.say(look.Explanation)
	}

	again := a.Problem != "" && a.Last.Do == do && a.Last.Who == who
	if again && a.Last.Command != "" {
		f.Command = a.Last.Command
	}

	if look.TimeLabel != "" {
		f.When = &Field{Label: l.say(look.TimeLabel), Value: value, Must: true}
		if again {
			f.When.Value = a.Last.When
		}
	}

	if look.TextLabel != "" {
		f.Text = &Field{Label: l.say(look.TextLabel), Value: value, Must: look.IfEmpty != ""}
		if look.TextHint != "" {
			f.Text.Hint = l.say(look.TextHint)
		}
		if again {
			f.Text.Value = a.Last.Text
		}
	}

	return f
}

// UnsentForm builds the page for a form that could not be processed for the moment. It keeps the input and the command
// id, so that sending the form again counts once. It uses only the form, because services may be unavailable. ok
// is false if the form is invalid.
func UnsentForm(lang, back string, sent SubmittedForm) (page FormPage, ok bool) {
	l := locale(lang)
	if _, whole := sent.ID(); !whole || actTexts[sent.Do].Title == "" {
		return page, false
	}

	reader := FormReader{Problem: "again", Last: sent, Command: func() string { return sent.Command }}
	f := reader.form(l, sent.Do, sent.Who, "", "")
	f.Button = l.say("page/send-again")

	return FormPage{
		Kind: "Tavolo", Title: l.say("page/unsent"), Links: Line{l.Link("page/unsent-back", back)},
		Problem: l.say("page/unsent-what"), Forms: []Form{f},
	}, true
}

// noteIfEmpty adds a note if the page has no form.
func (a FormPage) noteIfEmpty(l locale) FormPage {
	if len(a.Forms) == 0 {
		a.Says = append(a.Says, l.say("page/nothing-to-do"))
	}
	return a
}

// FormOption is an option of a form, or a hidden field.
type FormOption struct {
	Name, Value, Text, Means string
	Chosen                   bool
}

// CommandID derives the command id from a form's UUIDv7 and the choice. Sending the same form
// twice gives the same id and counts once; a different choice, after going back in the
// browser, gives another id. ok is false if form is no UUIDv7.
func CommandID(form, participant, choice string) (id string, ok bool) {
	u, err := uuid.Parse(form)
	if err != nil || u.Version() != 7 || u.String() != form {
		return "", false
	}
	sum := sha256.Sum256([]byte(strings.Join([]string{form, participant, choice}, "\n")))
	copy(u[9:], sum[:7]) // keeps time, version and variant, so that ids sort by time
	return u.String(), true
}

// LastDay returns the end of the day that the form names, in the time zone of the sessions.
func (f SubmittedForm) LastDay() (*timestamppb.Timestamp, bool) {
	day, err := time.ParseInLocation(time.DateOnly, f.When, rome)
	return timestamppb.New(day.AddDate(0, 0, 1).Add(-time.Second)), err == nil
}
