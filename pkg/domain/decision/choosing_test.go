package decision_test

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider/decidertest"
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

// days is the command that sets a rule over three days; amongDays is the event that it produces.
func days(r *eventv1.Rule) *commandv1.WriteCharter {
	c := write(r)
	for _, id := range []string{"sat", "sun", "mon"} {
		c.Options = append(c.Options, &commandv1.Option{Id: id, Title: words})
	}
	return c
}

func amongDays(r *eventv1.Rule) *eventv1.CharterWritten {
	r = proto.CloneOf(r)
	r.Options = 3
	c := charter(r)
	for _, id := range []string{"sat", "sun", "mon"} {
		c.Options = append(c.Options, &eventv1.Option{Id: id, Title: sealed})
	}
	return c
}

// marks is a selection from alternating options and numbers.
func marks(of ...any) *eventv1.Selection {
	s := &eventv1.Selection{}
	for m := range slices.Chunk(of, 2) {
		s.Marks = append(s.Marks, &eventv1.Mark{Option: m[0].(string), Number: uint32(m[1].(int))})
	}
	return s
}

// picks is a ballot with one mark for each option.
func picks(who string, ids ...string) *eventv1.BallotCast {
	b := &eventv1.BallotCast{Participant: who, Selection: &eventv1.Selection{}}
	for _, id := range ids {
		b.Selection.Marks = append(b.Selection.Marks, &eventv1.Mark{Option: id, Number: 1})
	}
	return b
}

func casting(all ...*eventv1.BallotCast) *commandv1.CastBallots {
	return &commandv1.CastBallots{Ballots: all}
}

func TestAGroupChoosesAmongOptions(t *testing.T) {
	t.Parallel()
	rule := &eventv1.Rule{Method: approval}
	given(t).When(days(rule)).Then(amongDays(rule))
	voting := given(t, amongDays(rule), open(all("u1", "u2", "p1")...))

	// Stored in the order of the options.
	voting.When(casting(picks("u1", "sun", "sat"))).Then(picks("u1", "sat", "sun"))
	three := voting.Given(picks("u1", "sat", "sun"), picks("u2", "sat"), picks("p1", "mon"))
	three.When(end).Then(&eventv1.VotingClosed{Outcome: adopted, Winners: []string{"sat"}})
	three.Given(picks("u2", "mon")).When(end).Then(&eventv1.VotingClosed{Outcome: adopted, Winners: []string{"mon"}}) // the last ballot counts

	s := three.Given(&eventv1.VotingClosed{Outcome: adopted, Winners: []string{"sat"}}).State()
	if got := s.Chosen().Scores; !slices.Equal(got, []int64{2, 1, 1}) || !slices.Equal(s.Winners, []string{"sat"}) || s.Options[0].Title.Field != "title" {
		t.Errorf("%v approvals, %v won, %+v", got, s.Winners, s.Options)
	}
}

func TestTiedOptionsAreReportedWithoutDecision(t *testing.T) {
	t.Parallel()
	for _, tie := range []eventv1.Tie{0, deferred, eventv1.Tie_TIE_RUNOFF} {
		level := given(t, amongDays(&eventv1.Rule{Method: byOne, Tie: tie}), open(all("u1", "u2")...), picks("u1", "sat"), picks("u2", "mon"))
		level.When(end).Then(&eventv1.VotingClosed{Outcome: undecided, Reason: eventv1.OutcomeReason_OUTCOME_REASON_TIE_DEFERRED, Tied: []string{"sat", "mon"}})
	}
}

func TestNoneOfTheseRejects(t *testing.T) {
	t.Parallel()
	voting := given(t, amongDays(&eventv1.Rule{Method: byOne}), open(all("u1", "u2", "p1")...))
	voting.Given(picks("u1", "none"), picks("u2", "none"), picks("p1", "sat")).When(end).Then(&eventv1.VotingClosed{Outcome: rejected})
	voting.Given(picks("u1", "none"), picks("p1", "sat")).When(end).Then(&eventv1.VotingClosed{Outcome: rejected})
	voting.When(end).Then(&eventv1.VotingClosed{Outcome: undecided, Reason: eventv1.OutcomeReason_OUTCOME_REASON_NOT_ANSWERED})
}

