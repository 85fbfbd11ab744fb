package doc

import (
	"fmt"
	"slices"
)

// points converts twentieths of a point.
func points(twentieths int) string { return fmt.Sprintf("%.2fpt", float64(twentieths)/20) }

func (f *odt) prose(parts []ProsePart) {
	for _, part := range parts {
		for range part.BlankLines {
			f.paragraph("Prose", nil)
		}

		switch {
		case part.Outline != nil:
			f.outline(part.Outline)
		case part.Grid != nil:
			for _, grid := range part.Grid.Parts() {
				f.grid(grid)
			}
		case part.Indent > 0 || part.FollowsText:
			margins := `fo:margin-left="` + points(part.Indent*indentStep) + `"`
			if part.FollowsText {
				margins += ` fo:margin-top="` + points(paragraphGap) + `"`
			}
			f.paragraph(f.proseStyle(`<style:paragraph-properties `+margins+`/>`), part.Text)
		default:
			f.paragraph("Prose", part.Text)
		}
	}
}

func (f *odt) outline(outline *Outline) {
	style, start := "Bullets", ""
	if outline.FirstNumber > 0 {
		style, start = "Numbers", ` text:start-value="`+Itoa(outline.FirstNumber)+`"`
	}
	if index := f.numberingIndex(outline.Numbering); index > 0 {
		style += Itoa(index)
	}

	f.Body.WriteString(`<text:list text:style-name="` + style + `">`)
	for _, point := range outline.Points {
		f.Body.WriteString(`<text:list-item` + start + `>`)
		f.paragraph("Prose", point.Text)
		f.prose(point.Below)
		f.Body.WriteString(`</text:list-item>`)
		start = ""
	}
	f.Body.WriteString(`</text:list>`)
}

func (f *odt) grid(grid *Grid) {
	widths, fontSize := grid.columnWidths()
	writeRow := func(cells []Line) {
		f.Body.WriteString(`<table:table-row>`)
		for i, cell := range cells {
			properties := `<style:text-properties fo:font-size="` + points(10*fontSize) + `"/>`
			if grid.HasFigures[i] {
				properties = `<style:paragraph-properties fo:text-align="end"/>` + properties
			}
			f.cell("GridCell", f.proseStyle(properties), cell)
		}
		f.Body.WriteString(`</table:table-row>`)
	}

	f.beginFixedTable(widths, `fo:margin-top="0.1cm" fo:margin-bottom="0.2cm"`)
	if grid.Heading != nil {
		f.Body.WriteString(`<table:table-header-rows>`)
		writeRow(grid.strongHeading())
		f.Body.WriteString(`</table:table-header-rows>`)
	}
	for _, cells := range grid.Rows {
		writeRow(cells)
	}
	f.Body.WriteString(`</table:table>`)
}

func (f *odt) signatures(labels []Line) {
	f.keepEndingWithNext()
	for row := range slices.Chunk(labels, signaturesPerRow) {
		f.beginFixedTable([]int{signatureWidth, signatureGap, signatureWidth},
			`fo:margin-top="1.1cm" style:may-break-between-rows="false" `+odtKeepWithNext)
		f.Body.WriteString(`<table:table-row>`)
		f.cell("Signature", "Prose", row[0])
		f.cell("Blank", "Prose", nil)
		if len(row) > 1 {
			f.cell("Signature", "Prose", row[1])
		} else {
			f.cell("Blank", "Prose", nil)
		}
		f.Body.WriteString(`</table:table-row></table:table>`)
	}

	// Otherwise LibreOffice adds a paragraph of full height, which can begin an empty page.
	f.paragraph(f.proseStyle(`<style:paragraph-properties fo:line-height="1pt" fo:margin-bottom="0cm"/>`), nil)
}

func (f *odt) beginFixedTable(widths []int, properties string) {
	style := f.automaticStyle(`style:family="table"`,
		`<style:table-properties style:width="`+points(sumOf(widths))+`" table:align="left" table:border-model="collapsing" `+
			properties+`/>`)
	f.Body.WriteString(`<table:table table:style-name="` + style + `">`)
	for _, width := range widths {
		style := f.automaticStyle(`style:family="table-column"`,
			`<style:table-column-properties style:column-width="`+points(width)+`"/>`)
		f.Body.WriteString(`<table:table-column table:style-name="` + style + `"/>`)
	}
}

func (f *odt) cell(cellStyle, paragraphStyle string, line Line) {
	f.Body.WriteString(`<table:table-cell table:style-name="` + cellStyle + `" office:value-type="string">`)
	f.paragraph(paragraphStyle, line)
	f.Body.WriteString(`</table:table-cell>`)
}
