// Package doc defines a format-independent model of a document, made of sections, paragraphs, facts, lists and tables.
// It renders that model as a web page, as Markdown, as terminal text, and as DOCX or ODT. So the web page and the
// downloaded file of the same minutes always have the same content.
//
// Locale provides translated texts, and People provides the names and quotations that a page may show. The package does
// no I/O of its own.
package doc

import (
	"html/template"
	"slices"
)

// Piece is a span of text with uniform formatting. A Line consists of pieces.
type Piece struct {
	Text string
	// Strong emphasizes the text.
	Strong bool
	// Class is a CSS class for Strong text.
	Class string
	// Tally is drawn in place of the text, which becomes its name. Markdown and the terminal keep the text. It may be nil.
	Tally *Tally
	// Square stands before the text, except in Markdown and the terminal. It may be nil.
	Square *Square
	// Quiet sets the text in small, grey type.
	Quiet bool
	// Code marks an identifier, such as a version or an address, on web pages.
	Code bool
	// Role is a code such as "decisive" if the text names a role in a decision. Web pages then show the role's icon.
	Role string
	// Verbatim is true if a user wrote this span of text. Such text keeps its line breaks and is never translated.
	Verbatim bool
	// Added and Removed mark inserted and deleted words in a comparison of two texts. Only web pages show these marks.
	Added, Removed bool
	// Href makes the text a link.
	Href string
	// TypedLink is true if a user gave the Href. Markdown keeps only such links.
	TypedLink bool
}

// Line is a line of text.
type Line []Piece

// Add appends plain text to a line, and then more pieces.
func (l Line) Add(text string, more ...Piece) Line {
	return append(append(l, Piece{Text: text}), more...)
}

// Block is a part of a document; exactly one of its contents is set.
type Block struct {
	Section *Section
	Para    *Para
	Facts   []Fact
	List    *List
	Table   *Table
	// Prose is what a person wrote, with its lists and tables.
	Prose []ProsePart
	// Signatures has the label below each line on which a person signs.
	Signatures []Line
	Overview   *Overview
	// Key defines the roles, and explains their squares where these are drawn.
	Key []KeyEntry
	// Charts stand side by side. Only a report has them.
	Charts []Chart
	// Blanks are two labels, each before a line that a person fills in. Only a report has them.
	Blanks []string
	// IsBox is an empty frame in which a person writes. Only a report has one.
	IsBox bool
	// Picture is an image, and Link is a link on a line of its own. Both appear only on web pages.
	Picture *Picture
	Link    *Piece
	Code    *Code
	// Fold is a section that the reader can fold away or expand on screen. It is printed only if expanded. In a
	// downloaded document it starts a new page.
	Fold *Collapsible
	// AreOutcomes sets Facts off with a bar at their side, as what came of an item in the minutes.
	AreOutcomes bool
	// AreRoll sets Facts as close lines beside their labels, as the people present in the minutes.
	AreRoll bool
}

// Collapsible is a section that the reader can collapse and expand, like an HTML <details> element.
type Collapsible struct {
	Title  string
	Open   bool
	Blocks []Block
}

// Code is a code block with a copy button, for example for a shell command.
type Code struct {
	// ID is unique in the document.
	ID     string
	Text   string
	Copy   string
	Copied string
}

// Section has a heading and content.
type Section struct {
	// ID is unique in the document.
	ID     string
	Title  Line
	Blocks []Block
	// Level is the level of the heading, 2 to 6. A Document sets it when it is written; other pages call SetLevels.
	Level int
	// StartsPage applies to the files and the printout of a report.
	StartsPage bool
}

// Chart has a label and a bar in each row.
type Chart struct {
	Title string
	Rows  []Fact
}

// Para is a paragraph.
type Para struct {
	Line
	// Class is the CSS class, such as "note" (small print), "notice" (highlighted) or "empty" (a placeholder).
	Class string
}

// Fact is one entry of a description list: a label with one or more values.
type Fact struct {
	Name   string
	Values []Line
}

// List is a list with one line per entry.
type List struct {
	Numbered bool
	Items    []Line
}

