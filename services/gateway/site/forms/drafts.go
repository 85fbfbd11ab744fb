package forms

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
)

// The browser keeps a draft of every <textarea> and of every line of text, with the other choices of their form (see
// web/client/src/pagedrafts.ts). A template may set these attributes:
//
//   - data-draft="ID" names the field, where its form's hidden values change between two visits;
//   - data-no-draft keeps none, where nothing tells one writer from the next;
//   - autocomplete="off" keeps none of a single line, such as a code.

// Drafts describes for whom the browser keeps drafts.
type Drafts struct {
	// Account is empty for a visitor.
	Account      string
	SharedDevice bool
}

// markDraftFields gives each field with a draft a name that is the same at the next visit.
func (m *markup) markDraftFields(opts RewriteOptions) {
	seen := map[string]int{}
	for _, form := range m.forms {
		for _, field := range form.textFields() {
			if form.isSecret() || !field.keepsDraft(opts.Drafts) {
				field.removeAttr("data-draft")
				continue
			}

			id := field.attr("data-draft")
			if id == "" {
				id = fmt.Sprintf("%q", append(form.hiddenValues(), field.attr("name")))
			}
			seen[id]++
			// A hash, because the path may contain the secret of a link.
			hash := sha256.Sum256(fmt.Appendf(nil, "%s %s %d", opts.PageURL.Path, id, seen[id]))
			field.setAttr("data-draft", hex.EncodeToString(hash[:12]))
			// After "back", the browser itself would restore the text, also for the next person at a shared tablet.
			if !field.hasAttr("autocomplete") {
				field.setAttr("autocomplete", "off")
			}
		}
	}

	if len(seen) > 0 && m.bodyStart != nil {
		m.bodyStart.setAttr("data-account", opts.Drafts.Account)
		m.bodyStart.toggleAttr("data-shared", opts.Drafts.SharedDevice)
		m.bodyStart.setAttr("data-restored", opts.say("page/draft-restored"))
		m.bodyStart.setAttr("data-discard", opts.say("page/draft-discard"))
	}
}

// A visitor's single lines are names and addresses, which the next visitor must not find.
func (c *control) keepsDraft(drafts Drafts) bool {
	if c.hasAttr("readonly") || c.hasAttr("data-no-draft") {
		return false
	}

	isLine := slices.Contains([]string{"", "text", "email", "url"}, c.attr("type"))
	return c.tag() == "textarea" || isLine && drafts.Account != "" && c.attr("autocomplete") != "off"
}

func (f *markupForm) hiddenValues() (values []string) {
	for _, c := range f.controls {
		if c.isHidden() && !slices.Contains([]string{"command", "person", "initial"}, c.attr("name")) {
			values = append(values, c.attr("name"), c.text())
		}
	}
	return values
}

// addSendingTexts gives web/client/src/pageforms.ts its words.
func (m *markup) addSendingTexts(opts RewriteOptions) {
	if m.bodyStart != nil {
		m.bodyStart.setAttr("data-sending", opts.say("page/form-sending"))
		m.bodyStart.setAttr("data-unconfirmed", opts.say("page/form-unconfirmed"))
	}
}

func (o RewriteOptions) say(key string) string { return o.Lang.Say(o.Voice.Key(key)) }
