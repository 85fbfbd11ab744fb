package decisions

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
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
	people := doc.NewGroupPeople(loc, input.Initiative.GetParticipants())
	people.Anonymous = input.Public
	builder := Builder{People: people, Decision: decision, Roles: input.Roles}

	if input.Public {
		builder.Roles = access.PublicRoles(decision, input.Roles)
	}

	document := doc.Document{Kind: loc.Say("page/decision"), Title: doc.OwnWords(feedv1.Wording(decision))}
	if feedv1.Wording(decision) == "" {
		document.Title = loc.Plain("page/decision")
	}

	if state := loc.LaterState(decision); state != "" {
		document.Add(doc.Block{Para: &doc.Para{Line: doc.Strong(state), Class: "outcome"}})
	}
	document.Add(builder.Overview(input))

	if input.Public {
		document.Add(loc.Note("page/public-what"))
	}

	document.Add(builder.DisputeWarnings()...)
	if decision.Proposal != "" && !input.Public {
		document.Add(builder.Proposal("proposal"))
	}

	document.Add(loc.Section("outcome", "page/outcome", builder.Outcome()...))
	document.Add(builder.sources(input.Workspace)...)
	document.Add(
		loc.Section("charter", "page/charter", builder.Charter()),
		loc.Section("electorate", "page/electorate", builder.Electorate()...),
		loc.Section("roles", "page/roles", builder.GroupRoles(input.Me)...),
		loc.Section("follow-up", "page/follow-up", builder.Acts()...),
	)

	document.Blocks = slices.Concat(document.Blocks, builder.recordCorrections(), builder.inquiries())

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

// Overview returns the group, the session and the state of the decision.
func (b Builder) Overview(input Input) doc.Block {
	return doc.Facts(
		b.FactWords("page/initiative", input.Initiative.GetInitiative().GetTitle()),
		b.FactLines("page/session", doc.OptionalLine(sessionLine(b.Locale, input))),
		b.Fact("page/state", b.State()),
	)
}

// sessionLine returns the title and date of the session. A public page shows
// only the date, because a title may name a person.
func sessionLine(loc doc.Locale, input Input) doc.Line {
	for _, session := range input.Initiative.GetSessions() {
		if session.Id != doc.SessionOf(input.Decision.Id) {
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

// Builder builds the sections about one decision, for its own page and for the minutes.
type Builder struct {
	doc.People
	Decision *apiv1.DecisionView
	Roles    []*apiv1.Judgement
}

// Proposal returns the section with the proposal, and what changed in it since the last round.
func (b Builder) Proposal(id string) doc.Block {
	blocks := append([]doc.Block{doc.Paragraph(doc.OwnWords(b.Decision.Proposal))}, b.repeatNotes()...)
	return b.Section(id, "page/proposal", blocks...)
}
