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

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The charter sets a rule for who may vote.

const (
	ruleHere   = eventv1.ElectorateRule_ELECTORATE_RULE_HERE
	ruleGroup  = eventv1.ElectorateRule_ELECTORATE_RULE_GROUP
	ruleListed = eventv1.ElectorateRule_ELECTORATE_RULE_LISTED
)

func charterFor(rule eventv1.ElectorateRule, r *eventv1.Rule, planned ...*eventv1.Elector) *eventv1.CharterWritten {
	return &eventv1.CharterWritten{Charter: &eventv1.Charter{Rule: r, Electorate: &eventv1.Electorate{Rule: rule}}, Electors: planned}
}

// newRoom builds a session: "u1" was present from the first commit, "+u2@7" came with commit 7, "-u3@8" left with
// commit 8.
func newRoom(asOf uint64, moves ...string) decision.Room {
	room := decision.Room{Roll: roll, AsOf: asOf, Members: []string{"u1", "u2", "u3", "u4", "u5", "u6", "u7", "p1"}}
	for _, m := range moves {
		a := decision.Attendance{Participant: m, Here: true, Seq: 1, At: decidertest.Now}
		if m[0] == '+' || m[0] == '-' {
			a.Here = m[0] == '+'
			if _, err := fmt.Sscanf(m[3:], "@%d", &a.Seq); err != nil {
				panic(err)
			}
			a.Participant = m[1:3]
		}
		room.Seats = append(room.Seats, a)
	}

	return room
}

func inRoom(t *testing.T, r decision.Room, facts ...proto.Message) decidertest.Scenario[decision.State] {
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

func joined(elector *eventv1.Elector, seq uint64) *eventv1.ElectorJoined {
	return &eventv1.ElectorJoined{Elector: elector, RoomAsOf: seq}
}

func leftAt(id string, seq uint64) *eventv1.PresenceNoted {
	return &eventv1.PresenceNoted{Participant: id, RoomAsOf: seq}
}

func returnedAt(id string, seq uint64) *eventv1.PresenceNoted {
	return &eventv1.PresenceNoted{Participant: id, Present: true, RoomAsOf: seq}
}

func TestTheRuleSaysWhoIsInWhenTheVoteOpens(t *testing.T) {
	t.Parallel()

	here := newRoom(9, "u1", "u2", "-u3@5", "p1")
	inRoom(t, here, charterFor(ruleHere, simple)).When(asFacilitator(openWith())).Then(opened(9, voters("u1", "u2", "p1")...))
	inRoom(t, here, charterFor(ruleGroup, simple)).When(asFacilitator(openWith())).
		Then(opened(9, voter("u1"), voter("u2"), voter("p1"), voter("u3", away), voter("u4", away), voter("u5", away), voter("u6", away), voter("u7", away)))

	// A planned standing applies whenever the person comes; people without a standing stay excluded.
	planned := []*eventv1.Elector{voter("p1", withStanding(consulted)), voter("u2", withStanding(eventv1.Standing_STANDING_NONE)), voter("u3", away, weighing(2)), voter("u4", away, proxyTo("u1"))}
	inRoom(t, here, charterFor(ruleHere, simple, planned...)).When(asFacilitator(openWith())).Then(opened(9, voter("p1", withStanding(consulted)), voter("u4", away, proxyTo("u1")), voter("u1")))

	// The listed rule admits exactly the stated people, as do all older charters.
	for _, c := range []*eventv1.CharterWritten{charterFor(ruleListed, simple), charter(simple)} {
		inRoom(t, here, c).When(asFacilitator(openWith(voter("u1"), voter("u5", away)))).Then(open(voter("u1"), voter("u5", away)))
		inRoom(t, here, c).When(asFacilitator(openWith())).Refused("decision/nobody-votes")
	}

	// Imported minutes state who was present, regardless of the room.
	inRoom(t, here, charterFor(ruleHere, simple)).When(sentAs(eventv1.Capacity_CAPACITY_IMPORT, "", openWith(voters("u5", "u6")...))).Then(open(voters("u5", "u6")...))
	inRoom(t, newRoom(9), charterFor(ruleHere, simple)).When(asFacilitator(openWith())).Refused("decision/nobody-votes")
}

func TestCharterSetsTheStandingOfArrivals(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		rule       *eventv1.Rule
		electorate *eventv1.Electorate
		want       []*eventv1.Elector
	}{
		{&eventv1.Rule{Method: consent}, &eventv1.Electorate{Rule: ruleHere}, []*eventv1.Elector{voter("u1", withStanding(consenting)), voter("p1", withStanding(consenting))}},
		{simple, &eventv1.Electorate{Rule: ruleHere, Standing: delegated, Constituencies: []string{"user"}}, []*eventv1.Elector{voter("u1", withStanding(delegated)), voter("p1", withStanding(informed))}},
	} {
		written := &eventv1.CharterWritten{Charter: &eventv1.Charter{Rule: c.rule, Electorate: c.electorate}}
		inRoom(t, newRoom(4, "u1", "p1"), written).When(asFacilitator(openWith())).Then(opened(4, c.want...))
	}
}

