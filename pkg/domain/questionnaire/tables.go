package questionnaire

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/domain/disclosure"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file builds the table of individual responses ("whole answers"), with one row per respondent, and the frequency
// tables. "Not asked", "not answered" and "do not know" are kept as three different values.

// NotAsked and NotAnswered are the codes for missing values in exported data files.
const NotAsked, NotAnswered = -8, -7

// Row holds the answers of one respondent.
type Row struct {
	// Constituency is the respondent's stakeholder group, or empty.
	Constituency string
	// Answers holds the answers that one respondent gave, by question code. An unanswered question has no entry.
	Answers map[string]Given
	// serviceUserRole is set only if the respondent is a department. It is the role, such as "consultative", that
	// service users have in the department's decisions, computed from its event log.
	serviceUserRole string
	// Shown is the set of the questions that the respondent was asked, by code. If it is nil, the respondent's answers
	// determine which follow-up questions were asked.
	Shown map[string]bool
}

// Given is the answer that a respondent gave to one question: chosen options or a number. Free text is not included.
type Given struct {
	Options []string
	Number  *uint32 // nil unless the question asks for a number
}

func (r *Row) wasAsked(q *Question) bool {
	if r.Shown != nil {
		return r.Shown[q.Code]
	}
	return q.isAskedAfter(r.Answers[q.AskedIf].Options)
}

// Table has the denominators of the frequency table of one question.
type Table struct {
	// Question is the code of the question.
	Question string
	// Base is the denominator of the percentages: the number of respondents who answered the question. NotAsked counts
	// the respondents who were not shown the question, and NotAnswered those who skipped it.
	Base, NotAsked, NotAnswered int
}

// TenthsOfPercent returns n/base in tenths of a percent, rounded half up. It returns 0 if base is 0.
func TenthsOfPercent(n, base int) int {
	if base == 0 {
		return 0
	}
	return (2000*n + base) / (2 * base) // 1000*n/base + 1/2, in integer arithmetic
}

// FormatPercent formats tenths of a percent with one decimal, so 344 gives "34.4".
func FormatPercent(tenths int) string { return strconv.Itoa(tenths/10) + "." + strconv.Itoa(tenths%10) }

// Tables returns the frequency table of each question that has options or asks for a number.
func Tables(questions []Question, rows []Row) (tables []Table) {
	for i := range questions {
		q := &questions[i]
		if len(q.Options) == 0 && q.Kind != eventv1.QuestionKind_QUESTION_KIND_NUMBER {
			continue
		}

		table := Table{Question: q.Code}
		for _, r := range rows {
			given := r.Answers[q.Code]
			switch {
			case !r.wasAsked(q):
				table.NotAsked++
			case len(given.Options) == 0 && given.Number == nil:
				table.NotAnswered++
			default:
				table.Base++
			}
		}

		tables = append(tables, table)
	}

	return tables
}

// Column identifies a column in the exported table of responses. A question that allows several choices has one 0/1
// column per option, and Option is then that option's code. Otherwise Option is empty.
type Column struct{ Question, Option string }

// Name returns the heading of the column.
func (c Column) Name() string {
	if c.Option == "" {
		return c.Question
	}
	return c.Question + "_" + c.Option
}

// Columns returns the columns of the exported table of responses. Notes and free-text questions get no column.
func Columns(questions []Question) (columns []Column) {
	for _, q := range questions {
		switch q.Kind {
		case eventv1.QuestionKind_QUESTION_KIND_NOTE, eventv1.QuestionKind_QUESTION_KIND_TEXT:
		case eventv1.QuestionKind_QUESTION_KIND_SEVERAL: // several choices are allowed, so each option gets a column
			for _, o := range q.Options {
				columns = append(columns, Column{Question: q.Code, Option: o.Code})
			}
		default:
			columns = append(columns, Column{Question: q.Code})
		}
	}

	return columns
}

// Value returns the respondent's cell in column c of the exported table of responses. The cell holds a numeric answer
// or an option's code. If the question allows several choices, each option has its own column, with 1 for chosen and 0
// for not chosen. A missing answer is NotAsked or NotAnswered.
func (r *Row) Value(questions []Question, c Column) int {
	i := slices.IndexFunc(questions, func(q Question) bool { return q.Code == c.Question })
	answer, answered := r.Answers[c.Question]
	switch {
	case i < 0 || !r.wasAsked(&questions[i]):
		return NotAsked
	case !answered:
		return NotAnswered
	case answer.Number != nil:
		return int(*answer.Number)
	case c.Option == "":
		code, _ := strconv.Atoi(strings.Join(answer.Options, ""))
		return code
	case slices.Contains(answer.Options, c.Option):
		return 1
	}

	return 0
}

// constituencyColumn is the heading of the optional first column in the table of individual responses.
const constituencyColumn = "constituency"

// NamesConstituency reports whether it is safe to show the name of a constituency (stakeholder group) next to an
// anonymous response. The questionnaire must have asked several constituencies, each with at least five people.
func (s *State) NamesConstituency(code string) bool {
	groupSizes := s.AskedBy()
	isTooSmall := func(c *eventv1.ConstituencyCount) bool { return c.People < minAnswersToPublish }
	if len(groupSizes) < 2 || slices.ContainsFunc(groupSizes, isTooSmall) {
		return false
	}
	// A constituency that is not in these counts could identify a single person who joined later.
	return slices.ContainsFunc(groupSizes, func(c *eventv1.ConstituencyCount) bool { return c.Constituency == code })
}

