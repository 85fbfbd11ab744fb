package evidence

import (
	"slices"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file restricts the statistics on ballots that evaluators see (docs/rules/readers.md, "Bands").
// Evaluators can query any period and group, and could isolate a single vote by comparing two responses. These
// statistics therefore cover whole calendar quarters of a department, or are omitted.

// minVotesForExactWinRate keeps ballots secret. Evaluators see the service users' exact win rate for a quarter only if
// it has this many votes in which the totals do not show which side the users took.
const minVotesForExactWinRate = 5

// ForEvaluators returns a copy of the facts without the data that could reveal how individuals voted or advised.
//
// The copy says whether service users won a vote only in calendar quarters that meet all of these conditions:
//   - The quarter lies between from and to, and has ended by asOf.
//   - In at least minVotesForExactWinRate of its votes, the totals do not reveal how the users voted.
//   - The users won some of these votes and lost some. Otherwise each result would be known.
//
// Other quarters get at most a coarse rating: low, middle or high.
func (facts *Reading) ForEvaluators(from, to, asOf time.Time) *Reading {
	redacted := *facts
	redacted.decisions, redacted.redacted = slices.Clone(facts.decisions), true
	from = facts.roundDownToQuarter(from)

	for n, whoCountsAsUser := range userDefinitions {
		winRateByQuarter := facts.secretWinRateByQuarter(whoCountsAsUser)
		mayShowExactWinRate := func(quarter time.Time) bool {
			wins := winRateByQuarter[quarter]
			wonSomeAndLostSome := wins.Part > 0 && wins.Part < wins.Whole
			return wins.Whole >= minVotesForExactWinRate && wonSomeAndLostSome
		}
		redacted.coarseRatings[n] = facts.publishableRatings(whoCountsAsUser, mayShowExactWinRate, from, to, asOf)

		for i := range redacted.decisions {
			d := &redacted.decisions[i]
			influence := &d.userInfluence[n]
			influence.abstained = false
			if influence.roleReason == role.AdviceAdopted { // with the outcome, it tells what a lone adviser advised
				influence.roleReason = role.AdviceGiven
			}

			quarter := quarterStart(d.closedAt)
			quarterEnd := quarter.AddDate(0, monthsPerQuarter, 0)
			if !mayShowExactWinRate(quarter) || !liesWithin(quarter, quarterEnd, from, to, asOf) {
				influence.gotPreferredOutcome, influence.professionalsDisagreed = "", false
				influence.isRedacted = influence.traits.Has(UsersCouldVote)
			}
		}
	}

	return &redacted
}

// roundDownToQuarter lets a period that begins with a quarter of UTC include the whole Italian quarter. It does so only
// if that adds no decision, because the difference between two responses would otherwise reveal that decision.
func (facts *Reading) roundDownToQuarter(from time.Time) time.Time {
	start := quarterStart(from)
	if from.IsZero() || from.Sub(start) > MaxZoneOffset {
		return from
	}

	for i := range facts.decisions {
		if inPeriod(facts.decisions[i].closedAt, start, from) {
			return from
		}
	}
	return start
}

// secretWinRateByQuarter returns the service users' win rate, keyed by the start of the quarter. It skips the votes
// whose published totals show which side the users took, because such votes do not help to conceal the others.
func (facts *Reading) secretWinRateByQuarter(whoCountsAsUser string) map[time.Time]Share {
	winsByQuarter := map[time.Time]Share{}
	for i := range facts.decisions {
		d := &facts.decisions[i]
		influence := d.userInfluence.get(whoCountsAsUser)
		if influence.totalsHideUsersSide && influence.gotPreferredOutcome != "" {
			quarter := quarterStart(d.closedAt)
			wins := winsByQuarter[quarter]
			wins.addCase(influence.gotPreferredOutcome == "yes")
			winsByQuarter[quarter] = wins
		}
	}

	return winsByQuarter
}

func (u *userInfluence) setBallotFields(state *decision.State, poll *decision.Poll, users role.Party) {
	var vote disclosure.Vote
	userBallots, userAbstentions := 0, 0
	for _, voter := range poll.Voters {
		vote.Weighted = vote.Weighted || voter.Weight != 1
		choice := state.Choice(voter.Participant)
		switch choice {
		case eventv1.Choice_CHOICE_FOR:
			vote.All.For++
		case eventv1.Choice_CHOICE_AGAINST:
			vote.All.Against++
		case eventv1.Choice_CHOICE_ABSTAIN:
			vote.All.Abstain++
		default:
			continue
		}

		if slices.Contains(users.Members, voter.Participant) {
			userBallots++
			if choice == eventv1.Choice_CHOICE_ABSTAIN {
				userAbstentions++
			}
		}
	}

	u.castNonSecretBallot = userBallots > 0
	u.abstained = u.castNonSecretBallot && userAbstentions == userBallots

	privacyThreshold := state.SmallCells.Current()
	totalsAreVisible := vote.ForEvaluators(privacyThreshold).Total

	// The side that the users took stays secret if the totals allow for both sides, or if ballots have different
	// weights.
	u.totalsHideUsersSide = totalsAreVisible && vote.All.HidesPreference(userBallots)
	weightsHideUsersSide := u.castNonSecretBallot && vote.Weighted
	u.usersSideIsSecret = u.totalsHideUsersSide || weightsHideUsersSide

	ballotCount := vote.All.For + vote.All.Against + vote.All.Abstain
	switch {
	case totalsAreVisible:
		u.mayAllHaveAbstained = u.castNonSecretBallot && vote.All.Abstain >= userBallots
	case vote.Weighted, ballotCount < privacyThreshold: // such totals are always hidden, so they rule nothing out
		u.mayAllHaveAbstained = u.castNonSecretBallot
	default:
		// The totals are hidden because at most one voter dissented. Assume that all other voters voted for or against.
		// There is then at most one abstention, so all users can have abstained only if there was a single user.
		u.mayAllHaveAbstained = userBallots == 1
	}
}
