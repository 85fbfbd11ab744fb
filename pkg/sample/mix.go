package sample

import "math/rand/v2"

// Selection of an initiative's decisions. The median role is the highest one held in at least half of the counted
// decisions (package role), so only the numbers of each kind matter.

// target is the median role that an initiative must reach.
type target int

const (
	toNone target = iota
	toConsultative
	toDecisive
	toOther
)

// undeterminedSize is the size of an initiative for which no role can be stated: two decisions count, and three end
// without a result.
const undeterminedSize = 5

// mix counts the decisions by the role of the users: they decide, are consulted or have no role. nothing counts
// decisions without a result.
type mix struct{ decide, consulted, nothing, none int }

// mix divides n decisions so that the median role is the target. About one in twenty has no result.
func (t target) mix(n int) mix {
	if t == toOther {
		return mix{decide: 1, consulted: 1, nothing: n - 2}
	}

	m := mix{nothing: n / 20}
	n -= m.nothing
	half := (n + 1) / 2
	switch t {
	case toDecisive:
		m.decide = max(half, n*58/100)
		m.consulted = min(n-m.decide, n*27/100)
	case toConsultative:
		m.decide = min(n*22/100, (n-1)/2)
		m.consulted = min(n-m.decide, max(n*48/100, half-m.decide))
	default:
		with := min(n*32/100, (n-1)/2)
		m.decide = with / 6
		m.consulted = with - m.decide
	}

	m.none = n - m.decide - m.consulted
	return m
}

// kind is the way in which a decision is made.
type kind int

const (
	doubleMajority kind = iota
	majority
	consent
	delegated
	secretBallot
	throughProxy
	// users are consulted in the following kinds
	advice
	ratified
	tokenVote
	claimed
	overridden
	proxyOutside
	voiceOnly
	dismissed
	refusedLater
	// users have no role in the following kinds
	informed
	silent
	absent
	notInvited
	// the following kinds end without a decision
	deferred
	noQuorum
	noRule
)

// weightedKinds lists the kinds for each role. A kind that appears more often is drawn more often.
var weightedKinds = struct{ decide, consulted, none, nothing []kind }{
	decide:    []kind{doubleMajority, doubleMajority, doubleMajority, majority, majority, majority, consent, consent, delegated, secretBallot, throughProxy},
	consulted: []kind{advice, advice, advice, advice, ratified, ratified, tokenVote, claimed, overridden, proxyOutside, voiceOnly, voiceOnly, dismissed, refusedLater},
	none:      []kind{informed, informed, informed, silent, silent, absent},
	nothing:   []kind{deferred, deferred, noQuorum, noRule},
}

// kinds draws the decisions of a mix in random order. In a closed initiative, users are never invited.
func (m mix) kinds(closed bool, r *rand.Rand) []kind {
	var all []kind
	draw := func(n int, from []kind) {
		for range n {
			all = append(all, from[r.IntN(len(from))])
		}
	}

	if closed {
		draw(m.decide+m.consulted+m.none, []kind{notInvited})
		draw(m.nothing, []kind{deferred})
	} else {
		draw(m.decide, weightedKinds.decide)
		draw(m.consulted, weightedKinds.consulted)
		draw(m.none, weightedKinds.none)
		draw(m.nothing, weightedKinds.nothing)
	}

	r.Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	return all
}
