package sampledata

import (
	"math/rand/v2"
	"slices"

	"tavolo/pkg/formats/minutesfile"
)

// This file generates good-faith (Honest) departments, which really intend to involve service users. Each decision is
// drawn independently, so a small department can have a bad year by chance, as a real one can. No probability depends
// on a person's stakeholder group.

// percentChances are the probabilities, in percent, that shape the meetings of a generated department.
type percentChances struct {
	proposedByUsers int
	itemRefused     int // per agenda item: another proposal is kept off the agenda
	voteLost        int // a vote rejects the proposal
	groupsDisagree  int // service users and professionals vote in opposite ways
	adviceAnswered  int
	outcomeRatified int // of the results that need the management's approval
}

// defaultChances says how often events such as a lost vote occur in a sample department that has no special profile.
var defaultChances = percentChances{
	proposedByUsers: 25, itemRefused: 6, voteLost: 18, groupsDisagree: 25, adviceAnswered: 65, outcomeRatified: 75,
}

// goodFaithProfile holds the generator settings for one type of sample department, such as a small or a quarrelsome
// one. All these departments sincerely try to involve service users.
type goodFaithProfile struct {
	name string // such as "small"; becomes part of the department's id
	percentChances

	// Further chances in percent, per vote.
	deferred        int // includes a missed quorum
	withoutRule     int
	directorDecides int
	totalsOnly      int
	reversed        int // of the adopted decisions
	withDueDate     int // of the adopted decisions
	implemented     int // of the decisions with a due date

	// minDecisions, if not 0, sets the department's number of decisions to between minDecisions and 2*minDecisions-1.
	minDecisions int
	// isSmall is true if each group of the sample department has only two or three service users.
	isSmall bool
	// isNew simulates newly founded groups, which meet only in the last third of the year.
	isNew bool
}

var (
	// lowConflictChances says how often events such as a lost vote are assumed to occur in a peaceful department.
	lowConflictChances = percentChances{
		proposedByUsers: 40, itemRefused: 6, voteLost: 18, groupsDisagree: 25, adviceAnswered: 65, outcomeRatified: 95,
	}

	// goodFaithProfiles are the types of sample department that sincerely involve service users. They are used in turn.
	goodFaithProfiles = []goodFaithProfile{
		{
			name: "ordinary", percentChances: lowConflictChances,
			deferred: 5, withoutRule: 2, directorDecides: 5, reversed: 2, withDueDate: 85, implemented: 90,
		},
		{
			name: "small", percentChances: lowConflictChances, minDecisions: 8, isSmall: true,
			deferred: 10, withoutRule: 5, directorDecides: 10, reversed: 4, withDueDate: 70, implemented: 80,
		},
		{
			name:            "quarrelsome",
			proposedByUsers: 45, itemRefused: 15, voteLost: 40, groupsDisagree: 60, adviceAnswered: 55, outcomeRatified: 85,
			deferred: 17, withoutRule: 2, directorDecides: 8, reversed: 8, withDueDate: 80, implemented: 70,
		},
		{
			name: "new", minDecisions: 6, isNew: true,
			proposedByUsers: 25, itemRefused: 6, voteLost: 18, groupsDisagree: 25, adviceAnswered: 55, outcomeRatified: 95,
			deferred: 12, withoutRule: 12, directorDecides: 10, reversed: 4, withDueDate: 60, implemented: 80,
		},
		{
			name:            "paper",
			proposedByUsers: 30, itemRefused: 3, voteLost: 12, groupsDisagree: 20, adviceAnswered: 50, outcomeRatified: 95,
			deferred: 7, withoutRule: 15, directorDecides: 8, totalsOnly: 30, reversed: 3, withDueDate: 55, implemented: 75,
		},
	}
)

// A good-faith department picks each decision's procedure from these lists. A repeated entry is more likely.
var (
	proceduresWhereUsersDecide = []decisionProcedure{
		doubleMajority, doubleMajority, jointMajority, jointMajority, jointMajority,
		consent, onlyUsersVote, proxyBetweenUsers,
	}
	proceduresWhereUsersAdvise = []decisionProcedure{usersAdvise, usersAdvise, usersAdvise, ratified, usersOnlySpeak}
)

// Probabilities for each vote, in percent, that are the same in all good-faith departments.
const (
	unusualRolePercent  = 15 // chance that service users only advise where they usually decide, or vice versa
	usersLeftOutPercent = 5  // chance that service users are absent from a vote or only informed of it
)

func (g *generator) chances() percentChances {
	if g.goodFaith == nil {
		return defaultChances
	}
	return g.goodFaith.percentChances
}

func (p *goodFaithProfile) randomProcedures(n int, role medianUserRole, rng *rand.Rand) []decisionProcedure {
	chance := func(percent int) bool { return rng.IntN(100) < percent }
	draw := func() decisionProcedure {
		usersDecide := role == usersMostlyDecide
		if chance(unusualRolePercent) {
			usersDecide = !usersDecide
		}

		switch {
		case chance(p.deferred): // in these lists, a repeated entry is more likely
			return pick(rng, []decisionProcedure{deferred, deferred, noQuorum})
		case chance(p.withoutRule):
			return noRule
		case chance(p.directorDecides):
			return pick(rng, []decisionProcedure{
				directorAfterAdvice, directorAfterAdvice, directorAfterAdvice, directorDecidesAlone,
			})
		case chance(usersLeftOutPercent):
			return pick(rng, []decisionProcedure{usersInformed, usersAbsent})
		case !usersDecide:
			return pick(rng, proceduresWhereUsersAdvise)
		case chance(p.totalsOnly):
			return secretBallot
		}
		return pick(rng, proceduresWhereUsersDecide)
	}

	procedures := make([]decisionProcedure, n)
	for i := range procedures {
		procedures[i] = draw()
	}
	return procedures
}

// usersPrevail returns ballots in which the service users win against most professionals. adopted says whether the
// winners vote for the proposal.
func (g *generator) usersPrevail(adopted bool) []minutesfile.Elector {
	winning, losing := minutesfile.ChoiceFor, minutesfile.ChoiceAgainst
	if !adopted {
		winning, losing = losing, winning
	}

	loserCount := len(g.professionals)/2 + 1
	outvotedVoters := g.professionals[:loserCount]
	prevailingVoters := slices.Concat(g.users, g.professionals[loserCount:])
	return append(presentElectors(prevailingVoters, minutesfile.StandingBindingVote, winning),
		presentElectors(outvotedVoters, minutesfile.StandingBindingVote, losing)...)
}

func (g *generator) addGoodFaithFollowUp(decision *minutesfile.Decision) {
	directorHasRuled := len(decision.Acts) > 0 // the director's ruling is the only event that can have been added yet
	if !directorHasRuled && g.chance(g.goodFaith.reversed) {
		reversalByVoters := minutesfile.Act{Kind: minutesfile.ActReversed, By: minutesfile.Electorate, At: g.daysAfter(20, 100)}
		decision.Acts = append(decision.Acts, reversalByVoters)
		return
	}
	if !g.chance(g.goodFaith.withDueDate) {
		return
	}

	due := g.daysAfter(20, 100)
	decision.Acts = append(decision.Acts, minutesfile.Act{
		Kind: minutesfile.ActImplementationDue, Owner: director, Due: minutesfile.Deadline{At: due.Truncate(day), WholeDay: true},
	})
	if g.chance(g.goodFaith.implemented) {
		decision.Acts = append(decision.Acts, minutesfile.Act{Kind: minutesfile.ActImplemented, At: due})
	}
}
