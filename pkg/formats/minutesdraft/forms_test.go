package minutesdraft_test

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"tavolo/pkg/formats/minutesdraft"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func docx(t *testing.T, body string) []byte {
	t.Helper()
	return zipped(t, map[string]string{
		"word/document.xml": `<w:document xmlns:w="w" xmlns:w14="w14"><w:body>` + body + `</w:body></w:document>`,
	})
}

func wordText(lines ...string) string {
	var b strings.Builder
	for _, l := range lines {
		b.WriteString("<w:p><w:r><w:t>" + l + "</w:t></w:r></w:p>")
	}
	return b.String()
}

// wordTable returns a table with the given rows of cells. A cell starting with "<" is XML. "^" continues the cell
// above, which starts with "v".
func wordTable(rows ...string) string {
	var b strings.Builder
	b.WriteString("<w:tbl>")
	for _, r := range rows {
		b.WriteString("<w:tr>")
		for c := range strings.SplitSeq(r, "|") {
			c = strings.TrimSpace(c)
			merge := ""
			if c == "^" {
				c, merge = "", "<w:vMerge/>"
			} else if rest, ok := strings.CutPrefix(c, "v:"); ok {
				c, merge = rest, `<w:vMerge w:val="restart"/>`
			}
			if !strings.HasPrefix(c, "<") {
				c = "<w:r><w:t>" + c + "</w:t></w:r>"
			}
			b.WriteString("<w:tc><w:tcPr>" + merge + "</w:tcPr><w:p>" + c + "</w:p></w:tc>")
		}
		b.WriteString("</w:tr>")
	}
	return b.String() + "</w:tbl>"
}

const (
	legacyOn   = `<w:r><w:fldChar w:fldCharType="begin"><w:ffData><w:checkBox><w:sizeAuto/><w:default w:val="0"/><w:checked/></w:checkBox></w:ffData></w:fldChar></w:r>`
	legacyOff  = `<w:r><w:fldChar w:fldCharType="begin"><w:ffData><w:checkBox><w:sizeAuto/><w:default w:val="0"/></w:checkBox></w:ffData></w:fldChar></w:r>`
	contentOn  = `<w:sdt><w:sdtPr><w14:checkbox><w14:checked w14:val="1"/><w14:checkedState w14:val="2612"/></w14:checkbox></w:sdtPr><w:sdtContent><w:r><w:t>☒</w:t></w:r></w:sdtContent></w:sdt>`
	contentOff = `<w:sdt><w:sdtPr><w14:checkbox><w14:checked w14:val="0"/><w14:checkedState w14:val="2612"/></w14:checkbox></w:sdtPr><w:sdtContent><w:r><w:t>☐</w:t></w:r></w:sdtContent></w:sdt>`
	symbolOn   = `<w:r><w:sym w:font="Wingdings" w:char="F0FE"/></w:r>`
	symbolOff  = `<w:r><w:sym w:font="Wingdings" w:char="F0A8"/></w:r>`
	fontOn     = `<w:r><w:rPr><w:rFonts w:ascii="Wingdings"/></w:rPr><w:t>ý</w:t></w:r>`
	fontOff    = `<w:r><w:rPr><w:rFonts w:ascii="Wingdings"/></w:rPr><w:t>o</w:t></w:r>`
)

