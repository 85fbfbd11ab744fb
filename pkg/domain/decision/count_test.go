package decision_test

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// board returns n equal voters and their ballots for, against and abstaining; the others are present and silent.
func board(n, inFavour, against, abstaining int) ([]*eventv1.Elector, map[string]eventv1.Choice) {
	var electors []*eventv1.Elector
	choices := map[string]eventv1.Choice{}
	for i := range n {
		id := fmt.Sprint("u", i)
		electors = append(electors, voter(id))
		switch {
		case i < inFavour:
			choices[id] = yes
		case i < inFavour+against:
			choices[id] = no
		case i < inFavour+against+abstaining:
			choices[id] = abstain
		}
	}

	return electors, choices
}

func TestThresholdsAreComparedOnWholeNumbers(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		name                string
		rule                *eventv1.Rule
		n, yes, no, abstain int
		want                eventv1.Outcome
	}{
		{name: "two thirds of 120 are 80", rule: &eventv1.Rule{Method: majority, Threshold: share(2, 3), Base: members}, n: 120, yes: 80, want: adopted},
		{name: "79 of 120 are not two thirds", rule: &eventv1.Rule{Method: majority, Threshold: share(2, 3), Base: members}, n: 120, yes: 79, no: 41, want: rejected},
		{name: "two thirds of 31 are 21", rule: &eventv1.Rule{Method: majority, Threshold: share(2, 3), Base: members}, n: 31, yes: 21, no: 10, want: adopted},
		{name: "20 of 31 are not two thirds", rule: &eventv1.Rule{Method: majority, Threshold: share(2, 3), Base: members}, n: 31, yes: 20, no: 11, want: rejected},
		{name: "more than half of 120 are 61", rule: &eventv1.Rule{Method: majority, Base: members}, n: 120, yes: 61, no: 59, want: adopted},
		{name: "half is not more than half", rule: &eventv1.Rule{Method: majority, Base: members}, n: 120, yes: 60, no: 60, want: rejected},
		{name: "at least half is enough for one half", rule: &eventv1.Rule{Method: majority, Threshold: share(1, 2), Base: members}, n: 120, yes: 60, no: 60, want: adopted},
		{name: "of votes cast, abstentions do not count", rule: simple, n: 9, yes: 2, no: 1, abstain: 6, want: adopted},
		{name: "of those present, an abstention works as a no", rule: &eventv1.Rule{Method: majority, Base: present}, n: 9, yes: 4, no: 1, abstain: 4, want: rejected},
		{name: "of those present, silence works as a no", rule: &eventv1.Rule{Method: majority, Base: present}, n: 9, yes: 4, want: rejected},
		{name: "unanimity of votes cast is not blocked by abstention", rule: &eventv1.Rule{Method: unanimity}, n: 3, yes: 2, abstain: 1, want: adopted},
		{name: "unanimity of members is", rule: &eventv1.Rule{Method: unanimity, Base: members}, n: 3, yes: 2, abstain: 1, want: rejected},
		{name: "nobody in favour is not unanimity", rule: &eventv1.Rule{Method: unanimity}, n: 3, abstain: 3, want: rejected},
		{name: "a tie leaves things as they are", rule: simple, n: 4, yes: 2, no: 2, want: rejected},
		{name: "a tie may be deferred", rule: &eventv1.Rule{Method: majority, Tie: deferred}, n: 4, yes: 2, no: 2, want: undecided},
		{name: "the chair breaks a tie in favour", rule: &eventv1.Rule{Method: majority, Tie: chair, Chair: "u0"}, n: 4, yes: 2, no: 2, want: adopted},
		{name: "the chair breaks a tie against", rule: &eventv1.Rule{Method: majority, Tie: chair, Chair: "u3"}, n: 4, yes: 2, no: 2, want: rejected},
		{name: "an abstaining chair breaks nothing", rule: &eventv1.Rule{Method: majority, Tie: chair, Chair: "u4"}, n: 5, yes: 2, no: 2, abstain: 1, want: rejected},
		{name: "silence is not consent", rule: &eventv1.Rule{Method: consent}, n: 3, yes: 2, want: undecided},
		{name: "standing aside is", rule: &eventv1.Rule{Method: consensus}, n: 3, yes: 2, abstain: 1, want: adopted},
		{name: "one objection stands", rule: &eventv1.Rule{Method: consent}, n: 3, yes: 1, no: 1, want: rejected},
		{name: "nobody answered", rule: simple, n: 3, want: undecided},
	} {
		t.Run(c.name, func(t *testing.T) {
			electors, choices := board(c.n, c.yes, c.no, c.abstain)
			p := decision.NewPoll(c.rule, electors)
			if got := p.Outcome(choiceFunc(p, choices)); got.Outcome != c.want || got.Tally != (decision.Tally{For: uint64(c.yes), Against: uint64(c.no), Abstain: uint64(c.abstain)}) {
				t.Errorf("Outcome = %v, want %v with the tally %d/%d/%d", got, c.want, c.yes, c.no, c.abstain)
			}
		})
	}
}

