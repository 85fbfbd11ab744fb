package decision_test

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Who may cast, enter and replace a ballot.

const (
	ownOrigin     = eventv1.BallotOrigin_BALLOT_ORIGIN_OWN
	byProxy       = eventv1.BallotOrigin_BALLOT_ORIGIN_PROXY
	confirmed     = eventv1.BallotOrigin_BALLOT_ORIGIN_CONFIRMED
	enteredOrigin = eventv1.BallotOrigin_BALLOT_ORIGIN_ENTERED
)

// castBy is a ballot cast by a participant; enteredCommit is a ballot that the facilitator p1 entered for another person.
func castBy(who string, b *eventv1.BallotCast) *eventv1.Commit {
	return decidertest.By(participantActor(who), b)
}

func enteredCommit(id string, c eventv1.Choice) *eventv1.Commit {
	return decidertest.By(facilitatorActor, enteredBallot(id, c))
}

func enteredBallot(id string, c eventv1.Choice) *eventv1.BallotCast {
	return &eventv1.BallotCast{Participant: id, Choice: c, EnteredBy: "p1"}
}

func wantOrigin(t *testing.T, s decidertest.Scenario[decision.State], id string, want eventv1.BallotOrigin) {
	t.Helper()
	if got := s.State().Ballots[id].Origin; got != want {
		t.Errorf("origin of %s's ballot = %v, want %v", id, got, want)
	}
}

func TestEnteredBallotNeverReplacesAnOwnOne(t *testing.T) {
	t.Parallel()

	voted := given(t, charter(simple), open(voter("u1"), voter("u2"), voter("p1"))).Given(castBy("u1", ballot("u1", yes)))
	wantOrigin(t, voted, "u1", ownOrigin)

	for _, c := range []eventv1.Choice{yes, no, abstain} {
		voted.When(asFacilitator(castFor(enteredBallot("u1", c)))).Refused("decision/own-ballot")
		voted.When(asFacilitator(castFor(ballot("u1", c)))).Refused("decision/own-ballot")
		voted.When(asParticipant("u2", castFor(ballot("u1", c)))).Refused("decision/own-ballot")
		for _, capacity := range []eventv1.Capacity{eventv1.Capacity_CAPACITY_OPERATOR, eventv1.Capacity_CAPACITY_IMPORT, eventv1.Capacity_CAPACITY_CLERK} {
			voted.When(sentAs(capacity, "", castFor(ballot("u1", c)))).Refused("decision/own-ballot")
		}
	}

	// One refused ballot refuses the whole show of hands, and the error names the voter.
	voted.When(asFacilitator(castFor(enteredBallot("u2", no), enteredBallot("u1", no)))).Refused("decision/own-ballot")
	voted.When(asFacilitator(castFor(enteredBallot("u2", no)))).Then(enteredBallot("u2", no))
	voted.When(asParticipant("u1", castFor(ballot("u1", no)))).Then(ballot("u1", no)) // she can change it
	facilitatorVoted := voted.Given(decidertest.By(facilitatorActor, ballot("p1", yes)))
	wantOrigin(t, facilitatorVoted, "p1", ownOrigin)
	facilitatorVoted.When(sentAs(eventv1.Capacity_CAPACITY_FACILITATOR, "u2", castFor(ballot("p1", no)))).Refused("decision/own-ballot")
}

func TestAnOwnBallotReplacesAnEnteredOneOrConfirmsIt(t *testing.T) {
	t.Parallel()

	room := given(t, charter(simple), open(voter("u1"), voter("u2"))).Given(enteredCommit("u1", yes))
	wantOrigin(t, room, "u1", enteredOrigin)
	room.When(asFacilitator(castFor(enteredBallot("u1", no)))).Then(enteredBallot("u1", no)) // an entry mistake is corrected

	room.When(asParticipant("u1", castFor(ballot("u1", yes)))).Then(ballot("u1", yes))
	agreed := room.Given(castBy("u1", ballot("u1", yes)))
	wantOrigin(t, agreed, "u1", confirmed)
	wantOrigin(t, agreed.Given(castBy("u1", ballot("u1", yes))), "u1", confirmed)
	agreed.When(asFacilitator(castFor(enteredBallot("u1", no)))).Refused("decision/own-ballot")

	changed := room.Given(castBy("u1", ballot("u1", no)))
	wantOrigin(t, changed, "u1", ownOrigin)

	if s := changed.State(); s.Choice("u1") != no || s.Ballots["u1"].EnteredBy != "" {
		t.Errorf("changed ballot = %+v, want one against that no one entered", s.Ballots["u1"])
	}
}