func TestWinningOptionNeedsMinimumSupportAndConsent(t *testing.T) {
	t.Parallel()
	half := given(t, amongDays(&eventv1.Rule{Method: byOne, MinSupport: &eventv1.Fraction{Numerator: 1, Denominator: 2}}), open(all("u1", "u2", "u3", "p1", "p2")...))
	half.Given(picks("u1", "sat"), picks("u2", "sat"), picks("u3", "sun"), picks("p1", "mon"), picks("p2", "none")).When(end).Then(&eventv1.VotingClosed{Outcome: rejected})
	users := given(t, amongDays(&eventv1.Rule{Method: approval, Requires: []string{"user"}}), open(all("u1", "p1", "p2", "p3")...))
	users.Given(picks("u1", "sun"), picks("p1", "sat"), picks("p2", "sat"), picks("p3", "sat", "sun")).When(end).Then(&eventv1.VotingClosed{Outcome: adopted, Winners: []string{"sun"}})
}

func TestQuorumHoldsAmongOptionsToo(t *testing.T) {
	t.Parallel()
	rule := &eventv1.Rule{Method: approval, Quorum: &eventv1.Quorum{Count: 2}}
	given(t, amongDays(rule), open(who("u1"), who("u2", away)), picks("u1", "sat")).When(end).
		Then(&eventv1.VotingClosed{Outcome: undecided, Reason: eventv1.OutcomeReason_OUTCOME_REASON_NO_QUORUM})
}

func TestWinnersAreListedInWinningOrder(t *testing.T) {
	t.Parallel()
	two := given(t, amongDays(&eventv1.Rule{Method: approval, Places: 2}), open(all("u1", "u2", "p1")...))
	two.Given(picks("u1", "mon", "sun"), picks("u2", "mon", "sun"), picks("p1", "mon", "sat")).When(end).Then(&eventv1.VotingClosed{Outcome: adopted, Winners: []string{"mon", "sun"}})
}

func TestRankedSelectionIsStoredWithoutGaps(t *testing.T) {
	t.Parallel()
	voting := given(t, amongDays(&eventv1.Rule{Method: ranked}), open(all("u1", "u2", "p1")...))
	voting.When(casting(&eventv1.BallotCast{Participant: "u1", Selection: marks("mon", 7, "sat", 2, "sun", 7)})).
		Then(&eventv1.BallotCast{Participant: "u1", Selection: marks("sat", 1, "sun", 2, "mon", 2)})
	voting.When(casting(&eventv1.BallotCast{Participant: "u1", Selection: marks("none", 2, "sat", 1)})).
		Then(&eventv1.BallotCast{Participant: "u1", Selection: marks("sat", 1, "none", 2)})
}

