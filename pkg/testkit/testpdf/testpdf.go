// Package testpdf writes small PDFs for tests.
package testpdf

import (
	"fmt"
	"strings"
)

// New returns a PDF of one page with these words. Unless author is empty, the properties name her in the two places
// that office programs use. Further objects, such as a signature, follow those of the page.
func New(words, author string, further ...string) string {
	stream := func(entries, content string) string {
		return fmt.Sprintf("<< %s /Length %d >>\nstream\n%s\nendstream", entries, len(content), content)
	}

	catalog, properties := "<< /Type /Catalog /Pages 2 0 R >>", "<< >>"
	if author != "" {
		catalog, properties = "<< /Type /Catalog /Pages 2 0 R /Metadata 6 0 R >>", "<< /Title (Allegato) /Author ("+author+") >>"
	}
	objects := append([]string{
		catalog,
		"<< /Type /Pages /Kids [3 0 R] /Count 1 >>",
		"<< /Type /Page /Parent 2 0 R /MediaBox [0 0 595 842] /Contents 4 0 R " +
			"/Resources << /Font << /F << /Type /Font /Subtype /Type1 /BaseFont /Helvetica >> >> >> >>",
		stream("", "BT /F 12 Tf 72 770 Td ("+words+") Tj ET"),
		properties,
		stream("/Type /Metadata /Subtype /XML", "<dc:creator>"+author+"</dc:creator>"),
	}, further...)

	var file, index strings.Builder
	file.WriteString("%PDF-1.4\n")
	for i, object := range objects {
		fmt.Fprintf(&index, "%010d 00000 n \n", file.Len())
		fmt.Fprintf(&file, "%d 0 obj\n%s\nendobj\n", i+1, object)
	}

	const ending = "xref\n0 %[1]d\n0000000000 65535 f \n%[2]strailer\n<< /Size %[1]d /Root 1 0 R /Info 5 0 R >>\nstartxref\n%[3]d\n%%%%EOF\n"
	fmt.Fprintf(&file, ending, len(objects)+1, index.String(), file.Len())
	return file.String()
}
