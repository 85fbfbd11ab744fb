package minutes

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"strings"
	"testing"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
)

// documentText checks that each entry of an office file is valid XML, and returns the text of one of them.
func documentText(t *testing.T, entries map[string]string, document string) (text string) {
	t.Helper()

	for name, content := range entries {
		for decoder := xml.NewDecoder(strings.NewReader(content)); name != "mimetype"; {
			token, err := decoder.Token()
			if errors.Is(err, io.EOF) {
				break
			}
			if err != nil {
				t.Fatalf("%s: got %v, want valid XML", name, err)
			}

			if characters, ok := token.(xml.CharData); ok && name == document {
				text += string(characters)
			}
			if element, ok := token.(xml.StartElement); ok && element.Name.Local == "s" { // a space in OpenDocument
				text += " "
			}
		}
	}

	return text
}

// Files for Word and LibreOffice contain the same words as the Markdown, and input stays text.
func TestOfficeFilesEqualTheMarkdownMinutes(t *testing.T) {
	t.Parallel()

	input := demoInput(t)
	input.Session.Items[0].Title = `<w:p>&"Bilancio"` + "\x01\nseconda riga  due spazi"
	d := buildMinutes("it", input)
	for name, write := range map[string]func(io.Writer, doc.Locale, doc.Document) error{
		"word/document.xml": doc.DOCX, "content.xml": doc.ODT,
	} {
		var file bytes.Buffer
		if err := write(&file, "it", d); err != nil {
			t.Fatal(err)
		}

		entries, names := doctest.Unzip(t, file.Bytes())
		doctest.WantTexts(t, name, strings.ReplaceAll(documentText(t, entries, name), "  ", " "),
			"Votato: sì", `<w:p>&"Bilancio"`, "due spazi", "Prossimo incontro", "Chi ha avuto quale ruolo",
		)

		if name == "content.xml" && names[0] != "mimetype" {
			t.Errorf("first entry of an OpenDocument file = %s, want mimetype", names[0])
		}
	}
}
