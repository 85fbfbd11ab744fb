package limesurvey_test

import (
	"archive/zip"
	"bytes"
	"errors"
	reflect "reflect"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"tavolo/pkg/domain/decider"
	"tavolo/web/pages/questionnaires/limesurvey"
)

func row(pairs ...string) string {
	var b strings.Builder
	for i := 0; i < len(pairs); i += 2 {
		b.WriteString("<" + pairs[i] + "><![CDATA[" + pairs[i+1] + "]]></" + pairs[i] + ">")
	}
	return "<row>" + b.String() + "</row>"
}

func table(name string, rows ...string) string {
	return "<" + name + "><fields><fieldname>x</fieldname></fields><rows>" + strings.Join(rows, "") +
		"</rows></" + name + ">"
}

func document(tables ...string) []byte {
	return []byte(`<?xml version="1.0" encoding="UTF-8"?><document><LimeSurveyDocType>Survey</LimeSurveyDocType>` +
		strings.Join(tables, "") + `</document>`)
}

// structure is a survey with one question of each important type, in the two forms of LimeSurvey: texts in the rows of
// questions and answers (before version 4), or in tables of their own.
func structure(separateTexts bool) []byte {
	var texts, answerTexts []string
	question := func(qid, parent, order, kind, code, text, relevance string) string {
		fields := []string{
			"qid", qid, "parent_qid", parent, "sid", "7", "gid", "1", "type", kind, "title", code, "question_order", order,
			"relevance", relevance,
		}

		if separateTexts {
			texts = append(texts, row("id", qid, "qid", qid, "question", text, "language", "it"),
				row("id", qid+"0", "qid", qid, "question", "English", "language", "en"))
			return row(fields...)
		}

		return row(append(slices.Clone(fields), "question", text, "language", "it")...) +
			row(append(fields, "question", "English", "language", "en")...)
	}

	answer := func(qid, code, text, order string) string {
		fields := []string{"qid", qid, "code", code, "sortorder", order}
		if separateTexts {
			answerTexts = append(answerTexts, row("id", qid+order, "aid", qid+order, "answer", text, "language", "it"))
			return row(append(fields, "aid", qid+order)...)
		}
		return row(append(fields, "answer", text, "language", "it")...)
	}

	questions := table("questions",
		question("3", "0", "3", "M", "services", "Dove?", `((role.NAOK == "dec" or role.NAOK == "con"))`),
		question("1", "0", "1", "L", "role", "<p>Che ruolo?</p>", "1"),
		question("4", "0", "4", "N", "people", "Quanti?", "role.NAOK != 'no'"),
		question("5", "0", "5", "F", "rate", "Quanto?", ""), question("6", "0", "6", "|", "upload", "Un file", "1"))
	parts := table("subquestions", question("31", "3", "1", "T", "day", "Centro diurno", ""),
		question("32", "3", "2", "T", "home", "Casa", ""),
		question("51", "5", "1", "T", "a", "la cura", ""))
	answers := table("answers", answer("1", "con", "Consultivo", "2"), answer("1", "no", "Nessuno", "1"),
		answer("1", "dec", "Decisivo", "3"),
		answer("5", "1", "Poco", "1"), answer("5", "2", "Molto", "2"))

	return document(table("surveys", row("sid", "7", "language", "it")),
		table("groups", row("gid", "1", "group_order", "0")),
		table(
			"surveys_languagesettings", row("surveyls_language", "en", "surveyls_title", "Survey"),
			row("surveyls_language", "it", "surveyls_title", "Indagine"),
		),
		questions, parts, answers, table("question_l10ns", texts...), table("answer_l10ns", answerTexts...))
}

