package report

import (
	"slices"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// keepCautionsOn removes the decisions on other matters from a department's cautions and findings, and the entries
// that have no further case. It needs the headline's votes and all findings. A share stays that of all matters, because
// the department answers that one, and because a single matter seldom has enough cases.
func (r report) keepCautionsOn(matter eventv1.Matter) {
	facts, findings := r.input.ownFacts(), r.input.facts.Findings
	onOtherMatter := map[string]bool{}
	for _, vote := range r.headline().Votes {
		onOtherMatter[vote.Decision] = vote.Matter != matter
	}
	narrow := func(decisions *[]string) (isEmptied bool) {
		hadAny := len(*decisions) > 0
		*decisions = slices.DeleteFunc(*decisions, func(id string) bool { return onOtherMatter[id] })
		return hadAny && len(*decisions) == 0
	}

	facts.Cautions = slices.DeleteFunc(facts.Cautions, func(caution *apiv1.Caution) bool {
		listsAllCases := len(caution.Decisions) >= int(caution.Share.GetN())
		return narrow(&caution.Decisions) && listsAllCases
	})
	findings.Findings = slices.DeleteFunc(findings.Findings, func(f *apiv1.FindingView) bool { return narrow(&f.Decisions) })
	findings.Counts = nil
}

// cautionsMatterNote says whether the list is narrowed. A territory's is not, because it has no rows.
func (r report) cautionsMatterNote() doc.Block {
	if len(r.headline().GetVotes()) == 0 {
		return r.Note("page/cautions-of-all-matters")
	}
	return r.Note("page/cautions-on-matter")
}
