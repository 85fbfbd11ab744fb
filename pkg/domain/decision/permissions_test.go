package decision_test

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Permissions of ordinary participants for ballots, acts and implementation.

func sentAs(capacity eventv1.Capacity, who string, body proto.Message) *commandv1.Command {
	return decidertest.Asked(&eventv1.Actor{Capacity: capacity, Participant: who}, body)
}

func asParticipant(who string, body proto.Message) *commandv1.Command {
	return sentAs(eventv1.Capacity_CAPACITY_PARTICIPANT, who, body)
}

func asFacilitator(body proto.Message) *commandv1.Command {
	return sentAs(eventv1.Capacity_CAPACITY_FACILITATOR, "p1", body)
}

func TestParticipantsVoteForThemselvesAndByProxy(t *testing.T) {
	t.Parallel()
	room := given(t, charter(simple), open(voter("u1"), voter("u2", away, proxyTo("u1")), voter("u3"), voter("f1", withStanding(consulted))))
	room.When(asParticipant("u1", castFor(ballot("u1", yes), ballot("u2", no)))).Then(ballot("u1", yes), ballot("u2", no))
	room.When(asParticipant("u1", castFor(ballot("u1", yes), ballot("u3", no)))).Refused("decision/not-your-ballot")
	room.When(asParticipant("u3", castFor(ballot("u2", no)))).Refused("decision/not-your-ballot")
	room.When(asParticipant("", castFor(ballot("u3", no)))).Refused("decision/not-your-ballot")
	typed := &eventv1.BallotCast{Participant: "u3", Choice: yes, EnteredBy: "p1"}
	room.When(asFacilitator(castFor(typed))).Then(typed)
	advice := &commandv1.GiveAdvice{Advice: []*eventv1.AdviceGiven{{Participant: "f1", Advice: yes}}}
	room.When(asParticipant("f1", advice)).Then(advice.Advice[0])
	room.When(asParticipant("u1", advice)).Refused("decision/not-your-ballot")
	room.When(asFacilitator(advice)).Then(advice.Advice[0])
}

func TestLateProxyBallotIsRefused(t *testing.T) {
	t.Parallel()

	deadline := decidertest.Now.Add(time.Hour)
	room := given(t, charter(simple), &eventv1.VotingOpened{Electors: []*eventv1.Elector{voter("u1"), voter("u2", away, proxyTo("u1"))}, ClosesAt: timestamppb.New(deadline)})
	for _, b := range []*eventv1.BallotCast{ballot("u1", yes), ballot("u2", yes)} {
		cmd := asParticipant("u1", castFor(b))
		cmd.OccurredAt = timestamppb.New(deadline)
		room.When(cmd).Then(b)
		cmd.OccurredAt = timestamppb.New(deadline.Add(time.Nanosecond))
		room.When(cmd).Refused("decision/too-late")
	}

	s := room.State()
	if !s.MayVote("u2", deadline) || s.MayVote("u2", deadline.Add(time.Nanosecond)) {
		t.Errorf("MayVote does not end at %v, want true at the deadline and false after it", deadline)
	}
}

