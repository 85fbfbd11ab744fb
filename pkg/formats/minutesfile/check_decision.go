package minutesfile

import "slices"

func (c *checker) checkDecision(d *Decision, n *node) {
	if d.MemberRequest || d.AskedBy != "" {
		c.checkMemberRequest(d, n)
		return
	}

	electorateNode := n.get("electorate")
	if d.Charter != nil {
		c.checkParticipant(d.Charter.PrecommittedBy, n.get("charter").get("precommitted_by"))
	}

	electorsByID := c.checkElectorate(d.Electorate, electorateNode)
	for i := range d.Electorate {
		c.checkElector(&d.Electorate[i], electorateNode.entry(i), d.isSecret())
		c.checkProxy(&d.Electorate[i], electorateNode.entry(i), electorsByID)
	}

	c.checkOptions(d, n)
	if d.rule() != nil {
		c.checkRule(d, n.get("charter").get("rule"))
	}

	c.checkTallies(d, n)
	c.checkClaimedConsensus(d, n)
	c.checkOutcomeWithoutVote(d, n)
	c.checkFollowed(d, n)
	c.checkActs(d.Acts, n.get("acts"))
	if d.Charter != nil {
		c.checkRatifier(d.Charter, n.get("charter"))
		c.checkMatter(d.Charter, n.get("charter"))
	}
	for i, amendment := range d.Amendments {
		c.checkParticipant(amendment.Objector, n.get("amendments").entry(i).get("objector"))
	}
	c.checkDisputes(d, n)
}

func (c *checker) checkElectorate(electorate []Elector, n *node) map[string]*Elector {
	seenIDs := idSet{}
	electorsByID := make(map[string]*Elector, len(electorate))
	for i := range electorate {
		elector, idNode := &electorate[i], n.entry(i).get("participant")
		c.checkParticipant(elector.Participant, idNode)
		seenIDs.addUnique(c, elector.Participant, idNode, "minutes/duplicate-elector")
		if electorsByID[elector.Participant] == nil {
			electorsByID[elector.Participant] = elector
		}
	}

	return electorsByID
}

// checkElector checks that an elector's ballot, advice and mandate (voting instruction) fit the elector's voting rights
// (Standing) and the secrecy of the vote.
func (c *checker) checkElector(elector *Elector, n *node, isSecret bool) {
	ballotNode, castNode := n.get("ballot"), n.get("cast")
	if ballotNode != nil {
		c.checkVote(elector, ballotNode)
		if isSecret {
			c.report(ballotNode, "minutes/ballot-secret", "id", shorten(elector.Participant))
		}
	}

	if elector.Cast {
		c.checkVote(elector, castNode)
		if !isSecret {
			c.report(castNode, "minutes/cast-not-secret", "id", shorten(elector.Participant))
		}
	}

	if elector.Mandate != "" && !elector.Standing.HasVote() {
		c.report(n.get("mandate"), "minutes/mandate-without-vote",
			"id", shorten(elector.Participant), "standing", string(elector.Standing))
	}

	if elector.Advice != "" && elector.Standing != StandingConsulted {
		c.report(n.get("advice"), "minutes/advice-not-consulted",
			"id", shorten(elector.Participant), "standing", string(elector.Standing))
	}
}

func (c *checker) checkVote(elector *Elector, voteNode *node) {
	args := []string{"id", shorten(elector.Participant), "key", voteNode.key, "standing", string(elector.Standing)}
	switch {
	case !elector.Standing.HasVote():
		c.report(voteNode, "minutes/vote-without-standing", args...)
	case elector.Recused:
		c.report(voteNode, "minutes/vote-recused", args...)
	case !elector.Present && elector.Proxy == nil:
		c.report(voteNode, "minutes/vote-absent", args...)
	}
}

// checkProxy requires that the holder is another participant, who need not be in the electorate.
func (c *checker) checkProxy(elector *Elector, n *node, electorsByID map[string]*Elector) {
	if elector.Proxy == nil {
		return
	}

	holderNode := n.get("proxy").get("to")
	c.checkParticipant(elector.Proxy.To, holderNode)
	id, holderID := shorten(elector.Participant), shorten(elector.Proxy.To)
	holder := electorsByID[elector.Proxy.To]
	switch {
	case !elector.Standing.HasVote():
		c.report(n.get("proxy"), "minutes/proxy-without-vote", "id", id, "standing", string(elector.Standing))
	case elector.Proxy.To == elector.Participant:
		c.report(holderNode, "minutes/proxy-to-self", "id", id)
	case holder == nil:
	case holder.Proxy != nil:
		c.report(holderNode, "minutes/proxy-chain", "id", id, "holder", holderID)
	case !holder.Present:
		c.report(holderNode, "minutes/proxy-holder-absent", "id", id, "holder", holderID)
	}
}

// checkClaimedConsensus validates a decision that the minutes describe as a consensus. Such a decision needs both
// `claimed_consensus` and its result, `claimed_outcome`. It must not have `stated_outcome`, which is the result of a
// vote.
func (c *checker) checkClaimedConsensus(d *Decision, n *node) {
	switch {
	case d.ClaimedConsensus && d.StatedOutcome != "":
		c.report(n.get("stated_outcome"), "minutes/stated-and-claimed")
	case d.ClaimedConsensus && d.ClaimedOutcome == "":
		c.report(n.get("claimed_consensus"), "minutes/claim-without-outcome")
	case !d.ClaimedConsensus && d.ClaimedOutcome != "":
		c.report(n.get("claimed_outcome"), "minutes/outcome-without-claim")
	}
}

// A decision without a vote is adopted whatever `stated_outcome` says.
func (c *checker) checkOutcomeWithoutVote(d *Decision, n *node) {
	rule := d.rule()
	if rule == nil || rule.Method != MethodAgreement && rule.Method != MethodElsewhere {
		return
	}

	isDeferred := slices.ContainsFunc(d.Acts, func(act Act) bool { return act.Kind == ActDeferred })
	if !isDeferred && d.StatedOutcome != "" && d.StatedOutcome != OutcomeAdopted {
		c.reportContradiction(n.get("stated_outcome"), "minutes/outcome-without-vote",
			"method", string(rule.Method), "outcome", string(d.StatedOutcome))
	}
}