func checkQuestions(t *testing.T, survey *limesurvey.Survey) {
	t.Helper()

	var codes, options []string
	for _, q := range survey.Questions {
		codes = append(codes, q.Code+" "+string(q.Kind))
	}

	if want := []string{"role one", "services several", "people number", "rate_a one"}; !slices.Equal(codes, want) {
		t.Fatalf("questions %v, want %v", codes, want)
	}

	for _, o := range survey.Questions[0].Options {
		options = append(options, o.Code+" "+o.Text)
	}

	if want := []string{"no Nessuno", "con Consultivo", "dec Decisivo"}; survey.Title != "Indagine" ||
		survey.Questions[0].Text != "Che ruolo?" || !slices.Equal(options, want) {
		t.Errorf("got title %q and question %q with %v, want Indagine and Che ruolo? with %v",
			survey.Title, survey.Questions[0].Text, options, want)
	}
	if q := survey.Questions[1]; q.AskedIf != "role" || !slices.Equal(q.AnyOf, []string{"dec", "con"}) ||
		q.Options[1].Text != "Casa" {
		t.Errorf("second question = %+v, want it asked after role dec or con, with the option Casa", q)
	}
	if q := survey.Questions[3]; q.Text != "Quanto? la cura" || len(q.Options) != 2 {
		t.Errorf("row of the array = %+v, want Quanto? la cura with 2 options", q)
	}

	want := []limesurvey.Note{
		{Question: "upload", At: 5, Reason: limesurvey.UnknownType, Detail: "|"},
		{Question: "people", At: 3, Reason: limesurvey.UnknownCondition, Detail: "role.NAOK != 'no'"},
		{Question: "people", At: 3, Reason: limesurvey.DroppedDecimals},
	}
	if !slices.Equal(survey.Notes, want) {
		t.Errorf("notes %v, want %v", survey.Notes, want)
	}
}

func TestRead_QuestionsOfBothForms(t *testing.T) {
	t.Parallel()
	for _, separateTexts := range []bool{false, true} {
		survey, err := limesurvey.Read(structure(separateTexts))
		if err != nil {
			t.Fatal(err)
		}
		checkQuestions(t, survey)
	}
}

// A question that was not shown, one that was not answered, and "none" stay different. Columns have the code of the
// question, or the numbers of survey, group and question.
func TestRead_AnswersOfAnArchive(t *testing.T) {
	t.Parallel()

	for name, responses := range map[string]string{
		"codes": row("id", "1", "role", "dec", "services_day", "Y", "services_home", "", "people", "4.0000000000") +
			row("id", "2", "role", "no", "people", ""),
		"numbers": row("id", "1", "_7X1X1", "dec", "_7X1X3day", "Y", "_7X1X3home", "", "_7X1X4", "4.0000000000") +
			row("id", "2", "_7X1X1", "no", "_7X1X4", ""),
	} {
		var file bytes.Buffer
		archive := zip.NewWriter(&file)
		members := fstest.MapFS{
			"survey_7.lss": {Data: structure(true)}, "survey_7_tokens.lst": {Data: []byte("not XML")},
			"survey_7_responses.lsr": {Data: document(table("responses", responses))},
		}
		if err := errors.Join(archive.AddFS(members), archive.Close()); err != nil {
			t.Fatal(err)
		}

		survey, err := limesurvey.Read(file.Bytes())
		if err != nil {
			t.Fatal(err)
		}

		checkQuestions(t, survey)
		if len(survey.Rows) != 2 {
			t.Fatalf("%s: got %d rows, want 2", name, len(survey.Rows))
		}

		first, second := survey.Rows[0], survey.Rows[1]
		if !slices.Equal(first["services"].Options, []string{"day"}) || first["people"].Number == nil ||
			*first["people"].Number != 4 {
			t.Errorf("%s: first row = %+v, want the service day and 4 people", name, first)
		}
		if _, shown := second["services"]; shown || !second["people"].Empty() {
			t.Errorf("%s: second row = %+v, want services not shown and people unanswered", name, second)
		}
	}
}

