package sample

import (
	"slices"
	"time"

	"tavolo/pkg/minutes"
)

// generateDecision generates a decision of the given kind, with its ballots and with any follow-up within the year.
func (g *generator) generateDecision(id string, kind decisionKind) minutes.Decision {
	decision := minutes.Decision{ID: id, Charter: &minutes.Charter{Rule: &minutes.Rule{
		Method: minutes.MethodMajority, Threshold: minutes.Majority, Base: minutes.BaseCast, Tie: minutes.TieStatusQuo,
	}}}

	adopted := !g.chance(g.rates().voteLost)
	switch kind {
	case overridden, implementationRefused, consent, objectionDismissed:
		adopted = true // these kinds are always generated with an adopted proposal
	}
	g.setRuleAndVoters(&decision, kind, adopted)

	// Sometimes let family members and peer support workers vote although service users do not. The evaluation then
	// depends on whether it counts these people as users.
	if (kind == advice || kind == usersInformed) && g.chance(20) {
		decision.Electorate = append(decision.Electorate, g.votes(g.familyAndPeers, adopted)...)
	}

	g.addSpecialCircumstances(&decision, kind)
	hasResult := kind < deferred // the kinds without a result are declared last
	if adopted && hasResult {
		g.addFollowUp(&decision, kind)
	}

	return decision
}

// setRuleAndVoters sets a decision's voters and their ballots for the given kind and outcome. For some kinds it also
// changes the charter (the decision's voting rules), which starts as a simple majority.
func (g *generator) setRuleAndVoters(decision *minutes.Decision, kind decisionKind, adopted bool) {
	informedUsers := attending(g.users, minutes.StandingInformed, noBallot)
	switch kind {
	case doubleMajority, proxyToUser, overridden, implementationRefused, noQuorum:
		decision.Charter.Rule = doubleMajorityRule()
		// A rejection comes from the professionals, except that in an honest department half come from the users.
		usersBlock := !adopted && g.honest != nil && g.chance(50)
		decision.Electorate = append(g.votes(g.users, !usersBlock), g.votes(g.professionals, adopted || usersBlock)...)
	case majority, secretBallot, deferred:
		decision.Electorate = g.jointVotes(adopted)
	case ratified:
		decision.Charter.Ratification = minutes.RatificationMerit // the director may reject the content
		decision.Electorate = g.jointVotes(adopted)
	case consent, objectionDismissed:
		decision.Charter.Rule = &minutes.Rule{Method: minutes.MethodConsent}
		decision.Electorate = g.consentElectors(minutes.ChoiceFor)
	case claimedConsensus:
		decision.Charter.Rule = &minutes.Rule{Method: minutes.MethodConsensus}
		decision.ClaimedConsensus, decision.ClaimedOutcome = true, minutes.OutcomeAdopted
		decision.Electorate = g.consentElectors(noBallot)
	case delegated:
		delegates := g.votesWithStanding(g.users, adopted, minutes.StandingDelegated)
		decision.Electorate = append(delegates, attending(g.professionals, minutes.StandingInformed, noBallot)...)
	case tokenVote:
		decision.Electorate = g.tokenVotes(adopted)
	case proxyToProfessional:
		decision.Electorate = append(g.votes(g.users, true), g.votes(g.professionals, true)...)
	case advice:
		decision.Electorate = append(g.advisers(), g.votes(g.professionals, adopted)...)
	case directorAfterAdvice, directorAlone:
		decision.Charter.Rule = &minutes.Rule{Method: minutes.MethodSole, Holder: director}
		decision.Electorate = append(informedUsers, g.votes([]string{director}, adopted)...)
		if kind == directorAfterAdvice {
			copy(decision.Electorate, g.advisers()) // replaces the informed users
		}
	case usersInformed:
		decision.Electorate = append(informedUsers, g.votes(g.professionals, adopted)...)
	case usersAbsent:
		decision.Electorate = append(g.absentUsers(), g.votes(g.professionals, adopted)...)
	case usersWithoutRights: // service users are listed, but have no rights
		bystanders := attending(g.users, minutes.StandingNone, noBallot)
		decision.Electorate = append(bystanders, g.votes(g.professionals, adopted)...)
	default: // voiceOnly, notInvited, noRule
		decision.Electorate = g.votes(g.professionals, adopted)
	}
}

// noBallot is the ballot of a person who did not vote, or whose choice is not recorded.
const noBallot minutes.Choice = ""

