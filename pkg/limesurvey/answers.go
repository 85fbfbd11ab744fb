package limesurvey

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Row is the answers of one respondent, by the code of the question. A question that was shown and not answered has an
// empty answer; one that was not shown has none.
type Row map[string]Answer

// Answer is an answer to one question.
type Answer struct {
	Options []string
	Text    string
	Number  *float64
}

// Empty reports whether the respondent was asked and did not answer.
func (answer Answer) Empty() bool {
	return len(answer.Options) == 0 && answer.Text == "" && answer.Number == nil
}

// chosenOption is the value of an option of SEVERAL that was chosen.
const chosenOption = "Y"

// column has the names that one column of responses can have.
type column struct {
	// code is made of the codes that the author chose, numbers of the ids of survey, group and question (7X1X3), and ids
	// of those of question and subquestion (Q3_S31).
	code, numbers, ids string
}

// firstVersionWithIDs is the DBVersion of LimeSurvey 7, which names columns by ids. They look like codes that authors
// choose, so only the version tells them apart.
const firstVersionWithIDs = 700

// part returns the column of a subquestion.
func (c column) part(subquestion record) column {
	title := subquestion["title"]
	return column{code: c.code + "_" + title, numbers: c.numbers + title, ids: c.ids + "_S" + subquestion["qid"]}
}

// box returns the column of the field "other" or "comment".
func (c column) box(name string) column {
	return column{code: c.code + "_" + name, numbers: c.numbers + name, ids: c.ids + "_C" + name}
}

// comment returns the column of the comment on an option.
func (c column) comment() column {
	ids := c.ids + "_Ccomment"
	if strings.HasSuffix(c.ids, "_Cother") {
		ids = c.ids + "comment"
	}
	return column{code: c.code + "comment", numbers: c.numbers + "comment", ids: ids}
}

// cellReader returns the value of a column in one response. shown is false if the response has no such column.
type cellReader func(column) (value string, shown bool)

// readAnswers reads the table of responses.
func (s *Survey) readAnswers(data []byte) error {
	tables, err := readTables(data)
	if err != nil {
		return err
	}

	responses := tables["responses"]
	name := s.columnNames(responses)
	_, hasDates := tables[header][0]["responses.submitdate"]
	hasDates = hasDates || slices.ContainsFunc(responses, func(r record) bool { return r["submitdate"] != "" })

	for _, response := range responses {
		row := s.readRow(func(c column) (string, bool) {
			value, shown := response[name(c)]
			return strings.TrimSpace(value), shown
		})

		if hasDates && strings.TrimSpace(response["submitdate"]) == "" {
			s.Unsubmitted = append(s.Unsubmitted, row)
		} else {
			s.Rows = append(s.Rows, row)
		}
	}

	return nil
}

// numberedColumn matches a column named by numbers. The name of an XML element cannot begin with a digit.
var numberedColumn = regexp.MustCompile(`^_\d+X\d+X\d+`)

// columnNames returns how the responses name their columns. A file uses one way for all.
func (s *Survey) columnNames(responses []record) func(column) string {
	for _, response := range responses {
		for name := range response {
			if numberedColumn.MatchString(name) {
				return func(c column) string { return "_" + c.numbers }
			}
		}
	}

	if s.version >= firstVersionWithIDs {
		return func(c column) string { return c.ids }
	}
	return func(c column) string { return c.code }
}

func (s *Survey) readRow(cell cellReader) Row {
	row := Row{}
	for _, question := range s.Questions {
		if answer, shown := question.answer(cell); shown {
			row[question.Code] = answer
		}
	}
	return row
}

func (q *Question) answer(cell cellReader) (answer Answer, shown bool) {
	if q.Kind == Several {
		for _, option := range q.Options {
			value, ok := cell(option.column)
			shown = shown || ok
			if value == chosenOption || option.Code == otherOption && value != "" {
				answer.Options = append(answer.Options, option.Code)
			}
		}
		return answer, shown
	}

	value, shown := cell(q.column)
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
