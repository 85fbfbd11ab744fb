package sampledata

import (
	"slices"
	"time"

	"tavolo/pkg/formats/minutesfile"
)

func (g *generator) generateDecision(id string, procedure decisionProcedure) minutesfile.Decision {
	decision := minutesfile.Decision{ID: id, Charter: &minutesfile.Charter{Rule: &minutesfile.Rule{
		Method: minutesfile.MethodMajority, Threshold: minutesfile.Majority, Base: minutesfile.BaseCast, Tie: minutesfile.TieStatusQuo,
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
func (g *generator) setRuleAndVoters(decision *minutesfile.Decision, procedure decisionProcedure, adopted bool) {
	informedUsers := presentElectors(g.users, minutesfile.StandingInformed, noBallot)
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
		decision.Charter.Ratification = minutesfile.RatificationMerit
		decision.Electorate = g.jointVotes(adopted)
	case consent, objectionDismissed:
		decision.Charter.Rule = &minutesfile.Rule{Method: minutesfile.MethodConsent}
		decision.Electorate = g.consentElectors(minutesfile.ChoiceFor)
	case claimedConsensus:
		decision.Charter.Rule = &minutesfile.Rule{Method: minutesfile.MethodConsensus}
		decision.ClaimedConsensus, decision.ClaimedOutcome = true, minutesfile.OutcomeAdopted
		decision.Electorate = g.consentElectors(noBallot)
	case onlyUsersVote:
		delegatedVoters := g.votersWithRights(g.users, adopted, minutesfile.StandingDelegated)
		decision.Electorate = append(delegatedVoters,
			presentElectors(g.professionals, minutesfile.StandingInformed, noBallot)...)
	case usersOutweighed:
		decision.Electorate = g.votersOutweighingUsers(adopted)
	case proxyToProfessional:
		decision.Electorate = append(g.voters(g.users, true), g.voters(g.professionals, true)...)
	case usersAdvise:
		decision.Electorate = append(g.advisers(), g.voters(g.professionals, adopted)...)
	case directorAfterAdvice, directorDecidesAlone:
		decision.Charter.Rule = &minutesfile.Rule{Method: minutesfile.MethodSole, Holder: director}
		decision.Electorate = append(informedUsers, g.voters([]string{director}, adopted)...)
		if procedure == directorAfterAdvice {
			copy(decision.Electorate, g.advisers())
		}
	case usersInformed:
		decision.Electorate = append(informedUsers, g.voters(g.professionals, adopted)...)
	case usersAbsent:
		decision.Electorate = append(g.absentUsers(), g.voters(g.professionals, adopted)...)
	case usersWithoutRights:
		usersWithoutVote := presentElectors(g.users, minutesfile.StandingNone, noBallot)
		decision.Electorate = append(usersWithoutVote, g.voters(g.professionals, adopted)...)
	default:
		decision.Electorate = g.voters(g.professionals, adopted)
	}
}

// noBallot is the ballot of a person who did not vote, or whose choice is not recorded.
const noBallot minutesfile.Choice = ""

func doubleMajorityRule() *minutesfile.Rule {
	rule := &minutesfile.Rule{Method: minutesfile.MethodConstituencies, Tie: minutesfile.TieStatusQuo}
	for _, group := range []minutesfile.Constituency{minutesfile.ConstituencyUser, minutesfile.ConstituencyProfessional} {
		rule.Constituencies = append(rule.Constituencies, minutesfile.ConstituencyRule{
			Of: []minutesfile.Constituency{group}, Threshold: minutesfile.Majority, Base: minutesfile.BaseCast,
		})
	}
	return rule
}

// Where service users vote, they come first in decision.Electorate.
func (g *generator) addSpecialCircumstances(decision *minutesfile.Decision, procedure decisionProcedure) {
	switch procedure {
	case secretBallot:
		decision.Charter.Secret, decision.Tally = true, &minutesfile.Tally{}
		for i := range decision.Electorate {
			elector := &decision.Electorate[i]
			switch elector.Ballot {
			case minutesfile.ChoiceFor:
				decision.Tally.For++
			case minutesfile.ChoiceAgainst:
				decision.Tally.Against++
			case minutesfile.ChoiceAbstain:
				decision.Tally.Abstain++
			}
			elector.Cast = elector.Ballot != noBallot
			elector.Ballot = noBallot
		}
	case proxyBetweenUsers:
		elector := &decision.Electorate[len(g.users)-1]
		elector.Present, elector.Ballot = false, decision.Electorate[0].Ballot
		elector.Proxy = &minutesfile.Proxy{To: g.users[0], Instructed: true}
	case proxyToProfessional:
		for i := range g.users {
			elector := &decision.Electorate[i]
			elector.Present, elector.Ballot = false, minutesfile.ChoiceFor
			elector.Proxy = &minutesfile.Proxy{To: g.professionals[0]}
		}
	case noQuorum:
		decision.Charter.Rule.Quorum = &minutesfile.Quorum{Fraction: minutesfile.Fraction{Num: 1, Den: 1}}
		elector := &decision.Electorate[len(decision.Electorate)-1]
		elector.Present, elector.Ballot = false, noBallot
	case noRule:
		decision.Charter = nil
	case deferred:
		decision.Acts = append(decision.Acts, minutesfile.Act{Kind: minutesfile.ActDeferred})
		for i := range decision.Electorate {
			decision.Electorate[i].Ballot = noBallot
		}
	case ratified, usersAdvise:
		directorAgrees := g.chance(g.chances().outcomeRatified)
		decision.Acts = append(decision.Acts,
			minutesfile.Act{Kind: minutesfile.ActFinalAct, By: director, SameAsOutcome: &directorAgrees,
				At: g.daysAfter(2, 20)})
	case directorOverrules:
		decision.Acts = append(decision.Acts,
			minutesfile.Act{Kind: minutesfile.ActReversed, By: director, At: g.daysAfter(3, 25)})
	case objectionDismissed:
		decision.Electorate[0].Ballot = minutesfile.ChoiceAgainst
		for i := range g.users[1:] { // make the other users absent, so that only the objection remains
			elector := &decision.Electorate[i+1]
			elector.Present, elector.Ballot = false, noBallot
		}
		facilitator := g.professionals[len(g.professionals)-1]
		decision.Acts = append(decision.Acts,
			minutesfile.Act{Kind: minutesfile.ActObjectionRaised, Objector: g.users[0], At: g.openedAt.Add(time.Hour)},
			minutesfile.Act{
				Kind: minutesfile.ActObjectionDismissed, Objector: g.users[0], By: facilitator, At: g.openedAt.Add(70 * time.Minute),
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

func (g *generator) addFollowUp(decision *minutesfile.Decision, procedure decisionProcedure) {
	if g.goodFaith != nil {
		g.addGoodFaithFollowUp(decision)
		return
	}
	if procedure == implementationRefused {
		decision.Acts = append(decision.Acts,
			minutesfile.Act{Kind: minutesfile.ActImplementationRefused, By: director, At: g.daysAfter(5, 60)})
		return
	}

	if procedure == directorOverrules || !g.chance(60) {
		return
	}

	due := g.closedAt.AddDate(0, 0, 20+g.rng.IntN(80)).Truncate(day)
	decision.Acts = append(decision.Acts,
		minutesfile.Act{Kind: minutesfile.ActImplementationDue, Owner: director, Due: minutesfile.Deadline{At: due, WholeDay: true}})

	doneAt := due.AddDate(0, 0, g.rng.IntN(40)-20)
	if isInRestOfYear := doneAt.After(g.closedAt) && doneAt.Before(g.yearEnd); !isInRestOfYear {
		return
	}

	percentile := g.rng.IntN(100)
	switch {
	case percentile < 70:
		decision.Acts = append(decision.Acts, minutesfile.Act{Kind: minutesfile.ActImplemented, At: doneAt})
	case percentile < 84:
		decision.Acts = append(decision.Acts, minutesfile.Act{Kind: minutesfile.ActImplementationExplained, At: doneAt})
	}
}

func (g *generator) voters(group []string, inFavour bool) []minutesfile.Elector {
	return g.votersWithRights(group, inFavour, minutesfile.StandingBindingVote)
}

func (g *generator) votersWithRights(group []string, inFavour bool, standing minutesfile.Standing) []minutesfile.Elector {
	majorityChoice, opposite := minutesfile.ChoiceFor, minutesfile.ChoiceAgainst
	if !inFavour {
		majorityChoice, opposite = opposite, majorityChoice
	}

	electors := presentElectors(group, standing, majorityChoice)
	for i := len(group)/2 + 1; i < len(group); i++ {
		electors[i].Ballot = pick(g.rng, []minutesfile.Choice{
			majorityChoice, majorityChoice, opposite, minutesfile.ChoiceAbstain,
		})
	}

	return electors
}

// jointVotes returns the ballots of service users and professionals who vote as one electorate. Sometimes the two
// groups disagree. The professionals then usually win, but in a department that sincerely involves service users
// (g.goodFaith), the users win half of the time.
func (g *generator) jointVotes(adopted bool) []minutesfile.Elector {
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

func (g *generator) consentElectors(ballot minutesfile.Choice) []minutesfile.Elector {
	return presentElectors(slices.Concat(g.users, g.professionals), minutesfile.StandingConsent, ballot)
}

func presentElectors(group []string, standing minutesfile.Standing, ballot minutesfile.Choice) (electors []minutesfile.Elector) {
	for _, id := range group {
		electors = append(electors,
			minutesfile.Elector{Participant: id, Standing: standing, Weight: 1, Present: true, Ballot: ballot})
	}
	return electors
}

func (g *generator) advisers() []minutesfile.Elector {
	consultedUsers := presentElectors(g.users, minutesfile.StandingConsulted, noBallot)
	for i := range consultedUsers {
		if i == 0 || g.chance(70) {
			consultedUsers[i].Advice = pick(g.rng,
				[]minutesfile.Choice{minutesfile.ChoiceFor, minutesfile.ChoiceFor, minutesfile.ChoiceAgainst})
		}
	}

	return consultedUsers
}

func (g *generator) absentUsers() []minutesfile.Elector {
	electors := g.voters(g.users, true)
	for i := range electors {
		electors[i].Present, electors[i].Ballot = false, noBallot
	}
	return electors
}

// votersOutweighingUsers returns all service users and three professionals as voters with ballots. Each professional's
// vote outweighs all the users together, so the users cannot affect the outcome.
func (g *generator) votersOutweighingUsers(adopted bool) []minutesfile.Elector {
	professionalVoters := g.voters(g.professionals[:3], adopted)
	for i := range professionalVoters {
		professionalVoters[i].Weight = int64(len(g.users)) + 1
		if professionalVoters[i].Ballot == minutesfile.ChoiceAbstain { // all three professionals take a side
			professionalVoters[i].Ballot = minutesfile.ChoiceAgainst
		}
	}

	return append(g.voters(g.users, adopted), professionalVoters...)
}
