package decision

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file records the steps of a request or a decision as acts, and takes them back (docs/rules/requests.md).

const (
	stepSent     = eventv1.FollowUpStep_FOLLOW_UP_STEP_SENT
	stepYes      = eventv1.FollowUpStep_FOLLOW_UP_STEP_YES
	stepInPart   = eventv1.FollowUpStep_FOLLOW_UP_STEP_IN_PART
	stepNo       = eventv1.FollowUpStep_FOLLOW_UP_STEP_NO
	stepAnswered = eventv1.FollowUpStep_FOLLOW_UP_STEP_ANSWERED
	stepNotYet   = eventv1.FollowUpStep_FOLLOW_UP_STEP_NOT_YET
	stepStopped  = eventv1.FollowUpStep_FOLLOW_UP_STEP_STOPPED_WAITING
	stepDone     = eventv1.FollowUpStep_FOLLOW_UP_STEP_DONE
)

var actKindOfStep = map[eventv1.FollowUpStep]eventv1.ActKind{
	stepSent: eventv1.ActKind_ACT_KIND_SENT, stepNotYet: eventv1.ActKind_ACT_KIND_NOT_YET,
	stepStopped: eventv1.ActKind_ACT_KIND_STOPPED_WAITING, stepDone: eventv1.ActKind_ACT_KIND_IMPLEMENTED,
	stepYes: eventv1.ActKind_ACT_KIND_FINAL_ACT, stepInPart: eventv1.ActKind_ACT_KIND_FINAL_ACT,
	stepNo: eventv1.ActKind_ACT_KIND_FINAL_ACT, stepAnswered: eventv1.ActKind_ACT_KIND_FINAL_ACT,
}

// IsAnswer reports whether a step answers a request.
func IsAnswer(step eventv1.FollowUpStep) bool {
	return actKindOfStep[step] == eventv1.ActKind_ACT_KIND_FINAL_ACT
}

// Step returns the step that an act records, or 0 if it is none, such as an objection or a due date.
func (s *State) Step(a Act) eventv1.FollowUpStep {
	if a.isAskedAgain() {
		return stepAskedAgain
	}
	if a.Kind != eventv1.ActKind_ACT_KIND_FINAL_ACT {
		for step, kind := range actKindOfStep {
			if kind == a.Kind {
				return step
			}
		}
		return eventv1.FollowUpStep_FOLLOW_UP_STEP_UNSPECIFIED
	}

	switch {
	case !a.SameAsOutcome:
		return stepNo
	case s.Charter.GetOpenQuestion():
		return stepAnswered
	case a.InPart:
		return stepInPart
	}
	return stepYes
}

// IsWrittenDown reports whether the group recorded the act, and not those who were asked.
func (a Act) IsWrittenDown() bool { return !a.InPerson() && !a.ByLink() }

// Before returns the state without the steps that a session wrote down.
func (s *State) Before(sessionID string) *State {
	before := *s
	before.Acts = slices.DeleteFunc(slices.Clone(s.Acts), func(a Act) bool { return a.InSession == sessionID })
	return &before
}

// TakesBackSlip reports whether an event undoes a step that a meeting wrote down by mistake.
func (s *State) TakesBackSlip(event *eventv1.Event) bool {
	undone := event.GetActTakenBack()
	return undone != nil && !undone.Corrected && slices.ContainsFunc(s.Acts, func(a Act) bool {
		return a.Seq == undone.Sequence && a.InSession != "" && !a.FromTasks
	})
}

// stepActs returns the act of a step, followed by the due date of a granted request.
func (s *State) stepActs(
	step eventv1.FollowUpStep, reason *commandv1.Text, due string, at time.Time,
) ([]*eventv1.ActRecorded, error) {
	kind, isKnown := actKindOfStep[step]
	switch {
	case !isKnown:
		return nil, decider.Refuse("decision/step-missing")
	case IsAnswer(step) && (step == stepAnswered) != s.Charter.GetOpenQuestion(),
		due != "" && step != stepYes && step != stepInPart:
		return nil, decider.Refuse("decision/answer-does-not-fit")
	}

	acts := []*eventv1.ActRecorded{{
		Kind: kind, SameAsOutcome: IsAnswer(step) && step != stepNo, InPart: step == stepInPart,
		Reason: reason.GetSealed(), ReasonMayLeave: hasText(reason),
	}}
	if due == "" {
		return acts, nil
	}

	return append(acts, &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE, Due: due}),
		checkDueDate(due, at)
}

func recordFollowUp(s *State, c *commandv1.RecordFollowUp) ([]proto.Message, error) {
	if c.Step == stepAskedAgain {
		return recordAskedAgain(s, c)
	}
	if !s.IsAdopted() || s.isUndone() {
		return nil, decider.Refuse("decision/nothing-to-follow")
	}

	// An answer is often written down weeks after it was given, when its day may have passed.
	acts, err := s.stepActs(c.Step, c.Reason, c.Due, s.ClosedAt)
	if err != nil {
		return nil, err
	}

	// The management may have answered while the meeting had no connection. The meeting's words are not lost.
	if !c.Undo && IsAnswer(c.Step) && c.InSession != "" && s.Request().hasOwnAnswer() {
		acts[0].InSession, acts[0].Corrected = c.InSession, true
		return []proto.Message{acts[0]}, nil
	}

	remaining, facts := s.takeBack(func(a Act) bool { return s.isReplacedBy(a, c) }, c.InSession)
	if c.Undo {
		return facts, nil
	}
	if isNew, err := remaining.checkStep(c.Step); err != nil || !isNew {
		return nil, err
	}

	for _, act := range acts {
		act.InSession = c.InSession
		facts = append(facts, act)
	}
	return facts, nil
}

