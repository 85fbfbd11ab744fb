package decision_test

import (
	"testing"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// writtenBy is a proxy to a participant, recorded by the given facilitator.
func writtenBy(leader, to string) func(*eventv1.Elector) {
	return func(e *eventv1.Elector) {
		proxyTo(to)(e)
		e.Proxy.EnteredBy, e.Proxy.EnteredAt = leader, timestamppb.New(decidertest.Now)
	}
}

func plans(electors ...*eventv1.Elector) *commandv1.WriteCharter {
	c := write(simple)
	c.Electors = electors
	return c
}

func planned(electors ...*eventv1.Elector) *eventv1.CharterWritten {
	c := charter(simple)
	c.Electors = electors
	return c
}

func TestProxy_NamesItsRecorder(t *testing.T) {
	t.Parallel()
	asked := given(t)
	forged := writtenBy("u2", "u1")
	asked.When(running(plans(who("u1"), who("u2", away, forged)))).Then(planned(
		who("u1"), who("u2", away, writtenBy("p1", "u1")),
	))

	// If another facilitator opens the vote, the proxy keeps its recorder.
	asked.Given(planned(who("u1"), who("u2", away, writtenBy("p1", "u1")))).
		When(from(eventv1.Capacity_CAPACITY_FACILITATOR, "u1", openWith(who("u1"), who("u2", away, proxyTo("u1"))))).
		Then(open(who("u1"), who("u2", away, writtenBy("p1", "u1"))))
}

func TestProxy_NeverGoesToItsRecorder(t *testing.T) {
	t.Parallel()
	lines := []*eventv1.Elector{who("p1"), who("u2", away, proxyTo("p1"))}
	given(t).When(running(plans(lines...))).Refused("decision/proxy-to-recorder")
	given(t, charter(simple)).When(running(openWith(lines...))).Refused("decision/proxy-to-recorder")
	// A charter of an older version contains such a proxy.
	given(t, planned(lines...)).When(running(openWith())).Refused("decision/proxy-to-recorder")
	given(t, charter(simple)).When(from(eventv1.Capacity_CAPACITY_IMPORT, "", openWith(lines...))).Then(open(lines...))
}

func TestTakeBackProxy(t *testing.T) {
	t.Parallel()

	back := &commandv1.TakeBackProxy{Participant: "u2"}
	ended := &eventv1.ProxyTakenBack{Participant: "u2", WithoutVote: true}
	lines := []*eventv1.Elector{who("u1"), who("p1"), who("u2", away, writtenBy("p1", "u1"))}

	before := given(t, planned(lines...))
	before.When(seated("u2", back)).Then(ended)
	before.When(seated("u1", back)).Refused("decision/not-your-ballot")
	before.When(running(back)).Refused("decision/not-your-ballot")
	before.Given(ended).When(seated("u2", back)).Then()
	before.Given(ended).When(running(plans(lines...))).Refused("decision/proxy-ended")

	voted := given(t, charter(simple), open(lines...)).Given(
		castBy("u1", ballot("u2", yes)), castBy("p1", ballot("p1", no)),
	)
	voted.When(seated("u2", back)).Then(ended)
	voted.Given(ended).When(end).Then(closedWith(rejected, 0, 0, 1)) // the ballot cast by proxy no longer counts
	voted.Given(ended).When(seated("u1", castFor(ballot("u2", yes)))).Refused("decision/absent")

	if e := voted.State().Standing("u2"); e.Proxy == nil {
		t.Error("the fold changed the event of the log")
	}

	voted.Given(closed).When(seated("u2", back)).Refused("decision/not-open")
}

// In a secret vote the ballot cast by proxy is already in the box. It does not count; a ballot cast by the member does.
func TestTakeBackProxy_InSecret(t *testing.T) {
	t.Parallel()
	ended := given(t, secretly(simple), open(who("u1"), who("u2", away, writtenBy("p1", "u1"))),
		&eventv1.ProxyTakenBack{Participant: "u2", WithoutVote: true}).State()
	for inPerson, want := range map[bool]int{false: 1, true: 2} {
		drawn := ended.Draw([]decision.SecretBallot{{Participant: "u1", Choice: no, InPerson: true}, {
			Participant: "u2", Choice: yes, InPerson: inPerson,
		}})
		if len(drawn.Ballots) != want || len(drawn.TookPart) != want {
			t.Errorf("cast by the member: %v; counted: %v", inPerson, drawn)
		}
	}
}

func TestGiveProxy(t *testing.T) {
	t.Parallel()

	give := func(to string) *commandv1.GiveProxy { return &commandv1.GiveProxy{Participant: "u2", To: to} }

	given2 := func(to string) *eventv1.ProxyGiven {
		return &eventv1.ProxyGiven{Elector: who("u2", away, writtenBy("u2", to))}
	}

	voting := given(t, charter(simple), open(who("u1"), who("p1"), who("u2", away)))
	voting.When(seated("u2", give("u1"))).Then(given2("u1"))
	voting.When(running(give("u1"))).Refused("decision/not-your-ballot")
	voting.When(seated("u2", give("u2"))).Refused("decision/proxy-to-oneself")
	voting.When(seated("u1", &commandv1.GiveProxy{Participant: "u1", To: "p1"})).Refused("decision/proxy-while-here")
	voting.When(seated("u3", &commandv1.GiveProxy{Participant: "u3", To: "p1"})).Refused("decision/not-in-electorate")
	voting.Given(closed).When(seated("u2", give("u1"))).Refused("decision/not-open")

	held := voting.Given(given2("u1"))
	held.When(seated("u2", give("u1"))).Then()
	held.When(seated("u1", castFor(ballot("u2", yes)))).Then(ballot("u2", yes))
	ended := &eventv1.ProxyTakenBack{Participant: "u2", WithoutVote: true}
	held.When(seated("u2", &commandv1.TakeBackProxy{Participant: "u2"})).Then(ended)
	held.Given(ended).When(seated("u2", give("u1"))).Then(given2("u1")) // the member can change their mind

	// A ballot cast by the first holder is void once the proxy has another holder.
	changed := held.Given(castBy("u1", ballot("u2", yes))).Given(given2("p1"))
	if _, cast := changed.State().Ballots["u2"]; cast {
		t.Error("the ballot of the first holder still counts")
	}
}

// A leader can neither remove nor replace a proxy that the member gave, by writing the charter or by opening the vote.
func TestGiveProxy_LeadersDoNotChangeIt(t *testing.T) {
	t.Parallel()
	own := who("u2", away, writtenBy("u2", "u1"))
	before := given(t, planned(who("u1"), who("p1"), who("u2", away)), &eventv1.ProxyGiven{Elector: own})
	for _, line := range []*eventv1.Elector{who("u2", away), who("u2", away, proxyTo("p1"))} {
		before.When(running(plans(who("u1"), who("p1"), line))).Then(planned(who("u1"), who("p1"), own))
		before.When(running(openWith(who("u1"), who("p1"), line))).Then(open(who("u1"), who("p1"), own))
	}

	// If the holder is absent, the vote can still open, and the member has no proxy.
	before.When(running(openWith(
		who("u1", away), who("p1"), who("u2", away),
	))).Then(open(who("u1", away), who("p1"), who("u2", away)))
}
