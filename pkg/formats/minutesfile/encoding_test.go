package minutesfile_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"tavolo/pkg/formats/minutesfile"
)

// The file with every key has the same content however people, Windows or word processors save it.

func TestParse_AcceptsDifferentEncodings(t *testing.T) {
	t.Parallel()

	good := readTestdata(t, "every-key.yaml")
	want := parse(t, "every-key.yaml", good)

	encoded := func(e encoding.Encoding) []byte {
		text, err := e.NewEncoder().Bytes(good)
		if err != nil {
			t.Fatal(err)
		}
		return text
	}

	replaced := func(pairs ...string) []byte {
		text := string(good)
		for i := 0; i < len(pairs); i += 2 {
			if !strings.Contains(text, pairs[i]) {
				t.Fatalf("the good file does not contain %q", pairs[i])
			}
			text = strings.ReplaceAll(text, pairs[i], pairs[i+1])
		}
		return []byte(text)
	}

	for name, text := range map[string][]byte{
		"UTF-8 with a mark":                  append([]byte("\xef\xbb\xbf"), good...),
		"UTF-16 of Windows":                  encoded(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)),
		"UTF-16, the other way round":        encoded(unicode.UTF16(unicode.BigEndian, unicode.UseBOM)),
		"line ends of Windows":               bytes.ReplaceAll(good, []byte("\n"), []byte("\r\n")),
		"framed, from a chat or a page":      []byte("```yaml\n" + string(good) + "```\n"),
		"framed, and the end was not copied": []byte("\n~~~\n" + string(good)),
		"a space for the T":                  replaced("2026-03-05T16:00:00+01:00", "2026-03-05 16:00:00+01:00"),
		"no seconds":                         replaced("2026-03-05T16:00:00+01:00", "2026-03-05T16:00+01:00"),
		"no offset: Italian time of the day": replaced("2026-03-05T16:00:00+01:00", "2026-03-05 16:00"),
		"spaces that do not break":           replaced("    title: Scelta del logo", "\u00a0\u00a0\u00a0\u00a0title:\u00a0Scelta del logo"),
		"quotation marks of Word":            replaced("title: Scelta del logo", "title: “Scelta del logo”", "{id: u2,", "{id: “u2”,"),
		"single ones":                        replaced("title: Scelta del logo", "title: ‘Scelta del logo’", "{id: u2,", "{id: ‘u2’,"),
	} {
		if diff := cmp.Diff(want, parse(t, name, text), sameFile); diff != "" {
			t.Errorf("file with %s (-want +got):\n%s", name, diff)
		}
	}
}

// fileWithSession is a file whose title can be written in different ways.
func fileWithSession(title, opened string) string {
	return "format: tavolo-minutes/1\ndepartment: {id: d}\ninitiative: {id: i}\nsession:\n  id: s\n  title: " + title + "\n  opened_at: " + opened + "\nparticipants: []\nitems: []\n"
}

func TestParse_SoftLineBreaksSeparateWords(t *testing.T) {
	t.Parallel()
	good := readTestdata(t, "every-key.yaml")
	asJSON := encode(parse(t, "every-key.yaml", good), "json")
	for _, soft := range []string{"\v", "\f", "\u0085", "\u2028", "\u2029"} {
		for want, file := range map[string][]byte{"Scelta del logo": good, "Scelta\ndel logo": asJSON} {
			text := bytes.Replace(file, []byte("Scelta del logo"), []byte("Scelta"+soft+"del logo"), 1)
			if got := parse(t, "pasted", text).Items[1].Title; got != want {
				t.Errorf("%q: the title reads as %q, want %q", soft, got, want)
			}
		}
	}
}

func TestParse_AcceptsWindowsCharacters(t *testing.T) {
	t.Parallel()
	const title = "“Perché no?”: è l’idea di Niccolò… 5 €"
	for name, encode := range map[string]encoding.Encoding{"windows-1252": charmap.Windows1252, "utf-16": unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)} {
		text, err := encode.NewEncoder().String(fileWithSession(`"`+title+`"`, "2026-07-09 16:00"))
		if err != nil {
			t.Fatal(err)
		}
		f := parse(t, name, []byte(text))
		if f.Session.Title != title || f.Session.OpenedAt.Format("15:04-07:00") != "16:00+02:00" {
			t.Errorf("%s: session = %q at %s, want %q at 16:00+02:00", name, f.Session.Title, f.Session.OpenedAt, title)
		}
	}
}

type problemCase struct{ text, code, path, phrase string }

// contradictionCases can be read, but an import refuses them.
var contradictionCases = []problemCase{
	{fileWithSession("Vengo anch'io # domani", "2026-03-05T16:00:00+01:00"), "comment-in-text", "session.title", "virgolette"},
	{fileWithSession("Estate", "2026-07-09T16:00:00+01:00"), "other-offset", "session.opened_at", "+02:00"},
	{strings.Replace(withManyVotes, "%s", "", 1), "more-votes-than-people", "items[0].decisions[0].present_count", "43 voti"},
	{withAgreement("stated_outcome: no_decision"), "outcome-without-vote", "items[0].decision.stated_outcome", "deferred"},
	{withAgreement("stated_outcome: rejected"), "outcome-without-vote", "items[0].decision.stated_outcome", "rejected"},
}

