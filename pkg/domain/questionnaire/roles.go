package questionnaire

import (
	"maps"
	"slices"

	"tavolo/pkg/domain/disclosure"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The role of service users that departments declare without names, beside the one that their record proves. The
// evidenced role is added to the answers at the close, before they are separated from the respondents.

// roleOfUsers is the code of the question about the role in the survey of 2025.
const roleOfUsers = "role"

// evidencedColumn is the column of the evidenced role in the file of whole answers.
const evidencedColumn = "evidenced_role"

// evidencedRoles are the roles of the table, in the order in which more of them are omitted.
// Package role has them too, but depends on this one.
var evidencedRoles = []string{"other", "none", "consultative", "decisive"}

// roleQuestion returns the question about the role of service users, or nil.
func (s *State) roleQuestion() *Question {
	i := slices.IndexFunc(s.Questions, func(q Question) bool {
		return q.SameAs == roleOfUsers && q.Kind == eventv1.QuestionKind_QUESTION_KIND_ONE
	})
	if i < 0 {
		return nil
	}
	return &s.Questions[i]
}

// DepartmentsToCompare returns the departments on the list whose evidenced role the close needs, sorted. There are none
// unless respondents have read that it is added.
func (s *State) DepartmentsToCompare() []string {
	if !s.Terms.GetEvidencedRoles() || s.roleQuestion() == nil || !s.OfOrganisations() {
		return nil
	}

	departments := map[string]bool{}
	for _, r := range s.Outside {
		if r.Department != "" {
			departments[r.Department] = true
		}
	}

	return slices.Sorted(maps.Keys(departments))
}

// AddRoles adds to each answer the role that its department's record proves; evidenced has them by department. It
// adds none unless at least three organisations on the list have each role, and at least three or none have no role.
func (s *State) AddRoles(answers []SealedAnswers, evidenced map[string]string) {
	listedByRole, roleByRespondent, seen := map[string]int{}, map[string]string{}, map[string]bool{}
	for i, r := range s.Outside {
		role := evidenced[r.Department]
		if seen[r.Department] { // a department counts once
			role = ""
		}
		seen[r.Department] = true
		listedByRole[role]++
		roleByRespondent[OutsideID(i)] = role
	}

	for _, n := range listedByRole {
		if n < disclosure.RegionalDepartments {
			return
		}
	}

	for i := range answers {
		answers[i].Evidenced = roleByRespondent[answers[i].Respondent]
	}
}

// canShowRoles reports whether whole answers can have the evidenced role: at least three respondents have each.
func canShowRoles(rows []Row) bool {
	answered := map[string]int{}
	for _, r := range rows {
		answered[r.evidenced]++
	}

	for _, n := range answered {
		if n < disclosure.RegionalDepartments {
			return false
		}
	}

	return len(answered) > 1 || answered[""] == 0 && len(rows) > 0
}

// countRoles returns the departments by declared and evidenced role. Readers know the total of each option, and so the
// sum of what is omitted. Therefore it omits each evidenced role that exposes a department, and others until the sum
// exposes none either.
func (s *State) countRoles(rows []Row) (counts []*eventv1.RoleCount) {
	q := s.roleQuestion()
	if q == nil || !slices.ContainsFunc(rows, func(r Row) bool { return r.evidenced != "" }) {
		return nil
	}

	count := func(option string, roles ...string) (n int) {
		for _, r := range rows {
			if slices.Contains(roles, r.evidenced) && slices.Contains(r.Answers[q.Code].Options, option) {
				n++
			}
		}
		return n
	}

	tally := func(roles ...string) (answered, largest int) {
		for _, o := range q.Options {
			n := count(o.Code, roles...)
			answered, largest = answered+n, max(largest, n)
		}
		return answered, largest
	}

	exposes := func(roles ...string) bool {
		answered, largest := tally(roles...)
		return answered > 0 && (answered < disclosure.RegionalDepartments || largest >= answered-1)
	}

	omitted := []string{""} // departments without a role are in no column
	var shown []string
	for _, evidenced := range evidencedRoles {
		if exposes(evidenced) {
			omitted = append(omitted, evidenced)
		} else if answered, _ := tally(evidenced); answered > 0 {
			shown = append(shown, evidenced)
		}
	}

	for len(shown) > 0 && exposes(omitted...) {
		omitted, shown = append(omitted, shown[0]), shown[1:]
	}

	for _, evidenced := range shown {
		for _, o := range q.Options {
			counts = append(counts, &eventv1.RoleCount{
				Option: o.Code, Evidenced: evidenced, Departments: uint32(count(o.Code, evidenced)),
			})
		}
	}

	return counts
}
