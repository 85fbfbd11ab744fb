package views

import (
	"testing"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Open tasks appear at the next meeting until they are done. Closed minutes keep their own tasks.
func TestOpenTasksAppearAtTheNextMeeting(t *testing.T) {
	t.Parallel()

	home := &initiative.State{Tasks: []initiative.Task{
		{Number: 1, Session: "csm:s1", End: eventv1.TaskEnd_TASK_END_DONE}, {Number: 2, Session: "csm:s1"}, {Number: 3, Session: "csm:s2"},
	}}
	for _, c := range []struct {
		session string
		phase   session.Phase
		want    []uint32
	}{{"csm:s1", session.Closed, []uint32{1, 2}}, {"csm:s2", session.Prepared, []uint32{2, 3}}, {"csm:s2", session.Open, []uint32{2, 3}}, {"csm:s2", session.Closed, []uint32{3}}} {
		s := &aggregate.Aggregate{Key: aggregate.Key{Kind: aggregate.Session, ID: c.session}, Session: &session.State{Phase: c.phase}}
		var got []uint32
		for _, x := range tasksIn(s, home) {
			got = append(got, x.Number)
		}
		if len(got) != len(c.want) || got[0] != c.want[0] || got[len(got)-1] != c.want[len(c.want)-1] {
			t.Errorf("%s in phase %v shows %v, want %v", c.session, c.phase, got, c.want)
		}
	}
}
