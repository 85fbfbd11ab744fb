package decision_test

import (
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Every way to end a vote without a decision has its own reason. The close is recorded as in earlier versions.
func TestUndecided_NamesTheActualReason(t *testing.T) {
	t.Parallel()

	users := &eventv1.Quorum{Constituencies: map[string]uint32{"user": 2}}
	putOff := &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_DEFERRED}
	three := voters("u1", "u2", "p1")

	for want, facts := range map[string][]proto.Message{
		"": {charter(&eventv1.Rule{Method: majority}), open(three...), ballot("u1", yes), closedWith(adopted, 0, 1)},
		"no_quorum": {charter(&eventv1.Rule{Method: majority, Quorum: halfOfAll}),
			open(voter("u1"), voter("u2", away), voter("p1", away)),
			ballot("u1", yes), closedWith(undecided, noQuorum, 1)},
		"no_quorum_of": {charter(&eventv1.Rule{Method: majority, Quorum: users}), open(voter("u1"), voter("u2", away), voter("p1")),
			ballot("u1", yes), closedWith(undecided, noQuorum, 1)},
		"tie_deferred": {charter(&eventv1.Rule{Method: majority, Tie: deferred}), open(three...),
			ballot("u1", yes), ballot("p1", no), closedWith(undecided, tieDeferred, 1, 1)},
		"nobody_voted": {charter(&eventv1.Rule{Method: majority}), open(three...), closedWith(undecided, notAnswered)},
		"not_answered": {
			charter(&eventv1.Rule{Method: consent}), open(three...), ballot("u1", yes), closedWith(undecided, notAnswered, 1),
		},
		"holder_silent": {
			charter(&eventv1.Rule{Method: sole, Holder: "p1"}), open(three...), closedWith(undecided, notAnswered),
		},
		"put_off": {
			charter(&eventv1.Rule{Method: majority}), open(three...), ballot("u1", yes), closedWith(adopted, 0, 1), putOff,
		},
		"no_rule": {open(three...), closedWith(undecided, noRule)},
		"stated":  {open(three...), closedWith(undecided, eventv1.OutcomeReason_OUTCOME_REASON_STATED)},
		"unsaid":  {open(three...), closedWith(undecided, 0)},
	} {
		if got := given(t, facts...).State().NoDecisionReason(); got != want {
			t.Errorf("Undecided = %q, want %q", got, want)
		}
	}
}

// The quorum is reported with the current presence until the close; afterwards the count reports it.
func TestQuorumsNow_FollowPresence(t *testing.T) {
	t.Parallel()

	rule := &eventv1.Rule{Method: majority, Quorum: &eventv1.Quorum{
		Fraction: &eventv1.Fraction{Numerator: 1, Denominator: 2}, Constituencies: map[string]uint32{"user": 1},
	}}
	vote := given(t, charter(rule), open(voter("u1"), voter("p1"), voter("p2", away)))

	want := []decision.QuorumCount{{Needed: 2, Present: 2}, {Constituency: "user", Needed: 1, Present: 1}}
	if got := vote.State().QuorumsNow(); !slices.Equal(got, want) {
		t.Errorf("QuorumsNow = %v, want %v", got, want)
	}

	if got := vote.Given(closedWith(undecided, notAnswered)).State().QuorumsNow(); got != nil {
		t.Errorf("QuorumsNow after the close = %v, want nil", got)
	}
}

func TestUndecided_TotalsShowThatPeopleVoted(t *testing.T) {
	t.Parallel()

	for totals, want := range map[*eventv1.TallyReported]string{
		{Total: &eventv1.Tally{For: 1}}: "not_answered", {TookPart: []string{"u1"}}: "not_answered", {Total: &eventv1.Tally{}}: "nobody_voted",
	} {
		vote := given(t, charter(&eventv1.Rule{Method: consent}), open(voters("u1", "u2")...), totals, closedWith(undecided, notAnswered))
		if got := vote.State().NoDecisionReason(); got != want {
			t.Errorf("with the totals %v the reason is %q, want %q", totals, got, want)
		}
	}
}
