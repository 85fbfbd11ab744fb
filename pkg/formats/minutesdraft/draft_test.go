package minutesdraft_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/xuri/excelize/v2"
	"golang.org/x/text/unicode/norm"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/minutesdraft"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// formatDraft shows each likely passage after "?", with its item and with what is read in it once a person takes it.
func formatDraft(d *apiv1.ReadDocumentResponse) string {
	var b strings.Builder
	say := func(name string, g *apiv1.Guess) {
		if g != nil {
			fmt.Fprintf(&b, "%s: %s\n", name, g.Value)
		}
	}
	say("title", d.Title)
	say("day", d.Day)
	say("from", d.From)
	say("until", d.Until)
	say("place", d.Place)
	if d.Present > 0 {
		fmt.Fprintf(&b, "present: %d\n", d.Present)
	}
	for _, p := range d.People {
		fmt.Fprintf(&b, "- %s", p.Name)
		if p.Constituency != "" {
			fmt.Fprintf(&b, ", %s", p.Constituency)
		}
		for _, o := range p.Offices {
			fmt.Fprintf(&b, ", %s", strings.ToLower(strings.TrimPrefix(o.String(), "OFFICE_")))
		}
		if p.ByProxy {
			b.WriteString(", by proxy")
		} else if p.Absent {
			b.WriteString(", away")
		}
		b.WriteByte('\n')
	}
	for _, i := range d.Items {
		fmt.Fprintf(&b, "* %s\n", i.Title)
		for _, x := range i.Decisions {
			fmt.Fprintf(&b, "  > %s\n", formatDecision(x, d.People))
		}
	}
	for _, offer := range offersIn(d) {
		if offer.isLikely {
			fmt.Fprintf(&b, "? %s > %s\n", offer.item, formatDecision(take(offer, d), d.People))
		}
	}
	return b.String()
}

func formatDecision(x *apiv1.GuessedDecision, people []*apiv1.GuessedPerson) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s [%s", x.Words, strings.ToLower(strings.TrimPrefix(x.How.String(), "HOW_DECIDED_")))
	if x.Tally != nil {
		fmt.Fprintf(&b, " %d-%d-%d", x.Tally.For, x.Tally.Against, x.Tally.Abstain)
	}
	for _, v := range x.Ballots {
		fmt.Fprintf(&b, " %s:%s", strings.Fields(people[v.Person].Name)[0], map[eventv1.Choice]string{1: "+", 2: "-", 3: "0"}[v.Choice])
	}
	fmt.Fprintf(&b, "] %s", strings.ToLower(strings.TrimPrefix(x.Outcome.String(), "OUTCOME_")))
	return b.String()
}

// The files have the formats of real minutes, with invented names and texts. The expected drafts are model-labelled.
func TestRead_RealMinutes(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("testdata/*.*")
	if err != nil {
		t.Fatal(err)
	}
	tried := 0
	for _, name := range files {
		if strings.HasSuffix(name, ".want") {
			continue
		}
		data, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		want, err := os.ReadFile(name + ".want")
		if err != nil {
			t.Error(err)
		}
		d, err := minutesdraft.Read(filepath.Base(name), data)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if got := formatDraft(d); got != string(want) {
			t.Errorf("%s is read as\n%s\nand not as\n%s", name, got, want)
		}
		tried++
	}
	if tried < 9 {
		t.Errorf("%d files", tried)
	}
}

// A text of maximum length takes no longer for each page than a short one.
func BenchmarkHundredPages(b *testing.B) {
	data, err := os.ReadFile("testdata/consiglio-del-centro.txt")
	if err != nil {
		b.Fatal(err)
	}
	text := strings.Repeat(string(data)+"\n\n", 190_000/len(data))
	for b.Loop() {
		if _, err := minutesdraft.Text(text); err != nil {
			b.Fatal(err)
		}
	}
}

// words is a text that the tests put into every kind of document.
const words = `Verbale dell'incontro del 5 marzo 2026
Presenti: Ada Riva (utente), Bruno Sasso

1. Apertura del sabato
Si decide all'unanimità di aprire il sabato.`

const sampleDraft = `day: 2026-03-05
- Ada Riva, user
- Bruno Sasso
? Apertura del sabato > Si decide all'unanimità di aprire il sabato. [agreed] adopted
`

