package doc

import (
	"strconv"
	"strings"

	"tavolo/internal/firstpagetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Matters is the top of a first page about a department: the headline, a row for each matter, and the visits. The
// template "matters" in matters.html draws it, and so do its parts "headline", "cell-key" and "matter-rows" alone.
// Files and the terminal get the same words without the bars.
type Matters struct {
	Headline firstpagetext.Headline
	// Answers says how many requests the management answered. It may be empty.
	Answers string
	Key     []firstpagetext.KeyEntry
	Rows    []MatterRow
	// Visits has a line for each visit of an evaluator.
	Visits []Line
	// Notes explains the words, and says what the rows assume and leave out.
	Notes Line

	links MatterLinks
}

// MatterRow is a worded row with its bar.
type MatterRow struct {
	firstpagetext.Row
	Cells Cells
	// Href leads to the row's decisions. It may be empty.
	Href string
}

// MatterLinks gives the addresses that the rows lead to. Without a function, or for "", there is no link.
type MatterLinks struct {
	Matter   func(eventv1.Matter) string
	Decision func(fullID string) string
}

// NewMatters words a first page.
func NewMatters(w firstpagetext.Writer, page *apiv1.FirstPage, links MatterLinks) *Matters {
	matters := &Matters{
		Headline: w.Headline(page), Answers: w.AnswersSentence(page.GetRequests()), Key: w.Key(page.GetRows()...),
		links: links,
	}
	for _, row := range w.Rows(page) {
		drawn := MatterRow{Row: row, Cells: NewCells(row)}
		if links.Matter != nil {
			drawn.Href = links.Matter(row.Matter)
		}
		matters.Rows = append(matters.Rows, drawn)
	}
	for _, visit := range page.GetVisits() {
		matters.Visits = append(matters.Visits, Emphasized(w.Visit(visit)))
	}

	if len(matters.Key) > 0 {
		matters.Notes = Emphasized(w.Meanings()).Add(" ")
	}
	if notes := w.Notes(page); notes != "" {
		matters.Notes = matters.Notes.Add(notes)
	}
	return matters
}

// QuoteAddress returns the address of a quoted decision, or "".
func (m *Matters) QuoteAddress(quote firstpagetext.Quote) string {
	if m.links.Decision == nil || quote.Decision == "" {
		return ""
	}
	return m.links.Decision(quote.Decision)
}

// Emphasized converts a text of a first page.
func Emphasized(text firstpagetext.Text) (line Line) {
	for _, span := range text {
		line = append(line, Piece{Text: span.Text, Strong: span.Strong})
	}
	return line
}

// asText has one paragraph for each row, with a line for each count, so that a file's first page stays short.
func (m *Matters) asText() []Block {
	headline := Emphasized(m.Headline.Text)
	if m.Headline.Warning != "" {
		headline = Strong(m.Headline.Warning).Add(" ", headline...)
	}
	for _, sentence := range []string{m.Headline.AnswersDue, m.Answers} {
		if sentence != "" {
			headline = headline.Add(" " + sentence)
		}
	}
	blocks := []Block{{Para: &Para{Line: headline, Class: "notice"}}}

	for _, row := range m.Rows {
		blocks = append(blocks, Block{Para: &Para{Line: row.asText(), Class: classLines}})
	}
	for _, visit := range m.Visits {
		blocks = append(blocks, Paragraph(visit))
	}
	if len(m.Notes) > 0 {
		blocks = append(blocks, Block{Para: &Para{Line: m.Notes, Class: "note"}})
	}
	return blocks
}

// classLines marks a paragraph whose line breaks are its layout, which the terminal keeps.
const classLines = "lines"

func (r MatterRow) asText() Line {
	line := Strong(r.Title + ": " + r.Word)
	if r.Decisions != "" {
		line = line.Add(" (" + strings.TrimSuffix(r.Decisions+", "+r.Confirmed, ", ") + ")")
	}
	for _, count := range r.Counts {
		line = line.Add("\n– " + count.Text.String())
		separator := ": "
		for _, quote := range count.Quotes {
			line, separator = line.Add(separator+quote.WithOutcome()), ", "
		}
	}
	if remarks := r.Remarks(); remarks != "" {
		line = line.Add("\n– " + remarks)
	}
	return line
}

// Cells is the bar of a row. The template "cells" draws it.
type Cells struct {
	Cells []Cell
	// Alt says the same in words.
	Alt string
}

// Cell is one decision or, in a long bar, all decisions with the same sign.
type Cell struct {
	firstpagetext.Sign
	// Width is a percentage of the bar. It is an attribute, because the content security policy forbids inline styles.
	Width string
}

// A bar of fewer than fullBar decisions is shorter, and above maxCells its cells merge.
const fullBar, maxCells = 8, 40

// NewCells returns the bar of a row.
func NewCells(row firstpagetext.Row) (bar Cells) {
	var total uint32
	for _, run := range row.Runs {
		total += run.Decisions
	}
	width := func(decisions uint32) string {
		return strconv.FormatFloat(100*float64(decisions)/float64(max(total, fullBar)), 'f', 2, 64) + "%"
	}

	for _, run := range row.Runs {
		if total > maxCells {
			bar.Cells = append(bar.Cells, Cell{run.Sign, width(run.Decisions)})
			continue
		}
		for range run.Decisions {
			bar.Cells = append(bar.Cells, Cell{run.Sign, width(1)})
		}
	}

	var counts []string
	for _, count := range row.Counts {
		counts = append(counts, count.Text.String())
	}
	bar.Alt = strings.TrimSuffix(strings.Join(append(counts, row.Confirmed), "; "), "; ")
	return bar
}

// MatterSummary returns a row for the cell of a table: its word, its number of decisions and a compact bar.
func MatterSummary(row firstpagetext.Row) Line {
	line := Line{{Text: row.Word, Strong: row.Sign.Kind != "", Role: signClass(row.Sign)}}
	if row.Decisions != "" {
		line = line.Add(" ", Piece{Text: "(" + row.Decisions + ")", Quiet: true})
	}
	if bar := NewCells(row); len(bar.Cells) > 0 {
		line = append(line, Piece{Cells: &bar})
	}
	return line
}

func signClass(sign firstpagetext.Sign) string {
	if sign.Hollow {
		return "role-sign " + sign.Kind + " hollow"
	}
	if sign.Kind == "" {
		return ""
	}
	return "role-sign " + sign.Kind
}
