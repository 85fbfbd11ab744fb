package decision

import (
	"slices"
	"time"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file says what a correction may change (docs/rules/corrections.md). The notebook offers what it allows.

// Correctable returns what the notebook can do to a decision whose minutes are not approved, or nil if it can do
// nothing. id is the decision's full id.
func (s *State) Correctable(id string, now time.Time) *commandv1.Correctable {
	if !s.hasOutcome() {
		return nil
	}

	_, removalErr := takeBackOutcome(s, id)
	_, lateRemovalErr := s.takeBackLate()
	_, sessionID, _ := Split(id)
	inMeeting, afterClose := s.correctableParts(sessionID, false, now), s.correctableParts(sessionID, true, now)
	comparing{was: s, session: sessionID, isLate: len(s.LateChanges) > 0, now: now}.narrow(inMeeting)
	comparing{was: s, session: sessionID, isLate: true, now: now}.narrow(afterClose)
	inMeeting.Removal, afterClose.Removal = removalErr == nil && len(s.LateChanges) == 0, lateRemovalErr == nil
	if s.isOnSlips() {
		inMeeting.Removal, afterClose.Removal = s.checkMiscount(false) == nil, s.checkMiscount(true) == nil
	}

	// Members voted on the words of a formal vote, and the notebook could not restate the count of a past one.
	afterClose.Replacement = !afterClose.Wording && !s.isFormalVote() && !s.isPastVote() && s.mayGiveWay()
	afterClose.AnswerStays = afterClose.Replacement && s.hasAnswerToItsWords(sessionID, true)
	if h := HistoryOf(s); h.Stage.LacksAnswer() && h.Reply() == nil {
		inMeeting.WordingWasSent, afterClose.WordingWasSent = s.wasSentInWriting(false), s.wasSentInWriting(true)
	}

	correctable := &commandv1.Correctable{InMeeting: inMeeting, AfterClose: afterClose}
	if s.isOfNotebook() {
		correctable.InNotebook, correctable.People = true, s.peopleThere()
		correctable.CountsSides = s.countsAllSides()
	}
	return correctable
}

func (s *State) isFormalVote() bool {
	return s.heldInTavolo && s.Phase == Closed && !s.IsRecordedWhole()
}

// IsFromPastMinutes reports whether an import recorded the outcome.
func (s *State) IsFromPastMinutes() bool { return s.hasOutcome() && !s.heldInTavolo }

func (s *State) isPastVote() bool {
	return s.IsFromPastMinutes() && s.Phase == Closed && !s.IsRecordedWhole()
}

// narrow takes from the parts what the comparison would refuse. Another kind or result leaves an outcome no steps.
func (c comparing) narrow(parts *commandv1.CorrectableParts) {
	c.is, c.heir = &State{}, &State{}
	if err := c.checkNothingIsLost(); err != nil && parts.Kind {
		parts.Kind, parts.Result, parts.KindRefusal = false, false, decider.CodeOf(err)
		parts.Addressee = c.was.isOnlyOnStartPage() && c.checkStepsStand(c.heir) == nil
	}
}

// isOfNotebook reports whether one command recorded the outcome in Tavolo, and no minutes file has changed it.
func (s *State) isOfNotebook() bool {
	byFile := func(correction Rewrite) bool { return !correction.InNotebook }
	return s.hasOutcome() && s.heldInTavolo && (s.Phase == Asked || s.IsRecordedWhole()) &&
		!slices.ContainsFunc(s.Corrected, byFile)
}

func (s *State) correctableParts(sessionID string, isLate bool, now time.Time) *commandv1.CorrectableParts {
	if !s.isOfNotebook() {
		return &commandv1.CorrectableParts{}
	}

	fixesWording := func(a Act) bool {
		return s.isFinalReply(a, sessionID, isLate) || a.Kind == eventv1.ActKind_ACT_KIND_REVERSED
	}
	isWordingOpen := !slices.ContainsFunc(s.Acts, fixesWording)
	hasFinding := s.mayHaveFinding(now)

	return &commandv1.CorrectableParts{
		Wording: isWordingOpen, Kind: isWordingOpen,
		AnswerDays: isWordingOpen && !hasFinding && !s.hasLeftMeeting(isLate),
		People:     true,
		Result:     !hasFinding && !s.isActedOn(isLate) && !s.lostStepsToCorrection(),
	}
}

// hasLeftMeeting reports whether the time for a request's answer runs.
func (s *State) hasLeftMeeting(isLate bool) bool {
	request := s.Request()
	if request == nil || request.Unsent {
		return false
	}
	isSentOutside := request.Sending != nil && request.Sending.InSession == ""
	return isLate || isSentOutside || !s.confirmationEdits.SentAt.IsZero() || s.firstSending() != nil
}

// isActedOn reports whether the outcome was sent, answered, begun or ended.
func (s *State) isActedOn(isLate bool) bool {
	return slices.ContainsFunc(s.Acts, actsOnOutcome) || s.hasLeftMeeting(isLate)
}

func actsOnOutcome(a Act) bool {
	return a.Late && a.Kind != eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE
}

// lostStepsToCorrection keeps a change of the kind from undoing that people have relied on the outcome.
func (s *State) lostStepsToCorrection() bool {
	return slices.ContainsFunc(s.Corrected, func(correction Rewrite) bool {
		const isLate = true
		was := correction.Was // it has given up its steps already
		return correction.restatement != nil && !correction.restatement.KeepsSteps &&
			(was.isActedOn(isLate) || slices.ContainsFunc(was.CorrectedActs, actsOnOutcome))
	})
}

// mayHaveFinding reports whether evaluators can have a finding that exists only while the outcome is a request.
func (s *State) mayHaveFinding(now time.Time) bool {
	request := s.Request()
	if request == nil {
		return false
	}

	sendBy := s.SendBy()
	answerBy, err := DueEnd(request.Due)
	return request.Unsent && now.After(sendBy) || request.SentAt.After(sendBy) || err == nil && !now.Before(answerBy) ||
		slices.ContainsFunc(s.CorrectedActs, func(a Act) bool { return a.Mistaken && IsAnswer(s.Step(a)) })
}

func (s *State) checkCorrection(
	diff difference, changed *State, cmd *commandv1.Command, room Room, isLate bool, now time.Time,
) error {
	_, sessionID, _ := Split(outcomeOf(cmd).GetDecision())
	may := s.correctableParts(sessionID, isLate, now)
	switch {
	case isLate && s.hasCount() && !changed.hasCount() && !changed.IsAgreement():
		return decider.Refuse("decision/hands-stay")
	case diff.wording && !may.Wording:
		return decider.Refuse("decision/wording-fixed")
	case diff.answerDays && !may.AnswerDays && s.sharesStepsWith(changed):
		return decider.Refuse("decision/answer-day-fixed")
	case diff.result && !may.Result:
		return decider.Refuse("decision/result-fixed")
	}
	return s.checkOwnBallotsStay(changed, cmd.Actor, room)
}

// checkOwnBallotsStay protects a ballot that its voter confirmed after a dispute, or recorded herself as the note-taker.
// An outcome without ballots has its people in favour.
func (s *State) checkOwnBallotsStay(changed *State, actor *eventv1.Actor, room Room) error {
	for _, elector := range s.Electors {
		voter := elector.Participant
		ballot, choice := s.Ballots[voter], changed.Ballots[voter].Choice
		if len(changed.Ballots) == 0 && (changed.Phase == Asked || changed.electorByID(voter).GetPresent()) {
			choice = eventv1.Choice_CHOICE_FOR
		}

		isOwn := room.canonicalID(voter) == room.canonicalID(actor.GetParticipant()) && ballot.Origin == originOwn
		if ballot.SignedIn() && choice != ballot.Choice && !isOwn {
			return decider.Refuse("decision/own-ballot", "participant", voter)
		}
	}
	return nil
}

// checkMiscount refuses to strike a count of slips on which people have relied.
func (s *State) checkMiscount(isLate bool) error {
	switch {
	case s.Phase != Closed || !s.isOnSlips():
		return decider.Refuse("decision/not-on-slips")
	case len(s.Disputes) > 0:
		return decider.Refuse("decision/contested")
	case s.isActedOn(isLate) || len(s.Inquiries) > 0:
		return decider.Refuse("decision/result-fixed")
	}
	return nil
}
