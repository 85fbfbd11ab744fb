package minutesdraft

import (
	"archive/zip"
	"cmp"
	"encoding/xml"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// openDocumentReader holds the state of reading the content.xml of an .odt or .ods file.
type openDocumentReader struct {
	textWriter
	isSheet bool
	sheets  []sheet
	// hiddenStyles has the names of the styles that hide a sheet.
	hiddenStyles map[string]bool
	isHiddenRow  bool
	// cell is the opening tag of the current cell, which has its value.
	cell xml.StartElement
	// row has the finished cells of the current table row.
	row []string
	// mergedCells has the cells that continue in the rows below, by column.
	mergedCells map[int]mergedCell
	// cellRepeats is the number of consecutive columns that hold the current cell.
	cellRepeats int
	cellRowSpan int
	listDepth   int
	fonts       map[string]string // by style name
	style       string
	outerFonts  []string
	checkboxes  map[string]bool // checkboxes of the form, by id
}

// mergedCell is the text of a vertically merged cell, with the number of further rows that the cell covers.
type mergedCell struct {
	text          string
	remainingRows int
}

func readOpenDocument(f *zip.File, wanted string) (*document, error) {
	o := &openDocumentReader{
		fonts: map[string]string{}, checkboxes: map[string]bool{}, mergedCells: map[int]mergedCell{},
		hiddenStyles: map[string]bool{},
	}
	err := walkXML(f, &o.textWriter, o.start, o.end, func(within []string) bool {
		return slices.Contains(within, "p") || slices.Contains(within, "h")
	})
	if err == nil && o.isSheet {
		return selectSheet(o.sheets, wanted)
	}
	return &document{lines: o.lines}, err
}

func (o *openDocumentReader) start(element xml.StartElement) {
	font := o.font
	if styleFont, ok := o.fonts[attribute(element, "style-name")]; ok {
		font = styleFont
	}
	o.outerFonts, o.font = append(o.outerFonts, o.font), font

	switch element.Name.Local {
	case "spreadsheet":
		o.isSheet = true
	case "style":
		o.style = attribute(element, "name")
	case "text-properties":
		if name := attribute(element, "font-name") + attribute(element, "font-family"); name != "" {
			o.fonts[o.style] = strings.TrimRight(name, "0123456789") // "Wingdings1" is a copy of "Wingdings"
			if dingbats[strings.ToLower(name)] != nil {              // but "Wingdings 2" is a font of its own
				o.fonts[o.style] = name
			}
		}
	case "table-properties":
		o.hiddenStyles[o.style] = attribute(element, "display") == "false"
	case "checkbox":
		o.checkboxes[attribute(element, "id")] = attribute(element, "current-state") == "checked"
	case "control":
		if ticked, ok := o.checkboxes[attribute(element, "control")]; ok {
			o.writeCheckbox(ticked)
		}
	case "param": // a form field converted from Word
		if attribute(element, "name") == "Checkbox_Checked" {
			o.writeCheckbox(attribute(element, "value") == "true")
		}
	case "content-control":
		if attribute(element, "checkbox") == "true" {
			o.writeCheckbox(attribute(element, "checked") == "true")
			o.checkboxDepth++
		}
	case "s", "tab": // "s" stands for spaces
		o.write(" ")
	case "line-break":
		o.endParagraph()
	case "list-item":
		o.listDepth++
	case "p", "h":
		if o.listDepth > 0 && o.tableDepth == 0 && o.line.Len() == 0 {
			o.write("- ")
		}
	case "table":
		o.mergedCells = map[int]mergedCell{}
		if o.isSheet {
			isHidden := o.hiddenStyles[attribute(element, "style-name")]
			o.sheets = append(o.sheets, sheet{name: attribute(element, "name"), isHidden: isHidden})
		}
	case "table-row":
		o.tableDepth++
		visibility := attribute(element, "visibility")
		o.row, o.isHiddenRow = nil, visibility == "collapse" || visibility == "filter"
	case "table-cell", "covered-table-cell":
		o.cell, o.cellRepeats, o.cellRowSpan = element, 1, 1
		if n, err := strconv.Atoi(attribute(element, "number-columns-repeated")); err == nil {
			o.cellRepeats = min(max(n, 1), maxColumns)
		}
		if n, err := strconv.Atoi(attribute(element, "number-rows-spanned")); err == nil {
			o.cellRowSpan = min(max(n, 1), maxRows)
		}
	}
}

func (o *openDocumentReader) end(name string) {
	if n := len(o.outerFonts); n > 0 {
		o.font, o.outerFonts = o.outerFonts[n-1], o.outerFonts[:n-1]
	}

	switch name {
	case "p", "h":
		o.endParagraph()
	case "content-control":
		o.checkboxDepth = max(0, o.checkboxDepth-1)
	case "list-item":
		o.listDepth--
	case "table-cell", "covered-table-cell":
		o.endCell()
	case "table-row":
		o.tableDepth--
		row, last := cleanRow(o.row), len(o.sheets)-1
		isEmpty := strings.Join(row, "") == ""
		if !o.isSheet {
			o.lines = append(o.lines, strings.Join(row, "\t"))
		} else if !isEmpty && last >= 0 && len(o.sheets[last].rows) <= maxRows {
			o.sheets[last].rows = append(o.sheets[last].rows, row)
			o.sheets[last].hasHiddenRows = o.sheets[last].hasHiddenRows || o.isHiddenRow
		}
	}
}

// endCell adds the current cell to its row, once for each column in which it is repeated. An empty cell below a merged
// cell gets the merged cell's text.
func (o *openDocumentReader) endCell() {
	content := joinParagraphs(o.line.String())
	o.line.Reset()
	if o.isSheet {
		content = cellValue(o.cell, content)
	}

	for range o.cellRepeats {
		column := len(o.row)
		if column >= maxColumns {
			if strings.TrimSpace(content) != "" && column == maxColumns {
				o.row = append(o.row, content) // so that checkTableSize refuses the row
			}
			return
		}

		text := content
		if above := o.mergedCells[column]; above.remainingRows > 0 {
			if strings.TrimSpace(content) == "" {
				text = above.text
			}
			o.mergedCells[column] = mergedCell{above.text, above.remainingRows - 1}
		} else if o.cellRowSpan > 1 {
			o.mergedCells[column] = mergedCell{content, o.cellRowSpan - 1}
		}
		o.row = append(o.row, text)
	}
}

var (
	// durationPattern matches an hour as OpenDocument stores it, such as "PT16H30M00S".
	durationPattern = lazy(`^PT(\d+)H(\d+)M`)
	// firstDayPattern matches the number of a month's first day in a displayed date.
	firstDayPattern = lazy(`\b0?1(?:\D|$)`)
)

// cellValue returns the number, day or hour of a cell in the form of useNeutralFormats, or else the displayed text.
func cellValue(cell xml.StartElement, displayed string) string {
	switch attribute(cell, "value-type") {
	case "float", "currency", "percentage":
		return cmp.Or(attribute(cell, "value"), displayed)
	case "date":
		day, hour, _ := strings.Cut(attribute(cell, "date-value"), "T")
		isOnlyMonth := strings.HasSuffix(day, "-01") && !firstDayPattern().MatchString(displayed) // "mar 26"
		if day != "" && !isOnlyMonth {
			return strings.TrimSpace(day + " " + hour[:min(len(hour), len("hh:mm"))])
		}
	case "time":
		if match := durationPattern().FindStringSubmatch(attribute(cell, "time-value")); match != nil {
			return fmt.Sprintf("%02s:%02s", match[1], match[2])
		}
	}
	return displayed
}
