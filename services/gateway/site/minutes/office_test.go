package minutes

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"strings"
	"testing"

	"tavolo/services/gateway/site/doc"
)

// parts checks that each part of an office file is valid XML, and returns the text of the document.
func parts(t *testing.T, data []byte, document string) (words string, names []string) {
	t.Helper()

	z, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		t.Fatal(err)
	}

	for _, f := range z.File {
		names = append(names, f.Name)
		r, err := f.Open()
		if err != nil {
			t.Fatal(err)
		}

		raw, err := io.ReadAll(r)
		if err != nil {
			t.Fatal(err)
		}

		if f.Name == "mimetype" {
			continue
		}

		d := xml.NewDecoder(bytes.NewReader(raw))
		for {
			token, err := d.Token()
			if errors.Is(err, io.EOF) {
				break
			}

			if err != nil {
				t.Fatalf("%s: %v", f.Name, err)
			}

			switch x := token.(type) {
			case xml.CharData:
				if f.Name == document {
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

	in := demoInput(t)
	in.Session.Items[0].Title = `<w:p>&"Bilancio"` + "\x01\nseconda riga  due spazi"
	d := buildMinutes("it", in)
	for name, write := range map[string]func(io.Writer, doc.Locale, doc.Document) error{
		"word/document.xml": doc.DOCX, "content.xml": doc.ODT,
	} {
		var b bytes.Buffer
		if err := write(&b, "it", d); err != nil {
			t.Fatal(err)
		}

		got, names := parts(t, b.Bytes(), name)
		for _, want := range []string{
			"Che cosa abbiamo deciso", `<w:p>&"Bilancio"`, "due spazi", "Prossimo incontro", "Quale ruolo hanno avuto i gruppi",
		} {
			if !strings.Contains(strings.ReplaceAll(got, "  ", " "), want) {
				t.Errorf("%s does not say %q", name, want)
			}
		}

		if name == "content.xml" && names[0] != "mimetype" {
			t.Errorf("an OpenDocument file begins with its kind, not with %s", names[0])
		}
	}
}
