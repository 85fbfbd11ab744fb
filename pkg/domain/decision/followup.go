package decision

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/followup"
	"tavolo/pkg/domain/italy"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file records the steps that a group writes down about an outcome (docs/rules/requests.md).

func recordFollowUp(
	s *State, c *commandv1.RecordFollowUp, actor *eventv1.Actor, room Room, now time.Time,
) ([]*eventv1.Event, error) {
	at, err := timeOfStep(s, c.Day, actor, room, now)
	if err := cmp.Or(err, checkEnrolled(room.Roll, c.By)); err != nil {
		return nil, err
	}

	facts, err := writeDown(s, c, at, now)
	return decider.Events(timestamppb.New(at), facts...), err
}

// timeOfStep dates a step of an earlier day at noon in Italy, as minutes files do, but not before its outcome.
func timeOfStep(s *State, day string, actor *eventv1.Actor, room Room, now time.Time) (time.Time, error) {
	if day == "" || day == italy.Day(now) {
		return now, nil
	}

	start, err := italy.ParseDay(day)
	if err != nil || start.After(now) || day < italy.Day(s.ClosedAt) {
		return now, decider.Refuse("decision/step-day")
	}
	if s.IsAddressee("", actor, room) {
		return now, decider.Refuse("decision/day-of-addressee")
	}
	if noon := time.Date(start.Year(), start.Month(), start.Day(), 12, 0, 0, 0, italy.Zone); noon.After(s.ClosedAt) {
		return noon, nil
	}
	return s.ClosedAt, nil
}

func writeDown(s *State, c *commandv1.RecordFollowUp, at, now time.Time) ([]proto.Message, error) {
	if c.Step == followup.StepAskedAgain {
		return recordAskedAgain(s, c)
	}

	h := HistoryOf(s)
	fits := slices.Contains(h.Next(), c.Step)
	if c.Undo {
		fits = h.Ending != nil && h.Ending.WrittenAt != nil && s.Step(*h.Ending) == c.Step
	}
	if (!s.IsAdopted() || h.Stage.HasEnded()) && !fits {
		return nil, decider.Refuse("decision/nothing-to-follow")
	}

	// An answer is often written down weeks after it was given, when its day may have passed.
	acts, err := stepActs(s, c.Step, c, s.ClosedAt, now)
	if err != nil {
		return nil, err
	}
	for _, act := range acts {
		act.InSession, act.WholeDay = c.InSession, !at.Equal(now)
	}
	acts[0].By = c.By

	if !c.Undo && followup.Replies(c.Step) && s.Request() != nil && hasOwnAnswer(h) && !hasRead(h, c.AfterAnswer) {
		if c.InSession == "" {
			return nil, decider.Refuse("decision/already-answered")
		}
		acts[0].Corrected = true // the meeting may have had no connection, and its words are not lost
		return []proto.Message{acts[0]}, nil
	}

	remaining, facts := s.takeBack(func(a Act) bool { return isReplacedBy(s, a, c, at) }, c.InSession)
	if c.Undo {
		return facts, nil
	}
	if err := checkStepDetails(c, h.Stage); err != nil {
		return nil, err
	}

	switch isNew, err := checkStep(remaining, c.Step); {
	case err != nil:
		return nil, err
	case !isNew && c.Step == followup.StepDone: // it is done again once the meeting's "not yet" is gone
		return facts, nil
	case !isNew:
		return nil, nil
	}

	for _, act := range acts {
		facts = append(facts, act)
	}
	return facts, nil
}

// stepDetails is what RecordFollowUp and AnswerConfirmation have in common.
type stepDetails interface {
	GetReason() *commandv1.Text
	GetOtherBody() *commandv1.Text
	GetDue() string
}

