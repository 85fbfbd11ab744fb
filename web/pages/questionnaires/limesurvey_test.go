package questionnaires_test

import (
	"archive/zip"
	"bytes"
	"errors"
	"html"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	. "tavolo/tests/gatewaytest"
)

func limeRow(pairs ...string) string {
	text := ""
	for pair := range slices.Chunk(pairs, 2) {
		text += "<" + pair[0] + "><![CDATA[" + pair[1] + "]]></" + pair[0] + ">"
	}
	return "<row>" + text + "</row>"
}

func limeArchive(t *testing.T, structure, responses string) string {
	t.Helper()

	var file bytes.Buffer
	archive := zip.NewWriter(&file)
	err := archive.AddFS(fstest.MapFS{
		"survey_7.lss":           {Data: []byte("<document>" + structure + "</document>")},
		"survey_7_responses.lsr": {Data: []byte("<document><responses>" + responses + "</responses></document>")},
	})
	if err = errors.Join(err, archive.Close()); err != nil {
		t.Fatal(err)
	}

	return file.String()
}

var onlyAText = "<questions><rows>" + limeRow("qid", "1", "type", "T", "title", "why", "question", "Perché?") +
	"</rows></questions>"

func TestLimeSurveyArchive_WithOnlyWrittenAnswers(t *testing.T) {
	t.Parallel()

	archive := limeArchive(t, onlyAText, "<rows>"+limeRow("why", "Per gli orari")+"</rows>")
	files := Unzip(t, upload(Start(t), "import", "survey.lsa", archive, "do", "files").WantOK().Body)
	if got, want := files["answers.csv"], "q1\r\nPer gli orari\r\n"; got != want {
		t.Errorf("answers.csv = %q, want %q", got, want)
	}
}

func TestLimeSurveyArchive_WithoutResponsesIsNotDamaged(t *testing.T) {
	t.Parallel()

	server, archive := Start(t), limeArchive(t, onlyAText, "<fields><fieldname>id</fieldname></fields>")
	upload(server, "import", "survey.lsa", archive).WantOK().WantBody("Perché?")
	upload(server, "import", "survey.lsa", archive, "do", "files").WantBody(
		html.EscapeString(Sentence("limesurvey/no-answers", "it", nil)),
	)
}

func TestLimeSurveyArchive_WithOnlyDatesNamesTheCause(t *testing.T) {
	t.Parallel()

	question := "<questions><rows>" + limeRow("qid", "1", "type", "D", "title", "day") + "</rows></questions>"
	archive := limeArchive(t, question, "<rows>"+limeRow("day", "2025-02-01")+"</rows>")
	upload(Start(t), "import", "survey.lsa", archive, "do", "files").WantBody(
		html.EscapeString(Sentence("limesurvey/other-kinds", "it", nil)),
	)
}

func TestLimeSurveyArchive_MarksResponsesNeverSubmitted(t *testing.T) {
	t.Parallel()

	question := "<questions><rows>" + limeRow("qid", "1", "type", "Y", "title", "peer") + "</rows></questions>"
	responses := limeRow("peer", "Y") + limeRow("submitdate", "2025-02-01 10:00:00", "peer", "N")
	archive := limeArchive(t, question, "<rows>"+responses+"</rows>")
	files := Unzip(t, upload(Start(t), "import", "survey.lsa", archive, "do", "files").WantOK().Body)

	for name, want := range map[string]string{
		"answers.csv": "q1,submitted\r\n2,1\r\n1,0\r\n", "tables.csv": "q1,peer,Yes,0,1,", "leggimi.txt": "mai inviate: 1",
	} {
		if !strings.Contains(files[name], want) {
			t.Errorf("%s = %q, want %q in it", name, files[name], want)
		}
	}
}
