package decision

import (
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file closes a vote and determines its outcome.

func closeVoting(
	s *State, c *commandv1.CloseVoting, secretBallots *commandv1.Drawn, actor *eventv1.Actor, at *timestamppb.Timestamp,
) ([]*eventv1.Event, error) {
	switch {
	case s.Phase == Closed && c.Slips != nil: // its sender must not believe that this count stands
		return nil, decider.Refuse("decision/secret-as-counted")
	case s.Phase == Closed:
		return nil, nil // closing twice is valid: the deadline timer and the facilitator may both close the vote
	case s.Phase != Open:
		return nil, decider.Refuse("decision/not-open")
	case s.Reworded: // the text was amended, so everyone must vote again first
		return nil, decider.Refuse("decision/amended-since-asked")
	}

	if err := s.checkSlipCount(c.Slips); err != nil {
		return nil, err
	}

	// The command lacks the ballots of this secret vote. The error decision/box-closed tells the command bus to send
	// the command again through the ballots service, which attaches them.
	if s.hasSecretBallotBox() && secretBallots.GetBox() != s.Box.Id {
		if err := s.checkBlindClose(actor); err != nil {
			return nil, err
		}
		return nil, decider.Refuse("decision/box-closed")
	}

	importedOutcome := eventv1.Outcome_OUTCOME_UNSPECIFIED
	if s.isImported { // only imported minutes may supply the outcome themselves
		importedOutcome = c.GetStated()
	}

	var result Result
	var presenceEvents []*eventv1.Event
	var publicResult *eventv1.BoxOpened
	switch {
	case s.hasSecretBallotBox():
		presenceEvents, result, publicResult = s.countSecretBallots(secretBallots, at)
	case s.isOnSlips():
		result, publicResult = s.countSlips(c.Slips, at)
	case len(s.Options) > 0 && s.isImportedSecretVote():
		var err error
		if result, err = s.importedOptionResult(c); err != nil {
			return nil, err
		}
	default:
		result = s.outcome(importedOutcome)
	}

	isStated := importedOutcome != eventv1.Outcome_OUTCOME_UNSPECIFIED
	if c.GetStatedMustHold() && isStated && result.Outcome != importedOutcome {
		return nil, decider.Refuse("decision/stated-differs")
	}

	votingClosed := result.closedEvent(importedOutcome)
	votingClosed.ByDeadline = isTimerService(actor)
	votingClosed.Box = publicResult

	// Omit totals that would reveal individual votes.
	if WithoutVote(s.Charter.GetRule()) ||
		publicResult != nil && publicResult.Disclosure() != eventv1.Telling_TELLING_TOTALS {
		votingClosed.Tally = nil
	}

	events := append(presenceEvents, eventv1.NewEvent(at, votingClosed))
	if result.Outcome == eventv1.Outcome_OUTCOME_ADOPTED {
		events = append(events, s.implementationDueEvents(at)...)
	}

	return events, nil
}

func (s *State) foldClose(e *eventv1.VotingClosed, f decider.Fact) {
	if e.Lot != nil { // after a tie, VotingClosed is emitted again with the result of the random draw (Lot)
		s.foldYesNoTieBreak(e, f.Seq)
		return
	}

	s.Phase, s.Stopped = Closed, false
	s.noteClosing(f)
	s.Outcome, s.OutcomeReason, s.Tally = e.Outcome, e.Reason, s.withUnknownAbstentions(e.Tally)
	s.StatedOutcome, s.Winners, s.Tied = e.Stated, e.Winners, e.Tied
	if e.Box != nil {
		s.foldSecretResult(e, f)
	} else if len(s.Options) > 0 && s.Charter.GetSecret() {
		reportedTotals := s.ReportedTotals()
		s.secretOptionResult = s.resultFromOptionTotals(reportedTotals.GetOptions(), e, len(reportedTotals.GetTookPart()))
	}

	s.withholdSecretCount()
	s.finishCorrection()
}

// outcome returns the result of the vote. Normally this is the result of counting the ballots. Imported minutes may
// lack the rule or the ballots. The outcome stated in the minutes (importedOutcome) is then used, or else a consensus
// that was declared without ballots.
func (s *State) outcome(importedOutcome eventv1.Outcome) Result {
	result := s.count()
	if s.isPostponed() || WithoutVote(s.Charter.GetRule()) {
		return result
	}

	totals := s.ReportedTotals()
	noRule := s.Charter.GetRule() == nil
	isUnanswered := result.Reason == eventv1.OutcomeReason_OUTCOME_REASON_NOT_ANSWERED
	noBallots := isUnanswered && len(s.Ballots) == 0 && totals == nil
	// Imported minutes may list who voted (TookPart) without giving any numbers.
	hasVotersButNoTally := s.isImported && len(totals.GetTookPart()) > 0 && tallyWeight(totals.Total) == 0
	cannotComputeOutcome := noRule || noBallots || hasVotersButNoTally || s.lacksTotalsBySide()
	if cannotComputeOutcome && importedOutcome != eventv1.Outcome_OUTCOME_UNSPECIFIED {
		result.Outcome, result.Reason = importedOutcome, eventv1.OutcomeReason_OUTCOME_REASON_STATED
		if s.statesTieForLot(importedOutcome) {
			result.Reason = eventv1.OutcomeReason_OUTCOME_REASON_TIE_DEFERRED
		}
		return result
	}

	if s.isImported && noRule {
		switch {
		case s.hasDeclaredConsensus():
			result.Outcome, result.Reason = s.DeclaredConsensus(), eventv1.OutcomeReason_OUTCOME_REASON_CLAIMED
		case result.Tally.For > 0 && result.Tally.Against == 0:
			result.Outcome = eventv1.Outcome_OUTCOME_ADOPTED
		case result.Tally.Against > 0 && result.Tally.For == 0:
			result.Outcome = eventv1.Outcome_OUTCOME_REJECTED
		}
	}

	return result
}

func (s *State) count() Result {
	poll := s.Poll()
	var result Result
	switch {
	case WithoutVote(s.Charter.GetRule()):
		result = s.resultWithoutVote(poll)
	case len(s.Options) > 0:
		result = s.optionOutcome(poll)
	case s.ReportedTotals() != nil:
		result = poll.OutcomeOfTotals(s.ReportedTotals())
		if s.lacksTotalsBySide() && poll.quorate { // the missing totals would count as ties of 0 to 0
			result.Outcome, result.Reason = eventv1.Outcome_OUTCOME_NO_DECISION, eventv1.OutcomeReason_OUTCOME_REASON_UNSPECIFIED
		}
	default:
		choiceOf := func(i int) eventv1.Choice { return s.Choice(poll.Voters[i].Participant) }
		result = poll.Outcome(choiceOf)
		// If the ballots give no decision, fall back on a declared consensus. This needs a rule and a quorum.
		useDeclaredConsensus := s.hasDeclaredConsensus() && s.Charter.GetRule() != nil && poll.quorate
		if useDeclaredConsensus && result.Outcome == eventv1.Outcome_OUTCOME_NO_DECISION {
			result.Outcome, result.Reason = s.DeclaredConsensus(), eventv1.OutcomeReason_OUTCOME_REASON_CLAIMED
		}
	}

	if s.isPostponed() {
		result.Outcome, result.Reason = eventv1.Outcome_OUTCOME_NO_DECISION, eventv1.OutcomeReason_OUTCOME_REASON_UNSPECIFIED
		if result.Among != nil {
			result.Among = &Among{}
		}
	}

	return result
}

func (s *State) noteClosing(f decider.Fact) {
	s.ClosedAt, s.ClosedSeq = f.Event.OccurredAt.AsTime(), f.Seq
	s.LastClosedSeq, s.LastClosedRecordedAt = f.Seq, f.RecordedAt
	if s.FirstClosedRecordedAt.IsZero() {
		s.FirstClosedRecordedAt = f.RecordedAt
	}
}