// doubleMajorityRule returns a rule that requires a majority of the service users and a majority of the professionals.
func doubleMajorityRule() *minutes.Rule {
	rule := &minutes.Rule{Method: minutes.MethodConstituencies, Tie: minutes.TieStatusQuo}
	for _, group := range []minutes.Constituency{minutes.ConstituencyUser, minutes.ConstituencyProfessional} {
		rule.Constituencies = append(rule.Constituencies, minutes.ConstituencyRule{
			Of: []minutes.Constituency{group}, Threshold: minutes.Majority, Base: minutes.BaseCast,
		})
	}
	return rule
}

// addSpecialCircumstances adds what is special about a kind of decision, such as a secret ballot, a proxy, a missed
// quorum or a later act of the director. Where service users vote, they come first in decision.Electorate.
func (g *generator) addSpecialCircumstances(decision *minutes.Decision, kind decisionKind) {
	switch kind {
	case secretBallot: // keep only the totals, and who took part
		decision.Charter.Secret, decision.Tally = true, &minutes.Tally{}
		for i := range decision.Electorate {
			elector := &decision.Electorate[i]
			switch elector.Ballot {
			case minutes.ChoiceFor:
				decision.Tally.For++
			case minutes.ChoiceAgainst:
				decision.Tally.Against++
			case minutes.ChoiceAbstain:
				decision.Tally.Abstain++
			}
			elector.Cast = elector.Ballot != noBallot
			elector.Ballot = noBallot
		}
	case proxyToUser: // the last user gave a proxy to the first
		elector := &decision.Electorate[len(g.users)-1]
		elector.Present, elector.Ballot = false, decision.Electorate[0].Ballot
		elector.Proxy = &minutes.Proxy{To: g.users[0], Instructed: true}
	case proxyToProfessional:
		for i := range g.users {
			elector := &decision.Electorate[i]
			elector.Present, elector.Ballot = false, minutes.ChoiceFor
			elector.Proxy = &minutes.Proxy{To: g.professionals[0]}
		}
	case noQuorum: // everyone must be present, but one voter is absent
		decision.Charter.Rule.Quorum = &minutes.Quorum{Fraction: minutes.Fraction{Num: 1, Den: 1}}
		decision.StatedOutcome = minutes.OutcomeAdopted // the author of the minutes did not check the quorum
		elector := &decision.Electorate[len(decision.Electorate)-1]
		elector.Present, elector.Ballot = false, noBallot
	case noRule:
		decision.Charter = nil
	case deferred:
		decision.Acts = append(decision.Acts, minutes.Act{Kind: minutes.ActDeferred})
		for i := range decision.Electorate {
			decision.Electorate[i].Ballot = noBallot
		}
	case ratified, advice:
		sameAsOutcome := g.chance(g.rates().outcomeRatified)
		decision.Acts = append(decision.Acts,
			minutes.Act{Kind: minutes.ActFinalAct, By: director, SameAsOutcome: &sameAsOutcome, At: g.daysAfter(2, 20)})
	case overridden:
		decision.Acts = append(decision.Acts,
			minutes.Act{Kind: minutes.ActReversed, By: director, At: g.daysAfter(3, 25)})
	case objectionDismissed:
		decision.Electorate[0].Ballot = minutes.ChoiceAgainst
		for i := range g.users[1:] { // make the other users absent, so that only the objection remains
			elector := &decision.Electorate[i+1]
			elector.Present, elector.Ballot = false, noBallot
		}
		facilitator := g.professionals[len(g.professionals)-1]
		decision.Acts = append(decision.Acts,
			minutes.Act{Kind: minutes.ActObjectionRaised, Objector: g.users[0], At: g.openedAt.Add(time.Hour)},
			minutes.Act{
				Kind: minutes.ActObjectionDismissed, Objector: g.users[0], By: facilitator, At: g.openedAt.Add(70 * time.Minute),
			})
	}
}

// daysAfter returns a random time between minDays and maxDays after the session. If that is past the end of the year,
// it returns the midpoint between the session and the end of the year.
func (g *generator) daysAfter(minDays, maxDays int) time.Time {
	date := g.closedAt.Add(time.Duration(minDays+g.rng.IntN(maxDays-minDays)) * day)
	if !date.Before(g.yearEnd) {
		date = g.closedAt.Add(g.yearEnd.Sub(g.closedAt) / 2)
	}
	return date
}

