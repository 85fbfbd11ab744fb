package role

import (
	"cmp"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file explains why a role is not decisive. It removes one obstacle after another from a copy of the case and
// judges the copy again, until the role is decisive or the next obstacle cannot be removed.

// Obstacle is a reason that prevented a decisive role.
type Obstacle struct {
	// Rule is the ID of the role rule that applied; see Rules.
	Rule   int
	Reason Reason
	// Remedy is a stable code for the change that would have removed the obstacle.
	Remedy string
}

// maxObstacles limits the iterations in Obstacles. It is the number of role rules, R0 to R13, each of which can apply
// once.
const maxObstacles = 14

// Obstacles explains why the party's role was not decisive. It removes one obstacle after another from a copy of the
// case, and returns them in that order. decisiveWithout says whether the role became decisive in the end. For a role
// that is already decisive, it returns nil and false.
func (c *Case) Obstacles(party Party) (obstacles []Obstacle, decisiveWithout bool) {
	trial := c.trialCopy()
	for range maxObstacles {
		j := trial.judge(party)
		if j.Role == Decisive {
			return obstacles, len(obstacles) > 0
		}

		remedy := trial.removeObstacle(&j, &party)
		alreadyTried := slices.ContainsFunc(obstacles, func(o Obstacle) bool { return o.Remedy == remedy })
		if remedy == "" || alreadyTried {
			return obstacles, false
		}

		obstacles = append(obstacles, Obstacle{Rule: j.Rule, Reason: j.Reason, Remedy: remedy})
		trial = trial.trialCopy() // a new copy has no stale caches
	}

	return obstacles, false
}

// trialCopy returns a copy of the case that the caller may change, to see which role would result. Judging the copy
// skips the computation of voting power.
func (c *Case) trialCopy() *Case {
	d := c.Decision.Clone()
	d.Charter = proto.CloneOf(d.Charter)
	for i, e := range d.Electors {
		d.Electors[i] = proto.CloneOf(e)
	}

	trial := c.withDecision(d)
	trial.Participants = slices.Clone(c.Participants)
	trial.Games = c.Games // share the cache
	trial.OnlyRoles = true
	return trial
}

// removeObstacle changes the case so that j.Reason no longer keeps the party from a decisive role. It returns a code
// that names the change, or "" if the meeting could not have avoided the obstacle. c must come from trialCopy.
func (c *Case) removeObstacle(j *Judgement, party *Party) string {
	vote := c.Decision
	switch j.Reason {
	case MinutesDisputed:
		vote.Disputed = false
		return "minutes_settled"
	case NoRule:
		vote.Charter = cmp.Or(vote.Charter, &eventv1.Charter{})
		vote.Charter.Rule = &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}
		if c.isMultiOption() {
			vote.Charter.Rule.Method = eventv1.Method_METHOD_APPROVAL
		}
		if vote.Outcome == eventv1.Outcome_OUTCOME_NO_DECISION {
			vote.Outcome = eventv1.Outcome_OUTCOME_ADOPTED
		}

		return "rule_recorded"
	case NoDecision:
		vote.Outcome = eventv1.Outcome_OUTCOME_ADOPTED
		vote.Acts = slices.DeleteFunc(vote.Acts, hasKind(eventv1.ActKind_ACT_KIND_DEFERRED))
		return "decision_reached"
	case UnverifiedConsensus:
		vote.Claimed = eventv1.Outcome_OUTCOME_UNSPECIFIED
		c.addBallots(party)
		return "assent_recorded"
	case ProxyOutOfConstituency:
		for _, id := range party.Members {
			if e := vote.ElectorOf(id); e.GetProxy() != nil {
				e.Proxy.Instructed = true
			}
		}
		return "proxy_instructed"
	case TokenVote: // the party's vote could never change the outcome
		return c.setInclusiveRule()
	case NeedsRatification:
		vote.Charter.Ratification = eventv1.Ratification_RATIFICATION_NONE
		return "no_ratification_on_merits"
	case ObjectionDismissed:
		for i, a := range vote.Acts {
			// Keep the objection, because it shows that the party took part.
			if a.Kind == eventv1.ActKind_ACT_KIND_OBJECTION_DISMISSED {
				vote.Acts[i].ActRecorded = proto.CloneOf(a.ActRecorded)
				vote.Acts[i].ByElectorate = true
			}
		}
		return "objection_judged_by_group"
	case Overridden:
		vote.Acts = slices.DeleteFunc(vote.Acts, replacesDecision)
		return "not_reversed"
	case ImplementationRefused:
		vote.Acts = slices.DeleteFunc(vote.Acts, hasKind(eventv1.ActKind_ACT_KIND_IMPLEMENTATION_REFUSED))
		return "not_refused"
	}

	// These two role rules share a reason (VoiceOnly), so only their IDs tell them apart.
	const ruleWithoutVote, ruleTookNoPart = 4, 5
	switch j.Rule {
	case ruleWithoutVote:
		return c.giveVotes(party)
	case ruleTookNoPart:
		c.addBallots(party)
		return "taking_part"
	}

	return ""
}

