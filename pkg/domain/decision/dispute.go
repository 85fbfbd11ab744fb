package decision

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Disputes about the minutes. Only the participant who raised a dispute can end it, or it lapses:
//
//	ContestMinutes ──► open ──SettleDispute by another──► proposed ──AnswerSettlement──► agreed, or declined (open)
//	                    │                                 └──no answer for 30 days, LapseDispute──► lapsed
//	                    └──WithdrawDispute by the participant who raised it──► taken back
//
// Several people may contest one decision, each for themselves. No role is derived while a dispute is open.
// Corrections do not end disputes, and a contested decision cannot be struck.

// LapsesAfter is how long a proposed settlement awaits an answer before the dispute lapses.
const LapsesAfter = 30 * 24 * time.Hour

// Dispute is a participant's objection to the minutes of a decision, with its settlement.
type Dispute struct {
	By, SettledBy string
	Text, How     decider.Words
	// At is when it was settled, zero while it is open.
	At time.Time
	// Since is when it was raised, and Seq the commit that raised it.
	Since time.Time
	Seq   uint64
	// Proposal is the settlement that ProposedBy proposed at ProposedAt, which is zero without a proposal.
	ProposedBy string
	Proposal   decider.Words
	ProposedAt time.Time
	// ProposedSeq is the commit that proposed it.
	ProposedSeq uint64
	// Declined is true if the participant who raised the dispute rejected the proposal. Answer is their reply.
	Declined bool
	Answer   decider.Words
	End      eventv1.DisputeEnd
	// Earlier are the proposals that were replaced, or declined before the dispute ended, oldest first.
	Earlier []Settlement
	// Claim is the correction claimed for a counted ballot, nil if the dispute is about something else. See
	// claim.go.
	Claim *Claim
	// fromMinutes is true if imported minutes raised the dispute. Minutes may then also record how it ended.
	fromMinutes bool
}

// Settlement is an earlier proposal to settle a dispute, with the reply if it was declined.
type Settlement struct {
	By           string
	At           time.Time
	Text, Answer decider.Words
	Declined     bool
}

// archiveProposal moves the current proposal to the earlier ones.
func (d *Dispute) archiveProposal() {
	if !d.ProposedAt.IsZero() {
		d.Earlier = append(slices.Clone(d.Earlier), Settlement{d.ProposedBy, d.ProposedAt, d.Proposal, d.Answer, d.Declined})
	}
	d.Declined, d.Answer = false, decider.Words{}
}

// LapsesAt returns when the dispute lapses without an answer, zero if no answer is awaited.
func (d Dispute) LapsesAt() time.Time {
	if d.ProposedAt.IsZero() || d.Declined {
		return time.Time{}
	}
	return d.ProposedAt.Add(LapsesAfter)
}

// disputeIndex returns the index of the participant's open dispute, or -1. An empty id selects the oldest.
func (s *State) disputeIndex(by string) int {
	return slices.IndexFunc(s.Disputes, func(d Dispute) bool { return by == "" || d.By == by })
}

func contestMinutes(
	s *State, c *commandv1.ContestMinutes, actor *eventv1.Actor, roll Roll, event func(proto.Message) []*eventv1.Event,
) ([]*eventv1.Event, error) {
	if s.Phase != Closed {
		return nil, decider.Refuse("decision/not-closed")
	}
	if _, known := roll(c.By); !known {
		return nil, decider.Refuse("decision/not-enrolled", "participant", c.By)
	}
	if s.disputeIndex(c.By) >= 0 {
		return nil, decider.Refuse("decision/already-contested")
	}

	claim, err := s.checkClaim(c, actor)
	if err != nil {
		return nil, err
	}

	return event(&eventv1.MinutesContested{By: c.By, Text: c.Text.GetSealed(), Ballot: claim}), nil
}