func TestArrivalBeforeTheCloseHasAVote(t *testing.T) {
	t.Parallel()

	vote := []proto.Message{charterFor(ruleHere, simple), opened(2, voters("u1", "u2")...)}
	late := inRoom(t, newRoom(8, "u1", "u2", "+u3@8"), vote...)
	late.When(asParticipant("u3", castFor(ballot("u3", yes)))).Then(joined(voter("u3"), 8), ballot("u3", yes))

	// The arrival is recorded before the next command, even if another person sends that.
	late.When(asFacilitator(castFor(ballot("u1", yes)))).Then(joined(voter("u3"), 8), enteredBallot("u1", yes))
	if s := late.State().WithRoom(newRoom(8, "u1", "u2", "+u3@8")); !slices.Equal(s.Arrived(), []string{"u3"}) || !s.MayVote("u3", decidertest.Now) || !slices.Contains(s.Awaited(), "u3") {
		t.Errorf("got the arrivals %v and the awaited voters %v, want u3 in both", s.Arrived(), s.Awaited())
	}

	// An arrival is recorded only once.
	late.Given(joined(voter("u3"), 8)).When(asParticipant("u3", castFor(ballot("u3", yes)))).Then(ballot("u3", yes))
	// Under the listed rule, listed people who come late can vote, and others cannot.
	listed := inRoom(t, newRoom(8, "u1", "+u2@8", "+u3@8"), charterFor(ruleListed, simple), open(voter("u1"), voter("u2", away)))
	listed.When(asParticipant("u2", castFor(ballot("u2", yes)))).Then(returnedAt("u2", 8), ballot("u2", yes))
	listed.When(asParticipant("u3", castFor(ballot("u3", yes)))).Refused("decision/not-in-electorate")

	// Arrivals after the deadline do not count, even if the vote closes later.
	withDeadline := &eventv1.VotingOpened{Electors: voters("u1"), RoomAsOf: 2, ClosesAt: timestamppb.New(decidertest.Now.Add(-time.Minute))}
	inRoom(t, newRoom(8, "u1", "+u3@8"), charterFor(ruleHere, simple), withDeadline).When(asFacilitator(closeVoting)).Then(closedWith(undecided, notAnswered))

	// A person without a device joins when the facilitator notes their presence.
	note := &commandv1.NotePresence{Participant: "u4", Present: true}
	inRoom(t, newRoom(2, "u1", "u2"), vote...).When(asFacilitator(note)).Then(joined(voter("u4"), 0))
	inRoom(t, newRoom(2, "u1"), charterFor(ruleListed, simple), open(voter("u1"))).When(asFacilitator(note)).Refused("decision/not-in-electorate")
}