// stepActs returns the act of a step, followed by the due date of a granted request, which must end after dueFrom.
func stepActs(s *State, step followup.Step, c stepDetails, dueFrom, now time.Time) ([]*eventv1.ActRecorded, error) {
	act, due := followup.Event(step), c.GetDue()
	switch {
	case act == nil:
		return nil, decider.Refuse("decision/step-missing")
	case IsAnswer(step) && (step == followup.StepAnswered) != s.Charter.GetOpenQuestion(),
		due != "" && !followup.Grants(step) && step != followup.StepPromised:
		return nil, decider.Refuse("decision/answer-does-not-fit")
	}

	act.Reason, act.ReasonMayLeave = c.GetReason().GetSealed(), hasText(c.GetReason())
	act.WrittenAt = timestamppb.New(now)
	if followup.NamesOthers(step) {
		act.Ratifier = c.GetOtherBody().GetSealed()
	}

	acts := []*eventv1.ActRecorded{act}
	if due == "" {
		return acts, nil
	}

	if step != followup.StepPromised {
		acts = append(acts, &eventv1.ActRecorded{Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE, WrittenAt: act.WrittenAt})
	}
	acts[len(acts)-1].Due = due
	return acts, checkDueDate(due, dueFrom)
}

// isReplacedBy reports whether a step at a time contradicts or undoes an act. A meeting says one thing about the answer.
// An answer that says neither its day nor which one it follows corrects the one that was written down before it.
func isReplacedBy(s *State, a Act, c *commandv1.RecordFollowUp, at time.Time) bool {
	step, isSameMeeting := s.Step(a), c.InSession != "" && a.InSession == c.InSession
	switch {
	case step == 0 || a.FromTasks || !a.IsWrittenDown():
		return false
	case c.Undo:
		undoesItsAnswer := IsAnswer(c.Step) && step == followup.StepDone
		return a.InSession == c.InSession && (step == c.Step && !isRepeatedLater(s, a) || undoesItsAnswer)
	case IsAnswer(c.Step) && IsAnswer(step):
		return isSameMeeting || c.AfterAnswer == 0 && c.Day == "" && !a.At.After(at)
	case !isSameMeeting || step == followup.StepSent:
		return false
	case !isMeetingStep(step), !isMeetingStep(c.Step):
		return step == c.Step
	case c.Step == followup.StepSent, c.Step == followup.StepDone:
		return step == followup.StepNotYet
	}
	return step != followup.StepDone || !followup.Grants(c.Step)
}

// isRepeatedLater is true of an earlier line of news, which stays if the latest one is undone.
func isRepeatedLater(s *State, a Act) bool {
	return slices.ContainsFunc(s.Acts[a.Number+1:], func(later Act) bool {
		return later.Kind == a.Kind && later.InSession == a.InSession && later.IsWrittenDown()
	})
}

func checkStepDetails(c *commandv1.RecordFollowUp, stage followup.Stage) error {
	switch {
	case c.By != "" && c.Step != followup.StepBlocked && c.Step != followup.StepReversed,
		c.Step == followup.StepReplaced && c.InSession != "": // a meeting asks again, or records the new outcome
		return decider.Refuse("decision/step-does-not-fit")
	case followup.NamesOthers(c.Step) && c.By == "" && !hasText(c.OtherBody):
		return decider.Refuse("decision/step-without-body")
	case c.Step == followup.StepPromised && c.Due == "":
		return decider.Refuse("decision/due-date-missing")
	case c.Step == followup.StepDelayed && !hasText(c.Reason):
		return decider.Refuse("decision/delay-without-reason")
	case c.Step == followup.StepCalledOff && stage.LacksAnswer() && !hasText(c.Reason):
		return decider.Refuse("decision/called-off-without-reason")
	}
	return nil
}

// checkStep reports whether a step adds something, or refuses it. It is lenient with the steps of a meeting, whose device
// may not have known how the outcome stood.
func checkStep(s *State, step followup.Step) (isNew bool, err error) {
	switch h := HistoryOf(s); {
	case slices.Contains(h.Next(), step), step == followup.StepNotYet:
		return true, nil
	case followup.Replies(step) && h.MustBeSentAgain():
		return false, decider.Refuse("decision/send-again")
	case !isMeetingStep(step):
		return false, decider.Refuse("decision/step-does-not-fit")
	case step == followup.StepDone && !h.IsGranted():
		return false, decider.Refuse("decision/done-without-yes")
	case step == followup.StepDone:
		return h.Done == nil || h.IsDoubted, nil
	case s.Request() == nil:
		return false, decider.Refuse("decision/awaits-no-answer")
	case step == followup.StepSent:
		return h.IsUnsent(), nil
	case step == followup.StepStoppedWaiting && h.Answer != nil:
		return false, decider.Refuse("decision/already-answered")
	default:
		return step != followup.StepStoppedWaiting || h.StoppedWaiting == nil, nil
	}
}
