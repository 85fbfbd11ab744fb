package forms

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"html"
	"slices"
)

// The browser keeps a draft of every <textarea> (see web/src/pagedrafts.ts). A template may set these attributes:
//
//   - data-draft="ID" names the field, where its form's hidden values change between two visits;
//   - data-no-draft keeps none, where nothing tells one writer from the next.

// Drafts describes for whom the browser keeps drafts, and with which script.
type Drafts struct {
	// Script is empty if the program was built without the client.
	Script string
	// Account is empty for a visitor.
	Account      string
	SharedDevice bool
}

// markDraftFields gives each <textarea> a name that is the same at the next visit, and loads the script.
func (m *markup) markDraftFields(opts RewriteOptions) {
	if opts.Drafts.Script == "" || m.bodyStart == nil {
		return
	}

	seen := map[string]int{}
	for _, form := range m.forms {
		if form.isSecret() {
			continue
		}

		for _, field := range form.textFields() {
			if field.tag() != "textarea" || field.hasAttr("readonly") || field.hasAttr("data-no-draft") {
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
			field.setAttr("autocomplete", "off")
		}
	}

	if len(seen) > 0 {
		m.bodyStart.htmlAfter += draftsScript(opts)
	}
}

func (f *markupForm) hiddenValues() (values []string) {
	for _, c := range f.controls {
		if c.isHidden() && !slices.Contains([]string{"command", "person"}, c.attr("name")) {
			values = append(values, c.attr("name"), c.text())
		}
	}
	return values
}

func draftsScript(opts RewriteOptions) string {
	shared := ""
	if opts.Drafts.SharedDevice {
		shared = " data-shared"
	}
	return fmt.Sprintf(`<script type="module" id="drafts" src="%s" data-account="%s" data-restored="%s"`+
		` data-discard="%s"%s></script>`,
		html.EscapeString(opts.Drafts.Script), html.EscapeString(opts.Drafts.Account),
		html.EscapeString(opts.say("page/draft-restored")), html.EscapeString(opts.say("page/draft-discard")),
		shared)
}

func (o RewriteOptions) say(key string) string { return o.Lang.Say(o.Voice.Key(key)) }
