package decision_test

import (
	"testing"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestWhichRulesDependOnTurnout(t *testing.T) {
	t.Parallel()

	for name, test := range map[string]struct {
		rule *eventv1.Rule
		want bool
	}{
		"a simple majority":         {simple, true},
		"two thirds of the present": {&eventv1.Rule{Method: majority, Threshold: share(2, 3), Base: present}, true},
		"an absolute majority":      {&eventv1.Rule{Method: majority, Base: members}, false},
		"the same with a veto":      {&eventv1.Rule{Method: majority, Base: members, Veto: []string{"u1"}}, true},
		"a fixed number of votes":   {&eventv1.Rule{Method: majority, Threshold: votesFor(2)}, false},
		"unanimity of votes cast":   {&eventv1.Rule{Method: unanimity, Base: cast}, true},
		"unanimity of members":      {&eventv1.Rule{Method: unanimity, Base: members}, false},
	} {
		if got := decision.NewPoll(test.rule, voters("u1", "u2", "p1")).DependsOnTurnout(); got != test.want {
			t.Errorf("%s depends on the turnout: %t, want %t", name, got, test.want)
		}
	}
}

func TestOutsideDecisionIsNoRuleForAVote(t *testing.T) {
	t.Parallel()

	for method, want := range map[eventv1.Method]string{eventv1.Method_METHOD_ELSEWHERE: "decision/not-a-vote", majority: ""} {
		if err := decision.CheckRule(&eventv1.Rule{Method: method}, voters("u1", "p1")); (err == nil) != (want == "") || err != nil && decider.CodeOf(err) != want {
			t.Errorf("%v: got %v, want the code %q", method, err, want)
		}
	}
}
