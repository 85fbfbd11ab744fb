package decision_test

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A decision under random sequences of commands, compared with a model of the invariants (invariants.md):
//
//	INV-08  a ballot counts once, the last one of a participant
//	INV-09  a vote after the close is refused and never counted; an accepted one always is
//	INV-10  the tally is the fold of the ballots, and there is exactly one close
//	INV-11  rule, quorum and roll are frozen once voting is open
//	INV-12  who may not vote does not vote
//	INV-13  the order of the ballots is irrelevant, and so is replaying them
//
// Package aggregate tests invalid commands.

// machine is the decision and the state of the model.
type machine struct {
	state         *decision.State
	log           [][]byte // the bytes of every commit
	phase         decision.Phase
	charter       *eventv1.Charter
	atOpen        []*eventv1.Elector // with the presence at the opening
	electors      []*eventv1.Elector // with the current presence
	ballots       map[string]eventv1.Choice
	settled       map[string]bool // settled objections, until the next ballot of the objector
	raised        map[string]bool // objections raised without a ballot and not answered
	objected      bool            // an act about an objection was recorded in this round
	reworded      bool
	consentRounds int // consent rounds
	putOff        bool
	closes        int
	outcome       eventv1.Outcome
	disputed      bool
}

// reset resets the model, as a correction resets the decision.
func (m *machine) reset(phase decision.Phase) {
	*m = machine{state: m.state, log: m.log, phase: phase, ballots: map[string]eventv1.Choice{}, settled: map[string]bool{}, raised: map[string]bool{}}
}

// execute decides a command and folds its events after encoding them. It reports whether the command was accepted.
func (m *machine) execute(t *rapid.T, body proto.Message) bool {
	cmd := decidertest.Command(body)
	before := m.replay(t)
	events, err := decision.DecideIn(m.state, cmd, decision.Room{Roll: roll}, decidertest.Now)

	if diff := decidertest.Differ(before, m.state); diff != "" {
		t.Fatalf("Decide changed the state, or the fold is not that of the bytes:\n%s", diff)
	}

	if err != nil {
		if decider.CodeOf(err) == "" || len(events) > 0 {
			t.Fatalf("got the error %v and the events %v, want a refusal with a code and no event", err, events)
		}
		return false
	}

	if len(events) == 0 {
		return true
	}

	raw, err := proto.Marshal(&eventv1.Commit{Version: uint64(len(m.log) + 1), Events: events})
	if err != nil {
		t.Fatal(err)
	}

	m.log = append(m.log, raw)
	fold(t, m.state, raw, len(m.log))
	return true
}

func fold(t *rapid.T, s *decision.State, raw []byte, seq int) {
	c := &eventv1.Commit{}
	if err := proto.Unmarshal(raw, c); err != nil {
		t.Fatal(err)
	}
	for _, e := range c.Events {
		decision.Evolve(s, decider.Fact{Seq: uint64(seq), Commit: fmt.Sprint("c", seq), Event: e})
	}
}

func (m *machine) replay(t *rapid.T) *decision.State {
	s := &decision.State{}
	for i, raw := range m.log {
		fold(t, s, raw, i+1)
	}
	return s
}

func wantAccepted(t *rapid.T, what string, got, want bool) {
	if got != want {
		t.Fatalf("%s: accepted = %v, want %v", what, got, want)
	}
}

func (m *machine) pose(t *rapid.T) {
	ok := m.execute(t, pose)
	wantAccepted(t, "a question", ok, m.phase == decision.Unknown || m.phase == decision.Struck)
	if ok {
		m.reset(decision.Posed)
	}
}

// write writes a charter; a later opening draws its electors with drawTable.
func (m *machine) write(t *rapid.T) {
	c := &eventv1.Charter{Secret: rapid.SampledFrom([]bool{false, false, false, false, false, false, true}).Draw(t, "secret")}
	switch rapid.SampledFrom([]string{"any", "any", "any", "simple", "simple", "consent", "consent", "consent", "none"}).Draw(t, "rule") {
	case "any":
		c.Rule = drawRule(t, drawTable(t))
		c.Rule.Veto, c.Rule.RequiresFor = nil, nil
	case "simple":
		c.Rule = simple
	case "consent":
		c.Rule = byConsent
	}

	ok := m.execute(t, &commandv1.WriteCharter{Charter: c})
	wantAccepted(t, "a charter", ok, m.phase == decision.Posed && !(c.Secret && c.Rule.GetMethod() == sole))

	if ok {
		m.charter = c
	}
}