// settleDispute decides the four commands that settle or end a dispute. It trusts the actor, not the names in the
// command, except for imported minutes.
func settleDispute(s *State, cmd *commandv1.Command, roll Roll, now time.Time, event func(proto.Message) []*eventv1.Event) ([]*eventv1.Event, error) {
	who := cmd.Actor.GetParticipant()
	written := s.importedAuthor(cmd)
	if written != "" {
		who = written
	}

	switch c := cmd.Of.(type) {
	case *commandv1.Command_SettleDispute:
		x := c.SettleDispute
		if own := s.disputeIndex(who); x.ContestedBy == "" && who != "" && own >= 0 {
			x = proto.CloneOf(x)
			x.ContestedBy = who // a participant with an open dispute means their own
		}

		at := s.disputeIndex(x.ContestedBy)
		if at < 0 {
			return nil, decider.Refuse("decision/not-contested")
		}
		if err := enrolled(roll, x.By); err != nil {
			return nil, err
		}

		d := s.Disputes[at]
		if who == "" || d.By != who {
			return event(&eventv1.SettlementProposed{By: x.By, Text: x.Text.GetSealed(), ContestedBy: d.By}), nil
		}

		end := eventv1.DisputeEnd_DISPUTE_END_TAKEN_BACK
		if !d.ProposedAt.IsZero() {
			end = eventv1.DisputeEnd_DISPUTE_END_AGREED
		}

		return event(&eventv1.DisputeSettled{By: d.By, Text: x.Text.GetSealed(), ContestedBy: d.By, End: end}), nil
	case *commandv1.Command_AnswerSettlement:
		x := c.AnswerSettlement
		d, err := s.ownDispute(x.By, who)
		switch {
		case err != nil:
			return nil, err
		case d.ProposedAt.IsZero(), d.Declined:
			return nil, decider.Refuse("decision/nothing-proposed")
		case !x.Agreed:
			return event(&eventv1.SettlementDeclined{By: x.By, Text: x.Text.GetSealed()}), nil
		}

		return event(&eventv1.DisputeSettled{By: x.By, Text: x.Text.GetSealed(), ContestedBy: x.By, End: eventv1.DisputeEnd_DISPUTE_END_AGREED}), nil
	case *commandv1.Command_WithdrawDispute:
		x := c.WithdrawDispute
		if _, err := s.ownDispute(x.By, who); err != nil {
			return nil, err
		}
		return event(&eventv1.DisputeSettled{By: x.By, Text: x.Text.GetSealed(), ContestedBy: x.By, End: eventv1.DisputeEnd_DISPUTE_END_TAKEN_BACK}), nil
	case *commandv1.Command_LapseDispute:
		at := s.disputeIndex(c.LapseDispute.ContestedBy)
		if at < 0 || s.Disputes[at].LapsesAt().IsZero() {
			return nil, nil // already answered or over when the timer fired
		}
		d := s.Disputes[at]
		if written == "" && (cmd.Actor.GetCapacity() != eventv1.Capacity_CAPACITY_CLERK || now.Before(d.LapsesAt())) {
			return nil, decider.Refuse("decision/answer-awaited")
		}
		return event(&eventv1.DisputeSettled{ContestedBy: d.By, End: eventv1.DisputeEnd_DISPUTE_END_LAPSED}), nil
	}

	return nil, decider.Refuse("decision/not-its-command")
}

// Proposes reports whether a commit proposed a settlement for a dispute that is still open.
func (s *State) Proposes(seq uint64) bool {
	return seq != 0 && slices.ContainsFunc(s.Disputes, func(d Dispute) bool { return d.ProposedSeq == seq })
}

// importedAuthor returns the participant whose answer an import records, or "". Minutes may only end disputes that
// minutes raised.
func (s *State) importedAuthor(cmd *commandv1.Command) string {
	by := ""
	switch c := cmd.Of.(type) {
	case *commandv1.Command_AnswerSettlement:
		by = c.AnswerSettlement.By
	case *commandv1.Command_WithdrawDispute:
		by = c.WithdrawDispute.By
	case *commandv1.Command_LapseDispute:
		by = c.LapseDispute.ContestedBy
	}

	if at := s.disputeIndex(by); by != "" && at >= 0 && s.Disputes[at].fromMinutes &&
		cmd.Actor.GetCapacity() == eventv1.Capacity_CAPACITY_IMPORT {
		return by
	}

	return ""
}

