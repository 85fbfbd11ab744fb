package questionnaires

import (
	"archive/zip"
	"bytes"
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"math"
	"slices"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/export"
	"tavolo/pkg/limesurvey"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// The answers in an archive of LimeSurvey become the same files as those of a survey in Tavolo. Nothing is stored.

// limeSurveyFiles returns a ZIP file with the answers, tables, codebook and questions of a survey in all formats, and
// a text that lists the questions that Tavolo could not read.
func limeSurveyFiles(l doc.Locale, s *limesurvey.Survey, at time.Time) ([]byte, error) {
	s, err := answeredOnly(s)
	if err != nil {
		return nil, err
	}

	q, rows := limeSurveyView(s)
	answers, err := limeSurveyAnswers(q, s, rows)
	if err != nil {
		return nil, err
	}

	tables := map[string]*export.Table{
		"answers": answers, "tables": tablesFile(q, rows), "codebook": codebookFile(q), "questions": questionsFile(q),
	}

	var file bytes.Buffer
	archive := zip.NewWriter(&file)
	create := func(name string) (io.Writer, error) {
		return archive.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: at})
	}

	labels := l.InLanguage(export.Italian, export.English)

	for _, name := range fileNames {
		if err := tables[name].Check(); err != nil {
			return nil, err
		}

		for _, end := range fileExtensions {
			w, err := create(name + "." + end)
			if err == nil {
				err = tableFormats[end].write(w, tables[name], labels, at)
			}
			if err != nil {
				return nil, fmt.Errorf("write %s.%s: %w", name, end, err)
			}
		}
	}

	if missing := missingQuestions(l, s); missing != "" {
		w, err := create(l.Say("page/ask-import-missing") + ".txt")
		if err == nil {
			_, err = io.WriteString(w, missing)
		}
		if err != nil {
			return nil, fmt.Errorf("write list of missing questions: %w", err)
		}
	}

	err = archive.Close()
	return file.Bytes(), err
}

// missingQuestions lists the questions of a kind that Tavolo does not have. Conditions need no check, because the file
// says who was asked.
func missingQuestions(l doc.Locale, s *limesurvey.Survey) (text string) {
	for _, note := range s.Notes {
		if note.Reason == limesurvey.UnknownType {
			text += l.Say("page/ask-import-type", "n", doc.Itoa(note.At), "question", note.Question, "what", note.Detail) +
				"\r\n"
		}
	}
	return text
}

// limeSurveyView returns a survey as the files of Tavolo need it, and its answers.
func limeSurveyView(s *limesurvey.Survey) (*apiv1.QuestionnaireView, []questionnaire.Row) {
	q := &apiv1.QuestionnaireView{
		Title: s.Title, Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, // the tables then say how many were not asked
		Phase: apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED,
	}

	rows := make([]questionnaire.Row, len(s.Rows))
	for i := range rows {
		rows[i] = questionnaire.Row{Answers: map[string]questionnaire.Given{}, Shown: map[string]bool{}}
	}

	for at, x := range s.Questions {
		view := &apiv1.QuestionView{
			Code: "q" + doc.Itoa(at+1), Kind: limeKinds[x.Kind], Text: cmp.Or(x.Text, x.Code),
			Telling: eventv1.AnswerTelling_ANSWER_TELLING_COUNTS,
		}
		codes := optionCodes(s, &x)

		for i, code := range codes {
			title := code
			if i < len(x.Options) {
				title = cmp.Or(x.Options[i].Text, code)
			}
			view.Options = append(view.Options, &apiv1.OptionResult{Code: doc.Itoa(i + 1), Title: title})
		}

		for i, answers := range s.Rows {
			answer, shown := answers[x.Code]
			rows[i].Shown[view.Code] = shown

			if answer.Empty() {
				continue
			}

			view.Answered++
			given := questionnaire.Given{}
			for _, code := range answer.Options {
				option := view.Options[slices.Index(codes, code)]
				option.People++
				given.Options = append(given.Options, option.Code)
			}

			if answer.Number != nil {
				given.Number = new(uint32) // limeSurveyAnswers writes the number, which can have decimals
			}

			rows[i].Answers[view.Code] = given
		}

		addLimeCondition(view, s, &x)
		markPublished(view)
		q.Questions = append(q.Questions, view)
	}

	return q, rows
}