// drawTable draws three users, a family member and two professionals.
func drawTable(t *rapid.T) []*eventv1.Elector {
	electors := voters("u1", "u2", "u3", "f1", "p1", "p2")
	if rapid.Bool().Draw(t, "weighted") {
		for _, e := range electors {
			e.Weight = rapid.Uint64Range(1, 3).Draw(t, "weight")
		}
	}
	return electors
}

func (m *machine) open(t *rapid.T) {
	if m.phase == decision.Posed && m.charter == nil && rapid.Bool().Draw(t, "first a charter") {
		m.write(t)
	}

	electors := drawTable(t)
	for _, e := range electors {
		switch rapid.SampledFrom([]string{"", "", "", "", "", "", "away", "advises", "recused"}).Draw(t, "trouble") {
		case "away":
			e.Present = false
		case "advises":
			e.Standing = consulted
		case "recused":
			e.Recused = true
		}
	}

	if !m.execute(t, openWith(electors...)) {
		return // the rule may be out of reach of these electors, which has its own test
	}

	wantAccepted(t, "an opening", true, m.phase == decision.Posed)
	m.phase = decision.Open
	m.consentRounds = oneIf(m.byObjection())
	for _, e := range electors {
		m.atOpen, m.electors = append(m.atOpen, proto.CloneOf(e)), append(m.electors, proto.CloneOf(e))
	}
}

// mayVote implements INV-12.
func (m *machine) mayVote(id string) bool {
	for _, e := range m.electors {
		if e.Participant == id {
			return decision.CanVote(e.Standing) && !e.Recused && e.Present
		}
	}
	return false
}

func (m *machine) cast(t *rapid.T) {
	c, allMayVote := castFor(), true
	for range rapid.SampledFrom([]int{1, 1, 1, 2, 4}).Draw(t, "ballots") {
		b := ballot(rapid.SampledFrom([]string{"u1", "u2", "u3", "f1", "p1", "p2", "u1", "u2", "u3", "f1", "p1", "p2", "u9"}).Draw(t, "whose"), rapid.SampledFrom([]eventv1.Choice{yes, no, abstain}).Draw(t, "choice"))
		c.Ballots = append(c.Ballots, b)
		allMayVote = allMayVote && m.mayVote(b.Participant)
	}

	ok := m.execute(t, c)
	wantAccepted(t, "ballots", ok, m.phase == decision.Open && !m.charter.GetSecret() && !m.reworded && allMayVote)

	if ok {
		for _, b := range c.Ballots {
			m.ballots[b.Participant] = b.Choice
			delete(m.settled, b.Participant)
			delete(m.raised, b.Participant)
		}
	}
}

func oneIf(b bool) int {
	if b {
		return 1
	}
	return 0
}

func (m *machine) byObjection() bool {
	return m.charter.GetRule().GetMethod() == consent || m.charter.GetRule().GetMethod() == consensus
}

func (m *machine) objections() (open, raisedInRound bool) {
	raisedInRound = m.objected
	for _, e := range m.electors {
		if id := e.Participant; decision.CanVote(e.Standing) && !e.Recused {
			open = open || m.ballots[id] == no && !m.settled[id] || m.raised[id]
			raisedInRound = raisedInRound || m.ballots[id] == no
		}
	}

	return open, raisedInRound
}

func (m *machine) round(t *rapid.T) {
	r := rapid.SampledFrom([]eventv1.Round{toPresent, toClarify, toReact, toAmend, toAmend, toConsent, toConsent, toConsent, toConsent}).Draw(t, "round")
	open, raisedInRound := m.objections()
	ok := m.execute(t, beginRound(r))
	allowed := m.phase == decision.Posed && r != toConsent

	if m.phase == decision.Open {
		allowed = r == toAmend && raisedInRound || r == toConsent && (m.reworded || !open)
	}

	wantAccepted(t, "a round", ok, m.byObjection() && allowed)
	if ok && r == toConsent {
		m.consentRounds++
		m.ballots, m.settled, m.raised, m.objected, m.reworded = map[string]eventv1.Choice{}, map[string]bool{}, map[string]bool{}, false, false
	}
}

