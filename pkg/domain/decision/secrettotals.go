package decision

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/domain/multichoice"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file decides how much readers get of a secret vote's count (docs/rules/secret.md, "What is published after the
// close"). The count applies the rule before it records anything. The fold applies it again, because earlier versions
// and minutes files recorded more.

// lead describes the most frequent choice or option of a secret vote.
type lead struct {
	support, ballots int
	isOutcome        bool
	// isStoppedBySide is true if a side kept a majority from deciding. The totals could then show that side to have cast
	// every no, and so the other side's votes.
	isStoppedBySide bool
}

func (l lead) telling() eventv1.Telling {
	switch {
	case l.ballots < FewestInSecret, l.isStoppedBySide:
		return eventv1.Telling_TELLING_OUTCOME
	case !disclosure.AlmostAll(l.support, l.ballots):
		return eventv1.Telling_TELLING_TOTALS
	case l.isOutcome:
		return eventv1.Telling_TELLING_LARGE_MAJORITY
	}
	return eventv1.Telling_TELLING_OUTCOME
}

// Telling says how much of a closed secret vote's count is published. It is unspecified for any other decision, and if
// minutes report no numbers.
func (s *State) Telling() eventv1.Telling {
	if secretResult := s.SecretResult(); secretResult != nil {
		return secretResult.Disclosure()
	}

	reported := s.ReportedTotals()
	hasNumbers := tallyWeight(reported.GetTotal()) > 0 || len(reported.GetOptions()) > 0
	if !s.Charter.GetSecret() || s.Phase != Closed || !hasNumbers {
		return eventv1.Telling_TELLING_UNSPECIFIED
	}

	// Reported totals are weights, and the one voter who differs may be the heaviest.
	var heaviest, present, tookPart int
	for _, voter := range s.Poll().Voters {
		weight := int(voter.Weight)
		heaviest = max(heaviest, weight)
		if voter.Here {
			present += weight
		}
		if slices.Contains(reported.TookPart, voter.Participant) {
			tookPart += weight
		}
	}
	if tookPart == 0 {
		tookPart = present
	}

	first := s.leadInTotals(reported.Total, reported.Options, tookPart)
	first.support += max(heaviest-1, 0)
	return first.telling()
}

// TotalsPublished is false only for a secret vote whose totals would reveal individual votes.
func (s *State) TotalsPublished() bool {
	telling := s.Telling()
	return telling == eventv1.Telling_TELLING_UNSPECIFIED || telling == eventv1.Telling_TELLING_TOTALS
}

// HasThresholdsBySide reports whether a rule needs the totals of single sides for its outcome.
func HasThresholdsBySide(rule *eventv1.Rule) bool { return len(rule.GetConstituencies()) > 0 }

// withholdSecretCount takes the state that has just folded the close.
func (s *State) withholdSecretCount() {
	if !s.TotalsPublished() {
		s.Tally = nil
	}

	// That a side was tied is a total by side. A tie that leaves the question open must be told all the same.
	isRejectedByTie := s.OutcomeReason == eventv1.OutcomeReason_OUTCOME_REASON_TIE_STATUS_QUO
	if isRejectedByTie && s.Charter.GetSecret() && HasThresholdsBySide(s.Charter.GetRule()) {
		s.OutcomeReason = eventv1.OutcomeReason_OUTCOME_REASON_UNSPECIFIED
	}
}

// publishedClose returns a copy of the event that closed a ballot box, with only what may be published.
func (s *State) publishedClose(stored *eventv1.VotingClosed) *eventv1.VotingClosed {
	closed := proto.CloneOf(stored)
	box := closed.Box
	box.ByConstituency = nil

	if box.Disclosure() == eventv1.Telling_TELLING_TOTALS {
		box.Telling = s.leadInTotals(closed.Tally, box.Options, len(box.TookPart)).telling()
	}
	if box.Disclosure() != eventv1.Telling_TELLING_TOTALS {
		closed.Tally, box.Options = nil, nil
	}

	return closed
}

// leadInTotals takes a closed vote. ballots is needed only for a choice among options.
func (s *State) leadInTotals(tally *eventv1.Tally, figures []*eventv1.OptionFigure, ballots int) lead {
	if len(s.Options) == 0 {
		return s.leadOfChoices(tally, s.Outcome)
	}

	rule, fewestSupporters := OptionsRule(s.Charter.GetRule(), len(s.Options)), map[string]int{}
	for _, figure := range figures {
		switch votes := int(figure.Votes); {
		case rule.Method == multichoice.Ranked && rule.Places <= 1 && !rule.RunOff:
			// Schulze's figure counts the options that were beaten, and no ballots.
		case rule.Method == multichoice.Dots && figure.Option != NoneOfThese:
			perVoter := max(1, cmp.Or(rule.DotsOnOne, rule.Dots))
			fewestSupporters[figure.Option] = (votes + perVoter - 1) / perVoter
		default:
			fewestSupporters[figure.Option] = votes
		}
	}

	return s.leadOfOptions(fewestSupporters, ballots, s.Outcome, s.Winners)
}

// leadInBallots counts only the first preferences of a ranked vote.
func (s *State) leadInBallots(ballots []*commandv1.DrawnBallot, result Result) lead {
	if len(s.Options) == 0 {
		return s.leadOfChoices(result.Tally.message(), result.Outcome)
	}

	isRanked, supporters := s.Charter.GetRule().GetMethod() == eventv1.Method_METHOD_RANKED, map[string]int{}
	for _, ballot := range ballots {
		for _, mark := range ballot.Selection.GetMarks() {
			if !isRanked || mark.Number == 1 {
				supporters[mark.Option]++
			}
		}
	}

	return s.leadOfOptions(supporters, len(ballots), result.Outcome, result.Among.Winners)
}

func (s *State) leadOfChoices(tally *eventv1.Tally, outcome eventv1.Outcome) lead {
	inFavour, against, abstain := tally.GetFor(), tally.GetAgainst(), tally.GetAbstain()
	return lead{
		support: int(max(inFavour, against, abstain)), ballots: int(tallyWeight(tally)),
		isOutcome: outcome == eventv1.Outcome_OUTCOME_ADOPTED && inFavour > against+abstain ||
			outcome == eventv1.Outcome_OUTCOME_REJECTED && against > inFavour+abstain,
		isStoppedBySide: HasThresholdsBySide(s.Charter.GetRule()) && outcome != eventv1.Outcome_OUTCOME_ADOPTED && inFavour > against,
	}
}

func (s *State) leadOfOptions(supporters map[string]int, ballots int, outcome eventv1.Outcome, winners []string) lead {
	first := lead{ballots: ballots}
	for _, id := range append(s.OptionIDs(), NoneOfThese) {
		if supporters[id] <= first.support {
			continue
		}

		first.support = supporters[id]
		first.isOutcome = outcome == eventv1.Outcome_OUTCOME_ADOPTED && slices.Contains(winners, id) ||
			outcome == eventv1.Outcome_OUTCOME_REJECTED && id == NoneOfThese
	}

	return first
}
