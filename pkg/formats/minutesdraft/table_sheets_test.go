package minutesdraft_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/xuri/excelize/v2"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/minutesdraft"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func readCSV(t *testing.T, text string) *apiv1.ReadDocumentResponse {
	t.Helper()

	parsed, err := minutesdraft.Read("tabella.csv", []byte(text))
	if err != nil {
		t.Fatalf("Read(%q): %v", text, err)
	}
	return parsed
}

func TestSheet_ReadsEverySpellingOfYes(t *testing.T) {
	t.Parallel()

	for _, yes := range []string{"SI'", "Si’", "si`", "SÌ", "sí", "Sì."} {
		parsed := readCSV(t, "Nome;Presente;Aprire?\nAda Riva;"+yes+";"+yes+"\nCarla Neri;no;")
		if len(parsed.People) != 2 || parsed.People[0].Absent || !parsed.People[1].Absent || len(parsed.Unused) > 0 {
			t.Errorf("%s: got %v, want Ada present, Carla absent and no offer", yes, parsed)
		}
		if got := formatDraft(parsed); !strings.Contains(got, "Ada:+") {
			t.Errorf("%s: got the draft %q, want Ada's vote in favour", yes, got)
		}
	}
}

func TestSheet_OneDoubtfulRowOffersAllRows(t *testing.T) {
	t.Parallel()

	const understood = "Nome;Presente;Assente;Aprire?;Note\nAda Riva;x;;favorevole;\nCarla Neri;;x;;\n"
	if parsed := readCSV(t, understood+";no;no;;\nTotale;1;1;;"); len(parsed.People) != 2 || len(parsed.Items) != 1 {
		t.Fatalf("got %v without a doubtful row, want two people and a vote", parsed)
	}

	for name, row := range map[string]string{
		"an unknown mark":    "Dario Lupi;forse;;;",
		"an unknown absence": "Dario Lupi;;forse;;",
		"no name":            ";x;;;",
		"present and absent": "Dario Lupi;x;x;;",
		"absent with a vote": "Dario Lupi;;x;contrario;",
		"a proxy in a note":  "Dario Lupi;;x;;per delega",
		"a repeated name":    "Carla Neri;x;;;",
		"a source line":      "Fonte: registro 2025",
	} {
		parsed := readCSV(t, understood+row)
		offers := suggested(parsed, apiv1.Suggestion_SUGGESTION_PEOPLE)
		if len(parsed.People) > 0 || len(parsed.Items) > 0 || len(offers) != 3 {
			t.Errorf("%s: got %v, want nothing filled in and three rows offered", name, parsed)
		}
	}
}

func TestSheet_AcceptedOfferKeepsTheAbsence(t *testing.T) {
	t.Parallel()

	parsed := readCSV(t, "Nome;Cognome;Presente\nAda;Riva;SI'\nCarla;Neri;no\nPia;Conti;\nDario;Lupi;forse")
	got := map[string]bool{}
	for _, offer := range parsed.Unused {
		for _, person := range chosenPeople(t, offer.Words).People {
			got[person.Name] = offer.ListedAs == apiv1.ListedAs_LISTED_AS_ABSENT
		}
	}

	want := map[string]bool{"Ada Riva": false, "Carla Neri": true, "Pia Conti": true, "Dario Lupi": false}
	if d := cmp.Diff(want, got); d != "" {
		t.Errorf("absence by name (-want +got):\n%s", d)
	}
}

func TestSheet_UnclearVoteOffersTheDecision(t *testing.T) {
	t.Parallel()

	for _, table := range []string{
		"Nome;Presente;Aprire?\nAda Riva;x;favorevole\nCarla Neri;x;forse",
		"Nome;Presente;Favorevole;Contrario\nAda Riva;x;x;\nCarla Neri;x;forse;",
	} {
		parsed := readCSV(t, table)
		offers := offersIn(parsed)
		if len(parsed.People) != 2 || len(parsed.Items) > 0 || len(offers) != 1 || take(offers[0], parsed).Ballots != nil {
			t.Errorf("%q: got %v, want two people and only the decision offered", table, parsed)
		}
	}
}

func TestSheet_TwoColumnsOfNamesAreOffered(t *testing.T) {
	t.Parallel()

	for headings, wantPeople := range map[string]int{
		"Sede;Nome direttore;Presente": 0, "Partecipante;Nome;Presente": 0, "Sede;Nome;Presente": 1,
	} {
		if parsed := readCSV(t, headings+"\nValle Serena;Ada Riva;x"); len(parsed.People) != wantPeople {
			t.Errorf("%s: got the people %v, want %d", headings, parsed.People, wantPeople)
		}
	}
}

func TestSheet_EnglishDateMayBeAmerican(t *testing.T) {
	t.Parallel()

	for row, want := range map[string]string{"Data;3/4/2026": "2026-04-03", "Date;3/4/2026": "", "Date;13/4/2026": "2026-04-13"} {
		if got := readCSV(t, row+"\nNome;Presente\nAda Riva;x").Day.GetValue(); got != want {
			t.Errorf("%s: got the day %q, want %q", row, got, want)
		}
	}
}

