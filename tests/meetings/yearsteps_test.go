package meetings

import (
	"fmt"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/systemtest"
)

// yearStep is something that a group does. play tells both the server and the model, or returns false if the step does
// not apply now.
type yearStep struct {
	name string
	// cards is how often the step is in the deck.
	cards int
	play  func(*drawnYear) bool
}

var stepsInMeetings = []yearStep{
	{"decide", 3, func(y *drawnYear) bool { return y.agree(outcomeTerms{kind: groupDecision}) != nil }},
	{"ask the management", 5, func(y *drawnYear) bool { return y.agree(y.drawRequest(groupRequest)) != nil }},
	{"ask another body", 1, func(y *drawnYear) bool {
		return y.agree(outcomeTerms{kind: groupRequest, otherBody: otherBody}) != nil
	}},
	{"ask a question", 1, func(y *drawnYear) bool { return y.agree(outcomeTerms{kind: groupRequest, openQuestion: true}) != nil }},
	{"one member asks", 2, func(y *drawnYear) bool { return y.agree(y.drawRequest(memberRequest)) != nil }},
	{"others decided", 2, func(y *drawnYear) bool { return y.agree(y.drawOutside()) != nil }},
	{"vote on a decision", 1, func(y *drawnYear) bool { return y.vote(outcomeTerms{kind: groupDecision}, true) }},
	{"vote on a request", 1, func(y *drawnYear) bool { return y.vote(y.drawRequest(groupRequest), true) }},
	{"vote on what one person decides", 1, func(y *drawnYear) bool { return y.vote(outcomeTerms{kind: outsideDecision, heard: true}, true) }},
	{"vote a request down", 1, func(y *drawnYear) bool { return y.vote(y.drawRequest(groupRequest), false) }},
	{"ask the room again", 2, (*drawnYear).replaceOutcome},
	{"take an outcome back", 1, (*drawnYear).takeOutcomeBack},
	{"remove an item", 1, (*drawnYear).removeItem},
	{"hand over", 3, (*drawnYear).handOver},
	{"write down an answer", 4, (*drawnYear).writeAnswer},
	{"write down what the management has answered itself", 1, (*drawnYear).writeAnswerTooLate},
	{"not yet", 2, (*drawnYear).writeNotYet},
	{"stop waiting", 1, (*drawnYear).stopWaiting},
	{"done", 2, (*drawnYear).writeDone},
	{"tap another answer", 2, (*drawnYear).tapAnotherAnswer},
	{"undo a step", 2, (*drawnYear).undoStep},
	{"add a task", 5, (*drawnYear).addTask},
	{"review a task", 3, (*drawnYear).reviewTask},
	{"undo a review", 1, (*drawnYear).undoReview},
	{"a guest comes", 1, (*drawnYear).welcomeGuest},
	{"approve minutes", 1, (*drawnYear).approveMinutes},
}

var stepsBetweenMeetings = []yearStep{
	{"hand over between meetings", 3, (*drawnYear).handOver},
	{"the management answers", 4, func(y *drawnYear) bool { return y.answerAsManagement(false) }},
	{"the management corrects an answer", 2, func(y *drawnYear) bool { return y.answerAsManagement(true) }},
	{"the management says not yet", 1, (*drawnYear).sayNotYetAsManagement},
	{"write down an answer between meetings", 1, (*drawnYear).writeAnswer},
	{"a program reports it done", 1, (*drawnYear).recordDoneAct},
	{"correct an answer", 1, (*drawnYear).correctAnswer},
	{"a member joins for the management", 1, (*drawnYear).nameManager},
	{"finish a task", 2, func(y *drawnYear) bool { return y.endTask(eventv1.TaskEnd_TASK_END_DONE) }},
	{"drop a task", 1, func(y *drawnYear) bool { return y.endTask(eventv1.TaskEnd_TASK_END_DROPPED) }},
	{"give a task back", 1, (*drawnYear).giveTaskBack},
	{"change a task", 2, (*drawnYear).changeTask},
	{"correct a wording in the file", 2, (*drawnYear).correctWording},
	{"strike an outcome", 1, (*drawnYear).strikeOutcome},
	{"close a meeting that was left open", 1, (*drawnYear).closeForgottenMeeting},
	{"take a new name", 1, (*drawnYear).rename},
	{"refuse to be named", 1, (*drawnYear).refuse},
	{"leave the group", 1, (*drawnYear).leave},
	{"erase a member", 1, (*drawnYear).erase},
}

func drawOne[T any](y *drawnYear, values []T, applies func(T) bool) (value T, found bool) {
	if values = matching(values, applies); len(values) == 0 {
		return value, false
	}
	return pickOne(y.random, values), true
}

func (y *drawnYear) oneIn(n int) bool { return y.random.IntN(n) == 0 }

// write returns a new mark, and a text with it.
func (y *drawnYear) write(what string) (mark string, text *commandv1.Text) {
	y.marks++
	mark = fmt.Sprintf("%s%03d", what, y.marks)
	return mark, ClearText(mark)
}

// drawDay returns no day, one before the next meeting, a later one, or one that is more than a year away.
func (y *drawnYear) drawDay() string {
	return pickOne(y.random, []string{"", y.dayIn(10), y.dayIn(10), y.dayIn(60), y.dayIn(400)})
}

func (y *drawnYear) drawRequest(kind string) outcomeTerms {
	return outcomeTerms{kind: kind, ratified: kind == groupRequest && y.oneIn(2)}
}

func (y *drawnYear) drawOutside() outcomeTerms {
	if y.oneIn(2) {
		return outcomeTerms{kind: outsideDecision}
	}
	return outcomeTerms{kind: outsideDecision, heard: true, followed: eventv1.Followed(y.random.IntN(len(eventv1.Followed_name)))}
}
