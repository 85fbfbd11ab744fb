package sampledata

import (
	"math/rand/v2"
	"slices"
)

// This file chooses the procedures of an initiative's decisions. An initiative's median role is the highest role that
// service users had in at least half of its decisions (see package role), so only the number of decisions with each
// role matters.

// medianUserRole is how much say service users should have in most decisions of a generated working group.
type medianUserRole int

const (
	usersMostlyLeftOut medianUserRole = iota // service users mostly have no role
	usersMostlyConsulted
	usersMostlyDecide // in most decisions, service users' votes can change the outcome
	userRoleUnknown   // too few decisions have a result to tell how much say users have
)

// decisionsIfUserRoleUnknown is how many decisions to generate for a group in which the service users' influence must
// be impossible to assess. Only two of these decisions get a result, which is too few for a median.
const decisionsIfUserRoleUnknown = 5

// decisionCounts counts a working group's decisions by how much say service users have in them.
type decisionCounts struct {
	decisive  int
	consulted int
	undecided int
	none      int
	// small counts further agreements on the group's own activities.
	small int
}

// splitDecisions decides in how many of n decisions service users decide, are consulted or have no say, so that their
// median role is t. The percentages are arbitrary; min and max only ensure the right median.
func (t medianUserRole) splitDecisions(n int) decisionCounts {
	if t == userRoleUnknown {
		return decisionCounts{decisive: 1, consulted: 1, undecided: n - 2} // too few results for a median
	}

	counts := decisionCounts{undecided: n / 20} // one decision in twenty ends without a result
	n -= counts.undecided
	atLeastHalf, underHalf := (n+1)/2, (n-1)/2
	switch t {
	case usersMostlyDecide:
		counts.decisive = max(atLeastHalf, n*58/100)
		counts.consulted = min(n-counts.decisive, n*27/100)
	case usersMostlyConsulted:
		counts.decisive = min(n*22/100, underHalf)
		counts.consulted = max(n*48/100, atLeastHalf-counts.decisive)
		counts.consulted = min(counts.consulted, n-counts.decisive)
	default:
		decisionsWithUsers := min(n*32/100, underHalf) // about a third, and always fewer than half
		counts.decisive = decisionsWithUsers / 6
		counts.consulted = decisionsWithUsers - counts.decisive
	}

	counts.none = n - counts.decisive - counts.consulted
	return counts
}

// decisionProcedure is the way in which a generated decision is made. It determines the role of service users.
type decisionProcedure int

const (
	// Procedures in which service users have a deciding vote.
	doubleMajority    decisionProcedure = iota // users and professionals must each have a majority
	jointMajority                              // one majority of service users and professionals together
	consent                                    // anyone can block the proposal with an objection
	onlyUsersVote                              // the decision is delegated to the service users
	secretBallot                               // like jointMajority, but only the totals are recorded
	proxyBetweenUsers                          // like doubleMajority, but one service user is another's proxy
	smallAgreement                             // everyone agrees on one of the group's own activities
	// Decision procedures in which service users are in effect only consulted.
	usersAdvise         // users give advice, and professionals vote
	ratified            // users vote, but the director has the last word
	usersOutweighed     // service users vote, but the professionals' votes weigh more and always decide
	claimedConsensus    // the minutes claim a consensus, but no one was asked
	directorOverrules   // the department's director reverses the result of the vote
	proxyToProfessional // the users' votes are cast by a professional as their proxy
	usersOnlySpeak      // users speak, but have no vote
	objectionDismissed  // the facilitator dismisses a user's objection
	implementationRefused
	directorAfterAdvice // users give advice, and the director decides alone
	// Decision procedures in which service users have no say.
	usersInformed
	directorDecidesAlone
	usersWithoutRights // users are present, but have no rights and do not speak
	usersAbsent        // users have a vote, but are absent
	noUsersInGroup     // no service users were invited to the group
	// Procedures that end without a result.
	deferred
	noQuorum
	noRule
)

// proceduresByUserRole groups the decision procedures by how much say they give service users. A procedure is repeated
// to make it more likely to be picked.
var proceduresByUserRole = struct{ decisive, consulted, none, undecided []decisionProcedure }{
	decisive: []decisionProcedure{
		doubleMajority, doubleMajority, doubleMajority, jointMajority, jointMajority, jointMajority,
		consent, consent, onlyUsersVote, secretBallot, proxyBetweenUsers,
	},
	consulted: []decisionProcedure{
		usersAdvise, usersAdvise, usersAdvise, usersAdvise, ratified, ratified, usersOutweighed, claimedConsensus,
		directorOverrules, proxyToProfessional, usersOnlySpeak, usersOnlySpeak, objectionDismissed,
		implementationRefused,
	},
	none: []decisionProcedure{
		usersInformed, usersInformed, usersInformed, usersWithoutRights, usersWithoutRights, usersAbsent,
	},
	undecided: []decisionProcedure{deferred, deferred, noQuorum, noRule},
}

// randomProcedures returns a random procedure for each decision that m counts, in random order. A good-faith department
// has its own probabilities, so only the total of m matters there.
func (m decisionCounts) randomProcedures(department department, rng *rand.Rand) (procedures []decisionProcedure) {
	if department.goodFaith != nil {
		total := m.decisive + m.consulted + m.none + m.undecided
		return department.goodFaith.randomProcedures(total, department.userRole, rng)
	}

	appendRandomProcedures := func(n int, pool []decisionProcedure) {
		for range n {
			procedures = append(procedures, pick(rng, pool))
		}
	}

	if department.excludesUsers {
		appendRandomProcedures(m.decisive+m.consulted+m.none, []decisionProcedure{noUsersInGroup})
		appendRandomProcedures(m.undecided, []decisionProcedure{deferred})
	} else {
		appendRandomProcedures(m.decisive, proceduresByUserRole.decisive)
		appendRandomProcedures(m.consulted, proceduresByUserRole.consulted)
		appendRandomProcedures(m.none, proceduresByUserRole.none)
		appendRandomProcedures(m.undecided, proceduresByUserRole.undecided)
	}

	procedures = append(procedures, slices.Repeat([]decisionProcedure{smallAgreement}, m.small)...)
	rng.Shuffle(len(procedures), func(i, j int) { procedures[i], procedures[j] = procedures[j], procedures[i] })
	return procedures
}
