package decision

import (
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// reword replaces the question before voting opens.
func reword(s *State, c *commandv1.PoseDecision, event func(proto.Message) []*eventv1.Event) ([]*eventv1.Event, error) {
	switch {
	case s.Phase == Unknown || s.Phase == Struck:
		return nil, decider.Refuse("decision/unknown")
	case s.Phase != Posed:
		return nil, decider.Refuse("decision/text-frozen")
	case c.Question.GetSealed() == nil:
		return nil, decider.Refuse("decision/question-missing")
	}

	return event(&eventv1.DecisionPosed{Item: s.Item, Question: c.Question.GetSealed(), Repeats: s.Repeats}), nil
}

// strike removes a decision from the record. It requires a reason once voting has opened. An open dispute blocks it,
// because only the participant who raised a dispute can end it.
func strike(s *State, c *commandv1.StrikeDecision, event func(proto.Message) []*eventv1.Event) ([]*eventv1.Event, error) {
	switch {
	case c.Reason.GetSealed() == nil && s.Phase != Posed:
		return nil, decider.Refuse("decision/reason-missing")
	case len(s.Disputes) > 0:
		return nil, decider.Refuse("decision/contested")
	}
	return event(&eventv1.DecisionStruck{Reason: c.Reason.GetSealed()}), nil
}

// correct voids the record and decides the correcting steps on an empty state, all in one commit.
func correct(s *State, c *commandv1.CorrectDecision, actor *eventv1.Actor, in Room, now time.Time, event func(proto.Message) []*eventv1.Event) ([]*eventv1.Event, error) {
	if s.Phase == Unknown {
		return nil, decider.Refuse("decision/unknown")
	}
	if len(c.Steps) == 0 {
		return nil, decider.Refuse("decision/correction-empty")
	}

	events := event(&eventv1.DecisionCorrected{Reason: c.Reason.GetSealed(), KeepsDisputes: len(s.Disputes) > 0})
	trial := &State{}
	for _, step := range c.Steps {
		if step.Box != nil { // the gateway and the ballots service set it, and only on the command itself
			return nil, decider.Refuse("decision/not-its-command")
		}

		if step.GetCorrectDecision() != nil || step.GetStrikeDecision() != nil || step.GetAnswerSettlement() != nil ||
			step.GetWithdrawDispute() != nil || step.GetLapseDispute() != nil || step.GetAnswerBallotClaim() != nil ||
			step.GetCastSecretBallot() != nil || step.GetGiveProxy() != nil || step.GetTakeBackProxy() != nil ||
			step.GetGivePaperCodes() != nil || step.GetTakeBackPaperCodes() != nil ||
			step.GetMakeInquiry() != nil || step.GetAnswerInquiry() != nil {
			return nil, decider.Refuse("decision/not-its-command")
		}

		if s.heldHere && step.GetOpenVoting().GetSources() != nil {
			return nil, decider.Refuse("decision/sources-fixed")
		}

		if len(step.GetOpenVoting().GetUnnamed()) > 0 && actor.GetCapacity() == eventv1.Capacity_CAPACITY_IMPORT {
			step = proto.CloneOf(step) // only imports have unnamed voters, and steps have no actor of their own
			step.Actor = actor
		}

		more, err := DecideIn(trial, step, Room{Roll: in.Roll, StandingRule: in.StandingRule, Chair: in.Chair}, now)
		if err != nil {
			return nil, err
		}

		for _, e := range more {
			Evolve(trial, decider.Fact{Actor: actor, Event: e})
		}

		events = append(events, more...)
	}

	if err := s.checkSignedBallots(trial); err != nil {
		return nil, err
	}
	if err := s.checkSecretCount(trial); err != nil {
		return nil, err
	}

	return events, nil
}
