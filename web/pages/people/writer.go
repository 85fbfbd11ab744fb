package people

import (
	"embed"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/readmodel/peopletable"
	"tavolo/pkg/wording/peopletext"
	"tavolo/web/client"
)

//go:embed *.html
var templates embed.FS

// styled gives a page the style sheet of this package, which would slow down every other page.
type styled struct{}

func (styled) Style() string { return client.PeopleStyle() }

// writer builds this package's pages in one language.
type writer struct {
	doc.Locale
	words peopletext.Writer
	// isDenied has the decisions that the no of a visit covers, by full id.
	isDenied map[string]bool
}

func newWriter(loc doc.Locale) writer {
	return writer{Locale: loc, words: peopletext.Writer{Language: string(loc)}}
}

func (w writer) markWord(kind string) string {
	if w.words.IsOwn {
		return w.MemberMarkWord(kind)
	}
	return w.MarkWord(kind)
}

// markName returns the word of a mark after its square.
func (w writer) markName(kind string) doc.Line {
	return doc.Line{{Text: w.markWord(kind), Strong: true, Role: fill(kind)}}
}

// fill returns the kind of square that draws a kind of mark.
func fill(kind string) string {
	if kind == peopletable.LeftOut {
		return string(evidence.WordNone)
	}
	return kind
}
