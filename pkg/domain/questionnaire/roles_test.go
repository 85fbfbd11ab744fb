package questionnaire_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/questionnaire"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// declaredSurvey is a survey of departments without names. Each letter of chosen is the option that one department declares,
// and the key is the role that its record proves, "" for an organisation without a record.
func declaredSurvey(a eventv1.Anonymity, chosen map[string]string) (
	q *questionnaire.State, answers []questionnaire.SealedAnswers, evidenced map[string]string,
) {
	q = &questionnaire.State{
		Questions: []questionnaire.Question{{Code: "q1", Kind: one, SameAs: "role", Options: []questionnaire.Option{
			{Code: "1"}, {Code: "2"},
		}}},
		Terms: &eventv1.QuestionnaireOpened{Anonymity: a, Respondents: listed, EvidencedRoles: true},
	}

	evidenced = map[string]string{}
	for _, role := range []string{"", "none", "consultative", "decisive"} {
		for option := range strings.SplitSeq(chosen[role], "") {
			r := questionnaire.Recipient{Organisation: decider.Words{Sealed: sealed}}
			if role != "" {
				r.Department = "dsm-" + strconv.Itoa(len(q.Outside))
				evidenced[r.Department] = role
			}
			answers = append(answers, questionnaire.SealedAnswers{
				Respondent: questionnaire.OutsideID(len(q.Outside)),
				Answers:    []*commandv1.SecretAnswer{{Question: "q1", Options: []string{option}}},
			})
			q.Outside = append(q.Outside, r)
		}
	}

	return q, answers, evidenced
}

// A department's declared role cannot be read from the table, nor from the difference between the table and the totals.
func TestRoles_DeclaredBesideEvidenced(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		chosen map[string]string
		want   string
	}{
		"all roles are common": {
			map[string]string{"none": "1122", "consultative": "11222"}, "none 1:2 2:2 consultative 1:2 2:3",
		},
		"two departments have a role":       {map[string]string{"none": "1122", "consultative": "12"}, ""},
		"two organisations have no record":  {map[string]string{"": "12", "none": "1122"}, ""},
		"all but one declare the same":      {map[string]string{"none": "1112", "consultative": "1122"}, ""},
		"others hide those who agree":       {map[string]string{"": "1122", "none": "111", "consultative": "1122"}, "consultative 1:2 2:2"},
		"the omitted ones would all agree":  {map[string]string{"": "111", "none": "111", "consultative": "1122"}, ""},
		"no department keeps minutes here":  {map[string]string{"": "11221"}, ""},
		"organisations without any records": {map[string]string{"": "1122", "decisive": "1122"}, "decisive 1:2 2:2"},
	} {
		q, answers, evidenced := declaredSurvey(totals, c.chosen)
		if got := q.DepartmentsToCompare(); len(got) != len(evidenced) {
			t.Errorf("%s: DepartmentsToCompare = %q, want %d", name, got, len(evidenced))
		}

		q.AddRoles(answers, evidenced)
		got, last := []string(nil), ""
		for _, r := range q.AnonymizeAnswers(answers, everyone).Roles {
			if r.Evidenced != last {
				got, last = append(got, r.Evidenced), r.Evidenced
			}
			got = append(got, r.Option+":"+strconv.Itoa(int(r.Departments)))
		}

		if text := strings.Join(got, " "); text != c.want {
			t.Errorf("%s: roles = %q, want %q", name, text, c.want)
		}
	}

	q, _, _ := declaredSurvey(totals, map[string]string{"none": "1122"})
	q.Terms.EvidencedRoles = false
	if got := q.DepartmentsToCompare(); got != nil {
		t.Errorf("DepartmentsToCompare without notice to respondents = %q, want none", got)
	}
}

// Whole answers have the evidenced role. The closing command stays the same if two departments with one role exchange
// their answers.
func TestRoles_InWholeAnswers(t *testing.T) {
	t.Parallel()

	q, answers, evidenced := declaredSurvey(anonymous, map[string]string{"none": "1122", "consultative": "122"})
	q.AddRoles(answers, evidenced)
	drawn := q.AnonymizeAnswers(answers, everyone)

	want := "evidenced_role,q1\nconsultative,1\nconsultative,2\nconsultative,2\nnone,1\nnone,1\nnone,2\nnone,2\n"
	if got := drawn.Rows.GetClear(); got != want {
		t.Errorf("file of whole answers:\n%s\nwant:\n%s", got, want)
	}

	exchanged := slices.Clone(answers)
	exchanged[0].Answers, exchanged[3].Answers = answers[3].Answers, answers[0].Answers
	if !proto.Equal(drawn, q.AnonymizeAnswers(exchanged, everyone)) {
		t.Error("an exchange of answers changes the closing command")
	}

	stillCounts := func(respondent string) bool { return respondent != questionnaire.OutsideID(5) }
	if got := q.AnonymizeAnswers(answers, stillCounts).Rows.GetClear(); strings.Contains(got, "none") {
		t.Errorf("two departments with a role answered, and the file names it:\n%s", got)
	}
}
