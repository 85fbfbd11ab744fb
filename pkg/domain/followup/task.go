package followup

import eventv1 "tavolo/proto/tavolo/event/v1"

// IsOpenTask reports whether a task with this end is still to be done. A task that was given back is.
func IsOpenTask(end eventv1.TaskEnd) bool {
	return end != eventv1.TaskEnd_TASK_END_DONE && end != eventv1.TaskEnd_TASK_END_DROPPED
}
