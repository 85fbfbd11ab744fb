package sample

import "math/rand/v2"

// This file chooses the kinds of decision that an initiative makes. An initiative's median role is the highest role
// that service users had in at least half of its decisions (see package role), so only the number of decisions of each
// kind matters.

// targetRole is the median role that service users must have in a generated initiative.
type targetRole int

const (
	targetNone         targetRole = iota // service users mostly have no role
	targetConsultative                   // service users are mostly consulted
	targetDecisive                       // service users mostly have a vote that can change the outcome
	targetOther                          // too few decisions have a result to determine a role
)

// decisionsForTargetOther is the number of decisions to generate for an initiative whose service users' role must be
// undeterminable. Only two of these decisions have a result, which is too few to compute a median role.
const decisionsForTargetOther = 5

// roleMix says how many of an initiative's decisions give service users each role.
type roleMix struct {
	decisive  int // decisions in which service users have a deciding vote
	consulted int // decisions in which service users are only consulted
	undecided int // decisions that end without a result
	none      int // decisions in which service users have no role
}

// mix divides n decisions by the role of service users in them, so that their median role is t. About one decision in
// twenty has no result. The percentages are arbitrary; min and max only ensure the right median.
func (t targetRole) mix(n int) roleMix {
	if t == targetOther {
		return roleMix{decisive: 1, consulted: 1, undecided: n - 2}
	}

	m := roleMix{undecided: n / 20}
	n -= m.undecided
	atLeastHalf, underHalf := (n+1)/2, (n-1)/2
	switch t {
	case targetDecisive:
		m.decisive = max(atLeastHalf, n*58/100)
		m.consulted = min(n-m.decisive, n*27/100)
	case targetConsultative:
		m.decisive = min(n*22/100, underHalf)
		m.consulted = max(n*48/100, atLeastHalf-m.decisive)
		m.consulted = min(m.consulted, n-m.decisive)
	default: // targetNone
		involved := min(n*32/100, underHalf)
		m.decisive = involved / 6
		m.consulted = involved - m.decisive
	}

	m.none = n - m.decisive - m.consulted
	return m
}

// decisionKind is the procedure by which a generated decision is made. It determines the role of service users.
type decisionKind int

const (
	// Service users have a deciding vote in these kinds.
	doubleMajority decisionKind = iota // users and professionals must each have a majority
	majority                           // users and professionals vote together
	consent                            // anyone can block the proposal with an objection
	delegated                          // only the users vote
	secretBallot                       // like majority, but only the totals are recorded
	proxyToUser                        // like doubleMajority, but one user votes through another
	// Service users are only consulted in these kinds.
	advice                // users give advice, and professionals vote
	ratified              // users vote, but the director has the last word
	tokenVote             // users vote, but the professionals' weights always decide
	claimedConsensus      // the minutes claim a consensus, but no one was asked
	overridden            // the director reverses the result
	proxyToProfessional   // the users' votes are cast by a professional as their proxy
	voiceOnly             // users speak, but have no vote
	objectionDismissed    // the facilitator dismisses a user's objection
	implementationRefused // the director refuses to implement the result
	directorAfterAdvice   // users give advice, and the director decides alone
	// Service users have no role in these kinds.
	usersInformed      // users are only informed
	directorAlone      // the director decides without advice
	usersWithoutRights // users are present, but have no rights and do not speak
	usersAbsent        // users have a vote, but are absent
	notInvited         // the group has no users
	// These kinds end without a result.
	deferred // the vote is postponed
	noQuorum // too few voters are present
	noRule   // no voting rule was recorded
)

// weightedKinds has, for each role of service users, a pool of procedures that lead to it. A procedure is repeated to
// make it more likely to be drawn.
var weightedKinds = struct{ decisive, consulted, none, undecided []decisionKind }{
	decisive: []decisionKind{
		doubleMajority, doubleMajority, doubleMajority, majority, majority, majority, consent, consent, delegated,
		secretBallot, proxyToUser,
	},
	consulted: []decisionKind{
		advice, advice, advice, advice, ratified, ratified, tokenVote, claimedConsensus, overridden, proxyToProfessional,
		voiceOnly, voiceOnly, objectionDismissed, implementationRefused,
	},
	none: []decisionKind{
		usersInformed, usersInformed, usersInformed, usersWithoutRights, usersWithoutRights, usersAbsent,
	},
	undecided: []decisionKind{deferred, deferred, noQuorum, noRule},
}

// drawKinds returns a random procedure for each decision in the mix, in random order. A department with an
// honestProfile follows its own probabilities, so only the total number of decisions matters there.
func (m roleMix) drawKinds(department department, rng *rand.Rand) (kinds []decisionKind) {
	if department.honest != nil {
		total := m.decisive + m.consulted + m.none + m.undecided
		return department.honest.drawKinds(total, department.target, rng)
	}

	draw := func(n int, pool []decisionKind) {
		for range n {
			kinds = append(kinds, pick(rng, pool))
		}
	}

	if department.excludesUsers {
		draw(m.decisive+m.consulted+m.none, []decisionKind{notInvited})
		draw(m.undecided, []decisionKind{deferred})
	} else {
		draw(m.decisive, weightedKinds.decisive)
		draw(m.consulted, weightedKinds.consulted)
		draw(m.none, weightedKinds.none)
		draw(m.undecided, weightedKinds.undecided)
	}

	rng.Shuffle(len(kinds), func(i, j int) { kinds[i], kinds[j] = kinds[j], kinds[i] })
	return kinds
}
