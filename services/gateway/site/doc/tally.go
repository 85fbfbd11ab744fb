package doc

import (
	"fmt"
	"html/template"
	"strconv"
	"strings"

	"tavolo/internal/wording/squaretext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Tally is the squares of some decisions.
type Tally struct {
	Runs []squaretext.Run
	// IsBar draws a part for each role instead, and counts the signs below it.
	IsBar bool
}

// Squares returns the one cell of all tables that count decisions. address leads to their list, and may be empty.
func (l Locale) Squares(parts []*apiv1.RowPart, address string) Piece {
	runs := squaretext.Runs(parts...)
	return Piece{
		Text:  strings.TrimSpace(squaretext.Roles(string(l), runs) + "\n" + squaretext.Results(string(l), parts...)),
		Tally: &Tally{Runs: runs, IsBar: squaretext.Total(runs) > squaretext.MaxSquares}, Href: address,
	}
}

// InOneLine returns the words of a Tally as a link's name.
func (p Piece) InOneLine() string { return strings.ReplaceAll(p.Text, "\n", " · ") }

// HTML returns the squares, or the bar.
func (t *Tally) HTML() template.HTML {
	if t.IsBar {
		return template.HTML(t.bar() + t.signCounts())
	}

	var squares strings.Builder
	for _, run := range t.Runs {
		squares.WriteString(strings.Repeat(string(Square{run.Kind, run.Sign}.HTML()), int(run.N)))
	}
	return template.HTML(squares.String())
}

// bar has its widths in attributes, because the content security policy forbids inline styles.
func (t *Tally) bar() string {
	var parts strings.Builder
	for _, role := range squaretext.ByRole(t.Runs) {
		number, share := strconv.Itoa(int(role.N)), float64(role.N)/float64(squaretext.Total(t.Runs))
		fmt.Fprintf(&parts, `<svg class="square %s digits-%d" width="%.1f%%"><text x="50%%" y="50%%">%s</text></svg>`,
			template.HTMLEscapeString(role.Kind), len(number), 100*share, number)
	}
	return `<span class="role-bar" aria-hidden="true">` + parts.String() + `</span>`
}

func (t *Tally) signCounts() string {
	var counts strings.Builder
	for _, sign := range squaretext.BySign(t.Runs) {
		fmt.Fprintf(&counts, `<span>%s%d</span> `, BareSign(sign.Sign).HTML(), sign.N)
	}
	return `<span class="sign-counts" aria-hidden="true">` + counts.String() + `</span>`
}