func TestLargeWeightsAndFractionsDoNotOverflow(t *testing.T) {
	t.Parallel()

	heavy := []*eventv1.Elector{voter("u1", weighing(1<<32)), voter("u2", weighing(1<<32)), voter("u3", weighing(1<<32))}
	const den = 1<<32 - 1
	choices := map[string]eventv1.Choice{"u1": yes, "u2": yes, "u3": no}
	for _, c := range []struct {
		num  uint32
		want eventv1.Outcome
	}{{den / 3 * 2, adopted}, {den/3*2 + 1, rejected}} {
		r := &eventv1.Rule{Method: majority, Threshold: share(c.num, den)}
		p := decision.NewPoll(r, heavy)
		if got := p.Outcome(choiceFunc(p, choices)).Outcome; got != c.want {
			t.Errorf("%d/%d of the votes: %v, want %v", c.num, uint32(den), got, c.want)
		}
		g, _ := p.Game()
		if wins := g.Players[0].Weights[0]+g.Players[1].Weights[0] >= g.Quotas[0]; wins != (c.want == adopted) {
			t.Errorf("%d/%d of the votes: the quota %d of %d does not give %v", c.num, uint32(den), g.Quotas[0], 3<<32, c.want)
		}
	}
}

// INV-10, INV-13.
func TestPollMatchesNaiveCount(t *testing.T) {
	t.Parallel()

	covered := map[string]bool{}
	decidertest.Draws(t, 40, func(t *rapid.T) {
		electors := drawElectors(t, 8, 1, 1, 2, 3, 5, 1<<32)
		varyElectors(t, electors)
		r := drawRule(t, electors)
		choices := drawBallots(t, electors)
		p := decision.NewPoll(r, electors)

		got, want := p.Outcome(choiceFunc(p, choices)), naiveCount{r, electors, choices}
		if o := want.outcome(); got.Outcome != o {
			t.Fatalf("%v\n%v\n%v\nOutcome = %v, want %v as in the naive count", r, electors, choices, got, o)
		}

		for _, part := range []struct {
			got  uint64
			what eventv1.Choice
		}{{got.Tally.For, yes}, {got.Tally.Against, no}, {got.Tally.Abstain, abstain}} {
			if weight := want.weigh(want.chose(part.what)).Num().Uint64(); weight != part.got {
				t.Fatalf("weight of %v in %v = %d, want %d", part.what, choices, part.got, weight)
			}
		}

		covered[fmt.Sprint(r.Method, got.Outcome)], covered[got.Reason.String()] = true, true
	}, func() string {
		for _, m := range yesNoMethods() {
			for _, o := range []eventv1.Outcome{adopted, rejected} {
				if !covered[fmt.Sprint(m, o)] {
					return fmt.Sprintf("no vote by %v was %v", m, o)
				}
			}
		}

		for number, name := range eventv1.OutcomeReason_name {
			if reason := eventv1.OutcomeReason(number); reason != noRule &&
				reason != eventv1.OutcomeReason_OUTCOME_REASON_CLAIMED &&
				reason != eventv1.OutcomeReason_OUTCOME_REASON_STATED && reason != eventv1.OutcomeReason_OUTCOME_REASON_TIE_LOT &&
				!covered[name] {
				return "no vote ended with " + name
			}
		}

		return ""
	})
}

// INV-13: the order of the electorate and of the rule's lists does not matter.
func TestTheOutcomeDoesNotDependOnAnyOrder(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		electors := drawElectors(t, 7, 1, 2, 3)
		varyElectors(t, electors)
		r := drawRule(t, electors)
		choices := drawBallots(t, electors)
		p := decision.NewPoll(r, electors)
		permuted := proto.CloneOf(r)
		permuted.Veto = rapid.Permutation(r.Veto).Draw(t, "veto")
		permuted.RequiresFor = rapid.Permutation(r.RequiresFor).Draw(t, "requires_for")
		permuted.Constituencies = rapid.Permutation(r.Constituencies).Draw(t, "constituencies")

		q := decision.NewPoll(permuted, rapid.Permutation(electors).Draw(t, "electors"))
		if first, second := p.Outcome(choiceFunc(p, choices)), q.Outcome(choiceFunc(q, choices)); first != second {
			t.Fatalf("Outcome in another order = %v, want %v", second, first)
		}
	})
}

