package figures

import apiv1 "tavolo/proto/tavolo/api/v1"

// This file says which rules a request for figures follows (docs/rules/earlier-figures.md, "Earlier citations").

// BeforeMatters reports whether the period is that of a citation of versions 1 to 3.
func BeforeMatters(period *apiv1.EvidencePeriod) bool {
	return period.GetKnownAt() != nil && (period.BeforeMatters || period.EarlierRoles || period.LatestLabels)
}

// BeforeFifthVersion reports whether the period is that of a citation of versions 1 to 4.
func BeforeFifthVersion(period *apiv1.EvidencePeriod) bool {
	return period.GetKnownAt() != nil && period.BeforeFifthVersion || BeforeMatters(period)
}
