package present

import (
	"testing"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestMeetingTitle_FollowsTheDay(t *testing.T) {
	t.Parallel()

	const derived = "Meeting of 2027-02-15"
	first := time.Date(2027, time.February, 8, 14, 0, 0, 0, time.UTC)
	for stored, want := range map[string]string{
		"": derived, "Incontro dell'8 febbraio": derived, "Meeting of 8 February": derived, "Meeting of 2027-02-08": derived,
		"Incontro di febbraio": "Incontro di febbraio",
	} {
		meeting := &session.State{StartsAt: first.AddDate(0, 0, 7), MovedFrom: []time.Time{first}}
		if stored != "" {
			meeting.Title.Sealed = &eventv1.Sealed{}
		}
		if got := MeetingTitle(meeting, func(decider.Words) string { return stored }); got != want {
			t.Errorf("title of a moved meeting that stores %q = %q, want %q", stored, got, want)
		}
	}
}
