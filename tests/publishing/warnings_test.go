package publishing

import (
	"fmt"
	"net/http"
	"testing"

	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/sampledata"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/systemtest"
)

// planningDecision writes a decision of five service users and seven professionals.
func planningDecision(charter, ofUser, ofProfessional string) string {
	var electorate string
	for i := range 12 {
		electorate += fmt.Sprintf("{participant: m%d, %s},", i, map[bool]string{true: ofUser, false: ofProfessional}[i < 5])
	}
	return fmt.Sprintf("charter: {%s}, electorate: [%s]", charter, electorate)
}

var staffOutvoteUsers = planningDecision("rule: {method: majority}",
	"standing: binding_vote, ballot: against", "standing: binding_vote, ballot: for")

func importPlanning(server *NodeServer, yearsAgo, month int, decision string) {
	server.T.Helper()

	var people string
	for i := range 12 {
		people += fmt.Sprintf("{id: m%d, constituency: %s},", i, map[bool]string{true: "user", false: "professional"}[i < 5])
	}
	server.ImportMinutes(fmt.Appendf(nil, `format: tavolo-minutes/1
department: {id: dsm, name: DSM, region: Umbria}
initiative: {id: piano, title: Piano, scope: strategic_planning, stage: design}
session: {id: s%[1]s, kind: meeting, opened_at: %[1]sT16:00:00Z, closed_at: %[1]sT18:00:00Z}
participants: [%[2]s]
items: [{id: i%[1]s, title: Punto, decision: {id: d, question: Si chiude, %[3]s}}]
`, fmt.Sprintf("%d-%02d-05", testclock.Now().Year()-yearsAgo, month), people, decision))
}

func TestPagesWarnOfLostVotesButNotOfFollowedAdvice(t *testing.T) {
	t.Parallel()

	const outvoted, withoutGroup = "Regularly outvoted", "Decisions taken without the group"
	heard := func(followed string) string {
		return planningDecision("rule: {method: elsewhere}, followed: "+followed, "standing: consulted", "standing: consulted")
	}
	server := StartServer(t, node.Options{AllowLoopback: true, Limits: WithoutRateLimits()})
	for n := range 10 {
		importPlanning(server, 1+n%3, 1+n/3*3, staffOutvoteUsers)
	}
	for _, month := range []int{2, 3, 5, 6, 8} {
		importPlanning(server, 1, month, heard("yes"))
	}

	own := regionServer{server, []string{"dsm"}, admit(server, apiv1.Grant_GRANT_READ, "dsm")}
	own.evaluator.ExpectPage("/w/dsm/audit", nil, http.StatusOK, "lost more than two thirds")
	own.evaluator.ExpectPage("/v1/workspaces/dsm/export/cautions.csv", nil, http.StatusOK, "outvoted", "decided_alone")
	pages := []string{"/w/dsm/audit/decisions", "/w/dsm/report", "/territory", "/territory/decisions", "/report"}
	for _, page := range pages {
		own.evaluator.ExpectPage(page, nil, http.StatusOK, outvoted, "!"+withoutGroup)
	}

	groups := sampledata.Year{Calendar: testclock.Now().Year() - 1, Departments: 1, Decisions: 3, Seed: 1, Roles: sampledata.Survey}.Make()
	capital := startRegionServer(t, groups, []string{groups[0].Workspace})
	ExpectTexts(t, "signed file", sendByHand(t, own, capital)[0], "outvoted", "decided_alone")
	capital.evaluator.ExpectPage("/territory", nil, http.StatusOK, outvoted, "!"+withoutGroup)

	importPlanning(server, 1, 9, heard("no"))
	for _, page := range pages {
		own.evaluator.ExpectPage(page, nil, http.StatusOK, withoutGroup)
	}
}
