package decision_test

import (
	"fmt"
	"slices"
	"strconv"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"
	"pgregory.net/rapid"

	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	box       = &eventv1.Box{Id: "b1", Key: []byte("key")}
	allTotals = eventv1.Telling_TELLING_TOTALS
	large     = eventv1.Telling_TELLING_LARGE_MAJORITY
	outcome   = eventv1.Telling_TELLING_OUTCOME
)

// boxed is the charter of a secret vote held here.
func boxed(r *eventv1.Rule) *eventv1.Charter {
	return &eventv1.Charter{Rule: r, Secret: true, Boxed: true}
}

// eleven are the voters: six users and five professionals.
var eleven = []string{"p1", "p2", "p3", "p4", "p5", "u1", "u2", "u3", "u4", "u5", "u6"}

// inSecret is an open secret vote of these people.
func inSecret(t *testing.T, among []string, more ...proto.Message) decidertest.Scenario[decision.State] {
	return given(t, &eventv1.CharterWritten{Charter: boxed(simple)}, &eventv1.VotingOpened{Electors: all(among...), Box: box}).Given(more...)
}

// opening is the command that the ballots service sends once the key is on disk.
func opening(electors ...*eventv1.Elector) *commandv1.Command {
	cmd := decidertest.Command(openWith(electors...))
	cmd.Box = &commandv1.BoxWork{Box: box}
	return cmd
}

// counting closes the vote with the given ballots from the box.
func counting(s decidertest.Scenario[decision.State], ballots ...decision.SecretBallot) *commandv1.Command {
	cmd := decidertest.Command(&commandv1.CloseVoting{})
	cmd.Box = &commandv1.BoxWork{Drawn: s.State().Draw(ballots)}
	return cmd
}

// secret returns one ballot for each choice, cast by the people in order.
func secret(among []string, choices ...eventv1.Choice) (ballots []decision.SecretBallot) {
	for i, c := range choices {
		ballots = append(ballots, decision.SecretBallot{Participant: among[i], Choice: c, InPerson: true, Receipt: []byte("r-" + among[i])})
	}
	return ballots
}

func receipts(among []string) (all [][]byte) {
	for _, who := range among {
		all = append(all, []byte("r-"+who))
	}
	return all
}

func TestOpenVoting_RequiresThatSecrecyIsPossible(t *testing.T) {
	t.Parallel()

	given(t).When(&commandv1.WriteCharter{Charter: &eventv1.Charter{Rule: simple, Boxed: true}}).Then(&eventv1.CharterWritten{Charter: boxed(simple)})
	ready := given(t, &eventv1.CharterWritten{Charter: boxed(simple)})
	ready.When(opening(all(eleven...)...)).Then(&eventv1.VotingOpened{Electors: all(eleven...), Box: box})
	ready.When(openWith(all(eleven...)...)).Refused("decision/box-missing") // no key is on disk
	ready.When(opening(all("u1", "u2", "u3", "p1")...)).Refused("decision/secret-too-few")
	ready.When(opening(append(all("u1", "u2", "u3", "p1"), who("p2", recused))...)).Refused("decision/secret-too-few")
	ready.When(opening(append(all("u1", "u2", "u3", "p1"), who("p2", weighing(2)))...)).Refused("decision/secret-weights")
	given(t, &eventv1.CharterWritten{Charter: boxed(nil)}).When(opening(all(eleven...)...)).Refused("decision/secret-without-rule")

	// A rule that only a unanimous vote can fulfil, or that depends on a named person, reveals votes.
	write := func(r *eventv1.Rule) *commandv1.WriteCharter {
		return &commandv1.WriteCharter{Charter: &eventv1.Charter{Rule: r, Boxed: true}}
	}

	given(t).When(write(&eventv1.Rule{Method: eventv1.Method_METHOD_UNANIMITY})).Refused("decision/secret-needs-everyone")
	given(t).When(write(&eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT})).Refused("decision/secret-needs-everyone")
	given(t).When(write(&eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Tie: eventv1.Tie_TIE_CHAIR, Chair: "p1"})).Refused("decision/secret-needs-no-names")
	everyone := &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Threshold: &eventv1.Threshold{Of: &eventv1.Threshold_Votes{Votes: 11}}}
	given(t, &eventv1.CharterWritten{Charter: boxed(everyone)}).When(opening(all(eleven...)...)).Refused("decision/secret-needs-everyone")
	heads := &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, MinMembersFor: 11}
	given(t, &eventv1.CharterWritten{Charter: boxed(heads)}).When(opening(all(eleven...)...)).Refused("decision/secret-needs-everyone")
	sides := &eventv1.Rule{Method: eventv1.Method_METHOD_CONSTITUENCIES, Constituencies: []*eventv1.ConstituencyRule{{Of: []string{"user"}}, {Of: []string{"professional"}}}}
	bySide := given(t, &eventv1.CharterWritten{Charter: boxed(sides)})
	bySide.When(opening(all(eleven...)...)).Then(&eventv1.VotingOpened{Electors: all(eleven...), Box: box})
	bySide.When(opening(all(eleven[1:]...)...)).Refused("decision/secret-small-side") // four professionals
}

