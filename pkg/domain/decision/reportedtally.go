package decision

import (
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file checks and records totals that were counted outside Tavolo.

func reportTally(s *State, c *commandv1.ReportTally) (proto.Message, error) {
	isSecret := s.Charter.GetSecret()
	isImportWithoutBallots := s.isImported && len(s.Ballots) == 0
	switch {
	case s.Phase != Open:
		return nil, decider.Refuse("decision/not-open")
	case s.hasSecretBallotBox():
		return nil, decider.Refuse("decision/counted-here")
	case s.isOnSlips():
		return nil, decider.Refuse("decision/slips-missing")
	case len(s.Options) > 0 && !s.isImportedSecretVote():
		return nil, decider.Refuse("decision/options-need-ballots")
	case !isSecret && !isImportWithoutBallots:
		return nil, decider.Refuse("decision/ballots-are-open")
	case !isSecret && needsIndividualVotes(s.Charter.GetRule()):
		return nil, decider.Refuse("decision/totals-need-no-names")
	case s.ReportedTotals() != nil:
		return nil, decider.Refuse("decision/already-counted")
	}

	tally := &eventv1.TallyReported{Total: &eventv1.Tally{}}
	proto.Merge(tally, c.Tally)

	return tally, s.checkTally(tally)
}

func (s *State) isImportedSecretVote() bool { return s.isImported && s.Charter.GetSecret() }

// lacksTotalsBySide reports whether a secret vote has only overall totals, from which its rule gives no outcome.
func (s *State) lacksTotalsBySide() bool {
	reported := s.ReportedTotals()
	return s.Charter.GetSecret() && HasThresholdsBySide(s.Charter.GetRule()) &&
		tallyWeight(reported.GetTotal()) > 0 && len(reported.ByConstituency) == 0
}

// statesTieForLot reports whether minutes say that a secret vote with enough voters decided nothing. Under a rule with
// a lot, that was a tie.
func (s *State) statesTieForLot(stated eventv1.Outcome) bool {
	return stated == eventv1.Outcome_OUTCOME_NO_DECISION && s.Charter.GetRule().GetTie() == eventv1.Tie_TIE_LOT &&
		s.Charter.GetSecret() && s.ReportedTotals() != nil && s.Poll().quorate
}

// checkTally validates totals that were counted outside Tavolo. They must not exceed the voting weight of the people
// who took part, and each constituency that the rule counts separately needs a subtotal. The minutes of a
// secret vote may state its outcome instead, as an export does.
func (s *State) checkTally(tally *eventv1.TallyReported) error {
	totalWeight, weightByConstituency := uint64(0), map[string]uint64{}
	seen := map[string]bool{}
	for _, id := range tally.TookPart {
		const inPerson = false
		if err := s.checkMayVote(id, inPerson); err != nil {
			return err
		}
		if seen[id] {
			return decider.Refuse("decision/elector-twice", "participant", id)
		}
		seen[id] = true
		elector := s.electorByID(id)
		totalWeight += elector.Weight
		weightByConstituency[CountedSide(elector)] += elector.Weight
	}

	if len(tally.TookPart) == 0 && tallyWeight(tally.Total) > 0 { // imported minutes may not list who voted
		totalWeight, weightByConstituency = s.Poll().presentWeight()
	}

	if !fitsWeight(tally.Total, totalWeight) {
		return decider.Refuse("decision/more-ballots-than-voters")
	}
	for code, subtotal := range tally.ByConstituency {
		if !fitsWeight(subtotal, weightByConstituency[code]) {
			return decider.Refuse("decision/more-ballots-than-voters", "constituency", code)
		}
	}

	if s.isImportedSecretVote() && len(tally.ByConstituency) == 0 {
		return nil
	}

	poll := s.Poll()
	for _, threshold := range poll.thresholds {
		for _, code := range poll.subtotalCodes(threshold) {
			if tally.ByConstituency[code] == nil && weightByConstituency[code] > 0 {
				return decider.Refuse("decision/tally-of-constituency-missing", "constituency", code)
			}
		}
	}

	if !subtotalsMatchTotal(tally, weightByConstituency) {
		return decider.Refuse("decision/tally-parts-differ")
	}

	return nil
}

// subtotalsMatchTotal requires an exact sum only if every constituency that voted has a subtotal. Otherwise the
// subtotals must not exceed the total.
func subtotalsMatchTotal(t *eventv1.TallyReported, weightByConstituency map[string]uint64) bool {
	if len(t.ByConstituency) == 0 {
		return true
	}

	hasAllSubtotals := true
	for code := range weightByConstituency {
		hasAllSubtotals = hasAllSubtotals && t.ByConstituency[code] != nil
	}

	sum := Tally{}
	for _, subtotal := range t.ByConstituency {
		sum.For += subtotal.For
		sum.Against += subtotal.Against
		sum.Abstain += subtotal.Abstain
	}

	total := Tally{For: t.Total.For, Against: t.Total.Against, Abstain: t.Total.Abstain}
	if hasAllSubtotals {
		return sum == total
	}

	return sum.For <= total.For && sum.Against <= total.Against && sum.Abstain <= total.Abstain
}

func fitsWeight(t *eventv1.Tally, weight uint64) bool {
	return t.For <= weight && t.Against <= weight-t.For && t.Abstain <= weight-t.For-t.Against
}
