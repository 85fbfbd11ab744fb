package draft

import (
	"strings"
	"unicode"
	"unicode/utf16"

	"github.com/ledongthuc/pdf"
)

// pdfFont has the properties of a font that text extraction needs.
type pdfFont struct {
	name       string
	codeLength int            // the bytes in each character code: 1 or 2
	texts      map[int]string // the text of each character code, from the font's ToUnicode map
	encoding   pdf.TextEncoding

	widths       map[int]float64 // by character code, in thousandths of the font size
	defaultWidth float64         // for the characters of a composite font that have no entry in widths
}

// maxCode is the highest character code, because a code has at most two bytes.
const maxCode = 1<<16 - 1

func newPDFFont(value pdf.Value) *pdfFont {
	font := &pdfFont{codeLength: 1, texts: map[int]string{}, widths: map[int]float64{}}
	name := value.Key("BaseFont").Name()
	font.name = name[strings.IndexByte(name, '+')+1:] // without the prefix of a subset
	if unicodeMap := value.Key("ToUnicode"); unicodeMap.Kind() == pdf.Stream {
		font.readUnicodeMap(readStream(unicodeMap))
	}

	if value.Key("Subtype").Name() == "Type0" {
		font.codeLength = 2
		font.readCompositeWidths(value.Key("DescendantFonts").Index(0))
		return font
	}

	font.encoding = (&pdf.Font{V: value}).Encoder()
	firstCode, widths := int(value.Key("FirstChar").Int64()), value.Key("Widths")
	scale := 1.0 // converts the font's widths to thousandths of the font size
	if glyphSpace := value.Key("FontMatrix"); glyphSpace.Len() > 0 {
		scale = 1000 * glyphSpace.Index(0).Float64()
	}
	for i := range widths.Len() {
		font.widths[firstCode+i] = scale * widths.Index(i).Float64()
	}

	return font
}

// readCompositeWidths reads the character widths of a composite font. Each entry of its W array is either "firstCode
// [width width …]" or "firstCode lastCode width".
func (f *pdfFont) readCompositeWidths(descendant pdf.Value) {
	f.defaultWidth = 1000
	if declared := descendant.Key("DW"); !declared.IsNull() {
		f.defaultWidth = declared.Float64()
	}

	widthEntries := descendant.Key("W")
	for i := 0; i+1 < widthEntries.Len(); i += 2 {
		firstCode, next := int(widthEntries.Index(i).Int64()), widthEntries.Index(i+1)
		if next.Kind() == pdf.Array {
			for k := range next.Len() {
				f.widths[firstCode+k] = next.Index(k).Float64()
			}
			continue
		}

		lastCode := int(next.Int64())
		for code := max(firstCode, 0); code <= min(lastCode, maxCode); code++ {
			f.widths[code] = widthEntries.Index(i + 2).Float64()
		}
		i++ // this form has a third element
	}
}

// readUnicodeMap reads a font's ToUnicode map (ISO 32000, 9.10.3). The PDF library cannot be used for this, because it
// ignores the map if the font also has an encoding.
func (f *pdfFont) readUnicodeMap(stream []byte) {
	for operator, operands := range operations(stream) {
		// Each pair of operands is a character code and its text.
		for ; operator == "endbfchar" && len(operands) >= 2; operands = operands[2:] {
			f.texts[parseCode(operands[0].text)] = decodeUTF16(operands[1].text, 0)
		}

		// Each triple is a first code, a last code, and either the text of the first code or an array of texts.
		for ; operator == "endbfrange" && len(operands) >= 3; operands = operands[3:] {
			first, last, target := parseCode(operands[0].text), parseCode(operands[1].text), operands[2]
			for offset := 0; first+offset <= last; offset++ {
				if target.isString {
					f.texts[first+offset] = decodeUTF16(target.text, offset)
				} else if offset < len(target.array) {
					f.texts[first+offset] = decodeUTF16(target.array[offset].text, 0)
				}
			}
		}
	}
}

func parseCode(raw string) (code int) {
	for _, b := range []byte(raw) {
		code = (code<<8 | int(b)) & maxCode
	}
	return code
}

// decodeUTF16 adds offset to the last code unit, as ToUnicode ranges require.
func decodeUTF16(raw string, offset int) string {
	var units []uint16
	for ; len(raw) > 0; raw = raw[min(2, len(raw)):] {
		units = append(units, uint16(parseCode(raw[:min(2, len(raw))])))
	}

	if len(units) > 0 {
		units[len(units)-1] += uint16(offset)
	}
	return string(utf16.Decode(units))
}

// decode returns the text of one character code, and its width in thousandths of the font size.
func (f *pdfFont) decode(raw string) (text string, width float64) {
	code := parseCode(raw)

	text, ok := f.texts[code]
	if !ok && f.encoding != nil {
		text, ok = f.encoding.Decode(raw), true
	}
	if text != "" && strings.TrimSpace(text) == "" {
		text = " "
	} else if !ok || strings.ContainsFunc(text, unicode.IsControl) {
		text = unreadable
	}

	if text == unreadable && symbolFontPattern().MatchString(f.name) {
		text = bullet
	}

	width, hasWidth := f.widths[code]
	switch {
	case hasWidth:
	case f.codeLength > 1:
		width = f.defaultWidth
	default:
		width = standardWidth(f.name, text)
	}
	return toUnicode(f.name, strings.ToValidUTF8(text, unreadable)), width
}
