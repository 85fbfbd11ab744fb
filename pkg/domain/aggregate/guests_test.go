package aggregate_test

import (
	"slices"
	"testing"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func meetingWithGuest(t *testing.T) *testLedger {
	t.Helper()
	ledger := newMeeting(t)
	ledger.accept(t, &commandv1.EnrolParticipants{
		Workspace: "dsm", Initiative: "csm", ByName: true,
		Enrolments: []*commandv1.Enrolment{{Participant: "elena", Guest: true}},
	}, seatAll("u1", "p1", "elena"))
	return ledger
}

func (ledger *testLedger) groupState() *initiative.State {
	return ledger.aggregates[aggregate.Key{Kind: aggregate.Initiative, ID: "csm"}].Initiative
}

func TestAGuestHasNoSay(t *testing.T) {
	t.Parallel()

	for number := range eventv1.ElectorateRule_name {
		rule := eventv1.ElectorateRule(number)
		ledger := meetingWithGuest(t)
		charter := &eventv1.Charter{
			Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}, Electorate: &eventv1.Electorate{Rule: rule},
		}
		_ = ledger.execute(byFacilitator(&commandv1.WriteCharter{Workspace: "dsm", Decision: d1, Charter: charter}))
		err := ledger.execute(byFacilitator(&commandv1.OpenVoting{Workspace: "dsm", Decision: d1}))
		if err != nil && rule == eventv1.ElectorateRule_ELECTORATE_RULE_HERE {
			t.Fatalf("open the vote: %v", err)
		}

		for _, elector := range ledger.aggregates[aggregate.Key{Kind: aggregate.Decision, ID: d1}].Decision.Electors {
			if elector.Participant == "elena" {
				t.Errorf("%v has the guest", rule)
			}
		}
	}

	ledger := meetingWithGuest(t)
	if meeting := ledger.minutes(); len(meeting.Guests) != 1 || len(meeting.Attendance()) != 2 {
		t.Errorf("guests = %+v, attendance = %+v; want one guest and two members", meeting.Guests, meeting.Attendance())
	}
	if members := ledger.groupState().ActiveMembers(); slices.Contains(members, "elena") {
		t.Errorf("members = %v, want them without the guest", members)
	}
	ledger.when(t, &commandv1.HandOverLead{Workspace: "dsm", Session: s1, Participant: "elena"}).
		Refused("session/not-enrolled")
}

func TestAGuestCanHaveATask(t *testing.T) {
	t.Parallel()
	ledger := meetingWithGuest(t)
	ledger.when(t, &commandv1.TakeTask{Workspace: "dsm", Initiative: "csm", Participant: "elena", Text: reason})
	if tasks := ledger.groupState().Tasks; len(tasks) != 1 || tasks[0].Participant != "elena" {
		t.Errorf("tasks = %+v, want one of the guest", tasks)
	}
}

func TestAGuestIsTakenOffAndPutBack(t *testing.T) {
	t.Parallel()
	ledger := meetingWithGuest(t)

	ledger.accept(t, markAbsent("elena", nil), closeSession)
	if meeting := ledger.minutes(); len(meeting.Guests) != 0 || len(meeting.Seats) != 2 {
		t.Errorf("guests = %+v, seats = %+v; want no trace of her", meeting.Guests, meeting.Seats)
	}

	ledger.accept(t, byFacilitator(&commandv1.CorrectAttendance{
		Workspace: "dsm", Session: s1, Present: []string{"elena"}, Reason: reason,
	}))
	if meeting := ledger.minutes(); len(meeting.Guests) != 1 || len(meeting.Seats) != 2 {
		t.Errorf("guests = %+v, seats = %+v; want her as a guest", meeting.Guests, meeting.Seats)
	}
}

func TestAGuestBecomesAMember(t *testing.T) {
	t.Parallel()
	ledger := meetingWithGuest(t)

	ledger.accept(t, &commandv1.ResumeMembership{Workspace: "dsm", Initiative: "csm", Participant: "elena"})
	if len(ledger.minutes().Guests) != 1 {
		t.Error("she is no guest of the meeting that she visited")
	}

	ledger.accept(t, seatAll("elena"))
	if len(ledger.minutes().Guests) != 0 || !ledger.seat("elena").Attended() {
		t.Errorf("guests = %+v, want her among the members", ledger.minutes().Guests)
	}
}

func TestApologiesAreRecordedAndTakenBack(t *testing.T) {
	t.Parallel()
	ledger := meetingWithGuest(t)

	for _, phase := range []string{"open", "closed"} {
		ledger.accept(t, byFacilitator(&commandv1.CorrectAttendance{
			Workspace: "dsm", Session: s1, Excused: []string{"u2"}, Reason: reason,
		}), markAbsent("u2", reason))
		if seat := ledger.seat("u2"); !seat.Excused || seat.Attended() {
			t.Errorf("%s: seat = %+v, want apologies", phase, seat)
		}

		ledger.accept(t, byFacilitator(&commandv1.CorrectAttendance{
			Workspace: "dsm", Session: s1, NotExcused: []string{"u2"}, Reason: reason,
		}), closeSession)
		if seat := ledger.seat("u2"); seat.Excused || seat.Attended() {
			t.Errorf("%s: seat = %+v, want an absence without apologies", phase, seat)
		}
	}
	if corrections := ledger.minutes().AttendanceCorrections; len(corrections) > 0 {
		t.Errorf("corrections = %+v, want none, because the same people were there", corrections)
	}
}

var enterMinutesBasis = &commandv1.WriteNotice{Workspace: "dsm", Entries: []*commandv1.NoticeEntry{
	{Part: eventv1.NoticePart_NOTICE_PART_MINUTES_BASIS, Value: reason},
}}

func TestTellingTheRoomNeedsALegalBasis(t *testing.T) {
	t.Parallel()
	ledger := meetingWithGuest(t)
	tell := &commandv1.AskRoom{
		Workspace: "dsm", Initiative: "csm", Heard: []string{"elena", "u1"}, Objected: []string{"u1"}, Told: true,
	}

	ledger.accept(t, tell)
	group := ledger.groupState()
	if !group.Refuses("elena", initiative.NameInMinutes) || !group.AwaitingRoomQuestion()["elena"] ||
		!group.SaysNo("u1", initiative.WordsInMinutes) {
		t.Errorf("members = %+v, want only the objection recorded", group.Members)
	}

	ledger.accept(t, enterMinutesBasis, tell)
	if ledger.groupState().Refuses("elena", initiative.NameInMinutes) {
		t.Error("the guest who did not object is not named")
	}
}
