package minutesdraft

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"tavolo/pkg/text/locale"
)

// blockKind says how a line is formatted: as a paragraph, a heading, a list entry or a table row.
type blockKind int

const (
	blockParagraph blockKind = iota
	blockHeading             // marked as a heading, as in Markdown
	blockBullet
	blockNumbered // a line that starts with a number: "3. Garden"
	blockItem     // an explicit agenda item: "Item 3: Garden"
	blockRow
)

// block is a non-empty line of a document, with its formatting parsed.
type block struct {
	kind blockKind
	// line is the number of the line in the document, from 1.
	line   int
	text   string // without its bullet, number or heading mark
	bullet string // the indentation and the sign of a list entry, which differ between nested lists
	number int    // 0 if the block has none
	level  int    // the depth of a heading, from 1 for "#"
	cells  []string

	afterGap, beforeGap bool // an empty line stands above it, or below it
}

// sentence is a piece of text, usually one sentence, with the number of the line in which it stands.
type sentence struct {
	line int
	text string
}

var (
	// headingMarkPattern matches the start of a Markdown heading, such as "## ".
	headingMarkPattern = lazy(`^#{1,6}\s+`)
	// bulletMarkPattern matches the bullets or letters that start a list entry, such as "- " or "a) ".
	bulletMarkPattern = lazy(`^(?:(?:[-*+•·▪◦–—>●○■❖➢➤►\x{fffd}]|[a-z]\))\s+)+`)
	// numberMarkPattern matches and captures the number that starts a list entry, such as "3. ".
	numberMarkPattern = lazy(`^\(?(\d{1,2})(?:\s*[.):°]+(?:\s*[-–])?(?:\s+|$)|[.)]\b|\s*[-–]\s+)`)
	// itemMarkPattern matches the start of a numbered agenda item, such as "Punto 3: ", and captures the number.
	itemMarkPattern = lazy(`(?i)^(?:punto|p\.to|item)\s+(?:n\.?\s*°?\s*)?(\d{1,2})\b[\s.):°–-]*`)
)

var (
	// dotLeaderPattern matches a run of filler dots, such as "......".
	dotLeaderPattern = lazy(`\s*(?:\.{4,}|…{2,}|(?:\. ){4,})[.… ]*`)
	// contentsRowPattern matches a line of a table of contents, such as "Budget ...... 12".
	contentsRowPattern = lazy(`(?:\.{4,}|(?:\. ){4,})[.\s]*\d{1,3}\s*$`)
	// pageNumberPattern matches a line that is only a page number, such as "Page 2 of 5".
	pageNumberPattern = lazy(`(?i)^\W*(?:pag(?:e|ina|\.)?\s*\d{1,3}(?:\s*(?:/|di|of)\s*\d{1,3})?` +
		`|\d{1,3}\s*(?:/|di|of)\s*\d{1,3})\W*$`)
	// frontMatterLinePattern matches a line of YAML front matter, such as "title: Minutes".
	frontMatterLinePattern = lazy(`^(?:[\w-]+:|\s|-\s|$)`)
)

// markdownSigns removes the emphasis of Markdown, and converts its task boxes to checkboxes.
var markdownSigns = strings.NewReplacer("**", "", "__", "", `\.`, ".", "[ ] ", "☐ ", "[x] ", "☒ ", "[X] ", "☒ ")

func splitBlocks(lines []string) (frontMatter, body []block) {
	isEmpty := func(i int) bool { return i < 0 || i >= len(lines) || strings.TrimSpace(lines[i]) == "" }

	bodyStart := frontMatterLength(lines)
	for i, line := range lines {
		if isEmpty(i) || isTableRule(line) ||
			contentsRowPattern().MatchString(line) || pageNumberPattern().MatchString(line) {
			continue
		}

		cleaned := dotLeaderPattern().ReplaceAllString(markdownSigns.Replace(line), " ")
		parsed := parseBlock(cleaned)
		parsed.line, parsed.afterGap, parsed.beforeGap = i+1, isEmpty(i-1), isEmpty(i+1)
		if i < bodyStart {
			frontMatter = append(frontMatter, parsed)
		} else if parsed.text != "" || parsed.number > 0 {
			body = append(body, parsed)
		}
	}

	return frontMatter, body
}

