package evidence

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"tavolo/internal/outcomes/followup"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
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
		"overdue, with a reason":    {implementationFacts{due: today, explained: true}, EffectNotDone},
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

func TestItemStaysDecidedAfterAnUndecidedVote(t *testing.T) {
	t.Parallel()

	var item itemFacts
	item.addDecision(&decisionFacts{fate: fateFailed})
	item.addDecision(&decisionFacts{fate: fateUndecided})
	if !item.decided || item.result(nextSpring) != ProposalFailed {
		t.Errorf("decided: %t, result: %s; want a decided item that failed", item.decided, item.result(nextSpring))
	}
}

func TestAgendaComparesUsersItemsOfThePeriod(t *testing.T) {
	t.Parallel()

	march, byUser := in2026(time.March, 5), perUserDefinition[bool]{true, true}
	facts := &Reading{items: []itemFacts{
		{id: "earlier", proposer: "u1", proposerIsUser: byUser, proposedAt: in2026(time.January, 8), admissionRefused: true},
		{id: "refused", proposer: "u1", proposerIsUser: byUser, proposedAt: march, admissionRefused: true},
		{id: "decided", proposer: "u1", proposerIsUser: byUser, proposedAt: march, admittedAt: march.AddDate(0, 0, 4), decided: true},
		{id: "others-refused", proposer: "p1", proposedAt: march, admissionRefused: true},
		{id: "others-decided", proposer: "p1", proposedAt: march, admittedAt: march.AddDate(0, 0, 1), decided: true},
		{id: "others-waiting", proposer: "p1", proposedAt: march},
		{id: "unattributed", proposedAt: march, decided: true},
		{id: "unattributed-waiting", proposedAt: march},
	}}

	want := Agenda{
		Decided: Share{1, 2}, Unattributed: 1, Refused: Share{1, 2}, RefusedOthers: Share{1, 3}, RefusedItems: []string{"refused"},
		DaysToAdmission: 4, DaysToAdmissionOthers: 1, Admitted: 1, AdmittedOthers: 1,
	}
	if d := cmp.Diff(want, facts.Agenda(Strict, march, nextSpring)); d != "" {
		t.Errorf("agenda (-want +got):\n%s", d)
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

func TestMonthsReachIntoTheHoursAfterUTCMidnight(t *testing.T) {
	t.Parallel()

	from, to := in2026(time.March, 1), time.Date(2026, time.April, 1, 0, 0, 0, 0, time.UTC)
	for openedAt, want := range map[time.Time][]int{in2026(time.March, 5): {1}, to.Add(-time.Hour): {0, 1}} {
		facts := &Reading{decisions: []decisionFacts{{id: "g:s:d", closedAt: openedAt}}}

		var got []int
		for _, month := range facts.PeriodData(Strict, from, to, nextSpring).Path.Months {
			got = append(got, month.Meetings)
		}
		if !slices.Equal(got, want) {
			t.Errorf("a meeting at %v gives the months %v, want %v", openedAt, got, want)
		}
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
	for wait, want := range map[time.Duration]StepCount{0: {Waiting: 1}, time.Second: {Lost: 1, LostItems: []string{"g:i"}}} {
		path := facts.PeriodData(Strict, time.Time{}, time.Time{}, raised.AddDate(0, 0, 90).Add(wait)).Path
		if d := cmp.Diff(want, path.All.At(StepDiscussed)); d != "" {
			t.Errorf("%v after 90 days (-want +got):\n%s", wait, d)
		}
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
