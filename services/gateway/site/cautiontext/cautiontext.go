// Package cautiontext says which cautions and findings pages show: those that tell what the counts cannot
// (docs/rules/figures.md, "Cautions").
package cautiontext

import (
	"slices"

	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// aboutOverallRole are the cautions about the role in all decisions together, which no page shows.
var aboutOverallRole = []evidence.CautionCode{evidence.NoRole, evidence.NotInvited, evidence.Fragile}

// toldByCounts has an ordinary absence, and the single cases of two cautions along the path.
var toldByCounts = []evidence.Code{evidence.EntitledAbsent, evidence.AdviceUnanswered, evidence.NotCarriedOut}

// Shown returns the cautions for a page.
func Shown(headline *apiv1.Headline) []*apiv1.Caution {
	return slices.DeleteFunc(slices.Clone(headline.GetCautions()), func(caution *apiv1.Caution) bool {
		code := evidence.CautionCode(caution.Code)
		isOfPath := caution.Step != "" && code != evidence.UsersAbsent
		mayBeHarmless := caution.Inconclusive || caution.FollowedGroup
		return isOfPath || mayBeHarmless || code == evidence.FrequentFinding || slices.Contains(aboutOverallRole, code)
	})
}

// ShowsFinding reports whether a department's page lists the findings with a code.
func ShowsFinding(code evidence.Code) bool { return !slices.Contains(toldByCounts, code) }

// ShowsCountOf is ShowsFinding for a territory. A signed file does not say whether people were added before a vote, or
// only before an agreement.
func ShowsCountOf(code string) bool {
	return ShowsFinding(evidence.Code(code)) && evidence.Code(code) != evidence.PeopleAdded
}
