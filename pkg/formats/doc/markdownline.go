package doc

import (
	"fmt"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"tavolo/pkg/text/usertext"
)

const hardLineBreak = "\\\n"

// lineBreak is a break of the layout, and not one that a person typed.
var lineBreak = Piece{Text: "\n"}

// multiline converts a line to Markdown and keeps its line breaks. Each continuation line starts with linePrefix, so
// that it stays inside its list item or quote.
func multiline(line Line, linePrefix string) string {
	return strings.ReplaceAll(markdownLine(line), "\n", hardLineBreak+linePrefix)
}

// oneLine replaces line breaks with spaces, because Markdown tables and headings cannot reliably contain them.
func oneLine(text string) string { return strings.ReplaceAll(text, "\n", " ") }

// Line breaks are left in place for multiline or oneLine to handle.
func markdownLine(line Line) string {
	// The texts alternate between plain and bold. Blanks at the ends of bold text go to its neighbours.
	texts := []string{""}
	for _, piece := range line {
		if isBold := len(texts)%2 == 0; piece.Strong != isBold && piece.Text != "" {
			texts = append(texts, "")
		}
		texts[len(texts)-1] += markdownPiece(piece)
	}

	texts = append(texts, "")
	for i := 1; i < len(texts)-1; i += 2 {
		texts[i-1], texts[i], texts[i+1] = emphasize(texts[i-1], texts[i], texts[i+1])
	}
	return strings.TrimSpace(strings.Join(texts, ""))
}

// emphasize makes text bold. Markdown takes asterisks literally if they have a blank on the inside, or punctuation on
// the inside and a letter on the outside. A letter that is written as a character reference counts as punctuation.
func emphasize(before, text, after string) (string, string, string) {
	core := strings.TrimSpace(text)
	if core == "" {
		return before, text, after
	}
	leading, trailing, _ := strings.Cut(text, core)
	before, after = before+leading, trailing+after

	isPunctuation := func(r rune) bool { return unicode.IsPunct(r) || unicode.IsSymbol(r) }
	blocks := func(inside, outside rune) bool {
		return isPunctuation(inside) && !isPunctuation(outside) && !unicode.IsSpace(outside)
	}

	first, _ := utf8.DecodeRuneInString(core)
	if outside, size := utf8.DecodeLastRuneInString(before); size > 0 && blocks(first, outside) {
		before = fmt.Sprintf("%s&#%d;", before[:len(before)-size], outside)
	}
	last, _ := utf8.DecodeLastRuneInString(core)
	if outside, size := utf8.DecodeRuneInString(after); size > 0 && blocks(last, outside) {
		after = fmt.Sprintf("&#%d;%s", outside, after[size:])
	}

	return before, "**" + core + "**", after
}

// addressEscaper keeps an address inside its angle brackets and its table cell.
var addressEscaper = strings.NewReplacer(
	"<", "%3C", ">", "%3E", "|", "%7C", `\`, "%5C", " ", "%20", "\n", "%0A", "\r", "%0D", "`", "%60", "&", `\&`)

func markdownPiece(piece Piece) string {
	if piece == lineBreak {
		return piece.Text
	}

	markdown := escapeMarkdown(piece.Text)
	if piece.TypedLink {
		var label strings.Builder
		writeEscaped(&label, oneLine(piece.Text), false)
		markdown = "[" + label.String() + "](<" + addressEscaper.Replace(piece.Href) + ">)"
	}

	if piece.Verbatim {
		return usertext.Isolate(markdown)
	}
	return markdown
}

// markdownSpecialChars contains the characters with a meaning in Markdown.
const markdownSpecialChars = "\\`*_{}[]<>#|~!&"

var (
	// urlPattern matches a URL without its trailing punctuation. URLs are wrapped in <>, because Markdown would
	// otherwise end the link at the first escaped character.
	urlPattern = regexp.MustCompile(`https?://[^\s<>\\]*[^\s<>\\.,;:!?)'"»”’\]]`)
	// listNumberPattern matches a leading number such as "1." that would start a Markdown list.
	listNumberPattern = regexp.MustCompile(`^( *[0-9]{1,9})([.)])`)
)

// escapeMarkdown drops blank lines, and turns URLs into autolinks.
func escapeMarkdown(text string) string {
	var builder strings.Builder
	lines := strings.FieldsFunc(text, func(r rune) bool { return r == '\n' || r == '\r' })
	for i, line := range lines {
		if i > 0 {
			line = strings.TrimLeft(line, " \t")
			if line == "" {
				continue
			}
			builder.WriteByte('\n')
		}

		if match := listNumberPattern.FindStringSubmatch(line); match != nil { // "1." would start a list
			listMarker, digits, punctuation := match[0], match[1], match[2]
			builder.WriteString(digits + `\` + punctuation)
			line = line[len(listMarker):]
		}

		offset := 0
		for _, bounds := range urlPattern.FindAllStringIndex(line, -1) {
			urlStart, urlEnd := bounds[0], bounds[1]
			writeEscaped(&builder, line[offset:urlStart], offset == 0)
			address := strings.ReplaceAll(line[urlStart:urlEnd], "|", "%7C") // a "|" would end a table cell
			builder.WriteString("<" + address + ">")
			offset = urlEnd
		}

		writeEscaped(&builder, line[offset:], offset == 0)
	}

	return builder.String()
}

func writeEscaped(b *strings.Builder, text string, atLineStart bool) {
	for _, r := range text {
		couldStartListOrUnderline := atLineStart && strings.ContainsRune("-+=", r)
		if couldStartListOrUnderline || strings.ContainsRune(markdownSpecialChars, r) {
			b.WriteByte('\\')
		}
		b.WriteRune(r)
		if r != ' ' { // leading spaces still count as the start of the line
			atLineStart = false
		}
	}
}
