package aggregate_test

import (
	"encoding/json"
	"os"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/encoding/protojson"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	byMajority = &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}
	bySides    = &eventv1.Rule{
		Method:         eventv1.Method_METHOD_CONSTITUENCIES,
		Constituencies: []*eventv1.ConstituencyRule{{Of: []string{"user"}}, {Of: []string{"family", "professional"}}},
	}
	takeBack = &commandv1.TakeBackOutcome{Workspace: "dsm", Decision: d1}
)

func usualRule(rule *eventv1.Rule) *commandv1.SetStandingRule {
	return &commandv1.SetStandingRule{Workspace: "dsm", Initiative: "csm", Rule: rule, LastWord: groupDecides}
}

func hands(against []string, abstaining ...string) *commandv1.RecordAgreement {
	c := agreement(groupDecides)
	c.Hands = &commandv1.ShowOfHands{Against: against, Abstaining: abstaining, ByMajority: true}
	return c
}

func replacing(c *commandv1.RecordAgreement) *commandv1.RecordAgreement {
	c.Replace = true
	return c
}

func eveningOfSix(t *testing.T, rule *eventv1.Rule) evening {
	e := newEvening(t, members("u1", "u2", "u3", "f1", "f2", "p1", "u9"), "u1", "u2", "u3", "f1", "f2", "p1")
	if rule != nil {
		e.must(usualRule(rule))
	}
	if decision.CountsSides(rule) {
		e.show("u1", "u2", "u3", "f1", "f2", "p1")
	}
	return e
}

func TestShowOfHandsEqualsTheFormalVote(t *testing.T) {
	t.Parallel()

	withQuorum := &eventv1.Rule{Method: eventv1.Method_METHOD_AGREEMENT, Quorum: half}
	for _, rule := range []*eventv1.Rule{byMajority, bySides, withQuorum, {Method: eventv1.Method_METHOD_CONSENT}} {
		shown, formal := eveningOfSix(t, rule), eveningOfSix(t, rule)
		shown.must(hands([]string{"u1"}, "f1"))

		cast := &commandv1.CastBallots{Workspace: "dsm", Decision: d1}
		for voter, choice := range map[string]eventv1.Choice{"u1": 2, "u2": 1, "u3": 1, "f1": 3, "f2": 1, "p1": 1} {
			cast.Ballots = append(cast.Ballots, &eventv1.BallotCast{Participant: voter, Choice: choice})
		}
		formal.must(
			&commandv1.PoseDecision{Workspace: "dsm", Decision: d1, Item: "csm:i1", Question: reason},
			&commandv1.WriteCharter{Workspace: "dsm", Decision: d1, WithGroupTerms: true},
			&commandv1.OpenVoting{Workspace: "dsm", Decision: d1}, cast,
			&commandv1.CloseVoting{Workspace: "dsm", Decision: d1},
		)

		if d := cmp.Diff(formal.figures(), shown.figures()); d != "" {
			t.Errorf("under %v (-formal +shown):\n%s", rule, d)
		}
	}
}

// figures returns the result, the ballots and the roles of d1, without the commits that prove them.
func (e evening) figures() (lines []string) {
	vote := e.decision(d1)
	add := func(values ...any) {
		line, _ := json.Marshal(values)
		lines = append(lines, string(line))
	}

	add(vote.Outcome, vote.Tally, vote.Charter.Rule, vote.Charter.StandingRule, vote.Electors)
	for _, elector := range vote.Electors {
		ballot := vote.Ballots[elector.Participant]
		add(ballot.Choice, ballot.Origin, ballot.EnteredBy)
	}
	for _, judgement := range role.Judge(e.roleCase(d1)) {
		add(judgement.Who, judgement.Role, judgement.Reason, judgement.Flags, judgement.Power)
	}
	return lines
}

// The client announces the outcome from the same file. Six of eight members are present, and u3 chairs. outcomes[a][b]
// is what follows if the first a are against and the next b abstain: adopted, rejected, or no decision.
func TestShowOfHandsGivesTheAnnouncedOutcome(t *testing.T) {
	t.Parallel()

	var cases []struct {
		Rule     json.RawMessage
		Outcomes []string
	}
	data, err := os.ReadFile("../decision/testdata/hands.json")
	if err != nil || json.Unmarshal(data, &cases) != nil {
		t.Fatalf("read the cases: %v", err)
	}

	voters := []string{"u1", "u2", "u3", "u4", "u5", "u6"}
	chair := &eventv1.ParticipantSeated{Participant: "u3", Offices: []eventv1.Office{eventv1.Office_OFFICE_CHAIR}}
	for _, c := range cases {
		rule := &eventv1.Rule{}
		if err := protojson.Unmarshal(c.Rule, rule); err != nil {
			t.Fatal(err)
		}
		e := newEvening(t, members(append([]string{"p1", "f1"}, voters...)...), voters...)
		e.must(usualRule(rule),
			&commandv1.SeatParticipants{Workspace: "dsm", Session: "csm:s1", Seats: []*eventv1.ParticipantSeated{chair}})

		for a, row := range c.Outcomes {
			for b := range len(row) {
				e.must(replacing(hands(voters[:a], voters[a:a+b]...)))
				if got := " AR-"[e.decision(d1).Outcome]; got != row[b] {
					t.Errorf("%s, %d against, %d abstaining: got %c, want %c", c.Rule, a, b, got, row[b])
				}
			}
		}
	}
}

