package pages

import (
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/domain/role"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The page of a decision: the question, the rule, the electorate, the result and its count, the role of each group
// with the reason, and what followed. The minutes of the session contain the same sections.

// DecisionInput is the data for the page of a decision.
type DecisionInput struct {
	// Workspace is the id of the department.
	Workspace string
	Decision  *apiv1.DecisionView
	// Initiative contains the title and the participants.
	Initiative *apiv1.InitiativeView
	// Roles are the roles in this decision.
	Roles []*apiv1.Judgement
	// Me is the reader's participant id, or "" without a seat.
	Me string
	// Public reports that anyone may read the page, which therefore names no person.
	Public bool
	// Acts reports that the reader may act on the decision.
	Acts bool
	// Again is the id of the open vote that repeats this cancelled one, if the reader may vote in it.
	Again string
}

// Decision builds the page of a decision.
func Decision(lang string, in DecisionInput) Doc {
	l, d := locale(lang), in.Decision
	p := newGroupPeople(l, in.Initiative.GetParticipants())
	p.anonymous = in.Public
	c := decisionPage{people: p, d: d, roles: in.Roles}

	if in.Public {
		c.roles = PublicRoles(d, in.Roles)
	}

	doc := Doc{Kind: l.say("page/decision"), Title: ownWords(d.Question)}
	if !in.Public {
		doc.Title = ownWords(decisionHeading(d))
	}
	if d.Question == "" {
		doc.Title = plain(l.say("page/decision"))
	}

	doc.Blocks = append(doc.Blocks, facts(
		Fact{l.say("page/initiative"), orNone(ownWords(in.Initiative.GetInitiative().GetTitle()))},
		Fact{l.say("page/session"), orNone(sessionLine(l, d.Id, in))},
		fact(l.say("page/state"), c.state()),
	))

	if in.Public {
		doc.Blocks = append(doc.Blocks, note(l.say("page/public-what")))
	}

	doc.Blocks = append(doc.Blocks, c.warnings()...)
	if d.Proposal != "" && !in.Public {
		doc.Blocks = append(
			doc.Blocks,
			section("proposal", plain(l.say("page/proposal")), append([]Block{para(ownWords(
				d.Proposal,
			))}, c.askedAgain()...)...),
		)
	}

	doc.Blocks = append(doc.Blocks, section("outcome", plain(l.say("page/outcome")), c.outcome()...))
	doc.Blocks = append(append(doc.Blocks, c.sources(in.Workspace)...),
		section("charter", plain(l.say("page/charter")), c.charter()),
		section("electorate", plain(l.say("page/electorate")), c.electorate()...),
		section("roles", plain(l.say("page/roles")), c.groupRoles(in.Me)...),
		section("follow-up", plain(l.say("page/follow-up")), c.acts()...),
	)

	doc.Blocks = append(append(doc.Blocks, c.recordCorrections()...), c.inquiries()...)
	page := "/w/" + in.Workspace + "/d/" + d.Id
	if d.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN && in.Me != "" && !in.Public {
		doc.Actions = append(doc.Actions, Piece{Text: l.say("page/to-ballot"), Href: page + "/ballot"})
	}

	doc.Actions = append(doc.Actions, voteAgain(l, in.Workspace, in.Again)...)
	if in.Acts && !in.Public {
		doc.Actions = append(doc.Actions, Piece{Text: l.say("page/to-change"), Href: page + "/change"})
	}

	if !in.Public {
		doc.Actions = append(doc.Actions, Piece{
			Text: l.say("page/to-minutes"), Href: "/w/" + in.Workspace + "/s/" + sessionID(d.Id) + "/minutes",
		})
	}

	level(doc.Blocks, 2)
	return doc
}

// sessionID returns the full id of a decision's session: csm-orari:2026-03-05 for csm-orari:2026-03-05:apertura.
func sessionID(decision string) string { return decision[:max(0, strings.LastIndex(decision, ":"))] }

// sessionLine returns the title and date of the session. A public page shows
// only the date, because a title may name a person.
func sessionLine(l locale, decision string, in DecisionInput) Line {
	for _, s := range in.Initiative.GetSessions() {
		if s.Id != sessionID(decision) {
			continue
		}

		when := startOf(s)
		switch {
		case in.Public || s.Title == "":
			return plain(l.date(when))
		case when == nil:
			return ownWords(s.Title)
		}

		return append(ownWords(s.Title), Piece{Text: " – " + l.date(when)})
	}

	return nil
}

func orNone(l Line) []Line {
	if len(l) == 0 || l[0].Text == "" {
		return nil
	}
	return []Line{l}
}

// decisionPage is a decision on a page.
type decisionPage struct {
	people
	d     *apiv1.DecisionView
	roles []*apiv1.Judgement
}

// warnings returns what a reader must know first: disputes and corrections.
func (c decisionPage) warnings() (all []Block) {
	if c.d.Contested {
		open := c.d.OpenDisputes
		if len(open) == 0 && c.d.ContestedBy != "" {
			open = []*apiv1.OpenDisputeView{{By: c.d.ContestedBy, Text: c.d.Contest}}
		}

		l := plain(c.say("page/contested"))
		for _, x := range open {
			if !c.anonymous { // the texts are about persons
				l = append(append(l, Piece{Text: " "}), c.dispute(x)...)
			}
		}

		all = append(all, Block{Para: &Para{Line: l, Class: "notice"}})
	}

	all = append(all, c.corrected()...)
	for _, x := range c.d.Disputes {
		if c.anonymous {
			break // the texts are about persons
		}

		l := append(plain(c.say("page/was-contested", "who", c.name(x.By))+" "), c.quote(x.By, x.Text)...)
		if x.End != eventv1.DisputeEnd_DISPUTE_END_TAKEN_BACK {
			l = append(append(l, Piece{Text: " " + c.say("page/was-settled") + " "}), c.quote(x.SettledBy, x.How)...)
		}
		if how := c.label(x.End); how != "" {
			l = append(l, Piece{Text: " (" + how + ")"})
		}

		all = append(all, Block{Para: &Para{Line: l, Class: "note"}})
	}

	if c.d.Corrections > 0 {
		all = append(all, note(c.say("page/corrected", "n", n(c.d.Corrections))))
	}

	return all
}

// dispute describes an objection to the minutes and the proposed settlement.
func (c decisionPage) dispute(x *apiv1.OpenDisputeView) Line {
	l := append(plain(c.say("page/contested-by", "who", c.name(x.By))+" "), c.quote(x.By, x.Text)...)
	if x.Ballot != nil {
		l = append(plain(c.claimText(x)+" "), c.quote(x.By, x.Text)...)
	}
	if x.ProposedAt == nil {
		return l
	}

	l = append(append(l, Piece{Text: " " + c.say("page/dispute-proposed") + " "}), c.quote(x.ProposedBy, x.Proposal)...)
	switch {
	case x.Declined:
		l = append(append(l, Piece{
			Text: " " + c.say("page/dispute-declined", "who", c.name(x.By)) + " ",
		}), c.quote(x.By, x.Answer)...)
	case x.LapsesAt != nil:
		l = append(l, Piece{Text: " " + c.say("page/dispute-lapses", "day", c.date(x.LapsesAt))})
	}

	return l
}

// outcome describes the result and all figures that it depends on.
func (c decisionPage) outcome() (all []Block) {
	d := c.d
	if d.Phase != apiv1.DecisionPhase_DECISION_PHASE_CLOSED {
		if d.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN {
			all = append(all, emptyNote(c.say("page/no-count-yet")))
		} else {
			all = append(all, emptyNote(c.say("page/no-outcome-yet")))
		}
		return all
	}

	l := c.result()
	if slices.ContainsFunc(d.Options, func(o *apiv1.OptionView) bool { return o.Place > 0 }) {
		l = append(plain(c.say("page/chosen")+" "), l...)
	}
	if why := c.whyOutcome(d); why != "" {
		l = append(l, Piece{Text: ". " + why + "."})
	}

	all = append(all, Block{Para: &Para{Line: l, Class: "outcome"}})
	if len(d.Options) > 0 {
		all = append(all, c.optionResults()...)
	} else {
		all = append(all, c.lot()...)
	}

	if says := c.withheldBecause(); says != "" {
		all = append(all, para(plain(says+".")))
	}

	var f []Fact
	if t := d.Tally; t.GetFor()+t.GetAgainst()+t.GetAbstain() > 0 {
		says := c.say("page/tally", "for", n(t.For), "against", n(t.Against), "abstain", n(t.Abstain))
		if c.figures().Tally == nil {
			says = c.say("page/few")
		}
		f = append(f, fact(c.say("page/votes"), says))
	}

	if count := d.Count; count != nil {
		f = append(f, Fact{c.say("page/quorum"), c.quorum(count)}, Fact{c.say("page/thresholds"), c.conditions(count)})
		if count.Tie {
			f = append(f, fact(c.say("page/tie"), c.say("page/tie-was")))
		}
	}

	if b := facts(f...); len(b.Facts) > 0 {
		all = append(all, b)
	}

	return all
}

func (c decisionPage) quorum(count *apiv1.CountView) (lines []Line) {
	reached := func(there, needed uint32) string {
		if there >= needed {
			return " " + c.say("page/quorum-met")
		}
		return " " + c.say("page/quorum-missed")
	}

	if count.QuorumNeeded > 0 {
		text, byWeight := c.say(
			"page/quorum-was", "there", n(count.QuorumPresent), "needed", n(count.QuorumNeeded),
		), c.d.Charter.GetRule().GetQuorum().GetByWeight()
		if byWeight {
			text = c.say("page/quorum-weight-was", "there", n(count.QuorumPresent), "needed", n(count.QuorumNeeded))
		}

		// weights can reveal who was absent
		if byWeight && c.anonymous || !c.showsPresence(count.QuorumPresent, c.figures().Voters) {
			text = c.say("page/few")
		}

		lines = append(lines, plain(text+reached(count.QuorumPresent, count.QuorumNeeded)))
	}

	for _, q := range count.Quorums {
		who := c.constituency(q.Constituency)
		text := c.say("page/quorum-was-of", "who", who, "there", n(q.Present), "needed", n(q.Needed))
		if !c.showsPresence(q.Present, c.totalSize(q.Constituency)) {
			text = c.say("page/quorum-of", "who", who, "needed", n(q.Needed))
		}
		lines = append(lines, plain(text+reached(q.Present, q.Needed)))
	}

	if len(lines) == 0 {
		lines = append(lines, plain(c.say("page/quorum-none")))
	}

	return lines
}

func (c decisionPage) conditions(count *apiv1.CountView) (lines []Line) {
	for k, x := range count.Conditions {
		passed := c.say("page/threshold-missed")
		if x.Passed {
			passed = c.say("page/threshold-met")
		}

		text := ""
		if len(x.Of) > 0 {
			var of []string
			for _, code := range x.Of {
				of = append(of, c.constituency(code))
			}
			text = c.list(of) + ": "
		}

		if !c.showsCondition(k, x) {
			lines = append(lines, plain(text+c.say("page/few")+" "+passed))
			continue
		}

		lines = append(lines, plain(text+c.say("page/threshold-was", "for", n(x.For), "base", n(x.Base), "needed", n(x.Needed))+" "+passed))
	}

	return lines
}

// electorate returns the number of voters for each side and, unless the page is public, the list of electors.
func (c decisionPage) electorate() []Block {
	voters := export.Voters(c.d)
	if len(export.Electors(c.d)) == 0 {
		return []Block{emptyNote(c.say("page/no-electorate"))}
	}

	if !c.anonymous {
		t := &Table{Caption: c.say("page/electorate-caption"), Columns: []string{c.say("page/constituency"), c.say("page/with-vote")}}
		for _, s := range mergeSmall(c.d.Sides) {
			t.Rows = append(t.Rows, []Line{plain(c.side(s)), plain(n(s.people))})
		}
		t.Rows = append(t.Rows, []Line{strong(c.say("page/total")), strong(strconv.Itoa(len(voters)))})
		return []Block{{Table: t}, {Table: c.ballots()}}
	}

	var codes []string
	heads := map[string]int{}
	for _, e := range voters {
		if heads[e.Constituency] == 0 {
			codes = append(codes, e.Constituency)
		}
		heads[e.Constituency]++
	}

	told, withheld := c.figures(), false
	t := &Table{Caption: c.say("page/electorate-caption"), Columns: []string{c.say("page/constituency"), c.say("page/with-vote")}}

	shown := func(count int, known bool) string {
		if !known {
			withheld = true
			return c.say("page/withheld")
		}
		return strconv.Itoa(count)
	}

	for _, code := range codes {
		size, known := told.Sizes[code]
		t.Rows = append(t.Rows, []Line{plain(c.constituency(code)), plain(shown(size, known))})
	}

	total := shown(len(voters), told.Voters != nil)
	t.Rows = append(t.Rows, []Line{strong(c.say("page/total")), strong(total)})
	blocks := []Block{{Table: t}}
	if withheld {
		blocks = append(blocks, note(c.say("page/withheld-why")))
	}

	return blocks
}

// ballots lists the electors, with their votes once the vote is closed. The ballots of a cancelled vote are void, and
// the table does not say who cast one.
func (c decisionPage) ballots() *Table {
	t := &Table{Caption: c.say("page/electors-caption"), Columns: []string{c.say("page/who"), c.say("page/standing"), c.say("page/ballot")}}
	if c.d.Phase == apiv1.DecisionPhase_DECISION_PHASE_CANCELLED {
		t.Columns = t.Columns[:2]
	}

	for _, e := range export.Electors(c.d) {
		row := []Line{plain(c.name(e.Participant)), plain(c.entitlement(e)), plain(c.ballot(e))}
		t.Rows = append(t.Rows, row[:len(t.Columns)])
	}

	return t
}

func (c decisionPage) entitlement(e *eventv1.Elector) string {
	if e.Recused {
		return c.say("page/recused")
	}

	says := c.label(e.Standing)
	if says == "" {
		says = c.say("standing/none")
	}
	if e.Proxy.GetTo() != "" {
		says += ". " + c.say("page/proxy-to", "who", c.name(e.Proxy.To))
	}
	if e.Weight > 1 {
		says += ". " + c.say("page/weight", "n", n(e.Weight))
	}

	return says
}

func (c decisionPage) ballot(e *eventv1.Elector) string {
	for _, a := range c.d.Advice {
		if a.Participant == e.Participant {
			if a.Selection != nil {
				return c.say("page/advice", "choice", selectionText(c.locale, c.d, a.Selection))
			}
			if a.Advice == eventv1.Choice_CHOICE_UNSPECIFIED { // the content of the advice stays within the group
				return c.say("page/advice-given")
			}
			return c.say("page/advice", "choice", c.label(a.Advice))
		}
	}

	for _, b := range c.d.Ballots {
		says := choice(c.locale, c.d, b.Choice)
		if b.Selection != nil {
			says = selectionText(c.locale, c.d, b.Selection)
		}

		switch {
		case b.Participant != e.Participant:
		case b.Selection == nil && b.Choice == eventv1.Choice_CHOICE_UNSPECIFIED || c.d.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN:
			return c.say("page/has-voted")
		case b.EnteredBy != "":
			return says + ". " + c.say("page/entered-by", "who", c.name(b.EnteredBy))
		case b.Origin != eventv1.BallotOrigin_BALLOT_ORIGIN_UNSPECIFIED:
			return says + ". " + c.label(b.Origin) + "."
		default:
			return says
		}
	}

	if c.d.Charter.GetSecret() {
		return c.say("page/secret")
	}

	return c.say("page/no-ballot")
}

// groupRoles returns the role of each group and of the reader, with reasons.
func (c decisionPage) groupRoles(me string) []Block {
	var rows [][]Line
	for _, j := range sortJudgements(c.roles) {
		switch {
		case j.Participant == "":
			rows = append(rows, c.judgement(plain(c.subject(j)), j))
		case j.Participant == me && me != "":
			rows = append(rows, c.judgement(strong(c.say("page/me", "who", c.name(me))), j))
		}
	}

	if len(rows) == 0 {
		return []Block{emptyNote(c.say("page/no-roles-yet"))}
	}

	return []Block{note(c.say("page/users-what")), c.roleTable(c.say("page/roles-caption"), rows)}
}

// personRoles returns the role of each person, with reasons.
func (c decisionPage) personRoles() []Block {
	var rows [][]Line
	for _, j := range sortJudgements(c.roles) {
		if j.Participant != "" {
			rows = append(rows, c.judgement(plain(c.subject(j)), j))
		}
	}

	if len(rows) == 0 {
		return nil
	}

	return []Block{c.roleTable(c.say("page/person-roles-caption"), rows)}
}

func (c decisionPage) roleTable(caption string, rows [][]Line) Block {
	return Block{Table: &Table{Caption: caption, Columns: []string{c.say("page/who"), c.say("page/role"), c.say("page/reason")}, Rows: rows}}
}

func (c decisionPage) judgement(who Line, j *apiv1.Judgement) []Line {
	why := c.say("reason/" + j.Reason)
	if j.Reason == "no_decision" && c.d.GetUndecided() != "" {
		why += " " + c.whyOutcome(c.d) + "."
	}

	for _, f := range role.Observations(j.Flags, j.CanStop) {
		why += " " + c.say("flag/"+f)
	}

	if j.RoleAtDecision != "" && j.RoleAtDecision != j.Role {
		why += " " + c.say("why/at-decision", "role", strings.ToLower(c.say("role/"+j.RoleAtDecision)))
	}

	return []Line{who, c.roleName(j.Role), plain(why)}
}

// sortJudgements sorts judgements: users:strict, users:broad, constituencies, persons.
func sortJudgements(all []*apiv1.Judgement) []*apiv1.Judgement {
	place := func(j *apiv1.Judgement) int {
		switch {
		case j.Who == usersStrict:
			return 0
		case j.Who == usersBroad:
			return 1
		case j.Participant == "":
			return 2
		}
		return 3
	}

	sorted := slices.Clone(all)
	slices.SortStableFunc(sorted, func(a, b *apiv1.Judgement) int { return place(a) - place(b) })
	return sorted
}
