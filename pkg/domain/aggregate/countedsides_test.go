package aggregate_test

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/role"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var (
	poseVote    = &commandv1.PoseDecision{Workspace: "dsm", Decision: d1, Item: "csm:i1", Question: reason}
	openVote    = &commandv1.OpenVoting{Workspace: "dsm", Decision: d1}
	quorumOfTwo = &eventv1.Quorum{Constituencies: map[string]uint32{"user": 2}}
	usersAlone  = &eventv1.Charter{Rule: byMajority, Electorate: &eventv1.Electorate{
		Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE, Constituencies: []string{"user"}, OthersAdvise: true,
	}}
)

func showing(participant string, shows bool) *commandv1.StateConsents {
	return &commandv1.StateConsents{
		Workspace: "dsm", Initiative: "csm", Participant: participant,
		Consents: []*eventv1.ConsentStated{{Consent: initiative.CapacityBesideName, Given: shows}},
	}
}

func (e evening) show(people ...string) {
	e.t.Helper()
	for _, participant := range people {
		e.must(showing(participant, true))
	}
}

func withCharter(charter *eventv1.Charter, electors ...*eventv1.Elector) *commandv1.WriteCharter {
	return &commandv1.WriteCharter{Workspace: "dsm", Decision: d1, Charter: charter, Electors: electors}
}

func (e evening) wantStanding(participant string, want eventv1.Standing) {
	e.t.Helper()
	if got := e.decision(d1).ElectorOf(participant).GetStanding(); got != want {
		e.t.Errorf("standing of %s = %v, want %v", participant, got, want)
	}
}

func TestHiddenSideVotesWithTheOthers(t *testing.T) {
	t.Parallel()

	e := eveningOfSix(t, nil)
	e.show("u1")
	e.must(usualRule(bySides), hands([]string{"u2", "u3"}))

	vote := e.decision(d1)
	parts := vote.Count().Conditions
	if got := fmt.Sprint(parts[0].For, parts[0].Against, parts[1].For, parts[1].Against); got != "1 0 3 2" || !vote.IsAdopted() {
		t.Errorf("for and against in both parts = %s with %v, want 1 0 3 2, adopted", got, vote.Outcome)
	}
	if hidden := vote.ElectorOf("u2"); !vote.ByShownSides || !hidden.SideHidden || hidden.Constituency != "user" {
		t.Errorf("u2 = %v, marked: %t, want her side kept and marked as hidden", hidden, vote.ByShownSides)
	}
	e.wantRole("users:strict", role.Decisive, role.BindingVote)
}

func TestCorrectionKeepsWhatPeopleShowedThen(t *testing.T) {
	t.Parallel()

	e := eveningOfSix(t, nil)
	e.show("u1")
	e.must(usualRule(bySides), hands([]string{"u2", "u3"}), showing("u1", false), showing("u2", true), showing("u3", true))
	e.must(neverCame("f2"), recounting("u2"))

	vote := e.decision(d1)
	if !vote.ByShownSides || vote.ElectorOf("u1").SideHidden || !vote.ElectorOf("u2").SideHidden {
		t.Errorf("electors = %v, marked: %t, want only u1 shown", vote.Electors, vote.ByShownSides)
	}
}

func TestVoteFollowsWhatIsShownAtItsOpening(t *testing.T) {
	t.Parallel()

	const votes, advises = eventv1.Standing_STANDING_BINDING_VOTE, eventv1.Standing_STANDING_CONSULTED
	e := eveningOfSix(t, nil)
	e.show("u1", "u2")
	plan := []*eventv1.Elector{{Participant: "u2", Standing: votes}, {Participant: "u3", Standing: advises}}
	e.must(poseVote, withCharter(usersAlone, plan...), showing("u2", false), showing("u3", true), openVote)

	e.wantStanding("u1", votes)
	e.wantStanding("u2", advises)
	e.wantStanding("u3", votes)
}

func TestDeclaredSideCountsOnlyOnceShown(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("u1", "x1"), "u1", "x1")
	declare := &commandv1.DeclareCapacity{Workspace: "dsm", Initiative: "csm", Session: "csm:s1", Participant: "x1", Constituency: "user"}
	e.must(showing("u1", true), poseVote, withCharter(usersAlone), openVote, declare)
	e.wantStanding("x1", eventv1.Standing_STANDING_CONSULTED)

	e.must(showing("x1", true), declare)
	e.wantStanding("x1", eventv1.Standing_STANDING_BINDING_VOTE)
}

