package decision

import (
	"cmp"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file passes each command to the function that handles it.

// DecideIn returns the events that a command produces, or refuses the command. It does not modify s. room is the
// current attendance of the meeting. During a live vote, the returned events begin with the arrivals and departures
// that the decision has not recorded yet.
func DecideIn(s *State, cmd *commandv1.Command, room Room, now time.Time) ([]*eventv1.Event, error) {
	at := cmp.Or(cmd.OccurredAt, timestamppb.New(now))
	if c := outcomeOf(cmd); c != nil && c.GetCorrects() {
		return s.correctOutcome(cmd, room, now)
	}
	if isLive(cmd.Actor) && outcomeOf(cmd) != nil { // a new outcome, also in the place of an older one
		room = room.byShownSides()
	} else if isLive(cmd.Actor) {
		room = s.asCounted(room)
	}

	if mark := s.lateMark(cmd, room, at); mark != nil {
		return decideLate(s, cmd, room, mark, now)
	}
	if s.Phase != Open || !isLive(cmd.Actor) {
		return decide(s, cmd, room, at, now)
	}

	attendanceChanges := s.attendanceEvents(room, at)
	events, err := decide(s.withEvents(attendanceChanges, room), cmd, room, at, now)
	if err != nil || len(events) == 0 {
		return nil, err
	}

	return append(attendanceChanges, events...), nil
}

func decide(
	s *State, cmd *commandv1.Command, room Room, at *timestamppb.Timestamp, now time.Time,
) ([]*eventv1.Event, error) {
	emit := decider.Emitter(at)
	switch c := cmd.Of.(type) {
	case *commandv1.Command_PoseDecision:
		return emit(pose(s, c.PoseDecision))
	case *commandv1.Command_RecordAgreement:
		return recordAgreement(s, c.RecordAgreement, cmd.Actor, room, at)
	case *commandv1.Command_RecordOutsideDecision:
		return recordOutsideDecision(s, c.RecordOutsideDecision, cmd.Actor, room, at)
	case *commandv1.Command_TakeBackOutcome:
		return emit(takeBackOutcome(s, c.TakeBackOutcome.Decision))
	case *commandv1.Command_RecordMemberRequest:
		if c.RecordMemberRequest.Wording == nil && s.isBeforeVoting() && !isLive(cmd.Actor) {
			return emit(stateMemberRequest(s, c.RecordMemberRequest, room))
		}
		return recordMemberRequest(s, c.RecordMemberRequest, room, at)
	case *commandv1.Command_CountAgreementAnswers:
		return emit(countAnswers(s, c.CountAgreementAnswers, room))
	case *commandv1.Command_CorrectDecision:
		return correct(s, c.CorrectDecision, cmd.Actor, room, at, now)
	}

	if !s.exists() {
		return nil, decider.Refuse("decision/unknown")
	}
	if s.Stopped && affectsOutcome(cmd) {
		return nil, decider.Refuse("decision/meeting-over")
	}

	switch c := cmd.Of.(type) {
	case *commandv1.Command_SettleDispute:
		return emit(settleDispute(s, c.SettleDispute, cmd.Actor, room.Roll))
	case *commandv1.Command_AnswerSettlement:
		return emit(answerSettlement(s, c.AnswerSettlement, cmd.Actor))
	case *commandv1.Command_WithdrawDispute:
		return emit(withdrawDispute(s, c.WithdrawDispute, cmd.Actor))
	case *commandv1.Command_LapseDispute:
		return emit(lapseDispute(s, c.LapseDispute, cmd.Actor, now))
	case *commandv1.Command_CancelVoting:
		return emit(cancelVoting(s, c.CancelVoting, cmd.Box.GetKeyLost()))
	case *commandv1.Command_StrikeDecision:
		return emit(strike(s, c.StrikeDecision, room))
	}

	if s.Phase == Cancelled {
		return nil, decider.Refuse("decision/cancelled")
	}
	if s.Phase == Asked && !concernsMemberRequest(cmd) {
		return nil, decider.Refuse("decision/not-a-vote")
	}
	if WithoutVote(s.Charter.GetRule()) && (cmd.GetCastBallots() != nil || cmd.GetReportTally() != nil) {
		return nil, decider.Refuse("decision/not-a-vote")
	}

	events, err := dispatchCommand(s, cmd, room, at)
	if err != nil {
		return nil, err
	}
	if err := s.checkStepLimit(cmd, events, room); err != nil {
		return nil, err
	}
	return events, nil
}

func concernsMemberRequest(cmd *commandv1.Command) bool {
	switch c := cmd.Of.(type) {
	case *commandv1.Command_RequestConfirmation, *commandv1.Command_AnswerConfirmation,
		*commandv1.Command_RecordFollowUp, *commandv1.Command_TakeBackStep, *commandv1.Command_DoubtOutcome,
		*commandv1.Command_NoteMissedDeadline:
		return true
	case *commandv1.Command_ContestMinutes: // an export has the disputes from before a correction of the kind
		return isImport(cmd.Actor)
	case *commandv1.Command_RecordAct:
		kind := c.RecordAct.GetAct().GetKind()
		return !IsObjection(kind) && kind != eventv1.ActKind_ACT_KIND_DEFERRED
	}
	return false
}

// dispatchCommand requires a decision that exists and is not cancelled.
func dispatchCommand(s *State, cmd *commandv1.Command, room Room, at *timestamppb.Timestamp) ([]*eventv1.Event, error) {
	emit := decider.Emitter(at)
	switch c := cmd.Of.(type) {
	case *commandv1.Command_WriteCharter:
		terms := proto.CloneOf(withGroupTerms(c.WriteCharter, room, at.AsTime()))
		if isLive(cmd.Actor) && terms.Ratifier == nil {
			room.addressToManagement(terms.Charter)
		}
		return emit(writeCharter(s, terms, cmd.Actor, room.Roll, at.AsTime()))
	case *commandv1.Command_BeginRound:
		return emit(beginRound(s, c.BeginRound, at.AsTime()))
	case *commandv1.Command_AmendProposal:
		return amendProposal(s, c.AmendProposal, room.Roll, at)
	case *commandv1.Command_OpenVoting:
		return openVoting(s, c.OpenVoting, cmd.Box.GetBox(), cmd.Actor, room, at)
	case *commandv1.Command_NotePresence:
		newcomer := &eventv1.Elector{Participant: c.NotePresence.Participant, SideHidden: c.NotePresence.SideHidden}
		return emit(notePresence(s, c.NotePresence, room.withStatedHiding(cmd.Actor, newcomer)))
	case *commandv1.Command_CastBallots:
		events, err := castBallots(s, c.CastBallots, cmd.Actor, room.Roll, at)
		if err != nil {
			return nil, err
		}
		return s.dateChoices(events, cmd.Waited())
	case *commandv1.Command_DrawLot:
		return drawLot(s, c.DrawLot, at)
	case *commandv1.Command_CastSecretBallot:
		return nil, castSecretBallot(s, c.CastSecretBallot, cmd.Actor, at) // no event: the ballot is stored elsewhere
	case *commandv1.Command_TakeBallotPaper:
		return takeBallotPaper(s, c.TakeBallotPaper, cmd.Actor, at)
	case *commandv1.Command_UnlockBox:
		return emit(unlockBox(s, at.AsTime()))
	case *commandv1.Command_GiveProxy:
		return emit(giveProxy(s, c.GiveProxy, cmd.Actor, room, at))
	case *commandv1.Command_TakeBackProxy:
		return emit(takeBackProxy(s, c.TakeBackProxy, cmd.Actor, at.AsTime()))
	case *commandv1.Command_GiveAdvice:
		events, err := giveAdvice(s, c.GiveAdvice, cmd.Actor, at)
		if err != nil {
			return nil, err
		}
		return s.dateChoices(events, cmd.Waited())
	case *commandv1.Command_ReportTally:
		return emit(reportTally(s, c.ReportTally))
	case *commandv1.Command_ClaimConsensus:
		return emit(claimConsensus(s, c.ClaimConsensus))
	case *commandv1.Command_CloseVoting:
		if agreed := s.usualAgreementEvent(c.CloseVoting.Stated, room); agreed != nil {
			applied := decider.Events(timestamppb.New(s.OpenedAt), agreed)
			closing, err := closeVoting(s.withEvents(applied, room), c.CloseVoting, nil, cmd.Actor, at)
			return append(applied, closing...), err
		}
		return closeVoting(s, c.CloseVoting, cmd.Box.GetDrawn(), cmd.Actor, at)
	case *commandv1.Command_AnswerAgreement:
		return emit(answerAgreement(s, c.AnswerAgreement, room))
	case *commandv1.Command_RecordAct:
		return recordAct(s, c.RecordAct, cmd.Actor, room, at.AsTime())
	case *commandv1.Command_RequestConfirmation:
		return emit(requestConfirmation(s, c.RequestConfirmation, room, at.AsTime()))
	case *commandv1.Command_AnswerConfirmation:
		facts, err := answerConfirmation(s, c.AnswerConfirmation, cmd.Actor, room, at.AsTime())
		return decider.Events(at, facts...), err
	case *commandv1.Command_RecordFollowUp:
		return recordFollowUp(s, c.RecordFollowUp, cmd.Actor, room, at.AsTime())
	case *commandv1.Command_DoubtOutcome:
		return emit(doubtOutcome(s, c.DoubtOutcome))
	case *commandv1.Command_TakeBackStep:
		facts, err := takeBackStep(s, c.TakeBackStep, cmd.Actor, room)
		return decider.Events(at, facts...), err
	case *commandv1.Command_NoteMissedDeadline:
		return emit(noteMissedDeadline(s, c.NoteMissedDeadline, at.AsTime()), nil)
	case *commandv1.Command_ContestMinutes:
		return emit(contestMinutes(s, c.ContestMinutes, cmd.Actor, room))
	case *commandv1.Command_AnswerBallotClaim:
		return answerBallotClaim(s, c.AnswerBallotClaim, cmd.Actor, room, at)
	case *commandv1.Command_MakeInquiry:
		return emit(makeInquiry(s, c.MakeInquiry))
	case *commandv1.Command_AnswerInquiry:
		return emit(answerInquiry(s, c.AnswerInquiry))
	}

	return nil, decider.Refuse("decision/not-its-command")
}

// pose creates a decision or, if c.Reword is set, replaces its question. Rewording is allowed until voting opens.
func pose(s *State, c *commandv1.PoseDecision) (proto.Message, error) {
	encryptedQuestion := c.Question.GetSealed()
	if !c.Reword {
		if s.exists() {
			return nil, decider.Refuse("decision/already-posed", "decision", c.Decision)
		}
		return &eventv1.DecisionPosed{Item: c.Item, Question: encryptedQuestion, Repeats: c.Repeats}, nil
	}

	switch {
	case !s.exists():
		return nil, decider.Refuse("decision/unknown")
	case !s.isBeforeVoting():
		return nil, decider.Refuse("decision/text-frozen")
	case encryptedQuestion == nil:
		return nil, decider.Refuse("decision/question-missing")
	}

	return &eventv1.DecisionPosed{Item: s.Item, Question: encryptedQuestion, Repeats: s.Repeats}, nil
}
