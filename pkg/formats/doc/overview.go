package doc

import (
	"slices"
	"strings"

	"tavolo/pkg/wording/overviewtext"
	"tavolo/pkg/wording/squaretext"
)

// Stalled is the class of an outcome that a list prints in red.
const Stalled = "stalled"

// Overview is a row of squares for each matter, some lines of facts, and the latest decisions on each matter. The template
// "overview" draws it, and the terminal gets the same words without squares and links.
type Overview struct {
	// Question heads the squares, and says whose role they show.
	Question string
	// Warnings are the visits that contradict the record.
	Warnings []Line
	Facts    []Fact
	Key      []KeyEntry
	Matters  []OverviewMatter
	Closing  Line
	// Visits has the other visits. It is only for screens, and may be nil.
	Visits *Collapsible
}

// KeyEntry explains a square.
type KeyEntry = squaretext.KeyEntry

// OverviewMatter is the counts of one matter, with its latest decisions.
type OverviewMatter struct {
	ID, Title, Examples string
	// Squares is empty without decisions, and Roles stands beside it. The terminal has Counts instead of both.
	Squares       Line
	Roles, Counts string
	Rows          []OverviewRow
	// More is set if Rows lacks some decisions, and Listed says so if they have no list.
	More   Link
	Listed string
}

// HasSection reports whether a web page has more to say about the matter than its squares.
func (m OverviewMatter) HasSection() bool { return len(m.Rows) > 0 || m.More.Href != "" }

// OverviewRow is one decision.
type OverviewRow struct {
	Square    Square
	Role      string
	Wording   Link
	Note, Day string
	Outcome   string
	// Tone is the CSS class of Outcome, or "".
	Tone string
	// Detail continues Outcome, and begins with its own separator.
	Detail string
	// Sides says whether a service user proposed it, and how many took the decision. It is never printed, because
	// members know who proposed and who decided.
	Sides string
}

// AsLine returns the row for a list. Its role and its address may be unknown.
func (r OverviewRow) AsLine() (line Line) {
	if r.Role != "" {
		line = Line{{Text: r.Role, Square: &r.Square}, {Text: ": "}}
	}
	line = append(line, Piece{Text: r.Wording.Text, Href: r.Wording.Href}).Add(" ", Piece{Text: r.Outcome, Strong: true, Class: r.Tone})
	return line.Add(r.Detail+". ", Piece{Text: strings.TrimSpace(r.Day + ". " + r.Note), Quiet: true})
}

// RowsAsList returns a list with a line for each decision.
func RowsAsList(rows []OverviewRow) Block {
	var lines []Line
	for _, row := range rows {
		lines = append(lines, row.AsLine())
	}
	return Bullets(lines)
}

// asText has lists, because a table of wordings is too wide for a terminal.
func (o *Overview) asText() (blocks []Block) {
	for _, warning := range o.Warnings {
		blocks = append(blocks, Block{Para: &Para{Line: warning, Class: "notice"}})
	}
	for _, fact := range o.Facts {
		blocks = append(blocks, Paragraph(Strong(fact.Name+".").Add(" ", slices.Concat(fact.Values...)...)))
	}

	blocks = append(blocks, keyInWords(o.Key)...)

	for _, matter := range o.Matters {
		content := []Block{Paragraph(Strong(strings.TrimSpace(matter.Counts + " " + matter.Listed)))}
		if len(matter.Rows) > 0 {
			content = append(content, RowsAsList(matter.Rows))
		}
		blocks = append(blocks, NewSection(matter.ID, Plain(matter.Title), content...))
	}
	SetLevels(blocks, 2)
	blocks = append(blocks, Block{Para: &Para{Line: o.Closing, Class: "note"}})
	if o.Visits != nil {
		blocks = append(blocks, Block{Fold: o.Visits})
	}
	return blocks
}

// keyInWords omits an entry without a word, which explains only something that is drawn.
func keyInWords(key []KeyEntry) []Block {
	var definitions []string
	for _, entry := range key {
		if entry.Word != "" {
			definitions = append(definitions, entry.Word+": "+entry.Meaning)
		}
	}
	if len(definitions) == 0 {
		return nil
	}
	return []Block{Note(strings.Join(definitions, " "))}
}

// Emphasized converts a text of a first page.
func Emphasized(text overviewtext.Text) (line Line) {
	for _, span := range text {
		line = append(line, Piece{Text: span.Text, Strong: span.Strong})
	}
	return line
}
