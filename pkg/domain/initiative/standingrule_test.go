package initiative_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestRuleInForceTakesBackPlannedRules(t *testing.T) {
	t.Parallel()

	inDays := func(days int) time.Time { return decidertest.Now.AddDate(0, 0, days) }
	set := func(method eventv1.Method, days int) *eventv1.StandingRuleSet {
		return &eventv1.StandingRuleSet{
			Rule: &eventv1.Rule{Method: method}, Since: timestamppb.New(inDays(days)), LastWord: eventv1.LastWord_LAST_WORD_GROUP,
		}
	}
	const agreement, consent = eventv1.Method_METHOD_AGREEMENT, eventv1.Method_METHOD_CONSENT
	history := []proto.Message{opened, set(agreement, -100), set(consent, 30)}

	for name, test := range map[string]struct {
		days int
		want eventv1.Method
	}{
		"from today":               {0, agreement},
		"for earlier meetings":     {-200, consent},
		"from another planned day": {10, consent},
	} {
		event := set(agreement, test.days)
		event.EndsPlanned = test.want == agreement
		command := &commandv1.SetStandingRule{Rule: event.Rule, Since: event.Since, LastWord: event.LastWord}
		scenario(t).Given(history...).When(command).Then(event)

		group := scenario(t).Given(append(history, event)...).State()
		if got := group.StandingRuleAt(inDays(40)).Rule.Method; got != test.want {
			t.Errorf("after a rule %s, the rule in 40 days is %v, want %v", name, got, test.want)
		}
	}
}
