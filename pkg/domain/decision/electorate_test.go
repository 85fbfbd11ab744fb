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

	"tavolo/pkg/decider"
	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The charter sets a rule for who may vote.

const (
	whoIsHere = eventv1.ElectorateRule_ELECTORATE_RULE_HERE
	theGroup  = eventv1.ElectorateRule_ELECTORATE_RULE_GROUP
	these     = eventv1.ElectorateRule_ELECTORATE_RULE_LISTED
)

// openTo writes a charter with an electorate rule.
func openTo(rule eventv1.ElectorateRule, r *eventv1.Rule, planned ...*eventv1.Elector) *eventv1.CharterWritten {
	return &eventv1.CharterWritten{Charter: &eventv1.Charter{Rule: r, Electorate: &eventv1.Electorate{Rule: rule}}, Electors: planned}
}

// room builds a session: "u1" was present from the first commit, "+u2@7" came with commit 7, "-u3@8" left with
// commit 8.
func room(asOf uint64, moves ...string) decision.Room {
	in := decision.Room{Roll: roll, AsOf: asOf, Members: []string{"u1", "u2", "u3", "u4", "u5", "u6", "u7", "p1"}}
	for _, m := range moves {
		a := decision.Attendance{Participant: m, Here: true, Seq: 1, At: decidertest.Now}
		if m[0] == '+' || m[0] == '-' {
			a.Here = m[0] == '+'
			if _, err := fmt.Sscanf(m[3:], "@%d", &a.Seq); err != nil {
				panic(err)
			}
			a.Participant = m[1:3]
		}
		in.Seats = append(in.Seats, a)
	}

	return in
}

// in decides commands in a room.
func in(t *testing.T, r decision.Room, facts ...proto.Message) decidertest.Scenario[decision.State] {
	t.Helper()
	return decidertest.For(t, decidertest.Rules[decision.State]{
		Decide: func(s *decision.State, cmd *commandv1.Command) ([]*eventv1.Event, error) {
			return decision.DecideIn(s, cmd, r, decidertest.Now)
		},
		Evolve: decision.Evolve,
	}).Given(posed).Given(facts...)
}

// opened is the third commit of a decision, after the question and the charter.
func opened(asOf uint64, electors ...*eventv1.Elector) *eventv1.VotingOpened {
	return &eventv1.VotingOpened{Electors: electors, RoomAsOf: asOf}
}

func came(line *eventv1.Elector, seq uint64) *eventv1.ElectorJoined {
	return &eventv1.ElectorJoined{Elector: line, RoomAsOf: seq}
}

func went(id string, seq uint64) *eventv1.PresenceNoted {
	return &eventv1.PresenceNoted{Participant: id, RoomAsOf: seq}
}

func back(id string, seq uint64) *eventv1.PresenceNoted {
	return &eventv1.PresenceNoted{Participant: id, Present: true, RoomAsOf: seq}
}

func TestTheRuleSaysWhoIsInWhenTheVoteOpens(t *testing.T) {
	t.Parallel()

	here := room(9, "u1", "u2", "-u3@5", "p1")
	in(t, here, openTo(whoIsHere, simple)).When(running(openWith())).Then(opened(9, all("u1", "u2", "p1")...))
	in(t, here, openTo(theGroup, simple)).When(running(openWith())).
		Then(opened(9, who("u1"), who("u2"), who("p1"), who("u3", away), who("u4", away), who("u5", away), who("u6", away), who("u7", away)))

	// A planned standing applies whenever the person comes; people without a standing stay excluded.
	planned := []*eventv1.Elector{who("p1", with(consulted)), who("u2", with(eventv1.Standing_STANDING_NONE)), who("u3", away, weighing(2)), who("u4", away, proxyTo("u1"))}
	in(t, here, openTo(whoIsHere, simple, planned...)).When(running(openWith())).Then(opened(9, who("p1", with(consulted)), who("u4", away, proxyTo("u1")), who("u1")))

	// The listed rule admits exactly the stated people, as do all older charters.
	for _, c := range []*eventv1.CharterWritten{openTo(these, simple), charter(simple)} {
		in(t, here, c).When(running(openWith(who("u1"), who("u5", away)))).Then(open(who("u1"), who("u5", away)))
		in(t, here, c).When(running(openWith())).Refused("decision/nobody-votes")
	}

	// Imported minutes state who was present, regardless of the room.
	in(t, here, openTo(whoIsHere, simple)).When(from(eventv1.Capacity_CAPACITY_IMPORT, "", openWith(all("u5", "u6")...))).Then(open(all("u5", "u6")...))
	in(t, room(9), openTo(whoIsHere, simple)).When(running(openWith())).Refused("decision/nobody-votes")
}