func TestDepartureKeepsTheBallotButNotThePresence(t *testing.T) {
	t.Parallel()
	afterLeaving := inRoom(t, newRoom(9, "u1", "-u2@9", "-u3@9"), charterFor(ruleHere, simple), opened(2, voters("u1", "u2", "u3")...), ballot("u2", no))
	afterLeaving.When(asFacilitator(closeVoting)).Then(leftAt("u2", 9), leftAt("u3", 9), closedWith(rejected, 0, 0, 1))
	afterLeaving.When(asParticipant("u3", castFor(ballot("u3", yes)))).Refused("decision/absent") // people must come back to vote
	inRoom(t, newRoom(11, "u1", "-u2@9", "+u3@11"), charterFor(ruleHere, simple), opened(2, voters("u1", "u2", "u3")...), leftAt("u2", 9), leftAt("u3", 9)).
		When(asParticipant("u3", castFor(ballot("u3", yes)))).Then(returnedAt("u3", 11), ballot("u3", yes))

	// Votes of people who left do not make a majority of those present.
	ofPresent := &eventv1.Rule{Method: majority, Base: present}
	outvoted := []proto.Message{charterFor(ruleHere, ofPresent), opened(2, voters("u1", "u2", "u3", "u4", "u5")...), ballot("u1", yes), ballot("u2", yes), ballot("u3", no), ballot("u4", no), ballot("u5", no)}
	inRoom(t, newRoom(12, "-u1@11", "-u2@12", "u3", "u4", "u5"), outvoted...).When(asFacilitator(closeVoting)).Then(leftAt("u1", 11), leftAt("u2", 12), closedWith(rejected, 0, 2, 3))
}

// Seven voters, six present, a quorum of one half. After four leave, two are present and four are needed.
func TestPeopleWhoLeaveDoNotCountForTheQuorum(t *testing.T) {
	t.Parallel()

	half := &eventv1.Rule{Method: majority, Quorum: halfOfAll}
	seven := append(voters("u1", "u2", "u3", "u4", "u5", "u6"), voter("u7", away))
	for _, rule := range []eventv1.ElectorateRule{ruleGroup, ruleListed, 0} {
		c := charterFor(rule, half)
		if rule == 0 {
			c = charter(half)
		}

		vote := []proto.Message{c, opened(0, seven...)}
		for _, id := range []string{"u1", "u2", "u3", "u4", "u5", "u6"} {
			vote = append(vote, ballot(id, yes))
		}

		stay := inRoom(t, newRoom(1, "u1", "u2", "u3", "u4", "u5", "u6"), vote...)
		stay.When(asFacilitator(closeVoting)).Then(closedWith(adopted, 0, 6))
		left := newRoom(13, "u1", "u2", "-u3@10", "-u4@11", "-u5@12", "-u6@13")
		result := closedWith(undecided, noQuorum, 6)
		four := []proto.Message{leftAt("u3", 10), leftAt("u4", 11), leftAt("u5", 12), leftAt("u6", 13)}
		inRoom(t, left, vote...).When(asFacilitator(closeVoting)).Then(append(four, result)...)

		s := inRoom(t, left, vote...).Given(four...).Given(result).State()
		if count := s.Count(); count.Present != 2 || count.Needed != 4 || count.Quorate {
			t.Errorf("%v: got %d present of %d needed, want 2 of 4 and no quorum", rule, count.Present, count.Needed)
		}
	}
}

func TestTheQuorumIsReadAtTheOpeningAndAtTheClose(t *testing.T) {
	t.Parallel()

	half := &eventv1.Rule{Method: majority, Quorum: halfOfAll}
	// Two of two are present at the opening, and eight more arrive. Each reading uses the voters of its moment.
	vote := []proto.Message{charterFor(ruleHere, half), opened(2, voters("u1", "u2")...), ballot("u1", yes)}
	var arrivals []proto.Message

	for _, id := range []string{"u3", "u4", "u5", "u6", "u7", "p1", "p2", "p3"} {
		arrivals = append(arrivals, joined(voter(id), 9))
	}

	closed := inRoom(t, newRoom(9), append(append(vote, arrivals...), closedWith(adopted, 0, 1))...).State()
	if count := closed.Count(); !count.Quorate || count.Present < count.Needed {
		t.Errorf("got %d present of %d needed, quorate %v, want a quorum", count.Present, count.Needed, count.Quorate)
	}

	// A quorum missed at the opening stays missed after later arrivals.
	short := []proto.Message{charterFor(ruleGroup, half), opened(2, voter("u1"), voter("u2", away), voter("u3", away)), returnedAt("u2", 8), returnedAt("u3", 9), ballot("u1", yes), ballot("u2", yes)}
	inRoom(t, newRoom(9), short...).When(asFacilitator(closeVoting)).Then(closedWith(undecided, noQuorum, 2))
}