func TestCorrectDecision_RefusesAnInventedBallotBox(t *testing.T) {
	t.Parallel()
	steps := []*commandv1.Command{
		decidertest.Command(pose), decidertest.Command(&commandv1.WriteCharter{Charter: boxed(simple)}),
		opening(all(eleven...)...),
	}
	given(t).When(&commandv1.CorrectDecision{Reason: words, Steps: steps}).Refused("decision/not-its-command")
}

func TestCastSecretBallot_ProducesNoEvents(t *testing.T) {
	t.Parallel()

	s := inSecret(t, eleven)

	cast := func(whose string, c eventv1.Choice) *commandv1.CastSecretBallot {
		return &commandv1.CastSecretBallot{Participant: whose, Choice: c}
	}

	s.When(decidertest.Asked(as("u1"), cast("u1", yes))).Then()
	s.When(decidertest.Asked(as("u2"), cast("u1", yes))).Refused("decision/not-your-ballot")

	// Not even the facilitator can enter a secret ballot.
	s.When(decidertest.Asked(lead, cast("u1", yes))).Refused("decision/not-your-ballot")
	s.When(decidertest.Asked(importer, cast("u1", yes))).Refused("decision/not-your-ballot")
	s.When(decidertest.Asked(as("u9"), cast("u9", yes))).Refused("decision/not-in-electorate")
	s.When(decidertest.Asked(as("u1"), cast("u1", none))).Refused("decision/ballot-without-choice")
	s.When(decidertest.Asked(as("u1"), castFor(ballot("u1", yes)))).Refused("decision/ballots-are-secret")
	s.When(&commandv1.ReportTally{Tally: &eventv1.TallyReported{}}).Refused("decision/counted-here")
	s.When(&commandv1.ClaimConsensus{Outcome: adopted}).Refused("decision/counted-here")
	s.Given(&eventv1.VotingStopped{}).When(decidertest.Asked(as("u1"), cast("u1", yes))).Refused("decision/meeting-over")
	given(t, charter(simple), open(all(eleven...)...)).When(decidertest.Asked(as("u1"), cast("u1", yes))).Refused("decision/no-box")
	given(t, &eventv1.CharterWritten{Charter: boxed(simple)}).When(decidertest.Asked(as("u1"), cast("u1", yes))).Refused("decision/not-open")
	given(t, &eventv1.CharterWritten{Charter: boxed(simple)}, &eventv1.VotingOpened{Electors: all(eleven...), Box: box, ClosesAt: timestamppb.New(decidertest.Now.Add(-time.Minute))}).When(decidertest.Asked(as("u1"), cast("u1", yes))).Refused("decision/too-late")

	if !s.State().MayVote("u1", decidertest.Now) || len(s.State().Awaited()) > 0 {
		t.Error("they may vote, and who has not yet is not known")
	}

	// People who arrive late can vote, as in an open vote.
	held := inSecret(t, eleven[1:], came(who("p1"), 2)).Given()
	held.When(decidertest.Asked(as("p1"), cast("p1", no))).Then()
	proxy := given(t, &eventv1.CharterWritten{Charter: boxed(simple)}, &eventv1.VotingOpened{Box: box, Electors: append(all(eleven[:10]...), who("u6", away, proxyTo("u1")))})
	proxy.When(decidertest.Asked(as("u1"), cast("u6", no))).Then()
	proxy.When(decidertest.Asked(as("u2"), cast("u6", no))).Refused("decision/not-your-ballot")
}