func TestWhatComersAreEntitledToIsInTheCharter(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		rule *eventv1.Rule
		by   *eventv1.Electorate
		want []*eventv1.Elector
	}{
		{&eventv1.Rule{Method: consent}, &eventv1.Electorate{Rule: whoIsHere}, []*eventv1.Elector{who("u1", with(consenting)), who("p1", with(consenting))}},
		{simple, &eventv1.Electorate{Rule: whoIsHere, Standing: delegated, Constituencies: []string{"user"}}, []*eventv1.Elector{who("u1", with(delegated)), who("p1", with(informed))}},
	} {
		written := &eventv1.CharterWritten{Charter: &eventv1.Charter{Rule: c.rule, Electorate: c.by}}
		in(t, room(4, "u1", "p1"), written).When(running(openWith())).Then(opened(4, c.want...))
	}
}

func TestWhoTakesASeatBeforeTheCloseHasAVote(t *testing.T) {
	t.Parallel()

	vote := []proto.Message{openTo(whoIsHere, simple), opened(2, all("u1", "u2")...)}
	late := in(t, room(8, "u1", "u2", "+u3@8"), vote...)
	late.When(seated("u3", castFor(ballot("u3", yes)))).Then(came(who("u3"), 8), ballot("u3", yes))

	// The arrival is recorded before the next command, even if another person sends that.
	late.When(running(castFor(ballot("u1", yes)))).Then(came(who("u3"), 8), typed("u1", yes))
	if s := late.State().In(room(8, "u1", "u2", "+u3@8")); !slices.Equal(s.Arrived(), []string{"u3"}) || !s.MayVote("u3", decidertest.Now) || !slices.Contains(s.Awaited(), "u3") {
		t.Errorf("she is in the room; arrived: %v, awaited: %v", s.Arrived(), s.Awaited())
	}

	// An arrival is recorded only once.
	late.Given(came(who("u3"), 8)).When(seated("u3", castFor(ballot("u3", yes)))).Then(ballot("u3", yes))
	// Under the listed rule, listed people who come late can vote, and others cannot.
	listed := in(t, room(8, "u1", "+u2@8", "+u3@8"), openTo(these, simple), open(who("u1"), who("u2", away)))
	listed.When(seated("u2", castFor(ballot("u2", yes)))).Then(back("u2", 8), ballot("u2", yes))
	listed.When(seated("u3", castFor(ballot("u3", yes)))).Refused("decision/not-in-electorate")

	// Arrivals after the deadline do not count, even if the vote closes later.
	by := &eventv1.VotingOpened{Electors: all("u1"), RoomAsOf: 2, ClosesAt: timestamppb.New(decidertest.Now.Add(-time.Minute))}
	in(t, room(8, "u1", "+u3@8"), openTo(whoIsHere, simple), by).When(running(end)).Then(closedWith(undecided, eventv1.OutcomeReason_OUTCOME_REASON_NOT_ANSWERED))

	// A person without a device joins when the facilitator notes their presence.
	note := &commandv1.NotePresence{Participant: "u4", Present: true}
	in(t, room(2, "u1", "u2"), vote...).When(running(note)).Then(came(who("u4"), 0))
	in(t, room(2, "u1"), openTo(these, simple), open(who("u1"))).When(running(note)).Refused("decision/not-in-electorate")
}

func TestWhoLeavesKeepsTheBallotAndIsNoLongerPresent(t *testing.T) {
	t.Parallel()
	gone := in(t, room(9, "u1", "-u2@9", "-u3@9"), openTo(whoIsHere, simple), opened(2, all("u1", "u2", "u3")...), ballot("u2", no))
	gone.When(running(end)).Then(went("u2", 9), went("u3", 9), closedWith(rejected, 0, 0, 1))
	gone.When(seated("u3", castFor(ballot("u3", yes)))).Refused("decision/absent") // people must come back to vote
	in(t, room(11, "u1", "-u2@9", "+u3@11"), openTo(whoIsHere, simple), opened(2, all("u1", "u2", "u3")...), went("u2", 9), went("u3", 9)).
		When(seated("u3", castFor(ballot("u3", yes)))).Then(back("u3", 11), ballot("u3", yes))

	// Votes of people who left do not make a majority of those present.
	ofPresent := &eventv1.Rule{Method: majority, Base: present}
	outvoted := []proto.Message{openTo(whoIsHere, ofPresent), opened(2, all("u1", "u2", "u3", "u4", "u5")...), ballot("u1", yes), ballot("u2", yes), ballot("u3", no), ballot("u4", no), ballot("u5", no)}
	in(t, room(12, "-u1@11", "-u2@12", "u3", "u4", "u5"), outvoted...).When(running(end)).Then(went("u1", 11), went("u2", 12), closedWith(rejected, 0, 2, 3))
}

