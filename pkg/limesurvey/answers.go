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
func (a Answer) Empty() bool { return len(a.Options) == 0 && a.Text == "" && a.Number == nil }

// chosenOption is the value of an option of SEVERAL that was chosen.
const chosenOption = "Y"

// readAnswers reads the table of responses. Names of columns that begin with a digit have an underscore before it.
func (s *Survey) readAnswers(data []byte) (rows []Row, err error) {
	tables, err := readTables(data)
	if err != nil {
		return nil, err
	}

	for _, r := range tables["responses"] {
		row := Row{}
		for _, q := range s.Questions {
			if answer, shown := q.answer(r); shown {
				row[q.Code] = answer
			}
		}
		rows = append(rows, row)
	}

	return rows, nil
}

func (r record) first(columns []string) (value string, ok bool) {
	for _, name := range columns {
		for _, written := range []string{name, "_" + name} {
			if value, ok := r[written]; ok {
				return strings.TrimSpace(value), true
			}
		}
	}

	return "", false
}

func (q *Question) answer(r record) (a Answer, shown bool) {
	if q.Kind == Several {
		for _, o := range q.Options {
			value, ok := r.first(o.columns)
			if shown = shown || ok; value == chosenOption || o.Code == otherOption && value != "" {
				a.Options = append(a.Options, o.Code)
			}
		}
		return a, shown
	}

	value, shown := r.first(q.columns)
	switch {
	case value == "":
	case q.Kind == One:
		a.Options = []string{value}
	case q.Kind == Number:
		if n, err := strconv.ParseFloat(value, 64); err == nil {
			a.Number = &n
		}
	default:
		a.Text = value
	}

	return a, shown
}