func TestVotingInPersonEndsAProxy(t *testing.T) {
	t.Parallel()

	room := given(t, charter(simple), open(voter("u1"), voter("u2", away, proxyTo("u1")), voter("p1")))
	castByProxy := room.Given(castBy("u1", ballot("u2", no)))
	wantOrigin(t, castByProxy, "u2", byProxy)

	// The proxy holder changes their mind.
	castByProxy.When(asParticipant("u1", castFor(ballot("u2", yes)))).Then(ballot("u2", yes))
	castByProxy.When(asFacilitator(castFor(enteredBallot("u2", yes)))).Refused("decision/own-ballot")

	proxyEnded := &eventv1.ProxyTakenBack{Participant: "u2"}
	castByProxy.When(asParticipant("u2", castFor(ballot("u2", yes)))).Then(proxyEnded, ballot("u2", yes))
	castInPerson := castByProxy.Given(decidertest.By(participantActor("u2"), proxyEnded, ballot("u2", yes)))
	wantOrigin(t, castInPerson, "u2", ownOrigin)
	castInPerson.When(asParticipant("u1", castFor(ballot("u2", no)))).Refused("decision/own-ballot")

	if e := castInPerson.State().ElectorOf("u2"); e.Proxy != nil || !e.Present {
		t.Errorf("elector after voting in person = %v, want present and without a proxy", e)
	}

	// The member can also vote after the holder left.
	room.Given(&eventv1.PresenceNoted{Participant: "u1"}).When(asParticipant("u2", castFor(ballot("u2", yes)))).Then(proxyEnded, ballot("u2", yes))
	// A facilitator who holds a proxy casts the ballot as its holder; it is not an entered one.
	toFacilitator := given(t, charter(simple), open(voter("p1"), voter("u2", away, proxyTo("p1"))))
	toFacilitator.When(asFacilitator(castFor(enteredBallot("u2", yes)))).Then(ballot("u2", yes))
}

func TestEnteredAdviceNeverReplacesOwnAdvice(t *testing.T) {
	t.Parallel()

	voting := given(t, charter(simple), open(voter("u1"), voter("f1", withStanding(consulted))))

	advice := func(c eventv1.Choice) *eventv1.AdviceGiven {
		return &eventv1.AdviceGiven{Participant: "f1", Advice: c}
	}

	give := func(c eventv1.Choice) *commandv1.GiveAdvice {
		return &commandv1.GiveAdvice{Advice: []*eventv1.AdviceGiven{advice(c)}}
	}

	enteredAdvice := voting.Given(decidertest.By(facilitatorActor, advice(yes)))
	enteredAdvice.When(asFacilitator(give(no))).Then(advice(no))
	enteredAdvice.When(asParticipant("f1", give(no))).Then(advice(no))
	ownAdvice := voting.Given(decidertest.By(participantActor("f1"), advice(yes)))
	ownAdvice.When(asFacilitator(give(no))).Refused("decision/own-advice")
	ownAdvice.When(asParticipant("f1", give(no))).Then(advice(no))
}

func TestObjectingBallotIsWithdrawnOnlyByItsVoter(t *testing.T) {
	t.Parallel()

	voting := given(t, charter(&eventv1.Rule{Method: consent}), open(voters("u1", "u2")...))
	objected := voting.Given(castBy("u2", ballot("u2", no)))
	for _, kind := range []eventv1.ActKind{takenBack, integrated} {
		objected.When(asFacilitator(record(objection(kind, "u2")))).Refused("decision/own-objection")
		objected.When(sentAs(eventv1.Capacity_CAPACITY_OPERATOR, "", record(objection(kind, "u2")))).Refused("decision/own-objection")
		voting.Given(enteredCommit("u2", no)).When(asFacilitator(record(objection(kind, "u2")))).Then(objection(kind, "u2"))
	}

	objected.When(asParticipant("u2", record(objection(takenBack, "u2")))).Then(objection(takenBack, "u2"))
	// The record shows that the group dismissed it.
	objected.When(asFacilitator(record(objection(dismissed, "u2")))).Then(objection(dismissed, "u2"))
	text := &commandv1.AmendProposal{Text: words, Objector: "u2"}

	// Then everyone is asked again.
	objected.When(asFacilitator(text)).Then(&eventv1.ProposalAmended{Text: sealed, Objector: "u2"}, objection(integrated, "u2"))
}

