package minutesdraft

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"tavolo/pkg/text/locale"
)

// Text that was copied from a PDF viewer or saved by a mail program has a line break wherever the page ended a line.
// This file removes those breaks.

const (
	minPageWidth  = 40  // the shortest line, in characters, that wrapping can have produced
	maxPageWidth  = 160 // the longest line, in characters, that wrapping can have produced
	fullLineShare = 0.8 // a line counts as full from this share of the page width, because letters differ in width
)

var (
	// listMarkPattern matches the bullet or number that starts a list entry, such as "•" or "3)".
	listMarkPattern = lazy(`^(?:[-*•·▪◦●○■❖➢➤►–—#>|☐☒☑✓✗]` +
		`|\(?\d{1,3}[.)](?:\s|$)|\(?(?:[a-z]|[ivx]{2,4})[.)]\s|\d{1,3}\s*[-–]\s|(?i:punto|item)\s+\d)`)
	// leadingLabelPattern matches a capitalized label with a colon at the start of a line, such as "Board members:".
	leadingLabelPattern = lazy(`^\p{Lu}[\pL' ]{1,40}:(?:\s|$)`)
	// oneWordLabelPattern matches a label of one word in any case at the start of a line, such as "luogo:".
	oneWordLabelPattern = lazy(`^\pL+:(?:\s|$)`)
	// finalLinkingWordPattern matches a last word that cannot end a sentence, as in "Minutes of the".
	finalLinkingWordPattern = lazy(`(?i)(?:^|\s)(?:i|il|la|le|lo|gli|l'|un|una|di|de[il]|del?la|delle|degli|da|dal?la|dai` +
		`|a|al|alla|ai|in|nel?la|con|per|su|sul?la|e|ed|tra|fra|che|the|of|and|with|by|to|in|for` +
		`|between|among|from|into|than|or|our|their|its)$`)
)

// joinWrappedLines leaves tables, lists and short lines unchanged.
func joinWrappedLines(lines []string) []string {
	width := estimatePageWidth(lines)

	// The text is hard-wrapped if a sentence continues in lower case after a full line.
	isHardWrapped := false
	for i := 1; width > 0 && i < len(lines) && !isHardWrapped; i++ {
		isHardWrapped = isWrappedLine(lines[i-1], lines[i], width) && startsLower(lines[i])
	}
	if !isHardWrapped {
		return lines
	}

	var joined []string
	for i, line := range lines {
		if i == 0 || !isWrappedLine(lines[i-1], line, width) {
			joined = append(joined, line)
			continue
		}
		joined[len(joined)-1] = joinLines(joined[len(joined)-1], strings.TrimSpace(line))
	}
	return joined
}

// estimatePageWidth returns the number of characters in a full line, or 0 if all lines are short. It ignores the
// longest tenth of the lines, because links and tables often exceed the page width.
func estimatePageWidth(lines []string) int {
	var lengths []int
	for _, line := range lines {
		length := utf8.RuneCountInString(strings.TrimSpace(line))
		if length >= minPageWidth && length <= maxPageWidth && !strings.Contains(line, "\t") {
			lengths = append(lengths, length)
		}
	}
	if len(lengths) == 0 {
		return 0
	}

	slices.Sort(lengths)
	return lengths[len(lengths)*9/10]
}

func joinLines(above, line string) string {
	if cut, ok := strings.CutSuffix(above, "-"); ok && startsLower(line) && !strings.HasSuffix(cut, " ") {
		return cut + line
	}
	return above + " " + line
}

func endsSentence(line string) bool {
	return strings.HasSuffix(line, ":") || locale.EndsSentence(line)
}

func startsLower(text string) bool {
	first, _ := utf8.DecodeRuneInString(strings.TrimSpace(text))
	return unicode.IsLower(first)
}

// isWrappedLine reports whether a line continues the sentence of the line above, because its first word did not fit
// there. width is the page width in characters.
func isWrappedLine(above, line string, width int) bool {
	above, line = strings.TrimSpace(above), strings.TrimSpace(line)
	if above == "" || line == "" {
		return false
	}

	hasEntryMark := listMarkPattern().MatchString(line) || leadingLabelPattern().MatchString(line)
	startsEntry := hasEntryMark && !finalLinkingWordPattern().MatchString(above)
	isTableOrHeading := strings.Contains(above+line, "\t") || strings.ContainsAny(above[:1], "#|")
	bothStartWithLabel := oneWordLabelPattern().MatchString(above) && oneWordLabelPattern().MatchString(line)
	if startsEntry || isTableOrHeading || bothStartWithLabel || endsSentence(above) {
		return false
	}

	firstWord, _, _ := strings.Cut(line, " ")
	lengthWithFirstWord := utf8.RuneCountInString(above) + 1 + utf8.RuneCountInString(firstWord)
	return float64(lengthWithFirstWord) > fullLineShare*float64(width)
}
