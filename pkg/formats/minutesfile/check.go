package minutesfile

import "strconv"

// This file checks a minutes file for contradictions: unknown ids, duplicates, replies to later contributions, and
// times in the wrong order. The checks of decisions and of questionnaire results are in the other check_*.go files.
//
// The checks skip the parts that could not be decoded. Those parts have already been reported, and more messages about
// them would mislead the author.

// checker validates a decoded File. It walks the File's syntax tree alongside, to report each problem at its position.
type checker struct {
	*reader
	file *File
	// participants maps ids to participants. It is nil if the list could not be decoded; every id is then accepted.
	participants map[string]*Participant
}

func checkFile(r *reader, f *File) {
	c := &checker{reader: r, file: f}
	root := f.root
	if entries := max(len(f.Items)+len(f.Refused), f.decisionCount()); entries > MaxEntries && len(r.problems) == 0 {
		r.reportFile("minutes/too-many-entries", "limit", strconv.Itoa(MaxEntries), "size", strconv.Itoa(entries))
		return
	}

	c.checkInitiative(root.get("initiative"))
	c.checkSession(root.get("session"))
	c.checkParticipants(root.get("participants"))
	c.fillElectorates()
	if r.valueCount > MaxValues {
		r.reportFile("minutes/too-many-values", "limit", strconv.Itoa(MaxValues), "size", strconv.Itoa(r.valueCount))
		return
	}

	c.checkItems(root.get("items"), root.get("refused_items"))
}

func (f *File) decisionCount() (count int) {
	for _, item := range f.Items {
		count += len(item.Decisions)
	}
	return count
}

func (c *checker) fillElectorates() {
	if !c.participantsValid() {
		return // the list of participants has problems, and the file is refused
	}

	for i := range c.file.Items {
		decisions, itemNode := c.file.Items[i].Decisions, c.root().get("items").entry(i)
		for j, decisionNode := range decisionNodes(itemNode) {
			if j < len(decisions) {
				c.fillElectorate(&decisions[j], decisionNode.get("electorate"))
			}
		}
	}
}

// fillElectorate completes the list of voters of a decision with the defaults of the format:
//
//   - A voter who was absent from the session is also absent from the decision, unless the voter's entry has a vote or
//     the key `present`.
//   - If a non-secret yes/no vote has a result but lists no voters, everyone who attended the session becomes a voter.
//   - So it is for an agreement, in which all of them were asked.
func (c *checker) fillElectorate(d *Decision, electorateNode *node) {
	for i := range d.Electorate {
		elector := &d.Electorate[i]
		participant := c.participants[elector.Participant]
		voted := elector.Ballot != "" || elector.Cast || elector.pickedOptions()
		absentFromSession := participant != nil && participant.Absent
		if absentFromSession && electorateNode.entry(i).get("present") == nil && !voted {
			elector.Present = false
		}
	}

	hasResultButNoVoters := electorateNode == nil && (d.Tally != nil || d.StatedOutcome != "")
	isPublicYesNoVote := !d.isSecret() && len(d.Options) == 0 && !d.ClaimedConsensus
	if !(hasResultButNoVoters && isPublicYesNoVote || electorateNode == nil && c.isAgreement(d)) {
		return
	}

	// These voters count as if the file listed them, or a small file could have millions.
	const valuesPerVoter = 3
	if c.valueCount += valuesPerVoter * len(c.file.Participants); c.valueCount > MaxValues {
		return
	}

	for _, participant := range c.file.Participants {
		if !participant.Absent && !participant.Guest {
			d.Electorate = append(d.Electorate, Elector{
				Participant: participant.ID, Standing: StandingBindingVote, Weight: DefaultWeight, Present: true,
			})
		}
	}

	if d.PresentCount == nil { // the attendees who are only counted, not named, become voters too
		d.PresentCount = c.file.Session.PresentCount
	}
}

func (c *checker) isAgreement(d *Decision) bool {
	rule, usual := d.rule(), c.file.Initiative.StandingRule
	if rule == nil && usual != nil && d.ClaimedConsensus && !c.file.Session.OpenedAt.Before(usual.Since.Begins()) {
		rule = usual.Rule
	}
	return rule != nil && rule.Method == MethodAgreement
}

func (c *checker) root() *node { return c.file.root }

func (d *Decision) isSecret() bool { return d.Charter != nil && d.Charter.Secret }

func (d *Decision) rule() *Rule {
	if d.Charter == nil {
		return nil
	}
	return d.Charter.Rule
}

// participantsValid reports whether the list of participants was decoded completely and has no duplicates. The map
// c.participants is nil if decoding failed, and is shorter than the list if an id occurs twice.
func (c *checker) participantsValid() bool {
	return c.participants != nil && len(c.participants) == len(c.file.Participants)
}

func decodedOK(n *node) bool { return n != nil && !n.hasError }

func (c *checker) checkInitiative(n *node) {
	initiative := c.file.Initiative
	if decodedOK(n) && initiative.Area != "" && initiative.Scope != ScopeArea {
		c.report(n.get("area"), "minutes/area-without-scope")
	}
	if defaultRuleNode := n.get("standing_rule"); decodedOK(defaultRuleNode) {
		c.checkStandingRule(initiative.StandingRule.Rule, defaultRuleNode.get("rule"))
	}
}

