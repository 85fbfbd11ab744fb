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

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	box           = &eventv1.Box{Id: "b1", Key: []byte("key")}
	allTotals     = eventv1.Telling_TELLING_TOTALS
	largeMajority = eventv1.Telling_TELLING_LARGE_MAJORITY
	outcomeOnly   = eventv1.Telling_TELLING_OUTCOME
)

func boxed(r *eventv1.Rule) *eventv1.Charter {
	return &eventv1.Charter{Rule: r, Secret: true, Boxed: true}
}

// eleven are the voters: six users and five professionals.
var eleven = []string{"p1", "p2", "p3", "p4", "p5", "u1", "u2", "u3", "u4", "u5", "u6"}

func secretVote(t *testing.T, people []string, more ...proto.Message) decidertest.Scenario[decision.State] {
	return given(t, &eventv1.CharterWritten{Charter: boxed(simple)}, &eventv1.VotingOpened{Electors: voters(people...), Box: box}).Given(more...)
}

func openWithBox(electors ...*eventv1.Elector) *commandv1.Command {
	cmd := decidertest.Command(openWith(electors...))
	cmd.Box = &commandv1.BoxWork{Box: box}
	return cmd
}

func closeWithBallots(s decidertest.Scenario[decision.State], ballots ...decision.SecretBallot) *commandv1.Command {
	cmd := decidertest.Command(&commandv1.CloseVoting{})
	cmd.Box = &commandv1.BoxWork{Drawn: s.State().AnonymizeBallots(ballots)}
	return cmd
}

func secretBallots(people []string, choices ...eventv1.Choice) (ballots []decision.SecretBallot) {
	for i, c := range choices {
		ballots = append(ballots, decision.SecretBallot{Participant: people[i], Choice: c, InPerson: true, Receipt: []byte("r-" + people[i])})
	}
	return ballots
}

func receipts(people []string) (list [][]byte) {
	for _, who := range people {
		list = append(list, []byte("r-"+who))
	}
	return list
}

func TestOpenVoting_RequiresThatSecrecyIsPossible(t *testing.T) {
	t.Parallel()

	given(t).When(&commandv1.WriteCharter{Charter: &eventv1.Charter{Rule: simple, Boxed: true}}).Then(&eventv1.CharterWritten{Charter: boxed(simple)})
	ready := given(t, &eventv1.CharterWritten{Charter: boxed(simple)})
	ready.When(openWithBox(voters(eleven...)...)).Then(&eventv1.VotingOpened{Electors: voters(eleven...), Box: box})
	ready.When(openWith(voters(eleven...)...)).Refused("decision/box-missing") // no key is on disk
	ready.When(openWithBox(voters("u1", "u2", "u3", "p1")...)).Refused("decision/secret-too-few")
	ready.When(openWithBox(append(voters("u1", "u2", "u3", "p1"), voter("p2", recused))...)).Refused("decision/secret-too-few")
	ready.When(openWithBox(append(voters("u1", "u2", "u3", "p1"), voter("p2", weighing(2)))...)).Refused("decision/secret-weights")
	given(t, &eventv1.CharterWritten{Charter: boxed(nil)}).When(openWithBox(voters(eleven...)...)).Refused("decision/secret-without-rule")

	// A rule that only a unanimous vote can fulfil, or that depends on a named person, reveals votes.
	write := func(r *eventv1.Rule) *commandv1.WriteCharter {
		return &commandv1.WriteCharter{Charter: &eventv1.Charter{Rule: r, Boxed: true}}
	}

	given(t).When(write(&eventv1.Rule{Method: eventv1.Method_METHOD_UNANIMITY})).Refused("decision/secret-needs-everyone")
	given(t).When(write(&eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT})).Refused("decision/secret-needs-everyone")
	given(t).When(write(&eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Tie: eventv1.Tie_TIE_CHAIR, Chair: "p1"})).Refused("decision/secret-needs-no-names")
	everyone := &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Threshold: &eventv1.Threshold{Of: &eventv1.Threshold_Votes{Votes: 11}}}
	given(t, &eventv1.CharterWritten{Charter: boxed(everyone)}).When(openWithBox(voters(eleven...)...)).Refused("decision/secret-needs-everyone")
	heads := &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, MinMembersFor: 11}
	given(t, &eventv1.CharterWritten{Charter: boxed(heads)}).When(openWithBox(voters(eleven...)...)).Refused("decision/secret-needs-everyone")
	sides := &eventv1.Rule{Method: eventv1.Method_METHOD_CONSTITUENCIES, Constituencies: []*eventv1.ConstituencyRule{{Of: []string{"user"}}, {Of: []string{"professional"}}}}
	bySide := given(t, &eventv1.CharterWritten{Charter: boxed(sides)})
	bySide.When(openWithBox(voters(eleven...)...)).Then(&eventv1.VotingOpened{Electors: voters(eleven...), Box: box})
	bySide.When(openWithBox(voters(eleven[1:]...)...)).Refused("decision/secret-small-side") // four professionals
}

