package report

import (
	"maps"
	"net/url"
	"strings"

	"tavolo/internal/firstpagetext"
	"tavolo/pkg/catalogue"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// addresses builds the links between the pages of a department or a territory, which keep the period and the filters.
type addresses struct {
	// workspace is empty for a territory. place is then its code, or empty for the country.
	workspace, place string
	query            url.Values
}

func (a addresses) in(place string) addresses { return addresses{place: place, query: a.query} }

// with returns the addresses for a query with other parameters, given as names and values. "" removes a parameter.
func (a addresses) with(pairs ...string) addresses {
	query := url.Values{}
	maps.Copy(query, a.query)
	for i := 0; i < len(pairs); i += 2 {
		query.Del(pairs[i])
		if pairs[i+1] != "" {
			query.Set(pairs[i], pairs[i+1])
		}
	}
	return addresses{a.workspace, a.place, query}
}

func (a addresses) inYear(year int) addresses {
	return a.with("from", doc.Itoa(year)+"-01-01", "to", doc.Itoa(year)+"-12-31")
}

func (a addresses) withQuery(path string) string {
	return (&url.URL{Path: path, RawQuery: a.query.Encode()}).String()
}

// Page returns the address of a page below the first one, such as "/details".
func (a addresses) Page(page string) string {
	if a.workspace == "" {
		return a.withQuery(strings.TrimSuffix("/territory/"+a.place, "/") + page)
	}
	return a.withQuery("/w/" + a.workspace + "/audit" + page)
}

// List returns the address of one of the lists in lists.go.
func (a addresses) List(name string) string { return a.with(listParameter, name).Page("/list") }

// Decision returns the address of a decision, or "" without an id.
func (a addresses) Decision(id string) string {
	if id == "" {
		return ""
	}
	return doc.DecisionAddress(a.workspace, id)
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
	return doc.InitiativeAddress(a.workspace, step.Initiative, string(doc.DecisionsTab))
}

func (a addresses) items(item string) string {
	group, _, _ := strings.Cut(item, ":")
	return doc.InitiativeAddress(a.workspace, group, "/items")
}

func (a addresses) visit(group string) string {
	return doc.InitiativeAddress(a.workspace, group, "/visit")
}

func (a addresses) matter(matter eventv1.Matter) string {
	_, code := catalogue.EnumCode(matter)
	return a.List(code)
}
