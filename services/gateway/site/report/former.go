package report

import (
	"strconv"
	"strings"

	"tavolo/pkg/decider"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/tabs"
)

// successors has the tab that replaces each screen of an earlier release.
var successors = map[string]string{
	"details": tabs.Overview, "strength": tabs.Overview, "ledger": tabs.Decisions, "findings": tabs.Decisions,
	"list": tabs.Decisions, "compare": tabs.Groups, "shares": tabs.Overview, "departments": tabs.Overview,
}

// formerLedgerPage is the number of decisions on a page of the former ledger, whose pages began at 0.
const formerLedgerPage = 20

func leadToSuccessor(r *site.Request) error {
	links := tabs.Links{
		Workspace: r.Workspace(), Place: strings.Trim(r.PathValue("list")+"/"+r.PathValue("code"), "/"), Query: r.URL.Query(),
	}
	address, exists := successor(r.PathValue("former"), links)
	if !exists {
		return decider.Refuse("gateway/not-found")
	}
	return r.Redirect(address)
}

func successor(screen string, links tabs.Links) (address string, exists bool) {
	tab, exists := successors[screen]
	isTerritory := links.Workspace == ""
	wasOfTerritories := screen == "shares" || screen == "departments"
	if !exists || tab == tabs.Groups && isTerritory || wasOfTerritories && !isTerritory {
		return "", false
	}

	switch screen {
	case "findings":
		return cautionsAddress(links, openCautions), true
	case "ledger":
		if page, err := strconv.Atoi(links.Query.Get("page")); err == nil {
			links = links.With("page", doc.Itoa(page*formerLedgerPage/decisionsPerPage+1))
		}
	case "list":
		return successorOfList(links), !isTerritory
	case "compare":
		return successorOfComparison(links), true
	}
	return links.Page(tab), true
}

func successorOfList(links tabs.Links) string {
	switch name := links.Query.Get("of"); name {
	case "", "requests":
		return links.Page(tabs.Decisions)
	case "proposals":
		return links.Without("of").Page(proposalsPage)
	case "groups", "years":
		return links.Without("of").Page(tabs.Groups) + "#" + name
	default:
		return links.With("matter", name, "of", "").Page(tabs.Decisions)
	}
}

func successorOfComparison(links tabs.Links) string {
	against := links.Query.Get("against")
	links = links.Without("against")
	switch {
	case against == "", against == "year", against == "view", against == links.Workspace:
		return links.Page(tabs.Groups)
	case strings.HasPrefix(against, "region/"):
		return links.InTerritory(against).Page(tabs.Overview)
	}
	return links.InTerritory("").With("ws", links.Workspace+","+against).Page(tabs.Overview)
}