func TestSecretResultsRevealNoIndividualVotes(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		among   []string
		choices []eventv1.Choice
		closed  *eventv1.VotingClosed
	}{
		"totals": {eleven, []eventv1.Choice{yes, yes, yes, yes, no, yes, yes, no, no, abstain},
			&eventv1.VotingClosed{Outcome: adopted, Tally: &eventv1.Tally{For: 6, Against: 3, Abstain: 1}, Box: &eventv1.BoxOpened{Telling: allTotals}}},
		"all of ten": {eleven, []eventv1.Choice{yes, yes, yes, yes, yes, yes, yes, yes, yes, yes},
			&eventv1.VotingClosed{Outcome: adopted, Tally: &eventv1.Tally{For: 10}, Box: &eventv1.BoxOpened{Telling: allTotals}}},
		"all of nine":           {eleven, []eventv1.Choice{no, no, no, no, no, no, no, no, no}, &eventv1.VotingClosed{Outcome: rejected, Box: &eventv1.BoxOpened{Telling: large}}},
		"all but one":           {eleven, []eventv1.Choice{yes, yes, yes, yes, no, yes}, &eventv1.VotingClosed{Outcome: adopted, Box: &eventv1.BoxOpened{Telling: large}}},
		"nearly all abstain":    {eleven, []eventv1.Choice{yes, abstain, abstain, abstain, abstain}, &eventv1.VotingClosed{Outcome: adopted, Box: &eventv1.BoxOpened{Telling: outcome}}},
		"four":                  {eleven, []eventv1.Choice{yes, yes, yes, no}, &eventv1.VotingClosed{Outcome: adopted, Box: &eventv1.BoxOpened{Telling: outcome}}},
		"two, one on each side": {eleven, []eventv1.Choice{yes, no}, &eventv1.VotingClosed{Outcome: rejected, Box: &eventv1.BoxOpened{Telling: outcome}}},
		"nobody":                {eleven, nil, &eventv1.VotingClosed{Outcome: undecided, Reason: eventv1.OutcomeReason_OUTCOME_REASON_NOT_ANSWERED, Box: &eventv1.BoxOpened{Telling: outcome}}},
	} {
		t.Run(name, func(t *testing.T) {
			s := inSecret(t, c.among)
			who := c.among[:len(c.choices)]
			if c.closed.Box.Receipts = receipts(who); len(who) >= decision.FewestInSecret {
				c.closed.Box.TookPart = who
			}
			s.When(counting(s, secret(who, c.choices...)...)).Then(c.closed)
			s.When(end).Refused("decision/box-closed")
			if count := s.Given(c.closed).State().Count(); c.closed.Tally == nil && len(count.Conditions) > 0 {
				t.Errorf("what is not told is explained: %+v", count.Conditions)
			}
		})
	}
}

// Totals by constituency are published if the rule counts them, each has five ballots, and none is nearly unanimous.
func TestSecretTotalsByConstituencyRequireSuchARule(t *testing.T) {
	t.Parallel()

	sides := &eventv1.Rule{Method: eventv1.Method_METHOD_CONSTITUENCIES, Constituencies: []*eventv1.ConstituencyRule{{Of: []string{"user"}}, {Of: []string{"professional"}}}}
	s := given(t, &eventv1.CharterWritten{Charter: boxed(sides)}, &eventv1.VotingOpened{Electors: all(eleven...), Box: box})
	for _, c := range []struct {
		choices []eventv1.Choice
		want    eventv1.Outcome
		told    map[string]*eventv1.Tally
	}{
		{[]eventv1.Choice{yes, yes, yes, no, no, yes, yes, yes, yes, no, no}, adopted, map[string]*eventv1.Tally{"professional": {For: 3, Against: 2}, "user": {For: 4, Against: 2}}},
		{[]eventv1.Choice{yes, yes, yes, yes, no, yes, yes, yes, yes, no, no}, adopted, nil},
		{[]eventv1.Choice{yes, yes, yes, yes, yes, yes, no, no, no, no, yes}, rejected, nil},
	} {
		tally := &eventv1.Tally{}
		for _, x := range c.choices {
			if x == yes {
				tally.For++
			} else {
				tally.Against++
			}
		}

		closed := &eventv1.VotingClosed{Outcome: c.want, Tally: tally, Box: &eventv1.BoxOpened{Telling: allTotals, TookPart: eleven, Receipts: receipts(eleven), ByConstituency: c.told}}
		s.When(counting(s, secret(eleven, c.choices...)...)).Then(closed)

		if n := len(s.Given(closed).State().Count().Conditions); n != 2*min(1, len(c.told)) {
			t.Errorf("%d thresholds are explained, and told is %v", n, c.told)
		}
	}
}

