package aggregate_test

import (
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The meetings of these tests are planned this many hours ago.
const firstHours, secondHours = 40 * 24, 10 * 24

const first, second = "csm:s1", "csm:s2"

func ago(hours int) time.Time { return decidertest.Now.Add(-time.Duration(hours) * time.Hour) }

// plannedEvenings is a group with two meetings that were announced, and not opened.
func plannedEvenings(t *testing.T) evening {
	e := evening{newTestLedger(), t}
	for _, body := range []proto.Message{
		&commandv1.FoundWorkspace{Workspace: "dsm"},
		&commandv1.OpenInitiative{Workspace: "dsm", Initiative: "csm"},
		&commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "csm", Enrolments: members("p1", "u1", "u2")},
		&commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i1"},
		&commandv1.PrepareSession{Workspace: "dsm", Session: first, StartsAt: timestamppb.New(ago(firstHours))},
		&commandv1.PrepareSession{Workspace: "dsm", Session: second, StartsAt: timestamppb.New(ago(secondHours))},
		&commandv1.SetAgenda{Workspace: "dsm", Session: first, Items: []string{"csm:i1"}},
	} {
		e.must(hoursAgo(firstHours+100, body))
	}
	return e
}

func writtenIn(meeting string, hours int, body proto.Message) *commandv1.Command {
	cmd := hoursAgo(hours, body)
	cmd.WrittenIn = meeting
	return cmd
}

func byStandIn(cmd *commandv1.Command) *commandv1.Command {
	cmd.WrittenByStandIn = true
	return cmd
}

func opening(id string) proto.Message { return &commandv1.OpenSession{Workspace: "dsm", Session: id} }

func arrival(people ...string) proto.Message {
	seats := &commandv1.SeatParticipants{Workspace: "dsm", Session: first}
	for _, participant := range people {
		seats.Seats = append(seats.Seats, &eventv1.ParticipantSeated{Participant: participant})
	}
	return seats
}

func noteOn(item, paragraph string) proto.Message {
	edits := []*commandv1.ParagraphEdit{{Paragraph: paragraph, Text: reason}}
	return &commandv1.TakeNotes{Workspace: "dsm", Session: first, Item: item, Edits: edits}
}

func endIfIdle() *commandv1.Command {
	clerk := &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_CLERK}
	return decidertest.Asked(clerk, &commandv1.CloseSession{Workspace: "dsm", Session: first, IfIdle: true})
}

// begunEvening has the first meeting opened, with everyone there.
func begunEvening(t *testing.T) evening {
	e := plannedEvenings(t)
	e.must(writtenIn(first, firstHours, opening(first)), writtenIn(first, firstHours, arrival("p1", "u1", "u2")))
	return e
}

func (e evening) meetingAt(id string) *aggregate.Aggregate {
	return e.aggregates[aggregate.Key{Kind: aggregate.Session, ID: id}]
}

func (e evening) wantEnd(hours int, want session.End) {
	e.t.Helper()
	s := e.meetingAt(first).Session
	if s.Phase != session.Closed || !s.ClosedAt.Equal(ago(hours)) || s.End != want {
		e.t.Errorf("phase %d, end %v %+v; want it closed at %v %+v", s.Phase, s.ClosedAt, s.End, ago(hours), want)
	}
}

var unconfirmed, confirmed = session.End{AtLastEntry: true, Unconfirmed: true}, session.End{AtLastEntry: true}

func TestIdleMeetingEndsAtItsLastEntry(t *testing.T) {
	t.Parallel()

	task := &commandv1.TakeTask{Workspace: "dsm", Initiative: "csm", Session: first, Text: reason}
	for _, last := range []proto.Message{noteOn("csm:i1", "a"), agreement(groupDecides), task} {
		e := begunEvening(t)
		e.must(hoursAgo(firstHours-2, last))
		e.must(&commandv1.EndMembership{
			Workspace: "dsm", Initiative: "csm", Participant: "u2", Reason: reason, Sessions: []string{first},
		})
		e.must(endIfIdle())
		e.wantEnd(firstHours-2, unconfirmed)
	}
}

func TestReopenedMeetingEndsByItselfAtItsOldEnd(t *testing.T) {
	t.Parallel()

	const lastNight = firstHours - 2
	for name, c := range map[string]struct{ reopenedAt, wantEnd int }{
		"a word on the next morning": {lastNight - 14, lastNight},
		"the meeting goes on":        {lastNight - 1, lastNight - 1},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := begunEvening(t)
			e.must(hoursAgo(lastNight, closeEvening))
			reopened := decider.Events(timestamppb.New(ago(c.reopenedAt)), &eventv1.SessionReopened{})
			if err := e.append(e.meetingAt(first).Key, reopened); err != nil { // the command refuses after a day
				t.Fatal(err)
			}

			e.must(hoursAgo(c.reopenedAt, noteOn("csm:i1", "a")), endIfIdle(), closeEvening)
			e.wantEnd(c.wantEnd, confirmed)
		})
	}
}

