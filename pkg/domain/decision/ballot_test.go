package decision_test

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Who may cast, enter and replace a ballot.

const (
	byThemself  = eventv1.BallotOrigin_BALLOT_ORIGIN_OWN
	byProxy     = eventv1.BallotOrigin_BALLOT_ORIGIN_PROXY
	confirmed   = eventv1.BallotOrigin_BALLOT_ORIGIN_CONFIRMED
	writtenDown = eventv1.BallotOrigin_BALLOT_ORIGIN_ENTERED
)

// castBy is a ballot cast by a participant; wrote is a ballot that the facilitator p1 entered for another person.
func castBy(who string, b *eventv1.BallotCast) *eventv1.Commit {
	return decidertest.By(&eventv1.Actor{Participant: who, Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}, b)
}

func wrote(id string, c eventv1.Choice) *eventv1.Commit {
	return decidertest.By(&eventv1.Actor{Participant: "p1", Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}, typed(id, c))
}

func typed(id string, c eventv1.Choice) *eventv1.BallotCast {
	return &eventv1.BallotCast{Participant: id, Choice: c, EnteredBy: "p1"}
}

func originOf(t *testing.T, s decidertest.Scenario[decision.State], id string, want eventv1.BallotOrigin) {
	t.Helper()
	if got := s.State().Ballots[id].Origin; got != want {
		t.Errorf("the ballot of %s came in as %v, want %v", id, got, want)
	}
}

func TestAnEnteredBallotNeverReplacesAnOwnOneWhoeverEntersIt(t *testing.T) {
	t.Parallel()

	voted := given(t, charter(simple), open(who("u1"), who("u2"), who("p1"))).Given(castBy("u1", ballot("u1", yes)))
	originOf(t, voted, "u1", byThemself)

	for _, c := range []eventv1.Choice{yes, no, abstain} {
		voted.When(running(castFor(typed("u1", c)))).Refused("decision/own-ballot")
		voted.When(running(castFor(ballot("u1", c)))).Refused("decision/own-ballot")
		voted.When(seated("u2", castFor(ballot("u1", c)))).Refused("decision/own-ballot")
		for _, capacity := range []eventv1.Capacity{eventv1.Capacity_CAPACITY_OPERATOR, eventv1.Capacity_CAPACITY_IMPORT, eventv1.Capacity_CAPACITY_CLERK} {
			voted.When(from(capacity, "", castFor(ballot("u1", c)))).Refused("decision/own-ballot")
		}
	}

	// One refused ballot refuses the whole show of hands, and the error names the voter.
	voted.When(running(castFor(typed("u2", no), typed("u1", no)))).Refused("decision/own-ballot")
	voted.When(running(castFor(typed("u2", no)))).Then(typed("u2", no))
	voted.When(seated("u1", castFor(ballot("u1", no)))).Then(ballot("u1", no)) // she can change it
	facilitator := voted.Given(decidertest.By(running(end).Actor, ballot("p1", yes)))
	originOf(t, facilitator, "p1", byThemself)
	facilitator.When(from(eventv1.Capacity_CAPACITY_FACILITATOR, "u2", castFor(ballot("p1", no)))).Refused("decision/own-ballot")
}

func TestAnOwnBallotReplacesAnEnteredOneOrConfirmsIt(t *testing.T) {
	t.Parallel()

	room := given(t, charter(simple), open(who("u1"), who("u2"))).Given(wrote("u1", yes))
	originOf(t, room, "u1", writtenDown)
	room.When(running(castFor(typed("u1", no)))).Then(typed("u1", no)) // an entry mistake is corrected

	room.When(seated("u1", castFor(ballot("u1", yes)))).Then(ballot("u1", yes))
	agreed := room.Given(castBy("u1", ballot("u1", yes)))
	originOf(t, agreed, "u1", confirmed)
	originOf(t, agreed.Given(castBy("u1", ballot("u1", yes))), "u1", confirmed)
	agreed.When(running(castFor(typed("u1", no)))).Refused("decision/own-ballot")

	changed := room.Given(castBy("u1", ballot("u1", no)))
	originOf(t, changed, "u1", byThemself)

	if s := changed.State(); s.Choice("u1") != no || s.Ballots["u1"].EnteredBy != "" {
		t.Errorf("after she changed it: %+v", s.Ballots["u1"])
	}
}

func TestWhoGaveAProxyAndVotesTakesTheVoteBack(t *testing.T) {
	t.Parallel()

	room := given(t, charter(simple), open(who("u1"), who("u2", away, proxyTo("u1")), who("p1")))
	carried := room.Given(castBy("u1", ballot("u2", no)))
	originOf(t, carried, "u2", byProxy)

	// The proxy holder changes their mind.
	carried.When(seated("u1", castFor(ballot("u2", yes)))).Then(ballot("u2", yes))
	carried.When(running(castFor(typed("u2", yes)))).Refused("decision/own-ballot")

	back := &eventv1.ProxyTakenBack{Participant: "u2"}
	carried.When(seated("u2", castFor(ballot("u2", yes)))).Then(back, ballot("u2", yes))
	taken := carried.Given(decidertest.By(seated("u2", end).Actor, back, ballot("u2", yes)))
	originOf(t, taken, "u2", byThemself)
	taken.When(seated("u1", castFor(ballot("u2", no)))).Refused("decision/own-ballot")

	if e := taken.State().Standing("u2"); e.Proxy != nil || !e.Present {
		t.Errorf("her line still says %v", e)
	}

	// The member can also vote after the holder left.
	room.Given(&eventv1.PresenceNoted{Participant: "u1"}).When(seated("u2", castFor(ballot("u2", yes)))).Then(back, ballot("u2", yes))
	// A facilitator who holds a proxy casts the ballot as its holder; it is not an entered one.
	toFacilitator := given(t, charter(simple), open(who("p1"), who("u2", away, proxyTo("p1"))))
	toFacilitator.When(running(castFor(typed("u2", yes)))).Then(ballot("u2", yes))
}