func zipped(t *testing.T, parts map[string]string) []byte {
	t.Helper()
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for name, text := range parts {
		w, err := z.Create(name)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := w.Write([]byte(text)); err != nil {
			t.Fatal(err)
		}
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func paragraphs(open, end string) string {
	var b strings.Builder
	for l := range strings.SplitSeq(words, "\n") {
		b.WriteString(open + strings.ReplaceAll(l, "'", "’") + end)
	}
	return b.String()
}

func utf16Of(s string) []byte {
	b := []byte{0xff, 0xfe}
	for _, u := range utf16.Encode([]rune(s)) {
		b = append(b, byte(u), byte(u>>8))
	}
	return b
}

func TestRead_EveryDocumentFormat(t *testing.T) {
	t.Parallel()
	word := `<w:document xmlns:w="w"><w:body>` + paragraphs("<w:p><w:r><w:t>", "</w:t></w:r></w:p>") + `<w:p><w:del><w:r><w:delText>Si decide altro.</w:delText></w:r></w:del></w:p></w:body></w:document>`
	open := `<o:document-content xmlns:o="o" xmlns:t="t"><o:body><o:text>` + paragraphs("<t:p>", "</t:p>") + `</o:text></o:body></o:document-content>`
	for kind, data := range map[string][]byte{
		"text":             []byte(words),
		"Windows":          []byte(strings.NewReplacer("\n", "\r\n", "à", "\xe0").Replace(words)),
		"UTF-16":           utf16Of(words),
		".docx":            zipped(t, map[string]string{"word/document.xml": word}),
		".odt":             zipped(t, map[string]string{"content.xml": open}),
		".pdf":             onePage(strings.Split(words, "\n")),
		"Markdown, marked": []byte(strings.Replace(words, "Presenti:", "**Presenti**:", 1)),
	} {
		d, err := minutesdraft.Read("x", data)
		if err != nil {
			t.Errorf("%s: %v", kind, err)
			continue
		}
		if got := formatDraft(d); got != sampleDraft {
			t.Errorf("%s is read as\n%s\nof\n%s", kind, got, d.Text)
		}
	}
	if d, err := minutesdraft.Text(words); err != nil || formatDraft(d) != sampleDraft {
		t.Errorf("pasted it is %v, %v", d, err)
	}
}

func TestRead_TablesOfEveryProgram(t *testing.T) {
	t.Parallel()
	data, err := os.ReadFile("testdata/tabella.csv")
	if err != nil {
		t.Fatal(err)
	}
	want, err := os.ReadFile("testdata/tabella.csv.want")
	if err != nil {
		t.Fatal(err)
	}
	book := excelize.NewFile()
	ods, pasted := "", ""
	for i, l := range strings.Split(strings.TrimSpace(string(data)), "\n") {
		cells := strings.Split(l, ";")
		ods += "<t:table-row>"
		for c, cell := range cells {
			if err := book.SetCellStr("Sheet1", fmt.Sprintf("%c%d", 'A'+c, i+1), cell); err != nil {
				t.Fatal(err)
			}
			ods += "<t:table-cell><t:p>" + cell + "</t:p></t:table-cell>"
		}
		ods += "</t:table-row>"
		pasted += strings.Join(cells, "\t") + "\n"
	}
	var excel bytes.Buffer
	if err := book.Write(&excel); err != nil {
		t.Fatal(err)
	}
	for kind, data := range map[string][]byte{
		".xlsx":  excel.Bytes(),
		".ods":   zipped(t, map[string]string{"content.xml": `<o:content xmlns:o="o" xmlns:t="t"><o:spreadsheet><t:table>` + ods + `</t:table></o:spreadsheet></o:content>`}),
		"pasted": []byte(pasted),
	} {
		if d, err := minutesdraft.Read("x", data); err != nil || formatDraft(d) != string(want) {
			t.Errorf("%s: %v\n%s", kind, err, formatDraft(d))
		}
	}
}

// A table gives the same draft however a spreadsheet, a Mac or Windows saved it.
func TestRead_TablesInEveryEncoding(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"tabella.csv", "loomio.csv"} {
		data, err := os.ReadFile("testdata/" + name)
		if err != nil {
			t.Fatal(err)
		}
		want, err := os.ReadFile("testdata/" + name + ".want")
		if err != nil {
			t.Fatal(err)
		}
		text, separator := string(data), ";"
		if name == "loomio.csv" {
			separator = ","
		}
		for how, saved := range map[string][]byte{
			"accents apart, as Macs write them":   norm.NFD.Bytes(data),
			"line ends of old Macs":               []byte(strings.ReplaceAll(text, "\n", "\r")),
			"line ends of Windows":                []byte("\ufeff" + strings.ReplaceAll(text, "\n", "\r\n")),
			"UTF-16":                              utf16Of(text),
			"the separator said above, for Excel": []byte("sep=" + separator + "\n" + text),
			"framed, from a chat":                 []byte("```csv\n" + text + "\n```\n"),
		} {
			if d, err := minutesdraft.Read(name, saved); err != nil || norm.NFC.String(formatDraft(d)) != string(want) {
				t.Errorf("%s, %s: %v\n%s", name, how, err, formatDraft(d))
			}
		}
	}
}

func TestRead_LoomioExportWithAddedRows(t *testing.T) {
	t.Parallel()

	export, err := os.ReadFile("testdata/loomio.csv")
	if err != nil {
		t.Fatal(err)
	}
	edited := strings.NewReplacer("poll\n", "poll\nExported: 2016-06-08\n", "closed_at", "Closed At").Replace(string(export))

	if got, want := formatDraft(readText(t, edited)), formatDraft(readText(t, string(export))); got != want {
		t.Errorf("got the draft\n%s\nwant\n%s", got, want)
	}
}

func TestRead_RefusesUnreadableFilesWithReason(t *testing.T) {
	t.Parallel()
	bomb := func(name string) []byte {
		return zipped(t, map[string]string{name: "<a>" + strings.Repeat(" ", 70<<20)})
	}
	for _, c := range []struct {
		what string
		data []byte
		code string
	}{
		{"nothing", nil, "draft/no-text"},
		{"spaces", []byte(" \n "), "draft/no-text"},
		{"a file beyond the limit", make([]byte, minutesdraft.MaxBytes+1), "draft/too-large"},
		{"a book", []byte(strings.Repeat("parole e ancora parole\n", 10_000)), "draft/too-many-characters"},
		{"too many rows", []byte(strings.Repeat("a\tb\n", 20_001)), "draft/too-many-rows"},
		{"too many columns", []byte(strings.Repeat(strings.Repeat("a\t", 200)+"a\n", 3)), "draft/too-many-columns"},
		{"a zip that grows", bomb("word/document.xml"), "draft/too-large"},
		{"a zip cut off", zipped(t, map[string]string{"content.xml": "<a/>"})[:40], "draft/broken"},
		{"XML cut off", zipped(t, map[string]string{"word/document.xml": "<a><b>"}), "draft/broken"},
		{"XML that names a file", zipped(t, map[string]string{
			"word/document.xml": `<!DOCTYPE a [<!ENTITY x SYSTEM "file:///etc/hostname">]><a>&x;</a>`,
		}), "draft/broken"},
		{"another zip", zipped(t, map[string]string{"photo.txt": "x"}), "draft/kind"},
		{"a locked OpenDocument", zipped(t, map[string]string{"content.xml": "x", "META-INF/manifest.xml": "<m:encryption-data/>"}), "draft/encrypted"},
		{"Word before 2007", []byte("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1 old"), "draft/old-office"},
		{"locked Word", append([]byte("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"), utf16Of("EncryptedPackage")[2:]...), "draft/encrypted"},
		{"a photo", []byte("\xff\xd8\xff\xe0 jpeg"), "draft/picture"},
		{"a PDF cut off", onePage([]string{"x"})[:200], "draft/broken"},
		{"a scan", onePage(nil), "draft/no-text"},
		{"a program", []byte("\x7fELF\x02\x01\x01\x00"), "draft/kind"},
	} {
		d, err := minutesdraft.Read("x", c.data)
		if decider.CodeOf(err) != c.code {
			t.Errorf("%s: %v, %v", c.what, err, d)
		}
	}
}