func TestMeetingStaysOpenUnlessIdle(t *testing.T) {
	t.Parallel()

	imported := hoursAgo(firstHours, opening(first))
	imported.Actor = importer
	plannedLater := &commandv1.DescribeSession{Workspace: "dsm", Session: first, StartsAt: timestamppb.New(ago(49))}
	vote := []proto.Message{
		hoursAgo(firstHours, opening(first)), hoursAgo(firstHours, arrival("p1", "u1")),
		hoursAgo(firstHours, &commandv1.PoseDecision{Workspace: "dsm", Decision: d1, Item: "csm:i1", Question: reason}),
		hoursAgo(firstHours, &commandv1.WriteCharter{Workspace: "dsm", Decision: d1, Charter: &eventv1.Charter{
			Rule:       &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT},
			Electorate: &eventv1.Electorate{Rule: eventv1.ElectorateRule_ELECTORATE_RULE_HERE},
		}}),
		hoursAgo(firstHours, &commandv1.OpenVoting{Workspace: "dsm", Decision: d1}),
	}

	for name, story := range map[string][]proto.Message{
		"an entry 47 hours ago":      {hoursAgo(firstHours, opening(first)), hoursAgo(47, noteOn("csm:i1", "a"))},
		"a planned end 47 hours ago": {hoursAgo(firstHours, plannedLater), hoursAgo(firstHours, opening(first))},
		"imported minutes":           {imported, hoursAgo(firstHours, noteOn("csm:i1", "a"))},
		"an open vote":               vote,
	} {
		e := plannedEvenings(t)
		e.must(append(story, endIfIdle())...)
		if phase := e.meetingAt(first).Session.Phase; phase != session.Open {
			t.Errorf("with %s the phase is %d, want it open", name, phase)
		}
	}
}

func TestEndWaitsForAFacilitator(t *testing.T) {
	t.Parallel()

	e := begunEvening(t)
	e.must(hoursAgo(firstHours-1, agreement(groupDecides)), endIfIdle())
	approval := &commandv1.ApproveMinutes{Workspace: "dsm", Session: first, Participant: "u1"}
	e.try(t, approval).Refused("session/end-unconfirmed")

	for _, test := range []struct {
		closing proto.Message
		hours   int
		want    session.End
	}{
		{closeEvening, firstHours - 1, confirmed},
		{writtenIn(first, firstHours-3, closeEvening), firstHours - 3, session.End{}},
		{writtenIn(first, secondHours, closeEvening), firstHours - 1, confirmed},
		{byStandIn(writtenIn(first, firstHours-3, closeEvening)), firstHours - 3, session.End{Unconfirmed: true}},
		{byStandIn(writtenIn(first, secondHours, closeEvening)), firstHours - 1, unconfirmed},
	} {
		then := evening{e.clone(), t}
		then.must(test.closing)
		then.wantEnd(test.hours, test.want)
	}

	e.must(&commandv1.ReopenSession{Workspace: "dsm", Session: first}, endIfIdle())
	if phase := e.meetingAt(first).Session.Phase; phase != session.Open {
		t.Errorf("the continued meeting has the phase %d, want it open", phase)
	}
}

func TestCloseWrittenWeeksLaterKeepsTheEvening(t *testing.T) {
	t.Parallel()

	e := begunEvening(t)
	e.must(writtenIn(first, firstHours-2, noteOn("csm:i1", "a")), writtenIn(first, secondHours, closeEvening))
	e.wantEnd(firstHours-2, confirmed)
}

func TestEntriesAfterTheEndKeepTheirTimes(t *testing.T) {
	t.Parallel()

	for _, end := range []session.End{unconfirmed, confirmed} {
		e := plannedEvenings(t)
		e.must(hoursAgo(firstHours, opening(first)), endIfIdle())
		if end == confirmed {
			e.must(closeEvening)
		}

		present := &commandv1.CorrectAttendance{Workspace: "dsm", Session: first, Present: []string{"u1"}}
		e.must(writtenIn(first, firstHours-1, arrival("p1")), writtenIn(first, firstHours-1, present))
		e.wantEnd(firstHours-1, end)
		e.must(writtenIn(first, firstHours-2, agreement(groupDecides)))
		e.wantEnd(firstHours-2, end)

		vote, meeting := e.decision(d1), e.meetingAt(first).Session
		if !vote.ClosedAt.Equal(ago(firstHours-2)) || !vote.MayAnswer("u1", func(id string) string { return id }) ||
			len(meeting.AttendanceCorrections) > 0 {
			t.Errorf("agreed at %v by %v, with the corrections %v; want its true time, u1, and none",
				vote.ClosedAt, vote.Electors, meeting.AttendanceCorrections)
		}
	}
}