// isReplacedBy reports whether a step contradicts or undoes an act. A meeting says one thing about the answer, and a
// new answer also replaces one that was written down at another time.
func (s *State) isReplacedBy(a Act, c *commandv1.RecordFollowUp) bool {
	step := s.Step(a)
	switch {
	case step == 0 || a.FromTasks || !a.IsWrittenDown():
		return false
	case c.Undo:
		undoesItsAnswer := IsAnswer(c.Step) && step == stepDone
		return a.InSession == c.InSession && (step == c.Step && !s.isRepeatedLater(a) || undoesItsAnswer)
	case IsAnswer(c.Step) && IsAnswer(step):
		return true
	case c.InSession == "" || a.InSession != c.InSession || step == stepSent:
		return false
	case c.Step == stepSent, c.Step == stepDone:
		return step == stepNotYet
	}
	return step != stepDone || c.Step != stepYes && c.Step != stepInPart
}

// isRepeatedLater is true of an earlier line of news, which stays if the latest one is undone.
func (s *State) isRepeatedLater(a Act) bool {
	return slices.ContainsFunc(s.Acts[a.Number+1:], func(later Act) bool {
		return later.Kind == a.Kind && later.InSession == a.InSession && later.IsWrittenDown()
	})
}

// checkStep reports whether a step adds something, or refuses it.
func (s *State) checkStep(step eventv1.FollowUpStep) (isNew bool, err error) {
	request := s.Request()
	switch {
	case step == stepNotYet:
		return true, nil
	case step == stepDone && request != nil && (request.Answer == nil || !request.Answer.SameAsOutcome):
		return false, decider.Refuse("decision/done-without-yes")
	case step == stepDone:
		return s.firstAct(eventv1.ActKind_ACT_KIND_IMPLEMENTED) == nil, nil
	case request == nil:
		return false, decider.Refuse("decision/awaits-no-answer")
	case step == stepSent:
		return request.Unsent, nil
	case request.Answer != nil:
		return false, decider.Refuse("decision/already-answered")
	}
	return step != stepStopped || request.StoppedAt.IsZero(), nil
}

// takeBack returns the facts that remove the matching acts, each answer with its due date, and the state after them.
// Only what was written down in the session inSession leaves no trace.
func (s *State) takeBack(matches func(Act) bool, inSession string) (after *State, facts []proto.Message) {
	after = s.Clone()
	for _, act := range s.Acts {
		if !matches(act) {
			continue
		}

		isSlip := inSession != "" && act.InSession == inSession
		events := []*eventv1.ActTakenBack{{Sequence: act.Seq, Kind: act.Kind, Corrected: !isSlip}}
		if IsAnswer(s.Step(act)) && s.DueOf(act) != "" {
			events = append(events, &eventv1.ActTakenBack{
				Sequence: act.Seq, Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE,
			})
		}
		for _, event := range events {
			after.foldTakenBack(event)
			facts = append(facts, event)
		}
	}

	return after, facts
}

// DueOf returns the due date that was recorded together with an answer, or "".
func (s *State) DueOf(answer Act) string {
	for _, act := range s.Acts {
		if act.Seq == answer.Seq && act.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE && answer.SameAsOutcome {
			return act.Due
		}
	}
	return ""
}

func (s *State) foldTakenBack(e *eventv1.ActTakenBack) {
	i := slices.IndexFunc(s.Acts, func(a Act) bool { return a.Seq == e.Sequence && a.Kind == e.Kind })
	if i < 0 {
		return
	}

	if e.Corrected {
		s.CorrectedActs = append(slices.Clip(s.CorrectedActs), s.Acts[i])
	}
	s.Acts = slices.Delete(slices.Clone(s.Acts), i, i+1)
	for ; i < len(s.Acts); i++ {
		s.Acts[i].Number = i
	}
}

// TaskProgress is what the tasks of a decision say about it. Dropped tasks do not count.
type TaskProgress struct {
	// Due is the latest day of any task, or empty.
	Due string
	// AllDone is false if there is no task.
	AllDone bool
}

// FollowTasks returns the facts that give the group's own decision the due date and the result of its tasks. The tasks
// of a request, such as writing the letter, do not carry it out.
func (s *State) FollowTasks(tasks TaskProgress) []proto.Message {
	if !s.followsTasks() {
		return nil
	}

	var facts []proto.Message
	for _, act := range s.Acts {
		isOutdated := act.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTED && !tasks.AllDone ||
			act.Kind == eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE && tasks.Due == ""
		if act.FromTasks && isOutdated {
			facts = append(facts, &eventv1.ActTakenBack{Sequence: act.Seq, Kind: act.Kind})
		}
	}

	if _, due := s.Implementation(); tasks.Due != "" && tasks.Due != due {
		facts = append(facts, &eventv1.ActRecorded{
			Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE, Due: tasks.Due, FromTasks: true,
		})
	}
	if tasks.AllDone && s.firstAct(eventv1.ActKind_ACT_KIND_IMPLEMENTED) == nil {
		facts = append(facts, &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTED, FromTasks: true})
	}

	return facts
}

func (s *State) followsTasks() bool { return s.IsAdopted() && s.Kind() == KindDecision }
