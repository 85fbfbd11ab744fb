package decision

import (
	"google.golang.org/protobuf/proto"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// TaskProgress is what the tasks of a decision say about it. Dropped tasks do not count.
type TaskProgress struct {
	// Due is the latest day of any task. It is empty if all are done and leave the decision open.
	Due string
	// AllDone is false if there is no task, or if the one that was finished last leaves the decision open.
	AllDone bool
}

// FollowTasks returns the facts that give the group's own decision the result of its tasks. The tasks of a request,
// such as writing the letter, do not carry it out.
//
// A task's due date is not the decision's. Only a decision that got one from version 1.7.0 or earlier keeps following it.
func (s *State) FollowTasks(tasks TaskProgress) []proto.Message {
	if !s.followsTasks() {
		return nil
	}

	var facts []proto.Message
	h, isTold, hasDueOfTask := HistoryOf(s), false, false
	for _, act := range s.Acts {
		isDone := act.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTED
		if act.FromTasks && (isDone && !tasks.AllDone || !isDone && tasks.Due == "") {
			facts = append(facts, &eventv1.ActTakenBack{Sequence: act.Seq, Kind: act.Kind, Corrected: isDone && h.IsReopened})
		}
		// Tasks say only once that they are done, or an edit would close what the group has opened again.
		isTold = isTold || isDone && (act.FromTasks || act.WrittenAt == nil && h.Done != nil)
		hasDueOfTask = hasDueOfTask || act.FromTasks && !isDone
	}

	if hasDueOfTask && tasks.Due != "" && tasks.Due != h.Due {
		facts = append(facts, &eventv1.ActRecorded{
			Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE, Due: tasks.Due, FromTasks: true,
		})
	}
	if tasks.AllDone && !isTold {
		facts = append(facts, &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTED, FromTasks: true})
	}

	return facts
}

func (s *State) followsTasks() bool { return s.IsAdopted() && s.Kind() == KindDecision }
