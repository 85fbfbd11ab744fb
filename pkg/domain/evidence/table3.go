package evidence

import (
	"cmp"
	"slices"

	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file recomputes Table 3 of the national survey of 2025 from the event logs of any set of departments, and shows
// it next to the published table.
//
// The table counts departments, not decisions. A department's answer to "what role do users have in the strategic
// planning of your department" is the median role of service users in its decisions on strategic planning. A department
// with too few decisions for a median has the role Other (docs/rules/figures.md), and the number of such departments is
// shown with the table.
//
// If a department has no data for a question, it is left out of that question's shares, and bounds show how much this
// could matter (missing.go). The extent of participation and the column Declared come from surveys of organisations
// (declared.go). Without such a survey, these cells are empty rather than zero.

// Department holds the facts from which one department's answers to the national survey's questions are derived.
type Department struct {
	Workspace, Region string
	// Met is true if the department held a meeting in the period. Without one, its answers on involving service users
	// count as missing rather than "no".
	Met bool
	// Unsaid is true if service users may have attended a session without being recorded as such, for example because
	// an attendee declared no stakeholder group.
	Unsaid bool
	// Planning counts the decisions on strategic planning by the role that service users had.
	Planning []Tally
	// Tools is true if the department involved service users through a focus group or a questionnaire.
	Tools bool
	// Engages is true if service users took part in any session.
	Engages bool
	// Areas lists the subject areas of the groups in whose sessions service users took part.
	Areas []eventv1.Area
	// Answers holds the ready-made answers of a department whose data are on another server. If it is nil, the answers
	// are derived from the fields above.
	Answers *Answers
}

// Answers holds one department's answers to the national survey's questions, as option codes. An empty code means that
// the answer is missing. This struct is written to exported files of figures.
type Answers struct {
	// Role is the median role of service users in strategic planning.
	Role string `json:"role,omitempty"`
	// Tools is "yes" if the department used a structured tool of participation, and "no" if it did not.
	Tools string `json:"tools,omitempty"`
	// Engages is "yes" if service users took part in any session, and "no" if they did not.
	Engages string `json:"engages,omitempty"`
	// Areas lists the subject areas in which service users took part.
	Areas []string `json:"areas,omitempty"`
	// TooFew is true if the role is Other only because there are too few decisions.
	TooFew bool `json:"tooFew,omitempty"`
	// Silent is true if the department had neither a session nor a decision on strategic planning in the period.
	Silent bool `json:"silent,omitempty"`
}

// answers derives the department's answers to the national survey's questions. planning summarizes the service users'
// roles in its decisions on strategic planning.
func (d Department) answers(planning Aggregate) *Answers {
	heldMeetings, decisionCount := d.Met, planning.Total()
	answers := &Answers{Silent: !heldMeetings && decisionCount == 0}

	// A department that held meetings but took no planning decisions gets the role Other. Its answer is not missing.
	hasKnownDecisions := decisionCount > planning.Missing()
	metWithoutDeciding := heldMeetings && decisionCount == 0
	if hasKnownDecisions || metWithoutDeciding {
		answers.Role, answers.TooFew = string(planning.Role), planning.TooFew
	}
	if heldMeetings || d.Tools { // Tools: it used focus groups or questionnaires
		answers.Tools = yesNo(d.Tools)
	}

	// The answer "no" to "do you engage service users?" requires a meeting, and certainty about who attended.
	isAttendanceKnown := heldMeetings && !d.Unsaid
	if d.Engages || isAttendanceKnown {
		answers.Engages = yesNo(d.Engages)
	}

	for _, area := range d.Areas {
		answers.Areas = append(answers.Areas, areaCodes[area])
	}

	return answers
}

// IsAnswer reports whether code is a valid answer option for the question item in Table 3 of the national survey.
func IsAnswer(item, code string) bool {
	return slices.ContainsFunc(table3Answers, func(p table3Answer) bool {
		return p.questionCode == item && p.answerCode == code
	})
}

// Row is a row of Table 3: one answer option of one question, with the share of departments that gave this answer.
type Row struct {
	// Item is the stable code of the question, and Option that of the answer.
	Item, Option string
	// Evidenced is the share of departments with this answer according to their event logs, among those with data for
	// the question. It is nil if event logs cannot answer the question.
	Evidenced *Share
	// Sampled is the confidence interval of the share Evidenced, as a sample from an unlimited population.
	Sampled Interval
	// Finite is the confidence interval of the share Evidenced, corrected for a finite population of departments. It is
	// nil if the population's size is unknown, as it always is for the question on subject areas.
	Finite *Interval
	// Worst holds the lowest and the highest possible share among all departments: none or all of the unobserved
	// departments may have this answer. It is nil if the number of all departments is unknown.
	Worst *Bounds
	// Missing is the number of departments whose event log has no data for the question.
	Missing int
	// Possible holds the lowest and the highest possible share among the selected departments: none or all of those
	// without data may have this answer. It is nil if Evidenced is nil.
	Possible *Bounds
	// Declared is the share of departments that gave this answer in a survey held in Tavolo, or nil.
	Declared *Share
	// Published is the corresponding row of the national survey of 2025, or nil.
	Published *PublishedRow
	// FromSurvey is the share in the event logs minus the share in the published survey, or nil if either is missing.
	// Its interval treats the two samples as independent, because the survey does not name its departments. Any overlap
	// makes the interval too wide, not too narrow.
	FromSurvey *Difference
	// Departments lists the sorted workspace ids of the departments with this answer.
	Departments []string
}

// Bounds are the lowest and the highest possible share.
type Bounds struct{ Low, High Share }

// Table is Table 3 of the national survey of 2025, recomputed from the departments' event logs.
type Table struct {
	Rows []Row
	// Roles holds the median role of each department that is counted in the table, sorted by workspace.
	Roles []Aggregate
	// Silent counts the departments with no session and no decision on strategic planning in the period.
	Silent int
	// TooFew counts the departments whose role is Other because they have too few decisions.
	TooFew int
}

// table3Answer is a possible answer in Table 3 of the published national survey.
type table3Answer struct{ questionCode, answerCode, printedText string }

// table3Answers lists all answers in Table 3 of the published national survey, in their printed order.
var table3Answers = []table3Answer{
	{"role", string(role.None), "None"}, {"role", string(role.Consultative), "Consultative"},
	{"role", string(role.Decisive), "Decisive"}, {"role", string(role.Other), "Other"},
	{"tools", "no", "No"}, {"tools", "yes", "Yes"}, {"tools", "do_not_know", "Do not know"},
	{"engages", "no", "No"}, {"engages", "yes", "Yes"}, {"engages", "do_not_know", "Do not know"},
	{"areas", "rehabilitation", "Organization of rehabilitation activities"},
	{"areas", "care_pathways", "Review of care pathways"},
	{"areas", "new_services", "Design of new services"}, {"areas", "staff_training", "Staff training"},
	{"extent", "not_at_all", "Not at all"}, {"extent", "a_little", "A little"},
	{"extent", "moderately", "Moderately"}, {"extent", "a_lot", "A lot"}, {"extent", "very_much", "Very much"},
}

// areaCodes maps a group's subject area to its answer code in Table 3.
var areaCodes = map[eventv1.Area]string{
	eventv1.Area_AREA_REHABILITATION: "rehabilitation", eventv1.Area_AREA_CARE_PATHWAYS: "care_pathways",
	eventv1.Area_AREA_NEW_SERVICES: "new_services", eventv1.Area_AREA_STAFF_TRAINING: "staff_training",
}

// Table3 recomputes Table 3 of the national survey of 2025 from the given departments' data. population is the number
// of departments in the whole territory; 0 omits the estimates for that territory. minIncluded is the minimum number of
// decisions for a median role; 0 selects the default.
func Table3(departments []Department, population, minIncluded int) (*Table, error) {
	publishedRows, err := Published(3)
	if err != nil {
		return nil, err
	}

	table := &Table{}
	workspacesByAnswer, answeredByQuestion := table.collectAnswers(departments, minIncluded)

	for _, option := range table3Answers {
		row := Row{Item: option.questionCode, Option: option.answerCode}
		isSameRow := func(p PublishedRow) bool { return p.Item == option.questionCode && p.Option == option.printedText }
		if i := slices.IndexFunc(publishedRows, isSameRow); i >= 0 {
			row.Published = &publishedRows[i]
		}

		row.Departments = workspacesByAnswer[answerKey{option.questionCode, option.answerCode}]
		slices.Sort(row.Departments)

		share := Share{Part: len(row.Departments), Whole: answeredByQuestion[option.questionCode]}
		switch option.questionCode {
		case "extent": // event logs cannot answer this question
		case "areas": // asked only of departments that engage service users
			const unknownPopulation = 0
			missing := len(departments) - answeredByQuestion["engages"]
			row.setEvidence(share, unknownPopulation, missing)
		default:
			missing := len(departments) - share.Whole
			row.setEvidence(share, population, missing)
		}

		if row.Evidenced != nil && row.Published != nil {
			if difference, ok := row.Evidenced.Minus(row.Published.Share); ok {
				row.FromSurvey = &difference
			}
		}

		table.Rows = append(table.Rows, row)
	}

	return table, nil
}

// answerKey identifies an answer in Table 3 by the codes of its question and its option.
type answerKey struct{ question, option string }

// collectAnswers determines each department's answers to the survey's questions, and fills in t.Roles, t.Silent and
// t.TooFew. It returns the workspaces that gave each answer, and the number of departments that answered each question.
func (t *Table) collectAnswers(departments []Department, minIncluded int) (map[answerKey][]string, map[string]int) {
	workspacesByAnswer, answeredByQuestion := map[answerKey][]string{}, map[string]int{}
	for _, department := range departments {
		answers := department.Answers // set only if the department's data are on another server
		if answers == nil {
			planning := OverTallies(department.Workspace, department.Planning, minIncluded)
			t.Roles = append(t.Roles, planning)
			answers = department.answers(planning)
		}

		if answers.TooFew {
			t.TooFew++
		}
		if answers.Silent {
			t.Silent++
		}

		optionByQuestion := map[string]string{"role": answers.Role, "tools": answers.Tools, "engages": answers.Engages}
		for question, option := range optionByQuestion {
			if option != "" {
				answeredByQuestion[question]++
				key := answerKey{question, option}
				workspacesByAnswer[key] = append(workspacesByAnswer[key], department.Workspace)
			}
		}
		if answers.Engages == "yes" { // only departments that engage service users are asked in which areas
			answeredByQuestion["areas"]++
			for _, area := range answers.Areas {
				key := answerKey{"areas", area}
				workspacesByAnswer[key] = append(workspacesByAnswer[key], department.Workspace)
			}
		}
	}

	slices.SortFunc(t.Roles, func(a, b Aggregate) int { return cmp.Compare(a.Key, b.Key) })
	return workspacesByAnswer, answeredByQuestion
}

// setEvidence stores the share of departments whose event logs give this row's answer, together with its uncertainty.
// missing is the number of departments without data. population is the number of all departments to which the question
// applies, or 0 if that is unknown.
func (r *Row) setEvidence(share Share, population, missing int) {
	r.Evidenced, r.Missing = &share, missing
	r.Sampled = share.Wilson() // the 95% confidence interval

	// None or all of the departments without data may have this answer.
	low, high := share.WorstCase(share.Whole + missing)
	r.Possible = &Bounds{low, high}

	if population > 0 { // the same interval and bounds for the whole population
		interval := share.WilsonOf(population)
		low, high = share.WorstCase(population)
		r.Finite, r.Worst = &interval, &Bounds{low, high}
	}
}

func yesNo(b bool) string {
	if b {
		return "yes"
	}
	return "no"
}

// Role returns the row that counts the departments with the given median role, or nil.
func (t *Table) Role(r role.Role) *Row {
	for i := range t.Rows {
		if t.Rows[i].Item == "role" && t.Rows[i].Option == string(r) {
			return &t.Rows[i]
		}
	}
	return nil
}
