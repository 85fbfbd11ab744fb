package questionnaires

import (
	"bytes"
	"errors"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/doc/doctest"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/web/pages/questionnaires/limesurvey"
)

// departments is a survey of three departments. The second question is only for those that answered yes.
func departments() *apiv1.QuestionnaireView {
	option := func(code, title string, who ...string) *apiv1.OptionResult {
		return &apiv1.OptionResult{Code: code, Title: title, People: uint32(len(who)), ChosenBy: who}
	}

	return &apiv1.QuestionnaireView{
		Id: "csm:q1", Anonymity: eventv1.Anonymity_ANONYMITY_NAMED,
		Phase: apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED,
		Recipients: []*apiv1.RecipientView{
			{Respondent: "#1", Organisation: "DSM A", Region: "Umbria", Residents: 300, Answered: true},
			{Respondent: "#2", Organisation: "DSM B", Region: "Umbria", Residents: 100},
			{Respondent: "#3", Organisation: "Ospedale", Region: "Lazio", WithoutTerritory: true, Answered: true},
		},
		Questions: []*apiv1.QuestionView{
			{
				Code: "q1", Text: "Avete pari?", Kind: eventv1.QuestionKind_QUESTION_KIND_ONE, Answered: 2,
				Telling: eventv1.AnswerTelling_ANSWER_TELLING_COUNTS,
				Options: []*apiv1.OptionResult{option("1", "Sì", "#1"), option("2", "No", "#3")},
			},
			{
				Code: "q2", Text: "Dove?", Kind: eventv1.QuestionKind_QUESTION_KIND_SEVERAL, Answered: 1,
				Telling: eventv1.AnswerTelling_ANSWER_TELLING_COUNTS, AskedIf: "q1", AnyOf: []string{"1"},
				Options: []*apiv1.OptionResult{option("1", "Centro", "#1"), option("0", "")},
			},
			{
				Code: "q3", Text: "Quanti?", Kind: eventv1.QuestionKind_QUESTION_KIND_NUMBER, Answered: 1,
				Telling: eventv1.AnswerTelling_ANSWER_TELLING_COUNTS, Numbers: []uint32{4}, Authors: []string{"#3"},
			},
		},
	}
}

// BenchmarkSurveyResult builds the result of one question, which all organisations but one answered.
func BenchmarkSurveyResult(b *testing.B) {
	for _, organisations := range []int{100, 1000} {
		view := departments()
		view.Recipients, view.Questions = view.Recipients[1:2], view.Questions[:1]
		question := view.Questions[0]
		question.Options[0].ChosenBy, question.Options[1].ChosenBy, question.Answered = nil, nil, uint32(organisations)
		for i := range organisations {
			id, option := "#"+doc.Itoa(1000+i), question.Options[i%2]
			view.Recipients = append(view.Recipients, &apiv1.RecipientView{
				Respondent: id, Organisation: "DSM " + id, Region: "Umbria", Answered: true,
			})
			option.ChosenBy = append(option.ChosenBy, id)
			option.People = uint32(len(option.ChosenBy))
		}

		b.Run(doc.Itoa(organisations), func(b *testing.B) {
			for b.Loop() {
				resultPage("it", view, nil)
			}
		})
	}
}

func TestSurvey_ProgressAndTables(t *testing.T) {
	t.Parallel()

	view := departments()
	progress := surveyProgress("it", view, nil)
	if len(progress.Areas) != 2 || len(progress.Regions) != 2 {
		t.Fatalf("progress = %+v, want two areas and two regions", progress)
	}
	doctest.Want(t, "answered", progress.Areas[0].Answered, "2 su 3 (66,7 %)")
	doctest.Want(t, "covered", progress.Areas[0].Covered, "300 su 400 (75,0 %)")
	doctest.Want(t, "second area", progress.Areas[1].Area, "Centro")
	doctest.Want(t, "waiting", progress.Waiting, []NonRespondent{{Name: "DSM B"}})

	results := resultPage("it", view, nil).Results
	doctest.Want(t, "summary", results[1].Summary, "Base: 1. Non chiesto: 1. Senza risposta: 0.")
	doctest.Want(t, "count", results[0].Options[0].Count, "1 su 2 (50,0 %)")

	view.Phase = apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN
	view.OpenedAt = timestamppb.New(time.Date(2025, 1, 15, 9, 0, 0, 0, time.UTC))
	view.ClosesAt = timestamppb.New(time.Date(2025, 2, 28, 9, 0, 0, 0, time.UTC))
	mail := &peoplev1.InviteOrganisationsResponse{Mail: true, Organisations: []*peoplev1.OrganisationMail{
		{Respondent: "#2", Address: "b@example.it", Sent: 1, Wrong: true},
	}}

	progress = surveyProgress("it", view, mail)
	doctest.WantTexts(t, "invitation", progress.Waiting[0].MailStatus, "Indirizzo sbagliato: b@example.it")
	doctest.WantTexts(t, "reminders", progress.ReminderNote, "29 gennaio 2025, 12 febbraio 2025, 26 febbraio 2025")
}