func TestCorrectDecision_RefusesAnInventedBallotBox(t *testing.T) {
	t.Parallel()
	invented := correction(pose, &commandv1.WriteCharter{Charter: boxed(simple)}, openWithBox(voters(eleven...)...))
	given(t).When(invented).Refused("decision/not-its-command")
}

func TestCastSecretBallot_ProducesNoEvents(t *testing.T) {
	t.Parallel()

	s := secretVote(t, eleven)

	cast := func(owner string, c eventv1.Choice) *commandv1.CastSecretBallot {
		return &commandv1.CastSecretBallot{Participant: owner, Choice: c}
	}

	s.When(asParticipant("u1", cast("u1", yes))).Then()
	s.When(asParticipant("u2", cast("u1", yes))).Refused("decision/not-your-ballot")

	// Not even the facilitator can enter a secret ballot.
	s.When(asFacilitator(cast("u1", yes))).Refused("decision/not-your-ballot")
	s.When(decidertest.Asked(importer, cast("u1", yes))).Refused("decision/not-your-ballot")
	s.When(asParticipant("u9", cast("u9", yes))).Refused("decision/not-in-electorate")
	s.When(asParticipant("u1", cast("u1", none))).Refused("decision/ballot-without-choice")
	s.When(asParticipant("u1", castFor(ballot("u1", yes)))).Refused("decision/ballots-are-secret")
	s.When(&commandv1.ReportTally{Tally: &eventv1.TallyReported{}}).Refused("decision/counted-here")
	s.When(&commandv1.ClaimConsensus{Outcome: adopted}).Refused("decision/counted-here")
	s.Given(&eventv1.VotingStopped{}).When(asParticipant("u1", cast("u1", yes))).Refused("decision/meeting-over")
	given(t, charter(simple), open(voters(eleven...)...)).When(asParticipant("u1", cast("u1", yes))).Refused("decision/no-box")
	given(t, &eventv1.CharterWritten{Charter: boxed(simple)}).When(asParticipant("u1", cast("u1", yes))).Refused("decision/not-open")
	given(t, &eventv1.CharterWritten{Charter: boxed(simple)}, &eventv1.VotingOpened{Electors: voters(eleven...), Box: box, ClosesAt: timestamppb.New(decidertest.Now.Add(-time.Minute))}).When(asParticipant("u1", cast("u1", yes))).Refused("decision/too-late")

	if !s.State().MayVote("u1", decidertest.Now) || len(s.State().Awaited()) > 0 {
		t.Errorf("got MayVote %v and the awaited voters %v, want true and none", s.State().MayVote("u1", decidertest.Now), s.State().Awaited())
	}

	// People who arrive late can vote, as in an open vote.
	held := secretVote(t, eleven[1:], joined(voter("p1"), 2))
	held.When(asParticipant("p1", cast("p1", no))).Then()
	proxy := given(t, &eventv1.CharterWritten{Charter: boxed(simple)}, &eventv1.VotingOpened{Box: box, Electors: append(voters(eleven[:10]...), voter("u6", away, proxyTo("u1")))})
	proxy.When(asParticipant("u1", cast("u6", no))).Then()
	proxy.When(asParticipant("u2", cast("u6", no))).Refused("decision/not-your-ballot")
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
			&eventv1.VotingClosed{Outcome: adopted, Box: &eventv1.BoxOpened{Telling: largeMajority}}},
		"all of nine":           {eleven, []eventv1.Choice{no, no, no, no, no, no, no, no, no}, &eventv1.VotingClosed{Outcome: rejected, Box: &eventv1.BoxOpened{Telling: largeMajority}}},
		"all but one":           {eleven, []eventv1.Choice{yes, yes, yes, yes, no, yes}, &eventv1.VotingClosed{Outcome: adopted, Box: &eventv1.BoxOpened{Telling: largeMajority}}},
		"nearly all abstain":    {eleven, []eventv1.Choice{yes, abstain, abstain, abstain, abstain}, &eventv1.VotingClosed{Outcome: adopted, Box: &eventv1.BoxOpened{Telling: outcomeOnly}}},
		"four":                  {eleven, []eventv1.Choice{yes, yes, yes, no}, &eventv1.VotingClosed{Outcome: adopted, Box: &eventv1.BoxOpened{Telling: outcomeOnly}}},
		"two, one on each side": {eleven, []eventv1.Choice{yes, no}, &eventv1.VotingClosed{Outcome: rejected, Box: &eventv1.BoxOpened{Telling: outcomeOnly}}},
		"no ballots":            {eleven, nil, &eventv1.VotingClosed{Outcome: undecided, Reason: notAnswered, Box: &eventv1.BoxOpened{Telling: outcomeOnly}}},
	} {
		t.Run(name, func(t *testing.T) {
			s := secretVote(t, c.among)
			tookPart := c.among[:len(c.choices)]
			if c.closed.Box.Receipts = receipts(tookPart); len(tookPart) >= decision.FewestInSecret {
				c.closed.Box.TookPart = tookPart
			}
			s.When(closeWithBallots(s, secretBallots(tookPart, c.choices...)...)).Then(c.closed)
			s.When(closeVoting).Refused("decision/box-closed")
			if count := s.Given(c.closed).State().Count(); c.closed.Tally == nil && len(count.Conditions) > 0 {
				t.Errorf("conditions without published totals = %+v, want none", count.Conditions)
			}
		})
	}
}

