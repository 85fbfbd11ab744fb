package decision_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestRewrite_ChangedComparesRuleAndPromise(t *testing.T) {
	t.Parallel()

	byConsent := &eventv1.Rule{Method: consent}
	for name, test := range map[string]struct {
		before, after *eventv1.Charter
		want          bool
	}{
		"same rule":  {&eventv1.Charter{Rule: simple}, &eventv1.Charter{Rule: simple}, false},
		"other rule": {&eventv1.Charter{Rule: simple}, &eventv1.Charter{Rule: byConsent}, true},
		"promise added": {
			&eventv1.Charter{Rule: simple}, &eventv1.Charter{Rule: simple, PrecommittedBy: "dir"}, true,
		},
		"same rule under a promise": {
			&eventv1.Charter{Rule: simple, PrecommittedBy: "dir"}, &eventv1.Charter{Rule: simple, PrecommittedBy: "dir"}, false,
		},
		"other rule under a promise": {
			&eventv1.Charter{Rule: simple, PrecommittedBy: "dir"}, &eventv1.Charter{Rule: byConsent, PrecommittedBy: "dir"}, true,
		},
	} {
		rewrite := decision.Rewrite{Was: &decision.State{Charter: test.before}}
		if got, _ := rewrite.Changed(&decision.State{Charter: test.after}); got != test.want {
			t.Errorf("%s: Changed reports a replaced rule = %t, want %t", name, got, test.want)
		}
	}
}

func TestImportedRuleSettlesAfterTwoDays(t *testing.T) {
	t.Parallel()

	const twoDays = 48 * time.Hour
	for name, test := range map[string]struct {
		first   *eventv1.Rule
		after   time.Duration
		settled bool
	}{
		"replaced within 48 hours": {byConsent, twoDays, false},
		"replaced later":           {byConsent, twoDays + time.Second, true},
		"only the votes changed":   {simple, 2 * twoDays, false},
		"the first rule came late": {nil, 2 * twoDays, false},
	} {
		was := &decision.State{Charter: &eventv1.Charter{Rule: test.first}, RuleRecordedAt: decidertest.Now}
		s := &decision.State{Charter: &eventv1.Charter{Rule: simple}, Rewrites: []decision.Rewrite{{Was: was, At: decidertest.Now.Add(test.after)}}}
		if got, settled := s.SettledCharter(); settled != test.settled || settled && got != was.Charter {
			t.Errorf("%s: SettledCharter = %v, %t; want the first rule to count: %t", name, got, settled, test.settled)
		}
	}
}

func TestReplacedVotesAreKeptForAFinding(t *testing.T) {
	t.Parallel()

	for choice, want := range map[eventv1.Choice]int{yes: 0, abstain: 1} {
		vote := func(c eventv1.Choice) []proto.Message {
			return []proto.Message{charter(simple), open(voters("u1", "u2")...), ballot("u1", yes), ballot("u2", c), closed}
		}
		s := given(t, vote(yes)...).Given(&eventv1.DecisionCorrected{}, posed).Given(vote(choice)...).State()
		if len(s.Rewrites) != want {
			t.Errorf("a yes is corrected to %v: %d rewrites, want %d", choice, len(s.Rewrites), want)
		}
	}
}
