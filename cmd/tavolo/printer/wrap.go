package printer

import (
	"fmt"
	"strings"
	"unicode/utf8"
)

// The widths of a wrapped table's columns. The last one takes what is left.
const whoWidth, roleWidth, minDetailWidth = 28, 13, 20

type wordRow struct{ who, role, detail string }

func wrappedTable(rows []wordRow, width int) string {
	const gaps = 4
	detailWidth := max(minDetailWidth, width-whoWidth-roleWidth-gaps)

	var table strings.Builder
	for _, row := range rows {
		who, role, detail := wrap(row.who, whoWidth), wrap(row.role, roleWidth), wrap(row.detail, detailWidth)
		for i := range max(len(who), len(role), len(detail)) {
			line := fmt.Sprintf("%-*s  %-*s  %s", whoWidth, lineAt(who, i), roleWidth, lineAt(role, i), lineAt(detail, i))
			table.WriteString(strings.TrimRight(line, " ") + "\n")
		}
	}
	return table.String()
}

func lineAt(lines []string, i int) string {
	if i < len(lines) {
		return lines[i]
	}
	return ""
}

// wrap breaks a text between words, and gives every line the indentation of the first.
func wrap(text string, width int) (lines []string) {
	words := strings.TrimLeft(text, " ")
	indent := text[:len(text)-len(words)]
	for word := range strings.SplitSeq(words, " ") {
		if last := len(lines) - 1; last >= 0 && utf8.RuneCountInString(lines[last]+word) < width {
			lines[last] += " " + word
		} else {
			lines = append(lines, indent+word)
		}
	}
	return lines
}
