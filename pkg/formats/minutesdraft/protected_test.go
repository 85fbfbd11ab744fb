package minutesdraft

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"tavolo/pkg/domain/decider"
)

// The files are one page of minutes, locked by qpdf or signed by OpenSSL with a throwaway key.
func TestLockedAndSignedFiles_HaveTheSameText(t *testing.T) {
	t.Parallel()

	const want = "Si decide di aprire il centro anche il sabato."
	refusals := map[string]string{"password-aes256.pdf": "draft/encrypted", "signature-only.p7m": "draft/only-signature"}
	paths, err := filepath.Glob("testdata/protected/*")
	if err != nil || len(paths) < 8 {
		t.Fatalf("files = %v, %v; want at least eight", paths, err)
	}

	for _, path := range paths {
		data, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}

		name := filepath.Base(path)
		doc, err := openFile(name, data, "")
		if got := decider.CodeOf(err); got != refusals[name] {
			t.Errorf("%s: refusal %q, want %q", name, got, refusals[name])
		} else if err == nil && !strings.Contains(doc.text(), want) {
			t.Errorf("%s has the text %q, want %q", name, doc.text(), want)
		}

		if _, err := openFile(name, data[:len(data)/2], ""); decider.CodeOf(err) != "draft/broken" {
			t.Errorf("half of %s: %v, want draft/broken", name, err)
		}
	}
}

func TestSignedContent_ReadsOnlyAWholeEnvelope(t *testing.T) {
	t.Parallel()

	streamed := func(tag, content string) string { return tag + "\x80" + content + "\x00\x00" }
	envelope := func(document string) string {
		const version, algorithms, dataType, noCertificate = "\x02\x01\x01", "\x31\x00", "\x06\x01\x2a", "\xa0\x02??"
		encapsulated := streamed("\x30", dataType+streamed("\xa0", document))
		return streamed("\x30", signedDataType+streamed("\xa0", streamed("\x30", version+algorithms+encapsulated+noCertificate)))
	}

	deep := "\x04\x01a"
	for range maxBERDepth {
		deep = streamed("\x24", deep)
	}

	for _, c := range []struct{ what, document, want string }{
		{"one piece", "\x04\x03abc", "abc"},
		{"a length with leading zeros", "\x04\x84\x00\x00\x00\x03abc", "abc"},
		{"pieces with zeros", streamed("\x24", "\x04\x02\x00\x00\x04\x00\x04\x01c"), "\x00\x00c"},
		{"pieces of pieces", streamed("\x24", "\x24\x03\x04\x01a"+streamed("\x24", "\x04\x02bc")), "abc"},
		{"a piece of another type", streamed("\x24", "\x04\x01a\x02\x01b"), ""},
		{"a piece that is too long", "\x24\x06\x04\x01a\x04\x05b", ""},
		{"a length that overflows", "\x04\x88" + strings.Repeat("\xff", 8), ""},
		{"too many levels", deep, ""},
	} {
		file := []byte(envelope(c.document))
		if got, ok := signedContent(file); string(got) != c.want || ok != (c.want != "") {
			t.Errorf("%s: signedContent() = %q, %v; want %q", c.what, got, ok, c.want)
		}

		for length := range file {
			if got, ok := signedContent(file[:length]); ok {
				t.Errorf("%s, cut after %d bytes: signedContent() = %q, want a failure", c.what, length, got)
			}
		}
	}
}
