package forms

import (
	"bytes"
	"cmp"
	"html"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tavolo/services/gateway/site/doc"
)

// Every page goes through Protect after it is rendered, so that all forms get three guarantees without code of their
// own:
//
//   - Pressing Enter in a field does not submit the form. A field can opt out with the attribute enterkeyhint, if its
//     action can be undone.
//   - Switching the language keeps what was typed.
//   - A rejected form keeps what was typed. If the page no longer has the field, the text is shown for copying.
//
// A form that cannot be rebuilt by a GET request has the id "unsent" (see doc.UnsentForm). Its own handler provides the
// first two guarantees.

const (
	// unsentFormID is the HTML id of a form that preserves its own input across a language switch (see doc.UnsentForm).
	unsentFormID = "unsent"
	// defaultJoinedFormID is the HTML id of the form that combines a page's forms, unless it has an id already.
	defaultJoinedFormID = "typed"
)

// Protection contains the per-request parameters of Protect.
type Protection struct {
	Lang doc.Locale
	// Address is the URL that the browser requested. Page is the URL at which a GET request renders this page.
	Address, Page *url.URL
	// Unsaved is submitted input that was not saved and must be shown again, or nil.
	Unsaved *Input
}

// Protect rewrites the forms of a rendered HTML page, so that pressing Enter does not submit them and typed text
// survives errors and language switches. It also restores p.Unsaved into the matching fields.
func Protect(page []byte, p Protection) []byte {
	var unsavedForms []sentForm
	if p.Unsaved != nil {
		unsavedForms = p.Unsaved.forms
	}
	if len(unsavedForms) == 0 && !bytes.Contains(page, []byte(`method="post"`)) {
		return page
	}

	parsed := parseMarkup(page)
	unsavedIndexByForm := parsed.matchSentForms(unsavedForms)
	// If typed text no longer has a form on this page, show it in a panel below the title.
	if orphaned := parsed.orphanedTexts(unsavedForms, unsavedIndexByForm); len(orphaned) > 0 && parsed.titleEnd != nil {
		parsed.titleEnd.htmlAfter = copyPanel(p.Lang, orphaned)
		parsed = parseMarkup(parsed.bytes()) // parse again, because the panel is a new form
		unsavedIndexByForm = parsed.matchSentForms(unsavedForms)
	}

	// The forms with text fields will be joined into one, so that every submission carries all typed text.
	textForms := slices.DeleteFunc(slices.Clone(parsed.forms), func(f *markupForm) bool { return len(f.textFields()) == 0 })
	var formsToJoin []*markupForm
	if parsed.bodyStart != nil && !slices.ContainsFunc(parsed.forms, (*markupForm).keepsOwnInput) {
		formsToJoin = textForms
	}

	for _, form := range parsed.forms {
		// A form without an action posts to the current URL. Remove the previous submission's parameter from that URL.
		if !form.hasAttr("action") && p.Address.Query().Has(ParameterForm) {
			form.setAttr("action", withParameters(p.Address, ParameterForm, ""))
		}
		isEnterHandledElsewhere := slices.Contains(formsToJoin, form) || form.keepsOwnInput()
		if !isEnterHandledElsewhere && form.reactsToEnter() {
			form.htmlAfter = hiddenEnterButton(form, "")
		}
	}

	var joinedFormID string
	if len(formsToJoin) > 0 {
		joinedFormID = parsed.joinForms(formsToJoin, p)
	}
	for formNumber, form := range textForms {
		form.addMarker(formNumber, unsavedForms, joinedFormID)
		if i, ok := unsavedIndexByForm[form]; ok && !form.keepsOwnInput() {
			form.restoreInput(unsavedForms[i])
		}
	}

	return parsed.bytes()
}

// keepsOwnInput reports whether the form preserves its own input across a language switch (see doc.UnsentForm).
func (f *markupForm) keepsOwnInput() bool { return f.attr("id") == unsentFormID }

// reactsToEnter reports whether the form has a field in which pressing Enter would submit the form.
func (f *markupForm) reactsToEnter() bool {
	return slices.ContainsFunc(f.controls, func(c *control) bool {
		isVisibleInput := c.tag() == "input" && !c.isHidden()
		return isVisibleInput || c.tag() == "select"
	})
}

