package doc

import (
	"fmt"
	"strings"
)

// odtBlanks protects blanks, because OpenDocument drops those at the ends and merges repeated ones.
var odtBlanks = strings.NewReplacer(" ", `<text:s/>`, escapedTab, `<text:tab/>`)

func (f *odt) paragraph(style string, line Line) {
	f.Body.WriteString(`<text:p text:style-name="` + style + `">`)
	f.line(line)
	f.Body.WriteString(`</text:p>`)
}

// Only absolute URLs become hyperlinks.
func (f *odt) line(line Line) {
	for _, piece := range line {
		f.marks(marksOf(piece))
		if piece.Tally != nil { // a reader who cannot see the marks can display their words
			f.line(piece.Tally.captionLine())
			f.span(`text:display="none"`, piece.hiddenWords())
			continue
		}

		openTags, closeTags := "", ""
		if piece.Strong {
			openTags, closeTags = `<text:span text:style-name="Strong">`, `</text:span>`
		} else if piece.Quiet {
			openTags, closeTags = `<text:span text:style-name="Quiet">`, `</text:span>`
		}
		if strings.Contains(piece.Href, "://") {
			openTags += `<text:a xlink:type="simple" xlink:href="` + escapeXML(piece.Href) + `">`
			closeTags = `</text:a>` + closeTags
		}

		f.Body.WriteString(openTags)
		for i, text := range splitLines(piece.isolated()) {
			if i > 0 {
				f.Body.WriteString(`<text:line-break/>`)
			}
			f.Body.WriteString(odtBlanks.Replace(escapeXML(text)))
		}

		f.Body.WriteString(closeTags)
	}
}

func (f *odt) marks(marks []mark) {
	for _, m := range marks {
		var properties string
		if m.isSquare {
			properties = `fo:font-family="'` + squareFont + `'" style:font-family-generic="swiss"`
		}
		if paint, isPainted := paints[m.kind]; isPainted {
			properties += fmt.Sprintf(` fo:color="#%s" fo:background-color="#%s" fo:border="%gpt solid #%s" fo:padding="0pt"`,
				paint.ink, paint.fill, float64(paint.rimWidth)/8, paint.rim)
		}
		f.span(properties, m.text)
	}
}

func (f *odt) span(properties, text string) {
	style := f.automaticStyle(`style:family="text"`, `<style:text-properties `+properties+`/>`)
	f.Body.WriteString(`<text:span text:style-name="` + style + `">` + odtBlanks.Replace(escapeXML(text)) + `</text:span>`)
}