// Seven voters, six present, a quorum of one half. After four leave, two are present and four are needed.
func TestPeopleWhoLeaveDoNotCountForTheQuorum(t *testing.T) {
	t.Parallel()

	half := &eventv1.Rule{Method: majority, Quorum: &eventv1.Quorum{Fraction: &eventv1.Fraction{Numerator: 1, Denominator: 2}}}
	seven := append(all("u1", "u2", "u3", "u4", "u5", "u6"), who("u7", away))
	for _, rule := range []eventv1.ElectorateRule{theGroup, these, 0} {
		c := openTo(rule, half)
		if rule == 0 {
			c = charter(half)
		}

		vote := []proto.Message{c, opened(0, seven...)}
		for _, id := range []string{"u1", "u2", "u3", "u4", "u5", "u6"} {
			vote = append(vote, ballot(id, yes))
		}

		stay := in(t, room(1, "u1", "u2", "u3", "u4", "u5", "u6"), vote...)
		stay.When(running(end)).Then(closedWith(adopted, 0, 6))
		left := room(13, "u1", "u2", "-u3@10", "-u4@11", "-u5@12", "-u6@13")
		result := closedWith(undecided, eventv1.OutcomeReason_OUTCOME_REASON_NO_QUORUM, 6)
		four := []proto.Message{went("u3", 10), went("u4", 11), went("u5", 12), went("u6", 13)}
		in(t, left, vote...).When(running(end)).Then(append(four, result)...)

		s := in(t, left, vote...).Given(four...).Given(result).State()
		if n := s.Count(); n.Present != 2 || n.Needed != 4 || n.Quorate {
			t.Errorf("%v: %d are there, %d are needed", rule, n.Present, n.Needed)
		}
	}
}

func TestTheQuorumIsReadAtTheOpeningAndAtTheClose(t *testing.T) {
	t.Parallel()

	half := &eventv1.Rule{Method: majority, Quorum: &eventv1.Quorum{Fraction: &eventv1.Fraction{Numerator: 1, Denominator: 2}}}
	// Two of two are present at the opening, and eight more arrive. Each reading uses the voters of its moment.
	vote := []proto.Message{openTo(whoIsHere, half), opened(2, all("u1", "u2")...), ballot("u1", yes)}
	var arrivals []proto.Message

	for _, id := range []string{"u3", "u4", "u5", "u6", "u7", "p1", "p2", "p3"} {
		arrivals = append(arrivals, came(who(id), 9))
	}

	closed := in(t, room(9), append(append(vote, arrivals...), closedWith(adopted, 0, 1))...).State()
	if n := closed.Count(); !n.Quorate || n.Present < n.Needed {
		t.Errorf("%d are there, %d are needed, quorate %v", n.Present, n.Needed, n.Quorate)
	}

	// A quorum missed at the opening stays missed after later arrivals.
	short := []proto.Message{openTo(theGroup, half), opened(2, who("u1"), who("u2", away), who("u3", away)), back("u2", 8), back("u3", 9), ballot("u1", yes), ballot("u2", yes)}
	in(t, room(9), short...).When(running(end)).Then(closedWith(undecided, eventv1.OutcomeReason_OUTCOME_REASON_NO_QUORUM, 2))
}

func TestVotersNotedAsAbsentKeepTheirVote(t *testing.T) {
	t.Parallel()
	note := &commandv1.NotePresence{Participant: "u2"}
	vote := in(t, room(2, "u1", "u2"), openTo(whoIsHere, simple), opened(2, all("u1", "u2")...))
	vote.When(running(note)).Then(&eventv1.PresenceNoted{Participant: "u2"})
	vote.Given(&eventv1.PresenceNoted{Participant: "u2"}).When(seated("u2", castFor(ballot("u2", yes)))).Then(&eventv1.PresenceNoted{Participant: "u2", Present: true}, ballot("u2", yes))
}

func TestVoteAfterTheMeetingNeedsNoPresence(t *testing.T) {
	t.Parallel()
	over := room(9, "u1", "u2")
	over.Over = true
	vote := in(t, over, openTo(theGroup, simple), &eventv1.VotingOpened{Electors: []*eventv1.Elector{who("u1"), who("u3", away)}, RoomAsOf: 9, ClosesAt: timestamppb.New(decidertest.Now.Add(time.Hour))})
	vote.When(seated("u3", castFor(ballot("u3", yes)))).Then(&eventv1.PresenceNoted{Participant: "u3", Present: true}, ballot("u3", yes))
	vote.When(running(castFor(typed("u3", yes)))).Refused("decision/absent")

	if s := vote.State(); s.MayVote("u3", decidertest.Now) || !s.In(over).MayVote("u3", decidertest.Now) {
		t.Error("whether she may vote does not follow from the end of the meeting")
	}
}

