package report

import (
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/encoding/prototext"

	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestPlainColumnsNeverGiveZeroForUnknown(t *testing.T) {
	t.Parallel()

	for _, test := range []struct{ name, headline, want string }{
		{"no figures", ``, "n_users= n_decisions= n_plans_decisive= n_plans_done= period_from= period_to="},
		{"exact", `first_page: {} basis: {decisions: 1 users: 8}`, "n_users=8 users_is_minimum=0 n_plans_done=0"},
		{"a minimum", `first_page: {} basis: {decisions: 1 users: 8 users_incomplete: true}`, "n_users=8 users_is_minimum=1"},
		{"withheld", `first_page: {answers_withheld: true} basis: {decisions: 1}`, "n_users= users_is_minimum= n_items= n_confirmed="},
		{"no decisions", `first_page: {} basis: {users: 0}`, "n_users= n_decisions=0"},
		{
			"unknown proposers", `first_page: {proposals: {unattributed: 3}}`,
			"n_users_items= users_items_is_minimum= n_users_items_passed=",
		},
		{
			"an older file", `first_page: {rows: {matter: MATTER_PLANS parts: {kind: "decisive" decisions: 2}}}`,
			"n_plans_decisive=2 n_plans_done=",
		},
		{
			"results", `first_page: {rows: {matter: MATTER_PLANS parts: {kind: "decisive" results: {code: "overdue" decisions: 2}}}}`,
			"n_plans_overdue=2 n_plans_done=0 n_service_overdue=0",
		},
	} {
		department := overviewtext.Department{Headline: &apiv1.Headline{}}
		if err := prototext.Unmarshal([]byte(test.headline), department.Headline); err != nil {
			t.Fatalf("%s: %v", test.name, err)
		}

		columns := plainDepartment(department, nil)
		for pair := range strings.FieldsSeq(test.want) {
			heading, want, _ := strings.Cut(pair, "=")
			if got := columns.cells[slices.Index(columns.headings, heading)]; got != want {
				t.Errorf("%s: %s = %q, want %q", test.name, heading, got, want)
			}
		}
	}
}

func TestWithheldConfirmationsAreNoZeroInWords(t *testing.T) {
	t.Parallel()

	for isWithheld, want := range map[bool]string{true: "withheld", false: "0"} {
		r := report{"en", sampleTerritory()}
		headline := &apiv1.Headline{FirstPage: &apiv1.FirstPage{AnswersWithheld: isWithheld}}

		headings, cells := r.departmentInCSV(overviewtext.Department{Headline: headline})
		if got := cells[slices.Index(headings, r.Say("page/csv-confirmed"))]; got != want {
			t.Errorf("confirmed decisions with answers withheld %t = %q, want %q", isWithheld, got, want)
		}
	}
}
