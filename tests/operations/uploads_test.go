package operations

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"html"
	"mime/multipart"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/testkit/testrace"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

func zipOf(t *testing.T, namesAndContents ...string) string {
	t.Helper()

	files := fstest.MapFS{}
	for file := range slices.Chunk(namesAndContents, 2) {
		files[file[0]] = &fstest.MapFile{Data: []byte(file[1])}
	}

	var data bytes.Buffer
	archive := zip.NewWriter(&data)
	if err := errors.Join(archive.AddFS(files), archive.Close()); err != nil {
		t.Fatal(err)
	}
	return data.String()
}

// wideList returns a workbook of 600 organisations. Each row ends with a cell in the last column that Excel has.
func wideList(t *testing.T, lastCell string) string {
	const spreadsheet = "http://schemas.openxmlformats.org/spreadsheetml/2006/main"
	const relation = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
	const relationships = `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships">`

	var rows strings.Builder
	for i := 1; i <= 600; i++ {
		fmt.Fprintf(&rows, `<row r="%d"><c r="A%[1]d" t="inlineStr"><is><t>Associazione %[1]d</t></is></c><c r="XFD%[1]d" s="0"%s</row>`,
			i, lastCell)
	}
	return zipOf(t,
		"_rels/.rels", relationships+`<Relationship Type="`+relation+`/officeDocument" Target="xl/workbook.xml"/></Relationships>`,
		"xl/workbook.xml", `<workbook xmlns="`+spreadsheet+`" xmlns:r="`+relation+`"><sheets><sheet name="A" sheetId="1" r:id="a"/></sheets></workbook>`,
		"xl/_rels/workbook.xml.rels", relationships+`<Relationship Id="a" Target="worksheets/sheet1.xml"/></Relationships>`,
		"xl/worksheets/sheet1.xml", `<worksheet xmlns="`+spreadsheet+`"><sheetData>`+rows.String()+`</sheetData></worksheet>`)
}

func limeSurveyArchive(t *testing.T, questionCount int, responses string) string {
	var questions strings.Builder
	for i := 1; i <= questionCount; i++ {
		fmt.Fprintf(&questions, "<row><qid>%d</qid><type>5</type><title>q%[1]d</title><question>Voto</question></row>", i)
	}
	return zipOf(t, "survey.lss", "<document><questions><rows>"+questions.String()+"</rows></questions></document>",
		"survey_responses.lsr", "<document><responses><rows>"+responses+"</rows></responses></document>")
}

// Each of these uploads would cost more than 100 MB if the server read it without a limit in its own process.
func TestUploads_LeaveTheServerSmall(t *testing.T) {
	testrace.Skip(t)
	t.Parallel()
	const response, maxGrowthGB = "<row><q1>3</q1></row>", 0.1

	data := filepath.Join(t.TempDir(), "data")
	server, base := Serve(t, "--data", data, "--listen", "127.0.0.1:0")
	operator := OperatorClient(t, data)
	MustCall(t, operator, base, &commandv1.FoundWorkspace{Workspace: "dsm", Name: ClearText("DSM")}, &commandv1.Receipt{})
	opened := &commandv1.Receipt{}
	MustCall(t, operator, base, &commandv1.OpenInitiative{Workspace: "dsm", Initiative: "casa", Title: ClearText("Casa")}, opened)
	// The pages read the views, which follow the log a moment later.
	MustCall(t, operator, base,
		&apiv1.GetInitiativeRequest{Workspace: "dsm", Initiative: "casa", AtLeastSequence: opened.Sequence}, &apiv1.InitiativeView{})

	upload := func(page, file string, fields ...string) string {
		var body strings.Builder
		form := multipart.NewWriter(&body)
		for field := range slices.Chunk(append(fields, "file", file), 2) {
			_ = form.WriteField(field[0], field[1]) // into memory
		}
		_ = form.Close()

		_, answer := MustSend(t, operator, http.MethodPost, base+"/w/dsm/i/casa/questions/"+page, body.String(),
			"Content-Type", form.FormDataContentType(), "Accept-Language", "en")
		return html.UnescapeString(Unzip(t, answer))
	}
	call := func(request proto.Message) string {
		_, answer := MustSend(t, operator, http.MethodPost, base+Procedure(request), protojson.Format(request), "Accept-Language", "en")
		return string(answer)
	}
	emptyItems := []byte(`{"format": "tavolo-minutes/1", "items": [` + strings.Repeat("{},", 99_000) + "{}]}")

	for _, test := range []struct {
		name string
		send func() string
		want string
	}{
		{"a list with formatted rows", func() string { return upload("new", wideList(t, "/>")) }, "Associazione 600"},
		{"a list that is too wide", func() string { return upload("new", wideList(t, "><v>1</v></c>")) }, "table in this file is too large"},
		{"a pasted list of empty lines", func() string {
			return upload("new", "", "who", "listed", "organisations", strings.Repeat("\n", 2_000_000))
		}, "The limit is 1000."},
		{"a large survey", func() string {
			return upload("import", limeSurveyArchive(t, 100, strings.Repeat(response, 3000)), "do", "files")
		}, "answers.sav"},
		{"too many responses", func() string {
			return upload("import", limeSurveyArchive(t, 20, strings.Repeat(response, 50_001)), "do", "files")
		}, "responses, and the limit is 50000"},
		{"an archive that unpacks to too much", func() string {
			return upload("import", limeSurveyArchive(t, 1, strings.Repeat(" ", 64<<20)))
		}, "65 MiB, and the limit is 64"},
		{"too many questions in a file", func() string { return upload("import", limeSurveyArchive(t, 5000, "")) }, "this one has 5000"},
		{"too many questions in a form", func() string {
			return upload("new", "", slices.Repeat([]string{"text", "Perché?"}, 10_000)...)
		}, "this one has 10000"},
		{"imported minutes", func() string { return call(&apiv1.ImportMinutesRequest{Name: "m.json", File: emptyItems}) }, "m.json:1:42 items[0]"},
		{"previewed minutes", func() string {
			return call(&apiv1.PreviewMinutesRequest{Workspace: "dsm", Initiative: "casa", File: emptyItems})
		}, "minutes:1:42 items[0]"},
	} {
		before := peakGB(t, server.Process.Pid)
		if got := test.send(); !strings.Contains(got, test.want) {
			t.Errorf("%s: the response lacks %q:\n%.600s", test.name, test.want, got)
		}
		if growth := peakGB(t, server.Process.Pid) - before; growth > maxGrowthGB {
			t.Errorf("%s: the server grew by %.2f GB, want at most %.2f", test.name, growth, maxGrowthGB)
		}
	}
}
