package doc

import (
	"fmt"
	"io"
	"strconv"
	"strings"
)

// Documents as Office Open XML (ECMA-376), for Word.

// docx is a document under construction.
type docx struct {
	strings.Builder
	links    []string // link addresses, by relationship
	lists    int      // numbered lists; each restarts at 1
	pictures []string // pictures, by relationship
}

// DOCX writes a document as a Word file.
func DOCX(w io.Writer, loc Locale, document Document) error {
	file := &docx{}
	file.paragraph("Title", document.Title, "")
	file.paragraph("Subtitle", Plain(document.Kind), "")
	file.blocks(document.Blocks)

	language, country := officeLanguage(loc)
	var relations, numbers strings.Builder
	for i, address := range file.links {
		fmt.Fprintf(
			&relations,
			`<Relationship Id="link%d" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/hyperlink" Target="%s" TargetMode="External"/>`,
			i+1, EscapeXML(address),
		)
	}

	for i := range file.lists {
		fmt.Fprintf(
			&numbers,
			`<w:num w:numId="%d"><w:abstractNumId w:val="1"/><w:lvlOverride w:ilvl="0"><w:startOverride w:val="1"/></w:lvlOverride></w:num>`, i+2,
		)
	}

	for i := range file.pictures {
		fmt.Fprintf(
			&relations,
			`<Relationship Id="picture%d" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/image" Target="media/picture%d.png"/>`, i+1, i+1,
		)
	}

	entries := []ZipEntry{
		{"[Content_Types].xml", XMLHead +
			`<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types"><Default Extension="rels" ContentType="application/vnd.openxmlformats-package.relationships+xml"/><Default Extension="xml" ContentType="application/xml"/><Default Extension="png" ContentType="image/png"/>` +
			`<Override PartName="/word/document.xml" ContentType="application/vnd.openxmlformats-officedocument.wordprocessingml.document.main+xml"/>` +
			`<Override PartName="/word/styles.xml" ContentType="application/vnd.openxmlformats-officedocument.wordprocessingml.styles+xml"/>` +
			`<Override PartName="/word/numbering.xml" ContentType="application/vnd.openxmlformats-officedocument.wordprocessingml.numbering+xml"/>` +
			`<Override PartName="/docProps/core.xml" ContentType="application/vnd.openxmlformats-package.core-properties+xml"/></Types>`},
		{"_rels/.rels", XMLHead + `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships"><Relationship Id="document" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/officeDocument" Target="word/document.xml"/>` +
			`<Relationship Id="core" Type="http://schemas.openxmlformats.org/package/2006/relationships/metadata/core-properties" Target="docProps/core.xml"/></Relationships>`},
		{
			"docProps/core.xml",
			XMLHead + `<cp:coreProperties xmlns:cp="http://schemas.openxmlformats.org/package/2006/metadata/core-properties" xmlns:dc="http://purl.org/dc/elements/1.1/"><dc:title>` + EscapeXML(PlainText(document.Title)) + `</dc:title><dc:language>` + language + "-" + country + `</dc:language></cp:coreProperties>`,
		},
		{"word/_rels/document.xml.rels", XMLHead +
			`<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships"><Relationship Id="styles" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/styles" Target="styles.xml"/>` +
			`<Relationship Id="numbering" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/numbering" Target="numbering.xml"/>` + relations.String() + `</Relationships>`},
		{
			"word/numbering.xml",
			XMLHead + `<w:numbering ` + wordSpace + `>` + wordList(0, "bullet", "•") + wordList(1, "decimal", "%1.") +
				`<w:num w:numId="1"><w:abstractNumId w:val="0"/></w:num>` + numbers.String() + `</w:numbering>`,
		},
		{"word/styles.xml", XMLHead + docxStyles(language+"-"+country)},
		{"word/document.xml", XMLHead + `<w:document ` + wordSpace +
			` xmlns:r="http://schemas.openxmlformats.org/officeDocument/2006/relationships"><w:body>` + file.String() +
			`<w:sectPr><w:pgSz w:w="11906" w:h="16838"/><w:pgMar w:top="1134" w:right="1134" w:bottom="1134" w:left="1134" w:header="567" w:footer="567" w:gutter="0"/></w:sectPr></w:body></w:document>`},
	}

	for i, picture := range file.pictures {
		entries = append(entries, ZipEntry{fmt.Sprintf("word/media/picture%d.png", i+1), picture})
	}

	return WriteZip(w, entries)
}

const wordSpace = `xmlns:w="http://schemas.openxmlformats.org/wordprocessingml/2006/main"`

