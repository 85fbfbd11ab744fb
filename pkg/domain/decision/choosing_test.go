package decision_test

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The options are Saturday, Sunday and Monday.

const (
	byOne    = eventv1.Method_METHOD_ONE
	approval = eventv1.Method_METHOD_APPROVAL
	dots     = eventv1.Method_METHOD_DOTS
	ranked   = eventv1.Method_METHOD_RANKED
)

func writeDaysCharter(r *eventv1.Rule) *commandv1.WriteCharter {
	c := write(r)
	for _, id := range []string{"sat", "sun", "mon"} {
		c.Options = append(c.Options, &commandv1.Option{Id: id, Title: words})
	}
	return c
}

func daysCharter(r *eventv1.Rule) *eventv1.CharterWritten {
	r = proto.CloneOf(r)
	r.Options = 3
	c := charter(r)
	for _, id := range []string{"sat", "sun", "mon"} {
		c.Options = append(c.Options, &eventv1.Option{Id: id, Title: sealed})
	}
	return c
}

// marks is a selection from alternating options and numbers.
func marks(pairs ...any) *eventv1.Selection {
	s := &eventv1.Selection{}
	for m := range slices.Chunk(pairs, 2) {
		s.Marks = append(s.Marks, &eventv1.Mark{Option: m[0].(string), Number: uint32(m[1].(int))})
	}
	return s
}

func selects(who string, ids ...string) *eventv1.BallotCast {
	b := &eventv1.BallotCast{Participant: who, Selection: &eventv1.Selection{}}
	for _, id := range ids {
		b.Selection.Marks = append(b.Selection.Marks, &eventv1.Mark{Option: id, Number: 1})
	}
	return b
}

func TestAGroupChoosesAmongOptions(t *testing.T) {
	t.Parallel()
	rule := &eventv1.Rule{Method: approval}
	given(t).When(writeDaysCharter(rule)).Then(daysCharter(rule))
	voting := given(t, daysCharter(rule), open(voters("u1", "u2", "p1")...))

	// Stored in the order of the options.
	voting.When(castFor(selects("u1", "sun", "sat"))).Then(selects("u1", "sat", "sun"))
	three := voting.Given(selects("u1", "sat", "sun"), selects("u2", "sat"), selects("p1", "mon"))
	three.When(closeVoting).Then(&eventv1.VotingClosed{Outcome: adopted, Winners: []string{"sat"}})
	three.Given(selects("u2", "mon")).When(closeVoting).Then(&eventv1.VotingClosed{Outcome: adopted, Winners: []string{"mon"}}) // the last ballot counts

	s := three.Given(&eventv1.VotingClosed{Outcome: adopted, Winners: []string{"sat"}}).State()
	if got := s.OptionResult().Scores; !slices.Equal(got, []int64{2, 1, 1}) || !slices.Equal(s.Winners, []string{"sat"}) || s.Options[0].Title.Field != "title" {
		t.Errorf("got the scores %v, the winners %v and the options %+v, want [2 1 1], [sat] and titles", got, s.Winners, s.Options)
	}
}

func TestTiedOptionsAreReportedWithoutDecision(t *testing.T) {
	t.Parallel()
	for _, tie := range []eventv1.Tie{0, deferred, eventv1.Tie_TIE_RUNOFF} {
		tied := given(t, daysCharter(&eventv1.Rule{Method: byOne, Tie: tie}), open(voters("u1", "u2")...), selects("u1", "sat"), selects("u2", "mon"))
		tied.When(closeVoting).Then(&eventv1.VotingClosed{Outcome: undecided, Reason: tieDeferred, Tied: []string{"sat", "mon"}})
	}
}

func TestNoneOfTheseRejects(t *testing.T) {
	t.Parallel()
	voting := given(t, daysCharter(&eventv1.Rule{Method: byOne}), open(voters("u1", "u2", "p1")...))
	voting.Given(selects("u1", "none"), selects("u2", "none"), selects("p1", "sat")).When(closeVoting).Then(&eventv1.VotingClosed{Outcome: rejected})
	voting.Given(selects("u1", "none"), selects("p1", "sat")).When(closeVoting).Then(&eventv1.VotingClosed{Outcome: rejected})
	voting.When(closeVoting).Then(&eventv1.VotingClosed{Outcome: undecided, Reason: notAnswered})
}

