package decision_test

import (
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestBallotsAreCastOnlyWhileVotingIsOpen(t *testing.T) {
	t.Parallel()
	given(t, charter(simple)).When(castFor(ballot("u1", yes))).Refused("decision/not-open")
	given(t, charter(simple), open(voter("u1"))).When(castFor(ballot("u1", yes))).Then(ballot("u1", yes))
}

func TestBallotIsRefusedAfterClosing(t *testing.T) {
	t.Parallel()
	given(t, charter(simple), open(voter("u1")), closed).When(castFor(ballot("u1", yes))).Refused("decision/not-open")
}

func TestBallotIsRefusedAfterTheDeadline(t *testing.T) {
	t.Parallel()
	at := decidertest.Now.Add(time.Hour)
	opened := given(t, charter(simple), &eventv1.VotingOpened{Electors: voters("u1"), ClosesAt: timestamppb.New(at)})
	cmd := decidertest.Command(castFor(ballot("u1", yes)))
	cmd.OccurredAt = timestamppb.New(at.Add(time.Nanosecond))
	opened.When(cmd).Refused("decision/too-late")
	cmd.OccurredAt = timestamppb.New(at)
	opened.When(cmd).Then(decidertest.At(at, ballot("u1", yes)))
}

func TestOnlyPresentVotersCastBallots(t *testing.T) {
	t.Parallel()
	opened := given(t, charter(simple), open(voter("u1"), voter("u2", withStanding(consulted)), voter("u3", recused), voter("u4", away), voter("u5", away, proxyTo("u1"))))
	opened.When(castFor(ballot("p1", yes))).Refused("decision/not-in-electorate")
	opened.When(castFor(ballot("u2", yes))).Refused("decision/no-vote")
	opened.When(castFor(ballot("u3", yes))).Refused("decision/recused")
	opened.When(castFor(ballot("u4", yes))).Refused("decision/absent")
	opened.When(castFor(ballot("u5", no))).Then(ballot("u5", no))
}

func TestCastBallots_RequiresAChoice(t *testing.T) {
	t.Parallel()
	opened := given(t, charter(simple), open(voter("u1"), voter("p1", withStanding(consulted))))
	opened.When(castFor()).Refused("decision/no-ballot")
	opened.When(castFor(ballot("u1", none))).Refused("decision/ballot-without-choice")
	opened.When(&commandv1.GiveAdvice{}).Refused("decision/no-ballot")
	opened.When(&commandv1.GiveAdvice{Advice: []*eventv1.AdviceGiven{{Participant: "p1"}}}).Refused("decision/ballot-without-choice")
}

func TestCastBallots_AcceptsAllOrNone(t *testing.T) {
	t.Parallel()
	given(t, charter(simple), open(voters("u1", "u2")...)).When(castFor(ballot("u1", yes), ballot("u3", yes))).Refused("decision/not-in-electorate")
	given(t, charter(simple), open(voters("u1", "u2")...)).When(castFor(ballot("u1", yes), ballot("u2", no))).Then(ballot("u1", yes), ballot("u2", no))
}

func TestCastBallots_RequiresEnrolledRecorder(t *testing.T) {
	t.Parallel()
	typed := &eventv1.BallotCast{Participant: "u1", Choice: yes, EnteredBy: "p1"}
	given(t, charter(simple), open(voter("u1"))).When(castFor(typed)).Then(typed)
	given(t, charter(simple), open(voter("u1"))).When(castFor(&eventv1.BallotCast{Participant: "u1", Choice: yes, EnteredBy: "Maria Rossi"})).Refused("decision/not-enrolled")
}

func TestTheLastBallotOfAParticipantCounts(t *testing.T) {
	t.Parallel()
	changed := given(t, charter(simple), open(voters("u1", "u2")...), ballot("u1", no), ballot("u2", yes), ballot("u1", yes))
	changed.When(closeVoting).Then(closedWith(adopted, 0, 2))

	if s := changed.State(); len(s.Ballots) != 2 || s.Choice("u1") != yes || s.Ballots["u1"].Seq != 6 {
		t.Errorf("Ballots = %v, want two, that of u1 in favour and from commit 6", s.Ballots)
	}

	given(t, charter(simple), open(voter("u1"))).When(castFor(ballot("u1", yes), ballot("u1", no))).Then(ballot("u1", yes), ballot("u1", no))
	given(t, charter(simple), open(voter("u1")), ballot("u1", yes), ballot("u1", no)).When(closeVoting).Then(closedWith(rejected, 0, 0, 1))
}

func TestGiveAdvice_OnlyFromConsultedPeople(t *testing.T) {
	t.Parallel()
	opened := given(t, charter(simple), open(voter("u1", withStanding(consulted)), voter("p1")))

	advice := func(id string) *commandv1.GiveAdvice {
		return &commandv1.GiveAdvice{Advice: []*eventv1.AdviceGiven{{Participant: id, Advice: no}}}
	}

	opened.When(advice("u1")).Then(&eventv1.AdviceGiven{Participant: "u1", Advice: no})
	opened.When(advice("p1")).Refused("decision/not-asked")
	opened.When(advice("u2")).Refused("decision/not-in-electorate")
	given(t, charter(simple)).When(advice("u1")).Refused("decision/not-open")
	given(t, charter(simple), open(voter("p1")), ballot("p1", yes), &eventv1.AdviceGiven{Participant: "u1", Advice: no}).When(closeVoting).Then(closedWith(adopted, 0, 1))
}

func TestSecretBallotsAreReportedAsTotals(t *testing.T) {
	t.Parallel()
	opened := given(t, secretCharter(simple), open(voters("u1", "u2", "p1")...))
	opened.When(castFor(ballot("u1", yes))).Refused("decision/ballots-are-secret")
	report := &eventv1.TallyReported{Total: &eventv1.Tally{For: 2, Abstain: 1}, TookPart: []string{"u1", "u2", "p1"}}
	opened.When(&commandv1.ReportTally{Tally: report}).Then(report)
	opened.Given(report).When(&commandv1.ReportTally{Tally: report}).Refused("decision/already-counted")
	opened.Given(report).When(closeVoting).Then(closedWith(adopted, 0, 2, 0, 1))
	given(t, secretCharter(simple)).When(&commandv1.ReportTally{Tally: report}).Refused("decision/not-open")
	given(t, charter(simple), open(voters("u1", "u2", "p1")...)).When(&commandv1.ReportTally{Tally: report}).Refused("decision/ballots-are-open")
	opened.When(closeVoting).Then(closedWith(undecided, notAnswered))
}

func TestReportTally_RefusesMoreVotesThanVoters(t *testing.T) {
	t.Parallel()

	opened := given(t, secretCharter(simple), open(voter("u1", weighing(3)), voter("u2"), voter("p1"), voter("p2", away), voter("p3", withStanding(informed))))

	report := func(total *eventv1.Tally, byConstituency map[string]*eventv1.Tally, tookPart ...string) *commandv1.ReportTally {
		return &commandv1.ReportTally{Tally: &eventv1.TallyReported{Total: total, ByConstituency: byConstituency, TookPart: tookPart}}
	}

	five := &eventv1.Tally{For: 3, Against: 2}
	opened.When(report(five, nil, "u1", "u2")).Refused("decision/more-ballots-than-voters")
	opened.When(report(&eventv1.Tally{For: 1 << 63, Against: 1 << 63}, nil, "u1")).Refused("decision/more-ballots-than-voters")
	opened.When(report(five, map[string]*eventv1.Tally{"professional": {For: 2}}, "u1", "u2", "p1")).Refused("decision/more-ballots-than-voters")
	opened.When(report(five, map[string]*eventv1.Tally{"user": {For: 4}}, "u1", "u2", "p1")).Refused("decision/tally-parts-differ")
	opened.When(report(five, map[string]*eventv1.Tally{"user": {For: 3}, "professional": {For: 1}}, "u1", "u2", "p1")).Refused("decision/tally-parts-differ")
	opened.When(report(five, nil, "u1", "u1", "p1")).Refused("decision/elector-twice")
	opened.When(report(five, nil, "u1", "u2", "p2")).Refused("decision/absent")
	opened.When(report(five, nil, "u1", "u2", "p3")).Refused("decision/no-vote")
	parts := report(five, map[string]*eventv1.Tally{"user": {For: 3, Against: 1}, "professional": {Against: 1}}, "u1", "u2", "p1")
	opened.When(parts).Then(parts.Tally)
	ofOneSide := report(five, map[string]*eventv1.Tally{"user": {For: 2, Against: 2}}, "u1", "u2", "p1")
	opened.When(ofOneSide).Then(ofOneSide.Tally)
	opened.When(&commandv1.ReportTally{}).Then(&eventv1.TallyReported{Total: &eventv1.Tally{}})
}

func TestReportTally_RequiresTotalsByConstituency(t *testing.T) {
	t.Parallel()
	double := &eventv1.Rule{Method: constituencies, Constituencies: []*eventv1.ConstituencyRule{{Of: []string{"user"}}, {Of: []string{"professional"}}}}
	opened := given(t, secretCharter(double), open(voters("u1", "u2", "p1")...))
	opened.When(&commandv1.ReportTally{Tally: &eventv1.TallyReported{Total: &eventv1.Tally{For: 3}, TookPart: []string{"u1", "u2", "p1"},
		ByConstituency: map[string]*eventv1.Tally{"user": {For: 2}}}}).Refused("decision/tally-of-constituency-missing")
}

func TestClaimConsensus_RequiresOpenVoteAndOutcome(t *testing.T) {
	t.Parallel()
	claim := func(o eventv1.Outcome) *commandv1.ClaimConsensus { return &commandv1.ClaimConsensus{Outcome: o} }
	opened := given(t, charter(&eventv1.Rule{Method: consent}), open(voters("u1", "u2")...))
	opened.When(claim(0)).Refused("decision/claim-without-outcome")
	opened.When(claim(undecided)).Refused("decision/claim-without-outcome")
	opened.When(claim(rejected)).Then(&eventv1.ConsensusClaimed{Outcome: rejected})
	given(t).When(claim(adopted)).Refused("decision/not-open")
	opened.Given(&eventv1.ConsensusClaimed{Outcome: adopted}).When(closeVoting).Then(closedWith(adopted, eventv1.OutcomeReason_OUTCOME_REASON_CLAIMED))
}

func TestClaimConsensus_DoesNotReplaceRuleOrQuorum(t *testing.T) {
	t.Parallel()
	claimed := &eventv1.ConsensusClaimed{Outcome: adopted}
	given(t, open(voter("u1")), claimed).When(closeVoting).Then(closedWith(undecided, noRule))
	given(t, charter(&eventv1.Rule{Method: consent, Quorum: &eventv1.Quorum{Count: 2}}), open(voter("u1"), voter("u2", away)), claimed).
		When(closeVoting).Then(closedWith(undecided, noQuorum))
}

func TestPresenceIsNotedWhileVotingIsOpen(t *testing.T) {
	t.Parallel()
	leaves := &commandv1.NotePresence{Participant: "u1"}
	given(t, charter(simple)).When(leaves).Refused("decision/not-open")
	opened := given(t, charter(simple), open(voter("u1")))
	opened.When(&commandv1.NotePresence{Participant: "u2"}).Refused("decision/not-in-electorate")
	opened.When(leaves).Then(&eventv1.PresenceNoted{Participant: "u1"})
	opened.Given(&eventv1.PresenceNoted{Participant: "u1"}).When(castFor(ballot("u1", yes))).Refused("decision/absent")
}

func TestQuorumMustHoldAtOpeningAndClose(t *testing.T) {
	t.Parallel()
	rule := charter(&eventv1.Rule{Method: majority, Quorum: &eventv1.Quorum{Count: 2}})
	missedQuorum := closedWith(undecided, noQuorum, 1)
	arrives, leaves := &eventv1.PresenceNoted{Participant: "u2", Present: true}, &eventv1.PresenceNoted{Participant: "u2"}
	given(t, rule, open(voters("u1", "u2")...), ballot("u1", yes)).When(closeVoting).Then(closedWith(adopted, 0, 1))
	given(t, rule, open(voters("u1", "u2")...), ballot("u1", yes), leaves).When(closeVoting).Then(missedQuorum)
	given(t, rule, open(voter("u1"), voter("u2", away)), ballot("u1", yes), arrives).When(closeVoting).Then(missedQuorum)
	given(t, rule, open(voters("u1", "u2")...), ballot("u1", yes), leaves, arrives).When(closeVoting).Then(closedWith(adopted, 0, 1))
}

func TestBallotCountsAfterItsVoterLeft(t *testing.T) {
	t.Parallel()
	given(t, charter(simple), open(voters("u1", "u2", "u3")...), ballot("u1", yes), ballot("u2", yes), ballot("u3", no), &eventv1.PresenceNoted{Participant: "u2"}).
		When(closeVoting).Then(closedWith(adopted, 0, 2, 1))
}

func TestConsentRequiresAnswersOfEveryonePresent(t *testing.T) {
	t.Parallel()
	voting := given(t, charter(&eventv1.Rule{Method: consent}), open(voters("u1", "u2")...), ballot("u1", yes), &eventv1.PresenceNoted{Participant: "u1"})
	voting.When(closeVoting).Then(closedWith(undecided, notAnswered, 1))
	voting.Given(ballot("u2", yes)).When(closeVoting).Then(closedWith(adopted, 0, 2))
}

func TestPresenceChangesDoNotModifyEvents(t *testing.T) {
	t.Parallel()
	opened := later(0, open(voters("u1", "u2")...))
	s := given(t).State()
	rules.Evolve(s, asFact(opened))
	rules.Evolve(s, asFact(later(0, &eventv1.PresenceNoted{Participant: "u2"})))

	if s.ElectorOf("u2").Present {
		t.Error("Present = true after u2 left, want false")
	}
	if diff := decidertest.Differ(later(0, open(voters("u1", "u2")...)), opened); diff != "" {
		t.Errorf("folding a later event changed the opening event (-before +after):\n%s", diff)
	}
}

// A proxy counts only while its holder is present. When the holder leaves, the member is no longer represented.
func TestProxyCountsOnlyWhileHolderIsPresent(t *testing.T) {
	t.Parallel()
	left := &eventv1.PresenceNoted{Participant: "u1"}
	opened := given(t, charter(simple), open(voter("u1"), voter("u2", away, proxyTo("u1")), voter("p1")))
	opened.When(castFor(ballot("u2", yes))).Then(&eventv1.BallotCast{Participant: "u2", Choice: yes})
	opened.Given(left).When(castFor(ballot("u2", yes))).Refused("decision/proxy-holder-left")
	opened.Given(left, &eventv1.PresenceNoted{Participant: "u1", Present: true}).When(castFor(ballot("u2", yes))).Then(&eventv1.BallotCast{Participant: "u2", Choice: yes})
}
