package report

import (
	"strings"

	"tavolo/pkg/formats/doc"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/web/pages/internal/tabs"
)

// addresses adds the links of a department's overview to those of its tabs.
type addresses struct{ tabs.Links }

func (a addresses) requests() string { return a.With("of", "requests").Page(tabs.Decisions) }

// Decision returns the address of a decision, or "" without an id.
func (a addresses) Decision(id string) string {
	if id == "" {
		return ""
	}
	return doc.DecisionAddress(a.Workspace, id)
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