// Of three departments, one answers everything, one skips a question, and one does not answer.
func TestSurvey_CountsCompleteAnswers(t *testing.T) {
	t.Parallel()
	view := departments()
	view.Questions = view.Questions[:2]
	for askedIf, share := range map[string]string{"q1": "2 su 3 (66,7 %)", "": "1 su 3 (33,3 %)"} {
		view.Questions[1].AskedIf = askedIf
		want := "Hanno risposto a tutte le domande: " + share + "."
		if notes := resultPage("it", view, nil).Notes; !slices.Contains(notes, want) {
			t.Errorf("with the condition %q: notes = %q, want %q among them", askedIf, notes, want)
		}
	}
}

// A survey that repeats a question of 2025 has the published figures beside its own. Several answers are sorted bars.
func TestSurvey_TablesBesideThePublishedOnes(t *testing.T) {
	t.Parallel()

	view := departments()
	view.Questions[0].SameAs, view.Questions[0].Options[0].SameAs = "role", "decisive"
	view.Questions[1].Options[0].People, view.Questions[1].Options[1].People = 0, 1
	results := resultPage("it", view, nil).Results

	role, several := results[0].Table, results[1].Table
	doctest.Want(t, "the table has names", role.ListsNames, true)
	doctest.Want(t, "first row", role.Rows[0].Cells, []string{"1", "50,0", "4 su 61 (6,6 %)"})
	doctest.Want(t, "cell without a published figure", role.Rows[1].Cells[2], "–")
	doctest.Want(t, "longest bar", several.Rows[0].Text, "Nessuna di queste")
	if len(role.Estimates) != 2 || !strings.HasPrefix(role.Estimates[0], "Sì: 50,0 % (tra ") || several.Estimates != nil {
		t.Errorf("estimates = %q and %q, want two that begin with 50 %% and none", role.Estimates, several.Estimates)
	}

	view.Recipients[0].Department, view.Recipients[2].Department = "dsm-a", "dsm-c"
	compared := compareRoles("it", view, map[string]string{"dsm-a": "consultative"})
	if row := compared.Rows[0]; !strings.HasPrefix(compared.Summary, "1 dipartimento") || row.Text != "Sì" ||
		strings.Count(strings.Join(row.Cells, ""), "1") != 1 {
		t.Errorf("compared roles = %+v, want one department in the row Sì", compared)
	}

	apart := compareRoles("en", view, map[string]string{"dsm-a": "not_confirmed"})
	doctest.Want(t, "last column", apart.Columns[len(apart.Columns)-1], "Record: Not confirmed")
	doctest.Want(t, "cells of an unconfirmed role", strings.Join(apart.Rows[0].Cells, ""), "00001")

	for i, role := range []string{"none", "none", "consultative", "consultative"} { // without names
		view.Roles = append(view.Roles, &eventv1.RoleCount{
			Option: []string{"1", "2"}[i%2], Evidenced: role, Departments: uint32(i + 2),
		})
	}

	released := compareAnonymousRoles("it", view)
	doctest.Want(
		t, "released rows", [][]string{released.Rows[0].Cells, released.Rows[1].Cells}, [][]string{{"4", "2"}, {"5", "3"}},
	)
	doctest.Want(t, "released columns", len(released.Columns), 3)
}

