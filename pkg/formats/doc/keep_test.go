package doc_test

import (
	"bytes"
	"regexp"
	"strings"
	"testing"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
)

var (
	wordParagraph = regexp.MustCompile(`<w:p>.*?</w:p>`)
	odtElement    = regexp.MustCompile(`<table:table .*?</table:table>|<text:p .*?</text:p>`)
	odtStyleName  = regexp.MustCompile(`style-name=("[^"]*")`)
	xmlTag        = regexp.MustCompile(`<[^>]*>`)
)

// keptInWord joins the texts that stay on one page with what follows them.
func keptInWord(body string) (texts string) {
	for _, paragraph := range wordParagraph.FindAllString(body, -1) {
		if strings.Count(paragraph, "<w:keepNext/>") == 1 {
			texts += xmlTag.ReplaceAllString(paragraph, "")
		}
	}
	return texts
}

func keptInODT(t *testing.T, document doc.Document) (texts string) {
	t.Helper()

	var file bytes.Buffer
	if err := doc.ODT(&file, "en", document); err != nil {
		t.Fatal(err)
	}
	entries, _ := doctest.Unzip(t, file.Bytes())

	for _, element := range odtElement.FindAllString(entries["content.xml"], -1) {
		_, style, _ := strings.Cut(entries["content.xml"], "style:name="+odtStyleName.FindStringSubmatch(element)[1])
		style, _, _ = strings.Cut(style, "</style:style>")
		if strings.Count(style, "keep-with-next") == 1 {
			texts += xmlTag.ReplaceAllString(element, "")
		}
	}
	return texts
}

func TestSignaturesStayWithTheLastParagraphs(t *testing.T) {
	t.Parallel()

	b, c := doc.Plain("b"), doc.Plain("c")
	for name, ending := range map[string][]doc.Block{
		"paragraphs": {doc.Paragraph(b), doc.Paragraph(c)},
		"outcomes":   {{AreOutcomes: true, Facts: []doc.Fact{{Name: "b"}, {Name: "c"}}}},
		"formula":    doc.Prose([]doc.TypedLine{{Line: b, Depth: 1}, {Line: c, BlankLines: 2}}),
		"list":       doc.Prose([]doc.TypedLine{{Line: b, Kind: doc.TypedBullet}, {Line: c, Kind: doc.TypedBullet, Depth: 1}}),
		"table":      doc.Prose([]doc.TypedLine{{Line: b}, {Line: c, Kind: doc.TypedRow}}),
	} {
		document := doc.Document{Blocks: []doc.Block{
			doc.Paragraph(doc.Plain("a")), doc.NewSection("item", nil, ending...),
			{Signatures: []doc.Line{doc.Plain("1"), doc.Plain("2"), doc.Plain("3")}}, doc.Paragraph(doc.Plain("annex")),
		}}

		doctest.Want(t, name+" in Word", keptInWord(wordXML(t, document)), "bc123")
		doctest.Want(t, name+" in ODT", keptInODT(t, document), "bc123")
	}
}

func TestLetterIsSignedBesideItsLastRequest(t *testing.T) {
	t.Parallel()

	slip := func(label string) [][]doc.SlipField { return [][]doc.SlipField{{{Label: label}}} }
	letter := doc.Letter{
		Requests: []doc.LetterRequest{{Slip: slip("first ")}, {Note: "last ", Slip: slip("box")}},
		Greeting: "greeting ", Sender: "sender ", Return: "return ", Respondent: slip("respondent"),
	}

	var file bytes.Buffer
	if err := letter.DOCX(&file, "en"); err != nil {
		t.Fatal(err)
	}
	entries, _ := doctest.Unzip(t, file.Bytes())
	requests, ending, _ := strings.Cut(entries["word/document.xml"], "<w:cantSplit/>")
	ending, _, _ = strings.Cut(ending, "</w:tr>")
	doctest.Want(t, "kept with the ending", keptInWord(requests), "last box")
	doctest.Want(t, "unbroken ending", xmlTag.ReplaceAllString(ending, ""), "greeting sender return respondent")
}