func TestWinningOptionNeedsMinimumSupportAndConsent(t *testing.T) {
	t.Parallel()
	half := given(t, daysCharter(&eventv1.Rule{Method: byOne, MinSupport: &eventv1.Fraction{Numerator: 1, Denominator: 2}}), open(voters("u1", "u2", "u3", "p1", "p2")...))
	half.Given(selects("u1", "sat"), selects("u2", "sat"), selects("u3", "sun"), selects("p1", "mon"), selects("p2", "none")).When(closeVoting).Then(&eventv1.VotingClosed{Outcome: rejected})
	users := given(t, daysCharter(&eventv1.Rule{Method: approval, Requires: []string{"user"}}), open(voters("u1", "p1", "p2", "p3")...))
	users.Given(selects("u1", "sun"), selects("p1", "sat"), selects("p2", "sat"), selects("p3", "sat", "sun")).When(closeVoting).Then(&eventv1.VotingClosed{Outcome: adopted, Winners: []string{"sun"}})
}

func TestQuorumHoldsAmongOptionsToo(t *testing.T) {
	t.Parallel()
	rule := &eventv1.Rule{Method: approval, Quorum: &eventv1.Quorum{Count: 2}}
	given(t, daysCharter(rule), open(voter("u1"), voter("u2", away)), selects("u1", "sat")).When(closeVoting).
		Then(&eventv1.VotingClosed{Outcome: undecided, Reason: noQuorum})
}

func TestWinnersAreListedInWinningOrder(t *testing.T) {
	t.Parallel()
	two := given(t, daysCharter(&eventv1.Rule{Method: approval, Places: 2}), open(voters("u1", "u2", "p1")...))
	two.Given(selects("u1", "mon", "sun"), selects("u2", "mon", "sun"), selects("p1", "mon", "sat")).When(closeVoting).Then(&eventv1.VotingClosed{Outcome: adopted, Winners: []string{"mon", "sun"}})
}

func TestRankedSelectionIsStoredWithoutGaps(t *testing.T) {
	t.Parallel()
	voting := given(t, daysCharter(&eventv1.Rule{Method: ranked}), open(voters("u1", "u2", "p1")...))
	voting.When(castFor(&eventv1.BallotCast{Participant: "u1", Selection: marks("mon", 7, "sat", 2, "sun", 7)})).
		Then(&eventv1.BallotCast{Participant: "u1", Selection: marks("sat", 1, "sun", 2, "mon", 2)})
	voting.When(castFor(&eventv1.BallotCast{Participant: "u1", Selection: marks("none", 2, "sat", 1)})).
		Then(&eventv1.BallotCast{Participant: "u1", Selection: marks("sat", 1, "none", 2)})
}

func TestEnteredSelectionNeverReplacesAnOwnOne(t *testing.T) {
	t.Parallel()

	voting := given(t, daysCharter(&eventv1.Rule{Method: approval}), open(voters("u1", "p1")...))
	own := participantActor("u1")
	written := selects("u1", "sat")
	written.EnteredBy = "p1"
	voting.When(asFacilitator(castFor(selects("u1", "sat")))).Then(written)

	entered := voting.Given(decidertest.By(facilitatorActor, written))
	if got := entered.Given(decidertest.By(own, selects("u1", "sat"))).State().Ballots["u1"]; got.Origin != eventv1.BallotOrigin_BALLOT_ORIGIN_CONFIRMED {
		t.Errorf("ballot with the same selection = %+v, want it confirmed", got)
	}

	cast := entered.Given(decidertest.By(own, selects("u1", "sun")))
	if got := cast.State().Ballots["u1"]; got.Origin != eventv1.BallotOrigin_BALLOT_ORIGIN_OWN || !got.Refuted {
		t.Errorf("ballot with another selection = %+v, want an own one that refutes the entered one", got)
	}

	cast.When(asFacilitator(castFor(selects("u1", "sat")))).Refused("decision/own-ballot")
	cast.When(asFacilitator(correction(
		pose, writeDaysCharter(&eventv1.Rule{Method: approval}), openWith(voters("u1", "p1")...), castFor(selects("u1", "sat")),
	))).Refused("decision/own-ballot")
}