func TestShowOfHandsRefusesWhatCannotHaveHappened(t *testing.T) {
	t.Parallel()

	unasked := hands([]string{"u1"})
	unasked.Hands.ByMajority = false
	eveningOfSix(t, nil).try(t, unasked).Refused("decision/hands-need-majority")
	eveningOfSix(t, nil).try(t, hands([]string{"u1"})).Accepted()
	eveningOfSix(t, byMajority).try(t, unasked).Accepted()

	e := eveningOfSix(t, &eventv1.Rule{Method: eventv1.Method_METHOD_AGREEMENT, Quorum: half})
	e.try(t, unasked).Refused("decision/hands-need-majority")
	e.try(t, hands([]string{"u1"}, "u1")).Refused("decision/hands-twice")
	e.try(t, hands([]string{"u9"})).Refused("decision/absent")

	guest, few := hands([]string{"f1"}), hands([]string{"u1"})
	guest.WithoutSay, few.Present = []string{"f1"}, []string{"u1", "u2", "u3"}
	e.try(t, guest).Refused("decision/no-vote")
	e.try(t, few).Refused("decision/agreement-without-quorum")
}

func TestShowOfHandsThatFailsDropsItsTask(t *testing.T) {
	t.Parallel()

	e := eveningOfSix(t, byMajority)
	task := func() bool {
		return e.aggregates[aggregate.Key{Kind: aggregate.Initiative, ID: "csm"}].Initiative.Tasks[0].Open()
	}
	e.must(hands([]string{"u1"}), &commandv1.TakeTask{
		Workspace: "dsm", Initiative: "csm", Session: "csm:s1", Decision: d1, Text: reason, Participant: "u2",
	}, replacing(hands([]string{"u2"})))
	if !task() {
		t.Error("correcting a tap dropped the task of a proposal that still passes")
	}

	e.must(replacing(hands([]string{"u1", "u2", "u3", "f1"})))
	if got := e.decision(d1).Outcome; got != eventv1.Outcome_OUTCOME_REJECTED || task() {
		t.Errorf("outcome = %v, task open = %t, want a rejection without a task", got, task())
	}

	e.must(takeBack)
	if vote := e.decision(d1); vote.Phase != decision.Struck || len(vote.Removed) > 0 {
		t.Errorf("phase = %v with %d removals, want it gone without a finding", vote.Phase, len(vote.Removed))
	}
}

func TestShowOfHandsIsCorrectedAfterTheClose(t *testing.T) {
	t.Parallel()

	e := eveningOfSix(t, byMajority)
	e.must(hands([]string{"u1"}), closeEvening)
	e.try(t, replacing(hands([]string{"u2"}))).Refused("decision/replace-after-close")
	e.must(takeBack, hands([]string{"u2"}))
	if vote := e.decision(d1); vote.Tally.GetFor() != 5 || !vote.WrittenLater {
		t.Errorf("tally = %v, written later = %t, want five in favour, written later", vote.Tally, vote.WrittenLater)
	}

	e = eveningOfSix(t, bySides)
	e.must(hands([]string{"u1"}), closeEvening)
	e.try(t, takeBack).Accepted()

	e = firstEvening(t)
	e.must(agreement(groupDecides), closeEvening, correcting(hands([]string{"x1"})))
	if vote := e.decision(d1); !vote.ShowOfHands || vote.Tally.GetAgainst() != 1 {
		t.Errorf("tally = %v, want a vote with one against", vote.Tally)
	}
}

func TestCorrectedShowOfHandsKeepsItsVoters(t *testing.T) {
	t.Parallel()

	tie, corrected := hands([]string{"u1", "u2"}), hands([]string{"u1", "u2"})
	tie.Present = []string{"u1", "u2", "f1", "p1"}
	e := eveningOfSix(t, byMajority)
	e.must(tie, closeEvening)

	corrected.Decision = d2
	for _, id := range []string{d2, "csm:s1:unknown", "csm:s2:d1", "other:s1:d1"} {
		corrected.SamePeopleAs = id
		e.try(t, corrected).Refused("decision/nothing-to-replace")
	}

	corrected.SamePeopleAs = d1
	e.must(corrected, takeBack)
	if vote := e.decision(d2); vote.Tally.GetFor() != 2 || vote.Tally.GetAgainst() != 2 || vote.IsAdopted() {
		t.Errorf("tally = %v, adopted = %t, want the tie of the same four voters", vote.Tally, vote.IsAdopted())
	}
}