func (m *machine) amend(t *rapid.T) {
	objector := rapid.SampledFrom([]string{"", "u1", "p1", "p2"}).Draw(t, "objector")
	_, raisedInRound := m.objections()
	settles := m.phase == decision.Open && m.byObjection() && (m.ballots[objector] == no && !m.settled[objector] || m.raised[objector] && m.hasVote(objector))
	ok := m.execute(t, &commandv1.AmendProposal{Text: words, Objector: objector})
	wantAccepted(t, "an amendment", ok, m.phase == decision.Posed || m.phase == decision.Open && m.byObjection() && raisedInRound)

	if !ok {
		return
	}

	m.reworded = m.phase == decision.Open
	if settles {
		m.settled[objector], m.raised[objector], m.objected = true, false, true
	}
}

func (m *machine) hasVote(id string) bool {
	return slices.ContainsFunc(m.electors, func(e *eventv1.Elector) bool {
		return e.Participant == id && decision.CanVote(e.Standing) && !e.Recused
	})
}

func (m *machine) move(t *rapid.T) {
	p := &commandv1.NotePresence{Participant: rapid.SampledFrom([]string{"u1", "u2", "p1", "u9"}).Draw(t, "who"), Present: rapid.Bool().Draw(t, "present")}
	ok := m.execute(t, p)
	wantAccepted(t, "a presence", ok, m.phase == decision.Open && p.Participant != "u9")

	if ok {
		for _, e := range m.electors {
			if e.Participant == p.Participant {
				e.Present = p.Present
			}
		}
	}
}

func (m *machine) act(t *rapid.T) {
	a := &eventv1.ActRecorded{Kind: rapid.SampledFrom([]eventv1.ActKind{putOff, raised, raised, integrated, takenBack, dismissed, integrated, takenBack, dismissed, finalAct, reversed, implemented}).Draw(t, "kind"), By: "d1", Objector: rapid.SampledFrom([]string{"u1", "p1"}).Draw(t, "objector")}
	objection := a.Kind == raised || a.Kind == integrated || a.Kind == takenBack || a.Kind == dismissed
	ok := m.execute(t, record(a))
	exists := m.phase == decision.Posed || m.phase == decision.Open || m.phase == decision.Closed
	wantAccepted(t, "an act", ok, exists && (a.Kind == putOff || objection && m.phase != decision.Posed || m.phase == decision.Closed))

	if ok && m.phase != decision.Closed {
		m.putOff = m.putOff || a.Kind == putOff
		if objection {
			m.settled[a.Objector] = m.settled[a.Objector] || a.Kind != raised
			m.raised[a.Objector] = a.Kind == raised
			m.objected = true
		}
	}
}

func (m *machine) close(t *rapid.T) {
	before := m.state.Clone()
	ok := m.execute(t, closeVoting)
	wantAccepted(t, "a close", ok, m.phase == decision.Open && !m.reworded || m.phase == decision.Closed)

	if !ok || m.phase == decision.Closed {
		return
	}

	m.phase = decision.Closed
	m.closes++
	m.outcome = m.naiveOutcome()
	m.reorder(t, before)
}

func (m *machine) naiveOutcome() eventv1.Outcome {
	counting := map[string]eventv1.Choice{}
	for id, c := range m.ballots {
		if counting[id] = c; c == no && m.settled[id] && m.byObjection() {
			counting[id] = abstain
		}
	}

	atOpen, atClose := naiveCount{m.charter.GetRule(), m.atOpen, counting}, naiveCount{m.charter.GetRule(), m.electors, counting}
	if m.putOff || !atOpen.quorum() {
		return undecided
	}

	return atClose.outcome()
}

