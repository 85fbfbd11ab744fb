package sample

import (
	"slices"
	"time"

	"tavolo/pkg/minutes"
)

func (g *generator) generateDecision(id string, procedure decisionProcedure) minutes.Decision {
	decision := minutes.Decision{ID: id, Charter: &minutes.Charter{Rule: &minutes.Rule{
		Method: minutes.MethodMajority, Threshold: minutes.Majority, Base: minutes.BaseCast, Tie: minutes.TieStatusQuo,
	}}}

	adopted := !g.chance(g.chances().voteLost)
	switch procedure {
	case directorOverrules, implementationRefused, consent, objectionDismissed:
		adopted = true // these procedures are always generated with an adopted proposal
	}
	g.setRuleAndVoters(&decision, procedure, adopted)

	// Sometimes let family members and peer support workers vote although service users do not. The evaluation then
	// depends on whether it counts these people as users.
	if (procedure == usersAdvise || procedure == usersInformed) && g.chance(20) {
		decision.Electorate = append(decision.Electorate, g.voters(g.familyAndPeers, adopted)...)
	}

	g.addSpecialCircumstances(&decision, procedure)
	hasResult := procedure < deferred // the procedures without a result are declared last
	if adopted && hasResult {
		g.addFollowUp(&decision, procedure)
	}
	if adopted && g.talksUntilAgreed {
		g.decideWithoutVote(&decision, procedure)
	}

	return decision
}

// setRuleAndVoters also changes the voting rule for some procedures; it starts as a simple majority.
func (g *generator) setRuleAndVoters(decision *minutes.Decision, procedure decisionProcedure, adopted bool) {
	informedUsers := presentElectors(g.users, minutes.StandingInformed, noBallot)
	switch procedure {
	case doubleMajority, proxyBetweenUsers, directorOverrules, implementationRefused, noQuorum:
		decision.Charter.Rule = doubleMajorityRule()
		// If the proposal fails, the professionals vote it down. In a good-faith department, users do so half of the
		// time.
		usersVoteNo := !adopted && g.goodFaith != nil && g.chance(50)
		decision.Electorate = append(g.voters(g.users, !usersVoteNo),
			g.voters(g.professionals, adopted || usersVoteNo)...)
	case jointMajority, secretBallot, deferred:
		decision.Electorate = g.jointVotes(adopted)
	case ratified:
		decision.Charter.Ratification = minutes.RatificationMerit
		decision.Electorate = g.jointVotes(adopted)
	case consent, objectionDismissed:
		decision.Charter.Rule = &minutes.Rule{Method: minutes.MethodConsent}
		decision.Electorate = g.consentElectors(minutes.ChoiceFor)
	case claimedConsensus:
		decision.Charter.Rule = &minutes.Rule{Method: minutes.MethodConsensus}
		decision.ClaimedConsensus, decision.ClaimedOutcome = true, minutes.OutcomeAdopted
		decision.Electorate = g.consentElectors(noBallot)
	case onlyUsersVote:
		delegatedVoters := g.votersWithRights(g.users, adopted, minutes.StandingDelegated)
		decision.Electorate = append(delegatedVoters,
			presentElectors(g.professionals, minutes.StandingInformed, noBallot)...)
	case usersOutweighed:
		decision.Electorate = g.votersOutweighingUsers(adopted)
	case proxyToProfessional:
		decision.Electorate = append(g.voters(g.users, true), g.voters(g.professionals, true)...)
	case usersAdvise:
		decision.Electorate = append(g.advisers(), g.voters(g.professionals, adopted)...)
	case directorAfterAdvice, directorDecidesAlone:
		decision.Charter.Rule = &minutes.Rule{Method: minutes.MethodSole, Holder: director}
		decision.Electorate = append(informedUsers, g.voters([]string{director}, adopted)...)
		if procedure == directorAfterAdvice {
			copy(decision.Electorate, g.advisers())
		}
	case usersInformed:
		decision.Electorate = append(informedUsers, g.voters(g.professionals, adopted)...)
	case usersAbsent:
		decision.Electorate = append(g.absentUsers(), g.voters(g.professionals, adopted)...)
	case usersWithoutRights:
		usersWithoutVote := presentElectors(g.users, minutes.StandingNone, noBallot)
		decision.Electorate = append(usersWithoutVote, g.voters(g.professionals, adopted)...)
	default:
		decision.Electorate = g.voters(g.professionals, adopted)
	}
}

// noBallot is the ballot of a person who did not vote, or whose choice is not recorded.
const noBallot minutes.Choice = ""

func doubleMajorityRule() *minutes.Rule {
	rule := &minutes.Rule{Method: minutes.MethodConstituencies, Tie: minutes.TieStatusQuo}
	for _, group := range []minutes.Constituency{minutes.ConstituencyUser, minutes.ConstituencyProfessional} {
		rule.Constituencies = append(rule.Constituencies, minutes.ConstituencyRule{
			Of: []minutes.Constituency{group}, Threshold: minutes.Majority, Base: minutes.BaseCast,
		})
	}
	return rule
}