func TestEnteredSelectionNeverReplacesAnOwnOne(t *testing.T) {
	t.Parallel()

	voting := given(t, amongDays(&eventv1.Rule{Method: approval}), open(all("u1", "p1")...))

	ask := func(actor *eventv1.Actor, b *eventv1.BallotCast) *commandv1.Command {
		return decidertest.Asked(actor, casting(b))
	}

	own, lead := &eventv1.Actor{Participant: "u1", Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}, &eventv1.Actor{Participant: "p1", Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
	written := picks("u1", "sat")
	written.EnteredBy = "p1"
	voting.When(ask(lead, picks("u1", "sat"))).Then(written)

	entered := voting.Given(decidertest.By(lead, written))
	if got := entered.Given(decidertest.By(own, picks("u1", "sat"))).State().Ballots["u1"]; got.Origin != eventv1.BallotOrigin_BALLOT_ORIGIN_CONFIRMED {
		t.Errorf("the same selection is no confirmation: %+v", got)
	}

	cast := entered.Given(decidertest.By(own, picks("u1", "sun")))
	if got := cast.State().Ballots["u1"]; got.Origin != eventv1.BallotOrigin_BALLOT_ORIGIN_OWN || !got.Refuted {
		t.Errorf("another selection is no ballot of one's own: %+v", got)
	}

	cast.When(ask(lead, picks("u1", "sat"))).Refused("decision/own-ballot")
	cast.When(decidertest.Asked(lead, &commandv1.CorrectDecision{Steps: []*commandv1.Command{decidertest.Command(pose), decidertest.Command(days(&eventv1.Rule{Method: approval})),
		decidertest.Command(openWith(all("u1", "p1")...)), decidertest.Command(casting(picks("u1", "sat")))}})).Refused("decision/own-ballot")
}

// People who take a seat before the close can vote. Cancelling the vote drops their selections.
func TestLateArrivalsChooseAndCancellationDropsSelections(t *testing.T) {
	t.Parallel()
	c := amongDays(&eventv1.Rule{Method: byOne})
	c.Charter.Electorate = &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE}
	voting := given(t, c, open(all("u1")...), picks("u1", "sat"))
	s := voting.Given(&eventv1.ElectorJoined{Elector: who("p1")}, picks("p1", "mon"))
	s.When(end).Then(&eventv1.VotingClosed{Outcome: undecided, Reason: eventv1.OutcomeReason_OUTCOME_REASON_TIE_DEFERRED, Tied: []string{"sat", "mon"}})

	if got := s.Given(&eventv1.VotingCancelled{Reason: sealed}).State(); len(got.Ballots) > 0 || got.Phase != decision.Cancelled {
		t.Errorf("a cancelled vote remembers %v", got.Ballots)
	}
}

// The holder of a proxy chooses for the member until the member votes. The facilitator cannot remove an option
// during the vote.
func TestOptionBallotsBelongToTheirVoters(t *testing.T) {
	t.Parallel()
	voting := given(t, amongDays(&eventv1.Rule{Method: byOne}), open(who("u1"), who("u2", away, proxyTo("u1")), who("p1")))
	voting.When(seated("u1", casting(picks("u1", "sat"), picks("u2", "sat")))).Then(picks("u1", "sat"), picks("u2", "sat"))
	voting.When(seated("p1", casting(picks("u2", "mon")))).Refused("decision/not-your-ballot")
	came := voting.Given(decidertest.By(&eventv1.Actor{Participant: "u2", Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}, picks("u2", "sun")))
	came.When(seated("u1", casting(picks("u2", "sat")))).Refused("decision/own-ballot")
	came.When(running(casting(picks("u2", "sat")))).Refused("decision/own-ballot")
	fewer := days(&eventv1.Rule{Method: byOne})
	fewer.Options = fewer.Options[:2]
	came.When(running(fewer)).Refused("decision/charter-frozen")
	came.When(running(&commandv1.CorrectDecision{Steps: []*commandv1.Command{decidertest.Command(pose), decidertest.Command(fewer),
		decidertest.Command(openWith(all("u1", "u2", "p1")...)), decidertest.Command(casting(picks("u2", "sat")))}})).Refused("decision/own-ballot")
}

func TestAdviceCanBeASelection(t *testing.T) {
	t.Parallel()
	voting := given(t, amongDays(&eventv1.Rule{Method: byOne}), open(who("d1"), who("u1", with(consulted))))
	advice := &eventv1.AdviceGiven{Participant: "u1", Selection: marks("sun", 1)}
	voting.When(&commandv1.GiveAdvice{Advice: []*eventv1.AdviceGiven{advice}}).Then(advice)
	voting.When(&commandv1.GiveAdvice{Advice: []*eventv1.AdviceGiven{{Participant: "u1", Advice: yes}}}).Refused("decision/choose-an-option")

	if got := voting.Given(advice).State().Advised(func(string) bool { return true }).Winners; !slices.Equal(got, []int{1}) {
		t.Errorf("advised: %v", got)
	}
}