// Not asked and not answered stay different in files, and have labels.
func TestSurvey_AnswersForOtherPrograms(t *testing.T) {
	t.Parallel()

	people := doc.NewGroupPeople("it", nil)
	table, err := answersTable(departments(), "", people)
	if err != nil {
		t.Fatal(err)
	}

	var file bytes.Buffer
	if err := (export.CSV{}).Write(&file, table); err != nil {
		t.Fatal(err)
	}
	doctest.Want(t, "file", file.String(),
		"q1,q2_1,q2_0,q3,region,respondent\r\n1,1,0,-7,10,DSM A\r\n2,-8,-8,4,12,Ospedale\r\n")
	if err := export.WriteSAV(&file, table, export.Italian, testclock.Now()); err != nil ||
		table.Columns[1].Values[0].It != "Non chiesto" {
		t.Errorf("WriteSAV: got %v and the column %+v, want the label Non chiesto", err, table.Columns[1])
	}

	roles, err := answersTable(departments(), "evidenced_role,q1,q2_1,q2_0,q3\n,2,-8,-8,7\nnone,1,0,1,7\n", people)
	if err != nil || roles.Rows[0][0] != nil || roles.Rows[1][0] != "none" {
		t.Errorf("with evidenced roles: got %+v, %v; want the roles nil and none", roles, err)
	}

	if removeComputedRoleColumn(roles); len(roles.Columns) != 4 || roles.Rows[0][0] != "1" || roles.Check() != nil {
		t.Errorf("without evidenced roles: got %+v, want 4 valid columns, sorted again", roles)
	}

	withConstituency, err := answersTable(departments(), "constituency,q1,q2_1,q2_0,q3\nuser,2,-8,-8,7\n", people)
	if err != nil || len(withConstituency.Columns) != 5 || withConstituency.Rows[0][4] != 7 {
		t.Errorf("with constituencies: got %+v, %v; want 5 columns that end with 7", withConstituency, err)
	}
}

func TestSurvey_QuestionsOfLimeSurvey(t *testing.T) {
	t.Parallel()

	form := importedForm(&limesurvey.Survey{Title: "Indagine", Questions: []limesurvey.Question{
		{Code: "a", Kind: limesurvey.One, Text: "Pari?", Options: []limesurvey.Option{
			{Code: "y", Text: "Sì"}, {Code: "n", Text: "No"},
		}},
		{Code: "b", Kind: limesurvey.Text, Text: "Perché no?", AskedIf: "a", AnyOf: []string{"n"}},
	}})
	doctest.Want(t, "questions of the conditions", form["if-question"], []string{"", "1"})
	doctest.Want(t, "options of the conditions", form["if-options"], []string{"", "No"})
	doctest.Want(t, "options", form["options"][0], "Sì\nNo")
}

func TestCondition_FollowsItsOption(t *testing.T) {
	t.Parallel()

	parse := func(kind, options, ifQuestion, ifOptions string) ([]uint32, []string) {
		questions, problems := parseQuestions("it", url.Values{
			"text": {"", "Pari?", "Quanti?"}, "kind": {"1", kind, "5"}, "options": {"", options, ""},
			"if-question": {"", "", ifQuestion}, "if-options": {"", "", ifOptions},
		})
		if len(problems) == 0 {
			doctest.Want(t, "question of the condition", questions[1].AskedIf, 1)
		}
		return questions[1].AnyOf, problems
	}

	for name, c := range map[string]struct {
		kind, options, ifQuestion, ifOptions string
		want                                 []uint32
	}{
		"as written":        {"1", "Sì\nNo", "2", "Sì", []uint32{1}},
		"reordered":         {"1", "No\r\nSì", "2", "sì\r\n", []uint32{2}},
		"none of these":     {"2", "Sì\nNo", "2", "Nessuna di queste", []uint32{0}},
		"degree in English": {"3", "", "2", "Strongly agree", []uint32{5}},
		"reworded":          {"1", "Certo\nNo", "2", "Sì", nil},
		"empty question":    {"1", "Sì\nNo", "1", "Sì", nil},
		"itself":            {"1", "Sì\nNo", "3", "Sì", nil},
		"without options":   {"1", "Sì\nNo", "2", "", nil},
	} {
		got, problems := parse(c.kind, c.options, c.ifQuestion, c.ifOptions)
		doctest.Want(t, name+": options", got, c.want)
		doctest.Want(t, name+": refused", len(problems) > 0, c.want == nil)
	}
}

