package minutes

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"strings"
	"testing"

	"tavolo/services/gateway/internal/doctest"
	"tavolo/services/gateway/site/doc"
)

// parts checks that each part of an office file is valid XML, and returns the text of the document.
func parts(t *testing.T, data []byte, document string) (words string, names []string) {
	t.Helper()

	z, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		t.Fatal(err)
	}

	for _, file := range z.File {
		names = append(names, file.Name)
		r, err := file.Open()
		if err != nil {
			t.Fatal(err)
		}

		raw, err := io.ReadAll(r)
		if err != nil {
			t.Fatal(err)
		}

		if file.Name == "mimetype" {
			continue
		}

		d := xml.NewDecoder(bytes.NewReader(raw))
		for {
			token, err := d.Token()
			if errors.Is(err, io.EOF) {
				break
			}

			if err != nil {
				t.Fatalf("%s: %v", file.Name, err)
			}

			switch x := token.(type) {
			case xml.CharData:
				if file.Name == document {
					words += string(x)
				}
			case xml.StartElement:
				if x.Name.Local == "s" { // a space in OpenDocument
					words += " "
				}
			}
		}
	}

	return words, names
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
		var b bytes.Buffer
		if err := write(&b, "it", d); err != nil {
			t.Fatal(err)
		}

		got, names := parts(t, b.Bytes(), name)
		doctest.WantTexts(t, name, strings.ReplaceAll(got, "  ", " "),
			"Che cosa abbiamo deciso", `<w:p>&"Bilancio"`, "due spazi", "Prossimo incontro", "Quale ruolo hanno avuto i gruppi",
		)

		if name == "content.xml" && names[0] != "mimetype" {
			t.Errorf("an OpenDocument file begins with its kind, not with %s", names[0])
		}
	}
}