func (c *checker) checkSession(n *node) {
	session := c.file.Session
	if decodedOK(n) && !session.ClosedAt.IsZero() && session.ClosedAt.Before(session.OpenedAt) {
		c.report(n.get("closed_at"), "minutes/closed-before-opened")
	}
}

// idSet maps each id to the node where it first appeared. It is used to detect duplicates.
type idSet map[string]*node

// addUnique adds id, which appears at node n, to the set. If the id is a duplicate, it reports a problem with the
// given code instead. An empty id is ignored, because its node is missing or could not be decoded.
func (ids idSet) addUnique(c *checker, id string, n *node, code string) {
	if firstNode, isDuplicate := ids[id]; isDuplicate {
		c.report(n, code, "id", shorten(id), "first_line", strconv.Itoa(firstNode.line))
		return
	}
	if id != "" {
		ids[id] = n
	}
}

func (c *checker) checkParticipants(n *node) {
	if n == nil || n.kind != listNode {
		return
	}

	seenIDs := idSet{}
	byID := make(map[string]*Participant, len(c.file.Participants))
	for i := range c.file.Participants {
		participant := &c.file.Participants[i]
		if byID[participant.ID] == nil {
			byID[participant.ID] = participant
		}
		seenIDs.addUnique(c, participant.ID, n.entry(i).get("id"), "minutes/duplicate-participant")
	}

	if decodedOK(n) {
		c.participants = byID
	}
}

func (c *checker) checkParticipant(id string, n *node) {
	if n == nil || id == "" || c.participants == nil {
		return
	}
	if _, known := c.participants[id]; !known {
		c.report(n, "minutes/unknown-participant", "id", shorten(id))
	}
}

func (c *checker) checkParticipantList(ids []string, n *node) {
	for i, id := range ids {
		c.checkParticipant(id, n.entry(i))
	}
}

func (c *checker) checkItems(itemsNode, refusedItemsNode *node) {
	if itemsNode == nil || itemsNode.kind != listNode {
		return
	}

	itemIDs, decisionIDs := idSet{}, idSet{}
	for i := range c.file.Items {
		item, itemNode := &c.file.Items[i], itemsNode.entry(i)
		itemIDs.addUnique(c, item.ID, itemNode.get("id"), "minutes/duplicate-item")
		c.checkItemAuthors(item, itemNode)
		c.checkSources(item, itemNode)
		c.checkContributions(item.Contributions, itemNode.get("contributions"))

		for j, decisionNode := range decisionNodes(itemNode) {
			if j >= len(item.Decisions) {
				break
			}
			decisionIDs.addUnique(c, item.Decisions[j].ID, decisionNode.get("id"), "minutes/duplicate-decision")
			if decodedOK(decisionNode) {
				c.checkDecision(&item.Decisions[j], decisionNode)
			}
		}
	}

	// The rejected items share itemIDs, because an item cannot be both on the agenda and rejected.
	for i := range c.file.Refused {
		item, itemNode := &c.file.Refused[i], refusedItemsNode.entry(i)
		itemIDs.addUnique(c, item.ID, itemNode.get("id"), "minutes/duplicate-item")
		c.checkItemAuthors(item, itemNode)
	}
}

func (c *checker) checkItemAuthors(item *Item, n *node) {
	c.checkParticipant(item.ProposedBy, n.get("proposed_by"))
	for i, document := range item.Documents {
		c.checkParticipant(document.By, n.get("documents").entry(i).get("by"))
	}
}

// decisionNodes returns the nodes of an item's decisions, in the order of Item.Decisions. It returns nil if the item
// has both `decision` and `decisions`; the decoder has already reported that.
func decisionNodes(item *node) []*node {
	single, list := item.get("decision"), item.get("decisions")
	switch {
	case single != nil && list == nil:
		return []*node{single}
	case single == nil && list != nil && list.kind == listNode:
		return list.children
	}

	return nil
}

// If a contribution responds to another (the key `answers`), it must give the 1-based number of an earlier
// contribution.
func (c *checker) checkContributions(contributions []Contribution, n *node) {
	for i := range contributions {
		contribution, entry := &contributions[i], n.entry(i)
		c.checkParticipant(contribution.By, entry.get("by"))

		contributionNumber := int64(i) + 1
		repliedToNumber := formatInt(contribution.Answers)
		answersNode := entry.get("answers")
		switch {
		case contribution.Answers > int64(len(contributions)):
			c.report(answersNode, "minutes/answers-unknown",
				"number", repliedToNumber, "last", strconv.Itoa(len(contributions)))
		case contribution.Answers >= contributionNumber:
			c.report(answersNode, "minutes/answers-later",
				"number", repliedToNumber, "own", formatInt(contributionNumber))
		case answersNode == nil && contribution.Reply != "":
			c.report(entry.get("reply"), "minutes/reply-without-answers")
		}
	}
}
