package forms

import (
	"bytes"
	"cmp"
	"html"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/formats/doc"
)

// Every page goes through RewriteForms after it is rendered, so that all forms get five guarantees without code of
// their own:
//
//   - Pressing Enter in a field does not submit the form. A field can opt out with the attribute enterkeyhint, if its
//     action can be undone.
//   - Switching the language keeps what was typed.
//   - A rejected form keeps what was typed. If the page no longer has the field, the text is shown for copying.
//   - The browser keeps a draft of each text until Tavolo confirms it (see drafts.go), and nothing of a secret form
//     (see secrets.go).
//   - A screen reader says who reads the entry (see readers.go).
//
// A form that cannot be rebuilt by a GET request has the id "unsent" (see doc.UnsentForm). Its own handler provides the
// first two guarantees.

const (
	// unsentFormID is the HTML id of a form that preserves its own input across a language switch (see doc.UnsentForm).
	unsentFormID = "unsent"
	// defaultMergedFormID is the HTML id given to the <form> into which mergeForms merges a page's forms, if it has no
	// id.
	defaultMergedFormID = "typed"
	// maxUnsavedFields is the most texts that are shown for copying in a field each, because every submitted form is
	// compared with every field of the page. More texts share one field.
	maxUnsavedFields = 100
)

// RewriteOptions describes the request for which RewriteForms rewrites a page.
type RewriteOptions struct {
	Lang  doc.Locale
	Voice doc.Voice
	// RequestURL is the URL that the browser requested. PageURL is the URL at which a GET request renders this page.
	// They differ if a form is posted to another URL than that of its page.
	RequestURL, PageURL *url.URL
	// Unsaved is form input that the user submitted but that was not saved, or nil. It is put back into the page's
	// fields.
	Unsaved *Input
	Drafts  Drafts
}

// RewriteForms rewrites the forms of a rendered HTML page, so that pressing Enter does not submit them and typed text
// survives errors and language switches. It also restores opts.Unsaved into the matching fields.
func RewriteForms(page []byte, opts RewriteOptions) []byte {
	var unsavedForms []sentForm
	if opts.Unsaved != nil {
		unsavedForms = opts.Unsaved.forms
	}
	if len(unsavedForms) == 0 && !bytes.Contains(page, []byte(`method="post"`)) {
		return page
	}

	parsed := parseMarkup(page)
	unsavedIndexByForm := parsed.matchSentForms(unsavedForms)
	if orphaned := parsed.orphanedTexts(unsavedForms, unsavedIndexByForm); len(orphaned) > 0 && parsed.titleEnd != nil {
		parsed.titleEnd.htmlAfter = unsavedTextsPanel(opts, orphaned)
		parsed = parseMarkup(parsed.bytes()) // parse again, because the panel is a new form
		unsavedIndexByForm = parsed.matchSentForms(unsavedForms)
	}

	// The forms with text fields will be merged into one, so that every submission carries all typed text.
	textForms := slices.DeleteFunc(slices.Clone(parsed.forms), func(f *markupForm) bool { return len(f.textFields()) == 0 })
	var formsToMerge []*markupForm
	if parsed.bodyStart != nil && !slices.ContainsFunc(parsed.forms, (*markupForm).handlesLanguageSwitch) {
		formsToMerge = textForms
	}

	for _, form := range parsed.forms {
		// A form without an action posts to the current URL. Remove the previous submission's parameter from that URL.
		if !form.hasAttr("action") && opts.RequestURL.Query().Has(FormNumberParam) {
			form.setAttr("action", withParameters(opts.RequestURL, FormNumberParam, ""))
		}
		// These forms get their hidden button for the Enter key from mergeForms or from the page's template.
		hasEnterKeyGuard := slices.Contains(formsToMerge, form) || form.handlesLanguageSwitch()
		if !hasEnterKeyGuard && form.reactsToEnter() {
			form.htmlAfter = hiddenEnterButton(form, "")
		}
	}

	var mergedFormID string
	if len(formsToMerge) > 0 {
		mergedFormID = parsed.mergeForms(formsToMerge, opts)
	}
	for formNumber, form := range textForms {
		form.addMarkerField(formNumber, unsavedForms, mergedFormID)
		if i, ok := unsavedIndexByForm[form]; ok && !form.handlesLanguageSwitch() {
			form.restoreInput(unsavedForms[i])
		}
	}
	parsed.describeByReaders()
	parsed.markDraftFields(opts)
	parsed.addSendingTexts(opts)
	parsed.protectSecretForms(opts)

	return parsed.bytes()
}

// handlesLanguageSwitch reports whether the form's own handler keeps the typed text when the user switches the page's
// language. Such a form is marked by a special HTML id (see doc.UnsentForm).
func (f *markupForm) handlesLanguageSwitch() bool { return f.attr("id") == unsentFormID }

func (f *markupForm) reactsToEnter() bool {
	return slices.ContainsFunc(f.controls, func(c *control) bool {
		return (c.tag() == "input" && !c.isHidden()) || c.tag() == "select"
	})
}

// hiddenEnterButton returns the HTML of a hidden submit button. Pressing Enter in a field presses a form's first
// button, so this button decides what Enter does. Normally the button is disabled, which prevents accidental
// submissions. A form opts in to submitting on Enter by giving a field the attribute enterkeyhint.
func hiddenEnterButton(form *markupForm, formID string) string {
	button := `<button` + formAttribute(formID)
	if !slices.ContainsFunc(form.controls, func(c *control) bool { return c.hasAttr("enterkeyhint") }) {
		button += " disabled"
	}
	return button + " hidden></button>"
}

func formAttribute(id string) string {
	if id == "" {
		return ""
	}
	return ` form="` + html.EscapeString(id) + `"`
}

