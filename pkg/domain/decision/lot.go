package decision

import (
	"bytes"
	"slices"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/options"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A lot decides between tied options, or between yes and no, if the charter says so (docs/rules/choices.md).
//
//	WriteCharter (sealed seed, hash) ──► OpenVoting (hash frozen) ──► CloseVoting (tie) ──► DrawLot (seed is revealed)
//
// After the vote the clerk requests the seed (services/clerk). Imported minutes state the result of a lot, drawn by
// hand or with a seed.

// Lot is the seed of a lot and its result.
type Lot struct {
	// Seed stays sealed until the draw; Hash is published before the vote.
	Seed decider.Words
	Hash []byte
	// Shown is the revealed seed, empty if the lot was drawn by hand. Among are the tied options. Seq is the commit
	// of the draw, 0 before it.
	Shown string
	Among []string
	Seq   uint64
}

// yesAndNo are the options of a lot that decides a tie between yes and no.
var yesAndNo = []string{"for", "against"}

// AwaitsLot reports whether a lot still has to decide a tie.
func (s *State) AwaitsLot() bool {
	return s.Phase == Closed && (len(s.Tied) > 0 || len(s.Options) == 0) &&
		s.OutcomeReason == eventv1.OutcomeReason_OUTCOME_REASON_TIE_DEFERRED &&
		s.Charter.GetRule().GetTie() == eventv1.Tie_TIE_LOT
}

// drawLot gives the remaining places to the options drawn, or decides between yes and no. It does nothing if no lot is
// due, because several clerks may run.
func drawLot(s *State, c *commandv1.DrawLot, at *timestamppb.Timestamp) ([]*eventv1.Event, error) {
	if !s.AwaitsLot() {
		return nil, nil
	}

	if len(s.Options) == 0 {
		drawn, err := s.drawWinners(c, yesAndNo, 1)
		if err != nil {
			return nil, err
		}
		return s.closeByLot(&eventv1.LotDrawn{Seed: c.Seed, Winners: drawn}, at), nil
	}

	count := s.Chosen()
	freePlaces := max(1, int(s.Charter.Rule.Places)) - len(count.Winners)
	drawn, err := s.drawWinners(c, s.Tied, freePlaces)
	if err != nil {
		return nil, err
	}

	lot := &eventv1.LotDrawn{Seed: c.Seed, Winners: append(s.Names(count.Winners), drawn...)}
	return append(decider.Events(at, lot), s.dueWhenAdopted(at)...), nil
}

// drawWinners returns the tied options that win the places. Only imported minutes may state options drawn by hand.
func (s *State) drawWinners(c *commandv1.DrawLot, tied []string, places int) ([]string, error) {
	places = min(places, len(tied))
	byHand := s.fromMinutes && len(c.Drawn) > 0
	notTied := func(id string) bool { return !slices.Contains(tied, id) }
	switch {
	case byHand && (len(c.Drawn) != places || slices.ContainsFunc(c.Drawn, notTied)):
		return nil, decider.Refuse("decision/lot-among-others")
	case byHand:
		return slices.Clone(c.Drawn), nil
	case c.Seed == "", !s.fromMinutes && !bytes.Equal(options.SeedHash(c.Seed), s.Lot.Hash):
		return nil, decider.Refuse("decision/lot-seed")
	}

	return options.Drawn(c.Seed, tied)[:places], nil
}

// closeByLot returns the close of a yes/no vote again, with the outcome that the lot decided. Programs that know
// LotDrawn only as an adoption understand this event, and the last close counts.
func (s *State) closeByLot(lot *eventv1.LotDrawn, at *timestamppb.Timestamp) []*eventv1.Event {
	closed := &eventv1.VotingClosed{
		Outcome: eventv1.Outcome_OUTCOME_REJECTED, Reason: eventv1.OutcomeReason_OUTCOME_REASON_TIE_LOT,
		Tally: s.Tally, Stated: s.StatedOutcome, Box: s.Opened, Lot: lot,
	}

	var due []*eventv1.Event
	if lot.Winners[0] == yesAndNo[0] {
		closed.Outcome = eventv1.Outcome_OUTCOME_ADOPTED
		due = s.dueWhenAdopted(at)
	}

	return append(decider.Events(timestamppb.New(s.ClosedAt), closed), due...)
}

// foldClosedByLot folds a VotingClosed with a lot. The time and the commit of the first close stay.
func (s *State) foldClosedByLot(e *eventv1.VotingClosed, seq uint64) {
	s.Lot.Shown, s.Lot.Among, s.Lot.Seq = e.Lot.Seed, yesAndNo, seq
	s.Outcome, s.OutcomeReason = e.Outcome, e.Reason
	if s.secretClose != nil { // corrections must also preserve the result of the lot
		s.secretClose = e
	}
}

// dueWhenAdopted returns the event that sets the implementation due date of an adopted decision, if its charter has
// one.
func (s *State) dueWhenAdopted(at *timestamppb.Timestamp) []*eventv1.Event {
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
	if s.secretClose != nil { // corrections must also preserve the result of the lot
		s.secretClose = proto.CloneOf(s.secretClose)
		s.secretClose.Outcome, s.secretClose.Winners = s.Outcome, s.Winners
	}
}
