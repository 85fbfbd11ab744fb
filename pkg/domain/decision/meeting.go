package decision

import (
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles what the end of a meeting does to its votes, and the cancellation of a vote opened by mistake.
//
//	open ──meeting ends──► stopped, unless it has its own closing time ──CloseVoting, CancelVoting──► closed, cancelled
//	open ──CancelVoting, while the result is not known──► cancelled

// Meeting is the status of the meeting in which a decision is taken. Some commands are refused once it is over.
type Meeting struct {
	// Over is true once the session was closed or called off.
	Over bool
}

// CheckMeetingNotEnded returns an error if a command comes too late because the meeting has ended. No question can then
// be posed or put to a vote. An open vote still accepts ballots if it has its own deadline. Imports are always
// accepted, because they describe the past. So are corrections, for which affectsOutcome is false.
func CheckMeetingNotEnded(s *State, meeting Meeting, cmd *commandv1.Command) error {
	if !meeting.Over || isImport(cmd.Actor) {
		return nil
	}

	isTooLate := false
	switch cmd.Of.(type) {
	case *commandv1.Command_PoseDecision, *commandv1.Command_OpenVoting:
		isTooLate = true
	case *commandv1.Command_BeginRound, *commandv1.Command_AmendProposal, *commandv1.Command_ClaimConsensus,
		*commandv1.Command_NotePresence:
		isTooLate = s.Phase == Open // these commands need the meeting, even if the vote has its own deadline
	default:
		isTooLate = s.Phase == Open && s.ClosesAt.IsZero() && affectsOutcome(cmd)
	}

	if isTooLate {
		return decider.Refuse("decision/meeting-over")
	}
	return nil
}

func affectsOutcome(cmd *commandv1.Command) bool {
	switch c := cmd.Of.(type) {
	case *commandv1.Command_CastBallots, *commandv1.Command_CastSecretBallot, *commandv1.Command_GiveProxy,
		*commandv1.Command_TakeBackProxy, *commandv1.Command_GiveAdvice, *commandv1.Command_ReportTally,
		*commandv1.Command_ClaimConsensus, *commandv1.Command_NotePresence, *commandv1.Command_BeginRound,
		*commandv1.Command_AmendProposal:
		return true
	case *commandv1.Command_RecordAct:
		return IsObjection(c.RecordAct.GetAct().GetKind())
	}

	return false
}

// Stop returns the event that suspends this vote because its meeting ends. It does not change s. It returns nil if the
// vote is not open, is already suspended, or continues until its own deadline. A vote whose text was just amended
// (Reworded) cannot continue, because asking everyone again requires the meeting.
func (s *State) Stop() proto.Message {
	outlastsMeeting := !s.ClosesAt.IsZero() && !s.Reworded
	if s.Phase != Open || s.Stopped || outlastsMeeting {
		return nil
	}
	return &eventv1.VotingStopped{}
}

// Resume returns the event that resumes a suspended vote when its meeting is reopened, or nil if it is not suspended.
func (s *State) Resume() proto.Message {
	if s.Phase != Open || !s.Stopped {
		return nil
	}
	return &eventv1.VotingResumed{}
}

// A vote whose result is known cannot be cancelled, only corrected. A reason is required, unless the decryption key of
// a secret vote was lost.
func cancelVoting(s *State, c *commandv1.CancelVoting, keyLost bool) (proto.Message, error) {
	switch {
	case s.Phase == Cancelled:
		return nil, nil // cancelling twice is valid
	case s.Phase == Closed, s.ReportedTotals() != nil, s.hasDeclaredConsensus():
		return nil, decider.Refuse("decision/result-known")
	case s.Phase != Open:
		return nil, decider.Refuse("decision/not-open")
	case keyLost && s.hasSecretBallotBox():
		return &eventv1.VotingCancelled{KeyLost: true}, nil
	case !hasText(c.Reason):
		return nil, decider.Refuse("decision/reason-missing")
	}

	return &eventv1.VotingCancelled{Reason: c.Reason.GetSealed()}, nil
}

// foldCancellation discards the ballots and advice, so that they are never shown.
func (s *State) foldCancellation(e *eventv1.VotingCancelled, f decider.Fact) {
	s.Phase, s.Stopped, s.KeyLost = Cancelled, false, e.KeyLost
	s.CancelledAt, s.CancelledSeq = f.Event.OccurredAt.AsTime(), f.Seq
	s.CancelledBecause = f.SealedText("reason", e.Reason)
	s.Ballots, s.Advice = nil, nil
}
