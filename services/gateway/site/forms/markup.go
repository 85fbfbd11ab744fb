package forms

import (
	"bytes"
	"slices"
	"strings"

	"golang.org/x/net/html"
)

// markup is a tokenized HTML page whose forms can be modified. Unmodified tokens are written back byte for byte.
type markup struct {
	tokens []*token
	// bodyStart is the <body> tag, and titleEnd is the first </h1> tag. Either may be nil.
	bodyStart, titleEnd *token
	// languageLinks are the links to the page in each language.
	languageLinks []element
	// forms lists the page's forms with method="post".
	forms []*markupForm
}

// token is an HTML tag or a run of text.
type token struct {
	html.Token
	// raw is the token's HTML source. htmlAfter is extra HTML to insert right after the token.
	raw, htmlAfter string
}

// element is a start tag with its end tag.
type element struct{ start, end *token }

// markupForm is a form with its fields and buttons.
type markupForm struct {
	*token
	controls []*control
	// readers has the start tags of the lines that say who reads the entry.
	readers []*token
	// enclosingDetails lists the <details> elements around the form.
	enclosingDetails []*token
}

// control is a field or a button.
type control struct {
	*token
	// content is the text inside a <textarea>, or nil for other controls.
	content *token
	// options lists the <option> tags of a <select>.
	options []*token
}

func parseMarkup(page []byte) *markup {
	m := &markup{}
	var openForm *markupForm
	var lastControl *control
	var openDetails []*token
	var previousTag string

	for tokenizer := html.NewTokenizer(bytes.NewReader(page)); tokenizer.Next() != html.ErrorToken; {
		t := &token{raw: string(tokenizer.Raw())} // copy first, because Token modifies the buffer
		t.Token = tokenizer.Token()
		m.tokens = append(m.tokens, t)

		tag := t.tag()
		switch {
		case tag == "body":
			m.bodyStart = t
		case tag == "/h1" && m.titleEnd == nil:
			m.titleEnd = t
		case tag == "a" && t.hasAttr("hreflang"):
			m.languageLinks = append(m.languageLinks, element{start: t})
		case tag == "/a" && len(m.languageLinks) > 0:
			if lastLink := &m.languageLinks[len(m.languageLinks)-1]; lastLink.end == nil {
				lastLink.end = t
			}
		case tag == "details":
			openDetails = append(slices.Clip(openDetails), t) // Clip forces a copy, because earlier forms share the slice
		case tag == "/details" && len(openDetails) > 0:
			openDetails = openDetails[:len(openDetails)-1]
		case tag == "form" && t.attr("method") == "post":
			openForm = &markupForm{token: t, enclosingDetails: openDetails}
			m.forms = append(m.forms, openForm)
		case tag == "/form":
			openForm, lastControl = nil, nil
		case openForm != nil && slices.Contains([]string{"input", "textarea", "select", "button"}, tag):
			lastControl = &control{token: t}
			openForm.controls = append(openForm.controls, lastControl)
		case openForm != nil && slices.Contains(strings.Fields(t.attr("class")), "readers"):
			openForm.readers = append(openForm.readers, t)
		case lastControl != nil && tag == "option":
			lastControl.options = append(lastControl.options, t)
		case lastControl != nil && t.Type == html.TextToken && previousTag == "textarea":
			lastControl.content = t
		}
		previousTag = tag
	}

	return m
}

func (m *markup) bytes() []byte {
	var page bytes.Buffer
	for _, t := range m.tokens {
		page.WriteString(t.raw)
		page.WriteString(t.htmlAfter)
	}
	return page.Bytes()
}

func (t *token) tag() string {
	switch t.Type {
	case html.StartTagToken:
		return t.Data
	case html.EndTagToken:
		return "/" + t.Data
	}
	return ""
}

func (t *token) attrIndex(key string) int {
	return slices.IndexFunc(t.Attr, func(a html.Attribute) bool { return a.Key == key })
}

func (t *token) hasAttr(key string) bool { return t.attrIndex(key) >= 0 }

func (t *token) attr(key string) string {
	if i := t.attrIndex(key); i >= 0 {
		return t.Attr[i].Val
	}
	return ""
}

func (t *token) setAttr(key, value string) {
	t.removeAttr(key)
	t.Attr = append(t.Attr, html.Attribute{Key: key, Val: value})
	t.raw = strings.TrimSuffix(t.raw, ">") + " " + key + `="` + html.EscapeString(value) + `">`
}

func (t *token) removeAttr(key string) {
	if i := t.attrIndex(key); i >= 0 {
		t.Attr = slices.Delete(t.Attr, i, i+1)
		t.raw = t.String()
	}
}

func (t *token) toggleAttr(key string, on bool) {
	if !on {
		t.removeAttr(key)
	} else if !t.hasAttr(key) {
		t.setAttr(key, "")
	}
}

func (c *control) isHidden() bool { return c.attr("type") == "hidden" }

func (c *control) isRadioOrCheckbox() bool {
	return c.attr("type") == "radio" || c.attr("type") == "checkbox"
}

func (c *control) isSubmit() bool { return c.tag() == "button" && c.attr("type") != "button" }

// Password fields are excluded, because their content must never be sent back to the browser.
func (c *control) isText() bool {
	if !c.hasAttr("name") {
		return false
	}
	nonTextTypes := []string{"hidden", "radio", "checkbox", "file", "password", "submit"}
	return (c.tag() == "input" && !slices.Contains(nonTextTypes, c.attr("type"))) || c.tag() == "textarea"
}

func (c *control) text() string {
	if c.content != nil {
		return strings.TrimPrefix(c.content.Data, "\n") // browsers ignore a leading newline in a textarea
	}
	return unixLines(c.attr("value"))
}

func (c *control) setText(text string) {
	if c.tag() == "input" {
		c.setAttr("value", text)
		return
	}

	if c.content != nil {
		c.content.raw = ""
	}
	c.htmlAfter = "\n" + html.EscapeString(text) // browsers ignore a leading newline in a textarea
}

func (f *markupForm) textFields() []*control {
	return slices.DeleteFunc(slices.Clone(f.controls), func(c *control) bool { return !c.isText() })
}