func wordList(id int, format, sign string) string {
	return fmt.Sprintf(
		`<w:abstractNum w:abstractNumId="%d"><w:multiLevelType w:val="singleLevel"/><w:lvl w:ilvl="0"><w:start w:val="1"/><w:numFmt w:val="%s"/><w:lvlText w:val="%s"/><w:lvlJc w:val="left"/><w:pPr><w:ind w:left="425" w:hanging="425"/></w:pPr></w:lvl></w:abstractNum>`, id, format, sign,
	)
}

// docxStyles defines styles with Word's built-in names. Font sizes are in
// half-points, distances in twentieths of a point.
func docxStyles(language string) string {
	var text strings.Builder
	fmt.Fprintf(
		&text,
		`<w:styles %s><w:docDefaults><w:rPrDefault><w:rPr><w:rFonts w:ascii="Calibri" w:hAnsi="Calibri" w:cs="Calibri"/><w:sz w:val="22"/><w:lang w:val="%s"/></w:rPr></w:rPrDefault><w:pPrDefault><w:pPr><w:spacing w:after="120" w:line="276" w:lineRule="auto"/></w:pPr></w:pPrDefault></w:docDefaults>`, wordSpace, language,
	)
	text.WriteString(`<w:style w:type="paragraph" w:default="1" w:styleId="Normal"><w:name w:val="Normal"/></w:style>`)

	style := func(id, name, paragraph, run string) {
		fmt.Fprintf(
			&text,
			`<w:style w:type="paragraph" w:styleId="%s"><w:name w:val="%s"/><w:basedOn w:val="Normal"/><w:next w:val="Normal"/><w:pPr>%s</w:pPr><w:rPr>%s</w:rPr></w:style>`, id, name, paragraph, run,
		)
	}

	style("Title", "Title", `<w:spacing w:after="60"/>`, `<w:b/><w:sz w:val="36"/>`)
	style("Subtitle", "Subtitle", ``, `<w:color w:val="455A64"/>`)

	for level, size := range []int{30, 26, 24, 22, 22, 22} {
		style(
			"Heading"+strconv.Itoa(level+1), "heading "+strconv.Itoa(level+1),
			fmt.Sprintf(`<w:keepNext/><w:spacing w:before="240" w:after="80"/><w:outlineLvl w:val="%d"/>`, level),
			fmt.Sprintf(`<w:b/><w:sz w:val="%d"/>`, size),
		)
	}

	style("Caption", "caption", `<w:keepNext/>`, `<w:i/>`)
	style("Notice", "Notice", `<w:pBdr><w:left w:val="single" w:sz="18" w:space="8" w:color="A66300"/></w:pBdr>`, ``)
	text.WriteString(`</w:styles>`)

	return text.String()
}

// paragraph writes a paragraph; more is added to its properties.
func (x *docx) paragraph(style string, l Line, more string) {
	x.WriteString(`<w:p><w:pPr>`)
	if style != "" {
		x.WriteString(`<w:pStyle w:val="` + style + `"/>`)
	}
	x.WriteString(more + `</w:pPr>`)
	x.line(l)
	x.WriteString(`</w:p>`)
}

func (x *docx) line(l Line) {
	for _, piece := range l {
		properties := ""
		if piece.Strong {
			properties = `<w:b/>`
		}

		if piece.Href != "" && strings.Contains(piece.Href, "://") {
			x.links = append(x.links, piece.Href)
			fmt.Fprintf(x, `<w:hyperlink r:id="link%d">`, len(x.links))
			properties += `<w:color w:val="004D99"/><w:u w:val="single"/>`
		}

		for i, words := range splitLines(piece.isolated()) {
			x.WriteString(`<w:r><w:rPr>` + properties + `</w:rPr>`)
			if i > 0 {
				x.WriteString(`<w:br/>`)
			}
			x.WriteString(`<w:t xml:space="preserve">` + EscapeXML(words) + `</w:t></w:r>`)
		}

		if piece.Href != "" && strings.Contains(piece.Href, "://") {
			x.WriteString(`</w:hyperlink>`)
		}
	}
}

func (x *docx) blocks(blocks []Block) {
	for _, block := range blocks {
		switch {
		case block.Section != nil:
			x.paragraph("Heading"+strconv.Itoa(block.Section.Level-1), block.Section.Title, "")
			x.blocks(block.Section.Blocks)
		case block.Fold != nil:
			x.paragraph("Subtitle", Plain(block.Fold.Title), `<w:pageBreakBefore/>`)
			x.blocks(block.Fold.Blocks)
		case block.Para != nil:
			x.paragraph(map[string]string{"notice": "Notice"}[block.Para.Class], block.Para.Line, "")
		case block.List != nil:
			number := 1
			if block.List.Numbered {
				x.lists++
				number = x.lists + 1
			}
			for _, l := range block.List.Items {
				x.paragraph("", l, fmt.Sprintf(`<w:numPr><w:ilvl w:val="0"/><w:numId w:val="%d"/></w:numPr>`, number))
			}
		case block.Table != nil:
			x.table(block.Table)
		case block.Chart != nil:
			x.chart(block.Chart)
		case block.Code != nil:
			x.paragraph("", Plain(block.Code.Text), "")
		}

		for _, f := range block.Facts {
			for i, l := range f.Values {
				if i == 0 {
					l = append(Line{{Text: f.Name + ": ", Strong: true}}, l...)
				}
				x.paragraph("", l, "")
			}
		}
	}
}