func TestRead_FilesSavedByWindowsEditors(t *testing.T) {
	t.Parallel()

	file := string(document(table("questions", row("qid", "1", "type", "T", "title", "why", "question", "Perché?"))))
	for name, charset := range map[string]encoding.Encoding{
		"UTF-16": unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), "windows-1252": charmap.Windows1252,
	} {
		data, err := charset.NewEncoder().String(strings.Replace(file, "UTF-8", name, 1))
		if err != nil {
			t.Fatal(err)
		}
		survey, err := limesurvey.Read([]byte(data))
		if err != nil || survey.Questions[0].Text != "Perché?" {
			t.Errorf("Read(%s) = %+v, %v; want the question Perché?", name, survey, err)
		}
	}
}

func TestRead_RefusesOtherFiles(t *testing.T) {
	t.Parallel()
	for _, data := range []string{
		"", "PK", "<document>", "<document></document>", "not XML", string(document(table("groups", row("gid", "1")))),
	} {
		if _, err := limesurvey.Read([]byte(data)); decider.CodeOf(err) != "limesurvey/unreadable" {
			t.Errorf("Read(%q) error = %v, want limesurvey/unreadable", data, err)
		}
	}
}

// Files of version 3, 5 and 6 differ in where texts are, but all have an option "Other" that is in no table, and
// conditions of whole groups.
func TestRead_OtherOptionAndConditionsOfGroups(t *testing.T) {
	t.Parallel()

	question := func(qid, gid, kind, code, other, relevance string) string {
		return row("qid", qid, "parent_qid", "0", "sid", "7", "gid", gid, "type", kind, "title", code, "other", other,
			"question_order", qid, "relevance", relevance, "question", code, "language", "it-informal")
	}

	file := document(table("surveys", row("sid", "7", "language", "it-informal")),
		table("groups", row("gid", "1", "group_order", "1", "grelevance", "1"),
			row("gid", "2", "group_order", "2", "grelevance", `((7X1X1.NAOK == "Y"))`)),
		table("questions", question("1", "1", "Y", "peer", "N", "1"), question("2", "1", "L", "role", "Y", "1"),
			question("3", "2", "N", "count", "N", ""), question("4", "2", "T", "why", "N", `role.NAOK == "A1"`),
			question("5", "1", "T", "secret", "N", "1")),
		table("answers", row("qid", "2", "code", "A1", "answer", "Uno", "sortorder", "1", "language", "it-informal")),
		table("question_attributes", row("qid", "2", "attribute", "other_replace_text", "value", "Un altro ruolo"),
			row("qid", "5", "attribute", "hidden", "value", "1")))

	survey, err := limesurvey.Read(file)
	if err != nil {
		t.Fatal(err)
	}

	byCode := map[string]limesurvey.Question{}
	for _, q := range survey.Questions {
		byCode[q.Code] = q
	}

	peer, role := byCode["peer"].Options, byCode["role"].Options
	if peer[0].Text != "Sì" || len(role) != 2 || role[1].Text != "Un altro ruolo" {
		t.Errorf("options = %+v and %+v, want Sì first, and Un altro ruolo as the second of two", peer, role)
	}
	if byCode["count"].AskedIf != "peer" || byCode["why"].AskedIf != "" {
		t.Errorf("AskedIf of count and why = %q and %q, want peer and none", byCode["count"].AskedIf, byCode["why"].AskedIf)
	}

	want := []limesurvey.Note{
		{Question: "secret", At: 3, Reason: limesurvey.UnknownCondition, Detail: "hidden"},
		{
			Question: "why", At: 5, Reason: limesurvey.UnknownCondition,
			Detail: `((7X1X1.NAOK == "Y")) and role.NAOK == "A1"`,
		},
		{Question: "count", At: 4, Reason: limesurvey.DroppedDecimals},
	}
	if !slices.Equal(survey.Notes, want) {
		t.Errorf("notes %v, want %v", survey.Notes, want)
	}
}

