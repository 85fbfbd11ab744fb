package decision_test

import (
	"testing"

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
