package doc_test

import (
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func reportOf(block doc.Block) doc.Document {
	return doc.Document{Paper: &doc.Paper{IsReport: true}, Blocks: []doc.Block{block}}
}

func TestDOCX_BarWithEveryRoleFitsItsColumn(t *testing.T) {
	t.Parallel()

	parts := []*apiv1.RowPart{{Kind: "decisive", Decisions: 996}}
	for _, kind := range []string{"consultative", "none", "other", "questioned"} {
		parts = append(parts, &apiv1.RowPart{Kind: kind, Decisions: 1})
	}
	bar := doc.Fact{Name: "Plans", Values: []doc.Line{{doc.Locale("en").Bar(parts, 1000)}}}
	body := wordXML(t, reportOf(doc.Block{Charts: []doc.Chart{{Rows: []doc.Fact{bar}}}}))

	// A part's two narrow spaces stand for its rim and gap, which are about as wide as two digits.
	drawn := regexp.MustCompile("\u202f[\u20070-9(?)]+\u202f").FindAllString(body, -1)
	if width := utf8.RuneCountInString(strings.Join(drawn, "")); len(drawn) != len(parts) || width > 32 {
		t.Errorf("the bar has %d parts and is %d digits wide, want %d and at most 32", len(drawn), width, len(parts))
	}
}

func TestDOCX_BoxIsOneParagraph(t *testing.T) {
	t.Parallel()

	if n := strings.Count(wordXML(t, reportOf(doc.Block{IsBox: true})), `"ReportBox"`); n != 1 {
		t.Errorf("the box has %d paragraphs, want 1, so that no page break divides it", n)
	}
}
