package meeting

import (
	"bytes"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"tavolo/pkg/draft"
	"tavolo/services/gateway/site/doc"
)

// Package draft reads the filled table in every format and language, and ignores the empty one.
func TestTemplateIsReadByPackageDraft(t *testing.T) {
	t.Parallel()

	for end, form := range spreadsheetFormats {
		for lang, words := range map[doc.Locale][]string{
			"it": {"Sala rossa", "utente", "favorevole", "assente"}, "en": {"Red room", "user", "for", "absent"},
		} {
			var empty bytes.Buffer
			if err := form.Write(&empty, lang); err != nil {
				t.Fatal(err)
			}

			response, err := draft.Read("tavolo."+end, empty.Bytes())
			if err != nil || response.Title != nil || response.Day != nil || len(response.People) > 0 ||
				len(response.Items) > 0 {
				t.Errorf("%s in %s, empty: %v, %v", end, lang, response, err)
				continue
			}

			filled := strings.Split(response.Text, "\n")
			filled[1] += "\t05/03/2026"
			filled[2] += "\t" + words[0]
			filled = append(filled, "Ada Riva\t"+words[1]+"\t"+words[2], "Bruno Sasso\t\t"+words[3])

			response, err = draft.Text(strings.Join(filled, "\n"))
			if err != nil || response.Day.GetValue() != "2026-03-05" || response.Place.GetValue() != words[0] ||
				len(response.People) != 2 ||
				response.People[0].Constituency != "user" || !response.People[1].Absent || len(response.Items) != 1 {
				t.Errorf("%s in %s, filled in: %v, %v", end, lang, response, err)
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
		t.Errorf("B5 says %q, %v", cell, err)
	}
}
