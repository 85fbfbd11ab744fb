package questionnaires

import (
	"archive/zip"
	"bytes"
	"cmp"
	"fmt"
	"io"
	"math"
	"slices"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/web/pages/questionnaires/limesurvey"
)

// This file converts the responses in a LimeSurvey archive into the same data files that a Tavolo survey produces. It
// stores nothing.

func limeSurveyFiles(loc doc.Locale, survey *limesurvey.Survey, now time.Time) ([]byte, error) {
	survey, err := withoutEmptyResponses(survey)
	if err != nil {
		return nil, err
	}

	survey.Questions = commentFieldsLast(survey.Questions)
	view, rows := limeSurveyView(survey)
	answers, err := limeSurveyAnswers(survey)
	if err != nil {
		return nil, err
	}

	tables := map[string]*export.Table{
		"answers": answers, "tables": frequenciesFile(view, rows), "codebook": codebookFile(view),
		"questions": questionsFile(view),
	}

	var file bytes.Buffer
	archive := zip.NewWriter(&file)
	addFile := func(name string) (io.Writer, error) {
		return archive.CreateHeader(&zip.FileHeader{Name: name, Method: zip.Deflate, Modified: now})
	}

	language := loc.InLanguage(export.Italian, export.English)

	for _, name := range fileNames {
		if tables[name] == nil { // there is no separate "texts" file; "answers" includes them
			continue
		}
		if err := tables[name].Check(); err != nil {
			return nil, err
		}

		for _, extension := range fileExtensions {
			w, err := addFile(name + "." + extension)
			if err == nil {
				err = tableFormats[extension].write(w, tables[name], language, now)
			}
			if err != nil {
				return nil, fmt.Errorf("add %s.%s to the ZIP archive: %w", name, extension, err)
			}
		}
	}

	type textFile struct{ title, text string }
	notes := []textFile{{title: loc.Say("page/ask-import-missing"), text: unsupportedQuestionsNote(loc, survey)}}
	if count := len(survey.Unsubmitted); count > 0 {
		text := loc.Say("page/ask-import-unsubmitted", "n", count)
		notes = append(notes, textFile{title: loc.Say("page/ask-import-notes"), text: text})
	}

	for _, note := range notes {
		if note.text == "" {
			continue
		}

		w, err := addFile(note.title + ".txt")
		if err == nil {
			_, err = io.WriteString(w, note.text)
		}
		if err != nil {
			return nil, fmt.Errorf("add %s.txt to the ZIP archive: %w", note.title, err)
		}
	}

	err = archive.Close()
	return file.Bytes(), err
}

// Unsupported conditions are not listed, because the responses already record who was shown each question.
func unsupportedQuestionsNote(loc doc.Locale, survey *limesurvey.Survey) (text string) {
	for _, note := range survey.Notes {
		if note.Reason == limesurvey.UnknownType {
			text += loc.Say("page/ask-import-type", "n", note.At, "question", note.Question, "what", note.Detail) +
				"\r\n"
		}
	}
	return text
}

