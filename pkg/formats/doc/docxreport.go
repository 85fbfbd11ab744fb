package doc

import "fmt"

const docxRulesXML = `<w:tblBorders><w:bottom w:val="single" w:sz="4" w:space="0" w:color="90A4AE"/>` +
	`<w:insideH w:val="single" w:sz="4" w:space="0" w:color="90A4AE"/></w:tblBorders>`

func (f *docx) reportParagraph(style string, line Line) { f.paragraph(style, line, "") }

func (f *docx) reportHeading(style string, level int, title Line) {
	f.paragraph(style, title, `<w:outlineLvl w:val="`+Itoa(level-1)+`"/>`)
}

func (f *docx) reportList(items []Line) {
	for _, item := range items {
		f.paragraph("ReportText", item, f.listXML(0, 0, ""))
	}
}

func (f *docx) reportTable(style string, widths []int, rows [][]Line, hasHeadings bool) {
	var rules string
	if hasHeadings {
		rules = docxRulesXML
	}

	f.beginFixedTable(widths, rules)
	for n, row := range rows {
		var repeated, kept string
		if hasHeadings && n == 0 {
			repeated, kept = `<w:tblHeader/>`, keepWithNextXML
		}

		f.Body.WriteString(`<w:tr><w:trPr><w:cantSplit/>` + repeated + `</w:trPr>`)
		for i, cell := range row {
			fmt.Fprintf(f.Body, `<w:tc><w:tcPr><w:tcW w:w="%d" w:type="dxa"/></w:tcPr>`, widths[i])
			f.paragraph(styleOfCell(style, cell), cell, kept)
			f.Body.WriteString(`</w:tc>`)
		}
		f.Body.WriteString(`</w:tr>`)
	}
	f.Body.WriteString(`</w:tbl>`)
	f.paragraph("Gap", nil, "") // Word joins two tables that touch
}