// People who take a seat before the close can vote. Cancelling the vote drops their selections.
func TestLateArrivalsChooseAndCancellationDropsSelections(t *testing.T) {
	t.Parallel()
	c := daysCharter(&eventv1.Rule{Method: byOne})
	c.Charter.Electorate = &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE}
	voting := given(t, c, open(voters("u1")...), selects("u1", "sat"))
	s := voting.Given(&eventv1.ElectorJoined{Elector: voter("p1")}, selects("p1", "mon"))
	s.When(closeVoting).Then(&eventv1.VotingClosed{Outcome: undecided, Reason: tieDeferred, Tied: []string{"sat", "mon"}})

	if got := s.Given(&eventv1.VotingCancelled{Reason: sealed}).State(); len(got.Ballots) > 0 || got.Phase != decision.Cancelled {
		t.Errorf("got the phase %v and the ballots %v, want a cancelled vote without ballots", got.Phase, got.Ballots)
	}
}

// The holder of a proxy chooses for the member until the member votes. The facilitator cannot remove an option
// during the vote.
func TestOptionBallotsBelongToTheirVoters(t *testing.T) {
	t.Parallel()
	voting := given(t, daysCharter(&eventv1.Rule{Method: byOne}), open(voter("u1"), voter("u2", away, proxyTo("u1")), voter("p1")))
	voting.When(asParticipant("u1", castFor(selects("u1", "sat"), selects("u2", "sat")))).Then(selects("u1", "sat"), selects("u2", "sat"))
	voting.When(asParticipant("p1", castFor(selects("u2", "mon")))).Refused("decision/not-your-ballot")
	votedInPerson := voting.Given(castBy("u2", selects("u2", "sun")))
	votedInPerson.When(asParticipant("u1", castFor(selects("u2", "sat")))).Refused("decision/own-ballot")
	votedInPerson.When(asFacilitator(castFor(selects("u2", "sat")))).Refused("decision/own-ballot")
	fewer := writeDaysCharter(&eventv1.Rule{Method: byOne})
	fewer.Options = fewer.Options[:2]
	votedInPerson.When(asFacilitator(fewer)).Refused("decision/charter-frozen")
	votedInPerson.When(asFacilitator(correction(
		pose, fewer, openWith(voters("u1", "u2", "p1")...), castFor(selects("u2", "sat")),
	))).Refused("decision/own-ballot")
}

func TestAdviceCanBeASelection(t *testing.T) {
	t.Parallel()
	voting := given(t, daysCharter(&eventv1.Rule{Method: byOne}), open(voter("d1"), voter("u1", withStanding(consulted))))
	advice := &eventv1.AdviceGiven{Participant: "u1", Selection: marks("sun", 1)}
	voting.When(&commandv1.GiveAdvice{Advice: []*eventv1.AdviceGiven{advice}}).Then(advice)
	voting.When(&commandv1.GiveAdvice{Advice: []*eventv1.AdviceGiven{{Participant: "u1", Advice: yes}}}).Refused("decision/choose-an-option")

	if got := voting.Given(advice).State().AdviceResult(func(string) bool { return true }).Winners; !slices.Equal(got, []int{1}) {
		t.Errorf("advised winners = %v, want [1]", got)
	}
}

// Old minutes list options without a rule: an option was adopted only if everyone chose it.
func TestWithoutRuleOnlyUnanimousOptionIsAdopted(t *testing.T) {
	t.Parallel()

	c := daysCharter(&eventv1.Rule{})
	c.Charter = nil
	voting := given(t, c, decidertest.By(importer, open(voters("u1", "u2")...)), selects("u1", "sat"))
	voting.Given(selects("u2", "sat")).When(closeVoting).Then(&eventv1.VotingClosed{Outcome: adopted, Winners: []string{"sat"}})
	voting.Given(selects("u2", "sun")).When(closeVoting).Then(&eventv1.VotingClosed{Outcome: undecided, Reason: noRule})
}

