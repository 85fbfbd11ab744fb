package export_test

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"encoding/csv"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/xuri/excelize/v2"
	"google.golang.org/protobuf/types/known/timestamppb"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

var testTime = time.Date(2026, 11, 22, 9, 30, 0, 0, time.UTC)

func sameLabel(text string) export.Labels { return export.Labels{It: text, En: text} }

func assertEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

// sampleDocument has a column of every type, and cells with special cases.
func sampleDocument() *export.Document {
	long := strings.Repeat("è", 200) // 400 bytes
	return &export.Document{
		Name: "sample", Title: export.Labels{It: "Prova «à»", En: "Sample"}, At: testTime,
		Method: []export.Labels{{It: "Come si è contato.", En: "How it was counted."}},
		Tables: []export.Table{{
			Name: "roles", It: "Ruoli", En: "Roles",
			Columns: []export.Column{
				{Name: "department", It: "Dipartimento", En: "Department", Kind: export.Text},
				{Name: "role", It: "Ruolo", En: "Role", Kind: export.Code, Values: []export.Value{
					{Code: "none", It: "Nessuno", En: "None"},
					{Code: "decisive", It: "Decisionale", En: "Decisive"}}},
				{Name: "people", It: "Persone", En: "People", Kind: export.Integer,
					About: export.Labels{It: "Quante.", En: "How many."}},
				{Name: "power", It: "Potere", En: "Power", Kind: export.Decimal},
				{Name: "held_on", It: "Giorno", En: "Day", Kind: export.Day},
				{Name: "closed_at", It: "Chiusura", En: "Closed", Kind: export.Moment},
				{Name: "a_long_name_of_a_column", It: "Testo", En: "Text", Kind: export.Text},
			},
			Rows: [][]any{
				{"DSM Forlì", "decisive", 12, 0.1875, testTime, testTime, "=HYPERLINK(\"http://x\")"},
				{"", nil, -3, -2.5, nil, nil, "one, \"two\"; three\nfour"},
				{"+39", "none", export.Suppressed{}, nil, time.Date(1582, 10, 15, 23, 0, 0, 0, time.UTC),
					testTime.In(time.FixedZone("", 7200)), long},
			},
		}, {
			Name: "empty", It: "Vuota", En: "Empty",
			Columns: []export.Column{{Name: "n", It: "Numero", En: "Number", Kind: export.Integer}},
		}},
	}
}

func emptyEvaluation() *export.Evaluation {
	return &export.Evaluation{
		Roles: &apiv1.ListRolesResponse{AsOf: timestamppb.New(testTime)}, Table3: &apiv1.GetTable3Response{},
		Workspaces: &apiv1.ListWorkspacesResponse{}, Departments: &apiv1.ListRoleLedgerResponse{},
		Findings: &apiv1.ListFindingsResponse{},
	}
}

func TestWriters_RefuseInvalidTables(t *testing.T) {
	t.Parallel()

	for name, corrupt := range map[string]func(t *export.Table){
		"a value without a label in Italian": func(t *export.Table) { t.Columns[1].Values[0].It = "" },
		"a column without a label":           func(t *export.Table) { t.Columns[0].En = "" },
		"two columns of one name":            func(t *export.Table) { t.Columns[1].Name = "department" },
		"a name that SPSS does not take":     func(t *export.Table) { t.Columns[1].Name = "the role" },
		"a name of a table with a path":      func(t *export.Table) { t.Name = "../roles" },
		"a code that is not listed":          func(t *export.Table) { t.Rows[0][1] = "Decisive" },
		"a text where a number belongs":      func(t *export.Table) { t.Rows[0][2] = "12" },
		"a cell too few":                     func(t *export.Table) { t.Rows[0] = t.Rows[0][1:] },
	} {
		document := sampleDocument()
		corrupt(&document.Tables[0])
		for format, write := range map[string]func(io.Writer) error{
			"csv":  func(w io.Writer) error { return export.CSV{}.Write(w, &document.Tables[0]) },
			"sav":  func(w io.Writer) error { return export.WriteSAV(w, &document.Tables[0], "it", testTime) },
			"xlsx": func(w io.Writer) error { return export.WriteXLSX(w, document, "it", true) },
			"zip":  func(w io.Writer) error { return export.WritePackage(w, document, "it") },
		} {
			if write(io.Discard) == nil {
				t.Errorf("writing %s with %s: got no error, want one", format, name)
			}
		}
	}
}

