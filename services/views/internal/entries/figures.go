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

// figures holds the counts of a vote, and records which of them may be published. The zero value publishes nothing.
type figures struct {
	published      *feedv1.Figures // the figures that may be published, or nil
	publishedSizes map[string]int  // the numbers of voters that may be published, by constituency
	// votersByConstituency has the number of voters in every constituency, including numbers that must stay hidden.
	votersByConstituency map[string]int
	employedUsers        int // service users who vote and are employed by the department
	threshold            int // the number of people below which a count is hidden
}

// countFigures counts the voters and ballots of a vote. It withholds every figure that would reveal something about
// fewer people than the disclosure threshold.
func countFigures(vote *decision.State) *figures {
	thresholds := vote.SmallCells // the numbers of people below which counts are hidden
	f := &figures{threshold: thresholds.Current(), votersByConstituency: map[string]int{}}
	isSimpleMajority := disclosure.IsSimpleMajority(vote.Charter.GetRule())
	counts := disclosure.Vote{Voters: f.votersByConstituency, SimpleMajority: isSimpleMajority}
	for _, voter := range vote.Poll().Voters {
		f.votersByConstituency[voter.Constituency]++
		counts.Weighted = counts.Weighted || voter.Weight != 1
		if voter.Constituency == role.User && vote.ElectorOf(voter.Participant).GetEmployedByDepartment() {
			f.employedUsers++
		}
	}
	counts.All, counts.Parts = tallies(vote) // Parts are the tallies by constituency

	publishable := counts.FiguresUnder(thresholds)
	if len(vote.Options) > 0 { // the tallies of a vote among several options are never published
		publishable.Tally, publishable.Parts = nil, nil
	}

	f.publishedSizes = publishable.Sizes
	nothingToPublish := publishable.Voters == nil && len(publishable.Sizes) == 0 && publishable.Tally == nil
	if nothingToPublish {
		return f
	}

	f.published = &feedv1.Figures{
		VotersByConstituency: present.Counts(publishable.Sizes), TallyByConstituency: map[string]*eventv1.Tally{},
	}
	if publishable.Voters != nil {
		f.published.Voters = proto.Uint32(uint32(*publishable.Voters))
	}
	if publishable.Tally != nil {
		f.published.Tally = tallyMessage(*publishable.Tally)
		f.published.Tally.AbstainUnknown = vote.Tally.GetAbstainUnknown()
	}
	for code, tally := range publishable.Parts {
		f.published.TallyByConstituency[code] = tallyMessage(tally)
	}

	return f
}

func tallyMessage(t disclosure.Tally) *eventv1.Tally {
	return &eventv1.Tally{For: uint64(t.For), Against: uint64(t.Against), Abstain: uint64(t.Abstain)}
}

func tallyFromMessage(t *eventv1.Tally) disclosure.Tally {
	return disclosure.Tally{For: int(t.GetFor()), Against: int(t.GetAgainst()), Abstain: int(t.GetAbstain())}
}

// tallies counts the ballots of a vote, in total and by constituency (stakeholder group). It ignores weights. A secret
// vote has only recorded totals; if the total of any constituency is missing, byConstituency is nil.
func tallies(vote *decision.State) (total disclosure.Tally, byConstituency map[string]disclosure.Tally) {
	byConstituency = map[string]disclosure.Tally{}
	if secret := vote.Secret; secret != nil {
		for _, voter := range vote.Poll().Voters {
			recorded := secret.ByConstituency[voter.Constituency]
			if recorded == nil {
				return tallyFromMessage(secret.Total), nil
			}
			byConstituency[voter.Constituency] = tallyFromMessage(recorded)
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
func (f *figures) publishablePower(party *role.Party, power *big.Rat) string {
	if f.publishedSizes == nil { // no counts are published at all
		return ""
	}

	// The strict definition of service users excludes those employed by the department, so this group's power would
	// reveal how many are employed.
	hasFewEmployedUsers := f.employedUsers > 0 && f.employedUsers < f.threshold
	if role.IsStrictUsers(party.Who) && hasFewEmployedUsers {
		return ""
	}

	hasHiddenSize := func(code string) bool {
		_, published := f.publishedSizes[code]
		return !published && f.votersByConstituency[code] > 0
	}
	if constituencies := party.Sits; slices.ContainsFunc(constituencies, hasHiddenSize) {
		return ""
	}

	return present.Fraction(power)
}
