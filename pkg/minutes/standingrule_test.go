package minutes_test

import (
	"strings"
	"testing"

	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/minutes"
)

// Typical old minutes: votes by name, without a voting rule.
const minutesWithoutRule = `format: tavolo-minutes/1
department: {id: dsm}
initiative: {id: csm, standing_rule: {source: "Statuto, art. 7", since: 2020-01-01, rule: {method: majority, tie: chair}}}
session: {id: s1, opened_at: 2021-03-04T10:00:00+01:00}
participants:
  - {id: u1, constituency: user}
  - {id: u2, constituency: user}
  - {id: p1, constituency: professional, appointed: [chair]}
items:
  - id: i1
    decision:
      id: d1
      electorate:
        - {participant: u1, standing: binding_vote, ballot: for}
        - {participant: u2, standing: binding_vote, ballot: for}
        - {participant: p1, standing: binding_vote, ballot: against}
`

func TestStandingRuleAppliesToOldMinutesWithoutRule(t *testing.T) {
	t.Parallel()

	for text, want := range map[string]string{
		minutesWithoutRule: "decisive R13 binding_vote",
		strings.Replace(minutesWithoutRule, "since: 2020", "since: 2022", 1):                              "other R2 no_rule",
		strings.Replace(minutesWithoutRule, "      electorate", "      charter: {}\n      electorate", 1): "decisive R13 binding_vote",
		// The quorum could never have been reached.
		strings.Replace(minutesWithoutRule, "method: majority", "method: majority, quorum: {count: 40}", 1): "other R2 no_rule",
	} {
		f, err := minutes.Parse("m.yaml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}

		record := importFile(t, f)
		if got := record.roles()["users:strict"]; got != want {
			t.Errorf("%s\nrole of the users = %s, want %s", text, got, want)
		}

		exported, raw := writeAndParse(t, record.snapshot().File(decrypt))
		if diff := decidertest.Differ(record.roles(), rolesAfterImport(t, exported)); diff != "" {
			t.Errorf("%s\nroles after import (-want +got):\n%s", raw, diff)
		}

		checkNoSteps(t, "the same file", f, record.recorded())
		checkNoSteps(t, "the export", exported, record.recorded())
	}
}

func TestStandingRuleLeavesTiesToAnyChair(t *testing.T) {
	t.Parallel()
	f, err := minutes.Parse("m.yaml", []byte(strings.Replace(minutesWithoutRule, "{participant: u2, standing: binding_vote, ballot: for}", "{participant: u2, standing: binding_vote, ballot: abstain}", 1)))
	if err != nil {
		t.Fatal(err)
	}

	if d := importFile(t, f).snapshot().Decisions[0]; d.Charter.Rule.Chair != "p1" || d.OutcomeReason.String() != "OUTCOME_REASON_TIE_CHAIR" {
		t.Errorf("decision = %v, %v under %v; want a tie decided by the chair p1", d.Outcome, d.OutcomeReason, d.Charter)
	}
}
