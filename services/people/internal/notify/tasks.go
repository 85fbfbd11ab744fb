package notify

import (
	"slices"
	"strconv"
	"time"

	"tavolo/pkg/domain/italy"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func taskNotices(initiative *apiv1.InitiativeView, participant string, h history, now time.Time) (notices []notice) {
	for _, task := range initiative.GetTasks() {
		isOwn := task.Participant == participant || slices.Contains(task.Others, participant)
		if task.End == eventv1.TaskEnd_TASK_END_DONE && isOwn {
			continue
		}

		// Midnight in UTC falls on the same day in Italy, and is part of the keys of reminders that were sent.
		lastDay, err := time.Parse(time.DateOnly, task.Due)
		truth := fact{status: statusOn, when: lastDay}
		switch {
		case !isOwn || task.End == eventv1.TaskEnd_TASK_END_DROPPED:
			truth.status = statusOff
		case err != nil:
			truth.status = statusUndated
		}

		taskID := initiative.GetInitiative().GetId() + ":t" + strconv.Itoa(int(task.Number))
		told, wasTold := h.lastTold(taskID)
		if kind := taskChange(told, truth); wasTold && kind != "" {
			change := changeNotice(kind, taskID, told, truth, now, groupPagePath(initiative))
			change.obsoleteAt = italy.EndOfDay(change.obsoleteAt)
			notices = append(notices, change)
		}

		deadline := italy.EndOfDay(lastDay)
		if truth.status == statusOn && deadline.After(now) && deadline.Sub(now) <= taskReminderLead {
			notices = append(notices, notice{
				kind: noticeTaskDue, subjectID: taskID, when: lastDay, obsoleteAt: deadline,
				pages: []string{groupPagePath(initiative)}, fact: truth,
			})
		}
	}

	return notices
}

func taskChange(told, truth fact) string {
	switch {
	case truth.status == told.status && (truth.status != statusOn || truth.when.Equal(told.when)):
		return ""
	case truth.status == statusOff:
		return noticeTaskOff
	case truth.status == statusUndated:
		return noticeTaskUndated
	}
	return noticeTaskMoved
}
