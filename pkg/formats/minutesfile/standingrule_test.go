package minutesfile_test

import (
	"slices"
	"strings"
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/formats/minutesfile"
	eventv1 "tavolo/proto/tavolo/event/v1"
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
		f, err := minutesfile.Parse("m.yaml", []byte(text))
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
	f, err := minutesfile.Parse("m.yaml", []byte(strings.Replace(minutesWithoutRule, "{participant: u2, standing: binding_vote, ballot: for}", "{participant: u2, standing: binding_vote, ballot: abstain}", 1)))
	if err != nil {
		t.Fatal(err)
	}

	if d := importFile(t, f).snapshot().Decisions[0]; d.Charter.Rule.Chair != "p1" || d.OutcomeReason.String() != "OUTCOME_REASON_TIE_CHAIR" {
		t.Errorf("decision = %v, %v under %v; want a tie decided by the chair p1", d.Outcome, d.OutcomeReason, d.Charter)
	}
}

func TestExportKeepsTheRuleThatEachDecisionUsed(t *testing.T) {
	t.Parallel()

	f, err := minutesfile.Parse("m.yaml", []byte(minutesWithoutRule))
	if err != nil {
		t.Fatal(err)
	}

	consentRule := &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}
	for name, c := range map[string]struct {
		change func(r *minutesfile.Record)
		want   []minutesfile.Method
	}{
		"a second decision used a newer standing rule": {func(r *minutesfile.Record) {
			second := r.Decisions[0].Clone()
			second.Charter = &eventv1.Charter{Rule: consentRule, StandingRule: true}
			second.StandingSince = timestamppb.New(r.Session.OpenedAt)
			r.Decisions = append(r.Decisions, minutesfile.DecisionRecord{ID: "csm:s1:d2", State: second})
			r.Initiative.StandingRules = append(r.Initiative.StandingRules,
				initiative.StandingRule{Rule: consentRule, Since: r.Session.OpenedAt})
		}, []minutesfile.Method{"majority", "consent"}},
		"the standing rule was replaced after the vote": {func(r *minutesfile.Record) {
			r.Initiative.StandingRules[0].Rule = consentRule
		}, []minutesfile.Method{"majority"}},
	} {
		record := importFile(t, f).snapshot()
		c.change(record)

		exported := record.File(decrypt)
		var got []minutesfile.Method
		for _, d := range exported.Items[0].Decisions {
			if d.Charter != nil && d.Charter.Rule != nil {
				got = append(got, d.Charter.Rule.Method)
			} else {
				got = append(got, exported.Initiative.StandingRule.Rule.Method)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: exported methods = %v, want %v", name, got, c.want)
		}
	}
}