func TestOrganisations_FromPastedLines(t *testing.T) {
	t.Parallel()

	for _, text := range []string{
		"DSM A, Perugia; Umbria; 234.414\n\nOspedale; Lazio\n", "DSM A, Perugia\tUmbria\t234414\nOspedale\tLazio",
		"nome,e-mail,regione,residenti\n\"DSM A, Perugia\",,Umbria,234414\nOspedale,o@example.it,Lazio,",
	} {
		list, problems := readOrganisations("it", text)
		if len(list) != 2 || list[0].Name != "DSM A, Perugia" || list[0].Residents != 234414 || list[0].Region != "Umbria" ||
			list[0].WithoutTerritory || !list[1].WithoutTerritory {
			t.Errorf("%q: got %v, %q; want DSM A in Umbria and a hospital without a territory", text, list, problems)
		}
	}

	_, problems := readOrganisations("it", "DSM A; Umbria\n\nDSM B; Ombria; b.it")
	want := []string{
		"Riga 3, DSM B: non si capisce che cos'è «Ombria». Metti i titoli sopra le colonne.",
		doc.Locale("it").Say("page/list-headings"),
	}
	doctest.Want(t, "problems", problems, want)

	_, problems = readOrganisations("it", strings.Repeat("x;1,5\n", 30))
	doctest.Want(t, "problems listed of 30 wrong rows", len(problems), 21)
}

// The published questions of 2025 keep their conditions, and are recognised again when the survey opens.
func TestSurvey_PublishedQuestions(t *testing.T) {
	t.Parallel()

	form := nationalSurveyForm("it")
	doctest.Want(t, "questions", len(form["text"]), 25)
	questions, problems := parseQuestions("it", form)
	doctest.Want(t, "problems", problems, nil)
	doctest.Want(t, "second condition", append(questions[1].AnyOf, questions[1].AskedIf), []uint32{2, 1})
	doctest.Want(t, "names", form.Get("names"), "yes")

	question := func(text string, options ...string) *commandv1.NewQuestion {
		question := &commandv1.NewQuestion{Text: rpc.ClearText(text)}
		for _, option := range options {
			question.Options = append(question.Options, &commandv1.NewOption{Title: rpc.ClearText(option)})
		}
		return question
	}

	same := question("Che ruolo hanno gli utenti nella programmazione strategica del dipartimento?", "Decisivo", "Nessuno")
	matchNationalQuestion(same, nil)
	doctest.Want(t, "match by wording", same.SameAs+" "+same.Options[0].SameAs, "role decisive")

	named := question("Quanto contano?", "Niente", "Consultati", "Decidono", "Altro ancora")
	matchNationalQuestion(named, nil)
	doctest.Want(t, "match of another wording", named.SameAs, "")
	matchNationalQuestion(named, []string{"role"})
	doctest.Want(t, "match by choice", named.SameAs+" "+named.Options[3].SameAs, "role other")
}

// Each file can be written in each format.
func TestSurvey_Files(t *testing.T) {
	t.Parallel()

	view := departments()
	view.Questions[0].SameAs, view.Questions[0].Options[0].SameAs = "role", "decisive"
	for name, want := range map[string]string{
		"tables":    "q1,Avete pari?,Sì,1,2,50,0,0,50,50,4,61,,,\r\n",
		"codebook":  "q2_1,Dove?: Centro,-8,Non chiesto\r\n",
		"questions": "q2,several,Dove?,1,Centro,q1,1,\r\n",
	} {
		table := tableBuilders[name](view)
		var file, other bytes.Buffer
		document := &export.Document{Name: name, Title: table.Labels, Tables: []export.Table{*table}}
		err := errors.Join(table.Check(), (export.CSV{}).Write(&file, table),
			export.WriteSAV(&other, table, export.Italian, testclock.Now()), export.WriteXLSX(&other, document, export.Italian, true))
		doctest.Want(t, "error of writing "+name, err, nil)
		doctest.WantTexts(t, name, file.String(), want)
	}

	view.Questions[0].Telling = eventv1.AnswerTelling_ANSWER_TELLING_TOO_FEW
	doctest.Want[any](t, "a hidden count", tableBuilders["tables"](view).Rows[0][3], export.Suppressed{})
}

