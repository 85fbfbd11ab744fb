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

// Obstacle is something that kept a person or a group from sharing in a decision, such as having no vote.
type Obstacle struct {
	// Rule is the ID of the entry in the table Rules that gave the person or group a weaker role than Decisive.
	Rule   int
	Reason Reason
	// Remedy is a stable code for the change that would have removed the obstacle.
	Remedy string
}

// maxObstacles limits the loop in Case.Obstacles. It is the number of distinct IDs in the table Rules (0 to 13),
// because each can apply once.
const maxObstacles = 14

// Obstacles explains why a person or a group did not share in the decision (the role Decisive). In a copy of the data,
// it fixes one cause after another, for example by giving them a vote. It returns the causes in that order, and whether
// the role became Decisive in the end. If the role is already Decisive, it returns nil and false.
func (c *Case) Obstacles(party Party) (obstacles []Obstacle, becameDecisive bool) {
	whatIf := c.whatIfCopy()
	for range maxObstacles {
		roleResult := whatIf.deriveRole(party)
		if roleResult.Role == Decisive {
			return obstacles, len(obstacles) > 0
		}

		appliedChange := whatIf.removeObstacle(&roleResult, &party)
		isRepeatedChange := slices.ContainsFunc(obstacles, func(o Obstacle) bool { return o.Remedy == appliedChange })
		if appliedChange == "" || isRepeatedChange {
			return obstacles, false
		}

		obstacles = append(obstacles, Obstacle{Rule: roleResult.Rule, Reason: roleResult.Reason, Remedy: appliedChange})
		whatIf = whatIf.whatIfCopy() // a new copy has no stale caches
	}

	return obstacles, false
}

// whatIfCopy returns a copy of the decision's data that the caller may change, to see which roles would result.
// Deriving roles from the copy skips the computation of voting power.
func (c *Case) whatIfCopy() *Case {
	d := c.Decision.Clone()
	d.Charter = proto.CloneOf(d.Charter)
	for i, e := range d.Electors {
		d.Electors[i] = proto.CloneOf(e)
	}

	whatIf := c.withDecision(d)
	whatIf.Participants = slices.Clone(c.Participants)
	whatIf.Games = c.Games // Games is the cache of voting power, which is safe to share
	whatIf.OnlyRoles = true
	return whatIf
}

// removeObstacle edits a what-if copy of the decision, so that roleResult.Reason no longer keeps a person or a group
// from sharing in the decision. It returns a code for the change, or "" if the meeting could not have avoided the
// obstacle. c must come from whatIfCopy.
func (c *Case) removeObstacle(roleResult *Judgement, party *Party) string {
	vote := c.Decision
	switch roleResult.Reason {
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
	case TokenVote:
		return c.setInclusiveRule()
	case NeedsRatification:
		vote.Charter.Ratification = eventv1.Ratification_RATIFICATION_NONE
		return "no_ratification_on_merits"
	case ObjectionDismissed:
		for i, a := range vote.Acts {
			// Keep the objection, because it shows that the objector took part.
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

	// These rules share reasons, so only the ID tells them apart.
	const ruleWithoutVote, ruleTookNoPart, ruleOutsideLastWord = 4, 5, 9
	switch roleResult.Rule {
	case ruleOutsideLastWord:
		vote.Charter.OnlyAdvises = false
		return "own_last_word"
	case ruleWithoutVote:
		if vote.IsOutside() {
			vote.Charter.Rule = &eventv1.Rule{Method: eventv1.Method_METHOD_AGREEMENT}
			c.giveVotes(party)
			return "own_last_word"
		}
		return c.giveVotes(party)
	case ruleTookNoPart:
		c.addBallots(party)
		if roleResult.Reason == ParticipationUnknown {
			return "voters_recorded"
		}
		return "taking_part"
	}

	return ""
}

func hasKind(kind eventv1.ActKind) func(decision.Act) bool {
	return func(a decision.Act) bool { return a.Kind == kind }
}

// giveVotes edits a what-if copy of the decision, so that the person or every member of the group has a binding vote
// and a ballot. It returns the code for this change, for Obstacle.Remedy.
func (c *Case) giveVotes(party *Party) string {
	// An empty group gets an invented member.
	if len(party.Members) == 0 && len(party.Constituencies()) > 0 {
		c.Participants = append(c.Participants, Participant{ID: party.Who, Constituency: party.Constituencies()[0]})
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

func (c *Case) addBallots(party *Party) {
	d := c.Decision
	if d.Ballots == nil {
		d.Ballots = map[string]decision.Ballot{}
	}

	for _, id := range party.Members {
		_, voted := d.Ballots[id]
		elector := d.ElectorOf(id)
		if decision.CanVote(elector.GetStanding()) && !elector.GetRecused() && !voted {
			d.Ballots[id] = c.plausibleBallot(elector)
		}
	}
}

// plausibleBallot copies the ballot of another elector with the same mandate (a shared voting instruction). Otherwise
// it returns an abstention.
func (c *Case) plausibleBallot(e *eventv1.Elector) decision.Ballot {
	for _, other := range c.Decision.Electors {
		sharesMandate := e.Mandate != "" && other.Mandate == e.Mandate
		if b, voted := c.Decision.Ballots[other.Participant]; voted && sharesMandate {
			return decision.Ballot{Choice: b.Choice, Selection: b.Selection}
		}
	}

	if c.isMultiOption() {
		return decision.Ballot{}
	}

	return decision.Ballot{Choice: eventv1.Choice_CHOICE_ABSTAIN}
}

func (c *Case) setInclusiveRule() string {
	if c.isMultiOption() {
		// Approval voting gives every voter power, because two options can always be tied without that voter.
		c.Decision.Charter.Rule = &eventv1.Rule{
			Method: eventv1.Method_METHOD_APPROVAL, Options: uint32(len(c.Decision.Options)),
		}
		return "another_rule"
	}

	rule := &eventv1.Rule{Method: eventv1.Method_METHOD_CONSTITUENCIES}
	var seenConstituencies []string
	for _, v := range c.poll().Voters {
		if !slices.Contains(seenConstituencies, v.CountsFor) {
			seenConstituencies = append(seenConstituencies, v.CountsFor)
			rule.Constituencies = append(rule.Constituencies, &eventv1.ConstituencyRule{Of: []string{v.CountsFor}})
		}
	}

	c.Decision.Charter.Rule = rule
	return "another_rule"
}
