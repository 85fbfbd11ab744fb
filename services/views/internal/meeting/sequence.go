package meeting

import (
	"context"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/edition"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// This file says which sessions follow one another as the group's meetings. A public event is none of them
// (docs/rules/notes.md).

func isPublicEvent(s *session.State) bool {
	return s.Kind == eventv1.SessionKind_SESSION_KIND_PUBLIC_EVENT
}

// hasEarlierEdition reports whether a meeting's minutes were approved in an edition that took a public event for a
// meeting, and had each item's title of the day of the approval.
func hasEarlierEdition(meeting *session.State) bool {
	return meeting.MinutesApproved() && meeting.Adoption.Edition < edition.WithRuleNotes
}

// passesOver reports whether a meeting does not count a session among the group's meetings.
func passesOver(meeting, other *session.State) bool {
	return isPublicEvent(other) && !hasEarlierEdition(meeting)
}

// reviewsLastMeeting reports whether the session begins with the earlier minutes, and with what is open.
func (r *sessionRecord) reviewsLastMeeting() bool {
	meeting := r.meeting.Session
	return meeting.ReviewsPreviousMinutes() && !passesOver(meeting, meeting)
}

// lastMeeting returns the latest closed meeting that began before a time, or none.
func (r *sessionRecord) lastMeeting(ctx context.Context, ws *store.Workspace, before time.Time) ([]*aggregate.Aggregate, error) {
	for {
		last, err := ws.LastLinked(ctx, tables.ClosedSessionToGroup, r.group.ID, before)
		if err != nil || len(last) == 0 || !passesOver(r.meeting.Session, last[0].Session) {
			return last, err
		}
		if !last[0].Session.OpenedAt.Before(before) { // approved minutes see its start from before a correction
			return nil, nil
		}
		before = last[0].Session.OpenedAt
	}
}