func TestVotersNotedAsAbsentKeepTheirVote(t *testing.T) {
	t.Parallel()
	note := &commandv1.NotePresence{Participant: "u2"}
	vote := inRoom(t, newRoom(2, "u1", "u2"), charterFor(ruleHere, simple), opened(2, voters("u1", "u2")...))
	vote.When(asFacilitator(note)).Then(&eventv1.PresenceNoted{Participant: "u2"})
	vote.Given(&eventv1.PresenceNoted{Participant: "u2"}).When(asParticipant("u2", castFor(ballot("u2", yes)))).Then(&eventv1.PresenceNoted{Participant: "u2", Present: true}, ballot("u2", yes))
}

func TestVoteAfterTheMeetingNeedsNoPresence(t *testing.T) {
	t.Parallel()
	ended := newRoom(9, "u1", "u2")
	ended.Over = true
	vote := inRoom(t, ended, charterFor(ruleGroup, simple), &eventv1.VotingOpened{Electors: []*eventv1.Elector{voter("u1"), voter("u3", away)}, RoomAsOf: 9, ClosesAt: timestamppb.New(decidertest.Now.Add(time.Hour))})
	vote.When(asParticipant("u3", castFor(ballot("u3", yes)))).Then(&eventv1.PresenceNoted{Participant: "u3", Present: true}, ballot("u3", yes))
	vote.When(asFacilitator(castFor(enteredBallot("u3", yes)))).Refused("decision/absent")

	if s := vote.State(); s.MayVote("u3", decidertest.Now) || !s.WithRoom(ended).MayVote("u3", decidertest.Now) {
		t.Error("MayVote(u3) ignores the end of the meeting, want false before it and true after it")
	}
}

func TestPresenceIsRecordedOnlyWithAcceptedCommands(t *testing.T) {
	t.Parallel()
	vote := inRoom(t, newRoom(9, "u1", "-u2@9"), charterFor(ruleHere, simple), opened(2, voters("u1", "u2")...))
	vote.When(asFacilitator(castFor())).Refused("decision/no-ballot")
	// Imported minutes state who was present.
	vote.When(sentAs(eventv1.Capacity_CAPACITY_IMPORT, "", castFor(ballot("u2", yes)))).Then(ballot("u2", yes))
}

// However people come and go, the decision's own events show its electorate: everyone present at the opening or
// arriving before the close, with their presence at the close and their last ballot. Replaying the events gives the
// same state.
func TestEventsShowTheElectorateAfterAnyMovements(t *testing.T) {
	t.Parallel()

	people := []string{"u1", "u2", "u3", "u4", "p1", "p2"}
	half := &eventv1.Rule{Method: majority, Quorum: halfOfAll}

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

		currentRoom := func() decision.Room {
			r := decision.Room{Roll: roll, Members: people, AsOf: seq}
			for _, who := range order {
				r.Seats = append(r.Seats, session[who])
			}
			return r
		}

		s, log := &decision.State{}, []*eventv1.Commit(nil)
		execute := func(cmd *commandv1.Command) bool {
			events, err := decision.DecideIn(s, cmd, currentRoom(), decidertest.Now)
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

		for _, who := range people[:rapid.IntRange(1, len(people)).Draw(t, "there at first")] {
			move(who)
		}

		execute(asFacilitator(pose))
		execute(asFacilitator(&commandv1.WriteCharter{Charter: charterFor(ruleHere, half).Charter}))

		if !execute(asFacilitator(openWith())) {
			t.Fatal("OpenVoting was refused, want it accepted")
		}

		admitted, cast := map[string]bool{}, map[string]eventv1.Choice{}
		for who := range session {
			admitted[who] = true
		}

		for range rapid.IntRange(0, 12).Draw(t, "steps") {
			who := rapid.SampledFrom(people).Draw(t, "who")
			if rapid.Bool().Draw(t, "moves") {
				move(who)
				admitted[who] = true
				continue
			}

			c := rapid.SampledFrom([]eventv1.Choice{yes, no, abstain}).Draw(t, "choice")
			if ok := execute(asParticipant(who, castFor(ballot(who, c)))); ok != session[who].Here {
				t.Fatalf("ballot of %s accepted = %v, want %v, as their presence", who, ok, session[who].Here)
			} else if ok {
				cast[who] = c
			}
		}

		if !execute(asFacilitator(closeVoting)) {
			t.Fatal("CloseVoting was refused, want it accepted")
		}

		presentCount := 0
		for _, e := range s.Electors {
			if !admitted[e.Participant] || e.Present != session[e.Participant].Here || s.Ballots[e.Participant].Choice != cast[e.Participant] {
				t.Fatalf("got the elector %v with the ballot %v, want admitted %v, present %v and the ballot %v",
					e, s.Ballots[e.Participant].Choice, admitted[e.Participant], session[e.Participant].Here, cast[e.Participant])
			}
			presentCount += oneIf(e.Present)
		}

		if len(s.Electors) != len(admitted) {
			t.Fatalf("got %d electors, want the %d who were in the room", len(s.Electors), len(admitted))
		}
		if short := 2*presentCount < len(admitted); short != (s.OutcomeReason == noQuorum) {
			t.Fatalf("with %d of %d present: got %v, want NO_QUORUM = %v", presentCount, len(admitted), s.OutcomeReason, short)
		}

		replayed := &decision.State{}
		for _, c := range log {
			seq, _ := strconv.ParseUint(c.Id, 10, 64)
			for _, f := range decider.FactsOf(seq, c) {
				decision.Evolve(replayed, f)
			}
		}

		if diff := decidertest.Differ(s, replayed); diff != "" {
			t.Fatalf("state (-live +replayed):\n%s", diff)
		}
	})
}

