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
// planning of your department" is the median role in its row of plans (firstpage.go). A department whose row is empty
// is missing from that question. One with too few decisions for a median has the role Other (docs/rules/figures.md),
// and the number of such departments is shown with the table.
//
// If a department has no data for a question, it is left out of that question's shares, and bounds show how much this
// could matter (missing.go). The extent of participation and the column Declared come from surveys of organisations
// (declared.go). Without such a survey, these cells are empty rather than zero.

// Department holds facts about how one department involves service users. They answer the national survey's questions.
type Department struct {
	Workspace string
	// Met is true if the department held a meeting in the period. If it held none, the question whether it involves
	// service users is left unanswered rather than answered with "no".
	Met bool
	// Unsaid is true if it is unknown whether service users attended some session, for example because an attendee did
	// not say which stakeholder group they belong to.
	Unsaid bool
	// Planning says how often service users had each role in the decisions on the department's plans.
	Planning []role.Tally
	// PlansWord is the word of its row of plans. If it is empty, the answer is neither unconfirmed nor questioned.
	PlansWord RowWord
	// Tools is true if the department used a tool for involving service users: a focus group or a questionnaire.
	Tools bool
	// Engages is true if service users took part in any session.
	Engages bool
	// Areas lists the subject areas of the groups in whose sessions service users took part.
	Areas []eventv1.Area
	// AreaUnknown is true if IsAreaUnknown holds for one of these groups.
	AreaUnknown bool
	// Answers holds the department's answers to the national survey if another server has already computed them. If it
	// is nil, the answers are derived from the fields above.
	Answers *Answers
}

// Answers holds one department's answers to the national survey's questions, as option codes. An empty code means that
// the answer is missing. This struct is written to exported files of figures.
type Answers struct {
	// Role answers "what role do service users have in strategic planning?". It is their median over the decisions.
	Role string `json:"role,omitempty"`
	// Tools answers "do you use tools such as focus groups to involve service users?" with "yes" or "no".
	Tools string `json:"tools,omitempty"`
	// Engages answers "do you engage service users?". It is "yes" if they took part in any session, or else "no".
	Engages string `json:"engages,omitempty"`
	// Areas lists the subject areas in which service users took part.
	Areas []string `json:"areas,omitempty"`
	// TooFew is true if the question on the users' role is answered with "other" only for lack of enough decisions.
	TooFew bool `json:"tooFew,omitempty"`
	// Silent is true if the department was inactive in the period: it had no session and no planning decision.
	Silent bool `json:"silent,omitempty"`
}

func (d Department) answers(planning Aggregate) *Answers {
	heldAnyMeeting, decisionCount := d.Met, planning.Total()
	answers := &Answers{Silent: !heldAnyMeeting && decisionCount == 0}

	if decisionCount > planning.Missing() { // for some decision it is known who took part
		answers.Role, answers.TooFew = string(planning.Role), planning.TooFew
	}
	if heldAnyMeeting || d.Tools {
		answers.Tools = yesNo(d.Tools)
	}

	// Answer "do you engage service users?" with "no" only if there was a meeting and its attendance is known.
	canAnswerNo := heldAnyMeeting && !d.Unsaid
	if d.Engages || canAnswerNo {
		answers.Engages = yesNo(d.Engages)
	}

	for _, area := range d.Areas {
		answers.Areas = append(answers.Areas, areaCodes[area])
	}

	return answers
}

// IsAnswer reports whether an answer is valid for a question in Table 3 of the national survey of 2025.
func IsAnswer(questionCode, answerCode string) bool {
	return slices.ContainsFunc(table3Answers, func(p table3Answer) bool {
		return p.questionCode == questionCode && p.answerCode == answerCode
	})
}