// frontMatterLength returns the number of lines of the front matter, which is the metadata between two "---" lines at
// the start of a Markdown file. It returns 0 if there is none.
func frontMatterLength(lines []string) int {
	if stringAt(lines, 0) != "---" {
		return 0
	}

	for i, line := range lines[1:] {
		if line == "---" {
			return i + 2 // i lines of metadata, and the two "---" lines
		}
		if !frontMatterLinePattern().MatchString(line) || startsUpper(line) {
			break
		}
	}
	return 0
}

func parseBlock(line string) block {
	if cells := splitCells(line); len(cells) > 1 && !isIndented(line, cells) {
		return block{kind: blockRow, cells: cells, text: joinFilled(cells, " ")}
	}

	parsed := block{text: strings.Join(strings.Fields(line), " ")}
	if mark := headingMarkPattern().FindString(parsed.text); mark != "" {
		parsed.kind, parsed.text, parsed.level = blockHeading, parsed.text[len(mark):], strings.Count(mark, "#")
	} else if mark := bulletMarkPattern().FindString(parsed.text); mark != "" {
		parsed.kind, parsed.text = blockBullet, parsed.text[len(mark):]
		indentation := line[:len(line)-len(strings.TrimLeft(line, " \t"))]
		parsed.bullet = indentation + strings.Trim(mark, " abcdefghijklmnopqrstuvwxyz") // "a)" and "b)" are equal
	}

	kind, match := blockItem, itemMarkPattern().FindStringSubmatch(parsed.text)
	if match == nil {
		kind, match = blockNumbered, numberMarkPattern().FindStringSubmatch(parsed.text)
	}
	if match == nil {
		return parsed
	}

	rest := parsed.text[len(match[0]):]
	startsDateOrHour := rest != "" && unicode.IsDigit(rune(rest[0])) && !strings.HasSuffix(match[0], " ")
	if startsDateOrHour { // "14.3.2026" has no item number
		return parsed
	}

	parsed.number, _ = strconv.Atoi(match[1])
	parsed.text = rest
	if parsed.kind != blockHeading {
		parsed.kind = kind
	}

	return parsed
}

// isIndented reports whether the tabs of a line only indent a list entry, and do not separate cells.
func isIndented(line string, cells []string) bool {
	text := joinFilled(cells, " ")
	if strings.HasSuffix(line, "\t") || countFilled(cells) > 2 {
		return false
	}
	return bulletMarkPattern().MatchString(text) || numberMarkPattern().MatchString(text)
}

func (b block) asSentence() sentence {
	if b.kind == blockRow {
		return sentence{b.line, joinFilled(b.cells, ", ")}
	}
	return sentence{b.line, b.text}
}

// sentences never joins the texts of two cells, except for a label and its value.
func (b block) sentences() (sentences []sentence) {
	if b.kind == blockRow {
		for _, text := range cellTexts(b.cells) {
			sentences = append(sentences, block{line: b.line, text: text}.sentences()...)
		}
		return sentences
	}

	start := 0
	for _, end := range append(locale.SentenceBreaks(b.text), len(b.text)) {
		if first, _ := utf8.DecodeRuneInString(b.text[end:]); end < len(b.text) && unicode.IsDigit(first) {
			continue // a number after a stop usually belongs to it, as in "tel. 0461" and "Contr. 2"
		}
		if part := strings.TrimSpace(b.text[start:end]); part != "" {
			sentences = append(sentences, sentence{b.line, part})
		}
		start = end
	}
	return sentences
}