// ownDispute returns the open dispute that by raised. It refuses every other participant.
func (s *State) ownDispute(by, who string) (Dispute, error) {
	at := s.disputeIndex(by)
	switch {
	case by == "" || by != who:
		return Dispute{}, decider.Refuse("decision/not-your-dispute")
	case at < 0:
		return Dispute{}, decider.Refuse("decision/not-contested")
	}

	return s.Disputes[at], nil
}

// foldDispute folds the events of disputes.
func (s *State) foldDispute(f decider.Fact) {
	at := f.Event.OccurredAt.AsTime()
	open := slices.Clone(s.Disputes) // copies of the state share the slice
	switch e := f.Event.Fact.(type) {
	case *eventv1.Event_MinutesContested:
		d := Dispute{By: e.MinutesContested.By, Text: f.Words("text", e.MinutesContested.Text).By(e.MinutesContested.By),
			Since: at, Seq: f.Seq,
			fromMinutes: f.Actor.GetCapacity() == eventv1.Capacity_CAPACITY_IMPORT}
		if b := e.MinutesContested.Ballot; b != nil {
			d.Claim = &Claim{Choice: b.Choice, Selection: b.Selection}
			if who := f.Actor.GetParticipant(); who != d.By {
				d.Claim.WrittenBy = who
			}
		}
		open = append(open, d)
	case *eventv1.Event_BallotClaimAnswered:
		if i := s.openClaimIndex(e.BallotClaimAnswered.ClaimedBy); i >= 0 {
			open[i].Claim = open[i].Claim.withAnswer(e.BallotClaimAnswered)
		}
	case *eventv1.Event_SettlementProposed:
		if i := s.disputeIndex(e.SettlementProposed.ContestedBy); i >= 0 {
			d := &open[i]
			d.archiveProposal()
			d.ProposedBy, d.Proposal, d.ProposedAt = e.SettlementProposed.By, f.Words("text", e.SettlementProposed.Text), at
			d.ProposedSeq = f.Seq
		}
	case *eventv1.Event_SettlementDeclined:
		if i := s.disputeIndex(e.SettlementDeclined.By); i >= 0 {
			open[i].Declined, open[i].Answer = true, f.Words("text", e.SettlementDeclined.Text).By(e.SettlementDeclined.By)
		}
	case *eventv1.Event_DisputeSettled:
		if i := s.disputeIndex(e.DisputeSettled.ContestedBy); i >= 0 {
			s.Settled = append(slices.Clone(s.Settled), open[i].withSettlement(e.DisputeSettled, f))
			open = slices.Delete(open, i, i+1)
		}
	}

	s.setDisputes(open)
}

// withSettlement returns the dispute as it ended. After a proposal, the final text is the reply to it.
func (d Dispute) withSettlement(e *eventv1.DisputeSettled, f decider.Fact) Dispute {
	d.At, d.End = f.Event.OccurredAt.AsTime(), e.End
	said := f.Words("text", e.Text)

	if d.Declined {
		d.archiveProposal() // the earlier reply does not refer to the final settlement
		if e.End != eventv1.DisputeEnd_DISPUTE_END_AGREED {
			d.ProposedBy, d.Proposal, d.ProposedAt, d.ProposedSeq = "", decider.Words{}, time.Time{}, 0
		}
	}

	switch e.End {
	case eventv1.DisputeEnd_DISPUTE_END_AGREED, eventv1.DisputeEnd_DISPUTE_END_LAPSED:
		d.SettledBy, d.How, d.Answer = d.ProposedBy, d.Proposal, said
	default:
		d.SettledBy, d.How = e.By, said
	}

	return d
}

// setDisputes sets the open disputes and copies the oldest one to the single-dispute fields.
func (s *State) setDisputes(open []Dispute) {
	s.Disputes, s.Disputed, s.DisputedSeq, s.DisputedBy, s.Dispute = nil, false, 0, "", decider.Words{}
	if len(open) > 0 {
		s.Disputes, s.Disputed, s.DisputedSeq, s.DisputedBy, s.Dispute = open, true, open[0].Seq, open[0].By, open[0].Text
	}
}