// responsesCSV returns the table of individual responses as CSV, sorted by content. Two optional columns come first.
// One has the respondent's constituency (stakeholder group). The other has the role of service users in the responding
// department, as evidenced by its event log. Each column is omitted if it could identify a respondent.
func (s *State) responsesCSV(rows []Row) string {
	mustHideConstituency := func(r Row) bool { return !s.NamesConstituency(r.Constituency) }
	withConstituency := !slices.ContainsFunc(rows, mustHideConstituency)
	withRoles := canShowRoles(rows)
	optionalCells := func(constituency, role string) (line []string) {
		if withConstituency {
			line = append(line, constituency)
		}
		if withRoles {
			line = append(line, role)
		}
		return line
	}

	columns := Columns(s.Questions)
	heading := optionalCells(constituencyColumn, evidencedRoleColumn)
	for _, c := range columns {
		heading = append(heading, c.Name())
	}

	var lines [][]string
	for _, row := range rows {
		line := optionalCells(row.Constituency, row.serviceUserRole)
		for _, c := range columns {
			line = append(line, strconv.Itoa(row.Value(s.Questions, c)))
		}
		lines = append(lines, line)
	}

	return formatResponses(heading, lines)
}

// ProtectRows removes the constituency column from a CSV table of individual responses if it could reveal a person's
// answer. The column stays only if each constituency has at least five rows and is not nearly unanimous on any
// question. This is needed for tables that earlier versions of Tavolo stored.
func ProtectRows(csvText string) (string, error) {
	records, err := csv.NewReader(strings.NewReader(csvText)).ReadAll()
	if err != nil {
		return "", fmt.Errorf("parse the CSV table of individual responses: %w", err)
	}
	if len(records) == 0 || records[0][0] != constituencyColumn {
		return csvText, nil
	}

	return formatResponses(records[0], records[1:]), nil // formatResponses checks and removes the column
}

// formatResponses drops the constituency column if that could reveal a person's answer. It sorts the rows only
// afterwards, because their order would otherwise reveal the dropped column.
func formatResponses(heading []string, lines [][]string) string {
	if len(heading) > 0 && heading[0] == constituencyColumn && constituencyRevealsAnswers(heading, lines) {
		heading = heading[1:]
		for i := range lines {
			lines[i] = lines[i][1:]
		}
	}
	slices.SortFunc(lines, slices.Compare)

	var file bytes.Buffer
	_ = csv.NewWriter(&file).WriteAll(slices.Insert(lines, 0, heading)) // writing to a buffer cannot fail
	return file.String()
}

// constituencyRevealsAnswers reports whether the first column of a table of anonymous responses, the respondent's
// constituency (stakeholder group), could reveal a person's answer. It could if a constituency has fewer than five
// rows, or if all its rows or all but one have the same value in some column.
func constituencyRevealsAnswers(heading []string, lines [][]string) bool {
	type answer struct{ constituency, column, value string }
	sizeByConstituency, countByAnswer := map[string]int{}, map[answer]int{}
	for _, line := range lines {
		constituency := line[0]
		sizeByConstituency[constituency]++
		for i, value := range line {
			isQuestionColumn := i > 0 && heading[i] != evidencedRoleColumn
			isMissing := value == strconv.Itoa(NotAsked) || value == strconv.Itoa(NotAnswered)
			if isQuestionColumn && !isMissing {
				countByAnswer[answer{constituency: constituency, column: heading[i], value: value}]++
			}
		}
	}

	for _, size := range sizeByConstituency {
		if size < minAnswersToPublish {
			return true
		}
	}

	for a, count := range countByAnswer {
		if disclosure.AlmostAll(count, sizeByConstituency[a.constituency]) {
			return true
		}
	}

	return false
}

// Unit is a survey unit: an organisation that was invited to answer. It has the data for computing the response rate.
type Unit struct {
	// Area is the code of the geographic area in which this survey unit (an invited organisation) lies.
	Area     string
	Answered bool
	// WithoutTerritory is true if the organisation serves no geographic area, so that it has no residents to count.
	WithoutTerritory bool
	// Residents is the population of the area that the organisation serves.
	Residents uint64
}

// Coverage holds the counts behind a survey's response rate and its population coverage.
type Coverage struct {
	// Answered is the number of organisations that responded to a survey. Listed is the number that were invited.
	Answered, Listed int
	// Covered and Residents are numbers of inhabitants. Covered counts only the areas of the organisations that
	// responded. Residents counts the areas of all invited organisations.
	Covered, Residents uint64
}

// CoverageOf computes a survey's response rate and population coverage. It skips an organisation if include returns
// false.
func CoverageOf(organisations []Unit, include func(Unit) bool) (coverage Coverage) {
	for _, organisation := range organisations {
		if !include(organisation) {
			continue
		}

		coverage.Listed++
		if organisation.Answered {
			coverage.Answered++
		}

		if !organisation.WithoutTerritory {
			coverage.Residents += organisation.Residents
			if organisation.Answered {
				coverage.Covered += organisation.Residents
			}
		}
	}

	return coverage
}