// mergeForms attaches the controls of all the given forms to the first form, so that any submission includes every
// typed text. It also turns the language links into submit buttons. It returns the HTML id of the first form.
func (m *markup) mergeForms(forms []*markupForm, opts RewriteOptions) string {
	const urlEncoded = "application/x-www-form-urlencoded"
	firstForm := forms[0]
	formID := cmp.Or(firstForm.attr("id"), defaultMergedFormID)
	if !firstForm.hasAttr("id") {
		firstForm.setAttr("id", formID)
	}

	for _, link := range m.languageLinks {
		languageSwitchURL := withParameters(opts.PageURL, "lang", link.start.attr("hreflang"),
			FormNumberParam, LanguageSwitch) // tells the server to only render the page again
		link.start.Data, link.end.raw = "button", "</button>"
		link.start.removeAttr("href")
		link.start.removeAttr("hreflang")
		link.start.setAttr("form", formID)
		link.start.setAttr("formaction", languageSwitchURL)
		link.start.setAttr("formenctype", urlEncoded)
		link.start.setAttr("formnovalidate", "")
	}

	if len(forms) == 1 {
		m.bodyStart.htmlAfter = hiddenEnterButton(firstForm, formID)
		return formID
	}

	// With several forms, Enter must never submit. Passing a blank form always yields a disabled button.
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
			if targetURL, err := opts.RequestURL.Parse(target); err == nil {
				c.setAttr("formaction", withParameters(targetURL, FormNumberParam, strconv.Itoa(formNumber)))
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

// addMarkerField inserts a hidden field at the start of the form. The field has the form's number and a checksum of
// each text field, so that the server can detect which fields the user edited. unsavedForms has the input of an earlier
// submission that was not saved. mergedFormID is the HTML id of the <form> that submits the field, or "".
func (f *markupForm) addMarkerField(formNumber int, unsavedForms []sentForm, mergedFormID string) {
	unsavedTextSet := map[string]bool{}
	for _, form := range unsavedForms {
		for _, field := range form.textFields() {
			if field.changed {
				unsavedTextSet[strings.TrimSpace(field.text)] = true
			}
		}
	}

	hiddenValueParts := []string{strconv.Itoa(formNumber)}
	for _, field := range f.textFields() {
		initialText := field.text()
		// If the field was prefilled with text that the user typed earlier, that text must still count as an edit.
		if unsavedTextSet[strings.TrimSpace(initialText)] {
			initialText = ""
		}
		hiddenValueParts = append(hiddenValueParts, field.attr("name")+":"+checksum(initialText))
	}

	value := html.EscapeString(strings.Join(hiddenValueParts, " "))
	f.htmlAfter += `<input type="hidden" name="` + markerFieldName + `" value="` + value + `"` +
		formAttribute(mergedFormID) + `>`
}

// matchSentForms pairs the submitted forms with the forms on the newly rendered page. The result maps a form on the page
// to its index in sentForms. Forms without a match have no entry.
func (m *markup) matchSentForms(sentForms []sentForm) map[*markupForm]int {
	sentIndexByForm := map[*markupForm]int{}
	for i, sent := range sentForms {
		sentTextFields := sent.textFields()
		for _, form := range m.forms {
			if _, isMatched := sentIndexByForm[form]; !isMatched && form.isSameFormAs(sent, sentTextFields) {
				sentIndexByForm[form] = i
				break
			}
		}
	}

	return sentIndexByForm
}

// isSameFormAs reports whether f is a new rendering of a submitted form. The two forms must have the same text fields
// (at least one), and the same values in their hidden fields.
func (f *markupForm) isSameFormAs(sent sentForm, sentTextFields []sentTextField) bool {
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

	hasSameName := func(c *control, field sentTextField) bool { return c.attr("name") == field.name }
	return slices.EqualFunc(f.textFields(), sentTextFields, hasSameName)
}

func (f *markupForm) restoreInput(sent sentForm) {
	pageFields := f.textFields()
	for i, sentField := range sent.textFields() {
		if !sentField.changed {
			continue
		}
		if pageFields[i].text() != sentField.text {
			pageFields[i].setText(sentField.text)
		}
		pageFields[i].toggleAttr("data-unsaved", true)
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
	textsOnPage := map[string]bool{"": true} // a set; it includes "", so that empty texts are never returned
	hasFormOnPage := map[int]bool{}
	for _, form := range m.forms {
		if i, ok := sentIndexByForm[form]; ok {
			hasFormOnPage[i] = true
		}
		for _, c := range form.controls {
			textsOnPage[strings.TrimSpace(c.text())] = true
		}
	}

	for i, sent := range sentForms {
		if hasFormOnPage[i] {
			continue
		}
		for _, field := range sent.textFields() {
			if field.changed && !textsOnPage[strings.TrimSpace(field.text)] {
				texts = append(texts, field.text)
			}
		}
	}

	return texts
}

// unsavedTextsPanel returns the HTML of a panel that shows unsaved texts in read-only fields, from which the user can
// copy them. The panel is a form, so that the texts also survive a language switch.
func unsavedTextsPanel(opts RewriteOptions, texts []string) string {
	if len(texts) > maxUnsavedFields {
		texts = []string{strings.Join(texts, "\n\n")}
	}

	var panel strings.Builder
	panel.WriteString(`<form method="post" class="slip"><p id="unsent-texts">`)
	panel.WriteString(html.EscapeString(opts.say("page/unsent-texts")) + `</p>`)
	for _, text := range texts {
		panel.WriteString(`<div class="ask"><textarea class="form-control" name="unsent" rows="4" dir="auto" readonly`)
		panel.WriteString(` aria-labelledby="unsent-texts">` + "\n" + html.EscapeString(text) + `</textarea></div>`)
	}

	return panel.String() + `</form>`
}
