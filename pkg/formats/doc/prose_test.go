package doc_test

import (
	"bytes"
	"regexp"
	"strings"
	"testing"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/extension"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
)

// typedLines reads one line from each text: a blank for each level, "_" for each empty line before it, and then "- ",
// "# ", "#5 " or "| " for its kind.
func typedLines(texts ...string) (lines []doc.TypedLine) {
	kinds := map[string]doc.TypedKind{"-": doc.TypedBullet, "#": doc.TypedNumber, "|": doc.TypedRow}
	for _, text := range texts {
		match := regexp.MustCompile(`(?s)^( *)(_*)(?:([-#|])(5?) )?(.*)$`).FindStringSubmatch(text)
		lines = append(lines, doc.TypedLine{
			Depth: len(match[1]), BlankLines: len(match[2]), Kind: kinds[match[3]], FirstNumber: 5 * len(match[4]),
			Line: doc.UserText(match[5]),
		})
	}
	return lines
}

func proseDocument(lines []doc.TypedLine) doc.Document {
	return doc.Document{Title: doc.Plain("x"), Blocks: doc.Prose(lines)}
}

func renderedMarkdown(t *testing.T, document doc.Document) string {
	t.Helper()

	var page bytes.Buffer
	renderer := goldmark.New(goldmark.WithExtensions(extension.Table))
	if err := renderer.Convert([]byte(doctest.Markdown(t, document)), &page); err != nil {
		t.Fatal(err)
	}
	return page.String()
}

// skeleton keeps the words, and the tags of lists and of a table's body.
func skeleton(page string) string {
	_, page, _ = strings.Cut(page, "</h1>")
	page, _, _ = strings.Cut(page, "</main>")
	page = tags.ReplaceAllStringFunc(page, func(tag string) string {
		return regexp.MustCompile(`^</?[uo]l.*|^<li>|^<td|^<tbody>`).FindString(tag)
	})
	return strings.Join(strings.Fields(page), "")
}

func TestProse_PageAndMarkdownHaveOneStructure(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		lines []string
		want  string
	}{
		"sub-points":      {[]string{"# a", " - b", "  c", " d", "# e"}, "<ol><li>a<ul><li>bc</ul>d<li>e</ol>"},
		"a jump down":     {[]string{"- a", "   - b", "   - c", "- d"}, "<ul><li>a<ul><li>b<li>c</ul><li>d</ul>"},
		"no parent":       {[]string{"  # a", "# b"}, "<ol><li>a</ol><ol><li>b</ol>"},
		"an empty line":   {[]string{"- a", "_- b"}, "<ul><li>a</ul><ul><li>b</ul>"},
		"a first number":  {[]string{"# a", "#5 b", " #5 c"}, `<ol><li>a</ol><olstart="5"><li>b<olstart="5"><li>c</ol></ol>`},
		"a text between":  {[]string{"- a", "b", "- c"}, "<ul><li>a</ul>b<ul><li>c</ul>"},
		"uneven rows":     {[]string{"| a", "| b\t\tc"}, "<tbody><tda<td<td<tdb<td<tdc"},
		"a heading":       {[]string{"| a\tb", "| c\t1,50 €"}, "ab<tbody><tdc<td1,50€"},
		"a dash for nil":  {[]string{"| a\tb", "| c\t–", "| d\t(45,00)"}, "ab<tbody><tdc<td–<tdd<td(45,00)"},
		"figures at once": {[]string{"| a\t1", "| b\t2"}, "<tbody><tda<td1<tdb<td2"},
		"two tables":      {[]string{"| a", "_| b"}, "<tbody><tda<tbody><tdb"},
	} {
		document := proseDocument(typedLines(c.lines...))
		doctest.Want(t, name+" on the page", skeleton(doctest.HTML(t, "it", document)), c.want)
		doctest.Want(t, name+" in Markdown", skeleton(renderedMarkdown(t, document)), c.want)
	}
}

