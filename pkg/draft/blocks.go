package draft

import (
	"strconv"
	"strings"
	"unicode"
)

// blockKind is the visible form of a block.
type blockKind int

const (
	blockParagraph blockKind = iota
	blockHeading             // marked as a heading, as in Markdown
	blockBullet
	blockNumbered // "3. Orto"
	blockItem     // "Punto 3: Orto"
	blockRow      // of a table
)

// block is a non-empty line of a document.
type block struct {
	kind   blockKind
	line   int
	text   string   // without its bullet, number or heading mark
	number int      // 0 if the block has none
	cells  []string // of a row

	afterGap, beforeGap bool // an empty line stands above it, or below it
}

// sentence is a sentence with the number of its line.
type sentence struct {
	line int
	text string
}

var (
	headingMark = lazy(`^#{1,6}\s+`)
	bulletMark  = lazy(`^(?:(?:[-*+•·▪◦–—>]|[a-z]\))\s+)+`)
	numberMark  = lazy(`^\(?(\d{1,2})(?:\s*[.):°]+(?:\s*[-–])?(?:\s+|$)|[.)]\b|\s*[-–]\s+)`)
	itemMark    = lazy(`(?i)^(?:punto|p\.to|item)\s+(?:n\.?\s*°?\s*)?(\d{1,2})\b[\s.):°–-]*`)
)

var emphasisMarks = strings.NewReplacer("**", "", "__", "")

// splitBlocks converts the lines of a document to blocks.
func splitBlocks(lines []string) (blocks []block) {
	isEmpty := func(i int) bool { return i < 0 || i >= len(lines) || strings.TrimSpace(lines[i]) == "" }

	for i, line := range lines {
		if isEmpty(i) || isTableRule(line) {
			continue
		}

		next := parseBlock(emphasisMarks.Replace(line))
		next.line, next.afterGap, next.beforeGap = i+1, isEmpty(i-1), isEmpty(i+1)
		if next.text != "" || next.number > 0 {
			blocks = append(blocks, next)
		}
	}

	return blocks
}

func parseBlock(line string) block {
	if cells := splitCells(line); len(cells) > 1 && !isIndented(line, cells) {
		return block{kind: blockRow, cells: cells, text: joinFilled(cells, " ")}
	}

	parsed := block{text: strings.Join(strings.Fields(line), " ")}
	if mark := headingMark().FindString(parsed.text); mark != "" {
		parsed.kind, parsed.text = blockHeading, parsed.text[len(mark):]
	} else if mark := bulletMark().FindString(parsed.text); mark != "" {
		parsed.kind, parsed.text = blockBullet, parsed.text[len(mark):]
	}

	kind, match := blockItem, itemMark().FindStringSubmatch(parsed.text)
	if match == nil {
		kind, match = blockNumbered, numberMark().FindStringSubmatch(parsed.text)
	}
	if match == nil {
		return parsed
	}

	rest := parsed.text[len(match[0]):]
	if rest != "" && unicode.IsDigit(rune(rest[0])) && !strings.HasSuffix(match[0], " ") { // a date or an hour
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
	return bulletMark().MatchString(text) || numberMark().MatchString(text)
}

// abbreviations have a full stop that does not end a sentence.
var abbreviations = newWordSet("dott sig sigg prof art avv ing arch geom rag pag dr ssa ra mr mrs ms cllr on prot")

// sentences splits the text of a block.
func (b block) sentences() (all []sentence) {
	text, start := []rune(b.text), 0
	add := func(end int) {
		if part := strings.TrimSpace(string(text[start:end])); part != "" {
			all = append(all, sentence{b.line, part})
		}
		start = end
	}

	for i := 0; i+2 < len(text); i++ {
		opens := unicode.IsUpper(text[i+2]) || strings.ContainsRune(`"«“`, text[i+2])
		if !strings.ContainsRune(".!?", text[i]) || text[i+1] != ' ' || !opens {
			continue
		}

		word := i
		for word > start && unicode.IsLetter(text[word-1]) {
			word--
		}
		if text[i] != '.' || i-word != 1 && !abbreviations[strings.ToLower(string(text[word:i]))] {
			add(i + 1)
		}
	}

	add(len(text))
	return all
}
