package publiclist

import (
	"errors"
	"testing"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/types/known/timestamppb"

	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

func TestMeetings_AreThoseOfListedPublicGroups(t *testing.T) {
	t.Parallel()

	meeting := func(id string, start int64) *apiv1.PublicMeeting {
		return &apiv1.PublicMeeting{Session: id, StartsAt: &timestamppb.Timestamp{Seconds: start}}
	}
	load := func(department *apiv1.WorkspaceView) ([]*apiv1.PublicMeeting, error) {
		return map[string][]*apiv1.PublicMeeting{
			"nord": {meeting("casa:s1", 4), meeting("ascolto:s1", 3), meeting("casa2:s1", 1)},
			"sud":  {meeting("casa:s1", 2)},
			"est":  {meeting("casa:s1", 5)},
		}[department.Id], nil
	}

	all, ofCasa := []string{"nord casa2:s1", "sud casa:s1", "nord casa:s1"}, []string{"nord casa:s1"}
	for name, test := range map[string]struct {
		filter *feedv1.PublicFilter
		// listed is the one decision on the list. It was taken in the department nord.
		listed string
		want   []string
	}{
		"all public groups, by their start":    {nil, "casa:d1", all},
		"an area needs no listed decision":     {&feedv1.PublicFilter{Area: services}, "", []string{"nord casa2:s1", "sud casa:s1"}},
		"words need a listed decision":         {&feedv1.PublicFilter{Words: "sale"}, "casa:d1", ofCasa},
		"so does a state":                      {&feedv1.PublicFilter{State: "done"}, "casa:d1", ofCasa},
		"so does a label":                      {&feedv1.PublicFilter{Label: "done"}, "casa:d1", ofCasa},
		"so does a part":                       {&feedv1.PublicFilter{Part: "decided"}, "casa:d1", ofCasa},
		"an id that begins like another":       {&feedv1.PublicFilter{Words: "sale"}, "casa2:d1", []string{"nord casa2:s1"}},
		"a listed decision of a private group": {&feedv1.PublicFilter{Words: "sale"}, "ascolto:d1", nil},
	} {
		listed := []*apiv1.GroupDecision{{Workspace: "nord", Decision: &apiv1.DecisionSummary{Id: test.listed}}}
		meetings, err := Meetings(test.filter, Departments(test.filter, server()), listed, load)

		var got []string
		for _, m := range meetings {
			got = append(got, m.Workspace+" "+m.Session)
		}
		if d := cmp.Diff(test.want, got); d != "" || err != nil {
			t.Errorf("%s: error %v, meetings (-want +got):\n%s", name, err, d)
		}
	}
}

func TestMeetings_FailIfADepartmentIsUnreadable(t *testing.T) {
	t.Parallel()

	unreadable := errors.New("unreadable")
	load := func(*apiv1.WorkspaceView) ([]*apiv1.PublicMeeting, error) { return nil, unreadable }
	if _, err := Meetings(nil, Departments(nil, server()), nil, load); !errors.Is(err, unreadable) {
		t.Errorf("Meetings = %v, want %v and no empty calendar", err, unreadable)
	}
}