func TestPresenceIsRecordedOnlyWithAcceptedCommands(t *testing.T) {
	t.Parallel()
	vote := in(t, room(9, "u1", "-u2@9"), openTo(whoIsHere, simple), opened(2, all("u1", "u2")...))
	vote.When(running(castFor())).Refused("decision/no-ballot")
	// Imported minutes state who was present.
	vote.When(from(eventv1.Capacity_CAPACITY_IMPORT, "", castFor(ballot("u2", yes)))).Then(ballot("u2", yes))
}

// However people come and go, the decision's own events show its electorate: everyone present at the opening or
// arriving before the close, with their presence at the close and their last ballot. Replaying the events gives the
// same state.
func TestHoweverPeopleComeAndGoTheRecordSaysWhoWasInIt(t *testing.T) {
	t.Parallel()

	everyone := []string{"u1", "u2", "u3", "u4", "p1", "p2"}
	half := &eventv1.Rule{Method: majority, Quorum: &eventv1.Quorum{Fraction: &eventv1.Fraction{Numerator: 1, Denominator: 2}}}

	rapid.Check(t, func(t *rapid.T) {
		seq, session := uint64(10), map[string]decision.Attendance{}
		var order []string

		move := func(who string) {
			seq++
			a, came := session[who]
			if !came {
				order = append(order, who)
			}
			session[who] = decision.Attendance{Participant: who, Here: !came || !a.Here, Seq: seq, At: decidertest.Now}
		}

		now := func() decision.Room {
			r := decision.Room{Roll: roll, Members: everyone, AsOf: seq}
			for _, who := range order {
				r.Seats = append(r.Seats, session[who])
			}
			return r
		}

		s, log := &decision.State{}, []*eventv1.Commit(nil)
		ask := func(cmd *commandv1.Command) bool {
			events, err := decision.DecideIn(s, cmd, now(), decidertest.Now)
			if err != nil {
				return false
			}

			seq++
			c := &eventv1.Commit{Id: fmt.Sprint(seq), Version: seq, Actor: cmd.Actor, Events: events}
			log = append(log, c)

			for _, f := range decider.FactsOf(seq, c) {
				decision.Evolve(s, f)
			}

			return true
		}

		for _, who := range everyone[:rapid.IntRange(1, len(everyone)).Draw(t, "there at first")] {
			move(who)
		}

		ask(running(pose))
		ask(running(&commandv1.WriteCharter{Charter: openTo(whoIsHere, half).Charter}))

		if !ask(running(openWith())) {
			t.Fatal("the vote does not open")
		}

		in, cast := map[string]bool{}, map[string]eventv1.Choice{}
		for who := range session {
			in[who] = true
		}

		for range rapid.IntRange(0, 12).Draw(t, "steps") {
			who := rapid.SampledFrom(everyone).Draw(t, "who")
			if rapid.Bool().Draw(t, "moves") {
				move(who)
				in[who] = true
				continue
			}

			c := rapid.SampledFrom([]eventv1.Choice{yes, no, abstain}).Draw(t, "choice")
			if ok := ask(seated(who, castFor(ballot(who, c)))); ok != session[who].Here {
				t.Fatalf("%s is here: %v, and their ballot is taken: %v", who, session[who].Here, ok)
			} else if ok {
				cast[who] = c
			}
		}

		if !ask(running(end)) {
			t.Fatal("the vote does not close")
		}

		there := 0
		for _, e := range s.Electors {
			if !in[e.Participant] || e.Present != session[e.Participant].Here || s.Ballots[e.Participant].Choice != cast[e.Participant] {
				t.Fatalf("%v voted %v; was in it: %v, is here: %v, cast %v", e, s.Ballots[e.Participant].Choice, in[e.Participant], session[e.Participant].Here, cast[e.Participant])
			}
			there += map[bool]int{true: 1}[e.Present]
		}

		if len(s.Electors) != len(in) {
			t.Fatalf("%d are in the electorate, %d were in the room", len(s.Electors), len(in))
		}
		if short := 2*there < len(in); short != (s.OutcomeReason == eventv1.OutcomeReason_OUTCOME_REASON_NO_QUORUM) {
			t.Fatalf("%d of %d are there at the close, and the outcome is %v, %v", there, len(in), s.Outcome, s.OutcomeReason)
		}

		again := &decision.State{}
		for _, c := range log {
			seq, _ := strconv.ParseUint(c.Id, 10, 64)
			for _, f := range decider.FactsOf(seq, c) {
				decision.Evolve(again, f)
			}
		}

		if diff := decidertest.Differ(s, again); diff != "" {
			t.Fatalf("folded again it differs:\n%s", diff)
		}
	})
}
