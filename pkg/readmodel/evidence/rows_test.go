package evidence

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestEffectOfADecision(t *testing.T) {
	t.Parallel()

	today, tomorrow := in2026(time.June, 4), in2026(time.June, 5)
	for name, test := range map[string]struct {
		work implementationFacts
		want Effect
	}{
		"no day":                    {implementationFacts{}, EffectUndated},
		"due tomorrow":              {implementationFacts{due: tomorrow}, EffectDueLater},
		"overdue, with a reason":    {implementationFacts{due: today, explained: true}, EffectOverdue},
		"refused before its day":    {implementationFacts{due: tomorrow, refused: true}, EffectNotDone},
		"called off before its day": {implementationFacts{due: tomorrow, calledOff: true}, EffectNotDone},
		"done late":                 {implementationFacts{due: today, done: true}, EffectDone},
	} {
		group := table().agree(1, in2026(time.March, 5), func(d *decisionFacts) { d.implementation = test.work })
		if got := group.period(time.Time{}, today).Votes[0].Effect; got != test.want {
			t.Errorf("%s: %s, want %s", name, got, test.want)
		}
	}
}

func TestUsersOwnDecisionIsStillToDo(t *testing.T) {
	t.Parallel()

	for r, want := range map[role.Role]followup.Result{
		role.Decisive: followup.ResultToDo, role.Consultative: followup.ResultDecidedByOthers, role.None: "",
	} {
		if got := (&Vote{Role: r, result: followup.ResultDecidedByOthers}).countedResult(); got != want {
			t.Errorf("one person decided, and users were %s: result %q, want %q", r, got, want)
		}
	}
}

func TestItemStaysFailedAfterAnUndecidedVote(t *testing.T) {
	t.Parallel()

	var item itemFacts
	item.addDecision(&decisionFacts{fate: fateFailed})
	item.addDecision(&decisionFacts{fate: fateUndecided})
	if got := item.result(nextSpring); got != ProposalFailed {
		t.Errorf("result = %s, want %s", got, ProposalFailed)
	}
}

func TestLateAnswerIsEvidenceOfItsFinding(t *testing.T) {
	t.Parallel()

	deadline := in2026(time.April, 4)
	for answerSeq, want := range map[uint64]string{0: "[7]", 9: "[7 9]"} {
		d := decisionFacts{closedSeq: 7, confirmation: pendingConfirmation{deadline: deadline, lateAnswerSeq: answerSeq}}
		got := d.lateConfirmationFindings(deadline)
		if len(got) != 1 || fmt.Sprint(got[0].Evidence) != want || d.lateConfirmationFindings(deadline.Add(-time.Second)) != nil {
			t.Errorf("findings = %+v, want one from the deadline on, with the evidence %s", got, want)
		}
	}
}

func TestFilterByOriginKeepsOnlyRelabellings(t *testing.T) {
	t.Parallel()

	facts := &Reading{
		decisions: []decisionFacts{{id: "live:s:d", heldInTavolo: true}, {id: "files:s:d"}},
		otherFindings: []Finding{
			{Code: Relabelled, Initiative: "live"}, {Code: Relabelled, Initiative: "files"}, {Code: UnloggedDecision, Initiative: "live"},
		},
	}
	got := facts.FilterByOrigin(true)
	if len(got.decisions) != 1 || len(got.otherFindings) != 1 || got.otherFindings[0].Code != Relabelled || got.otherFindings[0].Initiative != "live" {
		t.Errorf("%d decisions and the findings %+v, want the live decision and its group's relabelling", len(got.decisions), got.otherFindings)
	}
}

func TestRepresentativesAreNoStaffEvenIfEmployed(t *testing.T) {
	t.Parallel()

	for side, want := range map[string][2]bool{
		"professional": {true, true}, "director": {true, true}, "researcher": {false, true},
		role.User: {false, false}, role.Family: {false, false}, role.PSW: {false, false},
	} {
		got := [2]bool{isStaff(role.Participant{Constituency: side}), isStaff(role.Participant{Constituency: side, EmployedByDepartment: true})}
		if got != want {
			t.Errorf("%s is staff without and with employment: %v, want %v", side, got, want)
		}
	}
}

func TestItemWaitsNinetyDaysForItsDiscussion(t *testing.T) {
	t.Parallel()

	raised := in2026(time.March, 5)
	facts := &Reading{items: []itemFacts{{id: "g:i", proposedAt: raised, waiting: true}}}
	for wait, want := range map[time.Duration]StepCount{0: {Waiting: 1}, time.Second: {Lost: 1}} {
		path := facts.PeriodData(Strict, time.Time{}, time.Time{}, raised.AddDate(0, 0, 90).Add(wait)).Path
		if d := cmp.Diff(want, path.All.At(StepDiscussed)); d != "" {
			t.Errorf("%v after 90 days (-want +got):\n%s", wait, d)
		}
	}
}