func TestPlanningTheNextMeetingDoesNotMoveTheEnd(t *testing.T) {
	t.Parallel()

	for _, test := range []struct {
		body     proto.Message
		endHours int
	}{
		{&commandv1.SetAgenda{Workspace: "dsm", Session: first, Items: []string{"csm:i1", "csm:i2"}}, firstHours - 2},
		{&commandv1.SetAgenda{Workspace: "dsm", Session: second, Items: []string{"csm:i2"}}, firstHours},
		{&commandv1.PrepareSession{Workspace: "dsm", Session: "csm:s3"}, firstHours},
	} {
		e := begunEvening(t)
		e.must(hoursAgo(firstHours, &commandv1.ProposeItem{Workspace: "dsm", Item: "csm:i2"}), endIfIdle())
		e.must(writtenIn(first, firstHours-2, test.body))
		e.wantEnd(test.endHours, unconfirmed)
	}
}

func TestLateOpeningOutranksLaterGuesses(t *testing.T) {
	t.Parallel()

	for _, meanwhile := range [][]proto.Message{
		nil,
		{&commandv1.CallOffSession{Workspace: "dsm", Session: first}},
		{hoursAgo(5, opening(first))},
		{hoursAgo(5, opening(first)), closeEvening},
	} {
		e := plannedEvenings(t)
		e.must(meanwhile...)
		e.must(writtenIn(first, firstHours, opening(first)), writtenIn(first, firstHours, arrival("u1")))
		if at := e.meetingAt(first).Session.OpenedAt; !at.Equal(ago(firstHours)) {
			t.Errorf("after %v it opened at %v, want %v", meanwhile, at, ago(firstHours))
		}
	}

	e := plannedEvenings(t)
	e.must(writtenIn(first, 9000, opening(first)))
	if at := e.meetingAt(first).Session.OpenedAt; !at.Equal(ago(firstHours + 100)) {
		t.Errorf("with a wrong clock it opened at %v, want the time of its announcement", at)
	}
}

func TestOutcomeAWeekLateIsWrittenLater(t *testing.T) {
	t.Parallel()

	for hours, want := range map[int]time.Time{7 * 24: {}, 7*24 + 1: decidertest.Now.AddDate(0, 0, 14)} {
		e := begunEvening(t)
		e.must(writtenIn(first, hours, agreement(groupDecides)))
		if vote := e.decision(d1); vote.WrittenLater == want.IsZero() || !vote.AnswersUntil.Equal(want) {
			t.Errorf("%d hours late: written later %t, answers until %v; want %v", hours, vote.WrittenLater, vote.AnswersUntil, want)
		}
	}
}

func TestMemberWhoLeftSinceWasStillThere(t *testing.T) {
	t.Parallel()

	e := plannedEvenings(t)
	e.must(&commandv1.EndMembership{Workspace: "dsm", Initiative: "csm", Participant: "u1", Reason: reason})
	e.must(writtenIn(first, firstHours, opening(first)))
	e.try(t, arrival("u1")).Refused("initiative/former-member")

	e.must(writtenIn(first, firstHours, arrival("p1", "u1")), writtenIn(first, firstHours-1, agreement(groupDecides)))
	if electors := e.decision(d1).Electors; len(electors) != 2 {
		t.Errorf("agreed by %v, want p1 and u1", electors)
	}
}

func TestUnsentTaskIsNamedByItsCommand(t *testing.T) {
	t.Parallel()

	e := begunEvening(t)
	task := &commandv1.TakeTask{Workspace: "dsm", Initiative: "csm", Session: first, Text: reason}
	ids := e.entries(task, task)

	done := &commandv1.EndTask{Workspace: "dsm", Initiative: "csm", TakenIn: ids[1], End: eventv1.TaskEnd_TASK_END_DONE}
	e.must(done)
	if tasks := e.aggregates[aggregate.Key{Kind: aggregate.Initiative, ID: "csm"}].Initiative.Tasks; !tasks[0].Open() || tasks[1].Open() {
		t.Errorf("tasks = %+v, want only the second done", tasks)
	}

	done.TakenIn = "unknown"
	e.try(t, done).Refused("initiative/task-unknown")
}

// entries sends commands, and returns the ids of their commits.
func (e evening) entries(bodies ...proto.Message) (ids []string) {
	e.t.Helper()
	before := e.seq
	e.must(bodies...)
	for seq := before + 1; seq <= e.seq; seq++ {
		ids = append(ids, commitID(seq))
	}
	return ids
}

