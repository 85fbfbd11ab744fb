package minutesfile

import "slices"

func (c *checker) checkTallies(d *Decision, n *node) {
	tallyNode := n.get("tally")
	subtotalsNode := n.get("tally_by_constituency")
	unnamedVotersNode := n.get("present_count")
	hasBallots := d.hasBallots()
	listsWhoVoted := slices.ContainsFunc(d.Electorate, func(e Elector) bool { return e.Cast })
	hasIndividualVotes := hasBallots || listsWhoVoted
	hasResult := tallyNode != nil || d.StatedOutcome != "" || c.isAgreement(d)

	switch {
	case hasBallots && d.isSecret(), listsWhoVoted && !d.isSecret():
		// Invalid, but checkElector has already reported it.
	case hasBallots && tallyNode != nil:
		c.report(tallyNode, "minutes/tally-not-secret", "key", "tally")
	case hasBallots && subtotalsNode != nil:
		c.report(subtotalsNode, "minutes/tally-not-secret", "key", "tally_by_constituency")
	// A count of unnamed voters needs totals or an outcome, and cannot be combined with individual votes.
	case unnamedVotersNode != nil && (hasIndividualVotes || !hasResult):
		c.report(unnamedVotersNode, "minutes/count-without-totals")
	case tallyNode != nil:
		c.checkTallyNumbers(d, n, listsWhoVoted)
		c.checkVotersAttended(d, unnamedVotersNode)
	// The totals are missing. A secret vote may state just its outcome, because its totals may be withheld.
	case subtotalsNode != nil, listsWhoVoted && d.StatedOutcome == "":
		c.report(n, "minutes/tally-missing")
	}
}

func (c *checker) checkTallyNumbers(d *Decision, n *node, hasTurnoutList bool) {
	maxVotes, maxByConstituency := c.possibleVotes(d, hasTurnoutList)
	exceedsMax := d.Tally.Sum() > maxVotes
	switch {
	case exceedsMax && hasTurnoutList:
		c.reportAboveMaximum(n.get("tally"), "minutes/tally-too-large", d.Tally.Sum(), maxVotes)
	case exceedsMax && c.participantsValid():
		c.reportAboveMaximum(n.get("tally"), "minutes/tally-beyond-voters", d.Tally.Sum(), maxVotes)
	case exceedsMax:
		// Report nothing: the list of participants already has errors, so maxVotes is unreliable.
	case c.participants != nil:
		if ok := c.checkConstituencyTallies(d, n.get("tally_by_constituency"), maxByConstituency); ok {
			c.checkRequiredTallies(d, n, maxByConstituency)
		}
	}
}

func (c *checker) checkVotersAttended(d *Decision, unnamedVotersNode *node) {
	if unnamedVotersNode != nil && c.file.unlistedVoters(d) > 0 {
		c.reportContradiction(unnamedVotersNode, "minutes/more-votes-than-people",
			"votes", formatInt(d.Tally.Sum()), "people", formatInt(c.file.countPeople()))
	}
}

// unlistedVoters returns how many more people voted in d than the whole meeting has. A file without participants says
// nothing about who was there.
func (f *File) unlistedVoters(d *Decision) int64 {
	if d.Tally == nil || len(f.Participants) == 0 {
		return 0
	}

	voters := int64(len(d.Electorate)) + d.PresentCount.sum()
	return max(0, min(voters, d.Tally.Sum())-f.countPeople())
}

func (f *File) countPeople() int64 {
	return int64(len(f.Participants)) + f.Session.PresentCount.sum()
}

// possibleVotes returns the highest number of votes that could have been cast in d, in total and by constituency. If
// listsWhoVoted is true, it counts the electors marked as having voted. Otherwise it counts all voters who were present
// or had a proxy.
func (c *checker) possibleVotes(d *Decision, listsWhoVoted bool) (total int64, byConstituency map[Constituency]int64) {
	byConstituency = map[Constituency]int64{}
	for i := range d.Electorate {
		elector := &d.Electorate[i]
		countsTowardsMax := elector.Cast
		if !listsWhoVoted {
			isPresentOrRepresented := elector.Present || elector.Proxy != nil
			countsTowardsMax = elector.Standing.HasVote() && !elector.Recused && isPresentOrRepresented
		}
		if !countsTowardsMax {
			continue
		}

		total += elector.Weight
		if elector.SideHidden {
			byConstituency[""] += elector.Weight
		} else if participant := c.participants[elector.Participant]; participant != nil {
			byConstituency[participant.Constituency] += elector.Weight
		}
	}

	if !listsWhoVoted && d.PresentCount != nil { // voters who are counted but not named have one vote each
		for code, people := range *d.PresentCount {
			total += people
			byConstituency[code] += people
		}
	}

	return total, byConstituency
}

func (c *checker) checkRequiredTallies(d *Decision, n *node, maxVotes map[Constituency]int64) {
	statesOutcomeInstead := d.isSecret() && d.StatedOutcome != "" && len(d.TallyByConstituency) == 0
	if d.rule() == nil || d.Tally.Sum() == 0 || statesOutcomeInstead {
		return
	}

	for _, condition := range d.Charter.Rule.Constituencies {
		for _, code := range condition.Of {
			if _, hasSubtotal := d.TallyByConstituency[code]; !hasSubtotal && maxVotes[code] > 0 {
				c.reportMissingKey(n, "tally_by_constituency", "minutes/tally-part-missing",
					"constituency", shorten(string(code)))
				return
			}
		}
	}
}

// checkConstituencyTallies compares the subtotals of the constituencies with the overall vote totals, and reports
// whether they agree. If every constituency with voters has a subtotal, the subtotals must add up to the totals.
// Otherwise they must not exceed the totals.
func (c *checker) checkConstituencyTallies(d *Decision, n *node, maxVotes map[Constituency]int64) (ok bool) {
	if n == nil {
		return true
	}

	var sum Tally
	for _, subtotalNode := range n.childNodes() {
		code := Constituency(subtotalNode.key)
		subtotal := d.TallyByConstituency[code]
		sum.For += subtotal.For
		sum.Against += subtotal.Against
		sum.Abstain += subtotal.Abstain
		if subtotal.Sum() > maxVotes[code] {
			c.reportAboveMaximum(subtotalNode, "minutes/tally-part-too-large", subtotal.Sum(), maxVotes[code],
				"constituency", shorten(subtotalNode.key))
			return false
		}
	}

	allHaveSubtotal := true
	for code := range maxVotes {
		if _, hasSubtotal := d.TallyByConstituency[code]; !hasSubtotal {
			allHaveSubtotal = false
		}
	}

	comparisons := []struct {
		choice             Choice
		subtotalSum, total int64
	}{
		{ChoiceFor, sum.For, d.Tally.For},
		{ChoiceAgainst, sum.Against, d.Tally.Against},
		{ChoiceAbstain, sum.Abstain, d.Tally.Abstain},
	}
	for _, votes := range comparisons {
		isTooLow := allHaveSubtotal && votes.subtotalSum < votes.total
		if isTooLow || votes.subtotalSum > votes.total {
			c.report(n, "minutes/tally-parts-differ", "choice", string(votes.choice),
				"parts", formatInt(votes.subtotalSum), "whole", formatInt(votes.total))
			return false
		}
	}

	return true
}
