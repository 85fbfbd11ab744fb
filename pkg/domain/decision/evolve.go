package decision

import (
	"cmp"
	"slices"
	"time"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file folds events into the state of a decision.

// Evolve folds one event into the state. It also advances MinutesSeq, unless the event leaves the approvals of
// the minutes valid.
func Evolve(s *State, f decider.Fact) {
	isInMinutes := changesMinutes(s, f.Event)
	if canOutdateTexts(f.Event) {
		s.evolveAndNoteOutdatedTexts(f)
	} else {
		evolve(s, f)
	}

	if isInMinutes {
		s.MinutesSeq = max(s.MinutesSeq, f.Seq)
	}
}

// changesMinutes takes the state before the event. A sending of an earlier version has ended approvals, and still does.
func changesMinutes(s *State, event *eventv1.Event) bool {
	isUnprinted := func(act *eventv1.ActRecorded) bool {
		return act.FromTasks || act.Kind == eventv1.ActKind_ACT_KIND_DOUBTED ||
			act.Kind == eventv1.ActKind_ACT_KIND_SENT && act.WrittenAt != nil
	}

	switch e := event.Fact.(type) {
	case *eventv1.Event_ConfirmationRequested, *eventv1.Event_DeadlineMissed, *eventv1.Event_AgreementAnswered,
		*eventv1.Event_AgreementAnswersCounted, *eventv1.Event_VoteReleased, *eventv1.Event_OutcomeTextErased:
		return false
	case *eventv1.Event_ElectorMerged, *eventv1.Event_ElectorSplit, *eventv1.Event_DoubleBallotsNoted:
		return s.Phase != Closed
	case *eventv1.Event_OutcomeCompared:
		return e.OutcomeCompared.Item != "" && e.OutcomeCompared.Change != nil
	case *eventv1.Event_ActRecorded:
		return !isUnprinted(e.ActRecorded)
	case *eventv1.Event_ActTakenBack:
		return !slices.ContainsFunc(s.Acts, func(a Act) bool { return a.Seq == e.ActTakenBack.Sequence && isUnprinted(a.ActRecorded) })
	}
	return !event.CopiesSides()
}

func evolve(s *State, f decider.Fact) {
	if f.Event.AfterClose != nil {
		s.evolveLate(f)
	} else {
		evolveFact(s, f)
	}

	if f.Event.AfterReopening {
		s.AfterReopeningAt = f.RecordedAt
	}
}

func evolveFact(s *State, f decider.Fact) {
	at := f.Event.OccurredAt.AsTime()
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_DecisionPosed:
		newQuestion := e.DecisionPosed
		s.Phase, s.PosedAt, s.PosedSeq, s.FirstSeq = Posed, at, f.Seq, cmp.Or(s.FirstSeq, f.Seq)
		s.Item, s.Question, s.Repeats = newQuestion.Item, f.SealedText("question", newQuestion.Question), newQuestion.Repeats
		s.Passages = cmp.Or(newQuestion.Passages, s.Passages)
		if s.pendingCorrection == nil {
			s.Worded = Worded{Seq: f.Seq, isLate: f.Event.AfterClose != nil}
		}
		if newQuestion.WrittenUpAt != nil {
			s.WrittenUpAt = newQuestion.WrittenUpAt.AsTime()
		}
		s.keepWording()
	case *eventv1.Event_CharterWritten:
		s.foldCharter(e.CharterWritten, f)
		s.keepWording()
	case *eventv1.Event_StandingRuleApplied:
		s.foldStandingRule(e.StandingRuleApplied, f)
	case *eventv1.Event_RoundBegun:
		s.foldRound(e.RoundBegun.Round, at)
	case *eventv1.Event_ProposalAmended:
		s.foldAmendment(e.ProposalAmended, f)
	case *eventv1.Event_VotingOpened:
		s.foldOpening(e.VotingOpened, f)
	case *eventv1.Event_PresenceNoted:
		s.foldPresence(e.PresenceNoted.Participant, e.PresenceNoted.Present, e.PresenceNoted.RoomAsOf, f)
	case *eventv1.Event_ElectorJoined:
		s.foldArrival(e.ElectorJoined, f)
	case *eventv1.Event_ElectorMerged:
		before := s.Electors
		s.foldMerge(e.ElectorMerged)
		s.recountAfterMerge(before)
	case *eventv1.Event_ElectorSplit:
		before := s.Electors
		s.foldUnmerge(e.ElectorSplit.Participant)
		s.recountAfterMerge(before)
	case *eventv1.Event_DoubleBallotsNoted:
		s.doubleBallots = e.DoubleBallotsNoted.Ballots
	case *eventv1.Event_CapacityNoted:
		s.foldAffiliation(e.CapacityNoted, f)
	case *eventv1.Event_SidesAdded:
		s.foldAddedSides(e.SidesAdded, f.Seq)
	case *eventv1.Event_ProxyGiven:
		s.foldProxy(e.ProxyGiven.Elector)
	case *eventv1.Event_ProxyTakenBack:
		s.foldProxyRevocation(e.ProxyTakenBack, f)
	case *eventv1.Event_BallotCast:
		s.foldBallot(e.BallotCast, f)
	case *eventv1.Event_AdviceGiven:
		s.foldAdvice(e.AdviceGiven, f)
	case *eventv1.Event_TallyReported:
		s.Secret, s.SecretSeq = e.TallyReported, f.Seq
	case *eventv1.Event_ConsensusClaimed:
		s.Claimed, s.ClaimedSeq = e.ConsensusClaimed.Outcome, f.Seq
	case *eventv1.Event_AgreementAnswered:
		s.Answers = append(slices.Clip(s.Answers), f.SealedText("answer", e.AgreementAnswered.Answer))
	case *eventv1.Event_AgreementAnswersCounted:
		s.Answers, s.AnswersCounted, s.AnswersCountedAt = nil, e.AgreementAnswersCounted, f.Event.OccurredAt.AsTime()
		s.AnswersCountedSeq = f.Seq
	case *eventv1.Event_VotingClosed:
		s.foldClose(e.VotingClosed, f)
	case *eventv1.Event_SourcesConsulted:
		s.Sources = e.SourcesConsulted.Sources
	case *eventv1.Event_PaperCodeGiven:
		s.foldPaperCode(e.PaperCodeGiven.Participant, at, f)
	case *eventv1.Event_PaperCodeTakenBack:
		s.revokePaperCodes(e.PaperCodeTakenBack.Participant)
	case *eventv1.Event_BallotPaperTaken:
		s.foldTokenIssued(e.BallotPaperTaken, f)
	case *eventv1.Event_BoxUnlocked:
		s.Unlocked = true
	case *eventv1.Event_LotDrawn:
		s.foldLot(e.LotDrawn, f.Seq)
	case *eventv1.Event_VotingStopped:
		s.Stopped = true
	case *eventv1.Event_VotingResumed:
		s.Stopped = false
	case *eventv1.Event_VotingCancelled:
		s.foldCancellation(e.VotingCancelled, f)
	case *eventv1.Event_ActRecorded:
		s.foldAct(e.ActRecorded, at, f)
	case *eventv1.Event_ActCarriedOver:
		foldCarriedOver(s, e.ActCarriedOver, f)
	case *eventv1.Event_ActTakenBack:
		s.foldTakenBack(e.ActTakenBack)
	case *eventv1.Event_MemberAsked:
		s.foldMemberRequest(e.MemberAsked, f)
	case *eventv1.Event_ConfirmationRequested:
		s.foldConfirmationRequest(e.ConfirmationRequested, f)
	case *eventv1.Event_DeadlineMissed:
		s.foldMissedDeadline(e.DeadlineMissed)
	case *eventv1.Event_DecisionCorrected:
		s.foldCorrection(e.DecisionCorrected, f)
	case *eventv1.Event_OutcomeCompared:
		s.foldComparison(e.OutcomeCompared, f)
	case *eventv1.Event_DecisionStruck:
		s.foldRemoval(e.DecisionStruck, at, f)
	case *eventv1.Event_MinutesContested, *eventv1.Event_SettlementProposed, *eventv1.Event_SettlementDeclined,
		*eventv1.Event_DisputeSettled, *eventv1.Event_BallotClaimAnswered:
		s.foldDispute(f)
	case *eventv1.Event_BallotCorrected:
		s.foldBallotCorrection(e.BallotCorrected, f)
	case *eventv1.Event_InquiryMade, *eventv1.Event_InquiryAnswered:
		s.foldInquiry(f)
	}
}

// foldRemoval resets a struck decision. If voting had opened, it adds the removal to s.Removed for reporting.
func (s *State) foldRemoval(e *eventv1.DecisionStruck, at time.Time, f decider.Fact) {
	removalHistory := s.Removed
	// A repeated import first removes the old decision. That is harmless unless signed-in users had voted on it.
	isHarmlessReimport := isImport(f.Actor) && s.signedInBallots() == nil
	if s.OpenedSeq != 0 && !isHarmlessReimport && !e.TakenBack {
		removal := Removal{At: at, Item: s.Item, OpenedSeq: s.OpenedSeq, Seq: f.Seq, Miscounted: e.Miscounted}
		removalHistory = append(slices.Clone(removalHistory), removal)
	}

	*s = State{
		Phase: Struck, Corrections: s.Corrections, FirstSeq: s.FirstSeq, Removed: removalHistory, LateChanges: s.LateChanges,
		Comparisons: s.Comparisons, FirstClosedRecordedAt: s.FirstClosedRecordedAt,
	}
}