// reorder casts the same last ballots in another order, mixed with earlier ones of the same people, and closes the
// vote.
func (m *machine) reorder(t *rapid.T, before *decision.State) {
	var ids []string
	for _, e := range m.electors {
		if m.ballots[e.Participant] != none {
			ids = append(ids, e.Participant)
		}
	}

	cast := before.Ballots
	before.Ballots = nil
	for _, id := range rapid.Permutation(ids).Draw(t, "order") {
		decision.Evolve(before, decider.Fact{Event: later(0, ballot(id, rapid.SampledFrom([]eventv1.Choice{yes, no, abstain}).Draw(t, "earlier")))})
		decision.Evolve(before, decider.Fact{Event: later(0, ballot(id, m.ballots[id]))})
		b := before.Ballots[id]
		b.Acts = cast[id].Acts // acts recorded after a ballot still come after it
		before.Ballots[id] = b
	}

	events, err := decision.DecideIn(before, decidertest.Command(closeVoting), decision.Room{Roll: roll}, decidertest.Now)
	if err != nil || len(events) != 1 {
		t.Fatalf("closing again = %v, %v, want one event", events, err)
	}

	c := &eventv1.Commit{}
	if err := proto.Unmarshal(m.log[len(m.log)-1], c); err != nil {
		t.Fatal(err)
	}
	if diff := decidertest.Differ(c.Events, events); diff != "" {
		t.Fatalf("close (-original +reordered):\n%s", diff)
	}
}

func (m *machine) contest(t *rapid.T) {
	ok := m.execute(t, &commandv1.ContestMinutes{By: "u1"})
	wantAccepted(t, "a contest", ok, m.phase == decision.Closed && !m.disputed)
	m.disputed = m.disputed || ok
}

func (m *machine) settle(t *rapid.T) {
	ok := m.execute(t, &commandv1.SettleDispute{By: "p1"}) // a proposal, because the actor has no participant
	wantAccepted(t, "a proposed settlement", ok, m.disputed)
	ok = m.execute(t, asParticipant("u1", &commandv1.AnswerSettlement{By: "u1", Agreed: true}))
	wantAccepted(t, "a settlement", ok, m.disputed)
	m.disputed = m.disputed && !ok
}

func (m *machine) strike(t *rapid.T) {
	ok := m.execute(t, &commandv1.StrikeDecision{Reason: words})
	wantAccepted(t, "a strike", ok, m.phase != decision.Unknown && m.phase != decision.Struck && !m.disputed)
	if ok {
		m.reset(decision.Struck)
	}
}

// correct poses the question again and sometimes also repeats the vote in the same commit.
func (m *machine) correct(t *rapid.T) {
	steps := []*commandv1.Command{decidertest.Command(pose)}
	withVote := rapid.Bool().Draw(t, "whole")
	if withVote {
		steps = append(steps, decidertest.Command(write(simple)), decidertest.Command(openWith(voters("u1", "p1")...)),
			decidertest.Command(castFor(ballot("u1", yes), ballot("p1", no), ballot("p1", yes))), decidertest.Command(closeVoting))
	}

	before := m.state.Corrections
	ok := m.execute(t, &commandv1.CorrectDecision{Steps: steps})
	wantAccepted(t, "a correction", ok, m.phase != decision.Unknown)

	if !ok {
		return
	}
	if m.state.Corrections != before+1 {
		t.Fatalf("Corrections = %d, want %d", m.state.Corrections, before+1)
	}

	disputed := m.disputed
	m.reset(decision.Posed)
	m.disputed = disputed
	if withVote {
		m.phase, m.closes, m.outcome, m.charter = decision.Closed, 1, adopted, charter(simple).Charter
		m.atOpen, m.electors = voters("u1", "p1"), voters("u1", "p1")
		m.ballots = map[string]eventv1.Choice{"u1": yes, "p1": yes}
	}
}

