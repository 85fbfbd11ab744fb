package meetings

import (
	"net/http"
	"testing"

	"tavolo/cmd/tavolo/node"
	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/systemtest"
)

// silentMinutes has a decision that was replaced before its day, a request of which they state no sending, and two
// decisions that are done, of which one has its day.
const silentMinutes = `format: tavolo-minutes/1
department: {id: muto, name: DSM}
initiative: {id: g, title: Gruppo, scope: strategic_planning}
session: {id: s, opened_at: 2025-01-08T16:00:00+01:00, closed_at: 2025-01-08T18:00:00+01:00}
participants: [{id: u1, constituency: user}, {id: u2, constituency: user}]
items:
  - id: i
    title: Giardino
    decisions:
      - id: replaced
        question: Una panchina
        charter: {rule: {method: agreement}}
        electorate: [{participant: u1, standing: consent}, {participant: u2, standing: consent}]
        acts:
          - {kind: implementation_due, due: 2025-02-01}
          - {kind: reversed, by: electorate, at: 2025-01-20T12:00:00Z, written_at: 2025-01-20T12:00:00Z}
      - id: minibus
        question: Si decide di chiedere un pulmino
        charter: {rule: {method: agreement}, ratification: merit, confirm_within_days: 30}
        electorate: [{participant: u1, standing: consent}, {participant: u2, standing: consent}]
      - id: dated
        question: Un orto
        charter: {rule: {method: agreement}}
        electorate: [{participant: u1, standing: consent}, {participant: u2, standing: consent}]
        acts: [{kind: implemented, at: 2025-03-04}]
      - id: tapped
        question: Una siepe
        charter: {rule: {method: agreement}}
        electorate: [{participant: u1, standing: consent}, {participant: u2, standing: consent}]
        acts: [{kind: implemented, at: 2025-03-05T12:00:00Z, written_at: 2025-03-05T12:00:00Z}]
`

func TestReadersGetOnlyWhatTheRecordSays(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{})
	server.ImportMinutes([]byte(silentMinutes))
	operator := server.Operator()

	request := &apiv1.ListFindingsRequest{Workspace: "muto", Period: &apiv1.EvidencePeriod{CaughtUp: true}}
	for _, finding := range MustCallAs[apiv1.ListFindingsResponse](operator, request).Findings {
		if finding.Code == "not_carried_out" || finding.Code == "answer_late" || finding.Code == "request_unsent" {
			t.Errorf("got %v, want no finding about a day that binds no one", finding)
		}
	}

	for address, texts := range map[string][]string{
		"/v1/workspaces/muto/export/decisions.csv":     {"replaced", "!not_implemented"},
		"/w/muto/d/g:s:minibus":                        {"Not recorded as sent", "!Waiting for management"},
		"/w/muto/d/g:s:dated":                          {"Done on 4 March 2025"},
		"/w/muto/d/g:s:tapped":                         {"Reported as done on 5 March 2025"},
		"/w/muto/s/g:s/minutes/annex":                  {"Reported as done."},
		"/w/muto/report?from=2025-01-01&to=2025-12-31": {"not recorded as sent", "!Waiting for management", "!months"},
	} {
		operator.ExpectPage(address, nil, http.StatusOK, texts...)
	}
}