// xlsx returns a workbook with sheets of rows, whose cells are separated by "|".
func xlsx(t *testing.T, change func(*excelize.File), sheets ...[]string) []byte {
	t.Helper()
	book := excelize.NewFile()
	for n, rows := range sheets {
		name := fmt.Sprintf("Sheet%d", n+1)
		if n > 0 {
			if _, err := book.NewSheet(name); err != nil {
				t.Fatal(err)
			}
		}
		for i, r := range rows {
			for c, text := range strings.Split(r, "|") {
				cell, err := excelize.CoordinatesToCellName(c+1, i+1)
				if err != nil {
					t.Fatal(err)
				}
				var value any = strings.TrimSpace(text)
				if value == "TRUE" || value == "FALSE" {
					value = value == "TRUE"
				}
				if value == "" {
					continue
				}
				if err := book.SetCellValue(name, cell, value); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
	if change != nil {
		change(book)
	}
	var b bytes.Buffer
	if err := book.Write(&b); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

// openTable returns a table in the OpenDocument format. The cell "v2:text" spans two rows, and "^" is covered by it.
func openTable(name string, rows ...string) string {
	var b strings.Builder
	b.WriteString(`<t:table t:name="` + name + `">`)
	for _, r := range rows {
		b.WriteString("<t:table-row>")
		for c := range strings.SplitSeq(r, "|") {
			c = strings.TrimSpace(c)
			if c == "^" {
				b.WriteString("<t:covered-table-cell/>")
				continue
			}
			span := ""
			if strings.HasPrefix(c, "v") && len(c) > 3 && c[2] == ':' {
				span, c = ` t:number-rows-spanned="`+c[1:2]+`"`, c[3:]
			}
			b.WriteString("<t:table-cell" + span + "><t:p>" + c + "</t:p></t:table-cell>")
		}
		b.WriteString("</t:table-row>")
	}
	return b.String() + "</t:table>"
}

func ods(t *testing.T, tables ...string) []byte {
	t.Helper()
	return zipped(t, map[string]string{
		"content.xml": `<o:document-content xmlns:o="o" xmlns:t="t"><o:body><o:spreadsheet>` + strings.Join(
			tables, "",
		) + `</o:spreadsheet></o:body></o:document-content>`,
	})
}

func odt(t *testing.T, body string) []byte {
	t.Helper()
	return zipped(t, map[string]string{
		"content.xml": `<o:document-content xmlns:o="o" xmlns:t="t" xmlns:l="l" xmlns:f="f"><o:body><o:text>` + body + `</o:text></o:body></o:document-content>`,
	})
}

const register = "- Ada Riva\n- Bruno Sasso, away\n- Carlo Neri\n"

// The expected drafts are model-labelled.
func TestRead_RealForms(t *testing.T) {
	t.Parallel()
	box := func(on, off string) []byte {
		return docx(t, wordTable("Nome | Presente", "Ada Riva | "+on, "Bruno Sasso | "+off, "Carlo Neri | "+on))
	}
	twoBoxes := func(on, off string) []byte {
		return docx(t, wordTable("Nome | Presente | Assente", "Ada Riva | "+on+" | "+off, "Bruno Sasso | "+off+" | "+on, "Carlo Neri | "+on+" | "+off))
	}
	plain := []string{"Nome | Presente", "Ada Riva | TRUE", "Bruno Sasso | FALSE", "Carlo Neri | TRUE"}
	inPictures := func(b *excelize.File) {
		style, err := b.NewStyle(&excelize.Style{Font: &excelize.Font{Family: "Wingdings"}})
		if err != nil {
			t.Fatal(err)
		}
		if err := b.SetCellStyle("Sheet1", "B2", "B4", style); err != nil {
			t.Fatal(err)
		}
	}
	merged := func(ranges ...string) func(*excelize.File) {
		return func(b *excelize.File) {
			for _, r := range ranges {
				from, to, _ := strings.Cut(r, ":")
				if err := b.MergeCell("Sheet1", from, to); err != nil {
					t.Fatal(err)
				}
			}
		}
	}
	const sides = "- Ada Riva, user\n- Bruno Sasso, user\n- Carlo Neri, family\n"
	for _, c := range []struct {
		what, name string
		data       []byte
		want       string
	}{
		// Lines broken at the page width.
		{"a vote broken by the page", "a.txt", []byte(`Verbale dell'assemblea del Centro diurno riunita il giorno 12
marzo 2025 presso la sala grande. Sono presenti: Ada Riva, Bruno
Sasso, Carlo Neri, Dora Pini, Elio Costa, Fulvia Monte, Gino
Prato e Ida Selva.

1. Orario estivo
Dopo la discussione l'assemblea approva il nuovo orario con 7
voti favorevoli e 1 astenuto.
`), `day: 2025-03-12
place: la sala grande
- Ada Riva
- Bruno Sasso
- Carlo Neri
- Dora Pini
- Elio Costa
- Fulvia Monte
- Gino Prato
- Ida Selva
? Orario estivo > Dopo la discussione l'assemblea approva il nuovo orario con 7 voti favorevoli e 1 astenuto. [counted] adopted
`},
		{"an English vote broken by the page", "b.txt", []byte(`Minutes of the carers' group
The meeting was held on 3rd March 2025 at the library, with Ann
Smith, who welcomed everyone to the first meeting of the year.

Present: Ann Smith, Bob Jones, Carol White, David Brown, Eve
Black, Frank Green, Grace Hill, Henry Wood

1. Newsletter
After a long discussion the group approved the newsletter with 7
votes in favour and 1 abstention.
`), `title: Minutes of the carers' group
day: 2025-03-03
place: the library
- Ann Smith
- Bob Jones
- Carol White
- David Brown
- Eve Black
- Frank Green
- Grace Hill
- Henry Wood
? Newsletter > After a long discussion the group approved the newsletter with 7 votes in favour and 1 abstention. [counted] adopted
`},

		// Checkboxes.
		{"a form's checkbox", "c.docx", box(legacyOn, legacyOff), register},
		{"a form's checkboxes under two headings", "c.docx", twoBoxes(legacyOn, legacyOff), register},
		{"a content control", "c.docx", box(contentOn, contentOff), register},
		{"content controls under two headings", "c.docx", twoBoxes(contentOn, contentOff), register},
		{"a symbol", "c.docx", box(symbolOn, symbolOff), register},
		{"symbols under two headings", "c.docx", twoBoxes(symbolOn, symbolOff), register},
		{"Wingdings", "c.docx", box(fontOn, fontOff), register},
		{"Wingdings under two headings", "c.docx", twoBoxes(fontOn, fontOff), register},
		{
			"both answers in one cell", "c.docx",
			docx(t, wordTable("Nome | Presenza", "Ada Riva | ☒ presente ☐ assente", "Bruno Sasso | ☐ presente ☒ assente", "Carlo Neri | ☒ presente ☐ assente")),
			register,
		},
		{"boxes before names", "c.docx", docx(t, wordText("Presenti:", "☒ Ada Riva ☐ Bruno Sasso ☒ Carlo Neri")), register},
		{"TRUE and FALSE", "c.xlsx", xlsx(t, nil, plain), register},
		{"VERO and FALSO", "c.csv", []byte("Nome;Presente\nAda Riva;VERO\nBruno Sasso;FALSO\nCarlo Neri;VERO\n"), register},
		{
			"VERO and FALSO of LibreOffice", "c.ods",
			ods(t, openTable("Uno", "Nome | Presente", "Ada Riva | VERO", "Bruno Sasso | FALSO", "Carlo Neri | VERO")), register,
		},
		{
			"FALSE under both headings", "c.xlsx",
			xlsx(t, nil, []string{
				"Nome | Presente | Assente", "Ada Riva | TRUE | FALSE", "Bruno Sasso | FALSE | TRUE", "Carlo Neri | TRUE | FALSE",
			}),
			register,
		},
		{
			"Wingdings in a workbook", "c.xlsx",
			xlsx(t, inPictures, []string{"Nome | Presente", "Ada Riva | þ", "Bruno Sasso | o", "Carlo Neri | ü"}), register,
		},
		{"a content control of LibreOffice", "c.odt", odt(t, openTable("Uno", "Nome | Presente",
			`Ada Riva | <l:content-control l:checkbox="true" l:checked="true">☒</l:content-control>`,
			`Bruno Sasso | <l:content-control l:checkbox="true" l:checked="false">☐</l:content-control>`,
			`Carlo Neri | <l:content-control l:checkbox="true" l:checked="true">☒</l:content-control>`)), register},
		{"ticks and crosses", "c.csv", []byte("Nome,Presente\nAda Riva,✓\nBruno Sasso,✗\nCarlo Neri,✓\n"), register},

		// Attendance is not a vote.
		{
			"one day", "d.csv", []byte("Nome;12/03/2025\nAda Riva;x\nBruno Sasso;\nCarlo Neri;x\n"),
			"day: 2025-03-12\n" + register,
		},
		{
			"several days: the last one that was marked", "d.xlsx",
			xlsx(t, nil, []string{
				"Nome | 12/02/2025 | 12/03/2025 | 12/04/2025", "Ada Riva | A | P", "Bruno Sasso | P | A", "Carlo Neri | P | P",
			}),
			"day: 2025-03-12\n" + register,
		},
		{
			"signatures", "d.docx",
			docx(t, wordTable("Nome | Firma", "Ada Riva | A. Riva", "Bruno Sasso | ", "Carlo Neri | f.to Neri")), register,
		},
		{
			"signatures of LibreOffice", "d.ods",
			ods(
				t,
				openTable("Uno", "Cognome e nome | Firma", "Ada Riva | firmato", "Bruno Sasso | assente", "Carlo Neri | firmato"),
			),
			register,
		},
		{"A and P under Presenza", "d.csv", []byte("Nome;Presenza\nAda Riva;P\nBruno Sasso;A\nCarlo Neri;P\n"), register},
		{
			"A and P under a heading that says nothing", "d.xlsx",
			xlsx(t, nil, []string{"Nome | Incontro", "Ada Riva | P", "Bruno Sasso | A", "Carlo Neri | P"}), register,
		},
		{"a dash is no vote", "d.csv",
			[]byte("Nome;Aprire il sabato?\nAda Riva;favorevole\nBruno Sasso;-\nCarlo Neri;contrario\n"),
			"- Ada Riva\n- Bruno Sasso\n- Carlo Neri\n* Aprire il sabato\n  > Aprire il sabato? [named Ada:+ Carlo:-] unspecified\n"},
		{"ticks under each answer", "d.docx",
			docx(t, wordTable("Nome | Favorevole | Contrario | Astenuto", "Ada Riva | X | | ", "Bruno Sasso | | X | ", "Carlo Neri | | | X")),
			"- Ada Riva\n- Bruno Sasso\n- Carlo Neri\n?  > Favorevoli: Ada Riva; Contrari: Bruno Sasso; Astenuti: Carlo Neri [named Ada:+ Bruno:- Carlo:0] unspecified\n"},
		{
			"who paid is neither a vote nor attendance", "d.csv",
			[]byte("Nome;Quota pagata\nAda Riva;sì\nBruno Sasso;no\nCarlo Neri;sì\n"), "",
		},

		{"a damaged byte", "d.csv", []byte("\ufeffNome;Aprire?\nAda Riva;sì\nBruno Sasso;sì\nCarlo \xe9;no\n"),
			"?  > Aprire? Votazione [counted] unspecified\n"},

		// Merged cells.
		{
			"sides before names", "e.csv",
			[]byte("Per chi siede;Nome\nutente;Ada Riva\nutente;Bruno Sasso\nfamiliare;Carlo Neri\n"), sides,
		},
		{
			"merged in Excel", "e.xlsx",
			xlsx(t, merged("B2:B3"), []string{
				"Nome | Per chi siede", "Ada Riva | utente", "Bruno Sasso |", "Carlo Neri | familiare",
			}),
			sides,
		},
		{"a merged vote in Excel", "e.xlsx",
			xlsx(t, merged("B2:B3"), []string{
				"Nome | Aprire?", "Ada Riva | contrario", "Bruno Sasso |", "Carlo Neri | favorevole",
			}),
			"- Ada Riva\n- Bruno Sasso\n- Carlo Neri\n* Aprire\n  > Aprire? [named Ada:- Bruno:- Carlo:+] unspecified\n"},
		{
			"merged in LibreOffice", "e.ods",
			ods(
				t, openTable("Uno", "Nome | Per chi siede", "Ada Riva | v2:utente", "Bruno Sasso | ^", "Carlo Neri | familiare"),
			),
			sides,
		},
		{
			"a merged absence in LibreOffice", "e.ods",
			ods(t, openTable("Uno", "Nome | Presente", "Ada Riva | v2:sì", "Bruno Sasso | ^", "Carlo Neri | no")),
			"- Ada Riva\n- Bruno Sasso\n- Carlo Neri, away\n",
		},
		{
			"merged in a text of LibreOffice", "e.odt",
			odt(
				t, openTable("Uno", "Nome | Per chi siede", "Ada Riva | v2:utente", "Bruno Sasso | ^", "Carlo Neri | familiare"),
			),
			sides,
		},
		{
			"merged in Word", "e.docx",
			docx(t, wordTable("Nome | Per chi siede", "Ada Riva | v:utente", "Bruno Sasso | ^", "Carlo Neri | familiare")),
			sides,
		},
		{
			"headings in two rows in Word", "e.docx",
			docx(t, wordTable("v:Nome | Presenza | ", "^ | P | A", "Ada Riva | X | ", "Bruno Sasso | | X", "Carlo Neri | X | ")),
			register,
		},

		// Attendance in prose.
		{"proxies", "f.docx",
			docx(t, wordText("Assemblea del 12 marzo 2025", "In proprio: Ada Riva, Carlo Neri.", "", "Per delega: Bruno Sasso, Dora Pini.")),
			"title: Assemblea del 12 marzo 2025\nday: 2025-03-12\n- Ada Riva\n- Carlo Neri\n- Bruno Sasso, by proxy\n- Dora Pini, by proxy\n"},
		{"a proxy behind a name", "f.txt",
			[]byte(
				"Assemblea del 12 marzo 2025\nPresenti: Ada Riva (con delega di Bruno Sasso), Carlo Neri (per delega), Dora Pini\n",
			),
			"title: Assemblea del 12 marzo 2025\nday: 2025-03-12\n- Ada Riva\n- Bruno Sasso, by proxy\n- Carlo Neri, by proxy\n- Dora Pini\n"},
		{"the second call", "f.txt",
			[]byte("Assemblea dei soci\nIn prima convocazione il 12 marzo 2025 alle ore 6.00 la seduta è deserta.\nIn seconda convocazione il 13 marzo 2025 alle ore 18.00 sono presenti: Ada Riva, Carlo Neri\n"),
			"title: Assemblea dei soci\nday: 2025-03-13\nfrom: 18:00\n- Ada Riva\n- Carlo Neri\n"},
		{"both calls in one line", "f.docx",
			docx(t, wordText("Assemblea dei soci", "Convocata in prima convocazione il 12 marzo 2025 alle ore 6.00 e in seconda convocazione il 13 marzo 2025 alle ore 18.00.", "Presenti: Ada Riva, Carlo Neri")),
			"title: Assemblea dei soci\nday: 2025-03-13\nfrom: 18:00\n- Ada Riva\n- Carlo Neri\n"},
		{"offices", "f.txt",
			[]byte("Minutes of 12 March 2025\nPresent: Ann Smith, Chair; Bob Jones, Secretary; Carol White\n"),
			"day: 2025-03-12\n- Ann Smith, chair\n- Bob Jones, secretary\n- Carol White\n"},
		{"offices in a table", "f.docx",
			docx(t, wordTable("Partecipante | Carica", "Ada Riva | Presidente", "Bruno Sasso | Segretario", "Carlo Neri | ")),
			"- Ada Riva, chair\n- Bruno Sasso, secretary\n- Carlo Neri\n"},
		{"parents with classes", "f.txt",
			[]byte("Riunione del 2.12.2017\nPresenti: 16 genitori di cui 7 rappresentanti di classe: R. Fonte IC, C. Vitali IIID, P. Fiore 2B\nGENITORI: M.P. Selva IA\n"),
			"day: 2017-12-02\n"},
		{"a count without names", "f.docx", docx(t, wordText("Assemblea del 12 marzo 2025", "Sono presenti 27 familiari.")),
			"title: Assemblea del 12 marzo 2025\nday: 2025-03-12\npresent: 27\n"},
	} {
		d, err := minutesdraft.Read(c.name, c.data)
		if err != nil {
			t.Errorf("%s: %v", c.what, err)
		} else if got := formatDraft(d); got != c.want {
			t.Errorf("%s is read as\n%s\nand not as\n%s\nof\n%s\nunused %v", c.what, got, c.want, d.Text, d.Unused)
		}
	}
}

func TestAnswer_UsesRequestedSheetAndDay(t *testing.T) {
	t.Parallel()
	first, second := []string{"Nome | Presente", "Ada Riva | sì"}, []string{"Nome | Presente", "Bruno Sasso | sì"}
	for kind, data := range map[string][]byte{
		".xlsx": xlsx(t, nil, first, second, nil),
		".ods":  ods(t, openTable("Sheet1", first...), openTable("Sheet2", second...), openTable("Sheet3")),
	} {
		for sheet, who := range map[string]string{"": "Ada Riva", "Sheet2": "Bruno Sasso"} {
			d, err := minutesdraft.Answer(&apiv1.ReadDocumentRequest{File: data, Sheet: sheet})
			if err != nil || len(d.People) != 1 || d.People[0].Name != who || strings.Join(d.Sheets, " ") != "Sheet1 Sheet2" ||
				sheet != "" && d.Sheet != sheet {
				t.Errorf("%s, sheet %q: %v, %v", kind, sheet, d, err)
			}
		}
	}
	const days = "Nome;12/02/2025;12/03/2025\nAda Riva;A;P\nBruno Sasso;P;A\n"
	for day, away := range map[string]string{"": "Bruno Sasso", "2025-02-12": "Ada Riva"} {
		d, err := minutesdraft.Answer(&apiv1.ReadDocumentRequest{Name: "x.csv", File: []byte(days), Day: day})
		if err != nil || len(d.Days) != 2 || day != "" && d.Day.Value != day || len(d.Items) > 0 {
			t.Errorf("day %q: %v, %v", day, d, err)
			continue
		}
		for _, p := range d.People {
			if p.Absent != (p.Name == away) {
				t.Errorf("day %q: %v", day, p)
			}
		}
	}
}

func TestRead_MinutesFile(t *testing.T) {
	t.Parallel()
	const file = `format: tavolo-minutes/1
department: {id: dsm-prova}
initiative: {id: orari}
session: {id: 2016-03-03, opened_at: 2016-03-03T19:00:00Z}
participants:
  - {id: u1, constituency: user, name: Ada Riva, appointed: [chair]}
  - {id: u2, constituency: family, present: false}
items:
  - id: i1
    title: Sabato
    contributions: [{by: u1, kind: statement, text: "Io verrei."}]
    decision: {id: d1, question: "Aprire?", electorate: [{participant: u1, standing: binding_vote, ballot: against}], stated_outcome: rejected}
`
	const want = `day: 2016-03-03
from: 20:00
- Ada Riva, user, chair
- u2, family, away
* Sabato
  > Aprire? [named Ada:-] rejected
`
	d, err := minutesdraft.Read("a.yaml", []byte(file))
	if err != nil || formatDraft(d) != want || len(d.Unused) != 1 || d.Unused[0].Line != 11 {
		t.Errorf("%v\n%s\n%v", err, formatDraft(d), d.Unused)
	}
}

// If votes and words disagree, a person decides.
func TestContradictoryVotesGiveNoOutcome(t *testing.T) {
	t.Parallel()
	for words, want := range map[string]string{
		"La proposta è approvata con 3 voti favorevoli e 5 contrari.":               "unspecified VOTES_AGAINST_WORDS",
		"La proposta è respinta con 7 voti favorevoli e nessun contrario.":          "unspecified VOTES_AGAINST_WORDS",
		"La proposta è approvata all'unanimità: 7 favorevoli, 2 contrari.":          "unspecified VOTES_AGAINST_WORDS",
		"Si approva il bilancio con 2 voti favorevoli e 2 contrari.":                "unspecified VOTES_AGAINST_WORDS",
		"La proposta non è stata approvata: 3 favorevoli, 5 contrari.":              "rejected",
		"L'assemblea non approva il bilancio.":                                      "rejected",
		"Si approva il bilancio con 7 voti favorevoli e 1 astenuto.":                "adopted",
		"Si approva il bilancio con 3 astenuti e nessun contrario.":                 "adopted",
		"Il Consiglio esprime parere favorevole con 7 voti favorevoli e 1 astenuto": "adopted",
		"The motion was not carried: 2 for, 6 against.":                             "rejected",
	} {
		x := chosenDecision(words)
		got := strings.ToLower(strings.TrimPrefix(x.Outcome.String(), "OUTCOME_"))
		for _, why := range x.Doubts {
			got += " " + strings.TrimPrefix(why.String(), "DOUBT_")
		}
		if got != want {
			t.Errorf("%q is %s, not %s (%v)", words, got, want, x)
		}
	}
}

func TestUnusedTextIsListed(t *testing.T) {
	t.Parallel()
	for text, want := range map[string][]string{
		"Riunione del 12 marzo 2025\nPresenti: Ada Riva, Bruno Sasso\n\nEntra la dottoressa Elsa Manni.\nSi parla del tempo.\nHanno mandato le scuse 16 persone.": {
			"Ada Riva, Bruno Sasso", "Entra la dottoressa Elsa Manni.", "Hanno mandato le scuse 16 persone.",
		},
		"Nome;Presente;Quota\nAda Riva;sì;20 euro\nBruno Sasso;sì;\nTotale;2;20": {"Quota: 20 euro", "Totale 2 20"},
	} {
		d, err := minutesdraft.Text(strings.ReplaceAll(text, ";", "\t"))
		if err != nil {
			t.Error(err)
			continue
		}
		var got []string
		for _, u := range d.Unused {
			got = append(got, u.Words)
			if line := strings.Split(d.Text, "\n")[u.Line-1]; !strings.Contains(
				line, strings.Fields(u.Words)[len(strings.Fields(u.Words))-1],
			) {
				t.Errorf("%q does not stand in %q", u.Words, line)
			}
		}
		if strings.Join(got, "|") != strings.Join(want, "|") {
			t.Errorf("%q leaves %q, not %q", text, got, want)
		}
	}
}

// A PDF has no empty cells: a cross that follows one may stand under another heading.
func TestRowsOfAPDFWithAnEmptyCellAreListed(t *testing.T) {
	t.Parallel()
	page := "BT /F1 11 Tf "
	for row, cells := range [][]string{{"Nome", "Presente", "Assente"}, {"Ada Riva", "X", ""}, {"Bruno Sasso", "", "X"}} {
		for column, text := range cells {
			if text != "" {
				page += fmt.Sprintf("1 0 0 1 %d %d Tm (%s) Tj ", 72+150*column, 700-16*row, text)
			}
		}
	}
	d, err := minutesdraft.Read("x.pdf", pageOf(page+"ET"))
	if err != nil || len(d.People) != 0 || len(d.Unused) != 2 || d.Unused[1].Words != "Bruno Sasso" {
		t.Errorf("%v, %v", d, err)
	}
}