func (m *machine) check(t *rapid.T) {
	s := m.state
	if s.Phase != m.phase || s.Disputed != m.disputed {
		t.Fatalf("phase %v, disputed %v; want %v, %v", s.Phase, s.Disputed, m.phase, m.disputed)
	}
	if !proto.Equal(s.Charter, m.charter) && !(m.charter == nil && s.Charter == nil) {
		t.Fatalf("the charter is %v, want %v", s.Charter, m.charter)
	}
	if s.ConsentRound != m.consentRounds || s.Reworded != m.reworded {
		t.Fatalf("consent round %d, reworded %v; want %d, %v", s.ConsentRound, s.Reworded, m.consentRounds, m.reworded)
	}
	sameChoice := func(b decision.Ballot, c eventv1.Choice) bool { return b.Choice == c }
	if !maps.EqualFunc(s.Ballots, m.ballots, sameChoice) {
		t.Fatalf("ballots %v, want %v", s.Ballots, m.ballots)
	}

	if !slices.EqualFunc(m.electors, s.Electors, func(a, b *eventv1.Elector) bool { return proto.Equal(a, b) }) {
		t.Fatalf("the electorate is %v, want %v", s.Electors, m.electors)
	}
	if (s.Phase == decision.Closed) != (m.closes == 1) || s.Outcome != m.outcome {
		t.Fatalf("%d closes, outcome %v; want %v", m.closes, s.Outcome, m.outcome)
	}
}

func TestInvariantsHoldForAnySequenceOfCommands(t *testing.T) {
	t.Parallel()

	closed := map[eventv1.Outcome]int{}
	decidertest.Draws(t, 1, func(t *rapid.T) {
		m := &machine{state: &decision.State{}}
		m.reset(decision.Unknown)

		t.Repeat(map[string]func(*rapid.T){
			"": m.check, "pose": m.pose, "write": m.write, "open": m.open, "cast": m.cast, "cast more": m.cast, "cast again": m.cast, "cast on": m.cast, "move": m.move, "round": m.round,
			"close": func(t *rapid.T) {
				m.close(t)
				closed[m.outcome]++
			},
			"something else": func(t *rapid.T) {
				rapid.SampledFrom([]func(*rapid.T){m.contest, m.contest, m.settle, m.settle, m.pose, m.pose, m.write, m.act, m.act, m.act, m.act, m.amend, m.amend, m.strike, m.correct}).Draw(t, "what")(t)
			},
		})
	}, func() string {
		if min(closed[adopted], closed[rejected], closed[undecided]) < 5 {
			return fmt.Sprint("votes ended with ", closed)
		}
		return ""
	})
}

func TestInvariantsHoldForAnyOrderOfRounds(t *testing.T) {
	t.Parallel()

	newRounds, closed := 0, map[eventv1.Outcome]int{}
	decidertest.Draws(t, 1, func(t *rapid.T) {
		m := &machine{state: &decision.State{}}
		m.reset(decision.Unknown)
		m.pose(t)
		m.charter = &eventv1.Charter{Rule: &eventv1.Rule{Method: rapid.SampledFrom([]eventv1.Method{consent, consensus}).Draw(t, "method")}}

		electors := voters("u1", "u2", "p1")
		if !m.execute(t, &commandv1.WriteCharter{Charter: m.charter}) || !m.execute(t, openWith(electors...)) {
			t.Fatal("a vote by consent was refused, want it open")
		}

		m.phase, m.consentRounds, m.atOpen, m.electors = decision.Open, 1, voters("u1", "u2", "p1"), electors
		castAll := func(t *rapid.T) {
			for _, e := range m.electors {
				if m.phase == decision.Open && !m.reworded && m.mayVote(e.Participant) {
					b := ballot(e.Participant, rapid.SampledFrom([]eventv1.Choice{yes, yes, yes, no, abstain}).Draw(t, "choice"))
					wantAccepted(t, "a ballot", m.execute(t, castFor(b)), true)
					m.ballots[b.Participant] = b.Choice
					delete(m.settled, b.Participant)
					delete(m.raised, b.Participant)
				}
			}
		}

		t.Repeat(map[string]func(*rapid.T){
			"": m.check, "everyone answers": castAll, "cast": m.cast, "act": m.act, "amend": m.amend, "move": m.move,
			"round": func(t *rapid.T) {
				before := m.consentRounds
				m.round(t)
				newRounds += oneIf(m.consentRounds > before)
			},
			"close": func(t *rapid.T) {
				if rapid.IntRange(0, 5).Draw(t, "now") == 0 {
					castAll(t)
					m.close(t)
					closed[m.outcome]++
				}
			},
		})
	}, func() string {
		if newRounds < 30 || closed[adopted] < 3 || closed[rejected] < 3 {
			return fmt.Sprintf("asked anew %d times, closed %v", newRounds, closed)
		}
		return ""
	})
}
