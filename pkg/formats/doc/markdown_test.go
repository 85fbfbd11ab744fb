package doc_test

import (
	"bytes"
	stdhtml "html"
	"regexp"
	"strings"
	"testing"

	"github.com/yuin/goldmark"
	"github.com/yuin/goldmark/extension"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
)

// tags matches HTML tags.
var tags = regexp.MustCompile(`<[^>]*>`)

func TestMarkdownKeepsTheLinesOfACellApart(t *testing.T) {
	t.Parallel()

	table := &doc.Table{Columns: []string{"Requests"}}
	line := doc.Plain("2 of 4").Add("\n", doc.Strong("Accepted")...)
	table.AddRow(line)

	got := doctest.Markdown(t, doc.Document{Blocks: []doc.Block{{Table: table}, doc.Paragraph(line)}})
	for _, want := range []string{"| 2 of 4<br>**Accepted** |", "2 of 4\\\n**Accepted**"} {
		if !strings.Contains(got, want) {
			t.Errorf("got %q, want it to have %q", got, want)
		}
	}
}

func TestMarkdownInputRendersUnchanged(t *testing.T) {
	t.Parallel()

	renderer := goldmark.New(goldmark.WithExtensions(extension.GFM))
	rendered := func(d doc.Document) string {
		var page bytes.Buffer
		if err := renderer.Convert([]byte(doctest.Markdown(t, d)), &page); err != nil {
			t.Fatal(err)
		}
		return page.String()
	}

	for text, want := range map[string]string{
		"1. aprire il sabato":    "1. aprire il sabato",
		"2) chiudere prima":      "2) chiudere prima",
		"- un trattino":          "- un trattino",
		"A_B_C & D &amp; *E*":    "A_B_C & D &amp; *E*",
		`«Ada» "la rossa" O'X`:   `«Ada» "la rossa" O'X`,
		"1. aprire\n2. chiudere": "1. aprire\n2. chiudere",
		"due\r\n\r\n- righe":     "due\n- righe",
		"due\n  + righe":         "due\n+ righe",
		"due\n===":               "due\n===",
		"due\n---":               "due\n---",
		"<b>mesi</b> | tre":      "<b>mesi</b> | tre",
		"mario_rossi@asl.it":     "mario_rossi@asl.it",
	} {
		line := doc.Line{{Text: text, Verbatim: true}}
		page := rendered(doc.Document{Title: doc.Line{{Text: "x"}}, Kind: "x", Blocks: []doc.Block{
			{List: &doc.List{Numbered: true, Items: []doc.Line{line, {{Text: text, Strong: true}, {Text: " (x)"}}}}},
			{Para: &doc.Para{Line: line}},
			{Table: &doc.Table{Caption: "x", Columns: []string{"x"}, Rows: [][]doc.Line{{line}}}},
		}})
		page = strings.ReplaceAll(page, "<br>\n", "\n")
		plain := stdhtml.UnescapeString(tags.ReplaceAllString(page, ""))

		flat := strings.ReplaceAll(want, "\n", " ") // in the table
		if got := strings.Count(plain, want); got < 3 || strings.Count(strings.ReplaceAll(plain, "\n", " "), flat) != 4 {
			t.Errorf("%q appears %d times, want it in all 4 places of:\n%s", text, got, page)
		}
		if strings.Count(page, "<ol>") != 1 || strings.Contains(page, "<ul>") || strings.Count(page, "<strong>") != 1 {
			t.Errorf("%q: want one numbered list, no other list and one emphasis in:\n%s", text, page)
		}
	}

	const link = "https://example.org/a_b_c?d=1&copy=2*3"
	page := rendered(doc.Document{
		Title: doc.Line{{Text: "x"}}, Kind: "x",
		Blocks: []doc.Block{{Para: &doc.Para{Line: doc.Line{{Text: "Vedi " + link + ".", Verbatim: true}}}}},
	})
	doctest.WantTexts(t, "page", page, `<a href="`+stdhtml.EscapeString(link)+`">`+stdhtml.EscapeString(link)+`</a>.`)
}

func TestMarkdown_IsolatesRightToLeftTextAlsoInBold(t *testing.T) {
	t.Parallel()

	line := doc.Line{{Text: "שבת", Verbatim: true, Strong: true}, {Text: ": 3"}}
	markdown := doctest.Markdown(t, doc.Document{Title: doc.Plain("x"), Blocks: []doc.Block{doc.Paragraph(line)}})
	doctest.WantTexts(t, "Markdown", markdown, "**\u2068שבת\u2069**: 3")
}
