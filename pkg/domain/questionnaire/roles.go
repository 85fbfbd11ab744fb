package questionnaire

import (
	"maps"
	"slices"

	"tavolo/pkg/domain/disclosure"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// In an anonymous survey of departments, this file compares the role of service users that each department declares
// with the "evidenced" role that its event log shows. The evidenced role is attached to the answers at the close, just
// before they are separated from the respondents.

// roleQuestionCode is the code of the question about the role of service users in the national survey of 2025.
const roleQuestionCode = "role"

// evidencedRoleColumn is the heading of a column in the table of survey responses. The column shows the role that
// service users have in each responding department, as evidenced by the department's event log.
const evidencedRoleColumn = "evidenced_role"

// serviceUserRoles lists the roles that service users can have in a department's decisions. If counts must be hidden
// for privacy, the first roles are hidden first. The values copy constants of package role, to avoid an import cycle.
var serviceUserRoles = []string{"other", "none", "consultative", "decisive"}

// roleQuestion returns the single-choice question "What role do service users have in strategic planning?", or nil if
// the questionnaire does not ask it. The question comes from the national survey, and its field SameAs holds its code
// there.
func (s *State) roleQuestion() *Question {
	i := slices.IndexFunc(s.Questions, func(q Question) bool {
		return q.SameAs == roleQuestionCode && q.Kind == eventv1.QuestionKind_QUESTION_KIND_ONE
	})
	if i < 0 {
		return nil
	}
	return &s.Questions[i]
}

// DepartmentsToCompare returns the sorted workspace ids of the surveyed departments. When the questionnaire closes,
// their answers about the role of service users are compared with their event logs. It returns nil unless the
// respondents were told of this comparison in advance.
func (s *State) DepartmentsToCompare() []string {
	if !s.Terms.GetEvidencedRoles() || s.roleQuestion() == nil || !s.OfOrganisations() {
		return nil
	}

	departments := map[string]bool{}
	for _, organisation := range s.Outside {
		if organisation.Department != "" {
			departments[organisation.Department] = true
		}
	}

	return slices.Sorted(maps.Keys(departments))
}

// AddRoles labels each surveyed department's answers with the role that service users have in that department,
// according to its event log.
//
// A rare role would identify the respondent. So no answers are labelled if any role, including "" for unknown, applies
// to only one or two recipients of the survey.
func (s *State) AddRoles(answers []SealedAnswers, roleByDepartment map[string]string) {
	recipientsByRole, roleByRespondent := map[string]int{}, map[string]string{}
	seenDepartments := map[string]bool{}
	for i, recipient := range s.Outside {
		role := roleByDepartment[recipient.Department]
		if seenDepartments[recipient.Department] { // a department that is listed twice gets its role only once
			role = ""
		}
		seenDepartments[recipient.Department] = true
		recipientsByRole[role]++
		roleByRespondent[OutsideID(i)] = role
	}

	if hasRareRole(recipientsByRole) {
		return
	}
	for i := range answers {
		answers[i].Evidenced = roleByRespondent[answers[i].Respondent]
	}
}

// minDepartments is the smallest count of departments that may be published. A smaller count could identify them.
const minDepartments = disclosure.RegionalDepartments

func hasRareRole(departmentsByRole map[string]int) bool {
	for _, count := range departmentsByRole {
		if count < minDepartments {
			return true
		}
	}
	return false
}

// canShowRoles reports whether a table with one row per responding department may show the role that service users have
// in each department. At least one row must have a role, and no role may be so rare that it identifies a department.
func canShowRoles(rows []Row) bool {
	countByRole := map[string]int{}
	for _, row := range rows {
		countByRole[row.serviceUserRole]++
	}

	return countByRole[""] < len(rows) && !hasRareRole(countByRole)
}

// countRoles cross-tabulates two views of the role, such as "consultative", that service users have in a department's
// decisions. One view is the department's own answer. The other is computed from its event log (the "evidenced" role).
// It returns the number of departments for each combination. It omits a computed role whose counts would reveal a
// department's answer.
func (s *State) countRoles(rows []Row) (counts []*eventv1.RoleCount) {
	question := s.roleQuestion()
	hasRole := func(r Row) bool { return r.serviceUserRole != "" }
	if question == nil || !slices.ContainsFunc(rows, hasRole) {
		return nil
	}

	omittedRoles := []string{""} // "" stands for an unknown role, which is never shown
	var shownRoles []string
	for _, role := range serviceUserRoles {
		roleTally := question.tallyForRoles(rows, role)
		if roleTally.exposesDepartment() {
			omittedRoles = append(omittedRoles, role)
		} else if roleTally.respondents > 0 {
			shownRoles = append(shownRoles, role)
		}
	}

	// Readers can compute the sum of the omitted counts from the totals, so omit more roles until that sum is safe too.
	for len(shownRoles) > 0 && question.tallyForRoles(rows, omittedRoles...).exposesDepartment() {
		omittedRoles = append(omittedRoles, shownRoles[0])
		shownRoles = shownRoles[1:]
	}

	for _, role := range shownRoles {
		tallied := question.tallyForRoles(rows, role)
		for _, o := range question.Options {
			counts = append(counts, &eventv1.RoleCount{Option: o.Code, Evidenced: role, Departments: tallied.byOption[o.Code]})
		}
	}

	return counts
}

func (q *Question) tallyForRoles(rows []Row, roles ...string) tally {
	t := tally{byOption: map[string]uint32{}}
	for _, row := range rows {
		for _, option := range q.Options {
			choseOption := slices.Contains(row.Answers[q.Code].Options, option.Code)
			if choseOption && slices.Contains(roles, row.serviceUserRole) {
				t.byOption[option.Code]++
				t.respondents++
			}
		}
	}
	return t
}

// exposesDepartment reports whether a tally of departments' answers could reveal the answer of one department. It could
// if few departments answered, or if all of them or all but one chose the same option.
func (t tally) exposesDepartment() bool {
	if t.respondents == 0 {
		return false
	}
	largestCount := slices.Max(slices.Collect(maps.Values(t.byOption)))
	return t.respondents < minDepartments || disclosure.AlmostAll(largestCount, t.respondents)
}
