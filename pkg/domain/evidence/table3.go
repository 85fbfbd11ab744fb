package evidence

import (
	"cmp"
	"slices"

	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The survey's Table 3, computed from the record of any departments, beside the published one.
//
// A department without records, or without records for an item, is missing from that item's shares. Bounds show its
// possible effect (missing.go).
//
// Each department has one answer to "what role do users have in the strategic planning of your department": the
// median role of users in its decisions on strategic planning. The table counts departments, not decisions. A
// department with fewer decisions than a median requires is Other (figures.md); their number is shown beside the
// table. The extent of participation and the declared column come from surveys of organisations (declared.go).
// Without one, these cells are empty, not zero.

// Department has the survey's answers of one department, derived from its record.
type Department struct {
	Workspace, Region string
	// Met is true if a session began in the period. Without one, the record cannot show that no tool was used or
	// that no users were engaged. Unsaid is true if users may have taken part in a session without known users,
	// because a person declared no constituency.
	Met, Unsaid bool
	// Planning counts the decisions on strategic planning by role, for one view of users.
	Planning []Tally
	// Tools is true if a focus group was held, which is a structured tool. Engages is true if users took part in a
	// session of an initiative; Areas are the areas of these initiatives.
	Tools, Engages bool
	Areas          []eventv1.Area
	// Answers are those of a department whose record is on another machine; nil derives them from the fields above.
	Answers *Answers
}

// Answers are the codes of a department's answers. An empty one is missing. Files of figures contain them.
type Answers struct {
	Role    string   `json:"role,omitempty"`
	Tools   string   `json:"tools,omitempty"`
	Engages string   `json:"engages,omitempty"`
	Areas   []string `json:"areas,omitempty"`
	// TooFew is true if the role is Other only because there are too few decisions.
	TooFew bool `json:"tooFew,omitempty"`
	// Silent is true if there is neither a session nor a decision on planning.
	Silent bool `json:"silent,omitempty"`
}

// answers derives the answers from the record. planning aggregates the decisions on planning.
func (d Department) answers(planning Aggregate) *Answers {
	answers := &Answers{Silent: !d.Met && planning.Total() == 0}

	// A department that met without decisions on planning has too few decisions.
	hasKnownDecisions := planning.Total() > planning.Missing()
	metWithoutDeciding := d.Met && planning.Total() == 0
	if hasKnownDecisions || metWithoutDeciding {
		answers.Role, answers.TooFew = string(planning.Role), planning.TooFew
	}
	if d.Met || d.Tools {
		answers.Tools = yesNo(d.Tools)
	}
	if d.Engages || (d.Met && !d.Unsaid) {
		answers.Engages = yesNo(d.Engages)
	}

	for _, area := range d.Areas {
		answers.Areas = append(answers.Areas, areaCodes[area])
	}

	return answers
}

// IsAnswer reports whether the survey has this answer to this item. Both are stable codes.
func IsAnswer(item, code string) bool {
	return slices.ContainsFunc(publishedTexts, func(p publishedText) bool { return p.item == item && p.code == code })
}

// Row is one option of one item.
type Row struct {
	// Item and Option are stable codes.
	Item, Option string
	// Evidenced is the share of departments according to the record, relative to the item's own base. It is nil if
	// the record cannot answer the item.
	Evidenced *Share
	// Sampled is the interval if these departments represent an unlimited population.
	Sampled Interval
	// Finite is the interval for a population of known size. Worst are the population's shares if none or all of the
	// other departments had this answer. Both are nil if the size is unknown, as for areas, whose base is unknown
	// for other departments.
	Finite *Interval
	Worst  *Bounds
	// Missing counts the departments whose record does not answer the item. Possible are the shares of all these
	// departments if none or all of the missing ones gave this answer, or nil if the record cannot answer the item.
	Missing  int
	Possible *Bounds
	// Declared is the share according to a survey, or nil.
	Declared *Share
	// Published is the row of the published table, or nil.
	Published *PublishedRow
	// FromSurvey is the evidenced share minus the published one, with the department as the unit, or nil if one of them
	// is missing. The departments of the survey are not named, so it treats both as independent; for departments that
	// are in both, the interval is too wide rather than too narrow.
	FromSurvey *Difference
	// Departments gave this answer, sorted.
	Departments []string
}

// Bounds are the lowest and the highest possible share.
type Bounds struct{ Low, High Share }

// Table is the survey's Table 3.
type Table struct {
	Rows []Row
	// Roles are the aggregates of the departments behind the cells, sorted by workspace.
	Roles []Aggregate
	// Silent counts the departments with neither a session nor a decision on planning in the period.
	Silent int
	// TooFew counts the departments whose role is Other because they have too few decisions.
	TooFew int
}

type publishedText struct{ item, code, printed string }

// publishedTexts maps item codes to the texts of the published table, in its order.
var publishedTexts = []publishedText{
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

var areaCodes = map[eventv1.Area]string{
	eventv1.Area_AREA_REHABILITATION: "rehabilitation", eventv1.Area_AREA_CARE_PATHWAYS: "care_pathways",
	eventv1.Area_AREA_NEW_SERVICES: "new_services", eventv1.Area_AREA_STAFF_TRAINING: "staff_training",
}

// Table3 computes the table. population is the number of all departments, or 0 to omit figures about them.
// minIncluded is the number of decisions that a median requires, 0 for the default.
func Table3(departments []Department, population, minIncluded int) (*Table, error) {
	published, err := Published(3)
	if err != nil {
		return nil, err
	}

	table := &Table{}
	workspaces, answered := table.collectAnswers(departments, minIncluded)

	for _, text := range publishedTexts {
		row := Row{Item: text.item, Option: text.code}
		isRow := func(p PublishedRow) bool { return p.Item == text.item && p.Option == text.printed }
		if i := slices.IndexFunc(published, isRow); i >= 0 {
			row.Published = &published[i]
		}

		row.Departments = workspaces[text.item+"/"+text.code]
		slices.Sort(row.Departments)

		n := len(row.Departments)
		switch text.item {
		case "extent": // comes from questionnaires only
		case "areas":
			row.setEvidence(Share{n, answered["areas"]}, 0, len(departments)-answered["engages"])
		default:
			row.setEvidence(Share{n, answered[text.item]}, population, len(departments)-answered[text.item])
		}

		if row.Evidenced != nil && row.Published != nil {
			if d, ok := row.Evidenced.Less(row.Published.Share); ok {
				row.FromSurvey = &d
			}
		}

		table.Rows = append(table.Rows, row)
	}

	return table, nil
}

// collectAnswers fills in Roles, Silent and TooFew. It returns the workspaces that gave each answer, by item/option,
// and the number of departments that answered each item.
func (t *Table) collectAnswers(departments []Department, minIncluded int) (map[string][]string, map[string]int) {
	workspaces, answered := map[string][]string{}, map[string]int{}
	for _, d := range departments {
		answers := d.Answers
		if answers == nil {
			planning := OverTallies(d.Workspace, d.Planning, minIncluded)
			t.Roles = append(t.Roles, planning)
			answers = d.answers(planning)
		}

		if answers.TooFew {
			t.TooFew++
		}
		if answers.Silent {
			t.Silent++
		}

		options := map[string]string{"role": answers.Role, "tools": answers.Tools, "engages": answers.Engages}
		for item, option := range options {
			if option != "" {
				answered[item]++
				workspaces[item+"/"+option] = append(workspaces[item+"/"+option], d.Workspace)
			}
		}
		if answers.Engages == yesNo(true) {
			answered["areas"]++
			for _, area := range answers.Areas {
				workspaces["areas/"+area] = append(workspaces["areas/"+area], d.Workspace)
			}
		}
	}

	slices.SortFunc(t.Roles, func(a, b Aggregate) int { return cmp.Compare(a.Key, b.Key) })
	return workspaces, answered
}

// setEvidence fills in the record's answer. population is the size of the item's own base, 0 if unknown.
func (r *Row) setEvidence(share Share, population, missing int) {
	r.Evidenced, r.Sampled = &share, share.Wilson()
	r.Missing = missing
	lowest, highest := share.WorstCase(share.Whole + missing)
	r.Possible = &Bounds{lowest, highest}
	if population > 0 {
		finite := share.WilsonOf(population)
		low, high := share.WorstCase(population)
		r.Finite, r.Worst = &finite, &Bounds{low, high}
	}
}

func yesNo(b bool) string {
	if b {
		return "yes"
	}
	return "no"
}

// Role returns the row of a role.
func (t *Table) Role(r role.Role) *Row {
	for i := range t.Rows {
		if t.Rows[i].Item == "role" && t.Rows[i].Option == string(r) {
			return &t.Rows[i]
		}
	}
	return nil
}
