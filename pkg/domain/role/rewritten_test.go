package role_test

import (
	"slices"
	"testing"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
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
