package evidence

import (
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
// table. The extent of participation and the declared
// column come from surveys of organisations (declared.go). Without one, these cells are empty, not zero.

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
	// Answers are those of a department whose record is on another machine. Without them, they follow from the
	// fields above.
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

// answers derives the answers from the record. a aggregates the decisions on planning.
func (d Department) answers(a Aggregate) *Answers {
	x := &Answers{Silent: !d.Met && a.Total() == 0}

	// a department that met without decisions on planning has too few decisions.
	if a.Total() > a.Missing() || a.Total() == 0 && d.Met {
		x.Role, x.TooFew = string(a.Role), a.TooFew
	}
	if d.Met || d.Tools {
		x.Tools = yesNo(d.Tools)
	}
	if d.Engages || d.Met && !d.Unsaid {
		x.Engages = yesNo(d.Engages)
	}

	for _, area := range d.Areas {
		x.Areas = append(x.Areas, areaCodes[area])
	}

	return x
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
	// departments if none or all of the missing ones gave this answer, or nil if the record cannot answer the item
	// at all.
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

type publishedText struct{ item, code, words string }

// publishedTexts maps item codes to the texts of the published table, in its order.
var publishedTexts = []publishedText{
	{"role", string(role.None), "None"}, {"role", string(role.Consultative), "Consultative"}, {"role", string(role.Decisive), "Decisive"}, {"role", string(role.Other), "Other"},
	{"tools", "no", "No"}, {"tools", "yes", "Yes"}, {"tools", "do_not_know", "Do not know"},
	{"engages", "no", "No"}, {"engages", "yes", "Yes"}, {"engages", "do_not_know", "Do not know"},
	{"areas", "rehabilitation", "Organization of rehabilitation activities"}, {"areas", "care_pathways", "Review of care pathways"},
	{"areas", "new_services", "Design of new services"}, {"areas", "staff_training", "Staff training"},
	{"extent", "not_at_all", "Not at all"}, {"extent", "a_little", "A little"}, {"extent", "moderately", "Moderately"}, {"extent", "a_lot", "A lot"}, {"extent", "very_much", "Very much"},
}

var areaCodes = map[eventv1.Area]string{
	eventv1.Area_AREA_REHABILITATION: "rehabilitation", eventv1.Area_AREA_CARE_PATHWAYS: "care_pathways",
	eventv1.Area_AREA_NEW_SERVICES: "new_services", eventv1.Area_AREA_STAFF_TRAINING: "staff_training",
}

// Table3 computes the table. population is the number of all departments, or 0 to omit figures about them. least is
// the number of decisions that a median requires, 0 for the default.
func Table3(departments []Department, population, least int) (*Table, error) {
	published, err := Published(3)
	if err != nil {
		return nil, err
	}

	t, counts, known := &Table{}, map[string][]string{}, map[string]int{}
	for _, d := range departments {
		x := d.Answers
		if x == nil {
			a := OverTallies(d.Workspace, d.Planning, least)
			t.Roles, x = append(t.Roles, a), d.answers(a)
		}

		for item, option := range map[string]string{"role": x.Role, "tools": x.Tools, "engages": x.Engages} {
			if option != "" {
				known[item]++
				counts[item+"/"+option] = append(counts[item+"/"+option], d.Workspace)
			}
		}

		if x.TooFew {
			t.TooFew++
		}
		if x.Silent {
			t.Silent++
		}

		if x.Engages == yesNo(true) {
			known["areas"]++
			for _, area := range x.Areas {
				counts["areas/"+area] = append(counts["areas/"+area], d.Workspace)
			}
		}
	}

	slices.SortFunc(t.Roles, byKey)
	for _, p := range publishedTexts {
		r := Row{Item: p.item, Option: p.code}
		if i := slices.IndexFunc(published, func(x PublishedRow) bool { return x.Item == p.item && x.Option == p.words }); i >= 0 {
			r.Published = &published[i]
		}

		r.Departments = counts[p.item+"/"+p.code]
		slices.Sort(r.Departments)

		switch n := len(r.Departments); p.item {
		case "extent": // comes from questionnaires only
		case "areas":
			r.setEvidence(Share{n, known["areas"]}, 0, len(departments)-known["engages"])
		default:
			r.setEvidence(Share{n, known[p.item]}, population, len(departments)-known[p.item])
		}

		if r.Evidenced != nil && r.Published != nil {
			if d, ok := r.Evidenced.Less(r.Published.Share); ok {
				r.FromSurvey = &d
			}
		}

		t.Rows = append(t.Rows, r)
	}

	return t, nil
}

func byKey(a, b Aggregate) int {
	switch {
	case a.Key < b.Key:
		return -1
	case a.Key > b.Key:
		return 1
	}
	return 0
}

// setEvidence fills in the record's answer. population is the size of the item's own base, 0 if unknown.
func (r *Row) setEvidence(s Share, population, missing int) {
	r.Evidenced, r.Sampled, r.Missing = &s, s.Wilson(), missing
	least, most := s.WorstCase(s.Whole + missing)
	r.Possible = &Bounds{least, most}
	if population > 0 {
		finite := s.WilsonOf(population)
		low, high := s.WorstCase(population)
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