// Old minutes list options without a rule: an option was adopted only if everyone chose it.
func TestWithoutRuleOnlyUnanimousOptionIsAdopted(t *testing.T) {
	t.Parallel()
	imports := &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}
	c := amongDays(&eventv1.Rule{})
	c.Charter = nil
	voting := given(t, c, decidertest.By(imports, open(all("u1", "u2")...)), picks("u1", "sat"))
	voting.Given(picks("u2", "sat")).When(end).Then(&eventv1.VotingClosed{Outcome: adopted, Winners: []string{"sat"}})
	voting.Given(picks("u2", "sun")).When(end).Then(&eventv1.VotingClosed{Outcome: undecided, Reason: eventv1.OutcomeReason_OUTCOME_REASON_NO_RULE})
}

func TestInvalidOptionsAndSelectionsAreRefused(t *testing.T) {
	t.Parallel()

	approve := &eventv1.Rule{Method: approval}
	given(t).When(write(approve)).Refused("decision/options-missing")
	given(t).When(days(simple)).Refused("decision/options-need-their-method")
	twice := days(approve)
	twice.Options[1].Id = "sat"
	given(t).When(twice).Refused("decision/option-id")
	untold := days(approve)
	untold.Options[1].Title = nil
	given(t).When(untold).Refused("decision/option-without-title")
	secret := days(approve)
	secret.Charter.Secret = true
	given(t).When(secret).Refused("decision/options-in-the-open")

	for _, r := range []*eventv1.Rule{{Method: approval, Chair: "u1"}, {Method: byOne, Tie: statusQuo}, {Method: ranked, Threshold: votesFor(2)}} {
		given(t).When(days(r)).Refused("decision/not-among-options")
	}

	for _, r := range []*eventv1.Rule{{Method: majority, Dots: 3}, {Method: majority, Tie: eventv1.Tie_TIE_RUNOFF}, {Method: consent, Requires: []string{"user"}}} {
		given(t).When(write(r)).Refused("decision/only-among-options")
	}

	given(t).When(days(&eventv1.Rule{Method: approval, Counting: eventv1.Counting_COUNTING_IRV})).Refused("decision/counting")
	given(t).When(days(&eventv1.Rule{Method: ranked, Places: 2, Counting: eventv1.Counting_COUNTING_SCHULZE})).Refused("decision/counting")
	given(t).When(days(&eventv1.Rule{Method: approval, MinSupport: &eventv1.Fraction{Numerator: 3, Denominator: 2}})).Refused("decision/fraction-out-of-range")
	given(t, amongDays(approve)).When(openWith(who("u1"), who("p1", with(vetoing)))).Refused("decision/no-objection-among-options")
	given(t, amongDays(&eventv1.Rule{Method: approval, Requires: []string{"family"}})).When(openWith(who("u1"))).Refused("decision/constituency-without-voters")

	voting := given(t, amongDays(approve), open(all("u1")...))
	voting.When(casting(ballot("u1", yes))).Refused("decision/choose-an-option")
	both := picks("u1", "sat")
	both.Choice = yes
	voting.When(casting(both)).Refused("decision/choice-and-selection")
	voting.When(casting(picks("u1", "tue"))).Refused("decision/option-unknown")
	voting.When(casting(picks("u1", "sat", "sat"))).Refused("decision/mark")
	voting.When(casting(picks("u1"))).Refused("decision/nothing-selected")
	voting.When(casting(picks("u1", "none", "sat"))).Refused("decision/none-and-another")
	voting.When(&commandv1.ClaimConsensus{Outcome: adopted}).Refused("decision/options-need-ballots")
	voting.When(&commandv1.ReportTally{}).Refused("decision/options-need-ballots")
	given(t, charter(simple), open(all("u1")...)).When(casting(picks("u1", "sat"))).Refused("decision/nothing-to-select")
	at := timestamppb.New(decidertest.Now.Add(-time.Hour))
	given(t, amongDays(approve), &eventv1.VotingOpened{Electors: all("u1"), ClosesAt: at}).When(casting(picks("u1", "sat"))).Refused("decision/too-late")
}
