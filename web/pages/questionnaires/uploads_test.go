package questionnaires_test

import (
	"archive/zip"
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"mime/multipart"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"uuid"

	"github.com/xuri/excelize/v2"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/survey2025"
	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/gatewaytest"
)

func upload(server *Server, path, name, content string, fields ...string) Response {
	server.T.Helper()

	var body bytes.Buffer
	w := multipart.NewWriter(&body)
	for pair := range slices.Chunk(fields, 2) {
		if err := w.WriteField(pair[0], pair[1]); err != nil {
			server.T.Fatal(err)
		}
	}

	f, err := w.CreateFormFile("file", name)
	if err == nil {
		_, err = f.Write([]byte(content))
	}

	if err != nil || w.Close() != nil {
		server.T.Fatal(err)
	}

	facilitator := server.SignIn("of-gino", Member(apiv1.Grant_GRANT_FACILITATE, "p-gino"))
	return server.Do(http.MethodPost, "/w/dsm/i/orari/questions/"+path, body.String(),
		append(facilitator, "Content-Type", w.FormDataContentType())...)
}

// A research team uploads its list of organisations as an Excel workbook, as people keep it: notes on the first sheet,
// and on the second one a title, formatted numbers and a total.
func TestListOfOrganisations_FromExcel(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Return(server, query.ListQuestionnaires, &apiv1.ListQuestionnairesResponse{
		Questionnaires: []*apiv1.QuestionnaireView{{}},
	})

	book := excelize.NewFile()
	thousands, err := book.NewStyle(&excelize.Style{NumFmt: 3}) // #,##0
	if err == nil {
		err = book.SetCellStr("Sheet1", "A1", "Elenco del 2026")
	}

	if err == nil {
		_, err = book.NewSheet("Dipartimenti")
	}

	for i, row := range [][]any{
		{"Dipartimenti da invitare"}, nil, {"Nome", "E-mail", "Regione", "Residenti", "Territorio"},
		{"DSM Bari", "bari@example.it", "Puglia", 1200000, "sì"}, {"Ospedale, sede 2", "bari@example.it", "Lazio", nil, "no"},
		{"Totale", nil, nil, 1200000},
	} {
		if err == nil {
			err = book.SetSheetRow("Dipartimenti", fmt.Sprint("A", i+1), &row)
		}
	}

	if err == nil {
		err = book.SetCellStyle("Dipartimenti", "D4", "D6", thousands)
	}

	var file bytes.Buffer
	if err != nil || book.Write(&file) != nil {
		t.Fatal(err)
	}

	upload(server, "new", "lista.xlsx", file.String(), "do", "read").WantOK().WantBody(
		"DSM Bari\tbari@example.it\tPuglia\t1200000\tsì", "Ospedale, sede 2\tbari@example.it\tLazio\t\tno",
	)

	command := uuid.NewV7().String()
	fields := []string{
		"do", "open", "command", command, "days", "45", "names", "yes", "text", "Che ruolo hanno gli utenti?", "kind", "3",
		"options", "",
	}
	upload(server, "new", "lista.xlsx", file.String(), fields...).For("shared address").WantBody(
		"DSM Bari, Ospedale, sede 2",
	)
	upload(server, "new", "lista.xlsx", file.String(), append(fields, "warned", "yes")...).WantOK()

	var listed []string
	for _, o := range server.Commands[len(server.Commands)-1].Commands[0].GetOpenQuestionnaire().GetRecipients().GetOrganisations() {
		listed = append(listed, fmt.Sprint(o.Region, " ", o.Residents, " ", o.WithoutTerritory))
	}

	if want := []string{"Puglia 1200000 false", "Lazio 0 true"}; !slices.Equal(listed, want) {
		t.Errorf("the survey asks %q, want %q", listed, want)
	}

	upload(server, "new", "lista.xlsx", file.String()[:2000], "do", "read").For("damaged").WantStatus(
		http.StatusUnprocessableEntity,
	)
}

