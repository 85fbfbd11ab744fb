package doc

import (
	"embed"
	"html/template"
	"io"
	"io/fs"
	"net/url"
	"slices"
	"strings"
	"sync"

	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/text/usertext"
)

// Documents as HTML. html/template escapes every text, so that input stays text.
// The page loads only Tavolo's own style sheets and script.

//go:embed frame.html doc.html prose.html components.html overview.html
var baseTemplates embed.FS

// Page is a web page that can render itself. Implementations of Render call Frame.Write with their template.
type Page interface {
	Render(w io.Writer, frame Frame) error
}

// Frame is the data for the page layout: the header, navigation and footer around a page's content. It differs for each
// request.
type Frame struct {
	Lang  Locale
	Voice Voice
	// Here is the URL of the current page, including its query. The links to other languages are built from it.
	Here *url.URL
	// Style is the URL of the general style sheet. FrameStyle is the URL of the style sheet for the page layout and its
	// components. The web client uses both too. Either may be empty.
	Style, FrameStyle string
	// MinutesStyle is the URL of the style sheet for pages whose Head has IsMinutes, or "".
	MinutesStyle string
	// DeviceScript is the URL of the script that looks after what the web client keeps in the browser, or "".
	DeviceScript string
	// Person is the id of the signed-in account, or "". Forms include it as a hidden field.
	Person string
	// Workspace is the id of the workspace that the page belongs to, or "".
	Workspace string
	Reader    User
	Trail     Trail
	// IsOutdated is true if the views of the workspace have stopped.
	IsOutdated bool
}

// NoticeAddress returns the address of the privacy notice that applies to the page.
func (f Frame) NoticeAddress() string { return NoticeAddress(f.Workspace) }

// AccessibilityAddress returns the address of the page with the workspace's accessibility statement.
func (f Frame) AccessibilityAddress() string { return WorkspaceAddress(f.Workspace, "/accessibility") }

// HasCode reports whether blocks contain a copyable text (a Code block) at any depth. Its copy button needs JavaScript.
func HasCode(blocks []Block) bool {
	return slices.ContainsFunc(blocks, func(block Block) bool {
		sectionHasCodeBlock := block.Section != nil && HasCode(block.Section.Blocks)
		collapsibleHasCodeBlock := block.Fold != nil && HasCode(block.Fold.Blocks)
		return block.Code != nil || sectionHasCodeBlock || collapsibleHasCodeBlock
	})
}

// Head is the data about a page that the frame puts into the HTML head.
type Head struct {
	Title  string
	Crumb  string // the page's label in the breadcrumbs; "" means Title
	Feed   string // the URL of a related feed, or ""
	Renews bool   // auto-reload: the page reloads when the user switches back to it
	// Script is true if the page needs pages.js: for copy buttons, a code in the URL fragment, passkeys or auto-reload.
	Script bool
	// IsMinutes is true for minutes, invitations and letters, which have a style sheet of their own.
	IsMinutes bool
	// Unsent is the page's form with unsaved input, or nil. The input is kept when the user switches the page's
	// language.
	Unsent *UnsentForm
}

// UnsentForm describes a form whose unsaved input must survive a change of language. The form must have the HTML id
// "unsent". The page's language links then submit the form with do=language, and its handler renders it again in the
// new language.
type UnsentForm struct {
	// Action is the address to which the form is sent.
	Action string
	// OnEnter is the value of the field "do" to submit when the user presses Enter. If it is "", Enter does nothing.
	OnEnter string
}

// Titled returns a Head with the title "kind: title", or only the title if kind is empty. A user wrote the title, so it
// is isolated in case it contains right-to-left script.
func Titled(kind, title string) Head {
	if kind == "" {
		return Head{Title: usertext.Isolate(title)}
	}
	return Head{Title: kind + ": " + usertext.Isolate(title)}
}

// Template maps each language to a function that returns the page's template. Each template is parsed on first use.
type Template map[string]func() *template.Template

// NewTemplate returns a page's Template from the named files, which must define the template "main". The files get the
// page's data in .Page, and may use the templates of frame.html, doc.html, components.html and overview.html.
func NewTemplate(files fs.FS, names ...string) Template {
	byLanguage := Template{}
	for _, lang := range catalogue.Languages() {
		functions := template.FuncMap{
			"say":  Locale(lang).Say,
			"easy": Locale(lang).Easy().Say,
			"next": func(i int) int { return i + 1 },
		}

		byLanguage[lang] = sync.OnceValue(func() *template.Template {
			base := template.Must(template.New("frame.html").Funcs(functions).ParseFS(baseTemplates, "*.html"))
			return template.Must(base.ParseFS(files, names...)) // overrides the base's definition of "main"
		})
	}

	return byLanguage
}

// Write renders a page inside the common layout, with the template for the frame's language. It falls back to Italian.
func (f Frame) Write(w io.Writer, byLanguage Template, head Head, page Page) error {
	loadTemplate := byLanguage[string(f.Lang)]
	if loadTemplate == nil {
		loadTemplate = byLanguage[catalogue.Italian]
	}

	return loadTemplate().Execute(w, struct {
		Frame
		Head
		Page Page
	}{Frame: f, Head: head, Page: page})
}

var docTemplate = NewTemplate(baseTemplates, "doc.html")

// Render writes the document as a web page.
func (d Document) Render(w io.Writer, frame Frame) error {
	SetLevels(d.Blocks, 2)
	head := Head{Title: PlainText(d.Title), Crumb: d.Crumb, Feed: d.Feed, Renews: d.Renews}
	head.Script = d.Renews || d.IsReport() || HasCode(d.Blocks)
	return frame.Write(w, docTemplate, head, d)
}

// languageLink is a link to the current page in another language.
type languageLink struct {
	Code, Name, Href string
	Current          bool
}

// ChooseLanguageParam marks a link of the language menu, which also saves the language.
const ChooseLanguageParam = "choose"

// Languages returns links to the page in every language.
func (f Frame) Languages() (languages []languageLink) {
	for _, code := range catalogue.Languages() {
		query := f.Here.Query()
		query.Set("lang", code)
		languages = append(languages, languageLink{
			Code: code, Name: Locale(code).Say("page/language"), Current: code == string(f.Lang),
			Href: f.Here.EscapedPath() + "?" + query.Encode() + "&" + ChooseLanguageParam,
		})
	}

	return languages
}

// PlainText returns the text of a line without its formatting and links. Text that a user wrote is isolated, so that
// right-to-left script cannot reorder the words around it.
func PlainText(line Line) string {
	var text strings.Builder
	for _, piece := range line {
		text.WriteString(piece.isolated())
	}
	return text.String()
}

// isolated returns the piece's text. Text that a user wrote is wrapped in Unicode directional isolates where needed, so
// that the punctuation of a right-to-left sentence stays in place.
func (p Piece) isolated() string {
	if p.Verbatim {
		return usertext.Isolate(p.Text)
	}
	return p.Text
}