func TestEnteredAdviceNeverReplacesOwnAdvice(t *testing.T) {
	t.Parallel()

	asked := given(t, charter(simple), open(who("u1"), who("f1", with(consulted))))

	advice := func(c eventv1.Choice) *eventv1.AdviceGiven {
		return &eventv1.AdviceGiven{Participant: "f1", Advice: c}
	}

	give := func(c eventv1.Choice) *commandv1.GiveAdvice {
		return &commandv1.GiveAdvice{Advice: []*eventv1.AdviceGiven{advice(c)}}
	}

	heard := asked.Given(decidertest.By(running(end).Actor, advice(yes)))
	heard.When(running(give(no))).Then(advice(no))
	heard.When(seated("f1", give(no))).Then(advice(no))
	said := asked.Given(decidertest.By(seated("f1", end).Actor, advice(yes)))
	said.When(running(give(no))).Refused("decision/own-advice")
	said.When(seated("f1", give(no))).Then(advice(no))
}

func TestObjectingBallotIsWithdrawnOnlyByItsVoter(t *testing.T) {
	t.Parallel()

	asked := given(t, charter(&eventv1.Rule{Method: consent}), open(all("u1", "u2")...))
	objects := asked.Given(castBy("u2", ballot("u2", no)))
	for _, kind := range []eventv1.ActKind{takenBack, integrated} {
		objects.When(running(record(objection(kind, "u2")))).Refused("decision/own-objection")
		objects.When(from(eventv1.Capacity_CAPACITY_OPERATOR, "", record(objection(kind, "u2")))).Refused("decision/own-objection")
		asked.Given(wrote("u2", no)).When(running(record(objection(kind, "u2")))).Then(objection(kind, "u2"))
	}

	objects.When(seated("u2", record(objection(takenBack, "u2")))).Then(objection(takenBack, "u2"))
	// The record shows that the group dismissed it.
	objects.When(running(record(objection(dismissed, "u2")))).Then(objection(dismissed, "u2"))
	text := &commandv1.AmendProposal{Text: words, Objector: "u2"}

	// Then everyone is asked again.
	objects.When(running(text)).Then(&eventv1.ProposalAmended{Text: sealed, Objector: "u2"}, objection(integrated, "u2"))
}

func TestACorrectionKeepsWhatPeopleVotedThemselves(t *testing.T) {
	t.Parallel()

	steps := func(u1, u2 eventv1.Choice) *commandv1.CorrectDecision {
		cast := castFor(ballot("u2", u2))
		if u1 != none {
			cast = castFor(ballot("u1", u1), ballot("u2", u2))
		}
		c := &commandv1.CorrectDecision{Reason: words}
		for _, step := range []proto.Message{pose, write(simple), openWith(all("u1", "u2")...), cast, end} {
			c.Steps = append(c.Steps, decidertest.Command(step))
		}
		return c
	}

	before := given(t, charter(simple), open(all("u1", "u2")...)).Given(castBy("u1", ballot("u1", yes)), wrote("u2", yes), closed)
	for _, capacity := range []eventv1.Capacity{eventv1.Capacity_CAPACITY_FACILITATOR, eventv1.Capacity_CAPACITY_OPERATOR, eventv1.Capacity_CAPACITY_IMPORT} {
		before.When(from(capacity, "", steps(no, yes))).Refused("decision/own-ballot")
		before.When(from(capacity, "", steps(none, yes))).Refused("decision/own-ballot")
	}

	corrected := []proto.Message{&eventv1.DecisionCorrected{Reason: sealed}, posed, charter(simple), open(all("u1", "u2")...), ballot("u1", yes), ballot("u2", no), closedWith(rejected, eventv1.OutcomeReason_OUTCOME_REASON_TIE_STATUS_QUO, 1, 1)}
	before.When(from(eventv1.Capacity_CAPACITY_IMPORT, "", steps(yes, no))).Then(corrected...)
	after := before.Given(decidertest.By(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_IMPORT}, corrected...))
	originOf(t, after, "u1", byThemself)
	after.When(running(steps(no, no))).Refused("decision/own-ballot") // further corrections cannot change it either
}

func TestOldRecordsKeepReplacedBallots(t *testing.T) {
	t.Parallel()
	// Once, the facilitator could replace a vote. Such records keep their outcome.
	log := given(t, charter(simple), open(all("u1", "u2")...)).Given(castBy("u1", ballot("u1", yes)), wrote("u1", no), castBy("u2", ballot("u2", yes)))
	if s := log.State(); s.Choice("u1") != no {
		t.Errorf("the record says that the last ballot was %v", s.Choice("u1"))
	}
	originOf(t, log, "u1", writtenDown)
}
