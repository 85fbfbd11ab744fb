package entries

import (
	"math/big"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/views/internal/present"
)

// voteCounts holds the numbers of voters and ballots in a vote, and says which numbers may be published without
// exposing a person. The zero value publishes nothing.
type voteCounts struct {
	published         *feedv1.Figures // the figures that may be published, or nil
	publicVoterCounts map[string]int  // the numbers of voters that may be published, by constituency
	// votersByConstituency has the number of voters in every constituency, including numbers that must stay hidden.
	votersByConstituency map[string]int
	employedUsers        int
	threshold            int
}

// countPublishable withholds every count that would reveal something about fewer people than the privacy threshold.
func countPublishable(vote *decision.State) *voteCounts {
	thresholds := vote.SmallCells
	counts := &voteCounts{threshold: thresholds.Current(), votersByConstituency: map[string]int{}}
	isSimpleMajority := disclosure.IsSimpleMajority(vote.Charter.GetRule())
	exactCounts := disclosure.Vote{Voters: counts.votersByConstituency, SimpleMajority: isSimpleMajority}
	for _, voter := range vote.Poll().Voters {
		counts.votersByConstituency[voter.Constituency]++
		exactCounts.Weighted = exactCounts.Weighted || voter.Weight != 1
		if voter.Constituency == role.User && vote.ElectorOf(voter.Participant).GetEmployedByDepartment() {
			counts.employedUsers++
		}
	}
	exactCounts.All, exactCounts.Parts = tallies(vote)

	publishable := exactCounts.FiguresWithoutSides(thresholds)
	if vote.ReleasesFiguresBySide() {
		publishable = exactCounts.FiguresUnder(thresholds)
	}
	// The tallies of a vote among several options are never published.
	if len(vote.Options) > 0 || vote.CorrectedTotals == eventv1.CorrectedTotals_CORRECTED_TOTALS_WITHHELD {
		publishable.Tally, publishable.Parts = nil, nil
	}

	counts.publicVoterCounts = publishable.Sizes
	if publishable.Voters == nil && len(publishable.Sizes) == 0 && publishable.Tally == nil {
		return counts
	}

	counts.published = &feedv1.Figures{
		VotersByConstituency: present.Counts(publishable.Sizes), TallyByConstituency: map[string]*eventv1.Tally{},
	}
	if publishable.Voters != nil {
		counts.published.Voters = proto.Uint32(uint32(*publishable.Voters))
	}
	if publishable.Tally != nil {
		counts.published.Tally = tallyMessage(*publishable.Tally)
		counts.published.Tally.AbstainUnknown = vote.Tally.GetAbstainUnknown()
	}
	for code, tally := range publishable.Parts {
		counts.published.TallyByConstituency[code] = tallyMessage(tally)
	}

	return counts
}

func tallyMessage(t disclosure.Tally) *eventv1.Tally {
	return &eventv1.Tally{For: uint64(t.For), Against: uint64(t.Against), Abstain: uint64(t.Abstain)}
}

func tallyFromMessage(t *eventv1.Tally) disclosure.Tally {
	return disclosure.Tally{For: int(t.GetFor()), Against: int(t.GetAgainst()), Abstain: int(t.GetAbstain())}
}

// tallies ignores weights. A secret vote has only recorded totals; if the total of any constituency is missing,
// byConstituency is nil.
func tallies(vote *decision.State) (total disclosure.Tally, byConstituency map[string]disclosure.Tally) {
	byConstituency = map[string]disclosure.Tally{}
	if secret := vote.ReportedTotals(); secret != nil {
		for _, voter := range vote.Poll().Voters {
			constituencyTally := secret.ByConstituency[voter.Constituency]
			if constituencyTally == nil {
				return tallyFromMessage(secret.Total), nil
			}
			byConstituency[voter.Constituency] = tallyFromMessage(constituencyTally)
		}
		return tallyFromMessage(secret.Total), byConstituency
	}

	for _, voter := range vote.Poll().Voters {
		choice := vote.Choice(voter.Participant)
		total = addChoice(total, choice)
		byConstituency[voter.Constituency] = addChoice(byConstituency[voter.Constituency], choice)
	}

	return total, byConstituency
}

func addChoice(tally disclosure.Tally, choice eventv1.Choice) disclosure.Tally {
	switch choice {
	case eventv1.Choice_CHOICE_FOR:
		tally.For++
	case eventv1.Choice_CHOICE_AGAINST:
		tally.Against++
	case eventv1.Choice_CHOICE_ABSTAIN:
		tally.Abstain++
	}

	return tally
}

// publishablePower formats a stakeholder group's voting power. It returns "" if the power would reveal a hidden count,
// because anyone who knows the voting rule can derive the group's size from its power.
func (c *voteCounts) publishablePower(party *role.Party, power *big.Rat) string {
	if c.publicVoterCounts == nil {
		return ""
	}

	// The group "users:strict" is all service users minus the department's employees. Its voting power would therefore
	// reveal the number of employees, which must stay hidden if it is small.
	if role.IsStrictUsers(party.Who) && c.employedUsers > 0 && c.employedUsers < c.threshold {
		return ""
	}

	hasHiddenSize := func(code string) bool {
		_, published := c.publicVoterCounts[code]
		return !published && c.votersByConstituency[code] > 0
	}
	if constituencies := party.Constituencies(); slices.ContainsFunc(constituencies, hasHiddenSize) {
		return ""
	}

	return present.Fraction(power)
}
