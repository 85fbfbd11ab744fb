package minutes

import "strconv"

// Checks for contradictions within a file: unknown ids, duplicates, replies to later contributions, and times in the
// wrong order. Decisions have their own files (check_decision.go, check_rule.go, check_tally.go, check_act.go),
// and so have sources (check_sources.go).
//
// The checks skip parts that could not be decoded. They are already refused, and further problems in them would
// mislead.

// checker checks a File together with its tree, which has the positions.
type checker struct {
	*reader
	file *File
	// participants by id; nil if the list could not be decoded, and then every id is accepted
	participants map[string]*Participant
}

func check(r *reader, f *File) {
	c := &checker{reader: r, file: f}
	root := f.root
	c.checkInitiative(root.get("initiative"))
	c.checkSession(root.get("session"))
	c.checkParticipants(root.get("participants"))
	c.fillElectorates()
	c.checkItems(root.get("items"), root.get("refused_items"))
}

// fillElectorates adds everyone present as voters where a decision states only totals or an outcome, and no
// electorate. It also marks participants who were absent from the session as absent from each decision, unless the
// decision says otherwise.
func (c *checker) fillElectorates() {
	if !c.participantsValid() {
		return // the list of participants has problems, and the file is refused
	}

	for i := range c.file.Items {
		nodes := decisionNodes(c.root().get("items").at(i))
		for j := range c.file.Items[i].Decisions {
			d := &c.file.Items[i].Decisions[j]
			if j >= len(nodes) {
				break
			}

			for n := range d.Electorate {
				e, at := &d.Electorate[n], nodes[j].get("electorate").at(n)
				if p := c.participants[e.Participant]; p != nil && p.Absent && at.get("present") == nil && e.Ballot == "" &&
					!e.Cast && !e.hasChoice() {
					e.Present = false
				}
			}

			open := d.Charter == nil || !d.Charter.Secret
			if nodes[j].get("electorate") != nil || !open || len(d.Options) > 0 || d.Tally == nil && d.StatedOutcome == "" || d.ClaimedConsensus {
				continue
			}

			for _, p := range c.file.Participants {
				if !p.Absent {
					d.Electorate = append(d.Electorate, Elector{Participant: p.ID, Standing: StandingBindingVote, Weight: DefaultWeight, Present: true})
				}
			}

			if d.PresentCount == nil {
				d.PresentCount = c.file.Session.PresentCount
			}
		}
	}
}

func (c *checker) root() *node { return c.file.root }

// participantsValid reports whether the list of participants was decoded completely and has no duplicates.
func (c *checker) participantsValid() bool {
	return c.participants != nil && len(c.participants) == len(c.file.Participants)
}

// isDecoded reports whether a node exists and was decoded completely.
func isDecoded(n *node) bool { return n != nil && !n.tainted }

func (c *checker) checkInitiative(n *node) {
	if isDecoded(n) && c.file.Initiative.Area != "" && c.file.Initiative.Scope != ScopeArea {
		c.refuse(n.get("area"), "minutes/area-without-scope")
	}
	if rule := n.get("standing_rule"); isDecoded(rule) {
		c.checkStandingRule(c.file.Initiative.StandingRule.Rule, rule.get("rule"))
	}
}

func (c *checker) checkSession(n *node) {
	s := c.file.Session
	if isDecoded(n) && !s.ClosedAt.IsZero() && s.ClosedAt.Before(s.OpenedAt) {
		c.refuse(n.get("closed_at"), "minutes/closed-before-opened")
	}
}

// idSet detects duplicate ids.
type idSet map[string]*node

func (o idSet) check(c *checker, id string, n *node, code string) {
	if first, taken := o[id]; taken {
		c.refuse(n, code, "id", shorten(id), "first_line", strconv.Itoa(first.line))
		return
	}
	if id != "" {
		o[id] = n
	}
}

func (c *checker) checkParticipants(n *node) {
	if n == nil || n.kind != listNode {
		return
	}

	ids := idSet{}
	known := make(map[string]*Participant, len(c.file.Participants))
	for i := range c.file.Participants {
		p := &c.file.Participants[i]
		if known[p.ID] == nil {
			known[p.ID] = p
		}
		if id := n.at(i).get("id"); id != nil {
			ids.check(c, p.ID, id, "minutes/duplicate-participant")
		}
	}

	if isDecoded(n) {
		c.participants = known
	}
}

// checkParticipant refuses an id that no participant has. n is the node with the id, nil if there is none.
func (c *checker) checkParticipant(id string, n *node) {
	if n == nil || id == "" || c.participants == nil {
		return
	}
	if _, known := c.participants[id]; !known {
		c.refuse(n, "minutes/unknown-participant", "id", shorten(id))
	}
}

// everyone calls someone for each id in the list n.
func (c *checker) everyone(ids []string, n *node) {
	for i, id := range ids {
		c.checkParticipant(id, n.at(i))
	}
}

func (c *checker) checkItems(n, refused *node) {
	if n == nil || n.kind != listNode {
		return
	}

	items, decisions := idSet{}, idSet{}
	for i := range c.file.Items {
		item, at := &c.file.Items[i], n.at(i)
		if id := at.get("id"); id != nil {
			items.check(c, item.ID, id, "minutes/duplicate-item")
		}

		c.checkItemWords(item, at)
		c.checkSources(item, at)
		c.checkContributions(item.Contributions, at.get("contributions"))

		for j, d := range decisionNodes(at) {
			if j >= len(item.Decisions) {
				break
			}
			if id := d.get("id"); id != nil {
				decisions.check(c, item.Decisions[j].ID, id, "minutes/duplicate-decision")
			}
			if isDecoded(d) {
				c.checkDecision(&item.Decisions[j], d)
			}
		}
	}

	for i := range c.file.Refused {
		item, at := &c.file.Refused[i], refused.at(i)
		if id := at.get("id"); id != nil {
			items.check(c, item.ID, id, "minutes/duplicate-item") // an item cannot be both on the agenda and refused
		}
		c.checkItemWords(item, at)
	}
}

func (c *checker) checkItemWords(item *Item, n *node) {
	c.checkParticipant(item.ProposedBy, n.get("proposed_by"))
	for i, d := range item.Documents {
		c.checkParticipant(d.By, n.get("documents").at(i).get("by"))
	}
}

// decisionNodes returns the nodes of an item's decisions, in the order of Item.Decisions. It returns nil for an item
// with both `decision` and `decisions`, which is already refused.
func decisionNodes(item *node) []*node {
	one, list := item.get("decision"), item.get("decisions")
	switch {
	case one != nil && list == nil:
		return []*node{one}
	case one == nil && list != nil && list.kind == listNode:
		return list.children
	}

	return nil
}

func (c *checker) checkContributions(contributions []Contribution, n *node) {
	for i := range contributions {
		said, at := &contributions[i], n.at(i)
		c.checkParticipant(said.By, at.get("by"))
		number := int64(i) + 1
		switch answers := at.get("answers"); {
		case said.Answers > int64(len(contributions)):
			c.refuse(answers, "minutes/answers-unknown", "number", strconv.FormatInt(said.Answers, 10), "last", strconv.Itoa(len(contributions)))
		case said.Answers >= number:
			c.refuse(answers, "minutes/answers-later", "number", strconv.FormatInt(said.Answers, 10), "own", strconv.FormatInt(number, 10))
		case answers == nil && said.Reply != "":
			c.refuse(at.get("reply"), "minutes/reply-without-answers")
		}
	}
}