func TestSecretOptionFiguresRevealNoIndividualVotes(t *testing.T) {
	t.Parallel()

	rule := daysCharter(&eventv1.Rule{Method: approval})
	rule.Charter.Secret, rule.Charter.Boxed = true, true
	written := writeDaysCharter(&eventv1.Rule{Method: approval})
	written.Charter.Boxed = true
	given(t).When(written).Then(rule)
	s := given(t, rule, &eventv1.VotingOpened{Electors: voters(eleven...), Box: box})

	marked := func(casts ...*eventv1.BallotCast) (ballots []decision.SecretBallot) {
		for _, b := range casts {
			ballots = append(ballots, decision.SecretBallot{Participant: b.Participant, Selection: b.Selection, InPerson: true, Receipt: []byte("r-" + b.Participant)})
		}
		return ballots
	}

	mixed := marked(selects("u1", "sat"), selects("u2", "sat", "mon"), selects("u3", "mon"), selects("u4", "sun"), selects("u5", "none"), selects("u6", "sat"))
	closed := &eventv1.VotingClosed{Outcome: adopted, Winners: []string{"sat"}, Box: &eventv1.BoxOpened{Telling: allTotals, TookPart: eleven[5:], Receipts: receipts(eleven[5:]),
		Options: []*eventv1.OptionFigure{{Option: "sat", Votes: 3}, {Option: "sun", Votes: 1}, {Option: "mon", Votes: 2}, {Option: "none", Votes: 1}}}}
	s.When(closeWithBallots(s, mixed...)).Then(closed)

	if got := s.Given(closed).State().OptionResult(); !slices.Equal(got.Scores, []int64{3, 1, 2}) || got.NoneScore != 1 || !slices.Equal(got.Winners, []int{0}) {
		t.Errorf("Chosen = %+v, want the scores [3 1 2], 1 for none, and the first option as the winner", got)
	}

	nearly := marked(selects("u1", "sat"), selects("u2", "sat", "mon"), selects("u3", "sat"), selects("u4", "sun"), selects("u5", "sat"))
	s.When(closeWithBallots(s, nearly...)).Then(&eventv1.VotingClosed{Outcome: adopted, Winners: []string{"sat"}, Box: &eventv1.BoxOpened{Telling: largeMajority, TookPart: eleven[5:10], Receipts: receipts(eleven[5:10])}})
	s.When(closeWithBallots(s, nearly[:4]...)).Then(&eventv1.VotingClosed{Outcome: adopted, Winners: []string{"sat"}, Box: &eventv1.BoxOpened{Telling: outcomeOnly, Receipts: receipts(eleven[5:9])}})
}