func TestOutcomeOfTotalsMatchesOutcomeOfBallots(t *testing.T) {
	t.Parallel()

	counted := 0
	decidertest.Draws(t, 10, func(t *rapid.T) {
		electors := drawElectors(t, 8, 1, 2, 3)
		varyElectors(t, electors)

		for _, e := range electors {
			if e.Standing == vetoing {
				e.Standing = binding
			}
		}

		r := drawRule(t, electors)
		r.Veto, r.RequiresFor, r.MinMembersFor = nil, nil, 0
		if r.Method == sole || r.Tie == chair {
			t.Skip("the rule depends on a named person")
		}

		choices := drawBallots(t, electors)
		p := decision.NewPoll(r, electors)
		secret, open := p.OutcomeOfTotals(reportedTotals(p, choices)), p.Outcome(choiceFunc(p, choices))
		if secret != open {
			t.Fatalf("%v\n%v\n%v\nOutcomeOfTotals = %v, want %v as for open ballots", r, electors, choices, secret, open)
		}

		counted++
	}, func() string {
		if counted == 0 {
			return "nothing was counted"
		}
		return ""
	})
}

func TestTotalsOfEqualWeightsGiveHeadsInFavour(t *testing.T) {
	t.Parallel()
	electors, choices := board(5, 3, 2, 0)
	for minMembers, want := range map[uint32]eventv1.Outcome{3: adopted, 4: rejected} {
		p := decision.NewPoll(&eventv1.Rule{Method: majority, MinMembersFor: minMembers}, electors)
		if got := p.OutcomeOfTotals(reportedTotals(p, choices)); got.Outcome != want {
			t.Errorf("3 in favour with a minimum of %d: got %v, want %v", minMembers, got, want)
		}
	}
}

func TestVoteWithoutRuleHasNothingToCount(t *testing.T) {
	t.Parallel()

	voting := given(t, open(voter("u1")), ballot("u1", yes))
	if quorums, count := voting.State().QuorumsNow(), voting.Given(closed).State().Count(); quorums != nil || count != nil {
		t.Errorf("quorums %v and count %+v, want neither", quorums, count)
	}
}

func TestOnlyALeaverWhoVotedCountsAsPresent(t *testing.T) {
	t.Parallel()

	ofPresent := &eventv1.Rule{Method: majority, Base: present}
	voting := given(t, charterFor(ruleHere, ofPresent), opened(2, voters("u1", "u2", "u3", "u4")...), ballot("u1", yes), ballot("u2", yes))

	voting.Given(leftAt("u4", 3)).When(closeVoting).Then(closedWith(adopted, 0, 2))
	events, err := rules.Decide(voting.Given(ballot("u4", abstain), leftAt("u4", 3)).State(), decidertest.Command(closeVoting))
	if err != nil || events[0].GetVotingClosed().Outcome != rejected {
		t.Errorf("two of four, after one abstained and left: %v, %v; want a rejection", events, err)
	}
}

func TestOneSidesNoOutweighsAnothersTie(t *testing.T) {
	t.Parallel()

	double := &eventv1.Rule{Method: constituencies, Constituencies: []*eventv1.ConstituencyRule{{Of: []string{"user"}}, {Of: []string{"professional"}}}}
	for staff, want := range map[eventv1.Choice]bool{yes: true, no: false} {
		s := given(t, charter(double), open(voters("u1", "u2", "p1")...), ballot("u1", yes), ballot("u2", no), ballot("p1", staff), closed).State()
		if got := s.Count().Tie; got != want {
			t.Errorf("users are tied, and the staff votes %v: a tie: %t, want %t", staff, got, want)
		}
	}
}

func TestCountShowsAMinimumOfOnePerson(t *testing.T) {
	t.Parallel()

	rule := &eventv1.Rule{Method: majority, MinMembersFor: 1}
	got := given(t, charter(rule), open(voters("u1", "u2")...), ballot("u1", no), closedWith(rejected, 0, 0, 1)).State().Count().Conditions
	if d := cmp.Diff([]decision.ConditionCount{{Base: 2, Needed: 1}}, got[1:]); d != "" {
		t.Errorf("conditions beside the majority (-want +got):\n%s", d)
	}
}
