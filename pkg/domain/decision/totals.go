package decision

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles votes from imported minutes that give only the number of voters and the totals, without names or
// individual ballots.

// MaxUnnamed is the maximum number of people whom imported minutes may count without naming them, in one vote or one
// meeting. The largest known assemblies have a few thousand.
const MaxUnnamed = 10_000

// unnamedPrefix starts the placeholder ids of voters whom imported minutes do not name. No real participant id starts
// with it, and the placeholder ids are never stored.
const unnamedPrefix = "~"

// Unnamed returns placeholder electors for anonymous voters. Imported minutes may say "5 service users voted" without
// giving names. peopleByConstituency holds such numbers, and must have passed CheckUnnamed.
func Unnamed(peopleByConstituency map[string]uint32) []*eventv1.Elector {
	var electors []*eventv1.Elector
	for _, code := range slices.Sorted(maps.Keys(peopleByConstituency)) {
		for n := range peopleByConstituency[code] {
			placeholderID := unnamedPrefix + code + unnamedPrefix + strconv.Itoa(int(n)) // for example "~user~0"
			electors = append(electors, &eventv1.Elector{
				Participant: placeholderID, Constituency: code,
				Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: 1, Present: true,
			})
		}
	}

	return electors
}

// IsUnnamed reports whether an id is the placeholder for a voter whom imported minutes do not name.
func IsUnnamed(participant string) bool { return strings.HasPrefix(participant, unnamedPrefix) }

// CheckUnnamed returns an error if the numbers of unnamed people in count add up to more than MaxUnnamed.
func CheckUnnamed(count map[string]uint32) error {
	total := uint64(0)
	for _, n := range count {
		total += uint64(n)
	}

	if total > MaxUnnamed {
		return decider.Refuse("decision/too-many-unnamed",
			"found", strconv.FormatUint(total, 10), "most", strconv.Itoa(MaxUnnamed))
	}

	return nil
}

// Unnamed returns, by constituency code, the number of voters whom imported minutes count but do not name.
func (s *State) Unnamed() map[string]uint32 {
	var peopleByConstituency map[string]uint32
	for _, e := range s.unnamedElectors {
		if peopleByConstituency == nil {
			peopleByConstituency = map[string]uint32{}
		}
		peopleByConstituency[e.Constituency]++
	}

	return peopleByConstituency
}

// withUnnamedVoters adds a placeholder for each voter whom imported minutes count but do not name.
func (s *State) withUnnamedVoters(named []*eventv1.Elector) []*eventv1.Elector {
	if len(s.unnamedElectors) == 0 {
		return named
	}
	return slices.Concat(named, s.unnamedElectors)
}

// OnlyTotals reports whether only the totals or the outcome of the vote are known, and not who took part.
func (s *State) OnlyTotals() bool {
	if secretResult := s.SecretResult(); secretResult != nil {
		return countedBallots(secretResult) > 0 && len(secretResult.TookPart) == 0
	}

	reportedTotals := s.ReportedTotals()
	switch {
	case len(s.Ballots) > 0, len(reportedTotals.GetTookPart()) > 0, s.hasDeclaredConsensus(),
		WithoutVote(s.Charter.GetRule()):
		return false
	case reportedTotals != nil:
		return tallyWeight(reportedTotals.Total) > 0
	}

	return s.StatedOutcome != eventv1.Outcome_OUTCOME_UNSPECIFIED
}

// MustHaveVoted returns a lower bound on the voting weight that a subset of the voters cast, in a vote where only the
// totals are known. For example, if 8 of the 10 people present voted, a subset of 5 cast at least 3 votes. voters holds
// the subset's indexes in p.Voters.
func (s *State) MustHaveVoted(p *Poll, voters []int) uint64 {
	reportedTotals := s.ReportedTotals()
	if reportedTotals == nil {
		return 0
	}

	var subsetWeight uint64
	subsetByConstituency := map[string]uint64{}
	for _, i := range voters {
		if v := p.Voters[i]; v.Here {
			subsetWeight += v.Weight
			subsetByConstituency[v.CountsFor] += v.Weight
		}
	}

	totalPresent, presentByConstituency := p.presentWeight()
	minCastOverall := minVotedWeight(subsetWeight, totalPresent, tallyWeight(reportedTotals.Total))
	var minCastPerGroup uint64
	for code, tally := range reportedTotals.ByConstituency {
		minCastPerGroup += minVotedWeight(subsetByConstituency[code], presentByConstituency[code], tallyWeight(tally))
	}

	return max(minCastOverall, minCastPerGroup)
}

func (p *Poll) presentWeight() (total uint64, byConstituency map[string]uint64) {
	byConstituency = map[string]uint64{}
	for _, v := range p.Voters {
		if v.Here {
			total += v.Weight
			byConstituency[v.CountsFor] += v.Weight
		}
	}
	return total, byConstituency
}

// minVotedWeight returns a lower bound on the voting weight that a subset of the voters cast. It assumes the worst
// case, in which the non-voters all belong to the subset. totalWeight and castWeight refer to all voters.
func minVotedWeight(subsetWeight, totalWeight, castWeight uint64) uint64 {
	uncastWeight := totalWeight - min(castWeight, totalWeight)
	return subsetWeight - min(subsetWeight, uncastWeight)
}

func tallyWeight(t *eventv1.Tally) uint64 { return t.GetFor() + t.GetAgainst() + t.GetAbstain() }

// withUnknownAbstentions marks the abstentions of a tally as unknown if the vote's reported totals omitted them.
// Otherwise it returns the tally unchanged.
func (s *State) withUnknownAbstentions(tally *eventv1.Tally) *eventv1.Tally {
	if tally == nil || !s.ReportedTotals().GetTotal().GetAbstainUnknown() {
		return tally
	}
	return &eventv1.Tally{For: tally.For, Against: tally.Against, AbstainUnknown: true}
}
