package evidence

import "slices"

// BlindSpotCode names something that a record cannot tell (docs/rules/earlier-figures.md, "What the record cannot tell").
type BlindSpotCode string

// The codes must not change, because clients translate them.
const (
	TooFewDecisions  BlindSpotCode = "few_decisions"
	UncoveredMonths  BlindSpotCode = "months"
	UnknownProposers BlindSpotCode = "proposers"
	TooFewItems      BlindSpotCode = "few_items"
	UnknownAuthors   BlindSpotCode = "options"
	UnknownEffect    BlindSpotCode = "effect"
	UnseenEffect     BlindSpotCode = "unseen"
	UnknownBallots   BlindSpotCode = "secret_votes"
	WithheldBallots  BlindSpotCode = "ballots"
	// WithheldSides is added by whatever redacts the cautions for a reader.
	WithheldSides BlindSpotCode = "sides"
)

// BlindSpotCodes lists all blind spots in display order.
var BlindSpotCodes = []BlindSpotCode{
	TooFewDecisions, UncoveredMonths, UnknownProposers, TooFewItems, UnknownAuthors, UnknownEffect, UnseenEffect,
	UnknownBallots, WithheldBallots, WithheldSides,
}

// BlindSpot is a reason why the lack of a caution says nothing.
type BlindSpot struct {
	Code BlindSpotCode
	// Share is zero if the code has no numbers.
	Share Share
}

const (
	// minItemsForCaution is the smallest sample in which losing everything is significant against a rate of one half.
	minItemsForCaution = 6
	minCoveredMonths   = 3
	// maxMonthsWithoutMeeting allows for a quarterly group.
	maxMonthsWithoutMeeting = 3
)

// BlindSpots returns what the period's record cannot tell, apart from what its cautions already say.
func BlindSpots(data PeriodData, cautions []Caution) (spots []BlindSpot) {
	addIf := func(applies bool, code BlindSpotCode, share Share) {
		if applies {
			spots = append(spots, BlindSpot{code, share})
		}
	}
	hasCaution := func(code CautionCode) bool {
		return slices.ContainsFunc(cautions, func(c Caution) bool { return c.Code == code })
	}
	isHalf := func(s Share) bool { return s.Part > 0 && 2*s.Part >= s.Whole }
	path := &data.Path

	addIf(data.Roles().Cases() < minCases, TooFewDecisions, Share{})

	covered, longestGap := coverage(path.Months)
	hasFewMonths := covered.Part < min(minCoveredMonths, covered.Whole)
	addIf(hasFewMonths || longestGap > maxMonthsWithoutMeeting, UncoveredMonths, covered)

	raised, raisedByUsers := path.All.At(StepRaised).Reached, path.Users.At(StepRaised).Reached
	unattributed := Share{raised - raisedByUsers - path.Others.At(StepRaised).Reached, raised}
	addIf(isHalf(unattributed), UnknownProposers, unattributed)
	addIf(raised > 0 && raisedByUsers < minItemsForCaution && !isHalf(unattributed) && !hasCaution(FewProposals),
		TooFewItems, Share{raisedByUsers, raised})

	givenOptions := data.shareOfVotes((*Vote).CountsInRoleStats, hasTrait(HadGivenOptions))
	addIf(isHalf(givenOptions), UnknownAuthors, givenOptions)

	adopted, carriedOut := path.All.At(StepAdopted), path.All.At(StepCarriedOut)
	settled := Share{carriedOut.Reached + carriedOut.Lost, adopted.Reached}
	if mostAwaitAnAnswer := adopted.Waiting > adopted.Reached+adopted.Lost; mostAwaitAnAnswer {
		settled.Whole += adopted.Waiting
	}
	addIf(settled.Whole > 0 && settled.Part < max(minCases, settled.Whole-settled.Part), UnknownEffect, settled)
	addIf(carriedOut.Reached > 0 && path.All.At(StepSeen).Reached == 0 && !hasCaution(NotSeen),
		UnseenEffect, Share{0, carriedOut.Reached})

	withoutBallots := data.shareOfVotes(usersCouldVote, func(v *Vote) bool { return v.lacksUsersBallots })
	addIf(isHalf(withoutBallots), UnknownBallots, withoutBallots)
	agreements := data.shareOfVotes(usersCouldVote, hasTrait(WasAgreement))
	addIf(data.BallotsWithheld && agreements.Part < agreements.Whole, WithheldBallots, Share{})

	return spots
}

func coverage(months []Month) (covered Share, longestGap int) {
	gap := 0
	for _, month := range months {
		covered.addCase(month.Meetings > 0)
		gap++
		if month.Meetings > 0 {
			gap = 0
		}
		longestGap = max(longestGap, gap)
	}
	return covered, longestGap
}

func (r PeriodData) shareOfVotes(among, matches func(*Vote) bool) (share Share) {
	for i := range r.Votes {
		if v := &r.Votes[i]; among(v) {
			share.addCase(matches(v))
		}
	}
	return share
}