func TestIgnoredProposalFailsAfterNinetyDays(t *testing.T) {
	t.Parallel()

	ignored := itemFacts{proposedAt: in2026(time.March, 5), waiting: true}
	for wait, want := range map[time.Duration]ProposalResult{0: ProposalStillOpen, time.Second: ProposalFailed} {
		if got := ignored.result(ignored.proposedAt.AddDate(0, 0, 90).Add(wait)); got != want {
			t.Errorf("%v after 90 days: %s, want %s", wait, got, want)
		}
	}
}

func TestVoteListsEachProceduralFlawOnce(t *testing.T) {
	t.Parallel()

	var d decisionFacts
	findings := []Finding{{Code: EnteredByStaff}, {Code: PeopleAdded}, {Code: Rerun}, {Code: EnteredByStaff}}
	if diff := cmp.Diff([]Code{EnteredByStaff, Rerun}, d.asVote(Strict, findings, nextSpring).Findings); diff != "" {
		t.Errorf("findings (-want +got):\n%s", diff)
	}
}

func TestVoteHasWhatCautionsAskAbout(t *testing.T) {
	t.Parallel()

	for want, d := range map[Traits]decisionFacts{
		0:                 {sessionKind: eventv1.SessionKind_SESSION_KIND_ASSEMBLY, findings: []Finding{{Code: ClosedEarly}}},
		InWorkingGroup:    {sessionKind: eventv1.SessionKind_SESSION_KIND_WORKING_GROUP},
		HadSideChange:     {findings: []Finding{{Code: SideChanged}}},
		ScopeChangedLater: {scopeChangedAt: nextSpring},
	} {
		if got := d.asVote(Strict, d.findings, nextSpring).Traits; got != want {
			t.Errorf("traits = %v, want %v", got.Codes(), want.Codes())
		}
	}
}

func TestOnlyAChangeThatMattersIsAFinding(t *testing.T) {
	t.Parallel()

	for compared, want := range map[*eventv1.OutcomeCompared]int{{}: 0, {RaisesRole: true}: 1, {Change: &eventv1.OutcomeChange{}}: 1} {
		outcome := aggregate.New(aggregate.Key{Kind: aggregate.Decision, ID: "g:s:d"})
		outcome.Decision.Comparisons = []decision.Comparison{{OutcomeCompared: compared, Fact: decider.Fact{Event: &eventv1.Event{}}}}
		if got := changedOutcomeFindings(outcome); len(got) != want {
			t.Errorf("after %v: findings %+v, want %d", compared, got, want)
		}
	}
}

func TestConfirmedBallotIsNotEnteredByStaff(t *testing.T) {
	t.Parallel()

	for origin, want := range map[eventv1.BallotOrigin]int{eventv1.BallotOrigin_BALLOT_ORIGIN_ENTERED: 1, eventv1.BallotOrigin_BALLOT_ORIGIN_CONFIRMED: 0} {
		vote, _ := openVote("y", "y")
		vote.Electors[0].Constituency, vote.Electors[1].Constituency = role.User, "professional"
		vote.Ballots["v0"] = decision.Ballot{Choice: eventv1.Choice_CHOICE_FOR, Origin: origin, EnteredBy: "v1"}
		if got := staffEntryFindings(&aggregate.Aggregate{Decision: vote}, role.NewCase(vote, nil, nil, nextSpring)); len(got) != want {
			t.Errorf("%v: findings %+v, want %d", origin, got, want)
		}
	}
}

func TestProgramThatEntersBallotsCountsAsStaff(t *testing.T) {
	t.Parallel()

	for byProgram, want := range map[bool]int{true: 1, false: 0} {
		vote, _ := openVote("y", "")
		vote.Electors[0].Constituency = role.User
		vote.Ballots["v0"] = decision.Ballot{
			Choice: eventv1.Choice_CHOICE_FOR, Origin: eventv1.BallotOrigin_BALLOT_ORIGIN_ENTERED, ByProgram: byProgram,
		}
		if got := staffEntryFindings(&aggregate.Aggregate{Decision: vote}, role.NewCase(vote, nil, nil, nextSpring)); len(got) != want {
			t.Errorf("by a program: %t: findings %+v, want %d", byProgram, got, want)
		}
	}
}

func TestRejectedOutcomeIsNotInForce(t *testing.T) {
	t.Parallel()

	for method, want := range map[eventv1.Method]fate{eventv1.Method_METHOD_MAJORITY: fateFailed, eventv1.Method_METHOD_ELSEWHERE: fateOutside} {
		vote := &decision.State{
			Phase: decision.Closed, Outcome: eventv1.Outcome_OUTCOME_REJECTED,
			Electors: []*eventv1.Elector{{Standing: eventv1.Standing_STANDING_CONSULTED}},
			Charter:  &eventv1.Charter{Rule: &eventv1.Rule{Method: method}, Followed: eventv1.Followed_FOLLOWED_YES},
		}
		if got := fateOf(vote); got != want {
			t.Errorf("rejected under %v: fate %d, want %d", method, got, want)
		}
	}
}