// emuPerPixel is the size of a picture's pixel in English Metric Units
// (914,400 per inch), which makes a bar 12 cm wide.
const emuPerPixel = 4320

// picture writes an inline picture with an alternative text.
func (x *docx) picture(width int, description string, parts ...Part) {
	x.pictures = append(x.pictures, string(drawBar(width, parts...)))
	n, size := len(x.pictures), fmt.Sprintf(`cx="%d" cy="%d"`, width*emuPerPixel, barHeight*emuPerPixel)
	fmt.Fprintf(x, `<w:r><w:drawing><wp:inline xmlns:wp="http://schemas.openxmlformats.org/drawingml/2006/wordprocessingDrawing" distT="0" distB="0" distL="0" distR="0"><wp:extent %s/><wp:docPr id="%d" name="%d" descr="%s"/>`+
		`<a:graphic xmlns:a="http://schemas.openxmlformats.org/drawingml/2006/main"><a:graphicData uri="http://schemas.openxmlformats.org/drawingml/2006/picture"><pic:pic xmlns:pic="http://schemas.openxmlformats.org/drawingml/2006/picture">`+
		`<pic:nvPicPr><pic:cNvPr id="%d" name="%d"/><pic:cNvPicPr/></pic:nvPicPr><pic:blipFill><a:blip r:embed="picture%d"/><a:stretch><a:fillRect/></a:stretch></pic:blipFill>`+
		`<pic:spPr><a:xfrm><a:off x="0" y="0"/><a:ext %s/></a:xfrm><a:prstGeom prst="rect"><a:avLst/></a:prstGeom></pic:spPr></pic:pic></a:graphicData></a:graphic></wp:inline></w:drawing></w:r>`,
		size, n, n, EscapeXML(description), n, n, n, size)
}

// chart writes the bars with their names, one below the other, and the key.
func (x *docx) chart(chart *Chart) {
	for _, bar := range chart.Bars {
		var description []string
		for _, p := range bar.Parts {
			description = append(description, p.Name+" "+strconv.Itoa(p.Value))
		}
		x.WriteString(`<w:p><w:pPr><w:keepNext/><w:spacing w:after="40"/></w:pPr>`)
		x.picture(barWidth, strings.Join(description, ", "), bar.Parts...)
		if bar.Name != "" {
			x.line(Plain("  " + bar.Name))
		}
		x.WriteString(`</w:p>`)
	}

	x.WriteString(`<w:p><w:pPr/>`)
	for _, p := range chart.Key {
		p.From, p.Width = 0, barHeight
		x.picture(barHeight, p.Name, p)
		x.line(Plain(" " + p.Name + "   "))
	}

	x.WriteString(`</w:p>`)
}

func (x *docx) table(table *Table) {
	if table.Caption != "" {
		x.paragraph("Caption", Plain(table.Caption), "")
	}

	x.WriteString(`<w:tbl><w:tblPr><w:tblW w:w="5000" w:type="pct"/><w:tblBorders>`)
	for _, side := range []string{"top", "left", "bottom", "right", "insideH", "insideV"} {
		x.WriteString(`<w:` + side + ` w:val="single" w:sz="4" w:space="0" w:color="90A4AE"/>`)
	}

	x.WriteString(
		`</w:tblBorders><w:tblCellMar><w:left w:w="85" w:type="dxa"/><w:right w:w="85" w:type="dxa"/></w:tblCellMar><w:tblLook w:firstRow="1" w:firstColumn="1"/></w:tblPr><w:tblGrid>`,
	)
	for range table.Columns {
		fmt.Fprintf(x, `<w:gridCol w:w="%d"/>`, 9638/max(1, len(table.Columns)))
	}

	x.WriteString(`</w:tblGrid>`)

	row := func(properties string, cells []Line) {
		x.WriteString(`<w:tr><w:trPr><w:cantSplit/>` + properties + `</w:trPr>`)
		for _, c := range cells {
			x.WriteString(`<w:tc>`)
			x.paragraph("", c, "")
			x.WriteString(`</w:tc>`)
		}
		x.WriteString(`</w:tr>`)
	}

	var heads []Line
	for _, c := range table.Columns {
		heads = append(heads, Strong(c))
	}

	row(`<w:tblHeader/>`, heads)
	for _, cells := range table.Rows {
		row("", cells)
	}

	x.WriteString(`</w:tbl><w:p/>`)
}