// Row is a row of Table 3: one answer option of one question, with the share of departments that gave this answer.
type Row struct {
	// Item identifies the survey question by its stable code, and Option identifies the answer.
	Item, Option string
	// Evidenced is the measured share: how many departments' event logs show this answer. Departments without data for
	// the question are left out. It is nil if event logs cannot answer the question.
	Evidenced *Share
	// IsMinimum is true if further departments may have this answer. Evidenced then has no intervals.
	IsMinimum bool
	// Sampled is the confidence interval of the measured share, if the departments are a sample of an infinite
	// population.
	Sampled Interval
	// Finite is the confidence interval of the measured share, with the finite population correction. It is nil if the
	// population's size is unknown, as it always is for the question on subject areas.
	Finite *Interval
	// Worst holds worst-case bounds for the share among all departments. Low assumes that no unobserved department has
	// this answer, and High that all do. It is nil if the number of all departments is unknown.
	Worst *Bounds
	// Missing is the number of departments whose event log has no data for the question.
	Missing int
	// Possible holds worst-case bounds for the share among the selected departments. Low assumes that no department
	// without data has this answer, and High that all do. It is nil if event logs cannot answer the question.
	Possible *Bounds
	// Declared is the self-reported share: how many departments gave this answer in a survey held in Tavolo. It can be
	// nil.
	Declared *Share
	// Published is the corresponding row of the national survey of 2025, or nil.
	Published *PublishedRow
	// FromSurvey is the distance from the published survey: the share in the event logs minus the survey's share. It is
	// nil if either is missing. Its interval treats the two samples as independent, because the survey does not name
	// its departments. Any overlap makes the interval too wide, not too narrow.
	FromSurvey *Difference
	// Departments lists the sorted workspace ids of the departments with this answer.
	Departments []string
	// NotConfirmed and Questioned count some of these departments, and none twice. Only the question on the role has them.
	NotConfirmed, Questioned int
}

// Bounds are the lowest and the highest possible share.
type Bounds struct{ Low, High Share }

// Table shows how departments involve service users. It is Table 3 of the national survey of 2025, recomputed from the
// departments' event logs.
type Table struct {
	Rows []Row
	// Roles holds a statistical summary of the service users' role for each counted department, sorted by workspace.
	Roles []Aggregate
	// Silent counts the inactive departments, which had no session and no decision on plans in the period.
	Silent int
	// TooFew counts the departments that have too few decisions for a median role. They are listed under "other".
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

// areaCodes maps a group's subject area to its answer code in the national survey of 2025.
var areaCodes = map[eventv1.Area]string{
	eventv1.Area_AREA_REHABILITATION: "rehabilitation", eventv1.Area_AREA_CARE_PATHWAYS: "care_pathways",
	eventv1.Area_AREA_NEW_SERVICES: "new_services", eventv1.Area_AREA_STAFF_TRAINING: "staff_training",
}

// MinDepartmentsToCompare is the fewest departments whose answers Table3 compares with the survey.
const MinDepartmentsToCompare = 3

// Table3 recomputes Table 3 of the national survey of 2025, on how departments involve service users. It compares the
// given departments' data with the published numbers. population is the number of departments in the whole territory; 0
// omits the estimates for it. minIncluded is the minimum number of decisions for a median role; 0 selects the default.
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

		if option.questionCode == "role" {
			row.countDoubts(departments)
		}

		share := Share{Part: len(row.Departments), Whole: answeredByQuestion[option.questionCode]}
		switch option.questionCode {
		case "extent": // event logs cannot answer this question
		case "tools":
			row.setMinimum(len(departments))
		case "areas": // asked only of departments that engage service users
			const unknownPopulation = 0
			unknown := row.countUnknownAreas(departments)
			withoutDataCount := len(departments) - answeredByQuestion["engages"] + unknown
			share.Whole -= unknown
			row.setEvidence(share, unknownPopulation, withoutDataCount)
		default:
			withoutDataCount := len(departments) - share.Whole
			row.setEvidence(share, population, withoutDataCount)
		}

		if row.Evidenced != nil && !row.IsMinimum && row.Published != nil && row.Evidenced.Whole >= MinDepartmentsToCompare {
			if difference, ok := row.Evidenced.Minus(row.Published.Share); ok {
				row.FromSurvey = &difference
			}
		}

		table.Rows = append(table.Rows, row)
	}

	return table, nil
}