func TestSecretOptionFiguresRevealNoIndividualVotes(t *testing.T) {
	t.Parallel()

	rule := amongDays(&eventv1.Rule{Method: approval})
	rule.Charter.Secret, rule.Charter.Boxed = true, true
	written := days(&eventv1.Rule{Method: approval})
	written.Charter.Boxed = true
	given(t).When(written).Then(rule)
	s := given(t, rule, &eventv1.VotingOpened{Electors: all(eleven...), Box: box})

	marked := func(all ...*eventv1.BallotCast) (ballots []decision.SecretBallot) {
		for _, b := range all {
			ballots = append(ballots, decision.SecretBallot{Participant: b.Participant, Selection: b.Selection, InPerson: true, Receipt: []byte("r-" + b.Participant)})
		}
		return ballots
	}

	mixed := marked(picks("u1", "sat"), picks("u2", "sat", "mon"), picks("u3", "mon"), picks("u4", "sun"), picks("u5", "none"), picks("u6", "sat"))
	closed := &eventv1.VotingClosed{Outcome: adopted, Winners: []string{"sat"}, Box: &eventv1.BoxOpened{Telling: allTotals, TookPart: eleven[5:], Receipts: receipts(eleven[5:]),
		Options: []*eventv1.OptionFigure{{Option: "sat", Votes: 3}, {Option: "sun", Votes: 1}, {Option: "mon", Votes: 2}, {Option: "none", Votes: 1}}}}
	s.When(counting(s, mixed...)).Then(closed)

	if got := s.Given(closed).State().Chosen(); !slices.Equal(got.Scores, []int64{3, 1, 2}) || got.NoneScore != 1 || !slices.Equal(got.Winners, []int{0}) {
		t.Errorf("%+v", got)
	}

	nearly := marked(picks("u1", "sat"), picks("u2", "sat", "mon"), picks("u3", "sat"), picks("u4", "sun"), picks("u5", "sat"))
	s.When(counting(s, nearly...)).Then(&eventv1.VotingClosed{Outcome: adopted, Winners: []string{"sat"}, Box: &eventv1.BoxOpened{Telling: large, TookPart: eleven[5:10], Receipts: receipts(eleven[5:10])}})
	s.When(counting(s, nearly[:4]...)).Then(&eventv1.VotingClosed{Outcome: adopted, Winners: []string{"sat"}, Box: &eventv1.BoxOpened{Telling: outcome, Receipts: receipts(eleven[5:9])}})
}

// A member who gave a proxy or was noted as absent and votes in person is recorded as present. The holder of the
// proxy is not involved.
func TestSecretVoteInPersonCountsAsPresence(t *testing.T) {
	t.Parallel()
	s := given(t, &eventv1.CharterWritten{Charter: boxed(simple)}, &eventv1.VotingOpened{Box: box, Electors: append(all(eleven[:9]...), who("u5", away, proxyTo("u1")), who("u6", away, proxyTo("u1")))})
	ballots := secret(eleven, yes, yes, yes, no, no, yes, yes, no, no, yes, yes)
	ballots[10].InPerson = false
	s.When(counting(s, ballots...)).Then(&eventv1.ProxyTakenBack{Participant: "u5"}, &eventv1.VotingClosed{Outcome: adopted, Tally: &eventv1.Tally{For: 7, Against: 4},
		Box: &eventv1.BoxOpened{Telling: allTotals, TookPart: eleven, Receipts: receipts(eleven)}})
}