func TestMarkdown_BoldSurvivesBlanksAndPunctuation(t *testing.T) {
	t.Parallel()

	bold := func(text string) doc.Piece { return doc.Piece{Text: text, Strong: true} }
	for want, line := range map[string]doc.Line{
		"<strong>Ada</strong> viene":   {bold("Ada "), {Text: "viene"}},
		"con <strong>Ada C.</strong>":  {{Text: "con"}, bold(" Ada"), bold(" C.")},
		"l<strong>«a»</strong>e":       {{Text: "l"}, bold("«a»"), {Text: "e"}},
		"<strong>a</strong><br>\n- b":  {bold("a\n"), {Text: "- b"}},
		"a b":                          {{Text: "a"}, bold(" "), {Text: "b"}},
		`<a href="http://a.it/%3E)">]`: {{Text: "]", Href: "http://a.it/>)", TypedLink: true}},
	} {
		doctest.WantTexts(t, "Markdown", renderedMarkdown(t, proseDocument([]doc.TypedLine{{Line: line}})), "<p>"+want)
	}
}

func TestProse_OfficeFilesHaveRealListsAndTables(t *testing.T) {
	t.Parallel()

	document := proseDocument(typedLines("#5 a", " - <b>&", "| c\td", "e", "f"))
	document.Paper = &doc.Paper{Footer: "Bozza."}
	for extension, wantByEntry := range map[string]map[string][]string{
		"docx": {
			"word/document.xml":  {`<w:ilvl w:val="1"/><w:numId w:val="1"/>`, "<w:tbl>", "&lt;b&gt;&amp;", `r:id="footer"`, `<w:spacing w:before="110"/><w:ind`},
			"word/numbering.xml": {`<w:startOverride w:val="5"/>`},
			"word/footer.xml":    {"Bozza.", "Pagina ", `"PAGE"`, `"NUMPAGES"`},
		},
		"odt": {
			"content.xml": {`start-value="5"`, `a</text:p><text:list text:style-name="Bullets">`, "<table:table ", "&lt;b&gt;&amp;", `margin-top="5.50pt"`},
			"styles.xml":  {"Bozza.", "Pagina <text:page-number", "di <text:page-count>"},
		},
	} {
		var file bytes.Buffer
		if err := doc.Formats[extension].Write(&file, "it", document); err != nil {
			t.Fatal(err)
		}

		entries, _ := doctest.Unzip(t, file.Bytes())
		for name, want := range wantByEntry {
			doctest.WantTexts(t, name, entries[name], want...)
		}
	}
}

func TestProse_ListsKeepTheirKindOfNumbers(t *testing.T) {
	t.Parallel()

	lines := typedLines("#5 lago", "# mare")
	lines[0].Numbering = "a)"
	document := proseDocument(lines)
	doctest.WantTexts(t, "page", doctest.HTML(t, "it", document), `<ol start="5" type="a" data-numbering="a)">`)
	doctest.WantTexts(t, "Markdown", doctest.Markdown(t, document), "e) lago", "f) mare")

	for extension, want := range map[string][]string{
		"docx": {`"lowerLetter"/><w:lvlText w:val="%1)"/>`, `<w:abstractNumId w:val="2"/>`},
		"odt":  {`num-format="a" style:num-suffix=")"`, `<text:list text:style-name="Numbers1">`},
	} {
		var file bytes.Buffer
		if err := doc.Formats[extension].Write(&file, "it", document); err != nil {
			t.Fatal(err)
		}
		entries, _ := doctest.Unzip(t, file.Bytes())
		doctest.WantTexts(t, extension, entries["word/numbering.xml"]+entries["content.xml"], want...)
	}
}

func TestProse_ATooWideTableContinuesBelow(t *testing.T) {
	t.Parallel()

	for amounts, tables := range map[int]int{13: 1, 24: 2} {
		page := doctest.HTML(t, "it", proseDocument(typedLines("| Quote"+strings.Repeat("\t101,50", amounts))))
		doctest.Want(t, "tables with the row's name", strings.Count(page, "Quote"), tables)
		doctest.Want(t, "unbroken amounts", strings.Count(page, "unbroken"), amounts)
	}
}
