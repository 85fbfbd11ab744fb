// Package cautiontext says which cautions pages show.
package cautiontext

import (
	"slices"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/headlinetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// aboutOverallRole are the cautions about the role in all decisions together, which no page shows.
var aboutOverallRole = []evidence.CautionCode{evidence.NoRole, evidence.NotInvited, evidence.Fragile}

// Shown is like headlinetext.Shown, without the cautions that add matters together.
func Shown(headline *apiv1.Headline) [][]*apiv1.Caution {
	return slices.DeleteFunc(headlinetext.Shown(headline.GetCautions()), func(entry []*apiv1.Caution) bool {
		return slices.Contains(aboutOverallRole, evidence.CautionCode(entry[0].Code))
	})
}
