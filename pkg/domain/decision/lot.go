package decision

import (
	"bytes"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/multichoice"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file breaks ties by lot (a random draw), if the charter provides for it (docs/rules/choices.md). The tie can be
// between options, or between yes and no.
//
//	WriteCharter (sealed seed, hash) ──► OpenVoting (hash frozen) ──► CloseVoting (tie) ──► DrawLot (seed is revealed)
//
// After a tie, the clerk service has the seed decrypted and sends DrawLot. Imported minutes give either the seed or
// the result of a draw by hand.

// Lot describes the random draw that breaks a tie.
type Lot struct {
	// Seed is the random seed. It stays encrypted until the draw.
	Seed decider.Words
	// Hash is the hash of the random seed for the tie-breaking draw. Publishing it before the vote fixes the seed.
	Hash []byte
	// Shown is the random seed in plain text, revealed when the tie is broken. It is empty if the draw was done by
	// hand.
	Shown string
	// Among lists the candidates of the tie-breaking draw: the ids of the tied options, or "for" and "against".
	Among []string
	// Seq is the log sequence of the draw, or 0 before it.
	Seq uint64
}

// yesAndNo lists the two candidates of a random draw that breaks a tie in a yes/no vote.
var yesAndNo = []string{"for", "against"}

// AwaitsLot reports whether the vote closed with a tie that must still be broken by a random draw.
func (s *State) AwaitsLot() bool {
	closedInTie := s.Phase == Closed && s.OutcomeReason == eventv1.OutcomeReason_OUTCOME_REASON_TIE_DEFERRED
	hasCandidates := len(s.Tied) > 0 || len(s.Options) == 0
	return closedInTie && hasCandidates && s.Charter.GetRule().GetTie() == eventv1.Tie_TIE_LOT
}

func (s *State) wasDecidedByDraw() bool { return s.Lot.Seq > 0 }

// drawLot returns no events if no draw is pending, because several instances of the timer service may send the
// command.
func drawLot(s *State, c *commandv1.DrawLot, at *timestamppb.Timestamp) ([]*eventv1.Event, error) {
	if !s.AwaitsLot() {
		return nil, nil
	}

	if len(s.Options) == 0 {
		const winnersToDraw = 1
		drawnWinners, err := s.drawWinners(c, yesAndNo, winnersToDraw)
		if err != nil {
			return nil, err
		}
		return s.closeByDraw(&eventv1.LotDrawn{Seed: c.Seed, Winners: drawnWinners}, at), nil
	}

	outrightWinners := s.OptionIDsAt(s.OptionResult().Winners)
	winnersNeeded := max(1, int(s.Charter.Rule.Places))
	drawnWinners, err := s.drawWinners(c, s.Tied, winnersNeeded-len(outrightWinners))
	if err != nil {
		return nil, err
	}

	lot := &eventv1.LotDrawn{Seed: c.Seed, Winners: append(outrightWinners, drawnWinners...)}
	return append(decider.Events(at, lot), s.implementationDueEvents(at)...), nil
}

// drawWinners requires, in a live vote, the seed whose hash was published before the vote. Imported minutes may
// instead list options that were drawn by hand.
func (s *State) drawWinners(c *commandv1.DrawLot, tied []string, winnerCount int) ([]string, error) {
	winnerCount = min(winnerCount, len(tied))
	if drawnByHand := s.isImported && len(c.Drawn) > 0; drawnByHand {
		notTied := func(id string) bool { return !slices.Contains(tied, id) }
		hasDuplicates := len(slices.Compact(slices.Sorted(slices.Values(c.Drawn)))) < len(c.Drawn)
		if len(c.Drawn) != winnerCount || hasDuplicates || slices.ContainsFunc(c.Drawn, notTied) {
			return nil, decider.Refuse("decision/lot-among-others")
		}
		return slices.Clone(c.Drawn), nil
	}

	isSeedTrusted := s.isImported || bytes.Equal(multichoice.SeedHash(c.Seed), s.Lot.Hash)
	if c.Seed == "" || !isSeedTrusted {
		return nil, decider.Refuse("decision/lot-seed")
	}

	return multichoice.LotOrder(c.Seed, tied)[:winnerCount], nil
}

// closeByDraw returns the events for a tied yes/no vote that a random draw ("lot") has decided. It records the outcome
// as a second VotingClosed event, which overrides the first. It emits no LotDrawn event, because earlier versions of
// Tavolo read every such event as an adoption.
func (s *State) closeByDraw(lot *eventv1.LotDrawn, at *timestamppb.Timestamp) []*eventv1.Event {
	votingClosed := &eventv1.VotingClosed{
		Outcome: eventv1.Outcome_OUTCOME_REJECTED, Reason: eventv1.OutcomeReason_OUTCOME_REASON_TIE_LOT,
		Lot:   lot,
		Tally: s.Tally, Stated: s.StatedOutcome, Box: s.SecretResult(),
	}

	var dueDateEvents []*eventv1.Event
	if lot.Winners[0] == yesAndNo[0] {
		votingClosed.Outcome = eventv1.Outcome_OUTCOME_ADOPTED
		dueDateEvents = s.implementationDueEvents(at)
	}

	originalCloseTime := timestamppb.New(s.ClosedAt)
	return append(decider.Events(originalCloseTime, votingClosed), dueDateEvents...)
}

// foldYesNoTieBreak stores the outcome of the random draw (Lot) that broke a tie in a yes/no vote. The draw is recorded
// as a second VotingClosed event. ClosedAt and ClosedSeq keep the values of the first one.
func (s *State) foldYesNoTieBreak(e *eventv1.VotingClosed, seq uint64) {
	s.Lot.Shown, s.Lot.Among, s.Lot.Seq = e.Lot.Seed, yesAndNo, seq
	s.Outcome, s.OutcomeReason = e.Outcome, e.Reason
	if s.secretClosingEvent != nil { // update the saved result of a secret vote, which later corrections must match
		s.secretClosingEvent = e
	}
}

func (s *State) implementationDueEvents(at *timestamppb.Timestamp) []*eventv1.Event {
	if s.Charter.GetDue() == "" {
		return nil
	}
	return decider.Events(at, &eventv1.ActRecorded{
		Kind: eventv1.ActKind_ACT_KIND_IMPLEMENTATION_DUE, Owner: s.Charter.Implementer, Due: s.Charter.Due,
	})
}

func (s *State) foldLot(e *eventv1.LotDrawn, seq uint64) {
	s.Lot.Shown, s.Lot.Among, s.Lot.Seq = e.Seed, s.Tied, seq
	s.Outcome, s.OutcomeReason = eventv1.Outcome_OUTCOME_ADOPTED, eventv1.OutcomeReason_OUTCOME_REASON_TIE_LOT
	s.Winners, s.Tied = e.Winners, nil
	if s.secretClosingEvent != nil { // update the saved result of a secret vote, which later corrections must match
		s.secretClosingEvent = proto.CloneOf(s.secretClosingEvent)
		s.secretClosingEvent.Outcome, s.secretClosingEvent.Winners = s.Outcome, s.Winners
	}
}