// answerKey identifies an answer in the national survey of 2025 by the codes of its question and its option.
type answerKey struct{ question, option string }

// collectAnswers determines each department's answers to the national survey of 2025. It returns the workspaces that
// gave each answer, and the number of departments that answered each question. It also stores in t each department's
// role summary, and counts the departments that were inactive (Silent) or had too few decisions.
func (t *Table) collectAnswers(departments []Department, minIncluded int) (map[answerKey][]string, map[string]int) {
	workspacesByAnswer, answeredByQuestion := map[answerKey][]string{}, map[string]int{}
	for _, department := range departments {
		answers := department.Answers
		if answers == nil {
			roleSummary := OverTallies(department.Workspace, department.Planning, minIncluded)
			t.Roles = append(t.Roles, roleSummary)
			answers = department.answers(roleSummary)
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

// countUnknownAreas counts the departments that engage service users, and may or may not do so in the row's area.
func (r *Row) countUnknownAreas(departments []Department) (count int) {
	for _, d := range departments {
		if _, isInRow := slices.BinarySearch(r.Departments, d.Workspace); !isInRow && d.engagesInUnknownArea() {
			count++
		}
	}
	return count
}

// IsAreaUnknown reports whether a group states neither an area nor that it plans for the whole department.
func IsAreaUnknown(scope eventv1.Scope, area eventv1.Area) bool {
	return area == eventv1.Area_AREA_UNSPECIFIED && scope != eventv1.Scope_SCOPE_STRATEGIC_PLANNING
}

func (d Department) engagesInUnknownArea() bool {
	if d.Answers != nil {
		return d.Answers.Engages == "yes" && len(d.Answers.Areas) == 0
	}
	return d.Engages && (d.AreaUnknown || len(d.Areas) == 0)
}

// Answerable reports whether any department's record answers the row. Only a person can answer "do not know".
func (r *Row) Answerable() bool {
	return r.Evidenced != nil && r.Evidenced.Whole > 0 && r.Option != "do_not_know"
}

func (r *Row) countDoubts(departments []Department) {
	for _, d := range departments {
		switch _, isInRow := slices.BinarySearch(r.Departments, d.Workspace); {
		case !isInRow, d.PlansWord == "":
		case d.PlansWord == WordQuestioned:
			r.Questioned++
		case r.Option == string(role.Decisive) && d.PlansWord != WordDecisive:
			r.NotConfirmed++
		}
	}
}

// setMinimum answers a question to which no record can say no, because a focus group may be held outside Tavolo.
func (r *Row) setMinimum(departments int) {
	if r.Option != "yes" || len(r.Departments) == 0 {
		r.Departments = nil
		return
	}
	r.Evidenced, r.IsMinimum = &Share{Part: len(r.Departments), Whole: departments}, true
}

// setEvidence stores in the row the share that was measured from the departments' event logs, with its confidence
// intervals and worst-case bounds. missing is the number of departments without data. population is the number of all
// departments to which the question applies, or 0 if that is unknown.
func (r *Row) setEvidence(share Share, population, missing int) {
	r.Evidenced, r.Missing = &share, missing
	r.Sampled = share.Wilson()

	// The minimum assumes that no department without data has this answer, and the maximum that all do.
	minShare, maxShare := share.WorstCase(share.Whole + missing)
	r.Possible = &Bounds{minShare, maxShare}

	if population > 0 {
		interval := share.WilsonOf(population)
		minShare, maxShare = share.WorstCase(population)
		r.Finite, r.Worst = &interval, &Bounds{minShare, maxShare}
	}
}

func yesNo(b bool) string {
	if b {
		return "yes"
	}
	return "no"
}
