package decision_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func proxyEnteredBy(recorder, to string) func(*eventv1.Elector) {
	return func(e *eventv1.Elector) {
		proxyTo(to)(e)
		e.Proxy.EnteredBy, e.Proxy.EnteredAt = recorder, timestamppb.New(decidertest.Now)
	}
}

func writePlan(electors ...*eventv1.Elector) *commandv1.WriteCharter {
	c := write(simple)
	c.Electors = electors
	return c
}

func plannedCharter(electors ...*eventv1.Elector) *eventv1.CharterWritten {
	c := charter(simple)
	c.Electors = electors
	return c
}

func TestProxy_NamesItsRecorder(t *testing.T) {
	t.Parallel()
	posed := given(t)
	forged := proxyEnteredBy("u2", "u1")
	posed.When(asFacilitator(writePlan(voter("u1"), voter("u2", away, forged)))).Then(plannedCharter(
		voter("u1"), voter("u2", away, proxyEnteredBy("p1", "u1")),
	))

	// If another facilitator opens the vote, the proxy keeps its recorder.
	posed.Given(plannedCharter(voter("u1"), voter("u2", away, proxyEnteredBy("p1", "u1")))).
		When(sentAs(eventv1.Capacity_CAPACITY_FACILITATOR, "u1", openWith(voter("u1"), voter("u2", away, proxyTo("u1"))))).
		Then(open(voter("u1"), voter("u2", away, proxyEnteredBy("p1", "u1"))))
}

func TestProxy_NeverGoesToItsRecorder(t *testing.T) {
	t.Parallel()
	electors := []*eventv1.Elector{voter("p1"), voter("u2", away, proxyTo("p1"))}
	given(t).When(asFacilitator(writePlan(electors...))).Refused("decision/proxy-to-recorder")
	given(t, charter(simple)).When(asFacilitator(openWith(electors...))).Refused("decision/proxy-to-recorder")
	// A charter of an older version contains such a proxy.
	given(t, plannedCharter(electors...)).When(asFacilitator(openWith())).Refused("decision/proxy-to-recorder")
	given(t, charter(simple)).When(sentAs(eventv1.Capacity_CAPACITY_IMPORT, "", openWith(electors...))).Then(open(electors...))
}

func TestTakeBackProxy(t *testing.T) {
	t.Parallel()

	takeBack := &commandv1.TakeBackProxy{Participant: "u2"}
	ended := &eventv1.ProxyTakenBack{Participant: "u2", WithoutVote: true}
	electors := []*eventv1.Elector{voter("u1"), voter("p1"), voter("u2", away, proxyEnteredBy("p1", "u1"))}

	before := given(t, plannedCharter(electors...))
	before.When(asParticipant("u2", takeBack)).Then(ended)
	before.When(asParticipant("u1", takeBack)).Refused("decision/not-your-ballot")
	before.When(asFacilitator(takeBack)).Refused("decision/not-your-ballot")
	before.Given(ended).When(asParticipant("u2", takeBack)).Then()
	before.Given(ended).When(asFacilitator(writePlan(electors...))).Refused("decision/proxy-ended")

	voted := given(t, charter(simple), open(electors...)).Given(
		castBy("u1", ballot("u2", yes)), castBy("p1", ballot("p1", no)),
	)
	voted.When(asParticipant("u2", takeBack)).Then(ended)
	voted.Given(ended).When(closeVoting).Then(closedWith(rejected, 0, 0, 1)) // the ballot cast by proxy no longer counts
	voted.Given(ended).When(asParticipant("u1", castFor(ballot("u2", yes)))).Refused("decision/absent")

	if e := voted.State().ElectorOf("u2"); e.Proxy == nil {
		t.Error("Proxy = nil without ProxyTakenBack, want the proxy of the logged event unchanged")
	}

	voted.Given(closed).When(asParticipant("u2", takeBack)).Refused("decision/not-open")
}

// In a secret vote the ballot cast by proxy is already in the box. It does not count; a ballot cast by the member does.
func TestTakeBackProxy_InSecret(t *testing.T) {
	t.Parallel()
	ended := given(t, secretCharter(simple), open(voter("u1"), voter("u2", away, proxyEnteredBy("p1", "u1"))),
		&eventv1.ProxyTakenBack{Participant: "u2", WithoutVote: true}).State()
	for inPerson, want := range map[bool]int{false: 1, true: 2} {
		drawn := ended.AnonymizeBallots([]decision.SecretBallot{{Participant: "u1", Choice: no, InPerson: true}, {
			Participant: "u2", Choice: yes, InPerson: inPerson,
		}})
		if len(drawn.Ballots) != want || len(drawn.TookPart) != want {
			t.Errorf("Draw with a ballot cast in person = %v: got %v, want %d ballots", inPerson, drawn, want)
		}
	}
}

