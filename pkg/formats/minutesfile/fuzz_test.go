package minutesfile_test

import (
	"bytes"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/formats/minutesfile"
)

// FuzzParse checks that Parse never panics. Refused files have problems with known codes and positions within the
// text, and accepted ones are equal after writing and reading them again.
func FuzzParse(f *testing.F) {
	good := readTestdata(f, "every-key.yaml")
	file := parse(f, "every-key.yaml", good)
	f.Add(good)
	f.Add(encode(file, "yaml"))
	f.Add(encode(file, "json"))

	for _, c := range refusals {
		f.Add([]byte(mutate(f, c.old, c.new)))
	}

	for _, c := range unreadableFiles {
		if len(c.text) < 1000 {
			f.Add([]byte(c.text))
		}
	}

	known := map[string]bool{}
	for _, code := range minutesfile.Codes() {
		known[code] = true
	}

	f.Fuzz(func(t *testing.T, data []byte) {
		file, err := minutesfile.Parse("f", data)
		if err != nil {
			for _, p := range err.(minutesfile.Problems) {
				lines := strings.Count(strings.ReplaceAll(string(data), "\r", "\n"), "\n") + 2
				if !known[p.Code] || p.Line < 1 || p.Line > lines || p.Column < 1 {
					t.Fatalf("problem = %+v, want a known code and a position in the text", p)
				}
				if text := p.Text("it"); strings.ContainsAny(text, "\n\r") || !utf8.ValidString(text) {
					t.Fatalf("problem text = %q, want one line of UTF-8", text)
				}
			}
			return
		}

		for _, format := range []string{"yaml", "json"} {
			text := encode(file, format)
			again, err := minutesfile.Parse(format, text)
			if err != nil {
				t.Fatalf("Parse after Write as %s: %v\n%s", format, err, text)
			}

			if diff := cmp.Diff(file, again, sameFile); diff != "" {
				t.Fatalf("file after a round trip as %s (-want +got):\n%s", format, diff)
			}
			if !bytes.Equal(text, encode(again, format)) {
				t.Fatalf("second Write as %s differs from the first", format)
			}
		}
	})
}

func BenchmarkParseConference(b *testing.B) {
	asJSON := readTestdata(b, "conference-2021-09-27.json")
	file := parse(b, "conference", asJSON)
	asYAML := encode(file, "yaml")
	for name, data := range map[string][]byte{"json": asJSON, "yaml": asYAML} {
		b.Run(name, func(b *testing.B) {
			b.SetBytes(int64(len(data)))
			b.ReportAllocs()
			for b.Loop() {
				if _, err := minutesfile.Parse(name, data); err != nil {
					b.Fatal(err)
				}
			}
		})
	}

	b.Run("write", func(b *testing.B) {
		for b.Loop() {
			minutesfile.JSON(file)
		}
	})
}
