package minutesdraft

import (
	"archive/zip"
	"encoding/xml"
	"strconv"
	"strings"
)

// wordReader holds the state of reading the XML of a Word file (.docx).
type wordReader struct {
	textWriter
	inList bool

	// The properties of the current cell.
	startsMerge, continuesMerge bool
	cellColumnSpan              int

	// The element name and the state of the checkbox whose properties are being read.
	checkboxElement string
	ticked          bool
}

// docxExtraTextPattern matches the files of a .docx archive with notes, headers or footers: "word/header1.xml".
var docxExtraTextPattern = lazy(`^word/(?:footnotes|endnotes|header\d*|footer\d*)\.xml$`)

func openWord(archive *zip.Reader, body *zip.File) (*document, error) {
	r := &wordReader{cellColumnSpan: 1}
	r.mergedText = map[int]string{}
	inText := func(enclosing []string) bool { return lastString(enclosing) == "t" } // <w:t> holds the text

	if err := walkXML(body, &r.textWriter, r.start, r.end, inText); err != nil {
		return nil, err
	}

	for _, part := range archive.File {
		if !docxExtraTextPattern().MatchString(part.Name) {
			continue
		}

		r.lines = append(r.lines, "")
		if err := walkXML(part, &r.textWriter, r.start, r.end, inText); err != nil {
			return nil, err
		}
	}

	return &document{lines: r.lines}, nil
}

func (r *wordReader) start(element xml.StartElement) {
	value := attribute(element, "val")

	switch name := element.Name.Local; name {
	case "p":
		r.inList = false
	case "numPr": // the numbering properties of a paragraph
		r.inList = true
	case "r": // a run of text with one formatting
		r.font = ""
	case "rFonts":
		r.font = attribute(element, "ascii")
	case "t":
		if r.inList && r.tableDepth == 0 && r.line.Len() == 0 {
			r.write("- ") // Word stores no bullet or number in the text itself
		}
	case "tab":
		if r.tableDepth > 0 || strings.TrimSpace(r.line.String()) != "" {
			r.write(" ")
		}
	case "br", "cr":
		r.endParagraph()
	case "noBreakHyphen":
		r.write("-")
	case "sym": // a character of a symbol font
		code, err := strconv.ParseUint(attribute(element, "char"), 16, 32)
		if sign, ok := dingbat(attribute(element, "font"), rune(code)); ok && err == nil && r.checkboxDepth == 0 {
			r.write(string(sign) + " ")
		}
	case "tbl", "tr", "tc", "vMerge", "gridSpan":
		r.startTablePart(name, value)
	case "checkBox", "checkbox", "default", "checked", "sdtContent":
		r.startCheckboxPart(name, value)
	}
}

func (r *wordReader) startTablePart(name, value string) {
	switch name {
	case "tbl":
		if r.tableDepth == 0 {
			r.mergedText = map[int]string{}
		}
	case "tr":
		if r.tableDepth++; r.tableDepth == 1 {
			r.cellStart, r.cellColumn = r.line.Len(), 0
		}
	case "tc":
		if r.tableDepth == 1 {
			r.startsMerge, r.continuesMerge, r.cellColumnSpan = false, false, 1
		}
	case "vMerge":
		r.startsMerge, r.continuesMerge = value == "restart", value != "restart"
	case "gridSpan":
		if columns, err := strconv.Atoi(value); err == nil {
			r.cellColumnSpan = min(max(columns, 1), maxColumns)
		}
	}
}

func (r *wordReader) startCheckboxPart(name, value string) {
	switch name {
	case "checkBox", "checkbox": // in a form, or in a content control
		r.checkboxElement, r.ticked = name, false
	case "default", "checked":
		r.ticked = value != "0" && value != "false" && value != "off"
	case "sdtContent":
		isCheckboxControl := r.checkboxElement == "checkbox"
		if isCheckboxControl || r.checkboxDepth > 0 {
			r.checkboxDepth++ // skip the control's own text, which only draws the box
		}
		if isCheckboxControl {
			r.writeCheckbox(r.ticked)
			r.checkboxElement = ""
		}
	}
}

func (r *wordReader) end(name string) {
	switch name {
	case "p":
		r.endParagraph()
	case "checkBox":
		r.writeCheckbox(r.ticked)
		r.checkboxElement = ""
	case "sdtContent":
		r.checkboxDepth = max(0, r.checkboxDepth-1)
	case "tc":
		if r.tableDepth == 1 {
			r.endCell(r.cellColumnSpan, r.startsMerge, r.continuesMerge)
		}
	case "tr":
		if r.tableDepth--; r.tableDepth == 0 {
			r.endLine()
		}
	}
}
