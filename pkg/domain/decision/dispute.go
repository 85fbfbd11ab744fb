package decision

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles disputes about the minutes of a decision. A dispute ends only when the participant who raised it
// agrees or withdraws it, or when they leave a proposed settlement unanswered:
//
//	ContestMinutes ──► open ──SettleDispute by another──► proposed ──AnswerSettlement──► agreed, or declined (open)
//	                    │                                 └──no answer for 30 days, LapseDispute──► lapsed
//	                    └──WithdrawDispute by the participant who raised it──► taken back
//
// Several people may contest one decision, each for themselves. No role is derived while a dispute is open.
// Corrections do not end disputes, and a contested decision cannot be struck.

// LapsesAfter is the time after which a dispute expires if its author does not answer a proposed settlement.
const LapsesAfter = 30 * 24 * time.Hour

// Dispute is a participant's objection to the minutes of a decision, with its settlement.
type Dispute struct {
	// By is the participant who raised the dispute. SettledBy is the author of the settlement that ended it.
	By, SettledBy string
	// Text is the complaint about the minutes. How describes how the dispute was settled. Both are encrypted.
	Text, How decider.Words
	// At is the end time of the dispute, or zero while it is open. The start time is Since.
	At time.Time
	// Since is when the dispute was raised.
	Since time.Time
	// Seq is the log sequence of the commit that raised the dispute.
	Seq uint64
	// ProposedBy is the author of the currently proposed settlement, if any.
	ProposedBy string
	// Proposal is the text of the currently proposed settlement, if any.
	Proposal decider.Words
	// ProposedAt is when the current settlement was proposed, or zero.
	ProposedAt time.Time
	// ProposedSeq is the log sequence of the commit that proposed the current settlement.
	ProposedSeq uint64
	// Declined is true if the participant who raised the dispute rejected the proposed settlement.
	Declined bool
	// Answer is the encrypted text with which the dispute's author replied to the proposed settlement.
	Answer decider.Words
	// End says how the dispute ended: agreed, withdrawn or lapsed.
	End eventv1.DisputeEnd
	// Earlier lists the proposed settlements that were replaced or declined, oldest first.
	Earlier []Settlement
	// Claim is the author's request to correct their own ballot. It is nil if the dispute is about something else.
	Claim *Claim
	// isImported is true if the dispute comes from imported minutes. An import may end only such disputes.
	isImported bool
}

// Settlement is a history entry: an earlier offer to settle a dispute, which was declined or replaced by a newer one.
type Settlement struct {
	// By is the participant who made the proposal.
	By string
	At time.Time
	// Text is the offer to settle the dispute. Answer is the complainant's reply if they declined. Both are encrypted.
	Text, Answer decider.Words
	Declined     bool
}

func (d *Dispute) propose(by string, text decider.Words, at time.Time, seq uint64) {
	d.archiveProposal()
	d.ProposedBy, d.Proposal, d.ProposedAt, d.ProposedSeq = by, text, at, seq
}

func (d *Dispute) archiveProposal() {
	if !d.ProposedAt.IsZero() {
		d.Earlier = append(slices.Clone(d.Earlier), Settlement{
			By: d.ProposedBy, At: d.ProposedAt, Text: d.Proposal, Answer: d.Answer, Declined: d.Declined,
		})
	}
	d.Declined, d.Answer = false, decider.Words{}
}

// LapsesAt returns when the dispute ends if its author does not answer the proposed settlement. It returns the zero
// time if no proposal is waiting for an answer.
func (d Dispute) LapsesAt() time.Time {
	if d.ProposedAt.IsZero() || d.Declined {
		return time.Time{}
	}
	return d.ProposedAt.Add(LapsesAfter)
}

// disputeIndex returns the index in s.Disputes of the open dispute that a participant raised, or -1. If authorID is
// empty, it selects the oldest open dispute.
func (s *State) disputeIndex(authorID string) int {
	return slices.IndexFunc(s.Disputes, func(d Dispute) bool { return authorID == "" || d.By == authorID })
}

// Each participant can have one open dispute per decision.
func contestMinutes(s *State, c *commandv1.ContestMinutes, actor *eventv1.Actor, room Room) (proto.Message, error) {
	if !s.hasOutcome() {
		return nil, decider.Refuse("decision/not-closed")
	}
	if _, enrolled := room.Roll(c.By); !enrolled {
		return nil, decider.Refuse("decision/not-enrolled", "participant", c.By)
	}
	if s.disputeIndex(c.By) >= 0 {
		return nil, decider.Refuse("decision/already-contested")
	}

	ballotCorrection, err := s.checkClaim(c, actor, room)
	if err != nil {
		return nil, err
	}

	return &eventv1.MinutesContested{By: c.By, Text: c.Text.GetSealed(), Ballot: ballotCorrection}, nil
}

