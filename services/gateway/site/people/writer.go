package people

import (
	"embed"

	"tavolo/internal/wording/peopletext"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/web"
)

//go:embed *.html
var templates embed.FS

// styled gives a page the style sheet of this package, which would slow down every other page.
type styled struct{}

func (styled) Style() string { return web.PeopleStyle() }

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
