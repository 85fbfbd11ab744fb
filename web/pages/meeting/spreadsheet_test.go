package meeting

import (
	"bytes"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/minutesdraft"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Package minutesdraft reads the filled table in every format and language, and ignores the empty one.
func TestTemplateIsReadByPackageDraft(t *testing.T) {
	t.Parallel()

	for extension, format := range spreadsheetFormats {
		for lang, words := range map[doc.Locale][]string{
			"it": {"Sala rossa", "utente", "favorevole", "assente"}, "en": {"Red room", "user", "for", "absent"},
		} {
			var empty bytes.Buffer
			if err := format.Write(&empty, lang); err != nil {
				t.Fatal(err)
			}

			parsed, err := minutesdraft.Answer(&apiv1.ReadDocumentRequest{Name: "tavolo." + extension, File: empty.Bytes()})
			if err != nil || parsed.Title != nil || parsed.Day != nil || len(parsed.People) > 0 ||
				len(parsed.Items) > 0 {
				t.Errorf("empty %s in %s: got %v, %v; want an empty draft", extension, lang, parsed, err)
				continue
			}

			filled := strings.Split(parsed.Text, "\n")
			filled[1] += "\t05/03/2026"
			filled[2] += "\t" + words[0]
			filled = append(filled, "Ada Riva\t"+words[1]+"\t"+words[2], "Bruno Sasso\t\t"+words[3])

			parsed, err = minutesdraft.Answer(&apiv1.ReadDocumentRequest{Text: strings.Join(filled, "\n")})
			if err != nil || parsed.Day.GetValue() != "2026-03-05" || parsed.Place.GetValue() != words[0] ||
				len(parsed.People) != 2 ||
				parsed.People[0].Constituency != "user" || !parsed.People[1].Absent || len(parsed.Items) != 1 {
				t.Errorf("filled %s in %s: got %v, %v; want day, place, two people and one item", extension, lang, parsed, err)
			}
		}
	}
}

func TestTemplateIsAValidWorkbook(t *testing.T) {
	t.Parallel()
	var b bytes.Buffer
	if err := spreadsheetFormats["xlsx"].Write(&b, "it"); err != nil {
		t.Fatal(err)
	}

	book, err := excelize.OpenReader(&b)
	if err != nil {
		t.Fatal(err)
	}

	if cell, err := book.GetCellValue("Tavolo", "B5"); err != nil || cell != "Per chi siede" {
		t.Errorf("B5 = %q, %v; want Per chi siede", cell, err)
	}
}
