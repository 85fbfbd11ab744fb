package aggregate_test

import (
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/role"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func (e evening) wantAttendees(want ...string) {
	e.t.Helper()
	var got []string
	for _, seat := range e.session().Seats {
		if seat.Attended() {
			got = append(got, seat.Participant)
		}
	}
	slices.Sort(got)
	if diff := cmp.Diff(want, got); diff != "" {
		e.t.Errorf("attendees (-want +got):\n%s", diff)
	}
}

// wantJudged compares the people who have a role in the outcome.
func (e evening) wantJudged(want ...string) {
	e.t.Helper()
	var got []string
	for _, person := range e.roleCase(d1).Participants {
		got = append(got, person.ID)
	}
	slices.Sort(got)
	if diff := cmp.Diff(want, got); diff != "" {
		e.t.Errorf("people with a role (-want +got):\n%s", diff)
	}
}

func TestChangedSideCountsUntilTheClose(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("p1", "p2"), "p1", "p2")
	e.must(agreement(groupDecides))
	e.wantRole(strictUsers, role.None, role.NotInvited)
	minutesSeq := e.decision(d1).MinutesSeq

	e.must(statesSide("p2", "user"))
	e.wantRole(strictUsers, role.Decisive, role.Agreed)
	if side := e.seat("p2").Constituency; side != "user" || e.decision(d1).MinutesSeq != minutesSeq {
		t.Errorf("side in the attendance = %q, want user, in the same version of the minutes", side)
	}

	e.must(closeEvening, statesSide("p2", "family"))
	e.wantRole(strictUsers, role.Decisive, role.Agreed)
	e.must(reopenEvening, statesSide("p2", "director"))
	e.wantRole(strictUsers, role.Decisive, role.Agreed)
}

func correctsSide(participant, side string) *commandv1.DeclareCapacity {
	correction := statesSide(participant, side)
	correction.Corrects = true
	return correction
}

func (e evening) wantSideRole(want role.Role) {
	e.t.Helper()
	if got, _ := role.JudgeOf(e.roleCase(d1), strictUsers); got.Role != want {
		e.t.Errorf("role of service users = %s (%s), want %s", got.Role, got.Reason, want)
	}
}

func TestCorrectedSideCountsUntilTheApproval(t *testing.T) {
	t.Parallel()

	for name, outcome := range map[string]proto.Message{"agreement": agreement(groupDecides), "show of hands": hands(nil)} {
		t.Run(name, func(t *testing.T) {
			e := newEvening(t, members("p1", "p2"), "p1", "p2")
			e.must(outcome, closeEvening)
			e.wantSideRole(role.None)
			minutesSeqs := func() [2]uint64 { return [2]uint64{e.session().MinutesSeq, e.decision(d1).MinutesSeq} }
			before := minutesSeqs()

			e.must(correctsSide("p2", "user"))
			e.wantSideRole(role.Decisive)
			if side := e.seat("p2").Constituency; side != "user" || minutesSeqs() != before {
				t.Errorf("side in the attendance = %q, want user, in the same version of the minutes", side)
			}
			if got, want := e.decision(d1).SidesChanged, name != "agreement"; got != want {
				t.Errorf("the outcome has lost its totals by side: %t, want %t", got, want)
			}

			e.approveInNextMeeting()
			e.must(correctsSide("p2", "family"))
			e.wantSideRole(role.Decisive)
		})
	}
}

func TestCorrectionOfALaterSideLeavesEarlierMeetings(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("p1", "u1"), "p1", "u1")
	e.must(agreement(groupDecides), closeEvening, statesSide("u1", "professional"), correctsSide("u1", "psw"))
	e.approveInNextMeeting()
	if got := e.decision(d1).ElectorOf("u1").Constituency; got != "user" || e.seat("u1").Constituency != "user" {
		t.Errorf("she sits for %q, want the side that she had then", got)
	}
}

func TestMergeDoesNotTurnAChangeIntoACorrection(t *testing.T) {
	t.Parallel()

	merge := merging("p2", "u1")
	merge.Sessions = []string{s1}
	e := newEvening(t, members("p1", "u1", "p2"), "p1", "u1")
	e.must(agreement(groupDecides), closeEvening, statesSide("u1", "professional"))
	e.must(decidertest.Asked(&eventv1.Actor{Participant: "p2"}, correctsSide("p2", "professional")), merge)
	e.wantSideRole(role.Decisive)
}

func TestApprovalCatchesUpWithACorrectedSide(t *testing.T) {
	t.Parallel()

	unreached := correctsSide("p2", "user")
	unreached.UnapprovedSessions = nil
	e := newEvening(t, members("p1", "p2"), "p1", "p2")
	e.must(hands(nil), closeEvening, unreached)
	e.wantSideRole(role.None)
	e.approveInNextMeeting()
	e.wantSideRole(role.Decisive)
}