func TestImplementerRecordsTheImplementation(t *testing.T) {
	t.Parallel()

	terms := &eventv1.Charter{Rule: simple, Implementer: "p2", Due: "2026-03-20"}
	afterClose := given(t, &eventv1.CharterWritten{Charter: terms}, open(voter("u1")), closed)
	for _, kind := range []eventv1.ActKind{implemented, explained} {
		step := &eventv1.ActRecorded{Kind: kind, WrittenAt: timestamppb.New(decidertest.Now)}
		afterClose.When(asParticipant("p2", record(act(kind)))).Then(step)
		afterClose.When(asParticipant("u1", record(act(kind)))).Refused("decision/not-yours-to-record")
		afterClose.When(asFacilitator(record(act(kind)))).Then(step)
		reassigned := afterClose.Given(&eventv1.ActRecorded{Kind: due, Due: "2026-04-01", Owner: "u1"})
		reassigned.When(asParticipant("u1", record(act(kind)))).Then(step)
		reassigned.When(asParticipant("p2", record(act(kind)))).Refused("decision/not-yours-to-record")
		afterClose.Given(&eventv1.ActRecorded{Kind: due, Due: "2026-05-01"}).When(asParticipant("p2", record(act(kind)))).Then(step)
	}

	withoutImplementer := given(t, charter(simple), open(voter("u1")), closed)
	withoutImplementer.When(asParticipant("", record(act(implemented)))).Refused("decision/not-yours-to-record")

	for _, a := range []*eventv1.ActRecorded{{Kind: finalAct, By: "p2"}, {Kind: putOff}, {Kind: reversed, By: "p2"}, {Kind: due, Due: "2026-04-01", Owner: "p2"}, {Kind: implementationRefused}, objection(integrated, "p2"), objection(dismissed, "p2")} {
		afterClose.When(asParticipant("p2", record(a))).Refused("decision/not-yours-to-record")

		want := proto.CloneOf(a)
		if a.Kind == finalAct || a.Kind == reversed || a.Kind == implementationRefused {
			want.WrittenAt = timestamppb.New(decidertest.Now)
		}
		afterClose.When(asFacilitator(record(a))).Then(want)
	}
}

func TestParticipantsRecordOnlyTheirOwnObjections(t *testing.T) {
	t.Parallel()
	room := consentVote(t)

	withReason := func(kind eventv1.ActKind, objector string) *commandv1.RecordAct {
		return &commandv1.RecordAct{Act: objection(kind, objector), Reason: words}
	}

	room.When(asParticipant("u2", withReason(raised, "u2"))).Then(&eventv1.ActRecorded{Kind: raised, Objector: "u2", Reason: sealed})
	room.When(asParticipant("u2", record(objection(raised, "u2")))).Refused("decision/objection-without-reason")
	room.When(asParticipant("u2", record(objection(takenBack, "u2")))).Then(objection(takenBack, "u2"))

	for _, kind := range []eventv1.ActKind{raised, takenBack} {
		room.When(asParticipant("u1", withReason(kind, "u2"))).Refused("decision/not-yours-to-record")
	}

	room.When(asFacilitator(record(objection(raised, "u2")))).Then(objection(raised, "u2"))
}

func TestPlannedElectorateFollowsTheRulesOfOpening(t *testing.T) {
	t.Parallel()

	plan := func(r *eventv1.Rule, electors ...*eventv1.Elector) *commandv1.WriteCharter {
		return &commandv1.WriteCharter{Charter: &eventv1.Charter{Rule: r}, Electors: electors}
	}

	bare := &eventv1.Elector{Participant: "u1", Standing: binding, Present: true}
	given(t).When(plan(simple, bare)).Then(&eventv1.CharterWritten{Charter: &eventv1.Charter{Rule: simple}, Electors: []*eventv1.Elector{voter("u1")}})
	given(t).When(plan(simple, voter("x9"))).Refused("decision/not-enrolled")
	given(t).When(plan(simple, voter("u1"), voter("u1"))).Refused("decision/elector-twice")
	given(t).When(plan(simple, voter("u1", proxyTo("u1")))).Refused("decision/proxy-to-oneself")
	given(t).When(plan(simple, voter("u1", withStanding(informed)))).Refused("decision/nobody-votes")
	given(t).When(plan(&eventv1.Rule{Method: majority, Threshold: votesFor(3)}, voters("u1", "u2")...)).Refused("decision/out-of-reach")
	given(t).When(&commandv1.WriteCharter{Charter: &eventv1.Charter{Rule: simple, Secret: true}, Electors: []*eventv1.Elector{voter("u1", withStanding(vetoing))}}).Refused("decision/secret-needs-no-names")

	planned := given(t, &eventv1.CharterWritten{Charter: &eventv1.Charter{Rule: simple}, Electors: voters("u1", "u2")})
	planned.When(openWith()).Then(open(voters("u1", "u2")...))
	planned.When(openWith(voter("p1"))).Then(open(voter("p1")))

	// A charter without planned electors leaves the electorate empty.
	planned.Given(charter(simple)).When(openWith()).Refused("decision/nobody-votes")
}

