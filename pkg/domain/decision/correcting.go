package decision

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// strike withdraws a decision from the minutes, and requires a reason once voting has opened. A disputed decision
// cannot be withdrawn, because that would end the dispute without its author's agreement.
func strike(s *State, c *commandv1.StrikeDecision, room Room) (proto.Message, error) {
	switch {
	case c.Miscounted:
		return &eventv1.DecisionStruck{Miscounted: true}, s.checkMiscount(room.AfterClose != nil)
	case !hasText(c.Reason) && !s.isBeforeVoting():
		return nil, decider.Refuse("decision/reason-missing")
	case len(s.Disputes) > 0:
		return nil, decider.Refuse("decision/contested")
	}
	return &eventv1.DecisionStruck{Reason: c.Reason.GetSealed(), DestroyedKeys: s.answerKeys()}, nil
}

// correct handles the CorrectDecision command, which replaces a wrongly recorded decision. The command lists steps,
// which are ordinary commands that record the decision again from an empty state. The result is DecisionCorrected
// followed by the events of all steps, in one commit.
func correct(
	s *State, c *commandv1.CorrectDecision, actor *eventv1.Actor, room Room, at *timestamppb.Timestamp, now time.Time,
) ([]*eventv1.Event, error) {
	if s.Phase == Unknown {
		return nil, decider.Refuse("decision/unknown")
	}
	if len(c.Steps) == 0 {
		return nil, decider.Refuse("decision/correction-empty")
	}

	events := decider.Events(at, &eventv1.DecisionCorrected{
		Reason: c.Reason.GetSealed(), KeepsDisputes: len(s.Disputes) > 0, Rewords: c.Rewords,
	})
	corrected := &State{actsBeforeCorrection: s.Acts}
	record := func(stepEvents []*eventv1.Event) {
		for _, e := range stepEvents {
			Evolve(corrected, decider.Fact{Actor: actor, Event: e})
		}
		events = append(events, stepEvents...)
	}

	earlier := s.earlierActs()
	// The steps may use the group's roster, default rule and chair, but not the meeting's current attendance.
	groupContext := Room{Roll: room.Roll, StandingRule: room.StandingRule, Chair: room.Chair, SmallCells: s.SmallCells}
	if s.ByShownSides {
		groupContext = s.roomOfCorrection(groupContext, room)
	}
	for _, step := range c.Steps {
		if !isCorrectionStep(step) {
			return nil, decider.Refuse("decision/not-its-command")
		}
		// A live vote must keep its recorded sources.
		if s.heldInTavolo && step.GetOpenVoting().GetSources() != nil {
			return nil, decider.Refuse("decision/sources-fixed")
		}

		// A step has no actor of its own, but only an import can have unnamed voters, or options without a ballot box.
		needsImport := len(step.GetOpenVoting().GetUnnamed()) > 0 ||
			len(step.GetWriteCharter().GetOptions()) > 0 && !s.heldInTavolo
		if needsImport && isImport(actor) {
			step = proto.CloneOf(step)
			step.Actor = actor
		}

		stepEvents, err := earlier.decideStep(corrected, step, groupContext, now)
		if err != nil {
			return nil, err
		}
		record(stepEvents)
	}
	record(earlier.keepOmitted(corrected))

	err := cmp.Or(
		s.checkProtectedBallots(corrected), s.checkSecretResultUnchanged(corrected), s.checkAnswerUnchanged(corrected),
	)
	if err != nil {
		return nil, err
	}

	if s.heldInTavolo && isImport(actor) {
		s.keepWhatFilesLack(events, corrected)
	}
	return events, nil
}

