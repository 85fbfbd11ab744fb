package export_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"
	"pgregory.net/rapid"

	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// The tests read system files back with an independent reader and, where it is installed, with PSPP.

type savReader struct {
	t          rapid.TB
	in         *bytes.Reader
	names      []string // long names
	shortNames []string
	labels     []string
	widths     []int
	formats    []int32
	missing    []float64 // first user-missing value, NaN for none
	indexes    []int     // dictionary index of each variable
	values     map[string]map[float64]string
	rows       [][]any
	encoding   string
	cases      int32
	perCase    int32
	elements   int // per case, as counted
	extensions []int32
}

func readValue[T any](r *savReader, value T) T {
	if err := binary.Read(r.in, binary.LittleEndian, &value); err != nil {
		r.t.Fatal(err)
	}
	return value
}

func (r *savReader) int32() int32      { return readValue(r, int32(0)) }
func (r *savReader) float() float64    { return readValue(r, 0.0) }
func (r *savReader) text(n int) string { return string(readValue(r, make([]byte, n))) }

func readSAV(t rapid.TB, data []byte) *savReader {
	r := &savReader{t: t, in: bytes.NewReader(data), values: map[string]map[float64]string{}}
	if magic := r.text(4); magic != "$FL2" {
		t.Fatalf("magic = %q, want $FL2", magic)
	}

	r.text(60)
	if layout := r.int32(); layout != 2 {
		t.Fatalf("layout = %d, want 2", layout)
	}

	r.perCase = r.int32()
	if compressed, weight := r.int32(), r.int32(); compressed != 0 || weight != 0 {
		t.Fatalf("compression and weight = %d and %d, want 0", compressed, weight)
	}

	r.cases = r.int32()
	if bias := r.float(); bias != 100 {
		t.Fatalf("bias = %v, want 100", bias)
	}

	r.text(9 + 8 + 64 + 3)
	for r.record() {
	}

	if r.elements != int(r.perCase) {
		t.Fatalf("header states %d elements per case, want %d", r.perCase, r.elements)
	}

	for range r.cases {
		var row []any
		for _, w := range r.widths {
			if w == 0 {
				row = append(row, r.float())
			} else {
				row = append(row, strings.TrimRight(r.text((w+7)/8*8), " "))
			}
		}
		r.rows = append(r.rows, row)
	}

	if r.in.Len() != 0 {
		t.Fatalf("got %d bytes after the last case, want 0", r.in.Len())
	}

	return r
}

// record reads one record of the dictionary and returns false after the last.
func (r *savReader) record() bool {
	switch kind := r.int32(); kind {
	case 2:
		r.variable()
	case 3:
		labels := map[float64]string{}
		for range r.int32() {
			value := r.float()
			n := int(r.text(1)[0])
			labels[value] = r.text((n+8)/8*8 - 1)[:n]
		}

		if next := r.int32(); next != 4 {
			r.t.Fatalf("record after value labels has type %d, want 4", next)
		}

		for range r.int32() {
			r.values[r.shortNames[slices.Index(r.indexes, int(r.int32()))]] = labels
		}
	case 7:
		subtype, size, n := r.int32(), r.int32(), r.int32()
		data := r.text(int(size * n))
		r.extensions = append(r.extensions, subtype)
		switch subtype {
		case 13:
			for pair := range strings.SplitSeq(data, "\t") {
				short, long, _ := strings.Cut(pair, "=")
				r.names[slices.Index(r.shortNames, short)] = long
			}
		case 20:
			r.encoding = data
		case 11:
			if int(n) != 3*len(r.names) {
				r.t.Fatalf("got %d display parameters, want 3 for each of %d variables", n, len(r.names))
			}
		}
	case 999:
		r.int32()
		return false
	default:
		r.t.Fatalf("unknown record type %d", kind)
	}

	return true
}

func (r *savReader) variable() {
	width, labelled, missing, format := r.int32(), r.int32(), r.int32(), r.int32()
	r.int32()
	name := strings.TrimRight(r.text(8), " ")

	if width == -1 {
		return
	}

	r.indexes = append(r.indexes, r.elements+1)
	r.elements += max((int(width)+7)/8, 1)
	r.widths, r.formats = append(r.widths, int(width)), append(r.formats, format)
	r.shortNames, r.names = append(r.shortNames, name), append(r.names, name)

	label := ""
	if labelled == 1 {
		n := int(r.int32())
		label = r.text((n + 3) / 4 * 4)[:n]
	}

	r.labels = append(r.labels, label)
	value := math.NaN()
	if missing > 0 {
		value = r.float()
	}

	for range missing - 1 {
		r.float()
	}

	r.missing = append(r.missing, value)
}