func TestCSV_WritesBothFormats(t *testing.T) {
	t.Parallel()

	var plain, sheet bytes.Buffer
	table := &sampleDocument().Tables[0]
	if err := (export.CSV{}).Write(&plain, table); err != nil {
		t.Fatal(err)
	}
	if err := (export.CSV{Spreadsheet: true, Labels: true, Lang: "it"}).Write(&sheet, table); err != nil {
		t.Fatal(err)
	}

	long := strings.Repeat("è", 200)
	if want := "department,role,people,power,held_on,closed_at,a_long_name_of_a_column\r\n" +
		"DSM Forlì,decisive,12,0.1875,2026-11-22,2026-11-22T09:30:00Z,\"'=HYPERLINK(\"\"http://x\"\")\"\r\n" +
		",,-3,-2.5,,,\"one, \"\"two\"\"; three\r\nfour\"\r\n" +
		"'+39,none,*,,1582-10-15,2026-11-22T09:30:00Z," + long + "\r\n"; plain.String() != want {
		t.Errorf("plain CSV = %q, want %q", plain.String(), want)
	}

	want := "\uFEFFDipartimento;Ruolo;Persone;Potere;Giorno;Chiusura;Testo\r\n" +
		"DSM Forlì;Decisionale;12;0,1875;2026-11-22;2026-11-22T09:30:00Z;\"'=HYPERLINK(\"\"http://x\"\")\"\r\n"
	if !strings.HasPrefix(sheet.String(), want) {
		t.Errorf("spreadsheet CSV = %q, want prefix %q", sheet.String(), want)
	}
}

// No exported text looks like a formula, and every text can be read back, apart from the apostrophe.
func TestCSV_EscapesFormulas(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		text := rapid.OneOf(rapid.String(), rapid.StringMatching(`[=+\-@\t\r'＝＋－＠][a-z(]{0,3}`)).Draw(t, "text")
		text = strings.ReplaceAll(strings.ReplaceAll(text, "\r\n", "\n"), "\r", "")
		table := &export.Table{Name: "t", Rows: [][]any{{text, "x"}}, Columns: []export.Column{
			{Name: "a", Labels: sameLabel("a")}, {Name: "b", Labels: sameLabel("b")},
		}}

		var out bytes.Buffer
		if err := (export.CSV{Spreadsheet: true}).Write(&out, table); err != nil {
			t.Fatal(err)
		}

		r := csv.NewReader(strings.NewReader(strings.TrimPrefix(out.String(), "\uFEFF")))
		r.Comma = ';'
		rows, err := r.ReadAll()
		if err != nil {
			t.Fatal(err)
		}

		got := rows[1][0]
		if strings.IndexAny(got, "=+-@\t\r＝＋－＠") == 0 {
			t.Fatalf("cell for %q = %q, want no formula", text, got)
		}
		if got != text && got != "'"+text {
			t.Fatalf("cell = %q, want %q with or without an apostrophe", got, text)
		}
	})
}

