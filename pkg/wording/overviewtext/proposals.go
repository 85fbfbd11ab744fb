package overviewtext

import (
	"tavolo/pkg/domain/disclosure"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Reports get published, and members know who proposed each item. So a report never says that service users proposed
// all items or none (docs/rules/figures.md, "The overview").

// WhoProposedInReport is WhoProposed for a report. It omits what came of the items unless it gives their number.
func (w Writer) WhoProposedInReport(items *apiv1.UsersProposals) Text {
	known := items.GetAllItems() - items.GetUnattributed()
	isAlmostNone, isAlmostAll := disclosure.AlmostNone(items.GetRaised()), disclosure.AlmostAll(items.GetRaised(), known)
	if known == 0 || !isAlmostNone && !isAlmostAll {
		return w.WhoProposed(items)
	}

	key := "page/report-items-almost-all"
	switch {
	case known <= 2: // one item is both almost none and almost all
		key = "page/report-items-too-few"
	case isAlmostNone:
		key = "page/report-items-almost-none"
	}

	sentences := []string{capitalized(w.say(key, "who", w.subject(), "all", known))}
	if items.Unattributed > 0 {
		unknown := w.say("page/overview-n-items", "n", items.Unattributed, "all", items.AllItems)
		sentences = append(sentences, w.say("page/overview-items-unknown", "items", unknown))
	}
	return emphasized(join(" ", sentences...))
}

// ProposalsInTerritoryReport returns nil for counts that a territory's report withholds. A territory gets no count if
// service users or the others proposed only a few items, so none at all must read the same.
func ProposalsInTerritoryReport(items *apiv1.UsersProposals) *apiv1.UsersProposals {
	raised, known := items.GetRaised(), items.GetAllItems()-items.GetUnattributed()
	if known > 0 && (disclosure.AlmostNone(raised) || disclosure.AlmostAll(raised, known)) {
		return nil
	}
	return items
}
