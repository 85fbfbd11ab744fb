package doc

import (
	"fmt"
	"strings"
)

func (f *docx) paragraph(style string, line Line, extraProperties string) {
	f.Body.WriteString(`<w:p><w:pPr>`)
	if style != "" {
		f.Body.WriteString(`<w:pStyle w:val="` + style + `"/>`)
	}
	f.Body.WriteString(extraProperties + `</w:pPr>`)
	f.line(line)
	f.Body.WriteString(`</w:p>`)
}

// Only absolute URLs become hyperlinks.
func (f *docx) line(line Line) {
	for _, piece := range line {
		f.marks(marksOf(piece))
		if piece.Tally != nil { // a reader who cannot see the marks can display their words
			f.line(piece.Tally.captionLine())
			f.Body.WriteString(`<w:r><w:rPr><w:vanish/></w:rPr><w:t xml:space="preserve">` + escapeXML(piece.hiddenWords()) + `</w:t></w:r>`)
			continue
		}

		properties := ""
		if piece.Strong {
			properties = `<w:b/>`
		} else if piece.Quiet {
			properties = `<w:rStyle w:val="Quiet"/>`
		}

		isLink := strings.Contains(piece.Href, "://")
		if isLink {
			f.Links = append(f.Links, piece.Href)
			fmt.Fprintf(f.Body, `<w:hyperlink r:id="link%d">`, len(f.Links))
			properties += `<w:color w:val="004D99"/>` + f.fontSizeXML + `<w:u w:val="single"/>` // blue, underlined
		} else {
			properties += f.fontSizeXML
		}

		for i, text := range splitLines(piece.isolated()) {
			f.Body.WriteString(`<w:r><w:rPr>` + properties + `</w:rPr>`)
			if i > 0 {
				f.Body.WriteString(`<w:br/>`)
			}
			text = strings.ReplaceAll(escapeXML(text), escapedTab, `</w:t><w:tab/><w:t xml:space="preserve">`)
			f.Body.WriteString(`<w:t xml:space="preserve">` + text + `</w:t></w:r>`)
		}

		if isLink {
			f.Body.WriteString(`</w:hyperlink>`)
		}
	}
}

func (f *docx) marks(marks []mark) {
	for _, m := range marks {
		f.Body.WriteString(`<w:r><w:rPr>`)
		if m.isSquare {
			fmt.Fprintf(f.Body, `<w:rFonts w:ascii=%[1]q w:eastAsia=%[1]q w:hAnsi=%[1]q w:cs=%[1]q/>`, squareFont)
		}
		if paint, isPainted := paints[m.kind]; isPainted {
			fmt.Fprintf(f.Body, `<w:noProof/><w:color w:val=%q/><w:bdr w:val="single" w:sz="%d" w:space="0" w:color=%q/>`+
				`<w:shd w:val="clear" w:color="auto" w:fill=%q/>`, paint.ink, paint.rimWidth, paint.rim, paint.fill)
		}
		f.Body.WriteString(`</w:rPr><w:t xml:space="preserve">` + m.text + `</w:t></w:r>`)
	}
}
