package limesurvey

import (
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

// readAnswers reads the table of responses. Names of columns that begin with a digit have an underscore before it.
func (s *Survey) readAnswers(data []byte) (rows []Row, err error) {
	tables, err := readTables(data)
	if err != nil {
		return nil, err
	}

	for _, response := range tables["responses"] {
		row := Row{}
		for _, question := range s.Questions {
			if answer, shown := question.answer(response); shown {
				row[question.Code] = answer
			}
		}
		rows = append(rows, row)
	}

	return rows, nil
}

func (response record) firstValue(columns []string) (value string, ok bool) {
	for _, name := range columns {
		for _, key := range []string{name, "_" + name} {
			if value, ok := response[key]; ok {
				return strings.TrimSpace(value), true
			}
		}
	}

	return "", false
}

func (q *Question) answer(response record) (answer Answer, shown bool) {
	if q.Kind == Several {
		for _, option := range q.Options {
			value, ok := response.firstValue(option.columns)
			shown = shown || ok
			if value == chosenOption || option.Code == otherOption && value != "" {
				answer.Options = append(answer.Options, option.Code)
			}
		}
		return answer, shown
	}

	value, shown := response.firstValue(q.columns)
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
