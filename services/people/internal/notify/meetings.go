package notify

import (
	"time"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func meetingNotices(initiative *apiv1.InitiativeView, h history, now time.Time) (notices []notice) {
	var previousMinutesPaths []string
	for _, session := range initiative.GetSessions() {
		isMeeting := session.Kind != eventv1.SessionKind_SESSION_KIND_PUBLIC_EVENT
		if session.Phase == apiv1.SessionPhase_SESSION_PHASE_CLOSED && isMeeting {
			previousMinutesPaths = []string{minutesPagePath(session.Id)}
		}
	}

	for _, session := range initiative.GetSessions() {
		switch session.Phase {
		case apiv1.SessionPhase_SESSION_PHASE_PREPARED, apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF:
			notices = append(notices, comingMeetingNotices(session, previousMinutesPaths, h, now)...)
		case apiv1.SessionPhase_SESSION_PHASE_CLOSED:
			hasClosingTime := !session.WholeDay && session.ClosedAt != nil // imported minutes have only a date
			closedAt := session.ClosedAt.AsTime()
			if hasClosingTime && !session.EndUnconfirmed && now.Sub(closedAt) < recentNewsLifetime {
				ready := recentNotice(noticeMinutesReady, session.Id, closedAt, minutesPagePath(session.Id))
				if session.OpenedAt != nil {
					ready.heldAt = session.OpenedAt.AsTime()
				}
				notices = append(notices, ready)
			}
		}
	}

	return notices
}

func comingMeetingNotices(
	session *apiv1.SessionSummary, previousMinutesPaths []string, h history, now time.Time,
) (notices []notice) {
	page := meetingPagePath(session.Id)
	truth := fact{status: statusOn, when: session.StartsAt.AsTime(), detail: h.detail(session.Id, session.Place)}
	switch {
	case session.Phase == apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF:
		truth.status = statusOff
	case session.StartsAt == nil:
		truth.status = statusUndated
	}

	told, wasTold := h.lastTold(session.Id)
	if kind := meetingChange(told, truth); wasTold && kind != "" {
		notices = append(notices, changeNotice(kind, session.Id, told, truth, now, page))
	}
	if !truth.when.After(now) {
		return notices
	}

	add := func(kind string, morePages ...string) {
		n := upcomingNotice(kind, session.Id, truth.when, append([]string{page}, morePages...)...)
		notices = append(notices, n.stating(truth))
	}
	// A person who got no notice yet may have read the earlier date on the page.
	switch {
	case wasTold:
	case truth.status == statusOff:
		add(noticeMeetingCalledOff)
	case len(session.MovedFrom) > 0:
		add(noticeMeetingMoved)
	case session.DateFound:
		add(noticeMeetingDateSet)
	}
	switch timeUntilStart := truth.when.Sub(now); {
	case truth.status == statusOff:
	case timeUntilStart <= reminderLead:
		add(noticeMeetingSoon)
	case timeUntilStart <= agendaAdvanceNotice:
		add(noticeAgendaReady, previousMinutesPaths...)
	}

	return notices
}

// meetingChange returns the kind of notice that takes a person from what they were told to the truth, or "".
func meetingChange(told, truth fact) string {
	hasNewTime := told.status != statusOn || told.when.Unix() != truth.when.Unix()
	hasNewPlace := told.detail != truth.detail

	switch {
	case truth.status != statusOn && truth.status == told.status:
		return ""
	case truth.status == statusOff:
		return noticeMeetingCalledOff
	case truth.status == statusUndated:
		return noticeMeetingUndated
	case told.status == statusOff:
		return noticeMeetingOnAgain
	case hasNewTime && hasNewPlace:
		return noticeMeetingMovedElsewhere
	case told.status == statusUndated:
		return noticeMeetingDateSet
	case hasNewTime:
		return noticeMeetingMoved
	case hasNewPlace:
		return noticeMeetingElsewhere
	}
	return ""
}
