package decision

import (
	"testing"
	"time"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestMinutesWithSignsOfAVoteAreNoAgreement(t *testing.T) {
	t.Parallel()

	const agreement, vote = eventv1.Method_METHOD_AGREEMENT, eventv1.Method_METHOD_MAJORITY
	const group, depends = eventv1.LastWord_LAST_WORD_GROUP, eventv1.LastWord_LAST_WORD_DEPENDS
	final := &eventv1.Charter{Ratification: eventv1.Ratification_RATIFICATION_NONE}
	for name, test := range map[string]struct {
		minutes  *State
		lastWord eventv1.LastWord
		want     eventv1.Method
	}{
		"only the outcome":             {&State{}, group, agreement},
		"a ballot":                     {&State{Ballots: map[string]Ballot{"u1": {}}}, group, vote},
		"totals":                       {&State{Secret: &eventv1.TallyReported{}}, group, vote},
		"a secret vote":                {&State{Stated: &eventv1.Charter{Secret: true}}, group, vote},
		"an objection":                 {&State{Acts: []Act{{ActRecorded: &step{Kind: objectionRaised}}}}, group, vote},
		"an unknown last word":         {&State{}, depends, vote},
		"the group's stated last word": {&State{Stated: final}, depends, agreement},
		"a file's default last word":   {&State{Stated: final, statedByImport: true}, depends, vote},
		"a stated opinion":             {&State{Stated: &eventv1.Charter{OnlyAdvises: true}}, depends, agreement},
	} {
		room := Room{StandingRule: func(time.Time) *StandingRule {
			return &StandingRule{Rule: &eventv1.Rule{Method: agreement}, LastWord: test.lastWord}
		}}
		if got := test.minutes.usualRuleForMinutes(eventv1.Outcome_OUTCOME_ADOPTED, room).Rule.Method; got != test.want {
			t.Errorf("%s: %v, want %v", name, got, test.want)
		}
	}
}