// remarkCases are accepted files with one remark each.
var remarkCases = []problemCase{
	{strings.Replace(fileWithSession("Città", "2026-03-05T16:00:00+01:00"), "à", "\xe0", 1), "read-as-windows", "", "accentate"},
	{strings.Replace(fileWithSession("L’idea", "2026-03-05T16:00:00+01:00"), "’", "\x92", 1), "read-as-windows", "", "accentate"},
	{withSource("asked: 12, answered: 10"), "source-without-constituencies", "items[0].sources[0]", "nessun ruolo"},
	{
		withSource("answered: {user: 3}, questions: [{text: x, ratings: [0, 0, 0, 1, 2]}]"),
		"counts-not-recorded", "items[0].sources[0].questions[0]", "senza i numeri",
	},
}

func withAgreement(keys string) string {
	return `format: tavolo-minutes/1
department: {id: dsm}
initiative: {id: csm}
session: {id: s1, opened_at: 2026-03-05, closed_at: 2026-03-05}
participants: [{id: a}, {id: b}]
items: [{id: i1, title: Orto, decision: {id: d1, charter: {rule: {method: agreement}}, ` + keys + "}}]\n"
}

func (c problemCase) check(t *testing.T, found minutesfile.Problems) {
	t.Helper()
	if len(found) != 1 || found[0].Code != "minutes/"+c.code || found[0].Path != c.path || !strings.Contains(found[0].Text("it"), c.phrase) {
		t.Errorf("got %v, want only %s at %s", found, c.code, c.path)
		return
	}
	checkProblemForm(t, found[0])
}

func TestParse_TellsRemarksFromContradictions(t *testing.T) {
	t.Parallel()

	for _, c := range remarkCases {
		f := parse(t, c.code, []byte(c.text))
		if c.check(t, f.Remarks()); len(f.Contradictions()) > 0 {
			t.Errorf("%s: contradictions = %v, want none", c.code, f.Contradictions())
		}
	}
	for _, c := range contradictionCases {
		c.check(t, parse(t, c.code, []byte(c.text)).Contradictions())
	}

	for _, text := range []string{
		withAgreement("stated_outcome: adopted"), withAgreement("stated_outcome: no_decision, acts: [{kind: deferred}]"),
		fileWithSession("Estate", "2026-07-09T16:00:00+02:00"), fileWithSession("London", "2026-07-09T16:00:00Z"),
		fileWithSession("Inverno   # una nota", "2026-03-05T16:00:00+01:00 # una nota"), fileWithSession(`"Aula #3"`, "2026-03-05T16:00:00+01:00"),
	} {
		if found := parse(t, "f", []byte(text)).Contradictions(); len(found) > 0 {
			t.Errorf("contradictions for\n%s= %v, want none", text, found)
		}
	}
}

func TestParse_NamesTheProgramOfOtherDocuments(t *testing.T) {
	t.Parallel()

	for text, program := range map[string]string{
		"PK\x03\x04\x14\x00word/document.xml":                              "Word (.docx)",
		"PK\x03\x04\x14\x00xl/workbook.xml":                                "Excel (.xlsx)",
		"PK\x03\x04mimetypeapplication/vnd.oasis.opendocument.text":        "LibreOffice (.odt)",
		"PK\x03\x04mimetypeapplication/vnd.oasis.opendocument.spreadsheet": "LibreOffice (.ods)",
		"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1":                                 "Office (.doc, .xls)",
		"%PDF-1.7":                                                         "PDF",
		"{\\rtf1\\ansi":                                                    "Word (.rtf)",
	} {
		p := parseProblems(t, "f", []byte(text))[0]
		for _, lang := range []string{"it", "en"} {
			if !strings.Contains(p.Sentence(lang), program) {
				t.Errorf("sentence for %q = %q, want it to name %s", text, p.Sentence(lang), program)
			}
		}
	}
}

// The files in testdata/typed/ are small minutes as people typed them.
func TestParse_TypicalHandwrittenFiles(t *testing.T) {
	t.Parallel()

	parsed := map[string]minutesfile.File{}
	for name, code := range map[string]string{
		"typed/space-for-t.yaml": "", "typed/utf16.yaml": "", "typed/word-quotes.yaml": "", "typed/winter-time-in-july.yaml": "other-offset",
		"typed/apostrophe.yaml": "yaml-apostrophe",
	} {
		data, err := os.ReadFile(filepath.Join("testdata", name))
		if err != nil {
			t.Fatal(err)
		}

		f, err := minutesfile.Parse(name, data)
		if err != nil {
			if p := parseProblems(t, name, data)[0]; p.Code != "minutes/"+code {
				t.Errorf("Parse(%s) = %v, want the code %q", name, p, code)
			}
			continue
		}

		parsed[name] = *f
		if found := f.Contradictions(); code != "" && (len(found) == 0 || found[0].Code != "minutes/"+code) || code == "" && len(found) > 0 {
			t.Errorf("%s: contradictions %v, want %q", name, found, code)
		}
	}

	if got := parsed["typed/word-quotes.yaml"].Items[0].Title; got != "Apertura del sabato: prova" {
		t.Errorf("title in Word's quotation marks = %q, want it without them", got)
	}
}
