package sample

import (
	"math/rand/v2"
	"slices"

	"tavolo/pkg/minutes"
)

// This file generates honest departments, which really intend to involve service users. Each decision is drawn
// independently, so a small department can have a bad year by chance, as a real one can. No probability depends on a
// person's stakeholder group.

// baseRates are the probabilities, in percent, that shape the meetings of a generated department.
type baseRates struct {
	proposedByUsers int // an agenda item is proposed by a service user
	itemRefused     int // an extra item is proposed, but is not admitted to the agenda
	voteLost        int // a vote rejects the proposal
	groupsDisagree  int // service users and professionals vote in opposite ways
	adviceAnswered  int // a service user's advice gets a reply
	outcomeRatified int // the management confirms an outcome that it must ratify
}

// surveyedRates are the probabilities, in percent, for the default kind of generated department (AsSurveyed).
var surveyedRates = baseRates{
	proposedByUsers: 25, itemRefused: 6, voteLost: 18, groupsDisagree: 25, adviceAnswered: 65, outcomeRatified: 75,
}

// honestProfile describes one type of honest department, such as a small or a quarrelsome one. Its rates are in
// percent.
type honestProfile struct {
	name string
	baseRates

	deferred        int // percent of votes that are deferred or miss their quorum
	withoutRule     int // percent of votes that have no voting rule
	directorDecides int // percent of votes that the director decides alone
	totalsOnly      int // percent of votes that have totals but no individual ballots
	reversed        int // percent of adopted decisions that are reversed
	withDueDate     int // percent of adopted decisions that get a due date
	implemented     int // percent of decisions with a due date that are carried out

	// minDecisions, if not 0, sets the department's number of decisions to between minDecisions and 2*minDecisions-1.
	minDecisions int
	// isSmall is true if each group has only two or three service users.
	isSmall bool
	// isNew is true if the groups start meeting in late August.
	isNew bool
}

var (
	// ordinaryRates are the assumed probabilities, in percent, for an honest department with few conflicts.
	ordinaryRates = baseRates{
		proposedByUsers: 40, itemRefused: 6, voteLost: 18, groupsDisagree: 25, adviceAnswered: 65, outcomeRatified: 95,
	}

	// honestProfiles are the types of honest department, which are generated in turn.
	honestProfiles = []honestProfile{
		{
			name: "ordinary", baseRates: ordinaryRates,
			deferred: 5, withoutRule: 2, directorDecides: 5, reversed: 2, withDueDate: 85, implemented: 90,
		},
		{
			name: "small", baseRates: ordinaryRates, minDecisions: 8, isSmall: true,
			deferred: 10, withoutRule: 5, directorDecides: 10, reversed: 4, withDueDate: 70, implemented: 80,
		},
		{
			name: "quarrelsome", baseRates: baseRates{
				proposedByUsers: 45, itemRefused: 15, voteLost: 40, groupsDisagree: 60, adviceAnswered: 55, outcomeRatified: 85,
			},
			deferred: 17, withoutRule: 2, directorDecides: 8, reversed: 8, withDueDate: 80, implemented: 70,
		},
		{
			name: "new", minDecisions: 6, isNew: true, baseRates: baseRates{
				proposedByUsers: 25, itemRefused: 6, voteLost: 18, groupsDisagree: 25, adviceAnswered: 55, outcomeRatified: 95,
			},
			deferred: 12, withoutRule: 12, directorDecides: 10, reversed: 4, withDueDate: 60, implemented: 80,
		},
		{
			name: "paper", baseRates: baseRates{
				proposedByUsers: 30, itemRefused: 3, voteLost: 12, groupsDisagree: 20, adviceAnswered: 50, outcomeRatified: 95,
			},
			deferred: 7, withoutRule: 15, directorDecides: 8, totalsOnly: 30, reversed: 3, withDueDate: 55, implemented: 75,
		},
	}
)

// An honest department draws a procedure from honestDecisive when service users decide, and from honestConsulted when
// they are only consulted. A procedure is repeated to make it more likely.
var (
	honestDecisive = []decisionKind{
		doubleMajority, doubleMajority, majority, majority, majority, consent, delegated, proxyToUser,
	}
	honestConsulted = []decisionKind{advice, advice, advice, ratified, voiceOnly}
)

// Probabilities for each vote, in percent, that are the same in all honest departments.
const (
	otherRolePercent = 15 // users are consulted where they usually decide, or the reverse
	noRolePercent    = 5  // users are absent or only informed
)

// rates returns the probabilities for the department that g generates.
func (g *generator) rates() baseRates {
	if g.honest == nil {
		return surveyedRates
	}
	return g.honest.baseRates
}

// drawKinds randomly chooses the procedures of n decisions. Most of them give service users the given role, but some
// are deferred, lack a voting rule, or give users another role.
func (p *honestProfile) drawKinds(n int, role targetRole, rng *rand.Rand) []decisionKind {
	chance := func(percent int) bool { return rng.IntN(100) < percent }
	draw := func() decisionKind {
		usersDecide := role == targetDecisive
		if chance(otherRolePercent) {
			usersDecide = !usersDecide
		}

		switch {
		case chance(p.deferred): // in these lists, a kind is repeated to make it more likely
			return pick(rng, []decisionKind{deferred, deferred, noQuorum})
		case chance(p.withoutRule):
			return noRule
		case chance(p.directorDecides):
			return pick(rng, []decisionKind{directorAfterAdvice, directorAfterAdvice, directorAfterAdvice, directorAlone})
		case chance(noRolePercent):
			return pick(rng, []decisionKind{usersInformed, usersAbsent})
		case !usersDecide:
			return pick(rng, honestConsulted)
		case chance(p.totalsOnly):
			return secretBallot
		}
		return pick(rng, honestDecisive)
	}

	kinds := make([]decisionKind, n)
	for i := range kinds {
		kinds[i] = draw()
	}
	return kinds
}

// usersPrevail returns ballots in which the service users win against most professionals. adopted says whether the
// winners vote for the proposal.
func (g *generator) usersPrevail(adopted bool) []minutes.Elector {
	winning, losing := minutes.ChoiceFor, minutes.ChoiceAgainst
	if !adopted {
		winning, losing = losing, winning
	}

	loserCount := len(g.professionals)/2 + 1
	losers := g.professionals[:loserCount]
	winners := slices.Concat(g.users, g.professionals[loserCount:])
	return append(attending(winners, minutes.StandingBindingVote, winning),
		attending(losers, minutes.StandingBindingVote, losing)...)
}

// addHonestFollowUp randomly adds what happens to an adopted decision in an honest department. The decision may be
// reversed, or get a due date within the year and then be carried out.
func (g *generator) addHonestFollowUp(decision *minutes.Decision) {
	hasManagementRuling := len(decision.Acts) > 0 // at this point, a ratification is the only possible act
	if !hasManagementRuling && g.chance(g.honest.reversed) {
		reversalByVoters := minutes.Act{Kind: minutes.ActReversed, By: minutes.Electorate, At: g.daysAfter(20, 100)}
		decision.Acts = append(decision.Acts, reversalByVoters)
		return
	}
	if !g.chance(g.honest.withDueDate) {
		return
	}

	due := g.daysAfter(20, 100)
	decision.Acts = append(decision.Acts, minutes.Act{
		Kind: minutes.ActImplementationDue, Owner: director, Due: minutes.Deadline{At: due.Truncate(day), WholeDay: true},
	})
	if g.chance(g.honest.implemented) {
		decision.Acts = append(decision.Acts, minutes.Act{Kind: minutes.ActImplemented, At: due})
	}
}