func TestListsAndYearsOmitWhatIsLeftOut(t *testing.T) {
	t.Parallel()

	march := in2026(time.March, 5)
	withoutRule := func(d *decisionFacts) {
		d.userInfluence[0].role, d.userInfluence[0].roleReason = role.Other, role.NoRule
	}
	facts := table().agree(1, march).agree(1, march, withRole("")).agree(1, march, withoutRule).reading()

	if got := facts.List(Strict, time.Time{}, time.Time{}, nextSpring); len(got) != 2 {
		t.Errorf("the list has %d decisions, want the two with a role", len(got))
	}
	if got := facts.PartsByYear(Strict, plans, nextSpring)[2026]; len(got) != 1 || got[0].Decisions != 1 {
		t.Errorf("the year has the parts %+v, want only the agreement", got)
	}
}

func TestBasisSaysWhatTheRecordRestsOn(t *testing.T) {
	t.Parallel()

	march := in2026(time.March, 5)
	facts := table().agree(3, march).agree(4, march, byTwoBallots).reading()
	facts.decisions[0].minutesApprovedAt, facts.decisions[6].minutesApprovedAt = march, march

	basis := facts.PeriodData(Strict, time.Time{}, time.Time{}, nextSpring).Basis()
	if want := (Vouching{ConfirmedByUsers: 4, InApprovedMinutes: 1, OnNoteTakersWord: 2}); basis.Vouching != want {
		t.Errorf("vouching = %+v, want %+v", basis.Vouching, want)
	}
	if !basis.UsersIncomplete {
		t.Error("without an attendance list the count of users is exact, want a minimum")
	}
}

func TestOnlyAMeetingsEntryGetsMoreTime(t *testing.T) {
	t.Parallel()

	june := in2026(time.June, 4)
	for meeting, want := range map[string]time.Time{"g:june": june.AddDate(0, 0, -30), "": june} {
		if got := earliestTime(&followup.Act{ActRecorded: &eventv1.ActRecorded{InSession: meeting}, At: june}); !got.Equal(want) {
			t.Errorf("an answer from the meeting %q counts from %v, want %v", meeting, got, want)
		}
	}
}

func TestVoteThatDecidedNothingOverturnsNothing(t *testing.T) {
	t.Parallel()

	first := &decisionFacts{outcome: eventv1.Outcome_OUTCOME_ADOPTED, closedAt: in2026(time.March, 5)}
	for outcome, want := range map[eventv1.Outcome]bool{eventv1.Outcome_OUTCOME_REJECTED: true, eventv1.Outcome_OUTCOME_NO_DECISION: false} {
		second := &decisionFacts{outcome: outcome, openedAt: in2026(time.April, 2)}
		if _, got := second.rerunFinding([]*decisionFacts{first, second}); got != want {
			t.Errorf("the second vote is %v: a finding: %t, want %t", outcome, got, want)
		}
	}
}

func TestWritingTheSameRuleAgainIsNoChange(t *testing.T) {
	t.Parallel()

	for second, want := range map[eventv1.Method][]uint64{eventv1.Method_METHOD_MAJORITY: nil, eventv1.Method_METHOD_CONSENT: {1, 2}} {
		var charters Charters
		for i, method := range []eventv1.Method{eventv1.Method_METHOD_MAJORITY, second} {
			written := &eventv1.CharterWritten{Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: method}}}
			charters.Note(uint64(i+1), eventv1.NewEvent(timestamppb.New(nextSpring), written))
		}
		if got := charters.Changed(nextSpring); !slices.Equal(got, want) {
			t.Errorf("a majority, and then %v: changes %v, want %v", second, got, want)
		}
	}
}

func TestSecondCallIsNoRepeatedVote(t *testing.T) {
	t.Parallel()

	for call, want := range map[uint32]bool{0: true, decision.SecondCall: false} {
		vote, _ := openVote("y", "y")
		vote.Phase, vote.Repeats, vote.Charter.Rule.Call = decision.Closed, "g:s:first", call
		c := role.NewCase(vote, nil, nil, nextSpring)

		findings := OfDecision(&aggregate.Aggregate{Decision: vote}, nil, nil, c, role.Judge(c), RecentChanges{}).decision.findings
		if got := slices.ContainsFunc(findings, func(f Finding) bool { return f.Code == VoteRepeated }); got != want {
			t.Errorf("call %d: findings %+v, want a repeated vote: %t", call, findings, want)
		}
	}
}

func TestPeersCountWhereUsersOnlyAdvised(t *testing.T) {
	t.Parallel()

	for usersRole, want := range map[role.Role]int{role.Consultative: 1, role.Decisive: 0} {
		var got PeersDecided
		if got.add(&Vote{Role: usersRole, peers: peerFacts{decided: true}}); got.All != want {
			t.Errorf("users were %s: peers alone decided %d times, want %d", usersRole, got.All, want)
		}
	}
}
