package pages

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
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
		doc.Title = l.Plain("page/decision")
	}

	doc.Blocks = append(doc.Blocks, facts(
		l.FactLines("page/initiative", optionalLine(ownWords(in.Initiative.GetInitiative().GetTitle()))),
		l.FactLines("page/session", optionalLine(sessionLine(l, d.Id, in))),
		l.Fact("page/state", c.state()),
	))

	if in.Public {
		doc.Blocks = append(doc.Blocks, l.Note("page/public-what"))
	}

	doc.Blocks = append(doc.Blocks, c.disputeWarnings()...)
	if d.Proposal != "" && !in.Public {
		doc.Blocks = append(doc.Blocks, c.proposal("proposal"))
	}

	doc.Blocks = append(doc.Blocks, l.Section("outcome", "page/outcome", c.outcome()...))
	doc.Blocks = append(doc.Blocks, c.sources(in.Workspace)...)
	doc.Blocks = append(doc.Blocks,
		l.Section("charter", "page/charter", c.charter()),
		l.Section("electorate", "page/electorate", c.electorate()...),
		l.Section("roles", "page/roles", c.groupRoles(in.Me)...),
		l.Section("follow-up", "page/follow-up", c.acts()...),
	)

	doc.Blocks = slices.Concat(doc.Blocks, c.recordCorrections(), c.inquiries())

	page := "/w/" + in.Workspace + "/d/" + d.Id
	if d.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN && in.Me != "" && !in.Public {
		doc.Actions = append(doc.Actions, l.Link("page/to-ballot", page+"/ballot"))
	}

	doc.Actions = append(doc.Actions, repeatLink(l, in.Workspace, in.Again)...)
	if in.Acts && !in.Public {
		doc.Actions = append(doc.Actions, l.Link("page/to-change", page+"/change"))
	}

	if !in.Public {
		doc.Actions = append(doc.Actions, l.Link("page/to-minutes", "/w/"+in.Workspace+"/s/"+sessionID(d.Id)+"/minutes"))
	}

	setLevels(doc.Blocks, 2)
	return doc
}

// sessionLine returns the title and date of the session. A public page shows
// only the date, because a title may name a person.
func sessionLine(l locale, decision string, in DecisionInput) Line {
	for _, s := range in.Initiative.GetSessions() {
		if s.Id != sessionID(decision) {
			continue
		}

		when := sessionStart(s)
		switch {
		case in.Public || s.Title == "":
			return plain(l.date(when))
		case when == nil:
			return ownWords(s.Title)
		}

		return ownWords(s.Title).Add(" – " + l.date(when))
	}

	return nil
}

// decisionPage is a decision on a page.
type decisionPage struct {
	people
	d     *apiv1.DecisionView
	roles []*apiv1.Judgement
}

// proposal returns the section with the proposal, and what changed in it since the last round.
func (c decisionPage) proposal(id string) Block {
	return c.Section(id, "page/proposal", append([]Block{para(ownWords(c.d.Proposal))}, c.repeatNotes()...)...)
}
