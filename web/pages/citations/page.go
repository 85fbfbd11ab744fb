package citations

import (
	"embed"
	"io"
	"net/url"
	"slices"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/text/alphabet"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/files"
)

//go:embed citation.html
var templates embed.FS

var pageTemplate = doc.NewTemplate(templates, "citation.html")

type page struct {
	doc.Locale
	citation   files.Citation
	file       *export.CitedFile
	filters    url.Values
	groupTitle string
	// base is the server's address, and address that of the request.
	base    string
	address *url.URL
}

// layout is what citation.html draws.
type layout struct {
	Title  string
	Blocks []doc.Block
	Pager  *doc.Pager
}

// Render implements doc.Page.
func (l layout) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, pageTemplate, doc.Head{Title: l.Title, Script: true}, l)
}

func (p page) layout() (l layout) {
	var table []doc.Block
	if p.citation.Table == export.Table3 {
		table = p.table3()
	} else {
		table, l.Pager = p.decisions()
	}

	l.Title = p.Say("page/citation-title", "of", usertext.Isolate(p.citation.Title(p.language())))
	l.Blocks = slices.Concat([]doc.Block{
		p.Paragraph("page/citation-stays"), p.facts(), p.reference(),
		p.Section("table", "page/citation-table", slices.Insert(table, 0, p.Note("page/citation-columns"))...),
	}, p.departments())
	doc.SetLevels(l.Blocks, 2)
	return l
}

func (p page) facts() doc.Block {
	var asOf string
	if p.filters.Has("asOf") {
		asOf = p.Moment(p.citation.AsOf)
	}

	return doc.Facts(
		p.Fact("page/report-period", p.DayRange(p.filters.Get("from"), p.filters.Get("to"))),
		p.Fact("page/report-whose", p.Users(p.filters.Get("who"))),
		p.UserTextFact("page/first-group", p.groupTitle),
		p.enumFact("scope", "page/filter-scope", eventv1.Scope(0)), p.enumFact("area", "page/filter-area", eventv1.Area(0)),
		p.enumFact("stage", "page/filter-stage", eventv1.Stage(0)), p.enumFact("kind", "page/session-kind", eventv1.SessionKind(0)),
		p.originFact(),
		p.Fact("page/report-as-of", asOf), p.Fact("page/report-known-at", p.Moment(p.citation.KnownAt)),
		p.codeFact("page/citation-version", p.citation.Version), p.codeFact("page/report-rules", p.citation.Rules),
	)
}

func (p page) enumFact(filter, key string, enum protoreflect.Enum) doc.Fact {
	label := p.filters.Get(filter)
	if value := enum.Descriptor().Values().ByName(protoreflect.Name(label)); value != nil {
		label = p.EnumLabel(enum.Descriptor(), value.Number())
	}
	return p.Fact(key, label)
}

func (p page) originFact() (none doc.Fact) {
	switch p.filters.Get("origin") {
	case apiv1.Origin_ORIGIN_HELD_HERE.String():
		return p.Fact("page/filter-origin", p.Say("page/origin-held-here"))
	case apiv1.Origin_ORIGIN_WRITTEN_LATER.String():
		return p.Fact("page/filter-origin", p.Say("page/origin-written-later"))
	}
	return none
}

func (p page) codeFact(key, code string) doc.Fact {
	return p.FactLines(key, doc.OptionalLine(doc.Line{{Text: code, Code: true}}))
}

func (p page) reference() doc.Block {
	return p.Section("cite", "page/cite", p.Copyable("citation", p.citation.Reference(p.base, p.language())),
		doc.Block{Link: new(p.Link("page/cite-file", p.citation.FilePath()))},
		doc.Paragraph(p.Labelled("page/cite-sum", doc.Piece{Text: p.citation.Sha256, Code: true})),
	)
}

func (p page) departments() []doc.Block {
	if p.citation.Table != export.Table3 {
		return nil
	}

	var lines []doc.Line
	for _, department := range p.citation.Departments {
		name := usertext.Isolate(department.Name)
		if department.SignedAt != nil {
			name = p.Say("page/citation-other-server", "name", name, "day", p.Date(department.SignedAt))
		}
		if department.Erased {
			name = p.Say("page/citation-erased", "id", usertext.Isolate(department.Id))
		}
		lines = append(lines, doc.Plain(name))
	}
	slices.SortFunc(lines, func(a, b doc.Line) int { return alphabet.Compare(doc.PlainText(a), doc.PlainText(b)) })
	return p.OptionalList("departments", "page/citation-departments", lines)
}