func (e evening) approveAsRead(sequence uint64, entries []string) {
	e.t.Helper()
	read := &commandv1.MinutesRead{Sequence: sequence, Entries: entries}
	e.must(writtenIn(second, secondHours, opening(second)), writtenIn(second, secondHours-1,
		&commandv1.AdoptMinutes{Workspace: "dsm", Session: first, InSession: second, Read: read}))
}

func (e evening) wantApproval(want string) {
	e.t.Helper()
	s, got := e.meetingAt(first).Session, "none"
	switch {
	case s.Adoption.At.Equal(ago(secondHours - 1)):
		got = "holds"
	case s.Lapse.GetDenied():
		got = "denied"
	case s.Lapse != nil:
		got = "changed"
	}
	if got != want {
		e.t.Errorf("approval: %s (%+v), want %s", got, s.Adoption, want)
	}
}

func TestApprovalLapsesUnlessTheChangeWasRead(t *testing.T) {
	t.Parallel()

	corrected := agreement(managementDecides)
	corrected.Replace = true
	task := &commandv1.TakeTask{Workspace: "dsm", Initiative: "csm", Session: first, Text: reason}

	for _, change := range []proto.Message{noteOn("csm:i1", "a"), writtenIn(first, firstHours-1, corrected), task} {
		for _, want := range []string{"holds", "changed"} {
			e := begunEvening(t)
			e.must(writtenIn(first, firstHours-1, agreement(groupDecides)), writtenIn(first, firstHours-2, closeEvening))
			copied := e.seq

			own := e.entries(change)
			if want == "changed" {
				own = nil
			}
			e.approveAsRead(copied, append(own, e.entries(noteOn("csm:i1", "own"))...))
			e.wantApproval(want)

			e.must(writtenIn(second, secondHours-1,
				&commandv1.AdoptMinutes{Workspace: "dsm", Session: first, InSession: second, Undo: true}))
			e.wantApproval("none")
		}
	}
}

func TestApprovalOfUnsentMinutesEndsTheirMeeting(t *testing.T) {
	t.Parallel()

	for _, clerkWasFaster := range []bool{false, true} {
		e := plannedEvenings(t)
		own := e.entries(writtenIn(first, firstHours, opening(first)), writtenIn(first, firstHours, arrival("p1", "u1")))
		if clerkWasFaster {
			e.must(endIfIdle())
		}

		e.approveAsRead(0, append(own, e.entries(writtenIn(first, firstHours-1, agreement(groupDecides)))...))
		e.wantApproval("holds")
		e.wantEnd(firstHours-1, confirmed)
	}
}

func TestUnreadDenialLetsTheApprovalLapse(t *testing.T) {
	t.Parallel()

	answer := &commandv1.AnswerAgreement{Workspace: "dsm", Decision: d1, Participant: "u1", Answer: reason}
	for _, test := range []struct{ steps, want string }{
		{"answer copy count approve", "denied"},
		{"answer copy approve count", "denied"},
		{"answer count copy approve", "holds"},
		{"copy approve answer count", "holds"},
	} {
		for _, confirms := range []bool{false, true} {
			e := begunEvening(t)
			e.must(writtenIn(first, firstHours-1, agreement(groupDecides)), writtenIn(first, firstHours-2, closeEvening))

			var copied uint64
			for step := range strings.FieldsSeq(test.steps) {
				switch step {
				case "answer":
					e.must(answer)
				case "copy":
					copied = e.seq
				case "count":
					answers := []string{decision.AnswerText("u1", confirms)}
					e.must(&commandv1.CountAgreementAnswers{Workspace: "dsm", Decision: d1, Answers: answers})
				case "approve":
					e.approveAsRead(copied, nil)
				}
			}
			e.wantApproval(map[bool]string{false: test.want, true: "holds"}[confirms])
		}
	}
}

func TestOnlyLaterNotesFollowTheApproval(t *testing.T) {
	t.Parallel()

	e := begunEvening(t)
	e.must(noteOn("csm:i1", "approved"), writtenIn(first, firstHours-2, closeEvening))
	e.try(t, noteOn(session.Later, "a")).Refused("session/not-on-the-agenda")

	e.approveAsRead(e.seq, nil)
	e.try(t, writtenIn(first, firstHours-1, noteOn("csm:i1", "a"))).Refused("session/notes-approved")
	e.try(t, noteOn(session.Later, "approved")).Refused("session/notes-approved")
	e.must(writtenIn(first, firstHours-1, noteOn(session.Later, "a")))
	e.wantApproval("holds")
}
