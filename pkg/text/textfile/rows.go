package textfile

import (
	"encoding/csv"
	"errors"
	"io"
	"iter"
	"regexp"
	"strings"
)

var (
	// declarationPattern matches the first line in which Excel declares the separator, such as "sep=;".
	declarationPattern = regexp.MustCompile(`^"?sep=([,;\t])"?\n`)
	quotedPattern      = regexp.MustCompile(`"[^"]*"`)
	lineEnds           = strings.NewReplacer("\r\n", "\n", "\r", "\n")
)

// Rows returns the rows of a CSV file or a pasted table. An empty line gives a row without cells, so that a caller can
// number the rows as a spreadsheet does.
func Rows(text string) iter.Seq[[]string] {
	text = lineEnds.Replace(text)
	separator := findSeparator(text)
	if declared := declarationPattern.FindStringSubmatch(text); declared != nil {
		text, separator = text[len(declared[0]):], declared[1]
	}

	return func(yield func([]string) bool) {
		reader := csv.NewReader(strings.NewReader(text))
		reader.Comma = rune(separator[0])
		reader.FieldsPerRecord = -1
		reader.TrimLeadingSpace = separator != "\t" // it would also trim the tab after an empty cell

		for {
			start := reader.InputOffset()
			cells, err := reader.Read()
			if errors.Is(err, io.EOF) {
				return
			}

			for line := range strings.Lines(text[start:reader.InputOffset()]) {
				line = strings.TrimSuffix(line, "\n")
				if err == nil && line != "" {
					break
				}
				if !yield(splitPlainly(line, separator)) {
					return
				}
			}
			if err == nil && !yield(cells) {
				return
			}
		}
	}
}

// splitPlainly splits a line that is empty or is not valid CSV. Its quotation marks belong to the text, as in the pasted
// cell `"Il Faro" ODV`.
func splitPlainly(line, separator string) []string {
	if line == "" {
		return nil
	}
	return strings.Split(line, separator)
}

// findSeparator returns the separator that occurs in the most lines, outside quotation marks. In a tie, the tab wins
// over the semicolon, and both over the comma. Names and titles have commas too, so a comma must occur in more than half
// the lines, and also more often than a separator that is in more than half of them.
func findSeparator(text string) string {
	text = quotedPattern.ReplaceAllString(text, `""`)

	lines, linesWith := 0, map[string]int{}
	for line := range strings.Lines(text) {
		if line != "\n" {
			lines++
		}
		for _, separator := range []string{"\t", ";", ","} {
			if strings.Contains(line, separator) {
				linesWith[separator]++
			}
		}
	}

	best := "\t"
	if linesWith[";"] > linesWith["\t"] {
		best = ";"
	}

	isOutnumbered := linesWith[best] > lines/2 && strings.Count(text, best) >= strings.Count(text, ",")
	if linesWith[","] > max(linesWith[best], lines/2) && !isOutnumbered {
		return ","
	}
	return best
}
