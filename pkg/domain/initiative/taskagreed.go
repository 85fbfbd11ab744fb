package initiative

import (
	"slices"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file keeps a task as its meeting agreed it, which is what the minutes say (docs/rules/requests.md).

// AsAgreed returns the task without what happened to it after its meeting.
func (t *Task) AsAgreed() Task {
	if agreed := t.agreed; agreed != nil {
		return *agreed
	}
	return *t
}

// noteChange follows an event that made the task out of before. A correction of the minutes changes only those fields
// of the agreed task that it changed in the present one.
func (t *Task) noteChange(before Task, isAfterMeeting bool) {
	agreed := before.AsAgreed()
	switch {
	case isAfterMeeting:
		t.ChangedSeq, t.agreed = before.ChangedSeq, &agreed
		return
	case before.agreed == nil:
		return
	}

	agreed.Session, agreed.Item, agreed.Decision = t.Session, t.Item, t.Decision
	if t.Text.Sealed != before.Text.Sealed {
		agreed.Text = t.Text
	}
	if !slices.Equal(t.People(), before.People()) {
		agreed.Participant, agreed.others = t.Participant, t.Others()
	}
	if t.Due != before.Due {
		agreed.Due = t.Due
	}
	if t.End != before.End && t.End != eventv1.TaskEnd_TASK_END_DONE {
		agreed.End, agreed.EndedAt = t.End, t.EndedAt
	}
	t.agreed = &agreed
}