// The questions get the codes q1, q2 and so on, and the options 1, 2 and so on.
func limeSurveyView(survey *limesurvey.Survey) (*apiv1.QuestionnaireView, []questionnaire.Row) {
	questionnaireView := &apiv1.QuestionnaireView{
		Title: survey.Title, Phase: apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED,
		Anonymity: eventv1.Anonymity_ANONYMITY_NAMED, // the tables report skipped questions only for NAMED
	}

	rows := make([]questionnaire.Row, len(survey.Rows))
	for i := range rows {
		rows[i] = questionnaire.Row{Answers: map[string]questionnaire.Given{}, Shown: map[string]bool{}}
	}

	for index, question := range survey.Questions {
		questionView := &apiv1.QuestionView{
			Code: "q" + doc.Itoa(index+1), Kind: kindByLimeKind[question.Kind], Text: cmp.Or(question.Text, question.Code),
			Telling: eventv1.AnswerTelling_ANSWER_TELLING_COUNTS,
		}
		limeCodes := optionCodes(survey, &question)

		for i, code := range limeCodes {
			title := code
			if i < len(question.Options) {
				title = cmp.Or(question.Options[i].Text, code)
			}
			questionView.Options = append(questionView.Options, &apiv1.OptionResult{Code: doc.Itoa(i + 1), Title: title})
		}

		var numbers []float64
		for i, answers := range survey.Rows {
			answer, wasShown := answers[question.Code]
			rows[i].Shown[questionView.Code] = wasShown

			if answer.Empty() {
				continue
			}

			questionView.Answered++
			tavoloAnswer := questionnaire.Given{}
			for _, code := range answer.Options {
				option := questionView.Options[slices.Index(limeCodes, code)]
				option.People++
				tavoloAnswer.Options = append(tavoloAnswer.Options, option.Code)
			}

			if answer.Number != nil {
				tavoloAnswer.Number = new(uint32) // a placeholder; responsesTable fills in the real number
				numbers = append(numbers, *answer.Number)
			}

			rows[i].Answers[questionView.Code] = tavoloAnswer
		}

		questionView.Median = questionnaire.Quantile(numbers, 1, 2)
		addLimeCondition(questionView, survey, &question)
		linkToPublishedSurvey(questionView)
		questionnaireView.Questions = append(questionnaireView.Questions, questionView)
	}

	return questionnaireView, rows
}

// optionCodes appends any codes that occur only in responses, because their option was deleted later.
func optionCodes(survey *limesurvey.Survey, question *limesurvey.Question) (codes []string) {
	for _, option := range question.Options {
		codes = append(codes, option.Code)
	}

	for _, answers := range slices.Concat(survey.Rows, survey.Unsubmitted) {
		for _, code := range answers[question.Code].Options {
			if !slices.Contains(codes, code) {
				codes = append(codes, code)
			}
		}
	}

	return codes
}

func addLimeCondition(view *apiv1.QuestionView, survey *limesurvey.Survey, question *limesurvey.Question) {
	if question.AskedIf == "" {
		return
	}
	parentIndex := slices.IndexFunc(survey.Questions, func(q limesurvey.Question) bool { return q.Code == question.AskedIf })
	if parentIndex < 0 {
		return
	}

	view.AskedIf = "q" + doc.Itoa(parentIndex+1)
	for i, option := range survey.Questions[parentIndex].Options {
		if slices.Contains(question.AnyOf, option.Code) {
			view.AnyOf = append(view.AnyOf, doc.Itoa(i+1))
		}
	}
}

func linkToPublishedSurvey(view *apiv1.QuestionView) {
	questionToMatch := &commandv1.NewQuestion{Text: rpc.ClearText(view.Text)}
	for _, option := range view.Options {
		questionToMatch.Options = append(questionToMatch.Options, &commandv1.NewOption{Title: rpc.ClearText(option.Title)})
	}

	matchNationalQuestion(questionToMatch, nil)
	view.SameAs = questionToMatch.SameAs
	for i, o := range questionToMatch.Options {
		view.Options[i].SameAs = o.SameAs
	}
}

// Responses that were never submitted come last, and are marked in an extra column "submitted".
func limeSurveyAnswers(survey *limesurvey.Survey) (*export.Table, error) {
	withAllResponses := *survey
	withAllResponses.Rows, withAllResponses.Unsubmitted = slices.Concat(survey.Rows, survey.Unsubmitted), nil
	table, err := responsesTable(&withAllResponses)
	if err != nil || len(survey.Unsubmitted) == 0 {
		return table, err
	}

	submitted := export.Column{Name: "submitted", Labels: export.LabelsFor("column/submitted"), Kind: export.Integer}
	addColumn(table, submitted, func(row int) any {
		if row < len(survey.Rows) {
			return 1
		}
		return 0
	})

	return table, nil
}

