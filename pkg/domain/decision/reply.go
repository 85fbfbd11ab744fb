package decision

import (
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/followup"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file records what those who were asked say themselves. It is dated when they say it.

func answerConfirmation(
	s *State, c *commandv1.AnswerConfirmation, actor *eventv1.Actor, room Room, at time.Time,
) ([]proto.Message, error) {
	step := c.Step
	if step == eventv1.FollowUpStep_FOLLOW_UP_STEP_UNSPECIFIED {
		return nil, decider.Refuse("decision/step-missing")
	}

	h, isAddressee := HistoryOf(s), s.IsAddressee(c.Link, actor, room)
	hasOnlyLink := c.Link != "" && !s.IsAddressee("", actor, room)
	follows := followup.Replies(step) && hasRead(h, c.AfterAnswer)
	corrects := isAddressee && !follows && !hasOwnAnswer(h) && !h.Stage.HasEnded()

	remaining, facts := s, []proto.Message(nil)
	if corrects {
		remaining, facts = correctWrittenSteps(s, step)
	}

	switch {
	case s.Request() == nil:
		return nil, decider.Refuse("decision/awaits-no-answer")
	case h.Answer != nil && !follows && !corrects:
		return nil, decider.Refuse("decision/already-answered")
	case h.Stage.IsGivenUp(), !followup.Replies(step) && len(facts) == 0 && !h.Stage.LacksAnswer():
		return nil, decider.Refuse("decision/awaits-no-answer")
	case !isAddressee && (c.Link != "" || isOrdinaryParticipant(actor)):
		return nil, decider.Refuse("decision/not-yours-to-confirm")
	case hasOnlyLink && h.IsClosedToLinks:
		return nil, decider.Refuse("decision/answered-signed-in")
	case !s.hasReadWords(c, room):
		return nil, decider.Refuse("decision/reworded-since")
	}
	if err := checkReply(remaining, c); err != nil {
		return nil, err
	}

	acts, err := stepActs(s, step, c, at, at)
	if err != nil {
		return nil, err
	}

	acts[0].By = s.Request().Confirmer
	if isAddressee { // the sender is empty if they hold the link and are not signed in
		acts[0].By, acts[0].WithLink = actor.GetParticipant(), hasOnlyLink && actor.GetParticipant() != ""
	}

	for _, act := range acts {
		facts = append(facts, act)
	}
	return facts, nil
}

func checkReply(s *State, c *commandv1.AnswerConfirmation) error {
	step := c.Step
	fits := followup.Answers(step) || step == followup.StepNotYet || step == followup.StepSent && HistoryOf(s).IsUnsent() ||
		step == followup.StepPassedOn && s.Kind() != KindDecision
	needsReason := step == followup.StepInPart || step == followup.StepAnswered || step == followup.StepNotYet

	switch {
	case step == followup.StepNo && !hasText(c.Reason):
		return decider.Refuse("decision/refusal-without-reason")
	case !fits:
		return decider.Refuse("decision/answer-does-not-fit")
	case needsReason && !hasText(c.Reason):
		return decider.Refuse("decision/answer-without-reason")
	case step == followup.StepPassedOn && !hasText(c.OtherBody):
		return decider.Refuse("decision/step-without-body")
	}
	return nil
}

// correctWrittenSteps takes back what the group wrote down for those who were asked, and "done" unless they grant it.
func correctWrittenSteps(s *State, step followup.Step) (remaining *State, facts []proto.Message) {
	remaining, facts = s.takeBack(func(a Act) bool {
		return a.IsWrittenDown() && (IsAnswer(s.Step(a)) || step == followup.StepSent && s.Step(a) == step)
	}, "")
	if len(facts) == 0 || followup.Grants(step) {
		return remaining, facts
	}

	remaining, ofDone := remaining.takeBack(func(a Act) bool { return s.Step(a) == followup.StepDone }, "")
	return remaining, append(facts, ofDone...)
}

func hasOwnAnswer(h followup.History) bool { return h.Answer != nil && !h.Answer.IsWrittenDown() }

// hasRead reports whether a sender names an earlier reply, and has not missed an answer of those who were asked.
func hasRead(h followup.History, replySeq uint64) bool {
	return replySeq != 0 && (!hasOwnAnswer(h) || h.Answer.Seq == replySeq)
}
