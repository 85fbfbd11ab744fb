package questionnaires

import (
	"cmp"
	"math"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/survey2025"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// The tables of a survey of organisations as in a publication: each option with its number and its percentage of the
// question's own base. Beside them stand the published figures of 2025. Questions with several answers are sorted bars.

// SurveyTable is the table of one question.
type SurveyTable struct {
	Columns []string
	Rows    []SurveyRow
	// Estimates say, for each option, what all organisations would answer. They are a second line, never the headline.
	Estimates []string
	// EstimatesTitle introduces them.
	EstimatesTitle string
	// Named reports whether the page says who chose what.
	Named bool
}

// SurveyRow is one option. Cells are in the order of the columns, without the first. Tenths is the length of its bar.
type SurveyRow struct {
	Text   string
	Tenths int
	Cells  []string
	people int
}

// addTables adds the tables of a closed survey to its results.
func addTables(l doc.Locale, q *apiv1.QuestionnaireView, results []QuestionResult) {
	rows, _ := namedRows(q)
	tables := questionnaire.Tables(domainQuestions(q), rows)
	named := q.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED
	for i, x := range q.Questions {
		if len(x.Options) == 0 || results[i].Options == nil {
			continue
		}

		base := int(x.Answered)
		at := slices.IndexFunc(tables, func(t questionnaire.Table) bool { return t.Question == x.Code })
		if named && at >= 0 {
			t := tables[at]
			results[i].Summary = l.Say(
				"page/ask-base", "n", doc.Itoa(t.Base), "unasked", doc.Itoa(t.NotAsked), "unanswered", doc.Itoa(t.NotAnswered),
			)
		}

		results[i].Table = surveyTable(l, q, x, base)
		results[i].Table.Named = named && base > 0
		for j, o := range x.Options {
			results[i].Options[j].Count = shareWithPercent(l, uint64(o.People), uint64(base))
		}
	}
}

// completeRespondents returns how many respondents with names answered every question that they were asked.
func completeRespondents(q *apiv1.QuestionnaireView) (complete int) {
	questions := domainQuestions(q)
	for _, r := range q.Recipients {
		chosen, all := map[string][]string{}, r.Answered
		for i, x := range q.Questions {
			for _, o := range x.Options {
				if slices.Contains(o.ChosenBy, r.Respondent) {
					chosen[x.Code] = append(chosen[x.Code], o.Code)
				}
			}
			answered := len(chosen[x.Code]) > 0 || slices.Contains(x.Authors, r.Respondent)
			all = all && (answered || x.Kind == eventv1.QuestionKind_QUESTION_KIND_NOTE || !questions[i].IsAsked(chosen))
		}

		if all {
			complete++
		}
	}

	return complete
}

func surveyTable(l doc.Locale, q *apiv1.QuestionnaireView, x *apiv1.QuestionView, base int) *SurveyTable {
	t := &SurveyTable{Columns: []string{l.Say("page/ask-option"), "n", "%"}}
	if x.SameAs != "" {
		t.Columns = append(t.Columns, l.Say("page/ask-published"))
	}

	for _, o := range x.Options {
		row := SurveyRow{
			Text: OptionText(l, x.Kind, o), people: int(o.People), Tenths: questionnaire.Percent(int(o.People), base),
		}
		row.Cells = []string{doc.Itoa(row.people), formatTenths(l, row.Tenths)}

		if x.SameAs != "" {
			cell := "–"
			if f, ok := survey2025.Published(x.SameAs, o.SameAs); ok {
				cell = shareWithPercent(l, uint64(f.N), uint64(f.Base))
			}
			row.Cells = append(row.Cells, cell)
		}

		t.Rows = append(t.Rows, row)
		if estimate := estimate(l, q, x, o); estimate != "" {
			t.Estimates = append(t.Estimates, row.Text+": "+estimate)
		}
	}

	t.EstimatesTitle = l.Say("page/ask-estimate", "n", doc.Itoa(len(q.Recipients)))
	if x.Kind == eventv1.QuestionKind_QUESTION_KIND_SEVERAL {
		slices.SortStableFunc(t.Rows, func(a, b SurveyRow) int { return cmp.Compare(b.people, a.people) })
	}

	return t
}

// estimate returns which share of all organisations would choose an option, estimated by areas. It returns "" if all
// answered, if the answers have no names, and if not all were asked, because it is unknown how many would be.
func estimate(l doc.Locale, q *apiv1.QuestionnaireView, x *apiv1.QuestionView, o *apiv1.OptionResult) string {
	if q.Anonymity != eventv1.Anonymity_ANONYMITY_NAMED || x.AskedIf != "" || int(x.Answered) >= len(q.Recipients) {
		return ""
	}

	var areas []string
	for _, a := range surveyAreas.Areas {
		areas = append(areas, a.Code)
	}

	areas = append(areas, "") // without a region
	strata := make([]questionnaire.Stratum, len(areas))
	for _, r := range q.Recipients {
		s := &strata[slices.Index(areas, regionArea(r.Region))]
		s.Asked++
		chose := func(option *apiv1.OptionResult) bool { return slices.Contains(option.ChosenBy, r.Respondent) }
		if slices.ContainsFunc(x.Options, chose) {
			s.Answered++
		}
		if chose(o) {
			s.Chose++
		}
	}

	strata = slices.DeleteFunc(strata, func(s questionnaire.Stratum) bool { return s.Asked == 0 })
	share, low, high, ok := questionnaire.Estimate(strata)
	if !ok {
		return ""
	}

	percent := func(share float64) string { return formatTenths(l, int(math.Floor(share*1000+0.5))) }
	return l.Say("page/ask-estimated", "percent", percent(share), "low", percent(low), "high", percent(high))
}

// RolesCompared is the table of declared by evidenced roles, for departments that use this Tavolo.
type RolesCompared struct {
	Summary string
	SurveyTable
}

// roleQuestion returns the question about the role of users, as in the survey of 2025, or nil.
func roleQuestion(q *apiv1.QuestionnaireView) *apiv1.QuestionView {
	for _, x := range q.Questions {
		if x.SameAs == "role" {
			return x
		}
	}
	return nil
}

// comparedDepartments returns the departments whose declared role can be compared with the evidenced one.
func comparedDepartments(q *apiv1.QuestionnaireView) (workspaces []string) {
	x := roleQuestion(q)
	if x == nil || q.Phase != apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_CLOSED {
		return nil
	}

	for _, r := range q.Recipients {
		if r.Department != "" && r.Answered {
			workspaces = append(workspaces, r.Department)
		}
	}

	return workspaces
}

// yearBefore returns the period that evidenced roles are taken from.
func yearBefore(closed time.Time) *apiv1.EvidencePeriod {
	return &apiv1.EvidencePeriod{
		From: timestamppb.New(closed.AddDate(-1, 0, 0)), To: timestamppb.New(closed), CaughtUp: true,
	}
}

// releasedRoles builds the table from what the close released of answers without names, or returns nil.
func releasedRoles(l doc.Locale, q *apiv1.QuestionnaireView) *RolesCompared {
	x := roleQuestion(q)
	if x == nil || len(q.Roles) == 0 {
		return nil
	}

	t := &RolesCompared{Summary: l.Say("page/ask-compared-without-names")}
	t.Columns = []string{l.Say("page/ask-declared")}

	count := func(option, evidenced string) int {
		return slices.IndexFunc(q.Roles, func(c *eventv1.RoleCount) bool {
			return c.Option == option && c.Evidenced == evidenced
		})
	}

	for _, role := range doc.RoleOrder {
		if count(x.Options[0].Code, role) >= 0 {
			t.Columns = append(t.Columns, l.Say("page/ask-record-says", "role", l.Say("role/"+role)))
		}
	}

	for _, o := range x.Options {
		row := SurveyRow{Text: OptionText(l, x.Kind, o)}
		for _, role := range doc.RoleOrder {
			if at := count(o.Code, role); at >= 0 {
				row.Cells = append(row.Cells, doc.Itoa(q.Roles[at].Departments))
			}
		}
		t.Rows = append(t.Rows, row)
	}

	return t
}

// compareRoles builds the table. evidenced has the role of users that the record of a department proves.
func compareRoles(l doc.Locale, q *apiv1.QuestionnaireView, evidenced map[string]string) *RolesCompared {
	x, departments := roleQuestion(q), 0
	t := &RolesCompared{}
	t.Columns = []string{l.Say("page/ask-declared")}
	for _, role := range doc.RoleOrder {
		t.Columns = append(t.Columns, l.Say("page/ask-record-says", "role", l.Say("role/"+role)))
	}

	for _, o := range x.Options {
		counts := make([]int, len(doc.RoleOrder))
		for _, r := range q.Recipients {
			role := evidenced[r.Department]
			if at := slices.Index(doc.RoleOrder, role); r.Department != "" && at >= 0 &&
				slices.Contains(o.ChosenBy, r.Respondent) {
				counts[at]++
				departments++
			}
		}

		row := SurveyRow{Text: OptionText(l, x.Kind, o)}
		for _, count := range counts {
			row.Cells = append(row.Cells, doc.Itoa(count))
		}

		t.Rows = append(t.Rows, row)
	}

	if departments == 0 {
		return nil
	}

	t.Summary = l.Say("page/ask-compared", "n", doc.Itoa(departments))
	return t
}
