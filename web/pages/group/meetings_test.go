package group

import (
	"testing"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestMeetingRow_NamesUntitledMeeting(t *testing.T) {
	t.Parallel()
	row := pageState{Locale: "en"}.meetingRow(&apiv1.SessionSummary{Id: "garden:s1"})
	if got, want := row.Title, "Meeting"; got != want {
		t.Errorf("title = %q, want %q", got, want)
	}
}
