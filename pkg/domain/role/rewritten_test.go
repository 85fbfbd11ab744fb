package role_test

import (
	"slices"
	"testing"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// rewrittenCase returns a vote whose terms were replaced long after they had been recorded.
func rewrittenCase(t *testing.T, first, last, electorate string) *role.Case {
	t.Helper()

	was := caseIn(t, "u1 u2 p1 p2", decisionYAML(first, electorate, "")).Decision
	was.RuleRecordedAt = was.ClosedAt
	c := caseIn(t, "u1 u2 p1 p2", decisionYAML(last, electorate, ""))
	c.Decision.Rewrites = []decision.Rewrite{{Was: was, At: recordedAt}}
	return c
}

func TestReplacedRuleRaisesNoRole(t *testing.T) {
	t.Parallel()

	const onMerits, advises = majority + ", ratification: merit", majority + ", only_advises: true"
	const withQuorum = "rule: {method: majority, quorum: {count: 3}}"
	electorate := vote("for", "u1", "p1") + entry("u2", "binding_vote", "present: false")
	for name, test := range map[string]struct{ first, last, want string }{
		"the last word is dropped":    {onMerits, majority, "u1 consultative needs_ratification rule_rewritten"},
		"the last word is added":      {majority, onMerits, "u1 consultative needs_ratification rule_rewritten"},
		"an equal role has the later": {onMerits, advises, "u1 consultative advice_given rule_rewritten"},
		"a missed quorum is dropped":  {withQuorum, onMerits, "u1 other no_decision rule_rewritten"},
		"a quorum hides no absence":   {majority, withQuorum, "u2 none absent entitled_absent rule_rewritten"},
		"the same rule again":         {majority, majority, "u1 decisive binding_vote"},
	} {
		checkVerdicts(t, name, rewrittenCase(t, test.first, test.last, electorate), test.want)
	}
}

func TestVersionIsTheEarliestWithTheseRoles(t *testing.T) {
	t.Parallel()

	both := vote("for", "u1", "p1")
	oneAway := both + entry("p2", "binding_vote", "present: false")
	withTerms := func(terms, electorate string) *role.Case {
		return caseIn(t, "u1 u2 p1", decisionYAML(terms, electorate, ""))
	}
	withTurn := func(c *role.Case) *role.Case {
		c.Turns = []item.Turn{{By: "u2"}}
		return c
	}
	after := func(terms, act string, steps ...eventv1.FollowUpStep) *role.Case {
		ledger := record(t, parseMinutes(t, meetingYAML("u1 p1 dir", decisionYAML(terms, both, acts(act+", by: dir")))))
		for _, step := range steps {
			ledger.mustExecute(&commandv1.RecordFollowUp{Workspace: "dsm", Decision: d1, Step: step})
		}
		return ledger.caseAt(recordedAt)
	}
	const done, accepted = eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE, eventv1.FollowUpStep_FOLLOW_UP_STEP_YES
	const onMerits, withQuorum = majority + ", ratification: merit", "rule: {method: majority, quorum: {count: 3}}"

	for name, test := range map[string]struct {
		c    *role.Case
		want string
	}{
		"a vote":                           {withTerms(majority, both), "roles/1"},
		"a reversal that stands":           {after(majority, "kind: reversed"), "roles/1"},
		"work that was late and done":      {after(majority, "kind: implementation_explained", done), "roles/1"},
		"a request refused, then granted":  {after(onMerits, "kind: final_act, same_as_outcome: false", accepted), "roles/1"},
		"a request blocked, then done":     {after(onMerits, "kind: final_act, same_as_outcome: true}\n  - {kind: implementation_refused", done), "roles/1"},
		"a replaced rule":                  {rewrittenCase(t, onMerits, majority, both), "roles/2"},
		"a turn in a round":                {withTurn(withTerms(majority, both)), "roles/3"},
		"a turn under the first rule only": {withTurn(rewrittenCase(t, majority, withQuorum, oneAway)), "roles/3"},
		"a group that only advises":        {withTerms(majority+", only_advises: true", both), "roles/3"},
		"an agreement":                     {withTerms("rule: {method: agreement}", entry("u1", "consent", "")), "roles/3"},
		"done in spite of a reversal":      {after(majority, "kind: reversed", done), "roles/4"},
		"done in spite of a refusal":       {after(majority, "kind: implementation_refused", done), "roles/4"},
	} {
		if got := test.c.Version(); got != test.want {
			t.Errorf("%s: version %s, want %s", name, got, test.want)
		}
	}
}

func TestEvidenceCitesWhatDecidedTheRole(t *testing.T) {
	t.Parallel()

	ballots := entry("u1", "binding_vote", "ballot: for") + entry("u2", "informed", "") + vote("for", "p1")
	c := caseIn(t, "u1 u2 p1 dir", decisionYAML(majority, ballots,
		acts("kind: implementation_due, due: 2026-04-01", "kind: reversed, by: dir, at: 2026-03-20T09:00:00+01:00")))
	c.Turns = []item.Turn{{By: "u2", Seq: 900}, {By: "p1", Seq: 901}}
	d := c.Decision
	terms, due, reversal := []uint64{d.CharterSeq, d.OpenedSeq, d.ClosedSeq}, d.Acts[0].Seq, d.Acts[1].Seq

	for who, more := range map[string][]uint64{"u1": {d.Ballots["u1"].Seq, due, reversal}, "u2": {due, 900}} {
		want := slices.Compact(slices.Sorted(slices.Values(slices.Concat(terms, more))))
		if got, _ := role.JudgeOf(c, who); !slices.Equal(got.Evidence, want) {
			t.Errorf("the evidence of %s is %v, want %v", who, got.Evidence, want)
		}
	}
}
