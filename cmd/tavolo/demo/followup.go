package demo

import (
	"slices"
	"strings"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file records what became of requests and tasks.

type stepOfRequest struct {
	step
	request string // full id
}

func (s step) code() eventv1.FollowUpStep {
	return eventv1.FollowUpStep(eventv1.FollowUpStep_value["FOLLOW_UP_STEP_"+strings.ToUpper(s.Step)])
}

// takeSteps removes the matching steps from those that are still to be recorded, and returns them.
func (b *commandBuilder) takeSteps(matches func(step) bool) (taken []stepOfRequest) {
	b.steps = slices.DeleteFunc(b.steps, func(s stepOfRequest) bool {
		if matches(s.step) {
			taken = append(taken, s)
		}
		return matches(s.step)
	})
	return taken
}

// answerAsDirector records the director's answers from before the given week.
func (b *commandBuilder) answerAsDirector(weeksAgo int) {
	for _, s := range b.takeSteps(func(s step) bool { return s.ByDirector && s.WeeksAgo > weeksAgo }) {
		b.clock = b.meetingTime(s.WeeksAgo)
		b.addAs(b.Director, &commandv1.AnswerConfirmation{
			Workspace: Workspace, Decision: s.request,
			Step: s.code(), Reason: optionalText(s.Reason), Due: b.dateInWeeks(s.DueInWeeks),
		})
	}
}

func (b *commandBuilder) reportSteps(session string, weeksAgo int) {
	for _, s := range b.takeSteps(func(s step) bool { return !s.ByDirector && s.WeeksAgo == weeksAgo }) {
		b.addAsNoteTaker(&commandv1.RecordFollowUp{
			Workspace: Workspace, Decision: s.request, InSession: session,
			Step: s.code(), Reason: optionalText(s.Reason), Due: b.dateInWeeks(s.DueInWeeks),
		})
	}
}

func (b *commandBuilder) assignTasks(session, itemID, outcome string, tasks []task) {
	for _, task := range tasks {
		var people []string
		for _, name := range task.By {
			people = append(people, b.pseudonyms[name])
		}

		b.tasks = append(b.tasks, task)
		b.addAsNoteTaker(&commandv1.TakeTask{
			Workspace: Workspace, Initiative: Initiative, Session: session, Item: itemID, Decision: outcome,
			Text: text(task.Text), Participant: people[0], Others: people[1:], Due: b.dateInWeeks(task.DueInWeeks),
		})
	}
}

func (b *commandBuilder) reportTasks(session string, weeksAgo int) {
	for i, task := range b.tasks {
		if task.DoneWeeksAgo == weeksAgo {
			b.addAsNoteTaker(&commandv1.ReviewTask{
				Workspace: Workspace, Initiative: Initiative, Number: uint32(i + 1), InSession: session,
				Step: eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE, DecisionDone: true,
			})
		}
	}
}
