// Package cautiontext says which cautions and findings pages show: those that tell what the counts cannot
// (docs/rules/figures.md, "Cautions").
package cautiontext

import (
	"slices"

	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// toldByCounts has an ordinary absence, and what the counts of requests and results already say.
var toldByCounts = []evidence.Code{evidence.EntitledAbsent, evidence.AdviceUnanswered, evidence.NotCarriedOut}

// Shown returns the cautions for a page. It leaves out decisions taken without the group if each of them followed it.
func Shown(headline *apiv1.Headline) []*apiv1.Caution {
	return slices.DeleteFunc(slices.Clone(headline.GetCautions()), func(caution *apiv1.Caution) bool {
		return caution.FollowedGroup
	})
}

// ShowsFinding reports whether a department's page lists the findings with a code.
func ShowsFinding(code evidence.Code) bool { return !slices.Contains(toldByCounts, code) }

// ShowsCountOf is ShowsFinding for a territory. A signed file does not say whether people were added before a vote, or
// only before an agreement.
func ShowsCountOf(code string) bool {
	return ShowsFinding(evidence.Code(code)) && evidence.Code(code) != evidence.PeopleAdded
}