func TestSplitTakesTheOtherSeatsSideOutOfTheMeeting(t *testing.T) {
	t.Parallel()

	merge, split := merging("u2", "x1"), &commandv1.SplitSeats{
		Workspace: "dsm", Initiative: "csm", Participant: "u2", From: "x1", Sessions: []string{s1},
	}
	merge.Sessions = split.Sessions
	e := newEvening(t, members("p1", "x1", "u2"), "p1", "x1")
	e.must(agreement(groupDecides), closeEvening, merge)
	e.wantSideRole(role.Decisive)

	e.must(split)
	if sides := e.decision(d1).ElectorOf("x1").Constituency + e.seat("x1").Constituency; sides != "" {
		t.Errorf("the first seat keeps the side %q, want none", sides)
	}
}

func TestSideStaysIfTheQuorumNeededIt(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("p1", "u1", "u2"), "p1", "u1", "u2")
	for _, user := range []string{"u1", "u2"} {
		e.must(&commandv1.StateConsents{
			Workspace: "dsm", Initiative: "csm", Participant: user,
			Consents: []*eventv1.ConsentStated{{Participant: user, Consent: "capacity_beside_name", Given: true}},
		})
	}
	oneUser := &eventv1.Quorum{Constituencies: map[string]uint32{"user": 1}}
	e.must(hoursAgo(1, talkUntilAgreed(oneUser, groupDecides)), agreement(groupDecides))

	e.must(statesSide("u1", "family"), statesSide("u2", "family"))
	for participant, want := range map[string]string{"u1": "family", "u2": "user"} {
		if got := e.decision(d1).ElectorOf(participant).Constituency; got != want {
			t.Errorf("%s sits for %q, want %q", participant, got, want)
		}
	}
}

func TestMergeAndSplitCountUntilTheApproval(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct{ beforeMerge, beforeSplit []proto.Message }{
		"in the meeting":        {},
		"after the close":       {beforeMerge: []proto.Message{closeEvening}},
		"split after the close": {beforeSplit: []proto.Message{closeEvening}},
		"split after reopening": {[]proto.Message{closeEvening}, []proto.Message{reopenEvening}},
	} {
		for _, present := range [][]string{{"p1", "u1", "u2"}, {"p1", "u2"}} {
			t.Run(name, func(t *testing.T) {
				e := newEvening(t, members("p1", "u1", "u2"), present...)
				e.must(agreement(groupDecides))
				e.must(append(c.beforeMerge, mergeSeats)...)
				e.wantAttendees("p1", "u1")
				e.wantJudged("p1", "u1")
				e.wantRole("u1", role.Decisive, role.Agreed)

				e.must(append(c.beforeSplit, splitSeats)...)
				e.wantAttendees(present...)
				e.wantRole("u2", role.Decisive, role.Agreed)
				if got := len(e.decision(d1).Electors); got != len(present) {
					t.Errorf("%d people agreed after the split, want %d", got, len(present))
				}
			})
		}
	}
}

func TestApprovalCatchesUpWithMergesAndEndsThem(t *testing.T) {
	t.Parallel()

	unreached := proto.CloneOf(mergeSeats)
	unreached.Sessions = nil
	e := newEvening(t, members("p1", "u1", "u2"), "p1", "u1", "u2")
	e.must(agreement(groupDecides), closeEvening, unreached)
	e.wantJudged("p1", "u1", "u2")

	e.approveInNextMeeting()
	e.wantJudged("p1", "u1")
	e.must(splitSeats)
	e.wantAttendees("p1", "u1")
	e.wantJudged("p1", "u1")
}

func TestMergeAfterTheCloseKeepsMembersApprovals(t *testing.T) {
	t.Parallel()

	approve := func(who string) proto.Message {
		return &commandv1.ApproveMinutes{Workspace: "dsm", Session: first, Participant: who}
	}
	e := newEvening(t, members("p1", "p2", "u1", "u2"), "p1", "p2", "u1", "u2")
	e.must(agreement(groupDecides), closeEvening, approve("u2"), mergeSeats, approve("p2"))
	if !e.session().MinutesApproved() {
		t.Error("two of three people approved, and the minutes are a draft")
	}
}

func (e evening) wantTotals(inFavour, against, abstaining uint64) {
	e.t.Helper()
	want := &eventv1.Tally{For: inFavour, Against: against, Abstain: abstaining}
	if got := e.decision(d1).Tally; !proto.Equal(got, want) {
		e.t.Errorf("totals = %v, want %v", got, want)
	}
}

