package doc_test

import (
	"bytes"
	"testing"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
)

func wordXML(t *testing.T, document doc.Document) string {
	t.Helper()

	var file bytes.Buffer
	if err := doc.DOCX(&file, "en", document); err != nil {
		t.Fatal(err)
	}
	entries, _ := doctest.Unzip(t, file.Bytes())
	return entries["word/document.xml"]
}

func TestDOCX_LetterheadReplacesTheKind(t *testing.T) {
	t.Parallel()

	document := doc.Document{Kind: "Minutes", Title: doc.Plain("March")}
	doctest.WantTexts(t, "without a letterhead", wordXML(t, document), "Minutes")

	document.Paper = &doc.Paper{Heading: []doc.Line{doc.Plain("Day centre")}}
	doctest.WantTexts(t, "with a letterhead", wordXML(t, document), "Day centre")
	doctest.WantNoTexts(t, "with a letterhead", wordXML(t, document), "Minutes")
}
