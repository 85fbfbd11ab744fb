package doc

import (
	"slices"
	"strings"

	"tavolo/internal/firstpagetext"
)

// Overview is some lines of facts, and then the latest decisions on each matter. The template "overview" draws it, and
// files get the same words without marks and links.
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

// KeyEntry explains a mark. Word is empty if Meaning is a sentence by itself.
type KeyEntry struct{ Kind, Word, Meaning string }

// OverviewMatter is the counts of one matter, with its latest decisions.
type OverviewMatter struct {
	ID, Title, Examples, Counts string
	Rows                        []OverviewRow
	// More is set if Rows lacks some decisions.
	More Link
}

// OverviewRow is one decision.
type OverviewRow struct {
	Kind, Role   string
	Wording      Link
	Note, Day    string
	Outcome      string
	IsBadOutcome bool
	// Detail continues Outcome, and begins with its own separator.
	Detail string
	// Proposer says that a service user proposed it, and Lost that it was then voted down. Neither is ever printed,
	// because members know who proposed what.
	Proposer, Lost string
}

func (o *Overview) asFile() (blocks []Block) {
	for _, warning := range o.Warnings {
		blocks = append(blocks, Block{Para: &Para{Line: warning, Class: "notice"}})
	}
	for _, fact := range o.Facts {
		blocks = append(blocks, Paragraph(Strong(fact.Name+".").Add(" ", withoutLinks(slices.Concat(fact.Values...))...)))
	}

	var key []string
	for _, entry := range o.Key {
		if entry.Word != "" {
			key = append(key, entry.Word+": "+entry.Meaning)
		}
	}
	if len(key) > 0 {
		blocks = append(blocks, Note(strings.Join(key, " ")))
	}

	for _, matter := range o.Matters {
		blocks = append(blocks, NewSection(matter.ID, Plain(matter.Title), matter.asFile(o.Columns)...))
	}
	SetLevels(blocks, 2)
	return append(blocks, Block{Para: &Para{Line: withoutLinks(o.Closing), Class: "note"}})
}

func (m OverviewMatter) asFile(columns []string) []Block {
	blocks := []Block{Paragraph(Strong(m.Counts))}
	if len(m.Rows) == 0 {
		return blocks
	}

	table := &Table{Columns: columns}
	for _, row := range m.Rows {
		table.AddRow(Plain(row.Role), Plain(row.Wording.Text).Add(" ", Piece{Text: row.Note, Quiet: true}),
			Strong(row.Outcome).Add(row.Detail), Plain(row.Day))
	}
	return append(blocks, Block{Table: table})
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
