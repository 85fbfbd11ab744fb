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
func Decision(loc doc.Locale, input Input) doc.Document {
	decision := input.Decision
	p := doc.NewGroupPeople(loc, input.Initiative.GetParticipants())
	p.Anonymous = input.Public
	text := Builder{People: p, Decision: decision, Roles: input.Roles}

	if input.Public {
		text.Roles = access.PublicRoles(decision, input.Roles)
	}

	document := doc.Document{Kind: loc.Say("page/decision"), Title: doc.OwnWords(decision.Question)}
	if !input.Public {
		document.Title = doc.OwnWords(Heading(decision))
	}
	if decision.Question == "" {
		document.Title = loc.Plain("page/decision")
	}

	document.Blocks = append(document.Blocks, doc.Facts(
		loc.FactLines("page/initiative", doc.OptionalLine(doc.OwnWords(input.Initiative.GetInitiative().GetTitle()))),
		loc.FactLines("page/session", doc.OptionalLine(SessionLine(loc, decision.Id, input))),
		loc.Fact("page/state", text.State()),
	))

	if input.Public {
		document.Blocks = append(document.Blocks, loc.Note("page/public-what"))
	}

	document.Blocks = append(document.Blocks, text.DisputeWarnings()...)
	if decision.Proposal != "" && !input.Public {
		document.Blocks = append(document.Blocks, text.Proposal("proposal"))
	}

	document.Blocks = append(document.Blocks, loc.Section("outcome", "page/outcome", text.Outcome()...))
	document.Blocks = append(document.Blocks, text.sources(input.Workspace)...)
	document.Blocks = append(document.Blocks,
		loc.Section("charter", "page/charter", text.Charter()),
		loc.Section("electorate", "page/electorate", text.Electorate()...),
		loc.Section("roles", "page/roles", text.GroupRoles(input.Me)...),
		loc.Section("follow-up", "page/follow-up", text.Acts()...),
	)

	document.Blocks = slices.Concat(document.Blocks, text.recordCorrections(), text.inquiries())

	page := "/w/" + input.Workspace + "/d/" + decision.Id
	if decision.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN && input.Me != "" && !input.Public {
		document.Actions = append(document.Actions, loc.Link("page/to-ballot", page+"/ballot"))
	}

	document.Actions = append(document.Actions, repeatLink(loc, input.Workspace, input.RepeatID)...)
	if input.CanAct && !input.Public {
		document.Actions = append(document.Actions, loc.Link("page/to-change", page+"/change"))
	}

	if !input.Public {
		document.Actions = append(
			document.Actions, loc.Link("page/to-minutes", "/w/"+input.Workspace+"/s/"+doc.SessionOf(decision.Id)+"/minutes"),
		)
	}

	doc.SetLevels(document.Blocks, 2)
	return document
}

// SessionLine returns the title and date of the session. A public page shows
// only the date, because a title may name a person.
func SessionLine(loc doc.Locale, decision string, input Input) doc.Line {
	for _, session := range input.Initiative.GetSessions() {
		if session.Id != doc.SessionOf(decision) {
			continue
		}

		when := doc.SessionStart(session)
		switch {
		case input.Public || session.Title == "":
			return doc.Plain(loc.Date(when))
		case when == nil:
			return doc.OwnWords(session.Title)
		}

		return doc.OwnWords(session.Title).Add(" – " + loc.Date(when))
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
func (b Builder) Proposal(id string) doc.Block {
	return b.Section(
		id, "page/proposal", append([]doc.Block{doc.Paragraph(doc.OwnWords(b.Decision.Proposal))}, b.repeatNotes()...)...,
	)
}