// isCorrectionStep excludes nested corrections, and commands that only make sense live, such as giving a proxy or
// answering an inquiry.
func isCorrectionStep(step *commandv1.Command) bool {
	switch step.Of.(type) {
	case *commandv1.Command_CorrectDecision, *commandv1.Command_StrikeDecision, *commandv1.Command_AnswerSettlement,
		*commandv1.Command_WithdrawDispute, *commandv1.Command_LapseDispute, *commandv1.Command_AnswerBallotClaim,
		*commandv1.Command_CastSecretBallot, *commandv1.Command_GiveProxy, *commandv1.Command_TakeBackProxy,
		*commandv1.Command_MakeInquiry, *commandv1.Command_AnswerInquiry, *commandv1.Command_NoteMissedDeadline,
		*commandv1.Command_RequestConfirmation, *commandv1.Command_AnswerConfirmation,
		*commandv1.Command_RecordAgreement, *commandv1.Command_RecordOutsideDecision, *commandv1.Command_TakeBackOutcome,
		*commandv1.Command_RecordFollowUp, *commandv1.Command_TakeBackStep, *commandv1.Command_DoubtOutcome,
		*commandv1.Command_ReleaseVote,
		*commandv1.Command_AnswerAgreement, *commandv1.Command_CountAgreementAnswers:
		return false
	case *commandv1.Command_RecordMemberRequest:
		return step.GetRecordMemberRequest().Wording == nil && step.Box == nil
	}
	return step.Box == nil // Box holds secret-ballot data, which the services never attach to a step
}

func (s *State) foldCorrection(e *eventv1.DecisionCorrected, f decider.Fact) {
	old := *s
	*s = State{
		Corrections: old.Corrections + 1, pendingCorrection: old.beginCorrection(f), CorrectedBecause: old.CorrectedBecause,
		Rewrites: old.Rewrites, Corrected: old.Corrected, CorrectedBallots: old.CorrectedBallots,
		// What a correction must not change: ballots that signed-in users cast, and the result of a secret vote.
		ballotsBeforeCorrection: old.signedInBallots(), secretClosingEvent: old.secretClosingEvent,
		// History that the following events do not record again.
		FirstSeq: old.FirstSeq, Removed: old.Removed, RemovedMembers: old.RemovedMembers, Settled: old.Settled,
		PaperCodes: old.PaperCodes, Sources: old.Sources, Inquiries: old.Inquiries, heldInTavolo: old.heldInTavolo,
		confirmationEdits: old.confirmationEdits, missedDeadline: old.missedDeadline, waitedLong: old.waitedLong,
		CorrectedActs: old.CorrectedActs, actsBeforeCorrection: old.Acts,
		RecordedBy: old.RecordedBy, Answers: old.Answers, AnswersCounted: old.AnswersCounted,
		AnswersCountedAt: old.AnswersCountedAt, outdatedAnswers: old.outdatedAnswers, AnswersUntil: old.AnswersUntil,
		WrittenLater: old.WrittenLater, LateChanges: old.LateChanges, InPlaceOf: old.InPlaceOf,
		ShowOfHands: old.ShowOfHands, AddedSides: old.AddedSides, FirstClosedRecordedAt: old.FirstClosedRecordedAt,
		AnswersCountedSeq: old.AnswersCountedSeq, hasAnswersAsAgreement: old.hasAnswersAsAgreement,
		Comparisons: old.Comparisons, firstSendings: old.firstSendings, AfterReopeningAt: old.AfterReopeningAt,
		CorrectedTotals: old.totalsAfter(e), Passages: old.Passages, WrittenUpAt: old.WrittenUpAt,
		ByShownSides: old.ByShownSides, Worded: old.wordedAfter(e, f), proposalIsInternal: old.proposalIsInternal,
		SidesChanged: old.SidesChanged, RaisedBySideSeqs: old.RaisedBySideSeqs, doubleBallots: old.doubleBallots,
	}
	if e.Restatement != nil && s.pendingCorrection != nil {
		s.beginRestating(&old, e.Restatement)
	}

	if e.Reason != nil {
		reason := f.SealedText("reason", e.Reason)
		s.CorrectedBecause = append(slices.Clone(old.CorrectedBecause), reason)
		if s.pendingCorrection != nil {
			s.pendingCorrection.Because = reason
		}
	}
	if e.KeepsDisputes {
		s.setDisputes(old.Disputes)
	}
}