// A member who gave a proxy or was noted as absent and votes in person is recorded as present. The holder of the
// proxy is not involved.
func TestSecretVoteInPersonCountsAsPresence(t *testing.T) {
	t.Parallel()
	s := given(t, &eventv1.CharterWritten{Charter: boxed(simple)}, &eventv1.VotingOpened{Box: box, Electors: append(voters(eleven[:9]...), voter("u5", away, proxyTo("u1")), voter("u6", away, proxyTo("u1")))})
	ballots := secretBallots(eleven, yes, yes, yes, no, no, yes, yes, no, no, yes, yes)
	ballots[10].InPerson = false
	s.When(closeWithBallots(s, ballots...)).Then(&eventv1.ProxyTakenBack{Participant: "u5"}, &eventv1.VotingClosed{Outcome: adopted, Tally: &eventv1.Tally{For: 7, Against: 4},
		Box: &eventv1.BoxOpened{Telling: allTotals, TookPart: eleven, Receipts: receipts(eleven)}})
}

func TestCorrectionKeepsCountOfSecretVote(t *testing.T) {
	t.Parallel()

	correct := func(outcome eventv1.Outcome, yes, no uint64) *commandv1.CorrectDecision {
		rule := write(simple)
		rule.Charter.Secret = true
		tally := &eventv1.TallyReported{Total: &eventv1.Tally{For: yes, Against: no}, TookPart: eleven}
		return correction(pose, rule, decidertest.Asked(importer, openWith(voters(eleven...)...)),
			decidertest.Asked(importer, &commandv1.ReportTally{Tally: tally}),
			decidertest.Asked(importer, &commandv1.CloseVoting{Stated: outcome}))
	}

	s := secretVote(t, eleven)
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
		s := secretVote(t, append([]string{"f1"}, eleven...))

		record := func(choices []eventv1.Choice) string {
			events, err := decision.DecideIn(s.State(), closeWithBallots(s, secretBallots(eleven, choices...)...), decision.Room{Roll: roll}, decidertest.Now)
			if err != nil {
				rt.Fatal(err)
			}
			return fmt.Sprint(events)
		}

		if first, second := record(choices), record(rapid.Permutation(choices).Draw(rt, "permuted")); first != second {
			rt.Fatalf("record with permuted choices =\n%s\nwant\n%s", second, first)
		}
	})
}

// If few people join or leave between two secret votes on the same item, the difference of the results could reveal
// their votes.
func TestComparable_DetectsNearlyEqualElectorates(t *testing.T) {
	t.Parallel()

	numberedVoters := func(from, to int) (electors []*eventv1.Elector) {
		for i := from; i < to; i++ {
			electors = append(electors, &eventv1.Elector{Participant: "u" + strconv.Itoa(i), Standing: eventv1.Standing_STANDING_BINDING_VOTE, Present: true})
		}
		return electors
	}

	boxed := &eventv1.Charter{Boxed: true}
	earlier := &decision.State{Phase: decision.Closed, Item: "i1", Charter: boxed, Opened: &eventv1.BoxOpened{}, Electors: numberedVoters(0, 10), ClosedSeq: 5}
	for _, c := range []struct {
		name  string
		later *decision.State
		want  bool
	}{
		{"the same people", &decision.State{Phase: decision.Open, Item: "i1", Charter: boxed, Electors: numberedVoters(0, 10), OpenedSeq: 9}, true},
		{"two came and two left", &decision.State{Phase: decision.Open, Item: "i1", Charter: boxed, Electors: numberedVoters(2, 12), OpenedSeq: 9}, true},
		{"five came", &decision.State{Phase: decision.Open, Item: "i1", Charter: boxed, Electors: numberedVoters(0, 15), OpenedSeq: 9}, false},
		{"planned", &decision.State{Phase: decision.Posed, Item: "i1", Charter: boxed, Planned: numberedVoters(0, 9)}, true},
		{"another item", &decision.State{Phase: decision.Open, Item: "i2", Charter: boxed, Electors: numberedVoters(0, 10), OpenedSeq: 9}, false},
		{"an open vote", &decision.State{Phase: decision.Open, Item: "i1", Charter: &eventv1.Charter{}, Electors: numberedVoters(0, 10), OpenedSeq: 9}, false},
		{"the earlier of the two", &decision.State{Phase: decision.Closed, Item: "i1", Charter: boxed, Electors: numberedVoters(0, 10), OpenedSeq: 2}, false},
	} {
		if got := c.later.Comparable(earlier); got != c.want {
			t.Errorf("%s: Comparable = %v, want %v", c.name, got, c.want)
		}
	}
}

