package minutes_test

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/minutes"
)

// Typical old minutes: votes by name, without a voting rule.
const unruled = `format: tavolo-minutes/1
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

	for minute, want := range map[string]string{
		unruled: "decisive R13 binding_vote",
		strings.Replace(unruled, "since: 2020", "since: 2022", 1):                              "other R2 no_rule",
		strings.Replace(unruled, "      electorate", "      charter: {}\n      electorate", 1): "decisive R13 binding_vote",
		// The quorum could never have been reached.
		strings.Replace(unruled, "method: majority", "method: majority, quorum: {count: 40}", 1): "other R2 no_rule",
	} {
		f, err := minutes.Parse("m.yaml", []byte(minute))
		if err != nil {
			t.Fatal(err)
		}

		h := imported(t, f)
		if got := h.roles()["users:strict"]; got != want {
			t.Errorf("%s\nusers are %s, not %s", minute, got, want)
		}

		back, raw := rewritten(t, h.record().File(opened))
		if diff := decidertest.Differ(h.roles(), audited(t, back)); diff != "" {
			t.Errorf("%s\nroles recorded (-) and audited (+):\n%s", raw, diff)
		}

		pseudonyms := map[string]string{"u1": "u1", "u2": "u2", "p1": "p1"}
		wire, err := json.Marshal(h.record().Recorded(opened)) // as the views send it

		recorded := &minutes.Recorded{}
		if err = errors.Join(err, json.Unmarshal(wire, recorded)); err != nil {
			t.Fatal(err)
		}

		for _, again := range []*minutes.File{f, back} {
			if steps := minutes.Steps(again, recorded, pseudonyms); len(steps) != 0 {
				t.Errorf("the same file again asks for %v", steps)
			}
		}
	}
}

func TestStandingRuleLeavesTiesToAnyChair(t *testing.T) {
	t.Parallel()
	f, err := minutes.Parse("m.yaml", []byte(strings.Replace(unruled, "{participant: u2, standing: binding_vote, ballot: for}", "{participant: u2, standing: binding_vote, ballot: abstain}", 1)))
	if err != nil {
		t.Fatal(err)
	}

	if d := imported(t, f).record().Decisions[0]; d.Charter.Rule.Chair != "p1" || d.OutcomeReason.String() != "OUTCOME_REASON_TIE_CHAIR" {
		t.Errorf("%v, %v under %v", d.Outcome, d.OutcomeReason, d.Charter)
	}
}
