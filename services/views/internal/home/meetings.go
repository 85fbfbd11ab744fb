package home

import (
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/session"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
)

func (p *groupPage) addMeetings() {
	byStart := slices.Clone(p.recentByKind[aggregate.Session])
	slices.SortStableFunc(byStart, func(a, b *aggregate.Aggregate) int {
		return compareStarts(a.Session.StartsAt, b.Session.StartsAt)
	})

	var next *session.State
	for _, agg := range byStart {
		switch meeting := agg.Session; {
		case meeting.Forgotten(p.now): // long past its planned end, but never opened or never closed
			if p.facilitates {
				p.addMeetingTodo(apiv1.HomeEntryKind_HOME_ENTRY_KIND_FORGOTTEN_MEETING, agg, noDeadline)
			}
		case meeting.End.Unconfirmed:
			if p.facilitates {
				p.addMeetingTodo(apiv1.HomeEntryKind_HOME_ENTRY_KIND_UNCONFIRMED_END, agg, noDeadline)
			}
		case meeting.PhaseAt(p.now) == session.Open:
			p.addMeeting(agg)
		case meeting.Phase == session.CalledOff && next == nil: // it would have come before the next planned meeting
			p.addMeeting(agg)
		case meeting.Phase == session.Prepared:
			p.addDatePoll(agg)
			if next == nil {
				next = meeting
				p.addMeeting(agg)
			}
		}
	}

	if last := p.lastMeeting(); last != nil && p.owesApproval(last.Session) {
		var deadline time.Time // the minutes must be approved by the start of the next meeting
		if next != nil && next.StartsAt.After(p.now) {
			deadline = next.StartsAt
		}
		p.addMeetingTodo(apiv1.HomeEntryKind_HOME_ENTRY_KIND_MINUTES, last, deadline)
	}
}

func (p *groupPage) addMeetingTodo(kind apiv1.HomeEntryKind, agg *aggregate.Aggregate, deadline time.Time) *apiv1.HomeEntry {
	entry := p.addTodo(kind, agg.ID, agg.Session.Title, deadline)
	p.textFillers = append(p.textFillers, func(decrypt present.Decrypt) {
		entry.Title = present.MeetingTitle(agg.Session, decrypt)
	})
	return entry
}

func (p *groupPage) addMeeting(agg *aggregate.Aggregate) {
	meeting := agg.Session
	summary := &apiv1.SessionSummary{
		Id: agg.ID, Phase: apiv1.SessionPhase(meeting.Phase), DatesOpen: meeting.DatesOpen(),
		StartsAt: present.Time(meeting.StartsAt), OpenedAt: present.Time(meeting.OpenedAt),
	}
	p.textFillers = append(p.textFillers, func(decrypt present.Decrypt) {
		summary.Title, summary.Untitled = present.MeetingTitle(meeting, decrypt), present.IsUntitled(meeting, decrypt)
		summary.Place = decrypt(meeting.Place)
	})

	p.meetings = append(p.meetings, &apiv1.HomeMeeting{
		Workspace: p.ws.ID, Session: summary,
		TakesWords: p.participant != "" && meeting.Phase == session.Prepared && len(meeting.Items) > 0,
		Excused: slices.ContainsFunc(meeting.Seats, func(seat session.Seat) bool {
			return seat.Excused && p.isMe(seat.Participant)
		}),
	})
}

func (p *groupPage) addDatePoll(agg *aggregate.Aggregate) {
	meeting := agg.Session
	if p.participant == "" || !meeting.DatesOpen() {
		return
	}

	datePoll := meeting.Dates
	awaitsMyAnswer := func(day session.Day) bool {
		return !slices.ContainsFunc(datePoll.Answers, func(answer session.DatesAnswer) bool {
			return p.isMe(answer.Answer) && present.AnswersDay(answer, day) // a member's answer has her participant id
		})
	}
	firstFutureDay := slices.IndexFunc(datePoll.Days, func(day session.Day) bool { return day.StartsAt.After(p.now) })
	if firstFutureDay < 0 || !slices.ContainsFunc(datePoll.Days[firstFutureDay:], awaitsMyAnswer) {
		return
	}

	deadline := datePoll.Days[firstFutureDay].StartsAt
	entry := p.addMeetingTodo(apiv1.HomeEntryKind_HOME_ENTRY_KIND_DATES, agg, deadline)
	p.textFillers = append(p.textFillers, func(decrypt present.Decrypt) { entry.Link = decrypt(datePoll.Link) })
}

// lastMeeting ignores the breakout sessions of working groups.
func (p *groupPage) lastMeeting() (last *aggregate.Aggregate) {
	for _, agg := range p.recentByKind[aggregate.Session] {
		meeting := agg.Session
		if isBreakout := meeting.PartOf != ""; isBreakout || meeting.Phase != session.Closed {
			continue
		}
		if last == nil || meeting.ClosedAt.After(last.Session.ClosedAt) {
			last = agg
		}
	}
	return last
}

func (p *groupPage) owesApproval(meeting *session.State) bool {
	hasApproved := slices.ContainsFunc(meeting.Approvals, func(approval session.Approval) bool {
		return approval.Seq > meeting.MinutesSeq && p.isMe(approval.Participant)
	})
	return meeting.IsReleased() && !meeting.MinutesApproved() && p.attended(meeting) && !hasApproved
}

func (p *groupPage) attended(meeting *session.State) bool {
	return slices.ContainsFunc(meeting.Seats, func(seat session.Seat) bool {
		return seat.Attended() && p.isMe(seat.Participant)
	})
}
