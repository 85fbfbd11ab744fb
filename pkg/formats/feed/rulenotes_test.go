package feed_test

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/formats/feed"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestLinesHaveTheNotesOnTheRule(t *testing.T) {
	t.Parallel()

	for want, rule := range map[string]*feedv1.DecisionRule{
		"The rule gives the vote to: Professionals. The others give advice.": {
			VotingConstituencies: []string{"professional"}, OthersAdvise: true,
		},
		"Someone has a veto: their no stops the proposal.": {Notes: []feedv1.RuleNote{feedv1.RuleNote_RULE_NOTE_VETO}},
		"One person decides.":                              {Method: eventv1.Method_METHOD_SOLE},
	} {
		if got := strings.Join(feed.Lines("en", &feedv1.Entry{Rule: rule}), "\n"); !strings.Contains(got, want) {
			t.Errorf("Lines = %q, want them to contain %q", got, want)
		}
	}
}

func TestRuleInWords_HasAVetoWithoutItsSide(t *testing.T) {
	t.Parallel()

	rule := &feedv1.DecisionRule{
		Method: eventv1.Method_METHOD_UNANIMITY, NamesVeto: true, NamesRequired: true,
		VotingConstituencies: []string{"professional"}, Notes: []feedv1.RuleNote{feedv1.RuleNote_RULE_NOTE_VETO},
	}

	const want = "Unanimity. Right of veto: the people whom the rule names. " +
		"It needs a vote in favour from: the people whom the rule names."
	if diff := cmp.Diff(want, feed.RuleInWords(rule)["en"]); diff != "" {
		t.Errorf("RuleInWords (-want +got):\n%s", diff)
	}
}
