package evaluation

import (
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/present"
)

// roleOrder is the order in which responses list the roles.
var roleOrder = []role.Role{role.Decisive, role.Consultative, role.None, role.Other}

func shareMessage(share evidence.Share) *apiv1.TableShare {
	return &apiv1.TableShare{N: uint32(share.Part), Of: uint32(share.Whole), Percent: share.Percent()}
}

// boundsMessage converts the lowest and highest possible values of a share to percentages.
func boundsMessage(bounds evidence.Bounds) *apiv1.TableInterval {
	return &apiv1.TableInterval{Low: bounds.Low.Percent(), High: bounds.High.Percent()}
}

// intervalMessage converts a confidence interval to percentages.
func intervalMessage(interval evidence.Interval) *apiv1.TableInterval {
	low, high := interval.Percent()
	return &apiv1.TableInterval{Low: low, High: high}
}

// differenceMessage converts the difference between the proportions first and second to an API message, in percentage
// points. If defined is false, for example because a proportion has no cases, Points stays unset.
func differenceMessage(
	difference evidence.Difference, first, second evidence.Share, defined bool,
) *apiv1.ShareDifference {
	message := &apiv1.ShareDifference{
		First: shareMessage(first), Second: shareMessage(second), CanBeChance: difference.CanBeChance(),
		Interval: &apiv1.TableInterval{Low: evidence.InPoints(difference.Low), High: evidence.InPoints(difference.High)},
	}
	if defined {
		message.Points = evidence.InPoints(difference.By)
	}

	return message
}

// ledgerRow converts aggregated roles to an API row, with each role's share and confidence interval. It omits the list
// of decisions.
func ledgerRow(total evidence.Aggregate) *apiv1.LedgerRow {
	row := &apiv1.LedgerRow{
		Key: total.Key, Role: string(total.Role), Included: uint32(total.Included), TooFew: total.TooFew,
		Best: string(total.Best), Worst: string(total.Worst), Missing: uint32(total.Missing()),
		BestDecision: total.BestDecision, WorstDecision: total.WorstDecision,
		Distribution: present.Counts(total.Distribution), Excluded: present.Counts(total.Excluded),
		Reasons: present.Counts(total.Reasons),
	}

	for _, r := range roleOrder {
		share := total.Share(r)
		message := &apiv1.LedgerShare{Role: string(r), Share: shareMessage(share), Interval: intervalMessage(share.Wilson())}
		if row.Missing > 0 { // some roles are unknown, so add the lowest and highest possible share
			message.Possible = boundsMessage(total.Possible(r))
		}
		row.Shares = append(row.Shares, message)
	}

	for _, r := range total.MostFrequent() {
		row.Frequent = append(row.Frequent, string(r))
	}

	// If some roles are unknown, add the range in which the median role could lie.
	if hasMedian := !total.TooFew; row.Missing > 0 && hasMedian {
		lowest, highest := total.Span()
		row.Lowest, row.Highest = string(lowest), string(highest)
	}

	return row
}