func TestWriteXLSX_WritesDataDictionaryAndMethod(t *testing.T) {
	t.Parallel()

	var out bytes.Buffer
	if err := export.WriteXLSX(&out, sampleDocument(), "it", true); err != nil {
		t.Fatal(err)
	}

	workbook, err := excelize.OpenReader(&out)
	if err != nil {
		t.Fatal(err)
	}

	assertEqual(t, "sheets", workbook.GetSheetList(), []string{"dati", "empty", "dizionario", "metodo"})

	// openpyxl's row-by-row reader relies on the dimension that a sheet states
	for _, sheet := range workbook.GetSheetList() {
		if ref, err := workbook.GetSheetDimension(sheet); err != nil || ref != "" {
			t.Errorf("dimension of sheet %s = %q, %v; want none", sheet, ref, err)
		}
	}

	rows, err := workbook.GetRows("dati")
	if err != nil {
		t.Fatal(err)
	}

	assertEqual(t, "first rows", rows[:2], [][]string{
		{"Dipartimento", "Ruolo", "Persone", "Potere", "Giorno", "Chiusura", "Testo"},
		{"DSM Forlì", "Decisionale", "12", "0.1875", "2026-11-22", "2026-11-22T09:30:00Z", "=HYPERLINK(\"http://x\")"},
	})
	assertEqual(t, "suppressed cell", rows[3][2], "*")

	// spreadsheets can sort and calculate only with real dates
	raw, err := workbook.GetRows("dati", excelize.Options{RawCellValue: true})
	if err != nil || raw[1][4] != "46348" || !strings.HasPrefix(raw[1][5], "46348.3958") {
		t.Errorf("raw row = %q, %v; want the dates 46348 and 46348.3958…", raw[1], err)
	}

	part, _ := workbook.Pkg.Load("docProps/core.xml")
	core, _ := part.([]byte)
	if !bytes.Contains(core, []byte("<cp:coreProperties")) || bytes.Contains(core, []byte("<lastModifiedBy")) {
		t.Errorf("properties = %s, want namespace prefixes, which exceljs requires", core)
	}
	if formula, err := workbook.GetCellFormula("dati", "G2"); err != nil || formula != "" {
		t.Errorf("formula of a text cell = %q, %v; want none", formula, err)
	}
	kind, err := workbook.GetCellType("dati", "C2")
	if err != nil || kind == excelize.CellTypeSharedString || kind == excelize.CellTypeInlineString {
		t.Errorf("type of a number cell = %v, %v; want no text", kind, err)
	}

	dictionary, _ := workbook.GetRows("dizionario")
	method, _ := workbook.GetRows("metodo")
	assertEqual(t, "rows of the dictionary", len(dictionary), 1+8+2+1)
	assertEqual(t, "method", method[:2], [][]string{{"Prova «à»"}, {"Come si è contato."}})
}

func TestWritePackage_LicensesOnlyOpenData(t *testing.T) {
	t.Parallel()

	evaluation := &export.Evaluation{Roles: &apiv1.ListRolesResponse{}}
	for document, wantsLicence := range map[*export.Document]bool{evaluation.Open(): true, evaluation.Document(): false} {
		var out bytes.Buffer
		if err := export.WritePackage(&out, document, "en"); err != nil {
			t.Fatal(err)
		}

		descriptor := string(unzip(t, out.Bytes())["datapackage.json"])
		for _, text := range []string{`"licenses"`, "CC-BY-4.0"} {
			assertEqual(t, document.Name+" has "+text, strings.Contains(descriptor, text), wantsLicence)
		}
	}
}

