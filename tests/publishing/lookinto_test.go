package publishing

import (
	"fmt"
	"net/http"
	"testing"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

func TestTerritoryOpensOnTheYearThatHasEnded(t *testing.T) {
	t.Parallel()

	server, thisYear := StartServer(t, node.Options{Limits: WithoutRateLimits()}), testclock.Now().Year()
	importPlanning(server, 0, 1, staffOutvoteUsers)
	evaluator := admit(server, apiv1.Grant_GRANT_READ, "dsm")
	expect := func(address string, texts ...string) string {
		t.Helper()
		return evaluator.ExpectPage(address, nil, http.StatusOK, texts...)
	}
	const wholeReport, ofJanuary, ofMarch = `href="/report?place=nation"`, "/d/piano:s%d-01-05:d", "/d/piano:s%d-03-05:d"
	expect("/territory", fmt.Sprintf("In %d (so far), the role", thisYear), wholeReport)
	expect("/w/dsm/audit/groups", "Decisive in 1", fmt.Sprint(thisYear, " (so far)"), "/w/dsm/i/piano/visit")

	importPlanning(server, 1, 3, staffOutvoteUsers)
	importPlanning(server, 2, 3, staffOutvoteUsers)
	page := expect("/territory", "<h1>Umbria</h1>", fmt.Sprintf("In %d, the role", thisYear-1), fmt.Sprintf(ofMarch, thisYear-1),
		"!"+fmt.Sprintf(ofJanuary, thisYear), "!"+fmt.Sprintf(ofMarch, thisYear-2), "/territory/decisions?matter=plans")
	report := find(t, `href="(/report[^"]*)`, page)
	expect(report, fmt.Sprintf("Umbria</span>, %d", thisYear-1))
	if other := find(t, `href="(/report[^"]*)`, expect("/territory/decisions")); other != report {
		t.Errorf("the tab Decisions leads to the report %s, want %s", other, report)
	}
	expect("/table3", "<h1>Umbria</h1>")

	expect(fmt.Sprint("/territory?period=", thisYear), fmt.Sprintf("In %d (so far), the role", thisYear), fmt.Sprintf(ofJanuary, thisYear))
	expect("/territory?period=all", `href="/report?place=nation"`)
}

func TestTerritoryTellsWhatADepartmentsReportDoes(t *testing.T) {
	t.Parallel()

	server, lastYear := StartServer(t, node.Options{Limits: WithoutRateLimits()}), testclock.Now().Year()-1
	for n := range 10 {
		importPlanning(server, 1+n%3, 1+n/3*3, staffOutvoteUsers)
	}
	importPlanning(server, 2, 2, fmt.Sprintf(
		"charter: {rule: {method: agreement}, ratification: merit}, acts: [{kind: passed_on, at: %[1]s, written_at: %[1]s}]",
		fmt.Sprint(lastYear-1, "-02-19T12:00:00Z")))
	evaluator := admit(server, apiv1.Grant_GRANT_READ, "dsm")

	const passedOn, answered = "passed on to another body", "The department answered this caution on"
	ofYears := fmt.Sprintf("wanted the opposite (a caution for %d–%d).", lastYear-2, lastYear)
	inYear := fmt.Sprintf("?from=%[1]d-01-01&to=%[1]d-12-31", lastYear)
	reports := []string{"/report" + inYear, "/report" + inYear + "&departments=dsm", "/w/dsm/report" + inYear}
	for _, address := range reports {
		evaluator.ExpectPage(address, nil, http.StatusOK, passedOn, ofYears, "!"+answered)
	}
	evaluator.ExpectPage("/territory"+inYear, nil, http.StatusOK, passedOn)
	evaluator.ExpectPage("/w/dsm/audit"+inYear, nil, http.StatusOK, ofYears)

	MustCallAs[commandv1.Receipt](server.Operator(), &commandv1.AnswerCaution{
		Workspace: "dsm", Caution: "outvoted", Text: &commandv1.Text{Form: &commandv1.Text_Clear{Clear: "We changed the rule."}},
	})
	for _, address := range reports {
		evaluator.ExpectPage(address, nil, http.StatusOK, ofYears+" "+answered)
	}
}

func TestRequestsThatWerePassedOnHideNoWaitForTheManagement(t *testing.T) {
	t.Parallel()

	server, lastYear := StartServer(t, node.Options{Limits: WithoutRateLimits()}), testclock.Now().Year()-1
	const request = "charter: {rule: {method: agreement}, ratification: merit}"
	for month := 1; month <= 4; month++ {
		importPlanning(server, 2, month, fmt.Sprintf("%s, acts: [{kind: passed_on, at: %[2]s, written_at: %[2]s}]",
			request, fmt.Sprintf("%d-%02d-19T12:00:00Z", lastYear-1, month)))
	}
	importPlanning(server, 2, 5, request+", acts: [{kind: sent}]")
	evaluator := admit(server, apiv1.Grant_GRANT_READ, "dsm")

	inYear := fmt.Sprintf("?from=%[1]d-01-01&to=%[1]d-12-31", lastYear)
	const earlier = "An earlier request has been waiting"
	for address, wait := range map[string]string{
		"/report" + inYear: earlier, "/report" + inYear + "&departments=dsm": earlier, "/w/dsm/report" + inYear: earlier,
		"/territory": "One request has had no answer",
	} {
		evaluator.ExpectPage(address, nil, http.StatusOK, "passed on to another body", wait)
	}
}
