package meetings

import (
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"testing"
	"time"

	"tavolo/internal/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/tavolo/node"
	. "tavolo/tests/systemtest"
)

// givenUpMinutes has a decision that was replaced before its day, and a request that was called off without an answer.
const givenUpMinutes = `format: tavolo-minutes/1
department: {id: citato, name: DSM}
initiative: {id: g, title: Gruppo, scope: strategic_planning}
session: {id: s, opened_at: 2026-01-08T16:00:00+01:00, closed_at: 2026-01-08T18:00:00+01:00}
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
          - {kind: implementation_due, due: 2026-02-01}
          - {kind: reversed, by: electorate, at: 2026-01-20T12:00:00Z, written_at: 2026-01-20T12:00:00Z}
      - id: called-off
        question: Un orto
        charter: {rule: {method: agreement}, ratification: merit}
        electorate: [{participant: u1, standing: consent}, {participant: u2, standing: consent}]
        acts:
          - {kind: sent, at: 2026-01-10T12:00:00Z}
          - {kind: called_off, at: 2026-01-15T12:00:00Z, written_at: 2026-01-15T12:00:00Z}
`

var lastColumn = regexp.MustCompile(`,[a-z_]*(\r?\n)`)

// The checksums are those of a6bd103ee, whose decisions.csv has the flag not_implemented. Never regenerate them.
func TestCitationOfGivenUpOutcomesKeepsItsChecksum(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{})
	server.ImportMinutes([]byte(givenUpMinutes))
	operator := server.Operator()

	request := &apiv1.ListFindingsRequest{Workspace: "citato", Period: &apiv1.EvidencePeriod{CaughtUp: true}}
	for _, finding := range MustCallAs[apiv1.ListFindingsResponse](operator, request).Findings {
		if finding.Code == "not_carried_out" {
			t.Errorf("got %v, want no finding about a replaced decision's day", finding)
		}
	}

	cited := "?asOf=2026-06-01T00:00:00Z&figures=5&knownAt=" + url.QueryEscape(testclock.Now().UTC().Format(time.RFC3339Nano))
	for name, want := range map[string]string{
		"decisions.csv": "177ffde21c3d206efb6c65eeb30872c6daf97b75403e349bf8aaaf500a5da31f",
		"table3.csv":    "790306653d7f04e55c3a30f474a2888f3408e01b175afb2d03cf6e6ed0e2d20c",
	} {
		file := operator.ExpectPage("/v1/workspaces/citato/export/"+name+cited, nil, http.StatusOK)
		if name == "decisions.csv" { // as the changelog says, so that the citation can still be checked
			file = lastColumn.ReplaceAllString(file, "$1")
		}
		if got := fmt.Sprintf("%x", sha256.Sum256([]byte(file))); got != want {
			t.Errorf("checksum of %s = %s, want %s:\n%s", name, got, want, file)
		}
	}
}