// hiddenEnterButton returns the HTML of a hidden submit button that intercepts the Enter key, because Enter presses a
// form's first button. The button is disabled, so Enter does nothing, unless a field has the attribute enterkeyhint.
func hiddenEnterButton(form *markupForm, formID string) string {
	button := `<button` + formAttribute(formID)
	if !slices.ContainsFunc(form.controls, func(c *control) bool { return c.hasAttr("enterkeyhint") }) {
		button += " disabled"
	}
	return button + " hidden></button>"
}

// formAttribute returns the HTML attribute that attaches a control to the form with the given id, or "" if id is empty.
func formAttribute(id string) string {
	if id == "" {
		return ""
	}
	return ` form="` + html.EscapeString(id) + `"`
}

// joinForms attaches the controls of all the given forms to the first form, so that any submission includes every typed
// text. It also turns the language links into submit buttons. It returns the HTML id of the first form.
func (m *markup) joinForms(forms []*markupForm, p Protection) string {
	const urlEncoded = "application/x-www-form-urlencoded"
	firstForm := forms[0]
	formID := cmp.Or(firstForm.attr("id"), defaultJoinedFormID)
	if !firstForm.hasAttr("id") {
		firstForm.setAttr("id", formID)
	}

	for _, link := range m.languageLinks {
		address := withParameters(p.Page, "lang", link.start.attr("hreflang"), ParameterForm, ChangeOfLanguage)
		link.start.Data, link.end.raw = "button", "</button>" // <a> becomes <button>
		link.start.removeAttr("href")
		link.start.removeAttr("hreflang")
		link.start.setAttr("form", formID)
		link.start.setAttr("formaction", address)
		link.start.setAttr("formenctype", urlEncoded)
		link.start.setAttr("formnovalidate", "")
	}

	if len(forms) == 1 {
		m.bodyStart.htmlAfter = hiddenEnterButton(firstForm, formID)
		return formID
	}

	// With several forms, Enter is always disabled: an empty form has no field that could enable it.
	m.bodyStart.htmlAfter = hiddenEnterButton(&markupForm{}, formID)
	firstForm.setAttr("novalidate", "") // a required field of one form must not block the others
	for formNumber, form := range forms {
		for _, c := range form.controls {
			c.setAttr("form", formID)
			if !c.isSubmit() {
				continue
			}

			// Each button keeps the target of its original form, and tells the server which form that was.
			target := cmp.Or(c.attr("formaction"), form.attr("action"))
			if targetURL, err := p.Address.Parse(target); err == nil {
				c.setAttr("formaction", withParameters(targetURL, ParameterForm, strconv.Itoa(formNumber)))
			}
			c.setAttr("formenctype", cmp.Or(form.attr("enctype"), urlEncoded))
		}
	}

	return formID
}

// withParameters returns the path and query of address with some query parameters replaced. pairs contains alternating
// names and values; an empty value removes the parameter.
func withParameters(address *url.URL, pairs ...string) string {
	query := address.Query()
	for pair := range slices.Chunk(pairs, 2) {
		if name, value := pair[0], pair[1]; value == "" {
			query.Del(name)
		} else {
			query.Set(name, value)
		}
	}
	return (&url.URL{Path: address.Path, RawQuery: query.Encode()}).String()
}

// addMarker inserts a hidden field at the start of the form, with the form's number and a checksum of each text field.
// The checksums let the server detect which fields the user edited.
func (f *markupForm) addMarker(formNumber int, unsavedForms []sentForm, joinedFormID string) {
	isUnsavedText := map[string]bool{}
	for _, form := range unsavedForms {
		for _, field := range form.typedFields() {
			if field.changed {
				isUnsavedText[strings.TrimSpace(field.text)] = true
			}
		}
	}

	markerParts := []string{strconv.Itoa(formNumber)}
	for _, field := range f.textFields() {
		initialText := field.text()
		// If the field was prefilled with text that the user typed earlier, that text must still count as an edit.
		if isUnsavedText[strings.TrimSpace(initialText)] {
			initialText = ""
		}
		markerParts = append(markerParts, field.attr("name")+":"+checksum(initialText))
	}

	value := html.EscapeString(strings.Join(markerParts, " "))
	f.htmlAfter += `<input type="hidden" name="` + markerFieldName + `" value="` + value + `"` +
		formAttribute(joinedFormID) + `>`
}

