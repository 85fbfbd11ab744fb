package decision

import (
	"slices"
	"testing"
	"time"
)

func TestOnlyRemovalsOfTheLastWeekCount(t *testing.T) {
	t.Parallel()

	weekBefore := marchMeeting.AddDate(0, 0, -7)
	room := Room{FormerMembers: []FormerMember{
		{Participant: "removed", EndedAt: weekBefore},
		{Participant: "removed earlier", EndedAt: weekBefore.Add(-time.Second)},
		{Participant: "left", EndedAt: marchMeeting, LeftVoluntarily: true},
	}}
	if got := room.recentlyRemoved(marchMeeting); !slices.Equal(got, []string{"removed"}) {
		t.Errorf("recently removed: %q, want only the one whom another removed that week", got)
	}
}