func responsesTable(survey *limesurvey.Survey) (*export.Table, error) {
	view, rows := limeSurveyView(survey)
	table, err := codedAnswersTable(view, nil, encodeResponses(toDomainQuestions(view), rows))
	if err != nil {
		return nil, err
	}

	addTextColumns(table, view, func(row int, question *apiv1.QuestionView) string {
		limeQuestion := survey.Questions[slices.Index(view.Questions, question)]
		return survey.Rows[row][limeQuestion.Code].Text
	})

	for i, question := range survey.Questions {
		column := slices.IndexFunc(table.Columns, func(c export.Column) bool { return c.Name == view.Questions[i].Code })
		if question.Kind == limesurvey.Number && column >= 0 {
			fillNumberColumn(table, column, survey.Rows, question.Code)
		}
	}

	return table, nil
}

// If any answer is not a 32-bit integer, the whole column becomes a decimal column.
func fillNumberColumn(table *export.Table, column int, responses []limesurvey.Row, questionCode string) {
	needsDecimals := slices.ContainsFunc(responses, func(response limesurvey.Row) bool {
		number := response[questionCode].Number
		return number != nil && (*number != math.Trunc(*number) || math.Abs(*number) > math.MaxInt32)
	})
	if needsDecimals {
		table.Columns[column].Kind = export.Decimal
	}

	for i, response := range responses {
		switch number := response[questionCode].Number; {
		case number != nil && needsDecimals:
			table.Rows[i][column] = *number
		case number != nil:
			table.Rows[i][column] = int(*number)
		case needsDecimals: // the cell holds the integer code for "not asked" or "not answered"
			missingValueCode, _ := table.Rows[i][column].(int)
			table.Rows[i][column] = float64(missingValueCode)
		}
	}
}

func withoutEmpty(responses []limesurvey.Row) []limesurvey.Row {
	return slices.DeleteFunc(slices.Clone(responses), func(response limesurvey.Row) bool {
		for _, answer := range response {
			if !answer.Empty() {
				return false
			}
		}
		return true
	})
}

// commentFieldsLast moves LimeSurvey's extra text fields for "other" and for comments to the end of the questions, so
// that they do not shift the numbering of the main questions.
func commentFieldsLast(questions []limesurvey.Question) []limesurvey.Question {
	var mainQuestions, commentFields []limesurvey.Question
	for _, question := range questions {
		if question.IsExtraTextField {
			commentFields = append(commentFields, question)
		} else {
			mainQuestions = append(mainQuestions, question)
		}
	}
	return append(mainQuestions, commentFields...)
}

// withoutEmptyResponses fails if no response is left, or if a numeric answer equals one of the codes that the data
// files reserve for missing values.
func withoutEmptyResponses(survey *limesurvey.Survey) (*limesurvey.Survey, error) {
	filtered := *survey
	filtered.Rows, filtered.Unsubmitted = withoutEmpty(survey.Rows), withoutEmpty(survey.Unsubmitted)
	responses := slices.Concat(filtered.Rows, filtered.Unsubmitted)
	hasUnsupportedQuestions := slices.ContainsFunc(survey.Notes, func(note limesurvey.Note) bool {
		return note.Reason == limesurvey.UnknownType
	})
	fileHasResponses := len(survey.Rows)+len(survey.Unsubmitted) > 0
	switch {
	case len(responses) == 0 && hasUnsupportedQuestions && fileHasResponses: // only unsupported questions were answered
		return nil, decider.Refuse("limesurvey/other-kinds")
	case len(responses) == 0:
		return nil, decider.Refuse("limesurvey/no-answers")
	}

	for _, question := range filtered.Questions {
		for _, response := range responses {
			number := response[question.Code].Number
			if number != nil && (*number == questionnaire.NotAsked || *number == questionnaire.NotAnswered) {
				return nil, decider.Refuse("limesurvey/reserved-number", "question", question.Code, "found", doc.Itoa(int(*number)))
			}
		}
	}

	return &filtered, nil
}