func writeSAV(t rapid.TB, table *export.Table, lang string) []byte {
	var out bytes.Buffer
	if err := export.WriteSAV(&out, table, lang, testTime); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func TestWriteSAV_WritesDataAndLabels(t *testing.T) {
	t.Parallel()

	r := readSAV(t, writeSAV(t, &sampleDocument().Tables[0], "it"))
	assertEqual(t, "names", r.names,
		[]string{"department", "role", "people", "power", "held_on", "closed_at", "a_long_name_of_a_column"})
	assertEqual(t, "encoding", r.encoding, "UTF-8")
	assertEqual(t, "label of the role", r.labels[1], "Ruolo")
	assertEqual(t, "extension records", r.extensions, []int32{3, 4, 11, 13, 20})
	assertEqual(t, "value labels of the role", r.values["V2"], map[float64]string{1: "Nessuno", 2: "Decisionale"})
	assertEqual(t, "value labels of the count", r.values["V3"],
		map[float64]string{-9: "Non mostrato per proteggere le persone"})
	if r.missing[2] != -9 || !math.IsNaN(r.missing[1]) {
		t.Errorf("user-missing values = %v, want none for the role and -9 for the count", r.missing)
	}

	systemMissing := -math.MaxFloat64
	epoch := time.Date(1582, 10, 14, 0, 0, 0, 0, time.UTC)
	day := float64(time.Date(2026, 11, 22, 0, 0, 0, 0, time.UTC).Unix() - epoch.Unix())
	want := [][]any{
		{"DSM Forlì", 2.0, 12.0, 0.1875, day, day + 9.5*3600, "=HYPERLINK(\"http://x\")"},
		{"", systemMissing, -3.0, -2.5, systemMissing, systemMissing, "one, \"two\"; three\nfour"},
		{"+39", 1.0, -9.0, systemMissing, 86400.0, day + 9.5*3600, strings.Repeat("è", 126) + "…"},
	}
	assertEqual(t, "rows", r.rows, want)
	assertEqual(t, "rows of an empty table", len(readSAV(t, writeSAV(t, &sampleDocument().Tables[1], "en")).rows), 0)
}

// ADD FILES joins two files only if their text columns have the same widths.
func TestWriteSAV_WidthsDoNotDependOnTexts(t *testing.T) {
	t.Parallel()

	dictionary := func(id, text string) []byte {
		table := &export.Table{Name: "t", Labels: sameLabel("t"), Rows: [][]any{{id, text}}, Columns: []export.Column{
			{Name: "id", Labels: sameLabel("c"), Longest: 64}, {Name: "text", Labels: sameLabel("c")},
		}}
		file := writeSAV(t, table, "it")
		return file[:len(file)-64-256] // without the only row
	}

	assertEqual(t, "dictionary with long texts",
		dictionary("dsm-nord-ovest", strings.Repeat("x", 200)), dictionary("dsm", "x"))
}

func TestWriteSAV_CutsATextAfterAWord(t *testing.T) {
	t.Parallel()

	table := &export.Table{
		Name: "t", Labels: sameLabel("t"), Columns: []export.Column{{Name: "text", Labels: sameLabel("c")}},
		Rows: [][]any{{strings.Repeat("pulmino ", 40)}},
	}
	if want := strings.Repeat("pulmino ", 30) + "pulmino… "; !bytes.Contains(writeSAV(t, table, "it"), []byte(want)) {
		t.Errorf("the file lacks the text %q", want)
	}
}

// SPSS shows at most 120 bytes of a value label, so longer ones end after a whole word with an ellipsis.
func TestWriteSAV_TruncatesLongLabels(t *testing.T) {
	t.Parallel()

	storedLabel := func(label string) string {
		table := &export.Table{Name: "t", Labels: sameLabel("t"), Rows: [][]any{{"a"}}, Columns: []export.Column{{
			Name: "c", Labels: sameLabel("c"), Kind: export.Code, Values: []export.Value{{Code: "a", Labels: sameLabel(label)}},
		}}}
		return readSAV(t, writeSAV(t, table, "it")).values["V1"][1]
	}

	fits := strings.Repeat("perché ", 13) + "proprio così." // 118 bytes
	for label, want := range map[string]string{
		strings.Repeat("a", 120):       strings.Repeat("a", 120),
		fits[:len(fits)-1]:             fits[:len(fits)-1],
		fits + " Oggi.":                strings.Repeat("perché ", 13) + "proprio…",
		strings.Repeat("è", 70):        strings.Repeat("è", 58) + "…",
		strings.Repeat("a", 119) + "è": strings.Repeat("a", 117) + "…",
	} {
		if got := storedLabel(label); got != want || len(got) > 120 {
			t.Errorf("stored label of %q = %q, want %q", label, got, want)
		}
	}
}

// Texts, labels and numbers survive writing and reading.
func TestWriteSAV_RoundTrip(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		textGenerator := rapid.StringMatching(`[a-zàèß€ ]{0,40}[a-zè]`)
		table := &export.Table{Name: "t", It: "t", En: "t"}
		n := rapid.IntRange(1, 4).Draw(t, "columns")
		for i := range n {
			c := export.Column{Name: fmt.Sprint("c", i), It: "c", En: textGenerator.Draw(t, "label"),
				Kind: rapid.SampledFrom([]export.Kind{export.Text, export.Code, export.Integer}).Draw(t, "kind")}
			if c.Kind == export.Code {
				for k := range rapid.IntRange(1, 3).Draw(t, "values") {
					c.Values = append(c.Values,
						export.Value{Code: fmt.Sprint(k), It: "v", En: textGenerator.Draw(t, "value")})
				}
			}
			table.Columns = append(table.Columns, c)
		}

		for range rapid.IntRange(0, 4).Draw(t, "rows") {
			row := make([]any, n)
			for i, c := range table.Columns {
				switch c.Kind {
				case export.Text:
					row[i] = textGenerator.Draw(t, "text")
				case export.Code:
					row[i] = rapid.SampledFrom(c.Values).Draw(t, "code").Code
				default:
					row[i] = rapid.IntRange(-1<<40, 1<<40).Draw(t, "number")
				}
			}

			table.Rows = append(table.Rows, row)
		}

		r := readSAV(t, writeSAV(t, table, "en"))
		for i, c := range table.Columns {
			if r.names[i] != c.Name || r.labels[i] != c.En {
				t.Fatalf("name and label = %s %q, want %s %q", r.names[i], r.labels[i], c.Name, c.En)
			}

			for k, v := range c.Values {
				if got := r.values[r.shortNames[i]][float64(k+1)]; got != v.En {
					t.Fatalf("value %d of column %d = %q, want %q", k, i, got, v.En)
				}
			}

			for n, row := range table.Rows {
				got := r.rows[n][i]
				switch x := row[i].(type) {
				case int:
					if got != float64(x) {
						t.Fatalf("number read back = %v, want %v", got, x)
					}
				case string:
					if c.Kind == export.Code {
						x = c.Values[slices.IndexFunc(c.Values, func(v export.Value) bool { return v.Code == x })].En
						got = r.values[r.shortNames[i]][got.(float64)]
					}
					if got != strings.TrimRight(x, " ") {
						t.Fatalf("text read back = %q, want %q", got, x)
					}
				}
			}
		}
	})
}