// hasKind returns a predicate that matches acts of one kind.
func hasKind(kind eventv1.ActKind) func(decision.Act) bool {
	return func(a decision.Act) bool { return a.Kind == kind }
}

// giveVotes changes a what-if copy of the case, so that every member of the party has a binding vote and a ballot. It
// returns the code of that remedy.
func (c *Case) giveVotes(party *Party) string {
	// A group without members gets an invented member from the first of its constituencies (Sits).
	if len(party.Members) == 0 && len(party.Sits) > 0 {
		c.Participants = append(c.Participants, Participant{ID: party.Who, Constituency: party.Sits[0]})
		party.Members = []string{party.Who}
	}

	vote := c.Decision
	for _, id := range party.Members {
		elector := vote.ElectorOf(id)
		if elector == nil {
			elector = &eventv1.Elector{Participant: id, Constituency: c.constituency(id)}
			vote.Electors = append(vote.Electors, elector)
		}
		elector.Standing = eventv1.Standing_STANDING_BINDING_VOTE
		elector.Recused, elector.Present = false, true
		elector.Weight = max(elector.Weight, 1)
	}

	c.addBallots(party)
	return "binding_vote"
}

// addBallots changes a what-if copy of the case: it adds a ballot for every member of the party who could vote but did
// not.
func (c *Case) addBallots(party *Party) {
	d := c.Decision
	if d.Ballots == nil {
		d.Ballots = map[string]decision.Ballot{}
	}

	for _, id := range party.Members {
		_, voted := d.Ballots[id]
		elector := d.ElectorOf(id)
		mayVote := decision.Binding(elector.GetStanding()) && !elector.GetRecused()
		if mayVote && !voted {
			d.Ballots[id] = c.plausibleBallot(elector)
		}
	}
}

// plausibleBallot invents a ballot for an elector who cast none. It copies the ballot of another elector with the same
// mandate (a shared voting instruction). Without such an elector, it returns an abstention.
func (c *Case) plausibleBallot(e *eventv1.Elector) decision.Ballot {
	for _, other := range c.Decision.Electors {
		sharesMandate := e.Mandate != "" && other.Mandate == e.Mandate
		if b, voted := c.Decision.Ballots[other.Participant]; voted && sharesMandate {
			return decision.Ballot{Choice: b.Choice, Selection: b.Selection}
		}
	}

	if c.isMultiOption() {
		return decision.Ballot{} // an empty ballot, with no option marked
	}

	return decision.Ballot{Choice: eventv1.Choice_CHOICE_ABSTAIN}
}

// setInclusiveRule replaces the voting rule with one under which every group has some power, and returns the code of
// that remedy.
func (c *Case) setInclusiveRule() string {
	if c.isMultiOption() {
		// In approval voting, the other voters can always produce a tie that a single vote decides.
		c.Decision.Charter.Rule = &eventv1.Rule{
			Method: eventv1.Method_METHOD_APPROVAL, Options: uint32(len(c.Decision.Options)),
		}
		return "another_rule"
	}

	// For a yes/no vote, require a majority in every constituency.
	rule := &eventv1.Rule{Method: eventv1.Method_METHOD_CONSTITUENCIES}
	var seenConstituencies []string
	for _, v := range c.poll().Voters {
		if !slices.Contains(seenConstituencies, v.Constituency) {
			seenConstituencies = append(seenConstituencies, v.Constituency)
			rule.Constituencies = append(rule.Constituencies, &eventv1.ConstituencyRule{Of: []string{v.Constituency}})
		}
	}

	c.Decision.Charter.Rule = rule
	return "another_rule"
}