// optionCodes returns the codes of a question's options, and then those that only the answers have, because the option
// was deleted later.
func optionCodes(s *limesurvey.Survey, x *limesurvey.Question) (codes []string) {
	for _, o := range x.Options {
		codes = append(codes, o.Code)
	}

	for _, answers := range s.Rows {
		for _, code := range answers[x.Code].Options {
			if !slices.Contains(codes, code) {
				codes = append(codes, code)
			}
		}
	}

	return codes
}

func addLimeCondition(view *apiv1.QuestionView, s *limesurvey.Survey, x *limesurvey.Question) {
	of := slices.IndexFunc(s.Questions, func(q limesurvey.Question) bool { return x.AskedIf != "" && q.Code == x.AskedIf })
	if of < 0 {
		return
	}

	view.AskedIf = "q" + doc.Itoa(of+1)
	for i, o := range s.Questions[of].Options {
		if slices.Contains(x.AnyOf, o.Code) {
			view.AnyOf = append(view.AnyOf, doc.Itoa(i+1))
		}
	}
}

// markPublished finds the question of 2025 with the same wording.
func markPublished(view *apiv1.QuestionView) {
	text := func(words string) *commandv1.Text { return &commandv1.Text{Form: &commandv1.Text_Clear{Clear: words}} }
	same := &commandv1.NewQuestion{Text: text(view.Text)}
	for _, o := range view.Options {
		same.Options = append(same.Options, &commandv1.NewOption{Title: text(o.Title)})
	}

	matchPublished(same, nil)
	view.SameAs = same.SameAs
	for i, o := range same.Options {
		view.Options[i].SameAs = o.SameAs
	}
}

// limeSurveyAnswers returns the file of answers. A column is decimal if one of its numbers is.
func limeSurveyAnswers(
	q *apiv1.QuestionnaireView, s *limesurvey.Survey, rows []questionnaire.Row,
) (*export.Table, error) {
	questions := domainQuestions(q)
	var heading []string
	for _, c := range questionnaire.Columns(questions) {
		heading = append(heading, c.Name())
	}

	var lines bytes.Buffer
	if err := csv.NewWriter(&lines).WriteAll(append([][]string{heading}, answerLines(questions, rows)...)); err != nil {
		return nil, err
	}

	t, err := answersTable(q, lines.String())
	if err != nil {
		return nil, err
	}

	for at, x := range s.Questions {
		column := slices.Index(heading, "q"+doc.Itoa(at+1))
		if x.Kind != limesurvey.Number || column < 0 {
			continue
		}

		whole := !slices.ContainsFunc(s.Rows, func(r limesurvey.Row) bool {
			number := r[x.Code].Number
			return number != nil && (*number != math.Trunc(*number) || math.Abs(*number) > math.MaxInt32)
		})

		if !whole {
			t.Columns[column].Kind = export.Decimal
		}

		for i, r := range s.Rows {
			number := r[x.Code].Number
			switch missing, _ := t.Rows[i][column].(int); {
			case whole && number != nil:
				t.Rows[i][column] = int(*number)
			case !whole && number != nil:
				t.Rows[i][column] = *number
			case !whole:
				t.Rows[i][column] = float64(missing)
			}
		}
	}

	return t, nil
}

// answeredOnly returns the survey without the responses that have no answer. It refuses a survey without answers, and
// numbers that mean a missing value in files.
func answeredOnly(s *limesurvey.Survey) (*limesurvey.Survey, error) {
	c := *s
	c.Rows = nil
	for _, r := range s.Rows {
		empty := true
		for _, a := range r {
			empty = empty && a.Empty()
		}
		if !empty {
			c.Rows = append(c.Rows, r)
		}
	}

	if len(c.Rows) == 0 {
		return nil, decider.Refuse("limesurvey/no-answers")
	}

	for _, x := range c.Questions {
		for _, r := range c.Rows {
			number := r[x.Code].Number
			if number != nil && (*number == questionnaire.NotAsked || *number == questionnaire.NotAnswered) {
				return nil, decider.Refuse("limesurvey/reserved-number", "question", x.Code, "found", doc.Itoa(int(*number)))
			}
		}
	}

	return &c, nil
}