func TestCharterNamesImplementerAndDueDate(t *testing.T) {
	t.Parallel()

	charterBy := func(who, day string) *eventv1.Charter {
		return &eventv1.Charter{Rule: simple, Implementer: who, Due: day}
	}

	for _, day := range []string{"", "2026-04-01", "2026-04-01T10:00:00+02:00"} {
		given(t).When(&commandv1.WriteCharter{Charter: charterBy("p1", day)}).Then(&eventv1.CharterWritten{Charter: charterBy("p1", day)})
	}

	given(t).When(&commandv1.WriteCharter{Charter: charterBy("x9", "")}).Refused("decision/not-enrolled")
	given(t).When(&commandv1.WriteCharter{Charter: charterBy("p1", "soon")}).Refused("decision/due-date-missing")
	given(t).When(&commandv1.WriteCharter{Charter: charterBy("p1", "2025-04-01")}).Refused("decision/due-date-past")

	// The date passed after the charter was written.
	given(t, &eventv1.CharterWritten{Charter: charterBy(
		"p1", "2025-04-01",
	)}).When(openWith(voter("u1"))).Refused("decision/due-date-past")

	vote := func(c *eventv1.Charter) []proto.Message {
		return []proto.Message{&eventv1.CharterWritten{Charter: c}, open(voter("u1"))}
	}

	isDue := &eventv1.ActRecorded{Kind: due, Owner: "p1", Due: "2026-04-01"}
	passed := given(t, vote(charterBy("p1", "2026-04-01"))...).Given(ballot("u1", yes))
	passed.When(closeVoting).Then(closed, isDue)
	passed.When(sentAs(eventv1.Capacity_CAPACITY_CLERK, "", closeVoting)).Then(&eventv1.VotingClosed{Outcome: adopted, Tally: &eventv1.Tally{For: 1}, ByDeadline: true}, isDue)
	passed.Given(closed, isDue).When(closeVoting).Then()
	given(t, vote(charterBy("p1", "2026-04-01"))...).Given(ballot("u1", no)).When(closeVoting).Then(closedWith(rejected, 0, 0, 1))
	given(t, vote(charterBy("p1", ""))...).Given(ballot("u1", yes)).When(closeVoting).Then(closed)
	given(t, vote(charterBy("", "2026-04-01"))...).Given(ballot("u1", yes)).When(closeVoting).Then(closed, &eventv1.ActRecorded{Kind: due, Due: "2026-04-01"})

	if owner, day := passed.State().Implementation(); owner != "p1" || day != "2026-04-01" {
		t.Errorf("Implementation = %q, %q, want p1, 2026-04-01", owner, day)
	}
}

func TestDisputedByIsSetUntilSettled(t *testing.T) {
	t.Parallel()
	contested := given(t, open(), closed, &eventv1.MinutesContested{By: "u1", Text: sealed})
	if s := contested.State(); s.DisputedBy != "u1" || s.Dispute.Field != "text" || s.Dispute.Commit != "c4" {
		t.Errorf("got a dispute by %q with the text %+v, want u1 and the text of c4", s.DisputedBy, s.Dispute)
	}
	if s := contested.Given(&eventv1.DisputeSettled{By: "p1"}).State(); s.DisputedBy != "" || s.Dispute.Sealed != nil {
		t.Errorf("DisputedBy after the settlement = %q, want none", s.DisputedBy)
	}
}