// matchSentForms pairs the submitted forms with the forms on the newly rendered page. The result maps a form on the page
// to its index in sentForms. Forms without a match have no entry.
func (m *markup) matchSentForms(sentForms []sentForm) map[*markupForm]int {
	sentIndexByForm := map[*markupForm]int{}
	for i, sent := range sentForms {
		sentFields := sent.typedFields()
		for _, form := range m.forms {
			if _, isMatched := sentIndexByForm[form]; !isMatched && form.isSameFormAs(sent, sentFields) {
				sentIndexByForm[form] = i
				break
			}
		}
	}

	return sentIndexByForm
}

// isSameFormAs reports whether f is a new rendering of a submitted form. The two forms must have the same text fields
// (at least one), and the same values in their hidden fields.
func (f *markupForm) isSameFormAs(sent sentForm, sentTextFields []typedField) bool {
	if len(sentTextFields) == 0 {
		return false
	}

	for _, c := range f.controls {
		name := c.attr("name")
		// The command id and the account id ("person") can differ between renderings.
		if !c.isHidden() || name == "command" || name == "person" {
			continue
		}
		isSameValue := func(sentValue string) bool { return unixLines(sentValue) == c.text() }
		if !slices.ContainsFunc(sent.values[name], isSameValue) {
			return false
		}
	}

	hasSameName := func(c *control, field typedField) bool { return c.attr("name") == field.name }
	return slices.EqualFunc(f.textFields(), sentTextFields, hasSameName)
}

// restoreInput fills the form with the texts and choices that were submitted. If a text was typed, it also expands the
// <details> elements around the form, so that the text is visible.
func (f *markupForm) restoreInput(sent sentForm) {
	pageFields := f.textFields() // in the same order as the submitted fields
	for i, sentField := range sent.typedFields() {
		if !sentField.changed {
			continue
		}
		if pageFields[i].text() != sentField.text {
			pageFields[i].setText(sentField.text)
		}
		for _, details := range f.enclosingDetails {
			details.toggleAttr("open", true)
		}
	}

	// Several <select> elements may share a name. The nth element gets the nth submitted value.
	selectCountByName := map[string]int{}
	for _, c := range f.controls {
		name := c.attr("name")
		sentValues := sent.values[name]
		if c.isRadioOrCheckbox() {
			c.toggleAttr("checked", slices.Contains(sentValues, c.attr("value")))
		}
		if n := selectCountByName[name]; c.tag() == "select" && n < len(sentValues) {
			for _, option := range c.options {
				option.toggleAttr("selected", option.attr("value") == sentValues[n])
			}
			selectCountByName[name]++
		}
	}
}

// orphanedTexts returns the typed texts that would be lost, because the newly rendered page no longer has their form.
// It skips texts that another field on the page shows.
func (m *markup) orphanedTexts(sentForms []sentForm, sentIndexByForm map[*markupForm]int) (texts []string) {
	isTextOnPage := map[string]bool{"": true} // an empty text cannot be lost
	hasFormOnPage := map[int]bool{}           // by index in sentForms
	for _, form := range m.forms {
		if i, ok := sentIndexByForm[form]; ok {
			hasFormOnPage[i] = true
		}
		for _, c := range form.controls {
			isTextOnPage[strings.TrimSpace(c.text())] = true
		}
	}

	for i, sent := range sentForms {
		if hasFormOnPage[i] {
			continue
		}
		for _, field := range sent.typedFields() {
			if field.changed && !isTextOnPage[strings.TrimSpace(field.text)] {
				texts = append(texts, field.text)
			}
		}
	}

	return texts
}

// copyPanel returns the HTML of a panel that shows unsaved texts in read-only fields, from which the user can copy
// them. The panel is a form, so that the texts also survive a language switch.
func copyPanel(loc doc.Locale, texts []string) string {
	var panel strings.Builder
	panel.WriteString(`<form method="post" class="slip"><p id="unsent-texts">`)
	panel.WriteString(html.EscapeString(loc.Say("page/unsent-texts")) + `</p>`)
	for _, text := range texts {
		panel.WriteString(`<div class="ask"><textarea class="form-control" name="unsent" rows="4" dir="auto" readonly`)
		panel.WriteString(` aria-labelledby="unsent-texts">` + "\n" + html.EscapeString(text) + `</textarea></div>`)
	}

	return panel.String() + `</form>`
}
