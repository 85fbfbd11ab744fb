package evidence

import (
	"slices"
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file restricts the statistics on ballots that evaluators see (docs/rules/figures.md, "What evaluators read").
// Evaluators can query any period and group, and could isolate a single vote by comparing two responses. These
// statistics therefore cover whole calendar quarters of a department, or are omitted.

// minVotesForExactSuccess protects the secrecy of ballots: evaluators see exactly how often service users won only in
// quarters with at least this many votes. A vote does not count if its totals already reveal what the users wanted.
const minVotesForExactSuccess = 5

// ForEvaluators returns a copy of r without the data that could reveal how individuals voted.
//
// The copy says whether service users won a vote only for some calendar quarters (UTC). The quarter must lie between
// from and to, must have ended by asOf, and must have minVotesForExactSuccess votes. The users must also have won some
// votes and lost some, or else each result would be known. Other quarters get at most a coarse band: low, middle or
// high.
//
// The copy never says whether users could have changed an outcome, or by how many ballots. Together with the totals,
// that would show which vote was close.
func (r *Reading) ForEvaluators(from, to, asOf time.Time) *Reading {
	redacted := *r
	redacted.decisions, redacted.redacted = slices.Clone(r.decisions), true

	for n, definition := range userDefinitions {
		winsByQuarter := r.hiddenWinsByQuarter(definition)
		mayShowExactly := func(quarter time.Time) bool {
			wins := winsByQuarter[quarter]
			wonSomeAndLostSome := wins.Part > 0 && wins.Part < wins.Whole
			return wins.Whole >= minVotesForExactSuccess && wonSomeAndLostSome
		}
		redacted.bands[n] = r.publishableBands(definition, mayShowExactly, from, to, asOf)

		for i := range redacted.decisions {
			d := &redacted.decisions[i]
			influence := &d.users[n]
			influence.pivotal, influence.ballotsToFlip, influence.abstained = "", 0, false
			influence.amendedForUsers = influence.amendedForContribution // ignore objections, because they reveal a ballot

			quarter := quarterStart(d.closedAt)
			quarterEnd := quarter.AddDate(0, monthsPerQuarter, 0)
			if !mayShowExactly(quarter) || !liesWithin(quarter, quarterEnd, from, to, asOf) {
				influence.gotPreferredOutcome, influence.opposedProfessionals = "", false
				influence.withheld = influence.traits.Has(UsersCouldVote)
			}
		}
	}

	return &redacted
}

// hiddenWinsByQuarter returns the share of votes that service users won, keyed by the start of the quarter. It counts
// only the votes whose published totals do not reveal what the users wanted.
func (r *Reading) hiddenWinsByQuarter(definition string) map[time.Time]Share {
	winsByQuarter := map[time.Time]Share{}
	for i := range r.decisions {
		d := &r.decisions[i]
		influence := d.users.under(definition)
		if influence.totalsHidePreference && influence.gotPreferredOutcome != "" {
			quarter := quarterStart(d.closedAt)
			wins := winsByQuarter[quarter]
			wins.addCase(influence.gotPreferredOutcome == "yes")
			winsByQuarter[quarter] = wins
		}
	}

	return winsByQuarter
}

const monthsPerQuarter = 3

// quarterStart returns the start of the calendar quarter (UTC) that contains at.
func quarterStart(at time.Time) time.Time {
	at = at.UTC()
	firstMonth := at.Month() - (at.Month()-time.January)%monthsPerQuarter
	return time.Date(at.Year(), firstMonth, 1, 0, 0, 0, 0, time.UTC)
}

// setBallotFields records in u whether the service users voted, and whether they all abstained. It also records what an
// evaluator could infer about their ballots from the vote's totals.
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

	u.castOpenly = userBallots > 0
	u.abstained = u.castOpenly && userAbstentions == userBallots

	privacyThreshold := state.SmallCells.Current()
	totalsAreVisible := vote.ForEvaluators(privacyThreshold).Total

	// The users' preference stays hidden if the totals fit either preference, or if the ballots have different weights.
	u.totalsHidePreference = totalsAreVisible && vote.All.HidesPreference(userBallots)
	hiddenByWeights := u.castOpenly && vote.Weighted
	u.preferenceHidden = u.totalsHidePreference || hiddenByWeights

	ballotCount := vote.All.For + vote.All.Against + vote.All.Abstain
	switch {
	case totalsAreVisible:
		u.mayAllHaveAbstained = u.castOpenly && vote.All.Abstain >= userBallots
	case vote.Weighted, ballotCount < privacyThreshold: // such totals are always hidden, so they rule nothing out
		u.mayAllHaveAbstained = u.castOpenly
	default:
		// The totals are hidden because at most one voter dissented. Assuming that the others voted for or against, all
		// users can have abstained only if there was a single user.
		u.mayAllHaveAbstained = userBallots == 1
	}
}
