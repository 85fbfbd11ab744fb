package doc

import "fmt"

func (f *odt) reportParagraph(style string, line Line) { f.paragraph(style, line) }

func (f *odt) reportHeading(style string, level int, title Line) {
	fmt.Fprintf(f.Body, `<text:h text:style-name="%s" text:outline-level="%d">`, style, level)
	f.line(title)
	f.Body.WriteString(`</text:h>`)
}

func (f *odt) reportList(items []Line) { f.list("Bullets", "ReportText", items) }

func (f *odt) list(style, itemStyle string, items []Line) {
	f.Body.WriteString(`<text:list text:style-name="` + style + `">`)
	for _, item := range items {
		f.Body.WriteString(`<text:list-item>`)
		f.paragraph(itemStyle, item)
		f.Body.WriteString(`</text:list-item>`)
	}
	f.Body.WriteString(`</text:list>`)
}

func (f *odt) reportTable(style string, widths []int, rows [][]Line, hasHeadings bool) {
	properties := `fo:padding-left="0.15cm" fo:padding-right="0.15cm"`
	if hasHeadings {
		properties += ` fo:border-bottom="0.5pt solid #90a4ae"`
	}
	cellStyle := f.automaticStyle(`style:family="table-cell"`, `<style:table-cell-properties `+properties+`/>`)
	rowStyle := f.automaticStyle(`style:family="table-row"`, `<style:table-row-properties fo:keep-together="always"/>`)
	writeRow := func(row []Line) {
		f.Body.WriteString(`<table:table-row table:style-name="` + rowStyle + `">`)
		for _, cell := range row {
			f.cell(cellStyle, styleOfCell(style, cell), cell)
		}
		f.Body.WriteString(`</table:table-row>`)
	}

	f.beginFixedTable(widths, `fo:margin-bottom="0.2cm"`)
	if hasHeadings {
		f.Body.WriteString(`<table:table-header-rows>`)
		writeRow(rows[0])
		f.Body.WriteString(`</table:table-header-rows>`)
		rows = rows[1:]
	}
	for _, row := range rows {
		writeRow(row)
	}
	f.Body.WriteString(`</table:table>`)
}