func TestWorkbook_SkipsHiddenSheetsAndRefusesHiddenRows(t *testing.T) {
	t.Parallel()

	lastYear, thisYear := []string{"Nome | Presente", "Ada Riva | sì"}, []string{"Nome | Presente", "Pia Conti | sì"}
	excel := func(hiddenRow int) []byte {
		return xlsx(t, func(book *excelize.File) {
			book.SetActiveSheet(1)
			if err := errors.Join(book.SetSheetVisible("Sheet1", false), book.SetRowVisible("Sheet2", hiddenRow, false)); err != nil {
				t.Fatal(err)
			}
		}, lastYear, thisYear)
	}
	openDocument := func(rows string) []byte {
		return ods(t, `<t:style t:name="hidden"><t:table-properties t:display="false"/></t:style>`,
			strings.Replace(openTable("2025", lastYear...), ">", ` t:style-name="hidden">`, 1), rows)
	}
	visible := openTable("2026", thisYear...)
	hiddenEmptyRow := strings.Replace(visible, "</t:table>", `<t:table-row t:visibility="collapse"/></t:table>`, 1)

	for name, file := range map[string][]byte{".xlsx": excel(3), ".ods": openDocument(hiddenEmptyRow)} {
		parsed, err := minutesdraft.Read(name, file)
		if err != nil || parsed.Text != "Nome\tPresente\nPia Conti\tsì" || len(parsed.Sheets) > 0 {
			t.Errorf("%s: got %v, %v; want only the visible sheet", name, parsed, err)
		}
	}

	for name, file := range map[string][]byte{
		".xlsx":         excel(2),
		".ods":          openDocument(strings.Replace(visible, "<t:table-row>", `<t:table-row t:visibility="collapse">`, 1)),
		"filtered .ods": openDocument(strings.Replace(visible, "<t:table-row>", `<t:table-row t:visibility="filter">`, 1)),
	} {
		if _, err := minutesdraft.Rows(file); decider.CodeOf(err) != "draft/hidden-rows" {
			t.Errorf("%s with a hidden row: got %v, want draft/hidden-rows", name, err)
		}
	}
}

func TestExcel_ReadsValuesInAnyFormat(t *testing.T) {
	t.Parallel()

	const march4 = 46085
	custom := func(code string) excelize.Style { return excelize.Style{CustomNumFmt: &code} }
	for _, c := range []struct {
		style excelize.Style
		value any
		want  string
	}{
		{custom("m/d/yyyy"), march4, "2026-03-04"},
		{custom(`[$-F800]dddd\,\ mmmm\ dd\,\ yyyy`), march4, "2026-03-04"},
		{excelize.Style{NumFmt: 16}, march4, "2026-03-04"},
		{excelize.Style{NumFmt: 22}, march4 + 0.6875, "2026-03-04 16:30"},
		{custom("m/d/yy h:mm AM/PM"), march4 + 0.6875, "2026-03-04 16:30"},
		{excelize.Style{NumFmt: 18}, 0.6875, "16:30"},
		{custom(`[h]\.mm`), 0.6875, "16:30"},
		{custom("mmmm yyyy"), march4 - 3, "Mar-26"},
		{excelize.Style{NumFmt: 4}, 123456, "123456"},
		{custom(`#,##0.00 "residenti";[Red]-0`), 123456, "123456"},
		{custom("m/d/yyyy"), "4 marzo", "4 marzo"},
	} {
		rows, err := minutesdraft.Rows(xlsx(t, func(book *excelize.File) {
			id, err := book.NewStyle(&c.style)
			if err := errors.Join(err, book.SetCellValue("Sheet1", "A1", c.value), book.SetCellStyle("Sheet1", "A1", "A1", id)); err != nil {
				t.Fatal(err)
			}
		}))
		if d := cmp.Diff([][]string{{c.want}}, rows); err != nil || d != "" {
			t.Errorf("Rows of %v: %v (-want +got):\n%s", c.value, err, d)
		}
	}
}

func TestOpenDocument_ReadsValuesInAnyFormat(t *testing.T) {
	t.Parallel()

	for _, c := range []struct{ value, displayed, want string }{
		{`o:value-type="date" o:date-value="2026-03-04"`, "3/4/2026", "2026-03-04"},
		{`o:value-type="date" o:date-value="2026-03-01"`, "03/01/26", "2026-03-01"},
		{`o:value-type="date" o:date-value="2026-03-01"`, "mar 26", "mar 26"},
		{`o:value-type="date" o:date-value="2026-03-04T16:30:00"`, "3/4/26 4:30 PM", "2026-03-04 16:30"},
		{`o:value-type="time" o:time-value="PT16H30M00S"`, "4:30 PM", "16:30"},
		{`o:value-type="float" o:value="123456"`, "123,456.00", "123456"},
		{`o:value-type="string"`, "3/4/2026", "3/4/2026"},
	} {
		rows, err := minutesdraft.Rows(ods(t,
			"<t:table><t:table-row><t:table-cell "+c.value+"><t:p>"+c.displayed+"</t:p></t:table-cell></t:table-row></t:table>"))
		if d := cmp.Diff([][]string{{c.want}}, rows); err != nil || d != "" {
			t.Errorf("Rows of %s: %v (-want +got):\n%s", c.value, err, d)
		}
	}
}

func TestSheet_TemplateAllowsMovedAndAddedColumns(t *testing.T) {
	t.Parallel()

	parsed := readCSV(t, "Aprire?;Nome;Stato\nfavorevole;Ada Riva;visto\nassente;Carla Neri;visto\n1;Totale;")
	if len(parsed.People) != 2 || parsed.People[0].Absent || !parsed.People[1].Absent || len(parsed.Items) != 1 {
		t.Errorf("got %v, want Ada present, Carla absent and a vote", parsed)
	}
}