// A long option must not disappear from a form. The limit for texts refuses what is too long, with a message.
func TestLongOptionsOfAQuestionAreKept(t *testing.T) {
	t.Parallel()
	long := strings.Repeat("a lungo ", 40)
	got, _ := parseQuestions("it", url.Values{
		"text": {"Quando?"}, "kind": {"1"}, "options": {"Di mattina\n" + long + "\n\n"},
	})
	if len(got) != 1 || len(got[0].Options) != 2 || got[0].Options[1].Title.GetClear() != strings.TrimSpace(long) {
		t.Errorf("parseQuestions = %v, want one question whose second option is the long one", got)
	}
}

func TestClosingTime_IsTheEndOfADay(t *testing.T) {
	t.Parallel()

	now := time.Date(2027, 1, 17, 23, 30, 0, 0, time.UTC) // already the 18th in Italy
	for days, want := range map[int]string{7: "2027-01-25 23:59:59", 120: "2027-05-17 23:59:59"} {
		got := closingTime(now, days).AsTime().In(doc.Rome).Format(time.DateTime)
		doctest.Want(t, "closing time after "+doc.Itoa(days)+" days", got, want)
	}
}

func TestFiles_HaveWrittenAnswersAndTheirRespondents(t *testing.T) {
	t.Parallel()

	view := departments()
	view.Questions = append(view.Questions[:1], &apiv1.QuestionView{
		Code: "q2", Text: "Perché?", Kind: eventv1.QuestionKind_QUESTION_KIND_TEXT,
		Texts: []string{"Solo questo"}, Authors: []string{"#2"},
	})

	answers, err := answersTable(view, "", doc.NewGroupPeople("it", nil))
	if err != nil {
		t.Fatal(err)
	}
	doctest.Want(t, "answers", answers.Rows, [][]any{
		{"1", "10", nil, "DSM A"}, {"2", "12", nil, "Ospedale"}, {"-7", "10", "Solo questo", "DSM B"},
	})
	doctest.Want(t, "texts", textsFile(view).Rows, [][]any{{"q2", "Perché?", "Solo questo"}})
	doctest.Want(t, "error in the texts", textsFile(view).Check(), nil)
}

func TestSurveyWithoutNames_KeepsItsCoverageAfterTheClose(t *testing.T) {
	t.Parallel()

	view, state := departments(), &questionnaire.State{}
	for _, recipient := range view.Recipients {
		recipient.Answered = false
		state.Outside = append(state.Outside, questionnaire.Recipient{
			Organisation: decider.Words{Sealed: &eventv1.Sealed{}}, Region: recipient.Region,
			Residents: recipient.Residents, WithoutTerritory: recipient.WithoutTerritory,
		})
	}

	closeWith := func(respondents ...string) *ResponseRates {
		var sealed []questionnaire.SealedAnswers
		for _, respondent := range respondents {
			sealed = append(sealed, questionnaire.SealedAnswers{
				Respondent: respondent, Answers: []*commandv1.SecretAnswer{{Question: "q1", Options: []string{"1"}}},
			})
		}

		drawn := state.AnonymizeAnswers(sealed, func(string) bool { return true })
		view.Anonymity, view.Answered, view.Areas = eventv1.Anonymity_ANONYMITY_TOTALS, drawn.Answered, drawn.Areas
		return surveyProgress("it", view, nil)
	}

	doctest.Want(t, "progress", closeWith("#1", "#3"), &ResponseRates{Areas: []ProgressLine{
		{"Tutte", "2 su 3 (66,7 %)", "300 su 400 (75,0 %)"}, {"Centro", "2 su 3 (66,7 %)", "300 su 400 (75,0 %)"},
	}})
	doctest.Want(t, "progress after a restore", closeWith("#1", ""), &ResponseRates{Areas: []ProgressLine{
		{"Tutte", "2 su 3 (66,7 %)", ""},
	}})
}
