package meetings

import (
	"fmt"
	"slices"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	. "tavolo/tests/systemtest"
)

// This file has the steps of the drawn year that hold meetings and let days pass.

func (y *drawnYear) openMeeting() {
	meeting := &modelMeeting{id: fmt.Sprint(Orari, ":m", len(y.meetings)+1), openedAt: y.now}
	y.meetings, y.current = append(y.meetings, meeting), meeting

	seats := &commandv1.SeatParticipants{Session: meeting.id}
	for _, person := range y.members() {
		seats.Seats = append(seats.Seats, &eventv1.ParticipantSeated{Participant: person.id})
	}
	y.send(y.noteTaker, &commandv1.PrepareSession{Session: meeting.id, Title: ClearText("Incontro")},
		&commandv1.OpenSession{Session: meeting.id}, seats)
}

func (y *drawnYear) closeMeeting(meeting *modelMeeting) {
	y.send(y.noteTaker, &commandv1.CloseSession{Session: meeting.id})
	meeting.closedAt, y.current = y.now, nil
}

func (y *drawnYear) closeForgottenMeeting() bool {
	meeting, found := drawOne(y, y.meetings[:len(y.meetings)-1], func(m *modelMeeting) bool { return !m.isClosed() })
	if found {
		y.closeMeeting(meeting)
	}
	return found
}

func (y *drawnYear) approveMinutes() bool {
	earlier := len(y.meetings) - 2
	if earlier < 0 || !y.meetings[earlier].isClosed() {
		return false
	}

	y.send(y.noteTaker, &commandv1.AdoptMinutes{
		Session: y.meetings[earlier].id, InSession: y.current.id, Read: decidertest.LatestMinutes(),
	})
	y.meetings[earlier].approved = y.earlierOutcomes(y.meetings[earlier])
	y.meetings[earlier].approvedTasks = map[*modelTask]string{}
	for _, task := range y.tasks {
		y.meetings[earlier].approvedTasks[task] = task.mark
	}
	return true
}

// passDays also stands in for the clerk's timers, which wait for real days to pass.
func (y *drawnYear) passDays(days int) {
	hadWaitedLong := matching(y.outcomes, y.hasWaitedLong)
	y.setClock(y.now.Truncate(oneDay).AddDate(0, 0, days).Add(meetingHour))

	for _, o := range y.outcomes {
		if y.label(o) == "overdue" {
			y.sendAsClerk(&commandv1.NoteMissedDeadline{Workspace: DSM, Decision: o.id})
		}
		if y.hasWaitedLong(o) && !slices.Contains(hadWaitedLong, o) {
			y.sendAsClerk(&commandv1.NoteMissedDeadline{Workspace: DSM, Decision: o.id, LongWait: true})
		}
	}

	// Without the clerk's regular round, the days would count as a jump of the clock, which pauses erasures.
	if _, err := bus.Call(y.t.Context(), y.clerk, peoplecall.BeginErasures, &peoplev1.LeavingRequest{}); err != nil {
		y.t.Fatalf("look for due erasures: %v", err)
	}

	y.useDevices()
}
