package evaluation

import (
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
)

// roleOrder is the order in which responses list the roles.
var roleOrder = []role.Role{role.Decisive, role.Consultative, role.None, role.Other}

func shareMessage(share evidence.Share) *apiv1.TableShare {
	return &apiv1.TableShare{N: uint32(share.Part), Of: uint32(share.Whole), Percent: share.Percent()}
}

func boundsMessage(bounds evidence.Bounds) *apiv1.TableInterval {
	return &apiv1.TableInterval{Low: bounds.Low.Percent(), High: bounds.High.Percent()}
}

func intervalMessage(interval evidence.Interval) *apiv1.TableInterval {
	low, high := interval.Percent()
	return &apiv1.TableInterval{Low: low, High: high}
}

// CanBeChance means that the difference is not statistically significant.
func differenceMessage(difference evidence.Difference, first, second evidence.Share) *apiv1.ShareDifference {
	return &apiv1.ShareDifference{
		First: shareMessage(first), Second: shareMessage(second),
		Points: evidence.InPoints(difference.By), CanBeChance: difference.CanBeChance(),
		Interval: &apiv1.TableInterval{Low: evidence.InPoints(difference.Low), High: evidence.InPoints(difference.High)},
	}
}

func ledgerRow(summary evidence.Aggregate) *apiv1.LedgerRow {
	row := &apiv1.LedgerRow{
		Key: summary.Key, Included: uint32(summary.Included), Missing: uint32(summary.Missing()),
		Distribution: present.Counts(summary.Distribution), Excluded: present.Counts(summary.Excluded),
		Reasons: present.Counts(summary.Reasons),
	}

	for _, r := range roleOrder {
		share := summary.Share(r)
		roleShare := &apiv1.LedgerShare{Role: string(r), Share: shareMessage(share),
			Interval: intervalMessage(share.Wilson())}
		if row.Missing > 0 { // some roles are unknown, so add the lowest and highest possible share
			roleShare.Possible = boundsMessage(summary.Possible(r))
		}
		row.Shares = append(row.Shares, roleShare)
	}

	return row
}