func TestPaperCodesDoNotCountTowardsTheFive(t *testing.T) {
	t.Parallel()

	const yes, no = eventv1.Choice_CHOICE_FOR, eventv1.Choice_CHOICE_AGAINST
	for withCode, want := range map[int]eventv1.Telling{
		2: eventv1.Telling_TELLING_TOTALS, 3: eventv1.Telling_TELLING_OUTCOME, 6: eventv1.Telling_TELLING_OUTCOME,
		7: eventv1.Telling_TELLING_TOTALS,
	} {
		vote, ballots := secretVote(t, eleven[:7]), secretBallots(eleven, yes, yes, no, no, yes, no, yes)
		for i := range withCode {
			ballots[i].WithCode = true
		}

		events, err := decision.DecideIn(vote.State(), closeWithBallots(vote, ballots...), decision.Room{Roll: roll}, decidertest.Now)
		if err != nil {
			t.Fatal(err)
		}

		closed := events[len(events)-1].GetVotingClosed()
		hasTotals := closed.Tally != nil
		if closed.Box.Telling != want || hasTotals != (want == eventv1.Telling_TELLING_TOTALS) || len(closed.Box.TookPart) != 7 {
			t.Errorf("%d of seven with a code: %v, want %v and who took part", withCode, closed, want)
		}
	}
}

func TestSecretChoiceNeedsFiveOfARequiredSide(t *testing.T) {
	t.Parallel()

	written := daysCharter(&eventv1.Rule{Method: eventv1.Method_METHOD_APPROVAL, Requires: []string{"professional"}})
	written.Charter.Secret, written.Charter.Boxed = true, true
	given(t, written).When(openWithBox(voters(eleven...)...)).Then(&eventv1.VotingOpened{Electors: voters(eleven...), Box: box})
	given(t, written).When(openWithBox(voters(eleven[1:]...)...)).Refused("decision/secret-small-side")
}

func TestSecretChoiceHidesANearlyUnanimousFirstPlace(t *testing.T) {
	t.Parallel()

	satFirst, sunFirst := marks("sat", 1, "sun", 2), marks("sun", 1, "sat", 2)
	for name, test := range map[string]struct {
		rule        *eventv1.Rule
		most, other *eventv1.Selection
		others      int
		want        eventv1.Telling
	}{
		"all but one rank it first":  {&eventv1.Rule{Method: ranked}, marks("sat", 1), marks("sun", 1), 1, largeMajority},
		"two rank it second":         {&eventv1.Rule{Method: ranked}, satFirst, sunFirst, 2, allTotals},
		"all but one give it dots":   {&eventv1.Rule{Method: dots, Dots: 3, Most: 3}, marks("sat", 3), marks("sun", 3), 1, largeMajority},
		"all but one want none":      {&eventv1.Rule{Method: approval}, marks("none", 1), marks("sun", 1), 1, largeMajority},
		"all approve of two options": {&eventv1.Rule{Method: approval}, marks("sat", 1, "sun", 1), nil, 0, outcomeOnly},
	} {
		written := daysCharter(test.rule)
		written.Charter.Secret, written.Charter.Boxed = true, true
		vote := given(t, written, &eventv1.VotingOpened{Electors: voters(eleven...), Box: box})

		var ballots []decision.SecretBallot
		for i, id := range eleven[:6] {
			ballots = append(ballots, decision.SecretBallot{Participant: id, Selection: test.most, InPerson: true})
			if i < test.others {
				ballots[i].Selection = test.other
			}
		}
		events, err := rules.Decide(vote.State(), closeWithBallots(vote, ballots...))
		if err != nil {
			t.Fatal(err)
		}
		if got := events[0].GetVotingClosed().Box; got.Telling != test.want || (len(got.Options) > 0) != (test.want == allTotals) {
			t.Errorf("%s: published %v, want %v", name, got, test.want)
		}
	}
}

