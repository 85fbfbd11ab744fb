package pages

import (
	"embed"
	"html/template"
	"io"
	"net/url"
	"slices"
	"strings"
	"sync"

	"tavolo/pkg/catalogue"
	"tavolo/pkg/typed"
)

// Documents as HTML. html/template escapes every text, so that input stays text.
// The page loads only Tavolo's own style sheets and script.

//go:embed *.html pages.css pages.js worker.js icon.png
var embedded embed.FS

// Style returns the content of /pages.css.
func Style() []byte {
	data, err := embedded.ReadFile("pages.css")
	if err != nil {
		panic("pages: " + err.Error()) // the file is embedded
	}
	return data
}

// Script returns the content of /pages.js, which adds the copy buttons.
func Script() []byte {
	data, err := embedded.ReadFile("pages.js")
	if err != nil {
		panic("pages: " + err.Error()) // the file is embedded
	}
	return data
}

// Frame is the context in which a page is rendered.
type Frame struct {
	// Lang is the language.
	Lang string
	// Here is the address of the page with its parameters, for links to other languages.
	Here *url.URL
	// Style is the address of the client's style sheet, or "" for a page without it.
	Style string
	// Person is the account of the page, which forms include; "" if the device is signed out.
	Person string
}

// HTML writes a document as a page.
func (f Frame) HTML(w io.Writer, d Doc) error {
	return f.write(w, "doc.html", page{Frame: f, Title: plainText(d.Title), Doc: d})
}

// Ballot writes the page of a ballot.
func (f Frame) Ballot(w io.Writer, b Ballot) error {
	return f.write(w, "ballot.html", page{
		Frame: f, Title: locale(f.Lang).say("page/ballot-page") + ": " + typed.Own(b.Question), Ballot: b,
	})
}

// Acts writes a page with forms.
func (f Frame) Acts(w io.Writer, a FormPage) error {
	return f.write(w, "acts.html", page{Frame: f, Title: a.Kind + ": " + typed.Own(a.Title), Acts: a})
}

// Dates writes the page for finding a date.
func (f Frame) Dates(w io.Writer, d Dates) error {
	return f.write(w, "dates.html", page{Frame: f, Title: d.Kind + " " + typed.Own(d.Title), Dates: d})
}

// Questionnaire writes a page about questionnaires.
func (f Frame) Questionnaire(w io.Writer, a QuestionnairePage) error {
	return f.write(w, "asking.html", page{Frame: f, Title: a.Kind + ": " + typed.Own(a.Title), Questionnaire: a})
}

// Coding writes a page for judging decisions.
func (f Frame) Coding(w io.Writer, c Coding) error {
	return f.write(w, "coding.html", page{Frame: f, Title: c.Kind + ": " + plainText(c.Title), Coding: c})
}

type page struct {
	Frame
	Title         string
	Doc           Doc
	Ballot        Ballot
	Acts          FormPage
	Dates         Dates
	Coding        Coding
	Paper         Paper
	Codes         Codes
	Questionnaire QuestionnairePage
	Influence     Influence
	Themes        Themes
	Rights        Rights
}

// Script reports whether the page needs the script: to copy text, to read a code from the link, to use a passkey, or to
// reload when the reader returns to it.
func (p page) Script() bool {
	return p.Doc.Renews || p.Questionnaire.AsksCode || hasCode(p.Doc.Blocks) || hasCode(p.Acts.Blocks) ||
		hasCode(p.Rights.Code) || p.Rights.Passkey != ""
}

func hasCode(blocks []Block) bool {
	return slices.ContainsFunc(blocks, func(b Block) bool {
		return b.Code != nil || b.Section != nil && hasCode(b.Section.Blocks) || b.Fold != nil && hasCode(b.Fold.Blocks)
	})
}

// language is a link to the page in another language.
type language struct {
	Code, Name, Href string
	Current          bool
}

// Languages returns links to the page in every language.
func (p page) Languages() (all []language) {
	for _, code := range catalogue.Languages() {
		q := p.Here.Query()
		q.Set("lang", code)
		all = append(all, language{
			code, locale(code).say("page/language"), p.Here.EscapedPath() + "?" + q.Encode(), code == p.Lang,
		})
	}

	return all
}

// templates maps a name and a language to a template, which is parsed at its first use.
var templates = func() map[string]func() *template.Template {
	all := map[string]func() *template.Template{}
	for _, name := range []string{
		"doc.html", "ballot.html", "acts.html", "dates.html", "coding.html", "paper.html", "codes.html", "asking.html",
		"influence.html", "themes.html", "rights.html",
	} {
		for _, lang := range catalogue.Languages() {
			functions := template.FuncMap{
				"say":    func(key string, pairs ...string) string { return locale(lang).say(key, pairs...) },
				"easy":   func(key string, pairs ...string) string { return locale(easyLanguage(lang)).say(key, pairs...) },
				"next":   func(i int) int { return i + 1 },
				"ballot": func(page string) string { return strings.TrimSuffix(page, "/page") + "/ballot" },
			}

			all[name+lang] = sync.OnceValue(func() *template.Template {
				// The last definition of "main" wins.
				return template.Must(template.New("frame.html").Funcs(functions).ParseFS(
					embedded, "frame.html", "doc.html", "slip.html", name,
				))
			})
		}
	}

	return all
}()

func (f Frame) write(w io.Writer, name string, p page) error {
	t := templates[name+f.Lang]
	if t == nil {
		t = templates[name+catalogue.Italian]
	}
	return t().Execute(w, p)
}

// plainText returns a line without formatting.
func plainText(l Line) string {
	var b strings.Builder
	for _, p := range l {
		if p.Said {
			p.Text = typed.Own(p.Text)
		}
		b.WriteString(p.Text)
	}

	return b.String()
}
