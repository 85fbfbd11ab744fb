package draft

import (
	"bytes"
	"errors"
	"sort"
	"strings"

	"github.com/ledongthuc/pdf"
)

// maxPages is the maximum number of pages in a PDF.
const maxPages = 200

// openPDF reads the text of a PDF by lines. Scanned pages have no text. The library panics on broken files, which
// openPDF converts to an error.
func openPDF(data []byte) (d *document, err error) {
	defer func() {
		if recover() != nil {
			d, err = nil, errBroken
		}
	}()
	r, err := pdf.NewReader(bytes.NewReader(data), int64(len(data)))
	switch {
	case errors.Is(err, pdf.ErrInvalidPassword):
		return nil, errEncrypted
	case err != nil:
		return nil, errBroken
	case r.NumPage() > maxPages:
		return nil, tooLong(r.NumPage(), maxPages)
	}
	d = &document{gaps: true}
	size := 0
	for n := 1; n <= r.NumPage(); n++ {
		p := r.Page(n)
		if p.V.IsNull() {
			continue
		}
		for _, l := range linesOfPage(characters(p), widthOf(p)) {
			d.lines = append(d.lines, linesOf(l)...)
			size += len(l)
		}
		if size > 4*maxText {
			return nil, tooManyCharacters(size / 4)
		}
	}
	if size == 0 {
		return nil, errNoText
	}
	return d, nil
}

// minFullLine is the minimum length of a full line, as a share of the page width. Pages with only short lines have no
// full lines.
const minFullLine = 0.7

// widthOf returns the width of a page, which it can inherit from its parent, or that of A4 if none is stated.
func widthOf(p pdf.Page) float64 {
	for v := p.V; v.Kind() == pdf.Dict; v = v.Key("Parent") {
		if box := v.Key("MediaBox"); box.Len() == 4 {
			return box.Index(2).Float64() - box.Index(0).Float64()
		}
	}
	return 595
}

// pdfLine has the characters at about the same height.
type pdfLine struct {
	y, size float64
	signs   []character
}

// linesOfPage combines the characters of a page into lines, from left to right. A wide gap separates table columns,
// and a narrow one words. A line that only continues a full line is joined to it.
func linesOfPage(signs []character, width float64) (lines []string) {
	var all []*pdfLine
	for _, s := range signs {
		var at *pdfLine
		for i := len(all) - 1; i >= 0 && i >= len(all)-8 && at == nil; i-- {
			if off := all[i].y - s.y; off < s.size/3 && -off < s.size/3 {
				at = all[i]
			}
		}
		if at == nil {
			at = &pdfLine{y: s.y, size: s.size}
			all = append(all, at)
		}
		at.signs = append(at.signs, s)
	}
	sort.SliceStable(all, func(i, j int) bool { return all[i].y > all[j].y })
	edge := 0.0 // right edge of the text on the page
	for _, l := range all {
		sort.SliceStable(l.signs, func(i, j int) bool { return l.signs[i].x < l.signs[j].x })
		last := l.signs[len(l.signs)-1]
		edge = max(edge, last.x+last.w)
	}
	above, end, columns := 0.0, 0.0, false
	for _, l := range all {
		text, word := l.read()
		apart := above > 0 && above-l.y > 1.9*l.size
		// The line above had no space left for its first word.
		goesOn := above > 0 && !apart && !columns && end > minFullLine*width && !strings.Contains(text, "\t") &&
			end+0.2*l.size+word > edge
		switch {
		case goesOn:
			lines[len(lines)-1] += " " + text
		case apart:
			lines = append(lines, "", text)
		default:
			lines = append(lines, text)
		}
		last := l.signs[len(l.signs)-1]
		above, end, columns = l.y, last.x+last.w, strings.Contains(text, "\t")
	}
	return lines
}

// read returns the text of a line and the width of its first word.
func (l *pdfLine) read() (text string, word float64) {
	var b strings.Builder
	end, begin, whole := l.signs[0].x, l.signs[0].x, false
	for _, s := range l.signs {
		gap := s.x - end
		switch {
		case gap > 2.5*l.size && b.Len() > 0:
			b.WriteByte('\t')
		case gap > 0.2*l.size && b.Len() > 0:
			b.WriteByte(' ')
		}
		if whole = whole || s.text == " " || gap > 0.2*l.size; !whole {
			word = s.x + s.w - begin
		}
		b.WriteString(s.text)
		end = s.x + s.w
	}
	return strings.TrimRight(b.String(), " "), word
}
