package decision_test

import (
	"slices"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// openUnderStandingRule opens a live vote whose charter names neither a rule nor voters.
func openUnderStandingRule(t *testing.T, rule *eventv1.Rule, seated ...string) ([]*eventv1.Event, error) {
	t.Helper()

	room := decision.Room{Roll: roll, AsOf: 1, StandingRule: func(time.Time) *decision.StandingRule {
		return &decision.StandingRule{Rule: rule}
	}}
	for _, participant := range seated {
		room.Seats = append(room.Seats, decision.Attendance{Participant: participant, Here: true, Seq: 1})
	}

	here := &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE}
	state := given(t, &eventv1.CharterWritten{Charter: &eventv1.Charter{Electorate: here}}).State()
	command := decidertest.Command(&commandv1.OpenVoting{})
	command.Actor = &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}

	return decision.DecideIn(state, command, room, decidertest.Now)
}

func TestLedgerBuildsRuleAndElectorate(t *testing.T) {
	t.Parallel()

	double := &eventv1.Rule{Method: constituencies, Constituencies: []*eventv1.ConstituencyRule{
		{Of: []string{"user"}}, {Of: []string{"professional"}},
	}}
	for rule, standing := range map[*eventv1.Rule]eventv1.Standing{
		{Method: majority}: binding, {Method: unanimity}: binding, double: binding,
		{Method: consent}: consenting, {Method: consensus}: consenting,
	} {
		events, err := openUnderStandingRule(t, rule, "u1", "p1")
		if err != nil {
			t.Fatalf("open under %v: %v", rule, err)
		}

		if got := events[0].GetStandingRuleApplied().GetRule(); !proto.Equal(got, rule) {
			t.Errorf("rule = %v, want %v", got, rule)
		}
		got := events[1].GetVotingOpened().Electors
		if len(got) != 2 || got[0].Constituency != "user" || got[0].Standing != standing {
			t.Errorf("electors under %v = %v, want a user and a professional with %v", rule, got, standing)
		}
	}

	_, err := openUnderStandingRule(t, double, "p1", "p2")
	if got, want := decider.CodeOf(err), "decision/constituency-without-voters"; got != want {
		t.Errorf("double majority without users is refused with %q, want %q", got, want)
	}
}

func TestUsualRuleNeverReplacesAStatedOne(t *testing.T) {
	t.Parallel()

	room := decision.Room{StandingRule: func(time.Time) *decision.StandingRule { return &decision.StandingRule{Rule: simple} }}
	for stated, isApplied := range map[*eventv1.Rule]bool{nil: true, byConsent: false} {
		past := decidertest.For(t, rules).Given(decidertest.By(importer, posed, charter(stated), open(voters("u1", "u2")...), ballot("u1", yes), closed))
		if got := past.State().DefaultRuleEvent(room); (got != nil) != isApplied {
			t.Errorf("the minutes state %v: got %v, want the usual rule: %t", stated, got, isApplied)
		}
	}
}

func TestUsualRuleLeavesListedAdvisersWithoutAVote(t *testing.T) {
	t.Parallel()

	room := newRoom(1, "u1", "u2")
	room.StandingRule = func(time.Time) *decision.StandingRule { return &decision.StandingRule{Rule: simple} }
	adviser := voter("u1", withStanding(consulted))

	events, err := decision.DecideIn(given(t, charterFor(ruleHere, nil)).State(), asFacilitator(openWith(adviser)), room, decidertest.Now)
	if err != nil {
		t.Fatal(err)
	}
	if got := events[1].GetVotingOpened().Electors; !slices.ContainsFunc(got, func(e *eventv1.Elector) bool { return proto.Equal(e, adviser) }) {
		t.Errorf("electors = %v, want u1 as an adviser", got)
	}
}

func TestUsualAgreementAppliesOnlyAsMinutesClose(t *testing.T) {
	t.Parallel()

	room := decision.Room{Roll: roll, StandingRule: func(time.Time) *decision.StandingRule {
		return &decision.StandingRule{Rule: byAgreement, LastWord: byGroup}
	}}
	facts := []proto.Message{posed, open(voters("u1", "u2")...)}
	for name, test := range map[string]struct {
		recorded *eventv1.Commit
		want     bool
	}{
		"past minutes":        {decidertest.By(importer, facts...), true},
		"closed once already": {decidertest.By(importer, append(facts, closed)...), false},
		"an unknown origin":   {decidertest.By(nil, facts...), false},
	} {
		vote := decidertest.For(t, rules).Given(test.recorded).State()
		events, _ := decision.DecideIn(vote, decidertest.Asked(importer, &commandv1.CloseVoting{Stated: adopted}), room, decidertest.Now)
		if got := len(events) > 0 && events[0].GetStandingRuleApplied() != nil; got != test.want {
			t.Errorf("%s: got %v, want it to become an agreement: %t", name, events, test.want)
		}
	}
}