func TestWritePackage_DescribesItsFiles(t *testing.T) {
	t.Parallel()

	var out, second bytes.Buffer
	if err := export.WritePackage(&out, sampleDocument(), "en"); err != nil {
		t.Fatal(err)
	}
	err := export.WritePackage(&second, sampleDocument(), "en")
	if err != nil || !bytes.Equal(out.Bytes(), second.Bytes()) {
		t.Errorf("second package of the same document differs (error %v), want the same bytes", err)
	}

	files := unzip(t, out.Bytes())

	sums := 0
	for line := range strings.Lines(string(files["SHA256SUMS"])) {
		sum, name, _ := strings.Cut(strings.TrimSpace(line), "  ")
		sums++
		got := sha256.Sum256(files[name])
		assertEqual(t, "checksum of "+name, sum, hex.EncodeToString(got[:]))
	}

	assertEqual(t, "numbers of checksums and files", []int{sums, len(files)}, []int{6, 7})

	var descriptor struct {
		Resources []struct {
			Path, Hash string
			Bytes      int
			Schema     struct {
				Fields []struct {
					Name, Type  string
					Constraints struct{ Enum []string }
				}
				MissingValues []string
			}
		}
	}
	if err := json.Unmarshal(files["datapackage.json"], &descriptor); err != nil {
		t.Fatal(err)
	}

	if len(descriptor.Resources) != 2 {
		t.Fatalf("resources = %+v, want 2", descriptor.Resources)
	}

	for _, res := range descriptor.Resources {
		rows, err := csv.NewReader(bytes.NewReader(files[res.Path])).ReadAll()
		if err != nil {
			t.Fatal(err)
		}

		var names []string
		for _, f := range res.Schema.Fields {
			names = append(names, f.Name)
		}

		sum := sha256.Sum256(files[res.Path])
		assertEqual(t, "fields of "+res.Path, names, rows[0])
		assertEqual(t, "size of "+res.Path, res.Bytes, len(files[res.Path]))
		assertEqual(t, "hash of "+res.Path, res.Hash, "sha256:"+hex.EncodeToString(sum[:]))
		assertEqual(t, "missing values of "+res.Path, res.Schema.MissingValues, []string{"", "*"})
	}

	fields := descriptor.Resources[0].Schema.Fields
	assertEqual(t, "codes of the role", fields[1].Constraints.Enum, []string{"none", "decisive"})
	assertEqual(t, "field types", []string{fields[1].Type, fields[2].Type, fields[4].Type, fields[5].Type},
		[]string{"string", "integer", "date", "datetime"})

	for name, want := range map[string]string{
		"CODEBOOK.it.md": "Decisionale", "CODEBOOK.en.md": "Decisive",
		"labels.R": `levels = c("none", "decisive"), labels = c("None", "Decisive")`,
	} {
		if !strings.Contains(string(files[name]), want) {
			t.Errorf("%s = %q, want it to contain %q", name, files[name], want)
		}
	}
}

func unzip(t testing.TB, data []byte) map[string][]byte {
	t.Helper()
	archive, err := zip.NewReader(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		t.Fatal(err)
	}

	files := map[string][]byte{}
	for _, member := range archive.File {
		if files[member.Name], err = fs.ReadFile(archive, member.Name); err != nil {
			t.Fatal(err)
		}
	}
	return files
}