// addFollowUp randomly adds what happens after a decision is adopted. It often gets a due date, and is then
// implemented, delayed with an explanation, or left open.
func (g *generator) addFollowUp(decision *minutes.Decision, kind decisionKind) {
	if g.honest != nil {
		g.addHonestFollowUp(decision)
		return
	}
	if kind == implementationRefused {
		decision.Acts = append(decision.Acts,
			minutes.Act{Kind: minutes.ActImplementationRefused, By: director, At: g.daysAfter(5, 60)})
		return
	}

	if kind == overridden || !g.chance(60) {
		return
	}

	daysUntilDue := 20 + g.rng.IntN(80)
	due := g.closedAt.AddDate(0, 0, daysUntilDue).Truncate(day)
	decision.Acts = append(decision.Acts,
		minutes.Act{Kind: minutes.ActImplementationDue, Owner: director, Due: minutes.Deadline{At: due, WholeDay: true}})

	doneAt := due.AddDate(0, 0, g.rng.IntN(40)-20) // within 20 days of the due date
	if isInRestOfYear := doneAt.After(g.closedAt) && doneAt.Before(g.yearEnd); !isInRestOfYear {
		return
	}

	percentile := g.rng.IntN(100)
	switch {
	case percentile < 70:
		decision.Acts = append(decision.Acts, minutes.Act{Kind: minutes.ActImplemented, At: doneAt})
	case percentile < 84:
		decision.Acts = append(decision.Acts, minutes.Act{Kind: minutes.ActImplementationExplained, At: doneAt})
	}
}

// votes returns the members of group as voters with a binding vote. Most of them vote as inFavour says.
func (g *generator) votes(group []string, inFavour bool) []minutes.Elector {
	return g.votesWithStanding(group, inFavour, minutes.StandingBindingVote)
}

// votesWithStanding returns the members of group as voters with the given standing (voting right). A majority votes for
// the proposal if inFavour is true, and against it otherwise. The rest vote randomly.
func (g *generator) votesWithStanding(group []string, inFavour bool, standing minutes.Standing) []minutes.Elector {
	prevailing, opposite := minutes.ChoiceFor, minutes.ChoiceAgainst
	if !inFavour {
		prevailing, opposite = opposite, prevailing
	}

	electors := attending(group, standing, prevailing)
	majoritySize := len(group)/2 + 1
	for i := majoritySize; i < len(group); i++ {
		electors[i].Ballot = pick(g.rng, []minutes.Choice{prevailing, prevailing, opposite, minutes.ChoiceAbstain})
	}

	return electors
}

// jointVotes returns the ballots of service users and professionals who vote as one electorate. Sometimes the two
// groups disagree, and the professionals then usually win.
func (g *generator) jointVotes(adopted bool) []minutes.Elector {
	groupsDisagree := g.chance(g.rates().groupsDisagree)
	if groupsDisagree && g.honest != nil && g.chance(50) { // in an honest department, users win half of the disputes
		return g.usersPrevail(adopted)
	}

	usersInFavour := adopted
	if groupsDisagree {
		usersInFavour = !adopted
	}
	return append(g.votes(g.users, usersInFavour), g.votes(g.professionals, adopted)...)
}

// consentElectors returns all service users and professionals as electors whose consent is required, each with the same
// ballot.
func (g *generator) consentElectors(ballot minutes.Choice) []minutes.Elector {
	return attending(slices.Concat(g.users, g.professionals), minutes.StandingConsent, ballot)
}

// attending returns a voter for each id in group. All are present, have one vote, and have the given standing (voting
// right) and ballot.
func attending(group []string, standing minutes.Standing, ballot minutes.Choice) (electors []minutes.Elector) {
	for _, id := range group {
		electors = append(electors,
			minutes.Elector{Participant: id, Standing: standing, Weight: 1, Present: true, Ballot: ballot})
	}
	return electors
}

// advisers returns the service users as electors who are only consulted. The first of them always gives advice, and the
// others usually do.
func (g *generator) advisers() []minutes.Elector {
	electors := attending(g.users, minutes.StandingConsulted, noBallot)
	for i := range electors {
		if i == 0 || g.chance(70) {
			electors[i].Advice = pick(g.rng, []minutes.Choice{minutes.ChoiceFor, minutes.ChoiceFor, minutes.ChoiceAgainst})
		}
	}

	return electors
}

// absentUsers returns the service users as electors who have a vote but are absent.
func (g *generator) absentUsers() []minutes.Elector {
	electors := g.votes(g.users, true)
	for i := range electors {
		electors[i].Present, electors[i].Ballot = false, noBallot
	}
	return electors
}

// tokenVotes returns the ballots of all service users and of three professionals. Each professional's vote outweighs
// all the users together, so the users cannot affect the outcome.
func (g *generator) tokenVotes(adopted bool) []minutes.Elector {
	professionals := g.votes(g.professionals[:3], adopted)
	for i := range professionals {
		professionals[i].Weight = int64(len(g.users)) + 1
		if professionals[i].Ballot == minutes.ChoiceAbstain {
			professionals[i].Ballot = minutes.ChoiceAgainst
		}
	}

	return append(g.votes(g.users, adopted), professionals...)
}
