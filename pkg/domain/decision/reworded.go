package decision

import (
	"slices"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/followup"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file keeps an answer with the words that its giver read (docs/rules/letters.md, "A request that is reworded").

// Worded says when an outcome got its present words.
type Worded struct {
	Seq uint64
	// isLate is true if its meeting had closed, as it has before a file corrects it.
	isLate bool
}

func (s *State) wordedAfter(e *eventv1.DecisionCorrected, f decider.Fact) Worded {
	if e.Rewords || e.Restatement != nil && !e.Restatement.KeepsWording {
		return Worded{Seq: f.Seq, isLate: e.Rewords || f.Event.AfterClose != nil}
	}
	return s.Worded
}

// wasSentInWriting reports whether the addressee has the words. Until the close, a handing over that the meeting wrote
// down is only the note-taker's entry, whose typing errors the addressee has not read.
func (s *State) wasSentInWriting(isLate bool) bool {
	return slices.ContainsFunc(s.Acts, func(a Act) bool {
		return a.Kind == eventv1.ActKind_ACT_KIND_SENT && a.IsLive() && (isLate || a.InSession == "")
	})
}

// wasSentInOtherWords reports whether the request has left the group, but not in its present words.
func (s *State) wasSentInOtherWords() bool {
	sendsPresentWords := func(a Act) bool { return a.Kind == eventv1.ActKind_ACT_KIND_SENT && a.Seq >= s.Worded.Seq }
	// A request that was another kind in between has lost its steps. The member who answers has it on her start page.
	wasSentBefore := s.firstSending() != nil && s.Worded.Seq > s.FirstSeq && s.Charter.Confirmer == ""
	return (s.wasSentInWriting(s.Worded.isLate) || wasSentBefore) && !slices.ContainsFunc(s.Acts, sendsPresentWords)
}

// MustBeSentAgain reports whether an unanswered request was reworded after its last sending.
func (s *State) MustBeSentAgain() bool { return s.IsAdopted() && HistoryOf(s).MustBeSentAgain() }

// hasAnswerToItsWords reports whether a reply was recorded beside these very words. An answer that a minutes file
// reports is about the request as it was made, however the file spells it.
func (s *State) hasAnswerToItsWords(sessionID string, isLate bool) bool {
	return s.Request() != nil && slices.ContainsFunc(s.Acts, func(a Act) bool {
		return a.IsLive() && s.isFinalReply(a, sessionID, isLate)
	})
}

// isFinalReply is false for a reply that is still the note-taker's own entry: the request's own meeting wrote it down
// and has not closed, and there was no letter.
func (s *State) isFinalReply(a Act, sessionID string, isLate bool) bool {
	isOwnEntry := !isLate && a.InSession != "" && a.InSession == sessionID && !s.wasSentInWriting(isLate)
	return followup.IsReply(a) && !isOwnEntry
}

// hasReadWords reports whether the sender of an answer has the request's present words.
func (s *State) hasReadWords(c *commandv1.AnswerConfirmation, room Room) bool {
	switch {
	case c.WordingSequence != 0:
		return c.WordingSequence == s.Worded.Seq
	case room.LinkedLetterSeq != 0:
		return room.LinkedLetterSeq > s.Worded.Seq
	}
	return !s.MustBeSentAgain()
}
