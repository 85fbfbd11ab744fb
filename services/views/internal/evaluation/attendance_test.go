package evaluation

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func TestAttendance_KeepsUncertainMeetingsOutOfTheRange(t *testing.T) {
	t.Parallel()

	got := countAttendance(map[string]evidence.Attendance{
		"g:1": {Users: []string{"ada", "bruno", "carla"}}, "g:2": {Users: []string{"ada", "dino"}}, "g:3": {},
		"g:4": {Users: []string{"ada"}, Incomplete: true}, "g:5": {Incomplete: true},
	})
	want := &apiv1.UsersAttendance{People: 4, UncertainMeetings: 2, MeetingsWithout: 1, Fewest: 2, Most: 3}
	if got.Meetings != 5 || !proto.Equal(got.Users, want) {
		t.Errorf("attendance = %v, want 5 meetings and %v", got, want)
	}
}

func TestPeopleAdded_CountsOnlyBeforeVotes(t *testing.T) {
	t.Parallel()

	decisions := []evidence.ListedVote{
		{Decision: "vote"}, {Decision: "agreement", Traits: evidence.WasAgreement},
	}
	got := withoutPeopleAddedElsewhere([]evidence.Finding{
		{Code: evidence.PeopleAdded, Decisions: []string{"agreement"}}, {Code: evidence.PeopleAdded, Decisions: []string{"vote"}},
		{Code: evidence.RuleChanged, Decisions: []string{"agreement"}},
	}, decisions)
	if len(got) != 2 || got[0].Decisions[0] != "vote" {
		t.Errorf("findings = %v, want the newcomers of the vote, and the changed rule", got)
	}
}
