package present

import (
	"cmp"
	"slices"
	"time"

	"tavolo/pkg/domain/session"
	"tavolo/pkg/text/placeholder"
)

// MeetingTitle returns the title of a meeting, which follows its day unless someone gave it one.
func MeetingTitle(meeting *session.State, decrypt Decrypt) string {
	switch {
	case !IsUntitled(meeting, decrypt):
		return decrypt(meeting.Title)
	case meeting.DatesOpen():
		return placeholder.Meeting(meeting.OpenedAt)
	}
	return placeholder.Meeting(cmp.Or(meeting.OpenedAt, meeting.StartsAt))
}

// IsUntitled also holds for a stored title that only names a day from which the meeting has moved. Earlier versions
// stored such titles, and a program may send a derived one back. Minutes that an earlier version approved keep theirs.
func IsUntitled(meeting *session.State, decrypt Decrypt) bool {
	title := decrypt(meeting.Title)
	namesDay := func(start time.Time) bool { return placeholder.IsMeeting(title, start) }
	isOutdated := namesDay(time.Time{}) || slices.ContainsFunc(meeting.MovedFrom, namesDay)
	return !meeting.Adoption.IsOfEarlierVersion && (meeting.Title.Sealed == nil || isOutdated)
}