func TestInvalidOptionsAndSelectionsAreRefused(t *testing.T) {
	t.Parallel()

	approve := &eventv1.Rule{Method: approval}
	given(t).When(write(approve)).Refused("decision/options-missing")
	given(t).When(writeDaysCharter(simple)).Refused("decision/options-need-their-method")
	duplicateID := writeDaysCharter(approve)
	duplicateID.Options[1].Id = "sat"
	given(t).When(duplicateID).Refused("decision/option-id")
	untitled := writeDaysCharter(approve)
	untitled.Options[1].Title = nil
	given(t).When(untitled).Refused("decision/option-without-title")
	secret := writeDaysCharter(approve)
	secret.Charter.Secret = true
	given(t).When(secret).Refused("decision/options-in-the-open")

	for _, r := range []*eventv1.Rule{{Method: approval, Chair: "u1"}, {Method: byOne, Tie: statusQuo}, {Method: ranked, Threshold: votesFor(2)}} {
		given(t).When(writeDaysCharter(r)).Refused("decision/not-among-options")
	}

	for _, r := range []*eventv1.Rule{{Method: majority, Dots: 3}, {Method: majority, Counting: eventv1.Counting_COUNTING_STV},
		{Method: majority, Tie: eventv1.Tie_TIE_RUNOFF}, {Method: consent, Requires: []string{"user"}}} {
		given(t).When(write(r)).Refused("decision/only-among-options")
	}

	given(t).When(writeDaysCharter(&eventv1.Rule{Method: approval, Counting: eventv1.Counting_COUNTING_IRV})).Refused("decision/counting")
	given(t).When(writeDaysCharter(&eventv1.Rule{Method: ranked, Places: 2, Counting: eventv1.Counting_COUNTING_SCHULZE})).Refused("decision/counting")
	given(t).When(writeDaysCharter(&eventv1.Rule{Method: approval, MinSupport: &eventv1.Fraction{Numerator: 3, Denominator: 2}})).Refused("decision/fraction-out-of-range")
	given(t, daysCharter(approve)).When(openWith(voter("u1"), voter("p1", withStanding(vetoing)))).Refused("decision/no-objection-among-options")
	given(t, daysCharter(&eventv1.Rule{Method: approval, Requires: []string{"family"}})).When(openWith(voter("u1"))).Refused("decision/constituency-without-voters")

	voting := given(t, daysCharter(approve), open(voters("u1")...))
	voting.When(castFor(ballot("u1", yes))).Refused("decision/choose-an-option")
	both := selects("u1", "sat")
	both.Choice = yes
	voting.When(castFor(both)).Refused("decision/choice-and-selection")
	voting.When(castFor(selects("u1", "tue"))).Refused("decision/option-unknown")
	voting.When(castFor(selects("u1", "sat", "sat"))).Refused("decision/mark")
	voting.When(castFor(selects("u1"))).Refused("decision/nothing-selected")
	voting.When(castFor(selects("u1", "none", "sat"))).Refused("decision/none-and-another")
	voting.When(&commandv1.ClaimConsensus{Outcome: adopted}).Refused("decision/options-need-ballots")
	voting.When(&commandv1.ReportTally{}).Refused("decision/options-need-ballots")
	given(t, charter(simple), open(voters("u1")...)).When(castFor(selects("u1", "sat"))).Refused("decision/nothing-to-select")
	at := timestamppb.New(decidertest.Now.Add(-time.Hour))
	given(t, daysCharter(approve), &eventv1.VotingOpened{Electors: voters("u1"), ClosesAt: at}).When(castFor(selects("u1", "sat"))).Refused("decision/too-late")
}

func TestChoiceRefusesTermsOfAYesOrNo(t *testing.T) {
	t.Parallel()

	for _, r := range []*eventv1.Rule{
		{Threshold: share(2, 3)}, {Base: members}, {MinMembersFor: 1},
		{Veto: []string{"u1"}}, {RequiresFor: []string{"u1"}}, {Tie: chair, Chair: "u1"}, {Tie: statusQuo},
	} {
		r.Method = eventv1.Method_METHOD_APPROVAL
		given(t).When(writeDaysCharter(r)).Refused("decision/not-among-options")
	}
}