func TestCorrectionKeepsCountOfSecretVote(t *testing.T) {
	t.Parallel()

	correct := func(outcome eventv1.Outcome, yes, no uint64) *commandv1.CorrectDecision {
		rule := write(simple)
		rule.Charter.Secret = true
		return &commandv1.CorrectDecision{Reason: words, Steps: []*commandv1.Command{decidertest.Command(pose), decidertest.Command(rule), decidertest.Asked(importer, openWith(all(eleven...)...)),
			decidertest.Asked(importer, &commandv1.ReportTally{Tally: &eventv1.TallyReported{Total: &eventv1.Tally{For: yes, Against: no}, TookPart: eleven}}), decidertest.Asked(importer, &commandv1.CloseVoting{Stated: outcome})}}
	}

	s := inSecret(t, eleven)
	s.When(correct(adopted, 7, 4)).Refused("decision/secret-open")
	done := s.Given(&eventv1.VotingClosed{Outcome: adopted, Tally: &eventv1.Tally{For: 7, Against: 4}, Box: &eventv1.BoxOpened{Telling: allTotals, TookPart: eleven}})
	done.When(correct(adopted, 4, 7)).Refused("decision/secret-as-counted")
	done.When(correct(adopted, 8, 3)).Refused("decision/secret-as-counted")
	again := done.Given(&eventv1.DecisionCorrected{Reason: sealed}, posed)

	// Correcting it twice does not change that.
	again.When(correct(adopted, 8, 3)).Refused("decision/secret-as-counted")
	lost := decidertest.Command(&commandv1.CancelVoting{})
	lost.Box = &commandv1.BoxWork{KeyLost: true}
	s.When(lost).Then(&eventv1.VotingCancelled{KeyLost: true})
	s.When(&commandv1.CancelVoting{}).Refused("decision/reason-missing")
	s.When(cancel).Then(&eventv1.VotingCancelled{Reason: sealed})
}

// The record does not depend on who made which choice (INV-14).
func TestSecretRecordIsIndependentOfIndividualChoices(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(rt *rapid.T) {
		choices := rapid.SliceOfN(rapid.SampledFrom([]eventv1.Choice{yes, no, abstain}), 0, 11).Draw(rt, "choices")
		s := inSecret(t, append([]string{"f1"}, eleven...))

		record := func(choices []eventv1.Choice) string {
			events, err := decision.Decide(s.State(), counting(s, secret(eleven, choices...)...), roll, decidertest.Now)
			if err != nil {
				rt.Fatal(err)
			}
			return fmt.Sprint(events)
		}

		if one, other := record(choices), record(rapid.Permutation(choices).Draw(rt, "permuted")); one != other {
			rt.Fatalf("%s\n%s", one, other)
		}
	})
}

// If few people join or leave between two secret votes on the same item, the difference of the results could reveal
// their votes.
func TestComparable_DetectsNearlyEqualElectorates(t *testing.T) {
	t.Parallel()

	voters := func(from, to int) (all []*eventv1.Elector) {
		for i := from; i < to; i++ {
			all = append(all, &eventv1.Elector{Participant: "u" + strconv.Itoa(i), Standing: eventv1.Standing_STANDING_BINDING_VOTE, Present: true})
		}
		return all
	}

	boxed := &eventv1.Charter{Boxed: true}
	earlier := &decision.State{Phase: decision.Closed, Item: "i1", Charter: boxed, Opened: &eventv1.BoxOpened{}, Electors: voters(0, 10), ClosedSeq: 5}
	for _, c := range []struct {
		what string
		now  *decision.State
		want bool
	}{
		{"the same people", &decision.State{Phase: decision.Open, Item: "i1", Charter: boxed, Electors: voters(0, 10), OpenedSeq: 9}, true},
		{"two came and two left", &decision.State{Phase: decision.Open, Item: "i1", Charter: boxed, Electors: voters(2, 12), OpenedSeq: 9}, true},
		{"five came", &decision.State{Phase: decision.Open, Item: "i1", Charter: boxed, Electors: voters(0, 15), OpenedSeq: 9}, false},
		{"planned", &decision.State{Phase: decision.Posed, Item: "i1", Charter: boxed, Planned: voters(0, 9)}, true},
		{"another matter", &decision.State{Phase: decision.Open, Item: "i2", Charter: boxed, Electors: voters(0, 10), OpenedSeq: 9}, false},
		{"an open vote", &decision.State{Phase: decision.Open, Item: "i1", Charter: &eventv1.Charter{}, Electors: voters(0, 10), OpenedSeq: 9}, false},
		{"the earlier of the two", &decision.State{Phase: decision.Closed, Item: "i1", Charter: boxed, Electors: voters(0, 10), OpenedSeq: 2}, false},
	} {
		if got := c.now.Comparable(earlier); got != c.want {
			t.Errorf("%s: %v", c.what, got)
		}
	}
}
