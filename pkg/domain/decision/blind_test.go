package decision_test

import (
	"crypto/sha256"
	"slices"
	"strconv"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// blindBox has a modulus of two bytes, so the id of a participant serves as their blinded paper.
var blindBox = &eventv1.Box{Id: "b1", Key: []byte("key"), PaperKey: &eventv1.PaperKey{Modulus: []byte("zz")}}

var unlocked = &eventv1.BoxUnlocked{}

func blindVote(t *testing.T, electors []*eventv1.Elector, holders ...string) decidertest.Scenario[decision.State] {
	s := given(t, &eventv1.CharterWritten{Charter: boxed(simple)}, &eventv1.VotingOpened{Electors: electors, Box: blindBox})
	for _, id := range holders {
		s = s.Given(takenBy(id, id))
	}
	return s
}

func takePaper(owner string) *commandv1.TakeBallotPaper {
	return &commandv1.TakeBallotPaper{Participant: owner, Blinded: []byte(owner)}
}

func paperTaken(owner string) *eventv1.BallotPaperTaken {
	hash := sha256.Sum256([]byte(owner))
	return &eventv1.BallotPaperTaken{Participant: owner, RequestHash: hash[:]}
}

func takenBy(id, owner string) *eventv1.Commit {
	return decidertest.By(participantActor(id), paperTaken(owner))
}

// withPapers returns one ballot for each choice. Their serials fall, so that the box is not sorted.
func withPapers(choices ...eventv1.Choice) (ballots []decision.SecretBallot) {
	for i, c := range choices {
		serial := []byte{byte(100 - i)}
		ballots = append(ballots, decision.SecretBallot{Choice: c, Receipt: serial, Paper: &eventv1.BallotPaper{Serial: serial}})
	}
	return ballots
}

func TestBlindVote_RefusesRulesThatCountSides(t *testing.T) {
	t.Parallel()

	openBlind := func(b *eventv1.Box) *commandv1.Command {
		cmd := openWithBox(voters(eleven...)...)
		cmd.GetOpenVoting().Blind, cmd.Box.Box = true, b
		return cmd
	}

	withRule := func(r *eventv1.Rule) decidertest.Scenario[decision.State] {
		return given(t, &eventv1.CharterWritten{Charter: boxed(r)})
	}

	withRule(simple).When(openBlind(blindBox)).Then(&eventv1.VotingOpened{Electors: voters(eleven...), Box: blindBox})
	withRule(simple).When(openBlind(box)).Refused("decision/box-missing") // an older ballots service made no key for papers
	given(t, charter(simple)).When(openBlind(blindBox)).Refused("decision/no-box")
	withRule(&eventv1.Rule{
		Method: eventv1.Method_METHOD_CONSTITUENCIES, Constituencies: []*eventv1.ConstituencyRule{{Of: []string{"user"}}},
	}).When(openBlind(blindBox)).Refused("decision/blind-counts-sides")
	withRule(&eventv1.Rule{Method: eventv1.Method_METHOD_APPROVAL, Requires: []string{"user"}}).
		When(openBlind(blindBox)).Refused("decision/blind-counts-sides")
}

func TestTakeBallotPaper_GivesEachVoterOne(t *testing.T) {
	t.Parallel()

	s := blindVote(t, append(voters(eleven[:10]...), voter("u6", away)), "u1")
	s.When(asParticipant("u2", takePaper("u2"))).Then(paperTaken("u2"))
	s.When(asFacilitator(takePaper("u2"))).Refused("decision/not-your-ballot")
	s.When(asParticipant("u6", takePaper("u6"))).Refused("decision/absent")
	s.When(asParticipant("u9", takePaper("u9"))).Refused("decision/not-in-electorate")

	request := func(id, blinded string) *commandv1.Command {
		return asParticipant(id, &commandv1.TakeBallotPaper{Participant: id, Blinded: []byte(blinded)})
	}

	s.When(request("u1", "aa")).Refused("decision/paper-taken")
	for _, blinded := range []string{"", "a", "aaa", "zz", "u1"} {
		s.When(request("u2", blinded)).Refused("decision/paper-malformed")
	}

	// A device that lost the response repeats its request, perhaps only after the box was unlocked.
	s.When(asParticipant("u1", takePaper("u1"))).Then()
	s.Given(unlocked).When(asParticipant("u1", takePaper("u1"))).Then()
	s.Given(unlocked).When(asParticipant("u2", takePaper("u2"))).Refused("decision/papers-over")
	secretVote(t, eleven).When(asParticipant("u2", takePaper("u2"))).Refused("decision/not-blind")

	var papers []proto.Message
	for i := range decision.MostBallotPapers {
		papers = append(papers, paperTaken("x"+strconv.Itoa(i)))
	}

	s.Given(decidertest.By(nil, papers...)).When(asParticipant("u2", takePaper("u2"))).Refused("decision/papers-over")
}

func TestTakeBallotPaper_SettlesAProxy(t *testing.T) {
	t.Parallel()
	s := blindVote(t, append(voters(eleven[:10]...), voter("u6", away, proxyTo("u1"))))
	s.When(asParticipant("u1", takePaper("u6"))).Then(paperTaken("u6"))
	s.When(asParticipant("u6", takePaper("u6"))).Then(&eventv1.ProxyTakenBack{Participant: "u6"}, paperTaken("u6"))

	held := s.Given(takenBy("u1", "u6"))
	held.When(asParticipant("u6", &commandv1.TakeBackProxy{Participant: "u6"})).Refused("decision/paper-taken")
	held.Given(unlocked).When(asParticipant("u6", &commandv1.CastSecretBallot{Participant: "u6", Choice: yes})).
		Refused("decision/paper-taken")
	s.Given(takenBy("u2", "u2"), &eventv1.PresenceNoted{Participant: "u2"}).
		When(asParticipant("u2", &commandv1.GiveProxy{Participant: "u2", To: "u3"})).Refused("decision/paper-taken")
}

func TestUnlockBox_NeedsFivePeopleWithPapers(t *testing.T) {
	t.Parallel()
	unlock := asFacilitator(&commandv1.UnlockBox{})
	four := blindVote(t, append(voters(eleven[:10]...), voter("u6", away, proxyTo("u1"))), "u1", "u2", "u3", "u4")
	four.When(unlock).Refused("decision/papers-too-few")
	four.Given(takenBy("u1", "u6")).When(unlock).Refused("decision/papers-too-few")
	five := four.Given(takenBy("u5", "u5"))
	five.When(unlock).Then(unlocked)
	five.Given(unlocked).When(unlock).Then()

	if got := five.State().WithoutPaper(); !slices.Equal(got, []string{"p1", "p2", "p3", "p4", "p5", "u6"}) {
		t.Errorf("WithoutPaper = %v, want p1 to p5 and u6", got)
	}
}

func TestLockedBoxTakesNoBallot(t *testing.T) {
	t.Parallel()

	locked := blindVote(t, voters(eleven...), eleven[:5]...)
	named := asParticipant("u1", &commandv1.CastSecretBallot{Participant: "u1", Choice: yes})
	locked.When(named).Refused("decision/box-locked")
	locked.Given(unlocked).When(named).Then()
	locked.When(asFacilitator(closeVoting)).Refused("decision/close-locked")
	locked.When(sentAs(eventv1.Capacity_CAPACITY_CLERK, "", closeVoting)).Refused("decision/box-closed") // the count begins

	timed := given(t, &eventv1.CharterWritten{Charter: boxed(simple)},
		&eventv1.VotingOpened{Electors: voters(eleven...), Box: blindBox, ClosesAt: timestamppb.New(decidertest.Now)}, unlocked)
	for code, s := range map[string]decidertest.Scenario[decision.State]{
		"":                      locked.Given(unlocked),
		"decision/box-locked":   locked,
		"decision/meeting-over": locked.Given(unlocked, &eventv1.VotingStopped{}),
		"decision/too-late":     timed,
	} {
		if _, err := s.State().CheckPaperBallot(yes, nil, decidertest.Now.Add(time.Second)); decider.CodeOf(err) != code {
			t.Errorf("CheckPaperBallot = %v, want the code %q", err, code)
		}
	}
}

func TestBlindVote_CountsOnePersonOnce(t *testing.T) {
	t.Parallel()
	withTwoPapers := blindVote(t, voters(eleven...), eleven...).Given(electorMerged(voter("u1")))
	withTwoPapers.When(asFacilitator(&commandv1.UnlockBox{})).Refused("decision/two-papers")
	withTwoPapers.Given(unlocked).When(asFacilitator(closeVoting)).Refused("decision/two-papers")

	for holder, other := range map[string]string{"u1": "u2", "u2": "u1"} {
		s := blindVote(t, voters(eleven...), holder).Given(unlocked, electorMerged(voter("u1"))).State()
		d := s.AnonymizeBallots(append(withPapers(yes), secretBallots([]string{other}, no)...))
		if len(d.Ballots) != 1 || d.Ballots[0].Choice != yes || !slices.Equal(d.TookPart, []string{"u1"}) {
			t.Errorf("Draw when %s has the paper = %v, want only its ballot, with u1 as the voter", holder, d)
		}
	}
}

func TestBlindClose_PublishesPapersWithoutChoices(t *testing.T) {
	t.Parallel()

	s := blindVote(t, voters(eleven...), eleven[:6]...).Given(unlocked)

	published := func(telling eventv1.Telling, papers int, tookPart []string, named ...string) *eventv1.BoxOpened {
		b := &eventv1.BoxOpened{Telling: telling, TookPart: tookPart}
		for _, ballot := range slices.Backward(withPapers(make([]eventv1.Choice, papers)...)) {
			b.Receipts, b.Papers = append(b.Receipts, ballot.Receipt), append(b.Papers, ballot.Paper)
		}
		b.Receipts = append(b.Receipts, receipts(named)...)
		return b
	}

	// Six people took a paper and five cast it. A seventh voted without one.
	s.When(closeWithBallots(s, append(withPapers(yes, no, yes, no, yes), secretBallots([]string{"u2"}, yes)...)...)).Then(&eventv1.VotingClosed{
		Outcome: adopted, Tally: &eventv1.Tally{For: 4, Against: 2}, Box: published(allTotals, 5, eleven[:7], "u2"),
	})
	s.When(closeWithBallots(s, withPapers(yes, yes, yes, no, yes)...)).
		Then(&eventv1.VotingClosed{Outcome: adopted, Box: published(largeMajority, 5, eleven[:6])})
	s.When(closeWithBallots(s, withPapers(yes, no, yes)...)).
		Then(&eventv1.VotingClosed{Outcome: adopted, Box: published(outcomeOnly, 3, nil)})
}

func TestLockedBoxClosesWithTheMeeting(t *testing.T) {
	t.Parallel()

	locked := blindVote(t, voters(eleven...), "u1").Given(&eventv1.VotingStopped{})
	locked.When(asFacilitator(closeVoting)).Refused("decision/box-closed") // the ballots service takes the close from here

	counted := locked.Given(&eventv1.VotingClosed{Outcome: undecided, Box: &eventv1.BoxOpened{}})
	counted.When(asParticipant("u2", takePaper("u2"))).Refused("decision/not-open")
}
