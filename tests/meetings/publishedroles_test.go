package meetings

import (
	"net/http"
	"slices"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/systemtest"
)

func TestReportGivesSingleRolesOnlyFromTheThreshold(t *testing.T) {
	t.Parallel()

	const withheld, note = ">Withheld<", "their role in each decision is withheld"
	for users, isWithheld := range map[int]bool{4: true, 5: false} {
		operator, _ := publicPlans(t, "user", users, 10, 2)
		eva, want := operator.Evaluator("Eva"), []string{"Plan 0", "!" + withheld, "!" + note, "!Not counted"}
		eva.ExpectPage(departmentPage+"/decisions", nil, http.StatusOK, want...)
		eva.ExpectPage(departmentPage+"/decisions.csv?lang=en", nil, http.StatusOK, "Plan 0", "decisive")
		eva.ExpectPage("/territory", nil, http.StatusOK, "Plan 0", "!Role withheld", "!"+note)

		if isWithheld {
			want = []string{"Plan 0", withheld, note, "!Not counted"}
		}
		for _, reader := range []*Browser{operator, eva} {
			for _, page := range []string{"/w/" + DSM + "/report", "/w/" + DSM + "/report?initiative=" + Orari, "/report"} {
				reader.ExpectPage(page, nil, http.StatusOK, want...)
			}
		}

		period := &apiv1.EvidencePeriod{ForPublication: true}
		list := MustCallAs[apiv1.ListEvaluatedDecisionsResponse](eva, &apiv1.ListEvaluatedDecisionsRequest{Workspace: DSM, Period: period})
		for _, d := range list.Decisions {
			if tellsNothing := d.Kind+d.Result == "" && d.Rule == 0 && len(d.Decision.Roles) == 0; tellsNothing != isWithheld {
				t.Errorf("with %d service users, got the decision %v, want withheld = %t", users, d, isWithheld)
			}
		}

		headlines := MustCallAs[apiv1.ListHeadlinesResponse](eva, &apiv1.ListHeadlinesRequest{Workspace: DSM, Period: period})
		if part := headlines.Headlines[0].FirstPage.Rows[0].Parts[0]; part.Decisions != 2 || (len(part.Latest) == 0) != isWithheld {
			t.Errorf("with %d service users, got the part %v, want 2 decisions, and withheld = %t", users, part, isWithheld)
		}
	}
}

func TestReportCountsTheCasesThatItWithholds(t *testing.T) {
	t.Parallel()

	operator, _ := publicPlans(t, "user", 1, 10, 10, 10, 10, 10, 10)
	operator.Evaluator("Eva").ExpectPage("/w/"+DSM+"/report", nil, http.StatusOK, "6 cases are not named")

	request := &apiv1.ListHeadlinesRequest{Workspace: DSM, NamedCases: 3, Period: &apiv1.EvidencePeriod{ForPublication: true}}
	cautions := MustCallAs[apiv1.ListHeadlinesResponse](operator, request).Headlines[0].Cautions
	if !slices.ContainsFunc(cautions, func(c *apiv1.Caution) bool {
		return c.Code == "few_users" && c.DecisionsWithheld == 6 && len(c.Decisions)+len(c.Wordings) == 0
	}) {
		t.Errorf("cautions = %v, want few_users with six withheld decisions", cautions)
	}
}