func TestACorrectionKeepsWhatPeopleVotedThemselves(t *testing.T) {
	t.Parallel()

	steps := func(u1, u2 eventv1.Choice) *commandv1.CorrectDecision {
		cast := castFor(ballot("u2", u2))
		if u1 != none {
			cast = castFor(ballot("u1", u1), ballot("u2", u2))
		}
		return correction(pose, write(simple), openWith(voters("u1", "u2")...), cast, closeVoting)
	}

	before := given(t, charter(simple), open(voters("u1", "u2")...)).Given(castBy("u1", ballot("u1", yes)), enteredCommit("u2", yes), closed)
	for _, capacity := range []eventv1.Capacity{eventv1.Capacity_CAPACITY_FACILITATOR, eventv1.Capacity_CAPACITY_OPERATOR, eventv1.Capacity_CAPACITY_IMPORT} {
		before.When(sentAs(capacity, "", steps(no, yes))).Refused("decision/own-ballot")
		before.When(sentAs(capacity, "", steps(none, yes))).Refused("decision/own-ballot")
	}

	corrected := []proto.Message{&eventv1.DecisionCorrected{Reason: sealed}, posed, charter(simple), open(voters("u1", "u2")...), ballot("u1", yes), ballot("u2", no), closedWith(rejected, eventv1.OutcomeReason_OUTCOME_REASON_TIE_STATUS_QUO, 1, 1)}
	before.When(sentAs(eventv1.Capacity_CAPACITY_IMPORT, "", steps(yes, no))).Then(corrected...)
	after := before.Given(decidertest.By(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}, corrected...))
	wantOrigin(t, after, "u1", ownOrigin)
	after.When(asFacilitator(steps(no, no))).Refused("decision/own-ballot") // further corrections cannot change it either
}

func TestOldRecordsKeepReplacedBallots(t *testing.T) {
	t.Parallel()
	// Once, the facilitator could replace a vote. Such records keep their outcome.
	log := given(t, charter(simple), open(voters("u1", "u2")...)).Given(castBy("u1", ballot("u1", yes)), enteredCommit("u1", no), castBy("u2", ballot("u2", yes)))
	if s := log.State(); s.Choice("u1") != no {
		t.Errorf("Choice = %v, want the last ballot, against", s.Choice("u1"))
	}
	wantOrigin(t, log, "u1", enteredOrigin)
}

func TestOnlyHerOwnSignInVouchesForBallots(t *testing.T) {
	t.Parallel()

	const own = eventv1.BallotOrigin_BALLOT_ORIGIN_OWN
	for name, test := range map[string]struct {
		ballot decision.Ballot
		want   bool
	}{
		"her own":              {decision.Ballot{Origin: own, Signed: true}, true},
		"she confirmed it":     {decision.Ballot{Origin: eventv1.BallotOrigin_BALLOT_ORIGIN_CONFIRMED, Signed: true}, true},
		"with a card":          {decision.Ballot{Origin: own, Signed: true, ByCard: true}, false},
		"by her proxy":         {decision.Ballot{Origin: eventv1.BallotOrigin_BALLOT_ORIGIN_PROXY, Signed: true}, false},
		"a file calls it hers": {decision.Ballot{Origin: own}, false},
	} {
		vote := &decision.State{Ballots: map[string]decision.Ballot{"u1": test.ballot}}
		if got := vote.VotedInPerson("u1"); got != test.want {
			t.Errorf("%s: VotedInPerson = %t, want %t", name, got, test.want)
		}
	}
}

func TestChangingHerMindRefutesNoEntry(t *testing.T) {
	t.Parallel()

	s := given(t, charter(simple), open(voter("u1")), ownCommit("u1", yes), ownCommit("u1", no)).State()
	if s.Ballots["u1"].Refuted {
		t.Error("her second ballot counts as refuting an entered one, want no such mark")
	}
}