func TestWriteSAV_IsReadableByPSPP(t *testing.T) {
	t.Parallel()

	pspp, err := exec.LookPath("pspp")
	if err != nil {
		t.Skip("PSPP is not installed here (Debian: apt-get install pspp); the file is read by our own reader only")
	}

	dir := t.TempDir()
	data := writeSAV(t, &sampleDocument().Tables[0], "it")
	syntax := "GET FILE='roles.sav'.\nDISPLAY DICTIONARY.\n" +
		"SAVE TRANSLATE /OUTFILE='out.csv' /TYPE=CSV /MISSING=RECODE /CELLS=LABELS /TEXTOPTIONS FORMAT=PLAIN /FIELDNAMES.\n" +
		"FREQUENCIES role people.\n"
	if err := os.CopyFS(dir, fstest.MapFS{"roles.sav": {Data: data}, "look.sps": {Data: []byte(syntax)}}); err != nil {
		t.Fatal(err)
	}

	cmd := exec.Command(pspp, "-O", "format=csv", "look.sps")
	cmd.Dir = dir
	cmd.Env = append(os.Environ(), "LC_ALL=C.UTF-8")

	output, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("run PSPP: %v\n%s", err, output)
	}

	if strings.Contains(string(output), "warning") || strings.Contains(string(output), "error") {
		t.Errorf("PSPP output has a warning or error, want none:\n%s", output)
	}

	for _, want := range []string{
		"Ruolo", "Nessuno", "Decisionale", "Non mostrato per proteggere le persone", "a_long_name_of_a_column", "Nominal",
	} {
		if !strings.Contains(string(output), want) {
			t.Errorf("PSPP output lacks %q:\n%s", want, output)
		}
	}

	out, err := os.ReadFile(filepath.Join(dir, "out.csv"))
	if err != nil {
		t.Fatal(err)
	}

	for _, want := range []string{"DSM Forlì,Decisionale,12,", "11/22/2026 09:30:00", "10/15/1582"} {
		if !strings.Contains(string(out), want) {
			t.Errorf("CSV written by PSPP lacks %q:\n%s", want, out)
		}
	}
}

