package minutesdraft

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"unicode"
	"unicode/utf16"

	"github.com/klippa-app/go-pdfium"
	"github.com/klippa-app/go-pdfium/references"
	"github.com/klippa-app/go-pdfium/requests"
	"github.com/klippa-app/go-pdfium/structs"
)

// glyph is a character as PDFium reports it. Its position is in points, and ignores how a viewer turns the page.
type glyph struct {
	code       rune // a Unicode character, or half of a surrogate pair
	isUnmapped bool // the font does not say which character it draws, so code is arbitrary
	isGuessed  bool // PDFium added this space or line break
	endsWord   bool // PDFium guessed a space or line break after it
	font       string

	x, y, size float64
	box        structs.FPDF_FS_RECTF
	direction  direction
}

func readGlyphs(engine pdfium.Pdfium, page requests.Page) ([]glyph, error) {
	text, err := engine.FPDFText_LoadPage(&requests.FPDFText_LoadPage{Page: page})
	if err != nil {
		return nil, fmt.Errorf("load text of page: %w", err)
	}
	defer engine.FPDFText_ClosePage(&requests.FPDFText_ClosePage{TextPage: text.TextPage})

	characters, err := engine.FPDFText_CountChars(&requests.FPDFText_CountChars{TextPage: text.TextPage})
	if err != nil {
		return nil, fmt.Errorf("count characters: %w", err)
	}

	var glyphs []glyph
	for index := range characters.Count {
		g, err := readGlyph(engine, text.TextPage, index)
		if err != nil {
			return nil, fmt.Errorf("read character %d: %w", index, err)
		}

		switch last := len(glyphs) - 1; {
		case last >= 0 && g.isGuessed:
			glyphs[last].endsWord = true
		case last >= 0 && utf16.DecodeRune(glyphs[last].code, g.code) != unicode.ReplacementChar:
			glyphs[last].code = utf16.DecodeRune(glyphs[last].code, g.code)
		case !g.isGuessed:
			glyphs = append(glyphs, g)
		}
	}

	return glyphs, nil
}

func readGlyph(engine pdfium.Pdfium, page references.FPDF_TEXTPAGE, index int) (glyph, error) {
	guessed, err := engine.FPDFText_IsGenerated(&requests.FPDFText_IsGenerated{TextPage: page, Index: index})
	if err != nil || guessed.IsGenerated {
		return glyph{isGuessed: true}, err
	}

	code, codeErr := engine.FPDFText_GetUnicode(&requests.FPDFText_GetUnicode{TextPage: page, Index: index})
	mapping, mappingErr := engine.FPDFText_HasUnicodeMapError(
		&requests.FPDFText_HasUnicodeMapError{TextPage: page, Index: index})
	font, fontErr := engine.FPDFText_GetFontInfo(&requests.FPDFText_GetFontInfo{TextPage: page, Index: index})
	size, sizeErr := engine.FPDFText_GetFontSize(&requests.FPDFText_GetFontSize{TextPage: page, Index: index})
	origin, originErr := engine.FPDFText_GetCharOrigin(&requests.FPDFText_GetCharOrigin{TextPage: page, Index: index})
	box, boxErr := engine.FPDFText_GetLooseCharBox(&requests.FPDFText_GetLooseCharBox{TextPage: page, Index: index})
	transform, transformErr := engine.FPDFText_GetMatrix(&requests.FPDFText_GetMatrix{TextPage: page, Index: index})
	if err := errors.Join(codeErr, mappingErr, fontErr, sizeErr, originErr, boxErr, transformErr); err != nil {
		return glyph{}, err
	}

	matrix, scale := transform.Matrix, size.FontSize // a negative size turns the text upside down
	return glyph{
		code:       rune(code.Unicode),
		isUnmapped: mapping.HasUnicodeMapError,
		font:       font.FontName[strings.IndexByte(font.FontName, '+')+1:], // without the prefix of a subset
		x:          origin.X,
		y:          origin.Y,
		size:       math.Hypot(scale*float64(matrix.C), scale*float64(matrix.D)),
		box:        box.Rect,
		direction:  nearestDirection(scale*float64(matrix.A), scale*float64(matrix.B)),
	}, nil
}

func (g glyph) character(page structs.FPDF_FS_RECTF) character {
	pageLeft, _ := g.direction.span(page)
	x, y := g.direction.upright(g.x, g.y)
	_, right := g.direction.span(g.box)

	return character{text: g.text(), x: x - pageLeft, y: y, width: right - x, size: g.size, endsWord: g.endsWord}
}

func (g glyph) text() string {
	const lineEndHyphen = 0x02 // PDFium's code for a hyphen that divides a word

	// TeX's bitmap fonts have neither a name nor a map, but their letters have the codes of Latin-1.
	isUnknown := (g.isUnmapped && g.font != "") || unicode.IsControl(g.code)
	switch {
	case !g.isUnmapped && g.code == lineEndHyphen:
		return "-"
	case !g.isUnmapped && unicode.IsSpace(g.code):
		return " "
	case isUnknown && symbolFontPattern().MatchString(g.font):
		return bullet
	case isUnknown:
		return unreadable
	}
	return toUnicode(g.font, string(g.code))
}

// direction is the angle of a line of text, counterclockwise in steps of 45 degrees. The steps are coarse so that the
// slightly slanted lines of a recognized scan stay together.
type direction int

const (
	directions    = 8
	directionStep = 2 * math.Pi / directions
)

func nearestDirection(x, y float64) direction {
	steps := int(math.Round(math.Atan2(y, x) / directionStep))
	return direction((steps + directions) % directions)
}

// upright turns a point of the page so that text in this direction runs from left to right.
func (d direction) upright(x, y float64) (float64, float64) {
	sin, cos := math.Sincos(float64(d) * directionStep)
	return x*cos + y*sin, y*cos - x*sin
}

// span returns where a box begins and ends along this direction.
func (d direction) span(box structs.FPDF_FS_RECTF) (start, end float64) {
	start, end = math.Inf(1), math.Inf(-1)
	for _, x := range []float32{box.Left, box.Right} {
		for _, y := range []float32{box.Bottom, box.Top} {
			corner, _ := d.upright(float64(x), float64(y))
			start, end = min(start, corner), max(end, corner)
		}
	}

	return start, end
}

// layOutGlyphs returns the lines of a page. It lays out each direction separately, and the commonest first, so that a
// turned page is read, and a stamp along the margin does not break into the lines.
func layOutGlyphs(glyphs []glyph, page structs.FPDF_FS_RECTF) (lines []string) {
	characters := map[direction][]character{}
	for _, g := range glyphs {
		characters[g.direction] = append(characters[g.direction], g.character(page))
	}

	commonestFirst := slices.SortedFunc(maps.Keys(characters), func(a, b direction) int {
		return cmp.Or(cmp.Compare(len(characters[b]), len(characters[a])), cmp.Compare(a, b))
	})
	for _, d := range commonestFirst {
		left, right := d.span(page)
		part := layOutPage(characters[d], right-left)
		if len(lines) > 0 && len(part) > 0 {
			lines = append(lines, "")
		}
		lines = append(lines, part...)
	}

	return lines
}
