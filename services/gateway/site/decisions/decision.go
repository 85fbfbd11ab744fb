package decisions

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/site/doc"
)

// The page of a decision: the question, the rule, the electorate, the result and its count, the role of each group
// with the reason, and what followed. The minutes of the session contain the same sections.

// Input is the data for the page of a decision.
type Input struct {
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
	// CanAct reports that the reader may act on the decision.
	CanAct bool
	// RepeatID is the id of the open vote that repeats this cancelled one, if the reader may vote in it.
	RepeatID string
}

// Decision builds the page of a decision.
func Decision(l doc.Locale, in Input) doc.Document {
	d := in.Decision
	p := doc.NewGroupPeople(l, in.Initiative.GetParticipants())
	p.Anonymous = in.Public
	c := Builder{People: p, Decision: d, Roles: in.Roles}

	if in.Public {
		c.Roles = access.PublicRoles(d, in.Roles)
	}

	document := doc.Document{Kind: l.Say("page/decision"), Title: doc.OwnWords(d.Question)}
	if !in.Public {
		document.Title = doc.OwnWords(Heading(d))
	}
	if d.Question == "" {
		document.Title = l.Plain("page/decision")
	}

	document.Blocks = append(document.Blocks, doc.Facts(
		l.FactLines("page/initiative", doc.OptionalLine(doc.OwnWords(in.Initiative.GetInitiative().GetTitle()))),
		l.FactLines("page/session", doc.OptionalLine(SessionLine(l, d.Id, in))),
		l.Fact("page/state", c.State()),
	))

	if in.Public {
		document.Blocks = append(document.Blocks, l.Note("page/public-what"))
	}

	document.Blocks = append(document.Blocks, c.DisputeWarnings()...)
	if d.Proposal != "" && !in.Public {
		document.Blocks = append(document.Blocks, c.Proposal("proposal"))
	}

	document.Blocks = append(document.Blocks, l.Section("outcome", "page/outcome", c.Outcome()...))
	document.Blocks = append(document.Blocks, c.sources(in.Workspace)...)
	document.Blocks = append(document.Blocks,
		l.Section("charter", "page/charter", c.Charter()),
		l.Section("electorate", "page/electorate", c.Electorate()...),
		l.Section("roles", "page/roles", c.GroupRoles(in.Me)...),
		l.Section("follow-up", "page/follow-up", c.Acts()...),
	)

	document.Blocks = slices.Concat(document.Blocks, c.recordCorrections(), c.inquiries())

	page := "/w/" + in.Workspace + "/d/" + d.Id
	if d.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN && in.Me != "" && !in.Public {
		document.Actions = append(document.Actions, l.Link("page/to-ballot", page+"/ballot"))
	}

	document.Actions = append(document.Actions, repeatLink(l, in.Workspace, in.RepeatID)...)
	if in.CanAct && !in.Public {
		document.Actions = append(document.Actions, l.Link("page/to-change", page+"/change"))
	}

	if !in.Public {
		document.Actions = append(
			document.Actions, l.Link("page/to-minutes", "/w/"+in.Workspace+"/s/"+doc.SessionOf(d.Id)+"/minutes"),
		)
	}

	doc.SetLevels(document.Blocks, 2)
	return document
}

// SessionLine returns the title and date of the session. A public page shows
// only the date, because a title may name a person.
func SessionLine(l doc.Locale, decision string, in Input) doc.Line {
	for _, s := range in.Initiative.GetSessions() {
		if s.Id != doc.SessionOf(decision) {
			continue
		}

		when := doc.SessionStart(s)
		switch {
		case in.Public || s.Title == "":
			return doc.Plain(l.Date(when))
		case when == nil:
			return doc.OwnWords(s.Title)
		}

		return doc.OwnWords(s.Title).Add(" – " + l.Date(when))
	}

	return nil
}

// Builder is a decision on a page.
type Builder struct {
	doc.People
	Decision *apiv1.DecisionView
	Roles    []*apiv1.Judgement
}

// Proposal returns the section with the proposal, and what changed in it since the last round.
func (c Builder) Proposal(id string) doc.Block {
	return c.Section(
		id, "page/proposal", append([]doc.Block{doc.Paragraph(doc.OwnWords(c.Decision.Proposal))}, c.repeatNotes()...)...,
	)
}
