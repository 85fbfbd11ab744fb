package doc

import (
	"slices"
	"strings"

	"tavolo/internal/wording/firstpagetext"
	"tavolo/internal/wording/squaretext"
)

// Stalled is the class of an outcome that a list prints in red.
const Stalled = "stalled"

// Overview is a row of squares for each matter, some lines of facts, and the latest decisions on each matter. The template
// "overview" draws it, and files get the same words without squares and links.
type Overview struct {
	// Warnings are the visits that contradict the record.
	Warnings []Line
	Facts    []Fact
	Key      []KeyEntry
	Matters  []OverviewMatter
	Closing  Line
	// Visits has the other visits. It is only for screens, and may be nil.
	Visits *Collapsible

	// Columns heads the role, the wording, the outcome and the day in a file.
	Columns []string
}

// KeyEntry explains a square.
type KeyEntry = squaretext.KeyEntry

// OverviewMatter is the counts of one matter, with its latest decisions.
type OverviewMatter struct {
	ID, Title, Examples string
	// Squares is empty without decisions, and Roles stands beside it. Files have Counts instead of both.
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

func (o *Overview) asFile() []Block {
	return o.asBlocks(func(rows []OverviewRow) Block {
		table := &Table{Columns: o.Columns}
		for _, row := range rows {
			table.AddRow(Plain(row.Role), Plain(row.Wording.Text).Add(" ", Piece{Text: row.Note, Quiet: true}),
				Strong(row.Outcome).Add(row.Detail), Plain(row.Day))
		}
		return Block{Table: table}
	})
}

// asText has lists, because a table of wordings is too wide for a terminal.
func (o *Overview) asText() []Block {
	blocks := o.asBlocks(RowsAsList)
	if o.Visits != nil {
		blocks = append(blocks, Block{Fold: o.Visits})
	}
	return blocks
}

// RowsAsList returns a list with a line for each decision.
func RowsAsList(rows []OverviewRow) Block {
	var lines []Line
	for _, row := range rows {
		lines = append(lines, row.AsLine())
	}
	return Bullets(lines)
}

func (o *Overview) asBlocks(layOut func([]OverviewRow) Block) (blocks []Block) {
	for _, warning := range o.Warnings {
		blocks = append(blocks, Block{Para: &Para{Line: warning, Class: "notice"}})
	}
	for _, fact := range o.Facts {
		blocks = append(blocks, Paragraph(Strong(fact.Name+".").Add(" ", withoutLinks(slices.Concat(fact.Values...))...)))
	}

	blocks = append(blocks, keyInWords(o.Key)...)

	for _, matter := range o.Matters {
		content := []Block{Paragraph(Strong(strings.TrimSpace(matter.Counts + " " + matter.Listed)))}
		if len(matter.Rows) > 0 {
			content = append(content, layOut(matter.Rows))
		}
		blocks = append(blocks, NewSection(matter.ID, Plain(matter.Title), content...))
	}
	SetLevels(blocks, 2)
	return append(blocks, Block{Para: &Para{Line: withoutLinks(o.Closing), Class: "note"}})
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

func withoutLinks(line Line) Line {
	line = slices.Clone(line)
	for i := range line {
		line[i].Href = ""
	}
	return line
}

// Emphasized converts a text of a first page.
func Emphasized(text firstpagetext.Text) (line Line) {
	for _, span := range text {
		line = append(line, Piece{Text: span.Text, Strong: span.Strong})
	}
	return line
}