// settleDispute ends the dispute if its author sends the command. Anyone else only proposes a settlement.
func settleDispute(s *State, c *commandv1.SettleDispute, actor *eventv1.Actor, roster Roll) (proto.Message, error) {
	actorID := actor.GetParticipant()
	targetIndex := s.disputeIndex(c.ContestedBy)
	if ownIndex := s.disputeIndex(actorID); c.ContestedBy == "" && ownIndex >= 0 {
		targetIndex = ownIndex
	}
	if targetIndex < 0 {
		return nil, decider.Refuse("decision/not-contested")
	}
	if err := checkEnrolled(roster, c.By); err != nil {
		return nil, err
	}

	dispute := s.Disputes[targetIndex]
	isAuthor := actorID != "" && actorID == dispute.By
	switch {
	case !isAuthor:
		return &eventv1.SettlementProposed{By: c.By, Text: c.Text.GetSealed(), ContestedBy: dispute.By}, nil
	case dispute.ProposedAt.IsZero(): // no settlement was proposed, so the author withdraws the dispute
		return endOwnDispute(actorID, c.Text, eventv1.DisputeEnd_DISPUTE_END_TAKEN_BACK), nil
	}

	return endOwnDispute(actorID, c.Text, eventv1.DisputeEnd_DISPUTE_END_AGREED), nil
}

func endOwnDispute(authorID string, text *commandv1.Text, end eventv1.DisputeEnd) proto.Message {
	return &eventv1.DisputeSettled{By: authorID, Text: text.GetSealed(), ContestedBy: authorID, End: end}
}

func answerSettlement(s *State, c *commandv1.AnswerSettlement, actor *eventv1.Actor) (proto.Message, error) {
	dispute, err := s.ownDispute(c.By, actor)
	switch {
	case err != nil:
		return nil, err
	case dispute.ProposedAt.IsZero(), dispute.Declined:
		return nil, decider.Refuse("decision/nothing-proposed")
	case !c.Agreed:
		return &eventv1.SettlementDeclined{By: c.By, Text: c.Text.GetSealed()}, nil
	}

	return endOwnDispute(c.By, c.Text, eventv1.DisputeEnd_DISPUTE_END_AGREED), nil
}

func withdrawDispute(s *State, c *commandv1.WithdrawDispute, actor *eventv1.Actor) (proto.Message, error) {
	if _, err := s.ownDispute(c.By, actor); err != nil {
		return nil, err
	}
	return endOwnDispute(c.By, c.Text, eventv1.DisputeEnd_DISPUTE_END_TAKEN_BACK), nil
}

// lapseDispute ends a dispute whose author did not answer the proposed settlement in time. Normally the timer service
// sends the command. An import of minutes may send it for an imported dispute.
func lapseDispute(s *State, c *commandv1.LapseDispute, actor *eventv1.Actor, now time.Time) (proto.Message, error) {
	i := s.disputeIndex(c.ContestedBy)
	if i < 0 || s.Disputes[i].LapsesAt().IsZero() {
		return nil, nil // the dispute had ended, or the author had answered, when the timer fired
	}

	dispute := s.Disputes[i]
	hasTimedOut := isTimerService(actor) && !now.Before(dispute.LapsesAt())
	if !hasTimedOut && !s.importMayEndDispute(c.ContestedBy, actor) {
		return nil, decider.Refuse("decision/answer-awaited")
	}

	return &eventv1.DisputeSettled{ContestedBy: dispute.By, End: eventv1.DisputeEnd_DISPUTE_END_LAPSED}, nil
}

// IsLatestSettlementProposal reports whether commit number seq holds the latest settlement proposal of an open dispute.
func (s *State) IsLatestSettlementProposal(seq uint64) bool {
	return seq != 0 && slices.ContainsFunc(s.Disputes, func(d Dispute) bool { return d.ProposedSeq == seq })
}

// importMayEndDispute reports whether the actor is an import of minutes and may end the open dispute raised by
// authorID. An import may end only disputes that were imported too, never one that a person raised in Tavolo.
func (s *State) importMayEndDispute(authorID string, actor *eventv1.Actor) bool {
	i := s.disputeIndex(authorID)
	hasDispute := authorID != "" && i >= 0
	return hasDispute && s.Disputes[i].isImported && isImport(actor)
}