func TestGiveProxy(t *testing.T) {
	t.Parallel()

	give := func(to string) *commandv1.GiveProxy { return &commandv1.GiveProxy{Participant: "u2", To: to} }

	proxyGiven := func(to string) *eventv1.ProxyGiven {
		return &eventv1.ProxyGiven{Elector: voter("u2", away, proxyEnteredBy("u2", to))}
	}

	voting := given(t, charter(simple), open(voter("u1"), voter("p1"), voter("u2", away)))
	voting.When(asParticipant("u2", give("u1"))).Then(proxyGiven("u1"))
	voting.When(asFacilitator(give("u1"))).Refused("decision/not-your-ballot")
	voting.When(asParticipant("u2", give("u2"))).Refused("decision/proxy-to-oneself")
	voting.When(asParticipant("u1", &commandv1.GiveProxy{Participant: "u1", To: "p1"})).Refused("decision/proxy-while-here")
	voting.When(asParticipant("u3", &commandv1.GiveProxy{Participant: "u3", To: "p1"})).Refused("decision/not-in-electorate")
	voting.Given(closed).When(asParticipant("u2", give("u1"))).Refused("decision/not-open")

	held := voting.Given(proxyGiven("u1"))
	held.When(asParticipant("u2", give("u1"))).Then()
	held.When(asParticipant("u1", castFor(ballot("u2", yes)))).Then(ballot("u2", yes))
	ended := &eventv1.ProxyTakenBack{Participant: "u2", WithoutVote: true}
	held.When(asParticipant("u2", &commandv1.TakeBackProxy{Participant: "u2"})).Then(ended)
	held.Given(ended).When(asParticipant("u2", give("u1"))).Then(proxyGiven("u1")) // the member can change their mind

	// A ballot cast by the first holder is void once the proxy has another holder.
	changed := held.Given(castBy("u1", ballot("u2", yes))).Given(proxyGiven("p1"))
	if _, cast := changed.State().Ballots["u2"]; cast {
		t.Error("u2 has a ballot after the proxy got another holder, want none")
	}
}

// A leader can neither remove nor replace a proxy that the member gave, by writing the charter or by opening the vote.
func TestGiveProxy_LeadersDoNotChangeIt(t *testing.T) {
	t.Parallel()
	own := voter("u2", away, proxyEnteredBy("u2", "u1"))
	before := given(t, plannedCharter(voter("u1"), voter("p1"), voter("u2", away)), &eventv1.ProxyGiven{Elector: own})
	for _, elector := range []*eventv1.Elector{voter("u2", away), voter("u2", away, proxyTo("p1"))} {
		before.When(asFacilitator(writePlan(voter("u1"), voter("p1"), elector))).Then(plannedCharter(voter("u1"), voter("p1"), own))
		before.When(asFacilitator(openWith(voter("u1"), voter("p1"), elector))).Then(open(voter("u1"), voter("p1"), own))
	}

	// If the holder is absent, the vote can still open, and the member has no proxy.
	before.When(asFacilitator(openWith(
		voter("u1", away), voter("p1"), voter("u2", away),
	))).Then(open(voter("u1", away), voter("p1"), voter("u2", away)))
}

func TestOwnProxyLapsesIfItsHolderCannotVote(t *testing.T) {
	t.Parallel()

	giver := voter("u2", away, proxyEnteredBy("u2", "u1"))
	for name, holder := range map[string]*eventv1.Elector{"is away": voter("u1", away), "gave a proxy too": voter("u1", proxyEnteredBy("u1", "p1"))} {
		t.Run(name, func(t *testing.T) {
			given(t, plannedCharter(voter("p1"), holder, giver)).When(asFacilitator(openWith())).Then(open(voter("p1"), holder, voter("u2", away)))
		})
	}
}

func TestProxyStaysOnceTheDeadlineHasPassed(t *testing.T) {
	t.Parallel()

	ended := &eventv1.VotingOpened{
		Electors: []*eventv1.Elector{voter("u1", away, proxyTo("u2")), voter("u2")}, ClosesAt: timestamppb.New(decidertest.Now.Add(-time.Hour)),
	}
	given(t, charter(simple), ended).When(asParticipant("u1", &commandv1.TakeBackProxy{Participant: "u1"})).Refused("decision/too-late")
}
