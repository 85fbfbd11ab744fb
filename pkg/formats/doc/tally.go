package doc

import (
	"fmt"
	"html/template"
	"strconv"
	"strings"

	"tavolo/pkg/wording/squaretext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Tally is the squares of some decisions.
type Tally struct {
	Runs []squaretext.Run
	// IsBar draws a part for each role instead, and counts the signs below it.
	IsBar bool
	// Scale is the number of decisions that fill the width of a chart. Such a bar counts no signs. 0: not in a chart.
	Scale uint32
	// Caption names the roles below the drawing, for a reader who has no colours. It may be empty.
	Caption string
}

// Squares returns the one cell of all tables that count decisions. address leads to their list, and may be empty.
func (l Locale) Squares(parts []*apiv1.RowPart, address string) Piece {
	runs := squaretext.Runs(parts...)
	return Piece{
		Text:  strings.TrimSpace(squaretext.Roles(string(l), runs) + "\n" + squaretext.Results(string(l), parts...)),
		Tally: &Tally{Runs: runs, IsBar: squaretext.Total(runs) > squaretext.MaxSquares}, Href: address,
	}
}

// Bar returns a bar of a chart, in which scale decisions fill the width.
func (l Locale) Bar(parts []*apiv1.RowPart, scale uint32) Piece {
	runs := squaretext.Runs(parts...)
	return Piece{Text: squaretext.Roles(string(l), runs), Tally: &Tally{Runs: runs, IsBar: true, Scale: scale}}
}

// Captioned makes the roles of a piece's Tally visible as words.
func (p Piece) Captioned() Piece {
	roles, _, _ := strings.Cut(p.Text, "\n")
	first, rest, _ := strings.Cut(roles, " ")

	tally := *p.Tally
	tally.Caption = first + " " + strings.ToLower(rest)
	p.Tally = &tally
	return p
}

// hiddenWords returns the words of a Tally that its caption lacks, after a space.
func (p Piece) hiddenWords() string {
	if p.Tally.Caption == "" {
		return " " + p.InOneLine()
	}
	_, results, _ := strings.Cut(p.Text, "\n")
	return " " + results
}

func (t *Tally) captionLine() Line {
	if t.Caption == "" {
		return nil
	}
	return Line{{Text: "\n" + t.Caption, Quiet: true}}
}

func (t *Tally) share(role squaretext.Run) float64 {
	return float64(role.N) / float64(max(t.Scale, squaretext.Total(t.Runs)))
}

// InOneLine returns the words of a Tally as a link's name.
func (p Piece) InOneLine() string { return strings.ReplaceAll(p.Text, "\n", " · ") }

// HTML returns the squares, or the bar.
func (t *Tally) HTML() template.HTML {
	if t.Scale > 0 {
		return template.HTML(t.bar())
	}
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
		number, share := strconv.Itoa(int(role.N)), t.share(role)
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