func TestAwaited_ListsVotersWithoutBallot(t *testing.T) {
	t.Parallel()
	room := given(t, charter(simple), open(voter("u1"), voter("u2", away), voter("u3", away, proxyTo("u1")), voter("f1", recused), voter("p1", withStanding(consulted)), voter("p2")))
	if got := room.Given(ballot("p2", yes)).State().Awaited(); !slices.Equal(got, []string{"u1", "u3"}) {
		t.Errorf("Awaited = %v, want [u1 u3]", got)
	}
	if got := room.Given(closed).State().Awaited(); got != nil {
		t.Errorf("Awaited after the close = %v, want nil", got)
	}
}

func TestObjectionRequiresAVote(t *testing.T) {
	t.Parallel()
	room := given(t, charter(simple), open(voter("u1"), voter("u2", recused), voter("f1", withStanding(consulted))))
	for _, outside := range []string{"u2", "u3", "f1"} {
		command := &commandv1.RecordAct{Act: objection(raised, outside), Reason: words}
		room.When(asParticipant(outside, command)).Refused("decision/objection-without-vote")
		room.When(asFacilitator(command)).Refused("decision/objection-without-vote")
		// Imported minutes describe the past, and an objection recorded earlier can be withdrawn.
		recorded := &eventv1.ActRecorded{Kind: raised, Objector: outside, Reason: sealed}
		room.When(sentAs(eventv1.Capacity_CAPACITY_IMPORT, "", command)).Then(recorded)
		room.Given(recorded).When(asParticipant(outside, record(objection(takenBack, outside)))).Then(objection(takenBack, outside))
	}

	room.When(asFacilitator(record(objection(raised, "u1")))).Then(objection(raised, "u1"))
}

func TestProxyHolderObjectsForTheMember(t *testing.T) {
	t.Parallel()
	room := given(t, charter(simple), open(voter("u1"), voter("u2", away, proxyTo("u1")), voter("u3")))
	byProxyHolder := &eventv1.ActRecorded{Kind: raised, By: "u1", Objector: "u2"}
	recorded := &eventv1.ActRecorded{Kind: raised, By: "u1", Objector: "u2", Reason: sealed}
	room.When(asParticipant("u1", &commandv1.RecordAct{Act: byProxyHolder, Reason: words})).Then(recorded)
	room.When(asParticipant("u1", record(byProxyHolder))).Refused("decision/objection-without-reason")
	room.When(asParticipant("u3", &commandv1.RecordAct{Act: byProxyHolder, Reason: words})).Refused("decision/not-yours-to-record")
	withdrawal := &eventv1.ActRecorded{Kind: takenBack, By: "u1", Objector: "u2"}
	room.Given(recorded).When(asParticipant("u1", record(withdrawal))).Then(withdrawal)
}

func TestCharterNamesTheRatifier(t *testing.T) {
	t.Parallel()

	for _, r := range []eventv1.Ratification{eventv1.Ratification_RATIFICATION_LEGALITY, eventv1.Ratification_RATIFICATION_MERIT} {
		c := &eventv1.Charter{Rule: simple, Ratification: r}
		named := &eventv1.CharterWritten{Charter: c, Ratifier: sealed}
		posed := given(t)
		posed.When(&commandv1.WriteCharter{Charter: c, Ratifier: words}).Then(named)
		if got := posed.Given(named).State().Ratifier; got.Field != "ratifier" || got.Sealed == nil {
			t.Errorf("%v: Ratifier = %+v, want the sealed name", r, got)
		}
		if got := posed.Given(named, &eventv1.CharterWritten{Charter: c}).State().Ratifier; got.Sealed != nil {
			t.Errorf("%v: Ratifier of a charter without one = %+v, want none", r, got)
		}
	}

	for _, r := range []eventv1.Ratification{0, eventv1.Ratification_RATIFICATION_NONE} {
		given(t).When(&commandv1.WriteCharter{Charter: &eventv1.Charter{Rule: simple, Ratification: r}, Ratifier: words}).Refused("decision/ratifier-without-ratification")
	}
}