func TestShowOfHandsCountsAMergedPersonOnce(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		against        []string
		forBoth        uint64
		forOne, versus uint64
	}{
		"both in favour":     {nil, 6, 5, 0},
		"both against":       {[]string{"u1", "u2"}, 4, 4, 1},
		"the first against":  {[]string{"u1"}, 5, 4, 1},
		"the second against": {[]string{"u2"}, 5, 4, 1},
	} {
		t.Run(name, func(t *testing.T) {
			e := eveningOfSix(t, nil)
			e.must(hands(c.against), closeEvening, mergeSeats)
			e.wantTotals(c.forOne, c.versus, 0)
			e.wantJudged("f1", "f2", "p1", "u1", "u3")
			if vote := e.decision(d1); vote.CorrectedTotals.StayPublic(vote.Corrections) {
				t.Error("outsiders keep the totals, which differ from the first by one ballot")
			}

			e.must(splitSeats)
			e.wantTotals(c.forBoth, uint64(len(c.against)), 0)
			e.wantJudged("f1", "f2", "p1", "u1", "u2", "u3")
		})
	}
}

func TestMergedShowOfHandsCanBeCorrected(t *testing.T) {
	t.Parallel()

	e := eveningOfSix(t, nil)
	e.must(hands([]string{"u2"}), closeEvening, mergeSeats, cameFor("f1", eventv1.Choice_CHOICE_ABSTAIN))
	e.wantTotals(3, 1, 1)
}

func TestOnlyACorrectionTurnsTheResultOfMergedHands(t *testing.T) {
	t.Parallel()

	e := eveningOfSix(t, nil)
	e.must(hands([]string{"u1", "u2", "u3"}), closeEvening, mergeSeats)
	e.wantTotals(3, 3, 0)
	if got := e.decision(d1).CountedTwice(); !slices.Equal(got, []string{"u1"}) {
		t.Errorf("counted twice: %v, want u1", got)
	}

	e.must(cameFor("u1", eventv1.Choice_CHOICE_AGAINST))
	e.wantTotals(3, 2, 0)
	if got := e.decision(d1).CountedTwice(); got != nil {
		t.Errorf("counted twice after the correction: %v, want no one", got)
	}
}

func TestShowOfHandsCountsTwoDuplicatesOnce(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("p1", "f1", "u1", "u2", "u3"), "p1", "f1", "u2", "u3")
	e.must(hands([]string{"p1"}), closeEvening, mergeSeats, &commandv1.MergeSeats{
		Workspace: "dsm", Initiative: "csm", Participant: "u1", With: "u3", Sessions: []string{s1},
	})
	e.wantTotals(2, 1, 0)
}

func TestShowOfHandsFollowsTheOnlyIDThatVoted(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("p1", "u1", "u2"), "p1", "u2")
	e.must(hands(nil), closeEvening, mergeSeats)
	e.wantAttendees("p1", "u1")
	e.wantJudged("p1", "u1")
	e.wantTotals(2, 0, 0)
}

func TestDuplicateStaysIfTheQuorumNeededIt(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("p1", "u1", "u2"), "p1", "u1", "u2")
	e.must(hoursAgo(1, talkUntilAgreed(&eventv1.Quorum{Count: 3}, groupDecides)), agreement(groupDecides), mergeSeats)
	e.wantJudged("p1", "u1", "u2")
}

func TestSplitKeepsAnOutcomeRecordedWhileMerged(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("p1", "u1", "u2"), "p1", "u1", "u2")
	e.must(mergeSeats, agreement(groupDecides), closeEvening, splitSeats)
	e.wantAttendees("p1", "u1", "u2")
	e.wantRole("u1", role.Decisive, role.Agreed)
}

func TestMergedDuplicateWhoHadLeftStaysListed(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("p1", "u1", "u2"), "p1", "u2")
	e.must(&commandv1.UnseatParticipant{Workspace: "dsm", Session: first, Participant: "u2"}, mergeSeats)
	e.wantAttendees("p1", "u1")
	if left := e.seat("u1").LeftEarlyAt(); !left.Equal(decidertest.Now) {
		t.Errorf("she left at %v, want %v", left, decidertest.Now)
	}
}

func TestArrivalAfterAnOutcomeHasItsTime(t *testing.T) {
	t.Parallel()

	leave := &commandv1.UnseatParticipant{Workspace: "dsm", Session: first, Participant: "u2"}
	e := newEvening(t, members("p1", "u1", "u2"), "p1")
	e.must(sit("u1"), agreement(groupDecides), sit("u1"), sit("u2"), leave, sit("u2"))
	if early, late := e.seat("u1").CameAt, e.seat("u2").CameAt; !early.IsZero() || !late.Equal(decidertest.Now) {
		t.Errorf("arrivals before and after the outcome = %v and %v, want none and %v", early, late, decidertest.Now)
	}
}