// ownDispute returns an error unless the actor is that participant. As an exception, the program that imports minutes
// may act on disputes that were imported.
func (s *State) ownDispute(authorID string, actor *eventv1.Actor) (Dispute, error) {
	i := s.disputeIndex(authorID)
	isAuthor := authorID != "" && authorID == actor.GetParticipant()
	switch {
	case !isAuthor && !s.importMayEndDispute(authorID, actor):
		return Dispute{}, decider.Refuse("decision/not-your-dispute")
	case i < 0:
		return Dispute{}, decider.Refuse("decision/not-contested")
	}

	return s.Disputes[i], nil
}

func (s *State) foldDispute(f decider.Fact) {
	at := f.Event.OccurredAt.AsTime()
	openDisputes := slices.Clone(s.Disputes) // copies of the state share the slice
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_MinutesContested:
		authorID := e.MinutesContested.By
		encryptedComplaint := f.SealedText("text", e.MinutesContested.Text).By(authorID)
		dispute := Dispute{By: authorID, Text: encryptedComplaint, Since: at, Seq: f.Seq, isImported: isImport(f.Actor)}
		if claimedBallot := e.MinutesContested.Ballot; claimedBallot != nil {
			dispute.Claim = &Claim{Choice: claimedBallot.Choice, Selection: claimedBallot.Selection}
			if actorID := f.Actor.GetParticipant(); actorID != authorID {
				dispute.Claim.WrittenBy = actorID
			}
		}
		openDisputes = append(openDisputes, dispute)
	case *eventv1.Event_BallotClaimAnswered:
		if i := s.openClaimIndex(e.BallotClaimAnswered.ClaimedBy); i >= 0 {
			openDisputes[i].Claim = openDisputes[i].Claim.withAnswer(e.BallotClaimAnswered)
		}
	case *eventv1.Event_SettlementProposed:
		if i := s.disputeIndex(e.SettlementProposed.ContestedBy); i >= 0 {
			proposer := e.SettlementProposed.By
			openDisputes[i].propose(proposer, f.SealedText("text", e.SettlementProposed.Text).By(proposer), at, f.Seq)
		}
	case *eventv1.Event_SettlementDeclined:
		if i := s.disputeIndex(e.SettlementDeclined.By); i >= 0 {
			openDisputes[i].Declined = true
			openDisputes[i].Answer = f.SealedText("text", e.SettlementDeclined.Text).By(e.SettlementDeclined.By)
		}
	case *eventv1.Event_DisputeSettled:
		if i := s.disputeIndex(e.DisputeSettled.ContestedBy); i >= 0 {
			s.Settled = append(slices.Clone(s.Settled), openDisputes[i].withSettlement(e.DisputeSettled, f))
			openDisputes = slices.Delete(openDisputes, i, i+1)
		}
	}

	s.setDisputes(openDisputes)
}

func (d Dispute) withSettlement(e *eventv1.DisputeSettled, f decider.Fact) Dispute {
	d.At, d.End = f.Event.OccurredAt.AsTime(), e.End
	text := f.SealedText("text", e.Text).By(e.By)

	if d.Declined {
		d.archiveProposal()
		if e.End != eventv1.DisputeEnd_DISPUTE_END_AGREED { // clear the proposal unless it was accepted after all
			d.ProposedBy, d.Proposal, d.ProposedAt, d.ProposedSeq = "", decider.Words{}, time.Time{}, 0
		}
	}

	switch e.End {
	case eventv1.DisputeEnd_DISPUTE_END_AGREED, eventv1.DisputeEnd_DISPUTE_END_LAPSED:
		// The last proposal becomes the text of the settlement (How), and the event's text is the reply to it.
		d.SettledBy, d.How, d.Answer = d.ProposedBy, d.Proposal, text
	default:
		d.SettledBy, d.How = e.By, text
	}

	return d
}

func (s *State) setDisputes(openDisputes []Dispute) {
	var oldest Dispute
	s.Disputes, s.Disputed = nil, len(openDisputes) > 0
	if s.Disputed {
		s.Disputes, oldest = openDisputes, openDisputes[0]
	}
	s.DisputedSeq, s.DisputedBy, s.Dispute = oldest.Seq, oldest.By, oldest.Text
}
