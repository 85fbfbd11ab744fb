package doc

import (
	"cmp"
	"slices"
	"strings"
)

// This file lays out a report, and the head of any other document, once for Word and ODT.

// reportFile is what the two formats write in their own ways.
type reportFile interface {
	reportParagraph(style string, line Line)
	reportHeading(style string, level int, title Line)
	reportList(items []Line)
	// reportTable draws rules, and repeats its first row on each page, if it has headings.
	reportTable(style string, widths []int, rows [][]Line, hasHeadings bool)
}

// officeFile is a text document in either format.
type officeFile interface {
	reportFile
	blocks(blocks []Block)
}

func writeDocument(file officeFile, document Document) {
	SetLevels(document.Blocks, 2)
	if document.IsReport() {
		writeReport(file, document)
		return
	}

	if document.Paper != nil {
		for _, line := range document.Paper.Heading {
			file.reportParagraph("Letterhead", line)
		}
	}
	file.reportParagraph("Title", document.Title)
	if document.Paper == nil {
		file.reportParagraph("Subtitle", Plain(document.Kind))
	}

	file.blocks(document.Blocks)
}

// ReportStyle is a paragraph style. Size is in half-points, and distances are in twentieths of a point.
type ReportStyle struct {
	Name                 string
	Size, Before, After  int
	IsTitle, IsKept      bool
	StartsPage, IsFramed bool
	// IsLoose keeps rows of squares apart.
	IsLoose bool
	// Tabs are the positions of tab stops. HasDots fills the space before them.
	Tabs    []int
	HasDots bool
}

// Points returns the size of the type in points.
func (s ReportStyle) Points() float64 { return float64(s.Size) / 2 }

var reportStyles = []ReportStyle{
	{Name: "ReportKind", Size: 22, After: 40},
	{Name: "ReportTitle", Size: 32, IsTitle: true},
	{Name: "ReportHeading", Size: 26, Before: 140, After: 60, IsTitle: true, IsKept: true},
	{Name: "ReportPage", Size: 26, After: 60, IsTitle: true, IsKept: true, StartsPage: true},
	{Name: "ReportSubheading", Size: 22, Before: 160, After: 40, IsTitle: true, IsKept: true},
	{Name: "ReportLead", Size: 22, After: 80},
	{Name: "ReportText", Size: 20, After: 50},
	{Name: "ReportNote", Size: 18, Before: 60, After: 40},
	{Name: "ReportKey", Size: 18, After: 60, IsKept: true},
	{Name: "ReportCell", Size: 18, Before: 40, After: 40},
	{Name: "ReportSquares", Size: 18, Before: 40, After: 40, IsLoose: true},
	{Name: "ReportBar", Size: 18, Before: 80, Tabs: []int{1100}},
	{Name: "ReportBox", Size: 21, IsFramed: true, IsKept: true},
	{Name: "ReportBlanks", Size: 21, Before: 300, Tabs: []int{textWidth / 2, textWidth - 20}, HasDots: true},
}

// ReportStyles is empty for any other document.
func (d officeDocument) ReportStyles() []ReportStyle {
	if d.Paper == nil || !d.Paper.IsReport {
		return nil
	}
	return reportStyles
}

var reportStyleOfClass = map[string]string{"lead": "ReportLead", "note": "ReportNote", "notice": "Notice"}

// linesInBox leaves room for a few sentences by hand. Typing makes the box grow. The lines are one paragraph, which
// no page break divides.
const linesInBox = 4

func writeReport(file reportFile, document Document) {
	file.reportParagraph("ReportKind", Plain(document.Kind))
	file.reportParagraph("ReportTitle", document.Title)
	writeReportBlocks(file, document.Blocks)
}

func writeReportBlocks(file reportFile, blocks []Block) {
	paragraphs := func(style string, lines ...Line) {
		for _, line := range lines {
			file.reportParagraph(style, line)
		}
	}

	for _, block := range blocks {
		switch {
		case block.Section != nil:
			file.reportHeading(headingStyle(block.Section), block.Section.Level-1, block.Section.Title)
			writeReportBlocks(file, block.Section.Blocks)
		case block.Para != nil:
			paragraphs(cmp.Or(reportStyleOfClass[block.Para.Class], "ReportText"), block.Para.Line)
		case block.List != nil:
			file.reportList(block.List.Items)
		case block.Key != nil:
			paragraphs("ReportKey", keyLines(block.Key)...)
		case block.Table != nil:
			table := block.Table
			file.reportTable("ReportCell", sharesOfPage(table.Widths, len(table.Columns)), table.withHeadings(), true)
		case block.Charts != nil:
			file.reportTable("ReportBar", sharesOfPage(nil, max(2, len(block.Charts))), chartRows(block.Charts), false)
		case block.Blanks != nil:
			paragraphs("ReportBlanks", Plain(strings.Join(block.Blanks, " \t  ")+" \t"))
		case block.IsBox:
			paragraphs("ReportBox", slices.Repeat(Line{lineBreak}, linesInBox-1))
		default:
			paragraphs("ReportText", factLines(block.Facts)...)
		}
	}
}

func styleOfCell(style string, cell Line) string {
	if style == "ReportCell" && len(cell) > 0 && cell[0].Tally != nil {
		return "ReportSquares"
	}
	return style
}

func headingStyle(section *Section) string {
	switch {
	case section.StartsPage:
		return "ReportPage"
	case section.Level > 2:
		return "ReportSubheading"
	}
	return "ReportHeading"
}

func (t *Table) withHeadings() [][]Line { return append([][]Line{t.headings()}, t.Rows...) }

func sharesOfPage(shares []int, columns int) (widths []int) {
	if shares == nil {
		shares = slices.Repeat([]int{1}, columns)
	}
	for _, share := range shares {
		widths = append(widths, textWidth*share/sumOf(shares))
	}
	return widths
}

// chartRows gives each chart a column. A single chart has an empty neighbour.
func chartRows(charts []Chart) (rows [][]Line) {
	put := func(row, column int, cell Line) {
		if row == len(rows) {
			rows = append(rows, make([]Line, max(2, len(charts))))
		}
		rows[row][column] = cell
	}

	for column, chart := range charts {
		put(0, column, Strong(chart.Title))
		for i, bar := range chart.Rows {
			put(i+1, column, append(Plain(bar.Name+"\t"), slices.Concat(bar.Values...)...))
		}
	}
	return rows
}
