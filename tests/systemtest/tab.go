package systemtest

import (
	"bytes"
	"cmp"
	"mime/multipart"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"

	"golang.org/x/net/html"
)

// Tab is a browser's tab without JavaScript. It sends forms by the rules of HTML, so it knows nothing of Tavolo's.
type Tab struct {
	T       *testing.T
	browser *Browser
	Address *url.URL
	Status  int
	// Method is that of the request which a reload repeats.
	Method   string
	Source   string
	elements []*html.Node // in the order of the page
}

// OpenTab opens a path on the device's server. Like the device, the tab waits for the views after each form.
func (b *Browser) OpenTab(path string) *Tab {
	b.Server.T.Helper()
	page := &Tab{T: b.Server.T, browser: b}
	page.send(http.MethodGet, b.Server.URL()+path, "", "")
	return page
}

func (p *Tab) send(method, address, contentType, body string) {
	p.T.Helper()

	headers := []string{"Accept-Language", "it", "Content-Type", contentType}
	if p.Address != nil {
		headers = append(headers, "Origin", "http://"+p.Address.Host, "Referer", p.Address.String())
	}
	response, content := MustSend(p.T, p.browser.Client, method, address, body, headers...)
	if method == http.MethodPost {
		p.browser.awaitViews("")
	}

	root, err := html.Parse(bytes.NewReader(content))
	if err != nil {
		p.T.Fatal(err)
	}

	p.Address, p.Status, p.Method = response.Request.URL, response.StatusCode, response.Request.Method
	p.Source, p.elements = string(content), nil
	for node := range root.Descendants() {
		if node.Type == html.ElementNode {
			p.elements = append(p.elements, node)
		}
	}
}

// Visit opens an address relative to the page, as a reload, "back" or a link does.
func (p *Tab) Visit(address string) {
	p.T.Helper()
	p.send(http.MethodGet, p.resolve(address), "", "")
}

func (p *Tab) resolve(address string) string {
	p.T.Helper()
	resolved, err := p.Address.Parse(address)
	if err != nil {
		p.T.Fatal(err)
	}
	return resolved.String()
}

// All returns the elements with a tag, or with any if it is "", that have these attributes and values.
func (p *Tab) All(tag string, pairs ...string) []*html.Node {
	return slices.DeleteFunc(slices.Clone(p.elements), func(node *html.Node) bool {
		for pair := range slices.Chunk(pairs, 2) {
			if Attribute(node, pair[0]) != pair[1] {
				return true
			}
		}
		return tag != "" && node.Data != tag
	})
}

// First returns the first of all, which must exist.
func (p *Tab) First(tag string, pairs ...string) *html.Node {
	p.T.Helper()
	found := p.All(tag, pairs...)
	if len(found) == 0 {
		p.T.Fatalf("%s has no <%s> with %q: %s", p.Address, tag, pairs, p.Source)
	}
	return found[0]
}

// Owner returns the form that sends a field or a button, or nil.
func (p *Tab) Owner(control *html.Node) *html.Node {
	if id := Attribute(control, "form"); id != "" {
		return p.First("form", "id", id)
	}
	return EnclosingForm(control)
}

func EnclosingForm(node *html.Node) *html.Node {
	for ancestor := range node.Ancestors() {
		if ancestor.Data == "form" {
			return ancestor
		}
	}
	return nil
}

// DefaultButton returns the button that Enter presses in a field, or nil.
func (p *Tab) DefaultButton(field *html.Node) *html.Node {
	for _, button := range p.All("button") {
		if Attribute(button, "type") != "button" && p.Owner(button) == p.Owner(field) {
			return button
		}
	}
	return nil
}

// Do presses the button that sends a value as "do".
func (p *Tab) Do(value string) {
	p.T.Helper()
	p.Press(p.First("button", "name", "do", "value", value))
}

func (p *Tab) Press(button *html.Node) {
	p.T.Helper()

	form := p.Owner(button)
	var encoded []string
	var parts bytes.Buffer
	writer := multipart.NewWriter(&parts)
	for _, control := range p.elements {
		name, isSent := Attribute(control, "name"), slices.Contains([]string{"input", "textarea", "select"}, control.Data)
		if kind := Attribute(control, "type"); kind == "radio" || kind == "checkbox" {
			isSent = HasAttribute(control, "checked")
		}
		if name != "" && (isSent || control == button) && p.Owner(control) == form {
			value := strings.ReplaceAll(ValueOf(control), "\n", "\r\n")
			encoded = append(encoded, url.QueryEscape(name)+"="+url.QueryEscape(value))
			_ = writer.WriteField(name, value) // into memory
		}
	}
	_ = writer.Close()

	address := p.resolve(cmp.Or(Attribute(button, "formaction"), Attribute(form, "action")))
	if cmp.Or(Attribute(button, "formenctype"), Attribute(form, "enctype")) == "multipart/form-data" {
		p.send(http.MethodPost, address, writer.FormDataContentType(), parts.String())
	} else {
		p.send(http.MethodPost, address, "application/x-www-form-urlencoded", strings.Join(encoded, "&"))
	}
}

// TextFields returns the fields in which people type, of forms that are sent with POST.
func (p *Tab) TextFields() []*html.Node {
	return slices.DeleteFunc(p.All(""), func(node *html.Node) bool {
		isTyped := !slices.Contains([]string{"hidden", "radio", "checkbox", "file"}, Attribute(node, "type"))
		isText := node.Data == "textarea" || node.Data == "input" && isTyped
		return !isText || Attribute(p.Owner(node), "method") != "post"
	})
}

// Values returns what the fields with a name contain.
func (p *Tab) Values(name string) (values []string) {
	for _, field := range p.All("", "name", name) {
		values = append(values, ValueOf(field))
	}
	return values
}

func ValueOf(control *html.Node) (value string) {
	if control.Data == "textarea" && control.FirstChild != nil && !HasAttribute(control, "value") {
		return control.FirstChild.Data
	}
	if control.Data != "select" || HasAttribute(control, "value") {
		return Attribute(control, "value")
	}

	found := false
	for option := range control.Descendants() {
		if option.Data == "option" && (!found || HasAttribute(option, "selected")) {
			value, found = Attribute(option, "value"), true
		}
	}

	return value
}

// Fill types a text into a field, or chooses the option of a list.
func Fill(field *html.Node, value string) { SetAttribute(field, "value", value, true) }

func SetAttribute(node *html.Node, key, value string, present bool) {
	node.Attr = slices.DeleteFunc(node.Attr, func(a html.Attribute) bool { return a.Key == key })
	if present {
		node.Attr = append(node.Attr, html.Attribute{Key: key, Val: value})
	}
}

func HasAttribute(node *html.Node, key string) bool {
	return slices.ContainsFunc(node.Attr, func(a html.Attribute) bool { return a.Key == key })
}

func Attribute(node *html.Node, key string) string {
	if node == nil {
		return ""
	}
	for _, a := range node.Attr {
		if a.Key == key {
			return a.Val
		}
	}
	return ""
}