func readArchive(t *testing.T, structure []byte, responses string) *limesurvey.Survey {
	t.Helper()

	var file bytes.Buffer
	archive := zip.NewWriter(&file)
	members := fstest.MapFS{"survey_7.lss": {Data: structure}, "survey_7_responses.lsr": {Data: document(responses)}}
	if err := errors.Join(archive.AddFS(members), archive.Close()); err != nil {
		t.Fatal(err)
	}

	survey, err := limesurvey.Read(file.Bytes())
	if err != nil {
		t.Fatal(err)
	}
	return survey
}

// The code of each question is the id of another. Both forms have fields for "other" and for comments.
func TestRead_ColumnsByVersion(t *testing.T) {
	t.Parallel()

	question := func(qid, parent, kind, code, other string) string {
		return row("qid", qid, "parent_qid", parent, "sid", "7", "gid", "1", "type", kind, "title", code, "other", other)
	}
	tables := table("questions", question("1", "0", "O", "Q2", "N"), question("2", "0", "P", "Q1", "Y")) +
		table("subquestions", question("21", "2", "T", "day", "N")) + table("answers", row("qid", "1", "code", "A1"))

	for version, response := range map[string]string{
		"700": row("Q1", "A1", "Q1_Ccomment", "a", "Q2_S21", "Y", "Q2_S21_Ccomment", "b", "Q2_Cother", "c",
			"Q2_Cothercomment", "d"),
		"640": row("_7X1X1", "A1", "_7X1X1comment", "a", "_7X1X2day", "Y", "_7X1X2daycomment", "b", "_7X1X2other", "c",
			"_7X1X2othercomment", "d"),
	} {
		survey := readArchive(t, document("<DBVersion>"+version+"</DBVersion>", tables), table("responses", response))
		want := []limesurvey.Row{{
			"Q2": {Options: []string{"A1"}}, "Q2_comment": {Text: "a"}, "Q1": {Options: []string{"day", "-oth-"}},
			"Q1_daycomment": {Text: "b"}, "Q1_other": {Text: "c"}, "Q1_othercomment": {Text: "d"},
		}}
		if !reflect.DeepEqual(survey.Rows, want) {
			t.Errorf("version %s: rows = %v, want %v", version, survey.Rows, want)
		}
	}
}

func TestRead_NamesEachLoss(t *testing.T) {
	t.Parallel()

	text := `Ciao {if(age < 18, "tu", "lei")}<script>if (a) {b()}</script>, dove?`
	survey, err := limesurvey.Read(document(
		table("questions", row("qid", "1", "type", "M", "title", "where", "question", text, "mandatory", "Y")),
		table("subquestions", row("qid", "2", "parent_qid", "1", "title", "day", "relevance", "age > 3")),
		table("question_attributes", row("qid", "1", "attribute", "max_answers", "value", "2"),
			row("qid", "1", "attribute", "random_order", "value", "0")),
	))
	if err != nil {
		t.Fatal(err)
	}

	if got, want := survey.Questions[0].Text, "Ciao […] , dove?"; got != want {
		t.Errorf("text = %q, want %q", got, want)
	}

	want := []limesurvey.Note{
		{Question: "where", At: 1, Reason: limesurvey.DroppedFilter, Detail: "day: age > 3"},
		{Question: "where", At: 1, Reason: limesurvey.DroppedValidation, Detail: "max_answers = 2"},
		{Question: "where", At: 1, Reason: limesurvey.DroppedExpression, Detail: `{if(age < 18, "tu", "lei")}`},
		{Question: "where", At: 1, Reason: limesurvey.DroppedContent, Detail: "<script>"},
		{Reason: limesurvey.DroppedSurveySetting, Detail: "mandatory"},
	}
	if !slices.Equal(survey.Notes, want) {
		t.Errorf("notes = %v, want %v", survey.Notes, want)
	}
}

func TestRead_SurveyWithoutQuestionsIsNotDamaged(t *testing.T) {
	t.Parallel()
	_, err := limesurvey.Read(document(table("surveys", row("sid", "7"))))
	if got, want := decider.CodeOf(err), "limesurvey/no-questions"; got != want {
		t.Errorf("Read refuses with %q, want %q", got, want)
	}
}