// Table is a table with column headings. The first cell of each row is the row's heading.
type Table struct {
	Caption string
	Columns []string
	Rows    [][]Line
	// Class has further CSS classes.
	Class string
	// Widths has each column's share of the page in the files of a report. Without it, the columns are equally wide.
	Widths []int
}

// AddRow appends a row.
func (t *Table) AddRow(cells ...Line) { t.Rows = append(t.Rows, cells) }

// Document is a titled sequence of blocks, which can be rendered as a web page or as a file.
type Document struct {
	// Kind is the type of the document, shown above the title.
	Kind   string
	Title  Line
	Blocks []Block
	// Crumb, if set, replaces the title in the breadcrumbs, for example if the parent page has the same title.
	Crumb string
	// Actions are links next to the title, for example to downloads and forms. They are not printed.
	Actions Line
	// MoreActions are less important links, shown in a collapsed menu.
	MoreActions Line
	// Renews turns on auto-reload: the page reloads when the user switches back to it, in case its content has changed.
	Renews bool
	// Feed is the address of a feed on the same subject, which feed readers detect; "" if there is none.
	Feed string
	// Paper applies to files, and to the page of a report. It can be nil.
	Paper *Paper
}

// Add appends blocks.
func (d *Document) Add(blocks ...Block) { d.Blocks = append(d.Blocks, blocks...) }

// Plain returns a line without formatting.
func Plain(text string) Line { return Line{{Text: text}} }

// Strong returns an emphasized line.
func Strong(text string) Line { return Line{{Text: text, Strong: true}} }

// UserText returns a line of text that a user wrote, which is shown verbatim (see Piece.Verbatim).
func UserText(text string) Line { return Line{{Text: text, Verbatim: true}} }

// Number returns a line with a number.
func Number[T uint32 | uint64 | int](number T) Line { return Plain(Itoa(number)) }

// Paragraph returns a paragraph.
func Paragraph(l Line) Block { return Block{Para: &Para{Line: l}} }

// Note returns a paragraph in small print.
func Note(text string) Block { return Block{Para: &Para{Line: Plain(text), Class: "note"}} }

// Notice returns a paragraph that stands out.
func Notice(text string) Block { return Block{Para: &Para{Line: Plain(text), Class: "notice"}} }

// Bullets returns a list without numbers.
func Bullets(items []Line) Block { return Block{List: &List{Items: items}} }

// Numbered returns a numbered list.
func Numbered(items []Line) Block { return Block{List: &List{Items: items, Numbered: true}} }

// NewSection returns a section with a heading.
func NewSection(id string, title Line, blocks ...Block) Block {
	return Block{Section: &Section{ID: id, Title: title, Blocks: blocks}}
}

// Facts returns a description list of the given facts. Facts without a value are omitted.
func Facts(facts ...Fact) Block {
	return Block{Facts: slices.DeleteFunc(slices.Clone(facts), func(fact Fact) bool { return len(fact.Values) == 0 })}
}

// SetLevels assigns heading levels to all sections in blocks. Top-level sections get level, and nested sections get
// deeper levels, up to 6.
func SetLevels(blocks []Block, level int) {
	for _, b := range blocks {
		if b.Section != nil {
			b.Section.Level = min(level, 6)
			SetLevels(b.Section.Blocks, level+1)
		}
		if b.Fold != nil {
			SetLevels(b.Fold.Blocks, level)
		}
	}
}

// OptionalLine wraps line in a slice, or returns nil if line is empty. Use it for the values of a description list
// entry (Fact), because an entry without values is omitted.
func OptionalLine(line Line) []Line {
	if len(line) == 0 || line[0].Text == "" {
		return nil
	}
	return []Line{line}
}

// Picture is an image. Only web pages display it; downloaded files omit it.
type Picture struct {
	Src, Alt string
	// Drawn is the data: URL of an image that the server drew itself. If it is set, it is used instead of Src.
	Drawn template.URL
}

// Checkpoint is a signed state of the event log, printed in the minutes. Anyone who keeps the minutes can use it later
// to verify that the log was not altered.
type Checkpoint struct {
	// Text contains the public key and the signed checkpoint; QR is a QR code of Text as a data URL.
	Text, QR string
}

// IsReport reports whether the document has the layout of a report.
func (d Document) IsReport() bool { return d.Paper != nil && d.Paper.IsReport }
