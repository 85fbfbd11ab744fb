package overview

import (
	"slices"
	"strings"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Figures is what an overview is built from.
type Figures struct {
	Words overviewtext.Writer
	// Headline may be nil. Only if it has its rows does a decision say that a service user proposed it.
	Headline *apiv1.Headline
	// Cautions are those of the department's facts. Members get none.
	Cautions []*apiv1.Caution
	// Decisions has the latest ones on each matter, the latest first.
	Decisions []*apiv1.EvaluatedDecision
	// NamesGroups puts its group under each decision.
	NamesGroups bool
	// IsOfGroup is true if the roles are the group's own, and not those of service users.
	IsOfGroup bool
	// IsInReport omits the proposals and the lost votes, which a report has on its first page.
	IsInReport bool
	// IsPublished words the count of proposals as a report does.
	IsPublished bool
	Links       Links
}

// Links are the addresses to which an overview leads. All but Decision are optional.
type Links struct {
	Decision                    func(*apiv1.DecisionRoles) string
	Matter                      func(eventv1.Matter) string
	Requests, Proposals, Method string
}

func (f Figures) locale() doc.Locale { return doc.Locale(f.Words.Language) }

func sentences(texts ...string) string {
	return strings.Join(slices.DeleteFunc(texts, func(text string) bool { return text == "" }), " ")
}