// Where service users vote, they come first in decision.Electorate.
func (g *generator) addSpecialCircumstances(decision *minutes.Decision, procedure decisionProcedure) {
	switch procedure {
	case secretBallot:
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
	case proxyBetweenUsers:
		elector := &decision.Electorate[len(g.users)-1]
		elector.Present, elector.Ballot = false, decision.Electorate[0].Ballot
		elector.Proxy = &minutes.Proxy{To: g.users[0], Instructed: true}
	case proxyToProfessional:
		for i := range g.users {
			elector := &decision.Electorate[i]
			elector.Present, elector.Ballot = false, minutes.ChoiceFor
			elector.Proxy = &minutes.Proxy{To: g.professionals[0]}
		}
	case noQuorum:
		decision.Charter.Rule.Quorum = &minutes.Quorum{Fraction: minutes.Fraction{Num: 1, Den: 1}}
		elector := &decision.Electorate[len(decision.Electorate)-1]
		elector.Present, elector.Ballot = false, noBallot
	case noRule:
		decision.Charter = nil
	case deferred:
		decision.Acts = append(decision.Acts, minutes.Act{Kind: minutes.ActDeferred})
		for i := range decision.Electorate {
			decision.Electorate[i].Ballot = noBallot
		}
	case ratified, usersAdvise:
		directorAgrees := g.chance(g.chances().outcomeRatified)
		decision.Acts = append(decision.Acts,
			minutes.Act{Kind: minutes.ActFinalAct, By: director, SameAsOutcome: &directorAgrees,
				At: g.daysAfter(2, 20)})
	case directorOverrules:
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

func (g *generator) addFollowUp(decision *minutes.Decision, procedure decisionProcedure) {
	if g.goodFaith != nil {
		g.addGoodFaithFollowUp(decision)
		return
	}
	if procedure == implementationRefused {
		decision.Acts = append(decision.Acts,
			minutes.Act{Kind: minutes.ActImplementationRefused, By: director, At: g.daysAfter(5, 60)})
		return
	}

	if procedure == directorOverrules || !g.chance(60) {
		return
	}

	due := g.closedAt.AddDate(0, 0, 20+g.rng.IntN(80)).Truncate(day)
	decision.Acts = append(decision.Acts,
		minutes.Act{Kind: minutes.ActImplementationDue, Owner: director, Due: minutes.Deadline{At: due, WholeDay: true}})

	doneAt := due.AddDate(0, 0, g.rng.IntN(40)-20)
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

func (g *generator) voters(group []string, inFavour bool) []minutes.Elector {
	return g.votersWithRights(group, inFavour, minutes.StandingBindingVote)
}

func (g *generator) votersWithRights(group []string, inFavour bool, standing minutes.Standing) []minutes.Elector {
	majorityChoice, opposite := minutes.ChoiceFor, minutes.ChoiceAgainst
	if !inFavour {
		majorityChoice, opposite = opposite, majorityChoice
	}

	electors := presentElectors(group, standing, majorityChoice)
	for i := len(group)/2 + 1; i < len(group); i++ {
		electors[i].Ballot = pick(g.rng, []minutes.Choice{
			majorityChoice, majorityChoice, opposite, minutes.ChoiceAbstain,
		})
	}

	return electors
}

// jointVotes returns the ballots of service users and professionals who vote as one electorate. Sometimes the two
// groups disagree. The professionals then usually win, but in a department that sincerely involves service users
// (g.goodFaith), the users win half of the time.
func (g *generator) jointVotes(adopted bool) []minutes.Elector {
	groupsDisagree := g.chance(g.chances().groupsDisagree)
	if groupsDisagree && g.goodFaith != nil && g.chance(50) {
		return g.usersPrevail(adopted)
	}

	usersInFavour := adopted
	if groupsDisagree {
		usersInFavour = !adopted
	}
	return append(g.voters(g.users, usersInFavour), g.voters(g.professionals, adopted)...)
}

func (g *generator) consentElectors(ballot minutes.Choice) []minutes.Elector {
	return presentElectors(slices.Concat(g.users, g.professionals), minutes.StandingConsent, ballot)
}

func presentElectors(group []string, standing minutes.Standing, ballot minutes.Choice) (electors []minutes.Elector) {
	for _, id := range group {
		electors = append(electors,
			minutes.Elector{Participant: id, Standing: standing, Weight: 1, Present: true, Ballot: ballot})
	}
	return electors
}

func (g *generator) advisers() []minutes.Elector {
	consultedUsers := presentElectors(g.users, minutes.StandingConsulted, noBallot)
	for i := range consultedUsers {
		if i == 0 || g.chance(70) {
			consultedUsers[i].Advice = pick(g.rng,
				[]minutes.Choice{minutes.ChoiceFor, minutes.ChoiceFor, minutes.ChoiceAgainst})
		}
	}

	return consultedUsers
}

func (g *generator) absentUsers() []minutes.Elector {
	electors := g.voters(g.users, true)
	for i := range electors {
		electors[i].Present, electors[i].Ballot = false, noBallot
	}
	return electors
}

// votersOutweighingUsers returns all service users and three professionals as voters with ballots. Each professional's
// vote outweighs all the users together, so the users cannot affect the outcome.
func (g *generator) votersOutweighingUsers(adopted bool) []minutes.Elector {
	professionalVoters := g.voters(g.professionals[:3], adopted)
	for i := range professionalVoters {
		professionalVoters[i].Weight = int64(len(g.users)) + 1
		if professionalVoters[i].Ballot == minutes.ChoiceAbstain { // all three professionals take a side
			professionalVoters[i].Ballot = minutes.ChoiceAgainst
		}
	}

	return append(g.voters(g.users, adopted), professionalVoters...)
}
