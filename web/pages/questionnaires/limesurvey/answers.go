package limesurvey

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Row has the answers of one respondent, by question code. A question that was shown but not answered has an empty
// Answer. A question that was not shown has no entry.
type Row map[string]Answer

// Answer is an answer to one question.
type Answer struct {
	Options []string
	Text    string
	Number  *float64
}

// Empty reports whether the answer has no option, text or number.
func (answer Answer) Empty() bool {
	return len(answer.Options) == 0 && answer.Text == "" && answer.Number == nil
}

// tickedValue is the value in LimeSurvey's responses for a ticked option of a multiple-choice question.
const tickedValue = "Y"

// column identifies a column of responses. LimeSurvey has three naming schemes for columns, so it holds all three
// names.
type column struct {
	code         string // the column's name in the form of the author's own question code, such as "age"
	numberedName string // the column's name in the form <survey id>X<group id>X<question id>, such as "7X1X3"
	idName       string // the column's name in the form Q<question id>_S<subquestion id>, such as "Q3_S31"
}

// firstVersionWithIDs is the DBVersion of LimeSurvey 7, the first version that names response columns by ids, such as
// Q3_S31. In older files, such a name can only be a question code that the author chose.
const firstVersionWithIDs = 700

// forSubquestion returns the response column of a subquestion. c is the column of its parent question. LimeSurvey has
// three naming schemes for columns. For subquestion "a" with id 31, they give "age_a", "7X1X3a" and "Q3_S31".
func (c column) forSubquestion(subquestion record) column {
	code, id := subquestion["title"], subquestion["qid"]
	return column{code: c.code + "_" + code, numberedName: c.numberedName + code, idName: c.idName + "_S" + id}
}

// textField returns the response column of a question's extra text field. name is "other" or "comment". LimeSurvey has
// three naming schemes for columns, which give for example "age_other", "7X1X3other" and "Q3_Cother".
func (c column) textField(name string) column {
	return column{code: c.code + "_" + name, numberedName: c.numberedName + name, idName: c.idName + "_C" + name}
}

// commentField returns the response column with the comment on an option. c is the option's own column.
func (c column) commentField() column {
	idName := c.idName + "_Ccomment"
	// The comment on the option "Other" is named "_Cothercomment".
	if strings.HasSuffix(c.idName, "_Cother") {
		idName = c.idName + "comment"
	}
	return column{code: c.code + "comment", numberedName: c.numberedName + "comment", idName: idName}
}

// cellReader returns the value of a column in one response. shown is false if the response lacks the column, which
// means that the question was not shown.
type cellReader func(column) (value string, shown bool)

func (s *Survey) readAnswers(data []byte) error {
	tables, err := readTables(data)
	if err != nil {
		return err
	}

	responses := tables["responses"]
	columnName := s.columnNamer(responses)
	// If the file has no column for the submission date, every response counts as submitted.
	_, declaresSubmitDate := tables[headerTable][0]["responses.submitdate"]
	hasSubmitDates := declaresSubmitDate ||
		slices.ContainsFunc(responses, func(r record) bool { return r["submitdate"] != "" })

	for _, response := range responses {
		row := s.readRow(func(c column) (string, bool) {
			value, shown := response[columnName(c)]
			return strings.TrimSpace(value), shown
		})

		if hasSubmitDates && strings.TrimSpace(response["submitdate"]) == "" {
			s.Unsubmitted = append(s.Unsubmitted, row)
		} else {
			s.Rows = append(s.Rows, row)
		}
	}

	return nil
}

// numberedColumnPattern matches a response column that is named by numeric ids, such as _7X1X3. The underscore is there
// because an XML name cannot begin with a digit.
var numberedColumnPattern = regexp.MustCompile(`^_\d+X\d+X\d+`)

// columnNamer picks, of LimeSurvey's three naming schemes (see column), the one that the file was exported with.
func (s *Survey) columnNamer(responses []record) func(column) string {
	for _, response := range responses {
		for name := range response {
			if numberedColumnPattern.MatchString(name) {
				return func(c column) string { return "_" + c.numberedName }
			}
		}
	}

	if s.version >= firstVersionWithIDs {
		return func(c column) string { return c.idName }
	}
	return func(c column) string { return c.code }
}

func (s *Survey) readRow(readCell cellReader) Row {
	row := Row{}
	for _, question := range s.Questions {
		if answer, shown := question.answer(readCell); shown {
			row[question.Code] = answer
		}
	}
	return row
}

func (q *Question) answer(readCell cellReader) (answer Answer, shown bool) {
	if q.Kind == Several {
		for _, option := range q.Options {
			value, hasColumn := readCell(option.column)
			shown = shown || hasColumn
			hasOtherText := option.Code == otherOption && value != "" // "Other" stores the typed text instead of a tick
			if value == tickedValue || hasOtherText {
				answer.Options = append(answer.Options, option.Code)
			}
		}
		return answer, shown
	}

	value, shown := readCell(q.column)
	switch {
	case value == "":
	case q.Kind == One:
		answer.Options = []string{value}
	case q.Kind == Number:
		if n, err := strconv.ParseFloat(value, 64); err == nil {
			answer.Number = &n
		}
	default:
		answer.Text = value
	}

	return answer, shown
}
