package evidence

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestAttendeeWithoutSideMayBeAUser(t *testing.T) {
	t.Parallel()

	staff := session.Seat{Participant: "p1", Constituency: "professional"}
	for name, test := range map[string]struct {
		other        session.Seat
		isIncomplete bool
		attended     string
	}{
		"a relative came":        {session.Seat{Constituency: role.Family}, false, "no"},
		"a user came":            {session.Seat{Constituency: role.User}, false, "yes"},
		"a person without side":  {session.Seat{}, true, ""},
		"the same, but was away": {session.Seat{Absent: true}, false, "no"},
	} {
		meeting := &session.State{Seats: []session.Seat{test.other, staff}}
		if got := attendanceOf(meeting, Strict).Incomplete; got != test.isIncomplete {
			t.Errorf("%s: the count of users is unknown: %t, want %t", name, got, test.isIncomplete)
		}
		if got := UsersAttended(meeting, Strict); got != test.attended {
			t.Errorf("%s: UsersAttended = %q, want %q", name, got, test.attended)
		}
	}
}

func TestMeetingOfAbsencesCountsNoAttendance(t *testing.T) {
	t.Parallel()

	for isAbsent, want := range map[bool]int{false: 1, true: 0} {
		meeting := aggregate.New(aggregate.Key{Kind: aggregate.Session, ID: "g:s"})
		meeting.Session.OpenedAt, meeting.Session.Seats = nextSpring, []session.Seat{{Participant: "u1", Absent: isAbsent}}
		if got := len(Assemble([]Part{OfSession(meeting)}).sessions); got != want {
			t.Errorf("its only member was absent: %t; %d meetings have an attendance, want %d", isAbsent, got, want)
		}
	}
}

func TestDuplicateProposesForHerFirstSeatsSide(t *testing.T) {
	t.Parallel()

	for _, ownSide := range []string{"", "professional"} {
		group := aggregate.New(aggregate.Key{Kind: aggregate.Initiative, ID: "g"})
		for _, event := range decider.Events(nil,
			&eventv1.InitiativeOpened{}, &eventv1.ParticipantEnrolled{Participant: "first", Constituency: role.User},
			&eventv1.ParticipantEnrolled{Participant: "second", Constituency: ownSide}, &eventv1.SeatsMerged{Participant: "second", Into: "first"},
		) {
			group.Evolve(decider.Fact{Event: event})
		}

		facts := Assemble([]Part{OfInitiative(group), {item: &itemFacts{id: "g:i", proposer: "second"}}})
		if !facts.items[0].proposerIsUser.get(Strict) {
			t.Errorf("with the side %q under the second seat, her item does not count for service users", ownSide)
		}
	}
}

func TestOnlyAMembersSeatShowsThatSheJoined(t *testing.T) {
	t.Parallel()

	for fact, want := range map[proto.Message]bool{
		&eventv1.ParticipantSeated{Participant: "u1"}: true, &eventv1.ParticipantSeated{Participant: "x1", Guest: true}: false,
		&eventv1.SessionOpened{}: false,
	} {
		if _, got := MembershipChangeOfSeating(1, eventv1.NewEvent(nil, fact)); got != want {
			t.Errorf("%T %v changes the membership: %t, want %t", fact, fact, got, want)
		}
	}
}

func TestOneUnnamedUserMakesTheListIncomplete(t *testing.T) {
	t.Parallel()

	staff := session.Seat{Constituency: "professional"}
	got := attendanceOf(&session.State{Seats: []session.Seat{staff}, Unnamed: map[string]uint32{role.User: 1}}, Strict)
	if !got.Incomplete || got.Unnamed != 1 {
		t.Errorf("attendance = %+v, want an incomplete list and one unnamed user", got)
	}
}

func TestAdviceCountsInItsOwnMeeting(t *testing.T) {
	t.Parallel()

	discussed := aggregate.New(aggregate.Key{Kind: aggregate.Item, ID: "g:i"})
	for _, meeting := range []string{"g:march", "g:april", "g:april"} {
		turn := item.Contribution{ContributionRecorded: &eventv1.ContributionRecorded{
			Session: meeting, By: "u1", Kind: eventv1.ContributionKind_CONTRIBUTION_KIND_ADVICE,
		}}
		discussed.Item.Contributions = append(discussed.Item.Contributions, turn)
	}
	if got := OfTalk(discussed, "g:march").discussion.advice; len(got) != 1 {
		t.Errorf("advice in March = %+v, want one piece", got)
	}
}
