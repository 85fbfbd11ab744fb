package aggregate_test

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/role"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

const strictUsers = "users:strict"

// firstEvening has three people without a side.
func firstEvening(t *testing.T) evening {
	return newEvening(t, members("x1", "x2", "x3", "p1"), "x1", "x2", "x3", "p1")
}

func statesSide(participant, side string) *commandv1.DeclareCapacity {
	return &commandv1.DeclareCapacity{
		Workspace: "dsm", Initiative: "csm", Participant: participant, Constituency: side,
		UnapprovedSessions: []string{"csm:s1"},
	}
}

func (e evening) approveInNextMeeting() {
	e.must(&commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s2"},
		&commandv1.OpenSession{Workspace: "dsm", Session: "csm:s2"},
		&commandv1.AdoptMinutes{Workspace: "dsm", Session: "csm:s1", InSession: "csm:s2", Read: decidertest.LatestMinutes()})
}

func (e evening) wantMissingSides(want int) {
	e.t.Helper()
	group := e.aggregates[aggregate.Key{Kind: aggregate.Initiative, ID: "csm"}].Initiative
	if got := aggregate.MissingSides(e.session(), group); got != want {
		e.t.Errorf("%d sides are missing, want %d", got, want)
	}
}

func TestEachFirstSideCountsAtOnce(t *testing.T) {
	t.Parallel()

	e := firstEvening(t)
	e.must(agreement(groupDecides), closeEvening)
	e.wantRole(strictUsers, role.Other, role.CapacityUndeclared)
	minutesSeq := e.decision(d1).MinutesSeq

	e.must(statesSide("x1", "user"))
	e.wantMissingSides(2)
	e.wantRole(strictUsers, role.Decisive, role.Agreed)

	const prefersNotToSay = ""
	e.must(statesSide("x2", "family"), statesSide("x3", prefersNotToSay))
	e.wantMissingSides(0)

	e.must(statesSide("x1", "family"), statesSide("p1", "user"), statesSide("x3", "director"))
	vote := e.decision(d1)
	for participant, want := range map[string]string{"x1": "user", "p1": "professional", "x3": "director"} {
		if got := vote.ElectorOf(participant).Constituency; got != want {
			t.Errorf("%s sits for %q, want her first side %q", participant, got, want)
		}
	}
	if vote.MinutesSeq != minutesSeq {
		t.Error("adding sides ended the members' approvals of the minutes")
	}
}

func TestSideAfterTheApprovalDoesNotCount(t *testing.T) {
	t.Parallel()

	e := firstEvening(t)
	e.must(outside(commandv1.Hearing_HEARING_HEARD_FIRST), closeEvening, statesSide("x1", "family"))
	e.approveInNextMeeting()
	e.wantMissingSides(0)

	e.must(statesSide("x2", "user"), statesSide("x3", "user"))
	e.wantRole("constituency:family", role.Consultative, role.AdviceGiven)
	e.wantRole(strictUsers, role.Other, role.CapacityUndeclared)
}

func TestSideInOpenMeetingLeavesTheMinutesVersion(t *testing.T) {
	t.Parallel()

	e, side := firstEvening(t), statesSide("x1", "user")
	side.Session = first
	before := e.session().MinutesSeq
	if e.must(side); e.session().Seats[0].Constituency != "user" || e.session().MinutesSeq != before {
		t.Errorf("seat = %+v, version = %d, want her side in version %d", e.session().Seats[0], e.session().MinutesSeq, before)
	}
}

func TestDownloadLacksCopiesOfOtherPeoplesSides(t *testing.T) {
	t.Parallel()

	byStandIn := &eventv1.Commit{Actor: &eventv1.Actor{Participant: "p1"}}
	for _, fact := range []proto.Message{
		&eventv1.SidesAdded{Sides: []*eventv1.AddedSide{{Participant: "x1", Constituency: "user"}}},
		&eventv1.CapacityNoted{Participant: "x1", Constituency: "user"},
	} {
		for reader, want := range map[string]bool{"p1": false, "x1": true} {
			if _, _, got := aggregate.PersonalEvent(reader, byStandIn, eventv1.NewEvent(nil, fact), nil, nil); got != want {
				t.Errorf("%s gets %T: %t, want %t", reader, fact, got, want)
			}
		}
	}
}

func TestLateSideCountsInAVote(t *testing.T) {
	t.Parallel()

	e := firstEvening(t)
	e.must(hands([]string{"x1"}), closeEvening, statesSide("x1", "user"), statesSide("x2", "user"), statesSide("x3", "user"))
	e.wantSideRole(role.Decisive)
	e.wantTotals(3, 1, 0)
}

func TestLateSideCountsForAnAttendeeWhoHadLeft(t *testing.T) {
	t.Parallel()

	e := newEvening(t, members("x1", "p1"), "x1", "p1")
	e.must(&commandv1.UnseatParticipant{Workspace: "dsm", Session: "csm:s1", Participant: "x1"},
		agreement(groupDecides), closeEvening, statesSide("x1", "user"))
	e.wantRole(strictUsers, role.None, role.NotInvited)
}
