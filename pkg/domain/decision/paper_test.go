package decision_test

import (
	"testing"

	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestPaperCodesRequireASecretVote(t *testing.T) {
	t.Parallel()

	give := func(who ...string) *commandv1.GivePaperCodes { return &commandv1.GivePaperCodes{Participants: who} }
	u1, u2 := &eventv1.PaperCodeGiven{Participant: "u1"}, &eventv1.PaperCodeGiven{Participant: "u2"}

	ready := given(t, &eventv1.CharterWritten{Charter: boxed(simple)})
	ready.When(give("u1", "u2")).Then(u1, u2) // for printing before the meeting
	ready.When(give("u1", "u1")).Refused("decision/elector-twice")
	ready.When(give("nobody")).Refused("decision/not-enrolled")
	ready.When(give()).Refused("decision/no-ballot")
	given(t, secretCharter(simple)).When(give("u1")).Refused("decision/no-box") // the ballots are counted elsewhere

	open := secretVote(t, eleven, u1)
	open.When(give("u1")).Then(u1) // a replacement for a lost code
	open.When(&commandv1.TakeBackPaperCodes{Participants: []string{"u1", "u2"}}).Then(&eventv1.PaperCodeTakenBack{Participant: "u1"})
	secretVote(t, eleven[:6]).When(give(eleven[7])).Refused("decision/not-in-electorate")
	open.Given(&eventv1.VotingClosed{Outcome: eventv1.Outcome_OUTCOME_REJECTED, Box: &eventv1.BoxOpened{}}).When(give("u1")).Refused("decision/not-open")
}

func TestPaperCodeEndsWithItsVoteOrWithdrawal(t *testing.T) {
	t.Parallel()

	code := &eventv1.PaperCodeGiven{Participant: "u1"}
	for name, test := range map[string]struct {
		vote    decidertest.Scenario[decision.State]
		isValid bool
	}{
		"before the opening": {given(t, &eventv1.CharterWritten{Charter: boxed(simple)}, code), true},
		"during the vote":    {secretVote(t, eleven, code), true},
		"taken back":         {secretVote(t, eleven, code, &eventv1.PaperCodeTakenBack{Participant: "u1"}), false},
		"after the close":    {secretVote(t, eleven, code, &eventv1.VotingClosed{Box: &eventv1.BoxOpened{}}), false},
	} {
		if got := test.vote.State().PaperCodeOf("u1") > 0; got != test.isValid {
			t.Errorf("%s: the code is valid: %t, want %t", name, got, test.isValid)
		}
	}

	adviser := &eventv1.VotingOpened{Electors: []*eventv1.Elector{voter("u1", withStanding(consulted))}, Box: box}
	given(t, &eventv1.CharterWritten{Charter: boxed(simple)}, adviser).
		When(&commandv1.GivePaperCodes{Participants: []string{"u1"}}).Refused("decision/no-vote")
}