func TestWritePopolo_HidesSmallTallies(t *testing.T) {
	t.Parallel()

	vote := func(n int, tallies map[string]disclosure.Tally) export.Vote {
		counted := disclosure.Vote{Voters: map[string]int{}, Parts: tallies}
		for code, tally := range tallies {
			counted.Voters[code] = tally.For + tally.Against + tally.Abstain
			counted.All.For += tally.For
			counted.All.Against += tally.Against
			counted.All.Abstain += tally.Abstain
		}
		return export.Vote{
			Workspace: "dsm", Initiative: "csm", Session: "csm:s1", Decision: fmt.Sprint("csm:s1:d", n),
			Question: "Aprire?", Rule: "majority", Outcome: "adopted", Role: "decisive", Reason: "binding_vote",
			Opened: testTime, Closed: testTime.Add(time.Duration(n) * time.Minute), Told: counted.FiguresUnder(disclosure.Thresholds{disclosure.People}),
		}
	}

	var out bytes.Buffer
	departments := map[string]string{"dsm": "DSM Esempio"}
	err := export.WritePopolo(&out, &export.Published{Departments: departments, Votes: []export.Vote{
		vote(4, nil),
		vote(1, map[string]disclosure.Tally{"user": {For: 4, Against: 2}, "professional": {For: 2, Against: 4}}),
		vote(2, map[string]disclosure.Tally{"user": {For: 2, Against: 1}, "professional": {For: 2, Against: 4}}),
		vote(3, map[string]disclosure.Tally{"user": {For: 5}, "professional": {For: 6}}),
	}})
	if err != nil {
		t.Fatal(err)
	}

	var got struct {
		Organizations []struct{ ID, Name, Classification string }
		Events        []struct{ ID string }
		Motions       []struct{ ID, Result, Text string }
		VoteEvents    []struct {
			ID           string
			GroupResults []struct {
				GroupID string `json:"group_id"`
				Result  string
			} `json:"group_results"`
			Counts []struct {
				Option  string
				Value   int
				GroupID string `json:"group_id"`
			}
		} `json:"vote_events"`
	}
	if err := json.Unmarshal(out.Bytes(), &got); err != nil {
		t.Fatal(err)
	}

	var lines []string
	for _, v := range got.VoteEvents {
		lines = append(lines, fmt.Sprint(v.ID, " ", len(v.Counts), " ", v.GroupResults))
	}

	assertEqual(t, "vote events", lines, []string{
		"dsm/csm:s1:d1 9 [{dsm/constituency/professional fail} {dsm/constituency/user pass}]",
		"dsm/csm:s1:d2 3 []", "dsm/csm:s1:d3 0 []", "dsm/csm:s1:d4 0 []",
	})
	assertEqual(t, "numbers of organizations, events and motions",
		[]int{len(got.Organizations), len(got.Events), len(got.Motions)}, []int{3, 1, 4})
	assertEqual(t, "name of the department", got.Organizations[0].Name, "DSM Esempio")
	assertEqual(t, "result of the first motion", got.Motions[0].Result, "pass")
}

// Files with labels contain no codes for answers, flags or reasons; files for programs contain all of them.
func TestCSV_LabelsReplaceAllCodes(t *testing.T) {
	t.Parallel()

	survey, err := evidence.Table3(nil, 0, 0)
	if err != nil {
		t.Fatal(err)
	}

	evaluation := emptyEvaluation()
	for _, r := range survey.Rows {
		evaluation.Table3.Rows = append(evaluation.Table3.Rows, &apiv1.Table3Row{Item: r.Item, Option: r.Option})
	}

	judgement := &apiv1.Judgement{Who: evidence.Strict, Role: "none", RoleAtDecision: "none", Reason: "silent", Rule: 4}
	for _, code := range catalogue.Codes(catalogue.Italian) {
		if flag, ok := strings.CutPrefix(code, "flag/"); ok {
			judgement.Flags = append(judgement.Flags, flag)
		}
	}

	evaluation.Roles.Decisions = []*apiv1.DecisionRoles{{
		Workspace: "dsm", Initiative: "orari", Session: "s", Id: "d", Roles: []*apiv1.Judgement{judgement},
		ClosedAt: timestamppb.New(testTime),
	}}
	code := regexp.MustCompile(`\b[a-z]+_[a-z_]+\b`)
	for _, table := range evaluation.Document().Tables {
		var people, programs bytes.Buffer
		withLabels := export.CSV{Spreadsheet: true, Labels: true, Lang: "it"}
		if err := errors.Join(withLabels.Write(&people, &table), export.CSV{}.Write(&programs, &table)); err != nil {
			t.Fatal(err)
		}
		assertEqual(t, "codes in "+table.Name+" with labels", code.FindAllString(people.String(), -1), nil)

		wantCodes := map[string][]string{"table3": {"extent,a_little", "tools,do_not_know"}, "roles": {"agenda_others"}}
		for _, want := range wantCodes[table.Name] {
			if !strings.Contains(programs.String(), want) {
				t.Errorf("%s with codes = %q, want it to contain %q", table.Name, programs.String(), want)
			}
		}
	}
}