// Codes that are numbers stay as they are, and negative ones are missing values.
func TestWriteSAV_NumericCodes(t *testing.T) {
	t.Parallel()
	r := readSAV(t, writeSAV(t, &export.Table{Name: "answers", Labels: sameLabel("Risposte"), Columns: []export.Column{{
		Name: "q1", Labels: sameLabel("Domanda"), Kind: export.Code, Numeric: true, Values: []export.Value{
			{Code: "-8", Labels: sameLabel("Non chiesto")}, {Code: "-7", Labels: sameLabel("Senza risposta")},
			{Code: "2", Labels: sameLabel("No")},
		},
	}}, Rows: [][]any{{"-8"}, {"2"}}}, "it"))

	assertEqual(t, "first missing value", r.missing[0], -8)
	assertEqual(t, "label of -7", r.values["V1"][-7], "Senza risposta")
	assertEqual(t, "rows", r.rows, [][]any{{-8.0}, {2.0}})
}

// Two exports can be joined: the widths of all text columns of all tables are the same, however long the ids are.
func TestWriteSAV_TablesOfAnyDepartmentsCanBeJoined(t *testing.T) {
	t.Parallel()

	closedAt := timestamppb.New(time.Date(2026, 3, 5, 17, 0, 0, 0, time.UTC))
	widths := func(length int) map[string][]int {
		id := strings.Repeat("x", length)
		full := id + ":" + id + ":" + id
		e := &export.Evaluation{
			Roles: &apiv1.ListRolesResponse{AsOf: closedAt, Decisions: []*apiv1.DecisionRoles{{Workspace: id, Initiative: id,
				Session: id, Id: id, ClosedAt: closedAt,
				Roles: []*apiv1.Judgement{{Who: "users:strict", Role: "none", RoleAtDecision: "none", Reason: "absent"}}}}},
			Workspaces:  &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{{Id: id, Name: id, Region: id}}},
			Departments: &apiv1.ListRoleLedgerResponse{Rows: []*apiv1.LedgerRow{{Key: id}}},
			Findings: &apiv1.ListFindingsResponse{Findings: []*apiv1.FindingView{{
				Workspace: id, Code: "rerun", At: closedAt, Item: full, Decisions: []string{full},
			}}},
			Events: []export.Events{{Workspace: id, List: []*apiv1.EventView{{
				Initiative: id, Item: full, Decision: full, Session: full, Name: "voting_closed", OccurredAt: closedAt,
			}}}},
		}

		found := map[string][]int{}
		for i, table := range e.Document().Tables {
			found[table.Name] = readSAV(t, writeSAV(t, &e.Document().Tables[i], "it")).widths
		}

		return found
	}

	short, long := widths(1), widths(64)
	if len(short) != 12 || len(short["roles"]) == 0 {
		t.Fatalf("widths = %v, want 12 tables, roles among them", short)
	}

	assertEqual(t, "widths with long ids", long, short)
}