func TestQuorumOfASideNeedsShownSides(t *testing.T) {
	t.Parallel()

	e := eveningOfSix(t, nil)
	lacksSides := func() bool { return aggregate.UsualRuleLacksSides(e.group().Initiative, decidertest.Now) }
	e.must(talkUntilAgreed(quorumOfTwo, groupDecides), showing("u1", true))
	e.try(t, agreement(0)).Refused("decision/agreement-without-side-quorum")
	if !lacksSides() {
		t.Error("with one shown service user the usual rule can be met, want a warning")
	}

	e.must(showing("u2", true), agreement(0))
	if lacksSides() {
		t.Error("with two shown service users the usual rule cannot be met, want no warning")
	}
}

// Two groups differ only in the sides that people hide, and get the same commands.
func TestHiddenSidesChangeNoCountOrRefusal(t *testing.T) {
	t.Parallel()

	people, sides := []string{"a", "b", "c", "d", "e", "p1"}, rapid.SampledFrom([]string{"user", "family", "professional", ""})
	rapid.Check(t, func(t *rapid.T) {
		var groups [2][]*commandv1.Enrolment
		var commands []proto.Message
		for _, id := range people {
			side, shows := sides.Draw(t, "side"), rapid.Bool().Draw(t, "shows")
			groups[0] = append(groups[0], &commandv1.Enrolment{Participant: id, Constituency: side})
			if shows {
				commands = append(commands, showing(id, true))
			} else {
				side = sides.Draw(t, "other side")
			}
			groups[1] = append(groups[1], &commandv1.Enrolment{Participant: id, Constituency: side})
		}
		commands = append(commands, drawVoteBySides(t, people)...)

		one, other := newEvening(t, groups[0], people[1:]...), newEvening(t, groups[1], people[1:]...)
		for _, command := range commands {
			if d := cmp.Diff(one.observe(command), other.observe(command)); d != "" {
				t.Fatalf("after %v (-one +other):\n%s", command, d)
			}
		}
	})
}

func drawVoteBySides(t *rapid.T, people []string) []proto.Message {
	someone := func() string { return rapid.SampledFrom(people).Draw(t, "person") }
	withQuorum := &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Quorum: quorumOfTwo}
	usual := usualRule(rapid.SampledFrom([]*eventv1.Rule{bySides, withQuorum}).Draw(t, "rule"))
	ballot := func() proto.Message {
		choice := eventv1.Choice(rapid.Int32Range(1, 3).Draw(t, "choice"))
		return &commandv1.CastBallots{Workspace: "dsm", Decision: d1, Ballots: []*eventv1.BallotCast{{Participant: someone(), Choice: choice}}}
	}

	switch rapid.IntRange(0, 2).Draw(t, "way") {
	case 0:
		return []proto.Message{usual, agreement(0), neverCame(someone())}
	case 1:
		return []proto.Message{usual, hands([]string{someone()}), recounting(someone()), neverCame(someone())}
	}

	terms := withCharter(usersAlone)
	if rapid.Bool().Draw(t, "by the usual rule") {
		terms = &commandv1.WriteCharter{Workspace: "dsm", Decision: d1, WithGroupTerms: true}
	}
	return []proto.Message{
		usual, poseVote, terms, openVote, ballot(), arrival(people[0]), ballot(), ballot(), ballot(),
		&commandv1.CloseVoting{Workspace: "dsm", Decision: d1},
	}
}

// observe sends a command, and returns its refusal, the rules on offer, and the voters and the count of the vote.
func (e evening) observe(command proto.Message) (seen []string) {
	note := func(values ...any) { seen = append(seen, fmt.Sprintln(values...)) }
	noteElectors := func(electors []*eventv1.Elector) {
		for _, elector := range electors {
			note(elector.Participant, elector.Standing, decision.CountedSide(elector))
		}
	}

	note(e.send(proto.Clone(command)))
	for _, preset := range decision.PresetRules(aggregate.VoteContext(e.group(), e.meetingAt(first)), decidertest.Now) {
		note(preset.Code, preset.Rule, preset.OpenErr, preset.SecrecyErr)
		noteElectors(preset.Electors)
	}
	if vote := e.vote(); vote != nil {
		note(vote.Decision.Outcome, vote.Decision.OutcomeReason, vote.Decision.Count(), vote.Decision.QuorumsNow())
		noteElectors(vote.Decision.Electors)
	}
	return seen
}
