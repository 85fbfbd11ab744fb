package headlinetext

import apiv1 "tavolo/proto/tavolo/api/v1"

// DescribeSpread says how decisive roles are spread among service users. It returns "" if spread is nil.
func (w Writer) DescribeSpread(spread *apiv1.Spread) string {
	switch {
	case spread == nil:
		return ""
	case spread.Users == nil:
		return w.translate("page/spread-too-few")
	}

	all, mostly, never := spread.GetUsers(), spread.MostlyDecisive, spread.NeverDecisive
	if excludesNothing := never.GetAtLeast() == 0 && never.GetAtMost()+mostly.GetAtLeast() >= all; excludesNothing {
		return w.translate("page/spread-mostly", "all", all, "mostly", w.peopleCount(mostly))
	}
	return w.translate("page/spread", "all", all, "mostly", w.peopleCount(mostly), "never", w.peopleCount(never))
}

func (w Writer) peopleCount(count *apiv1.PeopleCount) string {
	switch {
	case count.AtLeast == count.AtMost:
		return w.translate("page/spread-exactly", "n", count.AtLeast)
	case count.AtLeast == 0:
		return w.translate("page/spread-at-most", "n", count.AtMost)
	}
	return w.translate("page/spread-at-least", "n", count.AtLeast)
}