// limeSurvey2025 is the survey of 2025 as an archive of LimeSurvey, with the 61 invented answers that have its
// published figures. It also has a number, a question of an unknown kind, a response without answers, and a list of
// participants.
func limeSurvey2025(t *testing.T) string {
	t.Helper()

	data, err := os.ReadFile("../../../pkg/domain/questionnaire/testdata/survey-answers.csv")
	if err != nil {
		t.Fatal(err)
	}

	lines, err := csv.NewReader(bytes.NewReader(data)).ReadAll()
	if err != nil {
		t.Fatal(err)
	}

	row := func(pairs ...any) string {
		text := ""
		for p := range slices.Chunk(pairs, 2) {
			text += fmt.Sprintf("<%v><![CDATA[%v]]></%v>", p[0], p[1], p[0])
		}
		return "<row>" + text + "</row>"
	}

	question := func(qid, parent any, kind, code, text string) string {
		return row("qid", qid, "parent_qid", parent, "sid", 7, "gid", 1, "type", kind, "title", code, "question_order", qid,
			"question", text, "language", "it", "relevance", "a.NAOK > 3") // Tavolo does not understand the condition
	}

	var questions, parts, options string
	responses := make([]string, len(lines)-1)
	for i, published := range survey2025.Questions() {
		kind, code := "L", fmt.Sprint("Q", i)
		if published.Kind == "several" {
			kind = "M"
		}

		questions += question(i, 0, kind, code, published.It)
		for j, o := range published.Options {
			if kind == "M" {
				parts += question(1000+100*i+j, i, "T", fmt.Sprint("S", j), o.It)
			} else {
				options += row("qid", i, "code", fmt.Sprint("A", j), "answer", o.It, "sortorder", j, "language", "it")
			}
		}

		for n, line := range lines[1:] {
			cell := func(question string) []string { return strings.Fields(line[slices.Index(lines[0], question)]) }
			if condition := published.AskedIf; condition.Question != "" &&
				!slices.ContainsFunc(cell(condition.Question), func(given string) bool {
					return slices.Contains(condition.AnyOf, given)
				}) {
				continue // not shown: the element is missing
			}

			chosen := ""
			for j, o := range published.Options {
				switch given := slices.Contains(cell(published.Code), o.Code); {
				case kind == "M" && given:
					responses[n] += fmt.Sprintf("<%s_S%d>Y</%s_S%d>", code, j, code, j)
				case kind == "M":
					responses[n] += fmt.Sprintf("<%s_S%d></%s_S%d>", code, j, code, j)
				case given:
					chosen = fmt.Sprint("A", j)
				}
			}

			if kind == "L" {
				responses[n] += fmt.Sprintf("<%s>%s</%s>", code, chosen, code)
			}
		}
	}

	questions += question(90, 0, "N", "ore", "Quante ore?") + question(91, 0, "|", "allegato", "Un file")
	responses[0] += "<ore>4.5000000000</ore>"
	responses[1] += "<ore></ore>"
	responses = append(responses, "<Q0></Q0><ore></ore>")
	var file bytes.Buffer
	archive := zip.NewWriter(&file)

	for name, content := range map[string]string{
		"survey_7.lss": "<surveys><rows>" + row("sid", 7, "language", "it") + "</rows></surveys><questions><rows>" +
			questions +
			"</rows></questions><subquestions><rows>" + parts + "</rows></subquestions><answers><rows>" + options +
			"</rows></answers>",
		"survey_7_responses.lsr": "<responses><rows><row>" + strings.Join(responses, "</row><row>") +
			"</row></rows></responses>",
		"survey_7_tokens.lst": "not XML",
	} {
		w, err := archive.Create(name)
		if err == nil {
			_, err = w.Write([]byte("<document>" + content + "</document>"))
		}
		if err != nil {
			t.Fatal(err)
		}
	}

	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}

	return file.String()
}

// A research team that ran the survey of 2025 in LimeSurvey gets its published tables from the archive.
func TestLimeSurveyArchive_BecomesTablesAndFiles(t *testing.T) {
	t.Parallel()

	server := Start(t)
	archive := upload(server, "import", "survey.lsa", limeSurvey2025(t), "do", "files")
	files := Unzip(t, archive.WantOK().WantHeader("Content-Type", "application/zip").Body)
	if len(files) != 13 || !strings.Contains(files["missing-questions.txt"]+files["domande-mancanti.txt"], "allegato") {
		t.Errorf("got %d files and missing questions %q, want 13 and allegato", len(files), files["missing-questions.txt"])
	}

	read := func(name string) (rows []map[string]string) {
		lines, err := csv.NewReader(strings.NewReader(files[name])).ReadAll()
		if err != nil {
			t.Fatal(err)
		}

		for _, line := range lines[1:] {
			row := map[string]string{}
			for i, heading := range lines[0] {
				row[heading] = line[i]
			}
			rows = append(rows, row)
		}

		return rows
	}

	cells, number := 0, []string(nil)
	for _, row := range read("tables.csv") {
		if row["question"] == "q26" {
			number = []string{row["base"], row["not_asked"], row["not_answered"], row["median"]}
		}
		if row["published_n"] == "" {
			continue
		}
		if cells++; row["n"] != row["published_n"] || row["base"] != row["published_base"] {
			t.Errorf("%s, %s: got %s of %s, want the published %s of %s", row["text"], row["option"], row["n"], row["base"],
				row["published_n"], row["published_base"])
		}
	}

	if want := []string{"1", "59", "1", "4.5"}; !slices.Equal(number, want) {
		t.Errorf("the hours have the base, not asked, not answered and median %q, want %q", number, want)
	}
	if cells != 104 {
		t.Errorf("%d published cells, want 104", cells)
	}

	answers, hours := read("answers.csv"), []string(nil)
	for _, row := range answers {
		hours = append(hours, row["q26"])
	}

	if len(answers) != 61 || !slices.Equal(hours[:3], []string{"4.5", "-7", "-8"}) {
		t.Errorf("got %d answers with the hours %q, want 61 that begin with 4.5, -7, -8", len(answers), hours)
	}

	without := "<document><questions><rows><row><qid>1</qid><type>N</type><title>a</title></row></rows></questions></document>"
	upload(server, "import", "survey.lss", without, "do", "files").For("no answers").WantStatus(
		http.StatusUnprocessableEntity,
	)
}

func TestListOfOrganisations_RefusalsSayWhatToDo(t *testing.T) {
	t.Parallel()

	book := excelize.NewFile()
	var withHiddenRow bytes.Buffer
	err := errors.Join(
		book.SetCellStr("Sheet1", "A1", "DSM A"), book.SetRowVisible("Sheet1", 1, false), book.Write(&withHiddenRow),
	)
	if err != nil {
		t.Fatal(err)
	}

	server := Start(t)
	for file, want := range map[string][]string{
		"Nome direttore;E-mail;Regione\nAda Riva;;Umbria": {"Dalle il titolo «Organizzazione»", "Tavolo conosce questi titoli"},
		"Nome;Dipartimento\nAda Riva;DSM A":               {"«Nome» o «Dipartimento»", "Tavolo conosce questi titoli"},
		"DSM A;Umbria\nFonte: ISTAT":                      {"«Fonte: ISTAT». Se è un titolo o una nota"},
		withHiddenRow.String():                            {"righe nascoste"},
	} {
		upload(server, "new?lang=it", "lista", file, "do", "read").WantStatus(http.StatusUnprocessableEntity).WantBody(want...)
	}
}