func TestOnlyVotersSecretBallotsAreDrawn(t *testing.T) {
	t.Parallel()

	people := []*eventv1.Elector{voter("u1"), voter("u2", away), voter("u3", proxyTo("u1")), voter("u4", recused)}
	vote := given(t, &eventv1.CharterWritten{Charter: boxed(simple)}, &eventv1.VotingOpened{Electors: people, Box: box})

	drawn := vote.State().AnonymizeBallots(secretBallots([]string{"u1", "u2", "u3", "u4"}, yes, yes, yes, no))
	if !slices.Equal(drawn.TookPart, []string{"u1", "u2", "u3"}) || !slices.Equal(drawn.CameForward, []string{"u2", "u3"}) {
		t.Errorf("%v took part and %v came forward, want u1 to u3, and u2 and u3", drawn.TookPart, drawn.CameForward)
	}
}

func TestOnlyAPersonCastsASecretBallot(t *testing.T) {
	t.Parallel()

	for _, capacity := range []eventv1.Capacity{eventv1.Capacity_CAPACITY_OPERATOR, eventv1.Capacity_CAPACITY_IMPORT} {
		secretVote(t, eleven).When(sentAs(capacity, "u1", &commandv1.CastSecretBallot{Participant: "u1", Choice: yes})).Refused("decision/not-your-ballot")
		blindVote(t, voters(eleven...)).When(sentAs(capacity, "u1", takePaper("u1"))).Refused("decision/not-your-ballot")
	}
}

func TestCorrectionKeepsOutcomeOfWithheldTotals(t *testing.T) {
	t.Parallel()

	counted := secretVote(t, eleven, &eventv1.VotingClosed{Outcome: adopted, Box: &eventv1.BoxOpened{Telling: outcomeOnly}})
	counted.When(correction(pose, write(simple), openWith(voter("u1")), castFor(ballot("u1", no)), closeVoting)).Refused("decision/secret-as-counted")
}

func TestAbsentVoterCastsHerOwnSecretBallot(t *testing.T) {
	t.Parallel()

	people := append(voters(eleven[:5]...), voter("u1", away, proxyTo("u2")), voter("u2", away))
	vote := given(t, &eventv1.CharterWritten{Charter: boxed(simple)}, &eventv1.VotingOpened{Electors: people, Box: box})
	forU1 := &commandv1.CastSecretBallot{Participant: "u1", Choice: yes}
	vote.When(asParticipant("u1", forU1)).Then()
	if _, err := rules.Decide(vote.State(), asParticipant("u2", forU1)); err == nil {
		t.Error("a proxy who is away has cast a ballot, want a refusal")
	}
}

func TestLargeMajorityIsSaidOnlyOfTheOutcome(t *testing.T) {
	t.Parallel()

	absolute := &eventv1.Rule{Method: majority, Base: members}
	vote := given(t, &eventv1.CharterWritten{Charter: onSlips(absolute)}, open(voters(eleven...)...))
	vote.When(closeWithSlips(5, 0, 0, eleven[:5]...)).
		Then(&eventv1.VotingClosed{Outcome: rejected, Box: &eventv1.BoxOpened{Telling: outcomeOnly, TookPart: eleven[:5], Slips: 5}})
}

func TestLeaverCountsAsPresentOnlyWithASlip(t *testing.T) {
	t.Parallel()

	ofPresent := &eventv1.Rule{Method: majority, Base: present}
	vote := given(t, &eventv1.CharterWritten{Charter: onSlips(ofPresent)}, open(voters(eleven[:10]...)...), leftAt(eleven[9], 1))
	for slips, want := range map[uint32]eventv1.Outcome{9: adopted, 10: rejected} {
		events, err := rules.Decide(vote.State(), decidertest.Command(closeWithSlips(5, slips-5, 0, eleven[:slips]...)))
		if err != nil || events[0].GetVotingClosed().Outcome != want {
			t.Errorf("five of %d slips: %v, %v; want %v", slips, events, err, want)
		}
	}
}
