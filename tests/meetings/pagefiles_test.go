package meetings

import (
	"net/http"
	"slices"
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/systemtest"
)

func TestDecisionsFileHasIdsAndReadableTotals(t *testing.T) {
	t.Parallel()

	const moreThanAPage = 51
	operator, _ := publicPlans(t, "user", 3, append([]int{10}, slices.Repeat([]int{2}, moreThanAPage-1)...)...)

	request := &apiv1.ListEvaluatedDecisionsRequest{Workspace: DSM, AsOnePage: true}
	if list := MustCallAs[apiv1.ListEvaluatedDecisionsResponse](operator, request); list.Pages != 1 || len(list.Decisions) != moreThanAPage {
		t.Errorf("got %d decisions on the first of %d pages, want all on one", len(list.Decisions), list.Pages)
	}

	byID := map[string][]string{}
	file := operator.ExpectPage(departmentPage+"/decisions.csv?lang=en&from=2026-01-01&to=2026-06-30", nil, http.StatusOK)
	for _, row := range csvRecords(t, file) {
		byID[row["decision_id"]] = []string{
			row["period_from"], row["period_to"], row["matter_code"], row["role_code"], row["n_for"], row["n_against"],
		}
	}
	for id, want := range map[string][]string{
		Orari + ":s1:d0": {"2026-01-01", "2026-06-30", "plans", "decisive", "", ""}, // unanimous totals reveal the ballots
		Orari + ":s1:d1": {"2026-01-01", "2026-06-30", "plans", "decisive", "2", "8"},
	} {
		if !slices.Equal(byID[id], want) || len(byID) != moreThanAPage {
			t.Errorf("%s, one of %d, has %q, want %q", id, len(byID), byID[id], want)
		}
	}
}
