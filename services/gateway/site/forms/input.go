package forms

import (
	"fmt"
	"hash/crc32"
	"net/url"
	"strings"
)

// A browser submits only one form at a time, but switching the language must keep what was typed into any form on the
// page. So RewriteForms joins all forms with text fields into one, and Input splits the submitted fields up again. This
// works because browsers send fields in document order, and each of the original forms starts with a marker field.

const (
	// FormNumberParam is the query parameter that says which form's button the user pressed. It is needed because the
	// browser may submit the fields of all forms on a page together.
	FormNumberParam = "form"
	// LanguageSwitch is the value of FormNumberParam if the user only switched the page's language.
	LanguageSwitch = "language"

	// markerFieldName is the name of the hidden field at the start of each form with text fields. Its value is the
	// form's number, followed by "name:checksum" for each text field. The checksum of the initial text reveals later
	// edits.
	markerFieldName = "_form"
	// maxTextFields is more than any form has. Without it, each two bytes of a marker could take a hundred.
	maxTextFields = 10_000
)

// Input contains the fields that a browser submitted, split up by the form that they belong to.
type Input struct {
	// Values are the fields of the form whose button was pressed.
	Values url.Values

	submittedFormNumber string // the form whose button was pressed; "" if only one form was sent
	forms               []sentForm
}

// sentForm contains the submitted values of one of a page's forms with text fields.
type sentForm struct {
	number         string
	fieldChecksums string // the text fields, separated by spaces, each as "name:checksum of its initial text"
	values         url.Values
}

// NewInput returns an empty Input for a form that was posted to the given URL.
func NewInput(address *url.URL) *Input {
	return &Input{Values: url.Values{}, submittedFormNumber: address.Query().Get(FormNumberParam)}
}

// Add records a submitted field. One submission may contain the fields of several forms, so fields must be added in the
// order in which the browser sent them. Add reports whether the field belongs to the form whose button was pressed.
func (in *Input) Add(name, value string) bool {
	if name == markerFieldName {
		formNumber, checksums, _ := strings.Cut(value, " ")
		nextForm := sentForm{number: formNumber, fieldChecksums: checksums, values: url.Values{}}
		in.forms = append(in.forms, nextForm)
		return false
	}

	if len(in.forms) > 0 {
		currentForm := in.forms[len(in.forms)-1]
		currentForm.values.Add(name, value)
		pressedButtonOfOtherForm := in.submittedFormNumber != "" && in.submittedFormNumber != currentForm.number
		if pressedButtonOfOtherForm {
			return false
		}
	}

	in.Values.Add(name, value)
	return true
}

// Remove forgets the fields with these names, so that no page shows them again.
func (in *Input) Remove(names ...string) {
	for _, form := range in.forms {
		for _, name := range names {
			form.values.Del(name)
		}
	}
}

// AddEncoded adds the fields of a URL-encoded body.
func (in *Input) AddEncoded(body string) error {
	for field := range strings.SplitSeq(body, "&") {
		values, err := url.ParseQuery(field) // keeps the order, unlike parsing all at once
		if err != nil {
			return fmt.Errorf("parse form: %w", err)
		}
		for name := range values {
			in.Add(name, values.Get(name))
		}
	}
	return nil
}

// sentTextField is a text field as the browser sent it.
type sentTextField struct {
	name, text string
	// changed is true if the user edited the field's initial text.
	changed bool
}

func (f sentForm) textFields() (fields []sentTextField) {
	countByName := map[string]int{} // several fields may share a name; the nth field gets the nth value
	for nameAndChecksum := range strings.FieldsSeq(f.fieldChecksums) {
		if len(fields) == maxTextFields {
			break
		}

		name, initialChecksum, _ := strings.Cut(nameAndChecksum, ":")
		var text string
		if n := countByName[name]; n < len(f.values[name]) {
			text = unixLines(f.values[name][n])
		}
		countByName[name]++
		fields = append(fields, sentTextField{name: name, text: text, changed: checksum(text) != initialChecksum})
	}

	return fields
}

// checksum returns a short hash of text, or "" for an empty text. It reveals whether the user edited a field.
func checksum(text string) string {
	if text == "" {
		return ""
	}
	return fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(text)))
}

func unixLines(text string) string { return strings.ReplaceAll(text, "\r\n", "\n") }
