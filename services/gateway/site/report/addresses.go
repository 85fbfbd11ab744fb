package report

import (
	"strings"

	"tavolo/internal/firstpagetext"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/tabs"
)

// addresses adds the links of a department's first page to those of its tabs.
type addresses struct{ tabs.Links }

// Requests returns the address of the list of requests to the management.
func (a addresses) Requests() string { return a.With("of", "requests").Page(tabs.Decisions) }

// Proposals returns the address of the list of the service users' proposals.
func (a addresses) Proposals() string { return a.Page(proposalsPage) }

// Decision returns the address of a decision, or "" without an id.
func (a addresses) Decision(id string) string {
	if id == "" {
		return ""
	}
	return doc.DecisionAddress(a.Workspace, id)
}

// Proposal returns the address of a proposal's decision, or else of its group's items.
func (a addresses) Proposal(proposal firstpagetext.Proposal) string {
	if proposal.Decision != "" {
		return a.Decision(proposal.Decision)
	}
	return a.items(proposal.Item)
}

// Step returns the address at which a thing to do begins.
func (a addresses) Step(step firstpagetext.Step) string {
	switch {
	case step.Code == "visit":
		return a.visit(step.Initiative)
	case step.Decision != "":
		return a.Decision(step.Decision)
	}
	return doc.InitiativeAddress(a.Workspace, step.Initiative, string(doc.DecisionsTab))
}

func (a addresses) items(item string) string {
	group, _, _ := strings.Cut(item, ":")
	return doc.InitiativeAddress(a.Workspace, group, "/items")
}

func (a addresses) visit(group string) string {
	return doc.InitiativeAddress(a.Workspace, group, "/visit")
}

func (a addresses) matter(matter eventv1.Matter) string {
	return a.With("matter", tabs.MatterCode(matter)).Page(tabs.Decisions)
}

func reportAddress(links tabs.Links) string {
	return links.ForFiles().At(doc.WorkspaceAddress(links.Workspace, "/report"))
}

func cautionsAddress(links tabs.Links, extent string) string {
	return links.With(cautionsParameter, extent).Page(tabs.Decisions) + "#cautions"
}

// table3Address drops the filters that Table 3 does not have.
func table3Address(links tabs.Links) string {
	if links.Workspace != "" {
		links = links.With("ws", links.Workspace)
	}
	return links.Without(notInTable3...).Without("origin").With("place", links.Place).At(table3Path)
}