func TestWhoCameLateOrLeftEarly(t *testing.T) {
	t.Parallel()

	s := given(t, charterFor(ruleGroup, simple),
		opened(2, voter("u1"), voter("u2"), voter("u3", away), voter("u4", away), voter("u5", away), voter("u6", away, proxyTo("u1"))),
		leftAt("u2", 3), returnedAt("u3", 4), returnedAt("u4", 5), ballot("u4", yes), leftAt("u4", 6),
		joined(voter("u7"), 7), leftAt("u7", 8),
	).State()
	for id, want := range map[string][2]bool{"u1": {}, "u2": {false, true}, "u3": {true, false}, "u4": {true, true}, "u5": {}, "u6": {}, "u7": {true, true}} {
		if late, early := s.Moved(id); [2]bool{late, early} != want {
			t.Errorf("%s came late: %t, and left early: %t; want %v", id, late, early, want)
		}
	}
}

func TestOpeningFixesThatAVoterIsEmployed(t *testing.T) {
	t.Parallel()

	for wasEmployed, mayDeclare := range map[bool]bool{false: true, true: false} {
		withoutSide := voter("u1", func(e *eventv1.Elector) { e.Constituency, e.EmployedByDepartment = "", wasEmployed })
		noted := given(t, charter(simple), open(withoutSide)).State().NoteCapacity("u1", decision.Capacity{Constituency: "user"}, true)
		if (noted != nil) != mayDeclare {
			t.Errorf("employed at the opening: %t: her declaration gives %v, want it to count: %t", wasEmployed, noted, mayDeclare)
		}
	}
}

func TestAgreementNeedsSomeoneInTheRoom(t *testing.T) {
	t.Parallel()

	// With a quorum, the absent members are listed too.
	room, rule := newRoom(9, "u1", "-u2@5"), &eventv1.Rule{Method: eventv1.Method_METHOD_AGREEMENT, Quorum: halfOfAll}
	room.StandingRule = func(time.Time) *decision.StandingRule { return &decision.StandingRule{Rule: rule} }
	onlyAGuest := &commandv1.RecordAgreement{Decision: "a:s:d", Item: "a:i", Wording: words, LastWord: byGroup, WithoutSay: []string{"u1"}}
	_, err := decision.DecideIn(&decision.State{}, asFacilitator(onlyAGuest), room, decidertest.Now)
	if got := decider.CodeOf(err); got != "decision/nobody-present" {
		t.Errorf("the only member has left: got %v, want decision/nobody-present", err)
	}
}

func TestElectorOf_ForgetsRemovedElectors(t *testing.T) {
	t.Parallel()

	var people []*eventv1.Elector
	for n := range 100 {
		people = append(people, voter(fmt.Sprint("u", n)))
	}
	s := given(t, charter(simple), open(people...)).State()
	s.Electors = s.Electors[:1]
	if got := s.ElectorOf("u99"); got != nil {
		t.Errorf("ElectorOf = %v, want none", got)
	}
}
